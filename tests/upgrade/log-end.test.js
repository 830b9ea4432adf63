// Release 0.9.0 does not know the log's end mark. A node crashes, and changes between both builds.
import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { growStore } from '../e2e/large-store/support.js';
import { balance } from '../e2e/reopening/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { NEW, testWith, V9 } from './support.js';

testWith(V9)('no crash is refused on the way to 0.9.0 and back, and a lost end still is', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: V9, config: { segment_bytes: '512KiB', checkpoint_interval: '1h', reports: 'no' } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await cluster.addPlayer('alice', '100');

  for (const binary of [NEW, V9, NEW, V9, NEW]) {
    await growStore(cluster, 1);
    const before = await balance(cluster, 'alice');
    await node.stop('SIGKILL');
    node.binary = binary;
    await node.start().ready();
    assert.equal(await balance(cluster, 'alice'), before);
  }

  await growStore(cluster, 1);
  await node.stop('SIGKILL');
  const raft = join(node.dataDir, 'raft');
  rmSync(join(raft, readdirSync(raft).filter((name) => name.endsWith('.seg')).sort().at(-1)));
  await node.start().exits(70);
  assert.match(node.log(), /the newest log segment.*is missing/);
});
