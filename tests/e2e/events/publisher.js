// A publisher, a webhook receiver and a certificate for the tests of `florinctl publish`.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';

import { Webhook } from 'standardwebhooks';

import { BUILD } from '../support/cluster.js';
import { run } from '../support/util.js';

export const newSecret = () => `whsec_${randomBytes(32).toString('base64')}`;

/** Runs `florinctl publish --follow`, which never outlives the test. `log` is its standard error. */
export function startPublisher(cluster, args, env = cluster.env) {
  const command = ['--pdeathsig', 'KILL', join(BUILD, 'florinctl'), 'publish', ...args, '--follow'];
  const child = spawn('setpriv', command, { cwd: cluster.dir, env, stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = once(child, 'close').then(([code]) => code);
  const publisher = { pid: child.pid, log: '', exited, kill: () => (child.kill('SIGKILL'), exited) };
  child.stderr.on('data', (text) => (publisher.log += text)).unref();
  child.unref(); // a failed test may leave it running
  return publisher;
}

/** A self-signed certificate, by default for localhost. Resolves to the paths { cert, key }. */
export async function makeCertificate(cluster, file = 'receiver', names = 'DNS:localhost') {
  const [cert, key] = [cluster.path(`${file}.crt`), cluster.path(`${file}.key`)];
  const subject = ['-subj', `/CN=${file}`, '-addext', `subjectAltName=${names}`];
  const { code, stderr } = await run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...subject, '-out', cert, '-keyout', key]);
  assert.equal(code, 0, stderr);
  return { cert, key };
}

/**
 * Verifies each request with the reference library. `events` has those that it acknowledged, and
 * `attempts` every request. Each function in `script` handles one response instead, in turn.
 */
export async function startReceiver(port, secret, tls) {
  const receiver = { events: [], attempts: [], script: [], url: `${tls ? 'https://localhost' : 'http://127.0.0.1'}:${port}/hook` };
  async function handle(request, response) {
    const body = await request.toArray().then((parts) => Buffer.concat(parts).toString(), () => null);
    if (body === null) return; // the publisher was killed
    const event = new Webhook(secret).verify(body, request.headers);
    receiver.attempts.push({ event, body, headers: request.headers, path: request.url, at: performance.now() });
    if (receiver.script.length > 0) return receiver.script.shift()(response);
    receiver.events.push(event);
    response.end('thanks');
  }
  const server = tls ? https.createServer({ cert: readFileSync(tls.cert), key: readFileSync(tls.key) }, handle) : http.createServer(handle);
  receiver.start = () => once(server.listen(port, '127.0.0.1'), 'listening');
  receiver.stop = () => new Promise((resolve) => server.close(resolve).closeAllConnections());
  await receiver.start();
  return receiver;
}

/** The first arrival of each event. */
export const distinct = (events) => [...new Map(events.map((event) => [event.id, event])).values()];
