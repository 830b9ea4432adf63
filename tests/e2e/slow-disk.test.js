// Disks that hang under real nodes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { fakeDisks } from './support/disk.js';
import { metric } from './support/log.js';
import { waitFor } from './support/util.js';

async function started(t, options) {
  const cluster = await createCluster(options);
  t.after(() => cluster.stop());
  const disks = fakeDisks(cluster);
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('alice', '100');
  return { cluster, disks };
}

/** As after any earlier scrape, the node then knows the key without its main loop. */
const scrapeOnce = (node) => metric(node, 'florin_leader');

const bet = (id) => ({ id, player: 'alice', currency: 'EUR', amount: '1' });

test('a leader whose disk hangs hands over, and books its waiting bet once', async (t) => {
  const { cluster, disks } = await started(t, { config: { request_timeout: '30s' } });
  const old = await cluster.leader();
  // After a slow sync, the main loop leaves the next ones to the log's thread.
  disks.slow(old, 1000);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('slow'));
  disks.hang(old);
  const booked = await cluster.ok('provider', 'POST', '/v1/bets', bet('hung'));
  assert.equal(booked.balance, '98.00000');
  await waitFor('the cause in the log', () => /disk has not finished a sync/.test(old.log()));
  assert.notEqual(await cluster.leader(), old);
  disks.recover(old);
  await old.ready();
  await cluster.ctlOk('verify', '--replicas');
});

test('the age of a hung sync is scraped even while the main loop waits for it', async (t) => {
  const { cluster, disks } = await started(t, { nodes: 1 });
  const [node] = cluster.nodes;
  await scrapeOnce(node);
  disks.hang(node);
  const booked = cluster.ok('provider', 'POST', '/v1/bets', bet('b1'));
  await waitFor('the age', async () => (await metric(node, 'florin_log_sync_age_seconds')) >= 1);
  disks.recover(node);
  await booked;
});

test('a node exits with code 1 when a sync outlasts disk_stall_timeout', async (t) => {
  const { cluster, disks } = await started(t, { nodes: 1 });
  const [node] = cluster.nodes;
  await node.stop();
  node.config.disk_stall_timeout = '3s';
  await node.start().ready();
  disks.hang(node);
  const lost = assert.rejects(node.request('provider', 'POST', '/v1/bets', bet('b1'), { 'Florin-Timeout-Ms': '30000' }));
  await node.exits(1);
  await lost;
  assert.match(node.log(), /level=error .*disk_stall_timeout.*node=1 /);
  disks.recover(node);
  node.config.disk_stall_timeout = '0';
  await node.start().ready();
  assert.equal((await cluster.ok('provider', 'POST', '/v1/bets', bet('b1'))).balance, '99.00000');
});

test('florinctl moves leadership off a hung disk before the leader would hand over', async (t) => {
  const { cluster, disks } = await started(t, { config: { request_timeout: '30s' } });
  // Only the leader's own election_timeout delays its handover.
  const [old] = cluster.nodes;
  await old.stop();
  old.config.election_timeout = '60s';
  await old.start().ready();
  await waitFor('its leadership', async () => (await cluster.ctl('cluster', 'transfer', old.id)).code === 0);
  disks.slow(old, 1000);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('slow'));
  await scrapeOnce(old);
  disks.hang(old);
  const booked = cluster.ok('provider', 'POST', '/v1/bets', bet('hung'));
  await waitFor('the stall', async () => (await metric(old, 'florin_stalled')) === 1);

  await cluster.ctlOk('cluster', 'transfer');
  assert.equal((await booked).balance, '98.00000');
  assert.equal(await metric(old, 'florin_slow_handovers_total'), 0);
  await waitFor('the audit event', async () => {
    const { actions } = await cluster.ok('auditor', 'GET', '/v1/audit?call=transfer');
    return actions.some(({ subject }) => !subject);
  });
  disks.recover(old);
  await old.ready();
  await cluster.ctlOk('verify', '--replicas');
});

test("a new cluster takes the operator's key as soon as it is ready", async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  const disks = fakeDisks(cluster);
  for (const node of cluster.nodes) {
    await node.format();
    disks.slow(node, 60);
  }
  const responses = await Promise.all(cluster.nodes.map(async (node) => {
    await node.start().ready();
    return node.request('operator', 'GET', '/v1/keys');
  }));
  assert.deepEqual(responses.map(({ status }) => status), [200, 200, 200]);
});
