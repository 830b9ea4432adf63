// One player's events skip the other players' entries, and are those of the whole feed. SEED=n chooses other traffic.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Traffic } from '../reports/traffic.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { eventsOf, playerOf } from './pages.js';

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const clock = fakeClock(cluster);
const random = seededRandom(process.env.SEED ?? 1);
const traffic = new Traffic(cluster, random);

test("a player's events are the same as in the whole feed, in the same order", async () => {
  await cluster.start();
  await cluster.seed();
  await traffic.setUp();
  await traffic.useLevel2(() => Date.parse(clock.now()));
  await traffic.useLevel3();
  await traffic.useBonuses();
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'clerk', role: 'platform', scopes: ['read', 'corrections'] });
  for (let turn = 0; turn < 4; turn++) {
    const transactions = Array.from({ length: 300 }, (_, i) => ({ type: 'win', id: `w${turn}-${i}`, player: random.pick(['al', 'bo', 'bo']), currency: 'EUR', amount: '1' }));
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
    const correction = { id: `c${turn}`, player: 'al', currency: 'EUR', amount: '5', reason: 'goodwill' };
    assert.equal((await cluster.request(credential, 'POST', '/v1/corrections', correction)).status, 202);
    await cluster.ok('platform', 'POST', '/v1/withdrawals', { id: `out${turn}`, player: 'al', currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 600 });
    await traffic.play(80);
    await clock.advance(700);
  }
  const all = await eventsOf(cluster, { limit: 1000 });
  const types = new Set(all.filter((event) => playerOf(event) === 'al').map(({ type }) => type));
  assert.ok(['withdrawal.expired', 'approval.requested', 'player.created', 'transaction.win'].every((type) => types.has(type)), [...types].join());
  for (const player of new Set(all.map(playerOf).filter(Boolean))) {
    const ids = (events) => events.map(({ id }) => id);
    assert.deepEqual(ids(await eventsOf(cluster, { player, limit: random.pick([7, 50, 1000]) })), ids(all.filter((event) => playerOf(event) === player)), player);
  }

  // A cursor of the player's feed has skipped nothing that follows its event in the whole feed.
  const read = (query) => cluster.ok('auditor', 'GET', `/v1/events?${new URLSearchParams({ limit: 1, ...query })}`);
  for (let page = await read({ player: 'al' }); page.more && page.events.length > 0; page = await read({ player: 'al', after: page.next })) {
    const [{ id, type }] = page.events;
    const { events: [following] } = await read({ after: page.next });
    assert.equal(following?.id, all[all.findIndex((event) => event.id === id) + 1]?.id, `after ${type}`);
  }
});
