// The throughput of 1, 2 and 4 shards under a CPU quota.
//
// Each of a shard's three nodes has the same CPU quota, and stands for a machine of its own. The
// deployments take turns at a closed loop. Requests go to all nodes and name random players, so
// clients know nothing about placement.
//
// Only one deployment runs at a time: with the default http_threads, all 21 nodes together would
// exceed a common limit of 32,768 threads.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';

import { getReport } from '../../e2e/reports/support.js';
import { startShards } from '../../e2e/support/shards.js';
import { cpuSeconds } from '../reports/support.js';
import { printTable, range, sendLoad } from '../support/launch.js';
import { PERIOD_US, Quota } from './quota.js';
import { countWork, fill, PLAYERS, sum } from './site.js';

/** @typedef {{ name: string, connectionsPerNode: number, batch: number }} Load */
/** @typedef {import('./main.js').Options} Options */

const CONFIG = {
  http_threads: undefined, // the harness otherwise sets it
  queue_target: '250ms', // the default is about one pause of a throttled node
};
const GOALS = { 1: 1, 2: 1.7, 4: 3 }; // by number of shards

/** @type {Load[]} */
export const THROUGHPUT_LOADS = [
  { name: 'single bets, 32 connections to each node', connectionsPerNode: 32, batch: 0 },
  { name: 'single bets, 96 connections to each node', connectionsPerNode: 96, batch: 0 },
  { name: 'batches of 1,000, 3 connections to each node', connectionsPerNode: 3, batch: 1000 },
];

/** @param {object} site @param {Load} load @param {Options} options */
async function measure(site, { connectionsPerNode, batch }, options) {
  const { nodes, quotas, keys } = site;
  const load = { players: PLAYERS, connections: connectionsPerNode * nodes.length, batch, seconds: options.seconds };
  const workSince = await countWork(site);
  const before = nodes.map((node) => cpuSeconds(node));
  for (const quota of quotas) quota.limit(options.quota);
  const { entries, seconds, failed } = await sendLoad(nodes.map(({ port }) => port), keys, load);
  const used = nodes.map((node, i) => cpuSeconds(node) - before[i]);
  for (const quota of quotas) quota.limit(null);
  for (const node of nodes) await getReport(node, 'ggr'); // leaves no indexing for another's turn
  const { calls, applied, booked } = await workSince();
  return {
    rate: entries / seconds,
    cpuUs: (1e6 * sum(used)) / entries,
    busyPercent: (100 * sum(used)) / nodes.length / seconds / (options.quota / 100),
    failed,
    calls: calls / entries,
    applied: applied / booked,
  };
}

/** @param {Record<string, Record<string, number>>[]} runs By number of shards. */
function print(runs) {
  const head = [
    'Shards', 'Entries/s', 'Times one shard', 'Goal', 'CPU over all nodes (µs each)', 'Quota used (%)',
    'Failed requests', 'Calls for a bet', 'Commands applied for each booked',
  ];
  printTable(head, Object.entries(GOALS).map(([shards, goal]) => {
    const values = (name) => runs.map((run) => run[shards][name]);
    const ratios = runs.map((run) => run[shards].rate / run[1].rate);
    return [
      shards, range(values('rate')), range(ratios, 2), goal, range(values('cpuUs')), range(values('busyPercent')),
      sum(values('failed')), range(values('calls'), 3), range(values('applied'), 2),
    ];
  }));
}

/** Starts a deployment, measures each load once, and stops it. @param {number} shards @param {Load[]} loads @param {Options} options */
async function measureSite(shards, loads, options) {
  const site = Object.assign(await startShards(shards, { config: CONFIG }), { quotas: [] });
  let stopping;
  const stop = () => (stopping ??= (async () => {
    await Promise.all(site.nodes.map((node) => node.kill()));
    for (const quota of site.quotas) quota.remove();
    await site.stop();
  })());
  options.defer(stop);
  for (const node of site.nodes) site.quotas.push(new Quota(node.process.pid));
  site.keys = await fill(site);
  const connections = site.nodes.length * Math.max(...loads.map((load) => load.connectionsPerNode));
  await sendLoad(site.nodes.map(({ port }) => port), site.keys, { players: PLAYERS, connections, seconds: 1 });
  const results = [];
  for (const load of loads) results.push(await measure(site, load, options));
  await stop();
  return results;
}

/** Prints a table for each load. @param {Load[]} loads @param {Options} options */
export async function measureThroughput(loads, options) {
  const mostQuota = Math.floor((80 * availableParallelism()) / 12);
  assert.ok(options.quota >= 5 && options.quota <= mostQuota, `QUOTA is 5 to ${mostQuota} percent of a core, so that 12 nodes fit this machine`);
  console.log(`Each node has ${options.quota}% of a core in every ${PERIOD_US / 1000} ms. Median (min to max) of ${options.runs} runs of ${options.seconds} s.`);
  const runs = Array.from({ length: options.runs }, () => ({}));
  for (const run of runs) {
    for (const shards of Object.keys(GOALS)) run[shards] = await measureSite(Number(shards), loads, options);
  }
  for (const [i, load] of loads.entries()) {
    console.log(`\n${load.name}\n`);
    print(runs.map((run) => Object.fromEntries(Object.entries(run).map(([shards, results]) => [shards, results[i]]))));
  }
}
