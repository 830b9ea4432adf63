// Linearizable reads without a write.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { fakeDisks } from './support/disk.js';
import { waitFor } from './support/util.js';

const cluster = await createCluster({ config: { election_timeout: '500ms' } });
after(() => cluster.stop());
const disks = fakeDisks(cluster);
await cluster.start();
await cluster.seed();
await cluster.addPlayer('alice', '100');

const bet = (id) => ({ id, player: 'alice', currency: 'EUR', amount: '1' });
const read = (node) => node.request('provider', 'GET', '/v1/players/alice/balances');
const balanceOf = ({ body }) => body.balances[0].balance;
const lastIndex = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body.last_index;

test('reads on any node write no entry', async () => {
  // An election or a background task adds entries, so a disturbed measurement is repeated.
  await waitFor('reads that leave the log as it was', async () => {
    const leader = await cluster.leader();
    const before = await lastIndex(leader);
    for (const node of cluster.nodes) assert.equal(balanceOf(await read(node)), '100.00000');
    assert.ok(before > 0);
    return (await lastIndex(leader)) === before;
  });
});

test('a deposed leader answers no stale read', async () => {
  const old = await cluster.leader();
  const others = cluster.nodes.filter((node) => node !== old);
  await read(old); // opens a connection
  old.process.kill('SIGSTOP');
  const booked = await waitFor('a bet under a new leader', async () => {
    const { status, body } = await others[0].request('provider', 'POST', '/v1/bets', bet('b1'));
    return status === 200 && body;
  });
  // Nothing reaches the old leader from now on.
  await Promise.all(others.map((node) => node.kill()));
  const asked = read(old);
  old.process.kill('SIGCONT');
  assert.equal((await asked).status, 503);
  await Promise.all(others.map((node) => node.start().ready()));
  await old.ready();
  assert.equal(balanceOf(await read(old)), booked.balance);
});

test('a cluster that cannot commit a bet is unready', async () => {
  const leader = await cluster.leader();
  const followers = cluster.nodes.filter((node) => node !== leader);
  // After a slow sync, a main loop leaves the next ones to the log's thread, and goes on echoing.
  for (const node of followers) disks.slow(node, 200);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('slow'));
  for (const node of followers) disks.hang(node);
  const booked = cluster.ok('provider', 'POST', '/v1/bets', bet('hung'));
  await waitFor('/readyz to fail', async () => (await leader.request(null, 'GET', '/readyz')).status === 503);
  for (const node of followers) disks.recover(node);
  await booked;
  await leader.ready();
});
