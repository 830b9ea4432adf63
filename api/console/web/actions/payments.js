// Withdrawals, chargebacks, refunds, unallocated payments and kept events.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Entry, KeptEvent, Principal, Unallocated} from '../lib/types.js' */
import { editableAmount, formatMoney, negate, parseAmount, sum, toUnits } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { currencyCodes, principalIds } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { newId } from '../lib/outbox.js';
import { session } from '../lib/session.js';
import { label } from '../lib/text.js';
import { approvalWarning, refusalText } from '../lib/withdrawal.js';
import { perform } from '../ui/dialog.js';
import {
  amountField, checkbox, currencyField, field, input, reasonField, select,
} from '../ui/form.js';
import { notice } from '../ui/widgets.js';
import { forfeitWarnings } from './bonuses.js';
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
 * @param {string} player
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
      const { balances } = await get(path`/players/${player}/balances`);
      const available = balances.find((each) => each.currency === currency)?.available ?? '0';
      const amount = amountUpTo(typed, available, currency, 'available');
      const id = newId('withdrawal');
      const hold = expires ? { expires_s: 7 * 86400 } : { no_expiry: true };
      const body = { id, player, currency, amount, gateway, ...hold };
      const approval = approvalWarning(amount, currency, true);
      const forfeits = await forfeitWarnings(player,
        (bonus) => bonus.currency === currency && bonus.on_withdrawal === 'forfeit');
      return {
        call: { method: 'POST', path: '/withdrawals', body },
        facts: [
          ['Player', player],
          ['Amount', formatMoney(amount, currency)],
          ['Gateway', gateway],
          ['Held', expires ? 'For 7 days' : 'Until it is confirmed or cancelled'],
          ['Available after', formatMoney(sum([available, negate(amount)]), currency)],
        ],
        warnings: approval ? [approval, ...forfeits] : forfeits,
      };
    },
  });
}

/**
 * @param {Entry} entry
 * @param {string} amount
 * @returns {Change['facts']}
 */
const entryFacts = ({ type, id, player, gateway, currency }, amount) => [
  [label(type), id],
  ['Player', player],
  ['Gateway', gateway],
  ['Amount', formatMoney(amount, currency)],
];

/** @param {Entry} entry */
const owner = ({ gateway, player }) => ({ gateway, player });

/** @param {Entry} entry */
const requestedOf = ({ requested, amount }) => requested ?? amount;

/** The withdrawal is on the screen, so it exists, but under another principal's ids. */
const NOT_SHARED = {
  unknown_transaction: 'Someone else created this withdrawal, and your key cannot end it. ' +
    'Ask an operator for a key with scopes, or to share the gateway’s payment IDs.',
};

/** @param {Entry} hold */
export const confirmWithdrawal = (hold) => perform({
  title: 'Confirm withdrawal',
  effect: 'Books the payout. Florin sends no money: unless the gateway has paid already, pay it out ' +
    'there once this has succeeded.',
  success: 'Withdrawal confirmed.',
  errors: {
    ...NOT_SHARED,
    player_frozen: 'The player is frozen. Confirm the withdrawal again after the freeze.',
    withdrawals_locked: 'The player’s withdrawals are locked. The amount stays on hold: confirm ' +
      'it again once they are unlocked.',
  },
  movesMoney: true,
  fields: [
    amountField(editableAmount(requestedOf(hold)), 'If less was paid, the rest is released.'),
    reasonField(),
  ],
  prepare({ amount: typed, reason }) {
    const amount = amountUpTo(typed, requestedOf(hold), hold.currency, 'on hold');
    const rest = sum([requestedOf(hold), negate(amount)]);
    const partial = toUnits(rest) > 0n;
    // Without an amount, the gateway's own confirmation of the whole is the same request.
    const body = { ...owner(hold), reason, ...(partial && { amount }) };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/confirm`, body },
      facts: [
        ...entryFacts(hold, amount),
        ['Released', partial && formatMoney(rest, hold.currency)],
        ['Reason', reason],
      ],
    };
  },
});

/** @param {Entry} hold */
export const cancelWithdrawal = (hold) => perform({
  title: 'Cancel withdrawal',
  effect: 'The player can use the amount again. Make sure that the gateway has not paid it.',
  success: 'Withdrawal cancelled.',
  errors: {
    ...NOT_SHARED,
    confirmation_waiting: 'Someone has reported this withdrawal as paid. Open it again to see who. ' +
      'If it was not paid and that report awaits approval, have an approver reject the request.',
  },
  danger: true,
  movesMoney: true,
  fields: [
    hold.confirmation_refused && [
      notice('warn', refusalText(hold)),
      checkbox('The gateway’s records show that it was not paid', 'not_paid'),
    ],
    reasonField(),
  ],
  prepare({ reason, not_paid: notPaid }) {
    if (hold.confirmation_refused && !notPaid) {
      throw new Error('Check with the gateway first. If it has paid, confirm the withdrawal instead.');
    }
    const body = { ...owner(hold), reason, ...(notPaid && { not_paid: true }) };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/cancel`, body },
      facts: [...entryFacts(hold, requestedOf(hold)), ['Reason', reason]],
    };
  },
});

/**
 * Only a key with neither scopes nor allowance may state this.
 * @param {Entry} hold
 */
export const reportPayout = (hold) => perform({
  title: 'Book as paid',
  effect: 'For money that the gateway has already paid out. It is booked even under a lock or a ' +
    'freeze. What the player has spent since the hold ended becomes debt.',
  success: 'Payout booked.',
  errors: NOT_SHARED,
  danger: true,
  movesMoney: true,
  fields: [amountField(editableAmount(requestedOf(hold))), reasonField()],
  prepare({ amount: typed, reason }) {
    const amount = amountUpTo(typed, requestedOf(hold), hold.currency, 'requested');
    const body = { ...owner(hold), amount, paid: true, reason };
    return {
      call: { method: 'POST', path: path`/withdrawals/${hold.id}/confirm`, body },
      facts: [...entryFacts(hold, amount), ['Reason', reason]],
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
  prepare({ id, amount: typed, reason }) {
    if (id === withdrawal.id) throw new Error('That is the withdrawal’s ID. Enter the return’s own.');
    const amount = amountUpTo(typed, stillPaidOut(withdrawal), withdrawal.currency, 'left of this payout');
    const body = { id, ...owner(withdrawal), amount, reason };
    return {
      call: { method: 'POST', path: path`/withdrawals/${withdrawal.id}/return`, body },
      facts: [...entryFacts(withdrawal, amount), ['Reference', id], ['Reason', reason]],
    };
  },
});

/**
 * An upper bound: a partly reversed chargeback is left out. The ledger checks the exact amount.
 * @param {Entry} deposit
 */
function returnable({ amount, related = [] }) {
  const taken = related.filter(({ type, outcome, reversed_by, lifecycle = 'debited' }) =>
    ['chargeback', 'refund'].includes(type) && outcome === 'applied' && !reversed_by &&
      lifecycle === 'debited');
  return sum([amount, ...taken.map((entry) => negate(requestedOf(entry)))]);
}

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
  /** @type {Principal} */
  const { shared_ids: shared } = await get(path`/gateways/${gateway}`);
  return perform({
    title: `Book ${type}`,
    effect: TAKE_BACKS[type],
    success: `${label(type)} booked.`,
    movesMoney: true,
    danger: true,
    fields: [
      !shared && !session()?.scopes && !session()?.allowance && notice('warn',
        `If the gateway or a colleague also reports this ${type}, it is booked twice. ` +
        'An operator can prevent that by sharing the gateway’s payment IDs.'),
      div('fields',
        amountField(editableAmount(left)),
        field('Reference', input('id', { required: true, maxlength: 128 }),
          `The gateway’s ID of the ${type}.`)),
      reasonField(),
    ],
    async prepare({ id, amount: typed, reason }) {
      if (id === original) throw new Error(`That is the deposit’s ID. Enter the ${type}’s own.`);
      const amount = amountUpTo(typed, left, currency, 'left of this deposit');
      const body = { id, player, currency, gateway, original, amount, reason };
      return {
        call: { method: 'POST', path: `/${type}s`, body },
        facts: [...entryFacts(deposit, amount), ['Reference', id], ['Reason', reason]],
        warnings: await forfeitWarnings(player ?? '',
          (bonus) => bonus.deposit?.id === original && bonus.deposit.gateway === gateway),
      };
    },
  });
}

/** @param {Entry} entry A chargeback or a refund. */
export const reverseTakeBack = (entry) => withReason({
  title: `Reverse ${entry.type}`,
  effect: `For a ${entry.type === 'refund' ? 'refund that failed' : 'dispute that was won'}. ` +
    'Returns the amount to the player, and repays any debt first.',
  success: `${label(entry.type)} reversed.`,
}, path`/${`${entry.type}s`}/${entry.id}/reverse`, () => owner(entry),
  entryFacts(entry, requestedOf(entry)));

/**
 * @param {Unallocated} payment
 * @returns {Change['facts']}
 */
const paymentFacts = ({ id, remaining, currency }) =>
  [['Payment', id], ['Amount', formatMoney(remaining, currency)]];

/** @param {Unallocated} payment */
export const assignPayment = (payment) => perform({
  title: 'Assign payment',
  effect: 'Credits the payment to a player as a deposit.',
  success: 'Payment assigned.',
  movesMoney: true,
  fields: [
    field('Player', input('player', { required: true, value: payment.named_player })),
    reasonField(),
  ],
  async prepare({ player, reason }) {
    await get(path`/players/${player}`); // reports a mistyped id before the confirmation
    const body = { gateway: payment.gateway, player, reason };
    return {
      call: { method: 'POST', path: path`/unallocated/${payment.id}/assign`, body },
      facts: [...paymentFacts(payment), ['Player', player], ['Reason', reason]],
    };
  },
});

/** @param {Unallocated} payment */
export const refundPayment = (payment) => withReason({
  title: 'Record refund',
  effect: 'Books the payment as returned. Florin sends no money: also refund it at the gateway.',
  success: 'Refund recorded.',
}, path`/unallocated/${payment.id}/refund`, () => ({ gateway: payment.gateway }),
  paymentFacts(payment));

/** @param {KeptEvent} event */
export const dismissEvent = ({ id, type, transaction }) => withReason({
  title: 'Dismiss event',
  effect: 'Drops the event without booking it. It is not applied even if its payment comes.',
  success: 'Event dismissed.',
}, path`/kept-events/${id}/dismiss`, () => ({}),
  [['Event', label(type)], ['Transaction', transaction]]);
