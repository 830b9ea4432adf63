// Runs each page's `sh demo` blocks against the cluster of `make up`, and compares their output
// with the `text output` blocks that follow them.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { BUILD, ROOT } from '../e2e/support/cluster.js';
import { reservePorts } from '../e2e/support/ports.js';
import { run } from '../e2e/support/util.js';
import { blocks, pages } from './pages.js';

const cwd = mkdtempSync(join(tmpdir(), 'florin-examples.'));
symlinkSync(join(ROOT, 'tests'), join(cwd, 'tests')); // for the stand-in provider
symlinkSync(join(ROOT, 'api'), join(cwd, 'api')); // for the sidecar
const env = {
  BUILD,
  PATH: `${BUILD}:${process.env.PATH}`,
  FLORIN_RUN: join(cwd, 'run'),
  FLORIN_BASE_PORT: await reservePorts(),
};

async function succeed(program, ...args) {
  const { code, stdout, stderr } = await run(program, args, { cwd, env });
  assert.equal(code, 0, stdout.slice(-1500) + stderr);
  return stdout;
}

/** The lines in order, with `...` for any text and any amount of space between words. */
function pattern(expected) {
  const quote = (text) => text.replace(/[^\w\s]/g, '\\$&').replace(/ +/g, ' +');
  const lines = expected.split('\n').map((line) => line.trim().split('...').map(quote).join('.*'));
  return new RegExp(lines.filter((line) => line && line !== '.*').join('[^]*?'));
}

test('make up', () => succeed(join(ROOT, 'cluster-config/up.sh')));

after(async () => {
  await succeed(join(ROOT, 'cluster-config/down.sh'));
  rmSync(cwd, { recursive: true });
});

// The README and the first guide come first; later pages may use their transactions.
for (const page of new Set(['README.md', 'docs/integrating/launch-flow.md', ...pages])) {
  const steps = blocks(page).flatMap(({ info, text }, i, all) =>
    info === 'sh demo' ? [{ text, next: all[i + 1] }] : [],
  );
  if (steps.length === 0) continue;
  test(page, async () => {
    const script = `. run/demo.env\n${steps.map(({ text }) => text).join("printf '\\f'\n")}`;
    const outputs = (await succeed('bash', '--norc', '-euo', 'pipefail', '-c', script)).split('\f');
    steps.forEach(({ next }, i) => {
      if (next?.info === 'text output') assert.match(outputs[i], pattern(next.text));
    });
  });
}

// This comes last, because the other pages expect three nodes.
test("the README's bet is booked after the leader is killed", async () => {
  symlinkSync(BUILD, join(cwd, 'build'));
  const { text } = blocks('README.md').find(({ info }) => info === 'sh last');
  assert.match(await succeed('bash', '--norc', '-euo', 'pipefail', '-c', text), /bet-2/);
  assert.match((await run(join(ROOT, 'cluster-config/status.sh'), [], { cwd, env })).stdout, /node \d: stopped/);
});

test('the books balance after all examples', () =>
  succeed('bash', '--norc', '-c', '. run/demo.env && florinctl ledger --verify'));
