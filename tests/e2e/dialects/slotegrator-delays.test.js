// Slotegrator retries only after its time-out. The delays that cause one take no thread.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:https';
import { connect } from 'node:net';
import { after, test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { run, waitFor } from '../support/util.js';

const THREADS = 16;
const config = {
  request_timeout: '30s',
  http_request_timeout: '60s',
  http_threads: THREADS,
  https_certificate_file: 'tls.crt',
  https_key_file: 'tls.key',
};
const cluster = await createCluster({ nodes: 1, config });
after(() => cluster.stop());
const [node] = cluster.nodes;
node.config.https_listen = `127.0.0.1:${cluster.basePort + 20}`;
const selfSigned =
  'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -subj /CN=test';
assert.equal((await run('openssl', selfSigned.split(' '), { cwd: cluster.dir })).code, 0);
await cluster.start();
await cluster.seed();

const create = (policies) => new Slotegrator(cluster).create({ deadline_ms: 30_000 }, policies);
const changed = (client, fields) => Object.assign(new Slotegrator(cluster), client, fields);
const w = { player: 'any', currency: 'EUR', token: 'any' };
const win = (c) => c.win(w, 'w', '5');

/** A delayed response also closes its connection, which a slow machine alone does not cause. */
async function isDelayed(client, call) {
  const began = performance.now();
  const { status, headers } = await client.firstResponse(call);
  return { status, delayed: performance.now() - began > 3000 && headers.connection === 'close' };
}
const DELAYED = { status: 200, delayed: true };

async function answered(client) {
  const { text } = await node.request('auditor', 'GET', '/metrics');
  const rows = text.split('\n').filter((row) => row.startsWith(`florin_provider_requests_total{provider="${client.id}"`));
  return rows.reduce((sum, row) => sum + Number(row.split(' ').at(-1)), 0);
}

test('a win, refund or rollback of a denied provider runs into the time-out', async () => {
  const obstacles = [
    (c) => c.update({ disabled: true }),
    (c) => c.update({ dialect: { secret: 'the-second-secret', overlap_s: 0 } }),
    (c) => c.update({ dialect: { merchant_id: 'another' } }),
    (c) => c.update({ dialect: { merchant_id: 'another', secret: 'the-second-secret', overlap_s: 0 } }),
    (c) => (c.clockOffsetS = 600),
  ];
  const stranger = changed(await create(), { secret: 'an-unknown-secret', merchant: 'another' });
  const owed = [win, (c) => c.refund(w, 'r', 'b', '5'), (c) => c.rollback(w, 'u', [['bet', 'b', '5']])];
  const outcomes = await Promise.all([
    ...owed.map((call) => isDelayed(stranger, call)),
    ...obstacles.map(async (obstacle) => {
      const client = await create();
      await obstacle(client);
      return isDelayed(client, win);
    }),
  ]);
  assert.deepEqual(outcomes, Array(8).fill(DELAYED));
  for (const call of [(c) => c.balance(w), (c) => c.bet(w, 'b', '5')]) {
    assert.deepEqual(await isDelayed(stranger, call), { status: 200, delayed: false });
  }
});

test('more responses are delayed than there are threads, over HTTP and HTTPS', async () => {
  const client = await create({ disabled: true });
  const secure = changed(client, {
    attempt(route, fields) {
      const body = client.encode(fields);
      const options = { ...client.sign(route, body), method: 'POST', rejectUnauthorized: false };
      return new Promise((resolve, reject) => {
        request(`https://${node.config.https_listen}`, options, (response) => {
          resolve({ status: response.resume().statusCode, headers: response.headers });
        }).on('error', reject).end(body);
      });
    },
  });
  const senders = [...Array(2 * THREADS).fill(client), ...Array(THREADS).fill(secure)];
  const outcomes = [];
  // In waves, so that no connection waits long enough to be evicted as idle.
  while (outcomes.length < senders.length) {
    const wave = senders.slice(outcomes.length, outcomes.length + THREADS / 2);
    outcomes.push(...wave.map((sender) => isDelayed(sender, win)));
    await waitFor('the wave', async () => (await answered(client)) === outcomes.length);
  }
  assert.deepEqual(await Promise.all(outcomes), Array(senders.length).fill(DELAYED));
});

test('a delay does not take a later connection from the same port', async () => {
  const client = await create({ disabled: true });
  const body = 'action=win';
  const open = async (localPort) => {
    const socket = connect({ host: '127.0.0.1', port: node.port, localAddress: '127.0.0.1', localPort });
    await once(socket, 'connect');
    return socket;
  };
  let later;
  node.process.kill('SIGSTOP'); // so that it meets both connections at once
  try {
    const first = await open();
    const { localPort } = first;
    const head = `POST /p/${client.id}/callback HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}`;
    await new Promise((resolve) => first.write(`${head}\r\n\r\n${body}`, resolve));
    await once(first.resetAndDestroy(), 'close');
    later = await waitFor('the port', () => open(localPort));
  } finally {
    node.process.kill('SIGCONT');
  }
  await waitFor('the request', async () => (await answered(client)) > 0);
  later.write('GET /readyz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
  assert.doesNotMatch((await later.toArray()).join(''), /^$|INTERNAL_ERROR/);
});

test('a callback is delayed if the node cannot look its provider up', async (t) => {
  const minority = await createCluster({ nodes: 3 });
  t.after(() => minority.stop());
  await minority.nodes[0].format();
  const client = new Slotegrator({ running: [minority.nodes[0].start()] });
  const outcome = await waitFor('the node', () => isDelayed(client, win));
  assert.deepEqual(outcome, { status: 503, delayed: true });
});

test('a node that stops does not cut a delay short', async () => {
  const client = await create({ disabled: true });
  const outcome = isDelayed(client, win);
  await waitFor('the request', async () => (await answered(client)) > 0);
  await node.stop();
  assert.deepEqual([await outcome, await node.exited], [DELAYED, 0]);
});
