// The level at which a cluster starts, and the previous release's sample configurations.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { createCluster } from '../e2e/support/cluster.js';
import { run, waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { NEW, OLD, PREVIOUS_LEVEL, PREVIOUS_TREE, statusOf, until } from './support.js';

/** Starts `first`, and the other founders once a leader has set the level. */
async function assertLevel(cluster, first, level) {
  for (const node of cluster.nodes) await node.format();
  for (const node of first) node.start();
  await until(first[0], 'above level 1', (s) => s.feature_level > 1);
  for (const node of cluster.nodes) if (!first.includes(node)) node.start();
  await waitFor('the operator key', () => cluster.ok('operator', 'GET', '/v1/keys'));
  await cluster.seed();
  await cluster.addPlayer('alice', '1');
  for (const node of cluster.nodes) {
    await until(node, 'caught up', (s) => s.applied_seq === 1);
    assert.equal((await statusOf(node)).feature_level, level);
  }
}

test('a new cluster starts at the newest level while a founder is absent', async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  await assertLevel(cluster, cluster.nodes.slice(0, 2), NEWEST_LEVEL);
});

for (const leader of ['this', 'the previous']) {
  test(`a new cluster with a founder of the previous release starts at its level, led by ${leader} release`, async (t) => {
    const cluster = await createCluster({ nodes: 2 });
    t.after(() => cluster.stop());
    cluster.nodes[1].binary = OLD;
    cluster.nodes[leader === 'this' ? 1 : 0].config.election_timeout = '60s';
    await assertLevel(cluster, cluster.nodes, PREVIOUS_LEVEL);
  });
}

test('the sample configs of the previous release are accepted, also with their defaults spelled out', async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  const directory = join(PREVIOUS_TREE, 'cluster-config');
  const samples = ['three-nodes', 'five-nodes'].flatMap((sample) =>
    readdirSync(join(directory, sample)).map((name) => join(sample, name)),
  );
  // These name optional files, or are gone.
  const others = 'https_|peer_|sso_|secret_box_accept_|launch_authority_|initial_';
  for (const name of [...samples, 'florin.conf.example']) {
    const text = readFileSync(join(directory, name), 'utf8');
    const spelledOut = text.replace(new RegExp(`^# ?(?!${others})([a-z_]+ = \\S+)$`, 'gm'), '$1');
    if (name === 'florin.conf.example') assert.match(spelledOut, /^http_threads = /m);
    for (const config of new Set([text, spelledOut])) {
      const { code, stderr } = await run(NEW, ['--config', cluster.write('sample.conf', config), '--check']);
      assert.equal(code, 0, stderr);
    }
  }
});
