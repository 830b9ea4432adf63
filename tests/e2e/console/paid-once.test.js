// The console's steps for a win beside a settle, and for payouts that have left or come back.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const tab = await openTab(browser, cluster.nodes[0], 'platform');
afterEach(() => tab.assertNoErrors());

const Reason = 'Ticket 4711';
const send = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
const money = (id, player, amount, more) => ({ id, player, currency: 'EUR', amount, ...more });
const row = (name) => tab.main.getByRole('row', { name });
const available = async (player) =>
  Number((await cluster.ok('auditor', 'GET', `/v1/players/${player}/balances`)).balances[0].available);

test('staff say whether a held win is the missing one', async () => {
  await cluster.addPlayer('ann', '100');
  await send('provider', 'bets', money('b1', 'ann', '10', { round: 'r' }));
  await send('platform', 'rounds/r/settle', money('s', 'ann', '200', { provider: 'demo', reason: 'lost' }));
  await send('provider', 'bets', money('b2', 'ann', '0', { round: 'r', kind: 'freespin' }));
  await send('provider', 'wins', money('small', 'ann', '7', { round: 'r' }));
  await send('provider', 'wins', money('large', 'ann', '200', { round: 'r' }));

  await tab.open('attention', { queue: 'held-wins' });
  await tab.perform('Release', { 'This is': 'another', Reason }, row('small'));
  await tab.open('attention', { queue: 'payments-to-check' });
  await tab.follow('small:release');
  await tab.see('Staff released this as another win');
  await tab.open('transaction', { id: 'large', provider: 'demo' });
  const confirm = await tab.prepare('Release win', { 'This is': 'missing', Reason });
  assert.deepEqual(await tab.funds(), ['Available 297.00 0.00 297.00', 'Held 200.00 −200.00 0.00']);
  await tab.look('missing-win');
  await tab.navigate(() => confirm.click());
  assert.equal(await available('ann'), 297);
});

test('a held win that has replaced its settle is released without that question', async () => {
  await cluster.addPlayer('cy', '100');
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  await send('provider', 'bets', money('b3', 'cy', '10', { round: 'r' }));
  await send('platform', 'rounds/r/settle', money('s2', 'cy', '200', { provider: 'demo', reason: 'lost' }));
  await send('provider', 'wins', money('huge', 'cy', '5000', { round: 'r' }));
  await tab.open('attention', { queue: 'held-wins' });
  await tab.perform('Release', { Reason }, row('huge'));
  assert.equal(await available('cy'), 5090);
});

test('a payout is booked after its cancellation, and a part of it returns', async () => {
  await cluster.addPlayer('bo', '1000');
  const lock = (withdrawals_locked) => cluster.ok('platform', 'PATCH', '/v1/players/bo', { withdrawals_locked, reason: 'check' });
  for (const id of ['out', 'other']) await send('platform', 'withdrawals', money(id, 'bo', '500', { gateway: 'bank' }));
  await lock(true);
  for (const id of ['out', 'other']) {
    await cluster.request('platform', 'POST', `/v1/withdrawals/${id}/confirm`, {});
    await send('platform', `withdrawals/${id}/cancel`, {});
  }
  await tab.open('transaction', { id: 'out', gateway: 'bank' });
  await tab.perform('Book as paid', { Reason });
  assert.equal(await available('bo'), 500);
  await tab.perform('Book return', { Amount: '120', Reference: 'bounce', Reason });
  assert.equal(await available('bo'), 620);
  await tab.see('Returned payout', tab.card('Timeline'));
  await tab.see('Partly returned', tab.main.locator('.page-header'));
  await tab.look('returned-payout');

  await tab.open('attention', { queue: 'payments-to-check' });
  await tab.see('Given back, but perhaps paid out', row('other:cancel'));
  await tab.see('Paid out despite a lock, a stop or an ended hold', row('out:confirm'));
  await tab.look('payments-to-check');
  await tab.open('month-end', { month: new Date().toISOString().slice(0, 7), tz: 'UTC' });
  await tab.see('Withdrawals given back, but perhaps paid out1Payouts despite a lock, a stop or an ended hold1', tab.card('Still open'));
  await tab.look('month-end-open');
});

test('a payout that is reported as paid after its return is among the payments to check', async () => {
  await cluster.addPlayer('di', '500');
  await send('platform', 'withdrawals', money('twice', 'di', '500', { gateway: 'bank' }));
  await send('platform', 'withdrawals/twice/confirm', {});
  await send('platform', 'withdrawals/twice/return', { id: 'came-back', amount: '500' });
  await send('platform', 'withdrawals/twice/confirm', { paid: true });
  await tab.open('attention', { queue: 'payments-to-check' });
  await tab.follow('came-back');
  await tab.see(/may have been paid out.*CorrectDismiss/);
  await tab.open('transaction', { id: 'twice', gateway: 'bank' });
  await tab.see('Returned', tab.main.locator('.page-header'));
});

test('a withdrawal is not confirmed while a chargeback has left a debt', async () => {
  await cluster.addPlayer('ed');
  await send('gateway', 'deposits', money('stolen', 'ed', '500', { gateway: 'bank' }));
  await send('platform', 'withdrawals', money('run', 'ed', '500', { gateway: 'bank' }));
  await send('gateway', 'chargebacks', money('dispute', 'ed', '500', { gateway: 'bank', original: 'stolen' }));
  await tab.open('transaction', { id: 'run', gateway: 'bank' });
  const confirm = await tab.prepare('Confirm withdrawal', { Reason });
  await tab.see('The player has a debt, so do not pay this out.', tab.dialog);
  await confirm.click();
  await tab.see(/The player has a debt, as after.*Do not pay this out/, tab.dialog);
  tab.assertNoErrors(/status of 422/);
  assert.equal((await cluster.ok('platform', 'GET', '/v1/transactions/run')).state, 'pending');
});
