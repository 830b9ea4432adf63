// The package's build, which uses link-time optimization and a folder of its own.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { run } from './support/util.js';

const dir = mkdtempSync(join(tmpdir(), 'florin-package.'));
after(() => rmSync(dir, { recursive: true }));
// Without SHLVL, each of make's shells would read ~/.bashrc.
const env = { PATH: `${dir}:${process.env.PATH}`, SHLVL: '1' };
const addProgram = (name, script) => writeFileSync(join(dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

test('the package of the deployment test holds the given programs, and compiles none', async () => {
  for (const name of ['florind', 'florinctl', 'florin-site']) addProgram(name, '');
  // This stand-in's "package" lists the commands that would have made the real one.
  addProgram('dpkg-buildpackage', 'SHLVL=1 debian/rules --dry-run override_dh_auto_build override_dh_auto_install >../florin_0.deb');
  const { code, stdout, stderr } = await run('tests/deployment/package.sh', ['.', dir, join(dir, 'commands')], { env });
  assert.equal(code, 0, stdout + stderr);
  const commands = readFileSync(join(dir, 'commands'), 'utf8');
  assert.equal(/ CC \S+\.o/.exec(commands)?.[0], undefined);
  assert.match(commands, /^install .* build\/florind /m);
});

test("Clang gets link-time optimization without GCC's own option", async () => {
  const object = join(dir, 'statemachine/base/alloc.o');
  const { stdout } = await run('make', ['--dry-run', 'CC=clang-22', 'LTO=1', `BUILD=${dir}`, object], { env });
  assert.match(stdout, /clang-22 .* -flto/);
  assert.doesNotMatch(stdout, /-mstringop-strategy/);
});

test('a gcc before 16 gives way to Clang 22, and is refused if it is named', async () => {
  const compiler = (...args) => run('cluster-config/tools/compiler.sh', args, { env });
  const addGcc = (version) => addProgram('gcc', `exec clang-22 -w -U__clang_major__ -D__GNUC__=${version} "$@"`);
  addGcc(16);
  assert.equal((await compiler()).stdout, 'gcc\n');
  assert.equal((await compiler('gcc')).code, 0);
  addGcc(15);
  assert.equal((await compiler()).stdout, 'clang-22\n');
  const { code, stderr } = await compiler('gcc');
  assert.equal(code, 1);
  assert.match(stderr, /needs GCC 16 or Clang 22/);
  assert.equal((await compiler('clang-22')).code, 0);
  assert.equal((await compiler('clang-22', '-w', '-D__clang_major__=21')).code, 1);
});
