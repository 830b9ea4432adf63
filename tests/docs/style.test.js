// The manual's rules of form: a glossary that has every term, and a changelog that lintian accepts.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { captures, pages, prose, read } from './pages.js';

// Bold text that begins in lower case defines a term. Warnings and screen labels have a capital.
test('the glossary has each term that a page sets in bold', () => {
  const rows = captures(read('docs/concepts/glossary.md'), /^\| ([^|]+) \|/gm);
  const known = new Set(rows.flatMap((row) => row.split(', ')).flatMap((term) => [term, `${term}s`]));
  const terms = pages.flatMap((page) =>
    captures(prose(page).replace(/`[^`]*`/g, 'CODE'), /\*\*([^*]+)\*\*/g)
      .filter((bold) => /^[a-z]/.test(bold))
      .map((bold) => ({ page, term: bold.replace(/\s+/g, ' ') })),
  );
  assert.ok(terms.length > 0);
  assert.deepEqual(
    terms.filter(({ term }) => !known.has(term)),
    [],
    'add the term to the glossary; begin a warning with a capital',
  );
});

test('the changelog fits 80 columns, or lintian fails `make deb`', () => {
  const lines = read('debian/changelog').match(/^ {2}.*/gm);
  assert.deepEqual(lines.filter((line) => line.length > 80), []);
});

// `ledger --verify` takes days on an old ledger, and bets are stopped until the cluster reopens.
test('no procedure that leads to reopening downloads the whole ledger', () => {
  const procedures = pages.filter((page) => page.startsWith('docs/operating/'));
  const whileClosed = procedures.filter((page) => /\]\(reopening\.md|florinctl cluster open/.test(read(page)));
  assert.ok(whileClosed.includes('docs/operating/restoring-by-hand.md'));
  assert.deepEqual(whileClosed.filter((page) => /ledger --verify/.test(read(page))), []);
});
