// A voided play has two versions, and a row of the exceptions report is closed once. Players live on
// the second shard unless a test says otherwise, and every request goes to the first.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { reconcile } from '../../files/support.js';
import { correction, hire, outcome, payment, unique } from '../../staff/desk.js';
import { addStaff } from '../../staff/support.js';
import { moneyOf } from '../../support/money.js';
import { Adyen } from '../../support/providers/adyen.js';
import { Stripe, payment as cardPayment } from '../../support/providers/stripe.js';
import { startSite } from './support.js';

const { home, newPlayer, onEachShard, verify } = await startSite();
const { post, send, read, update, money, play, release, cashAndDebt, statement, listed } = moneyOf(home);
home.stopsAtNotices = true;
await home.ok('operator', 'PATCH', '/v1/providers/demo', { allow_adjust: true });
const scopes = ['read', 'disputes', 'payments', 'corrections', 'approve'];
for (const name of ['anna', 'ben']) home.keys[name] = await addStaff(home, name, { scopes });
const stripe = await new Stripe(home).create();

const reason = 'game log';
const codesOf = ({ body }) => body.notices?.map(({ code }) => code);
const rowsOf = async (player, kind) => (await read(`reports/exceptions?player=${player}&kind=${kind}`)).rows;
const roundOf = (player) => read(`rounds/r?provider=demo&player=${player}`);
const voidRound = (player) => send('platform', 'rounds/r/void', { id: unique('v'), provider: 'demo', player, reason });
const voidEntry = (player, id) => send('platform', `transactions/${id}/void`, { provider: 'demo', player, reason });
const resolve = (who, { seq, id, player }, more) => post(who, `exceptions/${seq}/resolve`, { id, player, reason, ...more });

/** A bet of 10, a win of 100 and an adjustment of -60. */
async function playWithFee(player) {
  const { id: bet } = await play('bets', player, '10');
  const items = [{ type: 'win', id: unique('t'), amount: '100', bet }, { type: 'adjust', id: unique('t'), amount: '-60' }];
  await send('provider', 'transactions', money(player, undefined, { round: 'r', items }));
  return bet;
}

/** The row of a gateway's deposit of 700 for a player who was frozen at the time. */
async function rejectedDeposit(player) {
  await update(player, { frozen: true });
  assert.equal((await post('gateway', 'deposits', payment(player, '700'))).status, 422);
  await update(player, { frozen: false });
  return (await rowsOf(player, 'rejected_deposit'))[0];
}

test('the release of a win takes both voided bets of its round again', async () => {
  const player = await newPlayer('100');
  await play('bets', player, '50');
  const { id: bet } = await play('bets', player, '50');
  await voidRound(player);
  await release(player, (await play('wins', player, '200', { bet })).id);
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[200, 0], []]);
});

test('the void of a round reverses its adjustment', async () => {
  const player = await newPlayer('100');
  await playWithFee(player);
  await voidRound(player);
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[100, 0], []]);
});

test('a voided win that is rolled back and booked anew is held, until an approver takes a version', async () => {
  const player = await newPlayer('100');
  const { id: bet } = await play('bets', player, '10');
  const { id: original } = await play('wins', player, '400', { bet });
  await voidEntry(player, original);
  await send('provider', 'rollbacks', money(player, undefined, { original }));
  const win = await play('wins', player, '400', { bet });
  assert.deepEqual([win.held, await cashAndDebt(player)], [true, [90, 0]]);

  const [row] = await rowsOf(player, 'after_void');
  assert.deepEqual((await roundOf(player)).after_void, [{ seq: win.seq, id: win.id, amount: row.amount }]);
  assert.equal(Number(row.amount), 400);
  assert.equal(outcome(await resolve('anna', row)), 'choice_required');
  const [clerk, boss] = [await hire(home, '10'), await hire(home, '5000')];
  const approval = await clerk.ask(`exceptions/${row.seq}/resolve`, { id: row.id, player, version: 'provider', reason });
  const { operation: asked } = await read(`approvals/${approval}`);
  assert.deepEqual([asked.type, asked.player, asked.resolves, asked.resolves_id, asked.version], ['resolve', player, row.seq, row.id, 'provider']);
  assert.deepEqual(await cashAndDebt(player), [90, 0]);
  const { body: { posted } } = await boss.approve(approval);
  assert.deepEqual([Number(posted[0].released), await cashAndDebt(player), await listed(player)], [400, [490, 0], []]);
  assert.equal(outcome(await resolve('anna', row, { version: 'casino' })), 'already_resolved');
});

for (const round of ['r', undefined]) {
  test(`a void replaces its play's row, and is not repeated once it is undone, ${round ? 'in' : 'without'} a round`, async () => {
    const player = await newPlayer('100');
    const { id: bet } = await play('bets', player, '10', { round });
    const [big, small] = [await play('wins', player, '5000', { bet, round }), await play('wins', player, '1', { bet, round })];
    await voidEntry(player, small.id);
    await play('wins', player, '200', { bet, round });
    const [row] = await rowsOf(player, 'after_void');
    await voidEntry(player, big.id);
    assert.equal(outcome(await resolve('platform', row, { version: 'provider' })), 'stale');
    const [newer, ...others] = await rowsOf(player, 'after_void');
    assert.deepEqual([newer.id, Number(newer.amount), others], [`${big.id}:void`, 5201, []]);
    const { stderr } = await home.ctl('exception', 'resolve', `${newer.seq}`, '--id', newer.id, '--player', player, '--reason', reason);
    assert.match(stderr, /decide it with `exception resolve SEQ VERSION`/);
    assert.equal(outcome(await resolve('platform', newer, { version: 'provider' })), 200);
    assert.equal(outcome(await post('platform', `transactions/${big.id}/void`, { provider: 'demo', player, reason })), 'stale');
    assert.deepEqual(await cashAndDebt(player), [5291, 0]);
  });
}

test('the refund of a rejected deposit that staff have credited is listed', async () => {
  const player = await newPlayer();
  const deposit = await rejectedDeposit(player);
  const close = (row, amount) => send('platform', 'corrections', { ...correction(player, amount), resolves: row.seq, resolves_id: row.id });
  await close(deposit, '700');
  assert.equal(outcome(await post('gateway', 'refunds', { ...payment(player, '700'), original: deposit.id })), 'invalid_deposit');
  const [refund] = await rowsOf(player, 'rejected_refund');
  assert.equal(Number(refund.amount), 700);
  await close(refund, '-700');
  assert.deepEqual([await cashAndDebt(player), await rowsOf(player, 'rejected_refund')], [[0, 0], []]);
});

onEachShard('two people who obey one row correct it once', { cash: '100' }, async (player) => {
  const row = await rejectedDeposit(player);
  const stopped = await post('anna', 'corrections', correction(player, '700'));
  assert.deepEqual(stopped.body.notices.map(({ code, seq, id }) => [code, seq, id]), [['exception', row.seq, row.id]]);
  const named = (more) => ({ ...correction(player, '700'), resolves: row.seq, resolves_id: row.id, ...more });
  assert.equal(outcome(await post('anna', 'corrections', named({ resolves_id: 'other' }))), 'stale');
  for (const wrong of [{ resolves_id: undefined }, { resolves: undefined }, { resolves: 0 }, { resolves: `${row.seq}` }]) {
    assert.equal(outcome(await post('anna', 'corrections', named(wrong))), 'malformed');
  }
  await home.ctlOk('correction', 'add', unique('c'), player, 'EUR', '700', '--reason', reason, '--resolves', `${row.seq}`, '--resolves-id', row.id);
  assert.equal(outcome(await post('ben', 'corrections', named())), 'already_resolved');
  assert.equal(outcome(await resolve('ben', row)), 'already_resolved');
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[800, 0], [['correction', 700]]]);
});

test('a clerk who assigns a payment that the back end has credited is stopped', async () => {
  const player = await newPlayer();
  const id = unique('pi');
  await stripe.deliver(cardPayment(id, 'nobody', 50_000));
  await send('platform', 'deposits', { ...payment(player, '500'), gateway: stripe.id });
  assert.deepEqual(codesOf(await post('anna', `unallocated/${id}/assign`, { gateway: stripe.id, player, reason })), ['same_amount']);
  assert.deepEqual(await cashAndDebt(player), [500, 0]);
});

test('the late refund of a deposit that was charged back is taken', async () => {
  const player = await newPlayer();
  const { id: original } = await send('gateway', 'deposits', payment(player, '100'));
  for (const path of ['chargebacks', 'refunds']) await send('gateway', path, { ...payment(player, '100'), original });
  assert.deepEqual(await cashAndDebt(player), [0, 100]);
});

// From 100, the round of playWithFee is voided. The provider then sends a further win of 20.
for (const [version, left, bet, won, adjustments] of [['provider', 150, 10, 120, -60], ['casino', 100, 0, 0, 0], ['both', 120, 0, 20, 0]]) {
  test(`the version ${version} leaves ${left}, in its preview and in every report`, async () => {
    const player = await newPlayer('100');
    const named = await playWithFee(player);
    await voidRound(player);
    await play('wins', player, '20', { bet: named });
    const [row] = await rowsOf(player, 'after_void');
    assert.equal(Number(row.amount), 50);
    const { body: { effects: [effect] } } = await resolve('anna', row, { version, dry_run: true });
    assert.deepEqual([Number(effect.before.available) + Number(effect.available), await cashAndDebt(player)], [left, [100, 0]]);

    await home.ctlOk('exception', 'resolve', `${row.seq}`, version, '--id', row.id, '--player', player, '--reason', reason);
    assert.deepEqual(await cashAndDebt(player), [left, 0]);
    assert.deepEqual(await listed(player), version === 'both' ? [['win_without_stake', 20]] : []);
    const [totals] = (await read(`reports/players?player=${player}`)).rows;
    assert.deepEqual([totals.bets, totals.wins, totals.adjustments, totals.held].map(Number), [bet, won, adjustments, 0]);
    const round = await roundOf(player);
    assert.deepEqual([Number(round.bet), Number(round.won), round.after_void], [bet, won, undefined]);
    assert.deepEqual(round.voids.map(({ amount }) => Number(amount)), { provider: [], casino: [100, 20], both: [100] }[version]);
    const lines = (await statement(player)).map(({ description }) => description);
    assert.equal(lines.includes('Win paid again: its cancellation was undone'), version === 'provider');
    const { differences } = await reconcile(home, { provider: 'demo', by: 'round' }, ['round,player,currency,bet,win', `r,${player},EUR,10,60`]);
    assert.equal(differences.some((each) => each.player === player), version !== 'provider');
    const { events } = await read(`events?player=${player}&limit=100`);
    assert.deepEqual([events.at(-1).type, events.at(-1).data.category], ['transaction.resolve', version]);
  });
}

test('a deposit is listed once its gateway has reported it, and a dismissal closes the row', async () => {
  const player = await newPlayer();
  await update(player, { status: 'self_excluded' });
  const deposit = payment(player, '700');
  assert.equal(outcome(await post('platform', 'deposits', deposit)), 'self_excluded');
  assert.deepEqual(await listed(player), []);
  assert.equal(outcome(await post('gateway', 'deposits', deposit)), 'self_excluded');
  assert.deepEqual(await listed(player), [['rejected_deposit', 700]]);
  const [row] = await rowsOf(player, 'rejected_deposit');
  assert.equal(outcome(await resolve('anna', { ...row, seq: 'first' })), 'malformed');
  assert.equal(outcome(await resolve('anna', row)), 200);
  assert.deepEqual([await listed(player), (await read(`players/${player}/balances`)).balances], [[], []]);
});

test('a deposit that a dialect has set aside is no rejected deposit, wherever it is assigned', async () => {
  const [player, other, id] = [await newPlayer(), await newPlayer(undefined, 'home'), unique('pi')];
  await update(player, { status: 'self_excluded' });
  await stripe.deliver(cardPayment(id, player, 70_000));
  const assign = (to) => post('platform', `unallocated/${id}/assign`, { gateway: stripe.id, player: to });
  assert.equal(outcome(await assign(player)), 'self_excluded');
  assert.deepEqual(await listed(player), []);
  assert.equal(outcome(await assign(other)), 200);
  assert.deepEqual([await listed(player), await cashAndDebt(other)], [[], [700, 0]]);
});

onEachShard('the refund of a payment without a player is stopped by an equal correction', async (player, shard) => {
  const [id, amount] = [unique('pi'), shard === 'home' ? 321 : 432];
  await stripe.deliver(cardPayment(id, 'nobody', amount * 100));
  const refund = () => post('anna', `unallocated/${id}/refund`, { gateway: stripe.id, reason });
  const credit = await send('platform', 'corrections', correction(player, `${amount}`));
  assert.deepEqual((await refund()).body.notices.map((each) => [each.code, each.player, each.id]), [['same_amount', player, credit.id]]);
});

test('a payment under another name than its dialect uses is refused, unless it is a repeat', async () => {
  const player = await newPlayer();
  const report = (path, gateway, id, more) => post('platform', path, { ...payment(player, '100', id), gateway, ...more });
  const refused = await report('deposits', stripe.id, 'cs_test_1');
  assert.deepEqual([outcome(refused), /pi_/.test(refused.body.detail)], ['bad_id', true]);
  assert.equal(outcome(await report('deposits', stripe.id, 'order-1')), 200);
  assert.match((await report('chargebacks', stripe.id, 'dp_1:second', { original: 'order-1' })).body.detail, /under dp_1:2\./);
  const adyen = await new Adyen(home).create();
  assert.equal(outcome(await report('deposits', adyen.id, 'cs_test_2')), 200);
  assert.match((await report('chargebacks', adyen.id, 'D1:2', { original: 'cs_test_2' })).body.detail, /under D1:second\./);
  assert.deepEqual(await cashAndDebt(player), [200, 0]);

  const late = new Stripe(home);
  await send('operator', 'gateways', { id: late.id });
  assert.equal(outcome(await report('deposits', late.id, 'cs_test_3')), 200);
  await late.update({ dialect: late.dialect });
  assert.equal((await report('deposits', late.id, 'cs_test_3')).body.replayed, true);
  assert.equal(outcome(await report('deposits', late.id, 'cs_test_4')), 'bad_id');
});

test('both ledgers verify, and their totals agree', async () => {
  await verify();
  const { rows } = await read('reports/trial-balance');
  assert.equal(rows.reduce((sum, { balance }) => sum + Number(balance), 0), 0);
  const [{ held }] = (await read('reports/liability')).rows;
  assert.deepEqual([Number(held), (await read('held-wins')).wins], [0, []]);
});
