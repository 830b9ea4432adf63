// An old copy of a node's data that was found out must not take the place of the current data.
import assert from 'node:assert/strict';
import { cpSync, renameSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

test('a member that joins after the copy was found does not learn that copy', async (t) => {
  const cluster = await startCluster({ config: { http_threads: 32, reports: 'no' } });
  t.after(() => cluster.stop());
  const [first, second, node] = cluster.nodes;
  const [old, current] = [cluster.path('old'), cluster.path('current')];
  await node.stop();
  cpSync(node.dataDir, old, { recursive: true });
  await node.start().ready();
  await cluster.addPlayer('alice', '100');
  await cluster.caughtUp(node);
  await node.stop();
  await node.start().ready(); // which tells the others how far its data goes
  await cluster.caughtUp(node);
  await node.stop();
  renameSync(node.dataDir, current);
  renameSync(old, node.dataDir);
  await node.start().exits(3);

  const joined = cluster.newNode();
  await joined.format('--join');
  joined.start();
  await cluster.ctlOk('cluster', 'add', joined.id, joined.peerAddress);
  await joined.ready();
  await Promise.all([first.stop(), second.stop()]);
  const since = node.log().length;
  node.mayExit(3).start();
  await waitFor('its end, or its greeting', () => !node.process || /link is up" peer=3/.test(joined.log()));
  await waitFor('its end, or an answer', () => !node.process || /link is up" peer=4/.test(node.log().slice(since)));
  await node.kill();
  const said = node.log().slice(since);

  const inspect = () => cluster.ctlOk('recover', '--config', node.writeConfig());
  assert.match(await inspect(), /old copy +this node has had newer data/);
  renameSync(node.dataDir, old);
  renameSync(current, node.dataDir);
  assert.doesNotMatch(await inspect(), /old copy/);
  await Promise.all([first, second, node].map((each) => each.start().ready()));
  await waitFor('every link of the new member', async () => {
    const { members } = (await joined.request('operator', 'GET', '/v1/cluster')).body;
    return !node.process || members.every(({ connected }) => connected);
  });
  assert.ok(node.process, node.log().slice(-600));
  assert.doesNotMatch(joined.log(), /lost or outdated data/);
  assert.match(said, /data is an older copy: an earlier start/);
});
