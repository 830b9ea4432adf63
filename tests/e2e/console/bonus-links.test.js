// The free spins and the deposit that a bonus names.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { send, read } = moneyOf(cluster);

test('a grant names its spins and its deposit, whose chargeback forfeits it', async () => {
  await cluster.addPlayer('gus');
  await cluster.ok('platform', 'POST', '/v1/deposits', { id: 'first', player: 'gus', currency: 'EUR', amount: '20', gateway: 'bank' });
  await boss.open('player', { id: 'gus' });
  await boss.button('Grant bonus').click();
  await boss.dialog.getByText('More terms').click();
  await boss.fill({
    Amount: '20', Wagering: '10', 'Maximum payout': '50', Reason,
    'Free spins at': 'demo', 'Free spins’ reference': 'issue-7', 'Deposit at': 'bank', 'Deposit ID': 'first',
  }, boss.dialog);
  await boss.look('grant-links');
  await boss.button('Review').click();
  await boss.navigate(() => boss.dialog.locator('> footer .primary').click());
  const [bonus] = (await read('players/gus/bonuses')).bonuses;
  assert.deepEqual([bonus.free_spins.reference, bonus.deposit], ['issue-7', { gateway: 'bank', id: 'first' }]);
  assert.equal(bonus.late_spins, 'review');

  await boss.follow('first');
  const book = await boss.prepare('Book chargeback', { Amount: '5', Reference: 'cb', Reason });
  await boss.see('This forfeits a bonus with 20.00 EUR', boss.dialog);
  await boss.navigate(() => book.click());
  await boss.see('20.00 bonus forfeited', boss.card('Timeline'));
  const [row] = (await read('reports/bonuses')).rows;
  assert.deepEqual([+row.forfeited, +row.closing], [20, 0]);
  assert.equal(+(await read('reports/payments?group_by=currency')).rows[0].chargebacks, 5);
});

test('the player’s page explains wins that a forfeited bonus has taken', async () => {
  await cluster.addPlayer('wes', '5');
  const money = (id, amount) => ({ id, player: 'wes', currency: 'EUR', amount });
  const terms = { wagering: 10, expires_s: 600, max_conversion: '50', free_spins: { provider: 'demo', reference: 'R' } };
  await send('platform', 'bonuses', { ...money('spins', '0'), ...terms });
  await send('platform', 'withdrawals', { ...money('out', '5'), gateway: 'bank' });
  await send('provider', 'wins', { ...money('lost', '37'), spins: 'R' });
  await anna.open('player', { id: 'wes' });
  await anna.see('Wins of 37.00 EUR paid nothing', anna.card('Bonuses'));
  await anna.see('37.00 lost with the forfeited bonus', anna.card('History'));
  await anna.look('lost-wins');
});
