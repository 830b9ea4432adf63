// florinctl verify --replicas, on a home shard of three nodes and a second shard of one.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { patchLog } from './support/raft-log.js';
import { Deployment } from './support/shards.js';
import { waitFor } from './support/util.js';

const config = { http_threads: 16, segment_bytes: '1MiB', checkpoint_interval: '60min' };
const home = await startCluster({ config });
const site = new Deployment(home, { config, nodes: 1 });
after(() => site.stop());
await home.addPlayer('alice', '100000');
const compare = (...args) => home.ctlOk('verify', '--replicas', ...args);

test('nodes with different checkpoints agree under load', async () => {
  const bet = { player: 'alice', currency: 'EUR', amount: '1' };
  let running = true;
  const load = [1, 2].map(async () => {
    while (running) await home.ok('provider', 'POST', '/v1/bets', { ...bet, id: randomUUID(), round: randomUUID() });
  });
  try {
    for (const node of home.nodes.slice(1)) {
      await node.request('operator', 'POST', '/v1/verify', {}); // takes a checkpoint
      assert.match(await compare(), /^verified: \d+ tables are equal on 3 nodes at log index \d+/);
    }
  } finally {
    running = false;
    await Promise.all(load);
  }
  const passed = await home.nodes[2].request('auditor', 'POST', '/v1/verify/tables', { index: 1 });
  assert.match(passed.body.detail, /checkpoint beyond that index/);
});

test('every shard is compared, and no node is left out', async () => {
  await site.addShard('s2');
  assert.match(await compare(), /shard home:\n.* 3 nodes .*\nshard s2:\n.* 1 node /);
  assert.match(await compare('--shard', 's2'), /^verified: .* 1 node /);
  const partial = await home.ctl('verify', '--replicas', '--endpoints', home.nodes[0].url);
  assert.equal(partial.code, 3);
  assert.match(partial.stderr, /node 2 is down, or not among the endpoints/);
});

test('a block that one node has lost is found', async () => {
  const node = home.nodes[2];
  await site.addPlayer('robert', 'home');
  await home.ok('platform', 'PATCH', '/v1/players/robert', { status: 'blocked' });
  await home.ok('platform', 'POST', '/v1/players', { id: 'carol-1', shard: 'home' });
  await waitFor('node 3 to have it', async () => {
    const { status } = await node.request('platform', 'GET', '/v1/players/carol-1?consistency=stale');
    return status === 200;
  });
  await node.kill();
  patchLog(node, 'robert', 'hubert'); // its copy of the block names an unknown player
  await node.start().ready();

  const { code, stdout, stderr } = await home.ctl('--json', 'verify', '--replicas', '--shard', 'home');
  assert.equal(code, 1, stderr);
  assert.match(stderr, /table player differs on node 3\n/);
  assert.doesNotMatch(stderr, /table (ledger|balance|round)/);
  const rows = JSON.parse(stdout).differences.filter(({ table }) => table === 'player');
  assert.deepEqual(rows.map((row) => row.node), [1, 2, 3]);
});
