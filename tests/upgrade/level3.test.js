// The way of two shards from release 0.2.0 past feature level 3, to level 9. The tests run in order.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { openCashier } from '../e2e/shards/cashier.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { CORRECTED } from './corrected.js';
import { Desk } from './desk.js';
import { startRandomTraffic } from './random.js';
import { assertSameDigest, fileNeeds, lead, NEW, oldCtl, restartAs, startLoad, statusOf, until, V2 } from './support.js';
import { UNFINISHED } from './unfinished.js';

fileNeeds(V2);

const config = { checkpoint_interval: '1s', request_timeout: '30s' };
const site = await startShards(2, { binary: V2, config });
after(() => site.stop());
const { home, s2 } = site.shards;
await site.addPlayer('load', 's2', '1000000');

const onBoth = (work) => Promise.all([work(home, 'home'), work(s2, 's2')]);
const upgrade = (shard) => ['cluster', 'upgrade', '--yes', '--shard', shard];
const lastSteps = new Map();
const senders = await Promise.all(
  Array.from({ length: 12 }, async (_, seed) =>
    startRandomTraffic(await Desk.open(home, seed < 6 ? 'home' : 's2'), seed),
  ),
);
const sendRandomTraffic = () => Promise.all(senders.map((send) => send(100)));

/** Runs every case at once, and reports all that fail. */
async function each(entries, work) {
  const failures = await Promise.all(
    entries.map(([name, value]) => work(value, name).then(() => [], (e) => `${name}: ${e.stack}`)),
  );
  if (failures.flat().length > 0) throw new Error(failures.flat().join('\n'));
}

function expectResultsOf(level) {
  return each(Object.entries(CORRECTED), async ({ prepare, results }) => {
    const lastStep = await prepare(await Desk.open(home, 's2'));
    assert.equal(await lastStep(), results[level]);
  });
}

async function leaveUnfinished(writer) {
  await each(Object.entries(CORRECTED), async ({ prepare, results }, name) => {
    const lastStep = await prepare(await Desk.open(s2, 's2'));
    lastSteps.set(`${name} (${writer})`, async () => assert.equal(await lastStep(), results[3]));
  });
  await each(Object.entries(UNFINISHED), async (begin, name) => {
    lastSteps.set(`${name} (${writer})`, await begin(await Desk.open(home, 's2')));
  });
}

/** Each node merges the rows of both shards, whichever release computed them. */
async function assertSameReports() {
  const path = '/v1/reports/ggr';
  const added = ['bonus_bets', 'bonus_wins', 'bonus_cost', 'ngr', 'written_off', 'jackpot_wins']; // 0.2.0 lacks these columns
  const released = (row) => Object.entries(row).filter(([column]) => !added.includes(column));
  const rowsAt = (node) =>
    waitFor(path, async () => (await node.request('auditor', 'GET', path)).body.rows?.map(released));
  const [first, ...others] = await Promise.all(site.nodes.map(rowsAt));
  assert.ok(first.length > 0);
  for (const other of others) assert.deepEqual(other, first);
}

async function underLoad(work) {
  const stop = startLoad(home);
  await work().finally(stop);
  const ledger = await site.ledger('s2');
  for (const bet of await stop()) assert.equal(ledger[bet.seq - 1].hash, bet.hash);
}

test('this build replays a log of 0.2.0 to the same state', async () => {
  await onBoth(({ nodes }) => nodes[0].stop());
  await onBoth(({ nodes }, shard) => lead(nodes[1], shard));
  await expectResultsOf(2);
  await sendRandomTraffic();
  await leaveUnfinished('0.2.0');
  await onBoth(({ nodes }) => restartAs(nodes[0], NEW));
  await onBoth(assertSameDigest);
  for (const { nodes } of [home, s2]) assert.doesNotMatch(nodes[0].log(), /install/);
});

test('mixed versions keep the level 2 results, whichever leads', async () => {
  for (const leader of [1, 0]) {
    await onBoth(({ nodes }, shard) => lead(nodes[leader], shard));
    await expectResultsOf(2);
    await sendRandomTraffic();
  }
  await leaveUnfinished('mixed');
  await assertSameReports();
  await onBoth(assertSameDigest);
});

let cashier;
const conflicts = async (node) => {
  const { holders } = JSON.parse(await home.ctlOk('--json', 'shard', 'conflicts', '--endpoints', node.url));
  return holders.filter(({ id }) => id === 'contested').map(({ player }) => player).sort();
};

test('the search for conflicts does not fail beside 0.2.0, whichever leads', async () => {
  cashier = await openCashier(home);
  for (const shard of ['home', 's2']) {
    await site.addPlayer(`of-${shard}`, shard);
    assert.equal(await cashier.deposit('contested', `of-${shard}`), 'ok');
  }
  for (const leader of [1, 0]) {
    await onBoth(({ nodes }, shard) => lead(nodes[leader], shard));
    assert.ok([0, 2].includes((await conflicts(home.nodes[0])).length));
  }
});

test('0.2.0 reads the backup and the data directory of this build', async () => {
  await onBoth(async (cluster, shard) => {
    const [node] = cluster.nodes;
    await oldCtl(cluster, 'backup', 'level2.backup', '--shard', shard, '--endpoints', node.url);
    await oldCtl(cluster, 'verify', 'level2.backup');
    await restartAs(node, V2);
    await oldCtl(cluster, 'verify', '--shard', shard, '--endpoints', node.url);
  });
  await assertSameReports();
});

test('a shard is raised only when every node of every shard is upgraded', () =>
  underLoad(async () => {
    const last = home.nodes[2];
    await onBoth(async ({ nodes }) => {
      for (const node of nodes) if (node !== last) await restartAs(node, NEW);
    });
    for (const node of site.nodes) {
      await until(node, 'heard from all', (s) => s.members.every((m) => m.version && m.connected));
    }
    assert.match((await s2.ctl(...upgrade('s2'))).stderr, /Node 3 of shard home runs version 0\.2/);
    await restartAs(last, NEW);
    await waitFor('the check', async () => /shard conflicts/.test((await home.ctl(...upgrade('s2'))).stderr));
    for (const node of s2.nodes) await until(node, 'at level 3', (s) => s.feature_level === 3);
  }));

test('a conflict of 0.2.0 is found once no node runs it, and level 4 follows its retraction', () =>
  underLoad(async () => {
    assert.deepEqual(await conflicts(home.nodes[0]), ['of-home', 'of-s2']);
    await home.ctlOk('shard', 'retract', cashier.gateway, 'contested', 'of-home', '--reason', 'duplicate');
    assert.deepEqual(await conflicts(home.nodes[0]), []);
    await waitFor('the activation', () => home.ctlOk(...upgrade('s2')));
    for (const node of s2.nodes) await until(node, 'at the newest level', (s) => s.feature_level === NEWEST_LEVEL);
    assert.equal((await statusOf(await home.leader())).feature_level, 2);
  }));

test('shards at different levels take bets and payments', async () => {
  await sendRandomTraffic();
  for (const name of ['hub88', 'a payment with a refund, a dispute and a withdrawal']) {
    for (const [cluster, shard] of [[home, 's2'], [s2, 'home']]) {
      const finish = await UNFINISHED[name](await Desk.open(cluster, shard));
      await finish();
    }
  }
});

test('what began at level 2 finishes correctly at the newest level', async () => {
  await waitFor('the activation', () => home.ctlOk(...upgrade('home')));
  for (const node of home.nodes) await until(node, 'at the newest level', (s) => s.feature_level === NEWEST_LEVEL);
  await each([...lastSteps], (lastStep) => lastStep());
});

test('the newest level gives the results that level 3 corrected', () => expectResultsOf(3));

test('the replicas agree and the books verify', async () => {
  await sendRandomTraffic();
  await onBoth(assertSameDigest);
  await home.ctlOk('verify');
  await onBoth((cluster, shard) => cluster.ctlOk('ledger', '--verify', '--shard', shard));
});

test('0.2.0 refuses a data directory of the newest level and leaves it intact', async () => {
  const node = s2.nodes[2];
  await node.stop();
  node.binary = V2;
  await node.start().exits(70);
  assert.match(node.log().trim().split('\n').at(-1), /newer/);
  await restartAs(node, NEW);
  await s2.ctlOk('verify', '--shard', 's2', '--endpoints', node.url);
});
