// Runs bench_http against two binaries in alternating order, and prints the ratios within pairs.
//
//   node tests/bench/compare/pairs.js BASE_FLORIND PAIRS SECONDS PLAYERS
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { run } from '../../e2e/support/util.js';
import { median } from '../reports/support.js';

const LOADS = 'bets, 1 connection|bets, 64|bets, 256|batches of 1,024, JSON';
const MEASURES = { per_second: 'bets/s', cpu_us: 'CPU µs/bet', p50_us: 'median µs' };

const [base, count, seconds, players] = process.argv.slice(2);
const binaries = { base, current: join(BUILD, 'florind') };

async function measure(binary) {
  const bench = await run(join(BUILD, 'tests/bench/bench_http'), [binary, seconds, players, LOADS]);
  assert.equal(bench.code, 0, bench.stderr);
  const loads = JSON.parse(readFileSync('tests/bench/results/http.json', 'utf8'));
  assert.ok(loads.every((load) => load.failed === 0), bench.stdout);
  return loads;
}

const pairs = [];
for (let i = 0; i < Number(count); i++) {
  const pair = {};
  for (const side of i % 2 ? ['current', 'base'] : ['base', 'current']) {
    pair[side] = await measure(binaries[side]);
  }
  pairs.push(pair);
}

const rows = {};
for (const [i, { load }] of pairs[0].base.entries()) {
  for (const [field, unit] of Object.entries(MEASURES)) {
    const ratios = pairs.map((pair) => +(pair.current[i][field] / pair.base[i][field]).toFixed(2));
    rows[`${load}: ${unit}`] = {
      base: Math.round(median(pairs.map((pair) => pair.base[i][field]))),
      current: Math.round(median(pairs.map((pair) => pair.current[i][field]))),
      'median ratio': median(ratios),
      min: Math.min(...ratios),
      max: Math.max(...ratios),
    };
  }
}
console.table(rows);
