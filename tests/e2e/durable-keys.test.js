// A new key or certificate must survive a power failure, so its directory is synced too.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD, createCluster } from './support/cluster.js';
import { run } from './support/util.js';

const { code } = await run('strace', ['true']);
const skip = code === 'ENOENT' ? 'strace is not installed' : code !== 0 && 'needs ptrace';

test('pki init syncs the directory after each rename', { skip }, async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  const { stderr } = await run('strace', ['-y', '-e', 'fsync,/^rename', join(BUILD, 'florinctl'), 'pki', 'init', 'pki', 'test'], { cwd: cluster.dir });
  assert.equal(stderr.match(/^rename.*\nfsync\(\d+<.*\/pki>\) += 0/gm)?.length, 2, stderr);
});
