// Members, shards and endpoints with names, while look-ups are slow or fail.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, renameSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { BUILD, createCluster } from './support/cluster.js';
import { Deployment } from './support/shards.js';
import { run, waitFor } from './support/util.js';

const SHIM = join(BUILD, 'jepsen/names.so');
assert.ok(existsSync(SHIM), `without ${SHIM}, look-ups would reach a real name server`);

const SLOW_MS = 1600; // above the connect timeouts of peers, shards and florinctl
const options = { config: { election_timeout: '300ms', http_threads: 32 } };
const home = await createCluster(options);
const site = new Deployment(home, options);
after(() => site.stop());
const [first, second, third] = home.nodes;
const env = { LD_PRELOAD: SHIM, FLORIN_TEST_NAMES: home.path('names') };

/** Each name gets `address`, unless `others` has one for it. "-" fails. */
function setNames(delayMs, address, others = {}) {
  const lines = ['node1', 'node2', 'node3', 's2', 'receiver'].map(
    (name) => `${name}.test ${others[name] ?? address} ${delayMs}\n`,
  );
  renameSync(home.write('names.new', lines.join('')), env.FLORIN_TEST_NAMES);
}

const ctl = (...args) =>
  run(join(BUILD, 'florinctl'), args, { env: { ...home.env, ...env }, cwd: home.dir });
const linksTo = (node, peer) => node.log().split(`peer link up" peer=${peer.id}`).length;

test('a cluster starts although look-ups are slow, and says so', async () => {
  setNames(SLOW_MS, '127.0.0.1');
  for (const node of home.nodes) {
    node.env = env;
    node.memberAddress = node.peerAddress.replace('127.0.0.1', `node${node.id}.test`);
  }
  await home.start();
  await home.seed();
  await waitFor('the log line', () => /a DNS look-up was slow" name=node2.test/.test(first.log()));
});

test('a shard is added and reached by its name', async () => {
  const s2 = await site.startCandidate({ nodes: 1, env });
  const url = `http://s2.test:${s2.nodes[0].port}`;
  await home.ctlOk('shard', 'add', 's2', url, '--home-endpoints', `http://node1.test:${first.port}`, '--endpoints', first.url, '--timeout', '90s');
  await site.addPlayer('bob', 's2', '100');
});

test('florinctl waits for its endpoint and its receiver', async (t) => {
  let received = 0;
  const receiver = createServer((request, response) => response.end(String(++received)));
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  t.after(() => receiver.close());
  const secret = home.write('webhook.secret', `whsec_${Buffer.alloc(32, 1).toString('base64')}`);
  const { code, stderr } = await ctl(
    ...['publish', 'published', '--webhook', `http://receiver.test:${receiver.address().port}/`],
    ...['--secret-file', secret, '--endpoints', `http://node1.test:${first.port}`],
  );
  assert.equal(code, 0, stderr);
  assert.ok(received > 0);
  assert.match(stderr, /a DNS look-up was slow: name=node1.test[^]*name=receiver.test/);
});

test('florinctl names DNS when it has no address', async () => {
  setNames(0, '-');
  const { code, stderr } = await ctl('key', 'list', '--endpoints', `node1.test:${first.port}`, '--timeout', '100ms');
  assert.notEqual(code, 0);
  assert.match(stderr, /the DNS look-up of node1.test failed/);
});

test('while DNS is down, peers and shards keep the last good address', async () => {
  setNames(0, '-');
  const links = linksTo(first, third);
  await third.kill();
  await waitFor('the log line', () => /using the last good address" name=node3.test/.test(first.log()));
  third.start();
  await waitFor('the link to node 3', () => linksTo(first, third) > links);
  await waitFor('node 3 to name DNS', () => /peer unreachable.*DNS look-up of node\d.test failed/.test(third.log()));

  await waitFor('a failed look-up of the shard', async () => {
    await first.request('platform', 'GET', '/v1/players/bob');
    return /using the last good address" name=s2.test/.test(first.log());
  });
  await waitFor('bob', async () => (await first.request('platform', 'GET', '/v1/players/bob')).status === 200);
});

test('a changed address is picked up', async () => {
  const links = linksTo(first, second);
  await second.kill();
  setNames(0, '127.0.0.1');
  second.peerAddress = second.peerAddress.replace('127.0.0.1', '127.0.0.2');
  const from = second.log().length;
  second.start();
  await waitFor('node 2 to name the cause', () => /have not connected to this node.*DNS/.test(second.log().slice(from)));
  setNames(0, '127.0.0.1', { node2: '127.0.0.2' });
  await second.ready();
  await waitFor('the link to node 2', () => linksTo(first, second) > links);
});

test('a new node takes the address of the one that it replaces', async () => {
  const replace = (id) => home.ctl('cluster', 'replace', 3, id, third.memberAddress, '--shard', 'home', '--timeout', '90s');
  const leaderSeesThird = async () => {
    const { body } = await (await home.leader()).request('operator', 'GET', '/v1/cluster');
    return body.members.find(({ id }) => id === 3).connected;
  };
  await waitFor('node 3 to be connected', leaderSeesThird);
  assert.match((await replace(4)).stderr, /node 3 still runs/);
  await third.kill();
  await waitFor('node 3 to be missed', async () => !(await leaderSeesThird()));

  const { peerAddress, port, url } = third;
  const fourth = Object.assign(home.newNode(), { env, peerAddress, port, url });
  home.founders = [];
  await fourth.format('--join');
  fourth.start();
  const { code, stderr } = await replace(4);
  assert.equal(code, 0, stderr);
  const { body } = await (await home.leader()).request('operator', 'GET', '/v1/cluster');
  const members = body.members.map(({ id, role }) => `${id} ${role}`);
  assert.deepEqual(members, ['1 voter', '2 voter', '4 voter']);
  assert.equal(body.members[2].address, third.memberAddress);
});
