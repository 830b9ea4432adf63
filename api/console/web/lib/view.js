// Ties a change to what its page showed, so that nobody acts on a view that a colleague has outdated.
//
// A page that shows a player first records its *view* of that player. A request that moves money takes
// along the view's last seq, so that the server can tell what is new. A change of the player takes
// along the revision, which the ledger checks in the same step as the change.
// Keys, providers and gateways have no revision, so the console reads them again just before it
// sends. A change that only protects is exempt from all this, because protection must not wait.
/** @import {Change} from './outbox.js' */
/** @import {Key, Player, PlayerEvent, Principal} from './types.js' */
import { ApiError, path, request } from './api.js';
import { isJudged, previewed } from './preview.js';
import { pageSignal } from './router.js';
import { can } from './session.js';
import { messageOf } from './text.js';

/**
 * @typedef {object} View
 * @property {number} seq Of the player's newest entry, or 0.
 * @property {number} [revision]
 * @property {number} event The number of the player's newest change, or 0.
 */

/** @typedef {Map<string, View | null>} Views By player. Null if the view could not be read. */

/** @type {WeakMap<AbortSignal, Views>} By visit of a page. */
const visits = new WeakMap();

/**
 * These reads outlive the page, which may reload behind a dialog.
 * @param {string} target
 * @param {import('./types.js').Query} [query]
 */
const read = (target, query) => request({ path: target, query, signal: AbortSignal.timeout(10_000) });

/**
 * @param {string} id
 * @returns {Promise<PlayerEvent[]>} Newest first.
 */
const readEvents = async (id) => (await read(path`/players/${id}/timeline`, { limit: 50 })).events;

/**
 * @param {string} id
 * @returns {Promise<View>}
 */
async function readView(id) {
  const [newest] = await readEvents(id); // first, so that any later revision has a later event
  /** @type {Player} */
  const { last_seq: seq = 0, revision } = await read(path`/players/${id}`);
  return { seq, revision, event: newest?.number ?? 0 };
}

/**
 * Reads what a page shows of a player, after recording the view. A first read tells who the player
 * is. A view that cannot be read does not fail the page, because a protection needs none.
 * @template T
 * @param {() => Promise<T>} readPage
 * @param {(found: T) => string | false | undefined} playerOf Nothing if the page offers no action.
 */
export async function readViewed(readPage, playerOf) {
  const views = visits.get(pageSignal()) ?? new Map();
  visits.set(pageSignal(), views);
  const found = await readPage();
  const id = can('support') && playerOf(found);
  if (!id) return found;
  views.set(id, await readView(id).catch(() => null));
  return readPage();
}

/**
 * The views of a dialog that opens now: those of its page, or else one of this moment. They are a
 * copy, so that a page that reloads behind the dialog does not renew them.
 * @param {string} [player]
 * @returns {Promise<Views>}
 */
export async function openingViews(player) {
  const views = new Map(visits.get(pageSignal()));
  if (player && !views.has(player)) views.set(player, await readView(player));
  return views;
}

/**
 * @param {Change} change
 * @param {object} fields
 * @returns {Change}
 */
const withFields = (change, fields) => ({ ...change, call: { ...change.call, body: { ...Object(change.call.body), ...fields } } });

/**
 * Ties a change to its player's view. One that moves money also gets its preview and its notices.
 * @param {Change} change
 * @param {Views} views The dialog's. It gets the player's view if only the form has named the player.
 * @param {Player} [shown] Given if the request takes a revision.
 * @returns {Promise<Change>}
 */
export async function withView(change, views, shown) {
  const [player, movesMoney] = [shown?.id ?? change.player, isJudged(change)];
  if (change.protects || change.approval || !(shown || movesMoney)) return change;
  if (!player) return previewed(change);
  if (!shown && !views.has(player)) views.set(player, await readView(player));
  const view = views.get(player);
  if (!view) throw new Error('This page could not read the player’s history. Reload the page, and try again.');
  if (movesMoney) return previewed(withFields(change, { since_seq: view.seq }));
  return { ...withFields(change, { if_revision: view.revision }), player, view };
}

/** The members of an event that are no setting, or only the metadata. */
const HARMLESS = ['number', 'at', 'type', 'principal', 'key', 'reason', 'metadata'];

/**
 * A back end may write a player's metadata at any time, and that must not stop staff.
 * @param {Change} change One that the ledger has refused as stale.
 * @returns {Promise<Change | undefined>} With the present revision, if no other setting has changed.
 */
export async function despiteMetadata(change) {
  const { player, view } = change;
  if (!player || !view) return undefined;
  const { revision } = await read(path`/players/${player}`);
  const events = await readEvents(player);
  const known = events.findIndex(({ number }) => number === view.event);
  const isHarmless = (/** @type {PlayerEvent} */ event) =>
    event.type === 'updated' && 'metadata' in event && Object.keys(event).every((name) => HARMLESS.includes(name));
  return known > 0 && events.slice(0, known).every(isHarmless) ? withFields(change, { if_revision: revision }) : undefined;
}

/** @param {Key | Principal} subject A sign-on renews its key's times, which is nobody's decision. */
const settingsOf = (subject) => JSON.stringify('key' in subject
  ? [subject.disabled, subject.scopes, subject.allowance, subject.kind !== 'sso' && subject.expires_at]
  : subject);

/**
 * Throws `stale`, as the ledger does for a player, unless the settings are still those of the page.
 * @param {Change} change
 * @param {Key | Principal} [shown]
 */
export async function checkSettings(change, shown) {
  if (!shown || change.protects) return;
  const target = 'key' in shown ? path`/keys/${shown.key}` : path`/${shown.role}s/${shown.id}`;
  const present = await request({ path: target }).catch((error) => {
    throw new Error(`The change was not sent, because the present settings could not be read. ${messageOf(error)}`);
  });
  if (settingsOf(present) !== settingsOf(shown)) throw new ApiError(409, { code: 'stale' });
}
