// What a fresh page and its dialogs say about things that happened before the page was loaded.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { correction, hire } from '../staff/desk.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { Beexar } from '../support/providers/beexar.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { waitFor } from '../support/util.js';
import { openDesk, Reason } from './desk.js';
import { openTab } from './support.js';

const { cluster, anna, boss } = await openDesk();
const { send, read, update, play, terms } = moneyOf(cluster);
const ben = await hire(cluster, '10000', { principal: 'ben' });
const junior = await hire(cluster, '0', { principal: 'junior' });
const change = (player, body, reason) => cluster.ok(ben.credential, 'PATCH', `/v1/players/${player}`, { ...body, reason });
const unblock = async (player, reason) => change(player, { status: 'active', if_revision: (await read(`players/${player}`)).revision }, reason);
const restrictions = anna.card('Restrictions and holds');

async function warningsOf(action, values) {
  await (await boss.prepare(action, values)).waitFor();
  return (await boss.dialog.locator('.notice.warn').allTextContents()).join();
}

test('a missing win and an assignment warn of earlier corrections', async () => {
  await cluster.addPlayer('ada', '100');
  await play('bets', 'ada', '10');
  for (const amount of ['80', '100']) await ben.post('corrections', correction('ada', amount));
  const warning = /ben has already booked a credit correction of 100\.00 EUR.*correction of 80\.00 EUR/;
  await boss.open('round', { id: 'r', provider: 'demo', player: 'ada' });
  assert.match(await warningsOf('Pay missing win', { 'Total win': '81', Reason }), warning);
  await (await new Stripe(cluster, 'cards').create()).deliver(payment('pi_stray', 'nobody', 100_00));
  await boss.open('unallocated', { id: 'pi_stray', gateway: 'cards' });
  assert.match(await warningsOf('Assign', { Player: 'ada', Reason }), warning);
  await boss.open('approval', { id: await junior.ask('unallocated/pi_stray/assign', { gateway: 'cards', player: 'ada', reason: Reason }) });
  assert.match(await warningsOf('Approve', { Reason }), warning);
});

test('a forfeit names the funds as they are now', async () => {
  await cluster.addPlayer('bo');
  await send('platform', 'bonuses', terms('bo', '20'));
  await boss.open('player', { id: 'bo' });
  await play('wins', 'bo', '2000', { bet: (await play('bets', 'bo', '10')).id });
  await (await boss.prepare('Forfeit', { Reason })).waitFor();
  assert.match((await boss.verdict()).result, /2,010\.00/);
});

test('the page and the dialog name everyone who has frozen the player', async () => {
  await cluster.addPlayer('cy');
  for (const frozen of [true, false]) await change('cy', { frozen }, 'Long ago');
  await anna.open('player', { id: 'cy' });
  await change('cy', { frozen: true }, 'Laundering');
  await anna.perform('Freeze', { Reason });
  const both = /Frozen by anna on [^“]*“Ticket 4711”Frozen by ben on [^“]*“Laundering”(?!Frozen by)/;
  await anna.see(both, restrictions);
  await (await anna.action('Unfreeze')).click();
  await anna.see(both, anna.dialog);
});

test('a request to return does not end the list of a block’s authors, but a lifting does', async () => {
  await send('operator', 'rule-sets', { id: 'asks', return_wait_s: 0 });
  await send('platform', 'players', { id: 'di', rule_set: 'asks' });
  await change('di', { status: 'blocked' }, 'Long ago');
  await unblock('di', 'Cleared');
  await change('di', { status: 'blocked' }, 'Fraud');
  await waitFor('an exclusion', () => change('di', { status: 'self_excluded', until: new Date(Date.now() + 300).toISOString() }));
  await waitFor('the return', () => send('platform', 'players/di/return'));
  await anna.open('player', { id: 'di' });
  await anna.see(/no bets\.Blocked by ben on [^“]*“Fraud”(?!Blocked by)/, restrictions);

  await change('di', { status: 'self_excluded', until: new Date(Date.now() + DAY_MS).toISOString(), lapses: true });
  await change('di', { status: 'blocked' }, 'Abuse');
  await anna.open('player', { id: 'di' });
  await (await anna.action('Change status')).click();
  await anna.see(/a block\.Blocked by ben on [^“]*“Abuse”Blocked by ben on [^“]*“Fraud”(?!Blocked by)/, anna.dialog);
});

test('a lifted block is left out, or marked if the timeline cannot tell its lifting from a return', async () => {
  await send('operator', 'rule-sets', { id: 'waits', return_wait_s: 1 });
  for (const [id, ruleSet, older] of [['dot', 'waits', /^$/], ['dan', undefined, /“Cleared” This one may have been lifted since\.$/]]) {
    await send('platform', 'players', { id, rule_set: ruleSet });
    await change(id, { status: 'blocked' }, 'Cleared');
    await waitFor('an exclusion', () => change(id, { status: 'self_excluded', until: new Date(Date.now() + 300).toISOString() }));
    await waitFor('the block again', async () => (await send('platform', `players/${id}/return`)).status === 'blocked');
    await unblock(id, 'No fraud');
    await change(id, { status: 'blocked' }, 'Abuse');
    await anna.open('player', { id });
    await anna.see('“Abuse”', restrictions);
    assert.match((await restrictions.getByText(/^Blocked by/).allTextContents()).slice(1).join(), older);
  }
});

test('erasing warns of a request that awaits approval', async () => {
  await cluster.addPlayer('ed');
  await junior.ask('corrections', correction('ed', '80'));
  await update('ed', { status: 'closed', keep_records: true });
  await boss.open('player', { id: 'ed' });
  assert.match(await warningsOf('Erase', { Reason }), /waiting for approval: correction, by junior/);
});

test('a retry does not call cancelled free rounds issued', async (t) => {
  const studio = await new ROUNDS_STAND_INS.beexar(new Beexar(cluster, 'acme')).start();
  t.after(() => studio.stop());
  await cluster.addPlayer('flo', '1');
  await boss.open('player', { id: 'flo' });
  await boss.lose('response', 'Grant free rounds', { Provider: 'acme', Game: 'slot-a', 'Stake per round': '0.20', Reason });
  await cluster.ok(ben.credential, 'DELETE', `/v1/free-rounds/${(await read('players/flo/free-rounds')).free_rounds[0].id}`);
  await boss.button('Retry').click();
  await boss.see('have been cancelled since', boss.dialog);
  boss.assertNoErrors(/ERR_FAILED/);
});

test('no id imitates the amount, the player or the reason of a decision', async () => {
  const player = 'gil amount=USD:5.00';
  await cluster.addPlayer(player);
  const id = 'c player=eve amount=EUR:5.00000 reason=ok\u2028';
  await ben.approve(await junior.ask('corrections', correction(player, '9000', id)));
  const auditor = await openTab(boss.page.context().browser(), cluster.nodes[0], 'auditor');
  for (const page of [['audit'], ['person', { id: 'ben' }]]) {
    await auditor.open(...page);
    const lines = auditor.main.locator('.changes', { hasText: 'Requested by' }).first().getByRole('listitem');
    await lines.first().waitFor();
    assert.deepEqual(await lines.allTextContents(),
      ['Requested by: junior', 'Operation: Correction', `ID: “${id}”`, `Player: “${player}”`, 'Amount: 9,000.00 EUR', 'Reason: checked']);
  }
  auditor.assertNoErrors();
});
