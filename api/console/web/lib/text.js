// Labels, counts and sizes as text.

const LABELS = new Map(Object.entries({
  asked: 'Requested',
  at: 'Time',
  bets: 'Stakes',
  bonus_bets: 'Bonus stakes',
  cut_off: 'Cut-off',
  ggr: 'GGR',
  hmac: 'HMAC',
  id: 'ID',
  ngr: 'NGR',
  rtp: 'RTP',
  self_excluded: 'Self-excluded',
  seq: 'Entry',
  settle: 'Missing win',
  settle_final: 'Missing win made final',
  sso: 'Single sign-on',
}));

/**
 * A field name or code of the API as a label: "held_win" becomes "Held win".
 * @param {string} code
 */
export const label = (code) =>
  LABELS.get(code) ?? code.charAt(0).toUpperCase() + code.slice(1).replace(/[_-]/g, ' ');

/** @param {number} count */
export const formatCount = (count) => count.toLocaleString('en-US');

/**
 * @param {number} count
 * @param {string} one
 * @param {string} [many]
 */
export const plural = (count, one, many = `${one}s`) =>
  `${formatCount(count)} ${count === 1 ? one : many}`;

/** @param {number} bytes */
export function formatBytes(bytes) {
  if (bytes < 1024) return `${bytes} B`;
  const power = Math.floor(Math.log2(bytes) / 10);
  return `${(bytes / 1024 ** power).toFixed(1)} ${' KMGTPE'[power]}iB`;
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : `${error}`);
