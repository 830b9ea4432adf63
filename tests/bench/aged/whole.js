// The jobs that read the whole ledger: `verify FILE`, and a rebuild of the reports beside bets. Each
// runs in memory, and on slow volumes with a tenth of the store cached.
// Run it as root, in a mount namespace of its own.
//
// usage: whole.js FOLDER ENTRIES RUNS    FOLDER keeps the ledger.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { Agent } from 'node:http';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { allRows } from '../../e2e/reports/support.js';
import { BUILD } from '../../e2e/support/cluster.js';
import { cpuSeconds, median, timed } from '../reports/support.js';
import { openLoop } from '../stress/client.js';
import { printTable, range } from '../support/launch.js';
import { CLOUD, LOCAL, MEMORY, onDisk } from './disk.js';
import { PLAYERS, openLedger } from './ledger.js';

/** @typedef {import('./disk.js').Disk} Disk */
/** @typedef {{ entries: number, seconds: number, cpuS: number, waits: number, peakMiB: number, p99Ms?: number }} Run */
/** @typedef {(disk: Disk) => Promise<Run>} Job */

const SLOW_REBUILD_ENTRIES = 512_000; // one thread would need many minutes for all
// The bets have a currency of their own, so that each rebuild must give the same reports in the other.
const BETS = { rate: 230, currency: 'USD', players: Array.from({ length: 1000 }, (_, i) => `p${(i * PLAYERS) / 1000}`) };
const SIZES = { 'a billion entries': 1e9 };
const POLL_MS = 25;

const folder = resolve(process.argv[2]);
const [entries, runs] = process.argv.slice(3, 5).map(Number);
if (!(entries >= SLOW_REBUILD_ENTRIES && runs > 0) || process.getuid() !== 0) {
  console.error(`bench-aged needs root, a number for RUNS, and at least ${SLOW_REBUILD_ENTRIES} WHOLE_ENTRIES`);
  process.exit(2);
}
const ledger = await openLedger(folder, entries);
const { cluster, node } = ledger;
const backup = join(folder, 'backup');
const store = join(node.dataDir, 'state/data.mdb');

/** The fields of /proc/PID/stat, by their numbers in proc(5). @type {(pid: number | string) => number[]} */
const statOf = (pid) => [0, 0, 0, ...readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').map(Number)];

/** Samples a process's memory without its mapped files. @returns {() => number} ends that, and gives the peak in MiB */
function watchMemory(/** @type {number} */ pid) {
  let peakKiB = 0;
  const timer = setInterval(() => {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    peakKiB = Math.max(peakKiB, Number(/RssAnon:\s*(\d+)/.exec(status)?.[1] ?? 0));
  }, POLL_MS);
  return () => {
    clearInterval(timer);
    return peakKiB / 1024;
  };
}

/** @type {Job} */
const verify = (disk) => onDisk(backup, disk, async () => {
  const before = statOf('self');
  const child = spawn(join(BUILD, 'florinctl'), ['verify', backup], { stdio: ['ignore', 'ignore', 'inherit'] });
  const endWatch = watchMemory(child.pid);
  const [ms, [code]] = await timed(() => once(child, 'exit'));
  const peakMiB = endWatch();
  const used = statOf('self').map((count, i) => count - before[i]); // a parent inherits these counts
  assert.equal(code, 0);
  return { entries: ledger.entries, seconds: ms / 1000, cpuS: (used[16] + used[17]) / 100, waits: used[13], peakMiB };
});

/** Starts the node without a report database, and waits until it is ready. */
async function beginRebuild() {
  rmSync(join(node.dataDir, 'reports'), { recursive: true, force: true });
  await node.start().ready();
}

/** @type {object[][] | undefined} */
let firstReports;

async function assertSameReports() {
  const groups = { ggr: 'game,currency', liability: 'currency', 'trial-balance': 'name,currency', players: 'currency' };
  const reports = [];
  for (const [name, keys] of Object.entries(groups)) {
    const rows = await allRows(node, name, { group_by: keys, limit: 10_000 });
    reports.push(rows.filter(({ currency }) => currency !== BETS.currency));
  }
  firstReports ??= reports;
  assert.deepEqual(reports, firstReports);
}

async function fundBets() {
  const { currency, players } = BETS;
  await cluster.ctlOk('currency', 'add', currency, 2, '--if-missing');
  for (const player of players) {
    await cluster.ok('platform', 'POST', '/v1/deposits', { id: `whole-${player}`, player, currency, amount: '1000000', gateway: 'bank' });
  }
}

/** @returns {() => Promise<number>} ends the bets, and gives their p99 in milliseconds */
function startBets() {
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  const end = new AbortController();
  const betting = openLoop({ ...BETS, targets: [{ url: node.url, agent }], key: cluster.keys.provider }, Infinity, end.signal);
  return async () => {
    end.abort();
    const { share, statuses, p99Ms } = await betting;
    agent.destroy();
    if (share < 1) console.log(`${node.binary} did not serve every bet: ${statuses}`);
    return p99Ms;
  };
}

/** @type {(disk: Disk, goal: number) => Promise<Run>} */
const rebuildUpTo = (disk, goal) => onDisk(store, disk, async () => {
  const began = performance.now();
  await beginRebuild();
  const endWatch = watchMemory(node.process.pid);
  const endBets = startBets();
  let indexed;
  while ((indexed = await ledger.metric('reports_seq')) < goal) await sleep(4 * POLL_MS);
  const seconds = (performance.now() - began) / 1000;
  const run = { entries: indexed, seconds, cpuS: cpuSeconds(node), waits: statOf(node.process.pid)[12], peakMiB: endWatch() };
  run.p99Ms = await endBets();
  if (disk === MEMORY) await assertSameReports();
  await node.stop();
  return run;
});

/** @type {Job} */
const rebuild = (disk) => rebuildUpTo(disk, disk === MEMORY ? ledger.entries : SLOW_REBUILD_ENTRIES);

const [rows, hours] = [[], []];

/** @param {string} name @param {Job} job */
async function measure(name, job) {
  for (const disk of [MEMORY, LOCAL, CLOUD]) {
    console.error(`${name}, ${disk.name}`);
    const samples = [];
    for (let i = 0; i < runs; i++) samples.push(await job(disk));
    const rates = samples.map((run) => run.entries / run.seconds);
    const typical = (/** @type {(run: Run) => number} */ of) => median(samples.map(of));
    rows.push([
      `${name}, ${disk.name}`,
      runs > 1 ? range(rates) : Math.round(rates[0]).toLocaleString('en-US'),
      typical((run) => (1e6 * run.cpuS) / run.entries).toFixed(1),
      typical((run) => run.waits / run.entries).toFixed(3),
      Math.max(...samples.map((run) => run.peakMiB)).toFixed(0),
      samples[0].p99Ms === undefined ? '' : range(samples.map((run) => run.p99Ms), 1),
    ]);
    hours.push([`${name}, ${disk.name}`, ...Object.values(SIZES).map((size) => (size / median(rates) / 3600).toFixed(1))]);
  }
}

await node.start().ready();
await fundBets();
rmSync(backup, { force: true });
await cluster.ctlOk('backup', backup);
await node.stop();
await measure('verify', verify);
rmSync(backup);
await measure(`rebuild beside ${BETS.rate} bets/s`, rebuild);
await cluster.stop();

console.log(`${ledger.entries} entries in ${(ledger.storeBytes / 1e9).toFixed(2)} GB\n`);
printTable(['job', 'entries/s', 'CPU for an entry (µs)', 'disk waits for an entry', 'peak memory (MiB)', 'p99 of the bets (ms)'], rows);
console.log();
printTable(['hours, calculated', ...Object.keys(SIZES)], hours);
