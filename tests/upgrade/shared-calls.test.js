// Shared calls between this build and 1.0.0, in both directions. SEEDS=1-20 runs more seeds.
import { test } from 'node:test';

import { mixSharedCalls } from '../e2e/shards/sharing/mix.js';
import { fileNeeds, V10 } from './support.js';

fileNeeds(V10);

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '2').split('-').map(Number);

for (let seed = FIRST; seed <= LAST; seed++) {
  test(`seed ${seed}: this build calls 1.0.0`, (t) => mixSharedCalls(t, seed, { callee: V10 }));
  test(`seed ${seed}: 1.0.0 calls this build`, (t) => mixSharedCalls(t, seed, { caller: V10 }));
}
