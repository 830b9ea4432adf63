// A backup holds all that was acknowledged before it, also changes that add no ledger entry.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { fakeDisks } from '../support/disk.js';
import { waitFor } from '../support/util.js';

test('a backup and a verification on a follower that lags have the last self-exclusion', async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  const disks = fakeDisks(cluster);
  await cluster.start();
  await cluster.seed();
  for (const player of ['first', 'backed-up', 'verified']) await cluster.addPlayer(player, '10');
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader);
  const ok = (node, ...request) => waitFor(request[2], async () => {
    const response = await node.request(...request);
    return response.status === 200 && response;
  });
  const appliedIndex = async (node) => (await ok(node, 'operator', 'GET', '/v1/cluster')).body.applied_index;
  async function exclude(player) {
    await ok(leader, 'platform', 'PATCH', `/v1/players/${player}`, { status: 'self_excluded' });
    return appliedIndex(leader);
  }

  // After a slow sync, a main loop leaves the next ones to the log's thread, and goes on forwarding.
  disks.slow(follower, 500);
  const first = await exclude('first');
  await waitFor('the slow sync', async () => (await appliedIndex(follower)) >= first);

  const verified = await exclude('verified');
  assert.ok((await ok(follower, 'operator', 'POST', '/v1/verify', {})).body.applied_index >= verified);

  const backedUp = await exclude('backed-up');
  await cluster.ctlOk('--endpoints', follower.url, 'backup', 'backup');
  disks.recover(follower);
  assert.ok(JSON.parse(await cluster.ctlOk('--json', 'verify', 'backup')).applied_index >= backedUp);
});
