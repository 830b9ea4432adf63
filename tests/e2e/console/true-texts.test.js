// Confirmations, results and a player's history say what the ledger does, and not what was asked for.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { euros } from '../staff/desk.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { waitFor } from '../support/util.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { post, read, play, hold, funds } = moneyOf(cluster);
const cards = await new Stripe(cluster, 'cards').create();
const change = (player, body) => cluster.ok('platform', 'PATCH', `/v1/players/${player}`, body);

test('the retry after a lost response names the amount that was booked', async () => {
  await cards.deliver(payment('pi_lost', 'nobody', 100_00));
  await boss.open('unallocated', { id: 'pi_lost', gateway: 'cards' });
  const confirm = await boss.prepare('Refund', { Reason });
  await confirm.waitFor();
  await boss.page.route('**/v1/unallocated/pi_lost/refund', async (route) => {
    const request = route.request();
    await cards.deliver(refund('re_part', 'pi_lost', 30_00));
    await fetch(request.url(), { method: 'POST', headers: request.headers(), body: request.postData() });
    await route.abort();
  }, { times: 1 });
  await confirm.click();
  await boss.see('The amount that is booked is 70.00 EUR, and not 100.00 EUR.', boss.dialog);
  await boss.button('Close', boss.dialog).click();
  boss.assertNoErrors(/ERR_FAILED|status of 0/);
});

test('the history calls a higher limit requested, and a block that a break outlasts without effect', async () => {
  await cluster.addPlayer('lia', '100');
  const inDays = (days) => new Date(Date.now() + days * DAY_MS).toISOString();
  for (const amount of ['50', '500']) await change('lia', { limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount }] });
  await change('lia', { status: 'self_excluded', until: inDays(30), lapses: true });
  await change('lia', { status: 'blocked', until: inDays(2), reason: 'Check' });
  await boss.open('player', { id: 'lia' });
  await boss.see('Deposit per day: 500 EUR requested');
  await boss.see('Block without effect');
});

test('a missing win that is held is not called paid', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('1000') });
  await cluster.addPlayer('hal', '100');
  await play('bets', 'hal', '10');
  await boss.open('round', { id: 'r', provider: 'demo', player: 'hal' });
  await boss.perform('Pay missing win', { 'Total win': '2000', Reason });
  await boss.page.getByText('The win is booked, but held for review.').waitFor();
  assert.equal((await funds('hal')).available, 90);
});

test('a request that waits for a partly refunded payment does not blame the allowance', async () => {
  await cluster.addPlayer('pat');
  await cards.deliver(payment('pi_part', 'nobody', 100_00));
  await cards.deliver(refund('re_40', 'pi_part', 40_00));
  await anna.open('unallocated', { id: 'pi_part', gateway: 'cards' });
  await anna.perform('Assign', { Player: 'pat', Reason });
  await anna.see(/Only a part of this payment is left.*No allowance covers that/, anna.dialog);
});

test('Assign takes an email address, and confirms the name', async () => {
  await post('platform', 'players', { id: 'p-ann', metadata: { name: 'Ann Lee', email: 'ann@example.com' } });
  await waitFor('the search', async () => (await read('search?q=ann@example.com')).players.length > 0);
  await cards.deliver(payment('pi_mail', 'nobody', 25_00));
  await boss.open('unallocated', { id: 'pi_mail', gateway: 'cards' });
  const confirm = await boss.prepare('Assign', { Player: 'Ann@example.com', Reason });
  await boss.see('For Ann Lee, ann@example.com (p-ann)', boss.dialog);
  await boss.navigate(() => confirm.click());
  assert.equal((await funds('p-ann')).available, 25);
});

test('Close account names the player’s money and open rounds', async () => {
  await cluster.addPlayer('cleo', '100');
  await play('bets', 'cleo', '10');
  await hold('cleo', '30');
  await waitFor('the reports', async () => (await read('reports/exceptions?player=cleo&kind=stuck_round&stuck_after_s=0')).rows.length > 0);
  await boss.open('player', { id: 'cleo' });
  await boss.prepare('Close account', { Reason });
  await boss.see(/still has 90\.00 EUR, of which 30\.00 EUR is held.*bets without a result/, boss.dialog);
});
