// Large downloads across two shards: whole, abandoned, stalled and cut.
// A balance has a row on every day, so a few players and many idle days make a large report.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';
import { allRows, getReport, reportMetric } from './support.js';

const [PLAYERS, DAYS] = [4000, 7000];
const config = { https_certificate_file: 'tls.crt', https_key_file: 'tls.key' };
const home = await createCluster({ nodes: 1 });
const [node] = home.nodes;
const httpsPort = home.basePort + 21;
Object.assign(node.config, config, { https_listen: `127.0.0.1:${httpsPort}`, advertise_url: node.url });
const selfSigned =
  'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt ' +
  '-subj /CN=test -addext subjectAltName=IP:127.0.0.1';
assert.equal((await run('openssl', selfSigned.split(' '), { cwd: home.dir })).code, 0);
const clocks = [];
const prepare = (cluster) => clocks.push(fakeClock(cluster, -DAYS * DAY_S));
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
prepare(home);
await home.start();
await home.seed();
const s2 = await site.startCandidate({ prepare });
await site.addShard('s2', s2);
for (let i = 0; i < PLAYERS; i += 2000) {
  const row = (_, n) => ({ id: `p${i + n}`, currency: 'EUR', balance: '1', segment: `s${i + n}` });
  await home.ok('platform', 'POST', '/v1/imports/players', { players: Array.from({ length: 2000 }, row) });
}
for (const clock of clocks) clock.set(0);

const daysAgo = (days) => new Date(Date.now() - days * DAY_S * 1000).toISOString().slice(0, 10);
const lastDays = (days) => ({ group_by: 'day', from: daysAgo(days), to: daysAgo(1) });
const pathOf = (days) => `/v1/reports/players?format=csv&${new URLSearchParams(lastDays(days))}`;
const authorization = `Bearer ${home.keys.auditor}`;
const transports = {
  TCP: () => connect(node.port, '127.0.0.1'),
  TLS: () => tls.connect(httpsPort, '127.0.0.1', { ca: readFileSync(home.path('tls.crt')) }),
};
const begin = (days, createConnection = transports.TCP) =>
  get(node.url + pathOf(days), { createConnection, headers: { authorization } }).on('error', () => {});
const rawRequest = (path, version) =>
  `GET ${path} HTTP/${version}\r\nHost: x\r\nAuthorization: ${authorization}\r\nFlorin-Timeout-Ms: 30000\r\n\r\n`;
const probe = (query = 'format=csv') =>
  node.request('auditor', 'GET', `/v1/reports/ggr?${query}`, undefined, { 'Florin-Timeout-Ms': '300' });
const readersTaken = () =>
  waitFor('the readers to be taken', async () => /Too many reports/.test((await probe()).text));

test('a download is chunked, and has the rows of the pages in their order', async () => {
  const parameters = lastDays(2);
  const rows = await allRows(node, 'players', { ...parameters, limit: 3000 });
  const csv = await getReport(node, 'players', { ...parameters, format: 'csv' });
  assert.equal(rows.length, 2 * PLAYERS);
  assert.equal(csv.headers['transfer-encoding'], 'chunked');
  assert.deepEqual(csv.text.split('\r\n').slice(1, -1), rows.map((row) => Object.values(row).join()));

  // HTTP/1.0 has no chunks, and nginx speaks it by default.
  const socket = connect(node.port, '127.0.0.1');
  socket.write(rawRequest(pathOf(2), '1.0'));
  const [head, body] = (await text(socket)).split('\r\n\r\n');
  assert.match(head, new RegExp(`^Content-Length: ${csv.text.length}\r$`, 'm'));
  assert.equal(body, csv.text);

  // A proxy may turn a missing last chunk into a clean end.
  const { headers } = await node.request('auditor', 'GET', pathOf(2), undefined, { 'X-Forwarded-For': '192.0.2.7' });
  assert.equal(headers['content-length'], `${csv.text.length}`);
});

test('the shards add up rows with equal keys', async () => {
  const { text: csv } = await getReport(node, 'liability', { ...lastDays(1), format: 'csv' });
  assert.match(csv, new RegExp(`^day,.*\r\n${daysAgo(1)},EUR,${PLAYERS}\\.0+,.*\r\n$`));
});

for (const [name, transport] of Object.entries(transports)) {
  test(`abandoned downloads stop on every shard (${name})`, async () => {
    const downloads = [1, 2, 3, 4].map(() => begin(DAYS, transport));
    await readersTaken();
    for (const download of downloads) download.destroy();
    await waitFor('a free reader', async () => (await probe()).status === 200, 20_000);
  });
}

test('four large rankings leave a reader for a page', async () => {
  const path = `/v1/reports/players?${new URLSearchParams({ ...lastDays(DAYS), currency: 'EUR', sort: 'closing' })}`;
  const rankings = [1, 2, 3, 4].map(() => get(node.url + path, { headers: { authorization } }).on('error', () => {}));
  await readersTaken();
  await waitFor('a page', async () => {
    const { status, text: body } = await probe('format=json');
    assert.doesNotMatch(body, /Too many reports/);
    return status === 200;
  });
  await readersTaken();
  for (const ranking of rankings) ranking.destroy();
  await waitFor('a free reader', async () => (await probe()).status === 200, 20_000);
});

// Each player has a segment, so this page adds up millions of rows before it has one to send.
test('abandoned pages stop on every shard, and are no failure of the database', async () => {
  const path = `/v1/reports/liability?${new URLSearchParams({ ...lastDays(DAYS), group_by: 'day,segment' })}`;
  const pages = [1, 2, 3, 4].map(() => get(s2.nodes[0].url + path, { headers: { authorization } }).on('error', () => {}));
  const before = await reportMetric(node, 'steps_total');
  await readersTaken();
  for (const page of pages) page.destroy();
  await waitFor('a free reader', async () => (await probe()).status === 200);
  // To read all segments of one shard for one page takes over 20,000 steps.
  assert.ok(await reportMetric(node, 'steps_total') - before < 20_000);
  assert.equal(await reportMetric(node, 'failures_total'), 0);
});

test('a client that half-closes gets its report, however long it takes', async () => {
  const path = '/v1/reports/trial-balance?format=csv';
  const csv = (await node.request('auditor', 'GET', path)).text;
  const other = s2.nodes[0].process;
  other.kill('SIGSTOP');
  const sockets = Object.values(transports).flatMap((transport) =>
    ['1.0', '1.1'].map((version) => transport().end(rawRequest(path, version))));
  await sleep(500); // beyond the time for which a node ignores a close
  other.kill('SIGCONT');
  for (const socket of sockets) {
    const response = await text(socket);
    assert.match(response, /^HTTP\/1.1 200 OK\r\n/);
    assert.ok(response.endsWith(csv) || response.endsWith(`${csv}\r\n0\r\n\r\n`), response);
  }
});

test('a shard whose rows are cut fails the download before it starts', async (t) => {
  const proxy = createServer((client) => {
    const upstream = connect(s2.nodes[0].port, '127.0.0.1').on('error', () => {});
    client.on('error', () => {}).pipe(upstream);
    upstream.on('data', (data) => (upstream.bytesRead < 200_000 ? client.write(data) : client.end()));
    upstream.on('end', () => client.end());
    client.on('close', () => upstream.destroy());
  }).listen(home.basePort + 22, '127.0.0.1');
  await once(proxy, 'listening');
  t.after(async () => {
    await home.ctlOk('shard', 'endpoints', 's2', s2.nodes[0].url);
    proxy.close().unref();
  });
  await home.ctlOk('shard', 'endpoints', 's2', `http://127.0.0.1:${home.basePort + 22}`);
  const { status, body } = await node.request('auditor', 'GET', pathOf(3));
  assert.deepEqual([status, body.code], [503, 'unavailable']);
});

test('florinctl rejects a download that was cut', async (t) => {
  const proxy = createServer((client) => {
    const upstream = connect(node.port, '127.0.0.1').on('error', () => {});
    client.on('error', () => {}).pipe(upstream);
    // The cut falls between two chunks, where only the missing last one shows it.
    text(upstream).then((response) => client.end(response.replace(/0\r\n\r\n$/, ''), 'latin1'));
  }).listen(home.basePort + 20, '127.0.0.1');
  t.after(() => proxy.close());
  await once(proxy, 'listening');
  const options = ['--endpoints', `http://127.0.0.1:${home.basePort + 20}`, '--timeout', '1s'];
  for (const output of [['--output', 'cut.csv'], ['--format', 'csv']]) {
    const { code, stdout } = await home.ctl('report', 'trial-balance', ...output, ...options);
    assert.notEqual(code, 0);
    assert.equal(stdout, '');
  }
  assert.ok(!existsSync(home.path('cut.csv')));
});

test('clients that stall hold no reader, and see that a stop cut their downloads', async () => {
  // Each is larger than the socket buffers.
  const { TCP, TLS } = transports;
  const responses = await Promise.all([TCP, TCP, TCP, TLS].map((transport) => once(begin(12, transport), 'response')));
  await getReport(node, 'ggr');
  await node.stop();
  for (const [response] of responses) await assert.rejects(text(response), /aborted/);
});
