// A store of release 0.3.0 grows in blocks at feature level 4, and keeps its chain, ids and reports
// through every way of copying it. The tests run in order.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { restore } from '../e2e/archive/support.js';
import { allRows } from '../e2e/reports/support.js';
import { correction, hire } from '../e2e/staff/desk.js';
import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { BEGUN_AT_LEVEL_3 } from './begun-at-level-3.js';
import { Desk } from './desk.js';
import { fileNeeds, NEW, restartAs, startLoad, statusOf, until, V3 } from './support.js';

fileNeeds(V3);

const config = {
  checkpoint_bytes: '64KiB', checkpoint_interval: '1s', raft_trailing: 10, request_timeout: '30s', http_threads: 32,
};
const cluster = await startCluster({ nodes: 1, binary: V3, config });
after(() => cluster.stop());
const [first] = cluster.nodes;
const archive = cluster.path('archive');
const agent = await hire(cluster, '0');
const boss = await hire(cluster, '0', { principal: 'boss' });
for (const player of ['ann', 'load']) await cluster.addPlayer(player, '100000');

const ROUNDS = 250; // of one batch
const wallet = { player: 'ann', currency: 'EUR' };
const batches = [];
const lastSteps = [];
const get = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
const send = async (transactions) => (await cluster.ok('provider', 'POST', '/v1/batches', { transactions })).results;

/** Each round has a bet of 2 and a win of 1. */
async function playRounds() {
  const transactions = Array.from({ length: ROUNDS }, () => randomUUID()).flatMap((id) => [
    { type: 'bet', id, round: `r-${id}`, amount: '2', game: 'slots', ...wallet },
    { type: 'win', id: randomUUID(), bet: id, round: `r-${id}`, amount: '1', game: 'slots', ...wallet },
  ]);
  batches.push({ transactions, results: await send(transactions) });
}

async function checkpointed(node) {
  const { commit_index } = await statusOf(await cluster.leader());
  await until(node, 'checkpointed', (s) => s.checkpoint_index >= commit_index);
}

/** Adds rounds, a debt, a bonus and an approval, over several checkpoints. */
async function grow() {
  const [debtor, gifted] = [await Desk.open(cluster), await Desk.open(cluster)];
  await debtor.startPlay();
  await debtor.runIntoDebt();
  await gifted.startPlay();
  const bonus = { ...gifted.wallet, id: gifted.player, amount: '50', wagering: 10, expires_s: 3600 };
  assert.equal(await gifted.post('platform', 'bonuses', bonus), 'ok');
  assert.equal(await gifted.bet('b', 120, { round: 'r' }), 'ok');
  assert.equal((await boss.approve(await agent.ask('corrections', correction('ann', '7')))).body.status, 'approved');
  for (let i = 0; i < 2; i++) {
    await playRounds();
    await checkpointed(first);
  }
}

/** The highest format in the file: LMDB's free pages can hold earlier ones. */
function fileFormat(node) {
  const file = readFileSync(join(node.dataDir, 'state/data.mdb'), 'latin1');
  const record = '\x02\0\0\0\0\0\x06\0florin'; // sizes of the value and the key, then the key
  return Math.max(...file.split(record).slice(1).map((value) => value.charCodeAt(0)));
}

const REPORTS = ['ggr', 'payments', 'bonuses', 'trial-balance'];
const reportsOf = (node) => Promise.all(REPORTS.map((name) => allRows(node, name, { group_by: 'currency' })));
const observe = async () => ({ ledger: await cluster.ledger(), reports: await reportsOf(first) });

async function assertIdsKnown() {
  for (const { transactions, results } of batches) {
    const again = await send(transactions);
    assert.deepEqual(again.map((r) => [r.seq, r.hash, r.replayed]), results.map((r) => [r.seq, r.hash, true]));
    const [bet] = transactions;
    assert.equal((await cluster.ok('provider', 'GET', `/v1/transactions/${bet.id}`)).hash, results[0].hash);
    const { transactions: history } = await get(`players/ann/transactions?provider=demo&round=${bet.round}`);
    assert.deepEqual(history.map(({ seq }) => seq), [results[1].seq, results[0].seq]);
  }
}

/** Every node has blocks, and serves what was observed before. */
async function assertIntact({ ledger, reports }) {
  await assertIdsKnown();
  assert.deepEqual(await cluster.ledger(), ledger);
  for (const node of cluster.nodes) {
    assert.equal(fileFormat(node), 6);
    assert.deepEqual(await reportsOf(node), reports);
    const [ggr] = await allRows(node, 'ggr', { group_by: 'currency', game: 'slots' });
    assert.equal(Number(ggr.ggr), batches.length * ROUNDS);
    const verified = JSON.parse(await cluster.ctlOk('--json', 'verify', '--endpoints', node.url));
    assert.equal(verified.hash, ledger.at(-1).hash);
  }
  await cluster.ctlOk('verify', '--replicas');
}

test('at level 3 the store keeps the format of 0.3.0', async () => {
  await grow();
  for (const start of Object.values(BEGUN_AT_LEVEL_3)) {
    lastSteps.push(await start(await Desk.open(cluster), { agent, boss }));
  }
  await restartAs(first, NEW);
  await grow();
  assert.equal(fileFormat(first), 5);
});

test('at level 4 it grows in blocks', async () => {
  const old = await cluster.ledger();
  await waitFor('the activation', () => cluster.ctlOk('cluster', 'upgrade', '--yes'));
  await grow();
  for (const lastStep of lastSteps) await lastStep();
  await grow();
  const now = await observe();
  assert.deepEqual(now.ledger.slice(0, old.length), old);
  await assertIntact(now);
});

test('it survives a crash under load, and 0.3.0 says that it is newer', async (t) => {
  const before = await cluster.ledger();
  const stop = startLoad(cluster);
  t.after(stop);
  await playRounds();
  await first.kill();
  first.binary = V3;
  await first.start().exits(70);
  assert.match(first.log().trim().split('\n').at(-1), /newer/);
  await restartAs(first, NEW);
  const bets = await stop();
  const now = await observe();
  assert.deepEqual(now.ledger.slice(0, before.length), before);
  for (const { seq, hash } of bets) assert.equal(now.ledger[seq - 1].hash, hash);
  await assertIntact(now);
});

test('a new node gets it as a snapshot', async () => {
  const before = await observe();
  await until(first, 'compacted', (s) => s.first_index > 2);
  const joiner = Object.assign(cluster.newNode(), { binary: NEW });
  await joiner.format('--join');
  joiner.start();
  await cluster.ctlOk('cluster', 'add', joiner.id, joiner.peerAddress, '--timeout', '90s');
  await joiner.ready();
  await checkpointed(joiner);
  assert.match(joiner.log(), /install/);
  await assertIntact(before);
  joiner.mayExit(3);
  await cluster.ctlOk('cluster', 'remove', joiner.id);
  await cluster.nodes.pop().kill();
});

test('a backup restores it', async () => {
  const before = await observe();
  await cluster.ctlOk('backup', 'blocks.backup');
  const { digest } = JSON.parse(await cluster.ctlOk('--json', 'verify', 'blocks.backup'));
  await first.kill();
  rmSync(first.dataDir, { recursive: true });
  cluster.id = `restored-${digest.slice(0, 8)}`;
  await cluster.ctlOk('restore', 'blocks.backup', '--config', first.writeConfig());
  await first.start().ready();
  await assertIntact(before);
});

test('an archive restores it, and replays rollbacks of old and new rows', async () => {
  first.config.raft_trailing = undefined; // the archiver needs the log
  await restartAs(first, NEW);
  await cluster.ctlOk('archive', archive);
  for (const { transactions } of [batches[0], batches.at(-1)]) {
    for (const { id } of transactions.slice(-2).reverse()) {
      await cluster.ok('provider', 'POST', '/v1/rollbacks', { id: `undo-${id}`, original: id, ...wallet });
    }
  }
  const again = { round: 'again', game: 'slots', amount: '2', ...wallet }; // makes up for their GGR
  await cluster.ok('provider', 'POST', '/v1/bets', { id: 'again', ...again });
  await playRounds();
  const before = await observe();
  await cluster.ctlOk('archive', archive);
  await restore(cluster, archive);
  await cluster.ctlOk('cluster', 'open', '--timeout', '90s');
  await assertIntact(before);
});
