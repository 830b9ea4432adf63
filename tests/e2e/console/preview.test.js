// Staff see what an action will do before they confirm it, and what it did afterwards.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { toUnits } from '../../../api/console/web/lib/amount.js';
import { openAdyen } from '../dialects/adyen-support.js';
import { assertLinesAddUp } from '../reports/statement-lines.js';
import { Traffic } from '../reports/traffic.js';
import { balance, hire, payment } from '../staff/desk.js';
import { startCluster } from '../support/cluster.js';
import * as adyen from '../support/providers/adyen.js';
import { seededRandom } from '../support/util.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ level9: true }); // only that level writes off
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const tab = await openTab(browser, cluster.nodes[0], 'platform');
afterEach(() => tab.assertNoErrors());

const Reason = 'Ticket 4711';
const send = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
const play = (type, player, amount, more) =>
  send('provider', `${type}s`, { id: `${player}-${type}`, player, currency: 'EUR', amount, ...more });
const NO_PREVIEW = /status of 409/; // payments have none at this file's feature level
const openWin = (player) => tab.open('transaction', { id: `${player}-win`, provider: 'demo' });

async function winner(player) {
  await cluster.addPlayer(player, '10');
  await play('bet', player, '10', { round: 'r' });
  await play('win', player, '500', { round: 'r' });
}

test('a withdrawal outruns a void that waits for approval', async () => {
  await winner('ann');
  const id = await (await hire(cluster, '0')).ask('transactions/ann-win/void', { provider: 'demo', reason: Reason });
  await tab.open('approval', { id });
  const early = await tab.prepare('Approve', { Reason });
  assert.deepEqual(await tab.funds(), ['Available 500.00 −500.00 0.00']);
  await send('gateway', 'withdrawals', payment('ann', '500', 'ann-out'));
  await early.click();
  await tab.see(/takes 0\.00 EUR from the player.*a withdrawal of 500\.00 EUR.*Nothing was booked/, tab.dialog);
  tab.assertNoErrors(/status of 409/);

  await tab.open('approval', { id });
  const confirm = await tab.prepare('Approve', { Reason });
  await tab.see('takes 0.00 EUR from the player; the casino loses 500.00 EUR', tab.dialog);
  const link = await tab.dialog.getByRole('link', { name: 'ann-out' }).getAttribute('href');
  await tab.look('preview');
  await tab.lookNarrow('preview');
  await tab.navigate(() => confirm.click());
  await tab.open('player', { id: 'ann' });
  assert.match(await tab.card('History').getByRole('row', { name: 'ann-win:void' }).innerText(), /500\.00 written off[^]*\s0\.00 EUR/);
  await tab.look('written-off');
  await tab.navigate(() => tab.page.goto(`${tab.base}${link}`));
  await tab.see(/Cancel withdrawal.*has written off 500\.00 EUR/);
});

test('a payout warns of a write-off by the provider’s rollback', async () => {
  await winner('ben');
  await send('gateway', 'withdrawals', payment('ben', '450', 'ben-out'));
  await tab.open('transaction', { id: 'ben-out', gateway: 'bank' });
  assert.doesNotMatch(await tab.main.innerText(), /written off/);
  await play('rollback', 'ben', undefined, { original: 'ben-win' });
  await tab.open('transaction', { id: 'ben-out', gateway: 'bank' });
  await tab.see('has written off 450.00 EUR');
});

test('each dialog shows the funds before and after', async () => {
  await winner('cy');
  await send('platform', 'transactions/cy-win/void', { provider: 'demo', reason: 'Malfunction' });
  await send('provider', 'transactions', { id: 'fix', player: 'cy', currency: 'EUR', round: 'r',
    items: [{ type: 'rollback', id: 'undo', original: 'cy-win' }, { type: 'win', id: 'again', amount: '400' }] });
  const [win, round] = [['transaction', { id: 'again', provider: 'demo' }], ['round', { id: 'r', provider: 'demo', player: 'cy' }]];
  const [none, kept, gone] = ['Available 0.00 0.00 0.00', 'Held 400.00 0.00 400.00', 'Held 400.00 −400.00 0.00'];
  for (const [page, action, values, expected, warning = ''] of [
    [win, 'Release win', {}, ['Available 0.00 +400.00 400.00', gone], 'Malfunction'],
    [win, 'Void win', {}, [none, gone]],
    [round, 'Void round', {}, ['Available 0.00 +10.00 10.00', gone]],
    [round, 'Pay missing win', { 'Total win': '407' }, ['Available 0.00 +7.00 7.00', kept], 'Malfunction'],
    [['player', { id: 'cy' }], 'Post correction', { Amount: '7' }, ['Available 0.00 +7.00 7.00', kept]],
    [['player', { id: 'cy' }], 'Grant bonus', { Amount: '7', Wagering: '5' }, [none, kept, 'Bonus funds 0.00 +7.00 7.00']],
  ]) {
    await tab.open(...page);
    await tab.prepare(action, { ...values, Reason });
    assert.deepEqual(await tab.funds(), expected, action);
    await tab.see(warning, tab.dialog);
  }
});

test('staff reverse the refund of an unallocated payment, and assign it', async () => {
  const { gateway, deliver } = await openAdyen(cluster);
  await cluster.addPlayer('di');
  await deliver(adyen.payment('stray', 'nobody', 100_00));
  await tab.open('unallocated', { id: 'stray', gateway });
  await tab.perform('Refund', { Reason });
  await tab.perform('Reverse refund', { Reason });
  await tab.perform('Assign', { Player: 'di', Reason });
  assert.equal(await balance(cluster, 'di'), 100);
  tab.assertNoErrors(NO_PREVIEW);
});

test('the reversal of a partly confirmed refund shows both people what returns', async () => {
  const { gateway, deliver } = await openAdyen(cluster);
  await deliver(adyen.payment('part', 'nobody', 100_00));
  await send('platform', 'unallocated/part/refund', { gateway });
  const refund = (await cluster.ledger()).at(-1);
  await deliver(adyen.event('REFUND', 'partR', 'part', 30_00));
  const id = await (await hire(cluster, '0')).ask(`refunds/${refund.id}/reverse`, { gateway });
  for (const [page, params, action] of [['unallocated', { id: 'part', gateway }, 'Reverse refund'], ['approval', { id }, 'Approve']]) {
    await tab.open(page, params);
    await (await tab.prepare(action, { Reason })).waitFor();
    assert.match((await tab.verdict()).result, /makes 70\.00.EUR/);
  }
  tab.assertNoErrors(NO_PREVIEW);
});

test('a write-off is shown although the withdrawals cannot be listed', async () => {
  await winner('gus');
  await send('gateway', 'withdrawals', payment('gus', '500'));
  await openWin('gus');
  await tab.page.route('**/v1/withdrawals?*', (route) => route.fulfill({ status: 500, json: { status: 500, code: 'internal' } }));
  await tab.prepare('Void win', { Reason });
  await tab.see('the casino loses 500.00 EUR', tab.dialog).finally(() => tab.page.unrouteAll());
  tab.assertNoErrors(/status of 500/);
});

test('an approver is told to reject a request that a colleague has carried out', async () => {
  await winner('hal');
  const request = ['transactions/hal-win/void', { provider: 'demo', reason: Reason }];
  const id = await (await hire(cluster, '0')).ask(...request);
  await send('platform', ...request);
  await tab.open('approval', { id });
  await tab.prepare('Approve', { Reason });
  await tab.see('Reject this one', tab.dialog);
  tab.assertNoErrors(/status of 409/);
});

test('a break keeps its name after many other changes', async () => {
  const change = (body) => cluster.ok('platform', 'PATCH', '/v1/players/eve', body);
  await cluster.addPlayer('eve');
  await change({ status: 'self_excluded', until: new Date(Date.now() + 86_400_000), lapses: true });
  await Promise.all(Array.from({ length: 101 }, (_, i) => change({ reminder_s: 60 + i })));
  await tab.open('player', { id: 'eve' });
  await tab.see('On a break', tab.main.locator('.page-header'));
});

test('every column of generated histories and statements adds up', async () => {
  const traffic = new Traffic(cluster, seededRandom(process.env.SEED ?? 1));
  await traffic.setUp();
  await traffic.useLevel2(Date.now);
  await traffic.useLevel3();
  // The casino pays 7 of a stake that is taken again, and gets that back with the stake's second refund.
  await cluster.addPlayer('refunded', '10');
  for (const step of [{ type: 'bet', id: 'paid', amount: '10' }, { type: 'rollback', id: 'back', original: 'paid' },
    { type: 'bet', id: 'other', amount: '7' }, { type: 'rollback', id: 'taken', original: 'back' },
    { type: 'rollback', id: 'back-again', original: 'paid' }]) {
    await cluster.ok('provider', 'POST', '/v1/plays', { player: 'refunded', currency: 'EUR', steps: [step] });
  }
  await traffic.useBonuses();
  await traffic.play(150);
  const previews = await traffic.lapseBesideDebts();
  await traffic.play(100);
  const figure = (text = '') => toUnits(text.replace('−', '-').replace(/[^-\d.]/g, '') || '0');
  for (const { amount, effects: [{ available, held, bonus, debt }] } of previews) {
    assert.equal(figure(available) + figure(held) + figure(bonus) - figure(debt), figure(amount), 'a preview adds up to its credit');
  }
  const notes = [];
  for (const player of new Set((await cluster.ledger()).flatMap((entry) => entry.player ?? []))) {
    const path = `/v1/players/${encodeURIComponent(player)}`;
    const { transactions } = await cluster.ok('platform', 'GET', `${path}/transactions?limit=1000`);
    const rows = await tab.page.evaluate(async (entries) => {
      const { historyTable } = await import('/console/ui/entries.js');
      return [...historyTable(entries).querySelectorAll('tbody tr')]
        .map(({ cells }) => Object.fromEntries([...cells].map((cell) => [cell.dataset.title, cell.textContent])));
    }, transactions);
    const [cash, funds] = [{}, {}];
    for (const row of rows.reverse()) {
      const currency = row.Cash.slice(-3);
      cash[currency] = (cash[currency] ?? 0n) + figure(row.Cash);
      funds[currency] = (funds[currency] ?? 0n) + figure(row.Bonus);
      assert.equal(cash[currency], figure(row.Balance) - figure(row.Debt), JSON.stringify(row));
      if (figure(row.Bonus) !== 0n) assert.equal(funds[currency], figure(row['Bonus funds']), JSON.stringify(row));
      notes.push(row.Type);
    }
    for (const { currency, bonus_balance: left } of (await cluster.ok('platform', 'GET', `${path}/balances`)).balances) {
      assert.equal(funds[currency] ?? 0n, figure(left), `the bonus funds of ${player}`);
    }
    const lines = await assertLinesAddUp(cluster.nodes[0], { player });
    assert.doesNotMatch(JSON.stringify(lines), /in advance/);
    notes.push(...lines.map(({ kind, line }) => `${kind} ${line}`));
  }
  const cases = ['written off', 'write-off recovered', 'converted to cash', 'paid before', 'Chargeback', 'withdrawal_expiry',
    'round_close repayment'];
  assert.deepEqual(cases.filter((text) => !notes.join().includes(text)), [], 'the traffic misses cases');
});
