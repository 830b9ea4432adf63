// Asks the ledger what a request will do. The console computes no outcome of its own.
/** @import {Change} from './outbox.js' */
/** @import {Effect, Entry, Forecast, Warning} from './types.js' */
import { formatMoney, sum, toUnits } from './amount.js';
import { getSome, request } from './api.js';
import { previewResult } from './result.js';
import { linksTo } from './since.js';
import { distinct } from './warnings.js';

const VOIDS = ['void', 'round_void'];
const PREVIEWED = [...VOIDS, 'win_release', 'settle', 'correction', 'bonus_grant'];

const NO_PREVIEW = 'The result cannot be shown until Florin has been upgraded. Spent money, a bonus or a debt ' +
  'can make it differ from the amount, so check the player’s funds afterwards.';

/** @param {string} type Of an operation. */
export const isVoid = (type) => VOIDS.includes(type);

/** @param {string} type Of an operation. */
export const hasPreview = (type) => PREVIEWED.includes(type);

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
  const pending = await getSome('/withdrawals', 'withdrawals', { player, status: 'pending', limit: 100 })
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
 * Adds the preview, if the operation has one. A void may then write off no more than was shown.
 * @param {{type: string, player?: string}} operation
 * @param {Change} change The operation's request, or its approval.
 * @param {Forecast} [answer] The response to its dry run, if the caller has it.
 * @returns {Promise<Change>}
 */
export async function previewed({ type, player }, change, answer) {
  if (!hasPreview(type)) return change;
  const plus = (/** @type {object} */ fields) => ({ ...change.call, body: { ...Object(change.call.body), ...fields } });
  /** @type {Forecast} */
  const { effects, needs_approval } = answer ?? await request(plus({ dry_run: true }));
  if (!effects) return { ...change, warnings: distinct([NO_PREVIEW, ...change.warnings ?? []]) };
  const losses = effects.filter((each) => toUnits(each.written_off) > 0n);
  const most = losses.reduce((max, { written_off: lost }) => (toUnits(lost) > toUnits(max) ? lost : max), '0');
  return {
    ...change,
    call: isVoid(type) ? plus({ max_write_off: most }) : change.call,
    result: previewResult(effects),
    warnings: distinct([...await holdWarnings(player, losses), ...change.warnings ?? []]),
    preview: { effects, needs_approval },
  };
}
