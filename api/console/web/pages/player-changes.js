// Who changed a player's status and limits, when and why.
/** @import {Player, PlayerEvent, Status} from '../lib/types.js' */
import { limitName, zoneOf } from '../actions/player.js';
import { formatMoney } from '../lib/amount.js';
import { getSome, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { formatDuration, label } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { personLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { none, time } from '../ui/widgets.js';

/**
 * "Self-excluded until 2026-06-30 23:59:59 Europe/Malta".
 * @param {Status} state
 * @param {Player} player
 */
export function statusText({ status, until, lapses, return_wait_s: wait, returns_at: returns }, player) {
  /** @param {string} at */
  const local = (at) => `${formatTime(at, zoneOf(player))} ${zoneOf(player)}`;
  if (returns) return `Asked to return; self-excluded until ${local(returns)}`;
  if (until && lapses) return `On a break until ${local(until)}`;
  if (until && wait !== undefined) {
    return `Self-excluded until the player asks to return, at the earliest on ${local(until)}`;
  }
  if (until) return `${label(status)} until ${local(until)}`;
  return `${label(status)}${['blocked', 'self_excluded'].includes(status) ? ' with no end' : ''}`;
}

/**
 * @param {PlayerEvent} event
 * @param {Player} player
 */
function changes(event, player) {
  const { type, status, frozen, limits = [], reminder_s: reminder, currencies } = event;
  const lines = [
    type !== 'updated' && label(type),
    status && statusText({ ...event, status }, player),
    event.copied_from && `Copied from ${event.copied_from}`,
    event.same_person_as !== undefined && (event.same_person_as ? `Linked to ${event.same_person_as}` : 'Unlinked'),
    event.rule_set !== undefined && `Rule set: ${event.rule_set ?? 'none'}`,
    frozen !== undefined && (frozen ? 'Frozen' : 'Unfrozen'),
    event.withdrawals_locked !== undefined &&
      `Withdrawals ${event.withdrawals_locked ? 'locked' : 'unlocked'}`,
    ...limits.map((limit) => `${limitName(limit)}: ${limit.amount === null
      ? `limit in ${limit.currency} removed` : formatMoney(limit.amount, limit.currency)}`),
    reminder !== undefined && (reminder ? `Reminder every ${formatDuration(reminder)}` : 'No reminder'),
    currencies && `Currencies: ${currencies.join(', ') || 'any'}`,
    event.time_zone && `Time zone: ${event.time_zone}`,
  ].filter(Boolean);
  return lines.length > 0 ? lines.map((line) => div({}, line)) : 'Metadata';
}

/** @param {Player} player */
export const changeList = (player) => paged(
  (after) => getSome(path`/players/${player.id}/timeline`, 'events', { after, limit: 5 }),
  (/** @type {{events: PlayerEvent[], next: string | null}} */ { events }) => table(events, [
    { title: 'Time', cell: (event) => time(event.at) },
    { title: 'Change', cell: (event) => changes(event, player), class: 'wrap' },
    { title: 'By', cell: (event) => personLink(event.principal) },
    { title: 'Reason', cell: ({ reason }) => reason && h('bdi', {}, reason), class: 'wrap' },
  ], none('No changes are recorded.')),
  'changes');
