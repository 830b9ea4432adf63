// Reserves loopback ports for one test, with the same lock files as tests/cluster/lib.sh.
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { waitFor } from './util.js';

const BLOCK = 40;

function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Takes the block's lock if nobody has it, and its ports are free. */
async function tryBlock(base) {
  const locks = join(tmpdir(), `florin-test-ports-${process.getuid()}`);
  mkdirSync(locks, { recursive: true });
  const lock = openSync(join(locks, String(base)), 'w');
  // The lock belongs to the open file, so it outlives the flock command.
  if (spawnSync('flock', ['-n', '0'], { stdio: [lock] }).status === 0) {
    const free = await Promise.all(Array.from({ length: BLOCK }, (_, i) => isFree(base + i)));
    if (free.every(Boolean)) return true;
  }
  closeSync(lock);
  return false;
}

/** Returns the first of 40 ports that belong to this process until it exits. */
export async function reservePorts() {
  for (let attempt = 0; attempt < 1000; attempt++) {
    const base = 10000 + Math.floor(Math.random() * 550) * BLOCK;
    if (await tryBlock(base)) return base;
  }
  throw new Error('all test ports are taken');
}

/** The same for the 40 ports from `base` on. Waits while another process has them. */
export const reservePortsAt = (base) => waitFor(`the ports from ${base} on`, async () => (await tryBlock(base)) && base, 900_000);
