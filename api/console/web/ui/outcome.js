// The badge of a ledger entry.
/** @import {Entry} from '../lib/types.js' */
import { get, path } from '../lib/api.js';
import { limitText } from '../lib/text.js';
import { scopeOf } from './links.js';
import { badge } from './widgets.js';

/**
 * @param {Entry} entry
 * @returns {Promise<Entry>}
 */
const lookUp = (entry) => get(path`/transactions/${entry.id}`, scopeOf(entry));

/**
 * Says which limit rejected the entry, or how the review of a win has ended. Some lists lack that, so
 * the entry is then looked up; if that fails, the badge keeps its general text.
 * @param {string} state
 * @param {Entry} entry
 */
export function entryBadge(state, entry) {
  const element = badge(state);
  if (state === 'self_excluded') element.textContent = 'Break or self-exclusion'; // one code rejects for both
  if (state === 'limit_reached') {
    Promise.resolve(entry.limit ? entry : lookUp(entry)).then(({ limit }) => {
      if (limit) element.textContent = `${limitText(limit)} reached`;
    }, () => {});
  }
  if (state === 'sent_for_review') {
    lookUp(entry).then((found) => found.state && element.replaceWith(badge(found.state)), () => {});
  }
  return element;
}
