// Releases from 0.8.0 on and this build have the same report database, so none rebuilds another's.
import assert from 'node:assert/strict';
import { linkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { allRows, reportMetric } from '../e2e/reports/support.js';
import { Traffic } from '../e2e/reports/traffic.js';
import { startCluster } from '../e2e/support/cluster.js';
import { seededRandom } from '../e2e/support/util.js';
import { NEW, RELEASES, restartAs } from './support.js';

const REPORTS = ['ggr', 'payments', 'liability', 'players', 'bonuses', 'journal', 'trial-balance', 'exceptions'];
const [OLDEST, ...LATER] = RELEASES.filter(({ level }) => level >= 8).map(({ binary }) => binary);

test('the upgrade from 0.8.0 or a later release, and going back, rebuild no report', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: OLDEST });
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
  for (const binary of [NEW, OLDEST, ...LATER.flatMap((later) => [later, NEW, later, NEW])]) {
    await traffic.play(20);
    const before = await readReports();
    await restartAs(node, binary);
    assert.deepEqual(await readReports(), before);
    assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
    assert.equal(statSync(database).ino, statSync(cluster.path('first.db')).ino);
  }
});
