// Finds who has set a restriction that is in force. Several people can set the same one for different
// reasons, and one change lifts it for all of them.
/** @import {PlayerEvent} from './types.js' */
import { get, path } from './api.js';

/** @typedef {'withdrawals_locked' | 'frozen' | 'blocked'} Restriction */
/** @typedef {PlayerEvent & {mayBeLifted?: boolean}} Setting */

/**
 * @param {string} player
 * @returns {AsyncGenerator<PlayerEvent>} Newest first.
 */
async function* eventsOf(player) {
  for (let after, limit = 20; after !== null; limit = 1000) { // most searches end within the first few rows
    /** @type {{events: PlayerEvent[], next: string | null}} */
    const { events, next } = await get(path`/players/${player}/timeline`, { after, limit });
    yield* events;
    after = next;
  }
}

/**
 * Whether a block that was set during a break or self-exclusion was to end no later than that.
 * @param {string} player
 * @param {PlayerEvent} block
 */
export async function isOutlasted(player, { number, next_until: end }) {
  for await (const { number: own, status, until, returns_at: returns } of eventsOf(player)) {
    if (own >= number || (status !== 'self_excluded' && !returns)) continue;
    const excludedUntil = returns ?? until;
    return !excludedUntil || (end !== undefined && Date.parse(end) <= Date.parse(excludedUntil));
  }
  return false;
}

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
 * The timeline shows a return without a wait as the status active, like the lifting of a block. So
 * that status, if it follows a self-exclusion, leaves the older blocks in doubt.
 * @param {AsyncIterable<PlayerEvent>} events Newest first.
 */
async function blockSettings(events) {
  /** @type {Setting[]} */
  const found = [];
  let [becameActive, mayBeLifted] = [false, false];
  for await (const event of events) {
    const status = event.status ?? event.next_status;
    if (status === undefined || status === 'closed') continue; // closing keeps the status beneath it
    const wasExcluded = event.next_status !== undefined || (status === 'self_excluded' && !event.lapses);
    const [end, later] = [event.until ?? event.next_until, found.at(-1)];
    const hadEnded = end !== undefined && later !== undefined && Date.parse(end) <= Date.parse(later.at);
    if ((becameActive && !wasExcluded) || (event.status === 'blocked' && hadEnded)) break;
    mayBeLifted ||= becameActive;
    if (status === 'blocked' && !hadEnded) found.push({ ...event, mayBeLifted });
    // After the newest block, that status has lifted nothing, because the player is blocked.
    becameActive = status === 'active' && !event.returns_at && later !== undefined;
  }
  return found;
}

/**
 * @param {string} player
 * @param {Restriction} restriction
 * @returns {Promise<Setting[]>} Every setting since it was last lifted, newest first.
 */
export function readSettings(player, restriction) {
  const events = eventsOf(player);
  return restriction === 'blocked' ? blockSettings(events) : flagSettings(events, restriction);
}
