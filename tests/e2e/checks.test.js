// The checks behind `make tidy` and `make lint` must reject planted defects.
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT } from './support/cluster.js';
import { run } from './support/util.js';

const dir = mkdtempSync(join(tmpdir(), 'florin-checks.'));
after(() => rmSync(dir, { recursive: true }));

const tool = (name, ...args) => run(join(ROOT, 'cluster-config/tools', name), args, { cwd: dir });

function plant(file, text) {
  mkdirSync(join(dir, dirname(file)), { recursive: true });
  writeFileSync(join(dir, file), text);
  return join(dir, file);
}

test('includes may only point down the layers', async () => {
  const allowed = [
    ['statemachine/rules/a.c', 'statemachine/state/state.h'],
    ['statemachine/rules/c.c', 'statemachine/legacy/legacy.h'],
    ['api/v1/a.c', 'statemachine/files/csv/table.h'],
    ['cluster-config/archiver/a.c', 'cluster-config/ctl/backup/verify.h'],
    ['consensus/raft/a.c', 'consensus/fsm.h'],
    ['api/adapters/one/a.c', 'api/adapters/adapter.h'],
    ['node/main.c', 'cluster-config/config/config.h'],
    ['cluster-config/ctl/deep/a.c', 'cluster-config/ctl/base/ctl.h'],
    ['jepsen/runner/a.c', 'tests/cluster/http.h'],
  ];
  const forbidden = [
    ['statemachine/rules/b.c', 'statemachine/machine.h'],
    ['statemachine/store/lmdb/b.c', 'statemachine/types/record.h'],
    ['statemachine/base/b.c', 'statemachine/base/../types/record.h'],
    ['statemachine/rules/d.c', 'statemachine/files/csv/table.h'],
    ['statemachine/rules/e.c', 'statemachine/legacy/merge/merge.h'],
    ['statemachine/files/b.c', 'statemachine/types/record.h'],
    ['cluster-config/archiver/b.c', 'cluster-config/publisher/sink.h'],
    ['consensus/log/b.h', 'consensus/raft/driver.h'],
    ['api/console/b.c', 'api/v1/render.h'],
    ['api/adapters/one/b.c', 'api/adapters/two/two.h'],
    ['api/v1/b.c', 'consensus/gate/gate.h'],
    ['api/unlisted/b.c', 'api/codec/value.h'],
    ['cluster-config/ctl/b.c', 'node/os/fatal.h'],
  ];
  for (const [file, header] of allowed) plant(file, `#include "${header}"\n`);
  assert.equal((await tool('includes.sh')).code, 0);

  for (const [file, header] of forbidden) plant(file, `#include "${header}"\n`);
  const { code, stdout } = await tool('includes.sh');
  assert.equal(code, 1);
  assert.deepEqual(stdout.match(/^[^:\n]+/gm).sort(), forbidden.map(([file]) => file).sort());
});

test('lint rejects a null dereference and an unquoted variable', async () => {
  const source = plant('defect.c', 'int f(void) { int *p = 0; return *p; }\n');
  const script = plant('defect.sh', '#!/bin/sh\nls $1\n');
  const { code, stdout } = await tool('lint.sh', source, script);
  assert.equal(code, 1);
  assert.match(stdout, /NullDereference.*SC2086.*FAILED: clang-tidy shellcheck/s);
});

test('lint follows a va_list of C23, and rejects a stream that may not have opened', async () => {
  const variadic = (name, end) =>
    plant(name, `#include <stdarg.h>\nint f(int n, ...) { va_list a; va_start(a); n += va_arg(a, int); ${end} return n; }\n`);
  const stream = plant('stream.c', '#include <stdio.h>\nvoid f(void) { fclose(tmpfile()); }\n');
  const { stdout } = await tool('lint.sh', variadic('ended.c', 'va_end(a);'), variadic('leaked.c', ''), stream);
  assert.doesNotMatch(stdout, /ended\.c/);
  assert.match(stdout, /leaked\.c.*security\.VAList/);
  assert.match(stdout, /stream\.c.*unix\.Stream/);
});

test('lint covers new files and exempts released files that have moved', async (t) => {
  if (process.env.GIT_HISTORY === 'no') {
    console.log('skipped: the list of files to lint needs the git history');
    return t.skip();
  }
  const files = (await tool('lint.sh', '--list')).stdout.split('\n');
  assert.ok(files.includes('node/os/fatal.c'));
  assert.ok(!files.includes('node/os/crash.c'));
});

test('tidy with a stamp checks what has changed since its last clean run, and names what it skips', async () => {
  const tree = (file, text) => plant(`tree/${file}`, text);
  const script = tree('cluster-config/tools/tidy.sh', readFileSync(join(ROOT, 'cluster-config/tools/tidy.sh')));
  chmodSync(tree('cluster-config/tools/includes.sh', '#!/bin/sh\n'), 0o755);
  const missing = tree('bin/clang-format-22', '#!/bin/sh\nexit 127\n');
  chmodSync(missing, 0o755);
  const env = { PATH: `${dirname(missing)}:${process.env.PATH}` };
  const tidy = async () => (await run('bash', [script, join(dir, 'stamp')], { env })).stdout;
  const date = (file, seconds) => utimesSync(file, seconds, seconds);

  date(tree('node/old.c', 'int old;\n'), 1);
  assert.match(await tidy(), /^tidy: 1 files, nothing to say; not checked: formatting .*clang-format-22/m);
  assert.match(await tidy(), /^tidy: 0 files, nothing to say; not checked: unchanged files/m);
  date(join(dir, 'stamp'), 2);
  tree('node/new.c', '#include <raft.h>\nstatic int counter;\n');
  for (let i = 0; i < 2; i++) assert.match(await tidy(), /belongs to: consensus\n.*mutable state.*\ntidy: 2 findings in 1 files/);
});

test('lint reads a header that no new source includes', async () => {
  const { stdout } = await tool('lint.sh', plant('lone.h', 'static inline int f(void) { int *p = 0; return *p; }\n'));
  assert.match(stdout, /NullDereference.*FAILED: clang-tidy/s);
});

test('the closing list has every skip, and CI fails for a missing package', async () => {
  const programs = [
    plant('shy.js', "require('node:test')('planted', (t) => t.skip('no reason'));\n"),
    `cat ${plant('cmocka', '[  SKIPPED ] test_one\n[  SKIPPED ] 1 test(s), listed below:\n[  SKIPPED ] test_one\n')}`,
  ];
  const list = async (setting) => {
    const env = { PATH: process.env.PATH, MISSING_PACKAGE: setting };
    const { stdout } = await run(join(ROOT, 'tests/run.sh'), ['suite', ...programs], { env });
    return run(join(ROOT, 'tests/skips.sh'), [plant('suite.log', stdout)], { env });
  };
  const { code, stdout } = await list('fail');
  assert.equal(code, 0);
  assert.match(stdout, /^Skipped:\n.*cat: skipped test: test_one\n.*shy.js: skipped test: planted .*no reason\n$/);
  programs.push('echo skipped: haproxy is not installed');
  assert.deepEqual([(await list('')).code, (await list('fail')).code], [0, 1]);
});
