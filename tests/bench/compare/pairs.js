// Runs bench_http and bench_ledger against two builds in alternating order, and prints the ratios
// within pairs.
//
//   node tests/bench/compare/pairs.js BASE_BUILD PAIRS SECONDS PLAYERS LEDGER_PAIRS ENTRIES
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { median } from '../reports/support.js';
import { results, rounded } from './results.js';

const LOADS = process.env.LOAD || 'bets, 1 connection|bets, 64|bets, 256|batches of 1,024, JSON';
const MEASURES = { per_second: 'bets/s', cpu_us: 'CPU µs/bet', p50_us: 'median µs' };
const LEDGER_PLAYERS = '100000';

const [base, httpPairs, seconds, players, ledgerPairs, entries] = process.argv.slice(2);
const builds = { base, current: BUILD };

async function emptyLedger(build) {
  const loads = await results(build, 'bench_http', [join(build, 'florind'), seconds, players, LOADS], 'http.json');
  assert.deepEqual(loads.filter((load) => load.failed > 0), []);
  return Object.fromEntries(loads.flatMap((load) =>
    Object.entries(MEASURES).map(([field, unit]) => [`${load.load}: ${unit}`, load[field]])));
}

const growingLedger = (build) => results(build, 'bench_ledger', [build, LEDGER_PLAYERS, entries], 'ledger.json');

async function compare(measure, count) {
  const pairs = [];
  for (let i = 0; i < count; i++) {
    const pair = {};
    for (const side of i % 2 ? ['current', 'base'] : ['base', 'current']) {
      pair[side] = await measure(builds[side]);
    }
    pairs.push(pair);
  }
  const rows = {};
  for (const name of Object.keys(pairs[0].base)) {
    const ratios = pairs.map((pair) => +(pair.current[name] / pair.base[name]).toFixed(2));
    rows[name] = {
      base: rounded(median(pairs.map((pair) => pair.base[name]))),
      current: rounded(median(pairs.map((pair) => pair.current[name]))),
      ...(ratios.every(Number.isFinite) &&
        { 'median ratio': median(ratios), min: Math.min(...ratios), max: Math.max(...ratios) }),
    };
  }
  console.table(rows);
}

for (const [measure, count] of [[emptyLedger, httpPairs], [growingLedger, ledgerPairs]]) {
  if (Number(count) > 0) {
    await compare(measure, Number(count));
  }
}
