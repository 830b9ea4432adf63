// A request to return, and a disabled key's request, beside a shard of 1.0.0.
import assert from 'node:assert/strict';

import { correction, hire, outcome } from '../e2e/staff/desk.js';
import { moneyOf } from '../e2e/support/money.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { testWith, V10 } from './support.js';

testWith(V10)('a node of this build guards the players of a shard of 1.0.0', async (t) => {
  const site = await startShards(1, { nodes: 1 });
  t.after(() => site.stop());
  const { home } = site;
  const { send, update } = moneyOf(home);
  const old = await site.addShard('s2', await site.startCandidate({ binary: V10 }));
  await send('operator', 'rule-sets', { id: 'at-once', return_wait_s: 0 });
  await send('platform', 'players', { id: 'ann', shard: 's2', rule_set: 'at-once' });
  await update('ann', { status: 'blocked' });
  await waitFor('an exclusion', async () =>
    (await update('ann', { status: 'self_excluded', until: new Date(Date.now() + 300).toISOString() })).status === 200);

  assert.equal((await old.request('platform', 'POST', '/v1/players/ann/return')).status, 404);
  assert.equal((await waitFor('the return', () => send('platform', 'players/ann/return'))).status, 'blocked');
  assert.equal((await send('platform', 'players/ann/return')).status, 'blocked');

  const [clerk, boss] = [await hire(home, '100'), await hire(home, '100000')];
  const stolen = await clerk.ask('corrections', correction('ann', '9000'));
  for (const disabled of [true, false]) await clerk.change({ disabled });
  assert.equal(outcome(await boss.approve(stolen)), 'requester_disabled');
});
