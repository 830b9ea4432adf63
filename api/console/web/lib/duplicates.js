// Warns an approver of what the API says a request may repeat.
/** @import {Approval} from './types.js' */
import { href } from './router.js';
import { label } from './text.js';
import { formatTime } from './time.js';

/**
 * @param {Approval} approval As read by its id; a list has no duplicates.
 * @returns {{text: string, link?: string}[]}
 */
export function duplicateWarnings({ operation, duplicates = [], ...approval }) {
  const found = duplicates.map(({ status, at, id, provider, type = operation.type, ...request }) => {
    const what = `Possible duplicate: a ${label(type).toLowerCase()} of the same amount`;
    return status === 'booked' ? {
      text: `${what} was booked on ${formatTime(at)}.`,
      link: href('transaction', { id, provider, player: operation.player }),
    } : {
      text: `${what}, requested by ${request.requested_by} on ${formatTime(at)}, ` +
        `${status === 'pending' ? 'is also waiting' : 'was approved'}.`,
      link: href('approval', { id: request.approval }),
    };
  });
  return approval.duplicates_incomplete
    ? [...found, { text: 'The history is too long to search for duplicates. Check it yourself.' }]
    : found;
}
