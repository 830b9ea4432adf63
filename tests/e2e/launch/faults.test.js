// Providers that misbehave, and the settings that bound the damage. Every server is on loopback.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect } from 'node:net';
import { after, test } from 'node:test';
import { gzipSync } from 'node:zlib';

import { startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';
import { DIALECTS, assertProblem, launchOf, newPlayer, newStandIn, sessionStates, startStandIn } from './support.js';

/** A proxy that counts its tunnels. They lead to loopback, whatever host is asked for. */
const proxy = Object.assign(createServer((_, response) => response.writeHead(502).end()), { tunnels: 0 });
proxy.on('connect', ({ url }, client) => {
  proxy.tunnels++;
  const upstream = connect(Number(url.split(':').at(-1)), '127.0.0.1', () => client.write('HTTP/1.1 200 OK\r\n\r\n'));
  client.on('error', () => {}).pipe(upstream.on('error', () => {})).pipe(client);
});
await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
const proxyUrl = `http://127.0.0.1:${proxy.address().port}`;

const env = { http_proxy: proxyUrl, all_proxy: proxyUrl, no_proxy: '', NO_PROXY: '' };
const cluster = await startCluster({ nodes: 1, config: { http_threads: 32 }, env });
after(() => cluster.stop());
const [node] = cluster.nodes;

const launch = (body, headers) => node.request('platform', 'POST', '/v1/launches', body, headers);
const listGames = ({ client }) => cluster.request('platform', 'GET', `/v1/games?provider=${client.id}`);
const answers = (status, body, headers) => (_, response) => response.writeHead(status, headers).end(body);
const withUrl = (url) => answers(200, JSON.stringify({ url, entry: url, launch_url: url }));
const hang = () => {};
const LONG_WAIT = { 'florin-timeout-ms': 30_000 };

function flood(_, response) {
  const write = () => response.write(' '.repeat(1 << 16), (error) => error || write());
  write();
}

async function metric(name, labels) {
  const text = await cluster.ok('operator', 'GET', '/metrics');
  return Number(text.split(`\n${name}{${labels}} `)[1]?.split('\n')[0]);
}

for (const dialect of DIALECTS) {
  test(`${dialect}: every kind of failure gives 502 and leaves no open session`, async (t) => {
    const standIn = await startStandIn(t, cluster, dialect);
    const player = await newPlayer(cluster);
    await waitFor('the login, if there is one', async () => (await listGames(standIn)).status === 200);
    const faults = [
      [answers(307, '', { location: `${standIn.url}/elsewhere` }), /redirect \(HTTP 307\)/],
      [answers(200, '<html>Maintenance</html>'), /not JSON/],
      [answers(200, ''), /not JSON/],
      [answers(200, '[]'), /no https URL/],
      [withUrl('javascript:alert(1)'), /no https URL/],
      [withUrl('https://127.0.0.1/\r\nSet-Cookie: a'), /no https URL/],
      [withUrl(`https://127.0.0.1/${'x'.repeat(9000)}`), /no https URL/],
      [answers(503, 'Service Unavailable'), /HTTP 503/],
      [flood, /exceeds 64 KiB/],
      [answers(200, gzipSync(' '.repeat(1 << 20)), { 'content-encoding': 'gzip' }), /exceeds 64 KiB/],
      [({ socket }) => socket.end('garbage\r\n\r\n'), /failed/],
      [({ socket }) => socket.destroy(), /failed/],
    ];
    for (const [fault, detail] of faults) {
      standIn.fault = fault;
      assertProblem(await launch(launchOf(standIn, player)), 502, 'provider_error', detail);
    }
    await standIn.client.update({ dialect: { launch_timeout_ms: 100 } });
    standIn.fault = hang;
    assertProblem(await launch(launchOf(standIn, player)), 502, 'provider_error', /Timeout/);

    assert.deepEqual(await sessionStates(cluster, player), Array(faults.length + 1).fill('closed'));
    assert.ok(standIn.requests.every(({ path }) => path !== '/elsewhere'));
    const labels = `provider="${standIn.client.id}",call="launch",result="failed"`;
    assert.equal(await metric('florin_provider_calls_total', labels), faults.length + 1);
  });
}

test("a provider's names do not reach the terminal as control characters", async (t) => {
  const standIn = await startStandIn(t, cluster, 'slotegrator');
  const names = ['\x1b[2J', '\x9b2J', 'a\nb', '<b>=1+1</b>'];
  const items = names.map((name, i) => ({ uuid: `a&b ${i}`, lobbyData: name, name, provider: name }));
  standIn.fault = answers(200, JSON.stringify({ items, lobby: items, _meta: { pageCount: 1 } }));
  for (const args of [['list', standIn.client.id], ['tables', standIn.client.id, 'game', 'EUR']]) {
    const printed = await cluster.ctlOk('game', ...args);
    assert.match(printed, /^(\P{Cc}*\n){5}$/u);
    assert.match(printed, /<b>=1\+1<\/b>/);
  }
});

test('a URL is made safe for a page', async (t) => {
  const standIn = await startStandIn(t, cluster, 'beexar');
  standIn.fault = withUrl('https://127.0.0.1/a b"<é>?x=%20#y');
  const { body } = await launch(launchOf(standIn, null, { demo: true }));
  assert.equal(body.url, 'https://127.0.0.1/a%20b%22%3C%C3%A9%3E?x=%20#y');
});

test('hung providers leave workers for bets, and room for other providers', async (t) => {
  const settings = { launch_timeout_ms: 30_000 };
  const hung = [await startStandIn(t, cluster, 'beexar', settings), await startStandIn(t, cluster, 'slotegrator', settings)];
  const healthy = await startStandIn(t, cluster, 'beexar');
  const player = await newPlayer(cluster);
  const [held, refused, launches] = [[], [], []];
  // More launches than the node has workers. A quarter of 32 workers may wait: 4, then 2.
  for (const [standIn, slots] of [[hung[0], 4], [hung[1], 2]]) {
    const expected = held.length + slots;
    for (let i = 0; i < 20; i++) {
      const reached = new Promise((resolve) => (standIn.fault = (_, response) => resolve(held.push(response))));
      launches.push(launch(launchOf(standIn, player)).then((response) => refused.push(response)));
      await Promise.race([reached, launches.at(-1)]);
    }
    assert.equal(held.length, expected);
  }
  for (const response of refused) assertProblem(response, 502, 'provider_error', /earlier calls are waiting.*http_threads/);

  const bet = (i) => cluster.ok('provider', 'POST', '/v1/bets', { id: `${player}-${i}`, player, currency: 'EUR', amount: '1' });
  await Promise.all(Array.from({ length: 10 }, (_, i) => bet(i)));
  assert.equal((await launch(launchOf(healthy, await newPlayer(cluster)))).status, 201);
  assert.equal(await metric('florin_provider_calls_waiting', `provider="${hung[0].client.id}"`), 4);
  assert.equal(refused.length, 34, 'the six launches were still waiting');

  for (const response of held) response.destroy();
  await Promise.all(launches);
  assert.deepEqual(await sessionStates(cluster, player), Array(6).fill('closed'));
});

test('launch_concurrency bounds a provider, and a stopping node closes its session', async (t) => {
  const standIn = await startStandIn(t, cluster, 'beexar', { launch_concurrency: 1, launch_timeout_ms: 30_000 });
  const player = await newPlayer(cluster);
  standIn.fault = hang;
  const waiting = launch(launchOf(standIn, player));
  await waitFor('the call', () => standIn.requests.length === 1);
  assertProblem(await launch(launchOf(standIn, player)), 502, 'provider_error', /launch_concurrency/);
  assertProblem(await node.request('platform', 'GET', `/v1/games?provider=${standIn.client.id}`), 503, 'games_not_ready');
  assert.equal(await node.stop(), 0);
  assertProblem(await waiting, 502, 'provider_error', /aborted/);
  await node.start().ready();
  assert.deepEqual(await sessionStates(cluster, player), ['closed']);
});

test('a failed refresh keeps the last game list', async (t) => {
  const standIn = await startStandIn(t, cluster, 'hub88');
  const ids = ({ body }) => body.games.map(({ id }) => id).join();
  const first = await listGames(standIn);
  // No pattern may match the previous error, which is served until the next fetch has ended.
  const faults = [
    [answers(200, '{"games": "soon"}'), /not a game list/],
    [answers(302, '', { location: standIn.url }), /redirect/],
    [answers(200, '[{"code": 1}]'), /not a game list/],
    [answers(200, '[{"name": "a\\u0000"}]'), /line 1, column \d+: a string contains a zero byte/],
    [answers(200, `[${'0,'.repeat(2_000_000)}0]`), /at most 2000000 values(?!.*zero byte)/],
    [answers(200, JSON.stringify(Array(50_001).fill({ game_code: 'a' }))), /exceeds 50000 games/],
    [flood, /exceeds 32768 KiB/],
    [hang, /Timeout/, 100],
  ];
  for (const [fault, why, timeout = 10_000] of faults) {
    standIn.fault = fault;
    // New credentials make a refresh due at once.
    await standIn.client.update({ dialect: { ...standIn.settings, launch_timeout_ms: timeout } });
    const kept = await waitFor(why, async () => {
      const response = await listGames(standIn);
      return why.test(response.body.refresh_error) && response;
    });
    assert.deepEqual([ids(kept), kept.body.fetched_at], [ids(first), first.body.fetched_at]);
  }
  Object.assign(standIn, { fault: null, games: ['new', 'new', 7] });
  await standIn.client.update({ dialect: { games_refresh_s: 1, launch_timeout_ms: 10_000 } });
  await waitFor('the new list', async () => ids(await listGames(standIn)) === '7,new');
  assert.equal((await listGames(standIn)).body.refresh_error, undefined);

  await standIn.client.update({ dialect: { operator_id: 78 } });
  await waitFor('no list of another account', async () => (await listGames(standIn)).status === 502);
});

test('requests that wait for the first game list leave room for launches', async (t) => {
  const standIn = await startStandIn(t, cluster, 'beexar', { launch_concurrency: 2 });
  const { id } = standIn.client;
  const list = () => node.request('platform', 'GET', `/v1/games?provider=${id}`, undefined, LONG_WAIT);
  const reached = new Promise((resolve) => (standIn.fault = (_, response) => resolve(response)));
  const lists = [list(), list(), list()];
  const held = await reached;
  standIn.fault = null;
  assertProblem(await Promise.race(lists), 503, 'games_not_ready');
  assert.equal((await launch(launchOf(standIn, null, { demo: true }))).status, 201);
  held.end('{"games": []}');
  assert.ok((await Promise.all(lists)).some(({ status }) => status === 200));
  assert.equal(await metric('florin_provider_calls_total', `provider="${id}",call="games",result="limited"`), 0);
});

test('a corrected launch_url is not blamed for the failure of the previous one', async (t) => {
  const standIn = await startStandIn(t, cluster, 'beexar');
  const { id } = standIn.client;
  const list = (headers) => node.request('platform', 'GET', `/v1/games?provider=${id}`, undefined, headers);
  await standIn.client.update({ dialect: { launch_url: `${standIn.url}/wrong` } });
  const reached = new Promise((resolve) => (standIn.fault = (_, response) => resolve(response)));
  await waitFor('the fetch', async () => (await list({ 'florin-timeout-ms': 100 })).body.code === 'games_not_ready');
  const held = await reached;
  standIn.fault = null;
  await standIn.client.update({ dialect: { launch_url: standIn.url } });
  const waiting = list(LONG_WAIT);
  await waitFor('the wait', async () => (await metric('florin_provider_calls_waiting', `provider="${id}"`)) === 1);
  held.writeHead(404).end();
  assertProblem(await waiting, 503, 'games_not_ready');
  assert.equal((await listGames(standIn)).body.games.length, 3);
});

test('a page that is throttled is asked for again', async (t) => {
  const standIn = await startStandIn(t, cluster, 'slotegrator');
  standIn.fault = (_, response) => {
    standIn.fault = null;
    response.writeHead(429).end();
  };
  assert.equal((await listGames(standIn)).body.games.length, 3);
});

test('only a configured proxy is used', async (t) => {
  const standIn = await startStandIn(t, cluster, 'beexar');
  const demo = async () => [(await launch(launchOf(standIn, null, { demo: true }))).status, proxy.tunnels];
  assert.deepEqual(await demo(), [201, 0]);
  await standIn.client.update({ dialect: { launch_proxy: proxyUrl } });
  assert.deepEqual(await demo(), [201, 1]);
  await standIn.client.update({ dialect: { launch_proxy: '' } });
  assert.deepEqual(await demo(), [201, 1]);
});

test('HTTPS needs a certificate from a trusted authority, for the host that is called', async (t) => {
  const path = (name) => cluster.path(name);
  const certify = (name, ...more) => run('openssl', ['req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', `/CN=${name}`,
    '-keyout', path(`${name}.key`), '-out', path(`${name}.crt`), ...more]);
  await certify('test-ca');
  await certify('stand-in', '-CA', path('test-ca.crt'), '-CAkey', path('test-ca.key'), '-addext', 'subjectAltName=IP:127.0.0.1');
  const server = createTlsServer({ key: readFileSync(path('stand-in.key')), cert: readFileSync(path('stand-in.crt')) });
  const standIn = await newStandIn(cluster, 'evolution').listen(server, 'https');
  t.after(() => standIn.stop());
  await standIn.start();
  const body = launchOf(standIn, await newPlayer(cluster));
  assertProblem(await launch(body), 502, 'provider_error', /certificate/);
  assert.deepEqual(standIn.requests, []);

  node.config.launch_authority_file = 'test-ca.key';
  const check = await run(node.binary, ['--config', node.writeConfig(), '--check']);
  assert.match(check.stderr, /test-ca.key: expected a readable file of PEM certificates/);
  node.config.launch_authority_file = 'test-ca.crt';
  await node.stop();
  await node.start().ready();
  assert.equal((await launch(body)).body.url, standIn.launches[0].url);
  assert.equal((await listGames(standIn)).body.games.length, 3);

  await standIn.client.update({ dialect: { launch_proxy: standIn.url } }); // a proxy needs one of the system's authorities
  assertProblem(await launch(body), 502, 'provider_error', /certificate/);
  await standIn.client.update({ dialect: { launch_proxy: '' } });

  standIn.fault = withUrl('http://127.0.0.1/plain');
  assertProblem(await launch(body), 502, 'provider_error', /no https URL/);
  await standIn.client.update({ dialect: { launch_url: standIn.url.replace('127.0.0.1', 'localhost') } });
  assertProblem(await launch(body), 502, 'provider_error', /certificate/);
});

// This test only sends settings. It never launches with them.
test('a wrong set-up says what is expected, and there is no default address', async () => {
  const url = 'https://127.0.0.1:9';
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const pem = (options) => privateKey.export({ type: 'pkcs8', format: 'pem', ...options });
  const cases = {
    slotegrator: [
      ...['http://provider.invalid', 'ftp://127.0.0.1', '127.0.0.1', 'https://', 'https://me:pw@127.0.0.1', `${url}/?a=1`, `${url}/#a`, `${url}/a b`, 7]
        .map((launch_url) => [{ launch_url }, /launch_url: expected an https URL/]),
      [{ launch_url: url, launch_proxy: 'http://me:pw@127.0.0.1:9' }, /launch_proxy: expected/],
      [{ launch_url: url, launch_timeout_ms: 30_001 }, /from 100 to 30000/],
      [{ launch_timeout_ms: 1000 }, /launch_url is required/],
      [{ casino_id: 'c' }, /no setting casino_id.*games_refresh_s$/],
    ],
    evolution: [
      [{ launch_url: `${url}/ua/v1/key/token` }, /without a path/],
      [{ launch_url: url, casino_key: 'k' }, /launch_token is required/],
    ],
    hub88: [
      [{ launch_url: url, private_key: pem() }, /operator_id is required/],
      [{ operator_id: 'one' }, /whole number/],
      [{ private_key: pem({ cipher: 'aes-128-cbc', passphrase: 'secret' }) }, /without a passphrase/],
      [{ private_key: publicKey.export({ type: 'spki', format: 'pem' }) }, /private key/],
    ],
  };
  for (const [name, wrong] of Object.entries(cases)) {
    const standIn = newStandIn(cluster, name);
    const { id } = await standIn.client.create();
    for (const [dialect, detail] of wrong) {
      const { status, body } = await cluster.request('operator', 'PATCH', `/v1/providers/${id}`, { dialect });
      assert.equal(status, 400, JSON.stringify(dialect));
      assert.match(body.detail, detail);
    }
    const { dialect } = await cluster.ok('operator', 'GET', `/v1/providers/${id}`);
    assert.equal(dialect.launch_url, undefined);
  }
});

test('an empty launch_url stops launches and erases the credentials', async (t) => {
  const standIn = await startStandIn(t, cluster, 'evolution');
  const path = `/v1/providers/${standIn.client.id}`;
  const dialect = { launch_url: '' };
  assertProblem(await cluster.request('platform', 'PATCH', path, { dialect }), 403, 'forbidden');
  await cluster.ok('operator', 'PATCH', path, { dialect });
  assertProblem(await launch(launchOf(standIn, 'anyone')), 422, 'launch_unavailable', /no launch_url/);
  assertProblem(await listGames(standIn), 422, 'launch_unavailable', /no launch_url/);
  const again = { dialect: { launch_url: standIn.url, casino_key: 'casino1' } };
  assertProblem(await cluster.request('operator', 'PATCH', path, again), 400, 'malformed', /launch_token is required/);
});
