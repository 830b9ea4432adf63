// A reconciliation that fails frees what it has copied of the provider's dialect.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';

test('a failed reconciliation does not leak the merchant id', async (t) => {
  // FLORIND names a node with a sanitizer of its own.
  const env = process.env.FLORIND ? {} : { LD_PRELOAD: 'liblsan.so.0' };
  const cluster = await startCluster({ nodes: 1, config: { http_threads: 16 }, env });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const { id } = await new Slotegrator(cluster).create();
  const { code, stderr } = await cluster.ctl('reconcile', cluster.write('statement.csv', 'a,b\n1,2\n'), '--provider', id);
  assert.notEqual(code, 0);
  assert.match(stderr, /column/);
  await node.stop(); // the sanitizer looks for leaks at the exit
  assert.doesNotMatch(node.log(), /LeakSanitizer/);
});
