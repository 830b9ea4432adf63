// `cluster rolling-restart` beside members that are down.
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startCluster } from './support/cluster.js';

/** Runs the command, and restarts each node that it asks for by a file. */
async function roll(cluster, ...options) {
  const command = 'touch restart{id}; while [ -e restart{id} ]; do sleep 0.05; done';
  const restarted = [];
  let result;
  cluster.ctl('cluster', 'rolling-restart', '--restart-command', command, ...options).then((ended) => (result = ended));
  while (!result) {
    const node = cluster.nodes.find(({ id }) => existsSync(cluster.path(`restart${id}`)));
    if (node) {
      await node.stop();
      node.start();
      restarted.push(node.id);
      rmSync(cluster.path(`restart${node.id}`));
    }
    await sleep(20);
  }
  return { ...result, restarted: restarted.sort() };
}

test('a rolling restart skips a standby that is down, and stops for a command that hangs or a voter that is down', async (t) => {
  const cluster = await startCluster({ seed: false });
  t.after(() => cluster.stop());
  const standby = cluster.newNode();
  await standby.format('--join');
  standby.start();
  await cluster.ctlOk('cluster', 'add', standby.id, standby.peerAddress);
  await standby.kill();

  const beside = await roll(cluster, '--timeout', '30s');
  assert.equal(beside.code, 0, beside.stderr);
  assert.deepEqual(beside.restarted, [1, 2, 3]);
  assert.match(beside.stdout + beside.stderr, /node 4: a standby that is down; not restarted[^]*3 nodes restarted/);

  // The sleep holds florinctl's output open, so the call returns only if the sleep is killed too.
  const hung = await cluster.ctl('cluster', 'rolling-restart', '--restart-command', '(sleep 3600; true); touch late', '--wait', '1s', '--timeout', '30s');
  assert.equal(hung.code, 3, hung.stderr);
  assert.match(hung.stderr, /the command ran out of time/);
  assert.ok(!existsSync(cluster.path('late')));

  await cluster.nodes[0].kill();
  const refused = await roll(cluster, '--timeout', '1s');
  assert.equal(refused.code, 3, refused.stderr);
  assert.deepEqual(refused.restarted, []);
});

test('a rolling restart says at once that it cannot restart a sole voter, and restarts the standbys', async (t) => {
  const cluster = await startCluster({ nodes: 1, seed: false });
  t.after(() => cluster.stop());
  const alone = await roll(cluster);
  assert.deepEqual([alone.code, alone.restarted], [1, []]);
  assert.match(alone.stderr, /node 1 is the only voter.*Restart it yourself/);

  const standby = cluster.newNode();
  await standby.format('--join');
  standby.start();
  await cluster.ctlOk('cluster', 'add', standby.id, standby.peerAddress);
  await standby.ready(); // a standby that is not yet connected would be skipped as down
  const beside = await roll(cluster, '--timeout', '30s');
  assert.deepEqual([beside.code, beside.restarted], [1, [2]]);
  assert.match(beside.stderr, /node 1 is the only voter/);
});
