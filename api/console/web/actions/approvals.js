// A second person's decision on a request that exceeds a colleague's allowance.
/** @import {Description} from '../lib/operation.js' */
/** @import {Change} from '../lib/outbox.js' */
/** @import {Approval} from '../lib/types.js' */
import { accountName } from '../lib/accounts.js';
import { formatMoney, negate, sum, toUnits } from '../lib/amount.js';
import { ApiError, get, path } from '../lib/api.js';
import { duplicateWarnings } from '../lib/duplicates.js';
import { describe, readSubject } from '../lib/operation.js';
import { previewed } from '../lib/preview.js';
import { operationName } from '../lib/text.js';
import { perform } from '../ui/dialog.js';
import { reasonField } from '../ui/form.js';

/** @param {Approval} approval */
function valueText({ amounts, unbounded }) {
  const known = amounts.map(({ amount, currency }) => formatMoney(amount, currency));
  return [...known, ...(unbounded ? ['No upper bound'] : [])].join(', ');
}

/**
 * @param {Approval} approval
 * @param {string} [amount]
 */
const countsAs = ({ amounts, unbounded }, amount) =>
  amount !== undefined && !unbounded && amounts.length === 1 && toUnits(amounts[0].amount) === toUnits(amount.replace('-', ''));

/** @param {Approval} approval An unallocated payment or a kept event counts with its own amount. */
const ownAmount = ({ operation, amounts }) =>
  operation.amount ?? (/^(unallocated|kept_event)_/.test(operation.type) ? amounts[0]?.amount : undefined);

/**
 * What the allowance counts need not be what moves: a refund of 50 that forfeits a bonus of 200 counts 250.
 * @param {Approval} approval
 */
export const amountText = (approval) =>
  (approval.amounts.length === 0 || countsAs(approval, ownAmount(approval)) ? '' : 'counts as ') + valueText(approval);

/** @param {Approval['operation']} operation */
function direction({ type, debit, credit }) {
  if (['withdrawal', 'withdrawal_cancel', 'win_release', 'settle_final', 'free_rounds'].includes(type)) {
    return undefined; // these move nothing
  }
  return debit && credit && `${accountName(debit)} → ${accountName(credit)}`;
}

const UNREAD = 'What this request concerns could not be read, so its effect is not shown. Look it up before you approve.';

/**
 * What the requester saw. Once a request is decided, its subject no longer shows that.
 * @param {Approval} approval
 * @returns {Promise<Description>}
 */
export async function describeApproval(approval) {
  const [{ currency, amount: counted = '0' } = {}] = approval.amounts;
  /** @param {string | undefined} asked It has no trailing zeros. */
  const atScale = (asked) => asked && sum([asked, counted, negate(counted)]);
  const { paid, bonus_amount: funds } = approval.operation;
  const operation = { currency, ...approval.operation, amount: atScale(ownAmount(approval)), paid: atScale(paid), bonus_amount: atScale(funds) };
  const { facts, warnings, amount } = approval.status !== 'pending' ? await describe(operation)
    : await readSubject(operation).then((subject) => describe(operation, subject))
      .catch(async () => ({ ...await describe(operation), warnings: [UNREAD] }));
  return {
    facts: [...facts, ['Value for the allowance', !countsAs(approval, amount) && valueText(approval)],
      ['Money moves', direction(operation)]],
    warnings,
  };
}

const PAID_OUT = 'The payout may have been made. The amount stays on hold until someone confirms ' +
  'or cancels the withdrawal.';

const NOT_YET = 'The player is frozen, or their withdrawals are locked. The amount stays on hold, ' +
  'and the payout can be booked once that has ended. Do not reject it if it was paid.';

const IN_DEBT = 'The player has a debt, as after a chargeback, so this must not be paid out. ' +
  'The amount stays on hold.';

/** @type {Record<string, string | undefined>} By the code of the preview's refusal. */
const OUTDATED = {
  stale: 'The round or the amount has changed since this request. Reject it, so that your colleague can ask again.',
  approval_closed: 'Another request has done this already, or has used its reference. Reject this one.',
};

/**
 * A preview leaves an outdated request pending, so the approver must end it.
 * @param {unknown} error
 * @returns {never}
 */
function explainOutdated(error) {
  const text = error instanceof ApiError && OUTDATED[error.problem.code ?? ''];
  throw text ? new Error(text) : error;
}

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
    ? { withdrawals_locked: NOT_YET, player_frozen: NOT_YET, player_in_debt: IN_DEBT } : {},
  movesMoney: true,
  fields: reasonField(),
  async prepare({ reason }) {
    /** @type {Approval} */
    const current = await get(path`/approvals/${approval.approval}`);
    const { facts, warnings } = await describeApproval(current);
    /** @type {Change} */
    const change = {
      call: { method: 'POST', path: path`/approvals/${approval.approval}/${how}`, body: { reason } },
      facts: [['Request', operationName(approval.operation.type)], ...facts,
        ['Requested by', approval.requested_by], ['Your reason', reason]],
      warnings: how === 'approve'
        ? [...new Set([...warnings, ...duplicateWarnings(current).map(({ text }) => text)])]
        : [approval.operation.type === 'withdrawal_confirm' && PAID_OUT].filter((text) => text !== false),
    };
    if (how !== 'approve') return change;
    const shown = previewed(current.operation, change);
    return current.status === 'pending' ? shown.catch(explainOutdated) : shown;
  },
});
