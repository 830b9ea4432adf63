// The list of payments beside a shard of 1.0.0, which answers with every record of a window.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { addBets, assertLists, listPayments, pathOf, paymentEntries } from '../e2e/payments/support.js';
import { startShards } from '../e2e/support/shards.js';
import { fileNeeds, NEW, restartAs, V10 } from './support.js';

fileNeeds(V10);

test('a shard of 1.0.0 gives the same payments', async (t) => {
  const site = await startShards(1, { nodes: 1 });
  t.after(() => site.stop());
  const { home } = site;
  const old = await site.addShard('s2', await site.startCandidate({ binary: V10 }));
  for (const shard of ['home', 's2']) await site.addPlayer(shard, shard);
  for (const [n, player] of ['s2', 'home', 's2', 's2'].entries()) {
    const payment = { player, currency: 'EUR', amount: '5', gateway: 'bank' };
    await home.ok('gateway', 'POST', '/v1/deposits', { ...payment, id: `in-${n}` });
    await addBets(home, player, 700);
    await home.ok('gateway', 'POST', '/v1/withdrawals', { ...payment, id: `out-${n}` });
    await home.ok('gateway', 'POST', `/v1/withdrawals/out-${n}/confirm`, {});
  }
  const query = { from: '2020-01-01', limit: 5 };
  const rows = await listPayments(home, query);
  assert.equal(rows.length, 12);
  assertLists(rows, await paymentEntries(site), 'beside 1.0.0');
  assert.equal((await old.request('auditor', 'GET', pathOf(query))).status, 404);
  // The overview then falls back to days.
  assert.equal((await home.request('auditor', 'GET', '/v1/reports/ggr?group_by=hour')).body.code, 'upgrade_required');

  await restartAs(old.nodes[0], NEW);
  assert.deepEqual(await listPayments(old, query), rows);
});
