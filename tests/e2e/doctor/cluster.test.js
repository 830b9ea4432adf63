// Each test breaks one thing in a healthy cluster with a standby and an archive, and repairs it.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { follow } from '../archive/support.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { addHmacKey, newBoxKey } from '../support/secrets.js';
import { finds, restart, startProxy } from './support.js';

let cluster, standby, clock, archiver;
const endpoints = (...urls) => ({ args: ['--endpoints', urls.map((url) => url.url ?? url).join(',')] });
const aFollower = async () => {
  const leader = await cluster.leader();
  return cluster.founders.find((node) => node !== leader);
};

/** Options that show the doctor the leader's status after `edit`, for states that take days to reach. */
async function withStatus(t, edit) {
  const proxy = await startProxy(t, await cluster.leader(), (path, body) => void (path === '/v1/cluster' && edit(body)));
  return endpoints(proxy);
}

before(async () => {
  cluster = await createCluster();
  clock = fakeClock(cluster);
  await cluster.start();
  await cluster.seed();
  await cluster.ctlOk('currency', 'set', 'EUR', '--max-win', '1000', '--max-loss', '5000');
  await cluster.ctlOk('provider', 'set', 'demo', '--profile', 'strict');
  await cluster.ctlOk('gateway', 'set', 'bank', '--profile', 'strict');
  await cluster.addPlayer('alice', '10');
  standby = cluster.newNode();
  standby.env = { ...cluster.nodes[0].env, FAKETIME_TIMESTAMP_FILE: cluster.path('clock4') };
  clock.set(0);
  await standby.format('--join');
  standby.start();
  await cluster.ctlOk('cluster', 'add', standby.id, standby.peerAddress, '--timeout', '60s');
});
after(async () => {
  await archiver?.kill();
  await cluster.stop();
});

test('a cluster without an archive gets a warning, and one with it no finding', async () => {
  await finds(cluster, [/^warning archive home: no archiver has reported/]);
  assert.match(await cluster.ctlOk('doctor'), /^warning +archive: no archiver.*\n +Set up the archive.*\n.*nodes: 4, problems: 0, warnings: 1/);
  archiver = follow(cluster, 'archive');
  await finds(cluster, []);
});

test('one endpoint and an auditor key are enough, and nothing is written', async (t) => {
  const methods = new Set();
  const proxy = await startProxy(t, cluster.nodes[0], (path, body, method) => void methods.add(method));
  const state = async () => [await cluster.ledger(), await cluster.ok('operator', 'GET', '/v1/audit')];
  const earlier = await state();
  const result = await finds(cluster, [], { args: ['--endpoints', proxy, '--key', cluster.keys.auditor] });
  assert.deepEqual(result.endpoints.map(({ node }) => node), [1, 1, 2, 3, 4]);
  assert.deepEqual([...methods], ['GET']);
  assert.deepEqual(await state(), earlier);
});

test('a key that may not read the cluster', () =>
  finds(cluster, [/^problem endpoint -: .*403/, /^unchecked node -: everything else/], {
    args: ['--endpoints', cluster.nodes[0].url, '--key', cluster.keys.provider],
  }));

test('an endpoint that does not answer', () =>
  finds(cluster, [/^problem endpoint -: .*connect/], endpoints(`127.0.0.1:${cluster.basePort + 30}`, cluster.nodes[0])));

test('a provider that needs no sessions, unless it is disabled', async () => {
  await cluster.ctlOk('provider', 'add', 'lenient', '--require-session', 'no');
  await finds(cluster, [/^warning provider -: lenient has `require_session: false`/]);
  await cluster.ok('operator', 'PATCH', '/v1/providers/lenient', { disabled: true });
  await finds(cluster, []);
});

test('a stopped voter, and then a lost quorum', async () => {
  const [first, second, third] = cluster.nodes;
  const options = { ...endpoints(first), usual: /^unchecked/ };
  await third.stop();
  await finds(cluster, [/^problem quorum home: voter 3 .* is not connected/], options);
  await second.stop();
  const { findings } = await finds(cluster, [/voter 2/, /voter 3/, /^problem quorum home: there is no leader/], options);
  for (const check of ['shard', 'provider', 'disk', 'reports']) assert.ok(findings.some((f) => f.check === check), check);
  await Promise.all([second, third].map((node) => node.start().ready()));
});

test('a stopped standby', async () => {
  await standby.stop();
  await finds(cluster, [/^problem standby home: standby 4 .* is not connected/], { ...endpoints(cluster.nodes[0]), usual: /^unchecked/ });
  await standby.start().ready();
});

test('a standby that lags', async (t) => {
  for (const [lag, severity] of [[1001, 'warning'], [10_001, 'problem']]) {
    const options = await withStatus(t, (status) => (status.members[3].lag = lag));
    await finds(cluster, [RegExp(`^${severity} standby home: standby 4 is ${lag} log entries behind`)], options);
  }
});

test('a member that is too old for the feature level', async (t) => {
  const options = await withStatus(t, (status) => (status.members[3].max_feature_level = 2));
  await finds(cluster, [/^problem version home: node 4 .* too old/], options);
});

test('a node that is stalled, damaged or not open', async (t) => {
  await finds(cluster, [/^problem node home: node . is stalled/], await withStatus(t, (status) => (status.behind = true)));
  await finds(cluster, [/^problem node home: the store of node . is damaged/], await withStatus(t, (status) => (status.scrub.damaged = true)));
  await finds(cluster, [/^problem node home: .* phase closed/], await withStatus(t, (status) => (status.phase = 'closed')));
});

test('a node with the wrong secret box key', async () => {
  await addHmacKey(cluster, 'signed');
  await restart(standby, { secret_box_file: cluster.write('other.key', newBoxKey()) });
  await finds(cluster, [/^problem node home: node 4 cannot decrypt/]);
  await restart(standby, { secret_box_file: 'box.key' });
});

test('a disk at its reserve, where reports stop too', async () => {
  await restart(standby, { disk_reserve: '1TiB' });
  await finds(cluster, [/^problem disk home: node 4 has reached its disk_reserve/, /^warning reports home: an error keeps node 4/]);
  await restart(standby, { disk_reserve: undefined });
});

test('the days of disk that are left follow from the last day', async (t) => {
  const leader = await cluster.leader();
  const GB = 1e9;
  // 20,000,000 of 1,000,000,000 entries are 5 GB of a store of 250 GB.
  const withRoom = async (disk, store) => endpoints(await startProxy(t, leader, (path, body) => {
    if (path.startsWith('/v1/ledger/position')) body.seq = 980e6;
    if (path !== '/v1/cluster') return;
    body.applied_seq = 1e9;
    body.disk.free_bytes = body.disk.reserve_bytes + disk * GB;
    Object.assign(body.store, { bytes: 250 * GB, limit_bytes: (250 + store) * GB });
  }));
  const noCopy = /^warning disk home: node . has no room for a snapshot of 250.0 GB/;
  await finds(cluster, [], await withRoom(250, 1000));
  await finds(cluster, [noCopy], await withRoom(151, 1000));
  await finds(cluster, [noCopy, /^warning disk home: at 20000000 entries a day, node . fills its disk in 20.0 days/], await withRoom(100, 1000));
  await finds(cluster, [/^problem disk home: .* fills its disk in 6.0 days/, noCopy], await withRoom(30, 1000));
  await finds(cluster, [/^problem disk home: .* reaches store_map_bytes in 2.0 days/], await withRoom(1000, 10));
});

test('a follower whose clock is wrong', async () => {
  const node = await aFollower();
  clock.set(-30, [node]);
  await finds(cluster, [RegExp(`^warning clock home: the clocks of nodes ${node.id} and . differ by \\d\\d s`)]);
  clock.set(-300, [node]);
  await finds(cluster, [RegExp(`^problem clock home: the clocks of nodes ${node.id} and . differ by \\d{3} s`)]);
  clock.set(0);
  await finds(cluster, []);
});

test('metrics that a proxy refuses, and a member without a usable URL, are named as unchecked', async (t) => {
  const leader = await cluster.leader();
  const proxy = await startProxy(t, leader, (path, body) => {
    if (path === '/v1/cluster') for (const id of [leader.id, 4]) delete body.members[id - 1].url;
    return path === '/metrics' ? 403 : undefined;
  });
  await finds(cluster, [/^unchecked certificate home: the peer certificate/, /^unchecked node home: .* of node 4/], endpoints(proxy));
});

test('a node that is no member, or is left from an earlier generation', async (t) => {
  const { args } = await withStatus(t, (status) => status.members.pop());
  await finds(cluster, [/^problem node home: node 4 at .* is no member/], endpoints(args[1], standby));
  const options = await withStatus(t, (status) => (status.generation = 1));
  await finds(cluster, Array(3).fill(/^problem node home: .* left from before a restore/), { ...options, usual: /^unchecked/ });
});

test('an archive that has stopped, after a step of every clock', async () => {
  await archiver.kill();
  clock.set(600);
  const stepped = /^problem clock home: the clock of node . differs from ledger time/;
  const old = /^problem archive home: the archive is 6\d\d s old/;
  await finds(cluster, [...Array(4).fill(stepped), old]);
  await clock.advance(0);
  await finds(cluster, [/^warning clock home: the clocks of node . and this machine/, old], { usual: /differs from ledger time/ });
});
