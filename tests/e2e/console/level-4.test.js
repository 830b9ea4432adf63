// Final settles, payouts that need approval, withdrawal locks, and the links of a bonus.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { balance, euros } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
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
  await anna.button('Unlock withdrawals').click();
  await anna.see(/Locked by anna on .*Identity check/, anna.dialog);
  await anna.page.keyboard.press('Escape');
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
  assert.equal(bonus.late_spins, 'review');

  await boss.follow('first');
  const book = await boss.prepare('Book chargeback', { Amount: '5', Reference: 'cb', Reason });
  await boss.see('This forfeits a bonus with 20.00 EUR', boss.dialog);
  await boss.navigate(() => book.click());
  await boss.see('20.00 bonus forfeited', boss.card('Timeline'));
  const [row] = (await read('reports/bonuses')).rows;
  assert.deepEqual([+row.forfeited, +row.closing], [20, 0]);
  assert.equal(+(await read('reports/payments?group_by=currency')).rows[0].chargebacks, 5);
});

const send = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);

test('a refused confirmation shows in the queue, and its withdrawal is cancelled only after a check', async () => {
  await cluster.addPlayer('rex', '50');
  await send('gateway', 'withdrawals', { id: 'paid', player: 'rex', currency: 'EUR', amount: '5', gateway: 'bank' });
  const officer = await addStaff(cluster, 'officer', { scopes: ['compliance'] });
  await cluster.ok(officer, 'PATCH', '/v1/players/rex', { withdrawals_locked: true, reason: 'Source of funds' });
  await cluster.request('gateway', 'POST', '/v1/withdrawals/paid/confirm', {});
  await anna.open('player', { id: 'rex' });
  assert.match(await anna.button('Unlock withdrawals').getAttribute('title'), /scope “compliance”/);

  await anna.open('attention', { queue: 'withdrawals' });
  await anna.see(/Do not pay again\. bank reported this withdrawal as paid .*withdrawals locked/);
  await anna.look('payout-refused');
  await anna.button('Cancel').click();
  await anna.fill({ Reason }, anna.dialog);
  await anna.button('Review').click();
  await anna.see('Check with the gateway first', anna.dialog);
  await anna.dialog.getByRole('checkbox').check();
  await anna.button('Review').click();
  await anna.navigate(() => anna.button('Cancel withdrawal', anna.dialog).click());
  assert.equal((await read('transactions/paid')).state, 'cancelled');
});

test('the row, the dialog and the approval show a voided win; Slotegrator is asked for no bet', async () => {
  await cluster.addPlayer('vic', '5');
  const slots = await new Slotegrator(cluster).create();
  const wallet = await slots.launch({ player: 'vic', currency: 'EUR' });
  await slots.bet(wallet, 'stake', '5');
  await slots.win(wallet, 'fraud', '180');
  await send('platform', 'transactions/fraud/void', { provider: slots.id, reason: 'Collusion' });
  await anna.open('player', { id: 'vic' });
  await anna.see('180.00: Collusion', anna.card('Open rounds'));
  await anna.look('voided-win');
  await anna.button('Pay missing win').click();
  const warning = /voided a win of 180\.00 EUR in this round .*Collusion/;
  await anna.see(warning, anna.dialog);
  assert.equal(await anna.dialog.locator('[name=bet]').count(), 0);
  await anna.page.keyboard.press('Escape');
  await anna.perform('Pay missing win', { Amount: '180', Reason });
  await anna.button('Close', anna.dialog).click();
  await boss.open('approval', { id: (await read('approvals?player=vic')).approvals[0].approval });
  await boss.see(warning);
});

test('the player’s page explains wins that a forfeited bonus has taken', async () => {
  await cluster.addPlayer('wes', '5');
  const money = (id, amount) => ({ id, player: 'wes', currency: 'EUR', amount });
  const terms = { wagering: 10, expires_s: 600, max_conversion: '50', free_spins: { provider: 'demo', reference: 'R' } };
  await send('platform', 'bonuses', { ...money('spins', '0'), ...terms });
  await send('platform', 'withdrawals', { ...money('out', '5'), gateway: 'bank' });
  await send('provider', 'wins', { ...money('lost', '37'), spins: 'R' });
  await anna.open('player', { id: 'wes' });
  await anna.see('Wins of 37.00 EUR paid nothing', anna.card('Bonuses'));
  await anna.see('37.00 lost with the forfeited bonus', anna.card('History'));
  await anna.look('lost-wins');
});

test('the settle of a free spin warns if the bet lacks the reference of its bonus', async () => {
  await cluster.addPlayer('zoe', '5');
  const zero = { player: 'zoe', currency: 'EUR', amount: '0' };
  const terms = { wagering: 10, expires_s: 600, max_conversion: '20', free_spins: { provider: 'demo', reference: 'R' } };
  await send('platform', 'bonuses', { ...zero, id: 'fifty', ...terms });
  for (const [round, spins, warns] of [['unnamed', undefined, true], ['named', 'R', false]]) {
    await send('provider', 'bets', { ...zero, id: round, round, kind: 'freespin', spins });
    await anna.open('round', { id: round, provider: 'demo', player: 'zoe' });
    await anna.button('Pay missing win').click();
    await anna.see('The missing amount', anna.dialog);
    assert.equal(/may belong to the bonus fifty/.test(await anna.dialog.textContent()), warns);
    await anna.page.keyboard.press('Escape');
  }
});
