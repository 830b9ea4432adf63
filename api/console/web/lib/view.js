// Ties a change to what its page showed, so that nobody acts on a view that a colleague has outdated.
//
// The ledger checks a player's revision in the same step as the change. Keys, providers and gateways
// have no revision, so the console reads them again just before it sends. A change that only
// protects is exempt from both, because protection must not wait.
/** @import {Change} from './outbox.js' */
/** @import {Key, Player, Principal} from './types.js' */
import { ApiError, path, request } from './api.js';
import { messageOf } from './text.js';

/**
 * Below feature level 9 a player has no revision, and the request then has no condition.
 * @param {Change} change
 * @param {Player} [player] As the page showed it when the dialog opened.
 * @returns {Change}
 */
export function withRevision(change, player) {
  if (!player || change.protects) return change;
  const body = { ...Object(change.call.body), if_revision: player.revision };
  return { ...change, player: player.id, call: { ...change.call, body } };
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
