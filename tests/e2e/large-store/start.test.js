// A start reads the whole held log, so it asks systemd for more time as it goes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { fillLog } from '../support/log.js';
import { waitFor } from '../support/util.js';

// Node.js has no Unix datagram sockets.
const LISTENER = `
import socket, sys
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.bind(sys.argv[1])
while True:
    print(listener.recv(4096).decode(), flush=True)
`;

test('each segment of the log extends the time for a start', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: { segment_bytes: '1MiB' } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await cluster.addPlayer('alice', '100');
  await fillLog(cluster, 5);
  await node.stop();

  node.env.NOTIFY_SOCKET = cluster.path('notify');
  const listener = spawn('python3', ['-c', LISTENER, node.env.NOTIFY_SOCKET]);
  t.after(() => listener.kill());
  let heard = '';
  listener.stdout.on('data', (text) => (heard += text));
  await waitFor('the socket', () => existsSync(node.env.NOTIFY_SOCKET));
  node.start();
  await waitFor('the end of the start', () => heard.includes('READY=1'));
  // The node reads five segments or more, and each of them twice.
  assert.match(heard, /^(EXTEND_TIMEOUT_USEC=600000000\n){10,}READY=1/);
});
