// A node's CPU and peak memory for a CSV report, and for ten times its rows: node download.js ROWS
//
// A balance has a row on every day. `players` is read in the report's order; `liability` by segment
// is not, so all of its rows must be sorted.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { getReport } from '../../e2e/reports/support.js';
import { DAY_S, fakeClock } from '../../e2e/support/clock.js';
import { createCluster } from '../../e2e/support/cluster.js';
import { cpuMsBetween, threadsOf } from '../support/threads.js';
import { median, show, spread } from './support.js';

const PLAYERS = 2000;
const DAYS = Math.ceil(Number(process.argv[2]) / PLAYERS);
const RUNS = 3;

const daysAgo = (days) => new Date(Date.now() - days * DAY_S * 1000).toISOString().slice(0, 10);

/** Each size gets a new process, for the peak of its first download. Returns the mean CPU time. */
async function measure(cluster, name, days, repeats) {
  const [node] = cluster.nodes;
  await node.stop();
  await node.start().ready();
  await getReport(node, 'ggr');
  const query = `format=csv&group_by=day,segment&from=${daysAgo(days)}&to=${daysAgo(1)}`;
  const headers = { authorization: `Bearer ${cluster.keys.auditor}` };
  const before = threadsOf(node.process.pid);
  let [lines, mib] = [0];
  for (let i = 0; i < repeats; i++) {
    for await (const piece of (await fetch(`${node.url}/v1/reports/${name}?${query}`, { headers })).body) {
      for (let at = piece.indexOf(10); at >= 0; at = piece.indexOf(10, at + 1)) lines++;
    }
    mib ??= readFileSync(`/proc/${node.process.pid}/status`, 'utf8').match(/VmHWM:\s*(\d+)/)[1] / 1024;
  }
  assert.equal(lines, repeats * (PLAYERS * days + 1));
  return { ms: cpuMsBetween(before, threadsOf(node.process.pid)) / repeats, mib };
}

const cluster = await createCluster({ nodes: 1 });
try {
  fakeClock(cluster, -(10 * DAYS + 1) * DAY_S);
  await cluster.start();
  await cluster.seed();
  const row = (_, i) => ({ id: `p${i}`, segment: `s${i}`, currency: 'EUR', balance: '100' });
  await cluster.ok('platform', 'POST', '/v1/imports/players', { players: Array.from({ length: PLAYERS }, row) });
  cluster.nodes[0].env = {}; // the real clock, from the next start

  for (const name of ['players', 'liability']) {
    const [small, large] = [[], []];
    for (let run = 0; run < RUNS; run++) {
      // Equal work, so that other load on the machine affects both alike.
      small.push(await measure(cluster, name, DAYS, 10));
      large.push(await measure(cluster, name, 10 * DAYS, 1));
    }
    const cpu = (runs) => runs.map(({ ms }) => ms);
    for (const [runs, rows] of [[small, PLAYERS * DAYS], [large, 10 * PLAYERS * DAYS]]) {
      show(`${name}, ${rows} rows: CPU`, spread(cpu(runs), 'ms'));
      show(`${name}, ${rows} rows: peak memory`, spread(runs.map(({ mib }) => mib), 'MiB'));
    }
    show(`${name}: CPU for ten times the rows`, `${(median(cpu(large)) / median(cpu(small))).toFixed(1)} times`);
  }
} finally {
  await cluster.stop();
}
