// Restores by a plan, which keep each cluster's id and configuration.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cpSync, rmSync } from 'node:fs';

export const PATIENT = ['--timeout', '90s'];

/** Writes a plan, and returns its content and `path`. */
export async function plan(cluster, source, ...options) {
  const path = cluster.path(`${randomUUID()}.plan`);
  return { path, source, ...JSON.parse(await cluster.ctlOk('--json', 'restore-plan', source, '--out', path, ...options)) };
}

export const restoreNode = (node, { source, path }, ...options) =>
  node.cluster.ctl('restore', source, '--plan', path, '--config', node.writeConfig(), ...options);

/** Stops, restores and starts every node of the clusters. */
export async function restoreAll(clusters, thePlan) {
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  await Promise.all(nodes.map((node) => node.kill()));
  for (const node of nodes) {
    const { code, stderr } = await restoreNode(node, thePlan);
    assert.equal(code, 0, stderr);
  }
  await Promise.all(nodes.map((node) => node.start().ready()));
}

/** Copies a stopped node's data. Returns a function that puts the copy in its place. */
export function keepData(node) {
  const copy = node.cluster.path(`kept-${randomUUID()}`);
  cpSync(node.dataDir, copy, { recursive: true, filter: (path) => !path.includes('before-re') });
  return async () => {
    await node.kill();
    rmSync(node.dataDir, { recursive: true });
    cpSync(copy, node.dataDir, { recursive: true });
  };
}

/** Returns the message. */
export async function assertFails(result, message) {
  const { code, stdout, stderr } = await result;
  assert.notEqual(code, 0, stdout);
  assert.match(stderr, message);
  return stderr;
}
