// Withdrawals, chargebacks, refunds, unallocated payments and kept events.
/** @import {Entry, KeptEvent, Player, Unallocated} from '../lib/types.js' */
import { atScaleOf, editableAmount, formatMoney, negate, parseAmount, sum, toUnits } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { currencyCodes, principalIds } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { findPlayer, playerText } from '../lib/find-player.js';
import { readRowWarnings } from '../lib/notices.js';
import { describe, readSubject } from '../lib/operation.js';
import { newId } from '../lib/outbox.js';
import { CHECK_FIRST } from '../lib/repeats.js';
import { label } from '../lib/text.js';
import { Obstacle, actionWarnings, resolvedWarning } from '../lib/warnings.js';
import { perform } from '../ui/dialog.js';
import { noticeList, warningNotice } from '../ui/effects.js';
import {
  amountField, checkbox, currencyField, field, input, reasonField, select,
} from '../ui/form.js';
import { scopeOf } from '../ui/links.js';
import { withReason } from './money.js';

/**
 * @param {string} typed
 * @param {string} most
 * @param {string} currency
 * @param {string} what Completes "Only 5.00 EUR is ...".
 */
function amountUpTo(typed, most, currency, what) {
  const amount = parseAmount(typed);
  if (toUnits(amount) === 0n) throw new Error('The amount must be more than zero.');
  if (toUnits(amount) > toUnits(most)) {
    throw new Error(`Only ${formatMoney(most, currency)} is ${what}.`);
  }
  return amount;
}

/**
 * @param {Player} player
 * @param {string[]} usedCurrencies
 */
export async function createWithdrawal(player, usedCurrencies) {
  const [currencies, gateways] = await Promise.all([currencyCodes(), principalIds('gateway')]);
  const onlyGateway = gateways.length === 1 ? gateways[0] : undefined;
  return perform({
    title: 'Create withdrawal',
    effect: 'Holds the amount. Confirm the withdrawal here, and only then pay it out at the gateway.',
    success: 'Withdrawal created. The amount is on hold.',
    movesMoney: true,
    player,
    fields: [
      div('fields',
        amountField(),
        currencyField(currencies, usedCurrencies),
        field('Gateway',
          select('gateway', [['', 'Choose…'], ...gateways], onlyGateway, { required: true }))),
      checkbox('Release the hold after 7 days', 'expires'),
    ],
    async prepare({ amount: typed, currency, gateway, expires }) {
      /** @type {{balances: {currency: string, available: string}[]}} */
      const { balances } = await get(path`/players/${player.id}/balances`);
      const available = balances.find((each) => each.currency === currency)?.available ?? '0';
      const amount = amountUpTo(typed, available, currency, 'available');
      const hold = expires ? { expires_s: 7 * 86400 } : { no_expiry: true };
      const body = { player: player.id, currency, amount, gateway, ...hold };
      const described = await describe({ type: 'withdrawal', ...body, amount: atScaleOf(amount, available) }, {});
      return {
        call: { method: 'POST', path: '/withdrawals', body: { id: newId('withdrawal'), ...body } },
        ...described,
        facts: [...described.facts, ['Available after', formatMoney(sum([available, negate(amount)]), currency)]],
      };
    },
  });
}

/** @param {Entry} entry */
const owner = ({ gateway, player }) => ({ gateway, player });

/**
 * Reads the entry again, because the page or queue that shows it may be old.
 * @param {string} type
 * @param {Entry} entry
 * @param {object} fields
 */
const describeOn = async (type, entry, fields) =>
  describe({ type, original: entry.id, ...fields }, await readSubject({ type, original: entry.id, ...scopeOf(entry) }));

/**
 * For the form, so that staff read them before they type.
 * @param {string} type
 * @param {Entry} entry
 */
const warningsOn = async (type, entry) =>
  (await actionWarnings({ type, original: entry.id, ...owner(entry) }, { entry })).map(warningNotice);

/** @param {Entry} entry */
const requestedOf = ({ requested, amount }) => requested ?? amount;

/** The withdrawal is on the screen, so it exists, but under another principal's ids. */
const NOT_SHARED = {
  unknown_transaction: 'Someone else created this withdrawal, and your key cannot end it. ' +
    'Ask an operator for a key with scopes, or to share the gateway’s payment IDs.',
};

/** @param {Entry} hold */
export const confirmWithdrawal = async (hold) => perform({
  title: 'Confirm withdrawal',
  effect: 'Books the payout. Florin sends no money: unless the gateway has paid already, pay it out ' +
    'there once this has succeeded.',
  success: 'Withdrawal confirmed.',
  errors: {
    ...NOT_SHARED,
    hold_closed: 'This withdrawal is no longer pending, so do not pay it out. If it has been paid, tell a supervisor.',
    idempotency_conflict: `This withdrawal was already confirmed with another amount. ${CHECK_FIRST}`,
    payouts_stopped: 'Payouts are stopped, or the gateway is disabled, so do not pay this out. Confirm the withdrawal once an operator has allowed payouts again.',
    player_frozen: 'The player is frozen, so do not pay this out. Confirm the withdrawal after the freeze.',
    withdrawals_locked: 'The player’s withdrawals are locked, so do not pay this out. Confirm the withdrawal once they are unlocked.',
    player_in_debt: 'The player has a debt, as after a chargeback. Do not pay this out. The amount ' +
      'stays on hold: cancelling the withdrawal repays the debt from it.',
  },
  movesMoney: true,
  concerns: hold.player,
  fields: [
    await warningsOn('withdrawal_confirm', hold),
    noticeList(await readRowWarnings(hold)),
    amountField(editableAmount(requestedOf(hold)), 'If less was paid, the rest is released.'),
    reasonField(),
  ],
  async prepare({ amount: typed, reason }) {
    const paid = amountUpTo(typed, requestedOf(hold), hold.currency, 'on hold');
    const body = { ...owner(hold), reason, check_debt: true };
    // Without an amount, the gateway's own confirmation of the whole is the same request.
    const part = toUnits(paid) < toUnits(requestedOf(hold)) && { amount: paid };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/confirm`, body: { ...body, ...part } },
      ...await describeOn('withdrawal_confirm', hold, { ...body, ...(part && { paid }) }),
    };
  },
});

/** @param {Entry} hold */
export const cancelWithdrawal = async (hold) => perform({
  title: 'Cancel withdrawal',
  effect: 'Ends the hold. The amount repays any debt, and the player gets the rest back. Make sure that the gateway has not paid it.',
  success: 'Withdrawal cancelled.',
  errors: {
    ...NOT_SHARED,
    confirmation_waiting: 'Someone has tried to confirm this withdrawal. Open it again to see who. ' +
      'If it was not paid and that confirmation awaits approval, have an approver reject the request.',
  },
  danger: true,
  movesMoney: true,
  concerns: hold.player,
  fields: [
    await warningsOn('withdrawal_cancel', hold),
    hold.confirmation_refused && checkbox('The gateway’s records show that it was not paid', 'not_paid'),
    reasonField(),
  ],
  async prepare({ reason, not_paid: notPaid }) {
    if (hold.confirmation_refused && !notPaid) {
      throw new Error('Check with the gateway first. If it has paid, confirm the withdrawal instead.');
    }
    const body = { ...owner(hold), reason, ...(notPaid && { not_paid: true }) };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/cancel`, body },
      ...await describeOn('withdrawal_cancel', hold, body),
    };
  },
});

/**
 * Only a key with neither scopes nor allowance may state this.
 * @param {Entry} hold
 */
export const reportPayout = (hold) => perform({
  title: 'Book as paid',
  effect: 'For money that the gateway has already paid out. It is booked even under a lock, a ' +
    'freeze or a stop. What the player has spent since the hold ended becomes debt.',
  success: 'Payout booked.',
  errors: NOT_SHARED,
  danger: true,
  movesMoney: true,
  fields: [amountField(editableAmount(requestedOf(hold))), reasonField()],
  async prepare({ amount: typed, reason }) {
    const amount = amountUpTo(typed, requestedOf(hold), hold.currency, 'requested');
    const body = { ...owner(hold), amount, paid: true, reason };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/confirm`, body },
      ...await describeOn('withdrawal_confirm', hold, { ...owner(hold), amount, reason }),
    };
  },
});

/**
 * What was paid out of a withdrawal and has not come back.
 * @param {Entry} withdrawal
 */
export const stillPaidOut = ({ related = [] }) => sum(related
  .filter(({ type, outcome }) => ['withdrawal_confirm', 'withdrawal_return'].includes(type) && outcome === 'applied')
  .map((entry) => (entry.type === 'withdrawal_return' ? negate(entry.amount) : requestedOf(entry))));

/** @param {Entry} withdrawal A confirmed one. */
export const returnPayout = (withdrawal) => perform({
  title: 'Book return',
  effect: 'For a payout that has failed or come back. Gives the amount back to the player, and ' +
    'repays any debt first.',
  success: 'Return booked.',
  movesMoney: true,
  fields: [
    div('fields',
      amountField(editableAmount(stillPaidOut(withdrawal))),
      field('Reference', input('id', { required: true, maxlength: 128 }), 'The gateway’s ID of the return.')),
    reasonField(),
  ],
  async prepare({ id, amount: typed, reason }) {
    if (id === withdrawal.id) throw new Error('That is the withdrawal’s ID. Enter the return’s own.');
    const amount = amountUpTo(typed, stillPaidOut(withdrawal), withdrawal.currency, 'left of this payout');
    const body = { id, ...owner(withdrawal), amount, reason };
    return {
      call: { method: 'POST', path: path`/withdrawals/${withdrawal.id}/return`, body },
      ...await describeOn('withdrawal_return', withdrawal, body),
    };
  },
});

/**
 * An upper bound: a partly reversed chargeback is left out. The ledger checks the exact amount.
 * @param {Entry} deposit
 * @param {string[]} types The entries that count against it.
 */
function returnable({ amount, related = [] }, types = ['chargeback', 'refund']) {
  const taken = related.filter(({ type, outcome, reversed_by, lifecycle = 'debited' }) =>
    types.includes(type) && outcome === 'applied' && !reversed_by && lifecycle === 'debited');
  return sum([amount, ...taken.map((entry) => negate(requestedOf(entry)))]);
}

/**
 * A bank can dispute a payment that was refunded.
 * @param {Entry} deposit
 */
export const disputable = (deposit) => returnable(deposit, ['chargeback']);

const TAKE_BACKS = {
  chargeback: 'Takes a disputed deposit back. What the player cannot pay becomes debt.',
  refund: 'Takes the amount from the player; what is not available becomes debt. ' +
    'Florin sends no money: also refund it at the gateway.',
};

/**
 * The id is the gateway's own, so that its report, or a colleague's, is not booked again.
 * @param {Entry} deposit
 * @param {keyof typeof TAKE_BACKS} type
 */
export async function takeBack(deposit, type) {
  const { id: original, player, gateway = '', currency } = deposit;
  const left = returnable(deposit);
  const most = type === 'chargeback' ? disputable(deposit) : left;
  return perform({
    title: `Book ${type}`,
    effect: TAKE_BACKS[type],
    success: `${label(type)} booked.`,
    movesMoney: true,
    danger: true,
    fields: [
      await warningsOn(type, deposit),
      div('fields',
        amountField(editableAmount(toUnits(left) > 0n ? left : most)),
        field('Reference', input('id', { required: true, maxlength: 128 }),
          `The gateway’s ID of the ${type}.`)),
      reasonField(),
    ],
    async prepare({ id, amount: typed, reason }) {
      if (id === original) throw new Error(`That is the deposit’s ID. Enter the ${type}’s own.`);
      const amount = amountUpTo(typed, most, currency, 'left of this deposit');
      const body = { id, player, currency, gateway, original, amount, reason };
      return { call: { method: 'POST', path: `/${type}s`, body }, ...await describeOn(type, deposit, body) };
    },
  });
}

/** @param {Entry} entry A chargeback or a refund. */
export const reverseTakeBack = (entry) => withReason({
  title: `Reverse ${entry.type}`,
  effect: `For a ${entry.type === 'refund' ? 'refund that failed' : 'dispute that was won'}. ` +
    'Returns the amount to the player, and repays any debt first.',
  success: `${label(entry.type)} reversed.`,
}, path`/${`${entry.type}s`}/${entry.id}/reverse`, owner(entry),
  { type: 'reversal', original: entry.id, ...owner(entry) }, { entry });

/** @param {Unallocated} payment */
const paymentFields = ({ id, gateway, currency }) => ({ id, gateway, currency });

/**
 * Reads the payment again, because the page or queue that shows it may be old.
 * @param {Unallocated} shown
 */
async function readIfOpen({ id, gateway }) {
  /** @type {Unallocated} */
  const payment = await get(path`/unallocated/${id}`, { gateway });
  const resolved = resolvedWarning(payment);
  if (resolved) throw new Obstacle(resolved);
  return payment;
}

/** @param {Unallocated} payment */
export const assignPayment = (payment) => perform({
  title: 'Assign payment',
  effect: 'Credits the payment to a player as a deposit.',
  success: 'Payment assigned.',
  movesMoney: true,
  fields: [
    field('Player', input('player', { required: true, value: payment.named_player }), 'The player’s ID or email address.'),
    reasonField(),
  ],
  async prepare({ player: typed, reason }) {
    const player = await findPlayer(typed);
    const body = { gateway: payment.gateway, player: player.id, reason };
    const described = await describe({ type: 'unallocated_assign', ...paymentFields(await readIfOpen(payment)), ...body }, {});
    return {
      call: { method: 'POST', path: path`/unallocated/${payment.id}/assign`, body },
      ...described,
      facts: described.facts.map(([name, value]) => [name, name === 'Player' ? playerText(player) : value]),
    };
  },
});

/**
 * The payment is read again before the request, in case a colleague has resolved it.
 * @param {Unallocated} shown
 */
export const refundPayment = (shown) => perform({
  title: 'Record refund',
  effect: 'Books the payment as returned. Florin sends no money: also refund it at the gateway.',
  success: 'Refund recorded.',
  movesMoney: true,
  fields: reasonField(),
  async prepare({ reason }) {
    const payment = await readIfOpen(shown);
    return {
      call: { method: 'POST', path: path`/unallocated/${payment.id}/refund`, body: { gateway: payment.gateway, reason } },
      ...await describe({ type: 'unallocated_refund', ...paymentFields(payment), reason }, {}),
    };
  },
});

/**
 * @param {Unallocated} payment
 * @param {Entry} refund The entry with which staff have refunded it.
 */
export const reopenPayment = (payment, refund) => withReason({
  title: 'Reverse refund',
  effect: 'For a refund that the gateway has refused, or that was never made. What the gateway has not ' +
    'reported as refunded can then be assigned or refunded again.',
  success: 'Refund reversed.',
}, path`/refunds/${refund.id}/reverse`, { gateway: payment.gateway },
  { type: 'reversal', original: refund.id, gateway: payment.gateway }, { entry: refund });

/** @param {KeptEvent} event */
export const dismissEvent = (event) => withReason({
  title: 'Dismiss event',
  effect: 'Drops the event without booking it. It is not applied even if its payment comes.',
  success: 'Event dismissed.',
}, path`/kept-events/${event.id}/dismiss`, {},
  { type: 'kept_event_dismiss', amount: event.amount, currency: event.currency }, { event });
