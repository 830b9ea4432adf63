// The check for news before each attempt: what stops a request, what does not, and what becomes of a
// request whose outcome is unknown.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { section } from '../../docs/pages.js';
import { restore } from '../shards/support.js';
import { balance, correction, hire, payment, unique } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { Beexar } from '../support/providers/beexar.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, update, money, play, settle, release, terms, hold } = moneyOf(cluster);
const studio = await new ROUNDS_STAND_INS.beexar(new Beexar(cluster, 'acme')).start();
after(() => studio.stop());
const ben = await hire(cluster, '10000', { principal: 'ben' });
const junior = await hire(cluster, '0', { principal: 'junior' });
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });

const CREDIT = { Amount: '80', Reason };
const FAILED = /ERR_FAILED|status of (409|404|504)/;
const writes = (tab) => tab.requests.filter((request) => request.method() !== 'GET' && !request.postDataJSON()?.dry_run);
const tier = (player) => update(player, { metadata: { tier: unique('t') } });

async function openNew(id, amount = '50') {
  await cluster.addPlayer(id, amount);
  await boss.open('player', { id });
}

/** Confirms, and expects the news instead of a request. */
async function expectNews(confirm, news, tab = boss) {
  await confirm.waitFor();
  tab.requests.length = 0;
  await tab.navigate(() => confirm.click());
  await tab.see(news, tab.dialog);
  assert.deepEqual(writes(tab), []);
}

async function insist() {
  await boss.button('Review').click();
  await boss.navigate(() => boss.dialog.locator('> footer .primary').click());
}

async function discard() {
  await boss.button('Discard…').click();
  await boss.navigate(() => boss.button('Discard request').click());
}

async function spin(player, count) {
  for (let left = count; left > 0; left -= 100) {
    const transactions = Array.from({ length: Math.min(left, 100) }, () => ({ type: 'bet', ...money(player, '0', { kind: 'freespin' }) }));
    const { results } = await send('provider', 'batches', { transactions });
    assert.deepEqual(results.filter(({ code }) => code !== 'applied'), []);
  }
}

test('each cause of a higher revision is news', async () => {
  const by = (path, body) => send(ben.credential, path, body);
  const held = (player) => play('wins', player, '2000', { id: player });
  const disputed = { provider: 'demo', reason: Reason };
  /** By row of the manual's table: [the cause, its news, what comes before the page]. */
  const rows = [
    [
      [(player) => update(player, { frozen: false }), /Unfrozen/],
      [(player) => update(player, { metadata: { a: 'b' }, reminder_s: 0 }), /No reminder/],
    ],
    [
      [(player) => update(`${player}-twin`, { status: 'self_excluded', until: new Date(Date.now() + DAY_MS).toISOString() }), /Copied from/,
        (player) => send('platform', 'players', { id: `${player}-twin`, same_person_as: player })],
    ],
    [
      [(player) => send('platform', 'corrections', correction(player, '1')), /Correction of 1\.00/],
      [(player) => release(player, player), /release/i, held],
      [(player) => send('platform', `transactions/${player}/void`, { ...disputed, player }), /Void of/, held],
      [(player) => send('platform', 'rounds/r/void', { id: player, ...disputed, player }), /Void of/, (player) => play('bets', player, '1')],
      [(player) => settle(player, 'r', '5'), /Missing win/, (player) => play('bets', player, '1')],
    ],
    [
      [(player) => by('bonuses', terms(player, '5')), /Bonus/],
      [(player) => by(`players/${player}/bonuses/${player}/forfeit`, { reason: Reason }), /Bonus forfeited/,
        (player) => by('bonuses', terms(player, '5', { id: player }))],
      [(player) => by('free-rounds', money(player, undefined, { provider: 'acme', game: 'slot-a', rounds: 5, bet: '0.20', expires_s: 600 })), /5 free rounds/],
    ],
    [
      [(player) => by('deposits', payment(player, '2')), /Deposit of 2\.00/],
      [async (player) => send('platform', 'withdrawals', { ...payment(player, '3'), if_revision: (await read(`players/${player}`)).revision }), /Withdrawal/],
    ],
    [
      [(player) => junior.ask('corrections', correction(player, '4')), /Correction of 4.*waiting for approval/],
      [async (player) => ben.approve((await read(`approvals?player=${player}`)).approvals[0].approval), /Correction of 4\.00/,
        (player) => junior.ask('corrections', correction(player, '4'))],
    ],
  ];
  const manual = section('integrating/retries-and-errors#what-raises-the-revision');
  assert.equal(rows.length, manual.match(/^\| /gm).length - 1);
  for (const [cause, news, before] of rows.flat()) {
    const id = unique('player');
    await cluster.addPlayer(id, '50');
    await before?.(id);
    await boss.open('player', { id });
    const { revision } = await read(`players/${id}`);
    await cause(id);
    assert.ok((await read(`players/${id}`)).revision > revision, `${news}`);
    await tier(id); // it must not excuse the cause
    await expectNews(await boss.prepare('Post correction', CREDIT), new RegExp(`Since then.*${news.source}`, news.flags));
  }
});

test('metadata is no news, even at the last moment', async () => {
  await openNew('ada');
  await tier('ada');
  let late = 2;
  await boss.page.route('**/v1/corrections', async (route) => {
    if (!route.request().postDataJSON().dry_run && late-- > 0) await tier('ada');
    await route.continue();
  });
  await boss.perform('Post correction', CREDIT);
  await boss.page.unrouteAll();
  assert.equal(await balance(cluster, 'ada'), 130);
  boss.assertNoErrors(FAILED);
});

test('a request that was sent with the revision after metadata is replayed', async () => {
  await openNew('abe');
  await tier('abe');
  await boss.lose('response', 'Post correction', CREDIT);
  await boss.navigate(() => boss.button('Retry').click());
  await boss.page.getByText('No money moved again').waitFor();
  assert.equal(await balance(cluster, 'abe'), 130);
  boss.assertNoErrors(FAILED);
});

test('a revision that no event explains is left to the ledger', async () => {
  await openNew('al');
  await ben.reject(await junior.ask('corrections', correction('al', '80')));
  await boss.perform('Post correction', CREDIT);
  await boss.see(/^Post correctionNothing was changed.*cause is not listed/, boss.dialog);
  assert.equal(await balance(cluster, 'al'), 50);
  await insist();
  assert.equal(await balance(cluster, 'al'), 130);
  boss.assertNoErrors(FAILED);
});

test('fewer than 5,000 entries of play stop nothing and hide nothing', async () => {
  await openNew('bo');
  await spin('bo', 4999);
  await boss.perform('Post correction', CREDIT);
  assert.equal(await balance(cluster, 'bo'), 130);

  await ben.post('corrections', correction('bo', '79'));
  await spin('bo', 520);
  await expectNews(await boss.prepare('Post correction', { Amount: '1', Reason }), /Since then.*Correction of 79\.00 EURgoodwillben/);
  await boss.look('news-above-form');
  await boss.lookNarrow('news-above-form');
  await boss.button('Review').click();
  await spin('bo', 5001);
  await expectNews(boss.dialog.locator('> footer .primary'), /^Nothing was changed.*Not all that has happened could be listed/);
  assert.equal(await balance(cluster, 'bo'), 209);
});

test('the result of its round stops the void of a bet, and other play does not', async () => {
  for (const [player, round, won, expected] of [['cal', 'r', '0', 50], ['cat', 'other', '80', 180]]) {
    await cluster.addPlayer(player, '100');
    await play('bets', player, '50', { id: player });
    await boss.open('transaction', { id: player, provider: 'demo' });
    await play('wins', player, won, { round });
    await boss.perform('Void bet', { Reason });
    assert.equal(await balance(cluster, player), expected);
    assert.equal(await boss.dialog.filter({ hasText: /Since then.*Win/ }).count(), round === 'r' ? 1 : 0);
  }
  await cluster.addPlayer('cy', '100');
  await play('bets', 'cy', '50', { id: 'cy' });
  await boss.open('transaction', { id: 'cy', provider: 'demo' });
  await play('wins', 'cy', '80');
  await boss.prepare('Void bet', { Reason });
  await boss.see(/This round has paid a win of 80\.00 EUR.*void its win first/, boss.dialog);
  await boss.page.keyboard.press('Escape');
  boss.assertNoErrors(FAILED);
});

test('the form stays after a colleague’s refund, and the clerk can insist', async () => {
  await cluster.addPlayer('di');
  await send('gateway', 'deposits', payment('di', '100', 'di'));
  await boss.open('transaction', { id: 'di', gateway: 'bank' });
  await send(ben.credential, 'refunds', { ...payment('di', '30', 'back'), original: 'di' });
  // Under the boss's own ids, the colleague's reference is another refund.
  await expectNews(await boss.prepare('Book refund', { Amount: '30', Reference: 'back', Reason }), /Refund of .30\.00.*ben/);
  assert.equal(await balance(cluster, 'di'), 70);
  await boss.fill({ Reference: 'second' }, boss.dialog);
  await insist();
  assert.equal(await balance(cluster, 'di'), 40);
});

test('a lost confirmation is not retried after a colleague’s void, and stays stored until it is discarded', async () => {
  await cluster.addPlayer('ed');
  const win = await play('wins', 'ed', '500');
  const { id } = await send('platform', 'withdrawals', payment('ed', '500'));
  await boss.open('transaction', { id, gateway: 'bank' });
  await boss.lose('request', 'Confirm withdrawal', { Reason });
  await send(ben.credential, `transactions/${win.id}/void`, { provider: 'demo', reason: 'Malfunction' });
  await expectNews(boss.button('Retry'), /not sent again.*Void.*ben/);
  await boss.look('news-after-attempt');
  await boss.lookNarrow('news-after-attempt');
  await boss.button('Later').click();
  await boss.button('Resolve').click();
  await expectNews(boss.button('Retry'), /Void.*ben/);
  await discard();
  assert.equal(await balance(cluster, 'ed'), 500);
  assert.doesNotMatch(await boss.main.textContent(), /unknown outcome/);
  boss.assertNoErrors(FAILED);
});

test('a retry finds the missing win that it has paid', async () => {
  await cluster.addPlayer('eve', '50');
  await play('bets', 'eve', '10');
  await boss.open('round', { id: 'r', provider: 'demo', player: 'eve' });
  await boss.lose('response', 'Pay missing win', { Amount: '80', Reason });
  await boss.navigate(() => boss.button('Retry').click());
  assert.deepEqual(await boss.dialog.allTextContents(), []);
  await boss.page.getByText('No money moved again').last().waitFor();
  assert.equal(await balance(cluster, 'eve'), 120);
  boss.assertNoErrors(FAILED);
});

test('a lost approval is not retried after a colleague has paid', async () => {
  await cluster.addPlayer('flo', '50');
  await boss.open('approval', { id: await junior.ask('corrections', correction('flo', '80')) });
  await boss.lose('request', 'Approve', { Reason });
  await ben.post('corrections', correction('flo', '80'));
  await expectNews(boss.button('Retry'), /Correction of 80\.00 EURgoodwillben/);
  await discard();
  assert.equal(await balance(cluster, 'flo'), 130);
  boss.assertNoErrors(FAILED);
});

test('free rounds under the id of a correction do not count as its approval', async () => {
  await cluster.addPlayer('fay', '50');
  await boss.open('approval', { id: await junior.ask('corrections', correction('fay', '80', 'ticket-71')) });
  const confirm = await boss.prepare('Approve', { Reason });
  await confirm.waitFor();
  await send(ben.credential, 'free-rounds',
    money('fay', undefined, { id: 'ticket-71', provider: 'acme', game: 'slot-a', rounds: 5, bet: '0.20', expires_s: 600 }));
  await boss.navigate(() => confirm.click());
  assert.equal(await balance(cluster, 'fay'), 50);
  await boss.see(/Since then.*5 free rounds/, boss.dialog);
});

test('a correction that gets 504 and commits later is paid once', async () => {
  await openNew('gil');
  const confirm = await boss.prepare('Post correction', CREDIT);
  await confirm.waitFor();
  let delayed;
  await boss.page.route('**/v1/corrections', (route) => {
    delayed = route.request().postDataJSON();
    return route.fulfill({ status: 504, json: { status: 504, code: 'outcome_unknown' } });
  });
  await boss.navigate(() => confirm.click());
  await boss.page.unrouteAll();

  await boss.page.route('**/free-rounds?*', (route) => route.fulfill({ status: 404, json: { status: 404, code: 'not_found' } }));
  await expectNews(boss.button('Retry'), /Nothing was sent.*The outcome is unknown/);
  await boss.page.unrouteAll();
  await send('gateway', 'deposits', payment('gil', '1'));
  await expectNews(boss.button('Retry'), /Deposit of 1\.00/);
  await boss.button('Later').click();

  await send('platform', 'corrections', delayed);
  await boss.open('player', { id: 'gil' });
  await (await boss.action('Post correction')).click();
  await boss.see('Finish this earlier request first', boss.dialog);
  await boss.navigate(() => boss.button('Retry').click());
  await boss.page.getByText('No money moved again').last().waitFor();
  assert.equal(await balance(cluster, 'gil'), 131);
  boss.assertNoErrors(FAILED);
});

test('a list that cannot be read sends nothing, and stops no protection', async () => {
  const breakList = () => boss.page.route('**/v1/approvals?player=*', (route) => route.abort());
  await openNew('hal');
  const confirm = await boss.prepare('Post correction', CREDIT);
  await confirm.waitFor();
  await breakList();
  await expectNews(confirm, /Nothing was sent, because the player’s latest history could not be read/);
  assert.doesNotMatch(await boss.main.textContent(), /unknown outcome/);
  await boss.page.unrouteAll();
  await boss.navigate(() => boss.button('Retry').click());
  assert.equal(await balance(cluster, 'hal'), 130);

  await breakList();
  await boss.open('player', { id: 'hal' });
  await boss.perform('Freeze', { Reason });
  await boss.prepare('Unfreeze', { Reason });
  await boss.see('Reload the page', boss.dialog);
  await boss.page.unrouteAll();
  boss.assertNoErrors(FAILED);
});

test('a queue takes its mark with the dialog, and due diligence with its page', async () => {
  await cluster.addPlayer('ida', '5000');
  const id = await hold('ida', '10');
  await boss.open('attention', { queue: 'withdrawals' });
  await ben.post('corrections', correction('ida', '1'));
  const confirm = await boss.prepare('Cancel', { Reason }, boss.main.getByRole('row', { name: id }));
  await confirm.waitFor();
  await ben.post('corrections', correction('ida', '2'));
  await expectNews(confirm, /Since thenByCorrection of 2\.00 EURgoodwillben[^C]*Reason/);

  await update('ida', { withdrawals_locked: true, reason: 'Identity' });
  await boss.open('due-diligence', { amount: '5000', currency: 'EUR' });
  const row = boss.main.getByRole('row', { name: 'ida' });
  await row.waitFor();
  await update('ida', { withdrawals_locked: true, reason: 'Fraud' });
  await expectNews(await boss.prepare('Unlock withdrawals', { Reason }, row), /^Nothing was changed.*Withdrawals lockedFraud/);
});

test('staff with each preset of scopes get news, and can then act', async () => {
  const limit = ['Set limit', { Amount: '10', Currency: 'EUR', Reason }, /^Limit saved/];
  const actions = {
    support: limit,
    compliance: limit,
    supervisor: ['Grant bonus', { Amount: '5', Wagering: '5', Reason }, /^Bonus granted/],
    payments: ['Create withdrawal', { Amount: '5', Gateway: 'bank' }, /^Withdrawal created/],
    finance: ['Post correction', CREDIT, /^Correction posted/],
  };
  for (const { name, scopes } of (await read('staff-presets')).presets) {
    cluster.keys[name] = await addStaff(cluster, name, { scopes });
    await cluster.addPlayer(`of-${name}`, '50');
    const [tab, [action, values, success]] = [await openTab(boss.page.context().browser(), cluster.nodes[0], name), actions[name]];
    await tab.open('player', { id: `of-${name}` });
    await ben.post('corrections', correction(`of-${name}`, '1'));
    const confirm = await tab.prepare(action, values);
    await expectNews(confirm, /Correction of 1\.00/, tab);
    await tab.button('Review').click();
    await confirm.click();
    await tab.see(success, tab.page.locator('.toasts'));
    tab.assertNoErrors();
    await tab.page.context().close();
  }
});

// It comes last, because it replaces the cluster's data.
test('old entries are not called new if a restore has lost the marked one', async () => {
  await cluster.addPlayer('jo', '50');
  await cluster.ctlOk('backup', 'backup');
  await ben.post('corrections', correction('jo', '1'));
  await boss.open('player', { id: 'jo' });
  await restore(cluster);
  await expectNews(await boss.prepare('Post correction', CREDIT), /^Nothing was changed.*Deposit of 50\.00.*Not all/);
  assert.doesNotMatch(await boss.dialog.textContent(), /Since then/);
  for (const tab of [anna, boss]) tab.assertNoErrors(/ERR_/); // they poll while the node is down
});
