// The qtech dialect on two shards: the manual's statuses, bodies and sequences.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { send } from '../support/http.js';
import { runChecklist } from '../support/providers/checklist.js';
import { QTech } from '../support/providers/qtech.js';
import { staffOf } from '../support/providers/staff.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const qtech = await new QTech(home).create();
const staff = staffOf(qtech);

/** The player is on the shard that the client does not call. */
async function newWallet(player = randomUUID()) {
  await site.addPlayer(player, 's2', '100');
  return qtech.launch({ player, currency: 'EUR' });
}

const entry = ({ player }, id) => home.ok('platform', 'GET', `/v1/transactions/${id}?provider=${qtech.id}&player=${player}`);

async function books(call, http, balance) {
  const body = await call;
  assert.deepEqual(body, { http, balance, referenceId: body.referenceId });
  assert.match(body.referenceId, /^\S+$/);
  return body;
}

async function fails(call, http, code) {
  const body = await call;
  assert.deepEqual(body, { http, code, message: body.message });
  assert.match(body.message, /\w/);
  return body;
}

test('the session check needs a live token of an active player', async () => {
  const w = await newWallet('zoë b/c+d');
  assert.equal((await qtech.verifySession(w)).text, '{"balance":100.00,"currency":"EUR"}');
  for (const wrong of [{ token: undefined }, { token: 'never' }, { player: 'nobody' }, { token: (await newWallet()).token }]) {
    await fails(qtech.verifySession({ ...w, ...wrong }), 400, 'INVALID_TOKEN');
  }
  await staff.endSession(w);
  await fails(qtech.verifySession(w), 400, 'INVALID_TOKEN');
});

test('a balance takes any token or none', async () => {
  const w = await newWallet();
  const expected = { http: 200, balance: 100, currency: 'EUR' };
  assert.deepEqual(await qtech.balance(w), expected);
  await staff.endSession(w);
  for (const token of [w.token, 'never', undefined]) assert.deepEqual(await qtech.balance({ ...w, token }), expected);
  await fails(qtech.balance({ ...w, player: 'nobody' }), 400, 'REQUEST_DECLINED');
});

test('balances have two decimals, or eight in a virtual currency, rounded down', async () => {
  await home.ctlOk('currency', 'add', 'BTC', '9');
  for (const [currency, amount, shown] of [['BTC', '0.123456789', '0.12345678'], ['EUR', '1.239', '1.23']]) {
    assert.equal((await qtech.balance(await qtech.newWallet(amount, currency))).text, `{"balance":${shown},"currency":"${currency}"}`);
  }
});

test('the eight sequences of a round', async () => {
  const w = await newWallet();
  const sequences = [
    [['debit', 10]],
    [['debit', 10], ['credit', 0]],
    [['debit', 10], ['debit', 10], ['credit', 0]],
    [['debit', 10], ['credit', 100]],
    [['debit', 10], ['debit', 10], ['credit', 70]],
    [['debit', 10], ['credit', 10], ['credit', 4], ['credit', 5]],
    [['debit', 10], ['rollback', 10]],
    [['debit', 10], ['debit', 5], ['rollback', 5], ['credit', 7]],
  ];
  let balance = 100;
  for (const [round, steps] of sequences.entries()) {
    const bets = [];
    for (const [n, [type, amount]] of steps.entries()) {
      const [id, last] = [`seq-${round}-${n}`, n === steps.length - 1];
      const more = { roundId: `r${round}`, completed: last ? 'True' : round === 4 ? undefined : 'false' };
      const named = type === 'debit' ? [] : [type === 'rollback' ? bets.pop() : round % 2 ? bets[0] : undefined];
      if (type === 'debit') bets.push(id);
      balance += type === 'debit' ? -amount : amount;
      await books(qtech[type](w, id, ...named, `${amount}.00`, more), type === 'rollback' ? 200 : 201, balance);
      assert.deepEqual(await staff.openRounds(w), last ? [] : [more.roundId]);
    }
  }
});

test('a retry gets the first response, byte for byte, also after the session', async () => {
  const w = await newWallet();
  const calls = [
    () => qtech.debit(w, 'a1', '10'),
    () => qtech.credit(w, 'a2', 'a1', '25.50'),
    () => qtech.debit(w, 'a3', '500'),
    () => qtech.rollback(w, 'a4', 'a3', '500'),
    () => qtech.debit(w, 'a5', '1'),
    () => qtech.rollback(w, 'a6', 'a5', '1'),
    () => qtech.rollback(w, 'a7', 'unknown', '1'),
    () => qtech.reward(w, 'a8', '1200.00'),
  ];
  const first = [];
  for (const call of calls) first.push(await call());
  assert.deepEqual(first.map(({ http }) => http), [201, 201, 400, 200, 201, 200, 200, 201]);
  await staff.endSession(w);
  for (const [n, call] of calls.entries()) {
    const { http, text } = await call();
    assert.deepEqual([http, text], [first[n].http, first[n].text]);
  }
  assert.equal(await staff.net(w), 1315.5);
  await fails(qtech.debit(w, 'a1', '11'), 400, 'REQUEST_DECLINED');
});

test('with retry_any_amount, a debit that differs only in its amount gets the first response', async () => {
  const client = await new QTech(home).create();
  await client.update({ dialect: { retry_any_amount: true } });
  const w = await client.newWallet();
  const first = await books(client.debit(w, 'f1', '0.1'), 201, 99.9);
  await books(client.debit(w, 'f2', '1'), 201, 98.9);
  await waitFor('the setting', async () => (await client.debit(w, 'f1', '10.0')).text === first.text);
  await fails(client.debit(w, 'f1', '10', { roundId: 'other' }), 400, 'REQUEST_DECLINED');
  await client.rollback(w, 'f3', 'f4', '1');
  await fails(client.debit(w, 'f4', '1'), 400, 'REQUEST_DECLINED');
  assert.equal(await staff.net(w), 98.9);
});

test('a debit gets each code of the manual, and credits and rollbacks still succeed', async () => {
  const w = await newWallet();
  await books(qtech.debit(w, 'b1', '10'), 201, 90);
  await books(qtech.debit(w, 'b2', '10'), 201, 80);
  await fails(qtech.debit(w, 'b3', '80.01'), 400, 'INSUFFICIENT_FUNDS');
  for (const token of [undefined, 'never']) await fails(qtech.debit({ ...w, token }, 'b4', '1'), 400, 'INVALID_TOKEN');
  for (const more of [{ txnType: 'debit' }, { amount: -1 }, { completed: 'yes' }, { roundId: null }, { currency: 'XXX' }]) {
    await fails(qtech.debit(w, 'b5', '1', more), 400, 'REQUEST_DECLINED');
  }
  await staff.limit(w, 'stake', '25');
  await fails(qtech.debit(w, 'b6', '10'), 400, 'LIMIT_EXCEEDED');
  await staff.update(w, { status: 'blocked' });
  await fails(qtech.verifySession(w), 403, 'ACCOUNT_BLOCKED');
  await fails(qtech.debit(w, 'b7', '1'), 403, 'ACCOUNT_BLOCKED');
  assert.equal((await qtech.balance(w)).balance, 80);
  await books(qtech.credit({ ...w, token: 'never' }, 'b8', 'b1', '5'), 201, 85);
  await books(qtech.rollback({ ...w, token: undefined }, 'b9', 'b2', '10'), 200, 95);
  await fails(qtech.credit({ ...w, player: 'nobody' }, 'b10', undefined, '5'), 400, 'REQUEST_DECLINED');
});

test('a rollback bars an unknown bet, and returns only the whole stake of a known one', async () => {
  const w = await newWallet();
  assert.deepEqual(await qtech.rollback(w, 'c1', 'c2', '10'), { http: 200, balance: 100 });
  await fails(qtech.debit(w, 'c2', '10'), 400, 'REQUEST_DECLINED');
  await fails(qtech.credit(w, 'c3', 'c2', '10'), 400, 'REQUEST_DECLINED');
  await qtech.debit(w, 'c4', '10');
  await fails(qtech.rollback(w, 'c5', 'c4', '4'), 400, 'REQUEST_DECLINED');
  await books(qtech.rollback(w, 'c5', 'c4', '10'), 200, 100);
  await books(qtech.rollback(w, 'c6', 'c4', '10'), 200, 100);
});

test('the win of a free round reaches the bonus that has its promotion code', async () => {
  const w = await newWallet();
  const bonus = { id: 'spins', player: w.player, currency: 'EUR', amount: '0', wagering: 10, max_conversion: '50', expires_s: 600 };
  await home.ok('platform', 'POST', '/v1/bonuses', { ...bonus, free_spins: { provider: qtech.id, reference: 'PROMO-1' } });
  const free = (code) => ({ bonusType: 'FREE_ROUND', bonusPromoCode: code, roundId: code });
  for (const [code, balance] of [['PROMO-1', 100], ['other', 105]]) {
    await books(qtech.debit(w, `bet-${code}`, '0.00', { ...free(code), bonusBetAmount: '20.00' }), 201, balance);
    await books(qtech.credit(w, `win-${code}`, `bet-${code}`, '5.00', free(code)), 201, balance + 5);
  }
  const [funds] = (await home.ok('platform', 'GET', `/v1/players/${w.player}/balances`)).balances;
  assert.deepEqual([Number(funds.available), Number(funds.bonus_balance)], [105, 5]);
  assert.equal((await entry(w, 'bet-PROMO-1')).metadata.free_stake, '20.00');
  const win = await entry(w, 'win-PROMO-1');
  assert.deepEqual([win.kind, win.spins], ['freespin', 'PROMO-1']);
});

test('a reward needs no session, and a status is acknowledged without a body', async () => {
  const w = await newWallet();
  for (const given of [{ rewardType: 'TOURNAMENT_REWARD' }, { rewardTitle: 'Spring cup' }]) {
    await fails(qtech.call('bonus/rewards', w, { txnId: 'prize', amount: 100, ...given }), 400, 'REQUEST_DECLINED');
  }
  await books(qtech.reward(w, 'prize', '12.5'), 201, 112.5);
  const { kind, metadata } = await entry(w, 'prize');
  assert.deepEqual([kind, metadata.rewardTitle], ['promo', 'Spring cup']);
  const { status, text } = await qtech.post('bonus/status', { bonusId: 'b', status: 'CLAIMED' }, { 'pass-key': `Bearer ${qtech.secret}` });
  assert.deepEqual([status, text], [204, '']);
  assert.equal((await qtech.post('bonus/status', '{')).body.code, 'REQUEST_DECLINED');
});

test('a wrong pass key gets 401 on every call, and a disabled provider 500', async () => {
  const w = await newWallet();
  const wrong = new QTech(home, qtech.id);
  const posts = [(c) => c.debit(w, 'd1', '1'), (c) => c.credit(w, 'd2', undefined, '1'),
    (c) => c.rollback(w, 'd3', 'd1', '1'), (c) => c.reward(w, 'd4', '1'), (c) => c.call('bonus/status', w)];
  for (const call of [...posts, (c) => c.verifySession(w), (c) => c.balance(w)]) await fails(call(wrong), 401, 'LOGIN_FAILED');
  const disabled = await new QTech(home).create();
  await disabled.update({ disabled: true });
  for (const call of posts) {
    const { status, body } = await disabled.firstResponse(call);
    assert.deepEqual([status, body.code], [500, 'UNKNOWN_ERROR']);
  }
  assert.equal(await staff.net(w), 100);
});

test('each path has one method, and `transactions` may end in a slash', async () => {
  const w = await newWallet();
  const ask = async (method, route) => {
    const { status, headers, body } = await send(home.nodes[0].url, method, `/p/${qtech.id}/${route}`, qtech.sign(route));
    return [status, headers.allow, body.code];
  };
  assert.deepEqual(await ask('GET', 'transactions'), [405, 'POST', 'REQUEST_DECLINED']);
  assert.deepEqual(await ask('POST', 'accounts/a/balance'), [405, 'GET, HEAD', 'REQUEST_DECLINED']);
  assert.deepEqual(await ask('POST', 'accounts/a/b/balance'), [404, undefined, 'REQUEST_DECLINED']);
  await books(qtech.call('transactions/', w, { txnType: 'DEBIT', txnId: 'e1', roundId: 'e', amount: 1 }), 201, 99);
});

test('florinctl provider test passes, and fails with another pass key', async () => {
  const { code, text } = await runChecklist(qtech);
  assert.ok(code === 0 && text.includes('9 passed, 0 failed, 0 skipped'), text);
  assert.match((await runChecklist(new QTech(home, qtech.id))).text, /expected success, got LOGIN_FAILED/);
});
