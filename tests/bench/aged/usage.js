// What a node has used so far, from /proc. The names are those of the rows, which divide by entries.
import { readFileSync } from 'node:fs';

import { threadsOf } from '../support/threads.js';

const US_A_TICK = 10_000;
const THREADS = { florind: 'main loop', checkpointer: 'checkpointer', reports: 'reports', prefetch: 'prefetch' };

/** @type {(pid: number) => number} */
function cpuUsOf(pid) {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const [user, system] = stat.slice(stat.lastIndexOf(')') + 2).split(' ').slice(11, 13).map(Number);
  return (user + system) * US_A_TICK;
}

/** @type {(pid: number) => Record<string, number>} */
export function usageOf(pid) {
  const threads = threadsOf(pid);
  const io = Object.fromEntries(readFileSync(`/proc/${pid}/io`, 'utf8').split('\n').map((line) => line.split(': ')));
  const sumOf = (/** @type {string} */ name) => threads.reduce((us, t) => us + (t.name === name ? t.ns / 1000 : 0), 0);

  return {
    'CPU (µs an entry)': cpuUsOf(pid),
    ...Object.fromEntries(Object.entries(THREADS).map(([name, label]) => [`of that, ${label}`, sumOf(name)])),
    'read from disk (bytes an entry)': Number(io.read_bytes),
    'written (bytes an entry)': Number(io.write_bytes),
  };
}
