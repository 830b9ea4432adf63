// Paying a missing win, the warnings before it, and marking it final.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { send, read } = moneyOf(cluster);

test('a missing win that will never come is marked final', async () => {
  await cluster.addPlayer('ola', '5');
  await cluster.ok('provider', 'POST', '/v1/bets', { id: 'b', player: 'ola', currency: 'EUR', amount: '5', round: 'r' });
  await anna.open('round', { id: 'r' });
  await anna.perform('Pay missing win', { 'Total win': '3', Reason });
  await anna.open('reports', { name: 'exceptions', kind: 'unmatched_settle' });
  await anna.follow(/:settle$/);
  await anna.perform('Mark win final', { Reason });
  assert.equal(await anna.button('Mark win final').count(), 0);
  await anna.open('round', { id: 'r' });
  await anna.see('the provider will never send it');
  await anna.look('final');
  assert.equal(await anna.button('Mark win final').count(), 0);
  assert.deepEqual((await read('reports/exceptions?kind=unmatched_settle')).rows, []);
  assert.equal(await balance(cluster, 'ola'), 3);
});

test('the row, the dialog and the approval show a voided win; Slotegrator is asked for no bet', async () => {
  await cluster.addPlayer('vic', '5');
  const slots = await new Slotegrator(cluster).create();
  const wallet = await slots.launch({ player: 'vic', currency: 'EUR' });
  await slots.bet(wallet, 'stake', '5');
  await slots.win(wallet, 'fraud', '180');
  await send('platform', 'transactions/fraud/void', { provider: slots.id, reason: 'Collusion' });
  await anna.open('player', { id: 'vic' });
  await anna.see('180.00: Collusion', anna.card('Open rounds'));
  await anna.look('voided-win');
  await anna.button('Pay missing win').click();
  await anna.fill({ 'Total win': '180', Reason }, anna.dialog);
  assert.equal(await anna.dialog.locator('[name=bet]').count(), 0);
  await anna.button('Review').click();
  const warning = /has already booked a void of 180\.00 EUR.*Collusion/;
  await anna.see(warning, anna.dialog);
  await anna.navigate(() => anna.dialog.locator('> footer .primary').click());
  await anna.button('Close', anna.dialog).click();
  await boss.open('approval', { id: (await read('approvals?player=vic')).approvals[0].approval });
  await boss.see(warning);
});

test('the settle of a free spin warns if the bet lacks the reference of its bonus', async () => {
  await cluster.addPlayer('zoe', '5');
  const zero = { player: 'zoe', currency: 'EUR', amount: '0' };
  const terms = { wagering: 10, expires_s: 600, max_conversion: '20', free_spins: { provider: 'demo', reference: 'R' } };
  await send('platform', 'bonuses', { ...zero, id: 'fifty', ...terms });
  for (const [round, spins, warns] of [['unnamed', undefined, true], ['named', 'R', false]]) {
    await send('provider', 'bets', { ...zero, id: round, round, kind: 'freespin', spins });
    await anna.open('round', { id: round, provider: 'demo', player: 'zoe' });
    await anna.button('Pay missing win').click();
    await anna.see('The whole win', anna.dialog);
    assert.equal(/may belong to the bonus fifty/.test(await anna.dialog.textContent()), warns);
    await anna.page.keyboard.press('Escape');
  }
});
