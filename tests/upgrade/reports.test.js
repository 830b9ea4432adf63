// Reports cover a ledger that an earlier release wrote, also after a downgrade in between.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { compare, secondsUntil } from '../e2e/reports/compare.js';
import { allRows, getReport } from '../e2e/reports/support.js';
import { Traffic } from '../e2e/reports/traffic.js';
import { fakeClock } from '../e2e/support/clock.js';
import { createCluster, startCluster } from '../e2e/support/cluster.js';
import { Stripe, dispute, payment } from '../e2e/support/providers/stripe.js';
import { startShards } from '../e2e/support/shards.js';
import { seededRandom } from '../e2e/support/util.js';
import { lead, NEW, oldCtl, restartAs, testWith, V1, V2, V4, V5 } from './support.js';

testWith(V1)('reports of a ledger from 0.1.0 equal a naive sum', async (t) => {
  const cluster = await createCluster({ nodes: 1, binary: V1 });
  const [node] = cluster.nodes;
  const clock = fakeClock(cluster, secondsUntil('03-30T12:00', Date.now()));
  const traffic = new Traffic(cluster, seededRandom(1));
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  await traffic.setUp();
  for (const time of ['03-31T18:00', '04-02T06:00']) {
    await restartAs(node, V1);
    await traffic.play(150);
    clock.set(secondsUntil(time, Date.now()));
    await restartAs(node, NEW);
    const seen = await compare(cluster, traffic, Date.parse(clock.now()), ['Europe/Malta']);
    assert.ok(['shortfalls', 'rollback_count', 'expired_hold'].every((what) => seen.has(what)));
  }
});

testWith(V2)('a node rebuilds the reports of 0.2.0, and both releases serve lookups', async (t) => {
  const cluster = await startCluster({ binary: V2 });
  t.after(() => cluster.stop());
  const [upgraded, old] = cluster.nodes;
  const stripe = await new Stripe(cluster).create();
  await stripe.deliver(payment('pi', 'nobody', 1000));
  await stripe.deliver(dispute('dp', 'pi', 700));
  const chargebacks = async () =>
    Number((await allRows(upgraded, 'payments', { group_by: 'currency' }))[0].chargebacks);
  assert.equal(await chargebacks(), 0);
  await restartAs(upgraded, NEW);
  assert.equal(await chargebacks(), 7);

  const derived = `${'x'.repeat(128)}:void`;
  const statuses = { 'search?q=pi': 200, [`search?q=${derived}`]: 200, [`transactions/${derived}`]: 404 };
  for (const leader of [old, upgraded]) {
    await lead(leader);
    for (const [path, status] of Object.entries(statuses)) {
      // Requests go to the nodes in turn.
      for (let n = 0; n < cluster.nodes.length; n++) {
        assert.equal((await cluster.request('auditor', 'GET', `/v1/${path}`)).status, status, path);
      }
    }
  }
  await restartAs(upgraded, V2);
  assert.equal(await chargebacks(), 0);
});

testWith(V2)('a report spans a shard of 0.2.0 and one of this build, whichever is asked', async (t) => {
  const site = await startShards(2, { nodes: 1, binary: V2 });
  t.after(() => site.stop());
  for (const [i, id] of [...'abcd'].entries()) await site.addPlayer(id, i % 2 ? 's2' : 'home', `${i + 1}`);
  const [upgraded, old] = site.nodes;
  const released = 18; // columns of `players`; later ones follow them
  const read = async (node) => [
    (await allRows(node, 'players', { limit: 1 })).map((row) => Object.entries(row).slice(0, released)),
    (await getReport(node, 'players', { format: 'csv' })).text.split('\r\n').map((line) => line.split(',', released)),
    (await getReport(node, 'trial-balance', { format: 'csv' })).text,
  ];
  const before = await read(old);
  assert.equal(before[0].length, 4);
  await restartAs(upgraded, NEW);
  for (const node of [upgraded, old]) assert.deepEqual(await read(node), before);
  const [row] = await allRows(upgraded, 'liability', { group_by: 'currency' });
  assert.deepEqual([Number(row.closing), row.open_stakes, row.pending_withdrawals], [10, null, null]);
});

testWith(V5)('jackpots of 0.5.0 are unknown until their shard is upgraded, and then counted', async (t) => {
  const site = await startShards(2, { nodes: 1, binary: V5 });
  t.after(() => site.stop());
  for (const [shard, amount] of [['home', '100'], ['s2', '20']]) {
    await site.home.ok('platform', 'POST', '/v1/players', { id: shard, shard, segment: 'malta' });
    const win = { id: shard, player: shard, currency: 'EUR', amount, kind: 'jackpot', game: shard };
    await site.home.ok('provider', 'POST', '/v1/wins', win);
  }
  const [upgraded, old] = site.nodes;
  const jackpots = async (node) =>
    (await allRows(node, 'ggr', { group_by: 'game' })).map((row) => [Number(row.wins), row.jackpot_wins]);
  const segmentAt = async ({ cluster }, player) =>
    (await cluster.ok('auditor', 'GET', `/v1/events?player=${player}`)).events[0].segment;
  assert.deepEqual(await jackpots(old), [[100, undefined], [20, undefined]]);

  await restartAs(upgraded, NEW);
  assert.deepEqual(await jackpots(upgraded), [[100, '100.00000'], [20, null]]);
  assert.deepEqual(await jackpots(old), [[100, undefined], [20, undefined]]);
  assert.deepEqual(
    [await segmentAt(upgraded, 'home'), await segmentAt(upgraded, 's2'), await segmentAt(old, 'home')],
    ['malta', undefined, undefined],
  );
  const filtered = await upgraded.request('auditor', 'GET', '/v1/reports/exceptions?exclude_provider=book');
  assert.equal(filtered.body.code, 'upgrade_required');

  await restartAs(old, NEW);
  assert.deepEqual(await jackpots(upgraded), [[100, '100.00000'], [20, '20.00000']]);
});

testWith(V4)('0.4.0 restores a backup that carries reports', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: V4 });
  const [node] = cluster.nodes;
  const deposits = async () => Number((await allRows(node, 'payments', { group_by: 'currency' }))[0].deposits);
  t.after(() => cluster.stop());
  await cluster.addPlayer('al', '7');
  await restartAs(node, NEW);
  assert.equal(await deposits(), 7);
  await cluster.ctlOk('backup', 'backup');
  assert.ok(readFileSync(cluster.path('backup')).includes('SQLite format'));
  await node.stop();
  await oldCtl(cluster, 'restore-plan', 'backup', '--out', 'plan');
  await oldCtl(cluster, 'restore', 'backup', '--plan', 'plan', '--config', node.writeConfig());
  node.binary = V4;
  await node.start().ready();
  assert.equal(await deposits(), 7);
});
