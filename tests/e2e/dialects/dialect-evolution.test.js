// The evolution dialect: its rules and error mapping.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { Evolution } from '../support/providers/evolution.js';
import { staffOf } from '../support/providers/staff.js';

// A retry has another status than a first attempt, so a slow machine must not cause one.
const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());
const evolution = await new Evolution(cluster).create({ deadline_ms: 30_000 });
const staff = staffOf(evolution);

async function expect(call, status, balance) {
  const body = await call;
  assert.deepEqual([body.status, body.balance], [status, balance]);
}

// Each row has earlier requests, then the status and balance of a debit of 10, a credit of 25
// and a cancel with the same refId.
const SETTLED = 'BET_ALREADY_SETTLED';
const EXISTS = 'BET_ALREADY_EXIST';
const UNKNOWN = 'BET_DOES_NOT_EXIST';
const table = [
  [[], ['OK', 90], [UNKNOWN, 100], [UNKNOWN, 100]],
  [['credit'], ['OK', 90], [UNKNOWN, 100], [UNKNOWN, 100]],
  [['debit'], [EXISTS, 90], ['OK', 115], ['OK', 100]],
  [['debit', 'credit'], [EXISTS, 115], [SETTLED, 115], [SETTLED, 115]],
  [['debit', 'cancel'], [EXISTS, 100], [SETTLED, 100], [SETTLED, 100]],
  [['cancel'], ['FINAL_ERROR_ACTION_FAILED', 100], [UNKNOWN, 100], [UNKNOWN, 100]],
];
const amounts = { debit: 10, credit: 25, cancel: 99 };

for (const [history, debit, credit, cancel] of table) {
  test(`a refId after [${history}], under the usual and under a new id`, async () => {
    for (const [route, result] of Object.entries({ debit, credit, cancel })) {
      for (const newId of [false, true]) {
        const w = await evolution.newWallet();
        const ref = w.session;
        for (const earlier of history) await evolution[earlier](w, ref, amounts[earlier]);
        const id = newId ? `new-${ref}` : undefined;
        await expect(evolution[route](w, ref, amounts[route], id), ...result);
      }
    }
  });
}

test('credits that race a cancel settle the bet once', async () => {
  const w = await evolution.newWallet();
  await evolution.debit(w, 'race', 10);
  const credits = ['x', 'y', 'z'].map((id) => evolution.credit(w, 'race', 10, id));
  await Promise.all([evolution.cancel(w, 'race', 10), ...credits]);
  assert.equal(await staff.net(w), 100);
});

test('a round takes many debits and does not stay open', async () => {
  const w = await evolution.newWallet();
  await evolution.debit(w, 'a1', 1);
  await evolution.debit(w, 'a2', 1);
  await expect(evolution.credit(w, 'a1', 0), 'OK', 98);
  await expect(evolution.credit(w, 'a1', 7), SETTLED, 98);
  await expect(evolution.cancel(w, 'a2', 1), 'OK', 99);
  await expect(evolution.debit(w, 'a3', 500), 'INSUFFICIENT_FUNDS', 99);
  await expect(evolution.cancel(w, 'a3', 500), UNKNOWN, 99);
  await evolution.debit({ ...w, round: 'cancelled' }, 'a4', 1);
  await evolution.cancel({ ...w, round: 'cancelled' }, 'a4', 1);
  assert.deepEqual(await staff.openRounds(w), []);
  await expect(evolution.debit(w, 'a5', 1), 'OK', 98);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  const { game, metadata } = await staff.transaction('Da5');
  assert.deepEqual([game, metadata.refId], ['table', 'a5']);
});

test('a known id with other content is never reported as taken', async () => {
  const w = await evolution.newWallet();
  await evolution.debit(w, 'b1', 1);
  await expect(evolution.debit(w, 'b1', 50), 'INVALID_PARAMETER', 99);
  await expect(evolution.debit(w, 'b2', 1, 'Db1'), 'INVALID_PARAMETER', 99);
  await expect(evolution.cancel(await evolution.newWallet(), 'b1', 1), 'INVALID_PARAMETER', 100);
  await expect(evolution.cancel(w, 'b1', 1), 'OK', 100);
});

test('expiry stops check, balance and debit, but not credit or cancel', async () => {
  const w = await evolution.newWallet();
  const check = () => evolution.call('check', { ...w, currency: undefined });
  assert.equal((await check()).sid, w.token);
  await evolution.debit(w, 'c1', 1);
  await evolution.debit(w, 'c2', 1);
  await staff.endSession(w);
  await expect(check(), 'INVALID_SID');
  await expect(evolution.balance(w), 'INVALID_SID');
  await expect(evolution.debit(w, 'c3', 1), 'INVALID_SID', 98);
  await expect(evolution.credit({ ...w, token: 'another' }, 'c1', 5), 'OK', 103);
  await expect(evolution.cancel(w, 'c2', 1), 'OK', 104);
  await expect(evolution.balance({ ...w, player: 'nobody' }), 'INVALID_SID');
});

test('amounts are exact, beyond what a double holds', async () => {
  const w = await evolution.newWallet('90071992547409');
  const cases = [
    ['90071992547.40993', '90071992547.40993'],
    ['1.100000', '1.10000'],
    ['1.0E7', '10000000.00000'],
    ['25e-5', '0.00025'],
    ['0.0123E+2', '1.23000'],
  ];
  for (const [sent, booked] of cases) {
    await evolution.debit(w, sent, sent);
    assert.equal((await staff.transaction(`D${sent}`)).amount, booked);
  }
  for (const amount of ['0.000001', '-1', '-0.5', '1e60', '1e999', 'null', 'true']) {
    assert.equal((await evolution.debit(w, 'bad', amount)).status, 'INVALID_PARAMETER', amount);
  }
});

test('a jackpot with six decimals is paid once, rounded down', async () => {
  const w = await evolution.newWallet();
  const promoTransaction = { type: 'JackpotWin', id: 'p1', amount: '1.234569', jackpots: [{}] };
  const payout = () => evolution.call('promo_payout', w, { game: null, promoTransaction });
  await expect(payout(), 'OK', 101.23456);
  await expect(payout(), 'OK', 101.23456);
  const { kind, metadata } = await staff.transaction('p1');
  assert.deepEqual([kind, metadata.exact_amount], ['jackpot', '1.234569']);
});

test('limits are named, on a repeat too, and a blocked player is locked', async () => {
  for (const [kind, name] of Object.entries({ stake: 'TURNOVER', loss: 'LOSS' })) {
    const w = await evolution.newWallet();
    await staff.limit(w, kind, '1');
    await expect(evolution.debit(w, kind, 2), `CASINO_LIMIT_EXCEEDED_${name}`, 100);
    await expect(evolution.debit(w, kind, 2), `CASINO_LIMIT_EXCEEDED_${name}`, 100);
    await staff.update(w, { status: 'blocked' });
    await expect(evolution.debit(w, `${kind}2`, 1), 'ACCOUNT_LOCKED', 100);
    await expect(evolution.call('check', w), 'ACCOUNT_LOCKED');
  }
});

test('/sid exists only with its setting', async () => {
  const w = await evolution.newWallet();
  assert.equal((await evolution.post('sid', { userId: w.player })).status, 404);
  await evolution.update({ dialect: { test_sid_route: true } });
  const { sid } = await evolution.call('sid', { player: w.player });
  await expect(evolution.balance({ ...w, token: sid }), 'OK', 100);
});

test('the secret may be encoded or not, and guessing is throttled', async () => {
  const client = await Object.assign(new Evolution(cluster), { secret: 'a+b/c-0123456=' }).create();
  const w = await client.newWallet();
  await expect(client.balance(w), 'OK', 100);
  client.sign = () => ({ path: `/p/${client.id}//balance?x=1&authToken=a+b/c-0123456=` });
  await expect(client.balance(w), 'OK', 100);
  const wrong = new Evolution(cluster, client.id);
  await expect(wrong.balance(w), 'INVALID_TOKEN_ID');
  let guesses = 0;
  while ((await wrong.attempt('balance', {})).body.status !== 'TEMPORARY_ERROR') {
    assert.ok(++guesses < 200);
  }
});

test('a promotional payout leaves the round waiting for its credit', async () => {
  const w = await evolution.newWallet();
  await evolution.debit(w, 'd1', 10);
  await expect(evolution.promo(w, 'd2', 1), 'OK', 91);
  await expect(evolution.promo(w, 'd3', 2, { jackpots: [{}] }), 'OK', 93);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  await expect(evolution.credit(w, 'd1', 20), 'OK', 113);
  await expect(evolution.promo(w, 'd4', 4), 'OK', 117);
  assert.deepEqual(await staff.openRounds(w), []);
});

test('game-wise settlement pays one credit in a round, and any promotion', async () => {
  for (const [setting, second, balance] of [[false, 'OK', 161], [true, SETTLED, 121]]) {
    const settings = { deadline_ms: 30_000, game_wise_settlement: setting };
    const client = await new Evolution(cluster).create(settings);
    const w = await client.newWallet();
    for (const ref of ['a', 'b']) await client.debit(w, ref, 10);
    await client.promo(w, 'before', 1);
    await expect(client.credit(w, 'b', 40), 'OK', 121);
    await expect(client.credit(w, 'b', 40), SETTLED, 121);
    await expect(client.credit(w, 'a', 40), second, balance);
    await expect(client.promo(w, 'after', 1), 'OK', balance + 1);
    await client.debit({ ...w, round: 'next' }, 'c', 1);
    await expect(client.credit({ ...w, round: 'next' }, 'c', 5), 'OK', balance + 5);
  }
});

test('a credit for a voided bet is held, and the stake that its release takes is not open', async () => {
  const w = await evolution.newWallet();
  const { send, read, release } = moneyOf(cluster);
  const openStakes = async () => Number((await read('reports/liability?currency=EUR')).rows.at(-1).open_stakes);
  const newest = async (type) => (await read(`players/${w.player}/transactions?type=${type}&limit=1`)).transactions[0].id;
  const before = await openStakes();
  await expect(evolution.debit(w, w.session, 50), 'OK', 50);
  assert.equal(await openStakes(), before + 50);
  await send('platform', `transactions/${await newest('bet')}/void`, { provider: evolution.id, player: w.player, reason: 'stuck' });
  await expect(evolution.credit(w, w.session, 800), 'OK', 100);
  await release(w.player, await newest('win'), { provider: evolution.id });
  await expect(evolution.balance(w), 'OK', 850);
  assert.deepEqual([await openStakes(), await staff.openRounds(w)], [before, []]);
});

test('the ledger verifies', () => staff.verify());
