// A European spreadsheet's statement is reconciled twice, and finance's screens agree with each other.
import assert from 'node:assert/strict';
import { readFileSync, utimesSync } from 'node:fs';
import { after, test } from 'node:test';

import { encode } from '../files/support.js';
import { startCluster } from '../support/cluster.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const post = (who, route, body) => cluster.ok(who, 'POST', `/v1/${route}`, body);
await cluster.ctlOk('currency', 'add', 'JPY', 2);
await cluster.ctlOk('gateway', 'add', 'kasse');
for (const [id, segment] of [['Dębski'], ['qa', 'test']]) await post('platform', 'players', { id, segment });
const deposit = (id, player, amount, gateway, currency = 'EUR') => post('platform', 'deposits', { id, player, currency, amount, gateway });
await deposit('k1', 'Dębski', '1234.5', 'kasse');
await deposit('k2', 'Dębski', '20', 'kasse');
await deposit('d1', 'Dębski', '100', 'bank');
await deposit('d2', 'qa', '500', 'bank');
await deposit('y1', 'Dębski', '9000', 'bank', 'JPY');
await cluster.ctlOk('refund', 'add', 'r1', 'Dębski', 'EUR', 'bank', 'd1', 30);
await cluster.ctlOk('refund', 'add', 'r2', 'Dębski', 'EUR', 'bank', 'd1', 10);
await post('platform', 'refunds/r2/reverse', { gateway: 'bank' });
await post('platform', 'withdrawals', { id: 'w1', player: 'Dębski', currency: 'JPY', amount: '500', gateway: 'bank' });
for (const player of ['Dębski', 'qa']) await post('provider', 'bets', { id: `b-${player.length}`, player, currency: 'EUR', amount: '7' });
await post('provider', 'wins', { id: 'prize', player: 'Dębski', currency: 'EUR', amount: '2', kind: 'promo' });

const tab = await openTab(browser, cluster.nodes[0], 'platform');
after(() => tab.assertNoErrors(/status of 40[09]|ERR_UPLOAD_FILE_CHANGED/));
const { at: booked } = await cluster.ok('platform', 'GET', '/v1/transactions/k1?gateway=kasse');
const choose = (files) => tab.navigate(() => tab.page.locator('input[type=file]').setInputFiles(files));
const reconcile = () => tab.navigate(() => tab.button('Reconcile').click());
const row = (name) => tab.main.getByRole('row', { name });

function writeStatement(secondAmount) {
  const time = new Date(Date.parse(booked) + 3_600_000).toISOString().replace(/\.\d+Z/, '+01:00');
  const lines = ['Wyciąg;;;;;;', 'Numer;Gracz;Waluta;Kwota;Czas;Wynik;Kanał',
    `k1;Dębski;EUR;1.234,50;${time};OK;web`, `k2;Dębski;EUR;${secondAmount};${time};OK;app`];
  return cluster.write('wyciag.csv', encode(`${lines.join('\r\n')}\r\n`, 'cp1250'));
}

test('the first statement is mapped with clicks, and a corrected file keeps its mapping', async () => {
  const path = writeStatement('2,00');
  await tab.open('reconciliation');
  await choose(path);
  await tab.see(/Line 1 is not valid UTF-8; set “Encoding”/);
  await tab.look('statement-encoding');
  await tab.fill({ 'Issued by': 'gateway/kasse', Encoding: 'cp1250' });
  await tab.see('set “ID column” or “Known layout”');
  for (const [name, column] of [['ID', 'Numer'], ['Currency', 'Waluta'], ['Amount', 'Kwota']]) {
    await tab.fill({ [`${name} column`]: column });
    await tab.loaded();
  }
  await tab.main.getByLabel('Read Gracz as').selectOption('player');
  await tab.main.getByLabel('Read Czas as').selectOption('time');
  await tab.button('Ignore', row(/^Kanał/)).click();
  await tab.see('Ignored:Kanał');
  await tab.look('statement-unread');
  await tab.lookNarrow('statement-unread');
  await reconcile();
  await tab.see(/differs from the ledger.*incomplete, because these columns were not compared: Wynik\./);
  await tab.look('statement-incomplete');
  assert.doesNotMatch(await tab.main.innerText(), /--/);
  assert.equal(readFileSync((await tab.download('Differences')).path, 'utf8')[0], '\ufeff');

  writeStatement('20,00');
  utimesSync(path, new Date(), new Date(Date.now() + 5000));
  await tab.navigate(() => tab.button('Map or ignore').click());
  await tab.see('This file has changed');
  await tab.look('statement-changed');
  await choose(path);
  await tab.button('Ignore', row(/^Wynik/)).click();
  await tab.see('Ignored:KanałUndoWynik');
  await reconcile();
  await tab.see('The statement of kasse agrees with the ledger.');
});

test("the issuer's next statement needs no mapping, and has florinctl's period", async () => {
  await tab.page.reload();
  await tab.loaded();
  await tab.open('reconciliation');
  await choose(writeStatement('20,00'));
  await tab.navigate(() => tab.fill({ 'Issued by': 'gateway/kasse' }));
  await tab.see('last such statement in this browser');
  await tab.look('statement-recalled');
  await reconcile();
  await tab.see('The statement of kasse agrees with the ledger.');
  await tab.see(/Ignored, and so not compared: .*Wynik/);
  const maps = ['id=Numer', 'player=Gracz', 'currency=Waluta', 'amount=Kwota', 'time=Czas'].flatMap((pair) => ['--map', pair]);
  const expected = JSON.parse(await cluster.ctlOk('reconcile', cluster.path('wyciag.csv'), '--gateway', 'kasse', '--json',
    '--encoding', 'cp1250', '--ignore', 'Wynik|Kanał', ...maps));
  const [start, end] = [expected.period_start, expected.period_end].map((time) => time.slice(0, 19).replace('T', ' '));
  assert.match(start, / 23:00:00$/);
  await tab.see(`from ${start} to ${end} UTC`);
});

const chooseText = async (name, ...lines) => {
  await tab.open('reconciliation');
  await choose({ name, mimeType: 'text/csv', buffer: Buffer.from(lines.join('\n')) });
};

test('rows above the header are skipped with a click, and again only above the same columns', async () => {
  const lines = ['Account,4711', 'id,currency,amount', 'd1,EUR,100.00'];
  await chooseText('bank.csv', ...lines);
  await tab.see(/Line 1 is above the header in line 2.*set “Header line” to 2/);
  await tab.look('statement-above');
  await tab.button('Skip all above line 2').click();
  await tab.see('ID column');
  await reconcile();
  await chooseText('bank.csv', ...lines);
  await reconcile();
  await tab.see('(title)');
  await chooseText('bank.csv', ...lines.slice(1));
  await reconcile();
  await tab.see(/1 row read.*0 skipped/);
});

test('each kind of statement keeps its mapping, and an old error goes', async () => {
  const kinds = [
    [['Runde,currency,bet,win', 'r1,EUR,7.00,0'], 'Round', 'Runde'],
    [['Nummer,type,currency,amount', 'b-2,bet,EUR,7.00'], 'ID', 'Nummer'],
  ];
  for (const [lines, field, column] of kinds) {
    await chooseText('demo.csv', ...lines);
    await tab.button('Reconcile').click();
    await tab.main.locator('.notice.bad').waitFor();
    await tab.fill({ [`${field} column`]: column });
    await tab.loaded();
    assert.equal(await tab.main.locator('.notice.bad').count(), 0);
    await reconcile();
  }
  for (const [lines] of kinds) {
    await chooseText('demo.csv', ...lines);
    await tab.look('statement-kind');
    await reconcile();
    await tab.see('differs from the ledger');
  }
});

test("times are in the console's zone, and a difference that a colleague has resolved shows as that", async (t) => {
  await tab.page.evaluate(() => localStorage.setItem('florin.zone', 'Europe/Malta'));
  t.after(() => tab.page.evaluate(() => localStorage.removeItem('florin.zone')));
  await chooseText('bank.csv', 'id,currency,amount,time', 'z1,EUR,5.50,2026-03-01 00:30:00');
  await reconcile();
  await tab.see('from 2026-03-01 00:00:00 to 2026-03-02 00:00:00 Europe/Malta');
  await tab.button('Inspect').click();
  await tab.see('2026-03-01 00:30:00 Europe/Malta', tab.dialog);
  await tab.look('statement-zone');
  await tab.button('Close', tab.dialog).click();

  await cluster.ctl('reconcile', cluster.write('z.csv', 'id,currency,amount,time\nz1,EUR,5.50,2026-03-01T00:30:00+01:00\n'), '--gateway', 'bank', '--save', 'offset');
  await tab.open('reconciliation');
  await tab.see('2026-03-01 00:00:00 Europe/Malta', row(/^offset/));
  await tab.look('statement-list');
  await tab.follow('offset');
  const confirm = await tab.prepare('Resolve', { Note: 'Mine' }, tab.main);
  await post('platform', 'reconciliations/offset/resolve', { differences: [1], note: 'Theirs' });
  await confirm.click();
  await tab.see('A colleague has resolved this in the meantime', tab.dialog);
  await tab.see(/Every difference.*Theirs/);
  await tab.look('statement-resolved');
  await tab.button('Close', tab.dialog).click();
});

test('a filter of a long result says what it has not searched', async () => {
  const lines = ['id,currency,amount', ...Array.from({ length: 1001 }, (_, i) => `x${i},EUR,1`)];
  await tab.open('reconciliation');
  await choose({ name: 'bank.csv', mimeType: 'text/csv', buffer: Buffer.from(lines.join('\n')) });
  await reconcile();
  await tab.navigate(() => tab.fill({ Kind: 'missing_in_file' }));
  await tab.see(/0 of the \d of this kind are among the first 1,000 differences. The others were not searched/);
  assert.doesNotMatch(await tab.main.innerText(), /No difference matches/);
  await tab.look('statement-filter');
});

test('Month end shows the days that are covered', async () => {
  const { coveredDays, daysOf, formatDays } = await import('../../../api/console/web/lib/coverage.js');
  const days = daysOf('2024-03-01', '2024-03-31', 'Europe/Malta');
  const saved = (start, end, more) => ({ period_start: `2024-${start}:00:00.000Z`, period_end: `2024-${end}:00:00.000Z`, saved_at: booked, ...more });
  assert.equal(formatDays(coveredDays(days, [saved('03-01T11', '03-03T23'), saved('02-29T23', '03-01T11'), saved('03-09T23', '03-10T23'),
    saved('03-19T23', '03-20T23', { unread_columns: ['result'] }), saved('03-25T00', '03-26T00')])), 'Mar 1 to Mar 3, Mar 10');
  assert.equal(coveredDays(days, [{ saved_at: booked }]).length, 31);

  const day = booked.slice(0, 10);
  await cluster.ctlOk('reconcile', cluster.write('day.csv', 'id,currency,amount\nk1,EUR,1234.50\nk2,EUR,20\n'), '--gateway', 'kasse',
    '--from', day, '--to', day, '--save', 'one-day');
  await tab.open('month-end', { month: day.slice(0, 7), tz: 'UTC' });
  await tab.see(/kasse \(gateway\)[01] of \d+ days.*one-dayAgrees/, tab.card('Reconciliations'));
  await tab.look('month-end-coverage');
});

const PERIOD = { from: '2020-01-01', to: '2099-12-31', currency: 'EUR' };

test('Payments, its download and the report have the same players, sums and time zone', async () => {
  await tab.open('payments', { ...PERIOD, tz: 'Asia/Kolkata' });
  await tab.see('1,354.50 EUR', tab.stat('Paid in'));
  await tab.see('30.00 EUR', tab.stat('Paid out'));
  await tab.look('payments-scope');
  const [header, ...rows] = readFileSync((await tab.download('CSV')).path, 'utf8').trim().split('\r\n').map((line) => line.split(','));
  const total = (name) => rows.reduce((sum, cells) => sum + Number(cells[header.indexOf(name)]), 0);
  assert.deepEqual([total('paid_in'), total('paid_out')], [1354.5, 30]);
  const [at] = rows.at(-1);
  assert.deepEqual([Date.parse(at), at.slice(-6)], [Date.parse(booked), '+05:30']);
  await tab.see(at.slice(0, 19).replace('T', ' '));
  await tab.open('reports', { ...PERIOD, name: 'payments' });
  await tab.see('1,324.50 EUR', tab.stat('Net'));
  await tab.see('30.00 EUR', tab.stat('Refunds'));
  await tab.see('Net = Deposits − Withdrawals − Refunds.');
  const listed = await cluster.ctlOk('payments', '--segment', 'test', '--from', PERIOD.from, '--format', 'csv');
  assert.deepEqual(listed.trim().split('\n').slice(1).map((line) => line.split(',')[3]), ['d2']);
});

test("a report's link shows a colleague the same GGR, and an invalid period has no download", async () => {
  await tab.open('reports', PERIOD);
  await tab.see('7.00 EUR', tab.stat('GGR'));
  await tab.see(/NGR = GGR − Promo.* wins − Bonus cost/);
  await tab.look('report-totals');
  await tab.fill({ 'Without segments': '' });
  await tab.page.getByLabel('Without segments').blur();
  await tab.see('14.00 EUR', tab.stat('GGR'));
  const colleague = await openTab(browser, cluster.nodes[0], 'auditor');
  await colleague.navigate(() => colleague.page.goto(tab.page.url()));
  await colleague.see('14.00 EUR', colleague.stat('GGR'));
  await tab.follow('Liability');
  assert.match(tab.page.url(), /all_segments/);
  await tab.look('report-liability-totals');
  assert.equal(readFileSync((await tab.download('CSV')).path, 'utf8')[0], '\ufeff');
  for (const page of ['reports', 'payments']) {
    await tab.open(page, PERIOD);
    await tab.fill({ To: '2019-01-01' });
    await tab.see('The period ends before it starts');
    assert.equal(await tab.button('CSV').isDisabled(), true);
  }
});

test('a link to a report without dates shows a colleague no dates', async () => {
  const colleague = await openTab(browser, cluster.nodes[0], 'auditor');
  for (const [page, other] of [['reports', 'Liability'], ['payments', 'Deposits']]) {
    await tab.open(page, PERIOD);
    await tab.fill({ From: '', To: '' });
    await tab.loaded();
    const links = [tab.page.url()];
    await tab.navigate(() => tab.main.getByRole('link', { name: other, exact: true }).click());
    for (const link of [...links, tab.page.url()]) {
      await colleague.navigate(() => colleague.page.goto(link));
      assert.doesNotMatch(colleague.page.url(), /from=|to=/, link);
    }
  }
});

test('Overview shows yen without decimals, and Set rate says when a rate lapses', async () => {
  await tab.open('overview', { currency: 'JPY' });
  await tab.see(/9,000 JPY500 held/, tab.stat('Player liability'));
  await tab.look('overview-yen');
  await tab.open('setup', { section: 'rates' });
  await tab.button('Set rate').click();
  await tab.see('up to 7 further days', tab.dialog);
  await tab.look('set-rate');
});

test('converted totals and yen look as on other pages, and a rate of BTC changes no default', async () => {
  await cluster.ctlOk('currency', 'add', 'BTC', 8);
  const day = (days) => new Date(Date.parse(booked) + days * 86_400_000).toISOString().slice(0, 10);
  const rates = (base, currency, rate, ...days) => post('operator', 'rates', { base, rates: days.map((each) => ({ date: day(each), currency, rate })) });
  await rates('BTC', 'EUR', '76250.5', -40);
  await rates('EUR', 'JPY', '163.7', -1, 0, 31);
  await tab.open('month-end', { month: booked.slice(0, 7), tz: 'UTC' });
  await tab.see(/[\d,]+\.\d\d EUR/, tab.stat('Total liability'));
  await tab.see('9,000', tab.card('Tie-outs in JPY'));
  assert.doesNotMatch(await tab.card('Tie-outs in JPY').innerText(), /\d\.\d/);
  await tab.look('month-end-amounts');
  await tab.open('reports', { name: 'payments', from: day(0), to: day(0), tz: 'UTC', in: 'EUR' });
  assert.doesNotMatch(await tab.main.innerText(), /\.\d{3}/);
  await tab.look('report-converted');
  await tab.open('setup', { section: 'rates' });
  await tab.fill({ Month: day(31).slice(0, 7) });
  await tab.see(day(31));
  await tab.look('rates-later');
});
