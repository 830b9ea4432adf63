// florinctl forgives a slip: it books nothing unasked, and says what a command has really done.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { BUILD, startCluster } from './support/cluster.js';
import { startShards } from './support/shards.js';
import { run } from './support/util.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('ann', '100');

const entries = async () => (await cluster.ledger()).length;
const player = (id) => cluster.ok('platform', 'GET', `/v1/players/${id}`);
const intoFullDisk = ({ env, dir }, ...args) =>
  run('sh', ['-c', 'exec "$0" "$@" >/dev/full', join(BUILD, 'florinctl'), ...args], { env, cwd: dir });

test('an option is never the value of the option before it', async () => {
  const before = await entries();
  for (const slip of [
    'correction add c1 ann EUR 500 --reason --dry-run',
    'correction add c1 ann EUR 500 --reason --dry',
    'correction add c1 ann EUR 500 --reason ticket --category --dry-run',
    'player status ann blocked --reason --help',
    'player status ann blocked --reason --key=id.hidden',
  ]) {
    const { code, stderr } = await cluster.ctl(...slip.split(' '));
    assert.equal(code, 2, slip);
    assert.match(stderr, /needs a value, but the option --/);
    assert.doesNotMatch(stderr, /hidden/);
  }
  assert.equal(await entries(), before);

  await cluster.ctlOk('correction', 'add', 'c1', 'ann', 'EUR', '5', '--reason=--dry-run');
  await cluster.ctlOk('correction', 'add', 'c2', 'ann', 'EUR', '5', '--reason', '--see ticket 7');
  assert.deepEqual((await cluster.ledger()).slice(before).map(({ reason }) => reason), ['--dry-run', '--see ticket 7']);
});

test('a write whose output is lost exits with 4, and a read or a dry run with 3', async () => {
  await cluster.addPlayer('bo'); // a notice would stop another correction for ann
  for (const write of ['correction add c3 bo EUR 5 --reason r', 'bet b1 ann EUR 1', 'win w1 ann EUR 2']) {
    const before = await entries();
    const { code, stderr } = await intoFullDisk(cluster, ...write.split(' '));
    assert.equal(code, 4, `${write}: ${stderr}`);
    assert.match(stderr, /was booked/);
    assert.equal(await entries(), before + 1);
  }
  for (const read of ['player show ann', 'correction add c4 ann EUR 5 --reason r --dry-run']) {
    assert.equal((await intoFullDisk(cluster, ...read.split(' '))).code, 3, read);
  }
});

test('a 503 after a send that curl has repeated by itself leaves the outcome unknown', async (t) => {
  let requests = 0;
  let dropped = 0;
  const server = createServer((request, response) => {
    if (++requests === dropped) return request.socket.destroy();
    response.writeHead(503, { 'content-type': 'application/problem+json' }).end('{"status":503,"code":"unavailable"}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const bet = () => cluster.ctl('bet', 'b2', 'ann', 'EUR', 1, '--timeout', '3s', '--endpoints', `http://127.0.0.1:${server.address().port}`);

  assert.equal((await bet()).code, 3);
  // curl repeats only a request on a connection that it has used before.
  dropped = requests + 2;
  assert.equal((await bet()).code, 4);
});

/** Passes every request on to the node, but replaces the response to a write. */
async function failingAfterWrite(t, status, text) {
  const server = createServer(async (request, response) => {
    const body = request.method === 'GET' ? undefined : await json(request);
    const key = request.headers.authorization.replace('Bearer ', '');
    const answer = await cluster.nodes[0].request(key, request.method, request.url, body);
    if (body) response.writeHead(status).end(text);
    else response.writeHead(answer.status, { 'content-type': 'application/json' }).end(answer.text);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return ['--endpoints', `http://127.0.0.1:${server.address().port}`];
}

test("a server's or a proxy's error after a write leaves the outcome unknown", async (t) => {
  const errors = [[500, '{"code":"internal"}'], [502, '<h1>Bad Gateway</h1>'], [502, '{"code":"provider_error"}']];
  for (const [i, error] of errors.entries()) {
    const failing = await failingAfterWrite(t, ...error);
    await cluster.addPlayer(`lost-${i}`);
    const before = await entries();
    const { code, stderr } = await cluster.ctl('correction', 'add', `lost-${i}`, `lost-${i}`, 'EUR', 5, '--reason', 'r', ...failing);
    assert.deepEqual([code, await entries()], [4, before + 1], stderr);
    assert.match(stderr, /same id/);
    assert.equal((await cluster.ctl('game', 'launch', 'demo', 'slots', 'ann', 'EUR', ...failing)).code, 3);
  }
});

test('the history shows which way each amount went', async () => {
  await cluster.addPlayer('cy', '100');
  await cluster.ctlOk('correction', 'add', 'down', 'cy', 'EUR', '-30', '--reason', 'r');
  await cluster.ctlOk('correction', 'add', 'up', 'cy', 'EUR', '30', '--reason', 'r');
  await cluster.ctlOk('bet', 'stake', 'cy', 'EUR', '30');
  const table = await cluster.ctlOk('history', 'cy');
  for (const row of [/ down .* from player/, / up .* to player/, / stake .* from player/]) assert.match(table, row);
});

test('a session takes a currency', async () => {
  const session = JSON.parse(await cluster.ctlOk('session', 'open', 'ann', 'demo', 'slots', '--currency', 'EUR', '--json'));
  assert.equal(session.currency, 'EUR');
});

test("a date includes its whole day in the player's time zone", async () => {
  const year = new Date().getUTCFullYear() + 1;
  for (const [id, zone, end] of [['dee', 'Asia/Tokyo', '06-01T14:59:59'], ['eve', 'America/Lima', '06-02T04:59:59']]) {
    await cluster.ok('platform', 'POST', '/v1/players', { id, time_zone: zone });
    const { code, stderr } = await cluster.ctl('player', 'status', id, 'self_excluded', '--until', `${year}-06-01`);
    assert.equal(code, 0, stderr);
    assert.ok(stderr.includes(`${zone}: ${year}-${end}`), stderr);
    assert.match(JSON.stringify(await player(id)), new RegExp(`until":"${year}-${end}`));
  }
  assert.equal((await cluster.ctl('player', 'status', 'ann', 'self_excluded', '--until', `${year}-02-30`)).code, 2);
  assert.equal((await player('ann')).status, 'active');
});

test('a statement of a mistyped player comes with a warning', async () => {
  const statement = (id, format) =>
    cluster.ctl('report', 'statement', '--player', id, '--from', '2020-01-01', '--to', '2020-01-31', '--output', `${id}.${format}`);
  for (const format of ['xlsx', 'csv']) {
    assert.match((await statement('anne', format)).stderr, /no player anne/);
    assert.doesNotMatch((await statement('ann', format)).stderr, /warning/);
  }
});

test("a change of one shard's members whose output is lost exits with 4", async (t) => {
  const site = await startShards(2, { nodes: 1 });
  t.after(() => site.stop());
  const { peerAddress } = site.shards.s2.newNode();
  const add = ['cluster', 'add', '2', peerAddress, '--shard', 's2', '--json'];
  const { code, stderr } = await intoFullDisk(site.home, ...add);
  assert.equal(code, 4, stderr);
});
