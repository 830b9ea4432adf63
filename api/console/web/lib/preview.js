// Asks the ledger what a request will do. The console computes no outcome of its own.
/** @import {Change} from './outbox.js' */
/** @import {Entry, Forecast} from './types.js' */
import { toUnits } from './amount.js';
import { ApiError, getSome, request } from './api.js';

const VOIDS = ['void', 'round_void'];
const PREVIEWED = [...VOIDS, 'win_release', 'settle', 'correction', 'bonus_grant'];

/**
 * @param {unknown} error Any other than that of an old node or shard is the request's own refusal.
 * @returns {Forecast}
 */
function unlessTooOld(error) {
  if (error instanceof ApiError && ['unknown_field', 'upgrade_required'].includes(error.problem.code ?? '')) return {};
  throw error;
}

/**
 * These only explain a write-off, so a list that cannot be read does not stop the void.
 * @param {string | undefined} player
 * @returns {Promise<Entry[]>}
 */
const pendingWithdrawals = (player) =>
  getSome('/withdrawals', 'withdrawals', { player, status: 'pending', limit: 100 }).then((page) => page.withdrawals, () => []);

/**
 * Adds the preview, if the operation has one. A void may then write off no more than was shown.
 * @param {{type: string, player?: string}} operation
 * @param {Change} change The operation's request, or its approval.
 * @param {Forecast} [answer] The response to its dry run, if the caller has it.
 * @returns {Promise<Change>}
 */
export async function previewed({ type, player }, change, answer) {
  if (!PREVIEWED.includes(type)) return change;
  const plus = (/** @type {object} */ fields) => ({ ...change.call, body: { ...Object(change.call.body), ...fields } });
  /** @type {Forecast} */
  const { effects, needs_approval } = answer ?? await request(plus({ dry_run: true })).catch(unlessTooOld);
  const losses = effects?.filter((each) => toUnits(each.written_off) > 0n) ?? [];
  const most = losses.reduce((max, { written_off: lost }) => (toUnits(lost) > toUnits(max) ? lost : max), '0');
  const held = losses.filter(({ before }) => toUnits(before.held) > 0n).map(({ currency }) => currency);
  const withdrawals = held.length > 0 ? (await pendingWithdrawals(player)).filter(({ currency }) => held.includes(currency)) : [];
  return {
    ...change,
    call: effects && VOIDS.includes(type) ? plus({ max_write_off: most }) : change.call,
    preview: { effects, needs_approval, withdrawals },
  };
}
