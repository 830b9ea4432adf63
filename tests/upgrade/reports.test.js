// Reports cover a ledger that release 0.1.0 wrote, also after a downgrade in between.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { compare, secondsUntil } from '../e2e/reports/compare.js';
import { Traffic } from '../e2e/reports/traffic.js';
import { fakeClock } from '../e2e/support/clock.js';
import { createCluster } from '../e2e/support/cluster.js';
import { seededRandom } from '../e2e/support/util.js';
import { NEW, V1, restartAs } from './support.js';

test('reports of a ledger from 0.1.0 equal a naive sum', async (t) => {
  const cluster = await createCluster({ nodes: 1, binary: V1 });
  const [node] = cluster.nodes;
  const clock = fakeClock(cluster, secondsUntil('03-30T12:00', Date.now()));
  const traffic = new Traffic(cluster, seededRandom(1));
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  await traffic.setUp();
  for (const time of ['03-31T18:00', '04-02T06:00']) {
    await restartAs(node, V1);
    await traffic.play(150);
    clock.set(secondsUntil(time, Date.now()));
    await restartAs(node, NEW);
    const seen = await compare(cluster, traffic, Date.parse(clock.now()), ['Europe/Malta']);
    assert.ok(['shortfalls', 'rollback_count', 'expired_hold'].every((what) => seen.has(what)));
  }
});
