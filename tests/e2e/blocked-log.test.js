// A node whose standard error nobody reads keeps serving, and still exits when it must.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { connect, createServer, Socket } from 'node:net';
import { test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { metric } from './support/log.js';
import { run, waitFor } from './support/util.js';

function fill(fd) {
  assert.throws(() => {
    for (;;) writeSync(fd, '\n'.repeat(4096));
  }, /EAGAIN/);
}

// Each resolves to a descriptor without room, and to a function that starts to read from it.
const FULL = {
  async pipe(t, path) {
    await run('mkfifo', [path]);
    const own = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    const fd = openSync(path, 'w');
    t.after(() => closeSync(fd));
    fill(own);
    return [fd, () => new Socket({ fd: own }).unref()];
  },
  async socket(t, path) {
    const server = createServer({ pauseOnConnect: true }).listen(path);
    const writer = connect(path);
    const [reader] = await once(server, 'connection');
    t.after(() => [server.close(), writer.destroy(), reader.destroy()]);
    fill(writer._handle.fd);
    return [writer._handle.fd, () => reader.resume()];
  },
};

for (const [kind, open] of Object.entries(FULL)) {
  test(`a full ${kind}`, async (t) => {
    const cluster = await startCluster({ nodes: 1 });
    t.after(() => cluster.stop());
    const [node] = cluster.nodes;
    const [fd, read] = await open(t, cluster.path('log'));
    const start = () => spawn('setpriv', ['--pdeathsig', 'KILL', node.binary, '--config', node.writeConfig()], { stdio: ['ignore', 'ignore', fd] });

    const second = start(); // the directory is in use
    assert.equal(await waitFor('the second process to exit', () => second.exitCode), 70);

    await node.stop();
    node.adopt(start());
    await cluster.addPlayer('ann', '1');
    await cluster.ok('provider', 'POST', '/v1/bets', { id: 'b1', player: 'ann', currency: 'EUR', amount: '1' });
    assert.ok((await metric(node, 'florin_log_lines_dropped_total')) > 0);

    let log = '';
    read().on('data', (text) => (log += text));
    await waitFor('room', () => log);
    await node.stop();
    await waitFor('a line', () => /^time=.* msg=".*\n/m.test(log));
  });
}
