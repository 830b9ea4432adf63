// Warns of what the API says a payment may repeat.
/** @import {Approval, VoidedWin, Warning} from './types.js' */
import { formatMoney } from './amount.js';
import { href } from './router.js';
import { label } from './text.js';
import { formatTime } from './time.js';

/** @param {{voids?: VoidedWin[]}} subject A round, or the approval of its settle. */
export const voidWarnings = ({ voids = [] }) => voids.map(({ amount, currency, actor, at, reason }) =>
  `${actor} voided a win of ${formatMoney(amount, currency)} in this round on ${formatTime(at)}: “${reason}”`);

/**
 * @param {Approval} approval As read by its id; a list has no duplicates.
 * @returns {Warning[]}
 */
export function duplicateWarnings({ operation, duplicates = [], ...approval }) {
  const found = duplicates.map(({ status, at, id, provider, type = operation.type, ...request }) => {
    const what = `Possible duplicate: a ${label(type).toLowerCase()} of the same amount`;
    return status === 'booked' ? {
      text: `${what} was booked on ${formatTime(at)}.`,
      links: [{ text: 'Open', href: href('transaction', { id, provider, player: operation.player }) }],
    } : {
      text: `${what}, requested by ${request.requested_by} on ${formatTime(at)}, ` +
        `${status === 'pending' ? 'is also waiting' : 'was approved'}.`,
      links: [{ text: 'Open', href: href('approval', { id: request.approval }) }],
    };
  });
  const all = [...voidWarnings(approval).map((text) => ({ text })), ...found];
  return approval.duplicates_incomplete
    ? [...all, { text: 'The history is too long to search for duplicates. Check it yourself.' }]
    : all;
}
