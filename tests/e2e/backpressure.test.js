// Each batch is larger than a checkpoint, so apply gets ahead of the checkpoints.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { metric } from './support/log.js';
import { waitFor } from './support/util.js';

test('a node that throttles apply books every bet', async (t) => {
  const config = { checkpoint_bytes: '64KiB', checkpoint_bytes_hard: '4MiB', group_bytes: '64KiB' };
  const cluster = await startCluster({ nodes: 1, config });
  t.after(() => cluster.stop());
  await cluster.addPlayer('ann', '100000000');
  const throttled = () => metric(cluster.nodes[0], 'florin_apply_throttled_seconds_total');
  assert.equal(await throttled(), 0);

  let sent = 0;
  const bet = () => ({ type: 'bet', id: `b${sent++}`, player: 'ann', currency: 'EUR', amount: '1' });
  const batch = () =>
    cluster.ok('provider', 'POST', '/v1/batches', { transactions: Array.from({ length: 2000 }, bet) });
  await waitFor('apply to be throttled', async () => {
    await Promise.all([batch(), batch()]);
    return (await throttled()) > 0.01;
  });

  const { balances } = await cluster.ok('platform', 'GET', '/v1/players/ann/balances');
  assert.equal(balances[0].balance, `${100_000_000 - sent}.00000`);
  assert.equal(JSON.parse(await cluster.ctlOk('--json', 'verify')).verified, true);
});
