// Due diligence, a player's statement, month end, and the filters of the pages with figures.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { launchBrowser, testTab } from './support.js';

const [cluster, browser] = await Promise.all([createCluster({ nodes: 1, config: { operator_name: 'Kea Games Ltd' } }), launchBrowser()]);
after(() => Promise.all([browser.close(), cluster.stop()]));
const secondsTo = (time, from = Date.now()) => Math.round((Date.parse(time) - from) / 1000);
const clock = fakeClock(cluster, secondsTo('2024-02-20T12:01Z'));
const goTo = (time) => clock.advance(secondsTo(time, Date.parse(clock.now())));
await cluster.start();
await cluster.seed();

let ids = 0;
const post = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: `t${++ids}`, player, currency: 'EUR', amount, ...more });
const pay = (path, player, amount, more) => post('platform', path, money(player, amount, { gateway: 'bank', ...more }));
const play = (path, player, amount, more) => post('provider', path, money(player, amount, { round: 'r', game: 'starburst', ...more }));

await post('platform', 'players', { id: 'kiri', time_zone: 'Pacific/Auckland' });
await post('platform', 'players', { id: 'qa', segment: 'test' });
await post('platform', 'imports/players', { players: ['big', 'idle'].map((id) => ({ id, currency: 'EUR', balance: '12' })) });
await pay('deposits', 'kiri', '100', { id: 'first' });
await goTo('2024-02-29T13:01Z'); // 1 March in Auckland
await play('bets', 'kiri', '30');
await play('wins', 'kiri', '0');
await goTo('2024-03-10T09:20Z');
await pay('deposits', 'big', '50000');
await pay('withdrawals', 'big', '50000');
await pay('deposits', 'qa', '9000', { id: 'of-qa' });
await pay('chargebacks', 'kiri', '100', { original: 'first' });
await pay('deposits', 'kiri', '80');
await post('platform', 'bonuses', money('kiri', '10', { wagering: 1, expires_s: 600, spend: 'bonus_first' }));
await play('bets', 'kiri', '4', { round: 'b1' });
await play('wins', 'kiri', '9', { round: 'b1' });
await play('bets', 'kiri', '6', { round: 'b2' });
await post('platform', 'corrections', money('kiri', '5', { reason: 'Internal note' }));
await pay('withdrawals', 'kiri', '20', { id: 'out' });
await post('platform', 'withdrawals/out/confirm');
await cluster.ok('platform', 'POST', '/v1/reconciliations?gateway=bank&save=bank-march&from=2024-03-01&to=2024-03-31',
  'id,currency,amount\n', { 'content-type': 'text/csv' });
await goTo(new Date().toISOString());
await play('bets', 'qa', '4000');
await play('bets', 'kiri', '7', { round: 'today' });

const signIn = (t, role) => testTab(t, browser, cluster.nodes[0], role);
const cellsOf = (card) => card.locator('tbody tr').evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent.trim())));

async function type(tab, name, value) {
  await tab.fill({ [name]: value });
  await tab.page.getByLabel(name, { exact: true }).blur();
}

/** Also on a phone, where nothing may widen the page. */
async function look(tab, name) {
  await tab.loaded();
  await tab.look(name);
  await tab.page.setViewportSize({ width: 390, height: 800 });
  await tab.page.waitForFunction(() => document.documentElement.scrollWidth <= 390);
  if (process.env.SCREENSHOTS) await tab.look(`${name}-phone`);
  await tab.page.setViewportSize({ width: 1440, height: 900 });
}

test('staff find who reached a threshold, and lock their withdrawals', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('due-diligence');
  assert.deepEqual(await cellsOf(tab.card('Players')),
    [['big Imported', 'Active', '–', '2024-03-10 09:15', '50,000.00', '0.00', '50,012.00 EUR', 'Mark as checkedLock withdrawals']]);
  await tab.perform('Lock withdrawals', { Reason: 'Source of funds' });
  await tab.see(/Withdrawals locked.*Unlock withdrawals/, tab.card('Players'));
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/players/big')).withdrawals_locked, true);
  await type(tab, 'At least', '1,500');
  await tab.see('is ambiguous');
  await type(tab, 'At least', '150,00');
  await type(tab, 'Within days', '');
  await tab.page.reload();
  await tab.see(/big.*kiri.*180\.00180\.00/, tab.card('Players'));
  await look(tab, 'thresholds');
  assert.match(readFileSync((await tab.download('CSV')).path, 'utf8'), /^\ufeffplayer,.*\r\nbig,.*\r\nkiri,.*\r\n$/);

  await tab.follow('Dormant accounts');
  await tab.see(/big.*Withdrawal50,012.*idle.*2024-02-20.*None12\.00.*Lock withdrawals/, tab.card('Players'));
  await look(tab, 'dormant');
});

test('a statement is in the player’s time zone, adds up, and prints alone', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('player', { id: 'kiri' });
  await tab.follow('Statement');
  await tab.fill({ From: '2024-03-01', To: '2024-03-31' });
  await tab.see('2024-03-01 to 2024-03-31Time zonePacific/Auckland', tab.card('Account statement'));
  await tab.see('OperatorKea Games Ltd', tab.card('Account statement'));
  const amounts = tab.card('Amounts in EUR');
  assert.deepEqual(await cellsOf(amounts.locator('.summary')), [
    ['Opening balance', '100.00', '0.00', '0.00', '0.00'],
    ['Deposits', '+80.00', '–', '–', '–'],
    ['Refunds and chargebacks', '−100.00', '–', '–', '–'],
    ['Withdrawals requested', '−20.00', '+20.00', '–', '–'],
    ['Withdrawals paid', '–', '−20.00', '–', '–'],
    ['Bets', '−30.00', '–', '−10.00', '–'],
    ['Wins', '–', '–', '+9.00', '–'],
    ['Bonuses granted', '–', '–', '+10.00', '–'],
    ['Bonus funds that became cash', '+9.00', '–', '−9.00', '–'],
    ['Not enough cash: left for you to repay', '+30.00', '–', '–', '+30.00'],
    ['Repaid from cash', '−30.00', '–', '–', '−30.00'],
    ['Corrections and adjustments', '+5.00', '–', '–', '–'],
    ['Closing balance', '44.00', '0.00', '0.00', '0.00'],
  ]);
  const rows = await cellsOf(amounts.locator('.lines'));
  assert.match(rows[1][0], /^2024-03-01 02:0/);
  assert.deepEqual(rows.slice(-5).map((row) => row.slice(1, 5)), [
    ['Wagering complete: bonus funds become cash', '+9.00now 59.00', '–', '−9.00now 0.00'],
    [rows.at(-4)[1], '+5.00now 64.00', '–', '–'],
    ['Withdrawal requested: held until it is paidRef. out', '−20.00now 44.00', '+20.00now 20.00', '–'],
    ['Withdrawal paid to youRef. out', '–', '−20.00now 0.00', '–'],
    ['Closing balance', '44.00', '0.00', '0.00'],
  ]);
  assert.match(rows.at(-4)[1], /^Correction by the operatorRef\. t\d+$/);
  assert.match(readFileSync((await tab.download('CSV')).path, 'utf8'), /,Kea Games Ltd,withdrawal,Withdrawal paid to you\r\n/);
  await tab.see('What happened (EUR)', amounts.locator('.lines thead'));
  await look(tab, 'statement');

  await tab.page.evaluate(() => (document.documentElement.dataset.theme = 'dark'));
  await tab.page.emulateMedia({ media: 'print' });
  assert.equal(await tab.page.locator('body').innerText(), await tab.page.locator('.statement').innerText());
  assert.equal(await amounts.evaluate((card) => getComputedStyle(card).backgroundColor), 'rgb(255, 255, 255)');
  if (process.env.SCREENSHOTS) await tab.page.pdf({ path: join(process.env.SCREENSHOTS, 'statement.pdf'), format: 'A4' });
  await tab.page.emulateMedia({ media: null });

  await pay('chargebacks', 'qa', '9', { id: 'disputed', original: 'of-qa' });
  await post('platform', 'chargebacks/disputed/reverse');
  await tab.open('statement', { id: 'qa' });
  await tab.see('Chargeback undone', amounts);
  assert.deepEqual((await cellsOf(amounts.locator('.summary'))).map(([heading]) => heading),
    ['Opening balance', 'Bets', 'Closing balance'], 'a row whose lines cancel out has no figure to show');
});

test('month end begins with what the month earned, beside the month before', async (t) => {
  const tab = await signIn(t, 'platform');
  const report = async (name, from, to) =>
    (await cluster.ok('auditor', 'GET', `/v1/reports/${name}?from=${from}&to=${to}&exclude_segment=test&group_by=currency`)).rows[0];
  const figuresOf = async (...period) => {
    const [ggr, liability] = [await report('ggr', ...period), await report('liability', ...period)];
    return [ggr.bets, ggr.wins, ggr.ggr, ggr.bonus_cost, ggr.ngr, ggr.adjustments, liability.corrections, ggr.written_off, liability.closing].map(Number);
  };
  await tab.open('month-end', { month: '2024-03' });
  const first = tab.main.locator('.card').first();
  assert.deepEqual(await first.locator('.stat-name').allInnerTexts(),
    ['Stakes', 'Wins', 'GGR', 'Bonus cost', 'NGR', 'Providers’ adjustments', 'Corrections', 'Written off', 'Player liability']);
  const shown = async (part) => (await first.locator(`${part} .money`).allInnerTexts()).map((text) => parseFloat(text.replace('−', '-').replace(',', '')));
  assert.deepEqual(await shown('.stat-value'), await figuresOf('2024-03-01', '2024-03-31'));
  assert.deepEqual(await shown('.muted'), await figuresOf('2024-02-01', '2024-02-29'));
  await tab.see('February: 30.00 EUR', tab.stat('Stakes'));
});

test('month end ties out the reports, and shows a difference', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('month-end', { month: '2024-03' });
  assert.deepEqual((await cellsOf(tab.card('Tie-outs in EUR'))).map((row) => row.slice(1).join(' ')), [
    '94.00 94.00 Agrees', '50,068.00 50,068.00 Agrees', '50,068.00 50,068.00 Agrees', '1.00 1.00 Agrees',
    '49,960.00 49,960.00 Agrees', '0.00 0.00 Agrees', '10.00 10.00 Agrees', '50,292.00 50,292.00 Agrees',
  ]);
  await tab.see(/Stuck rounds1Held wins0/, tab.card('Still open'));
  await tab.see(/demoNone.?bank \(gateway\)9 of 31 daysMissing: Mar 10 to Mar 31bank-marchOpenMar 1 to Mar 9/, tab.card('Reconciliations'));
  await look(tab, 'month-end');
  const [file] = await Promise.all([tab.page.waitForEvent('download'),
    tab.button('CSV', tab.main.getByRole('row', { name: 'Journal CSV' })).click()]);
  assert.equal(file.suggestedFilename(), 'journal_2024-03-01_2024-03-31.csv');
  assert.equal(readFileSync(await file.path(), 'utf8'),
    `\ufeff${await cluster.ok('auditor', 'GET', '/v1/reports/journal?from=2024-03-01&to=2024-03-31&exclude_segment=test&format=csv')}`);

  await tab.page.route(/reports\/payments/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replace('49960.00000', '49960.00001') });
  });
  await tab.open('month-end', { month: '2024-03' });
  await tab.see(/49,960\.00001.*Differs/, tab.card('Tie-outs in EUR'));
});

test('a preset’s dates follow the time zone, and typed dates stay', async (t) => {
  const tab = await signIn(t, 'platform');
  const day = (timeZone) => new Date().toLocaleDateString('sv-SE', { timeZone });
  const expectToday = async (zone, change) => {
    const before = day(zone);
    await change();
    assert.ok([before, day(zone)].includes(await tab.page.getByLabel('From', { exact: true }).inputValue()), zone);
  };
  const prefer = async (zone) => {
    await tab.page.getByRole('button', { name: /^Preferences/ }).click();
    await tab.fill({ 'Time zone': zone }, tab.dialog);
    await tab.navigate(() => tab.button('Save').click());
  };
  await tab.open('reports');
  await tab.fill({ Period: 'Today' });
  // These zones are 25 hours apart, so they never share a date.
  for (const zone of ['Pacific/Pago_Pago', 'Pacific/Kiritimati']) await expectToday(zone, () => tab.fill({ 'Time zone': zone }));
  await expectToday('Pacific/Pago_Pago', () => prefer('Pacific/Pago_Pago'));
  await tab.fill({ From: '2024-03-01', 'Time zone': 'Europe/Malta' });
  await prefer('UTC');
  assert.match(tab.page.url(), /from=2024-03-01/);
});

test('a workbook gets advice whatever its name, and a text file named .xls is read', async (t) => {
  const tab = await signIn(t, 'platform');
  const upload = (name, buffer) => tab.page.locator('input[type=file]').setInputFiles({ name, mimeType: 'application/octet-stream', buffer });
  await cluster.ctlOk('report', 'ggr', '--output', cluster.path('book.xlsx'));
  await tab.open('reconciliation');
  await upload('March.xlsm', readFileSync(cluster.path('book.xlsx')));
  await tab.see(/March\.xlsm is a workbook.*CSV UTF-8.*florinctl reconcile/, tab.main.getByRole('alert'));
  await look(tab, 'workbook');
  await upload('bank.xls', Buffer.from('id\ttype\tcurrency\tamount\nfirst\tdeposit\tEUR\t100\n'));
  await tab.see('first', tab.card('Columns'));
});

test('the overview leaves out test players, and remembers another choice', async (t) => {
  const tab = await signIn(t, 'auditor');
  const link = () => tab.main.getByRole('link', { name: 'Open report' }).getAttribute('href');
  const stakes = async () => Math.max(...(await tab.page.evaluate(() =>
    globalThis.Chart.getChart(document.querySelector('canvas')).data.datasets[0].data)));
  await tab.open('overview');
  assert.equal(await stakes(), 7);
  assert.match(await tab.stat('Player liability').innerText(), /50,061\.00/);
  assert.match(await link(), /exclude_segment=test/);
  await look(tab, 'overview-segments');
  await type(tab, 'Without segments', '');
  await tab.open('overview');
  assert.equal(await stakes(), 4007);
  assert.match(await tab.stat('Player liability').innerText(), /55,061\.00/);
});

test('lifetime totals count cash only, and agree with the loss', async (t) => {
  const { id } = await play('wins', 'kiri', '100', { round: 'today' });
  await play('bets', 'kiri', '127', { round: 'all-in' });
  await post('provider', 'rollbacks', { id: 'undo', player: 'kiri', currency: 'EUR', original: id }); // 90 become debt
  const tab = await signIn(t, 'platform');
  await tab.open('player', { id: 'kiri' });
  assert.deepEqual(await cellsOf(tab.card('Lifetime totals')), [['EUR', '180.00', '20.00', '164.00', '9.00', '−155.00']]);
  const { rows } = await cluster.ok('auditor', 'GET', '/v1/reports/thresholds?measure=loss&amount=1&currency=EUR&player=kiri');
  assert.equal(Number(rows[0].latest_sum), 155);
});

test('a missing win that waits for approval names its round on the player’s other rounds', async (t) => {
  const anna = await addStaff(cluster, 'anna', { scopes: ['read', 'disputes'], allowance: [] });
  await cluster.request(anna, 'POST', '/v1/rounds/all-in/settle', money('kiri', '400', { provider: 'demo', reason: 'Ticket 9' }));
  const tab = await signIn(t, 'platform');
  await tab.open('round', { id: 'today', provider: 'demo', player: 'kiri' });
  await tab.see('Waiting for approval: Missing win, 400.00 EUR, round all-in, requested by anna.');
});

test('on a laptop, a payout with long ids shows its whole amount beside its buttons', async (t) => {
  const player = randomUUID();
  await cluster.addPlayer(player, '12500');
  await pay('withdrawals', player, '12500', { id: randomUUID() });
  const tab = await signIn(t, 'platform');
  await tab.open('attention', { queue: 'withdrawals' });
  const row = tab.main.getByRole('row', { name: '12,500.00' });
  for (const width of [1280, 1366, 1440]) {
    await tab.page.setViewportSize({ width, height: 900 });
    const [amount, buttons] = await Promise.all(['.money', '.actions'].map((part) => row.locator(part).boundingBox()));
    assert.ok(amount.x + amount.width <= buttons.x && buttons.x + buttons.width <= width, `${width} px`);
  }
});

test('the queue of payouts shows a lock or a freeze before anyone pays', async (t) => {
  await cluster.addPlayer('checked', '30');
  await pay('withdrawals', 'checked', '30');
  const tab = await signIn(t, 'platform');
  const [shown, forbidden] = [[], []];
  for (const [locked, frozen] of [[true, false], [false, true], [false, false]]) {
    await cluster.ok('platform', 'PATCH', '/v1/players/checked', { withdrawals_locked: locked, frozen, reason: 'Ticket 10' });
    await tab.open('attention', { queue: 'withdrawals' });
    shown.push(await tab.main.getByRole('row', { name: 'checked' }).locator('[data-title=Confirmation]').innerText());
    forbidden.push(/do not pay/i.test(await tab.main.innerText()));
  }
  assert.deepEqual(shown, ['Restricted', 'Restricted', '–']);
  assert.deepEqual(forbidden, [true, true, false]);

  // A self-excluded player is owed the payout, so nothing may tell staff to keep it.
  await cluster.ok('platform', 'PATCH', '/v1/players/checked', { status: 'self_excluded', reason: 'Ticket 10' });
  await tab.open('attention', { queue: 'withdrawals' });
  await tab.main.getByRole('link', { name: 'checked', exact: true }).first().waitFor();
  assert.doesNotMatch(await tab.main.innerText(), /self-excluded|do not pay/i);
});

test('month end counts unallocated payments and approvals, and names an unknown segment', async (t) => {
  const cards = await new Stripe(cluster, 'cards').create();
  await cards.deliver(payment('pi_lost', 'nobody', 5000));
  const tab = await signIn(t, 'auditor');
  await tab.open('month-end', { month: clock.now().slice(0, 7) });
  await tab.see(/Unallocated payments1Pending approvals1/, tab.card('Still open'));
  await tab.open('month-end', { month: '2024-03', segment: 'tset' });
  await tab.see('Unallocated payments0Pending approvals0', tab.card('Still open'));
  await tab.see('No player with transactions is in the segment “tset”. The segments are: test.');
  await tab.fill({ 'Only segments': 'uk,' });
  await tab.main.locator('#segment-choices option[value="uk,test"]').waitFor({ state: 'attached' });
});

test('with rates, the overview, month end and due diligence add up all currencies', async (t) => {
  const [day, month] = [clock.now().slice(0, 10), clock.now().slice(0, 7)];
  await cluster.ctlOk('currency', 'add', 'GBP', 2);
  await pay('deposits', 'kiri', '1600', { currency: 'GBP' });
  await play('bets', 'kiri', '80', { currency: 'GBP', round: 'pounds' });
  const tab = await signIn(t, 'platform');
  await tab.open('overview');
  await tab.see('No exchange rates', tab.card('All currencies, last 30 days'));

  await tab.open('setup', { section: 'rates', month });
  await tab.perform('Set rate', { Date: day, 'One unit of': 'EUR', Costs: '0,8', 'In currency': 'GBP' });
  assert.deepEqual(await cellsOf(tab.main), [[day, '0.8']]);
  await look(tab, 'rates');

  await tab.open('overview');
  assert.match(await tab.stat('Total GGR').innerText(), /234\.00 EUR/); // 134 EUR and 80 GBP
  if (process.env.SCREENSHOTS) await look(tab, 'overview-total');
  await tab.open('due-diligence', { measure: 'deposits', amount: '2100', currency: 'EUR', count: 'all' });
  await tab.see(/kiri.*2,180\.00/, tab.card('Players'));
  if (process.env.SCREENSHOTS) await look(tab, 'due-diligence-converted');

  await tab.open('reports', { name: 'ggr', from: day, to: day, tz: 'UTC', exclude_segment: 'test' });
  await tab.fill({ 'Convert to': 'EUR' });
  await tab.see(/234\.00 EUR/);

  const tomorrow = new Date(Date.parse(day) + 86_400_000).toISOString().slice(0, 10);
  await post('operator', 'rates', { base: 'EUR', rates: [{ date: tomorrow, currency: 'GBP', rate: '0.5' }] }); // not used yet
  await tab.open('month-end', { month });
  await tab.see(`GBP per EUR–0.8 ${day}`, tab.card('All currencies'));
  await look(tab, 'month-end-total');
  const file = readFileSync((await tab.download('Tie-outs as CSV')).path, 'utf8');
  for (const line of ['Parameter,exclude_segment,,test,,', 'Still open,Pending approvals,,1,,',
    'Tie-out,"Net payments, and the fall of the gateways’ accounts",GBP,1600.00,1600.00,Agrees',
    'All currencies,Total GGR,EUR,234.00000,,', `Rate,1 EUR on ${day},GBP,0.8,,`]) {
    assert.ok(file.includes(`\r\n${line}\r\n`), `${line} is not in ${file}`);
  }

  await tab.fill({ 'Total in': 'GBP' });
  await tab.see(/no rate from EUR to GBP for \d{4}-/, tab.card('All currencies'));
  tab.assertNoErrors(/status of 422/);
});
