// Times every route, command and console page on a ledger and on one of ten times its size.
// `make bench-interfaces` gives the options, and docs/reference/benchmarks.md the method.
// Exits with 1 if a case fails. A missed goal is only printed.
import { parseArgs } from 'node:util';

import { nameOf } from './case.js';
import { printGoals } from './goals.js';
import { MIXES } from './history.js';
import { REASONS } from './reasons.js';
import { Site } from './site.js';
import { CASES, measure } from './sweep.js';
import { printCosts, printGrowing } from './tables.js';

const MIN_SIZE = 500;

/** @type {(holds: boolean, message: string) => void} */
function demand(holds, message) {
  if (holds) return;
  console.error(`bench-interfaces: ${message}`);
  process.exit(2);
}

const { values: options } = parseArgs({
  options: Object.fromEntries(['size', 'seed', 'mix', 'shards', 'only'].map((name) => [name, { type: 'string' }])),
});
demand(/^\d+$/.test(options.size) && options.size >= MIN_SIZE, `SIZE is a number of entries, at least ${MIN_SIZE}`);
demand(/^\d+$/.test(options.seed), 'SEED is a whole number');
demand(Object.hasOwn(MIXES, options.mix), `MIX is ${Object.keys(MIXES).join(' or ')}`);
demand(/^[1-8](,[1-8])*$/.test(options.shards), 'SHARDS lists numbers from 1 to 8, such as 1,2');
const only = new RegExp(options.only ?? '');
const chosen = CASES.filter((each) => only.test(nameOf(each)) || (each.goal && only.test('goals')));
demand(chosen.length > 0, 'ONLY matches the name of no case');

/** @type {(cases: import('./case.js').Case[], entries: number, shards: number) => Promise<Map<object, import('./trial.js').Cost>>} */
async function sweep(cases, entries, shards) {
  const site = new Site();
  const costs = new Map();
  try {
    console.error(`bench-interfaces: booking ${entries} entries on ${shards} shard(s)`);
    await site.start({ entries, seed: Number(options.seed), mix: options.mix }, shards);
    console.log(`A ledger of ${site.values.entries} entries and ${site.values.players} players.`);
    for (const [i, each] of cases.entries()) {
      if (i % 100 === 0) console.error(`bench-interfaces: case ${i + 1} of ${cases.length}`);
      await measure(site, each).then((cost) => costs.set(each, cost), (error) => {
        console.log(`FAILED: ${nameOf(each)}: ${error.message}`);
        process.exitCode = 1;
      });
    }
  } finally {
    await site.stop();
  }
  return costs;
}

for (const shards of options.shards.split(',').map(Number)) {
  console.log(`# ${shards} shard(s), MIX=${options.mix} SEED=${options.seed}\n`);
  const cases = chosen.filter((each) => shards >= (each.shards ?? 1));
  const small = await sweep(cases, Number(options.size), shards);
  const large = await sweep(cases, 10 * options.size, shards);
  const results = cases.filter((each) => small.has(each) && large.has(each))
    .map((each) => ({ each, small: small.get(each), large: large.get(each) }));
  printCosts(results);
  printGrowing(results);
  printGoals(results);
}
for (const [name, reason] of Object.entries(REASONS)) console.log(`Not timed: ${name.replace(/^\w+ /, '')}. ${reason}`);
