// This release finds and repairs what restores have done to a deployment of 0.2.0.
import assert from 'node:assert/strict';

import { accepts, startSite } from '../e2e/shards/restoring.js';
import { balance, bet, statuses } from '../e2e/shards/support.js';
import { NEW, restartAs, testWith, V2 } from './support.js';

testWith(V2)('a duplicate player and a lost revocation', async (t) => {
  const site = await startSite({ binary: V2 });
  t.after(() => site.stop());
  const { home, s2, s3 } = site;
  const deposit = { ...bet('ann'), amount: '100', gateway: 'bank' };
  const early = await site.backUp('home');
  const key = await home.addKey('demo', 'provider');
  const file = await site.backUp('home');
  await site.addPlayer('ann', 's2');
  await site.addPlayer('unlisted', 's3', '7');
  await home.ok('platform', 'POST', '/v1/deposits', deposit);
  await home.ok('platform', 'PATCH', '/v1/players/ann', { status: 'self_excluded' });
  for (let i = 0; i < 2; i++) await site.restore('home', file).then(site.repair);
  await site.addPlayer('ann', 'home');
  await home.ok('platform', 'POST', '/v1/deposits', deposit);
  await home.ok('provider', 'POST', '/v1/bets', bet('ann'));

  await site.withCopy(early, [], (copy) => copy.ctlOk('shard', 'repair', '--timeout', '90s'));
  await home.ctlOk('key', 'disable', key.split('.')[0]);
  assert.ok(await accepts(s2, key));
  await home.ctlOk('verify');

  for (const { nodes } of [home, s2, s3]) await restartAs(nodes[0], NEW);
  assert.equal(await statuses(home), 'up,diverged,diverged');
  assert.deepEqual((await site.duplicates()).map(({ player }) => player), ['ann', 'unlisted']);
  await site.repair();
  assert.match((await site.merge('ann')).stderr, /upgrade_required/);
  assert.match((await home.ctl('cluster', 'upgrade', '--shard', 'home', '--yes')).stdout, /feature_level +3/);
  assert.equal((await site.merge('ann')).code, 0);
  await home.ctlOk('player', 'unfreeze', 'ann');
  await home.ctlOk('cluster', 'upgrade', '--shard', 'home', '--yes');
  await site.restore('s2', await site.backUp('s2')).then(site.repair);
  assert.match((await site.merge('ann')).stderr, /merged already/);
  await home.ctlOk('verify');
  for (const via of [home, s2, s3]) {
    assert.deepEqual([await balance(via, 'ann'), await balance(via, 'unlisted')], [99, 7]);
    assert.equal((await via.request('provider', 'POST', '/v1/bets', bet('ann'))).body.code, 'player_blocked');
    assert.ok(!(await accepts(via, key)));
  }
});
