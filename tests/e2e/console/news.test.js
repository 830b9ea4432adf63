// What stops a request from an outdated page, what does not, and what becomes of a request whose
// outcome is unknown. notices.test.js has the notices themselves.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { section } from '../../docs/pages.js';
import { restore } from '../shards/support.js';
import { balance, correction, hire, payment, unique } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { Beexar } from '../support/providers/beexar.js';
import { Stripe, payment as cardPayment } from '../support/providers/stripe.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, update, money, play, settle, release, terms } = moneyOf(cluster);
const studio = await new ROUNDS_STAND_INS.beexar(new Beexar(cluster, 'acme')).start();
after(() => studio.stop());
const cards = await new Stripe(cluster, 'cards').create();
const ben = await hire(cluster, '10000', { principal: 'ben' });
const junior = await hire(cluster, '0', { principal: 'junior' });
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });

const CREDIT = { Amount: '80', Reason };
const FAILED = /ERR_FAILED|status of (409|404|422|504)/;
const tier = (player) => update(player, { metadata: { tier: unique('t') } });

async function openNew(id, amount = '50') {
  await cluster.addPlayer(id, amount);
  await boss.open('player', { id });
}

/** Confirms or retries, and expects the request to be stopped. */
async function expectNews(confirm, news) {
  await boss.navigate(() => confirm.click());
  await boss.see(news, boss.dialog);
}

const insist = () => boss.navigate(() => boss.button(/ anyway$/, boss.dialog).click());

/** The refusal has settled the outcome, so no request stays stored. */
async function leave() {
  await boss.page.keyboard.press('Escape');
  assert.doesNotMatch(await boss.main.textContent(), /unknown outcome/);
}

async function spin(player, count) {
  for (let left = count; left > 0; left -= 100) {
    const transactions = Array.from({ length: Math.min(left, 100) }, () => ({ type: 'bet', ...money(player, '0', { kind: 'freespin' }) }));
    const { results } = await send('provider', 'batches', { transactions });
    assert.deepEqual(results.filter(({ code }) => code !== 'applied'), []);
  }
}

test('each cause in the manual raises the revision', async () => {
  const by = (path, body) => send(ben.credential, path, body);
  const held = (player) => play('wins', player, '2000', { id: player });
  const disputed = { provider: 'demo', reason: Reason };
  /** By row of the manual's table: [the cause, what comes before it]. */
  const rows = [
    [
      [(player) => update(player, { frozen: false })],
      [(player) => update(player, { metadata: { a: 'b' }, reminder_s: 0 })],
    ],
    [
      [(player) => update(`${player}-twin`, { status: 'self_excluded', until: new Date(Date.now() + DAY_MS).toISOString() }),
        (player) => send('platform', 'players', { id: `${player}-twin`, same_person_as: player })],
    ],
    [
      [(player) => send('platform', 'corrections', correction(player, '1'))],
      [(player) => release(player, player), held],
      [(player) => send('platform', `transactions/${player}/void`, { ...disputed, player }), held],
      [(player) => send('platform', 'rounds/r/void', { id: player, ...disputed, player }), (player) => play('bets', player, '1')],
      [(player) => settle(player, 'r', '5'), (player) => play('bets', player, '1')],
    ],
    [
      [(player) => by('bonuses', terms(player, '5'))],
      [(player) => by(`players/${player}/bonuses/${player}/forfeit`, { reason: Reason }),
        (player) => by('bonuses', terms(player, '5', { id: player }))],
      [(player) => by('free-rounds', money(player, undefined, { provider: 'acme', game: 'slot-a', rounds: 5, bet: '0.20', expires_s: 600 }))],
    ],
    [
      [(player) => by('deposits', payment(player, '2'))],
      [async (player) => send('platform', 'withdrawals', { ...payment(player, '3'), if_revision: (await read(`players/${player}`)).revision })],
    ],
    [
      [(player) => junior.ask('corrections', correction(player, '4'))],
      [async (player) => ben.approve((await read(`approvals?player=${player}`)).approvals[0].approval),
        (player) => junior.ask('corrections', correction(player, '4'))],
    ],
    [
      [(player) => cards.deliver(cardPayment(`pi_${player}`, player, 100)), (player) => update(player, { frozen: true })],
    ],
  ];
  const manual = section('integrating/back-office#what-raises-the-revision');
  assert.equal(rows.length, manual.match(/^\| /gm).length - 1);
  for (const [cause, before] of rows.flat()) {
    const id = unique('player');
    await cluster.addPlayer(id, '50');
    await before?.(id);
    const { revision } = await read(`players/${id}`);
    await cause(id);
    assert.ok((await read(`players/${id}`)).revision > revision, `${cause}`);
  }
});

test('metadata stops neither a correction nor a change of the player', async () => {
  await openNew('ada');
  await tier('ada');
  await boss.perform('Post correction', CREDIT);
  assert.equal(await balance(cluster, 'ada'), 130);
  await boss.perform('Freeze', { Reason });
  await tier('ada');
  await boss.perform('Unfreeze', { Reason });
  assert.equal((await read('players/ada')).frozen, false);
  boss.assertNoErrors(FAILED);
});

test('a request whose response was lost is replayed', async () => {
  await openNew('abe');
  await tier('abe');
  await boss.lose('response', 'Post correction', CREDIT);
  await boss.navigate(() => boss.button('Retry').click());
  await boss.page.getByText('No money moved again').waitFor();
  assert.equal(await balance(cluster, 'abe'), 130);
  boss.assertNoErrors(FAILED);
});

test('thousands of bets stop nothing and hide nothing', async () => {
  await openNew('bo');
  await spin('bo', 2000);
  await boss.perform('Post correction', CREDIT);
  assert.equal(await balance(cluster, 'bo'), 130);

  await ben.post('corrections', correction('bo', '79'));
  await spin('bo', 520);
  await boss.prepare('Post correction', { Amount: '1', Reason });
  await boss.see(/ben has already booked a credit correction of 79\.00 EUR/, boss.dialog);
  assert.equal(await balance(cluster, 'bo'), 209);
});

test('the result of its round stops the void of a bet, and other play does not', async () => {
  for (const [player, round, won] of [['cal', 'r', '0'], ['cat', 'other', '80']]) {
    await cluster.addPlayer(player, '100');
    await play('bets', player, '50', { id: player });
    await boss.open('transaction', { id: player, provider: 'demo' });
    await play('wins', player, won, { round });
    await (await boss.prepare('Void bet', { Reason })).waitFor();
    assert.equal(await boss.button(/ anyway$/, boss.dialog).count(), round === 'r' ? 1 : 0);
  }
  await cluster.addPlayer('cy', '100');
  await play('bets', 'cy', '50', { id: 'cy' });
  await boss.open('transaction', { id: 'cy', provider: 'demo' });
  await play('wins', 'cy', '80');
  await boss.prepare('Void bet', { Reason });
  await boss.see('void that win first', boss.dialog);
  await boss.page.keyboard.press('Escape');
  boss.assertNoErrors(FAILED);
});

test('a colleague’s refund is shown, and the clerk can insist', async () => {
  await cluster.addPlayer('di');
  await send('gateway', 'deposits', payment('di', '100', 'di'));
  await boss.open('transaction', { id: 'di', gateway: 'bank' });
  await send(ben.credential, 'refunds', { ...payment('di', '30', 'back'), original: 'di' });
  await boss.prepare('Book refund', { Amount: '30', Reference: 'second', Reason });
  await boss.see(/ben has (already )?booked a refund of 30\.00 EUR/, boss.dialog);
  assert.equal(await balance(cluster, 'di'), 70);
  await insist();
  assert.equal(await balance(cluster, 'di'), 40);
});

test('a lost confirmation is not booked by its retry after a colleague’s void', async () => {
  await cluster.addPlayer('ed');
  const win = await play('wins', 'ed', '500');
  const { id } = await send('platform', 'withdrawals', payment('ed', '500'));
  await boss.open('transaction', { id, gateway: 'bank' });
  await boss.lose('request', 'Confirm withdrawal', { Reason });
  await send(ben.credential, `transactions/${win.id}/void`, { provider: 'demo', reason: 'Malfunction' });
  await expectNews(boss.button('Retry'), /Do not pay this out/i);
  assert.equal((await read(`transactions/${id}?gateway=bank`)).state, 'pending');
  await leave();
  boss.assertNoErrors(FAILED);
});

test('a retry finds the missing win that it has paid', async () => {
  await cluster.addPlayer('eve', '50');
  await play('bets', 'eve', '10');
  await boss.open('round', { id: 'r', provider: 'demo', player: 'eve' });
  await boss.lose('response', 'Pay missing win', { 'Total win': '80', Reason });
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
  await expectNews(boss.button('Retry'), /ben has already booked a credit correction of 80\.00 EUR/);
  await leave();
  assert.equal(await balance(cluster, 'flo'), 130);
  boss.assertNoErrors(FAILED);
});

test('a correction that gets 504 and arrives late is paid once', async () => {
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

  await boss.button('Later').click();

  await send('platform', 'corrections', delayed);
  await boss.open('player', { id: 'gil' });
  await (await boss.action('Post correction')).click();
  await boss.see('Finish this earlier request first', boss.dialog);
  await boss.navigate(() => boss.button('Retry').click());
  await boss.page.getByText('No money moved again').last().waitFor();
  assert.equal(await balance(cluster, 'gil'), 130);
  boss.assertNoErrors(FAILED);
});

test('a view that cannot be read stops no protection', async () => {
  await cluster.addPlayer('hal');
  await boss.page.route('**/v1/players/hal/timeline?limit=50', (route) => route.abort());
  await boss.open('player', { id: 'hal' });
  await boss.perform('Freeze', { Reason });
  await boss.prepare('Unfreeze', { Reason });
  await boss.see('Reload the page', boss.dialog);
  await boss.page.unrouteAll();
  boss.assertNoErrors(FAILED);
});

test('a queue takes its view with the dialog, and due diligence with its page', async () => {
  await cluster.addPlayer('ida', '5000');
  const { id } = await send('platform', 'withdrawals', payment('ida', '10'));
  await boss.open('attention', { queue: 'withdrawals' });
  await ben.post('corrections', correction('ida', '1'));
  const confirm = await boss.prepare('Cancel', { Reason }, boss.main.getByRole('row', { name: id }));
  await confirm.waitFor();
  await ben.post('corrections', correction('ida', '2'));
  await expectNews(confirm, /correction of 2\.00 EUR.*Nothing was booked/);

  await update('ida', { withdrawals_locked: true, reason: 'Identity' });
  await boss.open('due-diligence', { amount: '5000', currency: 'EUR' });
  const row = boss.main.getByRole('row', { name: 'ida' });
  await row.waitFor();
  await update('ida', { withdrawals_locked: true, reason: 'Fraud' });
  await expectNews(await boss.prepare('Unlock withdrawals', { Reason }, row), /account has changed/);
  boss.assertNoErrors(FAILED);
});

test('staff with each preset that moves money get notices, and can then act', async () => {
  const actions = {
    supervisor: ['Grant bonus', { Amount: '5', Wagering: '5', Reason }, /^Bonus granted/],
    payments: ['Create withdrawal', { Amount: '5', Gateway: 'bank' }, /^Withdrawal created/],
    finance: ['Post correction', CREDIT, /^Correction posted/],
  };
  for (const { name, scopes } of (await read('staff-presets')).presets.filter((preset) => preset.name in actions)) {
    cluster.keys[name] = await addStaff(cluster, name, { scopes });
    await cluster.addPlayer(`of-${name}`, '50');
    const [tab, [action, values, success]] = [await openTab(boss.page.context().browser(), cluster.nodes[0], name), actions[name]];
    await tab.open('player', { id: `of-${name}` });
    await ben.post('corrections', correction(`of-${name}`, '1'));
    const confirm = await tab.prepare(action, values);
    await tab.see(/correction of 1\.00/, tab.dialog);
    await confirm.click();
    await tab.see(success, tab.page.locator('.toasts'));
    tab.assertNoErrors();
    await tab.page.context().close();
  }
});

// It comes last, because it replaces the cluster's data.
test('old entries are not called new if a restore has lost the view’s entry', async () => {
  await cluster.addPlayer('jo', '50');
  await cluster.ctlOk('backup', 'backup');
  await ben.post('corrections', correction('jo', '1'));
  await boss.open('player', { id: 'jo' });
  await restore(cluster);
  await boss.prepare('Post correction', CREDIT);
  await boss.see(/of the player.s entries/, boss.dialog);
  assert.doesNotMatch(await boss.dialog.textContent(), /Since you looked/);
  for (const tab of [anna, boss]) tab.assertNoErrors(/ERR_/); // they poll while the node is down
});
