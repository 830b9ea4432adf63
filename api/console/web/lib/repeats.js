// Says who had already booked a payout or refund. Staff send that money at the gateway once their
// request has succeeded, and the ledger answers a repeat with 200, so a repeat needs its own warning.
/** @import {Entry, Operation} from './types.js' */
import { path, request } from './api.js';
import { session } from './session.js';
import { formatTime } from './time.js';

/**
 * @typedef {object} Booking Names a payout or refund. The outbox stores it as JSON.
 * @property {string} type Of the operation.
 * @property {string} id Of the withdrawal, the refund or the unallocated payment.
 * @property {string} [gateway]
 * @property {string} [player]
 */

export const CHECK_FIRST = 'Do not pay before you have checked at the gateway.';

/**
 * @param {Operation} operation
 * @returns {Booking | undefined} Nothing unless staff send money after the operation.
 */
export function bookingOf({ type, id = '', original = '', gateway, player }) {
  if (type === 'withdrawal_confirm') return { type, id: original, gateway, player };
  return ['refund', 'unallocated_refund'].includes(type) ? { type, id, gateway, player } : undefined;
}

/**
 * @param {Booking} booking
 * @returns {Promise<Entry | undefined>}
 */
async function readEntry({ type, id, gateway, player }) {
  const signal = AbortSignal.timeout(10_000);
  if (type === 'unallocated_refund') {
    /** @type {{entries?: Entry[]}} */
    const { entries = [] } = await request({ path: path`/unallocated/${id}`, query: { gateway }, signal });
    return entries.findLast((entry) => entry.debit === 'house:unallocated');
  }
  /** @type {Entry} */
  const entry = await request({ path: path`/transactions/${id}`, query: { gateway, player }, signal });
  return [entry, ...entry.related ?? []].find((each) => each.type === type && each.outcome === 'applied');
}

/**
 * Never fails: without the entry, the warning only lacks the name and the time.
 * @param {Booking} booking
 */
export async function repeatWarning(booking) {
  const done = booking.type === 'withdrawal_confirm' ? 'This withdrawal was already confirmed' : 'This refund was already booked';
  const entry = await readEntry(booking).catch(() => undefined);
  if (!entry) return `${done}. By whom could not be read. ${CHECK_FIRST}`;
  const author = entry.actor ?? entry.provider;
  const who = author === session()?.principal ? `under your own name, ${author},` : `by ${author}`;
  const approved = entry.approver ? `, with the approval of ${entry.approver}` : '';
  return `${done} ${who} on ${formatTime(entry.at)}${approved}. ${CHECK_FIRST}`;
}
