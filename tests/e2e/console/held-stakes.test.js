// Wins whose stake does not stand: why they are held, their release, and the fee of a voided win.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, unique } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { post, send, read, money, play } = moneyOf(cluster);

/** From 100: a bet of 50, which staff void, and its win. */
async function winAfterVoid(player, amount) {
  await cluster.addPlayer(player, '100');
  const { id: bet } = await play('bets', player, '50');
  await send('platform', `transactions/${bet}/void`, { provider: 'demo', reason: 'Stuck' });
  return (await play('wins', player, amount, { bet })).id;
}

test('the queue says why a win is held, and its release takes the voided stake again', async () => {
  await winAfterVoid('ida', '80');
  await boss.open('attention', { queue: 'held-wins' });
  await boss.see('staff had voided a part of its play');
  await boss.button('Release').click();
  await boss.see('takes 50.00 EUR of those again', boss.dialog);
  await boss.look('retake-form');
  await boss.fill({ Reason }, boss.dialog);
  await boss.button('Review').click();
  assert.deepEqual((await boss.funds()).slice(0, 2), ['Available 100.00 +30.00 130.00', 'Held 80.00 −80.00 0.00']);
  assert.equal((await boss.verdict()).result, 'This gives the player 30.00 EUR: it releases 80.00 EUR, and takes 50.00 EUR back.');
  await boss.look('retake');
  await boss.navigate(() => boss.dialog.locator('> footer .primary').click());
  assert.equal(await balance(cluster, 'ida'), 130);
  await boss.open('player', { id: 'ida' });
  await boss.see('Stake or fee taken again');
});

test('a release without the stake is shown to its approver, and then listed', async () => {
  const id = await winAfterVoid('joe', '180');
  await anna.open('transaction', { id, provider: 'demo' });
  await anna.perform('Release win', { 'Do not take the stake: the player keeps it beside the win': true, Reason });
  await anna.button('Close', anna.dialog).click();
  await boss.open('approval', { id: (await read('approvals?player=joe')).approvals[0].approval });
  await boss.see('Not taken again: the player keeps it');
  await boss.perform('Approve', { Reason });
  assert.equal(await balance(cluster, 'joe'), 280);
  await boss.open('attention', { queue: 'payments-to-check' });
  await boss.see('Win paid without its stake');
  await boss.look('win-without-stake');
});

test('a stake that the provider has returned is not offered', async () => {
  await cluster.addPlayer('kim', '100');
  const { id: bet } = await play('bets', 'kim', '50');
  await send('provider', 'rollbacks', money('kim', undefined, { original: bet }));
  await boss.open('transaction', { id: (await play('wins', 'kim', '80', { bet })).id, provider: 'demo' });
  await boss.see('The provider has returned its stake');
  await boss.button('Release win').click();
  await boss.see('Its cash part repays any debt', boss.dialog);
  assert.equal(await boss.dialog.getByRole('checkbox').count(), 0);
  await boss.page.keyboard.press('Escape');
});

test('a win that was rejected for good is listed, and its page says so', async () => {
  await cluster.ctlOk('provider', 'add', 'strict', '--settlement', 'checked');
  await cluster.addPlayer('lea');
  await post(await cluster.addKey('strict', 'provider'), 'wins', money('lea', '25', { id: 'unpaid', bet: 'unknown' }));
  await boss.open('attention', { queue: 'payments-to-check' });
  await boss.see('Win rejected for good');
  await boss.follow('unpaid');
  await boss.see('the player has not got it');
});

test('the void of a win returns its fee', async () => {
  await cluster.addPlayer('max', '100');
  const items = [{ type: 'win', id: 'won', amount: '40' }, { type: 'adjust', id: unique('fee'), amount: '-5' }];
  await play('transactions', 'max', undefined, { items });
  await boss.open('transaction', { id: 'won', provider: 'demo' });
  await boss.button('Void win').click();
  await boss.see('with any fee that was charged for it alone', boss.dialog);
  assert.equal(await boss.dialog.getByRole('checkbox').count(), 0);
  await boss.fill({ Reason }, boss.dialog);
  await boss.button('Review').click();
  assert.equal((await boss.verdict()).result, 'This takes 35.00 EUR from the player.');
  await boss.navigate(() => boss.dialog.locator('> footer .primary').click());
  assert.equal(await balance(cluster, 'max'), 100);
});
