// Linearizable reads while release 0.5.0, which echoes no read probe, is among the voters.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { fileNeeds, lead, NEW, restartAs, statusOf, V5 } from './support.js';

fileNeeds(V5);

const cluster = await startCluster({ binary: V5, config: { checkpoint_interval: '200ms', raft_trailing: 10 } });
after(() => cluster.stop());
await cluster.addPlayer('alice', '100');
const [one, two, three] = cluster.nodes;
let bets = 0;

/** Checks that each running node reads a new bet. Resolves to the number of entries that the reads wrote. */
async function entriesOfReads(leader) {
  await lead(leader);
  const bet = { id: `b${bets++}`, player: 'alice', currency: 'EUR', amount: '0.001' };
  const { balance } = await cluster.ok('provider', 'POST', '/v1/bets', bet);
  const before = (await statusOf(leader)).last_index;
  for (let i = 0; i < cluster.running.length; i++) {
    const { balances } = await cluster.ok('provider', 'GET', '/v1/players/alice/balances');
    assert.equal(balances[0].balance, balance);
  }
  return (await statusOf(leader)).last_index - before;
}

test('a leader of either release keeps the barrier', async () => {
  await restartAs(one, NEW);
  await restartAs(two, NEW);
  assert.ok((await entriesOfReads(three)) >= 3);
  assert.ok((await entriesOfReads(one)) >= 3);
  assert.doesNotMatch(three.log(), /malformed/);
});

test('barriers alone get the log compacted', async () => {
  const { last_index } = await statusOf(one);
  await waitFor('the compaction', async () => {
    await cluster.ok('provider', 'GET', '/v1/players/alice/balances');
    return (await statusOf(one)).first_index > last_index + 1;
  });
});

test('reads stop writing when the last voter is upgraded, before any activation', async () => {
  await restartAs(three, NEW);
  await waitFor('reads without an entry', async () => (await entriesOfReads(one)) === 0);
});

test('reads go on when the only other voter is downgraded', async () => {
  await two.stop();
  await restartAs(three, V5);
  assert.ok((await entriesOfReads(one)) >= 2);
});
