// Payouts that need approval, withdrawal locks, and refused confirmations.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { send, read } = moneyOf(cluster);

test('a payout that will need approval says so first, and then cannot be cancelled', async () => {
  await cluster.addPlayer('pia', '100');
  await anna.open('player', { id: 'pia' });
  const create = await anna.prepare('Create withdrawal', { Amount: '60', Gateway: 'bank' });
  await anna.see('will need a colleague’s approval', anna.dialog);
  await anna.navigate(() => create.click());
  await anna.open('attention', { queue: 'withdrawals' });
  await anna.see('Will need approval');
  await anna.follow(/^withdrawal-/);
  await anna.see('Find an approver before you pay');
  await boss.open('attention', { queue: 'withdrawals' });

  await anna.perform('Confirm withdrawal', { Reason });
  await anna.button('Close', anna.dialog).click();
  await anna.see(/anna tried to confirm this withdrawal on .*awaits approval. Check at the gateway/);
  await anna.look('payout-waiting');
  assert.equal(await anna.button('Cancel withdrawal').count(), 0);
  await boss.prepare('Cancel', { Reason });
  await boss.see('have an approver reject the request', boss.dialog);
  boss.assertNoErrors(/status of 409/);
  await boss.page.keyboard.press('Escape');

  await boss.open('attention', { queue: 'withdrawals' });
  await boss.follow('Awaits approval');
  await boss.perform('Approve', { Reason });
  assert.equal(await balance(cluster, 'pia'), 40);
});

test('withdrawals are locked and unlocked with a reason', async () => {
  await anna.open('player', { id: 'pia' });
  await anna.perform('Lock withdrawals', { Reason: 'Identity check' });
  assert.equal((await read('players/pia')).withdrawals_locked, true);
  await anna.see(/Withdrawals lockedannaIdentity check/, anna.card('Status and limit changes'));
  await anna.look('locked');
  await (await anna.action('Unlock withdrawals')).click();
  await anna.see(/Locked by anna on .*Identity check/, anna.dialog);
  await anna.page.keyboard.press('Escape');
  await anna.perform('Unlock withdrawals', { Reason });
  assert.ok(!(await read('players/pia')).withdrawals_locked);
});

test('a refused confirmation shows in the queue, and its withdrawal is cancelled only after a check', async () => {
  await cluster.addPlayer('rex', '50');
  await send('gateway', 'withdrawals', { id: 'paid', player: 'rex', currency: 'EUR', amount: '5', gateway: 'bank' });
  const officer = await addStaff(cluster, 'officer', { scopes: ['compliance'] });
  await cluster.ok(officer, 'PATCH', '/v1/players/rex', { withdrawals_locked: true, reason: 'Source of funds' });
  await cluster.request('gateway', 'POST', '/v1/withdrawals/paid/confirm', {});
  await anna.open('player', { id: 'rex' });
  assert.match(await (await anna.action('Unlock withdrawals')).getAttribute('title'), /scope “compliance”/);

  await anna.open('attention', { queue: 'withdrawals' });
  await anna.see(/Check at the gateway.*bank tried to confirm this withdrawal .*withdrawals locked/);
  await anna.look('payout-refused');
  await anna.button('Cancel').click();
  await anna.fill({ Reason }, anna.dialog);
  await anna.button('Review').click();
  await anna.see('Check with the gateway first', anna.dialog);
  await anna.dialog.getByRole('checkbox').check();
  await anna.button('Review').click();
  await anna.navigate(() => anna.button('Cancel withdrawal', anna.dialog).click());
  assert.equal((await read('transactions/paid')).state, 'cancelled');
});
