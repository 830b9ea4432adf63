// A dialect's bet, with its token check and its balance, is one Raft commit of one command.
// It needs no read on the leader, before or after.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { ALL_PROVIDERS } from '../support/providers/games.js';
import { waitFor } from '../support/util.js';

const cluster = await startCluster();
after(() => cluster.stop());

const BETS = 6; // two through each node
const COUNTERS = ['florin_commit_index', 'florin_group_size_sum', 'florin_reads_total'];

/** Metrics are published periodically, so this waits until they include ledger entry `seq`. */
function counters(leader, seq) {
  return waitFor('current metrics', async () => {
    const { text } = await leader.request('operator', 'GET', '/metrics');
    const value = (name) => Number(RegExp(`^${name} (\\d+)`, 'm').exec(text)[1]);
    return value('florin_applied_seq') >= seq && COUNTERS.map(value);
  });
}

for (const [name, game] of Object.entries(ALL_PROVIDERS)) {
  test(`${name}: one commit for each bet`, async () => {
    // A sidecar's play reads its provider from its node's own state, so that node must not lead.
    const [node] = cluster.nodes;
    const client = await new game.Client(cluster).create(name === 'sportsbook' ? { endpoints: node.url } : undefined);
    const wallet = await client.newWallet();
    const bet = async () => assert.ok(game.accepted(await game.bet(client, wallet, randomUUID(), 1)));

    // An election, a retry or a clock tick adds commits, so a disturbed measurement is repeated.
    await waitFor(`${BETS} commits for ${BETS} bets`, async () => {
      if (name === 'sportsbook' && (await cluster.leader()) === node) {
        await cluster.ctlOk('cluster', 'transfer', cluster.nodes[1].id);
      }
      const leader = await cluster.leader();
      const seq = (await cluster.ledger()).length + 1;
      await bet();
      const before = await counters(leader, seq);
      for (let i = 0; i < BETS; i++) await bet();
      const after = await counters(leader, seq + BETS);
      assert.deepEqual(after.map((count, i) => count - before[i]), [BETS, BETS, 0]);
      return true;
    });
  });
}
