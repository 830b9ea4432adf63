// A player's name, status, limits and changes, in words.
/** @import {Limit, Player, PlayerEvent, PlayerSummary, Status} from './types.js' */
import { formatMoney } from './amount.js';
import { formatDuration, label } from './text.js';
import { formatTime, knownZone } from './time.js';

/**
 * The casino chooses the keys of the metadata, so this knows their usual spellings.
 * @param {PlayerSummary} player
 */
export function identityOf({ metadata: pairs = {} }) {
  const known = new Map(Object.entries(pairs).map(([key, value]) => [key.toLowerCase().replace(/[^a-z]/g, ''), value.trim()]));
  const first = (/** @type {string[]} */ ...keys) => keys.map((key) => known.get(key)).find(Boolean);
  const parts = [first('firstname', 'givenname'), first('lastname', 'surname', 'familyname')].filter(Boolean);
  const name = parts.length === 2 ? parts.join(' ') : first('fullname', 'name', 'displayname') ?? parts[0];
  return { name, email: first('email', 'emailaddress') };
}

const SETTERS = new Map([['operator', ' (casino’s)'], ['rule_set', ' (default)']]);

/** @param {{kind: string, period: string, set_by?: string}} limit */
export const limitName = ({ kind, period, set_by: setter = '' }) =>
  `${label(kind)} per ${period}${SETTERS.get(setter) ?? ''}`;

/**
 * The limit that a request would replace. The casino's limit stands beside the player's own.
 * @param {Player} player
 * @param {Omit<Limit, 'used' | 'amount'>} asked
 */
export const findLimit = ({ limits }, asked) => limits.find(({ kind, period, currency, set_by: setter }) =>
  kind === asked.kind && period === asked.period && currency === asked.currency &&
  (setter === 'operator') === (asked.set_by === 'operator'));

/** @param {Player} player */
export const zoneOf = (player) => knownZone(player.time_zone ?? undefined);

/**
 * @param {string} at
 * @param {Player} player
 */
const localTime = (at, player) => `${formatTime(at, zoneOf(player))} ${zoneOf(player)}`;

/**
 * @param {string | undefined} until
 * @param {Player} player
 */
export const endText = (until, player) => (until ? `until ${localTime(until, player)}` : 'with no end');

/**
 * @param {Status} state
 * @param {Player} player
 */
function presentStatusText({ status, until, lapses, return_wait_s: wait, returns_at: returns }, player) {
  if (returns) return `Asked to return; self-excluded ${endText(returns, player)}`;
  if (until && lapses) return `On a break ${endText(until, player)}`;
  if (until && wait !== undefined) {
    return `Self-excluded until the player asks to return, at the earliest on ${localTime(until, player)}`;
  }
  return ['blocked', 'self_excluded'].includes(status) ? `${label(status)} ${endText(until, player)}` : label(status);
}

/**
 * "Self-excluded until 2026-06-30 23:59:59 Europe/Malta, then blocked with no end".
 * @param {Status} state
 * @param {Player} player
 */
export const statusText = (state, player) =>
  presentStatusText(state, player) + (state.next_status ? `, then blocked ${endText(state.next_until, player)}` : '');

/** @param {PlayerEvent} event */
const labelText = ({ name, value, since = '' }) =>
  `Label ${name} = ${value}${Date.parse(since) > 0 ? `, since ${formatTime(since)}` : ''}`;

/**
 * An event has what was asked for. A higher limit, a removal or looser terms apply only later, if at all.
 * @param {PlayerEvent & {isOutlasted?: boolean}} event
 * @param {Player} player
 */
export function eventLines(event, player) {
  const { type, status, frozen, limits = [], reminder_s: reminder, currencies } = event;
  const lines = [
    type === 'labeled' ? labelText(event) : type !== 'updated' && label(type),
    status && statusText({ ...event, status }, player),
    event.next_status && (event.isOutlasted ? 'Block without effect: the break or self-exclusion lasts longer'
      : `After the break or self-exclusion: blocked ${endText(event.next_until, player)}`),
    event.keep_records && 'Records kept',
    event.erase && 'Records erased',
    event.copied_from && `Copied from ${event.copied_from}`,
    event.same_person_as !== undefined && (event.same_person_as ? `Linked to ${event.same_person_as}` : 'Unlinked'),
    event.rule_set !== undefined && `Rule set: ${event.rule_set ?? 'none'}`,
    frozen !== undefined && (frozen ? 'Frozen' : 'Unfrozen'),
    event.withdrawals_locked !== undefined &&
      `Withdrawals ${event.withdrawals_locked ? 'locked' : 'unlocked'}`,
    ...limits.map((limit) => `${limitName(limit)}: ${limit.amount === null
      ? `removal of the limit in ${limit.currency}` : formatMoney(limit.amount, limit.currency)}${type === 'created' ? '' : ' requested'}`),
    reminder !== undefined && (reminder ? `Reminder every ${formatDuration(reminder)}` : 'No reminder'),
    currencies && `Currencies: ${currencies.join(', ') || 'any'}`,
    event.time_zone && `Time zone: ${event.time_zone}`,
  ].filter(Boolean);
  return lines.length > 0 ? lines : ['Metadata'];
}
