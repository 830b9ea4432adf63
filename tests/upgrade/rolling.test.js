// One cluster's way from release 0.1.0 to feature level 9, under load. The steps run in order.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from '../e2e/support/cluster.js';
import { minor, waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL, VERSION } from '../e2e/support/version.js';
import {
  assertExtends, lead, NEW, oldCtl, restartAs, startLoad, statusOf, until, V1,
} from './support.js';
import { logIn, runPass } from './workload.js';

const config = { raft_trailing: 50, checkpoint_interval: '1s', election_timeout: '500ms' };
const cluster = await startCluster({ binary: V1, config });
const [one, two, three] = cluster.nodes;
const upgrade = (node) => node.request('operator', 'POST', '/v1/cluster/upgrade');
const longId = { id: 'x'.repeat(100), player: 'alice', currency: 'EUR', amount: '1' };
let reference;

/** A pass through one node that needed no retry, so that every response was compared. */
async function passThrough(node) {
  for (;;) {
    const pass = await runPass(cluster, () => node, reference);
    if (!pass.retried) return pass;
  }
}

async function caughtUp() {
  const { commit_index } = await statusOf(await cluster.leader());
  for (const node of cluster.nodes) {
    assert.ok(node.process, node.log().slice(-2000));
    await until(node, 'caught up', (s) => s.applied_index >= commit_index);
  }
}

/** Each node answers the pass's reads, from its own state and through the leader, as `old` does. */
async function assertSameState(pass, old) {
  await caughtUp();
  const lists = ['ledger?limit=20', 'audit?from=1&limit=20', 'audit?limit=50', 'keys'];
  for (const [path, key] of [...pass.reads, ...lists.map((list) => [`/v1/${list}`, 'auditor'])]) {
    const stale = `${path}${path.includes('?') ? '&' : '?'}consistency=stale`;
    const { body } = await old.request(key, 'GET', stale);
    for (const node of cluster.nodes) {
      const where = `${path} on node ${node.id}`;
      const wording = /^(title|detail)$/;
      const volatile = body.code ? wording : undefined;
      assertExtends((await node.request(key, 'GET', stale)).body, body, where, volatile);
      assertExtends((await cluster.request(key, 'GET', path)).body, body, path, volatile);
    }
  }
}

// Earlier releases hold no log for an absent member, and do not know the setting.
for (const node of cluster.nodes) {
  Object.defineProperty(node.config, 'member_hold_bytes', { enumerable: true, get: () => (node.binary === NEW ? 0 : undefined) });
}

/** Keeps `node` down until the others have compacted the log entries that it needs. */
async function forceSnapshot(node, source, old) {
  await lead(source);
  await node.stop();
  const logged = node.log().length;
  const { last_index } = await statusOf(source);
  const pass = await passThrough(source);
  for (const peer of cluster.running) {
    await until(peer, 'compacted', (s) => s.first_index > last_index + 1);
  }
  await node.start().ready();
  await assertSameState(pass, old);
  assert.match(node.log().slice(logged), /install/);
}

async function exerciseBothVersions() {
  for (const node of [one, two]) {
    const pass = await passThrough(node);
    await logIn(pass);
    await assertSameState(pass, two);
  }
  const needsLevel2 = [
    ['provider', 'POST', '/v1/bets', longId],
    ['provider', 'GET', `/v1/transactions/${longId.id}`],
  ];
  for (const request of needsLevel2) {
    const { status, body } = await one.request(...request);
    assert.deepEqual([status, body.code], [409, 'upgrade_required']);
  }
  assert.match((await upgrade(one)).body.detail, /Node 2 runs version 0\.1\.0/);
}

const steps = {
  async 'an old node leads a new one'() {
    await restartAs(one, NEW);
    await lead(two);
    await until(one, 'heard from all', (s) => s.members.every((m) => m.version && m.connected));
    const { feature_level, members } = await statusOf(one);
    assert.equal(feature_level, 1);
    assert.deepEqual(
      members.map((m) => `${m.version} ${m.max_feature_level}`),
      [`${VERSION} ${NEWEST_LEVEL}`, '0.1.0 1', '0.1.0 1'],
    );
    await exerciseBothVersions();
  },

  async 'a new node leads old ones'() {
    await lead(one);
    await exerciseBothVersions();
  },

  'a snapshot goes from old to new': () => forceSnapshot(one, two, two),

  async 'a snapshot goes from new to old'() {
    await restartAs(two, NEW);
    await forceSnapshot(three, one, three);
  },

  async 'activation waits for a member that is down'() {
    await restartAs(three, NEW);
    await lead(one);
    await until(one, 'sees the upgrade', (s) => s.members[2].max_feature_level === NEWEST_LEVEL);
    await three.kill();
    await until(one, 'sees the crash', (s) => !s.members[2].connected);
    assert.match((await upgrade(one)).body.detail, /Node 3 is not connected/);
  },

  async 'nodes can be downgraded before activation'() {
    await restartAs(three, V1);
    await until(one, 'sees the downgrade', (s) => s.members[2].max_feature_level === 1);
    assert.equal((await upgrade(one)).status, 409);
    await restartAs(one, V1);
    await lead(one);
    await assertSameState(await passThrough(two), one);
    await oldCtl(cluster, 'verify');
    await oldCtl(cluster, 'backup', 'level1.backup', '--endpoints', two.url);
    await oldCtl(cluster, 'verify', 'level1.backup');
  },

  async 'activation raises the level on every node'() {
    await restartAs(one, NEW);
    await restartAs(three, NEW);
    const hint = async () => (await cluster.ctlOk('cluster', 'status')).includes(`supports level ${NEWEST_LEVEL}`);
    await waitFor('the hint to activate', hint);
    assert.equal((await cluster.ctl('cluster', 'upgrade')).code, 2);
    assert.equal((await cluster.request('platform', 'POST', '/v1/cluster/upgrade')).status, 403);
    assert.equal((await statusOf(one)).feature_level, 1);
    await waitFor('the activation', () => cluster.ctlOk('cluster', 'upgrade', '--yes'));
    for (const node of cluster.nodes) {
      await until(node, 'at the newest level', (s) => s.feature_level === NEWEST_LEVEL);
      assert.deepEqual((await upgrade(node)).body, { feature_level: NEWEST_LEVEL });
    }
    const [event] = (await cluster.ok('auditor', 'GET', '/v1/audit')).actions;
    assert.deepEqual([event.call, event.detail], ['cluster_upgrade', `feature_level=${NEWEST_LEVEL}`]);
    await logIn(await passThrough(two));
  },

  async 'the old florinctl works against nodes at the newest level'() {
    const commands = `cluster status; top --once; player add carol; deposit o1 carol EUR 9 bank;
      bet o2 carol EUR 1; win o3 carol EUR 2; rollback o4 carol EUR o2; transaction o2;
      withdrawal add o5 carol EUR 1 bank; withdrawal confirm o5; history carol; player show carol;
      player limit carol stake day EUR 5; provider show demo; key list; verify; ledger --verify;
      audit --verify`;
    for (const line of commands.split(';')) await oldCtl(cluster, ...line.trim().split(' '));
    assert.match(await oldCtl(cluster, 'balance', 'carol'), /10\.00000/);
    await cluster.ok('provider', 'POST', '/v1/bets', longId);
  },

  async 'the old binary refuses a data directory of the newest level and leaves it intact'() {
    const { applied_index } = await statusOf(three);
    await until(three, 'checkpointed', (s) => s.checkpoint_index >= applied_index);
    await three.stop();
    three.binary = V1;
    await three.start().exits(70);
    assert.match(three.log().trim().split('\n').at(-1), /newer/);
    await restartAs(three, NEW);
  },

  async 'an old joiner gets no data and no vote until it is upgraded'() {
    const joiner = cluster.newNode();
    cluster.nodes.pop(); // keeps the load away from it
    await joiner.format('--join');
    joiner.start();
    try {
      await cluster.ctlOk('cluster', 'add', joiner.id, joiner.peerAddress);
      assert.match((await cluster.ctl('cluster', 'promote', joiner.id)).stderr, /upgrade_required/);
      assert.match(await cluster.ctlOk('cluster', 'status'), /node 4: too old/);
      assert.match((await joiner.request(null, 'GET', '/metrics')).text, /^florin_last_index 0$/m);
      await restartAs(joiner, NEW);
      await cluster.ctlOk('cluster', 'promote', joiner.id);
    } finally {
      cluster.nodes.push(joiner);
    }
  },
};

test('a rolling upgrade from 0.1.0', async (t) => {
  let stopLoad = async () => [];
  t.after(async () => {
    await stopLoad().catch(() => {});
    await cluster.stop();
  });
  await cluster.addPlayer('alice', '100');
  await cluster.addPlayer('load', '1000000');
  reference = await passThrough(one);
  stopLoad = startLoad(cluster);
  for (const [name, step] of Object.entries(steps)) {
    t.diagnostic(name);
    await step();
  }

  const bets = await stopLoad();
  const ledger = await cluster.ledger();
  for (const bet of bets) assert.equal(ledger[bet.seq - 1].hash, bet.hash);
  assert.equal(minor(bets.at(-1).balance), BigInt(1_000_000 - bets.length) * 100_000n);
  await caughtUp();
  for (const node of cluster.nodes) await cluster.ctlOk('verify', '--endpoints', node.url);
  await cluster.ctlOk('ledger', '--verify');
});
