// The jobs that read the whole ledger, against an earlier release: `verify FILE`, and a rebuild of
// the reports. Each runs in memory, and on slow volumes with a tenth of the store cached.
// Run it as root, in a mount namespace of its own.
//
// usage: whole.js FOLDER ENTRIES RUNS EARLIER_BUILD    FOLDER keeps the ledger.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { allRows } from '../../e2e/reports/support.js';
import { BUILD } from '../../e2e/support/cluster.js';
import { waitFor } from '../../e2e/support/util.js';
import { cpuSeconds, median, timed } from '../reports/support.js';
import { printTable, range, sendLoad } from '../support/launch.js';
import { DAY_MS, PLAYERS, must, openLedger } from './ledger.js';

/** @typedef {{ name: string, readUs: number }} Disk */
/** @typedef {{ entries: number, seconds: number, cpuS: number, waits: number, peakMiB: number }} Run */
/** @typedef {(build: string, disk: Disk) => Promise<Run>} Job */

const MEMORY = { name: 'in memory', readUs: 0 };
const LOCAL = { name: 'reads of 0.1 ms', readUs: 100 };
const CLOUD = { name: 'reads of 0.6 ms', readUs: 600 };
const SLOW_REBUILD_ENTRIES = 512_000; // one thread would need many minutes for all
const BETS = { players: PLAYERS, connections: 16, seconds: 10, rate: 1000 }; // spans a commit of the reports in both releases
const BETS_FROM_SEQ = 300_000; // by then the threads run, and no longer pause for writes
const SIZES = { 'a year (730 million entries)': 730e6, 'a terabyte (4 billion entries)': 4e9 };
const POLL_MS = 25;

const folder = resolve(process.argv[2]);
const [entries, runs] = process.argv.slice(3, 5).map(Number);
const earlier = resolve(process.argv[5]);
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

/** Runs `work` while `file` lies on that disk. @type {(file: string, disk: Disk, work: () => Promise<Run>) => Promise<Run>} */
async function onDisk(file, disk, work) {
  await must('dd', `if=${file}`, 'of=/dev/null', 'bs=1M'); // the real disk is to add no delay
  if (disk === MEMORY) return work();
  const args = [join(BUILD, 'tests/bench/aged/slow_file'), file, Math.round(statSync(file).size / 10), disk.readUs];
  const server = spawn('setpriv', ['--pdeathsig', 'TERM', ...args.map(String)], { stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = once(server, 'exit');
  await Promise.race([once(server.stdout, 'data'), exit]);
  assert.equal(server.exitCode, null, 'the slow disk needs FUSE');
  try {
    return await work();
  } finally {
    server.kill();
    await exit;
  }
}

/** @type {Job} */
const verify = (build, disk) => onDisk(backup, disk, async () => {
  const before = statOf('self');
  const child = spawn(join(build, 'florinctl'), ['verify', backup], { stdio: ['ignore', 'ignore', 'inherit'] });
  const endWatch = watchMemory(child.pid);
  const [ms, [code]] = await timed(() => once(child, 'exit'));
  const peakMiB = endWatch();
  const used = statOf('self').map((count, i) => count - before[i]); // a parent inherits these counts
  assert.equal(code, 0);
  return { entries: ledger.entries, seconds: ms / 1000, cpuS: (used[16] + used[17]) / 100, waits: used[13], peakMiB };
});

/** Starts the node without a report database, and waits until it is ready. @param {string} build */
async function beginRebuild(build) {
  rmSync(join(node.dataDir, 'reports'), { recursive: true, force: true });
  node.binary = join(build, 'florind');
  await node.start().ready();
}

/** @type {object[][] | undefined} */
let firstReports;

async function assertSameReports() {
  const groups = { ggr: 'game,currency', liability: 'currency', 'trial-balance': 'name,currency', players: 'currency' };
  const reports = [];
  for (const [name, keys] of Object.entries(groups)) reports.push(await allRows(node, name, { group_by: keys, limit: 10_000 }));
  firstReports ??= reports;
  assert.deepEqual(reports, firstReports);
}

/** @type {(build: string, disk: Disk, goal: number) => Promise<Run>} */
const rebuildUpTo = (build, disk, goal) => onDisk(store, disk, async () => {
  const began = performance.now();
  await beginRebuild(build);
  const endWatch = watchMemory(node.process.pid);
  let indexed;
  while ((indexed = await ledger.metric('reports_seq')) < goal) await sleep(4 * POLL_MS);
  const seconds = (performance.now() - began) / 1000;
  const run = { entries: indexed, seconds, cpuS: cpuSeconds(node), waits: statOf(node.process.pid)[12], peakMiB: endWatch() };
  if (disk === MEMORY) await assertSameReports();
  await node.stop();
  return run;
});

/** @type {Job} */
const rebuild = (build, disk) => rebuildUpTo(build, disk, disk === MEMORY ? ledger.entries : SLOW_REBUILD_ENTRIES);

/** @param {string} build @returns {Promise<number>} in milliseconds */
async function p99BesideRebuild(build) {
  await beginRebuild(build);
  await waitFor('the rebuild', async () => (await ledger.metric('reports_seq')) >= BETS_FROM_SEQ, DAY_MS);
  const { p99Ms } = await sendLoad([node.port], cluster.keys.provider, BETS);
  const hasEnded = (await ledger.metric('reports_seq')) >= ledger.entries;
  await node.stop();
  if (hasEnded) console.error('the rebuild ended before the bets did: use more WHOLE_ENTRIES');
  return p99Ms;
}

/** Alternates between the builds. @template T @type {(builds: string[], times: number, work: (build: string) => Promise<T>) => Promise<T[][]>} */
async function alternate(builds, times, work) {
  const results = builds.map(() => []);
  for (let i = 0; i < times; i++) {
    for (const [side, build] of builds.entries()) results[side].push(await work(build));
  }
  return results;
}

const [rows, hours] = [[], []];

/** @param {string} name @param {Job} job */
async function measure(name, job) {
  for (const disk of [MEMORY, LOCAL, CLOUD]) {
    console.error(`${name}, ${disk.name}`);
    const builds = disk === LOCAL ? [BUILD] : [BUILD, earlier];
    const sides = await alternate(builds, disk === MEMORY ? runs : 1, (build) => job(build, disk));
    const rates = sides.map((side) => side.map((run) => run.entries / run.seconds));
    for (const [i, side] of sides.entries()) {
      const typical = (/** @type {(run: Run) => number} */ of) => median(side.map(of));
      rows.push([
        `${name}, ${disk.name}`,
        i === 0 ? 'this' : 'earlier',
        side.length > 1 ? range(rates[i]) : Math.round(rates[i][0]).toLocaleString('en-US'),
        i === 0 && sides.length > 1 ? (median(rates[0]) / median(rates[1])).toFixed(2) : '',
        typical((run) => (1e6 * run.cpuS) / run.entries).toFixed(1),
        typical((run) => run.waits / run.entries).toFixed(3),
        typical((run) => run.peakMiB).toFixed(0),
      ]);
    }
    hours.push([`${name}, ${disk.name}`, ...Object.values(SIZES).map((size) => (size / median(rates[0]) / 3600).toFixed(1))]);
  }
}

await node.start().ready();
rmSync(backup, { force: true });
await cluster.ctlOk('backup', backup);
await node.stop();
await measure('verify', verify);
rmSync(backup);
await measure('rebuild', rebuild);
const p99s = await alternate([BUILD, earlier], runs, p99BesideRebuild);
await cluster.stop();

console.log(`${ledger.entries} entries in ${(ledger.storeBytes / 1e9).toFixed(2)} GB\n`);
printTable(['job', 'release', 'entries/s', 'times as fast', 'CPU for an entry (µs)', 'disk waits for an entry', 'peak memory (MiB)'], rows);
console.log();
printTable(['hours, calculated for this release', ...Object.keys(SIZES)], hours);
console.log(`\np99 of ${BETS.rate} bets a second beside a rebuild (ms): ${range(p99s[0], 1)}; earlier release: ${range(p99s[1], 1)}`);
