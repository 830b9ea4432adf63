// Control over a node's page cache. The limit needs root, and a memory cgroup of either version.
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { must } from './ledger.js';

const FOLLOW_MS = 100;

/** Removes the files below `path` from the page cache. No process may have them mapped. */
export async function evict(path) {
  await must('sync', '--file-system', path);
  await must('find', path, '-type', 'f', '-exec', 'dd', 'if={}', 'iflag=nocache', 'count=0', ';');
}

/**
 * Moves a process into a cgroup whose limit stays `bytes` above all its memory but the page cache.
 * Returns a function that removes the cgroup once the process has ended.
 */
export function limitCache(pid, bytes) {
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  const [parent, limit, usage, cache] = own
    ? [`/sys/fs/cgroup/memory${own}`, 'memory.limit_in_bytes', 'memory.usage_in_bytes', /^cache (\d+)/m]
    : ['/sys/fs/cgroup', 'memory.high', 'memory.current', /^file (\d+)/m];
  const group = join(parent, `florin-aged-${pid}`);
  const read = (name) => readFileSync(join(group, name), 'utf8');
  const follow = () => {
    const other = Number(read(usage)) - Number(cache.exec(read('memory.stat'))[1]);
    writeFileSync(join(group, limit), String(Math.round(bytes + other)));
  };

  mkdirSync(group);
  if (!existsSync(join(group, limit))) throw new Error(`${parent} has no memory controller`);
  writeFileSync(join(group, 'cgroup.procs'), String(pid));
  const timer = setInterval(follow, FOLLOW_MS);
  return () => {
    clearInterval(timer);
    rmdirSync(group);
  };
}
