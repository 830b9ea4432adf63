// What a node's process leaves behind, and what it costs while it stops.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

import { follow } from './archive/support.js';
import { createCluster, startCluster } from './support/cluster.js';
import { run, waitFor } from './support/util.js';

const config = { http_threads: 16 };

test('neither a node nor florinctl, nor a program that it starts, may write a core file', async (t) => {
  const cluster = await startCluster({ nodes: 1, config });
  const archiver = follow(cluster, 'archive');
  t.after(() => archiver.kill().then(() => cluster.stop()));
  await waitFor('the archiver', () => archiver.output.includes('took a base backup'));
  for (const { pid } of [cluster.nodes[0].process, archiver]) {
    assert.match(readFileSync(`/proc/${pid}/limits`, 'utf8'), /^Max core file size +(1 +1|0 +0) /m);
  }
});

test('a stopping node does not spin on its closed listener', async (t) => {
  const cluster = await startCluster({ nodes: 1, config });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const traced = run('strace', ['-f', '-e', 'trace=poll,ppoll', '-o', cluster.path('calls'), '-p', node.process.pid]);
  let ended = false;
  traced.catch(() => {}).finally(() => (ended = true));
  await waitFor('strace', async () => {
    await node.request(null, 'GET', '/healthz', undefined, { connection: 'close' });
    return ended || /poll/.test(readFileSync(cluster.path('calls'), 'utf8'));
  });
  if (ended) return t.skip('needs strace, and the right to trace');
  await node.stop();
  await traced;
  // A poll of a listener that is shut down returns at once, with this event alone.
  assert.equal(readFileSync(cluster.path('calls'), 'utf8').match(/revents=POLLHUP\}/g)?.length ?? 0, 0);
});

for (const length of [255, 480]) {
  test(`a data path of ${length} bytes keeps the store in its folder`, async (t) => {
    const cluster = await createCluster({ nodes: 1, config });
    t.after(() => cluster.stop());
    const [node] = cluster.nodes;
    node.dataDir = `${cluster.path('d'.repeat(200))}/`.padEnd(Math.min(length, 400), 'e');
    if (length > 400) node.dataDir = `${node.dataDir}/`.padEnd(length, 'f');
    await cluster.start();
    await cluster.seed();
    await cluster.addPlayer('alice', '100');
    await node.stop();
    assert.deepEqual(['state/data.mdb', 'data.mdb'].map((name) => existsSync(`${node.dataDir}/${name}`)), [true, false]);
    await node.start().ready();
    await cluster.ok('auditor', 'GET', '/v1/reports/ggr?from=2000-01-01&to=2000-01-01');
  });
}
