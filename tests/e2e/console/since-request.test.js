// What an approver reads of the time since the request, and what a confirmation says of today's amount.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, correction, hire, payment, unique } from '../staff/desk.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { Stripe, dispute, partlyWon, payment as cardPayment, refund } from '../support/providers/stripe.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, boss } = await openDesk();
const { send, read, play, terms } = moneyOf(cluster);
const [junior, ben] = [await hire(cluster, '0', { principal: 'junior' }), await hire(cluster, '10000', { principal: 'ben' })];
const cards = await new Stripe(cluster, 'cards').create();
await boss.page.setViewportSize({ width: 1366, height: 768 });

const FAILED = /ERR_FAILED|status of 409/;
const confirmButton = boss.dialog.locator('> footer .primary');
const askVoid = (id, player) => junior.ask(`transactions/${id}/void`, { provider: 'demo', player, reason: Reason });
const listIn = (scope) => scope.getByRole('region', { name: 'Notices' }).locator('.notice').allTextContents();

/** What the page and the dialog list. */
async function listsOf(id) {
  await boss.open('approval', { id });
  const page = await listIn(boss.main);
  await (await boss.prepare('Approve', { Reason })).waitFor();
  assert.deepEqual(await listIn(boss.dialog), page);
  return page.join('|');
}

async function requestFor(player, ask) {
  await cluster.addPlayer(player, '100');
  return ask();
}

test('the approver of a correction sees the deposit that has arrived', async () => {
  const id = await requestFor('ada', () => junior.ask('corrections', correction('ada', '100')));
  await send('gateway', 'deposits', payment('ada', '100', 'late'));
  assert.match(await listsOf(id), /^Since this request, bank has booked a deposit of 100\.00 EUR/);
  assert.deepEqual(await boss.outOfView(boss.dialog.locator('.notice')), []);
  await boss.look('since-request-dialog');
  await boss.lookNarrow('since-request-dialog');
  await boss.open('approval', { id });
  await boss.look('since-request');
  await boss.lookNarrow('since-request');
  await boss.perform('Approve', { Reason });
  assert.equal(await balance(cluster, 'ada'), 300);
  assert.deepEqual(await listIn(boss.main), []);
});

test('the deposit is listed although ledger time has stood still, because the leader’s clock is behind', async (t) => {
  const late = await createCluster({ nodes: 1 });
  t.after(() => late.stop());
  const clock = fakeClock(late);
  await late.start();
  await late.seed();
  await late.addPlayer('ada');
  const agent = await hire(late, '0');
  clock.set(-600);
  const id = await agent.ask('corrections', correction('ada', '100'));
  await moneyOf(late).send('gateway', 'deposits', payment('ada', '100', 'late'));
  const tab = await openTab(boss.page.context().browser(), late.nodes[0], 'platform');
  await tab.open('approval', { id });
  const [page, { stdout, stderr }] = [await listIn(tab.main), await late.ctl('approval', 'show', id)];
  await tab.page.close();
  assert.deepEqual([page.join(), stdout + stderr].map((text) => text.includes('Since this request, bank has booked a deposit')), [true, true]);
});

test('the approver of a void sees a colleague’s correction, and what is voided', async () => {
  const id = await requestFor('bo', async () => askVoid((await play('wins', 'bo', '500')).id, 'bo'));
  await ben.post('corrections', correction('bo', '-500'));
  assert.match(await listsOf(id), /^ben has already booked a debit correction of 500\.00 EUR.*goodwill/);
  await boss.see('Void of a win for bo', boss.main.getByRole('heading', { level: 1 }));
});

test('play is left out', async () => {
  const id = await requestFor('cy', () => junior.ask('corrections', correction('cy', '50')));
  await play('bets', 'cy', '5');
  await play('wins', 'cy', '7');
  assert.equal(await listsOf(id), '');
  assert.deepEqual((await boss.verdict()).warnings, []);
});

test('a win that names nothing may be the result of a bet without a round', async () => {
  const id = await requestFor('di', async () => askVoid((await play('bets', 'di', '50', { id: 'di', round: undefined })).id, 'di'));
  await play('wins', 'di', '3');
  await play('wins', 'di', '80', { round: undefined });
  assert.match(await listsOf(id), /^This bet has a result: a win of 80\.00 EUR[^|]*$/);
  await boss.see('Void of a bet for di');

  await play('wins', 'di', '9', { round: undefined, bet: 'di' });
  await boss.open('approval', { id });
  await boss.see('cannot be applied as it stands');
  await boss.open('transaction', { id: 'di', provider: 'demo' });
  await boss.prepare('Void bet', { Reason });
  await boss.see('The provider has already paid a win for this', boss.dialog);
  boss.assertNoErrors(FAILED);
});

test('a bet whose loss may be an earlier play’s is refused with a remedy that works', async () => {
  await cluster.addPlayer('rae', '100');
  await play('bets', 'rae', '10');
  const { id: original } = await play('wins', 'rae', '30');
  const { id } = await play('bets', 'rae', '50');
  await send('provider', 'rollbacks', { id: unique('back'), player: 'rae', currency: 'EUR', original });
  await play('wins', 'rae', '0');
  await boss.open('transaction', { id, provider: 'demo' });
  await boss.prepare('Void bet', { Reason });
  await boss.see('return the stake by a correction', boss.dialog);
  boss.assertNoErrors(FAILED);
});

test('the approver of a forfeit reads today’s funds, also if they grow during the dialog', async () => {
  await cluster.addPlayer('ed');
  await send('platform', 'bonuses', terms('ed', '20', { id: 'welcome', wagering: 100 }));
  const id = await junior.ask('players/ed/bonuses/welcome/forfeit', { reason: Reason });
  const spin = async (stake, won) => {
    const round = unique('r');
    await play('bets', 'ed', stake, { round });
    await play('wins', 'ed', won, { round });
  };
  await spin('10', '2000');
  assert.match(await cluster.ctlOk('approval', 'show', id), /result +takes 2010\.00000 EUR in bonus funds/);
  await boss.open('approval', { id });
  await boss.see('This takes 2,010.00 EUR in bonus funds');
  await (await boss.prepare('Approve', { Reason })).waitFor();
  await spin('10', '100');
  await boss.navigate(() => confirmButton.click());
  await boss.see(/This takes 2,100\.00 EUR.*changed from 2,010\.00 EUR to 2,100\.00 EUR/, boss.dialog);
  assert.equal((await read(`approvals/${id}`)).status, 'pending');
  await spin('10', '0');
  await boss.navigate(() => confirmButton.click());
  await boss.see('This took 2,090.00 EUR');
});

test('a dialog in a queue counts from its opening', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '700' }] });
  for (const action of ['Release', 'Void']) {
    const player = unique('p');
    await cluster.addPlayer(player);
    await play('wins', player, '800');
    await boss.open('attention', { queue: 'held-wins' });
    await boss.button(action, boss.main.getByRole('row', { name: player })).click();
    await boss.fill({ Reason }, boss.dialog);
    await ben.post('corrections', correction(player, '799'));
    await boss.button('Review').click();
    await boss.see(/ben has (already )?booked a credit correction of 799\.00 EUR/, boss.dialog);
    assert.equal((await read(`players/${player}/balances`)).balances[0].available, '799.00000');
  }
});

test('Assign states what is left of the payment at Review, at the confirmation and at a retry', async () => {
  await cluster.addPlayer('flo');
  await cards.deliver(cardPayment('pi_flo', 'nobody', 100_00));
  await boss.open('unallocated', { id: 'pi_flo', gateway: 'cards' });
  await cards.deliver(refund('re_1', 'pi_flo', 40_00));
  await boss.prepare('Assign', { Player: 'flo', Reason });
  await boss.see('This gives the player 60.00 EUR', boss.dialog);

  await cards.deliver(refund('re_2', 'pi_flo', 10_00));
  await boss.navigate(() => confirmButton.click());
  await boss.see(/This gives the player 50\.00 EUR.*Amount50\.00 EUR.*changed from 60\.00 EUR to 50\.00 EUR/, boss.dialog);
  await boss.look('amount-changed');

  await boss.open('unallocated', { id: 'pi_flo', gateway: 'cards' });
  await boss.lose('request', 'Assign', { Player: 'flo', Reason });
  await cards.deliver(refund('re_3', 'pi_flo', 5_00));
  await boss.button('Later').click();
  await boss.button('Resolve').click();
  await boss.navigate(() => boss.button('Retry').click());
  await boss.see('This gives the player 45.00 EUR', boss.dialog);
  assert.equal(await balance(cluster, 'flo'), 0);
  await boss.navigate(() => boss.button('Retry').click());
  assert.equal(await balance(cluster, 'flo'), 45);
  boss.assertNoErrors(FAILED);
});

test('the refund of an unallocated payment is not sent for another amount, nor is its assignment approved', async () => {
  await cards.deliver(cardPayment('pi_gil', 'nobody', 100_00));
  await boss.open('unallocated', { id: 'pi_gil', gateway: 'cards' });
  await (await boss.prepare('Refund', { Reason })).waitFor();
  const id = await junior.ask('unallocated/pi_gil/assign', { gateway: 'cards', player: 'flo', reason: Reason });
  await cards.deliver(refund('re_4', 'pi_gil', 40_00));
  await boss.navigate(() => confirmButton.click());
  await boss.see('This books 60.00 EUR as refunded', boss.dialog);
  await boss.open('approval', { id });
  await boss.see('Today 60.00 EUR is left of this payment');
  assert.equal((await ben.approve(id)).body.code, 'stale');
  boss.assertNoErrors(FAILED);
});

test('the reversal of a dispute that the gateway has decided is refused at Review', async () => {
  await cluster.addPlayer('hal');
  await cards.deliver(cardPayment('pi_hal', 'hal', 100_00));
  await cards.deliver(dispute('dp_hal', 'pi_hal', 100_00));
  await cards.deliver(partlyWon('dp_hal', 'pi_hal', 100_00, [-100_00, 30_00]));
  assert.equal(await balance(cluster, 'hal'), 30);
  await boss.open('transaction', { id: 'dp_hal', gateway: 'cards' });
  await boss.prepare('Reverse chargeback', { Reason });
  await boss.see('The transaction cannot be reversed', boss.dialog);
  boss.assertNoErrors(FAILED);
});
