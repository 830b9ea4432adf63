// `cluster replace` while the nodes are down.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';

import { startCluster } from './support/cluster.js';

test('a replacement waits for starting nodes, up to its timeout', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const replace = (timeout) => cluster.ctl('cluster', 'replace', 8, 9, node.peerAddress, '--timeout', timeout);
  await node.stop();
  assert.match((await replace('500ms')).stderr, /no endpoint answered/);

  // The node starts only after the command has looked for it in vain.
  const silent = createServer((request) => {
    request.socket.destroy();
    if (request.url === '/v1/cluster') silent.close();
  }).listen(node.port, '127.0.0.1');
  await once(silent, 'listening');
  const result = replace('90s');
  await once(silent, 'close');
  await node.start().ready();
  assert.match((await result).stderr, /neither node 8 nor node 9 is a member/);
});
