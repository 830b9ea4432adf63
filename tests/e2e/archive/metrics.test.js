// The metrics of the archive and of backups. The test plays the archiver.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { metric, readPage } from '../support/log.js';
import { waitFor } from '../support/util.js';

const cluster = await startCluster({ nodes: 2, config: { http_threads: 8, reports: 'no' } });
after(() => cluster.stop());
await cluster.addPlayer('alice', '100');

const [first, second] = cluster.nodes;
const now = () => Math.floor(Date.now() / 1000);
const nextSecond = (then = now()) => waitFor('the next second', () => now() > then);
const completeAt = (node) => metric(node, 'florin_archive_timestamp_seconds');
const report = (node, archived) => readPage(node, { after: archived, archived });

/** The commit index, once it includes the audit event of reading from this node. */
async function settle(node) {
  await readPage(node, { after: 1e9 });
  await waitFor('the audit event', async () => {
    const { actions } = (await node.request('auditor', 'GET', '/v1/audit')).body;
    return actions.some((action) => action.call === 'log_read' && action.node === node.id);
  });
  return (await readPage(node, { after: 1e9 })).commit;
}

test('a node without an archiver or a backup reports neither', async () => {
  await settle(first);
  assert.equal(await completeAt(first), 0);
  assert.equal(await metric(first, 'florin_backup_timestamp_seconds'), 0);
  assert.equal(await metric(first, 'florin_archive_lag_seconds'), NaN);
  assert.equal(await metric(first, 'florin_archive_lag_entries'), NaN);
  assert.match((await cluster.ctl('cluster', 'status')).stdout, /^archive lag: no archiver has reported$/m);
});

test('the cluster status of every node has what an archiver told one of them', async () => {
  await report(first, await settle(first));
  const archiveAt = async (node) => (await node.request('auditor', 'GET', '/v1/cluster')).body.archive;
  await waitFor('the other node to hear of it', () => archiveAt(second));
  const { complete_until: until } = await archiveAt(second);
  assert.equal(Math.floor(Date.parse(until) / 1000), await completeAt(first));
  assert.match((await cluster.ctl('cluster', 'status')).stdout,
    new RegExp(`^archive lag: \\d+ s \\(complete until ${until}\\)$`, 'm'));
});

test('the archive is complete up to the first command that it lacks, on any node', async () => {
  await waitFor('its leadership', async () => (await cluster.ctl('cluster', 'transfer', second.id)).code === 0);
  await settle(second);
  const archived = await settle(first);
  await nextSecond();
  await second.stop();
  await second.start().ready(); // the first read of a term commits a barrier
  const idleAt = now();
  await waitFor('barriers to count as archived', async () =>
    (await report(first, archived)).entries.length > 0 &&
    (await metric(first, 'florin_archive_lag_entries')) === 0);
  assert.ok((await completeAt(first)) >= idleAt);

  const bet = { id: 'b1', player: 'alice', currency: 'EUR', amount: '1' };
  const betAt = Math.floor(Date.parse((await cluster.ok('provider', 'POST', '/v1/bets', bet)).at) / 1000);
  await nextSecond(betAt);
  for (const node of [first, second]) {
    await settle(node);
    await report(node, archived);
    assert.equal(await completeAt(node), betAt);
    assert.ok((await metric(node, 'florin_archive_lag_seconds')) >= 0);
    assert.ok((await metric(node, 'florin_archive_lag_entries')) >= 1);
  }
});

test('a node without a leader does not advance the times, and they survive a crash', async () => {
  const began = now();
  await first.request('operator', 'GET', '/v1/backup');
  const backupAt = await metric(first, 'florin_backup_timestamp_seconds');
  assert.ok(backupAt >= began && backupAt <= now());
  const before = await completeAt(first);

  await second.kill();
  const { commit } = await waitFor('the node to notice', async () => {
    const page = await readPage(first, { after: 1e9 });
    return !page.current && page;
  });
  await report(first, commit);
  assert.equal(await completeAt(first), before);

  await first.kill();
  first.start();
  const restored = await waitFor('the node', () => completeAt(first));
  assert.ok(restored <= before && restored >= before - 10, `${restored}, ${before}`);
  assert.equal(await metric(first, 'florin_backup_timestamp_seconds'), backupAt);
});
