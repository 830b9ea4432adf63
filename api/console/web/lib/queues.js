// The lists of what waits for a person, and their counts.
//
// The sidebar, the overview and the tabs share one set of counts. It is read at most every 30 seconds,
// and each count stops at 25, so its cost depends neither on the ledger nor on how staff move about.
/** @import {Query} from './types.js' */
import { request } from './api.js';
import { DOUBTS, closesRows, knownKinds } from './exceptions.js';
import { pageSignal } from './router.js';
import { addDays, today, zone } from './time.js';

const DOUBT_DAYS = 30;
export const SLOW_PROVIDERS = 'florin.slow-providers'; // in localStorage

const COUNT_UP_TO = 25;
const COUNT_EVERY_MS = 30_000;

/** @typedef {{items: any[], next: string | number | null | undefined}} Page */
/** @typedef {(limit: number, query?: Query, signal?: AbortSignal) => Promise<Page>} Reader */

/**
 * @param {string} path
 * @param {string} member The name of the response's list.
 * @param {Query} [filter]
 * @returns {Reader}
 */
const reader = (path, member, filter) => async (limit, query, signal = pageSignal()) => {
  const page = await request({ path, query: { ...filter, ...query, limit }, signal });
  return { items: page[member], next: page.next };
};

/** @param {Query} filter */
const newestExceptions = (filter) => reader('/reports/exceptions', 'rows', { ...filter, order: 'newest' });

/** @type {Record<string, Reader>} */
export const READERS = {
  approvals: reader('/approvals', 'approvals'),
  'held-wins': reader('/held-wins', 'wins'),
  'voided-plays': async (...args) =>
    (await closesRows() ? newestExceptions({ kind: 'after_void' })(...args) : { items: [], next: null }),
  'stuck-rounds': (...args) =>
    newestExceptions({ kind: 'stuck_round', exclude_provider: localStorage.getItem(SLOW_PROVIDERS) ?? '' })(...args),
  unallocated: reader('/unallocated', 'payments', { status: 'unresolved' }),
  'kept-events': reader('/kept-events', 'events'),
  withdrawals: reader('/withdrawals', 'withdrawals', { status: 'pending', notices: false }),
  // Below feature level 11 no row can be closed, so this reads only recent ones there.
  'payments-to-check': async (...args) => newestExceptions(await closesRows() ? { kind: DOUBTS.join() }
    : { kind: (await knownKinds(DOUBTS)).join(), from: addDays(today(), -DOUBT_DAYS), tz: zone() })(...args),
  'closed-accounts': reader('/players', 'players', { status: 'closed_with_funds' }),
};

/**
 * @typedef {object} Count
 * @property {number} found
 * @property {number} [inPlays] Of these, the held wins that a voided play stands for.
 * @property {boolean} isWhole Otherwise more may be waiting: the read failed, or stopped early.
 */

/** @type {Map<string, Count>} By the names of READERS. Empty until the first reads have ended. */
export const counts = new Map();

/** Fires `change` when a count has been read. */
export const countEvents = new EventTarget();

/**
 * A page that has just read a list passes it on, so that the count follows an action at once.
 * @param {string} name
 * @param {Page} page The first one.
 */
export function noteCount(name, { items, next }) {
  const counted = items.slice(0, COUNT_UP_TO);
  const inPlays = name === 'held-wins' ? counted.filter((win) => win.hold_cause === 'after_void').length : 0;
  counts.set(name, { found: counted.length, inPlays, isWhole: next == null && items.length <= COUNT_UP_TO });
  countEvents.dispatchEvent(new Event('change'));
}

/** @param {string} name */
async function readCount(name) {
  try {
    noteCount(name, await READERS[name](COUNT_UP_TO, {}, AbortSignal.timeout(COUNT_EVERY_MS)));
  } catch {
    counts.set(name, { found: 0, isWhole: false });
    countEvents.dispatchEvent(new Event('change'));
  }
}

/** Keeps the counts fresh while the tab is visible. */
export function watchCounts() {
  let isDue = true;
  function readIfDue() {
    if (!isDue || document.hidden) return;
    isDue = false;
    Object.keys(READERS).forEach(readCount);
    setTimeout(() => {
      isDue = true;
      readIfDue();
    }, COUNT_EVERY_MS);
  }
  document.addEventListener('visibilitychange', readIfDue);
  readIfDue();
}

/**
 * Such as "3", "25+", or "?" if nothing was found but the search was not complete.
 * @param {string[]} names The lists to add up.
 * @returns {string | undefined} Nothing until each has been read, or if none exists.
 */
export function countText(names) {
  const known = names.flatMap((name) => counts.get(name) ?? []);
  if (known.length < names.length) return undefined;
  const countsPlays = names.includes('voided-plays') && Boolean(counts.get('voided-plays')?.found);
  const found = known.reduce((total, count) => total + count.found - (countsPlays ? count.inPlays ?? 0 : 0), 0);
  if (found <= COUNT_UP_TO && known.every(({ isWhole }) => isWhole)) return `${found}`;
  return found === 0 ? '?' : `${Math.min(found, COUNT_UP_TO)}+`;
}
