// Set-up and measurement shared by the report benchmarks.
import { readFileSync } from 'node:fs';

import { run } from '../../e2e/support/util.js';
import { threadsOf } from '../support/threads.js';

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}
export const show = (name, value) => console.log(name.padEnd(44), value);
export const spread = (values, unit) =>
  `${median(values).toFixed(1)} ${unit} ` +
  `(${Math.min(...values).toFixed(1)} to ${Math.max(...values).toFixed(1)})`;

/**
 * A cost in percent, from pairs of runs. If any pair shows none, only its upper bound is known.
 * @param {number[]} percents
 */
export function addedCost(percents) {
  const most = Math.max(...percents);
  if (Math.min(...percents) > 0) return spread(percents, '%');
  return most > 0 ? `below the noise; at most ${most.toFixed(1)} % in any pair` : 'below the noise; none in any pair';
}

/** Resolves to the duration in milliseconds and the result. */
export async function timed(work) {
  const began = performance.now();
  const result = await work();
  return [performance.now() - began, result];
}

/** CPU seconds of a node, in steps of 10 ms, or exactly of its thread with that name. */
export function cpuSeconds(node, thread) {
  const { pid } = node.process;
  if (thread) return threadsOf(pid).find(({ name }) => name === thread).ns / 1e9;
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11);
  return (Number(user) + Number(system)) / 100;
}

/** The report database against the state alone: the Raft log is left out. Stop the node first. */
export async function diskShare(node) {
  const kib = async (name) => parseInt((await run('du', ['-sk', `${node.dataDir}/${name}`])).stdout);
  const [reports, state] = [await kib('reports'), await kib('state')];
  return `${((100 * reports) / state).toFixed(1)}% of ${Math.round(state / 1024)} MiB`;
}

/** Creates players p0, p1, ... with ample balances. */
export function importPlayers(cluster, count, currencyOf = () => 'EUR') {
  const rows = Array.from({ length: count }, (_, i) => `p${i},${currencyOf(i)},1000000\n`);
  const file = cluster.write('players.csv', `player,currency,balance\n${rows.join('')}`);
  return cluster.ctlOk('import', 'players', file, '--amount-scale', 0);
}
