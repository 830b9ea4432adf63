// The defaults for addresses that are not loopback. The file runs in a network namespace of its own,
// which has no route out, and where a documentation address belongs to this host.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { BUILD, createCluster } from './support/cluster.js';
import { run } from './support/util.js';

const AWAY = '192.0.2.1';

if (!process.env.OWN_NETWORK) {
  if (spawnSync('unshare', ['-rn', 'true']).status !== 0) {
    console.log('skipped: needs user namespaces');
    process.exit(0);
  }
  const options = { stdio: 'inherit', env: { ...process.env, OWN_NETWORK: 'yes', no_proxy: '*', NO_PROXY: '*' } };
  process.exit(spawnSync('unshare', ['-rn', process.execPath, ...process.execArgv, process.argv[1]], options).status ?? 1);
}
execFileSync('sh', ['-ec', `PATH=$PATH:/usr/sbin; ip link set lo up; ip address add ${AWAY}/32 dev lo`]);

const cluster = await createCluster({ nodes: 1 });
const [node] = cluster.nodes;
const tlsPort = cluster.basePort + 20;
after(() => cluster.stop());
await cluster.ctlOk('pki', 'init', 'pki', 'test');
await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1', AWAY);
node.config = {
  http_threads: 16,
  http_listen: `0.0.0.0:${node.port}`,
  http_plain: 'yes',
  http_trusted_proxies: '127.0.0.1',
  https_listen: `0.0.0.0:${tlsPort}`,
  https_certificate_file: 'pki/api.crt',
  https_key_file: 'pki/api.key',
};
await cluster.start();
await cluster.seed();

async function scrape(origin, key, headers = {}) {
  const options = { ca: readFileSync(cluster.path('pki/ca.crt')), headers: { ...headers, ...(key && { authorization: `Bearer ${key}` }) } };
  const [response] = await once((origin.startsWith('https') ? getHttps : getHttp)(`${origin}/metrics`, options), 'response');
  return { status: response.statusCode, body: await text(response) };
}

const newKey = async (...args) => JSON.parse(await cluster.ctlOk('--json', 'key', 'add', ...args)).credential;

test('/metrics needs a key, also on loopback, where a proxy calls', async () => {
  const scraper = await newKey('prometheus', 'platform', '--service', '--scopes', 'none');
  const clerk = await newKey('clerk', 'platform', '--scopes', 'players');
  for (const origin of [node.url, `http://${AWAY}:${node.port}`, `https://${AWAY}:${tlsPort}`, `https://127.0.0.1:${tlsPort}`]) {
    const { status, body } = await scrape(origin, null, { 'x-forwarded-for': '127.0.0.1' });
    assert.equal(status, 401, origin);
    assert.match(body, /key add prometheus platform --service --scopes none/);
    const keys = [scraper, cluster.keys.auditor, cluster.keys.provider, clerk];
    assert.deepEqual(await Promise.all(keys.map(async (key) => (await scrape(origin, key)).status)), [200, 200, 403, 403], origin);
  }
  assert.equal((await node.request(scraper, 'GET', '/v1/players')).status, 403);
});

test('only an authenticated request learns the number of transactions', async () => {
  const applied = async (...request) => (await node.request(...request)).headers['florin-applied'];
  for (const path of ['/readyz', '/healthz', '/v1/players', '/nowhere', '/console/']) assert.equal(await applied(null, 'GET', path), undefined, path);
  assert.equal(await applied('root.wrong', 'GET', '/v1/players'), undefined);
  assert.match(await applied('auditor', 'GET', '/v1/players'), /^\d+$/);
});

test('an endpoint without a scheme is HTTPS, except on loopback', async () => {
  const keys = (endpoint) => cluster.ctl('key', 'list', '--endpoints', endpoint, '--ca', 'pki/ca.crt', '--timeout', '3s');
  for (const endpoint of [`127.0.0.1:${node.port}`, `localhost:${node.port}`, `${AWAY}:${tlsPort}`, `http://${AWAY}:${node.port}`]) {
    assert.equal((await keys(endpoint)).code, 0, endpoint);
  }
  const { code, stderr } = await keys(`${AWAY}:${node.port}`);
  assert.equal(code, 3);
  assert.match(stderr, RegExp(`https://${AWAY}.*write http:// before the endpoint`));
});

test('the export logs in without TLS only on loopback, or where a mode says so', async (t) => {
  let logins = 0;
  // A database without TLS. Requests for encryption have 8 bytes, and a login has more.
  const database = createServer((socket) => socket.on('error', () => {}).on('data', (packet) => {
    if (packet.length === 8) return socket.write('N');
    logins++;
    return socket.destroy();
  }));
  await once(database.listen(0, '0.0.0.0'), 'listening');
  t.after(() => database.close());
  const { port } = database.address();
  const services = `[away]\nhost=${AWAY}\n[near]\nhost=127.0.0.1\n[plain]\nhost=${AWAY}\nsslmode=disable\n`;
  const base = { ...cluster.env, PGSSLMODE: undefined, PGPORT: port, PGSERVICEFILE: cluster.write('services', services) };
  const cases = [
    [false, `postgresql://${AWAY}/db`],
    [false, `postgresql://127.0.0.1:1,${AWAY}:${port}/db`],
    [false, `host=localhost hostaddr=${AWAY}`],
    [false, 'service=away'],
    [false, 'db', { PGHOST: AWAY }],
    [false, 'db', { PGSERVICE: 'away' }],
    [true, 'postgresql://127.0.0.1/db'],
    [true, 'service=near'],
    [true, 'db', { PGHOST: 'localhost' }],
    [true, `postgresql://${AWAY}/db?sslmode=prefer`],
    [true, `postgresql://${AWAY}/db`, { PGSSLMODE: 'disable' }],
    [true, 'service=plain'],
  ];
  for (const [logsIn, url, variables] of cases) {
    logins = 0;
    const { stderr } = await run(join(BUILD, 'florinctl'), ['export', '--postgres', url], { env: { ...base, ...variables } });
    assert.deepEqual([logins > 0, /the default is sslmode=verify-full/.test(stderr)], [logsIn, !logsIn], `${url}: ${stderr}`);
  }
});
