// The slotegrator dialect: its rules and error mapping.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { staffOf } from '../support/providers/staff.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const slotegrator = await new Slotegrator(cluster).create();
const staff = staffOf(slotegrator);

/** `result` is a balance or an error code. Returns the wallet's transaction id. */
async function expect(call, result) {
  const body = await call;
  assert.equal(body.error_code ?? body.balance, result, body.error_description);
  return body.transaction_id;
}

test('a round; a repeat has the first id and the current balance', async () => {
  const w = await slotegrator.newWallet();
  await expect(slotegrator.balance(w), 100);
  const id = await expect(slotegrator.bet(w, 'a1', '2.5000000000', { finished: 0 }), 97.5);
  assert.match(id, /^\d+$/);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  await expect(slotegrator.win(w, 'a2', '5', { finished: 1 }), 102.5);
  assert.deepEqual(await staff.openRounds(w), []);
  const retry = { casino_request_retry_count: 1, session_id: 'other' };
  assert.equal(await expect(slotegrator.bet(w, 'a1', '2.5', retry), 102.5), id);
  await expect(slotegrator.bet(w, 'a3', '103'), 'INSUFFICIENT_FUNDS');
  await expect(slotegrator.bet(w, 'a1', '3'), 'INTERNAL_ERROR');
});

test('tips, free spins and unknown types of win', async () => {
  const w = await slotegrator.newWallet();
  await expect(slotegrator.bet(w, 'b1', '1', { type: 'tip' }), 99);
  await expect(slotegrator.bet(w, 'b2', '5', { type: 'freespin', freespin_id: 'f' }), 99);
  await expect(slotegrator.refund(w, 'b3', 'b2', '5'), 99);
  await expect(slotegrator.win(w, 'b4', '0', { type: 'freespin' }), 99);
  await expect(slotegrator.win(w, 'b5', '2', { type: 'new_prize', round_id: '' }), 101);
  const { kind, metadata } = await staff.transaction('b5');
  assert.deepEqual([kind, metadata.type], ['promo', 'new_prize']);
});

test("a further refund answers the first refund's id", async () => {
  const w = await slotegrator.newWallet();
  await slotegrator.bet(w, 'known', '10');
  for (const bet of ['known', 'unknown']) {
    const first = await expect(slotegrator.refund(w, `${bet}1`, bet, '10'), 100);
    for (const n of [1, 2, 2]) {
      assert.equal(await expect(slotegrator.refund(w, bet + n, bet, '10'), 100), first);
    }
  }
  await expect(slotegrator.bet(w, 'unknown', '10'), 'INTERNAL_ERROR');
  await slotegrator.win(w, 'c1', '1');
  await expect(slotegrator.refund(w, 'c2', 'c1', '1'), 'INTERNAL_ERROR');
});

test('a refund of another amount returns the stake, or fails under exact_refunds', async () => {
  const client = await new Slotegrator(cluster).create({ exact_refunds: true });
  const w = await client.newWallet();
  await client.bet(w, 'd1', '10');
  await client.bet(w, 'd2', '10');
  await expect(client.refund(w, 'd3', 'd1', '10.00'), 90);
  await expect(client.refund(w, 'd4', 'd2', '50'), 'INTERNAL_ERROR');
  await client.update({ dialect: { exact_refunds: false } });
  await expect(client.refund(w, 'd4', 'd2', '50'), 100);
});

test('a rollback undoes exactly what it lists, however long the list', async () => {
  const w = await slotegrator.newWallet();
  await slotegrator.bet(w, 'kept', '1');
  await slotegrator.bet(w, 'e1', '10');
  await slotegrator.win(w, 'e2', '30');
  const unknown = Array.from({ length: 200 }, (_, n) => ['bet', `late${n}`, '1']);
  const listed = [['win', 'e2', '30'], ['bet', 'e1', '10'], ...unknown];
  const first = await slotegrator.rollback(w, 'e3', listed);
  assert.deepEqual([first.balance, first.rollback_transactions], [99, listed.map(([, id]) => id)]);
  assert.deepEqual(await slotegrator.rollback(w, 'e3', listed), first);
  await expect(slotegrator.rollback(w, 'e4', listed.slice(0, 3)), 99);
  await expect(slotegrator.bet(w, 'late199', '1'), 'INTERNAL_ERROR');
  assert.equal((await staff.transaction('e3')).type, 'rollback');
});

test('a refund can be rolled back, alone or with its bet', async () => {
  const w = await slotegrator.newWallet();
  for (const id of ['f', 'g']) {
    await slotegrator.bet(w, `${id}1`, '10');
    await slotegrator.refund(w, `${id}2`, `${id}1`, '10');
  }
  const both = [['bet', 'f1', '10'], ['refund', 'f2', '10']];
  for (const id of ['f3', 'f3', 'f4']) await expect(slotegrator.rollback(w, id, both), 100);
  for (const id of ['g3', 'g3', 'g4']) {
    await expect(slotegrator.rollback(w, id, [['refund', 'g2', '10']]), 90);
  }
  await expect(slotegrator.refund(w, 'g2', 'g1', '10'), 90);
});

test('the rollback of a spent win becomes a debt', async () => {
  const w = await slotegrator.newWallet();
  await slotegrator.win(w, 'h1', '50');
  await slotegrator.bet(w, 'h2', '140');
  await expect(slotegrator.rollback(w, 'h3', [['win', 'h1', '50']]), 0);
  assert.equal(await staff.net(w), -40);
});

test('an ended session stops bets; an unknown one only under require_session', async () => {
  const client = await new Slotegrator(cluster).create({}, { require_session: false });
  const w = await client.newWallet();
  await staff.endSession(w);
  await expect(client.bet(w, 'i1', '1'), 'INTERNAL_ERROR');
  await expect(client.win(w, 'i2', '1', { round_id: 'earlier' }), 101);
  await expect(client.bet({ ...w, token: 'own' }, 'i3', '1'), 100);
  await client.update({ require_session: true });
  await expect(client.bet({ ...w, token: 'own' }, 'i4', '1'), 'INTERNAL_ERROR');
  await expect(client.balance(await slotegrator.newWallet()), 'INTERNAL_ERROR');
});

test('the signature covers the rebuilt form, the merchant and the time', async () => {
  const w = await slotegrator.newWallet();
  const odd = { Zed: "a b+~*'é&=", empty: '', a: 1, a0: 2, 'a_[x]': 3, A: 4 };
  await expect(slotegrator.call('balance', w, odd), 100);
  const clocks = [{ clockOffsetS: -32 }, { clockOffsetS: 300 }];
  for (const change of [{ secret: 'x' }, { merchant: 'x' }, ...clocks]) {
    const client = Object.assign(new Slotegrator(cluster), slotegrator, change);
    await expect(client.bet(w, 'j1', '1'), 'INTERNAL_ERROR');
  }
});

test('bad requests move nothing', async () => {
  const w = await slotegrator.newWallet();
  await slotegrator.bet(w, 'k1', '1');
  for (const amount of ['', '-1', '1,5', '1.', '1e', '0.000001', '9'.repeat(30)]) {
    await expect(slotegrator.bet(w, 'k2', amount), 'INTERNAL_ERROR');
  }
  const tooMany = Array(1025).fill(['bet', 'k1', '1']);
  for (const listed of [[], [['bet', 'k1', '1'], ['bet']], tooMany]) {
    await expect(slotegrator.rollback(w, 'k3', listed), 'INTERNAL_ERROR');
  }
  for (const text of ['', 'a=%', 'a=%00', 'a=1&a=2', `a=${'x'.repeat(300_000)}`]) {
    await expect((await slotegrator.post('callback', text)).body, 'INTERNAL_ERROR');
  }
  await expect(slotegrator.call('other', w), 'INTERNAL_ERROR');
  await expect(slotegrator.balance({ ...w, player: 'nobody' }), 'INTERNAL_ERROR');
  assert.equal(await staff.net(w), 99);
});

test('a list of more than 64 KiB is booked', async () => {
  const w = await slotegrator.newWallet();
  const listed = Array.from({ length: 450 }, (_, i) => ['bet', `long-${i}`.padEnd(60, '-'), '1']);
  await slotegrator.bet(w, listed.at(-1)[1], '1');
  await expect(slotegrator.rollback(w, 'long'.padEnd(50, '-'), listed), 100);
});

test('a bet that was rolled back stays undone when its refund is rolled back', async () => {
  const w = await slotegrator.newWallet();
  await slotegrator.bet(w, 'x1', '40');
  await slotegrator.refund(w, 'x2', 'x1', '40');
  await expect(slotegrator.rollback(w, 'x3', [['bet', 'x1', '40']]), 100);
  await expect(slotegrator.rollback(w, 'x4', [['refund', 'x2', '40']]), 100);
});

test('a free bet replays after debit_free_bets has changed', async () => {
  for (const debited of [false, true]) {
    const client = await new Slotegrator(cluster).create({ debit_free_bets: debited });
    const w = await client.newWallet();
    const bet = (amount) => client.bet(w, 'free', amount, { type: 'freespin' });
    const id = await expect(bet('1'), debited ? 99 : 100);
    await client.update({ dialect: { debit_free_bets: !debited } });
    assert.equal(await expect(bet('1'), debited ? 99 : 100), id);
    await expect(bet('2'), 'INTERNAL_ERROR');
  }
});

test('the ledger verifies', () => staff.verify());
