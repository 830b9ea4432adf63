// Makes a request that moves money take effect once. The request, with its id, is stored before it
// is sent, and stays stored until the ledger has decided it. Until then the console offers only to
// send that same request again, in every tab, also after a restart or a new sign-in.
/** @import {Call} from './api.js' */
import { ApiError, request } from './api.js';
import { session } from './session.js';
import { sleep } from './time.js';

const ATTEMPTS = 3;
const TIMEOUT_MS = 35_000; // longer than any server deadline

/** The responses that are decisions of the ledger, or that no attempt could have avoided. */
const FINAL = [400, 404, 409, 422];

/**
 * @typedef {object} Change A request, with the text of its confirmation.
 * @property {Call} call
 * @property {Call[]} [further] Sent after it, in order. Not for money: one of two requests can fail
 *   or wait for approval.
 * @property {[string, string | false | undefined][]} facts
 * @property {string} [result] What it does to the player's money, in one sentence.
 * @property {(string | import('./types.js').Warning)[]} [warnings]
 * @property {import('./types.js').Forecast} [preview]
 */

/** Ids are unique per principal, so another principal's retry would be a second transaction. */
const item = () => `florin.outbox.${session()?.principal}`;

/** @returns {(Change & {title: string}) | null} */
export const unresolved = () => JSON.parse(localStorage.getItem(item()) ?? 'null');

/** Gives up on the stored request, whose outcome stays unknown. */
export const discardUnresolved = () => localStorage.removeItem(item());

/** @param {string} prefix */
export function newId(prefix) {
  const [high, low] = crypto.getRandomValues(new BigUint64Array(2));
  return `${prefix}-${high.toString(36)}${low.toString(36)}`;
}

/**
 * @param {Change} change
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>} The last response.
 */
export async function sendAll({ call, further = [] }, signal) {
  const results = [];
  for (const each of [call, ...further]) results.push(await request({ ...each, signal }));
  return results.at(-1);
}

/**
 * @param {string} title
 * @param {Change} change
 */
export async function sendOnce(title, change) {
  const [name, stored] = [item(), JSON.stringify({ title, ...change })];
  // A slow attempt can end after a retry has been decided and another request has been stored.
  const forget = () => localStorage.getItem(name) === stored && localStorage.removeItem(name);
  let uncertain = unresolved() !== null;
  localStorage.setItem(name, stored);
  for (let attempt = 1; ; attempt++) {
    try {
      const result = await sendAll(change, AbortSignal.timeout(TIMEOUT_MS));
      forget();
      return { ...result, replayed: result.replayed && !uncertain }; // by an earlier request
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      uncertain = (uncertain || error.uncertain) && !FINAL.includes(error.status);
      if (!error.transient || attempt === ATTEMPTS) {
        if (!uncertain) forget();
        throw error;
      }
    }
    await sleep(400 * attempt);
  }
}
