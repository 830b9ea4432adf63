// Finds what a request for approval seems to repeat. A request that is made again has a new id, so
// the ledger cannot tell, and approving both pays twice.
/** @import {Approval, Entry} from './types.js' */
import { toUnits } from './amount.js';
import { getSome, path } from './api.js';
import { href } from './router.js';
import { label, messageOf } from './text.js';
import { formatTime } from './time.js';

/** The other operations name a transaction or a round, and apply to it only once. */
const REPEATABLE = ['correction', 'deposit', 'withdrawal', 'refund', 'chargeback', 'grant'];
const LOOK_BACK_MS = 7 * 86_400_000;
const SHOWN = 5;

/** @typedef {{text: string, link?: string}} Warning */

/**
 * Only a correction can go either way.
 * @param {{type: string, debit?: string}} operation
 */
const kindOf = ({ type, debit }) =>
  type === 'correction' && debit?.startsWith('player:') ? 'debit' : type;

/** @param {Approval} approval */
const signature = ({ operation, amounts }) =>
  JSON.stringify([kindOf(operation), operation.game, amounts]);

/**
 * @param {Approval} approval
 * @param {string} from
 * @returns {Promise<Warning[]>}
 */
async function requests(approval, from) {
  const { type, player } = approval.operation;
  const granted = type === 'grant'; // the ledger has the other approved requests
  /** @type {{approvals: Approval[]}} */
  const { approvals } = await getSome('/approvals', 'approvals',
    { player, status: granted ? 'all' : 'pending', limit: 100 });
  return approvals
    .filter((each) => each.approval !== approval.approval && each.requested_at >= from &&
      ['pending', 'approved'].includes(each.status) && signature(each) === signature(approval))
    .map((each) => ({
      text: `Possible duplicate: the same request, made by ${each.requested_by} on ` +
        `${formatTime(each.requested_at)}, ` +
        `${each.status === 'pending' ? 'is also waiting' : 'was approved'}.`,
      link: href('approval', { id: each.approval }),
    }));
}

/**
 * @param {Approval} approval
 * @param {string} from
 * @returns {Promise<Warning[]>}
 */
async function bookings({ operation, amounts: [charge] }, from) {
  const { type, player = '' } = operation;
  if (type === 'grant' || !charge) return [];
  /** @type {{transactions: Entry[]}} */
  const { transactions } = await getSome(path`/players/${player}/transactions`, 'transactions',
    { type, currency: charge.currency, from, limit: 100 }, 'before');
  return transactions
    .filter((entry) => entry.outcome === 'applied' && kindOf(entry) === kindOf(operation) &&
      toUnits((entry.requested ?? entry.amount).replace('-', '')) === toUnits(charge.amount))
    .map(({ id, provider, at }) => ({
      text: `Possible duplicate: a ${label(type).toLowerCase()} of the same amount was booked ` +
        `on ${formatTime(at)}.`,
      link: href('transaction', { id, provider, player }),
    }));
}

/**
 * Never rejects: a failed search is a warning too.
 * @param {Approval} approval A pending one.
 * @returns {Promise<Warning[]>}
 */
export async function likelyDuplicates(approval) {
  const { type, player } = approval.operation;
  if (!player || !REPEATABLE.includes(type)) return [];
  const from = new Date(Date.parse(approval.requested_at) - LOOK_BACK_MS).toISOString();
  try {
    // In this order, a request that is approved in between is found at least once.
    const waiting = await requests(approval, from);
    return [...waiting, ...(await bookings(approval, from))].slice(0, SHOWN);
  } catch (error) {
    return [{ text: `The search for duplicates failed. ${messageOf(error)}` }];
  }
}
