// Ties a change to what its page showed, so that nobody acts on a view that a colleague has outdated.
//
// A change of a player or their money takes along the page's mark, which news.js checks before each
// attempt. If it can carry a revision, the ledger also checks that in the same step as the change.
// Keys, providers and gateways have no revision, so the console reads them again just before it
// sends. A change that only protects is exempt from all this, because protection must not wait.
/** @import {Marks} from './marks.js' */
/** @import {Change} from './outbox.js' */
/** @import {Key, Player, Principal} from './types.js' */
import { ApiError, path, request } from './api.js';
import { pageMarks, readMark } from './marks.js';
import { messageOf } from './text.js';

/**
 * The marks of a dialog that opens now: those of its page, or else one of this moment.
 * @param {string} [player]
 * @returns {Promise<Marks>}
 */
export async function openingMarks(player) {
  const marks = pageMarks();
  if (player && !marks.has(player)) marks.set(player, await readMark(player));
  return marks;
}

/**
 * Prepares a change, and ties it to its player's mark.
 * @param {() => Change | Promise<Change>} prepare
 * @param {Marks} marks The dialog's. It gets the player's mark if only the form has named the player.
 * @param {Player} [shown] Given if the request takes a revision.
 * @returns {Promise<Change>}
 */
export async function withMark(prepare, marks, shown) {
  let change = await prepare();
  const player = shown?.id ?? change.player;
  if (!player || change.protects) return change;
  if (!shown && !marks.has(player)) {
    marks.set(player, await readMark(player));
    change = await prepare(); // so that its warnings are no older than the mark
  }
  const mark = marks.get(player);
  if (!mark) throw new Error('This page could not read all of the player’s history. Reload the page, and try again.');
  const call = shown ? { ...change.call, body: { ...Object(change.call.body), if_revision: mark.revision } } : change.call;
  return { ...change, call, player, mark };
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
