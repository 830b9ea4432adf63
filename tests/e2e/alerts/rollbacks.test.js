// A provider that rolls back the bets that it has just placed is failing. One that voids old bets is not.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { money } from './senders.js';

const PLAYERS = Array.from({ length: 8 }, (_, i) => `player-${i}`);

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const clock = fakeClock(cluster);
await cluster.start();
await cluster.seed();
await Promise.all(PLAYERS.map((id) => cluster.addPlayer(id, '100')));

const rollback = ({ id, player }) => ({ id: `R${id}`, player, currency: 'EUR', original: id });
const failureOf = async (id) => (await cluster.ok('auditor', 'GET', '/v1/request-counts')).recent.find((each) => each.id === id).failure;

let providers = 0;
for (const [route, requestsOf] of Object.entries({
  rollbacks: (bets) => bets.map(rollback),
  batches: (bets) => [{ transactions: bets.map((bet) => ({ type: 'rollback', ...rollback(bet) })) }],
  plays: (bets) => bets.map(({ id, player }) => ({ player, currency: 'EUR', steps: [{ type: 'rollback', id: `R${id}`, original: id }] })),
})) {
  test(`only the rollbacks of recent bets count, in /v1/${route}`, async () => {
    const failureAfter = async (ageS) => {
      const id = `${route}-${providers++}`;
      await cluster.ok('operator', 'POST', '/v1/providers', { id, require_session: false });
      const key = await cluster.addKey(id, 'provider');
      const bets = PLAYERS.map((player) => money(player));
      await Promise.all(bets.map((bet) => cluster.ok(key, 'POST', '/v1/bets', bet)));
      if (ageS > 0) await clock.advance(ageS);
      for (const body of requestsOf(bets)) await cluster.ok(key, 'POST', `/v1/${route}`, body);
      return failureOf(id);
    };
    assert.equal(await failureAfter(0), 'rolled_back');
    // A bet counts as recent if its lookup takes over 100 ms, as it may on a busy machine.
    await waitFor('old bets not to count', async () => (await failureAfter(180)) === undefined);
  });
}

test("a back end's voids are deliberate, and do not count", async () => {
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'disputes', role: 'platform', scopes: ['disputes'], service: true });
  for (const bet of PLAYERS.map((player) => money(player))) {
    await cluster.ok('provider', 'POST', '/v1/bets', bet);
    await cluster.ok(credential, 'POST', `/v1/transactions/${bet.id}/void`, { provider: 'demo', reason: 'A broken game' });
  }
  assert.equal(await failureOf('disputes'), undefined);
});
