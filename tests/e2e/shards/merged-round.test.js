// The two copies of a player open one round in different currencies, and the stray ends it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { restoreInto } from './restoring.js';

const site = await startShards(2, { nodes: 1, config: { initial_feature_level: 3, http_threads: 32 } });
after(() => site.stop());
const { home, s2 } = site.shards;
await home.ctlOk('currency', 'add', 'USD', 2, '--timeout', '90s');

async function backUp(cluster, shard, name) {
  await cluster.ctlOk('backup', home.path(name), '--shard', shard);
  return home.path(name);
}
const repair = () => home.ctlOk('shard', 'repair', '--timeout', '90s');
async function play(shard, currency, amount) {
  await home.ctlOk('player', 'add', 'ann', '--shard', shard);
  await home.addPlayer('ann', amount, currency);
  for (const round of ['closed', 'voided']) {
    await home.ok('provider', 'POST', '/v1/bets', { id: `${round}-${shard}`, player: 'ann', currency, amount: '1', round });
  }
}

test('the ledger verifies and restores, with a warning that names the record', async () => {
  const empty = [await backUp(home, 'home', 'home.backup'), await backUp(s2, 's2', 's2.backup')];
  await play('s2', 'USD', '70');
  await home.ok('provider', 'POST', '/v1/rounds/closed/close', { id: 'close', player: 'ann' });
  await home.ok('platform', 'POST', '/v1/rounds/voided/void', { id: 'void', player: 'ann', provider: 'demo', reason: 'r' });
  const stray = await backUp(s2, 's2', 'stray.backup');
  await restoreInto(home, empty[0], []);
  await restoreInto(s2, empty[1], []);
  await repair();
  await play('home', 'EUR', '100');
  await restoreInto(s2, stray, []);
  await repair();
  assert.equal(home.restoreWarnings, '');
  await home.ctlOk('shard', 'merge', 'ann', '--reason', 'restore', '--timeout', '90s');

  const { seq, currency, balance } = (await site.ledger('home')).find(({ id }) => id === 'close');
  assert.deepEqual([currency, balance], ['EUR', '0.06800']); // USD 68.00 at the scale of EUR
  const warning = new RegExp(`warning.*ledger record ${seq} ends a round .*\\(2 such`);
  assert.match(await home.ctlOk('verify', '--shard', 'home'), warning);
  assert.match(await home.ctlOk('ledger', '--verify'), warning);
  assert.match(await home.ctlOk('--json', 'ledger', '--verify', '--shard', 'home'), warning);
  const merged = await backUp(home, 'home', 'merged.backup');
  assert.match(await home.ctlOk('verify', merged), warning);

  const balances = async () =>
    (await home.ok('platform', 'GET', '/v1/players/ann/balances')).balances.map((row) => row.balance);
  const before = await balances();
  assert.deepEqual(before, ['99.00000', '69.00']);
  await restoreInto(home, merged, ['--verify-later']);
  await waitFor('the warning', () => home.nodes[0].log().includes(`harmless flaw" why="ledger record ${seq} `));
  await restoreInto(home, merged, []);
  assert.match(home.restoreWarnings, warning);
  await repair();
  assert.deepEqual(await balances(), before);
});
