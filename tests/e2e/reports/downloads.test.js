// Large downloads across two shards: whole, abandoned, stalled and cut.
// A balance has a row on every day, so a few players and many idle days make a large report.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { allRows, getReport } from './support.js';

const [PLAYERS, DAYS] = [4000, 7000];
const home = await createCluster({ nodes: 1 });
const clocks = [];
const prepare = (cluster) => clocks.push(fakeClock(cluster, -DAYS * DAY_S));
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
prepare(home);
await home.start();
await home.seed();
await site.addShard('s2', await site.startCandidate({ prepare }));
for (let i = 0; i < PLAYERS; i += 2000) {
  const row = (_, n) => ({ id: `p${i + n}`, currency: 'EUR', balance: '1' });
  await home.ok('platform', 'POST', '/v1/imports/players', { players: Array.from({ length: 2000 }, row) });
}
for (const clock of clocks) clock.set(0);

const [node] = home.nodes;
const daysAgo = (days) => new Date(Date.now() - days * DAY_S * 1000).toISOString().slice(0, 10);
const lastDays = (days) => ({ group_by: 'day', from: daysAgo(days), to: daysAgo(1) });
const pathOf = (days) => `/v1/reports/players?format=csv&${new URLSearchParams(lastDays(days))}`;
const authorization = `Bearer ${home.keys.auditor}`;
const begin = (days) =>
  get(node.url + pathOf(days), { agent: false, headers: { authorization } }).on('error', () => {});

test('a download is chunked, and has the rows of the pages in their order', async () => {
  const parameters = lastDays(2);
  const rows = await allRows(node, 'players', { ...parameters, limit: 3000 });
  const csv = await getReport(node, 'players', { ...parameters, format: 'csv' });
  assert.equal(rows.length, 2 * PLAYERS);
  assert.equal(csv.headers['transfer-encoding'], 'chunked');
  assert.deepEqual(csv.text.split('\r\n').slice(1, -1), rows.map((row) => Object.values(row).join()));

  // HTTP/1.0 has no chunks, and nginx speaks it by default.
  const socket = connect(node.port, '127.0.0.1');
  socket.write(`GET ${pathOf(2)} HTTP/1.0\r\nAuthorization: ${authorization}\r\n\r\n`);
  const [head, body] = (await text(socket)).split('\r\n\r\n');
  assert.match(head, new RegExp(`^Content-Length: ${csv.text.length}\r$`, 'm'));
  assert.equal(body, csv.text);
});

test('the shards add up rows with equal keys', async () => {
  const { text: csv } = await getReport(node, 'liability', { ...lastDays(1), format: 'csv' });
  assert.match(csv, new RegExp(`^day,.*\r\n${daysAgo(1)},EUR,${PLAYERS}\\.0+,.*\r\n$`));
});

test('abandoned downloads stop on every shard', async () => {
  const probe = () =>
    node.request('auditor', 'GET', '/v1/reports/ggr', undefined, { 'Florin-Timeout-Ms': '300' });
  const downloads = [1, 2, 3, 4].map(() => begin(DAYS));
  await waitFor('the readers to be taken', async () => /Too many reports/.test((await probe()).text));
  for (const download of downloads) download.destroy();
  await waitFor('a free reader', async () => (await probe()).status === 200, 20_000);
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
  const responses = await Promise.all([1, 2, 3, 4].map(() => once(begin(12), 'response')));
  await getReport(node, 'ggr');
  await node.stop();
  for (const [response] of responses) await assert.rejects(text(response), /aborted/);
});
