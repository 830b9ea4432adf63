// Times every route, command and console page on a ledger and on one of ten times its size.
// `make bench-interfaces` gives the options: SIZE is the small ledger's entries, at least 500. MIX is
// `play` (50 entries a player, 5 providers, 4% payments) or `payments` (10, 20 and 30%). SHARDS has
// one run for each number. ONLY matches the cases' names, and `goals` selects those with a goal.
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

/** @param {string} message */
function fail(message) {
  console.log(`FAILED: ${message}`);
  process.exitCode = 1;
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

/**
 * Each case runs on both ledgers in turn, so that a change in the machine's load affects both.
 * @type {(cases: import('./case.js').Case[], shards: number) => Promise<import('./tables.js').Result[]>}
 */
async function sweep(cases, shards) {
  const [small, large] = [new Site(), new Site()];
  const results = [];
  try {
    for (const [site, entries] of [[small, Number(options.size)], [large, 10 * options.size]]) {
      console.error(`bench-interfaces: booking ${entries} entries`);
      await site.start({ entries, seed: Number(options.seed), mix: options.mix }, shards);
      console.log(`A ledger of ${site.values.entries} entries and ${site.values.players} players.`);
    }
    for (const [i, each] of cases.entries()) {
      if (i % 50 === 0) console.error(`bench-interfaces: case ${i + 1} of ${cases.length}`);
      try {
        results.push({ each, small: await measure(small, each), large: await measure(large, each) });
      } catch (error) {
        fail(`${nameOf(each)}: ${error.message}`);
      }
    }
  } finally {
    // The results are worth printing even if a node has ended unasked.
    await Promise.all([small, large].map((site) => site.stop().catch((error) => fail(error.message))));
  }
  return results;
}

for (const shards of options.shards.split(',').map(Number)) {
  console.log(`# SIZE=${options.size} SEED=${options.seed} MIX=${options.mix} SHARDS=${shards}\n`);
  const results = await sweep(chosen.filter((each) => shards >= (each.shards ?? 1)), shards);
  printCosts(results);
  printGrowing(results);
  printGoals(results);
}
for (const [name, reason] of Object.entries(REASONS)) console.log(`Not timed: ${name.replace(/^\w+ /, '')}. ${reason}`);
