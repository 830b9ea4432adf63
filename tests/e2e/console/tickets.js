// The work that two-people.test.js hands to its staff: the console's actions on a player.
import { correction, hire, payment, unique } from '../staff/desk.js';
import { WORK } from '../staff/work.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { payment as cardPayment } from '../support/providers/stripe.js';
import { Refusal } from '../support/stand-ins/stand-in.js';
import { otherRouteOf } from './meanwhile.js';

/**
 * @typedef {object} Ticket
 * @property {string} button
 * @property {object | ((player: string) => object)} [form] The values, by label.
 * @property {string} [ruleSet] The player is created with it.
 * @property {(player: string) => Promise<unknown>} [setUp] The player starts with 1,000 EUR.
 * @property {(player: string) => [string, object]} [page] By default, the player's.
 * @property {(player: string) => import('../staff/work.js').Work} [work] The same through the API or florinctl.
 * @property {boolean} [isQueued] The page is a queue, and the button is in the player's row.
 * @property {boolean} [lacksRound] Its bet has no round, and has the player's id as its own.
 * @property {(player: string) => Promise<number>} [paid] How often the ticket's money has moved.
 * @property {string} [worth] A correction of this amount settles the ticket too. So does a deposit, if it is positive.
 * @property {boolean} [paysWin] It is the missing win of the bet with the player's id, in the round r.
 * @property {boolean} [paysDeposit] It may be about a deposit that has not reached the player.
 * @property {RegExp} [shown] The ticket's entry or waiting request, on the page.
 * @property {boolean} [paysOut] After a success, the clerk sends money at the gateway.
 * @property {string} [topic] The kind of restriction that the ticket changes.
 * @property {boolean} [tightens]
 * @property {boolean} [isDaily] Staff do this so often that it meets every event in every round.
 * @property {boolean} [needsFullKey] One with neither scopes nor allowance.
 */

export const ALLOWANCE = '50000';

/** Has no allowance, and makes the requests that the clerks decide. */
export const JUNIOR = 'junior';

const Reason = 'Ticket 4711';
const tomorrow = () => new Date(Date.now() + DAY_MS).toISOString().slice(0, 10);

/** @returns {Record<string, Ticket>} */
function moneyTickets(cluster, cards, studio, junior) {
  const { post, send, read, play, settle, terms } = moneyOf(cluster);
  const entries = (type) => async (player) =>
    (await read(`players/${player}/transactions?type=${type}`)).transactions
      .filter(({ id, outcome }) => outcome === 'applied' && id !== otherRouteOf(player)).length;
  const voids = async (player) =>
    (await read(`players/${player}/transactions?type=rollback`)).transactions.filter(({ original }) => original === player).length;
  const atBank = (player) => ['transaction', { id: player, gateway: 'bank' }];
  const atProvider = (player) => ['transaction', { id: player, provider: 'demo' }];
  const hold = (player, amount = '500') => send('gateway', 'withdrawals', payment(player, amount, player));
  const deposit = (player, id = player, amount = '100') => send('gateway', 'deposits', payment(player, amount, id));
  const bet = (player) => play('bets', player, '10', { id: player });
  const referenced = (player) => ({ Amount: '30', Reference: `${player}-back`, Reason });
  const freeRounds = (player) =>
    ({ id: player, player, provider: 'acme', game: 'slot-a', currency: 'EUR', rounds: 5, bet: '0.20', expires_s: 86_400 });
  const takenBack = (path) => (player) => deposit(player, unique('d'))
    .then(({ id }) => send('gateway', path, { ...payment(player, '30', player), original: id }));

  async function unconfirmedRounds(player) {
    studio.beforeIssue = () => Promise.reject(new Refusal(500, {}));
    await post('platform', 'free-rounds', freeRounds(player));
    studio.beforeIssue = null;
  }

  const [requests, rows] = [new Map(), new Map()];
  const ofRequest = {
    form: { Reason },
    setUp: async (player) => requests.set(player, await junior.ask('corrections', correction(player, '80'))),
    page: (player) => ['approval', { id: requests.get(player) }],
  };
  const credit = { button: 'Post correction', paid: entries('correction') };
  const payout = { button: 'Confirm withdrawal', form: { Reason }, page: atBank, paid: entries('withdrawal_confirm'), paysOut: true };
  const reversal = { form: { Reason }, page: atBank, worth: '30', paid: entries('reversal') };
  const ofRound = { form: { Reason }, setUp: bet, page: (player) => ['round', { id: 'r', provider: 'demo', player }] };
  const ofWin = { form: { Reason }, setUp: (player) => play('wins', player, '2000', { id: player }), page: atProvider };
  const inQueue = (queue) => ({ page: () => ['attention', { queue }], isQueued: true });
  const ofStray = {
    setUp: (player) => cards.deliver(cardPayment(`pi_${player}`, 'nobody', 100_00)),
    page: (player) => ['unallocated', { id: `pi_${player}`, gateway: 'cards' }],
  };
  return {
    correction: { ...credit, form: { Amount: '80', Reason }, shown: /Correction.*80\.00/, worth: '80', isDaily: true, paysDeposit: true,
      work: (player) => WORK.correction(player, '80') },
    'large correction': { ...credit, form: { Amount: '80000', Reason }, shown: /Correction.*80,000\.00/ },
    bonus: { button: 'Grant bonus', form: { Amount: '25', Wagering: '5', Reason }, shown: /25\.00/, worth: '25', paid: entries('bonus_grant') },
    forfeit: { button: 'Forfeit', form: { Reason }, setUp: (player) => send('platform', 'bonuses', terms(player, '25')), paid: entries('bonus_end') },
    'free rounds': {
      button: 'Grant free rounds',
      form: { Provider: 'acme', Game: 'slot-a', 'Stake per round': '0.20', Reason },
      shown: /slot-a/,
      paid: async (player) => (await read(`players/${player}/free-rounds`)).free_rounds.length,
    },
    'retry of free rounds': { button: 'Retry', setUp: unconfirmedRounds, paid: (player) => studio.setsOf(player).length },
    'end of free rounds': { button: 'Cancel', form: {}, setUp: (player) => send('platform', 'free-rounds', freeRounds(player)) },
    withdrawal: { button: 'Create withdrawal', form: { Amount: '70', Gateway: 'bank' }, shown: /70\.00/, paid: entries('withdrawal') },
    payout: { ...payout, setUp: hold, isDaily: true, work: (player) => WORK.confirm(player, player) },
    'queued payout': { ...payout, ...inQueue('withdrawals'), button: 'Confirm', setUp: hold },
    'large payout': { ...payout, setUp: (player) => deposit(player, unique('d'), '80000').then(() => hold(player, '80000')) },
    'late payout': {
      ...payout,
      button: 'Book as paid',
      setUp: (player) => send('platform', 'withdrawals', payment(player, '500', player))
        .then(() => send('platform', `withdrawals/${player}/cancel`, { player })),
      paysOut: false,
      needsFullKey: true,
    },
    cancellation: { button: 'Cancel withdrawal', form: { Reason }, setUp: hold, page: atBank, paid: entries('withdrawal_cancel') },
    return: {
      button: 'Book return',
      form: referenced,
      setUp: (player) => hold(player).then(() => send('gateway', `withdrawals/${player}/confirm`, {})),
      page: atBank,
      worth: '30',
      paid: entries('withdrawal_return'),
    },
    refund: { button: 'Book refund', form: referenced, setUp: deposit, page: atBank, worth: '-30', paid: entries('refund'), paysOut: true, isDaily: true },
    chargeback: { button: 'Book chargeback', form: referenced, setUp: deposit, page: atBank, worth: '-30', paid: entries('chargeback') },
    'won dispute': { ...reversal, button: 'Reverse chargeback', setUp: takenBack('chargebacks') },
    'failed refund': { ...reversal, button: 'Reverse refund', setUp: takenBack('refunds') },
    assignment: { ...ofStray, button: 'Assign', form: (Player) => ({ Player, Reason }), worth: '100', paid: entries('deposit&gateway=cards') },
    'stray refund': { ...ofStray, button: 'Refund', form: { Reason }, paysOut: true },
    'failed stray refund': {
      ...ofStray,
      button: 'Reverse refund',
      form: { Reason },
      setUp: (player) => ofStray.setUp(player).then(() => send('platform', `unallocated/pi_${player}/refund`, { gateway: 'cards' })),
    },
    approval: { ...ofRequest, button: 'Approve', worth: '80', paid: entries('correction'), paysDeposit: true,
      work: (player) => WORK.approve(requests.get(player)) },
    rejection: { ...ofRequest, button: 'Reject' },
    release: { ...ofWin, button: 'Release win', worth: '2000', paid: entries('win_release') },
    'queued release': { ...ofWin, ...inQueue('held-wins'), button: 'Release', worth: '2000', paid: entries('win_release'), isDaily: true,
      work: (player) => WORK.release(player, player) },
    version: {
      button: 'Take provider’s version',
      form: { Reason },
      async setUp(player) {
        await play('bets', player, '10', { id: `${player}-voided`, round: 'v' });
        await send('platform', `transactions/${player}-voided/void`, { provider: 'demo', player, reason: 'Stuck' });
        rows.set(player, await play('wins', player, '40', { bet: `${player}-voided`, round: 'v' }));
      },
      page: (player) => ['play', { id: rows.get(player).id, seq: rows.get(player).seq, provider: 'demo', player }],
      paid: entries('win_release'),
    },
    'correction of a row': {
      ...credit,
      button: 'Correct',
      form: { Amount: '80', Direction: 'credit', Reason },
      async setUp(player) {
        await bet(player);
        await play('wins', player, '80', { bet: player });
        await send('provider', 'rollbacks', { id: unique('t'), player, currency: 'EUR', original: player });
      },
      page: (player) => ['exceptions', { player }],
    },
    void: { ...ofWin, button: 'Void win', paid: voids },
    'stuck bet': { ...ofRound, button: 'Void bet', page: atProvider, worth: '10', paid: voids, isDaily: true },
    'stuck bet without a round': {
      button: 'Void bet',
      form: { Reason },
      setUp: (player) => play('bets', player, '10', { id: player, round: undefined }),
      page: atProvider,
      lacksRound: true,
      worth: '10',
      paid: voids,
      isDaily: true,
    },
    'missing win': { ...ofRound, button: 'Pay missing win', form: { 'Total win': '40', Reason }, worth: '40', paid: entries('settle'),
      paysWin: true, work: (player) => WORK.settle(player, 'r', '40', '40') },
    'final win': { ...ofRound, button: 'Mark win final', setUp: (player) => bet(player).then(() => settle(player, 'r', '40')) },
    'failed round': { ...ofRound, button: 'Void round', worth: '10', paid: voids },
    'lost round': { ...ofRound, button: 'Close round' },
  };
}

/** @returns {Record<string, Ticket>} */
function accountTickets(cluster) {
  const { send, read } = moneyOf(cluster);
  const having = (...updates) => async (player) => {
    for (const body of updates) await cluster.ok('platform', 'PATCH', `/v1/players/${player}`, { ...body, reason: 'Earlier' });
  };
  const emptied = (setUp) => (player) => send('platform', 'corrections', correction(player, '-1000')).then(() => setUp(player));
  const limit = (amount) => ({ limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount }] });
  const addTwin = async (player) => send('platform', 'players', { id: `${player}-twin`, shard: (await read(`players/${player}`)).shard });
  const status = (Status, end) => ({ button: 'Change status', form: { Status, ...end, Reason }, topic: 'status' });
  const form = { Reason };
  return {
    'short block': status('blocked', { 'Last day': tomorrow() }),
    'permanent block': { ...status('blocked', { 'No end date': true }), tightens: true },
    exclusion: { ...status('self_excluded', { 'Last day': tomorrow() }), tightens: true },
    break: { button: 'Take a break', form, topic: 'status', tightens: true },
    unblocking: { ...status('active'), setUp: having({ status: 'blocked', until: `${tomorrow()}T12:00:00Z` }) },
    reopening: { ...status('active'), setUp: emptied(having({ status: 'blocked' }, { status: 'closed' })) },
    closing: { button: 'Close account', form, topic: 'status' },
    erasure: { button: 'Erase', form, topic: 'status', setUp: emptied(having({ status: 'closed', keep_records: true })) },
    freeze: { button: 'Freeze', form, topic: 'freeze', tightens: true },
    thaw: { button: 'Unfreeze', form, topic: 'freeze', setUp: having({ frozen: true }) },
    lock: { button: 'Lock withdrawals', form, topic: 'lock', tightens: true },
    takeover: { button: 'Take over lock', form, topic: 'lock', tightens: true, setUp: having({ withdrawals_locked: true }) },
    unlocking: { button: 'Unlock withdrawals', form, topic: 'lock', setUp: having({ withdrawals_locked: true }) },
    'low limit': { button: 'Set limit', form: { Amount: '10', Reason }, topic: 'limit', tightens: true },
    'high limit': { button: 'Set limit', form: { Amount: '300', Reason }, topic: 'limit' },
    'end of a limit': { button: 'Remove', form, topic: 'limit', setUp: having(limit('100')) },
    'confirmed limit': { button: 'Confirm', form, topic: 'limit', ruleSet: 'asks-twice', setUp: having(limit('100'), limit('200')) },
    'rule set': { button: 'Change rule set', form: { 'Rule set': 'asks-twice', Reason }, topic: 'limit' },
    link: { button: 'Link account', form: (player) => ({ 'Other account': `${player}-twin`, Reason }), topic: 'status', setUp: addTwin },
    unlinking: {
      button: 'Unlink account',
      form,
      topic: 'status',
      setUp: (player) => addTwin(player).then(() => having({ same_person_as: `${player}-twin` })(player)),
    },
    note: { button: 'Add note', form: { Note: 'Called' } },
    check: { button: 'Mark as checked', form: { Note: 'Payslip' } },
    'erased note': { button: 'Erase', setUp: (player) => send('platform', `players/${player}/notes`, { id: 'n', text: 'Called' }) },
    'end of a session': { button: 'End', setUp: (player) => send('platform', 'sessions', { player, provider: 'demo', game: 'dice', currency: 'EUR' }) },
  };
}

/**
 * Needs `studio`, the stand-in of the provider `acme` with free rounds, and `cards`, a Stripe gateway of that name.
 * @returns {Promise<(Ticket & {name: string})[]>}
 */
export async function openTickets(cluster, cards, studio) {
  const junior = await hire(cluster, '0', { principal: JUNIOR });
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'asks-twice', cooling_off_s: 0, confirm_increase: true });
  const all = { ...moneyTickets(cluster, cards, studio, junior), ...accountTickets(cluster) };
  return Object.entries(all).map(([name, ticket]) => ({ name, ...ticket }));
}
