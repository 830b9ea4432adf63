// Records how much of a player's history a page can have shown, so that news.js can tell what is new.
//
// A mark names the newest row of each of the player's lists, so no clock is compared. A page takes
// its mark before the reads that it shows. Whatever the page lacks is therefore newer than the mark.
/** @import {Approval, Entry, FreeRounds, Player, PlayerEvent} from './types.js' */
import { path, request } from './api.js';
import { pageSignal } from './router.js';
import { can } from './session.js';

const TIMEOUT_MS = 10_000;

/** Most searches end within the first few rows. */
const [FIRST_PAGE_ROWS, PAGE_ROWS] = [20, 1000];

/** @typedef {{events: PlayerEvent[], transactions: Entry[], free_rounds: FreeRounds[], approvals: Approval[]}} Lists */
/** @typedef {Lists[keyof Lists][number]} Item */

/**
 * @typedef {object} Mark The outbox stores it as JSON.
 * @property {number} [revision] None below feature level 9.
 * @property {string} [events] The key of the newest row, unless the list is empty. So are the next two.
 * @property {string} [transactions]
 * @property {string} [free_rounds]
 * @property {string[]} approvals The keys of all waiting requests, because those leave their list again.
 */

/** @type {Record<keyof Lists, (player: string) => {path: string, player?: string, cursor: string}>} */
const SOURCES = {
  events: (player) => ({ path: path`/players/${player}/timeline`, cursor: 'after' }),
  transactions: (player) => ({ path: path`/players/${player}/transactions`, cursor: 'before' }),
  free_rounds: (player) => ({ path: path`/players/${player}/free-rounds`, cursor: 'after' }),
  approvals: (player) => ({ path: '/approvals', player, cursor: 'after' }),
};

/**
 * A restore gives out numbers again, so a key also has the row's time.
 * @param {Item} item
 */
export function keyOf(item) {
  if ('requested_at' in item) return `${item.approval} ${item.requested_at}`;
  if ('granted_at' in item) return `${item.id} ${item.granted_at}`;
  return `${'number' in item ? item.number : item.seq} ${item.at}`;
}

/**
 * These reads outlive the page, which may reload behind a dialog.
 * @param {string} id
 * @returns {Promise<Player>}
 */
export const readPlayer = (id) => request({ path: path`/players/${id}`, signal: AbortSignal.timeout(TIMEOUT_MS) });

/**
 * The rows of one list. All but the approvals come newest first. A list that the feature level lacks is empty.
 * @template {keyof Lists} Name
 * @param {string} id
 * @param {Name} name
 * @returns {AsyncGenerator<Lists[Name][number]>}
 */
export async function* rowsOf(id, name) {
  const { path: target, player, cursor } = SOURCES[name](id);
  for (let next, limit = FIRST_PAGE_ROWS; next !== null; limit = PAGE_ROWS) {
    const page = await request({ path: target, query: { player, limit, [cursor]: next }, signal: AbortSignal.timeout(TIMEOUT_MS) });
    yield* page[name];
    if (next !== undefined && page.next === next) throw new Error('The list does not advance.');
    next = page.next ?? null;
  }
}

/** @param {string} id */
export async function readWaitingRequests(id) {
  const approvals = [];
  for await (const approval of rowsOf(id, 'approvals')) approvals.push(approval);
  return approvals;
}

/**
 * @param {string} id
 * @returns {Promise<Mark>}
 */
export async function readMark(id) {
  /** @param {keyof Lists} name */
  async function headOf(name) {
    const { value } = await rowsOf(id, name).next();
    return value && keyOf(value);
  }
  const [{ revision }, events, transactions, grants, approvals] = await Promise.all(
    [readPlayer(id), headOf('events'), headOf('transactions'), headOf('free_rounds'), readWaitingRequests(id)]);
  return { revision, events, transactions, free_rounds: grants, approvals: approvals.map(keyOf) };
}

/** @typedef {Map<string, Mark | null>} Marks By player. Null if the mark could not be read. */

/** @type {WeakMap<AbortSignal, Marks>} By visit of a page. */
const visits = new WeakMap();

/** @returns {Marks} A copy, so that a page that reloads behind a dialog does not renew the dialog's view. */
export const pageMarks = () => new Map(visits.get(pageSignal()));

/**
 * Reads what a page shows of a player, after taking the player's mark. A first read tells who the
 * player is. A mark that cannot be read does not fail the page, because a protection needs none.
 * @template T
 * @param {() => Promise<T>} read
 * @param {(found: T) => string | false | undefined} playerOf Nothing if the page offers no action.
 */
export async function readMarked(read, playerOf) {
  const marks = visits.get(pageSignal()) ?? new Map();
  visits.set(pageSignal(), marks);
  const found = await read();
  const id = can('support') && playerOf(found);
  if (!id) return found;
  marks.set(id, await readMark(id).catch(() => null));
  return read();
}
