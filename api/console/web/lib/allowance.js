// Why a request needs a second person.
/** @import {Approval} from './types.js' */
import { formatMoney } from './amount.js';

/** @type {Record<string, string | undefined>} By the type of an operation that commits to an unknown amount. */
const UNBOUNDED = {
  unallocated_assign: 'Only a part of this payment is left, and the player also gets whatever the gateway returns of it later.',
  grant: 'The wins of free spins have no upper bound.',
  void: 'The transaction has not arrived, so this would bar one of any amount.',
};

/** @param {Approval} approval */
export function approvalCause({ operation, amounts, unbounded }) {
  if (unbounded) return `${UNBOUNDED[operation.type] ?? 'Its amount is not known yet.'} No allowance covers that.`;
  const counted = amounts.map(({ amount, currency }) => formatMoney(amount, currency)).join(' and ');
  return `It counts ${counted}, which is more than was left of the day’s allowance.`;
}
