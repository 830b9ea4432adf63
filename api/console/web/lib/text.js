// Labels, counts and sizes as text.

const LABELS = new Map(Object.entries({
  after_void: 'Play continued after a void',
  asked: 'Requested',
  at: 'Time',
  bets: 'Stakes',
  bonus_bets: 'Bonus stakes',
  bulk_start: 'Bulk job',
  cut_off: 'Cut-off',
  forbidden: 'Not allowed',
  ggr: 'GGR',
  grant: 'Free spins',
  hmac: 'HMAC',
  hold_closed: 'No longer pending',
  id: 'ID',
  kept_event_dismiss: 'Dismissal of a gateway event',
  max_loss_reached: 'Too many stakes returned today',
  ngr: 'NGR',
  payout_thirdparty: 'Payout failed',
  rejected_chargeback: 'Chargeback that was not booked',
  rejected_deposit: 'Deposit paid, but rejected',
  rejected_refund: 'Refund paid, but rejected',
  rejected_win: 'Win rejected for good',
  resolve: 'Decision on an exception',
  rollback_after_win: 'Stake returned, but its win stands',
  rtp: 'RTP',
  self_excluded: 'Self-excluded',
  seq: 'Entry',
  settle: 'Missing win',
  settle_final: 'Missing win made final',
  shortfall: 'Written off',
  shortfalls: 'Written off',
  sso: 'Single sign-on',
  tombstone: 'Nothing to reverse',
  unallocated_assign: 'Payment assignment',
  unallocated_refund: 'Payment refund',
  unmatched_settle: 'Missing win to follow up',
  win_after_final: 'Win after a final missing win',
  win_with_settle: 'Win kept beside a missing win',
  win_without_stake: 'Win paid without its stake',
  withdrawal_cancel: 'Withdrawal cancellation',
  withdrawal_confirm: 'Withdrawal confirmation',
  withdrawal_forced: 'Paid out despite a lock, a stop or an ended hold',
  withdrawal_in_doubt: 'Given back, but perhaps paid out',
  withdrawal_return: 'Returned payout',
}));

/**
 * A field name or code of the API as a label: "held_win" becomes "Held win".
 * @param {string} code
 */
export const label = (code) =>
  LABELS.get(code) ?? code.charAt(0).toUpperCase() + code.slice(1).replace(/[_-]/g, ' ');

/** @param {string} type Of entries whose authors are not known. The ledger records a void as a rollback. */
export const typeLabel = (type) => (type === 'rollback' ? 'Rollback or void' : label(type));

/** @param {string} type Of a request for approval. Staff can end a bonus only by forfeiting it. */
export const operationName = (type) => (type === 'bonus_end' ? 'Bonus forfeit' : label(type));

/**
 * "Daily net deposit limit".
 * @param {{kind: string, period: string}} limit
 */
export const limitText = ({ kind, period }) =>
  `${period === 'day' ? 'Daily' : `${label(period)}ly`} ${kind.replace('_', ' ')} limit`;

/** @param {number} count */
export const formatCount = (count) => count.toLocaleString('en-US');

/**
 * @param {number} count
 * @param {string} one
 * @param {string} [many]
 */
export const plural = (count, one, many = `${one}s`) =>
  `${formatCount(count)} ${count === 1 ? one : many}`;

const UNITS = Object.entries({ day: 86_400, hour: 3600, minute: 60 });

/** @param {number} seconds Shown exactly, in the largest unit that divides them. */
export function formatDuration(seconds) {
  const [unit, size] = UNITS.find(([, each]) => seconds > 0 && seconds % each === 0) ?? ['second', 1];
  return plural(seconds / size, unit);
}

/** @param {number} seconds Rounded down to the largest unit that fits twice. */
export function formatAge(seconds) {
  const [unit, size] = UNITS.find(([, each]) => seconds >= 2 * each) ?? ['second', 1];
  return plural(Math.floor(seconds / size), unit);
}

/** @param {number} bytes */
export function formatBytes(bytes) {
  if (bytes < 1024) return `${bytes} B`;
  const power = Math.floor(Math.log2(bytes) / 10);
  return `${(bytes / 1024 ** power).toFixed(1)} ${' KMGTPE'[power]}iB`;
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : `${error}`);
