// How the benchmarks read the CPU time of threads that come and go.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { cpuMsBetween, threadsOf } from '../bench/support/threads.js';

test('a thread that is listed but has ended is left out', () => {
  using proc = mkdtempDisposableSync(join(tmpdir(), 'florin-proc.'));
  for (const id of [7, 8]) mkdirSync(`${proc.path}/7/task/${id}`, { recursive: true });
  writeFileSync(`${proc.path}/7/task/7/comm`, 'florind\n');
  writeFileSync(`${proc.path}/7/task/7/schedstat`, '5000 20 3\n');
  assert.deepEqual(threadsOf(7, proc.path), [{ id: 7, name: 'florind', ns: 5000 }]);
});

test('an ended thread takes nothing from the sum, and a new one counts whole', () => {
  const before = [{ id: 1, ns: 1e6 }, { id: 2, ns: 50e6 }];
  const after = [{ id: 1, ns: 3e6 }, { id: 3, ns: 4e6 }];
  assert.equal(cpuMsBetween(before, after), 6);
});
