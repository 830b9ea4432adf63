// Archives and plans that earlier releases wrote.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { files, newKey, restore } from '../e2e/archive/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { assertExtends, NEW, oldCtl, RELEASES, statusOf } from './support.js';
import { runPass } from './workload.js';

for (const { version, binary, level } of RELEASES.filter((release) => release.level >= 3)) {
  test(`an archive of ${version} restores at its level`, async (t) => {
    const cluster = await startCluster({ nodes: 1, binary });
    t.after(() => cluster.stop());
    const [node] = cluster.nodes;
    const { identity, recipient } = await newKey(cluster);
    const dir = cluster.path('archive');
    await oldCtl(cluster, 'archive', dir, '--recipient', recipient);
    await runPass(cluster, () => node);
    await oldCtl(cluster, 'archive', dir, '--recipient', recipient);
    assert.equal(files(dir, 'base').length, 1, 'the transactions are only in the log');
    const ledger = await cluster.ledger();
    await node.kill();

    node.binary = NEW;
    if (level < 4) {
      await restore(cluster, dir, '--identity', identity);
    } else {
      await oldCtl(cluster, 'restore-plan', dir, '--identity', identity, '--out', 'plan');
      const options = ['--identity', identity, '--plan', 'plan', '--config', node.writeConfig()];
      assert.match(await cluster.ctlOk('restore', dir, ...options), level < 5 ? /it verifies/ : /the plan has verified it/);
      await node.start().ready();
    }
    assert.equal((await statusOf(node)).feature_level, level);
    assertExtends(await cluster.ledger(), ledger, 'ledger');
    await cluster.ctlOk('verify');
  });
}
