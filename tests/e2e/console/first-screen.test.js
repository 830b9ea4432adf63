// What staff see without scrolling: a player's page, and the counts of the queues.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { correction, hire } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, update, play, hold, lock, terms } = moneyOf(cluster);

/** The reads of the sidebar's counts, and of the frame around every page. */
const isCount = (url) => url.searchParams.get('limit') === '25';
const isOfFrame = (url) => isCount(url) || /\/(cluster|stops|whoami)$/.test(url.pathname);
const callsOf = (tab) => tab.requests.map((request) => new URL(request.url())).filter(({ pathname }) => pathname.startsWith('/v1/'));

async function addRegular(player, metadata) {
  await cluster.addPlayer(player, '300');
  await update(player, { metadata });
  for (const round of ['a', 'b', 'c', 'd']) {
    await play('bets', player, '5', { round, game: 'lucky-lantern' });
    await play('wins', player, '2.5', { round, game: 'lucky-lantern' });
  }
}

const essentials = (tab) => tab.main.locator('h1, .balances tbody tr, .restrictions li');
const latest = (tab, count) => tab.card('History').locator(`tbody tr:nth-child(-n + ${count})`);

test('an ordinary player’s first screen has the name, the funds and five transactions', async () => {
  await addRegular('p-1001', { first_name: 'Maren', last_name: 'Holt', email: 'maren@example.com' });
  boss.requests.length = 0;
  await boss.open('player', { id: 'p-1001' });
  // The player twice, with the reads of the view between them. Then
  // balances, providers, approvals, three reports, the history and its four wins, and five lists.
  assert.equal(callsOf(boss).filter((url) => !isOfFrame(url)).length, 21);
  assert.equal(await boss.main.locator('h1').innerText(), 'Maren Holt');
  await boss.onBothScreens(async (width) => {
    assert.deepEqual(await boss.outOfView(essentials(boss).or(latest(boss, 5))), [], `${width} px`);
    const heights = await boss.main.locator('.card:has(.none)').evaluateAll((cards) => cards.map((card) => card.offsetHeight));
    assert.ok(heights.length >= 6 && heights.every((height) => height <= 46), `${heights} at ${width} px`);
  });
  await boss.look('player-ordinary');
  await boss.lookNarrow('player-ordinary');
});

test('a player’s first screen has whatever restricts or holds the funds', async () => {
  const player = 'p-1002';
  await addRegular(player, { name: 'Tomas Reyes' });
  for (let n = 0; n < 4; n++) await hold(player, '20');
  await send('platform', 'bonuses', terms(player, '25'));
  await (await hire(cluster, '0')).ask('corrections', correction(player, '40'));
  await update(player, { frozen: true, reason: Reason, limits: [{ kind: 'loss', period: 'week', currency: 'EUR', amount: '100' }] });
  await lock(player, true);
  await boss.open('player', { id: player });
  await boss.see(/Frozen.*withdrawal lock.*Locked by.*80.00 EUR held for 4 pending withdrawals.*loss per week.*Waiting for approval: Correction/,
    boss.card('Restrictions and holds'));
  await boss.onBothScreens(async (width) => {
    const rows = latest(boss, width > 390 ? 5 : 1); // on a phone, five restrictions leave room for fewer
    assert.deepEqual(await boss.outOfView(essentials(boss).or(rows)), [], `${width} px`);
  });
  await boss.look('player-restricted');
  await boss.lookNarrow('player-restricted');
});

test('closing an account keeps its records, until compliance erases them', async () => {
  await cluster.addPlayer('p-1003', '30');
  await update('p-1003', { metadata: { name: 'Ines Vale' } });
  await anna.open('player', { id: 'p-1003' });
  await (await anna.action('Change status')).click();
  assert.doesNotMatch(await anna.dialog.getByLabel('Status').innerText(), /Closed/);
  await anna.page.keyboard.press('Escape');
  await anna.action('Close account');
  await anna.look('player-menu');
  await anna.lookNarrow('player-menu');
  await anna.perform('Close account', { Reason });
  await anna.perform('Add note', { Note: 'Asked for the balance' });
  await anna.see(/Ines Vale.*Asked for the balance.*RecordsKept.*ClosedRecords kept/);
  assert.match(await (await anna.action('Erase')).getAttribute('title'), /scope “compliance”/);

  await boss.open('player', { id: 'p-1003' });
  const header = boss.main.locator('.page-header');
  await boss.prepare('Erase', { Reason }, header);
  await boss.see('still has a balance', boss.dialog.locator('form'));
  await send('gateway', `withdrawals/${await hold('p-1003', '30')}/confirm`, {});
  await boss.button('Review').click();
  await boss.see('Erasesname, notes', boss.dialog);
  await boss.look('erase-account');
  await boss.navigate(() => boss.button('Erase account').click());
  const { status, metadata } = await read('players/p-1003');
  assert.deepEqual([status, metadata], ['closed', undefined]);
});

test('the sidebar, the tabs and the overview share capped counts, read every 30 seconds', async () => {
  for (const player of ['q1', 'q2', 'q3', 'q4']) {
    await cluster.addPlayer(player, '10');
    for (let n = 0; n < 6; n++) await hold(player, '1');
  }
  const tab = await boss.another();
  await tab.page.clock.install();
  await tab.page.route('**/v1/kept-events?*', (route) => route.fulfill({ status: 500, json: { code: 'internal' } }));
  tab.requests.length = 0;
  await tab.page.reload();
  const link = (name) => tab.page.getByRole('link', { name });
  await tab.see(/^Attention25\+$/, link(/^Attention/));
  await tab.see(/^Approvals1$/, link(/^Approvals/));
  await tab.open('attention');
  await tab.card('Waiting for the payout').waitFor(); // the first queue that has work
  await tab.see(/25\+$/, link(/^Pending withdrawals/));
  await tab.open('overview');
  await tab.see(/25\+$/, link(/^Pending withdrawals/));
  await tab.see(/Not checked$/, link(/^Unbooked gateway events/));

  const reads = () => callsOf(tab).filter((url) => isCount(url) && url.pathname === '/v1/withdrawals').length;
  const seconds = await tab.page.evaluate(() => performance.now() / 1000);
  assert.ok(reads() <= 1 + seconds / 30, `${reads()} reads in ${seconds} s`);
  await (await hire(cluster, '0')).ask('corrections', correction('q1', '1'));
  await tab.page.clock.fastForward(30_000);
  await tab.see(/^Approvals2$/, tab.page.getByRole('navigation').getByRole('link', { name: /^Approvals/ }));
  tab.assertNoErrors(/status of 500/);
});
