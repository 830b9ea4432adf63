// POST /v1/plays under the strict profile: the dialects' rules, and no way around a policy.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { Beexar } from './support/providers/beexar.js';
import { Client } from './support/providers/client.js';
import { staffOf } from './support/providers/staff.js';

const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);

const bet = (id, amount, more) => ({ type: 'bet', id, amount, ...more });
const win = (id, amount, more) => ({ type: 'win', id, amount, ...more });
const rollback = (id, original) => ({ type: 'rollback', id, original });

/** A new provider, and a player with 100 and a session. */
async function setUp(policies) {
  const client = new Client(cluster);
  await cluster.ok('operator', 'POST', '/v1/providers', { id: client.id, profile: 'strict', ...policies });
  const key = await cluster.addKey(client.id, 'provider');
  const wallet = await client.newWallet();
  const { player, currency, token } = wallet;
  const play = async (steps, more) =>
    (await cluster.request(key, 'POST', '/v1/plays', { player, currency, token, steps, ...more })).body;
  const staff = staffOf(client);
  return { client, key, wallet, play, staff, net: () => staff.net(wallet) };
}

const refusal = ({ code, retry }) => [code, retry];

test('a win that overtakes its bet is paid when it is retried', async () => {
  const { play } = await setUp();
  const early = await play([win('w', '25', { bet: 'b' })]);
  assert.deepEqual(refusal(early), ['invalid_bet', true]);
  assert.match(early.detail, /with the same ids/);
  await play([bet('b', '10')]);
  const paid = await play([win('w', '25', { bet: 'b' })]);
  assert.deepEqual(paid, {
    available: '115.00000',
    playable: '115.00000',
    steps: [{ id: 'w', outcome: 'applied', seq: (await cluster.ledger()).at(-1).seq, replayed: false }],
  });
});

test('a prize needs no session, and shows a balance of 0 without one', async () => {
  const { client, play } = await setUp();
  const stranger = { player: randomUUID(), currency: 'EUR', token: undefined };
  await cluster.addPlayer(stranger.player, '100');
  assert.equal((await play([win('w', '50', { kind: 'promo' })], stranger)).available, '0.00000');
  assert.deepEqual(refusal(await play([bet('b', '1')], stranger)), ['session_required', undefined]);
  assert.equal((await play([rollback('r', 'none')], stranger)).available, '0.00000');
  await client.launch(stranger);
  assert.equal((await play([win('w', '50', { kind: 'promo' })], stranger)).available, '150.00000');
});

test('after logout a bet is replayed, and a new one is rejected', async () => {
  const { client, wallet, play, staff } = await setUp();
  await play([bet('b', '10')]);
  await staff.endSession(wallet);
  const again = await play([bet('b', '10')]);
  assert.deepEqual([again.available, again.steps[0].replayed], ['90.00000', true]);
  assert.equal((await play([bet('c', '10')])).code, 'session_expired');
  assert.equal((await play([bet('d', '10')], { token: (await client.newWallet()).token })).code, 'unknown_session');
});

for (const settlement of ['checked', 'once']) {
  test(`${settlement}: a voided bet is reinstated and wins`, async () => {
    const { play } = await setUp({ settlement });
    await play([bet('b', '100')]);
    await play([rollback('v', 'b')]);
    assert.ok((await play([win('w', '250', { bet: 'b' })])).code);
    assert.equal((await play([rollback('u', 'v'), win('w', '250', { bet: 'b' })])).available, '250.00000');
    assert.equal((await play([win('x', '1', { bet: 'b' })])).code, settlement === 'once' ? 'already_settled' : undefined);
  });
}

test('no rollback undoes a void by staff', async () => {
  const { client, wallet, play, net } = await setUp();
  const why = { provider: client.id, player: wallet.player, reason: 'a suspicion' };
  await play([bet('b', '10'), bet('c', '20'), win('w', '5', { bet: 'c' })], { round: 'r' });
  const voids = [];
  for (const id of ['b', 'w']) voids.push((await cluster.ok('platform', 'POST', `/v1/transactions/${id}/void`, why)).id);
  await play([rollback('own', 'b')]);
  await play([rollback('own-c', 'c')]);
  await cluster.ok('platform', 'POST', '/v1/rounds/r/void', { id: 'ticket', ...why });
  for (const original of [...voids, 'b/void', 'w/void', 'own', 'own-c', 'ticket']) {
    assert.doesNotMatch(JSON.stringify(await play([rollback(`undo ${original}`, original)])), /suspicion/);
    assert.equal(await net(), 100, original);
  }
  assert.equal((await play([bet('d', '1')], { round: 'r' })).code, 'round_closed');
  assert.equal((await play([win('x', '1', { bet: 'c' })])).available, '100.00000');

  await play([bet('alone', '10')]);
  const { id } = await cluster.ok('platform', 'POST', '/v1/transactions/alone/void', why);
  for (const step of [rollback('r1', id), rollback('r2', 'alone'), rollback('r3', 'r2')]) await play([step]);
  assert.equal((await play([win('y', '9', { bet: 'alone' })])).available, '100.00000');
  const { wins } = await cluster.ok('platform', 'GET', `/v1/held-wins?player=${wallet.player}`);
  assert.deepEqual(wins.map((each) => each.id).sort(), ['x', 'y']);
});

test('policies, limits and restrictions apply', async () => {
  const policies = { currencies: ['EUR'], max_win: [{ currency: 'EUR', amount: '500' }] };
  const { client, wallet, play, staff } = await setUp(policies);
  assert.equal((await play([bet('usd', '1')], { currency: 'USD' })).code, 'currency_not_allowed');
  assert.equal((await play([win('big', '501', { kind: 'jackpot' })])).available, '100.00000');
  assert.equal((await staff.transaction('big')).held, true);
  const poor = await play([win('w', '1'), bet('poor', '102')]);
  assert.deepEqual([...refusal(poor), poor.playable], ['insufficient_funds', undefined, '100.00000']);
  await staff.limit(wallet, 'stake', '5');
  assert.equal((await play([bet('a', '3'), bet('b', '3')])).code, 'limit_reached');
  await staff.update(wallet, { status: 'blocked' });
  assert.equal((await play([bet('c', '1')])).code, 'player_blocked');
  await client.update({ ip_allow: ['192.0.2.0/24'] });
  assert.deepEqual(refusal(await play([win('w', '1')])), ['forbidden', true]);
});

test("another provider's or player's transaction is out of reach", async () => {
  const [own, other] = [await setUp(), await setUp()];
  await other.play([bet('b', '10')]);
  const { player } = other.wallet;
  assert.equal((await own.play([rollback('r', 'b')], { player })).steps[0].outcome, 'tombstone');
  const neighbour = await other.client.newWallet();
  assert.equal((await other.play([rollback('r', 'b')], { player: neighbour.player })).code, 'player_mismatch');
  assert.equal(await other.net(), 90);
});

test('a provider with a dialect gets 403', async () => {
  const client = await new Beexar(cluster).create();
  const { player, currency } = await client.newWallet();
  const key = await cluster.addKey(client.id, 'provider');
  const { status, text } = await cluster.request(key, 'POST', '/v1/plays', { player, currency, steps: [bet('b', '1')] });
  assert.deepEqual([status, /has a dialect/.test(text)], [403, true]);
});

test('a wrong body is explained, and books nothing', async () => {
  const { play } = await setUp();
  const entries = (await cluster.ledger()).length;
  const many = (n) => Array.from({ length: n }, (_, i) => bet(`b${i}`, '1'));
  for (const [steps, more, expected, item] of [
    [[], {}, /1 to 64 steps/],
    [many(65), {}, /1 to 64 steps/],
    [[], { close_round: true }, /^round/],
    [[bet('b', '1')], { token: '' }, /^token/],
    [[bet('b', '1')], { session: 's' }, /unknown field: session/],
    [[bet('b', '1'), { type: 'adjust', id: 'a', amount: '1' }], {}, /bet, win or rollback/, 1],
    [[bet('b', '1'), bet('b', '1')], {}, /different id/, 1],
    [[bet('b', 1)], {}, /^amount: expected a string/, 0],
    [[bet('b', '-1')], {}, /^amount/, 0],
    [[bet('b', '1', { kind: 'promo' })], {}, /^kind/, 0],
    [[win('w', '1', { bet: '' })], {}, /^bet/, 0],
    [[{ type: 'rollback', id: 'r' }], {}, /missing field: original/, 0],
    [[{ type: 'rollback', id: 'r', original: null }], {}, /original/, 0],
    [[rollback('r', '')], {}, /^original/, 0],
    // The rules would reverse the reference's bet instead of w, and compare the amount with a rounded one.
    [[{ ...rollback('r', 'w'), reference: 'x' }], {}, /unknown field: reference/, 0],
    [[{ ...rollback('r', 'w'), amount: '1.999999' }], {}, /unknown field: amount/, 0],
    [[bet('b', '0.000001')], {}, /amount/],
  ]) {
    const problem = await play(steps, more);
    assert.deepEqual([problem.status, problem.retry, problem.item], [400, undefined, item], problem.detail);
    assert.match(problem.detail, expected);
  }
  assert.equal((await cluster.ledger()).length, entries);
  assert.equal((await play(many(64))).available, '36.00000');
});

test('a play without steps closes its round, and a late win is rounded down', async () => {
  const { wallet, play, staff } = await setUp();
  await play([bet('b', '10')], { round: 'r' });
  assert.deepEqual(await staff.openRounds(wallet), ['r']);
  assert.deepEqual((await play([], { round: 'r', close_round: true })).steps, []);
  assert.deepEqual(await staff.openRounds(wallet), []);
  await play([win('w', '1.999999', { bet: 'b' })]);
  const { bet: named, amount } = await staff.transaction('w');
  assert.deepEqual([named, amount], ['b', '1.99999']);
});

test('refused wins and rollbacks are counted and listed, and recorded bets are not', async () => {
  const { client, play } = await setUp();
  await play([rollback('r', 'none'), win('w', '1', { bet: 'late' })]);
  await play([bet('poor', '101'), win('x', '1')]);
  const { text } = await cluster.request('operator', 'GET', '/metrics');
  assert.match(text, RegExp(`^florin_provider_unpaid_total{[^}]*"${client.id}"[^}]*} 2$`, 'm'));
  const listed = JSON.stringify(await cluster.ok('operator', 'GET', `/v1/providers/${client.id}/requests`));
  assert.deepEqual([/invalid_bet/.test(listed), /"late"/.test(listed), /poor/.test(listed)], [true, true, false]);
});

test('florinctl sends a play', async () => {
  const { key, wallet } = await setUp();
  const args = ['--key', key, 'play', wallet.player, 'EUR', '--token', wallet.token, '--round', 'r'];
  assert.match(await cluster.ctlOk(...args, '--close-round', JSON.stringify([bet('b', '10')])), /90\.00000/);
  assert.match((await cluster.ctl(...args, '[{')).stderr, /STEPS: expected a JSON list/);
});

test("a step may have null in another type's field, but no value", async () => {
  const { play } = await setUp();
  const unset = { amount: null, kind: null, bet: null, original: null };
  const steps = [bet('b', '10'), win('w', '25'), rollback('r', 'w')].map((step) => ({ ...unset, ...step }));
  assert.equal((await play(steps)).available, '90.00000');
  assert.equal((await play([{ ...rollback('r2', 'b'), amount: '1' }])).code, 'unknown_field');
});

test("an error quotes a step's id, and never the player as one", async () => {
  const { play } = await setUp();
  await play([bet('b', '10')]);
  assert.match((await play([bet('b', '11')])).detail, /^id "b": /);
  assert.match((await play([win('w', '1', { bet: 'late' })])).detail, /^transaction "late": /);
  assert.doesNotMatch((await play([bet('c', '1'), bet('b', '11')])).detail, /^id "/);
});

test('a ticket whose result is rolled back is an open stake until its next result', async () => {
  const { wallet, play, staff } = await setUp();
  const openStakes = async () => {
    const query = `from=2020-01-01&to=2099-01-01&currency=EUR`;
    return Number((await cluster.ok('auditor', 'GET', `/v1/reports/liability?${query}`)).rows.at(-1).open_stakes);
  };
  const before = await openStakes();
  for (const [steps, closes, stake] of [
    [[bet('b', '10')], false, 10],
    [[win('w1', '25', { bet: 'b' })], true, 0],
    [[rollback('r1', 'w1')], false, 10],
    [[rollback('r1', 'w1'), win('w2', '5', { bet: 'b' })], true, 0],
    [[rollback('r2', 'w2'), win('w3', '7', { bet: 'b' })], true, 0],
    [[rollback('r3', 'w3')], false, 10],
    [[rollback('void', 'b')], true, 0],
  ]) {
    assert.equal((await play(steps, { round: 't', close_round: closes })).code, undefined);
    assert.deepEqual([(await openStakes()) - before, await staff.openRounds(wallet)], [stake, stake ? ['t'] : []], steps[0].id);
  }
});

test('a ticket that won, was voided and is reinstated is an open stake', async () => {
  const { play } = await setUp();
  const openStakes = async () =>
    Number((await cluster.ok('auditor', 'GET', '/v1/reports/liability?from=2020-01-01&to=2099-01-01&currency=EUR')).rows.at(-1).open_stakes);
  const before = await openStakes();
  for (const [steps, closes, stake] of [
    [[bet('b', '10')], false, 10],
    [[win('w', '25', { bet: 'b' })], true, 0],
    [[rollback('unwin', 'w'), rollback('void', 'b')], true, 0],
    [[rollback('again', 'void')], false, 10],
    [[win('lost', '0', { bet: 'b' })], true, 0],
  ]) {
    assert.equal((await play(steps, { round: 'ticket', close_round: closes })).code, undefined);
    assert.equal(await openStakes() - before, stake, steps[0].id);
  }
});
