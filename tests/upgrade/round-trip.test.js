// A cluster of the previous release is upgraded under bets, runs, and goes back with everything that it has booked.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { allRows, reportMetric } from '../e2e/reports/support.js';
import { Traffic } from '../e2e/reports/traffic.js';
import { startCluster } from '../e2e/support/cluster.js';
import { seededRandom } from '../e2e/support/util.js';
import { assertExtends, assertSameDigest, NEW, OLD, oldCtl, restartAs, startLoad } from './support.js';

test('three nodes go to this build and back, under bets', async (t) => {
  const cluster = await startCluster({ binary: OLD, config: { request_timeout: '30s', checkpoint_interval: '500ms' } });
  const loads = [];
  t.after(() => Promise.all(loads.map((stop) => stop())).finally(() => cluster.stop()));
  const traffic = new Traffic(cluster, seededRandom(2));
  await traffic.setUp();
  await traffic.useLevel2(Date.now);
  traffic.facts.level3Seq = 1;
  await traffic.useLevel3();
  await traffic.useBonuses();
  await cluster.addPlayer('load', '1000000');
  const reportsOf = (node) => Promise.all(['ggr', 'liability', 'bonuses'].map((name) => allRows(node, name, { group_by: 'currency' })));
  await Promise.all(cluster.nodes.map(reportsOf));

  async function restartEach(binary) {
    for (const node of cluster.nodes) {
      await restartAs(node, binary);
      await traffic.play(20);
      await reportsOf(node);
      assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
    }
  }

  const stopLoad = startLoad(cluster);
  loads.push(stopLoad);
  await restartEach(NEW);
  const booked = await cluster.ledger();
  // Until the raise, a node's own reads ask for nothing of the new level, which the leader would log as a failure.
  for (const node of cluster.nodes) assert.doesNotMatch(node.log(), /request=monitor .*outcome=upgrade_required/);
  await restartEach(OLD);
  const bets = await stopLoad();

  const ledger = await cluster.ledger();
  assertExtends(booked, ledger.slice(0, booked.length), 'ledger');
  assert.ok(bets.length > 0);
  for (const { seq, hash } of bets) assert.equal(ledger[seq - 1].hash, hash);
  await assertSameDigest(cluster);
  const [first, ...others] = await Promise.all(cluster.nodes.map(reportsOf));
  for (const other of others) assert.deepEqual(other, first);
  await oldCtl(cluster, 'verify');
});
