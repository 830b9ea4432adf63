// Why a win is held. The ledger does not record that, so the causes come from the win's round and
// from the provider's settings of today.
/** @import {Entry, Principal} from './types.js' */
import { formatMoney, toUnits } from './amount.js';
import { get, path } from './api.js';
import { roundOf, settledRound } from './round.js';

/**
 * @param {Entry} win
 * @param {Principal} provider
 */
async function causesOf(win, { max_win: limits = [], review_settles: reviews }) {
  const round = await settledRound(win);
  const max = limits.find(({ currency }) => currency === win.currency)?.amount;
  const isSpin = win.spins || win.kind === 'freespin';
  const causes = [
    max !== undefined && toUnits(win.amount) > toUnits(max) && `It is above the provider’s maximum of ${formatMoney(max, win.currency)}.`,
    round && `Staff have paid a missing win of ${formatMoney(round.settle_amount ?? '0', win.currency)} in its round.`,
    isSpin && win.bonus_state === 'converted' && 'This free spin was won after its bonus had converted.',
    (await roundOf(win))?.voids?.length && 'Staff have voided a win of its round, which this one may correct.',
  ].filter(Boolean);
  if (causes.length > 0) return causes.join(' ');
  if (reviews) return 'This provider’s wins are held beside any missing win of the player.';
  return isSpin ? 'These free spins may belong to a bonus in another currency.'
    : 'It corrects a voided win, or the provider’s settings or the round have changed since.';
}

/**
 * Adds `why` to each win. A failed lookup must not hide the win.
 * @param {Entry[]} wins
 * @returns {Promise<(Entry & {why: string})[]>}
 */
export function withCauses(wins) {
  const providers = new Map([...new Set(wins.map(({ provider }) => provider))]
    .map((id) => [id, get(path`/providers/${id}`)]));
  return Promise.all(wins.map(async (win) => ({
    ...win,
    why: await Promise.resolve(providers.get(win.provider)).then((provider) => causesOf(win, provider))
      .catch(() => 'Not checked: the cause could not be read.'),
  })));
}
