// The list of payments on a day whose entries are 0.2% payments: the first page, a download of the
// day, and bets beside eight downloads. Each runs in memory, and on a slow volume.
// Run it as root, in a mount namespace of its own.
//
// usage: payments.js FOLDER ENTRIES RUNS SECONDS    FOLDER keeps the ledger.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { join, resolve } from 'node:path';

import { pathOf } from '../../e2e/payments/support.js';
import { waitFor } from '../../e2e/support/util.js';
import { cpuSeconds, median, timed } from '../reports/support.js';
import { openLoop } from '../stress/client.js';
import { printTable } from '../support/launch.js';
import { CLOUD, MEMORY, onDisk } from './disk.js';
import { BATCHES, DAY_MS, PLAYERS, openLedger } from './ledger.js';

/** @typedef {{ from: string, to: string }} Period */
/** @typedef {{ entries: number, payments: number, times: string[] }} Day `times` cut it into a part for each download. */
/** @typedef {(name: string, value: number) => void} Note */

const ENTRIES_PER_PAYMENT = 500;
const DOWNLOADS = 8;
const BETS = { rate: 230, players: Array.from({ length: 1000 }, (_, i) => `p${(i * PLAYERS) / 1000}`) };

const folder = resolve(process.argv[2]);
const [entries, runs, seconds] = process.argv.slice(3, 6).map(Number);
if (!(entries > 0 && runs > 0 && seconds > 0) || process.getuid() !== 0) {
  console.error('bench-aged needs root, and numbers for WHOLE_ENTRIES, RUNS and TIME');
  process.exit(2);
}
const ledger = await openLedger(folder, 0);
const { cluster, node } = ledger;

/** @returns {Promise<Day>} */
async function playDay() {
  const first = await ledger.metric('applied_seq');
  const day = { entries: 0, payments: 0, times: [new Date().toISOString()] };
  while (day.entries < entries) {
    await ledger.send(BATCHES, DAY_MS / 1000, BATCHES.connections);
    day.entries = (await ledger.metric('applied_seq')) - first;
    const due = Math.floor(day.entries / ENTRIES_PER_PAYMENT) - day.payments;
    await Promise.all(Array.from({ length: due }, () => cluster.ok('platform', 'POST', '/v1/deposits',
      { id: `${first}-${++day.payments}`, player: `p${day.payments % PLAYERS}`, currency: 'EUR', amount: '20', gateway: 'bank' })));
    while (day.times.length <= DOWNLOADS && day.entries >= (entries * day.times.length) / DOWNLOADS) day.times.push(new Date().toISOString());
  }
  await ledger.indexed();
  return day;
}

/** The day is kept with the ledger, so the bets of earlier runs lie outside it. @returns {Promise<Day>} */
async function openDay() {
  const file = join(folder, `day-${entries}.json`);
  if (!existsSync(file)) {
    await node.start().ready();
    writeFileSync(file, JSON.stringify(await playDay()));
    await node.stop();
  }
  return JSON.parse(readFileSync(file, 'utf8'));
}

const day = await openDay();
const whole = { from: day.times[0], to: day.times[DOWNLOADS] };

/** Never retried, so that a refusal ends the benchmark. @param {Period & {after?: string, limit?: number}} query */
async function readPage(query) {
  const { status, text, body } = await node.request('operator', 'GET', pathOf(query));
  assert.equal(status, 200, text);
  return body;
}

/** Reads the period again and again. @param {Period} period @param {AbortSignal} signal */
async function keepDownloading(period, signal) {
  for (let after; !signal.aborted;) after = (await readPage({ ...period, after, limit: 1000 })).next ?? undefined;
}

/** @param {Note} note */
async function measureAlone(note) {
  note('first page (ms)', (await timed(() => readPage(whole)))[0]);
  const cpuBefore = cpuSeconds(node);
  const [ms, csv] = await timed(() => cluster.ctlOk('payments', '--from', whole.from, '--to', whole.to, '--format', 'csv'));
  assert.equal(csv.trim().split('\n').length, 1 + day.payments);
  note('download of the day (s)', ms / 1000);
  note('CPU of the node for it (s)', cpuSeconds(node) - cpuBefore);
}

/** @param {string} name @param {Note} note */
async function measureBets(name, note) {
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  const { p99Ms } = await openLoop({ ...BETS, targets: [{ url: node.url, agent }], key: cluster.keys.provider }, seconds);
  agent.destroy();
  note(`${BETS.rate} bets/s ${name}, p99 (ms)`, p99Ms);
}

/** Each download has its own part of the day, so none finds its entries cached by another. @param {Note} note */
async function measureBeside(note) {
  const end = new AbortController();
  const downloads = day.times.slice(1).map((to, i) => keepDownloading({ from: day.times[i], to }, end.signal));
  const measure = async () => {
    await measureBets(`beside ${DOWNLOADS} downloads`, note);
    note(`first page beside ${DOWNLOADS} downloads (ms)`, (await timed(() => readPage(whole)))[0]);
  };
  await Promise.all([measure().finally(() => end.abort()), ...downloads]);
}

/** @type {Map<string, number[][]>} By measure, and then by disk. */
const rows = new Map();
const disks = [MEMORY, CLOUD];
for (const [column, disk] of disks.entries()) {
  /** @type {Note} */
  const note = (name, value) => {
    if (!rows.has(name)) rows.set(name, disks.map(() => []));
    rows.get(name)[column].push(value);
  };
  for (let run = 0; run < runs; run++) {
    console.error(`payments, ${disk.name}`);
    await onDisk(join(node.dataDir, 'state/data.mdb'), disk, async () => {
      await node.start().ready();
      await waitFor('the filter', () => ledger.metric('id_filter_bytes'), DAY_MS);
      await measureAlone(note);
      await measureBets('alone', note);
      await measureBeside(note);
      await ledger.indexed();
      await node.stop();
    });
  }
}
await cluster.stop();

/** @type {(values: number[]) => string} */
const cell = (values) => median(values).toFixed(1) +
  (values.length > 1 ? ` (${Math.min(...values).toFixed(1)} to ${Math.max(...values).toFixed(1)})` : '');
console.log(`a day of ${day.entries} entries, with ${day.payments} payments\n`);
printTable(['measure', ...disks.map(({ name }) => name)], [...rows].map(([name, columns]) => [name, ...columns.map(cell)]));
