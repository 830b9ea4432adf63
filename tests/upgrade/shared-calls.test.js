// Shared calls between this build and the previous release, in both directions. SEEDS=1-20 runs more seeds.
import { test } from 'node:test';

import { mixSharedCalls } from '../e2e/shards/sharing/mix.js';
import { OLD, PREVIOUS } from './support.js';

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '2').split('-').map(Number);

for (let seed = FIRST; seed <= LAST; seed++) {
  test(`seed ${seed}: this build calls ${PREVIOUS}`, (t) => mixSharedCalls(t, seed, { callee: OLD }));
  test(`seed ${seed}: ${PREVIOUS} calls this build`, (t) => mixSharedCalls(t, seed, { caller: OLD }));
}
