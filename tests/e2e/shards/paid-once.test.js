// A missing win is paid once, and a payout leaves once (feature level 6). Each case runs for a player
// of each shard, and every request goes to the first.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { reconcile } from '../files/support.js';
import { hire, outcome, payment, unique } from '../staff/desk.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;

const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const lock = (player, withdrawals_locked) => home.ok('platform', 'PATCH', `/v1/players/${player}`, { withdrawals_locked, reason: 'check' });
const play = (path, player, amount, more) => send('provider', path, money(player, amount, { round: 'r', ...more }));
const settle = (player, provider = 'demo', round = 'r') =>
  send('platform', `rounds/${round}/settle`, money(player, '200', { provider, reason: 'lost' }));
const finalize = (player) => send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
const ctl = async (...args) => JSON.parse(await home.ctlOk('--json', ...args));
const exceptions = async (player) =>
  (await read(`reports/exceptions?player=${player}`)).rows.map(({ kind, amount }) => [kind, Number(amount)]);
const statement = async (player) =>
  (await read(`reports/statement?player=${player}&lines=true`)).rows;

/** [available, debt], after checking that the reports agree with the ledger. */
async function funds(player) {
  const [{ balance, available, debt }] = (await read(`players/${player}/balances`)).balances;
  const [row] = (await read(`reports/players?player=${player}`)).rows;
  const closing = (await statement(player)).at(-1);
  const expected = [balance, balance - available, debt].map(Number);
  assert.deepEqual([row.closing, row.held, row.debt].map(Number), expected);
  assert.deepEqual([closing.cash, closing.held].map(Number), [Number(available), expected[1]]);
  return [Number(available), Number(debt)];
}

function onEachShard(name, cash, body) {
  for (const shard of ['home', 's2']) {
    test(`${name} (${shard})`, async () => {
      const player = unique('player');
      await site.addPlayer(player, shard, cash);
      await body(player, shard);
    });
  }
}

async function heldWin(player, isFinal) {
  await play('bets', player, '10');
  const paid = await settle(player);
  if (isFinal) await finalize(player);
  await play('bets', player, '0', { kind: 'freespin' });
  const win = await play('wins', player, '200');
  assert.deepEqual([win.held, await funds(player)], [true, [290, 0]]);
  return [paid, win];
}

onEachShard('a win after a further bet is held, and released as the missing win', '100', async (player) => {
  const [, win] = await heldWin(player, false);
  assert.deepEqual(await exceptions(player), [['unmatched_settle', 200], ['held_win', 200]]);
  const release = await ctl('held-win', 'release', win.id, '--provider', 'demo', '--missing-win');
  assert.deepEqual([release.category, await funds(player), await exceptions(player)], ['missing_win', [290, 0], []]);
  const [{ wins }] = (await read(`reports/players?player=${player}`)).rows;
  assert.equal(Number(wins), 200);
});

onEachShard('a promo beside a replaced settle is held, and listed with that settle', '100', async (player) => {
  const bet = await play('bets', player, '10');
  await settle(player);
  const first = await play('wins', player, '200');
  const promo = await play('wins', player, '200', { kind: 'promo' });
  const byBet = await play('wins', player, '1', { kind: 'promo', bet: bet.id, round: 'other' });
  const { stdout, stderr } = await home.ctl('held-win', 'list', '--player', player);
  assert.match(stdout, new RegExp(`${promo.id} .* win +200.0+ +200.0+ `));
  assert.match(stdout, new RegExp(`${byBet.id} .* win +1.0+ +200.0+ `));
  assert.match(stderr, /--missing-win/);
  await send('provider', 'rollbacks', { id: unique('t'), player, currency: 'EUR', original: first.id });
  assert.deepEqual(await funds(player), [290, 0]);
  await ctl('held-win', 'release', promo.id, '--provider', 'demo', '--missing-win');
  assert.deepEqual(await funds(player), [290, 0]);
  assert.doesNotMatch(await home.ctlOk('held-win', 'list', '--player', player), /settle/i);
});

onEachShard('the missing win waits for an approval above the allowance', '100', async (player) => {
  const [agent, boss] = [await hire(home, '199'), await hire(home, '1000')];
  const [, win] = await heldWin(player, true);
  const approval = await agent.ask(`wins/${win.id}/release`, { provider: 'demo', missing_win: true });
  const { operation, amounts } = await read(`approvals/${approval}`);
  assert.deepEqual([operation.missing_win, Number(amounts[0].amount)], [true, 200]);
  await play('bets', player, '290', { round: 'other' });
  assert.deepEqual([outcome(await boss.approve(approval)), await funds(player)], [200, [0, 0]]);
});

onEachShard('another win beside a final settle is listed until the settle is voided', '100', async (player) => {
  const [paid, win] = await heldWin(player, true);
  await send('platform', `wins/${win.id}/release`, { provider: 'demo' });
  assert.deepEqual([await funds(player), await exceptions(player)], [[490, 0], [['win_with_settle', 200]]]);
  await send('platform', `transactions/${paid.id}/void`, { provider: 'demo', reason: 'the same' });
  assert.deepEqual([await funds(player), await exceptions(player)], [[290, 0], []]);
});

onEachShard('`paid` books a payout under a lock, but not for a person', '500', async (player) => {
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  const person = await hire(home, '1000');
  assert.equal(outcome(await person.post(`withdrawals/${id}/confirm`, { paid: true })), 'forbidden');
  assert.equal((await ctl('withdrawal', 'confirm', id, '--paid')).category, 'paid_under_lock');
  assert.equal(outcome(await post('platform', `withdrawals/${id}/cancel`, {})), 'hold_closed');
  assert.deepEqual([await funds(player), await exceptions(player)], [[0, 0], [['withdrawal_forced', 500]]]);
});

onEachShard('a cancellation after a refused confirmation is listed until the payout is booked', '500', async (player) => {
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  assert.equal(outcome(await post('platform', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
  await send('platform', `withdrawals/${id}/cancel`, {});
  assert.deepEqual([await funds(player), await exceptions(player)], [[500, 0], [['withdrawal_in_doubt', 500]]]);

  await play('bets', player, '200');
  await send('platform', `withdrawals/${id}/confirm`, { paid: true });
  assert.deepEqual([await funds(player), await exceptions(player)], [[0, 200], [['debt', 200], ['withdrawal_forced', 500]]]);
  const { state, settled_by } = await read(`transactions/${id}`);
  assert.deepEqual([state, settled_by], ['confirmed', `${id}:confirm`]);
  const { rows } = await read(`reports/exceptions?player=${player}&kind=win_with_settle,withdrawal_forced`);
  assert.deepEqual(rows.map(({ original }) => original), [id]);
});

onEachShard('a smaller confirmation after a refused one lists the rest', '500', async (player) => {
  const { id } = await send('gateway', 'withdrawals', payment(player, '500'));
  await lock(player, true);
  await post('gateway', `withdrawals/${id}/confirm`, { amount: '400' });
  await lock(player, false);
  await send('gateway', `withdrawals/${id}/confirm`, { amount: '300' });
  assert.deepEqual([await funds(player), await exceptions(player)], [[200, 0], [['withdrawal_in_doubt', 200]]]);
});

onEachShard('a returned payout leaves the reports and the net deposit limit', '200', async (player, shard) => {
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
  assert.deepEqual([await funds(player), await paidOut()], [[200, 0], before]);
  assert.equal(outcome(await post('gateway', 'deposits', payment(player, '1'))), 'limit_reached');
  assert.ok((await statement(player)).some(({ description }) => /^Payout returned/.test(description)));

  const { events } = await read(`events?shard=${shard}&type=transaction.withdrawal_return`);
  assert.ok(JSON.stringify(events).includes(back.id));
  const lines = ['id,type,player,currency,amount', `${id},payout,${player},EUR,100`, `${back.id},payout return,${player},EUR,100`];
  const { differences } = await reconcile(home, { gateway: 'bank', limit: 1000 }, lines);
  assert.deepEqual(differences.filter((each) => [id, back.id].includes(each.id)), []);
});

test('the state verifies, and an auditor recomputes every hash', async () => {
  for (const shard of ['home', 's2']) {
    await home.ctlOk('verify', '--shard', shard);
    await home.ctlOk('ledger', '--verify', '--shard', shard);
  }
});
