// Without the git history, the checks that need it are skipped, except in CI.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT } from './support/cluster.js';
import { run } from './support/util.js';

const cwd = mkdtempSync(join(tmpdir(), 'florin-source.'));
after(() => rmSync(cwd, { recursive: true }));

const NEEDED = ['.gitignore', 'Makefile', 'cluster-config/tools', 'tests/upgrade/upgrade.mk'];
for (const path of NEEDED) cpSync(join(ROOT, path), join(cwd, path), { recursive: true });

// Without SHLVL, each of make's shells would read ~/.bashrc. NPM_TOOLS= installs nothing.
const env = { PATH: process.env.PATH, SHLVL: '1' };
const make = (...args) => run('make', ['NPM_TOOLS=', ...args], { cwd, env });

for (const target of ['lint', 'upgrade-test']) {
  test(`make ${target} says that it is skipped`, async () => {
    const { code, stdout, stderr } = await make(target);
    assert.equal(code, 0, stderr);
    assert.match(stdout, new RegExp(`^${target}: skipped: .* needs the git history`));
  });
}

test('the setting of .ci/run makes them fail', async () => {
  const [, setting] = /make check (\S+)/.exec(readFileSync(join(ROOT, '.ci/run'), 'utf8'));
  const { code, stderr } = await make('lint', setting);
  assert.notEqual(code, 0);
  assert.match(stderr, /git fetch --unshallow/);
});

test('the list of files obeys .gitignore', async () => {
  mkdirSync(join(cwd, 'build'), { recursive: true });
  for (const path of ['page.md', 'build/page.md']) writeFileSync(join(cwd, path), '');
  const { stdout } = await run(join(cwd, 'cluster-config/tools/files.sh'), ['*.md']);
  assert.equal(stdout, 'page.md\n');
});
