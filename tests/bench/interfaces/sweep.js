// Runs the cases on a site, and takes the median of each one's trials.
import { median } from '../reports/support.js';
import books, { LONGER } from './cases/books.js';
import bulk from './cases/bulk.js';
import cluster from './cases/cluster.js';
import pages from './cases/console.js';
import lookups from './cases/lookups.js';
import money from './cases/money.js';
import players from './cases/players.js';
import reports from './cases/reports.js';
import setup from './cases/setup.js';
import { Trial } from './trial.js';

/** @typedef {import('./case.js').Case} Case */
/** @typedef {import('./trial.js').Cost} Cost */

const MAX_TRIALS = { api: 7, ctl: 3 };
/** A case gets no further trial once it has used this much CPU time. */
const BUDGET_MS = 400;

/** The reads come first, while nothing runs in the background. The last cases change the cluster. @type {Case[]} */
export const CASES = [
  ...[lookups, reports, pages, books].flat(2).map((each) => ({ ...each, reads: true })),
  ...[money, bulk, players, setup, cluster].flat(2),
  LONGER,
];

/** @type {(cost: Cost) => number} The CPU time of Florin's own programs. */
export const totalMs = ({ nodesMs, clientMs }) => nodesMs + clientMs;

/** @type {(site: import('./site.js').Site, each: Case, number: number) => Promise<Cost>} */
export const runTrial = (site, each, number) => new Trial(site, `t${CASES.indexOf(each)}x${number}`).run(each);

/** @type {(site: import('./site.js').Site, each: Case) => Promise<Cost>} */
export async function measure(site, each) {
  const costs = [];
  for (let spentMs = 0; spentMs < BUDGET_MS && costs.length < (each.once ? 1 : MAX_TRIALS[each.kind]);) {
    costs.push(await runTrial(site, each, costs.length));
    spentMs += totalMs(costs.at(-1));
  }
  return Object.fromEntries(Object.keys(costs[0]).map((name) => [name, median(costs.map((cost) => cost[name]))]));
}
