// The fees that a provider has charged together with a win. At feature level 10, the void of the win leaves them.
/** @import {Entry} from './types.js' */
import { get, path } from './api.js';
import { readCluster } from './health.js';
import { owner } from './round.js';

/**
 * The standing adjustments that took money from the player in the win's round, and that were booked at
 * the win's time, as all entries of one request are. Below feature level 10 none can be voided, and from
 * level 11 they go with their win.
 * @param {Entry} win
 * @returns {Promise<Entry[]>}
 */
export async function feesOf(win) {
  const { type, player = '', currency, at } = win;
  if (type !== 'win' || (await readCluster(win.shard)).feature_level !== 10) return [];
  /** @type {{transactions: Entry[]}} */
  const { transactions } = await get(path`/players/${player}/transactions`, { type: 'adjust', currency, from: at, to: at });
  const fees = transactions.filter(({ provider, round, outcome, debit }) =>
    provider === win.provider && round === win.round && outcome === 'applied' && debit === `player:${player}`);
  /** @type {Entry[]} */
  const present = await Promise.all(fees.map(({ id }) => get(path`/transactions/${id}`, owner(win))));
  return present.filter((fee) => !fee.reversed_by);
}
