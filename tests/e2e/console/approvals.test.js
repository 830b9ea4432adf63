// Staff with scopes and allowances: a dispute from sign-on to the closed account, and their manager.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, test } from 'node:test';

import { nextMillisecond } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { startIdentityProvider } from '../support/identity.js';
import { launchBrowser, openTab } from './support.js';

const euros = (amount) => [{ currency: 'EUR', amount }];
const scopes = ['read', 'players', 'disputes', 'payments'];
const idp = await startIdentityProvider({
  groups: { support: { role: 'platform', scopes, allowance: euros('100') } },
  people: { anna: ['support'] },
});
const cluster = await startCluster({ nodes: 1, config: { sso_file: idp.file } });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), idp.stop()]));
cluster.keys.boris = await addStaff(cluster, 'boris', { scopes: ['read', 'approve'], allowance: [] });

const [anna, boris, operator] = await Promise.all([null, 'boris', 'operator'].map((who) =>
  openTab(browser, cluster.nodes[0], who)));
afterEach(() => [anna, boris, operator].forEach((tab) => tab.assertNoErrors()));

const Reason = 'Ticket 4711';
const read = (path) => cluster.ok('auditor', 'GET', `/v1${path}`);
const balanceOf = async (player) =>
  Number((await read(`/players/${player}/balances`)).balances[0].balance);
const play = (path, id, player, amount, round) =>
  cluster.ok('provider', 'POST', `/v1/${path}`, { id, player, currency: 'EUR', amount, round });

async function ask(action, values) {
  await anna.perform(action, values);
  await anna.see('No money has moved yet', anna.dialog);
  await anna.button('Close', anna.dialog).click();
}

async function decide(request, action, values = { Reason: 'Checked' }) {
  await boris.open('approvals');
  await boris.follow(request);
  await boris.perform(action, values);
}

test('sign on, settle a missing win, have it approved, pay out and close the account', async () => {
  await cluster.addPlayer('lena', '20');
  await play('bets', 'stake', 'lena', '20', 'r1');
  await operator.open('staff');
  await operator.perform('Link sign-on', { Name: 'anna', Subject: 'id-anna' });
  await anna.page.goto(`${anna.base}#/round?id=r1`);
  await idp.signOnInBrowser(anna.page, 'anna');
  await anna.loaded();
  await anna.perform('Pay missing win', { 'Total win': '500', Bet: 'stake', Reason: 'The provider confirms it' });
  await anna.look('waiting');
  await anna.follow('Open the request', anna.dialog);
  await anna.see('This is your own request');
  assert.equal(await anna.button('Approve').count(), 0);
  assert.equal(await balanceOf('lena'), 0);

  await boris.open('approvals');
  await boris.look('approvals');
  await boris.follow('Missing win');
  await boris.look('approval');
  await boris.see(/Bet\s*stake/);
  const approve = await boris.prepare('Approve', { Reason: 'Checked' });
  await boris.see(/lena.*500\.00 EUR.*anna/, boris.dialog);
  await boris.navigate(() => approve.dblclick());
  await boris.see('approved and applied');
  await play('wins', 'late', 'lena', '500', 'r1');
  assert.equal(await balanceOf('lena'), 500);
  await anna.open('round', { id: 'r1' });
  await anna.see(/For bet stake.*By anna, approved by boris.*was not paid again/, anna.card('Timeline'));
  await anna.look('round');

  await anna.follow('lena');
  await ask('Create withdrawal', { Amount: '500' });
  await anna.see('Waiting for approval: Withdrawal, 500.00 EUR');
  await decide('Withdrawal', 'Approve');
  await anna.open('attention', { queue: 'withdrawals' });
  await ask('Confirm', { Reason: 'Paid by bank transfer' });
  await decide('Withdrawal confirm', 'Approve');
  assert.equal(await balanceOf('lena'), 0);

  await anna.open('player', { id: 'lena' });
  await anna.see('anna', anna.main.getByRole('row', { name: 'Withdrawal confirmation' }));
  await anna.perform('Change status', { Status: 'Self-excluded', 'Last day': '2099-06-30', Reason });
  await anna.perform('Close account', { Reason: 'Asked to leave' });
  await anna.see(/Closed.*Self-excluded/, anna.main.locator('.page-header'));
  await anna.see('Self-excluded until 2099-06-30', anna.card('Details'));
  await anna.see(/ClosedRecords keptannaAsked to leave.*Self-excluded.*Ticket 4711/,
    anna.card('Status and limit changes'));
  await anna.look('player');
  assert.equal((await read('/players/lena')).status, 'closed');
});

test('a win that arrives while a round is on the screen is not taken', async () => {
  await cluster.addPlayer('max', '10');
  await play('bets', 'b2', 'max', '10', 'r2');
  await anna.open('round', { id: 'r2' });
  const confirm = await anna.prepare('Void round', { Reason });
  await anna.see('Won0.00 EUR', anna.dialog);
  await play('wins', 'w2', 'max', '50', 'r2');
  await anna.navigate(() => confirm.click());
  await anna.see('has changed in the meantime', anna.dialog);
  await anna.see('50.00', anna.stat('Won'));
  await anna.button('Close', anna.dialog).click();
  anna.assertNoErrors(/status of 409/);

  await play('wins', 'w3', 'max', '5000', 'r2'); // before the dialog opens
  await anna.navigate(() => anna.prepare('Void round', { Reason }));
  await anna.see('has changed in the meantime', anna.dialog);
  await anna.button('Close', anna.dialog).click();
  assert.equal(await balanceOf('max'), 5050);
});

test('a rejection reaches the requester, and a missing scope is explained', async () => {
  await anna.follow('w3');
  await ask('Void win', { Reason });
  await decide('Void', 'Reject', { Reason: 'The win is real' });
  await anna.open('approvals', { status: 'rejected', principal: 'anna' });
  await anna.follow('Void');
  await anna.see(/boris.*The win is real/, anna.card('Details'));
  await anna.follow('max');
  await (await anna.action('Post correction')).click({ force: true });
  await anna.see('needs the scope “corrections”', anna.dialog);
  await anna.button('Close', anna.dialog).click();
  await anna.button('Your access').click();
  await anna.see('Daily allowance100.00 EUR', anna.dialog);
  assert.equal(await balanceOf('max'), 5050);
});

test('a person with scopes books and reverses a chargeback on another’s deposit', async () => {
  await anna.open('player', { id: 'max' });
  await anna.follow(/^seed-/);
  await anna.perform('Book chargeback', { Reference: 'cb-1', Reason });
  await anna.follow('cb-1');
  await anna.see(/Sourcebank.*Byanna/, anna.card('Details'));
  assert.equal(await balanceOf('max'), 5040);
  await anna.perform('Reverse chargeback', { Reason });
  assert.equal(await balanceOf('max'), 5050);
});

test('an approver sees that a request repeats a waiting or a booked one', async () => {
  const key = await addStaff(cluster, 'dora', { scopes: ['corrections'], allowance: euros('80') });
  const correct = async (id, amount) => (await cluster.request(key, 'POST', '/v1/corrections',
    { id, player: 'max', currency: 'EUR', amount, reason: Reason })).body.approval;
  await correct('within', '80');
  await nextMillisecond();
  const [again, , first, second] = [await correct('again', '80'), await correct('opposite', '-700'),
    await correct('first', '700'), await correct('second', '700')];
  const warnings = (scope) => scope.locator('.notice.warn').allInnerTexts();

  await boris.open('approval', { id: again });
  assert.match(`${await warnings(boris.main)}`, /dora has already booked a credit correction of 80\.00 EUR/);
  await boris.open('approval', { id: second });
  await boris.see('A request by dora waits for approval: a credit correction of 700.00 EUR.');

  await cluster.ok('boris', 'POST', `/v1/approvals/${first}/approve`, { reason: 'In another tab' });
  await boris.prepare('Approve', { Reason });
  await boris.see(/dora has (already )?booked a credit correction of 700\.00 EUR/, boris.dialog);
  await boris.look('duplicate');
  await boris.page.keyboard.press('Escape');
});

test('a settle whose win came as a promo is found in the exceptions and taken back', async () => {
  await cluster.addPlayer('otto', '5');
  await play('bets', 'otto-bet', 'otto', '5', 'r9');
  const who = { player: 'otto', currency: 'EUR', amount: '3' };
  await cluster.ok('platform', 'POST', '/v1/rounds/r9/settle', { ...who, id: 't9', provider: 'demo', reason: Reason });
  await cluster.ok('provider', 'POST', '/v1/wins', { ...who, id: 'otto-win', kind: 'promo' });
  await anna.open('reports', { name: 'exceptions', kind: 'unmatched_settle' });
  await anna.follow('t9:settle');
  await anna.perform('Void win', { Reason });
  assert.equal(await balanceOf('otto'), 3);
});

test('an operator gives a person a preset, an allowance and an expiry, and changes them', async () => {
  await operator.open('staff');
  await operator.button('Create staff key').click();
  const values =
    { Name: 'cleo', Preset: 'Payments', 'Daily allowance (EUR)': '1.000,00', 'Last day': '2099-06-30' };
  await operator.fill(values, operator.dialog);
  await operator.look('create-key');
  await operator.button('Review').click();
  await operator.navigate(() => operator.dialog.locator('> footer .primary').click());
  const key = await operator.dialog.locator('code').innerText();
  const rights = async () => {
    const caller = await cluster.ok(key, 'GET', '/v1/whoami');
    return [caller.scopes, caller.allowance, caller.expires_at];
  };
  assert.deepEqual(await rights(),
    [['read', 'payments'], euros('1000.00000'), '2099-06-30T23:59:59.999Z']);
  await operator.button('Close', operator.dialog).click();
  await operator.see(/Payments1,000\.00 EUR/, operator.main.getByRole('row', { name: 'cleo' }));
  await operator.look('staff');

  await operator.follow('cleo');
  await operator.perform('Change', { Preset: 'Finance', 'Last day': '' });
  assert.deepEqual(await rights(), [['read', 'corrections'], euros('1000.00000'), undefined]);
});

test('an operator reviews a person’s work, and cuts off their sign-on and keys', async () => {
  const spare = await addStaff(cluster, 'anna', { scopes: ['read'], allowance: [] });
  await operator.open('person', { id: 'anna' });
  await operator.see(/Asked to leave.*Until: 2099-06-30.*Missing win.*500\.00/, operator.card('Activity'));
  await operator.look('person');
  assert.match(readFileSync((await operator.download('CSV')).path, 'utf8'), /Paid by bank transfer/);
  const confirm = await operator.prepare('Cut off');
  await confirm.waitFor();
  const late = await addStaff(cluster, 'anna', { scopes: ['read'], allowance: [] });
  await operator.navigate(() => confirm.click());
  for (const key of [spare, late]) assert.equal((await cluster.request(key, 'GET', '/v1/whoami')).status, 401);
  await anna.see('Your session has ended');
  anna.assertNoErrors(/status of 401/);

  await operator.open('audit');
  await operator.fill({ By: 'boris', Action: 'Approvals' });
  await operator.see(/^(?!.*Change key).*Reject request/, operator.card('Audit log'));
  await operator.look('audit');
  const rows = readFileSync((await operator.download('CSV')).path, 'utf8').trim().split('\n');
  assert.deepEqual(rows.slice(1).map((row) => row.includes('boris')), Array(5).fill(true));
});
