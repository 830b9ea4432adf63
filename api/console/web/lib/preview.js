// Asks the ledger what a request will do. The console computes no outcome of its own.
/** @import {Change} from './outbox.js' */
/** @import {Effect, Entry, Forecast, Warning} from './types.js' */
import { formatMoney, isZero, sum, toUnits } from './amount.js';
import { ApiError, getSome, request } from './api.js';
import { withNotices } from './notices.js';
import { readSettings } from './restrictions.js';
import { previewResult } from './result.js';
import { distinct, linksTo } from './warnings.js';

const VOIDS = ['void', 'round_void'];

/** The change of the player's funds is the result of these. */
const TOLD_BY_FUNDS = [...VOIDS, 'win_release', 'settle', 'correction', 'bonus_grant'];

/** It is of these too, once a debt or a bonus takes a part. They have a preview from feature level 10. */
const PAYMENTS = ['deposit', 'withdrawal_cancel', 'withdrawal_return', 'refund', 'chargeback', 'reversal', 'unallocated_assign'];

const PREVIEWED = [...TOLD_BY_FUNDS, ...PAYMENTS, 'withdrawal', 'withdrawal_confirm', 'unallocated_refund', 'bonus_end', 'resolve'];

/** @param {string} type Of an operation. */
export const isVoid = (type) => VOIDS.includes(type);

/** @param {string} type Of an operation. */
export const isToldByFunds = (type) => TOLD_BY_FUNDS.includes(type);

/** @param {Change} change Whether the server gives notices for it. */
export const isJudged = ({ type = '' }) => PREVIEWED.includes(type) || type === 'free_rounds';

/**
 * Pending withdrawals only explain a write-off, so a list that cannot be read does not stop the void.
 * @param {string | undefined} player
 * @param {Effect[]} losses
 * @returns {Promise<(Warning | false)[]>}
 */
async function holdWarnings(player, losses) {
  const currencies = losses.filter(({ before }) => toUnits(before.held) > 0n).map(({ currency }) => currency);
  if (currencies.length === 0) return [];
  /** @type {Entry[]} */
  const pending = await getSome('/withdrawals', 'withdrawals', { player, status: 'pending', notices: false, limit: 100 })
    .then((page) => page.withdrawals, () => []);
  return currencies.map((currency) => {
    const holds = pending.filter((hold) => hold.currency === currency);
    const total = formatMoney(sum(holds.map((hold) => hold.requested ?? '0')), currency);
    return holds.length > 0 && {
      text: `${holds.length === 1 ? 'A pending withdrawal holds' : 'Pending withdrawals hold'} ${total}, which this cannot take. ` +
        'Before you go on, ask a supervisor or the payments team whether to cancel an unpaid withdrawal.',
      links: linksTo(holds),
    };
  });
}

/**
 * @param {Change['call']} call
 * @returns {Promise<Forecast | undefined>} Nothing if the feature level has no such preview.
 */
const dryRun = (call) => request({ ...call, body: { ...Object(call.body), max_write_off: undefined, dry_run: true } }).catch((error) => {
  if (!(error instanceof ApiError && error.problem.code === 'upgrade_required')) throw error;
});

/**
 * The ledger notes a confirmation that one of these refuses, and then keeps the hold.
 * @type {Record<string, {cause: string, setting?: 'frozen' | 'withdrawals_locked'} | undefined>}
 */
const DELAYS = {
  player_frozen: { cause: 'The player is frozen', setting: 'frozen' },
  withdrawals_locked: { cause: 'The player’s withdrawals are locked', setting: 'withdrawals_locked' },
  player_in_debt: { cause: 'The player has a debt' },
  payouts_stopped: { cause: 'Payouts are stopped, or the gateway is disabled' },
};

const ONLY_NOTED = 'This books nothing. It only notes that the payout may have been made, and keeps the amount on hold.';

/**
 * Staff who have paid before they confirm must be able to say so.
 * @param {Change} change
 * @param {unknown} error Of its preview.
 * @returns {Promise<Change>}
 */
async function delayedPayout(change, error) {
  const delay = error instanceof ApiError && DELAYS[error.problem.code ?? ''];
  if (change.type !== 'withdrawal_confirm' || change.approval || !delay) throw error;
  const { cause, setting } = delay;
  const settings = setting ? await readSettings(change.player ?? '', setting).catch(() => []) : [];
  const detail = settings.map(({ principal, reason }) => `Set by ${principal}${reason ? `: “${reason}”` : ''}`).join(' · ');
  return { ...change, result: ONLY_NOTED, notices: [{ text: `${cause}, so do not pay this out. Go on only if it has been paid already.`, detail }] };
}

/**
 * Adds the preview and its notices. A void may then write off no more than was shown. A request
 * without a preview gets its notices when it is sent.
 * @param {Change} unjudged The operation's request, or its approval.
 * @param {import('./types.js').Judged} [known] The notices that the caller has read.
 * @returns {Promise<Change>}
 */
export async function previewed(unjudged, known = {}) {
  const [{ type = '', player, version }, asked] = [unjudged, withNotices(unjudged, known)];
  let forecast;
  try {
    forecast = PREVIEWED.includes(type) ? await dryRun(asked.call) : undefined;
  } catch (error) {
    return delayedPayout(asked, error);
  }
  if (!forecast?.effects) return asked;
  const [change, { effects = [], needs_approval }] = [withNotices(asked, forecast), forecast];
  const differs = PAYMENTS.includes(type) && effects.some(({ debt, bonus }) => !isZero(debt) || !isZero(bonus));
  const losses = effects.filter((each) => toUnits(each.written_off) > 0n);
  const most = losses.reduce((max, { written_off: lost }) => (toUnits(lost) > toUnits(max) ? lost : max), '0');
  const releases = type === 'win_release' || (version !== undefined && version !== 'casino');
  return {
    ...change,
    call: isVoid(type) ? { ...change.call, body: { ...Object(change.call.body), max_write_off: most } } : change.call,
    result: isToldByFunds(type) || version || differs ? previewResult(effects, releases) : change.result,
    warnings: distinct([...await holdWarnings(player, losses), ...change.warnings ?? []]),
    preview: { effects, needs_approval },
  };
}
