// An expiry needs a log entry, which a full disk refuses.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { listEvents, typesOf } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;

async function restart(disk_reserve) {
  await node.stop();
  Object.assign(node.config, { disk_reserve });
  node.writeConfig();
  node.start();
}

test('the feed has an end while writes are refused, and the expiry comes later', async () => {
  await cluster.addPlayer('alice', '5');
  await cluster.ok('platform', 'POST', '/v1/withdrawals', { id: 'w', player: 'alice', currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 2 });
  await restart('1024GiB');
  await waitFor('the hold to expire', async () => (await cluster.ok('platform', 'GET', '/v1/withdrawals?status=expired')).withdrawals.length);
  const { events, next, more } = await cluster.ok('platform', 'GET', '/v1/events?type=withdrawal.*');
  assert.equal(more, false);

  await restart('256MiB');
  events.push(...(await listEvents(cluster, 'type=withdrawal.*', next)));
  assert.deepEqual(typesOf(events), ['withdrawal.expired']);
});
