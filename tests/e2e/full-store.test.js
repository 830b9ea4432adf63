// A store that reaches store_map_bytes: warnings, backup, verification and recovery.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

const SMALL = { store_map_bytes: '16MiB', log_level: 'debug' };
// On a busy machine the report thread pins pages for seconds, and then a full store has space again.
const STAYS_FULL = { ...SMALL, reports: 'no' };
const bet = (id) => ({ id, player: 'alice', currency: 'EUR', amount: '0.01' });
const status = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body;

async function gauge(node, name) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return Number(text.match(new RegExp(`^florin_${name} (\\d+)`, 'm'))[1]);
}

async function start(t, options) {
  const cluster = await startCluster(options);
  t.after(() => cluster.stop());
  await cluster.addPlayer('alice', '1000000');
  return cluster;
}

async function restart(node, config) {
  await node.stop();
  node.config = config;
  await node.start().ready();
}

/** Bets until the node's store stays full. Returns the last acknowledged transaction. */
async function fill(node) {
  let next = 0;
  let last;
  const item = () => {
    const id = String(next++).padStart(64, '0');
    return { type: 'bet', ...bet(id), round: id, game: id };
  };
  const filled = async () => {
    const transactions = Array.from({ length: 400 }, item);
    const { body } = await node.request('provider', 'POST', '/v1/batches', { transactions });
    last = body.results?.at(-1) ?? last;
    const before = await status(node);
    if (!before.store.full) return false;
    // The checkpoint is retried each second, and may fit once a reader has released its pages.
    const retries = () => node.log().split('a checkpoint retry failed').length;
    const fitted = async () => (await status(node)).checkpoint_index !== before.checkpoint_index;
    const enough = retries() + 2;
    await waitFor('two checkpoint retries', () => retries() >= enough || fitted());
    return !(await fitted());
  };
  await waitFor('a full store', filled, 300_000);
  return last;
}

async function expectOutdated(cluster, ...command) {
  const { code, stdout, stderr } = await cluster.ctl('--json', ...command);
  assert.equal(code, 0, stderr);
  const result = JSON.parse(stdout);
  assert.equal(result.outdated, true);
  assert.match(stderr, new RegExp(`only up to seq ${result.seq}\\.`));
  return result;
}

test('a full store names its setting, can be saved, and loses nothing', async (t) => {
  const cluster = await start(t, { nodes: 1, config: STAYS_FULL });
  const [node] = cluster.nodes;
  const last = await fill(node);

  const rejected = await waitFor('a 503', async () => {
    const response = await node.request('provider', 'POST', '/v1/bets', bet('late'));
    return response.status === 503 && response;
  });
  assert.match(rejected.body.detail, /store_map_bytes/);
  assert.doesNotMatch(rejected.text, /disk/);
  assert.match(await cluster.ctlOk('cluster', 'status'), /store is full.*store_map_bytes/);
  assert.match(node.log(), /store is full: .*raise store_map_bytes/);
  assert.doesNotMatch(node.log(), /disk is nearly full/);
  assert.equal(await gauge(node, 'store_full'), 1);
  assert.equal(await gauge(node, 'disk_short'), 0);
  assert.equal(await gauge(node, 'store_limit_bytes'), 16 << 20);

  const backup = await expectOutdated(cluster, 'backup', 'full.backup');
  const { applied_seq: applied } = await status(node);
  assert.ok(backup.seq > 400 && backup.seq < applied, `the backup has ${backup.seq} of ${applied} entries`);
  assert.equal(JSON.parse(await cluster.ctlOk('--json', 'verify', 'full.backup')).seq, backup.seq);
  assert.equal((await expectOutdated(cluster, 'verify')).hash, backup.hash);
  const { headers } = await node.request('operator', 'GET', '/v1/backup');
  assert.equal(headers['florin-backup-seq'], String(backup.seq));

  await restart(node, {});
  assert.ok((await gauge(node, 'store_limit_bytes')) > 2 ** 36);
  assert.equal((await cluster.ok('provider', 'GET', `/v1/transactions/${last.id}`)).seq, last.seq);
  const { seq } = await cluster.ok('provider', 'POST', '/v1/bets', bet('after'));
  const verified = await cluster.ok('operator', 'POST', '/v1/verify', {});
  assert.deepEqual([verified.verified, verified.seq, verified.outdated], [true, seq, undefined]);
  assert.doesNotMatch(await cluster.ctlOk('cluster', 'status'), /store_map_bytes/);

  const usedMiB = (await gauge(node, 'store_bytes')) >> 20;
  await restart(node, { store_map_bytes: `${usedMiB + 4}MiB` });
  assert.match(await cluster.ctlOk('cluster', 'status'), /store is nearly full/);
  assert.match(node.log(), /store is nearly full/);
});

test('a full node that has stopped applying can be backed up and verified', async (t) => {
  const memtable = { checkpoint_bytes: '256KiB', checkpoint_bytes_hard: '257KiB' };
  const config = { ...STAYS_FULL, ...memtable, request_timeout: '2s' };
  const cluster = await start(t, { nodes: 1, config });
  await fill(cluster.nodes[0]);
  const backup = await expectOutdated(cluster, 'backup', 'stalled.backup');
  assert.equal((await expectOutdated(cluster, 'verify')).seq, backup.seq);
});

test('a backup comes from a node with space if there is one', async (t) => {
  const cluster = await start(t);
  await restart(cluster.nodes[0], SMALL);
  const last = await fill(cluster.nodes[0]);
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  const backup = JSON.parse(await cluster.ctlOk('--json', 'backup', 'current.backup'));
  assert.equal(backup.outdated, undefined);
  assert.ok(backup.seq >= last.seq);
});
