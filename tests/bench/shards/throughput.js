// The throughput of 1, 2 and 4 shards: node throughput.js ONLY QUOTA_PERCENT SECONDS RUNS
//
// Each of a shard's three nodes has the same CPU quota, and stands for a machine of its own. The
// deployments take turns at a closed loop. Requests go to all nodes and name random players, so
// clients know nothing about placement.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';

import { getReport } from '../../e2e/reports/support.js';
import { startShards } from '../../e2e/support/shards.js';
import { cpuSeconds, importPlayers } from '../reports/support.js';
import { printTable, range, sendLoad } from '../support/launch.js';
import { PERIOD_US, Quota } from './quota.js';

const ONLY = process.argv[2];
const [QUOTA, SECONDS, RUNS] = process.argv.slice(3).map(Number);
const PLAYERS = 4000;
const CONFIG = {
  http_threads: 480, // with the default, 21 nodes exceed a common limit of 32,768 threads
  queue_target: '250ms', // the default is about one pause of a throttled node
};
const GOALS = { 1: 1, 2: 1.7, 4: 3 }; // by number of shards
const LOADS = [
  { name: 'single bets', connectionsPerNode: 96, batch: 0 },
  { name: 'batches of 1,000', connectionsPerNode: 3, batch: 1000 },
].filter(({ name }) => name.includes(ONLY));

assert.ok(LOADS.length > 0, 'ONLY is single or batches');
assert.ok(SECONDS > 0 && RUNS > 0, 'TIME and RUNS are positive numbers');
const mostQuota = Math.floor((80 * availableParallelism()) / 12);
assert.ok(QUOTA >= 5 && QUOTA <= mostQuota, `QUOTA is 5 to ${mostQuota} percent of a core, so that 12 nodes fit this machine`);

/** @type {(values: number[]) => number} */
const sum = (values) => values.reduce((total, value) => total + value, 0);

/** Fills every node's placement cache. @param {object} site */
async function warmUp({ home, nodes }) {
  for (const node of nodes) {
    const transactions = Array.from({ length: PLAYERS }, (_, i) =>
      ({ type: 'bet', id: randomUUID(), player: `p${i}`, currency: 'EUR', amount: '1' }));
    assert.equal((await node.request('provider', 'POST', '/v1/batches', { transactions })).status, 200);
  }
  const ports = nodes.map(({ port }) => port);
  await sendLoad(ports, home.keys.provider, { players: PLAYERS, connections: LOADS[0].connectionsPerNode * nodes.length, seconds: 1 });
}

/** @param {object} site @param {typeof LOADS[0]} load */
async function measure({ home, nodes, quotas }, { connectionsPerNode, batch }) {
  const load = { players: PLAYERS, connections: connectionsPerNode * nodes.length, batch, seconds: SECONDS };
  const before = nodes.map((node) => cpuSeconds(node));
  for (const quota of quotas) quota.limit(QUOTA);
  const { entries, seconds, failed } = await sendLoad(nodes.map(({ port }) => port), home.keys.provider, load);
  const used = nodes.map((node, i) => cpuSeconds(node) - before[i]);
  for (const quota of quotas) quota.limit(null);
  for (const node of nodes) await getReport(node, 'ggr'); // leaves no indexing for another's turn
  return {
    rate: entries / seconds,
    cpuUs: (1e6 * sum(used)) / entries,
    busyPercent: (100 * sum(used)) / nodes.length / seconds / (QUOTA / 100),
    failed,
  };
}

/** @param {Record<string, Record<string, number>>[]} runs By number of shards. */
function print(runs) {
  const head = ['Shards', 'Entries/s', 'Times one shard', 'Goal', 'CPU over all nodes (µs each)', 'Quota used (%)', 'Failed requests'];
  printTable(head, Object.entries(GOALS).map(([shards, goal]) => {
    const values = (name) => runs.map((run) => run[shards][name]);
    const ratios = runs.map((run) => run[shards].rate / run[1].rate);
    return [shards, range(values('rate')), range(ratios, 2), goal, range(values('cpuUs')), range(values('busyPercent')), sum(values('failed'))];
  }));
}

const sites = {};

async function cleanUp() {
  const all = Object.values(sites);
  await Promise.all(all.flatMap(({ nodes }) => nodes.map((node) => node.kill())));
  for (const { quotas } of all) quotas.splice(0).forEach((quota) => quota.remove());
  await Promise.all(all.map((site) => site.stop()));
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => cleanUp().finally(() => process.exit(1)));
try {
  for (const shards of Object.keys(GOALS)) {
    const site = await startShards(Number(shards), { config: CONFIG });
    sites[shards] = Object.assign(site, { quotas: [] });
    for (const node of site.nodes) site.quotas.push(new Quota(node.process.pid));
    await importPlayers(site.home, PLAYERS);
    await warmUp(site);
  }
  console.log(`Each node has ${QUOTA}% of a core in every ${PERIOD_US / 1000} ms. Median (min to max) of ${RUNS} runs of ${SECONDS} s.`);
  for (const load of LOADS) {
    const runs = Array.from({ length: RUNS }, () => ({}));
    for (const run of runs) {
      for (const shards in sites) run[shards] = await measure(sites[shards], load);
    }
    console.log(`\n${load.name}, ${load.connectionsPerNode} connections to each node\n`);
    print(runs);
  }
} finally {
  await cleanUp();
}
