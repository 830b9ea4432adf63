// A bonus's terms, and an entry's bonus part, as text.
/** @import {Balance, Bonus, BonusTerms, Entry, Operation, RoundsTerms} from './types.js' */
import { formatAmount, formatIn, formatMoney, isZero, negate } from './amount.js';
import { get, path } from './api.js';
import { formatDuration } from './text.js';

/**
 * @param {BonusTerms} terms
 * @param {string} currency
 * @returns {[string, string | undefined][]}
 */
export const termFacts = (terms, currency) => [
  ['Wagering', terms.wagering === 0 ? 'None: it is cash at once'
    : `${terms.wagering} times, in ${terms.counts === 'all' ? 'any stakes' : 'bonus funds'}`],
  ['Lasts', formatDuration(terms.expires_s)],
  ['Spent first', terms.spend === 'bonus_first' ? 'Bonus funds' : 'Cash'],
  ['Maximum bet', terms.max_bet && formatMoney(terms.max_bet, currency)],
  ['Maximum payout', terms.max_conversion ? formatMoney(terms.max_conversion, currency) : 'None'],
  ['A withdrawal', terms.on_withdrawal === 'keep' ? 'Keeps it' : 'Forfeits it'],
  ['Game weights', terms.weights],
  ['Free spins', terms.free_spins &&
    `${terms.free_spins.game ?? 'Any game'} at ${terms.free_spins.provider}`],
  ['Free spins’ reference', terms.free_spins?.reference],
  ['Spins won after conversion', terms.late_spins === 'review' ? 'Held for review' : undefined],
  ['For the deposit', terms.deposit && `${terms.deposit.id} at ${terms.deposit.gateway}`],
  ['Campaign', terms.campaign],
];

/**
 * @param {RoundsTerms} terms
 * @param {string} currency
 * @returns {[string, string | undefined][]}
 */
export const roundsFacts = ({ rounds, bet, expires_s: seconds, bonus }, currency) => [
  ['Free rounds', `${rounds} at ${formatAmount(bet, bet.includes('.') ? 2 : 0)} ${currency}, ` +
    `within ${formatDuration(seconds)}`],
  ['Wins are', bonus ? 'A bonus with these terms' : 'Cash, without a maximum'],
  ['Bonus funds', bonus?.amount && formatMoney(bonus.amount, currency)],
  ...(bonus ? termFacts({ ...bonus, free_spins: undefined }, currency) : []),
];

/**
 * Nothing unless the operation grants a bonus or free rounds.
 * @param {Operation} operation
 * @returns {[string, string | undefined][]}
 */
export function grantFacts({ terms, free_rounds: rounds, bonus_amount: amount = '0', wagering_left: left, currency = '' }) {
  if (rounds) return roundsFacts(rounds, currency);
  return !terms ? [] : [
    ['Bonus funds', formatMoney(amount, currency)],
    ['Left to wager', left && `${formatMoney(left, currency)}, whatever the terms below say`],
    ...termFacts(terms, currency),
  ];
}

/**
 * Such as "6.00 bonus" or "80.00 converted"; empty if the entry has no bonus part.
 * @param {Pick<Entry, 'type' | 'bonus_amount' | 'bonus_converted' | 'bonus_state' | 'currency'>} entry
 */
export function bonusPart({ type, bonus_amount: part = '0', bonus_converted: cash = '0', bonus_state: state, currency }) {
  const ownAmount = type.startsWith('bonus_');
  const forfeits = ['withdrawal', 'refund', 'chargeback'].includes(type);
  const lost = ['win', 'settle', 'win_release'].includes(type) && (state === 'forfeited' || state === 'expired');
  return [
    !ownAmount && !isZero(part) &&
      `${formatIn(part, currency)} ${lost ? `lost with the ${state} bonus` : `bonus${forfeits ? ' forfeited' : ''}`}`,
    !isZero(cash) && (cash.startsWith('-')
      ? `${formatIn(negate(cash), currency)} of converted cash taken back`
      : `${formatIn(cash, currency)} converted to cash`),
  ].filter(Boolean).join(', ');
}

/**
 * For the confirmation of another action.
 * @param {string} player
 * @param {(bonus: Bonus) => boolean} forfeits Whether the action ends this active bonus.
 */
export async function forfeitWarnings(player, forfeits) {
  /** @type {{balances: Balance[]}} */
  const { balances } = await get(path`/players/${player}/balances`);
  /** @type {{bonuses: Bonus[]}[]} */
  const pages = await Promise.all(balances.filter((each) => each.bonus_balance).map(({ currency }) =>
    get(path`/players/${player}/bonuses`, { status: 'active', currency })));
  return pages.flatMap((page) => page.bonuses).filter(forfeits).map(({ funds, currency, free_spins: spins }) =>
    `This forfeits a bonus with ${formatMoney(funds, currency)}${
      spins ? ', and all that its free spins still win' : ''}, which cannot be undone.`);
}
