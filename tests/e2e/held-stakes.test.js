// Wins whose stake does not stand, through the API and florinctl: why they are held, and what a release does.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros, hire, outcome, read as readApproval, unique } from './staff/desk.js';
import { startCluster } from './support/cluster.js';
import { moneyOf } from './support/money.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('1000') });
const { post, send, read, money, play, settle, release, correct, statement, cashAndDebt, listedAs } = moneyOf(cluster);

async function newPlayer() {
  const player = unique('p');
  await cluster.addPlayer(player, '100');
  return player;
}

/** From 100: a bet of 50, which staff void, and its win of 800. */
async function winAfterVoid() {
  const player = await newPlayer();
  const { id: bet } = await play('bets', player, '50');
  await send('platform', `transactions/${bet}/void`, { provider: 'demo', reason: 'stuck' });
  return { player, id: (await play('wins', player, '800', { bet })).id };
}

const ctlRelease = (id, ...options) => cluster.ctl('held-win', 'release', id, '--provider', 'demo', ...options);

test('a lookup and the list say why each win is held', async () => {
  const voided = await winAfterVoid();
  const player = await newPlayer();
  const { id: original } = await play('bets', player, '50');
  await send('provider', 'rollbacks', money(player, undefined, { original }));
  const rejected = money(player, '5000');
  assert.equal(outcome(await post('provider', 'bets', rejected)), 'insufficient_funds');
  const expected = {
    [voided.id]: 'after_void',
    [(await play('wins', player, '20', { bet: original })).id]: 'stake_returned',
    [(await play('wins', player, '20', { bet: rejected.id, round: undefined })).id]: 'bet_rejected',
    [(await play('wins', player, '2000', { round: 'large' })).id]: 'max_win',
  };
  assert.deepEqual(Object.fromEntries((await read('held-wins')).wins.map(({ id, hold_cause: cause }) => [id, cause])), expected);
  const table = await cluster.ctlOk('held-win', 'list');
  for (const [id, cause] of Object.entries(expected)) {
    assert.equal((await read(`transactions/${id}`)).hold_cause, cause);
    assert.match(table, new RegExp(`${id} .* ${cause}`));
  }
  await release(voided.player, voided.id);
  assert.equal((await read(`transactions/${voided.id}`)).hold_cause, undefined);
});

test('a release takes the voided stake again, as its preview has shown', async () => {
  const { player, id } = await winAfterVoid();
  assert.match((await ctlRelease(id, '--dry-run')).stdout, /available +100\.0+ +750\.0+ +850\.0+/);
  assert.deepEqual(await cashAndDebt(player), [100, 0]);
  assert.equal((await ctlRelease(id)).code, 0);
  assert.deepEqual([await cashAndDebt(player), await listedAs(player, 'win_without_stake')], [[850, 0], []]);
  const { transactions } = await read(`players/${player}/transactions?type=rollback&limit=1`);
  assert.deepEqual([transactions[0].category, transactions[0].reinstates], ['retake', true]);
});

test('a release without the stake is listed', async () => {
  const { player, id } = await winAfterVoid();
  assert.equal((await ctlRelease(id, '--without-stake')).code, 0);
  assert.deepEqual([await cashAndDebt(player), await listedAs(player, 'win_without_stake')], [[900, 0], [800]]);
});

test('an approval shows and keeps the choices of its release', async () => {
  const [clerk, boss] = [await hire(cluster, '10'), await hire(cluster, '5000')];
  const { player, id } = await winAfterVoid();
  const approval = await clerk.ask(`wins/${id}/release`, { provider: 'demo', reason: 'goodwill', missing_win: false, without_stake: true });
  const { operation } = await readApproval(cluster, approval);
  assert.deepEqual([operation.missing_win, operation.without_stake], [false, true]);
  assert.equal(outcome(await boss.approve(approval)), 200);
  assert.deepEqual(await cashAndDebt(player), [900, 0]);
});

test('a release beside a settle must say whether it is the same money', async () => {
  const player = await newPlayer();
  await play('bets', player, '50');
  await settle(player, 'r', '200');
  await send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
  const { id } = await play('wins', player, '200');
  assert.match((await ctlRelease(id)).stderr, /choice_required.*--missing-win.*--another-win/s);
  assert.equal((await ctlRelease(id, '--missing-win', '--another-win')).code, 2);
  assert.equal((await ctlRelease(id, '--another-win')).code, 0);
  assert.deepEqual([await cashAndDebt(player), await listedAs(player, 'win_with_settle')], [[450, 0], [200]]);
});

test('a win that a stricter policy rejects is listed', async () => {
  await cluster.ctlOk('provider', 'add', 'strict', '--settlement', 'checked');
  const player = await newPlayer();
  const key = await cluster.addKey('strict', 'provider');
  assert.equal(outcome(await post(key, 'wins', money(player, '25', { bet: 'unknown' }))), 'invalid_bet');
  assert.deepEqual(await listedAs(player, 'rejected_win'), [25]);
});

test('an early win is listed if only the rollback of its bet follows', async () => {
  const player = await newPlayer();
  const bet = unique('t');
  const { id } = await play('wins', player, '25', { bet });
  await send('provider', 'rollbacks', money(player, undefined, { original: bet }));
  assert.deepEqual(await listedAs(player, 'win_without_stake'), [0]);
  await send('provider', 'rollbacks', money(player, undefined, { original: id }));
  assert.deepEqual(await listedAs(player, 'win_without_stake'), []);
});

test('florinctl leads with what a release gives the player', async () => {
  const [clerk, boss] = [await hire(cluster, '10'), await hire(cluster, '5000')];
  const { id } = await winAfterVoid();
  const approval = await clerk.ask(`wins/${id}/release`, { provider: 'demo', reason: 'game log' });
  const shown = () => cluster.ctlOk('--key', boss.credential, 'approval', 'show', approval);
  assert.match(await shown(), /gives 750\.0+ EUR to the player: releases 800\.0+ EUR, and takes 50\.0+ EUR back/);
  await boss.approve(approval);
  assert.match(await shown(), /gave 750\.0+ EUR to the player: released 800\.0+ EUR, and took 50\.0+ EUR back/);
});

const roundOf = (player, provider = 'demo') => read(`rounds/r?provider=${provider}&player=${player}`);
const stuckOf = async (player) =>
  (await read(`reports/exceptions?player=${player}&kind=stuck_round&stuck_after_s=0`)).rows.map(({ amount }) => Number(amount));
const voidEntry = (id) => send('platform', `transactions/${id}/void`, { provider: 'demo', reason: 'wrong' });

/** The codes and ids of the notices that stop a missing win of 40 for the round r. */
async function noticesOfSettle(player) {
  const { last_seq: seq } = await roundOf(player);
  const { notices } = await settle(player, 'r', '40', { if_seq: seq, dry_run: true, seen: '' });
  return notices.filter(({ stops }) => stops).map(({ code, id }) => [code, id]);
}

test('a win under another round settles its bet, and stays in the round of that bet once voided', async () => {
  const player = await newPlayer();
  const [first, second] = [await play('bets', player, '10'), await play('bets', player, '5')];
  const { id } = await play('wins', player, '40', { round: 'other', bet: second.id });
  assert.deepEqual(await stuckOf(player), [10]);
  await play('wins', player, '0', { round: 'other', bet: first.id });
  assert.deepEqual([await stuckOf(player), (await roundOf(player)).lifecycle], [[], 'settled']);

  await voidEntry(id);
  const round = await roundOf(player);
  assert.deepEqual([await stuckOf(player), round.lifecycle, Number(round.won)], [[5], 'waiting', 0]);
  assert.deepEqual([round.wins_elsewhere.find((win) => win.id === id).lifecycle, round.voids.map(({ original }) => original)], ['reversed', [id]]);
  assert.deepEqual(await noticesOfSettle(player), [['by_hand', `${id}:void`]]);
});

test('an equal win under another round stops a missing win, unless it has a bet of its own', async () => {
  const player = await newPlayer();
  await play('wins', player, '40', { round: 'before' });
  await play('bets', player, '10');
  await play('bets', player, '10', { round: 'next' });
  await play('wins', player, '40', { round: 'next' });
  assert.deepEqual(await noticesOfSettle(player), []);
  const { id } = await play('wins', player, '40', { round: 'other' });
  const spins = Array.from({ length: 250 }, () => ({ type: 'bet', ...money(player, '0.01') }));
  await send('provider', 'batches', { transactions: spins });
  assert.deepEqual(await noticesOfSettle(player), [['same_amount', id]]);
});

test('the reports follow a held win that is voided, taken again and voided again', async () => {
  const player = await newPlayer();
  const { id: bet } = await play('bets', player, '10');
  const { id: large } = await play('wins', player, '2000', { bet });
  await voidEntry(large);
  const { seq, id } = await play('wins', player, '20', { bet });
  await send('platform', `exceptions/${seq}/resolve`, { id, player, version: 'provider', reason: 'game log' });
  assert.deepEqual([await cashAndDebt(player), (await read(`held-wins?player=${player}`)).wins], [[2110, 0], []]);
  await send('platform', `transactions/${large}/void`, { provider: 'demo', reason: 'wrong', if_seq: (await roundOf(player)).last_seq });
  assert.deepEqual([await cashAndDebt(player), (await roundOf(player)).voids.map(({ original }) => original)], [[110, 0], [large]]);
  const lines = await statement(player);
  assert.deepEqual(lines.filter(({ line }) => line === 'win_cancellation').map(({ cash, held }) => [Number(cash), Number(held)]), [[90, 0], [110, 0]]);
});

test('a void can be looked up after its provider has tried to roll it back', async () => {
  const player = await newPlayer();
  const { id } = await voidEntry((await play('bets', player, '10')).id);
  await send('provider', 'rollbacks', money(player, undefined, { original: id }));
  assert.equal((await read(`transactions/${id}`)).reason, 'wrong');
  assert.equal((await read(`transactions/${id}?provider=demo`)).reason, 'wrong');
});

test('a resettlement is listed with the debt that it leaves', async () => {
  for (const [anew, debts] of [['300', [200]], ['600', []]]) {
    const player = await newPlayer();
    const { id } = await play('wins', player, '500');
    await play('bets', player, '600', { round: 'spent' });
    await correct(player, id, anew);
    assert.deepEqual(await listedAs(player, 'debt'), debts);
    await play('wins', player, '50', { round: 'spent' });
    assert.deepEqual(await listedAs(player, 'debt'), debts);
  }
});

test('under settlement once, a settled line leaves the other lines of its round open', async () => {
  await cluster.ctlOk('provider', 'add', 'book', '--settlement', 'once', '--require-session', 'no');
  const [player, key] = [await newPlayer(), await cluster.addKey('book', 'provider')];
  const lines = Array.from({ length: 11 }, () => money(player, '2', { round: 'r' }));
  await send(key, 'batches', { transactions: lines.map((line) => ({ type: 'bet', ...line })) });
  const state = async () => {
    const { lifecycle, transactions } = await roundOf(player, 'book');
    return [lifecycle, transactions.filter((each) => each.lifecycle === 'open').length, await stuckOf(player)];
  };
  const { id: original } = await send(key, 'wins', money(player, '7', { round: 'r', bet: lines[0].id }));
  assert.deepEqual(await state(), ['waiting', 10, [20]]);
  await send(key, 'rollbacks', money(player, undefined, { original }));
  assert.deepEqual(await state(), ['waiting', 11, [22]]);
  await send(key, 'rounds/r/close', { id: unique('t'), player });
  assert.deepEqual(await state(), ['closed', 0, []]);
});
