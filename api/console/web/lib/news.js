// Stops a request if something has happened to its player that the clerk has not seen.
//
// The ledger guards only requests that carry a revision, and only against staff. This check guards
// every request, also against gateways and providers, up to the moment at which it is sent.
// Metadata is no news. Nor is play, unless it leaves a write-off or concerns the bet being voided.
/** @import {Call} from './api.js' */
/** @import {Item, Lists, Mark} from './marks.js' */
/** @import {Change} from './outbox.js' */
/** @import {Entry, Player, PlayerEvent} from './types.js' */
import { isZero } from './amount.js';
import { ApiError } from './api.js';
import { keyOf, readPlayer, readWaitingRequests, rowsOf } from './marks.js';
import { session } from './session.js';
import { messageOf } from './text.js';

const ROWS_MAX = 5000;
const PLAY = ['bet', 'win', 'rollback', 'adjust', 'round_close'];

/** The members of an event that are no setting, or only the metadata. */
const HARMLESS = ['number', 'at', 'type', 'principal', 'key', 'reason', 'metadata'];

/** @type {Record<string, string | undefined>} The entries whose type differs from their operation's. */
const ENTRY_TYPES = { void: 'rollback', unallocated_assign: 'deposit' };

/**
 * @typedef {object} About What a request does, so that the lists can be searched for it.
 * @property {string} [type] Of its operation.
 * @property {string} [id] Of the unallocated payment, or of the operation being approved.
 * @property {string} [original]
 * @property {string} [round]
 * @property {string} [gateway]
 * @property {string} [approval] The request being approved.
 * @property {Pick<Entry, 'id' | 'round'>} [bet] The bet being voided.
 */

/**
 * @typedef {Lists & {player: Player, mark: Mark, isCut: boolean}} News `mark` covers these rows too.
 *   `isCut`: a list did not reach the old mark, so more may have happened.
 */

/** Nothing was sent, because there is news. */
export class Outdated extends Error {
  /** @param {News} news */
  constructor(news) {
    super('This account has changed since your page was loaded.');
    this.news = news;
  }
}

/** Nothing was sent, because a read failed. That says nothing about an earlier attempt. */
export class Unchecked extends Error {
  /** @param {unknown} cause */
  constructor(cause) {
    super(`Nothing was sent, because the player’s latest history could not be read. ${messageOf(cause)}`);
    this.transient = cause instanceof ApiError && cause.transient;
  }
}

/**
 * @template {Exclude<keyof Lists, 'approvals'>} Name
 * @param {string} id
 * @param {Name} name
 * @param {Mark} mark
 */
async function readSince(id, name, mark) {
  /** @type {Lists[Name][number][]} */
  const rows = [];
  for await (const row of rowsOf(id, name)) {
    if (keyOf(row) === mark[name]) return { rows, isCut: false };
    if (rows.length === ROWS_MAX) return { rows, isCut: true };
    rows.push(row);
  }
  return { rows, isCut: mark[name] !== undefined }; // a restore has lost the marked row
}

/**
 * @param {string} id
 * @param {Mark} mark
 * @returns {Promise<News>} With every row that is newer than the mark.
 */
async function readRecent(id, mark) {
  const player = await readPlayer(id); // first, so that the lists explain its revision
  const [events, entries, grants, waiting] = await Promise.all([
    readSince(id, 'events', mark), readSince(id, 'transactions', mark), readSince(id, 'free_rounds', mark), readWaitingRequests(id)]);
  /** @param {{rows: Item[]}} list */
  const headOf = ({ rows: [newest] }) => newest && keyOf(newest);
  return {
    player,
    events: events.rows,
    transactions: entries.rows.filter(({ outcome }) => outcome === 'applied'),
    free_rounds: grants.rows,
    approvals: waiting.filter((approval) => !mark.approvals.includes(keyOf(approval))),
    isCut: events.isCut || entries.isCut || grants.isCut,
    mark: {
      revision: player.revision,
      events: headOf(events) ?? mark.events,
      transactions: headOf(entries) ?? mark.transactions,
      free_rounds: headOf(grants) ?? mark.free_rounds,
      approvals: waiting.map(keyOf),
    },
  };
}

/**
 * Whether an earlier attempt is booked or waits for approval. Ids belong to their principal, so a
 * colleague's row is another request. Only a withdrawal's confirmation is the same from anyone.
 * @param {Change} change
 * @param {Lists} recent
 */
function showsRequest({ call, about = {} }, { transactions, free_rounds: grants, approvals }) {
  const { type = '', approval } = about;
  if (approval) {
    return type === 'free_rounds' ? grants.some(({ id }) => id === about.id) : transactions.some((entry) => entry.approval === approval);
  }

  const [me, { id }] = [session()?.principal, Object(call.body)];
  /** @param {{id?: string, original?: string, round?: string, gateway?: string}} row */
  function isSame(row) {
    if (about.gateway && row.gateway && row.gateway !== about.gateway) return false;
    if (id) return row.id === id || (type === 'settle' && row.id === `${id}:settle`);
    if (about.original) return row.original === about.original;
    if (about.round) return row.round === about.round;
    return about.id !== undefined && (row.id === about.id || row.id?.startsWith(`${about.id}:assign`));
  }
  return transactions.some((entry) => entry.type === (ENTRY_TYPES[type] ?? type) && isSame(entry) &&
      (type === 'withdrawal_confirm' || (entry.actor ?? entry.provider) === me)) ||
    grants.some((grant) => type === 'free_rounds' && grant.granted_by === me && isSame(grant)) ||
    approvals.some(({ operation, requested_by: requester }) => operation.type === type && requester === me && isSame(operation));
}

/** @param {PlayerEvent} event */
const changesOnlyMetadata = (event) =>
  event.type === 'updated' && 'metadata' in event && Object.keys(event).every((name) => HARMLESS.includes(name));

/**
 * @param {Entry} entry
 * @param {About} about
 */
function isNews(entry, { bet }) {
  const isPlay = PLAY.includes(entry.type) && !entry.actor && !entry.key;
  const concernsBet = bet !== undefined && (entry.bet === bet.id || (bet.round !== undefined && entry.round === bet.round));
  return !isPlay || !isZero(entry.written_off) || concernsBet;
}

/**
 * Throws `Outdated` if there is news, and `Unchecked` if that cannot be told.
 * @param {Change} change Without a mark, it is not checked.
 * @returns {Promise<{call: Call, news?: News}>} The request to send, and the news, which has no rows.
 */
export async function checkNews(change) {
  const { call, player: id, mark, about = {} } = change;
  if (!id || !mark) return { call };
  const recent = await readRecent(id, mark).catch((error) => Promise.reject(new Unchecked(error)));
  // The ledger can only replay such a request, and its answer tells the clerk the result.
  if (showsRequest(change, recent)) return { call };

  const news = {
    ...recent,
    events: recent.events.filter((event) => !changesOnlyMetadata(event)),
    transactions: recent.transactions.filter((entry) => isNews(entry, about)),
  };
  if (news.isCut || [news.events, news.transactions, news.free_rounds, news.approvals].some((rows) => rows.length > 0)) {
    throw new Outdated(news);
  }
  // Only metadata excuses a higher revision. Without an event that explains it, the ledger must refuse.
  const body = Object(call.body);
  const isExcused = body.if_revision !== undefined && recent.events.length > 0;
  return { call: isExcused ? { ...call, body: { ...body, if_revision: recent.player.revision } } : call, news };
}
