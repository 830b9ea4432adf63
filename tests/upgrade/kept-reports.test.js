// The previous release and this build have the same report database, so neither rebuilds the other's.
import assert from 'node:assert/strict';
import { linkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { allRows, reportMetric } from '../e2e/reports/support.js';
import { Traffic } from '../e2e/reports/traffic.js';
import { startCluster } from '../e2e/support/cluster.js';
import { seededRandom } from '../e2e/support/util.js';
import { NEW, OLD, restartAs } from './support.js';

const REPORTS = ['ggr', 'payments', 'liability', 'players', 'bonuses', 'journal', 'trial-balance', 'exceptions'];

test('the upgrade and going back rebuild no report', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: OLD });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const readReports = () => Promise.all(REPORTS.map((name) => allRows(node, name, { group_by: name === 'exceptions' ? '' : 'currency' })));
  const traffic = new Traffic(cluster, seededRandom(1));
  await traffic.setUp();
  await traffic.useLevel2(Date.now);
  traffic.facts.level3Seq = 1;
  await traffic.useLevel3();
  await traffic.useBonuses();
  await readReports();

  // A rebuild makes a new file. The second name keeps the first file's inode from being reused.
  const database = join(node.dataDir, 'reports/reports.db');
  linkSync(database, cluster.path('first.db'));
  for (const binary of [NEW, OLD, NEW]) {
    await traffic.play(20);
    const before = await readReports();
    await restartAs(node, binary);
    assert.deepEqual(await readReports(), before);
    assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
    assert.equal(statSync(database).ino, statSync(cluster.path('first.db')).ino);
  }
});
