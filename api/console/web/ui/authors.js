// Lists who has set a player's restriction, when and why.
/** @import {Restriction, Setting} from '../lib/restrictions.js' */
/** @import {Player} from '../lib/types.js' */
import { div, fill } from '../lib/dom.js';
import { readSettings } from '../lib/restrictions.js';
import { formatTime } from '../lib/time.js';

const VERBS = { withdrawals_locked: 'Locked', frozen: 'Frozen', blocked: 'Blocked' };

/** @param {Player} player Also counts a block that waits, or that lies beneath a closed account. */
export function hasBlock(player) {
  const { status, next_status: next } = player.restriction ?? player;
  return (next ?? status) === 'blocked';
}

/**
 * @param {Player} player
 * @param {Restriction} restriction One that is in force.
 * @param {string} text Shown at once, above the list.
 */
export function withAuthors({ id }, restriction, text) {
  const element = div({}, text);
  /** @param {Setting} setting */
  const lineOf = ({ principal, at, reason, mayBeLifted }) =>
    div('muted', `${VERBS[restriction]} by ${principal} on ${formatTime(at)}${reason ? `: “${reason}”` : '.'}`,
      mayBeLifted && ' This one may have been lifted since.');
  readSettings(id, restriction).then(
    (events) => fill(element, text, events.map(lineOf)),
    () => fill(element, text, div('muted', 'Who set this: not checked. The player’s changes could not be read.')));
  return element;
}
