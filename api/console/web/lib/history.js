// What has become of a history's wins and withdrawals. A history gives each entry as it was booked,
// so this looks them up, with at most one read for each entry.
/** @import {Entry} from './types.js' */
import { get, path } from './api.js';

const CAN_CHANGE = ['win', 'settle', 'withdrawal'];

/**
 * Never fails: an entry that cannot be read gets `isUnchecked`.
 * @param {Entry} entry
 * @returns {Promise<Entry>} With its `state` and `reversed_by` of now.
 */
export async function withPresentState(entry) {
  const { id, type, outcome, provider, player } = entry;
  if (outcome !== 'applied' || !CAN_CHANGE.includes(type)) return entry;
  try {
    /** @type {Entry} */
    const { state, lifecycle, reversed_by } = await get(path`/transactions/${id}`, { provider, player });
    if (type === 'withdrawal') return { ...entry, state, lifecycle };
    return { ...entry, reversed_by, state: reversed_by && state !== 'voided' ? undefined : state };
  } catch {
    return { ...entry, isUnchecked: true };
  }
}
