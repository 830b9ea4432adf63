// An old ledger beside a young one with the same players, each on one node. Every start is from a
// cold disk, and both nodes get a tenth of the old store as page cache, or CACHE_GB.
//
// usage: aged.js FOLDER ENTRIES RUNS SECONDS [PART,...]    FOLDER keeps the old ledger.
import { rmSync, statfsSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { waitFor } from '../../e2e/support/util.js';
import { median, timed } from '../reports/support.js';
import { evict, limitCache } from './cache.js';
import { BATCHES, DAY_MS, SINGLE, must, openLedger } from './ledger.js';
import { site } from './site.js';
import { usageOf } from './usage.js';

const WARM_SECONDS = 3;
const CACHE_BYTES_MIN = 512 << 20;
const folder = resolve(process.argv[2]);
const [entries, runs, seconds] = process.argv.slice(3, 6).map(Number);

const remove = (path) => rmSync(path, { recursive: true, force: true });
const secondsOf = async (work) => (await timed(work))[0] / 1000;

/** Starts the node cold, runs `work` with the seconds until it was ready, and stops it. */
async function serve(ledger, work) {
  await evict(ledger.node.dataDir);
  const release = limitCache(ledger.node.start().process.pid, cacheBytes);
  try {
    await work(await secondsOf(() => ledger.node.ready()));
  } finally {
    await ledger.node.stop();
    release();
  }
}

const filterLoaded = (ledger) => waitFor('the filter', () => ledger.metric('id_filter_bytes'), DAY_MS);

function reportAnswered({ node }) {
  const today = new Date().toISOString().slice(0, 10);
  const answers = async () => (await node.request('operator', 'GET', `/v1/reports/ggr?from=${today}`)).status === 200;
  return waitFor('a report', answers, DAY_MS);
}

function bets(ledger, note) {
  return serve(ledger, async (ready) => {
    note('start until ready (s)', ready);
    note('start until the filter is loaded (s)', ready + (await secondsOf(() => filterLoaded(ledger))));
    note('filter (MiB)', (await ledger.metric('id_filter_bytes')) / 2 ** 20);
    await ledger.send(SINGLE, WARM_SECONDS);
    for (const [name, load] of [['single bets', SINGLE], ['batches', BATCHES]]) {
      const before = usageOf(ledger.node.process.pid);
      const sent = await ledger.send(load, seconds);
      const after = usageOf(ledger.node.process.pid);
      note(`${name} (entries/s)`, sent.entries / sent.seconds);
      note(`${name}, p99 (ms)`, sent.p99Ms);
      for (const measure of Object.keys(after)) note(`${name}, ${measure}`, (after[measure] - before[measure]) / sent.entries);
    }
    await ledger.indexed();
  });
}

function lag(ledger, note) {
  return serve(ledger, async () => {
    await filterLoaded(ledger);
    await ledger.send(BATCHES, 3 * seconds);
    note('reports behind after saturation (entries)', await ledger.reportsLag());
    note('until they have caught up (s)', await secondsOf(() => ledger.indexed()));
  });
}

async function failover(ledger, note) {
  const { cluster, node } = ledger;
  await serve(ledger, async () => {
    await ledger.send(SINGLE, WARM_SECONDS);
    await node.kill();
  });
  await evict(node.dataDir);
  const recovery = await secondsOf(() => cluster.ctlOk('recover', '--config', node.writeConfig(), '--yes', '--verify-later'));
  await serve(ledger, async (ready) => {
    const serving = await secondsOf(() => cluster.open().then(() => ledger.send(SINGLE, seconds, 1)).then(() => reportAnswered(ledger)));
    note('failover until a bet and a report (s)', recovery + ready + serving);
  });
  // A verification would run beside the next measurement.
  for (const name of ['before-recovery', 'unverified']) remove(join(node.dataDir, name));
}

async function restoreWith(ledger, backup, flags, note) {
  const { cluster, node } = ledger;
  const plan = join(ledger.folder, 'scratch/plan');
  const original = node.dataDir;
  node.dataDir = join(ledger.folder, 'scratch/node');
  await evict(backup);
  const planning = await secondsOf(() => cluster.ctlOk('restore-plan', backup, '--out', plan, ...flags));
  await evict(backup);
  const restoring = await secondsOf(() => cluster.ctlOk('restore', backup, '--plan', plan, '--config', node.writeConfig(), ...flags));
  note(['restore-plan and restore', ...flags, '(s)'].join(' '), planning + restoring);
  await serve(ledger, async (ready) => {
    const reporting = ready + (await secondsOf(() => reportAnswered(ledger)));
    note('restored: start until a report (s)', reporting);
    note('restored: start until the filter is built (s)', reporting + (await secondsOf(() => filterLoaded(ledger))));
  });
  [node.dataDir, plan].forEach(remove);
  node.dataDir = original;
}

async function restore(ledger, note) {
  const scratch = join(ledger.folder, 'scratch');
  const [backup, copy] = ['backup', 'copy'].map((name) => join(scratch, name));
  remove(scratch);
  const { bavail, bsize } = statfsSync(ledger.folder);
  if (bavail * bsize < 2.2 * ledger.storeBytes) {
    console.error('skipping the restore: the disk has no room for two more copies of the store');
    return;
  }
  await must('mkdir', scratch);
  await serve(ledger, async () => note('backup (s)', await secondsOf(() => ledger.cluster.ctlOk('backup', backup))));
  await evict(backup);
  note('plain copy of the backup (s)', await secondsOf(() => must('cp', '--reflink=never', backup, copy).then(() => must('sync', copy))));
  remove(copy);
  await restoreWith(ledger, backup, ['--verify-later'], note);
  await restoreWith(ledger, backup, [], note);
  remove(scratch);
}

function print(rows) {
  const number = (n) => (n < 100 ? n.toFixed(1) : Math.round(n).toLocaleString('en'));
  const cell = (values) => {
    if (values.length < 2) return values.map(number).join();
    return `${number(median(values))} (${number(Math.min(...values))} to ${number(Math.max(...values))})`;
  };
  for (const [name, sides] of rows) console.log(name.padEnd(48), ...sides.map((values) => cell(values).padStart(30)));
}

const parts = { bets, lag, failover, site, restore };
const chosen = process.argv[6]?.split(',') ?? Object.keys(parts);
if (!chosen.every((name) => parts[name]) || !(entries > 0 && runs > 0 && seconds > 0) || process.getuid() !== 0) {
  console.error(`bench-aged needs root, numbers for ENTRIES, RUNS and TIME, and ONLY from ${Object.keys(parts)}`);
  process.exit(2);
}
const old = await openLedger(folder, entries);
const cacheBytes = process.env.CACHE_GB * 1e9 || Math.max(old.storeBytes / 10, CACHE_BYTES_MIN);
const youngFolder = join(folder, 'young');

console.log(`${old.entries} entries in ${(old.storeBytes / 1e9).toFixed(1)} GB, ${(cacheBytes / 1e9).toFixed(1)} GB of page cache`);
console.log(''.padEnd(48), 'young'.padStart(30), 'old'.padStart(30));
for (const part of chosen) {
  const rows = new Map();
  for (let run = 0; run < (part === 'bets' ? runs : 1); run++) {
    remove(youngFolder);
    const young = await openLedger(youngFolder, 0);
    for (const [side, ledger] of [young, old].entries()) {
      await parts[part](ledger, (name, value) => {
        if (!rows.has(name)) rows.set(name, [[], []]);
        rows.get(name)[side].push(value);
      });
    }
    await young.cluster.stop();
  }
  print(rows);
}
remove(youngFolder);
await old.cluster.stop();
