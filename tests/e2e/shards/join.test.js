// What `shard add` accepts, and what travels between shards.
import assert from 'node:assert/strict';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { after, test } from 'node:test';

import { send } from '../support/http.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { startShards, urlsOf } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance, bet, statuses } from './support.js';

const site = await startShards(1, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const stripe = await new Stripe(home).create();
const unallocated = payment('pi_early', 'not-created', 500);
await stripe.deliver(unallocated);

async function expectRejected(pattern, ...args) {
  const { code, stderr } = await home.ctl('shard', 'add', ...args);
  assert.notEqual(code, 0);
  assert.match(stderr, pattern);
}

test('an unsuitable cluster is rejected, and the deployment stays unsharded', async () => {
  const otherKey = await site.startCandidate({ boxKey: '0123456789abcdef'.repeat(4) });
  const used = await site.startCandidate();
  const empty = await site.startCandidate();
  await used.ctlOk('currency', 'add', 'EUR', 2);
  await expectRejected(/secret_box_file differs/, 'x', ...urlsOf(otherKey));
  await expectRejected(/not empty/, 'x', ...urlsOf(used));
  await expectRejected(/two clusters/, 'x', ...urlsOf(empty), ...urlsOf(used));
  await expectRejected(/cluster_id .* is in use/, 'x', ...urlsOf(home));
  await expectRejected(/connect/, 'x', `127.0.0.1:${home.basePort + 39}`);
  await expectRejected(/without a path/, 'x', `${urlsOf(used)}/v1`);
  await expectRejected(/0 to 10000/, 'x', ...urlsOf(used), '--weight', '50%');
  await expectRejected(/already_exists/, 'home', ...urlsOf(used));
  assert.equal(await statuses(home), 'up');
  const { status, headers } = await home.request('auditor', 'GET', '/v1/ledger?shard=home');
  assert.deepEqual([status, headers['florin-shard']], [200, undefined]);
});

test("a new shard's own operator key stops working", async () => {
  const candidate = await site.startCandidate();
  const own = await candidate.addKey('installer', 'operator');
  await site.addShard('s2', candidate);
  assert.equal((await candidate.request(own, 'GET', '/v1/keys')).status, 401);
  await expectRejected(/another shard/, 'again', ...urlsOf(candidate));
});

test('an unallocated payment from before sharding is not booked again', async () => {
  await home.ctlOk('shard', 'weight', 'home', 0);
  assert.equal(await stripe.deliver(unallocated), 200);
  assert.deepEqual(await site.ledger('s2'), []);
});

test("a proxy's 503 does not prove that nothing was applied", async (t) => {
  let status = 200;
  const proxy = createHttpServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    const { bytes } = await send(site.shards.s2.nodes[0].url, 'POST', request.url, { body });
    response.writeHead(status, { connection: 'close' }).end(bytes);
  }).listen(home.basePort + 21, '127.0.0.1');
  t.after(() => proxy.close());
  await home.ctlOk('shard', 'endpoints', 's2', `127.0.0.1:${home.basePort + 21}`);
  await site.addPlayer('proxied', 's2', '10');
  status = 503;
  const { body } = await home.nodes[0].request('provider', 'POST', '/v1/bets', bet('proxied'));
  assert.equal(body.code, 'outcome_unknown');
  assert.equal(await balance(site.shards.s2, 'proxied'), 9);
});

test('calls between shards are encrypted and share a connection', async (t) => {
  const port = home.basePort + 20;
  const sockets = [];
  const sent = new Map();
  let traffic = '';
  const proxy = createServer((client) => {
    client.on('data', (data) => sent.set(client, (sent.get(client) ?? '') + data));
    const server = connect(site.shards.s2.nodes[0].port, '127.0.0.1');
    client.pipe(server).pipe(client);
    for (const socket of [client, server]) {
      sockets.push(socket.on('data', (data) => (traffic += data)).on('error', () => {}));
    }
  }).listen(port, '127.0.0.1');
  t.after(() => {
    proxy.close();
    for (const socket of sockets) socket.destroy();
  });
  await home.ctlOk('shard', 'endpoints', 's2', `http://127.0.0.1:${port}/`);
  await site.addPlayer('confidential', 's2', '100');
  for (let i = 0; i < 20; i++) await home.ok('provider', 'POST', '/v1/bets', bet('confidential'));
  // A probe has a connection of its own, so the number of connections depends on the time.
  const calls = [...sent.values()].map((text) => text.split('POST /shard/v1').length - 1);
  assert.ok(calls.reduce((reused, n) => reused + n - 1, 0) >= 20, calls.join());
  assert.doesNotMatch(traffic, /confidential/);
  assert.equal((await home.request('operator', 'POST', '/shard/v1', 'no envelope')).status, 401);
});

test('a shard can move to HTTPS', async () => {
  const { s2 } = site.shards;
  const [node] = s2.nodes;
  await s2.ctlOk('pki', 'init', 'pki', s2.id);
  await s2.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
  node.config.https_listen = `127.0.0.1:${s2.basePort + 20}`;
  node.config.https_certificate_file = 'pki/api.crt';
  node.config.https_key_file = 'pki/api.key';
  await node.stop();
  await node.start().ready();
  await home.ctlOk('shard', 'endpoints', 's2', `https://${node.config.https_listen}`);
  assert.equal(await balance(home, 'confidential'), 80);
  await home.ctlOk('backup', 's2.backup', '--shard', 's2');
});

test('a node that missed the join does not answer as the home shard', async (t) => {
  const own = await startShards(1, { nodes: 1 });
  t.after(() => own.stop());
  const prepare = (cluster) => cluster.write('operator.key', (cluster.keys = own.home.keys).operator);
  const joined = await own.startCandidate({ nodes: 3, prepare });
  const leader = await joined.leader();
  const late = joined.nodes.find((node) => node !== leader);
  const read = (path) => waitFor(path, async () => {
    const response = await late.request('operator', 'GET', path);
    return response.status < 500 && response;
  });
  await own.home.addPlayer('anna', '100');
  await read('/v1/keys');

  late.process.kill('SIGSTOP');
  let reads;
  try {
    await own.home.ctlOk('shard', 'add', 's2', ...urlsOf(joined).filter((url) => url !== late.url), '--timeout', '90s');
    reads = Promise.all([read('/v1/ledger?shard=home'), read('/v1/players/anna/balances')]);
    await own.addPlayer('bob', 's2', '5');
  } finally {
    late.process.kill('SIGCONT');
  }
  const [ledger, balances] = await reads;
  assert.deepEqual([ledger.body.entries, balances.status], [await own.ledger('home'), 200]);
});

test('a request that waits for the join is not served with the key that the join disabled', async (t) => {
  const own = await startShards(1, { nodes: 1 });
  t.after(() => own.stop());
  const joined = await own.startCandidate({ nodes: 3 });
  const key = joined.keys.operator;
  const [late, ...others] = joined.nodes;
  const knowsKey = () => waitFor('its key', async () => (await late.request(key, 'GET', '/v1/cluster')).status === 200);
  await joined.caughtUp(late);
  await late.stop();
  await own.home.ctlOk('shard', 'add', 's2', ...others.map(({ url }) => url), '--timeout', '90s');
  await Promise.all(others.map((node) => node.stop()));
  late.start();
  await knowsKey();

  const readLedger = () => late.request(key, 'GET', '/v1/ledger?shard=home', undefined, { 'florin-timeout-ms': '30000' });
  // A retry after the node's 503 may be served, because the node accepts the key until it has applied the join.
  const refusal = waitFor('a response that knows of the join', async () => {
    const { status, text } = await readLedger();
    return (status < 500 || /its cluster is a shard/.test(text)) && status;
  });
  await knowsKey();
  others.forEach((node) => node.start());
  assert.match(String(await refusal), /^(401|503)$/);
  await waitFor('the key to be refused', async () => (await readLedger()).status === 401);
});
