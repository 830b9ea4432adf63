// Release 0.7.0 and this build copy each other's stores.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { COMPACTING, betUntilPast, copiesOf, growStore } from '../e2e/large-store/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys } from '../e2e/support/site.js';
import { NEW, restartAs, V7 } from './support.js';

for (const [name, sender, receiver] of [['from', V7, NEW], ['to', NEW, V7]]) {
  test(`one copy ${name} the earlier release`, async (t) => {
    const cluster = await startCluster({ nodes: 1, binary: V7, config: COMPACTING });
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
