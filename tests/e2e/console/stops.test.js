// From a losing provider to a stopped game, the stops on every page, and the ceilings.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { waitFor } from '../support/util.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, anna } = await openDesk();
const { post, read, play, money, hold } = moneyOf(cluster);
const browser = anna.page.context().browser();
const operator = await openTab(browser, cluster.nodes[0], 'operator');
await cluster.addPlayer('alice', '1000');

const banner = (tab) => tab.card('Stops in force');
const row = (tab, name) => tab.main.getByRole('row', { name });
const stops = async () => (await read('stops')).stops.map(({ what, provider, game, gateway }) => [what, provider ?? gateway, game]).sort();

test('a new currency asks for its ceilings, and an operator changes them', async () => {
  await operator.open('setup');
  await operator.prepare('Create currency', { Code: 'BTC', 'Decimal places': '8', 'Maximum win': '2000' });
  await operator.see('Without a maximum daily loss, a broken game or a leaked key can pay any amount.', operator.dialog);
  await operator.button('Back').click();
  await operator.lookNarrow('currency-form');
  await operator.fill({ 'Maximum daily loss': '0' }, operator.dialog);
  await operator.button('Review').click();
  await operator.see('cannot be zero', operator.dialog);
  await operator.fill({ 'Maximum daily loss': '5' }, operator.dialog);
  await operator.button('Review').click();
  await operator.navigate(() => operator.button('Create currency', operator.dialog).click());
  assert.deepEqual(await read('currencies/BTC'), { code: 'BTC', scale: 8, max_win: '2000.00000000', max_loss: '5.00000000' });

  await operator.perform('Change ceilings', { 'Maximum win': '' }, row(operator, 'BTC'));
  assert.deepEqual(await read('currencies/BTC'), { code: 'BTC', scale: 8, max_loss: '5.00000000' });
  await operator.perform('Change ceilings', { 'Maximum win': '5000', 'Maximum daily loss': '20000' }, row(operator, 'EUR'));
  await operator.see(/5,000\.00 EUR20,000\.00 EUR/, row(operator, 'EUR'));
});

test('a provider has a ceiling of its own, and its loss shows against it', async () => {
  await operator.open('provider', { id: 'demo' });
  await operator.button('Edit policies').click();
  assert.equal(await operator.dialog.getByLabel('Maximum daily loss (EUR)').getAttribute('placeholder'), '20,000.00, as for EUR');
  await operator.audit('policies-form', 'light');
  await operator.page.keyboard.press('Escape');
  await operator.perform('Edit policies', { 'Maximum daily loss (EUR)': '1000', Currencies: 'EUR' });
  await operator.see('Maximum daily loss1,000.00 EUR', operator.card('Policies'));
  await waitFor('a minute without midnight, at which a loss begins again', () => Date.now() % DAY_MS < DAY_MS - 60_000);
  await play('bets', 'alice', '100', { game: 'Book of Gold' });
  await play('wins', 'alice', '900', { game: 'Book of Gold' });
  await operator.open('provider', { id: 'demo' });
  await operator.see(/800\.00 EUR1,000\.00 EUR80%5,000\.00 EUR/, operator.card('Losses and ceilings'));
});

test('two clicks on the first screen stop the losing game', async () => {
  await anna.open('overview');
  assert.doesNotMatch(await anna.page.locator('body').innerText(), /far more|stopped/);
  for (let n = 0; n < 5; n++) await play('wins', 'alice', '700', { game: 'Book of Gold', round: `bug-${n}` });
  await read('reports/ggr'); // the node judges when it commits its reports
  await anna.open('overview');
  const alarm = anna.main.getByRole('alert');
  await anna.see(/demo pays far more than usual, most of it in the game Book of Gold.*4,300\.00 EUR/, alarm);
  await anna.onBothScreens(async (width) => assert.deepEqual(await anna.outOfView(alarm), [], `${width} px`));
  await anna.look('overview-losing');
  await anna.lookNarrow('overview-losing');

  await anna.button('Stop this game').click();
  await anna.lookNarrow('stop-game');
  await anna.navigate(() => anna.button('Stop this game', anna.dialog).click());
  assert.deepEqual(await stops(), [['bets', 'demo', 'Book of Gold'], ['wins', 'demo', 'Book of Gold']]);
  await anna.see('Bets and wins are stopped for the game Book of Gold at demo.', banner(anna));
  assert.equal(await anna.button('Stop this game').count(), 0);
  await anna.lookNarrow('overview-stopped');
});

test('staff read why a win is held and a bet is rejected', async () => {
  await play('wins', 'alice', '11', { game: 'Book of Gold', round: 'late' });
  await play('wins', 'alice', '3', { currency: 'BTC', game: 'dice', round: 'foreign' });
  await post('provider', 'bets', money('alice', '1', { game: 'Book of Gold' }));
  await anna.follow('Review held wins');
  await anna.see(/above its maximum daily loss/, row(anna, '700.00').first());
  await anna.see(/Staff had stopped the wins/, row(anna, '11.00'));
  await anna.see(/may not use this currency/, row(anna, 'BTC'));
  await anna.open('player', { id: 'alice' });
  await anna.see('Bets stopped', anna.card('History'));
  await banner(anna).waitFor();
});

test('a stop of payouts reaches an open page, and a misspelled game gets a warning', async () => {
  const withdrawal = await hold('alice', '50');
  await operator.open('gateway', { id: 'bank' });
  await operator.perform('Set stop', { Reason });
  await anna.see('Payouts are stopped for the gateway bank.', banner(anna));
  await anna.open('transaction', { id: withdrawal, gateway: 'bank', player: 'alice' });
  // Whoever has paid already must be able to say so, or the hold would expire.
  const note = await anna.prepare('Confirm withdrawal', { Reason });
  await anna.see('Payouts are stopped, or the gateway is disabled, so do not pay this out. Go on only if it has been paid already.', anna.dialog);
  await note.click();
  await anna.see('once an operator has allowed payouts again', anna.dialog);
  const { state, confirmation_refused: refused } = await read(`transactions/${withdrawal}?gateway=bank`);
  assert.deepEqual([state, refused.code], ['pending', 'payouts_stopped']);
  anna.assertNoErrors(/status of 422/);

  await operator.open('stops');
  await operator.prepare('Set stop', { Stop: 'bets', Provider: 'All providers', Game: 'dise', Reason });
  await operator.see('Choose the game’s provider.', operator.dialog);
  await operator.fill({ Provider: 'demo' }, operator.dialog);
  await operator.lookNarrow('stop-form');
  await operator.button('Review').click();
  await operator.navigate(() => operator.button('Set stop', operator.dialog).click());
  await operator.see(/Check the stop.*dise/, operator.dialog);
  await operator.button('Close').click();
  await operator.perform('Set stop', { Stop: 'payouts', Gateway: 'All gateways', Reason });
  await operator.see('1 more', banner(operator));
  await operator.look('stops');
  await operator.lookNarrow('stops');
});

test('staff lift only a stop of bets, and only with the scope', async () => {
  cluster.keys.reader = await addStaff(cluster, 'reader', { scopes: ['read'] });
  const reader = await openTab(browser, cluster.nodes[0], 'reader');
  await reader.open('stops');
  assert.match(await reader.button('Set stop').getAttribute('title'), /scope “disputes”/);
  await reader.page.context().close();

  await anna.open('stops');
  await anna.see('Only an operator lifts it', row(anna, /^Wins/));
  assert.equal(await anna.button('Lift').count(), 2);
  await anna.perform('Lift', { Reason }, row(anna, /^Bets.*Book of Gold/));
  await operator.open('stops');
  const confirm = await operator.prepare('Lift', { Reason }, row(operator, /^Wins/));
  await operator.see('stay held', operator.dialog);
  await operator.navigate(() => confirm.click());
  assert.deepEqual(await stops(), [['bets', 'demo', 'dise'], ['payouts', undefined, undefined], ['payouts', 'bank', undefined]]);
  assert.doesNotMatch(await banner(operator).innerText(), /Book of Gold/);
});

test('the audit log has stops and ceilings in words', async () => {
  await operator.open('audit');
  await operator.see(/Lift stop.*Stop of: winsProvider: demoGame: Book of GoldReason: Ticket 4711/);
  await operator.see(/Set stop.*Stop of: payoutsGateway: bank/);
  await operator.see(/Change ceilings.*Maximum win: 5,000 EURMaximum daily loss: 20,000 EUR/);
  assert.doesNotMatch(await operator.main.innerText(), /As recorded|max_/);
  operator.assertNoErrors();
});
