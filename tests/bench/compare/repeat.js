// Repeats a benchmark, each time on a new cluster, and prints each figure's median, min and max.
//
//   node tests/bench/compare/repeat.js http RUNS SECONDS PLAYERS FILTER [tls] [five]
//   node tests/bench/compare/repeat.js ledger RUNS PLAYERS ENTRIES
//
// The loads of bench_http run forwards and backwards in turn. A ratio compares a load with the first one of the same run.
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { median } from '../reports/support.js';
import { results, rounded } from './results.js';

const [kind, runs, ...args] = process.argv.slice(2);

/** @type {(run: number) => Promise<Record<string, number>>} */
async function http(run) {
  const back = run % 2 === 1;
  const loads = await results(BUILD, 'bench_http', [join(BUILD, 'florind'), ...args, ...(back ? ['back'] : [])],
    args.includes('five') ? 'http-five.json' : 'http.json');
  assert.deepEqual(loads.filter((load) => load.failed > 0), []);
  assert.ok(loads.every((load) => load.offered_per_s === 0), 'only closed loops can be repeated: narrow LOAD');
  const [first] = back ? loads.reverse() : loads;
  return Object.fromEntries(loads.flatMap((load) => Object.entries({
    'per second': load.per_second,
    'per second until reports caught up': load.indexed_per_second,
    'median ms': load.p50_us / 1000,
    'p99 ms': load.p99_us / 1000,
    'CPU µs, nodes': load.cpu_us,
    'CPU µs, load generator': load.client_us,
    ...(load !== first && { 'rate ÷ first load': load.per_second / first.per_second }),
  }).map(([name, figure]) => [`${load.load}: ${name}`, figure])));
}

const ledger = () => results(BUILD, 'bench_ledger', [BUILD, ...args], 'ledger.json');

assert.ok(Number(runs) >= 1, 'RUNS must be a number, at least 1');
const measured = [];
for (let run = 0; run < Number(runs); run++) {
  measured.push(await { http, ledger }[kind](run));
}
console.table(Object.fromEntries(Object.keys(measured[0]).map((name) => {
  const figures = measured.map((run) => rounded(run[name]));
  return [name, { median: median(figures), min: Math.min(...figures), max: Math.max(...figures) }];
})));
