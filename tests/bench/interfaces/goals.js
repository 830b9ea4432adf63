// Judges the goals for the cases' costs, on the large ledger. The verifier's buffers for sorting fill
// up to 8 MiB, so it can miss its goal for memory on a shard of fewer than 200,000 entries.
import { printTable } from '../support/launch.js';
import { nameOf } from './case.js';
import { totalMs } from './sweep.js';
import { figure } from './tables.js';

/** @typedef {import('./tables.js').Result} Result */

const MAX_SLICE_MS = 5;

/** A goal judges each case that has its name in `goal`. `against` names the case that it is compared with. */
export const GOALS = [
  { name: 'events', against: 'ledger', measure: 'CPU time, against the whole ledger', max: 0.05, of: ({ large }, other) => totalMs(large) / totalMs(other.large) },
  ...['client', 'verify'].map((name) => ({ name, measure: "the client's CPU time, against the nodes'", max: 5, of: ({ large }) => large.clientMs / large.nodesMs })),
  { name: 'client', measure: "the client's memory, large against small", max: 1.5, of: ({ small, large }) => large.clientMiB / small.clientMiB },
  // The verifier must hold every account, and the large ledger has ten times the players.
  { name: 'longer', against: 'verify', measure: "the client's memory, against half the entries", max: 1.1, of: ({ large }, other) => large.clientMiB / other.large.clientMiB },
  { name: 'list', against: 'players', measure: 'CPU time, against players as CSV', max: 3, of: ({ large }, other) => totalMs(large) / totalMs(other.large) },
  { name: 'row', measure: 'CPU time, large against small', max: 2, of: ({ small, large }) => totalMs(large) / totalMs(small) },
];

/** @type {(result: Result, measure: string, value: number, max: number) => string[]} */
const row = ({ each }, measure, value, max) =>
  [nameOf(each), measure, value < 0.1 ? value.toFixed(4) : figure(value), `${max}`, value <= max ? 'met' : 'MISSED'];

/** Leaves out a goal whose cases did not run. @param {Result[]} results */
export function printGoals(results) {
  const named = (name) => results.filter(({ each }) => each.goal === name);
  const ratios = GOALS.flatMap(({ name, against, measure, max, of }) => {
    const [other] = against ? named(against) : [null];
    return other === undefined ? [] : named(name).map((result) => row(result, measure, of(result, other), max));
  });
  const reads = results.filter(({ each }) => each.reads).toSorted((a, b) => b.large.sliceMs - a.large.sliceMs);
  const slices = reads.filter(({ large }, i) => i === 0 || large.sliceMs > MAX_SLICE_MS)
    .map((result) => row(result, `the longest slice (ms), among ${reads.length} reads`, result.large.sliceMs, MAX_SLICE_MS));
  console.log('\n## Goals\n');
  printTable(['Operation', 'Measure', 'Value', 'At most', 'Result'], [...ratios, ...slices]);
  console.log();
}
