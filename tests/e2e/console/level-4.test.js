// Final settles, payouts that need approval, withdrawal locks, and the links of a bonus.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { balance, euros } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const scopes = ['read', 'players', 'disputes', 'payments', 'bonuses'];
cluster.keys.anna = await addStaff(cluster, 'anna', { scopes, allowance: euros('100') });
const [anna, boss] = await Promise.all(['anna', 'platform'].map((who) => openTab(browser, cluster.nodes[0], who)));
afterEach(() => [anna, boss].forEach((tab) => tab.assertNoErrors()));

const Reason = 'Ticket 4711';
const read = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);

test('a payout that will need approval says so first, and then cannot be cancelled', async () => {
  await cluster.addPlayer('pia', '100');
  await anna.open('player', { id: 'pia' });
  const create = await anna.prepare('Create withdrawal', { Amount: '60', Gateway: 'bank' });
  await anna.see('will need a colleague’s approval', anna.dialog);
  await anna.navigate(() => create.click());
  await anna.open('attention', { queue: 'withdrawals' });
  await anna.see('Will need approval');
  await anna.follow(/^withdrawal-/);
  await anna.see('Find an approver before you pay');
  await boss.open('attention', { queue: 'withdrawals' });

  await anna.perform('Confirm withdrawal', { Reason });
  await anna.button('Close', anna.dialog).click();
  await anna.see('Do not pay it again');
  await anna.look('payout-waiting');
  assert.equal(await anna.button('Cancel withdrawal').count(), 0);
  await (await boss.prepare('Cancel', { Reason })).click();
  await boss.see('have an approver reject the request', boss.dialog);
  boss.assertNoErrors(/status of 409/);
  await boss.page.keyboard.press('Escape');

  await boss.open('attention', { queue: 'withdrawals' });
  await boss.follow('Awaits approval');
  await boss.perform('Approve', { Reason });
  assert.equal(await balance(cluster, 'pia'), 40);
});

test('a missing win that will never come is marked final', async () => {
  await cluster.addPlayer('ola', '5');
  await cluster.ok('provider', 'POST', '/v1/bets', { id: 'b', player: 'ola', currency: 'EUR', amount: '5', round: 'r' });
  await anna.open('round', { id: 'r' });
  await anna.perform('Pay missing win', { Amount: '3', Reason });
  await anna.open('reports', { name: 'exceptions', kind: 'unmatched_settle' });
  await anna.follow(/:settle$/);
  await anna.perform('Mark win final', { Reason });
  assert.equal(await anna.button('Mark win final').count(), 0);
  await anna.open('round', { id: 'r' });
  await anna.see('the provider will never send it');
  await anna.look('final');
  assert.equal(await anna.button('Mark win final').count(), 0);
  assert.deepEqual((await read('reports/exceptions?kind=unmatched_settle')).rows, []);
  assert.equal(await balance(cluster, 'ola'), 3);
});

test('withdrawals are locked and unlocked with a reason', async () => {
  await anna.open('player', { id: 'pia' });
  await anna.perform('Lock withdrawals', { Reason: 'Identity check' });
  assert.equal((await read('players/pia')).withdrawals_locked, true);
  await anna.see(/Withdrawals lockedannaIdentity check/, anna.card('Status and limit changes'));
  await anna.look('locked');
  await anna.perform('Unlock withdrawals', { Reason });
  assert.ok(!(await read('players/pia')).withdrawals_locked);
});

test('a grant names its spins and its deposit, whose chargeback forfeits it', async () => {
  await cluster.addPlayer('gus');
  await cluster.ok('platform', 'POST', '/v1/deposits', { id: 'first', player: 'gus', currency: 'EUR', amount: '20', gateway: 'bank' });
  await boss.open('player', { id: 'gus' });
  await boss.button('Grant bonus').click();
  await boss.dialog.getByText('More terms').click();
  await boss.fill({
    Amount: '20', Wagering: '10', 'Maximum payout': '50', Reason,
    'Free spins at': 'demo', 'Free spins’ reference': 'issue-7', 'Deposit at': 'bank', 'Deposit ID': 'first',
  }, boss.dialog);
  await boss.look('grant-links');
  await boss.button('Review').click();
  await boss.navigate(() => boss.dialog.locator('> footer .primary').click());
  const [bonus] = (await read('players/gus/bonuses')).bonuses;
  assert.deepEqual([bonus.free_spins.reference, bonus.deposit], ['issue-7', { gateway: 'bank', id: 'first' }]);

  await boss.follow('first');
  const book = await boss.prepare('Book chargeback', { Amount: '5', Reference: 'cb', Reason });
  await boss.see('This forfeits a bonus with 20.00 EUR', boss.dialog);
  await boss.navigate(() => book.click());
  await boss.see('20.00 bonus forfeited', boss.card('Timeline'));
  const [row] = (await read('reports/bonuses')).rows;
  assert.deepEqual([+row.forfeited, +row.closing], [20, 0]);
  assert.equal(+(await read('reports/payments?group_by=currency')).rows[0].chargebacks, 5);
});
