// No false alarm: a cluster that is only busy keeps its leader, and every node stays ready.
import { rmSync, statfsSync } from 'node:fs';
import { Agent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { metric } from '../../e2e/support/log.js';
import { call, inSeconds } from './client.js';
import { addNoisyProvider, listed } from './neighbours.js';

/** @typedef {import('./trial.js').Trial} Trial */

const PROBE_INTERVAL_MS = 100;
const PROBE_DEADLINE_MS = 3000; // the sample proxy's `timeout check`
const RUNS_PER_MERGE = 4;
const MIN_FREE_BYTES = 4 * 2 ** 30;

/** Probes /readyz for the length of the trial, and resolves to the periods in which it failed. @param {Trial} trial @param {object} node */
async function watch(trial, node) {
  const target = { url: node.url, agent: new Agent({ keepAlive: true }) };
  trial.defer(() => target.agent.destroy());
  const began = performance.now();
  const periods = [];
  let period;
  for (let atMs = 0; atMs < 1000 * trial.seconds; atMs = performance.now() - began) {
    const status = await call(target, '/readyz', { deadlineMs: PROBE_DEADLINE_MS });
    if (status === 200) period = undefined;
    else if (!period) periods.push((period = { node: node.id, status, fromMs: atMs }));
    if (period) period.toMs = performance.now() - began;
    const { bavail, bsize } = statfsSync(node.dataDir);
    if (bavail * bsize < MIN_FREE_BYTES) throw new Error(`less than 4 GiB is free after ${inSeconds(atMs)}: point TMPDIR at a larger disk`);
    await sleep(PROBE_INTERVAL_MS);
  }
  return periods;
}

/** Backs up through the leader, a fifth of the way into the trial. @param {Trial} trial @param {object} leader */
async function backUp(trial, leader) {
  await sleep(200 * trial.seconds);
  const began = performance.now();
  const result = await leader.cluster.ctl('backup', 'backup', '--endpoints', leader.url);
  return { ...result, tookMs: performance.now() - began };
}

/**
 * Deletes the reports a third of the way into the trial. It does so on every node, because a node
 * would otherwise copy another's. @param {Trial} trial @param {object[]} nodes
 */
async function deleteReports(trial, nodes) {
  await sleep((1000 * trial.seconds) / 3);
  for (const node of nodes) rmSync(`${node.dataDir}/reports/reports.db`);
}

/** @param {Trial} trial */
async function saturate(trial) {
  const cluster = await trial.start();
  const noisy = await addNoisyProvider(cluster.nodes);
  const load = trial.load(cluster.nodes, 50);
  await trial.runHealthy(load);
  const leader = await cluster.leader();
  const loads = [
    await trial.neighbour('singles', { ...noisy, connections: 64 }),
    await trial.neighbour('batches', { ...noisy, connections: 8, size: 1024 }),
  ];
  const backingUp = backUp(trial, leader);
  const watching = Promise.all(cluster.nodes.map((node) => watch(trial, node)));
  const [watched] = await Promise.all([watching, trial.runSick(load), deleteReports(trial, cluster.nodes)]);
  const rebuilders = cluster.nodes.filter((node) => /rebuilding the report database[^]*on more threads/.test(node.log()));
  const [singles, batches] = await Promise.all(loads.map((stop) => stop()));
  const backup = await backingUp;
  const checkpoints = Math.min(...(await Promise.all(cluster.nodes.map((node) => metric(node, 'florin_checkpoints_total')))));

  await trial.checkLeaderChanges(0);
  const periods = watched.flat().sort((a, b) => a.fromMs - b.fromMs);
  trial.check(periods.length === 0, `periods in which /readyz failed: ${periods.length}`, 'none');
  for (const { node, status, fromMs, toMs } of periods) {
    trial.note(`node ${node}: ${status} from ${inSeconds(fromMs)} to ${inSeconds(toMs)}`);
  }
  const roles = rebuilders.map((node) => (node === leader ? 'the leader' : 'a follower')).join(', ');
  trial.check(rebuilders.length > 0, `rebuilds on threads: ${roles || 'none'}`, 'at least one');
  trial.check(backup.code === 0, `the backup exits with ${backup.code} after ${inSeconds(backup.tookMs)}`, '0');
  if (backup.code !== 0) trial.note(backup.stderr.trim().split('\n').at(-1));
  trial.check(checkpoints >= RUNS_PER_MERGE, `checkpoints on each node: ${checkpoints}`, `at least ${RUNS_PER_MERGE}, for a compaction`);
  trial.note(`the load's single bets: ${listed(singles)}; its batches of 1,024: ${listed(batches)}`);
}

/** @type {import('./trial.js').Case} */
export const SATURATION = { name: 'saturation', title: 'saturation, with a backup, compactions and a rebuild of the reports', seconds: 60, run: saturate };
