// A copy over TCP connections that break, and between nodes that restart.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { COMPACTING, betUntilPast, copiesOf, growStore } from './support.js';

/** Peers reach the nodes through relays. Resolves to a function that breaks every connection. */
async function relay(t, nodes) {
  const sockets = [];
  for (const node of nodes) {
    const server = createServer((socket) => {
      sockets.push(socket);
      pipeline(socket, connect(node.peerAddress.split(':')[1], '127.0.0.1'), socket, () => {});
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    node.memberAddress = `127.0.0.1:${server.address().port}`;
  }
  return () => assert.ok(sockets.splice(0).map((socket) => socket.destroy()).length > 0);
}

test('a copy begins again after a restart of either node, and resumes after a broken link', async (t) => {
  const cluster = await createCluster({ nodes: 1, config: { ...COMPACTING, copy_rate: '1MiB' } });
  t.after(() => cluster.stop());
  const [sender, receiver] = [cluster.nodes[0], cluster.newNode()];
  const breakLinks = await relay(t, cluster.nodes);
  await sender.format();
  await sender.start().ready();
  await waitFor('the operator key', () => cluster.ok('operator', 'GET', '/v1/keys'));
  await cluster.seed();
  await cluster.addPlayer('alice', '100');
  await growStore(cluster, 8);
  await betUntilPast(cluster, 'florin_first_index');
  await receiver.format('--join');
  await cluster.ctlOk('cluster', 'add', receiver.id, receiver.memberAddress);
  const copied = (copies, mebibytes) => waitFor(`${mebibytes} MiB of copy ${copies}`, async () =>
    sender.log().split('sending the state').length > copies &&
    (await sender.request('operator', 'GET', '/v1/cluster')).body.copies[0].bytes >= mebibytes * 2 ** 20);

  receiver.start();
  for (const [i, node] of [receiver, sender].entries()) {
    await copied(i + 1, 1);
    await node.kill();
    node.start();
  }
  for (const mebibytes of [1, 3]) {
    await copied(3, mebibytes);
    breakLinks();
  }
  await receiver.ready();
  assert.equal(copiesOf(receiver), 3, receiver.log());
  await cluster.ctlOk('verify', '--replicas');
});
