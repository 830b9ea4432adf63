// The versions of a play that staff have voided, the rows that close once, and what the screens say around them.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, payment, unique } from '../staff/desk.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, anna, boss } = await openDesk();
const { post, send, read, update, money, play, listedAs } = moneyOf(cluster);

const REFUSED = /status of 409/;
const voidIt = (id) => send('platform', `transactions/${id}/void`, { provider: 'demo', reason: 'Stuck' });
const rowOf = (tab, player) => tab.main.getByRole('row').filter({ has: tab.page.getByRole('link', { name: player, exact: true }) });
const leaves = (tab) => Promise.all(['Provider’s version', 'Casino’s version', 'Both versions'].map((name) =>
  tab.main.locator(`[aria-label="${name} leaves"] .stat-value`).textContent()));

/** From 100: a bet of 50, which staff void, and its win of 800. */
async function winAfterVoid(player, more) {
  await cluster.addPlayer(player, '100');
  const { id: bet } = await play('bets', player, '50', more);
  await voidIt(bet);
  return { bet, win: (await play('wins', player, '800', { bet, ...more })).id };
}

/** Lists a deposit of 250, which the player's exclusion has rejected. */
async function rejectedDeposit(player) {
  await cluster.addPlayer(player, '100');
  await update(player, { status: 'self_excluded' });
  const deposit = payment(player, '250');
  assert.equal((await post('gateway', 'deposits', deposit)).status, 422);
  return deposit.id;
}

test('the queue leads to the versions, which stand side by side with the balance that each leaves', async () => {
  await winAfterVoid('ada');
  await boss.open('attention', { queue: 'voided-plays' });
  await boss.see('+750.00', rowOf(boss, 'ada'));
  await boss.look('voided-plays');
  await boss.follow('Compare versions', rowOf(boss, 'ada'));
  assert.deepEqual(await leaves(boss), ['850.00 EUR', '100.00 EUR', '900.00 EUR']);
  await boss.onBothScreens(async () => {
    const [left, right] = await Promise.all(['Provider’s version', 'Casino’s version'].map((name) => boss.card(name).boundingBox()));
    assert.ok(left.y === right.y && left.x + left.width <= right.x);
    assert.deepEqual(await boss.outOfView(boss.main.locator('.versions :is(.stat-value, button)')), []);
  });
  await boss.look('versions');
  await boss.lookNarrow('versions');

  const address = boss.page.url();
  const confirm = await boss.prepare('Take provider’s version', { Reason });
  assert.deepEqual(await boss.verdict(),
    { result: 'This gives the player 750.00 EUR: it releases 800.00 EUR, and takes 50.00 EUR back.', warnings: [] });
  await boss.look('take-version');
  await confirm.click();
  await boss.see('Provider’s version taken', boss.card('Timeline'));
  await boss.look('round-decided');
  assert.equal(await balance(cluster, 'ada'), 850);

  await boss.navigate(() => boss.page.goto(address));
  await boss.see('This play has been decided');
  assert.equal(await boss.main.getByRole('button', { name: /^Take/ }).count(), 0);
  boss.assertNoErrors(REFUSED);
});

test('the round leads to the versions, and an approver sees the row and the version', async () => {
  const { win } = await winAfterVoid('bea');
  await anna.open('round', { id: 'r', provider: 'demo', player: 'bea' });
  await anna.look('round-after-void');
  await anna.follow('Compare versions');
  await anna.perform('Take provider’s version', { Reason });
  await anna.button('Close', anna.dialog).click();
  await anna.see('Another version of this play waits for approval', anna.card('Casino’s version'));
  anna.assertNoErrors(REFUSED);
  await boss.open('approvals');
  await boss.follow('Provider’s version of a play');
  await boss.see(new RegExp(`Closes the row of${win}.*VersionProvider’s version`), boss.card('Request'));
  assert.match((await boss.verdict(boss.main)).result, /^This gives the player 750\.00 EUR/);
  await boss.look('version-approval');
  const address = boss.page.url();
  await boss.follow('Compare versions');
  assert.deepEqual(await leaves(boss), ['850.00 EUR', '100.00 EUR', '900.00 EUR']);
  await boss.navigate(() => boss.page.goto(address));
  await boss.perform('Approve', { Reason });
  assert.equal((await boss.verdict(boss.main)).result, 'This gave the player 750.00 EUR: it released 800.00 EUR, and took 50.00 EUR back.');
  assert.equal(await balance(cluster, 'bea'), 850);
});

test('a release that would pay a voided win back leads to the versions, at the play’s newest entry', async () => {
  await cluster.addPlayer('cy', '100');
  const { id: bet } = await play('bets', 'cy', '50');
  await play('wins', 'cy', '80', { bet });
  await send('platform', 'rounds/r/void', { id: unique('void'), provider: 'demo', player: 'cy', reason: 'Stuck' });
  const { id } = await play('wins', 'cy', '20', { bet });
  await play('wins', 'cy', '5', { bet });
  await boss.open('transaction', { id, provider: 'demo' });
  await boss.navigate(() => boss.button('Release win').click());
  assert.deepEqual(await leaves(boss), ['155.00 EUR', '100.00 EUR', '125.00 EUR']);
  await boss.perform('Take provider’s version', { Reason });
  await boss.see('Voided credit paid again');
  assert.equal(await balance(cluster, 'cy'), 155);
  boss.assertNoErrors(REFUSED);
});

test('a held win without a round leads to its own play, and a newer entry stops an old page', async () => {
  const { bet, win } = await winAfterVoid('di', { round: undefined });
  await play('wins', 'di', '7', { bet, round: undefined });
  const other = await play('bets', 'di', '10', { round: undefined });
  await voidIt(other.id);
  await play('wins', 'di', '30', { bet: other.id, round: undefined });
  const compare = async () => {
    await boss.open('transaction', { id: win, provider: 'demo' });
    await boss.navigate(() => boss.button('Compare versions').click());
  };
  await compare();
  assert.deepEqual(await leaves(boss), ['857.00 EUR', '100.00 EUR', '907.00 EUR']);
  await play('wins', 'di', '1', { bet, round: undefined });
  await boss.prepare('Take casino’s version', { Reason });
  await boss.see('a newer entry has replaced it', boss.dialog);
  await compare();
  await boss.perform('Take casino’s version', { Reason });
  assert.deepEqual(await listedAs('di', 'held_win'), [30]);
  boss.assertNoErrors(REFUSED);
});

test('a correction closes its row, and a second one from an old page moves nothing', async () => {
  await rejectedDeposit('eve');
  const second = await boss.another();
  for (const tab of [second, boss]) await tab.open('attention', { queue: 'payments-to-check' });
  await boss.see('Deposit paid, but rejected', rowOf(boss, 'eve'));
  await boss.look('payments-to-check');
  await boss.lookNarrow('payments-to-check');
  const values = { Amount: '250', Direction: 'credit', Reason };
  await boss.perform('Correct', values, rowOf(boss, 'eve'));
  assert.equal(await rowOf(boss, 'eve').count(), 0);
  await second.prepare('Correct', values, rowOf(second, 'eve'));
  await second.see('This has been settled already', second.dialog);
  await second.look('row-closed');
  await second.page.close();
  assert.equal(await balance(cluster, 'eve'), 350);
});

test('a correction that names no row is stopped, and its notice leads to the row', async () => {
  const id = await rejectedDeposit('fay');
  await boss.open('player', { id: 'fay' });
  await boss.prepare('Post correction', { Amount: '250', Reason });
  const stop = boss.dialog.locator('.notice').filter({ hasText: 'The player has an open exception. If this correction is for it' });
  await stop.waitFor();
  await boss.look('exception-notice');
  await boss.follow('Open', stop);
  await boss.follow(id);
  await boss.see('the money is in no account');
  await boss.look('rejected-deposit');
  const confirm = await boss.prepare('Dismiss', { Reason });
  assert.equal((await boss.verdict()).result, 'This closes the row for good, and moves no money.');
  await boss.navigate(() => confirm.click());
  assert.deepEqual([await listedAs('fay', 'rejected_deposit'), await balance(cluster, 'fay')], [[], 100]);
});

test('a dismissal from the report waits for an approver, who sees its row', async () => {
  await rejectedDeposit('gus');
  await anna.open('reports', { name: 'exceptions', kind: 'rejected_deposit' });
  await anna.perform('Dismiss', { Reason }, rowOf(anna, 'gus'));
  await anna.button('Close', anna.dialog).click();
  await boss.open('approval', { id: (await read('approvals?player=gus')).approvals[0].approval });
  await boss.see('Deposit paid, but rejected, 250.00 EUR', boss.card('Request'));
  await boss.look('dismissal-approval');
  await boss.perform('Approve', { Reason });
  assert.equal((await boss.verdict(boss.main)).result, 'This closed the row for good, and moved no money.');
  assert.deepEqual(await listedAs('gus', 'rejected_deposit'), []);
});

test('a win under another round counts once, and stays in its bet’s round after a void', async () => {
  await cluster.addPlayer('hal', '100');
  const { id: bet } = await play('bets', 'hal', '10');
  const { id: win } = await play('wins', 'hal', '40', { bet, round: 'elsewhere' });
  await boss.open('player', { id: 'hal', view: 'rounds' });
  assert.equal(await boss.card('History').getByRole('row').filter({ hasText: '40.00' }).count(), 1);
  assert.deepEqual(await listedAs('hal', 'stuck_round&stuck_after_s=0'), []);
  await voidIt(win);
  await boss.open('round', { id: 'r', provider: 'demo', player: 'hal' });
  await boss.see('voided a win of 40.00 EUR');
  await boss.see(win, boss.card('Timeline'));
  await boss.look('win-elsewhere');
});

test('a settled line of a system bet leaves the open ones in view', async () => {
  await cluster.ctlOk('provider', 'add', 'book', '--settlement', 'once', '--require-session', 'no');
  cluster.keys.book = await cluster.addKey('book', 'provider');
  await cluster.addPlayer('ian', '100');
  for (const id of ['line-1', 'line-2', 'line-3']) await send('book', 'bets', money('ian', '5', { id, round: 'system' }));
  await send('book', 'wins', money('ian', '12', { round: 'system', bet: 'line-1' }));
  await boss.open('player', { id: 'ian' });
  await boss.follow('system', boss.card('Open rounds'));
  await boss.see('2 bets without a result', boss.stat('Staked'));
  await boss.look('system-bet');
});

test('no confirmation offers to end or shorten an exclusion, or to erase an account with money', async () => {
  await cluster.addPlayer('jo', '100');
  await update('jo', { status: 'self_excluded', until: new Date(Date.now() + 20 * DAY_MS), lapses: true });
  const tomorrow = new Date(Date.now() + DAY_MS).toISOString().slice(0, 10);
  const refused = async (action, values, text) => {
    await boss.open('player', { id: 'jo' });
    await boss.prepare(action, { ...values, Reason });
    await boss.see(text, boss.dialog.locator('form'));
  };
  await refused('Change status', { Status: 'active' }, 'Nobody can end or shorten');
  await refused('Change status', { Status: 'self_excluded', 'Last day': tomorrow }, 'Nobody can end or shorten');
  await refused('Take a break', { Length: '168' }, 'Nobody can end or shorten');
  await update('jo', { status: 'closed', keep_records: true });
  await refused('Change status', { Status: 'active' }, 'Nobody can end or shorten');
  await refused('Erase', {}, 'still has a balance');
});

test('a payout’s confirmation says who froze the player, and why', async () => {
  await cluster.addPlayer('kit', '100');
  const { id } = await send('gateway', 'withdrawals', payment('kit', '30'));
  await cluster.ok('anna', 'PATCH', '/v1/players/kit', { frozen: true, reason: 'Stolen card' });
  await anna.open('transaction', { id, gateway: 'bank' });
  await anna.see(/anna has frozen the account.*Stolen card/);
  await anna.prepare('Confirm withdrawal', { Reason });
  await anna.see('Set by anna: “Stolen card”', anna.dialog.getByRole('region', { name: 'Notices' }));
  anna.assertNoErrors(/status of 422/);
});

test('a void that has become its play’s row leads to the versions', async () => {
  const { bet } = await winAfterVoid('zoe');
  await voidIt((await play('wins', 'zoe', '9000', { bet })).id);
  await boss.open('attention', { queue: 'voided-plays' });
  await boss.follow('Compare versions', rowOf(boss, 'zoe'));
  assert.deepEqual(await leaves(boss), ['9,850.00 EUR', '100.00 EUR', '900.00 EUR']);
});
