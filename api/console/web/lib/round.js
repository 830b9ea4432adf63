// What a round means for a decision on one of its wins.
/** @import {Bonus, Entry, Round} from './types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from './amount.js';
import { ApiError, get, path } from './api.js';
import { formatTime } from './time.js';

/**
 * @param {{round?: string, provider?: string, player?: string}} name
 * @param {number} [limit] Of its transactions.
 * @returns {Promise<Round>}
 */
export const readRound = ({ round = '', provider, player }, limit = 1) =>
  get(path`/rounds/${round}`, { provider, player, limit });

/** @param {Entry} entry */
export const owner = ({ provider, player }) => ({ provider, player });

/**
 * A round that is too large to read is voided one transaction at a time.
 * @param {unknown} error
 */
function unlessTooLarge(error) {
  if (!(error instanceof ApiError && error.status === 413)) throw error;
  return undefined;
}

/** @param {Entry} entry */
export const roundOf = async (entry) => (entry.round ? readRound(entry, 1000).catch(unlessTooLarge) : undefined);

/** @param {Round} round */
export const voidWarnings = ({ voids = [] }) => voids.map(({ amount, currency, actor, at, reason }) =>
  `${actor} voided a win of ${formatMoney(amount, currency)} in this round on ${formatTime(at)}: “${reason}”`);

/**
 * What the provider has paid for the round or, given a bet, for all but the round's other bets. The
 * ledger checks the same sum when it books a missing win.
 * @param {Round} round Without a standing settle.
 * @param {string} [bet]
 */
export function wonFor({ won, transactions, wins_elsewhere: elsewhere = [] }, bet) {
  const applied = transactions.filter(({ outcome }) => outcome === 'applied');
  const isOtherBet = (/** @type {string | undefined} */ id) => id !== bet && applied.some((each) => each.type === 'bet' && each.id === id);
  const others = [...applied, ...elsewhere].filter((win) => bet && win.type === 'win' && isOtherBet(win.bet) &&
    win.lifecycle !== 'reversed' && !applied.some((each) => each.type === 'rollback' && each.original === win.id));
  return sum([won, ...others.map((win) => negate(win.requested ?? win.amount))]);
}

/**
 * The settle that a win has replaced. Voiding only the win leaves that part with the player.
 * @param {Entry} win
 * @param {Round} [round]
 * @returns {{settle?: Entry, warning: string} | undefined}
 */
export function replacedBy(win, round) {
  if (win.type !== 'win') return undefined;
  const applied = round?.transactions.filter(({ outcome }) => outcome === 'applied') ?? [];
  const standing = applied.filter(({ id }) => !applied.some((each) => each.type === 'rollback' && each.original === id));
  const settle = standing.findLast(({ type }) => type === 'settle');
  const others = standing.filter(({ type, id }) => type === 'win' && id !== win.id);
  const isWhole = round?.next === null && applied.some(({ type }) => type === 'settle');
  const replaced = !isWhole ? win.replaces ?? '0' : !settle || settle.seq > win.seq ? '0' : sum([
    round.settle_amount ?? '0', ...[round.provisional, ...others.map((each) => each.replaces)].map((part) => negate(part ?? '0'))]);
  if (toUnits(replaced) <= 0n) return undefined;
  const stays = toUnits(replaced) < toUnits(win.amount) ? replaced : win.amount;
  return {
    settle: isWhole ? settle : undefined,
    warning: `This win replaced ${formatMoney(stays, win.currency)} that staff had paid as a missing win. ` +
      'The player keeps that payment until it is voided too.',
  };
}

/**
 * The round whose settle the win may repeat: that of its bet, or else its own.
 * @param {Entry} win
 * @returns {Promise<Round | undefined>}
 */
export async function settledRound(win) {
  /** @param {unknown} error */
  const unlessUnknown = (error) => (error instanceof ApiError && error.status === 404 ? undefined : unlessTooLarge(error));
  if (win.type === 'settle' || !isZero(win.replaces)) return undefined; // the ledger has matched it
  /** @type {Entry | undefined} */
  const bet = win.bet ? await get(path`/transactions/${win.bet}`, owner(win)).catch(unlessUnknown) : undefined;
  for (const name of new Set([bet?.round, win.round])) {
    const round = name ? await readRound({ ...owner(win), round: name }).catch(unlessUnknown) : undefined;
    if (round?.provisional !== undefined && round.currency === win.currency) return round;
  }
  return undefined;
}

/**
 * A bet of feature level 4 has no reference, nor has that of a provider who sends it only with wins.
 * @param {Round} round
 */
export async function spinWarnings({ transactions, player, provider, currency }) {
  if (!transactions.some(({ type, kind, spins }) => type === 'bet' && kind === 'freespin' && !spins)) return [];
  /** @type {{bonuses: Bonus[]}} */
  const { bonuses } = await get(path`/players/${player}/bonuses`, { currency });
  const bonus = bonuses.find(({ free_spins: spins }) => spins?.reference && spins.provider === provider);
  return bonus ? [`This free spin may belong to the bonus ${bonus.id}, but its bet does not say so. It would be ` +
    'paid in cash, without wagering or a maximum. Have the provider resend the win instead.'] : [];
}
