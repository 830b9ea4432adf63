// A payout leaves once: holds, locks, debts and returns, and the keys that report payments.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { reconcile } from '../../files/support.js';
import { hire, outcome, payment, unique } from '../../staff/desk.js';
import { moneyOf } from '../../support/money.js';
import { SERVICE_KEY, startSite } from './support.js';

const { home, newPlayer, onEachShard, verify } = await startSite();
const { post, send, read, update, ctl, money, play, lock, terms, funds, cashAndBonus, cashAndDebt, statement, listed } =
  moneyOf(home);

const withdrawal = (id) => read(`transactions/${id}`);

test('a hold no longer expires once someone has tried to confirm it', async () => {
  const [paid, frozen] = [await newPlayer('60'), await newPlayer('5001')];
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const hold = async (player, amount) => (await send('gateway', 'withdrawals', { ...payment(player, amount), expires_s: 600 })).id;
  const [byAgent, byGateway, untouched] = [await hold(paid, '60'), await hold(frozen, '5000'), await hold(frozen, '1')];
  const approval = await agent.ask(`withdrawals/${byAgent}/confirm`, { gateway: 'bank' });
  await update(frozen, { frozen: true });
  assert.equal(outcome(await post('gateway', `withdrawals/${byGateway}/confirm`, {})), 'player_frozen');
  const expires = async (id) => 'expires_at' in (await withdrawal(id));
  assert.deepEqual([await expires(byGateway), await expires(untouched)], [false, true]);

  const [listed] = (await read(`withdrawals?player=${paid}`)).withdrawals;
  for (const shown of [listed, await withdrawal(byAgent)]) {
    assert.deepEqual([shown.state, shown.expires_at, shown.approval, shown.confirmation_approval], ['pending', undefined, approval, approval]);
  }
  assert.equal(outcome(await boss.post(`withdrawals/${byAgent}/cancel`, { gateway: 'bank' })), 'confirmation_waiting');
  assert.equal(outcome(await boss.approve(approval)), 200);
  await update(frozen, { frozen: false });
  await send('gateway', `withdrawals/${byGateway}/confirm`, {});
  assert.deepEqual([await cashAndBonus(paid), await cashAndBonus(frozen)], [[0, 0], [0, 0]]);
});

test("a withdrawal keeps its own approval beside its confirmation's", async () => {
  const player = await newPlayer('60');
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const request = payment(player, '60');
  const own = await agent.ask('withdrawals', request);
  await boss.approve(own);
  const waiting = await agent.ask(`withdrawals/${request.id}/confirm`, { gateway: 'bank' });
  const shown = await withdrawal(request.id);
  assert.deepEqual([shown.approval, shown.confirmation_approval], [own, waiting]);
  await boss.reject(waiting);
  assert.equal((await withdrawal(request.id)).confirmation_approval, undefined);
  assert.equal(outcome(await boss.post(`withdrawals/${request.id}/cancel`, { gateway: 'bank' })), 200);
});

test('a lock stops withdrawals and confirmations, and nothing else', async () => {
  const player = await newPlayer('10');
  const { id } = await send('platform', 'withdrawals', payment(player, '1'));
  const confirm = () => post('platform', `withdrawals/${id}/confirm`, {});
  assert.equal(outcome(await update(player, { withdrawals_locked: true })), 'malformed');
  const locked = await ctl('player', 'lock-withdrawals', player, '--reason', 'identity check');
  assert.deepEqual([locked.withdrawals_locked, locked.frozen], [true, false]);
  assert.equal(outcome(await post('platform', 'withdrawals', payment(player, '1'))), 'withdrawals_locked');
  assert.equal(outcome(await confirm()), 'withdrawals_locked');
  await send('provider', 'bets', money(player, '1'));
  await send('platform', 'deposits', payment(player, '1'));
  assert.equal((await ctl('player', 'unlock-withdrawals', player)).withdrawals_locked, undefined);
  assert.equal(outcome(await confirm()), 200);

  const types = 'player.withdrawals_locked,player.withdrawals_unlocked';
  const { events } = await read(`events?player=${player}&type=${types}`);
  assert.deepEqual([events.map(({ type }) => type).join(), events.map(({ data }) => data.withdrawals_locked)], [types, [true, false]]);
  const timeline = await read(`players/${player}/timeline`);
  assert.equal(timeline.events.find(({ withdrawals_locked }) => withdrawals_locked).reason, 'identity check');
});

test('a lock by compliance is lifted only by compliance, or by a key without scopes', async () => {
  const player = await newPlayer('10');
  const keyWith = async (...options) => (await ctl('key', 'add', unique('person'), 'platform', ...options)).credential;
  const [officer, narrow, supervisor] =
    [await keyWith('--preset', 'compliance'), await keyWith('--scopes', 'compliance'), await keyWith('--preset', 'supervisor')];
  const change = (key, body) => home.request(key, 'PATCH', `/v1/players/${player}`, { reason: 'source of funds', ...body });
  const lock = async (key, withdrawals_locked) => outcome(await change(key, { withdrawals_locked }));
  assert.deepEqual([await lock(supervisor, true), await lock(supervisor, false)], [200, 200]);
  for (const lifter of [narrow, 'platform']) {
    assert.deepEqual([await lock(officer, true), await lock(supervisor, true), await lock(supervisor, false)], [200, 200, 'compliance_lock']);
    assert.equal((await read(`players/${player}`)).locked_by_compliance, true);
    assert.equal(await lock(lifter, false), 200);
  }
  assert.equal((await change(narrow, { withdrawals_locked: true, frozen: true })).status, 403);
  assert.equal((await read(`players/${player}`)).locked_by_compliance, undefined);
});

for (const [control, code] of [['withdrawals_locked', 'withdrawals_locked'], ['frozen', 'player_frozen']]) {
  test(`a payout whose confirmation meets ${control} is not cancelled in passing`, async () => {
    const player = await newPlayer('1000');
    const [agent, boss] = [await hire(home, '10'), await hire(home, '5000')];
    const hold = async () => (await send('gateway', 'withdrawals', payment(player, '500'))).id;
    const [paid, waiting] = [await hold(), await hold()];
    const approval = await agent.ask(`withdrawals/${waiting}/confirm`, { gateway: 'bank' });
    const cancel = async (id, more) => outcome(await boss.post(`withdrawals/${id}/cancel`, { gateway: 'bank', ...more }));
    await update(player, { [control]: true, reason: 'check' });

    assert.equal(outcome(await post('gateway', `withdrawals/${paid}/confirm`, {})), code);
    const { at, ...refused } = (await read(`withdrawals?player=${player}`)).withdrawals.find(({ id }) => id === paid).confirmation_refused;
    assert.deepEqual([refused, Date.parse(at) > 0], [{ principal: 'bank', code }, true]);
    assert.match(await home.ctlOk('withdrawal', 'list', '--player', player), new RegExp(code));
    assert.deepEqual([await cancel(paid, { reason: 'asked' }), await cancel(paid, { not_paid: true })], ['confirmation_waiting', 'malformed']);
    assert.equal(outcome(await boss.approve(approval)), code);
    assert.equal(await cancel(waiting, { not_paid: true, reason: 'checked' }), 'confirmation_waiting');
    assert.deepEqual(await cashAndBonus(player), [0, 0]);

    await update(player, { [control]: false });
    assert.equal(outcome(await boss.approve(approval)), 200);
    await ctl('withdrawal', 'cancel', paid, '--gateway', 'bank', '--not-paid', '--reason', 'bounced', '--key', boss.credential);
    assert.deepEqual(await cashAndBonus(player), [500, 0]);
  });
}

onEachShard('`paid` books a payout under a lock, but not for a person', { cash: '500' }, async (player) => {
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  const person = await hire(home, '1000');
  assert.equal(outcome(await person.post(`withdrawals/${id}/confirm`, { paid: true })), 'forbidden');
  assert.equal((await ctl('withdrawal', 'confirm', id, '--paid')).category, 'paid_under_lock');
  assert.equal(outcome(await post('platform', `withdrawals/${id}/cancel`, {})), 'hold_closed');
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[0, 0], [['withdrawal_forced', 500]]]);
});

onEachShard('a cancellation after a refused confirmation is listed until the payout is booked', { cash: '500' }, async (player) => {
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  assert.equal(outcome(await post('platform', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
  await send('platform', `withdrawals/${id}/cancel`, {});
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[500, 0], [['withdrawal_in_doubt', 500]]]);

  await play('bets', player, '200');
  await send('platform', `withdrawals/${id}/confirm`, { paid: true });
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[0, 200], [['debt', 200], ['withdrawal_forced', 500]]]);
  const { state, settled_by } = await read(`transactions/${id}`);
  assert.deepEqual([state, settled_by], ['confirmed', `${id}:confirm`]);
  const { rows } = await read(`reports/exceptions?player=${player}&kind=win_with_settle,withdrawal_forced`);
  assert.deepEqual(rows.map(({ original }) => original), [id]);
});

onEachShard('a smaller confirmation after a refused one lists the rest', { cash: '500' }, async (player) => {
  const { id } = await send('gateway', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  await post('gateway', `withdrawals/${id}/confirm`, { amount: '400' });
  await lock(player, false);
  await send('gateway', `withdrawals/${id}/confirm`, { amount: '300' });
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[200, 0], [['withdrawal_in_doubt', 200]]]);
});

onEachShard('a returned payout leaves the reports and the net deposit limit', { cash: '200' }, async (player, shard) => {
  const paidOut = async () => Number((await read('reports/payments?group_by=gateway&gateway=bank')).rows[0].withdrawals);
  const before = await paidOut();
  const limits = [{ kind: 'net_deposit', period: 'month', currency: 'EUR', amount: '200' }];
  await home.ok('platform', 'PATCH', `/v1/players/${player}`, { limits });
  const { id } = await send('platform', 'withdrawals', payment(player, '100'));
  const back = { id: unique('back'), amount: '100', reason: 'account closed' };
  assert.equal(outcome(await post('gateway', `withdrawals/${id}/return`, back)), 'not_paid_out');
  await send('platform', `withdrawals/${id}/confirm`, {});
  assert.equal(await paidOut(), before + 100);

  const booked = await send('gateway', `withdrawals/${id}/return`, back);
  const again = await ctl('withdrawal', 'return', back.id, id, '100');
  assert.deepEqual([booked.type, again.replayed, again.seq], ['withdrawal_return', true, booked.seq]);
  assert.equal(outcome(await post('platform', `withdrawals/${id}/return`, { id: unique('back'), amount: '0.01' })), 'exceeds_payout');
  assert.deepEqual([await cashAndDebt(player), await paidOut()], [[200, 0], before]);
  assert.equal(outcome(await post('gateway', 'deposits', payment(player, '1'))), 'limit_reached');
  assert.ok((await statement(player)).some(({ description }) => /^Payout returned/.test(description)));

  const { events } = await read(`events?shard=${shard}&type=transaction.withdrawal_return`);
  assert.ok(JSON.stringify(events).includes(back.id));
  const lines = ['id,type,player,currency,amount', `${id},payout,${player},EUR,100`, `${back.id},payout return,${player},EUR,100`];
  const { differences } = await reconcile(home, { gateway: 'bank', limit: 1000 }, lines);
  assert.deepEqual(differences.filter((each) => [id, back.id].includes(each.id)), []);
});

onEachShard('check_debt stops the payout of a deposit that was charged back', async (player) => {
  const deposit = await send('gateway', 'deposits', payment(player, '500'));
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await send('gateway', 'chargebacks', { ...payment(player, '500'), original: deposit.id });
  const refused = await post('platform', `withdrawals/${id}/confirm`, { check_debt: true });
  assert.deepEqual([refused.status, refused.body.code], [422, 'player_in_debt']);
  assert.match((await home.ctl('withdrawal', 'confirm', id, '--check-debt')).stderr, /player_in_debt/);
  assert.deepEqual(await funds(player), { balance: 500, available: 0, debt: 500 });
  await send('gateway', 'deposits', payment(player, '500'));
  await send('platform', `withdrawals/${id}/confirm`, { check_debt: true });
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
});

test("a service key's rejected deposit has one outcome", async () => {
  const { key, credential, service } = await ctl('key', 'add', 'lobby', 'platform', '--scopes', 'read,payments', '--service');
  assert.deepEqual([service, (await home.ok(credential, 'GET', '/v1/whoami')).service], [true, true]);
  const player = await newPlayer();
  const deposit = payment(player, '50');
  await update(player, { frozen: true });
  assert.equal(outcome(await post(credential, 'deposits', deposit)), 'player_frozen');
  await update(player, { frozen: false });
  assert.equal(outcome(await post(credential, 'deposits', deposit)), 'player_frozen');
  assert.deepEqual((await read(`players/${player}/transactions`)).transactions.map((entry) => entry.outcome), ['player_frozen']);
  assert.equal((await post(credential, 'bonuses', terms(player, '1'))).status, 403);

  for (const [wrong, change = wrong] of [[{ scopes: null }, { clear: ['scopes'] }], [{ allowance: [] }]]) {
    assert.equal(outcome(await post('operator', 'keys', { ...SERVICE_KEY, ...wrong })), 'malformed');
    assert.equal(outcome(await home.request('operator', 'PATCH', `/v1/keys/${key}`, change)), 'invalid_state');
  }
  assert.equal((await ctl('key', 'set', key, '--scopes', 'read')).service, true);
});

test('the state verifies, and an auditor recomputes every hash', verify);
