// Puts a file on a slow volume, with a tenth of it cached. That needs root, and a mount namespace.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { must } from './ledger.js';

/** @typedef {{ name: string, readUs: number }} Disk */

export const MEMORY = { name: 'in memory', readUs: 0 };
export const LOCAL = { name: 'reads of 0.1 ms', readUs: 100 };
export const CLOUD = { name: 'reads of 0.6 ms', readUs: 600 };

/** Runs `work` while `file` lies on that disk. @type {<T>(file: string, disk: Disk, work: () => Promise<T>) => Promise<T>} */
export async function onDisk(file, disk, work) {
  await must('dd', `if=${file}`, 'of=/dev/null', 'bs=1M'); // the real disk is to add no delay
  if (disk === MEMORY) return work();
  const args = [join(BUILD, 'tests/bench/aged/slow_file'), file, Math.round(statSync(file).size / 10), disk.readUs];
  const server = spawn('setpriv', ['--pdeathsig', 'TERM', ...args.map(String)], { stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = once(server, 'exit');
  await Promise.race([once(server.stdout, 'data'), exit]);
  assert.equal(server.exitCode, null, 'the slow disk needs FUSE');
  try {
    return await work();
  } finally {
    server.kill();
    await exit;
  }
}
