// The fields of a report's period.
/** @import {Params} from '../lib/types.js' */
import { remember } from '../lib/router.js';
import { addDays, today, zone, zones } from '../lib/time.js';
import { dateInput, field, select } from './form.js';

const MONTHS = 36;

export const MONTH_PATTERN = /^[2-9]\d{3}-(0[1-9]|1[0-2])$/;

/** @param {string} month YYYY-MM */
export const lastDay = (month) => addDays(`${addDays(`${month}-28`, 4).slice(0, 7)}-01`, -1);

/** @param {string} month YYYY-MM */
export const monthName = (month) =>
  new Date(month).toLocaleDateString('en-US', { timeZone: 'UTC', month: 'long', year: 'numeric' });

/** @param {string} [last] A day of the month that comes first. */
export function recentMonths(last = today()) {
  const months = [last.slice(0, 7)];
  while (months.length < MONTHS) months.push(addDays(`${months.at(-1)}-01`, -1).slice(0, 7));
  return months.map((month) => [month, monthName(month)]);
}

/** The dates that a preset last gave. They follow it into a zone that Preferences sets. */
let chosen = { preset: '', dates: '' };

/**
 * @param {string} tz
 * @returns {Record<string, string[]>}
 */
function presets(tz) {
  const now = today(zones().includes(tz) ? tz : 'UTC');
  const monthStart = `${now.slice(0, 7)}-01`;
  const lastMonthEnd = addDays(monthStart, -1);
  return {
    'Last 30 days': [addDays(now, -29), now],
    Today: [now, now],
    Yesterday: [addDays(now, -1), addDays(now, -1)],
    'This month': [monthStart, now],
    'Last month': [`${lastMonthEnd.slice(0, 7)}-01`, lastMonthEnd],
    'This year': [`${now.slice(0, 4)}-01-01`, now],
  };
}

/**
 * A link's parameter for dates that were cleared, because a link without dates opens on the default period.
 * @param {Params} values
 */
export const allTimeLink = ({ from, to }) => ({ all_time: from || to ? '' : 'true' });

/**
 * The address gets the dates, not the preset, so a link shows the same figures tomorrow.
 * @param {Params} params
 * @param {{isRange?: boolean, allTime?: boolean}} [options] Unless `isRange`, only the last day
 *   counts. `allTime` starts without dates.
 */
export function periodFields(params, { isRange = true, allTime = false } = {}) {
  const tz = select('tz', zones(), params.tz ?? zone());
  /** @type {() => Record<string, string[]>} */
  const periods = () => ({ ...(allTime && { 'All time': ['', ''] }), ...presets(tz.value) });
  const names = Object.keys(periods());
  const dates = `${[params.from, params.to]}`;
  const withoutDates = params.all_time && !allTime ? 'Custom' : names[0];
  const initial = dates === ',' ? withoutDates
    : (!params.tz && chosen.dates === dates && chosen.preset) ||
      names.find((name) => `${periods()[name]}` === dates);
  const preset = select('', [...names, 'Custom'], initial ?? 'Custom');
  const [from, to] = [dateInput('from', params.from), dateInput('to', params.to)];

  function applyPreset() {
    [from.value, to.value] = periods()[preset.value] ?? [from.value, to.value];
    chosen = { preset: preset.value, dates: `${[from.value, to.value]}` };
  }

  applyPreset();
  for (const control of [preset, tz]) control.addEventListener('change', applyPreset);
  for (const date of [from, to]) date.addEventListener('change', () => (preset.value = 'Custom'));
  for (const control of allTime ? [] : [preset, from, to]) {
    control.addEventListener('change', () => remember(allTimeLink({ from: from.value, to: to.value })));
  }
  from.hidden = !isRange;
  const range = isRange ? [field('Period', preset), field('From', from)] : [from];
  return [...range, field(isRange ? 'To' : 'At the end of', to), field('Time zone', tz)];
}
