// Jobs that take several times as long as their limits, against a slow stand-in for a node.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { BUILD, startCluster } from '../support/cluster.js';
import { run } from '../support/util.js';
import { growStore } from './support.js';
import { NEWEST_LEVEL } from '../support/version.js';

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

/** Restarts a node that has its whole log. `stateAt(n)` describes it at the nth look after that. */
function restart(t, marker, stateAt) {
  let [looks, leader] = [0, 1];
  const serve = (request, response) => {
    if (request.method === 'POST') leader = 2; // the handover
    if (request.url === '/v1/cluster' && existsSync(cluster.path(marker))) looks++;
    const { ready, snapshot, ...indexes } = looks ? stateAt(looks) : { ready: true };
    // The one member is no voter, because a sole voter is never restarted.
    const members = [{ id: 1, address: '127.0.0.1:1', role: 'standby', connected: true, snapshot }];
    response.statusCode = request.url === '/readyz' && !ready ? 503 : 200;
    response.end(JSON.stringify({ node: 1, feature_level: NEWEST_LEVEL, leader, state: 'leader', started_at: looks ? 'new' : 'old', members, ...indexes }));
  };
  return ctlAt(t, serve, 'cluster', 'rolling-restart', '--restart-command', `touch ${marker}`, '--max-idle', '2s');
}

describe('long jobs', { concurrency: true }, () => {
  test('a restart goes on while an unready node applies its log', async (t) => {
    const { code, stderr } = await restart(t, 'applies', (n) => ({ ready: n >= 25, applied_index: n * 1e4, commit_index: 25e4 }));
    assert.equal(code, 0, stderr);
  });

  test('a restart is given up if the node keeps up and stays unready', async (t) => {
    assert.match((await restart(t, 'unready', (n) => ({ applied_index: n * 1e4, commit_index: n * 1e4 + 5 }))).stderr, /florinctl: .*not ready/);
  });

  /** Each copy takes five looks, and the node is ready after `copies` of them. */
  const copying = (copies) => (n) => (n >= 5 * copies ? { ready: true } : { snapshot: { received_bytes: n % 5, total_bytes: 5 } });

  test('a restart goes on through four copies', async (t) => {
    const { code, stderr } = await restart(t, 'copies', copying(4));
    assert.equal(code, 0, stderr);
  });

  test('a restart is given up if its copy keeps starting again', async (t) => {
    assert.match((await restart(t, 'loops', copying(12))).stderr, /florinctl: node 1 /);
  });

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

test('a backup shows a terminal the time left', async () => {
  await cluster.addPlayer('alice', '100');
  await growStore(cluster, 4);
  const command = `'${BUILD}/florinctl' backup '${cluster.path('watched')}'`;
  const { code, stdout } = await run('script', ['-qec', command, '/dev/null'], { env: cluster.env });
  assert.equal(code, 0, stdout);
  // The check of the file comes later, and has a meter of its own.
  assert.match(stdout, /^\r\d+ %\S*\r\d+ %, about \d+ (s|min) left/);
});
