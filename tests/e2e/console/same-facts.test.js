// The approver sees every field of a waiting request, and what the requester saw. Both are on one
// shard, and the player is on another.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { openAdyen } from '../dialects/adyen-support.js';
import { hire } from '../staff/desk.js';
import { Beexar } from '../support/providers/beexar.js';
import { event, payment } from '../support/providers/adyen.js';
import { startShards } from '../support/shards.js';
import { readSpecification } from '../support/specification.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { launchBrowser, openTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const { home } = site;
const standIn = await new ROUNDS_STAND_INS.beexar(new Beexar(home, 'acme')).start();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop(), standIn.stop()]));

const agent = await hire(home, '0');
home.keys.agent = agent.credential;
home.keys.boss = (await hire(home, '0', { scopes: ['read', 'approve'] })).credential;
const [anna, boss] = await Promise.all(['agent', 'boss'].map((who) => openTab(browser, home.nodes[0], who)));
afterEach(() => [anna, boss].forEach((tab) => tab.assertNoErrors()));

const Reason = 'Ticket 4711';
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const money = (id, player, amount, more) => ({ id, player, currency: 'EUR', amount, ...more });
const factsOf = (scope) => scope.locator('dt').evaluateAll((all) =>
  all.map((name) => `${name.textContent}: ${name.nextElementSibling.textContent}`));

/** Cash 100, a bet of 10, a settle of 200, and the held win `PLAYER-win` of 200. */
async function holdWin(player) {
  await site.addPlayer(player, 's2', '100');
  await send('provider', 'bets', money(`${player}-bet`, player, '10', { round: 'r' }));
  await send('platform', 'rounds/r/settle', money(`${player}-paid`, player, '200', { provider: 'demo', reason: 'Lost' }));
  await send('provider', 'bets', money(`${player}-spin`, player, '0', { round: 'r', kind: 'freespin' }));
  await send('provider', 'wins', money(`${player}-win`, player, '200', { round: 'r' }));
}

/** Returns the lines of the approver's confirmation, which must include the requester's. */
async function askAndCompare(action, values, { preview = /^$/, picture, decision = 'reject' } = {}) {
  const linesOf = async ({ dialog }) => [...await factsOf(dialog), ...await dialog.locator('tbody tr').allInnerTexts(),
    ...await dialog.locator('.result, .notice.warn').allInnerTexts()];
  const confirm = await anna.prepare(action, values);
  await confirm.waitFor();
  const asked = await linesOf(anna);
  if (picture) await anna.look(`${picture}-requester`);
  await anna.navigate(() => confirm.click());
  await anna.button('Close', anna.dialog).click();

  const [{ approval }] = (await home.ok('auditor', 'GET', '/v1/approvals')).approvals;
  await boss.open('approval', { id: approval });
  if (picture) await boss.look(`${picture}-page`);
  await (await boss.prepare('Approve', { Reason })).waitFor();
  const shown = await linesOf(boss);
  if (picture) await boss.look(`${picture}-approver`);
  await boss.page.keyboard.press('Escape');
  await send('boss', `approvals/${approval}/${decision}`, { reason: 'Seen' });
  assert.ok(asked.length > 3);
  assert.deepEqual(asked.filter((line) => !shown.includes(line) && !preview.test(line)), []);
  return shown.join('\n');
}

test('the approver of a release sees the settle, and what the player gains', async () => {
  await holdWin('ann');
  await anna.open('transaction', { id: 'ann-win', provider: 'demo' });
  assert.match(await askAndCompare('Release win', { 'This is': 'another', Reason }, { picture: 'another-win' }),
    /Paid by staff: 200.00 EUR.*\nThis is: Another win[^]*Available\s290.00\s\+200.00/);
  assert.match(await askAndCompare('Release win', { 'This is': 'missing', Reason }),
    /This is: The missing win[^]*Available\s290.00\s0.00/);
  assert.match(await askAndCompare('Void win', { Reason }), /Won in its round: 400.00 EUR/);
  await anna.open('round', { id: 'r', provider: 'demo', player: 'ann' });
  await anna.button('Mark win final').click();
  await anna.see('it is held until staff say', anna.dialog);
  await anna.page.keyboard.press('Escape');
  assert.match(await askAndCompare('Mark win final', { Reason }), /Never sent: 200.00 EUR/);
});

test('the approver of a withdrawal is warned of the bonus that it forfeits', async () => {
  await site.addPlayer('bo', 's2', '100');
  await send('platform', 'bonuses', money('bo-bonus', 'bo', '20', { wagering: 5, expires_s: 86400 }));
  await anna.open('player', { id: 'bo' });
  assert.match(await askAndCompare('Create withdrawal', { Amount: '30.00', Gateway: 'bank' }, { preview: /^Available after/ }),
    /Amount: 30.00 EUR[^]*Value for the allowance: 50.00 EUR[^]*forfeits a bonus with 20.00 EUR/);
});

const availableOf = async (player) => +(await home.ok('auditor', 'GET', `/v1/players/${player}/balances`)).balances[0].available;
const play = (type, id, player, amount, round = 'r') => send('provider', type, money(`${player}-${id}`, player, amount, { round }));
const payMissing = (player, amount) => send('platform', 'rounds/r/settle', money(`${player}-paid`, player, amount, { provider: 'demo', reason: 'Lost' }));
const grant = (player, amount, more) => send('platform', 'bonuses', money(`${player}-bonus`, player, amount, { wagering: 30, expires_s: 86400, ...more }));
const openWin = (player) => anna.open('transaction', { id: `${player}-win`, provider: 'demo' });
const APPROVE = { decision: 'approve' };

test('a missing win and the win that replaced it are both taken back, each with its approval', async () => {
  await site.addPlayer('eli', 's2', '100');
  await play('bets', 'bet', 'eli', '10');
  await payMissing('eli', '100');
  await play('wins', 'win', 'eli', '60');
  await openWin('eli');
  await anna.button('Void win').click();
  await anna.follow('eli-paid:settle', anna.dialog);
  assert.match(await askAndCompare('Void win', { Reason }, APPROVE), /Available\s190.00\s−40.00/);
  assert.equal(await availableOf('eli'), 150);
  await openWin('eli');
  assert.doesNotMatch(await askAndCompare('Void win', { Reason }, APPROVE), /keeps that payment/);
  assert.equal(await availableOf('eli'), 90);
});

test('what the allowance counts is not called the amount', async () => {
  await site.addPlayer('fay', 's2', '100');
  await send('gateway', 'deposits', money('fay-in', 'fay', '50', { gateway: 'bank' }));
  await grant('fay', '200', { deposit: { gateway: 'bank', id: 'fay-in' } });
  const id = await agent.ask('refunds', money('fay-back', 'fay', undefined, { gateway: 'bank', original: 'fay-in', reason: Reason }));
  await boss.open('approval', { id });
  const [{ result }, shown] = [await boss.verdict(boss.main), await factsOf(boss.card('Request'))];
  await send('boss', `approvals/${id}/approve`, { reason: 'Seen' });
  assert.equal(await availableOf('fay'), 100);
  assert.match(shown.join('\n'), /Amount: All that is left of the deposit of 50.00 EUR[^]*Value for the allowance: 250.00 EUR/);
  assert.equal(result, 'This takes 250.00 EUR from the player (50.00 less available, 200.00 less in bonus funds).');
  await boss.open('approval', { id });
  assert.equal((await boss.verdict(boss.main)).result, 'This took 250.00 EUR from the player (50.00 less cash, 200.00 less in bonus funds).');
});

test('a release promises no bonus part that the player does not get', async () => {
  await site.addPlayer('gus', 's2', '100');
  await play('bets', 'bet', 'gus', '10');
  await payMissing('gus', '200');
  await grant('gus', '50', { spend: 'bonus_first' });
  await play('bets', 'next', 'gus', '10');
  await play('wins', 'win', 'gus', '200');
  await send('platform', 'players/gus/bonuses/gus-bonus/forfeit', { reason: Reason });
  await openWin('gus');
  const asMissing = await askAndCompare('Release win', { 'This is': 'missing', Reason });
  assert.doesNotMatch(asMissing, /bonus part/i);
  assert.match(asMissing, /Available\s290.00\s0.00/);
  assert.match(await askAndCompare('Release win', { 'This is': 'another', Reason }, APPROVE), /Available\s290.00\s0.00[^]*the part is lost/);
  assert.equal(await availableOf('gus'), 290);
});

test('under review_settles, a release warns of a missing win in another round', async (t) => {
  const review = (on) => home.ok('operator', 'PATCH', '/v1/providers/demo', { review_settles: on });
  await site.addPlayer('hal', 's2', '100');
  await review(true);
  t.after(() => review(false));
  await play('bets', 'bet', 'hal', '10');
  await payMissing('hal', '200');
  await play('wins', 'win', 'hal', '200', 'other');
  await openWin('hal');
  assert.match(await askAndCompare('Release win', { Reason }), /pays it twice.*ask a supervisor.*bonus funds/);
});

test('both people learn that a void can leave a debt, and that a cancellation repays debt', async () => {
  await site.addPlayer('ida', 's2', '100');
  await play('bets', 'bet', 'ida', '100');
  await play('wins', 'win', 'ida', '200');
  await send('gateway', 'withdrawals', money('ida-out', 'ida', '150', { gateway: 'bank' }));
  await openWin('ida');
  assert.match(await askAndCompare('Void win', { Reason }), /takes 200.00 EUR from the player \(50.00 less available, 150.00 more debt\)/);
  await anna.open('round', { id: 'r', provider: 'demo', player: 'ida' });
  assert.match(await askAndCompare('Void round', { Reason }), /Value for the allowance: 300.00 EUR[^]* 50.00 more debt/);
  await anna.open('transaction', { id: 'ida-out', gateway: 'bank' });
  assert.match(await askAndCompare('Cancel withdrawal', { Reason }), /If there is debt: The amount repays it first/);
});

test('each held win says why it is held', async () => {
  await holdWin('cy');
  const limit = (amount) => home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount }] });
  await limit('500');
  await send('provider', 'wins', money('cy-earlier', 'cy', '600'));
  await limit('1000');
  await send('provider', 'wins', money('cy-large', 'cy', '1001'));
  await anna.open('attention', { queue: 'held-wins' });
  const row = (name) => anna.main.getByRole('row', { name });
  await anna.see('missing win of 200.00 EUR in its round', row('cy-win'));
  await anna.see('maximum of 1,000.00 EUR', row('cy-large'));
  await anna.see('was above the provider’s maximum', row('cy-earlier'));
  await anna.look('held-wins');
  await anna.lookNarrow('held-wins');
  await anna.follow('cy-large');
  await anna.see('maximum of 1,000.00 EUR');
});

/** How the fields are shown whose value is no text. */
const WORDS = {
  without_stake: 'Not taken again', version: 'Casino’s version', resolves: 'Listed as: Stake returned',
  missing_win: 'The missing win', if_seq: 'round has not changed', no_expiry: 'Until it is confirmed', resent: 'before a restore',
  not_paid: 'but it was not paid', check_debt: 'has no debt', wagering: '7 times', rounds: '9 at',
  spend: 'Spent first: Bonus funds', counts: 'any stakes', on_withdrawal: 'Keeps it', late_spins: 'Held for review',
  allow_debt: 'lacks: Becomes debt', include: 'Includes: Restricted player',
  operation: 'Action: ', select: 'Rows: ', file: 'Rows: 1', // a job keeps its rows, and not where they came from
};
/** A dry run never waits, a request that waits keeps no maximum, revision or view, and a key that has an allowance may not send `paid`. */
const NEVER_WAITS = ['dry_run', 'max_write_off', 'if_revision', 'since_seq', 'seen', 'paid'];

/** For each operation of the API, requests that together use all of its fields. */
async function waitingRequests(player) {
  await holdWin(player);
  const [gateway, provider, days] = ['bank', 'demo', 3 * 86400];
  const why = { reason: Reason, metadata: { ticket: 'T-9' } };
  const [paying, playing] = [{ player, gateway, ...why }, { player, provider, ...why }];
  const pay = (id, amount, more) => money(id, player, amount, { gateway, ...more });
  const seen = async (round) => ({ if_seq: (await home.ok('auditor', 'GET', `/v1/rounds/${round}?provider=demo&player=${player}`)).last_seq });

  await send('gateway', 'deposits', pay('in', '500'));
  for (const type of ['chargeback', 'refund']) await send('gateway', `${type}s`, pay(`old-${type}`, '5', { original: 'in' }));
  for (const id of ['to-confirm', 'to-cancel', 'to-return']) await send('gateway', 'withdrawals', pay(id, '40'));
  await send('gateway', 'withdrawals/to-return/confirm', {});
  await send('provider', 'bets', money('stake', player, '3', { round: 'stuck' }));
  await send('platform', 'bonuses', money('old-bonus', player, '20', { wagering: 5, expires_s: days, on_withdrawal: 'keep' }));
  for (const id of ['voided', 'returned']) await send('provider', 'bets', money(id, player, '2', { round: id }));
  await send('platform', 'transactions/voided/void', playing);
  const [late] = await Promise.all(['voided', 'returned'].map((bet) => send('provider', 'wins', money(`${bet}-win`, player, '6', { bet, round: bet }))));
  const doubt = await send('provider', 'rollbacks', money('doubt', player, undefined, { original: 'returned' }));
  await site.addPlayer('fresh', 's2', '1');
  await send('gateway', 'deposits', money('first-in', 'fresh', '10', { gateway }));
  await send('operator', 'game-weights', { id: 'slots', default: 100 });
  const adyen = await openAdyen(home);
  await adyen.deliver(payment('stray', 'nobody', 17_00), event('PAYOUT_EXPIRE', 'lost-payout', undefined, 18_00));
  const [kept] = await adyen.kept();
  const terms = { wagering: 7, expires_s: days, spend: 'bonus_first', counts: 'all', on_withdrawal: 'keep', late_spins: 'review',
    max_bet: '2.25', max_conversion: '81.25', weights: 'slots', campaign: 'spring', deposit: { gateway, id: 'first-in' } };
  const job = (id, operation, more) => ({ id, operation, reason: Reason, ...more });
  const file = (amount) => ({ csv: `player,currency,amount\n${player},EUR,${amount}\n` });
  await send('platform', 'bulk-jobs', job('halted', 'correction', { file: file('22.25') }));
  await send('platform', 'bulk-jobs/halted/stop', { reason: Reason });
  const select = { from: '2020-01-01T00:00:00Z', to: new Date().toISOString() };

  return [
    ['deposit', 'deposits', pay('new-in', '11.25', why)],
    ['createChargeback', 'chargebacks', pay('new-chargeback', '12.25', { original: 'in', ...why })],
    ['createRefund', 'refunds', pay('new-refund', '13.25', { original: 'in', ...why })],
    ['reverseChargeback', 'chargebacks/old-chargeback/reverse', paying, 'old-chargeback'],
    ['reverseRefund', 'refunds/old-refund/reverse', paying, 'old-refund'],
    ['createCorrection', 'corrections', money('fix', player, '14.25', { category: 'goodwill', ...why }), 'Credit: 14.25'],
    ['createCorrection', 'corrections', { id: 'take', player, currency: 'EUR', amount: '-1', allow_debt: true, reason: Reason }, 'Debit: 1.00 EUR'],
    ['createCorrection', 'corrections', money('from-row', player, '2.25', { resolves: doubt.seq, resolves_id: 'doubt', reason: Reason })],
    ['resolveException', `exceptions/${late.seq}/resolve`, { id: late.id, player, version: 'casino', ...why }],
    ['releaseWin', `wins/${player}-win/release`, { ...playing, missing_win: true, without_stake: true, ...await seen('r') }, `${player}-win`],
    ['voidTransaction', 'transactions/stake/void', { ...playing, ...await seen('stuck') }, 'Transaction: stake'],
    ['voidRound', 'rounds/stuck/void', { id: 'end', ...playing, ...await seen('stuck') }, 'Round: stuck'],
    ['settleRound', 'rounds/stuck/settle', money('owed', player, '15.25', { bet: 'stake', total_win: '15.25', ...playing, ...await seen('stuck') })],
    ['finalizeSettle', 'rounds/r/settle/final', { ...playing, ...await seen('r') }],
    ['reserveWithdrawal', 'withdrawals', pay('for-days', '16.25', { expires_s: days, ...why })],
    ['reserveWithdrawal', 'withdrawals', pay('for-ever', '16.75', { no_expiry: true, resent: true })],
    ['confirmWithdrawal', 'withdrawals/to-confirm/confirm', { ...paying, amount: '30.25', check_debt: true }, 'Released: 9.75'],
    ['cancelWithdrawal', 'withdrawals/to-cancel/cancel', { ...paying, not_paid: true }, 'to-cancel'],
    ['returnWithdrawal', 'withdrawals/to-return/return', { ...paying, id: 'bounce', amount: '19.25' }, 'to-return'],
    ['grantBonus', 'bonuses', money('new-bonus', 'fresh', '21.25',
      { ...terms, wagering_left: '1.75', free_spins: { provider, game: 'lantern', reference: 'spins-4' }, ...why })],
    ['grantFreeRounds', 'free-rounds', { id: 'gift', provider: 'acme', game: 'slot-a', player: 'fresh', currency: 'EUR',
      rounds: 9, bet: '0.20', expires_s: 2 * 86400, bonus: { ...terms, amount: '4.25' }, reason: Reason }],
    ['forfeitBonus', `players/${player}/bonuses/old-bonus/forfeit`, why, 'old-bonus'],
    ['createGrant', 'grants', { id: 'spins-5', provider: 'acme', player, currency: 'EUR', game: 'slot-b' }],
    ['assignUnallocated', 'unallocated/stray/assign', { gateway: adyen.gateway, player, reason: Reason }, 'Amount: 17.00 EUR'],
    ['refundUnallocated', 'unallocated/stray/refund', { gateway: adyen.gateway, reason: Reason }, 'Payment: stray'],
    ['dismissKeptEvent', `kept-events/${kept.id}/dismiss`, { reason: Reason }, 'lost-payout'],
    ['startBulkJob', 'bulk-jobs', job('all-wins', 'void', { provider, select }), 'Void wins'],
    ['startBulkJob', 'bulk-jobs', job('debits', 'correction', { file: file('-23.25'), category: 'typo', allow_debt: true, include: ['restricted'] }), 'Post corrections'],
    ['startBulkJob', 'bulk-jobs', job('gifts', 'bonus', { file: file('24.25'), terms: { wagering: 7, expires_s: days, campaign: 'spring' } }), 'Grant bonuses'],
    ['startBulkJob', 'bulk-jobs', job('plays', 'resolve',
      { provider, version: 'casino', file: { csv: `player,currency,amount,id,seq\n${player},EUR,4,${late.id},${late.seq}\n` } }), 'Decide voided plays'],
    ['resumeBulkJob', 'bulk-jobs/halted/resume', { reason: 'Checked again' }, 'Name: halted'],
  ];
}

const textsOf = (body) => Object.entries(body).flatMap(([name, value]) =>
  WORDS[name] ?? (typeof value === 'object' ? textsOf(value) : name === 'expires_s' ? `${value / 86400} days` : `${value}`.replace(/^-/, '')));

test('every field of every request that can wait is shown to its approver', async () => {
  const requests = await waitingRequests('dee');
  const { paths, components: { schemas } } = await readSpecification(home);
  const fieldsOf = ({ $ref, properties = {}, allOf = [] }) =>
    ($ref ? fieldsOf(schemas[$ref.split('/').pop()]) : [...Object.keys(properties), ...allOf.flatMap(fieldsOf)]);
  const untested = Object.values(paths).flatMap(Object.values).filter(({ responses }) => responses?.[202])
    .flatMap(({ operationId, requestBody }) => fieldsOf(requestBody.content['application/json'].schema)
      .filter((field) => !NEVER_WAITS.includes(field) && !requests.some(([name, , body]) => name === operationId && field in body))
      .map((field) => `${operationId} ${field}`));
  assert.deepEqual(untested, []);

  const hidden = [];
  for (const [, path, body, more = []] of requests) {
    await boss.open('approval', { id: await agent.ask(path, body) });
    const shown = (await factsOf(boss.card('Request'))).join('\n');
    hidden.push(...[textsOf(body), more].flat().filter((text) => !shown.includes(text)).map((text) => `${path}: ${text}`));
    assert.doesNotMatch(await boss.main.innerText(), /could not be read|undefined/, path);
  }
  assert.deepEqual(hidden, []);
});
