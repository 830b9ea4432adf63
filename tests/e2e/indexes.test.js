// Indexed reads must agree with a scan of the ledger, for records written at level 1, during the
// backfill and after it. SEED varies the run.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from './support/clock.js';
import { createCluster } from './support/cluster.js';
import { randomPlay } from './support/random-play.js';
import { takeData, unpack } from './support/stored.js';
import { seededRandom } from './support/util.js';

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;
const { time, keys, shards, session, oldWin } = unpack('0.1.0/unindexed', cluster.path('stored'));
takeData(cluster, cluster.path('stored/home'), { id: shards.home.id, keys });
fakeClock(cluster, Math.ceil((time - Date.now()) / 1000));
await node.start().ready();

const { int: random, pick } = seededRandom(process.env.SEED ?? 1);
const get = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
const seqs = (entries) => entries.map((entry) => entry.seq);
// Later wins and rollbacks also name the first and the last bets of level 1.
const bets = (await cluster.ledger())
  .filter(({ type, id, outcome }) => type === 'bet' && id !== 'old-bet' && outcome === 'applied')
  .map(({ type, id, player, currency, round }) => ({ type, id, player, currency, amount: '1', round }));
const play = randomPlay(cluster, { int: random, pick }, 'u', bets);

test('the backfill survives a crash, and reads wait for it', async () => {
  await play(2);
  await cluster.addPlayer('late', '1000000', 'USD');
  await node.kill();
  await node.start().ready();
  const early = await node.request('auditor', 'GET', '/v1/withdrawals?consistency=stale');
  assert.match(early.body.detail, /being indexed: about \d+ records/);
  assert.equal((await node.request('platform', 'GET', '/v1/transactions/out')).status, 200);
  assert.equal((await get('withdrawals?status=pending')).withdrawals[0].id, 'out');
  assert.equal((await get('sessions?player=two')).sessions[0].id, session.id);
  await play(5);
});

async function history(player, query) {
  const all = [];
  for (let page = {}; page.next !== null; all.push(...page.transactions)) {
    const before = page.next ? `&before=${page.next}` : '';
    page = await get(`players/${player}/transactions?${query}&limit=${50 + random(200)}${before}`);
  }
  return seqs(all).reverse();
}

test('history, past balances, rounds and references match the ledger', async () => {
  const ledger = await cluster.ledger();
  const byId = new Map(ledger.map((entry) => [entry.id, entry]));
  const roundOf = (e) => e.round ?? (e.outcome === 'applied' && byId.get(e.original)?.round);
  for (let i = 0; i < 60; i++) {
    const player = pick(['busy', 'two', 'late']);
    const own = ledger.filter((entry) => entry.player === player);
    const matching = (filter) => seqs(own.filter(filter));
    const [from, to] = [pick(ledger).at, pick(ledger).at].sort();
    assert.deepEqual(
      await history(player, `from=${from}&to=${to}&type=win`),
      matching((e) => e.at >= from && e.at <= to && e.type === 'win'),
    );
    const { balances } = await get(`players/${player}/balances?at=${to}`);
    assert.equal(balances.length, player === 'busy' ? 1 : 2);
    for (const { currency, balance } of balances) {
      const last = own.findLast((e) => e.at <= to && e.currency === currency);
      assert.equal(balance, last?.balance ?? '0.00000', `${player} ${currency} ${to}`);
    }
    const { bet, round } = pick(own.filter((entry) => entry.type === 'win'));
    const inRound = matching((entry) => roundOf(entry) === round);
    assert.deepEqual(seqs((await get(`rounds/${round}?player=${player}`)).transactions), inRound);
    assert.deepEqual(await history(player, `round=${round}`), inRound);
    const related = matching((entry) => (entry.bet ?? entry.original) === bet);
    assert.deepEqual(seqs((await get(`transactions/${bet}`)).related), related);
  }
  assert.deepEqual(await history('busy', 'type=deposit'), [1]);
});

test('a win from level 1 settles its bet', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { settlement: 'once' });
  const again = await cluster.request('provider', 'POST', '/v1/wins', { ...oldWin, id: 'again' });
  assert.equal(again.body.code, 'already_settled');
});

test('a session from level 1 counts for require_session and ends on self-exclusion', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { require_session: true });
  const read = (player) => cluster.request('provider', 'GET', `/v1/players/${player}/balances`);
  assert.deepEqual([(await read('two')).status, (await read('busy')).status], [200, 422]);
  await cluster.ok('platform', 'PATCH', '/v1/players/two', { status: 'self_excluded' });
  assert.ok((await get(`sessions/${session.id}`)).closed_at);
  await cluster.ctlOk('verify');
});
