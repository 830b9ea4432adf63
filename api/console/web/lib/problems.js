// The server's errors in the words of a screen. The server writes them for programmers.
import { label, limitText } from './text.js';

/**
 * @typedef {object} Problem
 * @property {string} [code]
 * @property {string} [title]
 * @property {string} [detail]
 * @property {{kind: string, period: string}} [limit]
 * @property {import('./types.js').Notice[]} [notices]
 * @property {string} [seen]
 * @property {{done: number, total: number}} [progress]
 */

/** By code. Each replaces a title and an advice that staff could not follow. */
const TEXTS = new Map(Object.entries({
  already_resolved: 'This has been settled already, so nothing was booked. The player’s history shows how.',
  already_settled: 'The provider has already paid a win for this, or may have. To return the stake, void that win first, or the whole round. ' +
    'If the provider has corrected an earlier play of this round, neither is right: read the game log, and return the stake by a correction.',
  bets_stopped: 'Staff have stopped bets on this game. The Stops page says who, and why.',
  bonus_active: 'The player already has an active bonus in this currency. Forfeit it or wait for its end.',
  bulk_job_stopped: 'Staff, a restore or the end of its seven days have stopped this job. Within those days it can be resumed. ' +
    'Later, download its rows, and send that file as a new job.',
  choice_required: 'Staff have paid a missing win, voided a win or decided this play in the meantime. Open the release again.',
  cluster_closed: 'The cluster has not reopened after a restore. Nothing was changed.',
  currency_not_allowed: 'The provider or gateway may not use this currency. An operator can allow it.',
  exceeds_deposit: 'That is more than is left of the deposit.',
  fee_unclear: 'A win of this round came with a fee that may belong to another win. Void that win ' +
    'alone, return its fee if the player is owed it, and then void the round.',
  hold_closed: 'The withdrawal has already been confirmed or cancelled, or has expired. If an ' +
    'expired one was paid out, tell a supervisor.',
  id_used: 'A node’s ID can never be used again. Choose a higher one than any node has had.',
  invalid_bet: 'The bet was rejected or voided, or belongs to another player, currency or round.',
  max_loss_reached: 'The provider has returned too many stakes above its maximum daily loss. It can try again after ' +
    'midnight UTC, or once an operator has raised that ceiling.',
  no_settle: 'This round has no missing win that staff paid, so nothing was released. If staff paid ' +
    'the win in another round, ask a supervisor: releasing this win pays it twice while that payment stands.',
  payment_resolved: 'The payment has already been assigned or refunded. If it still shows as open, ' +
    'the player has it as a deposit, and only that deposit can be refunded.',
  name_in_use: 'Someone has or had this name. Give a new person another name. For the same person, use that person’s page.',
  own_request: 'A colleague has to decide your own request.',
  payouts_stopped: 'Payouts are stopped, or the gateway is disabled. Do not pay. Only an operator can allow them again.',
  player_in_debt: 'The player has a debt, so gets neither a bonus nor a payout.',
  revision_required: 'The player has a block. Reload the player’s page, and change the status there.',
  stale: 'The amount or the round has changed.',
  too_many_stops: 'Too many stops are active. Lift one, or stop all providers or all gateways.',
  unknown_currency: 'There is no such currency. The Setup page lists them.',
  unknown_gateway: 'There is no such gateway. The Providers page lists them.',
  unknown_kept_event: 'This event has been booked or dismissed in the meantime.',
  unknown_player: 'There is no such player. Check the spelling and the capital letters.',
  unknown_provider: 'There is no such provider. The Providers page lists them.',
  unknown_rule_set: 'There is no such rule set. The Setup page lists them.',
  unknown_stop: 'This stop has been lifted, and perhaps set again. Reload the Stops page.',
  unknown_weights: 'There are no such game weights. An operator creates them on the Setup page.',
  until_in_past: 'The end of the exclusion is in the past. Choose a later day.',
  wagering_too_high: 'The player’s rule set does not allow this much wagering. Choose less.',
  withdrawal_pending: 'A bonus for a deposit has to wait until the pending withdrawal has ended.',
  withdrawals_locked: 'The player’s withdrawals are locked. Unlock them first.',
}));

/** @type {Record<string, string>} By code: why the version of a play cannot be taken. */
export const VERSION_ERRORS = {
  already_settled: 'This would return a later stake, whose win may stay with the player. ' +
    'Read the game log, take another version, and post a correction for what then differs.',
  choice_required: 'Staff have paid a missing win in this round, which may be the same money as a held win. ' +
    'Decide that held win first, on its own page.',
  idempotency_conflict: 'Another version of this play waits for approval.',
  settle_stands: 'Staff have paid a missing win in this round, which may be the same money as the voided win. ' +
    'This version can be taken once that payment is voided.',
};

const FOR_PROGRAMMERS = /\/v1\b|openapi\.yaml|\bnew id\b|without an id|DISPUTE:/;

/**
 * Why an approved request could not be applied.
 * @param {string} code
 */
export const causeText = (code) => TEXTS.get(code) ?? `${label(code)}.`;

/**
 * Leaves out advice about routes and ids, which the console chooses by itself.
 * @param {string} detail
 */
const withoutRoutes = (detail) =>
  detail.split(/(?<=\.) /).filter((sentence) =>
    !FOR_PROGRAMMERS.test(sentence.replace(/"[^"]*"/g, ''))).join(' ');

/**
 * "max_bet" becomes "max bet". What the user typed is in quotes, and stays.
 * @param {string} text
 */
const inWords = (text) => text.replace(/"[^"]*"|`|\b[a-z]+(?:_[a-z]+)+\b/g,
  (found) => (found.startsWith('"') ? found : found.replace('`', '').replaceAll('_', ' ')));

/**
 * @param {number} status
 * @param {Problem} problem
 * @param {boolean} technical The reader edits configuration files, and needs their exact keys.
 */
export function problemText(status, problem, technical) {
  const { code = '', title = `The server returned ${status}.`, detail = '', limit } = problem;
  if (limit) return `${limitText(limit)} reached. Lower the amount or wait for the next ${limit.period}.`;
  const own = TEXTS.get(code);
  if (own) return own;
  const advice = withoutRoutes(detail);
  // The title of a 400 says nothing. Its detail, "rate_per_s: expected ...", names a field, and may
  // list the columns of the user's file.
  if (status === 400 && advice) {
    return advice.replace(/^[a-z_]+/, label).replaceAll('`', '').replace(/(?<!\.)$/, '.');
  }
  const text = advice.startsWith(title) ? advice : `${title} ${advice}`.trim();
  return technical ? text : inWords(text);
}
