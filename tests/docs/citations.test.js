// Everything that the manual, messages and comments cite must exist.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { blocks, captures, ctlCommands, exists, files, help, pages, prose, read, slug } from './pages.js';

function resolves(target) {
  const [path, anchor] = target.split('#');
  return exists(path) && (!anchor || captures(prose(path), /^#+ (.*)/gm).map(slug).includes(anchor));
}

const links = (page) =>
  captures(prose(page), /\]\((?!https?:)([^)]+)\)/g).map((link) =>
    link.startsWith('#') ? page + link : join(dirname(page), link),
  );

/** A page's inline code and shell blocks, with one command on each line. */
const code = (page) =>
  [
    ...captures(prose(page), /`([^`]+)`/g).map((span) => span.replace(/\s+/g, ' ')),
    ...blocks(page).flatMap(({ info, text }) => (info.startsWith('sh') ? [text] : [])),
  ]
    .join('\n')
    .replaceAll('\\\n', '');

/** The changelog's earlier entries cite the manuals of their own releases. */
const current = (file) => (file === 'debian/changelog' ? read(file).split('\n -- ')[0] : read(file));

/** A file's text, with adjacent C string literals joined. */
const source = (file) => current(file).replace(/"[\s\\]*\n\s*"/g, '');

function check(sources, find, valid) {
  const cited = sources.flatMap((file) => find(file).map((item) => [file, item]));
  assert.ok(cited.length > 0);
  const invalid = cited.filter(([, item]) => !valid(item)).map((pair) => pair.join(': '));
  assert.ok(invalid.length === 0, `not found:\n${invalid.join('\n')}`);
}

test('links and anchors resolve', () => check(pages, links, resolves));

// The installation changes no heading, so the test above covers the anchors.
test('links resolve in the installed manual', (t) => {
  const manual = mkdtempSync(join(tmpdir(), 'florin-manual-'));
  t.after(() => rmSync(manual, { recursive: true }));
  execFileSync('cluster-config/tools/install-manual.sh', [manual], { cwd: join(import.meta.dirname, '../..') });
  const installed = readdirSync(manual, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));
  const targets = (page) =>
    captures(readFileSync(join(manual, page), 'utf8'), /\]\(([^)#:]+)[#)]/g).map((link) => join(dirname(page), link));
  check(installed, targets, (target) => !target.startsWith('..') && existsSync(join(manual, target)));
});

test('every page can be reached from the README', () => {
  const reached = new Set(['README.md']);
  for (const page of reached) {
    if (pages.includes(page)) links(page).forEach((link) => reached.add(link.split('#')[0]));
  }
  assert.deepEqual(pages.filter((page) => page.startsWith('docs/') && !reached.has(page)), []);
});

test('pages cited by messages, comments and packaging exist', () => {
  check(files, (file) => captures(source(file), /(?<![\w/.])(docs\/[\w/.#-]*\w)/g), resolves);
});

test("pages cited by the doctor's remedies and the changelog exist", () => {
  const remedies = (file) => captures(read(file), /\bSEE\(\s*"([^"]+)"/g).map((page) => `docs/operating/${page}`);
  check(files.filter((file) => file.endsWith('.c')), remedies, resolves);
  const installed = (file) => captures(current(file), /\/usr\/share\/doc\/florin\/(\S+\.md)/g).map((page) => `docs/${page}`);
  check(['debian/changelog'], installed, resolves);
});

test('the index lists each page once, except the parts of the HTTP reference', () => {
  const contents = read('docs/README.md').match(/^\|.*/gm).join('');
  const listed = captures(contents, /\]\(([^)]+)\)/g).map((link) => `docs/${link}`);
  const expected = pages.filter((page) => /^docs\/(?!README|reference\/http\/(?!README))/.test(page));
  assert.deepEqual(listed.sort(), expected.sort());
});

test('source files cited by pages exist', () => {
  const path = /(?<![\w/])((?:api|cluster-config|consensus|jepsen|node|statemachine|tests)\/\S*)/g;
  // The client's dist/ exists only after a build, so its source stands for it.
  const sourceOf = (cited) => cited.replace(/\/dist\/(\w+)\.js$/, '/src/$1.ts');
  const valid = (cited) => /NAME|[*{]/.test(cited) || exists(sourceOf(cited));
  check(pages, (page) => captures(code(page), path), valid);
});

test('cited functions exist, in the file that the page names', () => {
  const sources = files.filter((file) => /^(api|consensus|node|statemachine)\/.*\.c$/.test(file));
  const defined = (cited) => {
    const [, name, file] = cited.match(/`(\w+)\(\)`(?: in `(.*))?/);
    const definition = new RegExp(`^\\w[^;(\\n]*\\b${name}\\([^;{]*\\n\\{`, 'm');
    return (file ? [file] : sources).some((path) => definition.test(read(path)));
  };
  check(pages, (page) => captures(prose(page), /(`\w+\(\)`(?: in `[^`]+\.c)?)/g), defined);
});

test('cited structs exist', () => {
  const sources = files.filter((file) => /^(?!tests\/).*\.[ch]$/.test(file));
  const defined = new Set(sources.flatMap((file) => captures(read(file), /\bstruct (\w+) \{/g)));
  check(pages, (page) => captures(prose(page), /`struct\s+(\w+)/g), (name) => defined.has(name));
});

for (const top of ['cluster-config', 'tests']) {
  test(`${top}/README.md lists exactly the folders beside it`, () => {
    const folders = captures(files.join('\n'), new RegExp(`^${top}/([^/\\n]+)/`, 'gm'));
    const firstColumn = captures(read(`${top}/README.md`), /^\|([^|]*)/gm).join('');
    assert.deepEqual(captures(firstColumn, /`([^`]+)\/`/g).sort(), [...new Set(folders)].sort());
  });
}

test('cited make targets exist', () => {
  const rules = files.filter((file) => /^Makefile$|\.mk$/.test(file)).map(read).join('');
  const targets = (page) =>
    captures(code(page), /^make((?: [a-z][\w.-]*)+)/gm).flatMap((list) => list.trim().split(' '));
  check(pages, targets, (target) => rules.includes(`\n${target}:`));
});

test('cited florinctl commands and options exist', () => {
  const commands = ctlCommands();
  const general = help('florinctl').split('\noptions:')[1];
  const options = (text) => captures(text, /(--[a-z-]+)/g);
  const fits = (line, { name, usage, text }) =>
    (`${line} `.startsWith(`${name} `) || name.startsWith(`${line} `)) &&
    options(line).every((option) => options(`${usage} ${text} ${general}`).includes(option));
  check(
    pages,
    (page) => captures(code(page), /florinctl (?:--json )?(?!help)([a-z][^|;#\n]*)/g),
    (line) => commands.some((command) => fits(line, command)),
  );
});

test('the log messages in the troubleshooting tables exist', () => {
  const product = files.filter((file) => /^(cluster-config|consensus|node|statemachine)\/.*\.[ch]$/.test(file));
  const text = product.map(source).join('');
  const fromLibc = /^[A-Z]/;
  const messages = (page) =>
    captures(read(page), /^\| The log says.*\n([^]*?)\n\n/gm)
      .flatMap((table) => captures(table, /^\|([^|]*)/gm))
      .flatMap((cell) => captures(cell, /`([^`]+)`/g));
  check(pages, messages, (message) => fromLibc.test(message) || text.includes(message));
});
