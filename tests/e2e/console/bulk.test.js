// Bulk jobs in the console: the night after a broken game, and a spreadsheet of cashback.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { euros } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { moneyOf } from '../support/money.js';
import { waitFor } from '../support/util.js';
import { openDesk, Reason } from './desk.js';
import { loseWrites, openTab } from './support.js';

const { cluster, anna, boss } = await openDesk();
const { post, send, read, play, money, funds, hold, lock, update } = moneyOf(cluster);
const browser = anna.page.context().browser();
cluster.keys.fay = await addStaff(cluster, 'fay', { scopes: ['read', 'corrections'], allowance: euros('100') });
const [operator, fay] = await Promise.all(['operator', 'fay'].map((who) => openTab(browser, cluster.nodes[0], who)));

const WINNERS = ['Total', '-bob', 'cy']; // a spreadsheet's reader would mistake the first two
const MEMBERS = Array.from({ length: 260 }, (_, i) => `m${i}`); // more than a job runs in one step
await Promise.all([...WINNERS, 'honest'].map((id) => cluster.addPlayer(id, '100')));
for (let i = 0; i < MEMBERS.length; i += 20) await Promise.all(MEMBERS.slice(i, i + 20).map((id) => cluster.addPlayer(id)));

const click = (tab, name) => tab.navigate(() => tab.button(name, tab.main).click());
const cashOf = (players) => Promise.all(players.map((player) => funds(player).then(({ available, debt }) => available - debt)));
const locked = (players) => Promise.all(players.map(async (player) => (await read(`players/${player}`)).withdrawals_locked === true));
const upload = (tab, buffer, name = 'cashback.csv') => tab.main.getByLabel('File', { exact: true }).setInputFiles({ name, mimeType: 'text/csv', buffer });
const metric = async (series) => Number((await cluster.nodes[0].request('operator', 'GET', '/metrics')).text.split(`\n${series} `)[1]?.split('\n')[0]);
const oldestJob = (status) => metric(`florin_bulk_job_oldest_timestamp_seconds{status="${status}"}`);

/** A form's period ends before the second in which the form opens. */
function nextSecond() {
  const second = Math.floor(Date.now() / 1000);
  return waitFor('the next second', () => Date.now() >= (second + 1) * 1000);
}

async function inspect(tab, name) {
  assert.doesNotMatch(await tab.main.innerText(), /undefined|NaN|\[object|--|\b[a-z]+_[a-z]+\b/, name);
  await tab.audit(name, 'light');
  await tab.lookNarrow(name, process.env.SCREENSHOTS ? 'light' : 'dark');
}

async function preview(tab, values) {
  await tab.fill({ ...values, Reason });
  await click(tab, 'Preview');
}

async function finished(tab, text) {
  await tab.see(text, tab.card('Result'));
  await tab.see('Finished', tab.main.locator('.page-header'));
}

/** The requester has the preview open. The boss must read the same. */
async function approve(requester, name) {
  const shown = await requester.card('Preview').locator('.result').textContent();
  await click(requester, 'Request approval');
  await requester.see('a colleague has to decide it');
  await boss.open('approvals');
  await boss.follow(/^Bulk job/);
  await boss.see(shown, boss.card('Preview'));
  if (name) await inspect(boss, name);
  await boss.fill({ 'Your reason': 'Checked' });
  await click(boss, 'Approve and run');
}

test('a person does the night after a broken game, with a colleague’s approval', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('1000') });
  const From = new Date(Date.now() - 60_000).toISOString().slice(0, 16);
  const wins = [];
  for (const [n, player] of [...WINNERS, ...WINNERS].entries()) {
    const round = `bug-${n}`;
    const { id: bet } = await play('bets', player, '1', { game: 'gold', round });
    wins.push({ ...await play('wins', player, n === 5 ? '2000' : '500', { game: 'gold', round, bet }), player, round, bet });
  }
  for (const round of ['luck-1', 'luck-2']) {
    await play('bets', 'honest', '10', { game: 'dice', round });
    await play('wins', 'honest', '1500', { game: 'dice', round });
  }
  await send('gateway', `withdrawals/${await hold('Total', '600')}/confirm`, {});
  await lock('cy', true); // for another cause, so the night must not unlock it
  await nextSecond();

  await anna.open('stops');
  await anna.perform('Set stop', { Provider: 'demo', Game: 'gold', Reason });

  await anna.follow('Bulk jobs', anna.page.getByRole('navigation'));
  await click(anna, 'New job');
  await preview(anna, { Action: 'lock', Name: 'gold-lock', Provider: 'demo', Game: 'gold', From });
  await anna.see('This locks the withdrawals of 2 players.');
  assert.deepEqual(await locked(WINNERS), [false, false, true]);
  await click(anna, 'Start job');
  await finished(anna, 'This locked the withdrawals of 2 players.');
  assert.deepEqual(await locked([...WINNERS, 'honest']), [true, true, true, false]);

  await anna.open('new-bulk-job');
  await anna.fill({ Action: 'void', Name: 'gold-void', Provider: 'demo', Game: 'golt', From, Reason });
  await anna.button('Preview').click();
  await anna.see('Nothing was found. Check the provider, the game and the time zone.');
  anna.assertNoErrors(/status of 400/);
  await preview(anna, { Game: 'gold' });
  await anna.see('This voids 6 wins of 3 players, in all 4,500.00 EUR.');
  await anna.see('These players have withdrawn 600.00 EUR');
  await anna.see('The debt of 1 player rises, in all by 502.00 EUR.');
  await anna.see('Gamegold', anna.card('Job'));
  assert.deepEqual(await cashOf(WINNERS), [498, 1098, 598]);
  await approve(anna, 'bulk-approval');
  await finished(boss, 'This voided 6 wins of 3 players, in all 4,500.00 EUR.');
  assert.deepEqual(await cashOf(WINNERS), [-502, 98, 98]);

  await anna.open('attention', { queue: 'held-wins' });
  await click(anna, 'Void all');
  await preview(anna, { Name: 'all-held' });
  await anna.see('This voids 2 wins of 1 player, in all 3,000.00 EUR.'); // these are honest, so she goes back
  await anna.open('attention', { queue: 'held-wins' });
  await click(anna, 'Release all');
  await preview(anna, { Name: 'honest-holds' });
  await approve(anna);
  await finished(boss, 'This released 2 held wins of 1 player, in all 3,000.00 EUR.');
  assert.deepEqual(await cashOf(['honest']), [3080]);

  await anna.open('bulk-jobs');
  await inspect(anna, 'bulk-jobs');
  await anna.follow('gold-lock');
  await click(anna, 'Unlock these players');
  await preview(anna, { Name: 'gold-unlock' });
  await click(anna, 'Start job');
  await finished(anna, 'This unlocked the withdrawals of 2 players.');
  assert.deepEqual(await locked(WINNERS), [false, false, true]);

  await operator.open('stops');
  for (const name of [/^Bets/, /^Wins/]) await operator.perform('Lift', { Reason }, operator.main.getByRole('row', { name }));

  for (const { id: original, player, round, bet } of wins) { // the provider books what each round should have paid
    await send('provider', 'rollbacks', money(player, undefined, { original }));
    await play('wins', player, '5', { game: 'gold', round, bet });
  }
  await nextSecond();
  await anna.open('attention', { queue: 'voided-plays' });
  await click(anna, 'Decide all');
  await preview(anna, { Name: 'gold-rebooked', Version: 'provider' });
  await anna.see('This decides 6 voided plays of 3 players by the provider’s version.');
  await click(anna, 'Start job');
  await finished(anna, 'This decided 6 voided plays');
  assert.deepEqual(await cashOf(WINNERS), [-492, 108, 108]);
  assert.deepEqual([(await read('held-wins')).wins, (await read('reports/exceptions?kind=after_void')).rows, (await read('stops')).stops], [[], [], []]);

  await operator.open('audit');
  await operator.see(/Start bulk job.*gold-lock.*Operation: LockRows: 3/);
  await operator.see(/Approve request.*Operation: Bulk jobID: gold-void/);
});

/** As Excel saves it in Germany. The last member gets nothing. */
const CASHBACK = Buffer.from(['Spieler;Betrag;Stufe', ...MEMBERS.map((id, i) => `${id};${{ 0: '1.200,50', 259: '0,00' }[i] ?? '2,50'};Größe ${i}`),
  'nobody;2,50;Größe 0', ''].join('\r\n'), 'latin1');

async function fillCashback(Name) {
  await fay.open('new-bulk-job');
  await fay.fill({ Name, Category: 'cashback', Reason });
  await upload(fay, CASHBACK);
}

test('finance pays a spreadsheet of cashback, with a colleague’s approval', async () => {
  await update('m1', { frozen: true, reason: 'check' });
  await send('platform', 'corrections', money('m2', '2.50', { reason: 'Goodwill' }));
  await fillCashback('week-12');
  const refused = async (text) => {
    await fay.button('Preview').click();
    await fay.see(text, fay.main.getByRole('alert'));
  };
  await upload(fay, Buffer.from('PK\x03\x04'), 'cashback.xlsx');
  await refused('cashback.xlsx is a workbook');
  await upload(fay, CASHBACK);
  await refused('set “Encoding”');
  await fay.fill({ Encoding: 'cp1252' });
  await refused('set “Player column”');
  await fay.fill({ 'Player column': 'Spieler', 'Amount column': 'Betrag' });
  await refused('or “Default currency”');
  await fay.fill({ 'Default currency': 'EUR' });
  await refused(/Line 2 .* in the unread column 'Stufe'.*“Ignored columns”/);
  await inspect(fay, 'bulk-file');
  await preview(fay, { 'Ignored columns': 'Stufe' });
  await fay.see('This posts 257 corrections for 257 players, in all 1,840.50 EUR to them.');
  await fay.see(/No such player: 1 row.*m1Left out: Restricted player/, fay.card('Rows to look at'));
  await fay.stat('Same amount').getByLabel('Include 1 row').click();
  await fay.see('This posts 258 corrections for 258 players, in all 1,843.00 EUR to them.');
  await inspect(fay, 'bulk-cashback');
  await fay.follow('m0');
  await fay.navigate(() => fay.page.goBack());
  await fay.see('258 corrections');

  await boss.page.route('**/run', (route) => route.fulfill({ status: 503, json: { code: 'unavailable', title: 'No node is ready.' } }));
  await approve(fay);
  await boss.see(/0 of 260 rows have run.*No node is ready. The console keeps trying/, boss.card('Progress'));
  await inspect(boss, 'bulk-progress');
  await waitFor('a running job in the metrics', () => oldestJob('running'));
  const stop = await boss.prepare('Stop', { Reason });
  await boss.page.unrouteAll();
  await stop.click();
  await boss.see('Its 260 waiting rows can be resumed');
  await waitFor('a stopped job in the metrics', async () => await oldestJob('stopped') > 0 && await oldestJob('running') === 0);
  assert.deepEqual((await read('players/m0/balances')).balances, []);

  await click(boss, 'Resume');
  await preview(boss, {});
  await boss.see('Same amountThe player has had an equal correction or bonus in the last seven days.Includes 1 row');
  await loseWrites(boss.page, 'response');
  await boss.button('Start job').click();
  await boss.see('Trying again is safe');
  await boss.page.unrouteAll();
  boss.assertNoErrors(/ERR_FAILED/);
  await boss.open('bulk-job', { id: 'week-12' });
  await click(boss, 'Continue');
  await finished(boss, 'This posted 258 corrections for 258 players, in all 1,843.00 EUR to them.');
  await inspect(boss, 'bulk-result');
  assert.deepEqual(await cashOf(['m0', 'm2', 'm258']), [1200.5, 5, 2.5]);
  await waitFor('no unfinished job in the metrics', async () => await oldestJob('stopped') + await oldestJob('running') === 0);

  await cluster.ctlOk('--as', 'platform', 'bulk', 'show', 'week-12', '--output', 'week-12.csv');
  const saved = readFileSync((await boss.download('Download')).path, 'utf8');
  assert.equal(saved.replace('\ufeff', ''), readFileSync(cluster.path('week-12.csv'), 'utf8').replace('\ufeff', ''));
  assert.match(saved, /^m1,,EUR,2\.50+,skipped,,restricted,/m);

  await fillCashback('week-12-again');
  await fay.main.getByText('Format options').click();
  await preview(fay, { Encoding: 'cp1252', 'Player column': 'Spieler', 'Amount column': 'Betrag', 'Default currency': 'EUR', 'Ignored columns': 'Stufe' });
  await fay.see(/An earlier bulk job has the same rows.*week-12 /);
  await fay.stat('Same rows').getByLabel('Include the rows').click();
  await fay.see('This applies no row.');
  fay.assertNoErrors(/status of 40[09]/);
});

test('an approver reads a changed preview again, and can reject the job', async () => {
  await update('m10', { frozen: true, reason: 'check' });
  await fay.open('new-bulk-job');
  await upload(fay, Buffer.from('Player,Currency,Amount\nm10,EUR,80\nm11,EUR,80\n'));
  await preview(fay, { Name: 'goodwill' });
  await fay.stat('Restricted player').getByLabel('Include 1 row').click();
  await fay.see('This posts 2 corrections');
  await click(fay, 'Request approval');
  await boss.open('approvals');
  await boss.follow('Bulk job: post corrections');
  await update('m11', { frozen: true, reason: 'check' });
  await boss.fill({ 'Your reason': 'Checked' });
  await click(boss, 'Approve and run');
  await boss.see('the preview has changed', boss.page.locator('.toasts'));
  await boss.see('Includes 2 rows', boss.card('Rows with a notice'));
  await boss.perform('Reject', { Reason });
  await boss.see('This request was rejected. No money moved.');
  assert.equal((await cluster.request('auditor', 'GET', '/v1/bulk-jobs/goodwill')).status, 404);
  boss.assertNoErrors(/status of 409/);
});

test('a job of bonuses has the terms of its form, and its name cannot be used again', async () => {
  async function request(amount) {
    await anna.open('new-bulk-job');
    await anna.fill({ Action: 'bonus', Name: 'welcome', Wagering: '10', Days: '7', Reason });
    await upload(anna, Buffer.from(`Player,Currency,Amount\nm20,EUR,${amount}\nm21,EUR,${amount}\n`));
    await anna.button('Preview').click();
  }
  await request(8);
  await anna.see(/This grants 2 bonuses for 2 players, in all 16\.00 EUR\..*Wagering10 times.*Lasts7 days/);
  await click(anna, 'Start job');
  await finished(anna, 'This granted 2 bonuses');
  assert.deepEqual((await read('players/m20/bonuses')).bonuses.map(({ required }) => Number(required)), [80]);
  await request(8);
  await anna.see('This job had started before', anna.page.locator('.toasts'));
  await request(9);
  await anna.see('Another job has this name');
  anna.assertNoErrors(/status of 409/);
});

test('a correction that may be for an open exception needs a tick', async () => {
  await cluster.addPlayer('eve', '100');
  const { id: bet } = await play('bets', 'eve', '7');
  await play('wins', 'eve', '0', { bet });
  await send('provider', 'rollbacks', money('eve', undefined, { original: bet }));
  await read('reports/exceptions?player=eve'); // waits for the row
  await fay.open('new-bulk-job');
  await upload(fay, Buffer.from('Player,Currency,Amount\neve,EUR,-7\n'));
  await preview(fay, { Name: 'stakes' });
  await fay.see(/Line 2 has the amount of its player's open exception “Stake returned, but its win stands”.* singly\./);
  await fay.stat('Open exception').getByLabel('Include the rows').click();
  await fay.see('This posts 1 correction for 1 player, in all 7.00 EUR from them.');
  fay.assertNoErrors(/status of 400/);
});

test('a debit can leave a debt', async () => {
  await cluster.addPlayer('dan', '2.50');
  await boss.open('player', { id: 'dan' });
  const confirm = await boss.prepare('Post correction',
    { Amount: '10', Direction: 'debit', 'If a player lacks the cash for a debit, the rest becomes debt': true, Reason });
  assert.equal((await boss.verdict()).result, 'This takes 10.00 EUR from the player (2.50 less available, 7.50 more debt).');
  await boss.navigate(() => confirm.click());
  assert.deepEqual(await cashOf(['dan']), [-7.5]);
});

test('an operator gives a service key an allowance, whose refusals are in the metrics', async () => {
  cluster.keys.crm = await addStaff(cluster, 'crm', { scopes: ['read', 'corrections'], service: true });
  await operator.open('keys');
  await operator.perform('Change', { 'No allowance limit: may move any amount': false, 'Daily allowance (EUR)': '50' }, operator.main.getByRole('row', { name: 'crm' }));
  const refusedAt = () => metric('florin_allowance_exceeded_timestamp_seconds{principal="crm"}');
  await send('crm', 'corrections', money('m4', '50', { reason: Reason }));
  assert.ok(Number.isNaN(await refusedAt()));
  const job = { id: 'typo', operation: 'correction', reason: Reason, file: { csv: 'player,currency,amount\nm4,EUR,5500000\n' } };
  assert.equal((await post('crm', 'bulk-jobs', job)).body.code, 'allowance_exceeded');
  await waitFor('the refusal in the metrics', async () => Math.abs(await refusedAt() - Date.now() / 1000) < 600);
  operator.assertNoErrors();
});
