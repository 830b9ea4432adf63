// A second person's decision on a request that exceeds a colleague's allowance.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Approval} from '../lib/types.js' */
import { formatMoney } from '../lib/amount.js';
import { path } from '../lib/api.js';
import { label } from '../lib/text.js';
import { withReason } from './money.js';

/** @param {Approval} approval */
export function amountText({ amounts, unbounded }) {
  const known = amounts.map(({ amount, currency }) => formatMoney(amount, currency));
  return [...known, ...(unbounded ? ['No upper bound'] : [])].join(', ');
}

/** @param {Approval} approval */
export function direction({ operation: { type, debit, credit } }) {
  if (['withdrawal', 'withdrawal_cancel', 'win_release'].includes(type)) return undefined; // holds
  return debit && credit && `From ${debit} to ${credit}`;
}

/**
 * @param {Approval} approval
 * @returns {Change['facts']}
 */
const approvalFacts = (approval) => [
  ['Request', label(approval.operation.type)],
  ['Player', approval.operation.player],
  ['Amount', amountText(approval)],
  ['Money moves', direction(approval)],
  ['Requested by', approval.requested_by],
  ['Their reason', approval.operation.reason],
];

const DECISIONS = {
  approve: {
    title: 'Approve',
    effect: 'Applies the request at once, and records your name beside your colleague’s.',
    success: 'Approved and applied.',
  },
  reject: {
    title: 'Reject',
    effect: 'No money moves. Your colleague sees your reason.',
    success: 'Rejected.',
    danger: true,
  },
};

/**
 * @param {Approval} approval
 * @param {keyof typeof DECISIONS} how
 */
export const decide = (approval, how) =>
  withReason(DECISIONS[how], path`/approvals/${approval.approval}/${how}`, () => ({}),
    approvalFacts(approval));
