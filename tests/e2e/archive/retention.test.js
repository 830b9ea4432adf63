// A node holds its log for a silent archiver, within limits of time, size and disk space.
import assert from 'node:assert/strict';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { fillLog, metric, readPage, readPages, requestLog } from '../support/log.js';
import { waitFor } from '../support/util.js';

const COMPACTING = {
  http_threads: 8,
  reports: 'no',
  raft_trailing: 0,
  segment_bytes: '512KiB',
  checkpoint_interval: '100ms',
};

/** An archiver reads everything and falls silent. Then the log grows and is checkpointed. */
async function abandonLog(t, config) {
  const cluster = await startCluster({ nodes: 1, config: { ...COMPACTING, ...config } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await cluster.addPlayer('alice', '100');
  const { commit: after } = await readPage(node, { after: 1e9 });
  await readPage(node, { after, archived: after });
  const grow = async () => {
    await fillLog(cluster, 2);
    const commit = await metric(node, 'florin_commit_index');
    await waitFor('a checkpoint', async () => (await metric(node, 'florin_first_index')) >= commit);
  };
  await grow();
  return { node, after, grow };
}

async function assertCompacted(node, after) {
  await waitFor('the cut', async () => (await metric(node, 'florin_archive_held_bytes')) === 0);
  const response = await requestLog(node, { after });
  assert.deepEqual([response.status, response.body.code], [410, 'log_compacted']);
}

describe('retention', { concurrency: true }, () => {
  test('entries stay, also across a restart, until the archiver has read them', async (t) => {
    const { node, after, grow } = await abandonLog(t);
    await node.stop();
    await node.start().ready();
    await grow();
    await readPage(node, { after: 1e9 });
    assert.ok((await metric(node, 'florin_archive_held_bytes')) > 2 << 20);
    const { commit } = (await readPages(node, { after })).at(-1);
    await readPage(node, { after: commit });
    await assertCompacted(node, after);
  });

  test('they go after archive_hold, without another checkpoint', async (t) => {
    const { node, after } = await abandonLog(t, { archive_hold: '2s' });
    await assertCompacted(node, after);
  });

  test('they go beyond archive_hold_bytes', async (t) => {
    const { node, after } = await abandonLog(t, { archive_hold_bytes: '512KiB' });
    await assertCompacted(node, after);
    await waitFor('the warning', () => /retained for an archiver.*hold_bytes/.test(node.log()));
  });

  test('they go when the disk runs low', async (t) => {
    const { bavail, bsize } = statfsSync(tmpdir());
    const mebibytes = Math.floor((bavail * bsize) / 2 / 2 ** 20);
    if (mebibytes > 2 ** 20) return t.skip('the disk is too large for disk_reserve');
    const { node, after } = await abandonLog(t, { disk_reserve: `${mebibytes}MiB` });
    await assertCompacted(node, after);
    await waitFor('the warning', () => /retained for an archiver.*disk space/.test(node.log()));
  });
});
