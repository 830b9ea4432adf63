// Backups, restores and copies of one-node shards.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';

import { createCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { run } from '../support/util.js';

/** One request to a shard's node, not retried. */
export const once = (cluster, ...request) => cluster.nodes[0].request(...request);

export const accepts = async (cluster, key) =>
  (await once(cluster, key, 'GET', '/v1/whoami')).status !== 401;

// It then opens the cluster, unless `flags` has --closed.
export async function restoreInto(cluster, file, flags) {
  const [node] = cluster.nodes;
  await node.kill();
  rmSync(node.dataDir, { recursive: true, force: true });
  const { digest } = JSON.parse(await cluster.ctlOk('--json', 'verify', file));
  cluster.id = `restored-${digest.slice(0, 8)}`;
  const { code, stderr } = await run(node.binary, ['--restore', file, '--config', node.writeConfig(), ...flags]);
  assert.equal(code, 0, stderr);
  cluster.restoreWarnings = stderr;
  await node.start().ready();
  if (!flags.includes('--closed')) await cluster.open();
  return cluster;
}

/** Shards home, s2 and s3, and a spare cluster for copies. The options are those of startCluster. */
export async function startSite(given) {
  const options = { ...given, nodes: 1, config: { http_threads: 32, ...given.config } };
  const site = await startShards(3, options);
  const spare = await createCluster(options);
  const { home } = site;
  const moved = new Set();
  spare.write('box.key', readFileSync(home.path('box.key')));
  for (const cluster of [spare, ...Object.values(site.shards)]) {
    cluster.keys = home.keys;
    cluster.write('operator.key', home.keys.operator);
  }

  return {
    ...site.shards,
    shards: site.shards,
    addPlayer: site.addPlayer.bind(site),
    ledger: site.ledger.bind(site),
    stop: () => Promise.all([site.stop(), spare.stop()]),

    async backUp(shard) {
      const file = home.path(`${shard}-${randomUUID()}.backup`);
      await site.shards[shard].ctlOk('backup', file, '--shard', shard);
      return file;
    },

    /** Replaces a shard. With `move`, it gets another address. */
    restore(shard, file, { move = false, flags = [] } = {}) {
      const cluster = site.shards[shard];
      const [node] = cluster.nodes;
      if (move) {
        node.port = cluster.basePort + 20 + ((node.port + 1) % 20);
        node.url = `http://127.0.0.1:${node.port}`;
        moved.add(shard);
      }
      return restoreInto(cluster, file, flags);
    },

    /** Runs `body` with a second cluster that was restored from the file. */
    async withCopy(file, flags, body) {
      try {
        return await body(await restoreInto(spare, file, flags));
      } finally {
        await spare.nodes[0].kill();
      }
    },

    /** The runbook: new addresses, then the repair. Returns what the repair printed. */
    async repair() {
      for (const shard of moved) {
        await home.ctlOk('shard', 'endpoints', shard, site.shards[shard].nodes[0].url, '--timeout', '90s');
      }
      const output = await home.ctlOk('shard', 'repair', '--timeout', '90s');
      const { shards } = await home.ok('auditor', 'GET', '/v1/shards');
      assert.deepEqual(shards.filter(({ status }) => status === 'restored'), []);
      return output;
    },
  };
}
