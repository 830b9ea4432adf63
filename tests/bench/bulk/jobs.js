// The time of bulk jobs on three nodes: a preview and a run, each with the CPU time of the three
// main loops and their longest turn.
// Each job has ROWS rows, and also a tenth of that. For a cold store, the nodes restart with their
// files out of the page cache before the preview, and again before the run.
//
//   node tests/bench/bulk/jobs.js ROWS
import assert from 'node:assert/strict';

import { boundary, csvOf, reason, resultOf, run } from '../../e2e/bulk/support.js';
import { createCluster } from '../../e2e/support/cluster.js';
import { waitFor } from '../../e2e/support/util.js';
import { evict } from '../aged/cache.js';
import { Meter } from '../interfaces/meter.js';

/** @typedef {{ id: string, operation: string }} Job */

const ROWS = Number(process.argv[2]);
assert.ok(ROWS >= 10 && ROWS <= 50_000, 'usage: jobs.js ROWS, from 10 to 50000');
const [WINS_EACH, BATCH, DEFERRED_MS] = [5, 2000, 600_000];

const cluster = await createCluster({ config: { request_timeout: '30s' } });
const meter = new Meter(cluster, cluster.dir);
for (const node of cluster.nodes) node.env = meter.env;

/** @type {(items: object[], send: (batch: object[]) => Promise<unknown>) => Promise<void>} */
async function inBatches(items, send) {
  for (let at = 0; at < items.length; at += BATCH) await send(items.slice(at, at + BATCH));
}

/** @type {(name: string, count: number) => Promise<string[]>} */
async function addPlayers(name, count) {
  const ids = Array.from({ length: count }, (_, i) => `${name}-${i}`);
  await inBatches(ids.map((id) => ({ id, currency: 'EUR', balance: '100' })), (players) => cluster.ok('platform', 'POST', '/v1/imports/players', { players }));
  return ids;
}

/** Each books what its job needs. @type {Record<string, (name: string, rows: number) => Promise<Job>>} */
const JOBS = {
  async void(name, rows) {
    const players = await addPlayers(name, Math.ceil(rows / WINS_EACH));
    const from = await boundary();
    const plays = Array.from({ length: rows }, (_, i) => {
      const play = { player: players[i % players.length], currency: 'EUR', round: `${name}-${i}` };
      return [{ type: 'bet', id: `${play.round}-bet`, amount: '1', game: 'book', ...play }, { type: 'win', id: `${play.round}-win`, amount: '400', ...play }];
    });
    await inBatches(plays.flat(), (transactions) => cluster.ok('provider', 'POST', '/v1/batches', { transactions }));
    return { id: name, operation: 'void', provider: 'demo', select: { from, to: await boundary(), game: 'book' } };
  },
  async correction(name, rows) {
    const lines = (await addPlayers(name, rows)).map((player, i) => ({ player, amount: `${1 + (i % 50)}.25` }));
    return { id: name, operation: 'correction', file: { currency: 'EUR', csv: csvOf(['player', 'amount'], lines) } };
  },
};

// An idle node puts off its checkpoint and its report indexing for up to 30 s. Only a long job would
// last until then, and would pay for the bets that were booked before it.
async function finishDeferredWork() {
  const { commit_index: booked } = (await (await cluster.leader()).request('operator', 'GET', '/v1/cluster')).body;
  for (const node of cluster.nodes) {
    await waitFor('the reports', async () => (await node.request('auditor', 'GET', '/v1/reports/ggr')).status === 200, DEFERRED_MS);
    await waitFor('a checkpoint', async () => (await node.request('operator', 'GET', '/v1/cluster')).body.checkpoint_index >= booked, DEFERRED_MS);
  }
}

async function makeCold() {
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  for (const node of cluster.nodes) await evict(node.dataDir);
  await Promise.all(cluster.nodes.map((node) => node.start().ready()));
}

/** Resolves to the cells of the table. @type {(isCold: boolean, work: () => Promise<unknown>) => Promise<string[]>} */
async function measure(isCold, work) {
  if (isCold) await makeCold();
  await meter.calibrate();
  const began = performance.now();
  const { loopMs, sliceMs } = await meter.measure(work);
  return [`${((performance.now() - began) / 1000).toFixed(2)} s`, `${(loopMs / 1000).toFixed(2)} s`, `${sliceMs.toFixed(1)} ms`];
}

/** @type {(operation: string, rows: number, store: string) => Promise<void>} */
async function printJob(operation, rows, store) {
  const job = { ...(await JOBS[operation](`${operation}-${rows}-${store}`, rows)), reason };
  const isCold = store === 'cold';
  await finishDeferredWork();
  const preview = await measure(isCold, () => cluster.ok('platform', 'POST', '/v1/bulk-jobs', { ...job, dry_run: true }));
  const { seen } = await cluster.ok('platform', 'POST', '/v1/bulk-jobs', { ...job, dry_run: true });
  const whole = await measure(isCold, async () => {
    await cluster.ok('platform', 'POST', '/v1/bulk-jobs', { ...job, seen });
    assert.equal(await run(cluster, 'platform', job.id), 'finished');
  });
  assert.equal((await resultOf(cluster, job.id)).applied, rows);
  console.log(`| ${[operation, rows.toLocaleString('en'), store, ...preview, ...whole].join(' | ')} |`);
}

try {
  await cluster.start();
  await cluster.seed();
  console.log('| Job | Rows | Store | Preview | Main loops | Longest turn | Start and run | Main loops | Longest turn |\n|---|---|---|---|---|---|---|---|---|');
  for (const operation of Object.keys(JOBS)) {
    for (const [rows, store] of [[Math.floor(ROWS / 10), 'warm'], [ROWS, 'warm'], [ROWS, 'cold']]) await printJob(operation, rows, store);
  }
} finally {
  await cluster.stop();
}
