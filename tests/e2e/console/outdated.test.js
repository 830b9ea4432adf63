// What staff read when a colleague has acted since their page was loaded. two-people.test.js checks the laws.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, correction, hire } from '../staff/desk.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, play, hold, takeBreak } = moneyOf(cluster);
const ben = await hire(cluster, '10000', { principal: 'ben' });
const change = (player, body) => cluster.ok(ben.credential, 'PATCH', `/v1/players/${player}`, { ...body, reason: 'Fraud' });

const TOMORROW = new Date(Date.now() + DAY_MS).toISOString();
const SHORT_BLOCK = { Status: 'blocked', 'Last day': TOMORROW.slice(0, 10), Reason };
const PERMANENT_BLOCK = { Status: 'blocked', 'No end date': true, Reason };
const REFUSED = /ERR_FAILED|status of 409/;

async function openNew(tab, id, amount) {
  await cluster.addPlayer(id, amount);
  await tab.open('player', { id });
}

test('a lost correction that a colleague has made again is not paid by its retry', async () => {
  await openNew(boss, 'ada', '50');
  await boss.lose('request', 'Post correction', { Amount: '80', Reason });
  await boss.button('Discard…').waitFor();
  await ben.post('corrections', correction('ada', '80'));
  await boss.page.reload();
  await boss.button('Resolve').click();
  await boss.button('Retry').click();
  await boss.see(/ben has already booked a credit correction of 80\.00 EUR.*goodwill/, boss.dialog);
  await boss.look('stale-correction');
  await boss.lookNarrow('stale-correction');
  assert.equal(await balance(cluster, 'ada'), 130);
  await boss.page.keyboard.press('Escape');
  assert.doesNotMatch(await boss.main.textContent(), /unknown outcome/);
  boss.assertNoErrors(REFUSED);
});

test('a retried confirmation names the colleague who confirmed first', async () => {
  await cluster.addPlayer('bo', '500');
  const id = await hold('bo', '500');
  await anna.open('transaction', { id, gateway: 'bank' });
  await anna.lose('request', 'Confirm withdrawal', { Reason });
  assert.equal(await anna.button('Discard…').count(), 0);
  await ben.post(`withdrawals/${id}/confirm`, { gateway: 'bank' });
  await anna.page.reload();
  await anna.button('Resolve').click();
  await anna.button('Retry').click();
  await anna.see(/confirmed by ben on 20.*Do not pay before you have checked at the gateway/, anna.dialog);
  anna.assertNoErrors(REFUSED);
});

test('a retried confirmation that was approved meanwhile is no success either', async () => {
  await cluster.addPlayer('bea', '500');
  const id = await hold('bea', '500');
  await anna.open('transaction', { id, gateway: 'bank' });
  await anna.lose('response', 'Confirm withdrawal', { Reason });
  await ben.approve((await read(`transactions/${id}`)).confirmation_approval);
  await anna.button('Retry').click();
  await anna.see(/under your own name, anna, on .*with the approval of ben\. Do not pay before/, anna.dialog);
  anna.assertNoErrors(REFUSED);
});

test('a second refund under the same name is a warning', async () => {
  await (await new Stripe(cluster, 'cards').create()).deliver(payment('pi_stray', 'nobody', 100_00));
  await boss.open('unallocated', { id: 'pi_stray', gateway: 'cards' });
  const confirm = await boss.prepare('Refund', { Reason });
  await confirm.waitFor();
  await send('platform', 'unallocated/pi_stray/refund', { gateway: 'cards', reason: Reason });
  await confirm.click();
  await boss.see(/already booked under your own name.*Do not pay before/, boss.dialog);
});

test('a short block from an old tab leaves the colleague’s permanent one', async () => {
  await openNew(anna, 'cy');
  await change('cy', { status: 'blocked' });
  await (await anna.prepare('Change status', SHORT_BLOCK)).click();
  await anna.see('This account has changed since your page was loaded', anna.dialog);
  assert.equal((await read('players/cy')).until, undefined);
  await anna.button('Close').click();
  await anna.prepare('Change status', SHORT_BLOCK);
  await anna.see('This shortens the block with no end.', anna.dialog);
  anna.assertNoErrors(REFUSED);
});

test('a page that reloads behind a dialog does not renew the dialog’s view', async () => {
  await openNew(anna, 'di');
  await anna.perform('Freeze', { Reason });
  await anna.lose('response', 'Unfreeze', { Reason });
  await change('di', { frozen: true });
  await anna.navigate(() => anna.page.evaluate(() => dispatchEvent(new Event('hashchange'))));
  await anna.button('Unfreeze player').click();
  await anna.see(/account has changed/, anna.dialog);
  assert.equal((await read('players/di')).frozen, true);
  anna.assertNoErrors(REFUSED);
});

test('protection is applied from an outdated page', async () => {
  await openNew(anna, 'ed');
  for (const [action, values] of [['Freeze'], ['Lock withdrawals'], ['Change status', PERMANENT_BLOCK], ['Take a break'],
    ['Change status', { ...PERMANENT_BLOCK, Status: 'self_excluded' }]]) {
    await change('ed', { time_zone: 'UTC' });
    await anna.perform(action, values ?? { Reason });
    assert.equal(await anna.dialog.count(), 0, action);
  }
  const { status, until, frozen, withdrawals_locked: locked } = await read('players/ed');
  assert.deepEqual([status, until, frozen, locked], ['self_excluded', undefined, true, true]);
});

test('play does not outdate a dialog', async () => {
  await openNew(boss, 'flo', '50');
  await play('bets', 'flo', '10');
  const confirm = await boss.prepare('Post correction', { Amount: '80', Reason });
  await confirm.waitFor();
  await play('wins', 'flo', '5');
  await boss.navigate(() => confirm.click());
  assert.equal(await balance(cluster, 'flo'), 125);
});

test('a dialog names the block, the kept records or the limit that it loosens', async () => {
  await cluster.addPlayer('gil');
  await change('gil', { status: 'blocked', limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '10' }] });
  await change('gil', { status: 'closed', keep_records: true });
  await anna.open('player', { id: 'gil' });
  await anna.prepare('Change status', { Status: 'active', Reason });
  await anna.see(/reopens the account.*no longer protected.*This lifts the block with no end\./, anna.dialog);
  await anna.look('reopen-account');
  await anna.page.keyboard.press('Escape');
  await anna.prepare('Set limit', { Amount: '20', Currency: 'EUR', Reason });
  await anna.see('This raises the limit of 10.00 EUR on deposit per day.', anna.dialog);
});

test('a block during a break is shown as waiting', async () => {
  await cluster.addPlayer('hal');
  await takeBreak('hal', TOMORROW);
  await anna.open('player', { id: 'hal' });
  await anna.perform('Change status', PERMANENT_BLOCK);
  await anna.see(/On a break until .*, then blocked with no end/, anna.card('Restrictions and holds'));
  await anna.see('After the break or self-exclusion: blocked with no end', anna.card('Status and limit changes'));
});

test('a dialog names a waiting block, because the end of a break does not outdate the page', async (t) => {
  await cluster.addPlayer('ida');
  await takeBreak('ida', TOMORROW);
  // The page shows the break, but by the ledger's clock it is over.
  const later = { ...await cluster.ok('auditor', 'GET', '/v1/cluster'), clock: '2999-01-01T00:00:00Z' };
  await anna.page.route(/\/v1\/cluster(\?|$)/, (route) => route.fulfill({ json: later }));
  t.after(() => anna.page.unrouteAll());
  for (const body of [{ status: 'blocked' }, { status: 'closed', keep_records: true }]) {
    await change('ida', body);
    for (const [values, verb] of [[SHORT_BLOCK, 'shortens'], [{ Status: 'active', Reason }, 'lifts']]) {
      await anna.open('player', { id: 'ida' });
      await (await anna.prepare('Change status', values)).waitFor();
      assert.match(await anna.dialog.textContent(), new RegExp(`has ended by now, this ${verb} the block with no end`));
      assert.equal(/unless the block is over by then/.test(await anna.dialog.textContent()), values === SHORT_BLOCK);
    }
  }
});

test('an outdated page of a key or provider sends nothing, except to disable it', async () => {
  const operator = await openTab(anna.page.context().browser(), cluster.nodes[0], 'operator');
  const limitRate = (rate) => cluster.ok('operator', 'PATCH', '/v1/providers/demo', { rate_per_s: rate });
  const cases = [
    [['provider', { id: 'demo' }], limitRate, 'providers/demo'],
    [['person', { id: 'ben' }], (amount) => ben.change({ allowance: [{ currency: 'EUR', amount: `${amount}` }] }), `keys/${ben.key}`],
  ];
  for (const [page, outdate, target] of cases) {
    const scope = page[0] === 'provider' ? operator.main.locator('.page-header') : operator.main;
    await operator.open(...page);
    await outdate(5);
    await operator.perform('Disable', undefined, scope);
    await outdate(6);
    await operator.perform('Enable', undefined, scope);
    await operator.see(/^Nothing was changedThese settings have changed/, operator.dialog);
    assert.equal((await read(target)).disabled, true);
    await operator.button('Close').click();
    await operator.perform('Enable', undefined, scope);
    assert.equal((await read(target)).disabled, false);
  }
  operator.assertNoErrors();
});
