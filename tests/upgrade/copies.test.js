// The previous release and this build copy each other's stores.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { COMPACTING, betUntilPast, copiesOf, growStore } from '../e2e/large-store/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys } from '../e2e/support/site.js';
import { NEW, OLD, restartAs } from './support.js';

for (const [name, sender, receiver] of [['from', OLD, NEW], ['to', NEW, OLD]]) {
  test(`one copy ${name} the previous release`, async (t) => {
    const cluster = await startCluster({ nodes: 1, binary: OLD, config: COMPACTING });
    t.after(() => cluster.stop());
    await cluster.addPlayer('alice', '100');
    await restartAs(cluster.nodes[0], sender);
    await growStore(cluster, 6);
    await betUntilPast(cluster, 'florin_first_index');
    const [standby] = await addStandbys(cluster, [Object.assign(cluster.newNode(), { binary: receiver })]);
    await betUntilPast(cluster, 'florin_first_index');
    assert.equal(copiesOf(standby), 1);
    await cluster.ctlOk('verify', '--replicas');
  });
}
