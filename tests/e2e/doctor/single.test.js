// Certificates, reports and the bundle, on clusters of one or two nodes.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { test } from 'node:test';
import { createServer } from 'node:tls';

import { createCluster, startCluster } from '../support/cluster.js';
import { addHmacKey } from '../support/secrets.js';
import { run } from '../support/util.js';
import { doctor, finds, restart } from './support.js';

const usual = /^warning (quorum|archive|ceiling|provider) /;

test('a single voter, a low feature level, and no node with reports', async (t) => {
  const cluster = await startCluster({ level9: true, seed: false });
  t.after(() => cluster.stop());
  await finds(cluster, [/^warning quorum home: .* only one/, /^warning version home: the feature level is 9/, /^warning archive/]);
  await cluster.ctlOk('cluster', 'upgrade', '--yes');
  await finds(cluster, [], { usual });
  await restart(cluster.nodes[0], { reports: 'no' });
  await finds(cluster, [/^problem reports -: no node answers reports: .*reports_disabled/], { usual });
});

test('held wins are counted and added up at once, over several pages and currencies', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const held = async () => (await doctor(cluster)).findings.filter(({ check }) => check === 'held-wins').map(({ severity, text }) => `${severity}: ${text}`);
  const win = (id, amount, currency = 'EUR') => ({ id, player: 'alice', currency, amount });
  await cluster.addPlayer('alice');
  await cluster.ctlOk('currency', 'add', 'USD', 2);
  await cluster.ctlOk('stop', 'wins', '--all', '--reason', 'Bug');
  assert.deepEqual(await held(), []);

  const { at } = await cluster.ok('provider', 'POST', '/v1/wins', win('first', '7.25', 'USD'));
  assert.deepEqual(await held(), [`warning: 1 win is held, for 7.25 USD, since ${at}`]);
  for (const batch of ['a', 'b']) {
    const transactions = Array.from({ length: 550 }, (_, i) => ({ type: 'win', ...win(batch + i, '1.5') }));
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
  await cluster.ok('platform', 'POST', '/v1/transactions/a0/void', { provider: 'demo', reason: 'Bug' });
  assert.deepEqual(await held(), [`warning: 1100 wins are held, for 1648.50000 EUR and 7.25 USD, since ${at}`]);
});

test('the certificate that a proxy serves, and the peer certificate', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const read = (name) => readFileSync(cluster.path(`pki/${name}`));
  const issue = (name, days, host = '127.0.0.1') => cluster.ctlOk('pki', 'issue', 'pki', name, host, '--days', days, '--force');
  await cluster.ctlOk('pki', 'init', 'pki', cluster.id);
  await issue(1, 365);
  Object.assign(node.config, { peer_certificate_file: 'pki/node-1.crt', peer_key_file: 'pki/node-1.key', peer_authority_file: 'pki/ca.crt' });
  await cluster.start();

  const proxy = createServer((client) => {
    const server = connect(node.port, '127.0.0.1').on('error', () => client.destroy());
    client.on('error', () => {}).on('close', () => server.destroy()).pipe(server).pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());
  const serve = () => proxy.setSecureContext({ key: read('api.key'), cert: read('api.crt') });
  const options = { usual, args: ['--endpoints', `https://127.0.0.1:${proxy.address().port}`, '--ca', 'pki/ca.crt'] };

  await issue('api', 20).then(serve);
  await finds(cluster, [/^warning certificate -: the certificate of https:.* expires in 19 days/], options);
  await issue('api', 5).then(serve);
  await issue('api', 365); // renewed, but the proxy has not been reloaded
  await finds(cluster, [/^problem certificate -: the certificate of https:.* expires in 4 days/], options);
  serve();
  const { endpoints } = await finds(cluster, [], options);
  assert.equal(endpoints.length, 1, "the key must not go to the member's http URL");
  assert.equal(endpoints[0].certificate_end_seconds * 1000, Date.parse(new X509Certificate(read('api.crt')).validTo));

  await issue(1, 5);
  await finds(cluster, [/^problem certificate home: the certificate of node 1 for its peers.* in 4 days/], options);

  await issue('api', 365, 'elsewhere.example').then(serve);
  await finds(cluster, [/^problem certificate -: .*another host/, /^unchecked/], options);
  const expired = await run('openssl', 'x509 -in api.crt -key api.key -days -1 -out api.crt.old'.split(' '), { cwd: cluster.path('pki') });
  assert.equal(expired.code, 0, expired.stderr);
  proxy.setSecureContext({ key: read('api.key'), cert: read('api.crt.old') });
  await finds(cluster, [/^problem certificate -: .* has expired/, /^problem certificate -: https/, /^unchecked/], options);
});

test('a bundle has status, metrics and settings, and no secret or player', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const hidden = {
    player: 'player-q7x', stranger: 'stranger-q7x', bet: 'bet-q7x', round: 'round-q7x', password: 'password-q7x-long',
    dialectSecret: 'dialect-secret-q7x', gatewaySecret: 'whsec_q7xq7xq7x', note: 'note-q7x',
    cluster: readFileSync(cluster.path('secret'), 'utf8'),
    box: readFileSync(cluster.path('box.key'), 'utf8'),
    hmac: (await addHmacKey(cluster, 'signed')).secret,
    ...Object.fromEntries(Object.entries(cluster.keys).map(([role, key]) => [role, key.split('.')[1]])),
  };
  const { player } = hidden;
  await cluster.ctlOk('provider', 'add', 'studio', '--dialect', 'beexar', '--secret', hidden.dialectSecret);
  await cluster.ctlOk('gateway', 'add', 'cards', '--dialect', 'stripe', '--secret', hidden.gatewaySecret);
  await cluster.addPlayer(player, '10');
  await cluster.ok('platform', 'POST', `/v1/players/${player}/password`, { password: hidden.password });
  await cluster.ok('platform', 'POST', `/v1/players/${player}/notes`, { id: 'n1', text: hidden.note });
  hidden.token = (await cluster.ok('platform', 'POST', '/v1/sessions', { player, provider: 'demo', game: 'dice' })).token;
  const bet = { id: hidden.bet, player, currency: 'EUR', amount: '1', round: hidden.round };
  await cluster.ok('provider', 'POST', '/v1/bets', bet);
  await cluster.request('provider', 'POST', '/v1/bets', { ...bet, id: 'refused', player: hidden.stranger });
  await cluster.request('platform', 'GET', `/v1/players/${player}/no-such-route`);
  await cluster.ok('operator', 'POST', '/v1/stops', { what: 'payouts', all: true, reason: `Paid ${player} twice` });
  for (let i = 0; i < 120; i++) await cluster.ok('operator', 'POST', '/v1/providers', { id: `p${i}` }); // a second page

  const { findings } = await doctor(cluster, '--bundle', 'bundle.json');
  const text = readFileSync(cluster.path('bundle.json'), 'utf8');
  for (const [name, value] of Object.entries(hidden)) assert.ok(value.length > 6 && !text.includes(value), name);
  const bundle = JSON.parse(text);
  assert.deepEqual(bundle.findings, findings);
  assert.equal(bundle.nodes[0].state, 'leader');
  assert.match(bundle.nodes[0].metrics, /^florin_http_requests_total/m);
  assert.deepEqual([bundle.providers.length, bundle.gateways.length, bundle.currencies], [122, 2, [{ code: 'EUR', scale: 5 }]]);
  assert.equal(statSync(cluster.path('bundle.json')).mode & 0o777, 0o600);

  for (const args of [['--bundle', 'bundle.json'], ['--bundle', 'missing/bundle.json'], ['--endpoints', cluster.nodes[0].url.replace('//', '//ann:q7x@')]]) {
    const { code, stdout, stderr } = await cluster.ctl('doctor', ...args);
    assert.equal(code, 2, stderr);
    assert.doesNotMatch(stdout + stderr, /q7x/);
  }
  assert.equal(readFileSync(cluster.path('bundle.json'), 'utf8'), text);

  await cluster.nodes[0].stop();
  assert.equal((await doctor(cluster, '--bundle', 'bundle.json', '--force')).ok, false);
  assert.match(JSON.parse(readFileSync(cluster.path('bundle.json'))).endpoints[0].error, /connect/);
});
