// Every route to an action that moves money shows the same result and the same warnings: its page, its
// queue, and the page and the dialog of its approval. They are in view with the buttons, on any screen.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { openAdyen } from '../dialects/adyen-support.js';
import { hire } from '../staff/desk.js';
import { startCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { event, payment } from '../support/providers/adyen.js';
import { Beexar } from '../support/providers/beexar.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const standIn = await new ROUNDS_STAND_INS.beexar(new Beexar(cluster, 'acme')).start();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), standIn.stop()]));
cluster.keys.anna = (await hire(cluster, '0')).credential; // each of her requests waits
const [anna, boss] = await Promise.all(['anna', 'platform'].map((who) => openTab(browser, cluster.nodes[0], who)));
afterEach(() => [anna, boss].forEach((tab) => tab.assertNoErrors()));
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
const adyen = await openAdyen(cluster);

const Reason = 'Ticket 4711';
const { post, send, read, money, play, settle, hold, lock, refusedHold, terms } = moneyOf(cluster);
const pay = (path, player, amount, more) => send('gateway', path, money(player, amount, { gateway: 'bank', ...more }));
const voidWin = (id) => send('platform', `transactions/${id}/void`, { provider: 'demo', reason: 'Collusion' });

/** A route is a page, its parameters, a button, and what holds that button. */
const ofWin = (id, button) => ['transaction', { id, provider: 'demo' }, button];
const ofPayment = (id, button) => ['transaction', { id, gateway: 'bank' }, button];
const ofRound = (player, button) => ['round', { id: 'r', provider: 'demo', player }, button];
const ofPlayer = (id, button, card, params) => ['player', { id, ...params }, button, card && ((tab) => tab.card(card))];
const inQueue = (queue, id, button) =>
  ['attention', { queue }, button, (tab) => tab.main.getByRole('row', { name: id }).filter({ has: tab.page.getByRole('button') })];

async function review(tab, [page, params, button, scope], values) {
  await tab.open(page, params);
  const confirm = await tab.prepare(button, values, scope?.(tab));
  await confirm.waitFor();
  assert.equal(await tab.dialog.locator('dl').isVisible(), false, 'the details are folded');
  await tab.dialog.getByText('Details', { exact: true }).click();
  await tab.onBothScreens(async (width) => assert.deepEqual(
    await tab.outOfView(tab.dialog.locator('.result, .notice, footer button')), [], `${button} at ${width} px`));
  return { confirm, shown: await tab.verdict() };
}

/** `expected` matches the result and the warnings, one in each line. */
async function compare(routes, values, expected) {
  let last;
  for (const route of routes) {
    const { confirm, shown } = await review(anna, route, values);
    assert.match([shown.result, ...shown.warnings].join('\n'), expected);
    assert.deepEqual(shown, last?.shown ?? shown, `${route[2]} from ${route[0]}`);
    last = { confirm, shown };
  }
  await anna.navigate(() => last.confirm.click());
  const [{ approval }] = (await read('approvals')).approvals;
  try {
    assert.deepEqual((await review(boss, ['approval', { id: approval }, 'Approve'], { Reason })).shown, last.shown, 'the approver’s dialog');
    assert.deepEqual(await boss.verdict(boss.page.locator('main')), last.shown, 'the request’s page');
  } finally {
    await send('platform', `approvals/${approval}/reject`, { reason: 'Seen' });
  }
}

/** The player has spent 450 of a win of 500 on a pending withdrawal. */
async function winnerWithPayout(player) {
  await cluster.addPlayer(player, '10');
  await play('bets', player, '10');
  const win = await play('wins', player, '500');
  return { win: win.id, payout: await hold(player, '450') };
}

test('confirming a payout', async () => {
  const { win, payout } = await winnerWithPayout('ann');
  await voidWin(win);
  await lock('ann', true);
  await anna.open('attention', { queue: 'withdrawals' });
  const inRow = await anna.main.locator('.notice.warn').allTextContents();
  await anna.open(...ofPayment(payout));
  assert.deepEqual(await anna.main.locator('.notice.warn').allTextContents(), inRow);
  assert.match(`${(await review(anna, inQueue('withdrawals', payout, 'Confirm'), { Reason })).shown.warnings}`, /are locked, so do not pay this out/);
  assert.match(inRow.join('\n'), /^The player's withdrawals are locked.*\nThe player owes 450.00 EUR/);
  anna.assertNoErrors(/status of 422/);

  await lock('ann', false);
  await cluster.addPlayer('ann', '450'); // repays the debt
  await compare([inQueue('withdrawals', payout, 'Confirm'), ofPayment(payout, 'Confirm withdrawal')], { Amount: '400', Reason },
    /^This books 400.00 EUR as paid out to the player, and gives 50.00 EUR back./);
});

test('cancelling a payout that someone has tried to confirm', async () => {
  await cluster.addPlayer('bo', '50');
  const payout = await refusedHold('bo', '20');
  await compare([inQueue('withdrawals', payout, 'Cancel'), ofPayment(payout, 'Cancel withdrawal')],
    { 'The gateway’s records show that it was not paid': true, Reason },
    /^This ends the hold of 20.00 EUR. That money repays any debt first, and the player gets the rest.\nbank tried to confirm this withdrawal/);
  await lock('bo', false);
  await send('platform', 'withdrawals', { id: 'own', player: 'bo', currency: 'EUR', amount: '20', gateway: 'bank' });
  await lock('bo', true);
  await post('platform', 'withdrawals/own/confirm', {});
  const { shown } = await review(boss, ofPayment('own', 'Book as paid'), { Reason });
  assert.match(`${shown.result}\n${shown.warnings}`, /^This books 20.00 EUR as paid out[^]* tried to confirm/);
});

test('creating a payout, and booking its return', async () => {
  await cluster.addPlayer('cy', '100');
  const payout = await hold('cy', '40');
  await send('gateway', `withdrawals/${payout}/confirm`, {});
  await send('platform', 'bonuses', terms('cy', '20'));
  await compare([ofPlayer('cy', 'Create withdrawal')], { Amount: '30', Gateway: 'bank' },
    /^This holds 30.00 EUR of the player’s cash for a payout.\nThis forfeits a bonus with 20.00 EUR/);
  await compare([ofPayment(payout, 'Book return')], { Reference: 'bounce', Reason }, /^This gives 40.00 EUR back to the player.$/);
});

test('refunds, chargebacks and their reversals', async () => {
  await cluster.addPlayer('di');
  const [deposit, earlier] = [await pay('deposits', 'di', '50'), await pay('deposits', 'di', '30')];
  await send('platform', 'bonuses', terms('di', '200', { deposit: { gateway: 'bank', id: deposit.id } }));
  for (const type of ['refund', 'chargeback']) {
    await compare([ofPayment(deposit.id, `Book ${type}`)], { Reference: `di-${type}`, Reason },
      /^This takes 250.00 EUR from the player \(50.00 less available[^]*\nThis forfeits a bonus with 200.00 EUR/);
    const { id } = await pay(`${type}s`, 'di', '5', { original: earlier.id });
    await compare([ofPayment(id, `Reverse ${type}`)], { Reason }, /^This gives 5.00 EUR back to the player./);
  }
});

test('releasing and voiding a held win', async () => {
  await cluster.addPlayer('ed', '10');
  await play('bets', 'ed', '10');
  await play('wins', 'ed', '80');
  await send('platform', 'corrections', { id: 'ed-back', player: 'ed', currency: 'EUR', amount: '-80', reason: 'Collusion' });
  const { id } = await play('wins', 'ed', '2000');
  await compare([inQueue('held-wins', id, 'Release'), ofWin(id, 'Release win')], { Reason },
    /^This makes 2,000.00 EUR of held money available to the player.\n.*a debit correction of 80.00 EUR.*Collusion/);
  await compare([inQueue('held-wins', id, 'Void'), ofWin(id, 'Void win')], { Reason },
    /^This takes 2,000.00 EUR from the player \(2,000.00 less held\).$/);
});

test('releasing a win beside a missing win', async () => {
  await cluster.addPlayer('flo', '100');
  await play('bets', 'flo', '10');
  await settle('flo', 'r', '200');
  await play('bets', 'flo', '1');
  const { id } = await play('wins', 'flo', '150');
  await compare([inQueue('held-wins', id, 'Release'), ofWin(id, 'Release win')], { 'This is': 'missing', Reason },
    /^This takes 50.00 EUR from the player: it releases 150.00 EUR, and takes 200.00 EUR back.\nThis win is smaller than what staff paid/);
});

test('voids during a payout', async () => {
  const { win } = await winnerWithPayout('gus');
  await compare([ofWin(win, 'Void win')], { Reason }, /^This takes 500.00 EUR from the player \(50.00 less available, 450.00 more debt\).$/);
  await compare([ofRound('gus', 'Void round')], { Reason }, /^This takes 490.00 EUR from the player \(50.00 less available, 440.00 more debt\).$/);
  const { id: second } = await play('bets', 'gus', '10');
  await compare([ofWin(second, 'Void bet')], { Reason }, /^This gives the player 10.00 EUR.$/);
});

test('paying a missing win, marking it final, and voiding the win that replaced it', async () => {
  await cluster.addPlayer('hal', '100');
  await play('bets', 'hal', '10');
  await voidWin((await play('wins', 'hal', '80')).id);
  const button = 'Pay missing win';
  await compare([ofPlayer('hal', button, 'Open rounds'), ofPlayer('hal', button, 'History', { view: 'rounds' }), ofRound('hal', button)],
    { 'Total win': '80', Reason }, /^This gives the player 80.00 EUR.\n[^]*a void of 80.00 EUR/);
  assert.equal((await review(boss, ofRound('hal', 'Close round'), { Reason })).shown.result, 'This closes the round, and moves no money.');

  await cluster.addPlayer('ida', '100');
  await play('bets', 'ida', '10');
  const paid = await settle('ida', 'r', '100');
  await compare([ofWin(paid.id, 'Mark win final'), ofRound('ida', 'Mark win final')], { Reason }, /^This lets the player keep 100.00 EUR for good/);
  const { id } = await play('wins', 'ida', '160');
  await compare([ofWin(id, 'Void win')], { Reason }, /^This takes 60.00 EUR from the player.\nThis win replaced 100.00 EUR.*first void the missing win/);
});

test('corrections, bonuses and free rounds', async () => {
  await cluster.addPlayer('jo', '100');
  await compare([ofPlayer('jo', 'Post correction')], { Amount: '7', Direction: 'debit', Reason }, /^This takes 7.00 EUR from the player.$/);
  await compare([ofPlayer('jo', 'Grant bonus')], { Amount: '8', Wagering: '0', Reason },
    /^This gives the player 8.00 EUR.\nWithout wagering, this is cash at once.$/);
  await compare([ofPlayer('jo', 'Grant free rounds')], { Provider: 'acme', Game: 'slot-a', 'Stake per round': '0.20', Reason },
    /^This gives the player 10 free rounds at 0.20 EUR.\nThe provider lists this game without free rounds.$/);
  await send('platform', 'bonuses', terms('jo', '20'));
  await compare([ofPlayer('jo', 'Forfeit')], { Reason }, /^This takes 20.00 EUR in bonus funds from the player.$/);
});

test('unallocated payments and gateway events', async () => {
  await cluster.addPlayer('kai');
  await adyen.deliver(payment('stray', 'nobody', 17_00), event('PAYOUT_EXPIRE', 'lost-payout', undefined, 18_00));
  const onPage = (button) => ['unallocated', { id: 'stray', gateway: adyen.gateway }, button];
  await compare([inQueue('unallocated', 'stray', 'Assign'), onPage('Assign')], { Player: 'kai', Reason }, /^This gives the player 17.00 EUR.$/);
  await compare([inQueue('unallocated', 'stray', 'Refund'), onPage('Refund')], { Reason }, /^This books 17.00 EUR as refunded to the payer.$/);
  await send('platform', 'unallocated/stray/refund', { gateway: adyen.gateway });
  await compare([onPage('Reverse refund')], { Reason }, /^This makes 17.00 EUR of the payment unallocated again.$/);
  await compare([inQueue('kept-events', 'lost-payout', 'Dismiss')], { Reason }, /^This drops a gateway event of 18.00 EUR/);
});

test('a queue shows a request that already waits, and the page warns of it', async () => {
  await cluster.addPlayer('lou');
  const { id } = await play('wins', 'lou', '3000');
  assert.equal((await post('anna', `transactions/${id}/void`, { provider: 'demo', reason: Reason })).status, 202);
  await boss.open('attention', { queue: 'held-wins' });
  await boss.see('Awaits approval', boss.main.getByRole('row', { name: id }));
  const { shown } = await review(boss, ofWin(id, 'Release win'), { Reason });
  assert.match(`${shown.warnings}`, /^A request by \S+ waits for approval: a void/);
});
