// Names each restriction that a change of a player would lift or shorten. The player is the one that
// the page showed; view.js makes sure that the change applies to no other.
/** @import {Limit, Player} from './types.js' */
import { formatMoney, toUnits } from './amount.js';
import { endText, findLimit, limitName } from './player.js';
import { distinct } from './warnings.js';

/**
 * A waiting block cannot be loosened. But its exclusion may run out while the page is open, and that
 * raises no revision. The browser's clock may be wrong, so the warning states the condition.
 * @param {Player} player
 * @param {string} [until] The block's new end. Without it, the block is lifted.
 */
function blockWarning(player, until) {
  const present = player.restriction ?? player;
  const awaitsRequest = present.return_wait_s !== undefined && !present.returns_at;
  const mayHaveBegun = present.next_status === 'blocked' && !awaitsRequest;
  if (present.status !== 'blocked' && !mayHaveBegun) return undefined;
  const end = mayHaveBegun ? present.next_until : present.until;
  if (until && end && Date.parse(until) >= Date.parse(end)) return undefined;
  const effect = `${until ? 'shortens' : 'lifts'} the block ${endText(end, player)}.`;
  return mayHaveBegun ? `If the break or self-exclusion has ended by now, this ${effect}` : `This ${effect}`;
}

/**
 * A self-exclusion keeps a block beneath it, so it loosens nothing.
 * @param {Player} player
 * @param {{status: string, until?: string}} wanted
 */
export function statusWarnings(player, { status, until }) {
  const present = player.restriction ?? player;
  if (status === 'blocked') return distinct([until && blockWarning(player, until)]);
  if (status !== 'active') return [];
  return distinct([
    player.status === 'closed' && 'This reopens the account.',
    player.records_kept && 'Its records are then no longer protected: they can be changed, and erased without compliance.',
    blockWarning(player),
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
