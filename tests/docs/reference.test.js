import assert from 'node:assert/strict';
import { test } from 'node:test';

import { captures, files, pages, read } from './pages.js';
import { errors, generate } from './reference.js';

const generated = await generate();

test('the reference pages are up to date', () => {
  const stale = Object.keys(generated).filter((page) => read(page) !== generated[page]);
  assert.ok(stale.length === 0, `run 'make docs' to update ${stale.join(', ')}`);
});

test('every error has advice that fits a response and is not its title', () => {
  for (const { code, title, advice } of errors()) {
    assert.ok(advice.length > 0 && advice.length < 256 && !advice.includes(title), code);
  }
});

test('cited metrics and variables of the playbooks exist', () => {
  const source = files.filter((file) => /^cluster-config\/deploy\/ansible\/.*(playbooks|tasks|templates|vars|defaults)/.test(file)).map(read).join('');
  const variables = new Set(captures(source, /\b(florin_\w+)/g));
  for (const page of pages) {
    for (const name of captures(read(page), /`(florin_\w+)/g)) {
      assert.ok(variables.has(name) || generated['docs/reference/metrics.md'].includes(`\`${name}\``), `${page}: ${name}`);
    }
  }
});
