// The busiest node's cost at 1, 2 and 4 shards: node cost.js RATE SINGLE_RATE SECONDS RUNS
//
// Three deployments with three nodes per shard take turns at the same open-loop load. Requests go
// to all nodes in turn and name random players, so clients know nothing about placement.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

import { getReport, reportMetric } from '../../e2e/reports/support.js';
import { startShards } from '../../e2e/support/shards.js';
import { seededRandom, waitFor } from '../../e2e/support/util.js';
import { cpuSeconds, importPlayers, median, show } from '../reports/support.js';

const [RATE, SINGLE_RATE, SECONDS, RUNS] = process.argv.slice(2).map(Number);
assert.ok([RATE, SINGLE_RATE, SECONDS, RUNS].every((n) => n > 0), 'expected four positive numbers');
const PLAYERS = 4000;
const BATCH = 1000;
const TARGETS = { 1: 1, 2: 0.65, 4: 0.4 }; // by number of shards
const random = seededRandom(1);

const sum = (values) => values.reduce((total, value) => total + value, 0);

function newBet(player = random.int(PLAYERS)) {
  const id = randomUUID();
  return { id, player: `p${player}`, currency: 'EUR', amount: '1', round: id, game: 'slots' };
}

/** Retries until every bet is applied, so that each deployment does the same work. */
function post(node, path, body) {
  return waitFor(path, async () => {
    const response = await node.request('provider', 'POST', path, body);
    const failed = (response.body.results ?? [response]).find(({ status }) => status !== 200);
    assert.equal(failed, undefined);
    return true;
  });
}

function sendBatch(node, betAt = () => newBet()) {
  const transactions = Array.from({ length: BATCH }, (_, i) => ({ type: 'bet', ...betAt(i) }));
  return post(node, '/v1/batches', { transactions });
}

const sendBet = (node) => post(node, '/v1/bets', newBet());

/** Fills every node's placement cache. */
async function warmUp({ nodes }) {
  for (let first = 0; first < PLAYERS; first += BATCH) {
    for (const node of nodes) await sendBatch(node, (i) => newBet(first + i));
  }
}

/** Each node's counters, once it has applied every bet and indexed it for reports. */
async function counters({ nodes }) {
  const entries = [];
  for (const node of nodes) {
    await getReport(node, 'payments');
    entries.push(await reportMetric(node, 'seq'));
  }
  return nodes.map((node, i) => ({ cpuUs: 1e6 * cpuSeconds(node), entries: entries[i] }));
}

/** Costs per bet of the whole deployment's load. */
async function measure(site, { rate, size, send }) {
  const { nodes } = site;
  const before = await counters(site);
  const began = performance.now();
  const requests = [];
  for (let i = 0; i * size < rate * SECONDS; i++) {
    const earlyMs = began + (1000 * i * size) / rate - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    requests.push(send(nodes[i % nodes.length]));
  }
  await Promise.all(requests);
  const seconds = Math.max(SECONDS, (performance.now() - began) / 1000);
  const after = await counters(site);
  const growth = (name) => after.map((node, i) => node[name] - before[i][name]);
  const bets = requests.length * size;
  assert.equal(sum(growth('entries')), 3 * bets, 'each bet is stored on exactly three nodes');
  return {
    rate: bets / seconds,
    cpuUs: Math.max(...growth('cpuUs')) / bets,
    totalCpuUs: sum(growth('cpuUs')) / bets,
    entries: Math.max(...growth('entries')) / bets,
  };
}

function spread(values, digits) {
  const figures = [median(values), Math.min(...values), Math.max(...values)];
  const [middle, min, max] = figures.map((value) => value.toFixed(digits));
  return `${middle} (${min} to ${max})`;
}

function print(load, runs, shards) {
  const values = (name) => runs.map((run) => run[shards][name]);
  console.log(`\n${load.name}, shards: ${shards}`);
  show('  achieved rate (bets/s)', spread(values('rate'), 0));
  show('  CPU per bet, all nodes (us)', spread(values('totalCpuUs'), 1));
  show('  CPU per bet, busiest node (us)', spread(values('cpuUs'), 1));
  if (shards === '1') return;
  for (const [name, label] of Object.entries({ cpuUs: 'CPU', entries: 'ledger growth' })) {
    const ratios = runs.map((run) => run[shards][name] / run[1][name]);
    const met = median(ratios) <= TARGETS[shards];
    const verdict = load.hasTargets ? `, target ${TARGETS[shards]} ${met ? 'met' : 'MISSED'}` : '';
    show(`  its ${label} against one shard`, spread(ratios, 2) + verdict);
  }
}

const loads = [
  { name: `batches of ${BATCH}`, rate: RATE, size: BATCH, send: sendBatch, hasTargets: true },
  { name: 'single bets', rate: SINGLE_RATE, size: 1, send: sendBet },
];
const sites = {};
try {
  for (const shards of Object.keys(TARGETS)) {
    sites[shards] = await startShards(Number(shards));
    await importPlayers(sites[shards].home, PLAYERS);
    await warmUp(sites[shards]);
  }
  console.log(`${PLAYERS} players; median (min to max) of ${RUNS} runs of ${SECONDS} s`);
  for (const load of loads) {
    const runs = Array.from({ length: RUNS }, () => ({}));
    for (const run of runs) {
      for (const shards in sites) run[shards] = await measure(sites[shards], load);
    }
    for (const shards in sites) print(load, runs, shards);
  }
} finally {
  await Promise.all(Object.values(sites).map((site) => site.stop()));
}
