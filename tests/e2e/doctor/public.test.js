// The doctor asks the public ports as a provider would, and follows the public name.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { plan, restoreAll } from '../restore/support.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { run } from '../support/util.js';
import { finds } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const requests = [];
let status = 200;
const proxy = createServer((request, response) => {
  requests.push([request.url, request.socket.servername, request.headers.authorization].join());
  response.writeHead(status).end();
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');
after(() => (proxy.close(), cluster.stop()));
const url = `https://127.0.0.1:${proxy.address().port}`;
const usual = /^warning (quorum|archive|ceiling|provider|gateway) /;
const canMount = (await run('unshare', ['--mount', 'true'])).code === 0;

async function issue(name, days, issuer, host = name) {
  const command = `req -x509 -nodes -newkey ed25519 -days ${days} -subj /CN=${name} -addext subjectAltName=DNS:${host} -keyout ${name}.key -out ${name}.crt`;
  const signer = issuer ? ` -CA ${issuer}.crt -CAkey ${issuer}.key` : '';
  const { code, stderr } = await run('openssl', (command + signer).split(' '), { cwd: cluster.dir });
  assert.equal(code, 0, stderr);
}

async function serve({ days = 90, intermediateDays = 90, host = 'florin.example' } = {}) {
  const read = (name) => readFileSync(cluster.path(name), 'utf8');
  await issue('middle', intermediateDays, 'root');
  await issue('api', days, 'middle', host);
  proxy.setSecureContext({ key: read('api.key'), cert: read('api.crt') + read('middle.crt') });
}

await issue('root', 900);
const pointNameAt = (address) => cluster.write('names', `florin.example ${address} 0\n127.0.0.1 127.0.0.1 0\n127.0.0.2 127.0.0.2 0\n`);
Object.assign(process.env, { LD_PRELOAD: join(BUILD, 'jepsen/names.so'), FLORIN_TEST_NAMES: pointNameAt('127.0.0.1') });
Object.assign(process.env, { FLORIN_PUBLIC_ENDPOINTS: ` ${url}, `, FLORIN_PUBLIC_NAME: 'florin.example', FLORIN_CA: 'root.crt' });

test('a sound port gets the public name and no key, also if it is given as an endpoint', async () => {
  await serve();
  assert.deepEqual((await finds(cluster, [], { usual })).public_endpoints.map((each) => each.url), [url]);
  await finds(cluster, [], { usual, args: ['--endpoints', `${url},${cluster.nodes[0].url}`] });
  assert.deepEqual([...new Set(requests)], ['/readyz,florin.example,']);
});

test('a run that had only public ports, and so read no node, does not pass', async () => {
  await serve();
  await finds(cluster, [/^problem endpoint -: .*public name/, /^unchecked node/], { args: ['--endpoints', url] });
});

test('a certificate or intermediate that ends tomorrow, and one for another name', async () => {
  for (const certificate of [{ days: 1 }, { intermediateDays: 1 }]) {
    await serve(certificate);
    await finds(cluster, [/^problem certificate -: .* expires in [01] days/], { usual });
  }
  await serve({ host: 'other.example' });
  await finds(cluster, [/^problem certificate -: .*florin.example/], { usual });
});

test('a cross-signed copy of the trusted root may end tomorrow', async () => {
  await serve();
  await issue('old-root', 900);
  const command = 'req -x509 -key root.key -days 1 -subj /CN=root -CA old-root.crt -CAkey old-root.key';
  const { stdout: crossSigned } = await run('openssl', command.split(' '), { cwd: cluster.dir });
  const read = (name) => readFileSync(cluster.path(name), 'utf8');
  proxy.setSecureContext({ key: read('api.key'), cert: read('api.crt') + read('middle.crt') + crossSigned });
  await finds(cluster, [], { usual });
  await finds(cluster, [/^problem certificate -: .* expires in [01] days/], { usual, args: ['--ca', 'old-root.crt'] });
});

test("the system's authorities count beside --ca", { skip: !canMount && 'needs a mount namespace' }, async () => {
  await serve();
  await issue('own', 900);
  const options = { usual, args: ['--ca', 'own.crt'] };
  await finds(cluster, [/^problem certificate -: .*issuer/], options);
  mkdirSync(cluster.path('system'));
  copyFileSync(cluster.path('root.crt'), cluster.path('system/root.pem'));
  const script = 'openssl rehash system && mount --bind system /etc/ssl/certs && exec "$0" "$@"';
  const ctl = (...args) => run('unshare', ['--mount', 'sh', '-c', script, join(BUILD, 'florinctl'), ...args], { env: cluster.env, cwd: cluster.dir });
  await finds({ ctl }, [], options);
});

test('the public name may lead to a balancer, but not to another cluster', async (t) => {
  await serve();
  let answer;
  const read = (name) => readFileSync(cluster.path(name), 'utf8');
  const elsewhere = createServer({ key: read('api.key'), cert: read('api.crt') + read('middle.crt') }, (request, response) => {
    assert.equal(request.headers.authorization, undefined);
    response.writeHead(200, { 'florin-node': answer.node }).end(JSON.stringify({ status: 'ready', generation: answer.generation }));
  });
  await once(elsewhere.listen(proxy.address().port, '127.0.0.2'), 'listening');
  t.after(() => (elsewhere.close(), pointNameAt('127.0.0.1')));
  pointNameAt('127.0.0.2');
  answer = { node: 1 };
  await finds(cluster, [], { usual });
  for (answer of [{ node: 7 }, { node: 1, generation: 1798361234567 }]) {
    await finds(cluster, [/^problem name -: florin.example leads to 127.0.0.2, where a node of another cluster/], { usual });
  }
  pointNameAt('-');
  await finds(cluster, [/^unchecked name -: .*cannot look it up/], { usual });
});

test('a silent address of the public name is a problem after a restore', async (t) => {
  await serve();
  t.after(() => pointNameAt('127.0.0.1'));
  pointNameAt('127.0.0.2');
  await finds(cluster, [/^unchecked name -: .*127.0.0.2, which is no host/], { usual });
  await cluster.ctlOk('backup', 'before.bak');
  const made = await plan(cluster, 'before.bak');
  await restoreAll([cluster], made);
  await cluster.ctlOk('cluster', 'open', '--resend');
  await cluster.ctlOk('cluster', 'open');
  await finds(cluster, [/^problem name -: .*127.0.0.2, which is no host/], { usual });
  assert.equal((await cluster.ok(null, 'GET', '/readyz')).generation, made.generation);
});

test('a proxy that reaches no node, and a closed port', async () => {
  await serve();
  status = 503;
  await finds(cluster, [/^problem endpoint -: .* returned 503/], { usual });
  proxy.close();
  await finds(cluster, [/^problem endpoint -: .*connect/], { usual });
});
