// This build's `florinctl doctor` reads the nodes of the previous release, and follows an upgrade.
import { test } from 'node:test';

import { finds } from '../e2e/doctor/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { NEWEST_LEVEL, VERSION } from '../e2e/support/version.js';
import { NEW, OLD, PREVIOUS, PREVIOUS_LEVEL, restartAs } from './support.js';

test('every check runs, and an unfinished upgrade is a warning', async (t) => {
  const cluster = await startCluster({ binary: OLD });
  t.after(() => cluster.stop());
  const usual = /^warning (archive|provider)/;
  await finds(cluster, [/^warning archive/, /^warning provider -: demo/]);
  const leader = await cluster.leader();
  const [first, second] = cluster.nodes.filter((node) => node !== leader);
  await restartAs(first, NEW);
  await finds(cluster, [new RegExp(`^warning version home: node . runs ${VERSION}, while others run ${PREVIOUS}`)], { usual });
  for (const node of [second, leader]) await restartAs(node, NEW);
  await finds(cluster, [new RegExp(`^warning version home: the feature level is ${PREVIOUS_LEVEL}, and every member supports ${NEWEST_LEVEL}`)], { usual });
});
