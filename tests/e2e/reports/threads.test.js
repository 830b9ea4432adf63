// A rebuild on several threads gives the reports that one thread built as the entries arrived,
// however it is interrupted. The tests run in order. SEED=n chooses other traffic.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { seededRandom, waitFor } from '../support/util.js';
import { allRows, reportMetric } from './support.js';
import { Traffic } from './traffic.js';

const STEPS = 12;
const FILLERS_A_STEP = 6000; // a ledger of fewer than 50,000 entries is rebuilt on one thread
const PATIENCE_MS = 300_000;
const REPORTS = {
  ggr: { group_by: 'provider,game,segment,currency' },
  payments: { group_by: 'gateway,segment,currency' },
  liability: { group_by: 'segment,currency' },
  players: { group_by: 'segment,currency' },
  bonuses: { group_by: 'campaign,player,currency' },
  'trial-balance': { group_by: 'name,currency' },
  exceptions: {},
};

// The leader keeps no log for a member that is away, so that member returns by a snapshot.
const cluster = await createCluster({ nodes: 1, config: { raft_trailing: 0, member_hold_bytes: 0, segment_bytes: '1MiB' } });
const [node] = cluster.nodes;
after(() => cluster.stop());
await cluster.start();
await cluster.seed();

async function addFillers(step) {
  for (let n = 0; n < FILLERS_A_STEP; ) {
    const transactions = Array.from({ length: 1000 }, () => {
      const round = `filler-${step}-${n >> 1}`;
      const type = n++ % 2 ? 'win' : 'bet';
      return { type, id: `${round}-${type}`, round, player: 'filler', currency: 'EUR', amount: type === 'bet' ? '2' : '1' };
    });
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
}

/** The node's own reports: a node that is behind could pass the requests on. */
async function reportsOf(member) {
  const { applied_seq: last } = await cluster.ok('operator', 'GET', '/v1/cluster');
  await waitFor('the last entry', async () => {
    await member.request('auditor', 'GET', '/v1/reports/ggr');
    return (await reportMetric(member, 'seq')) >= last;
  }, PATIENCE_MS);
  const reports = {};
  for (const [name, parameters] of Object.entries(REPORTS)) reports[name] = await allRows(member, name, parameters);
  return reports;
}

/** Resolves once the threads have started. */
async function beginRebuild(member) {
  for (let hasThreads = false; !hasThreads; ) {
    await member.stop();
    rmSync(`${member.dataDir}/reports`, { recursive: true, force: true });
    const logged = member.log().length;
    member.start();
    await waitFor('the rebuild', async () => {
      hasThreads = member.log().slice(logged).includes('reading the ledger on more threads');
      return hasThreads || (await reportMetric(member, 'seq')) > 0;
    }, PATIENCE_MS);
    hasThreads ||= member.log().slice(logged).includes('reading the ledger on more threads');
  }
}

// No hold or bonus may expire: rebuilds are compared with the first reports, for over ten minutes under TSan.
const traffic = new Traffic(cluster, seededRandom(process.env.SEED ?? 1), { lifetimeS: 86_400 });
await traffic.setUp();
await traffic.useLevel2(Date.now);
traffic.facts.level3Seq = 1;
await traffic.useLevel3();
await traffic.useBonuses();
await cluster.addPlayer('filler', '1000000');
for (let step = 0; step < STEPS; step++) {
  const imported = { type: 'bet', id: `old-${step}`, round: `old-${step}`, provider: 'demo', player: 'filler', currency: 'EUR', amount: '3' };
  await cluster.ok('platform', 'POST', '/v1/imports/transactions', { transactions: [imported] });
  await traffic.play(15);
  await addFillers(step);
  await allRows(node, 'ggr');
}
const expected = await reportsOf(node);

test('the reports have bonuses, debts and imports, and one thread has built them', async () => {
  assert.ok(expected.bonuses.length > 0);
  assert.ok(expected.exceptions.some(({ kind }) => kind === 'debt'));
  assert.ok(expected.liability.some((row) => Number(row.open_stakes) >= 3 * STEPS));
  assert.doesNotMatch(node.log(), /on more threads/);
});

test('threads rebuild the same reports', async () => {
  await beginRebuild(node);
  assert.deepEqual(await reportsOf(node), expected);
});

test('the threads end with the rebuild, although no further entry arrives', async () => {
  const tasks = `/proc/${node.process.pid}/task`;
  const isReader = (task) => readFileSync(`${tasks}/${task}/comm`, 'utf8') === 'reports-ahead\n';
  await waitFor('the threads to end', () => !readdirSync(tasks).some(isReader));
});

for (const signal of ['SIGTERM', 'SIGKILL']) {
  test(`a rebuild goes on after ${signal}`, async () => {
    await beginRebuild(node);
    await waitFor('the first page', () => reportMetric(node, 'seq'), PATIENCE_MS);
    assert.equal(await node.stop(signal), signal === 'SIGTERM' ? 0 : signal);
    await node.start().ready();
    assert.deepEqual(await reportsOf(node), expected);
    assert.equal(await reportMetric(node, 'failures_total'), 0);
  });
}

test('a rebuild goes on after a snapshot has replaced the store', async () => {
  // With reports on the leader, the standby would copy that database.
  Object.assign(node.config, { reports: 'no', checkpoint_interval: '100ms' });
  await node.stop();
  await node.start().ready();
  const standby = cluster.newNode();
  await standby.format('--join');
  standby.start();
  await cluster.ctlOk('cluster', 'add', standby.id, standby.peerAddress);
  await reportsOf(standby);

  // Its threads begin on the old store, and the leader then sends it another.
  const statusOf = async (member) => (await member.request('operator', 'GET', '/v1/cluster')).body;
  const { last_index: lastIndex } = await statusOf(standby);
  await standby.stop();
  await waitFor('the leader to drop that part of its log', async () => {
    await addFillers(0); // a repeat fills the log, and adds no entry to the ledger
    return (await statusOf(node)).first_index > lastIndex + 1;
  });
  const installs = () => standby.log().split('installed the fetched state').length;
  const before = installs();
  await beginRebuild(standby);
  await waitFor('the snapshot', () => installs() > before);
  assert.deepEqual(await reportsOf(standby), expected);
  assert.equal(await reportMetric(standby, 'failures_total'), 0);
});
