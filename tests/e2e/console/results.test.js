// Screens state what has happened to the money, and give no order that two people could both obey.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openAdyen } from '../dialects/adyen-support.js';
import { correction, hire, payment } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { payment as adyenPayment } from '../support/providers/adyen.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk({}, { level9: true }); // only that level writes off
const { send, play, hold, correct, release, terms } = moneyOf(cluster);
const agent = await hire(cluster, '0');

const warningsOn = async (tab, ...page) => {
  await tab.open(...page);
  return (await tab.main.locator('.notice.warn').allTextContents()).join('\n');
};
const payoutPage = (id) => ['transaction', { id, gateway: 'bank' }];

async function winner(player, deposit = '10') {
  await cluster.addPlayer(player, deposit);
  await play('bets', player, '10');
  return (await play('wins', player, '500')).id;
}

test('the second of two payouts shows that a colleague has made up for the write-off', async () => {
  const win = await winner('ann', '510');
  const [first, second] = [await hold('ann', '500'), await hold('ann', '500')];
  await play('rollbacks', 'ann', undefined, { original: win, round: undefined });
  assert.match(await warningsOn(boss, ...payoutPage(first)),
    /has written off 500.00 EUR/);

  await send('gateway', `withdrawals/${first}/cancel`, {});
  await send('platform', 'corrections', correction('ann', '-500', 'recovered'));
  const shown = await warningsOn(boss, ...payoutPage(second));
  assert.match(shown, /a debit correction of 500.00 EUR.*goodwill.*\n.*has written off 500.00 EUR/);
  assert.doesNotMatch(shown, /cancel|post a/i);
  await boss.look('payout-write-off');
  await boss.open('attention', { queue: 'withdrawals' });
  await boss.see('Write-off: ask a supervisor', boss.main.getByRole('row', { name: second }));
  await boss.look('payouts-write-off');
  await boss.lookNarrow('payouts-write-off');
  assert.equal(await warningsOn(boss, ...payoutPage(first)), '');
});

test('a payout that a colleague has ended meanwhile is not offered for payment', async () => {
  await cluster.addPlayer('abe', '30');
  const [confirmed, cancelled, partial] = [await hold('abe', '10'), await hold('abe', '10'), await hold('abe', '10')];
  const colleague = await hire(cluster, '100');
  const end = async (id, how, more) => assert.equal((await colleague.post(`withdrawals/${id}/${how}`, { gateway: 'bank', ...more })).status, 200);
  const review = (id) => anna.prepare('Confirm', { Reason }, anna.main.getByRole('row', { name: id }));
  for (const [id, how, more, text] of [
    [confirmed, 'confirm', {}, /already confirmed by agent-.*Do not pay before/],
    [partial, 'confirm', { amount: '4' }, /confirmed with another amount.*Do not pay before/],
    [cancelled, 'cancel', {}, /no longer pending, so do not pay/],
  ]) {
    await anna.open('attention', { queue: 'withdrawals' });
    await end(id, how, more);
    await (await review(id)).click();
    await anna.see(text, anna.dialog);
  }
  anna.assertNoErrors(/status of 409/);
});

test('a refund that a colleague has recorded meanwhile is not to be made again', async () => {
  const adyen = await openAdyen(cluster);
  await adyen.deliver(adyenPayment('stray', 'nobody', 17_00));
  await anna.open('attention', { queue: 'unallocated' });
  const colleague = await hire(cluster, '100');
  assert.equal((await colleague.post('unallocated/stray/refund', { gateway: adyen.gateway, reason: 'Asked for' })).status, 200);
  await anna.prepare('Refund', { Reason });
  await anna.see('Do not refund it at the gateway.', anna.dialog.locator('form > .slot .notice'));
  await anna.button('Cancel', anna.dialog).click();

  await adyen.deliver(adyenPayment('late', 'nobody', 18_00));
  await anna.open('unallocated', { id: 'late', gateway: adyen.gateway });
  const confirm = await anna.prepare('Refund', { Reason });
  await confirm.waitFor();
  assert.equal((await colleague.post('unallocated/late/refund', { gateway: adyen.gateway, reason: 'Asked for' })).status, 200);
  await confirm.click();
  await anna.see(/already booked by agent-.*Do not pay before/, anna.dialog);
  anna.assertNoErrors(/status of 409/); // the refund has no preview at this level
});

test('a write-off that the casino has got back leaves no notice', async () => {
  await cluster.addPlayer('sol', '100');
  const step = (fields) => send('provider', 'plays', { player: 'sol', currency: 'EUR', steps: [fields] });
  await step({ type: 'bet', id: 'stake', amount: '100' });
  await step({ type: 'rollback', id: 'first', original: 'stake' });
  const id = await hold('sol', '100');
  await step({ type: 'rollback', id: 'again', original: 'first' });
  assert.match(await warningsOn(boss, ...payoutPage(id)), /has written off 100.00 EUR/);
  await step({ type: 'rollback', id: 'second', original: 'stake' });
  assert.equal(await warningsOn(boss, ...payoutPage(id)), '');
});

test('a void that takes nothing says so before and after its approval', async () => {
  const win = await winner('tom');
  await hold('tom', '500');
  const id = await agent.ask(`transactions/${win}/void`, { provider: 'demo', reason: Reason });
  const resultFor = async (tab) => {
    await tab.open('approval', { id });
    assert.doesNotMatch(await tab.main.innerText(), /→|counts as/);
    return (await tab.verdict(tab.main)).result;
  };
  assert.equal(await resultFor(anna), 'This reverses a transaction of 500.00 EUR, but may take less than that from the player.');
  assert.equal(await resultFor(boss), 'This takes 0.00 EUR from the player; the casino loses 500.00 EUR.');
  await boss.look('request-pending');
  await boss.lookNarrow('request-pending');
  await boss.perform('Approve', { Reason });
  assert.equal(await resultFor(anna), 'This took 0.00 EUR from the player; the casino lost 500.00 EUR.');
  await anna.look('request-approved');
  await anna.see('Further bets and wins do not count', anna.card('Request'));

  await anna.open('round', { id: 'r', provider: 'demo', player: 'tom' });
  assert.match(await anna.stat('Net for the player').innerText(), /\s490.00 EUR/);
  assert.match(await anna.stat('Written off').innerText(), /\s500.00 EUR/);
  assert.deepEqual(await anna.card('Timeline').locator('li > .row > .row > strong').allInnerTexts(), ['Bet', 'Win', 'Void']);
  await anna.look('round-written-off');
});

test('a void says that the provider has already reversed its win', async () => {
  const win = await winner('uma');
  const id = await agent.ask(`transactions/${win}/void`, { provider: 'demo', reason: Reason });
  await anna.open('transaction', { id: win, provider: 'demo' });
  await correct('uma', win, '400');
  const text = /^The provider has already reversed this win, so nothing is left to void. Open the round$/;
  await anna.prepare('Void win', { Reason });
  await anna.see(text, anna.dialog.locator('form > .slot .notice'));

  assert.match(await warningsOn(anna, 'approval', { id }), text);
  assert.match(await warningsOn(boss, 'approval', { id }), text);
  await boss.look('request-reversed');
  await boss.prepare('Approve', { Reason });
  await boss.follow('Open the round', boss.dialog);
  await boss.see('uma', boss.card('Details'));

  await cluster.request('platform', 'POST', `/v1/approvals/${id}/approve`, { reason: Reason });
  assert.match(await warningsOn(boss, 'approval', { id }), text);
  assert.equal((await boss.verdict(boss.main)).result.trim(), 'This request could not be applied, and no money moved.');
});

test('a history shows cash and bonus funds apart', async () => {
  await cluster.addPlayer('val');
  await send('platform', 'bonuses', terms('val', '25', { wagering: 1, max_conversion: '100' }));
  await anna.open('player', { id: 'val' });
  await anna.see('Bonus funds cannot be withdrawn.', anna.card('Restrictions and holds'));
  await play('bets', 'val', '15');
  await play('wins', 'val', '15');
  await play('bets', 'val', '10', { round: 'last' });
  await anna.open('player', { id: 'val' });
  const column = (title) => anna.card('History').locator(`td[data-title="${title}"]`).allInnerTexts();
  assert.deepEqual(await column('Cash'), ['+15.00 EUR', '0.00 EUR', '0.00 EUR', '0.00 EUR']);
  assert.deepEqual(await column('Bonus'), ['−25.00', '+15.00', '−15.00', '+25.00']);
  assert.deepEqual(await column('Bonus funds'), ['0.00', '25.00', '10.00', '25.00']);
});

test('a released win is called released in every list', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  await cluster.addPlayer('wes');
  const { id } = await play('wins', 'wes', '2000');
  await release('wes', id);
  for (const page of [['player', { id: 'wes' }], ['round', { id: 'r', provider: 'demo', player: 'wes' }], ['overview']]) {
    await anna.open(...page);
    await anna.main.locator('.badge', { hasText: 'Released' }).waitFor();
    assert.doesNotMatch(await anna.main.innerText(), /Sent for review/);
  }
});

test('a release that repays a debt does not say that it takes nothing', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  for (const [player, debt, expected] of [
    ['xia', '50', 'This makes 1,950.00 EUR of held money available to the player, and repays 50.00 EUR of debt with the rest.'],
    ['yan', '3000', 'This repays 2,000.00 EUR of the player’s debt with held money.'],
  ]) {
    await cluster.addPlayer(player);
    const deposit = await send('gateway', 'deposits', payment(player, debt));
    await play('bets', player, debt);
    await send('gateway', 'chargebacks', { ...payment(player, debt), original: deposit.id });
    const id = await agent.ask(`wins/${(await play('wins', player, '2000')).id}/release`, { provider: 'demo' });
    await boss.open('approval', { id });
    assert.equal((await boss.verdict(boss.main)).result, expected);
    await boss.perform('Approve', { Reason });
    assert.equal((await boss.verdict(boss.main)).result, 'This released a held win of 2,000.00 EUR.');
  }
});

test('month end opens on the first month of a new ledger, and pads no amount to three decimals', async () => {
  await cluster.addPlayer('zed', '254');
  await play('bets', 'zed', '0.125');
  await boss.open('month-end');
  await boss.card('Results in EUR').waitFor();
  assert.equal(await boss.main.getByLabel('Month', { exact: true }).evaluate((select) => select.selectedIndex), 0);
  assert.match(await boss.card('Tie-outs in EUR').innerText(), /\.\d\d5\s/);
  assert.doesNotMatch(await boss.main.innerText(), /\.\d\d0\s/);
});
