// Releases 0.7.0 to 0.9.0 and this build copy each other's stores.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { COMPACTING, betUntilPast, copiesOf, growStore } from '../e2e/large-store/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys } from '../e2e/support/site.js';
import { NEW, restartAs, V7, V8, V9 } from './support.js';

for (const [name, sender, receiver] of [['from 0.7.0', V7, NEW], ['to 0.7.0', NEW, V7], ['from 0.8.0', V8, NEW], ['to 0.8.0', NEW, V8],
  ['from 0.9.0', V9, NEW], ['to 0.9.0', NEW, V9]]) {
  test(`one copy ${name}`, async (t) => {
    const cluster = await startCluster({ nodes: 1, binary: sender === NEW ? receiver : sender, config: COMPACTING });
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
