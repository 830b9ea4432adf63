// What a node has used so far, from /proc. The names are those of the rows, which divide by entries.
import { readFileSync, readdirSync } from 'node:fs';

const US_A_TICK = 10_000;
const THREADS = { florind: 'main loop', checkpointer: 'checkpointer', reports: 'reports', prefetch: 'prefetch' };

/** @type {(path: string) => { name: string, us: number }} */
function cpuOf(path) {
  const stat = readFileSync(path, 'utf8');
  const [user, system] = stat.slice(stat.lastIndexOf(')') + 2).split(' ').slice(11, 13).map(Number);
  return { name: stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')')), us: (user + system) * US_A_TICK };
}

/** @type {(pid: number) => Record<string, number>} */
export function usageOf(pid) {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) => cpuOf(`/proc/${pid}/task/${id}/stat`));
  const io = Object.fromEntries(readFileSync(`/proc/${pid}/io`, 'utf8').split('\n').map((line) => line.split(': ')));
  const sumOf = (/** @type {string} */ name) => threads.reduce((us, t) => us + (t.name === name ? t.us : 0), 0);

  return {
    'CPU (µs an entry)': cpuOf(`/proc/${pid}/stat`).us,
    ...Object.fromEntries(Object.entries(THREADS).map(([name, label]) => [`of that, ${label}`, sumOf(name)])),
    'read from disk (bytes an entry)': Number(io.read_bytes),
    'written (bytes an entry)': Number(io.write_bytes),
  };
}
