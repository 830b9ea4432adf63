// The approval of the void of a bet without a round, on both of two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { startShards } from '../support/shards.js';
import { betResultCases } from './bet-result.js';
import { hire } from './desk.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const suites = { home: await betResultCases(site.home, 'home'), s2: await betResultCases(site.home, 's2') };

for (const [shard, cases] of Object.entries(suites)) {
  for (const [name, run] of Object.entries(cases)) test(`${shard}: ${name}`, run);
}

test('a win counts as later than its request although ledger time was set back in between', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const clock = fakeClock(cluster);
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('ann', '100');
  const { play } = moneyOf(cluster);
  const agent = await hire(cluster, '0');
  await play('bets', 'ann', '50', { id: 'stuck', round: undefined });
  await clock.advance(30 * DAY_S);
  const approval = await agent.ask('transactions/stuck/void', { provider: 'demo', reason: 'stuck' });
  clock.set(0);
  await cluster.ctlOk('cluster', 'reset-clock', '--yes');
  await play('wins', 'ann', '80', { round: undefined });
  cluster.stopsAtNotices = true;
  const { stderr } = await cluster.ctl('approval', 'approve', approval, '--reason', 'checked');
  assert.match(stderr, /notice has_result: .* a win of 80/);
});
