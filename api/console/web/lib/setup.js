// A rule set's terms and a set of game weights as text.
/** @import {GameWeights, RuleSet} from './types.js' */
import { formatMoney } from './amount.js';
import { formatDuration, limitText } from './text.js';

/**
 * @param {RuleSet} set
 * @returns {[string, string][]}
 */
export const ruleSetFacts = ({ return_wait_s: wait, max_wagering: wagering, ...set }) => [
  ['A higher limit', `Waits ${formatDuration(set.cooling_off_s)}${
    set.confirm_increase ? ', then needs confirmation' : ''}`],
  ['A self-exclusion', wait === undefined ? 'Ends on its last day'
    : `Ends ${formatDuration(wait)} after the player asks to return`],
  ['A withdrawal', set.withdrawals_no_expiry ? 'Never expires' : 'Can expire'],
  ['Highest wagering', wagering === undefined ? 'Any' : `${wagering} times`],
  ...(set.default_limits ?? []).map((limit) => /** @type {[string, string]} */
    ([`${limitText(limit)} (default)`, formatMoney(limit.amount, limit.currency)])),
];

/**
 * @param {GameWeights} weights
 * @returns {[string, string][]}
 */
export const weightFacts = (weights) => [
  ...weights.rules.map(({ provider, game = 'All games', percent }) =>
    /** @type {[string, string]} */ ([`${game} at ${provider}`, `${percent}%`])),
  ['Other games', `${weights.default}%`],
];
