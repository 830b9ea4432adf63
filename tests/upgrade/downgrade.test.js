// Until level 8 is activated, release 0.7.0 can take back a store that this build has written.
// The two builds pack a run's rows with different code.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { allRows } from '../e2e/reports/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { NEW, oldCtl, restartAs, statusOf, testWith, until, V7 } from './support.js';

const ROUNDS = 100; // of one batch
const CHECKPOINTS = 6; // by each build: four runs are merged into one
const play = { player: 'ann', currency: 'EUR', game: 'slots' };

/** A bet of 2 and a win of 1. The prefix moves the UUID through the row. */
function round(_, i) {
  const id = 'x'.repeat(i % 64) + randomUUID();
  return [
    { type: 'bet', id, round: id, amount: '2', ...play },
    { type: 'win', id: randomUUID().replaceAll('-', ''), bet: id, round: id, amount: '1', ...play },
  ];
}

testWith(V7)("0.7.0 and this build read and merge each other's runs at level 7", async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: V7, config: { checkpoint_interval: '100ms', http_threads: 16 } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const send = async (transactions) => (await cluster.ok('provider', 'POST', '/v1/batches', { transactions })).results;
  const batches = [];
  await until(node, 'at level 7', (s) => s.feature_level === 7);
  await cluster.addPlayer('ann', '100000');

  for (const next of [NEW, V7, NEW]) {
    for (let i = 0; i < CHECKPOINTS; i++) {
      const transactions = Array.from({ length: ROUNDS }, round).flat();
      batches.push({ transactions, results: await send(transactions) });
      const { commit_index } = await statusOf(node);
      await until(node, 'checkpointed', (s) => s.checkpoint_index >= commit_index);
    }
    await restartAs(node, next);

    for (const { transactions, results } of batches) {
      const again = await send(transactions);
      assert.deepEqual(again.map((r) => [r.hash, r.replayed]), results.map((r) => [r.hash, true]));
    }
    assert.equal(JSON.parse(await oldCtl(cluster, '--json', 'verify')).hash, batches.at(-1).results.at(-1).hash);
    assert.equal(Number((await allRows(node, 'ggr'))[0].ggr), batches.length * ROUNDS);
  }
});
