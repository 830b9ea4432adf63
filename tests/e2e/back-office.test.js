// The back office's lookups and lists, on three nodes so that queries are also forwarded.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

const cluster = await startCluster();
after(() => cluster.stop());

const get = (path, who = 'auditor') => cluster.ok(who, 'GET', `/v1/${path}`);
const post = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
const error = async (path, who = 'auditor') =>
  (await cluster.request(who, 'GET', `/v1/${path}`)).body.code;
const ids = (list) => list.map((item) => item.id).join(' ');
const ann = { player: 'ann', currency: 'EUR' };
const bank = { ...ann, gateway: 'bank' };
for (const player of ['ann', 'anna', 'bob']) await cluster.addPlayer(player, '100');

test('a dispute: the transaction, its round and what settled it', async () => {
  const round = { ...ann, round: 'r1' };
  await post('provider', 'bets', { ...round, id: 'b1', amount: '10' });
  await post('provider', 'bets', { ...round, id: 'b2', amount: '5' });
  await cluster.request('provider', 'POST', '/v1/bets', { ...round, id: 'b3', amount: '500' });
  await post('provider', 'wins', { ...round, id: 'w0', amount: '7', bet: 'b1' });
  await post('provider', 'rollbacks', { ...ann, id: 'x0', original: 'w0' });
  await post('provider', 'wins', { ...round, id: 'w1', amount: '25', bet: 'b1' });
  await post('provider', 'rollbacks', { ...ann, id: 'x2', original: 'b2' });
  const bet = await get('transactions/b1?provider=demo', 'platform');
  assert.deepEqual([bet.provider, bet.settled_by, ids(bet.related)], ['demo', 'w1', 'w0 w1']);
  assert.equal((await get('transactions/b2')).reversed_by, 'x2');
  const view = await get('rounds/r1?provider=demo&player=ann');
  assert.deepEqual([view.state, view.bet, view.won], ['open', '10.00000', '25.00000']);
  assert.equal(ids(view.transactions), 'b1 b2 b3 w0 x0 w1 x2');
  const first = await get('rounds/r1?limit=4');
  const second = await get(`rounds/r1?limit=4&after=${first.next}`);
  assert.deepEqual([ids(second.transactions), second.next], ['x0 w1 x2', null]);
  assert.deepEqual([first.won, second.bet], [view.won, view.bet]);
  await post('provider', 'rounds/r1/close', { id: 'c1', player: 'ann' });
  assert.match(await cluster.ctlOk('round', 'show', 'r1'), /state +closed/);
  const shown = await cluster.ctlOk('transaction', 'show', 'b1', '--provider', 'demo');
  assert.match(shown, /settled_by +w1/);
});

test('an id is found across providers, and providers see only their own', async () => {
  await cluster.ctlOk('provider', 'add', 'scoped', '--require-session', 'no', '--ids-scope', 'player', '--if-missing');
  const key = await cluster.addKey('scoped', 'provider');
  assert.equal(await error('rounds/r1', key), 'unknown_round');
  assert.equal(await error('rounds/r1?provider=demo', key), 'forbidden');
  assert.equal(await error('transactions/b1?provider=demo', key), 'forbidden');
  assert.equal(await error('transactions/b1?provider=demo', 'gateway'), 'forbidden');
  assert.equal(await error('transactions/b1', 'platform'), 'unknown_transaction');
  assert.equal(await error('players/ann/balances?at=2026-01-01', key), 'forbidden');
  assert.equal((await get('transactions/b1', 'provider')).postings, undefined);
  await post(key, 'bets', { ...ann, player: 'bob', id: 'b1', round: 'r1', amount: '1' });
  const owners = (list) => list.map((item) => `${item.provider}/${item.player}`).sort();
  assert.deepEqual(owners((await get('search?q=+b1+')).transactions), ['demo/ann', 'scoped/bob']);
  assert.deepEqual(owners((await get('search?q=r1')).rounds), ['demo/ann', 'scoped/bob']);
  assert.equal(ids((await get('search?q=ann')).players), 'ann anna');
  assert.equal((await get('search?q=ann&limit=1')).more, true);
  assert.equal((await get('transactions/b1?provider=scoped')).player, 'bob');
  assert.equal(await error('transactions/b1'), 'malformed');
  assert.equal(await error('rounds/r1'), 'malformed');
});

test("a provider's own id finds what a dialect stored in shortened form", async () => {
  const own = 'x'.repeat(200);
  const id = `${own.slice(0, 48)}~${createHash('sha256').update(own).digest('hex')}`;
  await post('provider', 'bets', { ...ann, id, round: id, amount: '1' });
  assert.equal((await get(`transactions/${own}?provider=demo`)).id, id);
  assert.equal(ids((await get(`rounds/${own}`)).transactions), id);
  assert.equal(ids((await get(`search?q=${own}`)).transactions), id);
});

test('withdrawals show their state', async () => {
  for (const id of ['confirmed', 'cancelled', 'pending', 'expired']) {
    const life = { expires_s: id === 'expired' ? 1 : 3600 };
    await post('platform', 'withdrawals', { ...bank, ...life, id, amount: '1' });
  }
  await post('platform', 'withdrawals/confirmed/confirm');
  await post('platform', 'withdrawals/cancelled/cancel');
  const expired = async () => (await get('transactions/expired', 'platform')).state === 'expired';
  await waitFor('the hold to expire', expired);
  for (const state of ['confirmed', 'cancelled', 'pending', 'expired']) {
    assert.equal((await get(`transactions/${state}?gateway=bank`)).state, state);
    assert.equal(ids((await get(`withdrawals?status=${state}&player=ann`)).withdrawals), state);
  }
  assert.equal(ids((await get('withdrawals')).withdrawals), 'expired pending cancelled confirmed');
  assert.deepEqual(await get('withdrawals?player=bob'), { withdrawals: [], next: null });
  assert.match(await cluster.ctlOk('withdrawal', 'list', '--status', 'pending'), /ann +bank/);
});

test('a chargeback shows on its deposit, and debt beside the balance', async () => {
  const cy = { ...ann, player: 'cy' };
  await cluster.ctlOk('player', 'add', 'cy', '--if-missing');
  await cluster.ok('operator', 'PATCH', '/v1/gateways/bank', { shared_ids: true });
  await post('gateway', 'deposits', { ...bank, ...cy, id: 'd1', amount: '100' });
  await post('provider', 'bets', { ...cy, id: 'lost', amount: '70' });
  const back = await post('platform', 'chargebacks', { ...bank, ...cy, id: 'cb', original: 'd1' });
  assert.equal(ids((await get('transactions/d1', 'platform')).related), 'cb');
  for (const query of ['', `?at=${back.at}`]) {
    const [{ balance, debt }] = (await get(`players/cy/balances${query}`)).balances;
    assert.deepEqual([balance, debt], ['0.00000', '70.00000']);
  }
  const closed = await cluster.request('platform', 'PATCH', '/v1/players/cy', { status: 'closed' });
  assert.equal(closed.body.code, 'balance_not_zero');
});

test('held wins are listed by state', async () => {
  const policy = { max_win: [{ currency: 'EUR', amount: '50' }] };
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', policy);
  for (const id of ['held', 'released', 'voided']) {
    await post('provider', 'wins', { ...ann, id, round: id, amount: '60' });
  }
  const review = { provider: 'demo', player: 'ann', reason: 'reviewed' };
  await post('platform', 'wins/released/release', review);
  await post('platform', 'rounds/voided/void', { ...review, id: 'v1' });
  assert.equal(ids((await get('held-wins')).wins), 'held');
  const { wins } = await get('held-wins?status=all&player=ann');
  assert.equal(wins.map((win) => win.state).join(' '), 'voided released held');
  const round = await get('rounds/voided');
  assert.deepEqual([round.state, round.won], ['voided', '0.00000']);
  assert.equal(round.transactions.at(-1).type, 'round_void');
  assert.match(await cluster.ctlOk('held-win', 'list'), /held +ann +demo/);
});

test('lists filter and page', async () => {
  await cluster.ctlOk('player', 'freeze', 'anna');
  await cluster.ctlOk('player', 'status', 'bob', 'blocked');
  assert.equal(ids((await get('players?status=frozen')).players), 'anna');
  assert.equal(ids((await get('players?status=blocked')).players), 'bob');
  const first = await get('players?prefix=an&limit=1');
  const second = await get(`players?prefix=an&limit=1&after=${first.next}`);
  assert.deepEqual([ids(first.players), ids(second.players), second.next], ['ann', 'anna', null]);
  assert.deepEqual((await get('providers?prefix=d')).providers, [await get('providers/demo')]);
  assert.equal(ids((await get('providers?status=disabled')).providers), '');
  assert.equal(ids((await get('gateways')).gateways), 'bank');
  assert.deepEqual((await get('currencies')).currencies, [{ code: 'EUR', scale: 5 }]);
  const { id } = await post('platform', 'sessions', { player: 'ann', provider: 'demo', game: 'g' });
  assert.equal(ids((await get('sessions?status=closed')).sessions), '');
  await cluster.ctlOk('session', 'close', id);
  assert.equal(ids((await get('sessions?status=closed&player=ann')).sessions), id);
  assert.equal(ids((await get('sessions?provider=scoped')).sessions), '');
  const rows = { player: 'anna', provider: 'demo', gateway: 'bank', currency: 'EUR', session: id };
  for (const [noun, row] of Object.entries(rows)) {
    assert.ok((await cluster.ctlOk(noun, 'list')).includes(row), noun);
  }
  assert.match(await cluster.ctlOk('whoami'), /principal +office\nrole +platform/);
});

test('bad parameters get an error', async () => {
  for (const [path, code] of [
    ['players?status=pending', 'malformed'],
    ['players?after=zz', 'malformed'],
    [`players?after=${'ab'.repeat(129)}`, 'malformed'],
    [`players?prefix=${'a'.repeat(129)}`, 'malformed'],
    ['sessions?prefix=a', 'unknown_field'],
    ['search', 'bad_id'],
    ['players/ann/transactions?type=player_create', 'malformed'],
    ['players/ann/transactions?from=2027-01-02&to=2027-01-01', 'malformed'],
    ['players/ann/balances?at=yesterday', 'malformed'],
    ['players/nobody/transactions?type=bet', 'unknown_player'],
    ['transactions/b1?provider=demo&gateway=bank', 'malformed'],
  ]) {
    assert.equal(await error(path), code, path);
  }
});
