// Why a win is held, and by when it must be released. A win that was held below feature level 10 has no
// recorded cause, so its causes come from its round and from the provider's settings of today.
/** @import {Bonus, Entry, Params, Principal} from './types.js' */
import { formatMoney, isZero, toUnits } from './amount.js';
import { get, path } from './api.js';
import { closesRows } from './exceptions.js';
import { roundOf, settledRound } from './round.js';
import { formatTime } from './time.js';

/** @type {Params} By the ledger's cause. The other causes are told with their amounts. */
const CAUSES = {
  after_void: 'It came after staff had voided a part of its play.',
  stake_voided: 'Staff have voided its stake.',
  round_voided: 'Staff have voided its round.',
  stake_returned: 'The provider has returned its stake.',
  bet_rejected: 'Its bet was rejected, so no stake was paid.',
  bet_unknown: 'It came before its bet during a bonus, and only that bet can tell how much of it is cash.',
  duplicate_player: 'Another copy of this player paid its stake from a bonus.',
  fee: 'It may return a fee that was never taken.',
  currency: 'The provider may not use this currency, and took no stake in it for this win. Its key may have leaked.',
  stopped: 'Staff had stopped the wins of its game or provider.',
  max_loss: 'It would have taken the provider’s loss of that day above its maximum daily loss.',
};

/** The causes of a win whose play has two versions. All but the first are from below feature level 11. */
const AFTER_VOID = ['after_void', 'stake_voided', 'round_voided', 'corrects_void'];

/** @type {Params} For when the round and the provider's settings no longer show the ledger's cause. */
const FORMER_CAUSES = {
  corrects_void: 'It corrects a win that staff have voided.',
  settle: 'Staff may have paid it already, as a missing win.',
  free_spins: 'The bonus of these free spins had converted, or is in another currency.',
  max_win: 'It was above the provider’s maximum, or the currency’s.',
};

/**
 * @param {Entry} win
 * @param {Principal} provider
 */
async function causesOf(win, { max_win: limits = [], review_settles: reviews }) {
  const cause = win.hold_cause ?? '';
  const round = await settledRound(win);
  const max = limits.find(({ currency }) => currency === win.currency)?.amount;
  const isSpin = win.spins || win.kind === 'freespin';
  const causes = [
    CAUSES[cause],
    max !== undefined && toUnits(win.amount) > toUnits(max) && `It is above the provider’s maximum of ${formatMoney(max, win.currency)}.`,
    round && `Staff have paid a missing win of ${formatMoney(round.settle_amount ?? '0', win.currency)} in its round.`,
    isSpin && win.bonus_state === 'converted' && 'This free spin was won after its bonus had converted.',
    (await roundOf(win))?.voids?.length && 'Staff have voided a win of its round, which this one may correct.',
  ].filter(Boolean);
  if (causes.length > 0) return causes.join(' ');
  if (reviews && ['', 'settle'].includes(cause)) return 'This provider’s wins are held beside any missing win of the player.';
  if (cause in FORMER_CAUSES) return FORMER_CAUSES[cause];
  return isSpin ? 'These free spins may belong to a bonus in another currency.'
    : 'It corrects a voided win, or the provider’s settings or the round have changed since.';
}

/**
 * A bonus's expiry does not wait for a held win. Never fails.
 * @param {Entry} win A held one.
 */
export async function bonusDeadline({ bonus: id, bonus_amount: part = '0', player = '', currency }) {
  if (!id || isZero(part)) return undefined;
  /** @type {Bonus | undefined} */
  const bonus = await get(path`/players/${player}/bonuses/${id}`).catch(() => undefined);
  if (!bonus) return 'When this win’s bonus expires: not checked.';
  const loss = `the player loses ${formatMoney(part, currency)} of the win.`;
  switch (bonus.state) {
    case 'active': return `This win’s bonus expires on ${formatTime(bonus.expires_at)}. If the win is still held then, ${loss}`;
    case 'expired': return `This win’s bonus expired on ${formatTime(bonus.expires_at)}, so ${loss}`;
    case 'forfeited': return `This win’s bonus was forfeited, so ${loss}`;
    default: return undefined;
  }
}

/**
 * Adds `why`, `deadline` and `hasVersions` to each win. A failed lookup must not hide the win.
 * @param {Entry[]} wins
 * @returns {Promise<(Entry & {why: string, deadline?: string, hasVersions: boolean})[]>}
 */
export function withCauses(wins) {
  const providers = new Map([...new Set(wins.map(({ provider }) => provider))]
    .map((id) => [id, Promise.resolve().then(() => get(path`/providers/${id}`))]));
  const choosesVersions = wins.some(({ hold_cause: cause = '' }) => AFTER_VOID.includes(cause)) && closesRows().catch(() => false);
  return Promise.all(wins.map(async (win) => ({
    ...win,
    why: await Promise.resolve(providers.get(win.provider)).then((provider) => causesOf(win, provider))
      .catch(() => ({ ...CAUSES, ...FORMER_CAUSES })[win.hold_cause ?? ''] ?? 'Not checked: the cause could not be read.'),
    deadline: await bonusDeadline(win),
    hasVersions: AFTER_VOID.includes(win.hold_cause ?? '') && await choosesVersions,
  })));
}
