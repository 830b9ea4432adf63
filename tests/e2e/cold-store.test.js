// Reads from a store whose disk is slow.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { fakeDisks } from './support/disk.js';
import { metric } from './support/log.js';
import { waitFor } from './support/util.js';

const PATH = '/v1/players/ann/transactions?limit=300';
const PATIENT = { 'Florin-Timeout-Ms': '30000' };
const bet = (id, player) => ({ type: 'bet', id, player, currency: 'EUR', amount: '1' });

let cluster, disks, page;
let others = 0;

before(async () => {
  cluster = await createCluster({ nodes: 3, config: { checkpoint_interval: '200ms', reports: 'no' } });
  disks = fakeDisks(cluster);
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('ann', '1000');
  await cluster.ok('provider', 'POST', '/v1/batches', {
    transactions: Array.from({ length: 400 }, (_, i) => bet(`old${i}`, 'ann')),
  });
  page = await cluster.ok('operator', 'GET', PATH);
});
after(() => cluster.stop());

/** Until the old records have left the node's memtables, and no slow read is kept. */
async function moveToStore(node) {
  const checkpoints = () => metric(node, 'florin_checkpoints_total');
  const first = await checkpoints();
  await waitFor('checkpoints', async () => {
    await cluster.addPlayer(`other${others++}`, '1'); // a checkpoint needs a change
    return (await checkpoints()) > first + 3;
  });
}

for (const [name, query, viaFollower, answeredByLeader] of [
  ['the leader', '', false, true],
  ['a follower', '', true, true],
  ['a follower, stale', '&consistency=stale', true, false],
]) {
  test(`a long page through ${name} pauses, and is the same page`, async () => {
    const leader = await cluster.leader();
    const asked = viaFollower ? cluster.nodes.find((node) => node !== leader) : leader;
    const reader = answeredByLeader ? leader : asked;
    await moveToStore(reader);
    const pauses = await metric(reader, 'florin_query_pauses_total');

    disks.slowReads(reader, 1);
    const response = await asked.request('operator', 'GET', PATH + query, undefined, PATIENT);
    disks.recover(reader);
    assert.deepEqual(response.body, page);
    assert.ok((await metric(reader, 'florin_query_pauses_total')) > pauses + 10);
  });
}

test('a node whose loop was blocked says so', async () => {
  const leader = await cluster.leader();
  const node = cluster.nodes.find((other) => other !== leader);
  await moveToStore(node);
  const blocked = await metric(node, 'florin_loop_blocked_seconds_total');

  disks.slowReads(node, 300);
  const one = '/v1/players/ann/transactions?limit=1&consistency=stale';
  await node.request('operator', 'GET', one, undefined, PATIENT);
  disks.recover(node);
  await waitFor('the metric', async () => (await metric(node, 'florin_loop_blocked_seconds_total')) > blocked + 0.29);
  await waitFor('the line', () => new RegExp(`main loop was blocked.* node=${node.id} blocked_ms=`).test(node.log()));
});
