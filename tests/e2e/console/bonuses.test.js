// Bonuses in the console: progress, grants with approval, forfeits, entries and reports.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { launchBrowser, openTab, playDemo } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const allowance = [{ currency: 'EUR', amount: '100' }];
cluster.keys.anna = await addStaff(cluster, 'anna', { scopes: ['read', 'bonuses', 'disputes', 'payments', 'players'], allowance });
cluster.keys.boris = await addStaff(cluster, 'boris', { scopes: ['read', 'approve'], allowance: [] });
await playDemo(cluster);
const [anna, boris] = await Promise.all(['anna', 'boris'].map((who) => openTab(browser, cluster.nodes[0], who)));
afterEach(() => [anna, boris].forEach((tab) => tab.assertNoErrors()));

const Reason = 'Ticket 4711';
const bonusesOf = async (player) => (await cluster.ok('auditor', 'GET', `/v1/players/${player}/bonuses`)).bonuses;

test('a player of the demo shows the wagering progress, and entries their bonus part', async () => {
  await anna.open('player', { id: 'player-1051' });
  const bonuses = anna.card('Bonuses');
  await anna.see(/Active.*reload.*40\.00 of 100\.00.*Forfeited.*Converted/, bonuses);
  assert.equal(await bonuses.getByRole('progressbar').first().getAttribute('value'), '40');
  await anna.see(/Bonus.*32\.00/, anna.card('Balances'));
  await anna.see(/Bonus forfeited.*10\.00 bonus, 15\.00 converted to cash/, anna.card('History'));
  await anna.look('bonus-player');
  await anna.button('Terms', bonuses).first().click();
  await anna.see(/4 times.*7 days.*125\.00 EUR/, anna.dialog);
  await anna.button('Close', anna.dialog).click();
  await anna.follow(/^bonus-/, anna.card('History'));
  await anna.see(/Wagering4 times/, anna.card('Details'));
  await anna.look('bonus-grant-entry');
});

test('a held win and a rollback do not call their bonus part cash', async () => {
  const money = { player: 'max', currency: 'EUR' };
  const play = (path, id, more) => cluster.ok('provider', 'POST', `/v1/${path}`, { ...money, id, round: 'r', ...more });
  await cluster.ctlOk('provider', 'set', 'demo', '--shortfall', 'debt', '--max-win', 'EUR:100');
  await cluster.addPlayer('max', '5');
  await cluster.ok('platform', 'POST', '/v1/bonuses', { ...money, id: 'g', amount: '5', wagering: 10, expires_s: 3600 });
  await play('bets', 'max-bet', { amount: '10' });
  await play('wins', 'max-win', { amount: '200' });
  await anna.open('player', { id: 'max' });
  await anna.see('Held 100.00 bonus', anna.card('History'));
  await anna.follow('max-win', anna.card('History'));
  await anna.prepare('Release win', { Reason });
  await anna.see(/Available[\d.]+\+100\.00.*Amount200\.00 EUR/, anna.dialog);
  await anna.page.keyboard.press('Escape');
  await cluster.ctlOk('held-win', 'release', 'max-win', '--provider', 'demo');
  await play('bets', 'max-cash', { amount: '95', round: undefined });
  await play('rollbacks', 'max-back', { original: 'max-win', round: undefined });
  await anna.open('player', { id: 'max' });
  await anna.follow('max-back', anna.card('History'));
  await anna.see('105.00 from the balance and the bonus, 95.00 as debt');
});

test('the reports show bonus funds, their cost and NGR', async () => {
  await anna.open('reports', { name: 'bonuses', campaign: 'reload' });
  await anna.see('25.00', anna.stat('Bonus cost'));
  await anna.see('32.00', anna.stat('Closing'));
  await anna.open('reports', { name: 'bonuses' });
  await anna.look('bonus-report');
  await anna.open('reports', { name: 'ggr' });
  await anna.see(/\d/, anna.stat('NGR'));
  await anna.open('reports', { name: 'statement', player: 'player-1051' });
  await anna.see(/Bonus funds.*Closing balance.*32\.00/, anna.card('Figures'));
  await anna.look('bonus-statement');
});

test('staff grant within their allowance, are warned before a forfeit, and need approval above it', async () => {
  await cluster.addPlayer('lena', '20');
  await anna.open('player', { id: 'lena' });
  await anna.button('Grant bonus').click();
  await anna.dialog.getByText('More terms').click();
  await anna.fill({ Amount: '12,50', Wagering: '5', 'Maximum payout': '60', 'Spend first': 'bonus_first', Reason }, anna.dialog);
  await anna.look('bonus-form');
  await anna.button('Review').click();
  await anna.see(/12\.50 EUR.*5 times.*30 days.*60 EUR/, anna.dialog);
  await anna.navigate(() => anna.button('Grant bonus', anna.dialog).dblclick());
  await anna.see('0.00 of 62.50', anna.card('Bonuses'));
  assert.deepEqual((await bonusesOf('lena')).map((bonus) => [bonus.spend, bonus.expires_s]), [['bonus_first', 2_592_000]]);

  const ending = { 'Create withdrawal': { Amount: '5', Gateway: 'bank' }, 'Change status': { Status: 'self_excluded', 'No end date': true, Reason } };
  for (const [action, values] of Object.entries(ending)) {
    await anna.prepare(action, values);
    await anna.see('forfeits a bonus with 12.50 EUR', anna.dialog);
    await anna.page.keyboard.press('Escape');
  }
  await anna.perform('Forfeit', { Reason });
  await anna.see('Forfeited', anna.card('Bonuses'));

  await anna.perform('Grant bonus', { Amount: '500', Wagering: '0', Reason });
  await anna.see('No money has moved yet', anna.dialog);
  assert.equal((await bonusesOf('lena')).length, 1);
  await boris.open('approvals');
  await boris.follow('Bonus grant');
  await boris.see('cash at once');
  await boris.look('bonus-approval');
  await boris.perform('Approve', { Reason: 'Checked' });
  assert.equal(Number((await bonusesOf('lena'))[0].converted), 500);
});
