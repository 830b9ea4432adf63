// Runs the benchmarks of shards: node main.js ONLY QUOTA_PERCENT SECONDS RUNS
//
// ONLY has parts of the loads' names, separated by commas. FLORIND names another florind to measure.
import assert from 'node:assert/strict';

import { measureSlowShard } from './slow.js';
import { measureThroughput, THROUGHPUT_LOADS } from './throughput.js';

/**
 * `defer` takes work for the end of the benchmark, which also runs after an interrupt.
 * @typedef {{ quota: number, seconds: number, runs: number, defer: (cleanup: () => Promise<void>) => void }} Options
 */

const parts = process.argv[2].split(',').map((part) => part.trim()).filter(Boolean);
const [quota, seconds, runs] = process.argv.slice(3).map(Number);
/** @type {(name: string) => boolean} */
const isChosen = (name) => parts.length === 0 || parts.some((part) => name.includes(part));
const loads = THROUGHPUT_LOADS.filter(({ name }) => isChosen(name));

assert.ok(loads.length > 0 || isChosen('slow'), 'ONLY is single, 32, 96, batches or slow, or several of these with commas');
assert.ok(seconds > 0 && runs > 0, 'TIME and RUNS are positive numbers');

const cleanups = [];
const cleanUp = () => Promise.all(cleanups.splice(0).map((cleanup) => cleanup()));
/** @type {Options} */
const options = { quota, seconds, runs, defer: (cleanup) => cleanups.push(cleanup) };

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => cleanUp().finally(() => process.exit(1)));
if (loads.length > 0) await measureThroughput(loads, options).finally(cleanUp);
if (isChosen('slow')) await measureSlowShard(options).finally(cleanUp);
