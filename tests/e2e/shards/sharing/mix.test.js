// Seeded requests of many principals share calls to a sick shard. SEEDS=1-20 runs more seeds.
import { test } from 'node:test';

import { mixSharedCalls } from './mix.js';

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '1-2').split('-').map(Number);

for (let seed = FIRST; seed <= LAST; seed++) test(`seed ${seed}`, (t) => mixSharedCalls(t, seed));
