// Jobs that take several times as long as their limits, against a slow stand-in for a node.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startCluster } from '../support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

async function ctlAt(t, serve, ...args) {
  const server = createServer(serve).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  return cluster.ctl(...args, '--endpoints', `http://127.0.0.1:${server.address().port}`);
}

/** Each request for the status adds `step` percent. */
function verification(step) {
  let [percent, pending] = [0, null];
  return (request, response) => {
    if (request.url === '/v1/verify') pending = response;
    else response.end(JSON.stringify({ verify_percent: (percent += step) }));
    if (percent >= 99) pending.end('{"verified":true,"seq":7}');
  };
}

describe('long jobs', { concurrency: true }, () => {
  test('a verification goes on while it advances', async (t) => {
    const { code, stderr } = await ctlAt(t, verification(9), 'verify', '--max-idle', '3s');
    assert.equal(code, 0, stderr);
    await cluster.ctlOk('verify');
  });

  test('a verification that is stuck is given up', async (t) => {
    assert.match((await ctlAt(t, verification(0), 'verify', '--max-idle', '1s')).stderr, /no progress within --max-idle/);
  });

  test('a backup goes on while bytes come', async (t) => {
    await cluster.ctlOk('backup', 'fast');
    const backup = readFileSync(cluster.path('fast'));
    const step = Math.ceil(backup.length / 20);
    const trickle = async (request, response) => {
      for (let at = 0; request.url === '/v1/backup' && at < backup.length; at += step) {
        response.write(backup.subarray(at, at + step));
        await sleep(200);
      }
      response.end();
    };
    const { code, stderr } = await ctlAt(t, trickle, 'backup', 'slow', '--timeout', '1s');
    assert.equal(code, 0, stderr);
    assert.deepEqual(readFileSync(cluster.path('slow')), backup);
  });
});
