// Starts nodes under another program, and sends them load from bench_send.
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { run } from '../../e2e/support/util.js';
import { median } from '../reports/support.js';

/** @typedef {{ entries: number, seconds: number, medianMs: number, p99Ms: number, failed: number }} Sent */
/** @typedef {{ players: number, connections: number, seconds: number, batch?: number, requests?: number, rate?: number }} Load */

/**
 * From its next start on, the node runs as the last words of `prefix`, which must keep the process id.
 * @param {object} node
 * @param {(string | number)[]} prefix
 */
export function runUnder(node, prefix) {
  const words = [...prefix, node.binary].map((word) => `'${String(word).replaceAll("'", "'\\''")}'`);
  node.binary = node.cluster.write(`node${node.id}.sh`, `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`);
  chmodSync(node.binary, 0o700);
}

/** `key` may list several keys, with commas. @type {(ports: number[], key: string, load: Load) => Promise<Sent>} */
export async function sendLoad(ports, key, { players, connections, seconds, batch = 0, requests = 0, rate = 0 }) {
  const args = [ports.join(','), key, players, connections, batch, seconds, requests, rate];
  const { code, stdout, stderr } = await run(join(BUILD, 'tests/bench/bench_send'), args);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

/** "median (min to max)", as in the manual. @type {(values: number[], digits?: number) => string} */
export function range(values, digits = 0) {
  const format = (value) => value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
  return `${format(median(values))} (${format(Math.min(...values))} to ${format(Math.max(...values))})`;
}

/** Prints a Markdown table. @param {string[]} head @param {(string | number)[][]} rows */
export function printTable(head, rows) {
  for (const cells of [head, head.map(() => '---'), ...rows]) console.log(`| ${cells.join(' | ')} |`);
}
