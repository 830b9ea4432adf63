// A payment that the gateway received and the ledger could not credit, from arrival to resolution.
/** @import {Entry, Params, Unallocated} from '../lib/types.js' */
import { assignPayment, refundPayment, reopenPayment } from '../actions/payments.js';
import { formatMoney, isZero, toUnits } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { label } from '../lib/text.js';
import { staffButton } from '../ui/access.js';
import { timeline } from '../ui/entries.js';
import { idLink, playerLink, transactionLink, waitingLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import {
  badge, card, clipped, copyable, facts, money, notice, pageHeader, time,
} from '../ui/widgets.js';

/** @param {Unallocated} payment */
export const paymentBadge = ({ status, unconfirmed_refund: unconfirmed, waiting }) =>
  badge(waiting ? 'awaits_approval' : status === 'open' || isZero(unconfirmed) ? status : 'refund_unconfirmed');

/**
 * @param {Unallocated} payment
 * @param {string} [size]
 */
export const paymentActions = (payment, size = '') => payment.status === 'open' && !payment.waiting ? [
  staffButton('payments', 'Assign', () => assignPayment(payment), size || 'primary'),
  staffButton('payments', 'Refund', () => refundPayment(payment), size),
] : [];

/** @param {Unallocated} payment */
export const intendedPlayer = ({ named_player: player, cause }) =>
  cause === 'unknown_player' ? clipped(player) : playerLink(player);

/** @param {Unallocated} payment */
export const causeOf = ({ cause }) => (cause === 'limit_reached' ? 'Deposit limit reached' : label(cause));

/** @param {Unallocated} payment */
function explanation({ status, remaining, unconfirmed_refund: unconfirmed, currency, waiting }) {
  return [
    waiting && notice('info', `${waiting.requested_by} has already asked to resolve this payment.`, waitingLink({ waiting })),
    status === 'open' && notice('warn',
      `The payer was charged, and ${formatMoney(remaining, currency)} has reached no player.`),
    !isZero(unconfirmed) && notice('warn',
      `A refund of ${formatMoney(unconfirmed, currency)} is booked, but the gateway has not ` +
      'reported it. Florin sends no money: only the gateway’s records show whether the payer has been refunded.'),
    toUnits(remaining) < 0n && notice('info', 'A dispute took more than was left of this payment.'),
  ];
}

/**
 * @param {Params} params
 * @returns {Promise<[Unallocated, Entry[]]>} With its entries, the assignment included.
 */
async function readPayment({ id, gateway }) {
  /** @type {Unallocated} */
  const payment = await get(path`/unallocated/${id}`, { gateway });
  const { deposit, player, entries = [] } = payment;
  const assigned = deposit ? [await get(path`/transactions/${deposit}`, { gateway, player })] : [];
  return [payment, [...entries, ...assigned].sort((a, b) => a.seq - b.seq)];
}

/** @param {Params} params */
export const unallocatedPage = (params) => load(() => readPayment(params), ([payment, entries]) => {
  const { id, gateway, currency, player } = payment;
  const refund = !isZero(payment.unconfirmed_refund) && entries.findLast((entry) =>
    entry.id.endsWith(`:refund:${entry.seq}`) && !entries.some(({ metadata }) => metadata?.reopens === entry.id));
  return [
    pageHeader(formatMoney(payment.amount, currency), {
      above: h('a', { href: href('attention', { queue: 'unallocated' }) }, 'Unallocated payments'),
      beside: paymentBadge(payment),
      actions: [refund && staffButton('payments', 'Reverse refund', () => reopenPayment(payment, refund)), ...paymentActions(payment)],
    }),
    ...explanation(payment),
    div('columns',
      card('Timeline', entries.length > 0 ? timeline(entries) :
        h('p', 'note', 'This payment is too old for its entries to be listed.')),
      card('Details', facts([
        ['ID', copyable(id, 'ID')],
        ['Gateway', idLink('gateway', gateway)],
        ['Received', time(payment.at)],
        ['Sent for', intendedPlayer(payment)],
        ['Cause', causeOf(payment)],
        ['Remaining', money(payment.remaining, currency)],
        ['Assigned to', playerLink(player)],
        ['Deposit', transactionLink(payment.deposit, { gateway, player })],
        ['Shard', payment.shard],
      ]))),
  ];
});
