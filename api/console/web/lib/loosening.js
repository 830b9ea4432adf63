// Names each restriction that a change of a player would lift or shorten. The player is the one that
// the page showed; view.js makes sure that the change applies to no other.
/** @import {Limit, Player} from './types.js' */
import { formatMoney, toUnits } from './amount.js';
import { endText, findLimit, limitName } from './player.js';
import { distinct } from './warnings.js';

/**
 * A self-exclusion keeps a block beneath it, and a block that waits for one is never shortened.
 * @param {Player} player
 * @param {{status: string, until?: string}} wanted
 */
export function statusWarnings(player, { status, until }) {
  const present = player.restriction ?? player;
  const block = present.status === 'blocked' && `the block ${endText(present.until, player)}`;
  if (status === 'blocked') {
    const isShorter = until !== undefined && (!present.until || Date.parse(until) < Date.parse(present.until));
    return distinct([block && isShorter && `This shortens ${block}.`]);
  }
  if (status !== 'active') return [];
  return distinct([
    player.status === 'closed' && 'This reopens the account.',
    player.records_kept && 'Its records are then no longer protected: they can be changed, and erased without compliance.',
    block && `This lifts ${block}.`,
    present.return_wait_s !== undefined && 'This ends the self-exclusion after its waiting period.',
  ]);
}

/** @param {Limit} limit */
const limitText = (limit) => `the limit of ${formatMoney(limit.amount, limit.currency)} on ${limitName(limit).toLowerCase()}`;

/**
 * @param {Player} player
 * @param {Omit<Limit, 'used' | 'amount'> & {amount: string | null}} wanted Null removes the limit.
 */
export function limitWarnings(player, wanted) {
  const present = findLimit(player, wanted);
  if (!present) return [];
  if (wanted.amount === null) return [`This removes ${limitText(present)}.`];
  return toUnits(wanted.amount) > toUnits(present.amount) ? [`This raises ${limitText(present)}.`] : [];
}

/**
 * @param {Player} player
 * @param {string} wanted Empty for no rule set.
 */
export function ruleSetWarnings({ rule_set: present, limits }, wanted) {
  if (!present || present === wanted) return [];
  const defaults = limits.filter((limit) => limit.set_by === 'rule_set');
  return [`This ends the terms of the rule set “${present}”.`,
    ...defaults.map((limit) => `This ${wanted ? 'may raise or remove' : 'removes'} ${limitText(limit)}.`)];
}
