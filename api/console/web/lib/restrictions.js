// Finds who has set a restriction that is in force. Several people can set the same one for different
// reasons, and one change lifts it for all of them.
/** @import {PlayerEvent} from './types.js' */
import { rowsOf } from './marks.js';

/** @typedef {'withdrawals_locked' | 'frozen' | 'blocked'} Restriction */

/**
 * @param {AsyncIterable<PlayerEvent>} events Newest first.
 * @param {Exclude<Restriction, 'blocked'>} flag
 */
async function flagSettings(events, flag) {
  const found = [];
  for await (const event of events) {
    if (event[flag] === false) break;
    if (event[flag]) found.push(event);
  }
  return found;
}

/**
 * The timeline shows a request to return as the status active, like the lifting of a block. Only the
 * status before it tells them apart. In doubt, an older block is listed.
 * @param {AsyncIterable<PlayerEvent>} events Newest first.
 */
async function blockSettings(events) {
  /** @type {PlayerEvent[]} */
  const found = [];
  let mayBeLifted = false;
  for await (const event of events) {
    const { status, next_status: waiting, lapses } = event;
    const [end, later] = [event.until ?? event.next_until, found.at(-1)];
    if (status === 'active') {
      mayBeLifted = later !== undefined; // else it has lifted nothing, because the player is blocked
    } else if (status ?? waiting) {
      const wasExcluded = waiting !== undefined || (status === 'self_excluded' && !lapses);
      const hadEnded = end !== undefined && later !== undefined && Date.parse(end) <= Date.parse(later.at);
      if ((mayBeLifted && !wasExcluded) || (status === 'blocked' && hadEnded)) break;
      if ((status ?? waiting) === 'blocked' && !hadEnded) found.push(event);
      mayBeLifted = false;
    }
  }
  return found;
}

/**
 * @param {string} player
 * @param {Restriction} restriction
 * @returns {Promise<PlayerEvent[]>} Every setting since it was last lifted, newest first.
 */
export function readSettings(player, restriction) {
  const events = rowsOf(player, 'events');
  return restriction === 'blocked' ? blockSettings(events) : flagSettings(events, restriction);
}
