// Running the previous release beside the current build.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { BUILD } from '../e2e/support/cluster.js';
import { run, waitFor } from '../e2e/support/util.js';

export const PREVIOUS = '2.0.0';
export const PREVIOUS_LEVEL = 10;
export const PREVIOUS_TREE = join(BUILD, `release-${PREVIOUS}`);
export const OLD = join(PREVIOUS_TREE, 'build/florind');
export const NEW = join(BUILD, 'florind');

/** Runs the previous release's florinctl, asserting success. */
export async function oldCtl(cluster, ...args) {
  const options = { env: cluster.env, cwd: cluster.dir };
  const result = await run(join(OLD, '../florinctl'), args, options);
  assert.equal(result.code, 0, `old florinctl ${args.join(' ')}: ${result.stderr}`);
  return result.stdout;
}

export function statusOf(node) {
  return waitFor(`the status of node ${node.id}`, async () => {
    const { status, body } = await node.request('operator', 'GET', '/v1/cluster');
    return status === 200 && body;
  });
}

export const until = (node, what, holds) =>
  waitFor(`node ${node.id}: ${what}`, async () => holds(await statusOf(node)));

export async function restartAs(node, binary) {
  await node.stop();
  node.binary = binary;
  await node.start().ready();
}

export function lead(node, shard) {
  const path = `/v1/cluster/transfer${shard ? `?shard=${shard}` : ''}`;
  return waitFor(`node ${node.id} to lead`, async () => {
    await node.request('operator', 'POST', path, { to: node.id });
    return (await statusOf(node)).state === 'leader';
  });
}

/** Bets without pause through all nodes. The returned function stops, and yields the responses. */
export function startLoad(cluster) {
  let running = true;
  const done = (async () => {
    const bets = [];
    while (running) {
      const bet = { id: `load-${bets.length}`, player: 'load', currency: 'EUR', amount: '1' };
      bets.push(await cluster.ok('provider', 'POST', '/v1/bets', bet));
      await sleep(5);
    }
    return bets;
  })();
  return () => {
    running = false;
    return done;
  };
}

/** The log index and the state digest of the node's last checkpoint. */
async function checkpointOf(node) {
  const copy = node.cluster.path(`state${node.id}.copy`);
  copyFileSync(join(node.dataDir, 'state/data.mdb'), copy);
  const { code, stdout, stderr } = await run(join(BUILD, 'tests/upgrade/state_digest'), [copy]);
  assert.equal(code, 0, stderr);
  const [index, digest] = stdout.trim().split(' ');
  return { index: Number(index), digest };
}

/** The digest covers both hash chains and every table. The cluster must be idle. */
export async function assertSameDigest(cluster) {
  const [first, ...others] = await waitFor('checkpoints at one index', async () => {
    const { commit_index } = await statusOf(await cluster.leader());
    for (const node of cluster.nodes) {
      assert.ok(node.process, node.log().slice(-2000));
      await until(node, 'checkpointed', (s) => s.checkpoint_index >= commit_index);
    }
    const checkpoints = await Promise.all(cluster.nodes.map(checkpointOf));
    return checkpoints.every(({ index }) => index === commit_index) && checkpoints;
  });
  for (const other of others) assert.deepEqual(other, first);
}

/** `actual` may have more fields than `old`. For `volatile` keys only the types must match. */
export function assertExtends(actual, old, where, volatile = /^$/, key = '') {
  if (old !== null && typeof old === 'object') {
    if (Array.isArray(old)) assert.equal(actual?.length, old.length, `length of ${where}`);
    for (const name of Object.keys(old)) {
      assertExtends(actual?.[name], old[name], `${where}.${name}`, volatile, name);
    }
  } else if (volatile.test(key)) {
    assert.equal(typeof actual, typeof old, where);
  } else {
    assert.equal(actual, old, `${where}: ${actual}, but the old release says ${old}`);
  }
}
