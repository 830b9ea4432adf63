// Prints the costs of the cases, the worst first. Each is the median CPU time of up to seven trials,
// so no figure includes a wait for the disk.
//
// - Nodes: all threads of all nodes, less what idle nodes use, and without work that follows the answer.
// - Client: florinctl, or Chromium, which counts towards neither the order nor the growth.
// - Main loop: its share of the nodes' time, on the large ledger.
// - Growth: the time of the nodes and florinctl on the large ledger, divided by that on the small one.
// - Longest slice: the most CPU time that a main loop used between two polls. A bet can wait that long.
import { printTable } from '../support/launch.js';
import { nameOf } from './case.js';
import { totalMs } from './sweep.js';

/** @typedef {{ each: import('./case.js').Case, small: import('./trial.js').Cost, large: import('./trial.js').Cost }} Result */

const GROWING = { factor: 3, aboveMs: 1, answerFactor: 2 };

/** Three digits, or more before the point. @type {(value: number) => string} */
export const figure = (value) => value.toLocaleString('en-US', { maximumFractionDigits: value >= 100 ? 0 : value >= 10 ? 1 : 2 });

/** @type {(title: string, results: Result[]) => void} */
function print(title, results) {
  const rows = results.toSorted((a, b) => totalMs(b.large) - totalMs(a.large)).map(({ each, small, large }) => {
    const both = (of) => `${figure(of(small))}; ${figure(of(large))}`;
    return [
      nameOf(each),
      both((cost) => cost.nodesMs),
      each.kind === 'api' ? '' : both((cost) => cost.clientMs + cost.browserMs),
      large.nodesMs > 0 ? `${Math.round((100 * large.loopMs) / large.nodesMs)}%` : '',
      figure(totalMs(large) / totalMs(small)),
      figure(large.sliceMs),
      both((cost) => cost.bytes / 1000),
    ];
  });
  console.log(`\n## ${title}\n`);
  printTable(['Operation', 'Nodes (ms)', 'Client (ms)', 'Main loop', 'Growth', 'Longest slice (ms)', 'Answer (kB)'], rows);
}

/** @param {Result[]} results */
export function printCosts(results) {
  print('CPU time: small; large', results);
}

/** A whole export is bound to lead the first table. This one finds the page that should be cheap. @param {Result[]} results */
export function printGrowing(results) {
  print(`Of those, the ones whose nodes need ${GROWING.factor} times the CPU time for an answer of much the same size`, results.filter(({ small, large }) =>
    large.nodesMs > Math.max(GROWING.aboveMs, GROWING.factor * small.nodesMs) && large.bytes <= GROWING.answerFactor * small.bytes));
}
