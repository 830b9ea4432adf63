// Bets beside a sick disk, shard or neighbour: node stress.js [NAMES] [SECONDS]
//
// NAMES are parts of the cases' names, separated by commas or spaces. Each case has a new cluster.
// The exit code is 1 if a case missed a goal or could not run.
import { setTimeout as sleep } from 'node:timers/promises';

import { inMs, percent } from './client.js';
import { DISK_CASES } from './disks.js';
import { HANDOVER_CASES } from './handovers.js';
import { NEIGHBOUR_CASES } from './neighbours.js';
import { OWN_NODE_CASES } from './own-node.js';
import { SATURATION } from './saturation.js';
import { SHARD_CASES } from './shards.js';
import { Trial } from './trial.js';

/** @typedef {import('./trial.js').Case} Case */

const CASES = [...DISK_CASES, ...OWN_NODE_CASES, ...HANDOVER_CASES, ...SHARD_CASES, ...NEIGHBOUR_CASES, SATURATION];
const DEFAULT_S = 12;
const [MIN_S, MAX_S] = [3, 3600];
const SET_UP_LIMIT_S = 180;

/** @param {string} message */
function refuse(message) {
  console.error(`stress: ${message}`);
  process.exit(2);
}

/** @type {(only: string) => Case[]} */
function choose(only) {
  const parts = only.split(/[ ,]+/).filter(Boolean);
  const unknown = parts.find((part) => !CASES.some(({ name }) => name.includes(part)));
  if (unknown) refuse(`no case's name contains "${unknown}". The cases are ${CASES.map(({ name }) => name).join(', ')}.`);
  return CASES.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)));
}

/** A case that throws, or whose node crashes, gets a finding that says so. @param {Case} stressCase @param {number} seconds */
async function runCase({ run }, seconds) {
  const trial = new Trial(seconds);
  const fail = (error) => trial.findings.push({ text: `the case failed: ${error.message}`, met: false });
  const limitS = 2 * seconds + SET_UP_LIMIT_S;
  const overdue = sleep(1000 * limitS, undefined, { ref: false }).then(() => {
    throw new Error(`it did not end within ${limitS} s`);
  });
  await Promise.race([run(trial), overdue]).catch(fail);
  await trial.end().catch(fail);
  return trial;
}

/** @param {string[]} cells */
function printRow([name, ...cells]) {
  const verdict = cells.pop();
  console.log(`${name.padEnd(21)}${cells.map((cell) => cell.padStart(10)).join('')}  ${verdict}`);
}

/** @type {(met: boolean | undefined) => string} */
const verdictOf = (met) => ({ true: 'met', false: 'MISSED' })[met] ?? '';

const [only = '', time = ''] = process.argv.slice(2);
if (time !== '' && !(Number(time) >= MIN_S && Number(time) <= MAX_S)) refuse(`TIME must be ${MIN_S} to ${MAX_S} seconds, not "${time}".`);

const rows = [];
let allMet = true;
for (const stressCase of choose(only)) {
  const seconds = Number(time) || (stressCase.seconds ?? DEFAULT_S);
  console.log(`${stressCase.name}: ${stressCase.title} (${seconds} s)`);
  const { healthy, sick, findings } = await runCase(stressCase, seconds);
  for (const { text, met } of findings) console.log(`  ${verdictOf(met).padEnd(7)}${text}`);
  if (sick) console.log(`         the measured bets: ${sick.statuses}`);
  const goals = findings.filter(({ met }) => met !== undefined);
  const missed = goals.find(({ met }) => !met);
  const figures = [healthy, sick].flatMap((run) => (run ? [percent(run.share), inMs(run.p99Ms)] : ['-', '-']));
  rows.push([stressCase.name, ...figures, `${verdictOf(!missed).padEnd(8)}${(missed ?? goals[0]).text.split('\n')[0]}`]);
  allMet &&= !missed;
}
console.log(`\n${'healthy'.padStart(41)}${'under stress'.padStart(20)}`);
for (const row of [['case', 'served', 'p99', 'served', 'p99', 'verdict'], ...rows]) printRow(row);
// A case that failed may have left timers behind.
process.exit(allMet ? 0 : 1);
