// One table of cases, through the API, florinctl and the console. Each must give the same notices and
// the same balances. A back end with a service key is never stopped.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { correction, hire, nextMillisecond, payment, unique } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { SEND, WORK } from '../staff/work.js';
import { moneyOf } from '../support/money.js';
import { Stripe, payment as cardPayment, refund as cardRefund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { launchBrowser, openTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const cluster = site.home;
cluster.stopsAtNotices = true;
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { send, play, update, funds, hold } = moneyOf(cluster);
const cards = await new Stripe(cluster, 'cards').create();
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { allow_adjust: true, max_win: [{ currency: 'EUR', amount: '1000' }] });
await cluster.ok('operator', 'PATCH', '/v1/gateways/bank', { shared_ids: true }); // for the service key
const scopes = ['read', 'players', 'disputes', 'payments', 'corrections', 'approve'];
cluster.keys.anna = await addStaff(cluster, 'anna', { scopes });
cluster.keys.robot = await addStaff(cluster, 'robot', { scopes, service: true });
cluster.keys.ben = await addStaff(cluster, 'ben', { scopes });
const junior = await hire(cluster, '0', { principal: 'junior' });
const tab = await openTab(browser, cluster.nodes[0], 'anna');

const freeze = (player, frozen = true) => update(player, { frozen, reason: 'Fraud' });
const bet = (player, more) => play('bets', player, '10', { id: `${player}-bet`, ...more });
const win = (player, amount, more) => play('wins', player, amount, { bet: `${player}-bet`, ...more });
const ask = (player, amount = '500') => junior.ask('corrections', correction(player, amount));

/** A payment of 500 that names the player, but could not be credited. */
async function setAside(player) {
  await freeze(player);
  await cards.deliver(cardPayment(`pi_${player}`, player, 500_00));
  await freeze(player, false);
  return `pi_${player}`;
}

/** That payment, after a request to assign it to a player of the other shard was taken back. */
async function moveAway(player) {
  const [id, other] = [await setAside(player), await send('platform', 'players', { id: unique('p'), shard: 'home' })];
  await junior.reject(await junior.ask(`unallocated/${id}/assign`, { gateway: 'cards', player: other.id }));
  return id;
}

const SENT_BACK = ['unallocated', 'Of an unallocated payment at cards that names this player, 500.00 EUR has gone back to the payer.'];

/** The approval of a correction of 500, after `meanwhile`. */
const approving = (meanwhile) => async (player) => {
  const id = await ask(player);
  await nextMillisecond();
  await meanwhile(player);
  return WORK.approve(id);
};

/** The work, after `before`. */
const given = (before, work) => async (player) => work(player, await before(player));

/**
 * The player starts with 100. `notices` has a code and a text for each. `stopped` is the available cash while the
 * notices stand, and `after` that once the person has gone on. `refused` is the code that no `seen` passes.
 */
const CASES = {
  'a plain correction': { work: (player) => WORK.correction(player, '80'), after: 180 },
  'a missing win that was paid under another round': {
    work: given((player) => bet(player).then(() => win(player, '30', { round: 'other' })), (player) => WORK.settle(player, 'r', '30')),
    refused: ['already_settled', /already paid 30\.00 EUR for this round/], after: 120,
  },
  'a missing win that was paid': {
    work: given((player) => bet(player).then(() => win(player, '15')), (player) => WORK.settle(player, 'r', '15')),
    refused: ['already_settled', /already paid 15\.00 EUR for this round/], after: 105,
  },
  'the rest of a higher total': {
    work: given((player) => bet(player).then(() => win(player, '15')), (player) => WORK.settle(player, 'r', '5', '20')),
    after: 110,
  },
  'a total that is twice the paid win': {
    work: given((player) => bet(player).then(() => win(player, '15')), (player) => WORK.settle(player, 'r', '15', '30')),
    notices: [['same_amount', 'demo has already booked a win of 15.00 EUR.']], stopped: 105, after: 120,
  },
  'the approval of a correction, beside an unallocated payment': {
    work: approving(setAside),
    notices: [['unallocated', 'An unallocated payment of 500.00 EUR at cards names this player.']], stopped: 100, after: 600,
  },
  'the approval of a correction, after the gateway has refunded the unallocated payment': {
    work: approving(async (player) => cards.deliver(cardRefund(`re_${player}`, await setAside(player), 500_00))),
    notices: [SENT_BACK], stopped: 100, after: 600,
  },
  'a correction, after a colleague has refunded the unallocated payment': {
    work: given(async (player) => send('ben', `unallocated/${await setAside(player)}/refund`, { gateway: 'cards' }),
      (player) => WORK.correction(player, '500')),
    notices: [SENT_BACK], stopped: 100, after: 600,
  },
  'a correction, after the payment was assigned to a player of the other shard': {
    async work(player) {
      const other = await send('platform', 'players', { id: unique('p'), shard: 'home' });
      await send('ben', `unallocated/${await setAside(player)}/assign`, { gateway: 'cards', player: other.id });
      return WORK.correction(player, '80');
    },
    after: 180,
  },
  'a correction, after the payment has moved to the other shard': {
    work: given(moveAway, (player) => WORK.correction(player, '500')),
    notices: [['unallocated', 'An unallocated payment of 500.00 EUR at cards names this player.']], stopped: 100, after: 600,
  },
  'the approval of a correction, after the payment was refunded on the other shard': {
    work: approving(async (player) => cards.deliver(cardRefund(`re_${player}`, await moveAway(player), 500_00))),
    notices: [SENT_BACK], stopped: 100, after: 600,
  },
  'a correction, after the payment has moved there and back, and was refunded': {
    async work(player) {
      const id = await moveAway(player);
      await junior.reject(await junior.ask(`unallocated/${id}/assign`, { gateway: 'cards', player }));
      await cards.deliver(cardRefund(`re_${player}`, id, 500_00));
      return WORK.correction(player, '500');
    },
    notices: [SENT_BACK], stopped: 100, after: 600,
  },
  'a correction, after a program has cancelled a withdrawal of that amount': {
    work: given(async (player) => send('gateway', `withdrawals/${await hold(player, '40')}/cancel`, {}), (player) => WORK.correction(player, '40')),
    notices: [['same_amount', 'bank has already booked the cancellation of a withdrawal of 40.00 EUR.']], stopped: 100, after: 140,
  },
  'a missing win, after the void of an adjustment': {
    async work(player) {
      await bet(player);
      await send('provider', 'transactions', { id: unique('t'), player, currency: 'EUR', round: 'r', items: [{ type: 'adjust', id: `${player}-adjust`, amount: '8' }] });
      await send('ben', `transactions/${player}-adjust/void`, { provider: 'demo', player, reason: 'Wrong' });
      return WORK.settle(player, 'r', '8');
    },
    notices: [['by_hand', 'ben has already booked a void of 8.00 EUR.']], stopped: 90, after: 98,
  },
  'an assignment, while a correction waits': {
    work: given((player) => ask(player).then(() => setAside(player)), WORK.assign),
    notices: [['waiting', 'A request by junior waits for approval: a credit correction of 500.00 EUR.']], stopped: 100, after: 600,
  },
  'an assignment from the other shard, after a correction of 490': {
    async work(player) {
      await send('ben', 'corrections', correction(player, '490'));
      await cards.deliver(cardPayment(`pi_${player}`, '', 500_00));
      return WORK.assign(player, `pi_${player}`);
    },
    notices: [['by_hand', 'ben has already booked a credit correction of 490.00 EUR.']], stopped: 590, after: 1090,
  },
  'the approval of a correction, after a freeze': {
    work: approving(freeze), notices: [['restricted', 'The player is frozen. office has frozen the account.']], stopped: 100, after: 600,
  },
  'the approval of a release, after a freeze': {
    async work(player) {
      const { id } = await play('wins', player, '2000');
      const approval = await junior.ask(`wins/${id}/release`, { provider: 'demo' });
      await freeze(player);
      return WORK.approve(approval);
    },
    notices: [['restricted', 'The player is frozen. office has frozen the account.']], stopped: 100, after: 2100,
  },
  'the approval of a correction, after the win of an older bet': {
    work: (player) => bet(player).then(() => approving(() => win(player, '505'))(player)),
    notices: [['since', 'Since this request, demo has booked a win of 505.00 EUR.']], stopped: 595, after: 1095,
  },
  'the approval of a correction, after new play': {
    work: approving((player) => bet(player).then(() => win(player, '20'))), after: 610,
  },
  'a correction that equals a deposit': {
    work: (player) => WORK.correction(player, '100'),
    notices: [['same_amount', 'bank has already booked a deposit of 100.00 EUR.']], stopped: 100, after: 200,
  },
  'a correction that equals a win': {
    work: given((player) => bet(player).then(() => win(player, '30')), (player) => WORK.correction(player, '30')),
    notices: [['equal_win', 'demo has already booked a win of 30.00 EUR.']], after: 150,
  },
  'a debit of a frozen player': { work: given(freeze, (player) => WORK.correction(player, '-30')), after: 70 },
  'the void of a bet that has lost': {
    work: given((player) => bet(player).then(() => win(player, '0')), (player) => WORK.voidBet(player, `${player}-bet`)),
    notices: [['has_result', 'This bet has a result: a win of 0.00 EUR, which the void leaves.']], stopped: 90, after: 100,
  },
  'the payout of a blocked player': {
    work: given((player) => update(player, { status: 'blocked' }).then(() => hold(player, '40')), WORK.confirm),
    notices: [['restricted', 'The player is blocked.']], stopped: 60, after: 60,
  },
  'a payout, after a credit that may have returned the withdrawal': {
    work: given(async (player) => [await hold(player, '60'), await send('ben', 'corrections', correction(player, '59'))][0], WORK.confirm),
    notices: [['by_hand', 'ben has already booked a credit correction of 59.00 EUR.']], stopped: 99, after: 99,
  },
  'a payout, whose withdrawal follows a goodwill credit': {
    work: given((player) => send('ben', 'corrections', correction(player, '60')).then(() => hold(player, '60')), WORK.confirm),
    after: 100,
  },
  'a credit that equals a colleague’s payout': {
    work: given(async (player) => send('ben', `withdrawals/${await hold(player, '60')}/confirm`, {}), (player) => WORK.correction(player, '60')),
    notices: [['by_hand', 'ben has already booked a payout of 60.00 EUR.']], stopped: 40, after: 100,
  },
  'a missing win that equals a correction from before its late bet': {
    work: given((player) => send('ben', 'corrections', correction(player, '30')).then(() => bet(player)), (player) => WORK.settle(player, 'r', '30')),
    notices: [['same_amount', 'ben has already booked a credit correction of 30.00 EUR.']], stopped: 120, after: 150,
  },
  'the cancellation of a debtor’s withdrawal': {
    async work(player) {
      const id = await hold(player, '100');
      await send('gateway', 'chargebacks', { ...payment(player, '100'), original: `${player}-deposit` });
      return WORK.cancel(player, id);
    },
    result: 'This repays 100.00 EUR of the player’s debt with held money.', after: 0,
  },
};

const available = async (player) => (await funds(player)).available;
const stopping = ({ notices = [] }) => notices.filter(([code]) => code !== 'equal_win');

const byRequests = (name) => async (player, work, expected) => {
  const shown = ({ notices = [] }) => notices.map(({ code, text }) => [code, text]);
  const attempt = (more) => SEND[name](cluster, 'anna', work, more);
  const preview = await attempt({ dry_run: true });
  const first = await attempt();
  if (expected.refused) return assert.deepEqual([preview.body.code, first.body.code], Array(2).fill(expected.refused[0]));
  assert.deepEqual(shown(preview.body), expected.notices ?? []);
  if (stopping(expected).length === 0) return assert.equal(first.outcome, 'booked');
  assert.deepEqual([first.outcome, shown(first.body), await available(player)], ['stopped', expected.notices, expected.stopped]);
  assert.equal(first.body.seen, preview.body.seen);
  assert.equal((await attempt({ seen: first.body.seen })).outcome, 'booked');
  return assert.equal((await attempt()).outcome, 'booked', 'a retry was stopped');
};

const INTERFACES = {
  'the API': byRequests('api'),
  florinctl: byRequests('florinctl'),
  async 'the console'(player, { screen: { page, button, form } }, expected) {
    await tab.open(...page);
    const confirm = await tab.prepare(button, form);
    if (expected.refused) return tab.see(expected.refused[1], tab.dialog);
    assert.equal((await confirm.textContent()).endsWith(' anyway'), stopping(expected).length > 0);
    const texts = await tab.dialog.getByRole('region', { name: 'Notices' }).locator('.notice > div')
      .evaluateAll((all) => all.map((each) => each.firstChild.textContent));
    assert.deepEqual(texts, (expected.notices ?? []).map(([, text]) => text));
    if (expected.result) assert.equal((await tab.verdict()).result, expected.result);
    if (expected.stopped) assert.equal(await available(player), expected.stopped);
    await tab.navigate(() => confirm.click());
    return tab.assertNoErrors();
  },
  async 'a service key'(_, work, { refused }) {
    const { body } = await SEND.api(cluster, 'robot', work);
    assert.equal(body.code, refused?.[0]);
  },
};

for (const [name, expected] of Object.entries(CASES)) {
  for (const [through, run] of Object.entries(INTERFACES)) {
    test(`${name}, through ${through}`, async () => {
      const player = unique('p');
      await send('platform', 'players', { id: player, shard: 's2' });
      await send('gateway', 'deposits', payment(player, '100', `${player}-deposit`));
      await run(player, await expected.work(player), expected);
      assert.equal(await available(player), expected.after);
    });
  }
}

test('a key without the scope read gets the same notices on every shard', async () => {
  const blind = await hire(cluster, '1000', { scopes: ['corrections'] });
  const player = unique('p');
  await send('platform', 'players', { id: player, shard: 's2' });
  await moveAway(player);
  for (const node of site.nodes) {
    const { body, text } = await node.request(blind.credential, 'POST', '/v1/corrections', correction(player, '500'));
    assert.deepEqual(body.notices?.map(({ code }) => code), ['unallocated'], text);
  }
});

test('while the other shard is down, a correction is unchecked, and can go on', async () => {
  const player = unique('p');
  await send('platform', 'players', { id: player, shard: 'home' });
  await site.shards.s2.nodes[0].kill();
  const work = WORK.correction(player, '80');
  const { body } = await SEND.api(cluster, 'anna', work);
  assert.deepEqual(body.notices.map(({ code }) => code), ['unchecked']);
  assert.equal((await SEND.api(cluster, 'anna', work, { seen: body.seen })).outcome, 'booked');
});
