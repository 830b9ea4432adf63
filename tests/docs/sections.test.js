// The sections and blocks that suites take from the manual must exist. Several of those suites are
// too long for CI, so without this test a moved section would break them unnoticed.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { captures, exists, files, fromManual, pages, read, section } from './pages.js';

const RUNBOOK_FOLDERS = ['operating', '../tests/docs/scenes'];

/** The words of the chains that make passes to run.sh, each as an address. */
function runbooks() {
  const rules = read('tests/docs/docs.mk') + read('tests/failover/failover.mk');
  const chains = captures(rules, /(?:"\$\(RUNBOOKS\)|^(?:INSTALL|MAINTENANCE|TWO_WARM_SHARDS) +:?=)([^"\n]*)/gm);
  const names = chains.flatMap((chain) => chain.replaceAll('\\#', '#').split(' '));
  return [...new Set(names.filter((name) => /^[a-z]/.test(name)))].map((name) => {
    const folder = RUNBOOK_FOLDERS.find((path) => exists(`docs/${path}/${name.split('#')[0]}.md`));
    assert.ok(folder, `no page for ${name}`);
    return `${folder}/${name}`;
  });
}

/** The numbers of the lines at which `sh run` blocks begin. */
const runLines = (text) => text.split('\n').flatMap((line, i) => (line.startsWith('```sh run') ? [i + 1] : []));

test('each runbook of a chain has blocks, and each `sh run` block is in a chain', () => {
  const chained = new Set();
  for (const address of runbooks()) {
    const lines = runLines(section(address));
    assert.ok(lines.length > 0, `${address} has no \`sh run\` block`);
    for (const line of lines) chained.add(`docs/${address.split('#')[0]}.md:${line}`);
  }
  const written = pages
    .filter((page) => page.startsWith('docs/'))
    .flatMap((page) => runLines(read(page)).map((line) => `${page}:${line}`));
  assert.deepEqual(written.filter((block) => !chained.has(block)), []);
});

test('the blocks that shell suites take from the manual exist', () => {
  const scripts = files.filter((file) => /^tests\/(?!docs\/).*\.sh$/.test(file)).map(read).join('');
  const calls = [...scripts.matchAll(/\b(manual_(?:section|blocks?)) (?!\S+ "sh kubernetes)(?:'([^']+)'(?: '([^']+)')?)?/g)];
  assert.ok(calls.length > 0);
  for (const [, reader, address, fence = ''] of calls) {
    assert.ok(address, `give ${reader} its address as a literal in single quotes`);
    assert.match(fromManual(reader, address, fence), /\S/, address);
  }
});

test("the Kubernetes suite's guides exist", () => {
  const names = captures(read('tests/kubernetes/scenarios.sh'), /\bguide ([a-z]+)/g);
  assert.ok(names.length > 0);
  for (const name of names) assert.match(fromManual('manual_block', 'operating/kubernetes', `sh kubernetes ${name}`), /\S/);
});
