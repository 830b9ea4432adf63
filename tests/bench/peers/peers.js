// Florin beside PostgreSQL and etcd: node peers.js ONLY SECONDS RUNS
//
// Within a profile all three are running, and take turns at each load. Prints a table for each
// profile, and writes tests/bench/results/peers.json. peers.svg beside it is the manual's chart.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';

import { median } from '../reports/support.js';
import { measureDelays } from '../support/distant.js';
import { printTable, range } from '../support/launch.js';
import { drawChart } from './chart.js';
import { SYSTEMS, WALLETS } from './systems.js';

const ONLY = process.argv[2];
const [SECONDS, RUNS] = process.argv.slice(3).map(Number);
const PROFILES = [
  {
    name: 'local',
    caption: 'no added delay',
    delays: {},
    loads: [
      { name: '1 connection', connections: 1, anyNode: true },
      { name: '64 connections', connections: 64, anyNode: true },
    ],
  },
  {
    name: 'distant',
    caption: '2 ms added to each sync and round trip',
    delays: { syncUs: 2000, roundTripUs: 2000 },
    loads: [
      { name: '1,000 a second', connections: 64, rate: 1000 },
      { name: '1,000 a second, to any node', connections: 64, rate: 1000, anyNode: true, systems: ['Florin'] },
      { name: '64 connections', connections: 64 },
      { name: '256 connections', connections: 256 },
    ],
  },
].filter(({ name }) => name.includes(ONLY));

assert.ok(PROFILES.length > 0, 'ONLY is local or distant');
assert.ok(SECONDS > 0 && RUNS > 0, 'SECONDS and RUNS are positive numbers');

/** @typedef {{ load: object, system: string, runs: import('../support/launch.js').Sent[] }} Row */

/** @type {(row: Row) => number[]} */
const rates = ({ runs }) => runs.map(({ entries, seconds }) => entries / seconds);
/** @type {(row: Row, field: string) => number[]} */
const values = ({ runs }, field) => runs.map((run) => run[field]);

/** @type {(profile: typeof PROFILES[0]) => Promise<Row[]>} */
async function measure({ delays, loads }) {
  const cleanUps = [];
  const senders = {};
  const rows = loads.flatMap((load) => (load.systems ?? Object.keys(SYSTEMS)).map((system) => ({ load, system, runs: [] })));
  try {
    for (const [system, start] of Object.entries(SYSTEMS)) {
      senders[system] = await start(delays, (cleanUp) => cleanUps.push(cleanUp));
      await senders[system]({ connections: 8, seconds: 1 }); // warms it up
    }
    for (let i = 0; i < RUNS; i++) {
      for (const { load, system, runs } of rows) runs.push(await senders[system]({ ...load, seconds: SECONDS }));
    }
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
  return rows;
}

/** @param {Row[]} rows */
function print(rows) {
  const head = ['Load', 'System', 'Bets/s', 'Median (ms)', 'p99 (ms)', "Florin's rate ÷ this", 'Failed requests'];
  printTable(head, rows.map((row) => {
    const florin = rates(rows.find(({ load }) => load === row.load));
    const ratio = row.system === 'Florin' || row.load.rate ? '' : range(rates(row).map((rate, i) => florin[i] / rate), 1);
    const failed = values(row, 'failed').reduce((a, b) => a + b);
    return [row.load.name, row.system, range(rates(row)), range(values(row, 'medianMs'), 2), range(values(row, 'p99Ms'), 2), ratio, failed];
  }));
  const best = (system) => Math.max(...rows.filter((row) => row.system === system).map((row) => median(rates(row))));
  for (const system of ['PostgreSQL', 'etcd']) {
    console.log(`Florin's best rate is ${(best('Florin') / best(system)).toFixed(1)} times ${system}'s.`);
  }
}

/** The loads that seek the highest rate. @type {(profile: typeof PROFILES[0], rows: Row[]) => import('./chart.js').Group[]} */
function chartGroups({ caption, loads }, rows) {
  return loads.filter(({ rate, connections }) => !rate && connections > 1).map((load) => ({
    title: `${load.name}, ${caption}`,
    bars: rows.filter((row) => row.load === load)
      .map((row) => ({ system: row.system, rate: median(rates(row)), p99Ms: median(values(row, 'p99Ms')) })),
  }));
}

const results = [];
const groups = [];
console.log(`${WALLETS} wallets. Median (min to max) of ${RUNS} runs of ${SECONDS} s.`);
for (const profile of PROFILES) {
  const { syncUs = 0, roundTripUs = 0 } = profile.delays;
  const { syncMs, roundTripMs } = await measureDelays(profile.delays);
  console.log(`\n${profile.name}: measured ${syncMs.toFixed(2)} ms for a sync, and ${roundTripMs.toFixed(2)} ms for a round trip\n`);
  assert.ok(1000 * syncMs >= syncUs && 1000 * roundTripMs >= roundTripUs, 'the delays have no effect');
  const rows = await measure(profile);
  print(rows);
  groups.push(...chartGroups(profile, rows));
  for (const row of rows) {
    const [medianUs, p99Us] = ['medianMs', 'p99Ms'].map((field) => Math.round(1000 * median(values(row, field))));
    assert.ok(medianUs >= syncUs + roundTripUs, `${row.system} answered without waiting for a sync on another node`);
    results.push({
      profile: profile.name, load: row.load.name, who: row.system.toLowerCase(), connections: row.load.connections,
      per_second: Math.round(median(rates(row))), p50_us: medianUs, p99_us: p99Us,
    });
  }
}
mkdirSync('tests/bench/results', { recursive: true });
writeFileSync('tests/bench/results/peers.json', JSON.stringify(results, null, 1));
writeFileSync('tests/bench/results/peers.svg', drawChart('Bets a second on three nodes', groups));
