// The Payments page, the names and totals of the queues, and the overview's chart.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { moneyOf } from '../support/money.js';
import { Stripe, dispute, payment, refund } from '../support/providers/stripe.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, update, play, hold } = moneyOf(cluster);
await Promise.all([anna, boss].map((tab) => tab.page.setViewportSize({ width: 1366, height: 768 })));

const deposit = (id, player, amount, currency = 'EUR') => send('gateway', 'deposits', { id, player, currency, amount, gateway: 'bank' });
const paramsOf = (tab) => Object.fromEntries(new URLSearchParams(tab.page.url().split('?')[1]));
const rowsOf = (tab) => tab.card('Entries').locator('tbody tr');
const EVER = { from: '2020-01-01', to: '2999-01-01' };

test('the overview shows a young ledger by the hour, and its chart fits the screen', async () => {
  await cluster.addPlayer('pia', '100');
  await play('bets', 'pia', '5');
  const chart = boss.card('Stakes and GGR');
  const bars = () => boss.page.evaluate(() => Object.values(globalThis.Chart.instances).at(-1).data);
  await boss.open('overview');
  await boss.see('By the hour', chart);
  const { labels, datasets: [stakes] } = await bars();
  assert.deepEqual([labels.length, stakes.data.filter(Boolean)], [6, [5]]);
  assert.match(labels.at(-1), /^\d\d:00$/);
  assert.deepEqual(await boss.outOfView(chart.or(boss.card('Needs attention'))), []);

  for (const [url, json, status] of [['**/v1/ledger/position?before=*', { seq: 1 }], ['**/v1/reports/ggr?*group_by=hour', { code: 'upgrade_required' }, 409]]) {
    await boss.page.route(url, (route) => route.fulfill({ status, json }));
    await boss.open('overview');
    await boss.see('Last 30 days', chart);
    assert.equal((await bars()).labels.length, 30);
    await boss.page.unrouteAll();
  }
  boss.assertNoErrors(/status of 409/);
});

test('the list of players has a column of names only if a row has a name', async () => {
  const column = boss.main.getByRole('columnheader', { name: 'Name' });
  await boss.open('players');
  assert.equal(await column.count(), 0);
  await update('pia', { metadata: { name: 'Pia Example' } });
  await boss.open('players');
  assert.equal(await column.count(), 1);
});

test('a clerk confirms a payout, finds it under “Confirmed today”, and downloads the day', async () => {
  await cluster.addPlayer('=1+1');
  await deposit('-2,"x"', '=1+1', '12.5');
  await hold('=1+1', '2.5');
  const id = await hold('pia', '60');
  await anna.open('attention', { queue: 'withdrawals' });
  await anna.see(/Total62\.50 EUR.*Pia Examplepia/);
  await anna.perform('Confirm', { Reason }, anna.main.getByRole('row', { name: 'Pia Example' }));
  await anna.see('Total2.50 EUR');
  await anna.follow('Confirmed today');
  await anna.see('60.00 EUR', anna.stat('Paid out'));
  assert.deepEqual((await rowsOf(anna).getByRole('cell').allInnerTexts()).slice(1),
    ['Withdrawal confirmation\nPaid', `${id}:confirm`, 'Pia Example\npia', 'bank', 'anna', '60.00 EUR', '–', '60.00']);
  await anna.look('payments-confirmed');

  await anna.follow('All payments');
  await anna.see('52.50 EUR', anna.stat('Net'));
  const { from, to } = paramsOf(anna);
  const { name, path } = await anna.download('CSV');
  assert.equal(name, `payments_${from}_${to}.csv`);
  const file = readFileSync(path, 'utf8');
  assert.match(file, /,"'-2,""x""",,'=1\+1,bank,EUR,12\.50000,/);
  assert.equal(file, await cluster.ctlOk('payments', '--from', from, '--to', to, '--format', 'csv', '--bom'));
  assert.equal(file.trim().split('\n').length, 1 + await rowsOf(anna).count());

  await anna.follow(`${id}:confirm`);
  await anna.see(/Withdrawal confirmation/);
});

test('the address keeps the tab and the filters', async () => {
  await cluster.ctlOk('currency', 'add', 'JPY', 0);
  await deposit('yen', 'pia', '1500', 'JPY');
  await boss.open('payments', EVER);
  await boss.see('1,500 in, 0 out', boss.stat('Net in JPY'));
  await boss.fill({ 'At least': '1 000' });
  await boss.page.keyboard.press('Tab');
  await boss.follow('Deposits');
  await boss.page.reload();
  await boss.see('1,500 JPY', boss.stat('Paid in'));
  await boss.loaded();
  assert.equal(await rowsOf(boss).count(), 1);
  await boss.see(/At least 1 000/, boss.main.locator('.in-use'));
  await boss.follow('Disputes');
  await boss.see('No payments');
});

test('totals and the download wait for the last page, through a stop and a failure', async () => {
  await Promise.all(Array.from({ length: 60 }, (_, n) => deposit(`many-${n}`, 'pia', '1')));
  let answer = () => {}; // the second page never comes
  await boss.page.route('**/v1/payments?*after=*', (route) => answer(route));
  const isIncomplete = async () =>
    assert.deepEqual([await boss.card('Totals').count(), await boss.button('CSV').isDisabled(), await rowsOf(boss).count()], [0, true, 50]);

  await boss.open('payments', { ...EVER, tab: 'deposits', currency: 'EUR' });
  await boss.see(/Searched back to 20\d\d-.*50 entries so far/);
  await isIncomplete();
  await boss.look('payments-searching');
  await boss.button('Stop').click();
  await boss.see('Stopped, so earlier payments are missing');
  await isIncomplete();

  answer = (route) => route.fulfill({ status: 504, json: { code: 'timeout', title: 'No answer.' } });
  await boss.button('Continue').click();
  await boss.see('Earlier payments are missing');
  await isIncomplete();
  answer = (route) => route.fulfill({ status: 409, json: { code: 'history_changed' } });
  await boss.button('Try again').click();
  await boss.see('These rows may be outdated');
  await isIncomplete();
  boss.assertNoErrors(/status of (504|409)/);

  await boss.page.unrouteAll();
  await boss.button('Search again').click();
  await boss.see('172.50 EUR', boss.stat('Paid in'));
  await boss.see('50 of 62 entries');
  await boss.button('Show more').click();
  await rowsOf(boss).nth(61).waitFor();
  assert.equal(await rowsOf(boss).count(), 62);
});

test('a queue of several pages says that its total is partial, and reads each player once for the name', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1' }] });
  await Promise.all(Array.from({ length: 51 }, () => play('wins', 'pia', '2')));
  boss.requests.length = 0;
  await boss.open('attention', { queue: 'held-wins' });
  await boss.see(/Total of this page’s 50 rows only100\.00 EUR.*Pia Example/);
  assert.equal(boss.requests.filter((request) => request.url().endsWith('/v1/players/pia')).length, 1);
  await boss.button('Next').click();
  await boss.see('Total of this page’s 1 row only2.00 EUR');
});

test('the totals agree with the payments report, and each row is in its tab with its present state', async () => {
  const cards = await new Stripe(cluster, 'cards').create();
  const [card, payout] = ['pi_3MtwBwLkdIwHu7ix28a3tqPaQWERT', '0f8fad5bd9cb469fa16570867728950e'];
  await cards.deliver(payment('pi_stray', 'nobody', 40_00));
  await send('platform', 'unallocated/pi_stray/assign', { gateway: 'cards', player: 'pia', reason: Reason });
  const totalsOf = async (tab) => {
    await boss.open('payments', { ...EVER, gateway: 'cards', tab });
    return Promise.all(['Paid in', 'Paid out'].map(async (name) => parseFloat(await boss.stat(name).locator('.money').textContent())));
  };
  assert.deepEqual(await totalsOf('all'), [40, 0]);

  for (const [intent, player] of [[card, 'pia'], ['pi_lost', 'nobody']]) {
    for (const event of [
      payment(intent, player, 100_00), refund(`re_${player}`, intent, 10_00), refund(`re_${player}`, intent, 10_00, 'failed'),
      refund(`re2_${player}`, intent, 7_00), dispute(`dp_${player}`, intent, 30_00), dispute(`dp_${player}`, intent, 30_00, 'funds_reinstated'),
    ]) assert.equal(await cards.deliver(event), 200);
  }
  const ofPia = { gateway: 'cards', player: 'pia' };
  for (const id of [payout, 'paid', 'cancelled', 'pending']) await send('platform', 'withdrawals', { id, ...ofPia, currency: 'EUR', amount: '20' });
  for (const path of [`${payout}/confirm`, 'paid/confirm', 'cancelled/cancel']) await send('platform', `withdrawals/${path}`, ofPia);
  await send('platform', `withdrawals/${payout}/return`, { id: 'back', ...ofPia, amount: '20' });

  const [report] = (await read('reports/payments?gateway=cards&group_by=gateway')).rows;
  const sumOf = (...columns) => columns.reduce((total, column) => total + Number(report[column]), 0);
  const kinds = () => rowsOf(boss).locator('.kind').allTextContents();
  assert.deepEqual(await totalsOf('deposits'), [sumOf('deposits', 'unallocated'), 0]);
  assert.deepEqual(await totalsOf('refunds'), [0, sumOf('refunds')]);
  assert.deepEqual(await kinds(), Array(2).fill(['Refund', 'Refund reversal', 'Refund']).flat());
  assert.deepEqual(await totalsOf('disputes'), [0, sumOf('chargebacks')]);
  assert.deepEqual(await kinds(), Array(2).fill(['Chargeback reversal', 'Chargeback']).flat());
  assert.deepEqual(await totalsOf('withdrawals'), [0, sumOf('withdrawals')]);
  assert.deepEqual(await kinds(), ['Returned payoutReturned', 'Withdrawal cancellationCancelled', 'Withdrawal confirmationPaid',
    'Withdrawal confirmationReturned', 'WithdrawalPending', 'WithdrawalCancelled', 'WithdrawalPaid', 'WithdrawalReturned']);
  assert.deepEqual(await totalsOf('all'), [240, 34]);

  const overflowing = await boss.card('Entries').locator('.table, .reference .clip')
    .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.textContent));
  assert.deepEqual(overflowing, []);
  await boss.look('payments-states');
  await boss.lookNarrow('payments-states');
});

test('only the rows on the screen have their state read', async () => {
  await Promise.all(Array.from({ length: 60 }, () => hold('pia', '0.01')));
  const lookups = () => boss.requests.filter((request) => request.url().includes('/v1/transactions/')).length;
  boss.requests.length = 0;
  await boss.open('payments', { ...EVER, tab: 'withdrawals', max_amount: '0.01' });
  await boss.see('50 of 60 entries');
  assert.equal(lookups(), 50);
  await boss.button('Show more').click();
  await rowsOf(boss).nth(59).waitFor();
  assert.equal(lookups(), 60);
});

test('a currency without a minor unit has no decimals, whatever its scale', async () => {
  await cluster.ctlOk('currency', 'add', 'KRW', 5);
  await deposit('won', 'pia', '17000', 'KRW');
  await boss.open('payments', { ...EVER, currency: 'KRW' });
  await boss.see('17,000 KRW', boss.stat('Paid in'));
  assert.deepEqual((await rowsOf(boss).getByRole('cell').allInnerTexts()).slice(-3), ['17,000 KRW', '17,000', '–']);
});

test('a currency of thousandths has three decimals', async () => {
  await cluster.ctlOk('currency', 'add', 'KWD', 5);
  await cluster.addPlayer('kim');
  await deposit('dinar', 'kim', '1.5', 'KWD');
  await boss.open('payments', { ...EVER, currency: 'KWD' });
  await boss.see('1.500 KWD', boss.stat('Paid in'));
  assert.deepEqual((await rowsOf(boss).getByRole('cell').allInnerTexts()).slice(-3), ['1.500 KWD', '1.500', '–']);
});

test('a lower bound above the upper one is refused', async () => {
  for (const list of ['payments?from=2020-01-01&', 'players/pia/transactions?']) {
    const statusOf = async (max) => (await cluster.request('auditor', 'GET', `/v1/${list}min_amount=5&max_amount=${max}`)).status;
    assert.deepEqual([await statusOf('4.99'), await statusOf('0'), await statusOf('5')], [400, 400, 200]);
  }
  await boss.open('payments', { min_amount: '5', max_amount: '4' });
  await boss.see('“At least” is more than “At most”');
});
