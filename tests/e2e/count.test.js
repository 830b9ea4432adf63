// How tests/bench/count.sh judges a node's instructions. A stand-in for Node.js supplies the count.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { ROOT } from './support/cluster.js';
import { run } from './support/util.js';

test('a slow run can pass, but cannot fail or become the baseline', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'florin-count.'));
  t.after(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'tests/bench'), { recursive: true });
  for (const name of ['node', 'valgrind']) writeFileSync(join(cwd, name), '#!/bin/sh\necho "$COUNT"\n', { mode: 0o755 });
  const count = (COUNT, ...options) => run(join(ROOT, 'tests/bench/count.sh'), ['node', 'build', ...options], {
    cwd, env: { PATH: `${cwd}:${process.env.PATH}`, SHLVL: '1', COUNT },
  });

  assert.equal((await count('1000', '--renew')).code, 0);
  assert.equal((await count('2000 slow', '--renew')).code, 1);
  assert.match((await count('1050 slow')).stdout, /baseline 1000: 1 passed/);
  assert.match((await count('1051 slow')).stdout, /skipped: 1051 instructions/);
  assert.equal((await count('1051')).code, 1);
});
