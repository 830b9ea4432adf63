// Two sites of real nodes, each node on a loopback address of its own.
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { CONFIG } from '../e2e/reopening/support.js';
import { BUILD, createCluster } from '../e2e/support/cluster.js';
import { addStandbys, onHost, siteOf } from '../e2e/support/site.js';

/**
 * `sites.allow` is siteOf's `before`. `prepare(cluster)` may change nodes before their first start.
 * The voters' hosts have the package of `release`, if one is given.
 */
export async function startSites(t, { voters = 1, standbys = 3, prepare = undefined, release = process.env.OLD_VOTERS } = {}) {
  const cluster = await createCluster({ nodes: voters, config: { ...CONFIG, http_threads: 32, segment_bytes: '1MiB' } });
  t.after(() => cluster.stop());
  const spare = Array.from({ length: standbys }, () => cluster.newNode());
  for (const node of cluster.nodes) onHost(node, `127.0.1.${node.id}`);
  for (const node of release ? cluster.founders : []) {
    node.tools = join(BUILD, `release-${release}/build`);
    node.binary = join(node.tools, 'florind');
  }
  await prepare?.(cluster);
  cluster.nodes = [...cluster.founders];
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('ann', '1000');
  cluster.nodes.push(...spare);
  await addStandbys(cluster, spare);
  const sites = { cluster, old: cluster.founders, standbys: spare, allow: () => true };
  sites.run = await siteOf(cluster, (...step) => sites.allow(...step));
  return sites;
}

export async function succeeds(result) {
  const { code, stdout, stderr } = await result;
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

export async function refuses(result, pattern) {
  const { code, stdout, stderr } = await result;
  assert.equal(code, 1, stdout + stderr);
  assert.match(stderr, pattern);
  return stderr;
}
