// Runs each page's `sh demo` blocks, and compares their output with the `text output` blocks that
// follow them. Each page for integrators gets a new node of florin-dev, and the other pages share
// the cluster of `make up`.
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';

import { BUILD, ROOT } from '../e2e/support/cluster.js';
import { reservePorts } from '../e2e/support/ports.js';
import { run } from '../e2e/support/util.js';
import { blocks, captures, pages, read } from './pages.js';

const cwd = mkdtempSync(join(tmpdir(), 'florin-examples.'));
const env = {
  BUILD,
  PATH: `${BUILD}:${process.env.PATH}`,
  FLORIN_RUN: join(cwd, 'run'),
  FLORIN_BASE_PORT: await reservePorts(),
};

const BASH = ['bash', '--norc', '-euo', 'pipefail', '-c'];

async function succeedIn(folder, program, ...args) {
  const { code, stdout, stderr } = await run(program, args, { cwd: folder, env });
  assert.equal(code, 0, stdout.slice(-1500) + stderr);
  return stdout;
}

const succeed = (...command) => succeedIn(cwd, ...command);

/** The lines in order, with `...` for any text and any amount of space between words. */
function pattern(expected) {
  const quote = (text) => text.split(/ +/).map(RegExp.escape).join(' +');
  const lines = expected.split('\n').map((line) => line.trim().split('...').map(quote).join('.*'));
  return new RegExp(lines.filter((line) => line && line !== '.*').join('[^]*?'));
}

test('make up', () => succeed(join(ROOT, 'cluster-config/up.sh')));

after(async () => {
  await succeed(join(ROOT, 'cluster-config/down.sh'));
  rmSync(cwd, { recursive: true });
});

const stepsOf = (page) =>
  blocks(page).flatMap(({ info, text }, i, all) => (info === 'sh demo' ? [{ text, next: all[i + 1] }] : []));

/** `shell` runs a script, and gives its output. */
async function runPage(page, shell) {
  const steps = stepsOf(page);
  const outputs = (await shell(steps.map(({ text }) => text).join("printf '\\f'\n"))).split('\f');
  steps.forEach(({ next }, i) => {
    if (next?.info === 'text output') assert.match(outputs[i], pattern(next.text));
  });
}

/** An empty folder, but for the files that the page tells its reader to save or to copy. */
function folderFor(page) {
  const folder = mkdtempSync(join(cwd, 'page.'));
  for (const { info, text } of blocks(page)) {
    const [, name] = info.match(/^\w+ (\w+\.\w+)$/) ?? [];
    if (name) writeFileSync(join(folder, name), text);
  }
  for (const name of captures(read(page), /\]\(([\w-]+\.py)\)/g)) copyFileSync(join(ROOT, dirname(page), name), join(folder, name));
  if (page.endsWith('/sidecar.md')) symlinkSync(join(ROOT, 'api'), join(folder, 'api')); // its subject is the client's example
  return folder;
}

const withExamples = pages.filter((page) => stepsOf(page).length > 0);
const isForIntegrators = (page) => page.startsWith('docs/integrating/');

for (const page of withExamples.filter(isForIntegrators)) {
  const onNewNode = (script) =>
    succeedIn(folderFor(page), 'florin-dev', '--', ...BASH, `${script}florinctl ledger --verify`);
  test(`${page}, on florin-dev`, () => runPage(page, onNewNode));
}

// The README and the first guide come first; later pages may use their transactions.
for (const page of new Set(['README.md', 'docs/integrating/launch-flow.md', ...withExamples.filter((page) => !isForIntegrators(page))])) {
  test(page, () => runPage(page, (script) => succeed(...BASH, `. run/demo.env\n${script}`)));
}

// This comes last, because the other pages expect three nodes.
test("the README's bet is booked after the leader is killed", async () => {
  symlinkSync(BUILD, join(cwd, 'build'));
  const { text } = blocks('README.md').find(({ info }) => info === 'sh last');
  assert.match(await succeed(...BASH, text), /bet-2/);
  assert.match((await run(join(ROOT, 'cluster-config/status.sh'), [], { cwd, env })).stdout, /node \d: stopped/);
});

test('the books balance after all examples', () =>
  succeed('bash', '--norc', '-c', '. run/demo.env && florinctl ledger --verify'));
