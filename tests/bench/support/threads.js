// The CPU time of a process's threads. It is exact, unlike the process's total, but the time of a
// thread that has ended is lost.
import { readFileSync, readdirSync } from 'node:fs';

/** @typedef {{ id: number, name: string, ns: number }} Thread */

/**
 * Leaves out a thread that ends while the list is read.
 * @type {(pid: number, proc?: string) => Thread[]}
 */
export function threadsOf(pid, proc = '/proc') {
  const tasks = `${proc}/${pid}/task`;
  return readdirSync(tasks).flatMap((id) => {
    const read = (/** @type {string} */ file) => readFileSync(`${tasks}/${id}/${file}`, 'utf8');
    try {
      return [{ id: Number(id), name: read('comm').trim(), ns: parseInt(read('schedstat')) }];
    } catch (error) {
      if (error.code === 'ENOENT' || error.code === 'ESRCH') return [];
      throw error;
    }
  });
}

/**
 * What the threads in `after` have used since `before`.
 * @type {(before: Thread[], after: Thread[]) => number}
 */
export function cpuMsBetween(before, after) {
  const earlier = new Map(before.map(({ id, ns }) => [id, ns]));
  return after.reduce((sum, { id, ns }) => sum + ns - (earlier.get(id) ?? 0), 0) / 1e6;
}
