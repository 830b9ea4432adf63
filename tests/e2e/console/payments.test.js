// Payments and player controls in the console, with the input and accidents of real work.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Adyen, event } from '../support/providers/adyen.js';
import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const cards = await new Stripe(cluster, 'cards').create();
const tab = await openTab(browser, cluster.nodes[0], 'platform');
afterEach(() => tab.assertNoErrors());

const Reason = 'Ticket 4711';
const read = (path) => cluster.ok('auditor', 'GET', `/v1${path}`);
const staff = (method, path, body) => cluster.ok('platform', method, `/v1${path}`, body);
const play = (path, id, player, amount, more) =>
  cluster.ok('provider', 'POST', `/v1/${path}`, { id, player, currency: 'EUR', amount, ...more });
const row = (name) => tab.main.getByRole('row', { name });
const heading = tab.main.locator('h1');

async function assertFunds(player, ...expected) {
  const [{ balance, available, debt }] = (await read(`/players/${player}/balances`)).balances;
  assert.deepEqual([balance, available, debt].map(Number), expected);
}

/** Fills in the open form, and expects it to be turned down with this text. */
async function rejects(values, text) {
  await tab.fill(values, tab.dialog);
  await tab.button('Review').click();
  await tab.see(text, tab.dialog.getByRole('alert'));
}

test('a withdrawal is created, confirmed in part, or cancelled', async () => {
  await cluster.addPlayer('ann', '2000');
  await tab.open('player', { id: 'ann' });
  await (await tab.action('Create withdrawal')).click();
  await rejects({ Amount: '2000,01', Gateway: 'bank' }, 'Only 2,000.00 EUR is available');
  await tab.fill({ Amount: '1500' }, tab.dialog);
  await tab.button('Review').click();
  await tab.navigate(() => tab.dialog.locator('> footer .primary').dblclick());
  await tab.perform('Create withdrawal', { Amount: '100', Gateway: 'bank' });
  await assertFunds('ann', 2000, 400, 0);

  await tab.open('attention', { queue: 'withdrawals' });
  await tab.look('withdrawals');
  await tab.perform('Cancel', { Reason }, row('100.00'));
  await tab.follow(/^withdrawal-/);
  const confirm = await tab.prepare('Confirm withdrawal', { Amount: '1.200,00', Reason });
  await tab.see('Released300.00 EUR', tab.dialog);
  await tab.look('confirm-withdrawal');
  await tab.navigate(() => confirm.click());
  await tab.see('Confirmed', tab.card('Timeline'));
  await assertFunds('ann', 800, 800, 0);
});

test('a key without scopes is told why it cannot end the gateway’s withdrawal', async () => {
  const hold = { id: 'theirs', player: 'ann', currency: 'EUR', amount: '1', gateway: 'bank' };
  await cluster.ok('gateway', 'POST', '/v1/withdrawals', hold);
  await tab.open('transaction', { id: 'theirs', gateway: 'bank' });
  await tab.prepare('Cancel withdrawal', { Reason });
  await tab.see('Ask an operator for a key with scopes', tab.dialog);
  tab.assertNoErrors(/status of 404/);
});

test('a lost response holds nothing twice, though the person goes on in another tab', async () => {
  await cluster.addPlayer('lost', '100');
  const other = await tab.another();
  const request = { Amount: '30', Gateway: 'bank' };
  for (const each of [tab, other]) await each.open('player', { id: 'lost' });
  const second = await tab.prepare('Create withdrawal', request);
  const first = await other.prepare('Create withdrawal', request);
  await Promise.all([first.waitFor(), second.waitFor()]);
  await other.page.route('**/v1/withdrawals', async (route) => {
    await staff('POST', '/withdrawals', route.request().postDataJSON());
    await route.fulfill({ status: 500, body: '' });
  });
  await first.click();
  await other.see('The outcome is unknown', other.dialog);
  await other.page.close();

  await second.click();
  await tab.navigate(() => tab.button('Retry').click());
  await assertFunds('lost', 100, 70, 0);
});

test('a request that no retry can settle may be discarded', async () => {
  await tab.open('player', { id: 'lost' });
  const confirm = await tab.prepare('Create withdrawal', { Amount: '1', Gateway: 'bank' });
  await confirm.waitFor();
  await tab.page.route('**/v1/withdrawals', (route) => route.fulfill({ status: 500, body: '' }));
  await confirm.click();
  await tab.button('Discard…').click();
  await tab.navigate(() => tab.button('Discard request').click());
  assert.doesNotMatch(await tab.main.innerText(), /unknown outcome/);
  await tab.page.unroute('**/v1/withdrawals');
  tab.assertNoErrors(/status of 500/);
});

test('chargebacks and refunds show their whole amount, debt included', async () => {
  await cluster.addPlayer('bob');
  await cards.deliver(payment('pi_bob', 'bob', 60000));
  await play('bets', 'spent', 'bob', '250');
  const deposit = () => tab.open('transaction', { id: 'pi_bob', gateway: 'cards' });
  await deposit();
  await tab.perform('Book refund', { Amount: '100', Reference: 're_bob', Reason });
  await cards.deliver(refund('re_bob', 'pi_bob', 10000));
  await tab.perform('Book refund', { Amount: '100', Reference: 're_bob', Reason });
  await tab.see(/refund was already booked under your own name.*Do not pay before/, tab.dialog);
  await tab.button('Close').click();
  await assertFunds('bob', 250, 250, 0);

  await tab.perform('Book chargeback', { Reference: 'dp_bob', Reason });
  await tab.follow('dp_bob');
  await tab.see('−500.00 EUR', heading);
  await tab.see('250.00 from the balance, 250.00 as debt');
  await tab.look('chargeback');
  await tab.follow('bob', tab.card('Details').locator('dd', { hasText: /^bob$/ }));
  await tab.see('−500.00', row('dp_bob'));
  await tab.follow('dp_bob');
  await tab.perform('Reverse chargeback', { Reason });
  await assertFunds('bob', 250, 250, 0);
  await tab.open('transaction', { id: 're_bob', gateway: 'cards' });
  await tab.perform('Reverse refund', { Reason });
  await assertFunds('bob', 350, 350, 0);
});

test('a deposit that was refunded can still be charged back, once', async () => {
  await cluster.addPlayer('refunded');
  await cards.deliver(payment('pi_refunded', 'refunded', 10000));
  await cards.deliver(refund('re_refunded', 'pi_refunded', 10000));
  const deposit = () => tab.open('transaction', { id: 'pi_refunded', gateway: 'cards' });
  await deposit();
  assert.equal(await tab.button('Book refund').count(), 0);
  await tab.perform('Book chargeback', { Reference: 'dp_refunded', Reason });
  await assertFunds('refunded', 0, 0, 100);
  await deposit();
  assert.equal(await tab.button('Book chargeback').count(), 0);
});

test('a card payment that a limit rejected leads to its assignment or refund', async () => {
  await cluster.addPlayer('capped');
  const limits = [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '10' }];
  await staff('PATCH', '/players/capped', { limits });
  for (const id of ['pi_a', 'pi_r']) await cards.deliver(payment(id, 'capped', 5000));
  await tab.open('player', { id: 'capped' });
  await tab.follow('pi_a');
  await tab.see('The payer was charged');
  assert.doesNotMatch(await tab.main.innerText(), /no money/);
  await tab.look('rejected-deposit');
  await tab.follow('Open the payment');
  await tab.perform('Assign', { Player: 'ann', Reason });
  await tab.look('unallocated');
  await tab.follow(/^pi_a:assign/);
  await tab.follow(/^pi_a$/, tab.card('Details'));
  await tab.see(/Assigned to\s*ann/);

  await tab.follow('Unallocated');
  await tab.perform('Refund', { Reason });
  await tab.see(/Refund unconfirmed.*50\.00/, row('pi_r'));
  await tab.look('unallocated-queue');
  await cards.deliver(refund('re_r', 'pi_r', 5000));
  await tab.follow('Unallocated');
  await tab.see('No unallocated payments');
});

test('a refund without its payment is queued until it is dismissed', async () => {
  const adyen = await new Adyen(cluster).create();
  await adyen.deliver(event('REFUND', '8835511210681323', '7914073381342284', 12_50));
  await tab.open('attention', { queue: 'kept-events' });
  await tab.see('Waiting for its payment', row('7914073381342284'));
  await tab.see('12.50', row('8835511210681323'));
  await tab.look('kept-events');
  await tab.perform('Dismiss', { Reason });
  await tab.see('No unbooked gateway events');
});

test('a win on a closed account is queued until it is paid out', async () => {
  await cluster.addPlayer('gone', '5');
  await play('bets', 'last', 'gone', '5');
  await staff('PATCH', '/players/gone', { status: 'closed' });
  await play('wins', 'late', 'gone', '42', { bet: 'last' });
  await tab.open('attention', { queue: 'closed-accounts' });
  await tab.see('42.00', row('gone'));
  await tab.look('closed-accounts');
  await tab.follow('gone');
  await tab.see('This account is closed, but');
  await tab.perform('Create withdrawal', { Amount: '42', Gateway: 'bank' });
  await tab.follow(/^withdrawal-/);
  await tab.perform('Confirm withdrawal', { Reason });
  await tab.open('attention', { queue: 'closed-accounts' });
  await tab.see('Every closed account is settled');
});

test('a status change ignores no input, and ends at the player’s midnight', async () => {
  await staff('POST', '/players', { id: 'la', time_zone: 'America/Los_Angeles' });
  await tab.open('player', { id: 'la' });
  await (await tab.action('Change status')).click();
  await rejects({ Reason: 'Asked\tby\tphone' }, 'already has this status');
  await rejects({ 'Last day': '2099-06-30' }, 'Only a block or a self-exclusion has an end');
  await rejects({ Status: 'Self-excluded', 'Last day': '2020-01-01' }, 'That last day is over');
  await tab.look('change-status');
  await tab.fill({ 'Last day': '2099-06-30' }, tab.dialog);
  await tab.button('Review').click();
  await tab.navigate(() => tab.dialog.locator('> footer .primary').click());
  await tab.see('2099-06-30 23:59:59 America/Los_Angeles', tab.card('Details'));
  assert.equal((await read('/players/la')).until, '2099-07-01T06:59:59.999Z');
  assert.match((await read('/audit?limit=1')).actions[0].detail, /Asked by phone/);
});

test('other bad input is described in words for a person', async () => {
  await tab.open('player', { id: 'ann', from: '2026-02-02', to: '2026-02-01' });
  await tab.see('The period ends before it starts');
  await (await tab.action('Post correction')).click();
  await rejects({ Amount: '0', Reason }, /^Amount must not be zero\.$/);
  await tab.fill({ Reason: 'ü'.repeat(251) }, tab.dialog);
  const message = await tab.dialog.getByLabel('Reason').evaluate((e) => e.validationMessage);
  assert.match(message, /too long/);
  tab.assertNoErrors(/status of 400/);
});

test('Back returns to the same page of a list, and a new filter starts over', async () => {
  await cluster.addPlayer('busy', '100');
  for (let i = 0; i < 40; i++) await play('bets', `spin-${i}`, 'busy', '1');
  await tab.open('player', { id: 'busy' });
  const history = tab.card('History');
  for (const page of [2, 3]) {
    await tab.button('Next', history).click();
    await tab.see(`Page ${page}`, history);
  }
  await tab.follow('spin-0');
  await tab.navigate(() => tab.page.goBack());
  assert.match(await history.innerText(), /spin-0[^]*Page 3/);
  await tab.button('Filter').click();
  await tab.fill({ Type: 'Bet' });
  await tab.see('Page 1', history);
});

test('a queue whose search was cut short does not look empty or complete', async () => {
  await cluster.addPlayer('patient', '5');
  await staff('POST', '/withdrawals', { id: 'old', player: 'patient', currency: 'EUR', amount: '5', gateway: 'bank' });
  const { withdrawals } = await read('/withdrawals?player=patient');
  await tab.page.route(/v1\/withdrawals\?/, (route) =>
    route.fulfill({ json: { withdrawals: route.request().url().includes('after=') ? withdrawals : [], next: 'more' } }));
  await tab.open('overview');
  await tab.page.reload(); // the counts are read only every 30 seconds
  await tab.follow(/Pending withdrawals.*Not checked/);
  await tab.see(/More may be waiting.*patient/);
  await tab.page.unrouteAll();
});
