// The HTTP server as raw clients see it: directly, over TLS and over IPv6. SEED varies the splits.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { networkInterfaces } from 'node:os';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

import { createCluster } from './support/cluster.js';
import { run, seededRandom, waitFor } from './support/util.js';

const config = {
  http_threads: undefined, // the default
  http_request_timeout: '60s',
  http_keep_alive_timeout: '300s',
  https_certificate_file: 'tls.crt',
  https_key_file: 'tls.key',
};
const cluster = await createCluster({ nodes: 1, config });
after(() => cluster.stop());
const [node] = cluster.nodes;
const httpsPort = cluster.basePort + 20;
node.config.https_listen = `127.0.0.1:${httpsPort}`;
const selfSigned =
  'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt ' +
  '-subj /CN=test -addext subjectAltName=IP:127.0.0.1';
assert.equal((await run('openssl', selfSigned.split(' '), { cwd: cluster.dir })).code, 0);
await cluster.start();
await cluster.seed();
await cluster.addPlayer('alice', '100');

const plain = () => net.connect(node.port, '127.0.0.1');
const secure = () =>
  tls.connect(httpsPort, '127.0.0.1', { ca: readFileSync(cluster.path('tls.crt')) });

/** Sends [text, delay] pieces, and returns all responses without the headers that vary. */
async function converse(socket, pieces) {
  let received = '';
  socket.setNoDelay().on('data', (data) => (received += data));
  socket.on('error', () => {}); // the server may reject a request before it is complete
  const closed = new Promise((resolve) => socket.on('close', resolve));
  for (const [text, delayMs] of pieces) {
    await sleep(delayMs);
    if (socket.writable) socket.write(text);
  }
  await closed;
  return received.replace(/(Date|Florin-Request-Id|Florin-Applied): .*\r\n/g, '');
}

const auth = `Authorization: Bearer ${cluster.keys.provider}`;
const bet = JSON.stringify({ id: 'b1', player: 'alice', currency: 'EUR', amount: '1' });
const length = `Content-Length: ${bet.length}`;
const chunked = 'Transfer-Encoding: chunked';
const head = (line, ...fields) => [`${line} HTTP/1.1`, 'Host: x', ...fields, '\r\n'].join('\r\n');
const last = (line, ...fields) => head(line, 'Connection: close', ...fields);
const post = (...fields) => last('POST /v1/bets', ...fields);
const chunk = (text) => `${text.length.toString(16)}\r\n${text}\r\n`;
const statuses = (text) => [...text.matchAll(/HTTP\/1\.1 (\d+) /g)].map((match) => +match[1]);
await cluster.ok('provider', 'POST', '/v1/bets', bet); // so that every further one is a replay

const cases = [
  ['a bet', post(auth, length) + bet, 200],
  ['spaces around values', post(`${auth}  `, `Content-Length:   ${bet.length} `) + bet, 200],
  ['chunks', post(auth, chunked) + [bet.slice(0, 9), bet.slice(9), ''].map(chunk).join(''), 200],
  ['Expect', post(auth, length, 'Expect: 100-continue') + bet, 100, 200],
  ['pipelining', head('POST /v1/bets', auth, length) + bet + last('GET /none'), 200, 404],
  ['a leading empty line', `\r\n${post(auth, length)}${bet}`, 200],
  ['an absolute target', last('POST https://x/v1/bets', auth, length) + bet, 200],
  ['an encoded id', last('GET /v1/players/%61lice/balances', auth), 200],
  ['no key', post(length) + bet, 401],
  ['two Authorization headers', post(auth, auth, length) + bet, 400],
  ['two Host headers', post('host: x', auth, length) + bet, 400],
  ['two lengths', post(auth, length, chunked) + chunk(bet) + chunk(''), 400],
  ['a folded header', post(auth, ' folded', length), 400],
  ['two leading empty lines', `\r\n\r\n${last('GET /healthz')}`, 400],
  ['an oversized head', post(`X: ${'x'.repeat(17000)}`), 413],
];

function split(text, random) {
  const cuts = Array.from({ length: 1 + random.int(8) }, () => random.int(text.length));
  const bounds = [0, ...cuts.sort((a, b) => a - b), text.length];
  return bounds.slice(1).map((end, i) => [text.slice(bounds[i], end), random.pick([1, 5, 60])]);
}

for (const [name, text, ...expected] of cases) {
  test(`splits and delays do not change the response: ${name}`, async () => {
    const random = seededRandom(Number(process.env.SEED ?? 1) + text.length);
    const whole = await converse(plain(), [[text, 0]]);
    assert.deepEqual(statuses(whole), expected, whole);
    const plans = Array.from({ length: 10 }, () => split(text, random));
    plans.push(text.split(/(?<=\r\n\r\n)/).map((part, i) => [part, i && 150]));
    if (text.length < 500) plans.push([...text].map((byte) => [byte, 1]));
    const check = async (socket, plan) => assert.equal(await converse(socket, plan), whole);
    await Promise.all(plans.flatMap((plan) => [check(plain(), plan), check(secure(), plan)]));
  });
}

test('every worker has a 1 MiB stack', () => {
  const mappings = readFileSync(`/proc/${node.process.pid}/smaps`, 'utf8');
  assert.ok(mappings.match(/^Size: +1024 kB$/gm)?.length >= 1600);
});

test('paths are neither decoded nor normalised before routing', async () => {
  for (const path of ['/v1/../healthz', '/./healthz', '//healthz', '/v1%2Fledger', '/%68ealthz']) {
    assert.equal((await node.request('auditor', 'GET', path)).body.code, 'not_found', path);
  }
  for (const id of ['..', '.', 'a%2Fb', '%2E%2E%2F%C3%A4%3F']) {
    const { body } = await node.request('provider', 'GET', `/v1/transactions/${id}`);
    assert.equal(body.code, 'unknown_transaction', id);
  }
});

test('nothing new gets an id that a URL cannot carry', async () => {
  const calls = [
    ['operator', 'providers', 'id'], ['operator', 'gateways', 'id'], ['operator', 'currencies', 'code'],
    ['operator', 'rule-sets', 'id'], ['platform', 'players', 'id'],
  ];
  for (const [who, path, field] of calls) {
    for (const id of ['.', '..']) assert.equal((await node.request(who, 'POST', `/v1/${path}`, { [field]: id })).body.code, 'bad_id', path);
    assert.equal((await node.request(who, 'POST', `/v1/${path}`, { [field]: `...${path[0]}` })).status, 201, path);
  }
});

test('file serving, WebDAV, CGI and CORS are unreachable', async () => {
  const headers = { origin: 'http://x', 'access-control-request-method': 'GET' };
  for (const method of ['GET', 'PUT', 'OPTIONS', 'PROPFIND']) {
    for (const path of ['/', cluster.path('tls.crt'), '/a.cgi', '/a.shtml']) {
      const { body } = await node.request(null, method, path, undefined, headers);
      assert.equal(body.code, 'not_found', `${method} ${path}`);
    }
  }
});

test('a logged request leaves out its query string', async () => {
  const text = last('POST /v1/bets?token=hush', length, 'Florin-Request-Id: slow-one');
  await waitFor('the log line', async () => {
    await converse(plain(), [text, bet].map((part, i) => [part, i * 1200]));
    return node.log().includes('slow-one');
  });
  assert.doesNotMatch(node.log(), /hush/);
});

test('the ledger stream turns off proxy buffering', async () => {
  const socket = plain();
  socket.write(head('GET /v1/ledger/stream', `Authorization: Bearer ${cluster.keys.auditor}`));
  assert.match(String(await once(socket, 'data')), /\r\nX-Accel-Buffering: no\r\n/);
  socket.destroy();
});

test('1,537 connections stay open by default', { timeout: 200_000 }, async () => {
  const ask = async (socket) => {
    socket.write(head('GET /healthz'));
    assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 200 [^]*keep-alive/);
    return socket;
  };
  const sockets = [];
  while (sockets.length < 1537) sockets.push(await ask(plain()));
  for (const socket of sockets) (await ask(socket)).destroy();
  const metrics = await cluster.ok('operator', 'GET', '/metrics');
  assert.match(metrics, /^florin_http_connections_cut_total 0$/m);
});

const hasIpv6 = Object.values(networkInterfaces()).flat().some(({ address }) => address === '::1');

test('an IPv6 listener knows the address of its client', { skip: !hasIpv6 }, async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { ip_allow: ['::1'] });
  assert.equal(await node.stop(), 0);
  node.config.http_listen = `[::1]:${node.port}`;
  node.url = `http://${node.config.http_listen}`;
  await node.start().ready();
  await cluster.ok('provider', 'POST', '/v1/bets', bet);
  assert.deepEqual(statuses(await converse(secure(), [[post(auth, length) + bet, 0]])), [403]);
  assert.equal(await node.stop(), 0);
});
