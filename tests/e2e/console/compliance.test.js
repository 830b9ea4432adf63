// Fraud and compliance in the console: voids beside a settle, locks, welcome offers and rates.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { balance, euros } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { Deployment } from '../support/shards.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { launchBrowser, openTab } from './support.js';

const home = await startCluster({ nodes: 1 });
const site = new Deployment(home, { nodes: 1 });
const standIn = await new ROUNDS_STAND_INS.beexar(new Beexar(home, 'acme')).start();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop(), standIn.stop()]));
await site.addShard('s2');
home.keys.anna = await addStaff(home, 'anna', { scopes: ['read', 'players', 'disputes', 'bonuses'], allowance: euros('500') });
home.keys.cleo = await addStaff(home, 'cleo', { scopes: ['read', 'compliance', 'corrections'] });
const [anna, cleo] = await Promise.all(['anna', 'cleo'].map((who) => openTab(browser, home.nodes[0], who)));
afterEach(() => [anna, cleo].forEach((tab) => tab.assertNoErrors()));

const Reason = 'Ticket 4711';
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const confirm = (tab) => tab.navigate(() => tab.dialog.locator('> footer .primary').click());

/** Opens the void of a win that has come after a settle. The bet has left the player nothing. */
async function voidLateWin(player, shard, settled, won) {
  await site.addPlayer(player, shard, '10');
  const play = { player, currency: 'EUR', round: player };
  await send('provider', 'bets', { id: `b-${player}`, ...play, amount: '10' });
  await send('platform', `rounds/${player}/settle`, { id: `s-${player}`, player, currency: 'EUR', provider: 'demo', amount: settled, reason: 'lost' });
  await send('provider', 'wins', { id: `w-${player}`, ...play, amount: won });
  await anna.open('transaction', { id: `w-${player}`, provider: 'demo', player });
  await anna.button('Void win').click();
  await anna.fill({ Reason }, anna.dialog);
}

test('the void of a win that replaced a settle says what it takes, and leads to the settle', async () => {
  await voidLateWin('alone', 'home', '80', '100');
  await anna.button('Review').click();
  await anna.see(/replaced 80\.00 EUR.*Available100\.00−20\.00.*Won in its round/, anna.dialog);
  await confirm(anna);
  assert.equal(await balance(home, 'alone'), 80);

  for (const [player, shard, won] of [['equal', 's2', '80'], ['less', 'home', '50']]) {
    await voidLateWin(player, shard, '80', won);
    await anna.see('keeps that payment', anna.dialog);
    await anna.audit('void-both', 'light');
    await anna.follow(`s-${player}:settle`, anna.dialog);
    await anna.prepare('Void win', { Reason });
    assert.deepEqual(await anna.funds(), [`Available 80.00 ${won - 80}.00 ${won}.00`.replace('-', '−')]);
    await confirm(anna);
    await anna.open('transaction', { id: `w-${player}`, provider: 'demo', player });
    await anna.perform('Void win', { Reason });
    assert.equal(await balance(home, player), 0);
  }
});

test('a lock shows whose it is, and compliance takes it over', async () => {
  await site.addPlayer('lou', 's2');
  await anna.open('player', { id: 'lou' });
  await anna.perform('Lock withdrawals', { Reason: 'Identity check' });
  assert.equal(await anna.main.getByText('Take over lock').count(), 0);
  await cleo.open('player', { id: 'lou' });
  await cleo.see(/support can lift it\.Locked by anna on .*Identity check/);
  await cleo.perform('Take over lock', { Reason: 'Source of funds' });
  await cleo.see(/support cannot lift it\.Locked by cleo on .*Source of funds/);
  await cleo.audit('lock-taken-over', 'light');
  assert.equal(await cleo.main.getByText('Take over lock').count(), 0);
  assert.equal((await read('players/lou')).locked_by_compliance, true);

  await anna.open('player', { id: 'lou' });
  assert.match(await (await anna.action('Close account')).getAttribute('title'), /scope “compliance”/);
  await anna.page.keyboard.press('Escape');
});

test('a welcome offer has the terms of a bonus, so a chargeback forfeits it', async () => {
  await site.addPlayer('wes', 's2');
  const payment = { player: 'wes', currency: 'EUR', amount: '20', gateway: 'bank' };
  await send('platform', 'deposits', { id: 'first', ...payment });
  await send('operator', 'game-weights', { id: 'slots', default: 100, rules: [] });
  await anna.open('player', { id: 'wes' });
  await anna.button('Grant free rounds').click();
  await anna.dialog.getByText('More terms').click();
  await anna.fill({
    Provider: 'acme', Game: 'slot-a', 'Stake per round': '0.20', Wagering: '10', 'Bonus funds': '20', 'Maximum bet': '5',
    'Maximum payout': '50', 'Game weights': 'slots', 'A withdrawal': 'keep', 'Deposit at': 'bank', 'Deposit ID': 'first', Reason,
  }, anna.dialog);
  await anna.audit('welcome-offer', 'light');
  await anna.button('Review').click();
  await anna.see('For the depositfirst at bank', anna.dialog);
  await confirm(anna);
  await send('platform', 'chargebacks', { id: 'cb', original: 'first', ...payment });
  const [bonus] = (await read('players/wes/bonuses')).bonuses;
  assert.deepEqual([bonus.state, +bonus.max_bet, bonus.weights, bonus.on_withdrawal], ['forfeited', 5, 'slots', 'keep']);
});

test('due diligence names a player without a rate, and a rate says what it replaces', async () => {
  await home.ctlOk('currency', 'add', 'BGN', 2);
  await site.addPlayer('rich', 'home', '3000');
  await site.addPlayer('boris', 's2');
  await send('platform', 'deposits', { id: 'lev', player: 'boris', currency: 'BGN', amount: '1', gateway: 'bank' });
  await cleo.open('due-diligence', { count: 'all' });
  await cleo.see(/no rate from BGN to EUR.*boris.*Not converted.*rich/);
  await cleo.audit('not-converted', 'light');

  await cleo.open('setup', { section: 'rates' });
  await cleo.perform('Set rate', { 'One unit of': 'EUR', Costs: '0.5', 'In currency': 'BGN' });
  await cleo.prepare('Set rate', { 'One unit of': 'BGN', Costs: '0.5', 'In currency': 'EUR' });
  await cleo.see('This replaces 1 EUR = 0.5 BGN', cleo.dialog);
  await cleo.button('Set rate', cleo.dialog).click();
  await cleo.see('is under half the previous rate', cleo.dialog);
});
