// Runs a benchmark program and reads the results that it saves.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { run } from '../../e2e/support/util.js';

/** @type {(build: string, program: string, args: string[], file: string) => Promise<any>} */
export async function results(build, program, args, file) {
  const bench = await run(join(BUILD, 'tests/bench', program), args);
  assert.equal(bench.code, 0, bench.stdout + bench.stderr);
  if (bench.stderr) {
    console.error(`${program} on ${build}:\n${bench.stderr}`);
  }
  return JSON.parse(readFileSync(join('tests/bench/results', file), 'utf8'), (_, value) => value ?? Infinity);
}

/** @param {number} figure */
export const rounded = (figure) => (figure < 1000 ? +figure.toPrecision(3) : Math.round(figure));
