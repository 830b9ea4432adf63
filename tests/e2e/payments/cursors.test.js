// What happens between two pages: a new shard, an outage, a restore, and a reset of ledger time.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { once, restoreInto } from '../shards/restoring.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { listPayments, pathOf } from './support.js';

const EVER = { from: '2020-01-01' };

async function deposit(cluster, player, ...ids) {
  for (const id of ids) await cluster.ok('gateway', 'POST', '/v1/deposits', { id, player, currency: 'EUR', amount: '1', gateway: 'bank' });
}

const idsOf = (rows) => rows.map(({ id }) => id);

/** Reads a page of one row. Returns a function that gives the ids of the rest, or the error's code. */
async function beginList(cluster, query) {
  const { next } = await cluster.ok('auditor', 'GET', pathOf({ ...query, limit: 1 }));
  return async () => {
    const { body } = await cluster.request('auditor', 'GET', pathOf({ ...query, after: next }));
    return body.code ?? idsOf(body.payments);
  };
}

test('a cursor outlasts a new shard, and a restore that loses none of its entries', async (t) => {
  const site = await startShards(1, { nodes: 1 });
  t.after(() => site.stop());
  const { home } = site;
  await home.addPlayer('ann');
  await deposit(home, 'ann', 'a1', 'a2');
  const unsharded = await beginList(home, EVER);
  const s2 = await site.addShard('s2');
  await site.addPlayer('bob', 's2');
  await deposit(home, 'bob', 'b1', 'b2');
  assert.deepEqual(await unsharded(), ['a1']);

  const backedUp = await beginList(home, EVER);
  const file = home.path('s2.backup');
  await s2.ctlOk('backup', file, '--shard', 's2');
  await deposit(home, 'bob', 'lost');
  const ahead = await beginList(home, EVER);

  await s2.nodes[0].kill();
  assert.ok([503, 504].includes((await once(home, 'auditor', 'GET', pathOf(EVER))).status), 'a page without a shard');
  await restoreInto(s2, file, []);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  assert.equal(await ahead(), 'history_changed');
  await deposit(home, 'bob', 'same-seq');
  assert.equal(await ahead(), 'history_changed');
  assert.deepEqual(await backedUp(), ['b1', 'a2', 'a1']);
  assert.deepEqual(idsOf(await listPayments(home, EVER)), ['same-seq', 'b2', 'b1', 'a2', 'a1']);
});

test('after a reset of ledger time, a cursor continues unless its entries have left the period', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const clock = fakeClock(cluster);
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('ann');
  await deposit(cluster, 'ann', 'before');
  const tomorrow = new Date(Date.now() + DAY_S * 1000).toISOString();
  await clock.advance(30 * DAY_S);
  await deposit(cluster, 'ann', 'wrong1', 'wrong2');
  const [ofAll, ofFuture] = [await beginList(cluster, EVER), await beginList(cluster, { from: tomorrow })];
  assert.deepEqual(await ofFuture(), ['wrong1']);

  clock.set(0);
  await cluster.ctlOk('cluster', 'reset-clock', '--yes');
  await deposit(cluster, 'ann', 'after');
  assert.deepEqual(await ofAll(), ['wrong1', 'before']);
  assert.equal(await ofFuture(), 'history_changed');
  assert.deepEqual(await listPayments(cluster, { from: tomorrow }), []);
  assert.deepEqual(idsOf(await listPayments(cluster, { ...EVER, to: tomorrow, limit: 1 })), ['after', 'wrong2', 'wrong1', 'before']);
});
