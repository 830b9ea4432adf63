// People who act on an outdated view of a player, through the API and florinctl.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, correction, hire, outcome, payment, unique } from '../../staff/desk.js';
import { DAY_MS, moneyOf } from '../../support/money.js';
import * as events from '../../support/providers/stripe.js';
import { startSite } from './support.js';

const { home, onEachShard, verify } = await startSite();
const { post, send, read, update, play, hold, terms, takeBreak, listedAs } = moneyOf(home);
const stripe = await new events.Stripe(home).create();
const revisionOf = async (player) => (await read(`players/${player}`)).revision;
const inDays = (days) => new Date(Date.now() + days * DAY_MS).toISOString();
const NO_PAYING = /Do not pay before you have checked at the gateway/;

onEachShard('of the requests from one view, one is applied', { cash: '50' }, async (player) => {
  const if_revision = await revisionOf(player);
  await play('bets', player, '10');
  await play('wins', player, '10');
  await send('platform', `players/${player}/notes`, { id: 'n', text: 'Called' });
  const requests = [1, 2, 3].map(() => ({ ...correction(player, '80'), if_revision }));
  for (const attempt of ['first', 'retry']) {
    const responses = await Promise.all(requests.map((body) => post('platform', 'corrections', body)));
    assert.deepEqual(responses.map(outcome).sort(), [200, 'stale', 'stale'], attempt);
  }
  assert.equal(outcome(await post('platform', 'withdrawals', { ...payment(player, '5'), if_revision })), 'stale');
  assert.equal(outcome(await post('platform', 'bonuses', terms(player, '5', { if_revision }))), 'stale');
  assert.equal(outcome(await update(player, { frozen: false, if_revision })), 'stale');
  assert.equal(await balance(home, player), 130);
});

onEachShard('0 and null are no condition, and the field changes nothing by itself', async (player) => {
  for (const if_revision of [0, null]) assert.equal(outcome(await update(player, { frozen: true, if_revision })), 200);
  for (const if_revision of ['', '1', -1, 1.5]) assert.equal(outcome(await update(player, { frozen: true, if_revision })), 'malformed');
  assert.equal(outcome(await update(player, { if_revision: 1 })), 'malformed');
  const { id } = await send('operator', 'rule-sets', { id: unique('set') });
  const { revision } = (await update(player, { rule_set: id })).body;
  const cleared = await update(player, { clear: ['rule_set'], status: null, if_revision: revision });
  assert.deepEqual([cleared.status, cleared.body.rule_set], [200, undefined]);
});

onEachShard('a request that awaits approval outdates the view, and is still approved', { cash: '50' }, async (player) => {
  const [clerk, chief] = [await hire(home, '10'), await hire(home, '10')];
  const request = { ...correction(player, '80'), if_revision: await revisionOf(player) };
  const approval = await clerk.ask('corrections', request);
  assert.equal(await clerk.ask('corrections', request), approval);
  assert.equal(outcome(await chief.post('corrections', { ...request, id: unique('c') })), 'stale');
  assert.equal(outcome(await chief.approve(approval)), 200);
  assert.equal((await clerk.post('corrections', request)).body.replayed, true);
  assert.equal(await balance(home, player), 130);
});

onEachShard('florinctl sends a revision', async (player) => {
  const seen = ['--if-revision', String(await revisionOf(player))];
  await home.ctlOk('player', 'status', player, 'blocked', ...seen);
  for (const command of [
    ['player', 'status', player, 'active'],
    ['correction', 'add', unique('c'), player, 'EUR', '80', '--reason', 'ticket'],
    ['withdrawal', 'add', unique('w'), player, 'EUR', '1', 'bank'],
    ['bonus', 'grant', unique('b'), player, 'EUR', '1', '--wagering', '1', '--days', '1'],
  ]) assert.match((await home.ctl(...command, ...seen)).stderr, /stale/);
});

onEachShard('florinctl says who has confirmed a payout already', { cash: '500' }, async (player) => {
  const [clerk, colleague] = [await hire(home, '500'), await hire(home, '500')];
  const id = await hold(player, '500');
  const confirm = ({ credential }) => home.ctl('--key', credential, 'withdrawal', 'confirm', id, '--player', player);
  assert.doesNotMatch((await confirm(colleague)).stderr, NO_PAYING);
  const { code, stderr } = await confirm(clerk);
  assert.equal(code, 0);
  assert.match(stderr, new RegExp(`already confirmed by ${colleague.principal} at 2.*${NO_PAYING.source}`));
});

test('the second refund of an unallocated payment gives no order to pay', async () => {
  assert.equal(await stripe.deliver(events.payment('stray', 'nobody', 100_00)), 200);
  const refund = () => home.ctl('unallocated', 'refund', stripe.id, 'stray');
  assert.match((await refund()).stdout, /also refund the payment/);
  const { stdout, stderr } = await refund();
  assert.doesNotMatch(stdout, /also refund the payment/);
  assert.match(stderr, new RegExp(`already booked by office at 2.*${NO_PAYING.source}`));
  assert.equal((await send('platform', 'unallocated/stray/refund', { gateway: stripe.id })).replayed, true);
});

onEachShard('florinctl history shows a debt', async (player) => {
  const { id } = await send('gateway', 'deposits', payment(player, '100'));
  await play('bets', player, '71');
  await send('gateway', 'chargebacks', { ...payment(player, '100'), original: id });
  assert.match(await home.ctlOk('history', player), /debt\n.*chargeback.* 71\.0+\n/i);
});

onEachShard('a closed account keeps its records until compliance erases them', { cash: '0.004' }, async (player) => {
  const name = unique('Name');
  const found = async () => (await read(`search?q=${name}`)).players.map(({ id }) => id);
  const erase = async (scopes) => {
    const { credential } = await hire(home, '1', { scopes });
    return outcome(await home.request(credential, 'PATCH', `/v1/players/${player}`, { status: 'closed', erase: true }));
  };
  await update(player, { status: 'self_excluded', metadata: { name } });
  for (const body of [{ keep_records: true }, { status: 'blocked', erase: true }, { status: 'closed', keep_records: true, erase: true }]) {
    assert.equal(outcome(await update(player, body)), 'malformed');
  }
  assert.equal(outcome(await update(player, { status: 'closed', keep_records: false, erase: false })), 'balance_not_zero');
  assert.match(await home.ctlOk('player', 'status', player, 'closed', '--keep-records'), /records_kept/);
  await send('platform', `players/${player}/notes`, { id: 'n', text: 'Asked to close' });
  assert.equal((await update(player, { status: 'closed' })).body.records_kept, true);
  assert.deepEqual([await erase(['players']), await erase(['compliance'])], ['forbidden', 'forbidden']);
  assert.equal(await erase(['players', 'compliance']), 'balance_not_zero');
  assert.deepEqual(await found(), [player]);

  await send('platform', 'corrections', correction(player, '-0.004'));
  await home.ctlOk('player', 'status', player, 'closed', '--erase');
  assert.deepEqual(await found(), []);
  assert.doesNotMatch(JSON.stringify(await read(`players/${player}/notes`)), /Asked/);
  const [erasure, , closing] = (await read(`players/${player}/timeline`)).events;
  assert.deepEqual([erasure.erase, closing.keep_records], [true, true]);
});

onEachShard('a block that waits for a break tells nobody that the break is over', async (player) => {
  const until = inDays(30);
  await takeBreak(player, inDays(1));
  const { body } = await update(player, { status: 'blocked', until });
  assert.deepEqual([body.status, body.next_status, body.next_until], ['self_excluded', 'blocked', until]);
  const [entry] = (await read(`players/${player}/timeline`)).events;
  assert.deepEqual([entry.status, entry.until, entry.next_status, entry.next_until], [undefined, undefined, 'blocked', until]);
  const feed = await read(`events?player=${player}&type=player.status_changed`);
  assert.deepEqual(feed.events.map(({ data }) => data.status), ['self_excluded']);
  const closed = (await update(player, { status: 'closed', keep_records: true })).body;
  assert.deepEqual([closed.next_status, closed.restriction.next_until], [undefined, until]);
});

onEachShard('Stripe’s late refund ignores a clerk’s refused entry', async (player) => {
  const [intent, id] = [unique('pi'), unique('re')];
  const clerk = await hire(home, '500');
  assert.equal(await stripe.deliver(events.payment(intent, player, 100_00)), 200);
  assert.equal(await stripe.deliver(events.refund(id, intent, 30_00, 'failed')), 200);
  assert.equal(outcome(await clerk.post('refunds', { ...payment(player, '30', id), gateway: stripe.id, original: intent })), 'rolled_back');
  assert.equal(await stripe.deliver(events.refund(id, intent, 30_00)), 200);
  assert.equal(await balance(home, player), 100);
});

onEachShard('a bet that is rolled back after its win is listed while the win stands', { cash: '100' }, async (player) => {
  const bet = await play('bets', player, '10');
  const win = await play('wins', player, '90', { bet: bet.id });
  await send('provider', 'rollbacks', { id: unique('undo'), player, currency: 'EUR', original: bet.id });
  assert.deepEqual([await balance(home, player), await listedAs(player, 'rollback_after_win')], [190, [10]]);
  await send('platform', `transactions/${win.id}/void`, { provider: 'demo', player, reason: 'no stake' });
  assert.deepEqual(await listedAs(player, 'rollback_after_win'), []);
});

test('the ledgers verify', verify);
