// Any node takes any request, whichever shard has the player.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { Beexar } from '../support/providers/beexar.js';
import { Evolution } from '../support/providers/evolution.js';
import { Stripe, dispute, payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { balance, bet } from './support.js';

const site = await startShards(3, { nodes: 1 });
after(() => site.stop());
const { home, s2, s3 } = site.shards;

async function newPlayer(shard) {
  const player = randomUUID();
  await site.addPlayer(player, shard, '100');
  return player;
}

test('a bet is applied once, on its shard, from every node', async () => {
  for (const shard of ['home', 's2', 's3']) {
    const body = bet(await newPlayer(shard));
    for (const entry of [s2, home, s3]) {
      const { status, headers } = await entry.request('provider', 'POST', '/v1/bets', body);
      assert.deepEqual([status, headers['florin-shard']], [200, shard]);
      assert.equal(await balance(entry, body.player), 99);
      for (const role of ['provider', 'auditor']) {
        assert.equal((await entry.ok(role, 'GET', `/v1/transactions/${body.id}`)).shard, shard);
      }
    }
  }
  assert.equal((await s2.request('provider', 'GET', '/v1/transactions/none')).status, 404);
});

test('an unknown player is not remembered as unknown', async () => {
  const { body } = await s2.request('provider', 'POST', '/v1/bets', bet('late'));
  assert.equal(body.code, 'unknown_player');
  await site.addPlayer('late', 's3', '5');
  await s2.ok('provider', 'POST', '/v1/bets', bet('late'));
});

test('weights and `shard` steer new players, who never move', async () => {
  const create = async (body) => (await s3.request('platform', 'POST', '/v1/players', body)).body;
  await home.ctlOk('shard', 'weight', 'home', 0);
  await s2.ctlOk('shard', 'weight', 's3', 0);
  assert.match((await home.ctl('shard', 'weight', 's2', 0)).stderr, /At least one shard/);
  for (let i = 0; i < 8; i++) assert.equal((await create({ id: `w${i}` })).shard, 's2');
  assert.match(await s2.ctlOk('player', 'add', 'resident', '--shard', 's3'), /shard +s3/);
  assert.equal((await create({ id: 'resident' })).code, 'already_exists');
  assert.equal((await create({ id: 'resident', shard: 'home' })).code, 'shard_conflict');
  assert.equal((await create({ id: 'other', shard: 'mars' })).code, 'unknown_shard');
  for (const shard of ['home', 's3']) await home.ctlOk('shard', 'weight', shard, 100);
});

test('an import and a batch are split by shard and answered in order', async () => {
  const players = Array.from({ length: 700 }, (_, i) => ({
    id: `imported-${i}`,
    currency: 'EUR',
    balance: String(i + 2),
  }));
  for (const entry of [s2, home]) await entry.ok('platform', 'POST', '/v1/imports/players', { players });
  const items = [...players, { id: 'nobody' }, { id: '' }, players[0], players[0]];
  const transactions = items.map(({ id }) => ({ type: 'bet', ...bet(id) }));
  const { body, headers } = await s3.request('provider', 'POST', '/v1/batches', { transactions });
  assert.equal(headers['florin-shard'], 'home, s2, s3');
  assert.deepEqual(
    body.results.map((result) => (result.status === 200 ? Number(result.balance) : result.code)),
    [...players.map((_, i) => i + 1), 'unknown_player', 'bad_id', 0, 'insufficient_funds'],
  );
});

test('an imported row whose player is rejected changes nothing', async () => {
  const load = async (players) => (await s2.ok('platform', 'POST', '/v1/imports/players', { players })).results;
  const ids = Array.from({ length: 30 }, (_, i) => `brand-${i}`);
  const taken = (i) => i % 3 === 0;
  await load(ids.filter((_, i) => taken(i)).map((id) => ({ id, segment: 'red' })));
  const row = (id, i) => ({ id, segment: 'blue', currency: 'EUR', balance: String(i + 1), ...(i % 2 && { status: 'blocked' }) });
  const results = await load([...ids.map(row), { ...row(ids[1], 1), segment: 'red', status: 'self_excluded' }]);
  assert.equal(results.at(-1).code, 'segment_fixed');
  for (const [i, id] of ids.entries()) {
    const { status } = await home.ok('platform', 'GET', `/v1/players/${id}`);
    const { balances } = await home.ok('platform', 'GET', `/v1/players/${id}/balances`);
    assert.deepEqual([results[i].code, status, balances.map((b) => Number(b.balance))],
      taken(i) ? ['segment_fixed', 'active', []] : [undefined, i % 2 ? 'blocked' : 'active', [i + 1]]);
  }
});

test('tokens and session ids lead to their shard', async () => {
  for (const shard of ['home', 's2']) {
    const player = await newPlayer(shard);
    const password = 'correct horse';
    await s3.ok('platform', 'POST', `/v1/players/${player}/password`, { password });
    const login = await s3.ok(null, 'POST', '/v1/login', { player, password });
    const launch = { player, provider: 'demo', game: 'g', player_token: login.player_token };
    const { id } = await home.ok(null, 'POST', '/v1/sessions', launch);
    const { token } = await s3.ok('platform', 'POST', `/v1/sessions/${id}/rotate`);
    assert.equal((await s3.ok('provider', 'POST', '/v1/authenticate', { token })).player, player);
    await s3.ok('platform', 'DELETE', `/v1/sessions/${id}`);
    assert.ok((await s2.ok('auditor', 'GET', `/v1/sessions/${id}`)).closed_at);
  }
  const token = `s99-${'a'.repeat(43)}`;
  const { body } = await s2.request('provider', 'POST', '/v1/authenticate', { token });
  assert.equal(body.code, 'unknown_session');
});

test('a request that names only a transaction finds its shard, unless two have the id', async () => {
  const [first, second] = [await newPlayer('s2'), await newPlayer('s3')];
  const withdraw = (id, player) =>
    home.ok('gateway', 'POST', '/v1/withdrawals', { ...bet(player), id, gateway: 'bank' });
  await withdraw('once', first);
  await s3.ok('gateway', 'POST', '/v1/withdrawals/once/confirm');
  const { id } = await home.ok('provider', 'POST', '/v1/bets', bet(first));
  await s3.ok('platform', 'POST', `/v1/transactions/${id}/void`, { provider: 'demo', reason: 'r' });
  await withdraw('twice', first);
  await withdraw('twice', second);
  const confirm = (body) => home.request('gateway', 'POST', '/v1/withdrawals/twice/confirm', body);
  assert.equal((await confirm()).body.code, 'shard_conflict');
  assert.equal((await confirm({ player: second })).status, 200);
  assert.deepEqual([await balance(home, first), await balance(home, second)], [99, 99]);
});

test("the audit log has the caller's identity, not the forwarding node's", async () => {
  const player = await newPlayer('s2');
  const headers = { 'florin-request-id': 'traced' };
  await s3.ok('platform', 'PATCH', `/v1/players/${player}`, { status: 'blocked' }, headers);
  await s3.ok('auditor', 'POST', '/v1/verify?shard=s2', undefined, headers);
  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=s2&limit=2');
  assert.deepEqual(
    actions.map(({ principal, request, from }) => [principal, request, from]),
    ['audit', 'office'].map((principal) => [principal, 'traced', '127.0.0.1']),
  );
});

test('game dialects and their secrets work on every shard', async () => {
  const evolution = await new Evolution(s3).create({ test_sid_route: true });
  const wallet = await evolution.launch({ player: await newPlayer('s2'), currency: 'EUR' });
  assert.equal((await evolution.debit(wallet, 'r1', 10)).balance, 90);
  const { sid } = await evolution.call('sid', wallet);
  assert.equal((await evolution.balance({ ...wallet, token: sid })).balance, 90);

  const beexar = await new Beexar(s3).create();
  const grant = { id: 'spins', provider: beexar.id, player: wallet.player, currency: 'EUR' };
  await home.ok('platform', 'POST', '/v1/grants', grant);
  assert.equal(Number((await beexar.freespins('spins', '5')).balance), 0, 'this provider has had no session');
  assert.equal(await balance(home, wallet.player), 95);
  const paid = await home.ok('platform', 'GET', `/v1/grants/spins?provider=${beexar.id}`);
  assert.equal(paid.status, 'paid');
});

test('Stripe events follow their payment', async () => {
  const stripe = await new Stripe(s3).create();
  const deliver = async (event) => assert.equal(await stripe.deliver(event), 200);
  const assign = (id, player) =>
    s3.request('platform', 'POST', `/v1/unallocated/${id}/assign`, { gateway: stripe.id, player });
  const player = await newPlayer('s2');
  await deliver(payment('pi_1', player, 1000));
  await deliver(payment('pi_1', undefined, 1000));
  await deliver(refund('re_1', 'pi_1', 100));
  await deliver(dispute('dp_1', 'pi_1', 200));
  await deliver(refund('re_1', 'pi_1', 100, 'failed'));
  assert.equal(await balance(home, player), 108);

  // A redelivery after the player's creation must not credit the payment a second time.
  const early = Array.from({ length: 9 }, (_, i) => `early-${i}`);
  for (const id of early) {
    await deliver(payment(id, id, 500));
    await home.addPlayer(id, '1');
    await deliver(payment(id, id, 500));
    assert.equal(await balance(home, id), 1);
  }
  const listed = await site.list('/v1/unallocated?limit=2', 'payments');
  assert.deepEqual(listed.map(({ id }) => id).sort(), early);
  for (const id of early) {
    assert.equal((await assign(id, id)).status, 200);
    assert.equal(await balance(home, id), 6);
  }
  await deliver(payment('pi_anonymous', undefined, 500));
  assert.equal((await assign('pi_anonymous', player)).body.shard, 's2');
  assert.equal(await balance(home, player), 113);
});
