// Which days of a period the saved reconciliations of one issuer cover.
/** @import {Reconciliation} from './types.js' */
import { addDays, formatDay, startOfDay } from './time.js';

/** @typedef {{date: string, start: string, end: string}} Day Its end is exclusive. */

/**
 * @param {string} from
 * @param {string} to
 * @param {string} tz
 * @returns {Day[]}
 */
export function daysOf(from, to, tz) {
  const days = [];
  for (let date = from, start = startOfDay(from, tz); date <= to; date = addDays(date, 1)) {
    const end = startOfDay(addDays(date, 1), tz);
    days.push({ date, start, end });
    start = end;
  }
  return days;
}

/**
 * The time that a result has compared. It knows nothing of what was booked after it was saved.
 * @param {Reconciliation} saved
 */
export const spanOf = ({ period_start: start = '', saved_at: saved = '', period_end: end = saved }) =>
  ({ start, end: end < saved ? end : saved });

/**
 * The days that lie wholly within the results. One that has left a part of its statement out covers nothing.
 * @param {Day[]} days
 * @param {Reconciliation[]} saved
 */
export function coveredDays(days, saved) {
  const spans = saved.filter((each) => !each.unread_columns && !each.note && !each.truncated).map(spanOf)
    .sort((a, b) => (a.start < b.start ? -1 : 1));
  return days.filter((day) => day.end <= spans.reduce((reached, { start, end }) =>
    (start <= reached && end > reached ? end : reached), day.start));
}

/**
 * Such as "Mar 1, Mar 3 to Mar 31".
 * @param {Day[]} days In order.
 */
export function formatDays(days) {
  const dates = days.map(({ date }) => date);
  const firsts = dates.filter((date) => !dates.includes(addDays(date, -1)));
  const lasts = dates.filter((date) => !dates.includes(addDays(date, 1)));
  return firsts.map((first, i) => [...new Set([first, lasts[i]])].map(formatDay).join(' to ')).join(', ');
}
