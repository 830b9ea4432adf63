// What stands between a withdrawal's hold and its confirmation.
/** @import {Entry} from './types.js' */
import { formatMoney, negate, sum, toUnits } from './amount.js';
import { session } from './session.js';
import { label } from './text.js';
import { formatTime } from './time.js';

/**
 * @param {string} [who]
 * @param {string} [at]
 */
export const attemptText = (who = 'Someone', at) => `${who} tried to confirm this withdrawal${at ? ` on ${formatTime(at)}` : ''}`;

/** @param {Entry} hold */
export function refusalText({ confirmation_refused: refused }) {
  if (!refused) return undefined;
  const { principal, at, code } = refused;
  return `${attemptText(principal, at)}, but that was not booked${code ? `: ${label(code).toLowerCase()}` : ''}.`;
}

/**
 * Whether the hold has used up as much of the person's allowance for today.
 * @param {Entry} hold
 */
export const isOwnOfToday = ({ actor, provider, approver, at }) =>
  (actor ?? provider) === session()?.principal && !approver &&
    at.slice(0, 10) === new Date().toISOString().slice(0, 10);

/**
 * What a confirmation leaves of the person's allowance, if they move nothing else today.
 * Undefined without an allowance.
 * @param {string} amount
 * @param {string} currency
 * @param {boolean} countsTwice The person also creates the withdrawal today.
 */
function allowanceLeft(amount, currency, countsTwice) {
  const allowance = session()?.allowance;
  const limit = allowance?.find((each) => each.currency === currency)?.amount ?? '0';
  return allowance && sum([limit, negate(amount), countsTwice ? negate(amount) : '0']);
}

/** @param {Entry} hold */
export const exceedsAllowance = (hold) =>
  toUnits(allowanceLeft(hold.requested ?? '0', hold.currency, isOwnOfToday(hold)) ?? '0') < 0n;

/**
 * To be read before the payout. The API does not tell the day's usage, so within the allowance
 * this names the threshold.
 * @param {string} amount
 * @param {string} currency
 * @param {boolean} countsTwice
 */
export function approvalWarning(amount, currency, countsTwice) {
  const left = allowanceLeft(amount, currency, countsTwice);
  if (!left) return undefined;
  return toUnits(left) < 0n
    ? 'Your confirmation of the payout will need a colleague’s approval. ' +
      'Find an approver before you pay.'
    : 'Your confirmation of the payout needs approval if everything else that you move today ' +
      `exceeds ${formatMoney(left, currency)}.`;
}
