// A second person's decision on a request that exceeds a colleague's allowance.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Approval} from '../lib/types.js' */
import { accountName } from '../lib/accounts.js';
import { formatMoney } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { duplicateWarnings } from '../lib/duplicates.js';
import { operationName } from '../lib/text.js';
import { perform } from '../ui/dialog.js';
import { reasonField } from '../ui/form.js';

/** @param {Approval} approval */
export function amountText({ amounts, unbounded }) {
  const known = amounts.map(({ amount, currency }) => formatMoney(amount, currency));
  return [...known, ...(unbounded ? ['No upper bound'] : [])].join(', ');
}

/** @param {Approval} approval */
export function direction({ operation: { type, debit, credit, paid }, amounts }) {
  if (paid) {
    return `${formatMoney(paid, amounts[0].currency)} is paid out; any rest is released to the player`;
  }
  if (['withdrawal', 'withdrawal_cancel', 'win_release', 'settle_final', 'free_rounds'].includes(type)) {
    return undefined; // these move nothing
  }
  return debit && credit && `${accountName(debit)} → ${accountName(credit)}`;
}

/**
 * @param {Approval} approval
 * @returns {Change['facts']}
 */
const approvalFacts = (approval) => [
  ['Request', operationName(approval.operation.type)],
  ['Player', approval.operation.player],
  ['Amount', amountText(approval)],
  ['Money moves', direction(approval)],
  ['Requested by', approval.requested_by],
  ['They state', approval.operation.not_paid && 'It was reported as paid, but was not'],
  ['They state', approval.operation.missing_win && 'It is the missing win, so the advance is taken back'],
  ['Their reason', approval.operation.reason],
];

const PAID_OUT = 'The payout may have been made. The amount stays on hold until someone confirms ' +
  'or cancels the withdrawal.';

const NOT_YET = 'The player is frozen, or their withdrawals are locked. The amount stays on hold, ' +
  'and the payout can be booked once that has ended. Do not reject it if it was paid.';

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
export const decide = (approval, how) => perform({
  ...DECISIONS[how],
  errors: approval.operation.type === 'withdrawal_confirm'
    ? { withdrawals_locked: NOT_YET, player_frozen: NOT_YET } : {},
  movesMoney: true,
  fields: reasonField(),
  prepare: async ({ reason }) => ({
    call: { method: 'POST', path: path`/approvals/${approval.approval}/${how}`, body: { reason } },
    facts: [...approvalFacts(approval), ['Your reason', reason]],
    warnings: how === 'approve'
      ? duplicateWarnings(await get(path`/approvals/${approval.approval}`)).map(({ text }) => text)
      : [approval.operation.type === 'withdrawal_confirm' && PAID_OUT].filter((text) => text !== false),
  }),
});
