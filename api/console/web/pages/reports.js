// Chooses a report, its period, zone and grouping, and downloads it.
/** @import {Params} from '../lib/types.js' */
import { download, get } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div, fill } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { label } from '../lib/text.js';
import { addDays, today, zone, zones } from '../lib/time.js';
import { dateInput, field, filtered, input, labelled, select } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { load, paged } from '../ui/load.js';
import { button, card, empty, pageHeader, tabs } from '../ui/widgets.js';
import { reportChart, reportTable, reportTotals } from './report-views.js';

/** `groups` are values of `group_by`, the default first. `bars` and `totals` name columns. */
const REPORTS = [
  {
    name: 'ggr',
    groups: ['day', 'month', 'provider', 'game', 'day,provider', 'month,provider', 'provider,game',
      'segment', 'month,segment'],
    bars: ['bets', 'ggr'],
    totals: ['bets', 'wins', 'ggr', 'bonus_cost', 'ngr', 'written_off'],
  },
  {
    name: 'payments',
    groups: ['day', 'month', 'gateway', 'day,gateway', 'month,gateway', 'segment', 'month,segment'],
    bars: ['deposits', 'withdrawals'],
    totals: ['deposits', 'withdrawals', 'net'],
  },
  {
    name: 'liability',
    groups: ['day', 'month', 'segment', 'month,segment'],
    bars: ['closing'],
    totals: ['opening', 'closing', 'held', 'debt', 'open_stakes', 'pending_withdrawals'],
  },
  { name: 'players', groups: ['', 'day', 'month', 'segment'], bars: ['bets', 'wins'], limit: 50 },
  {
    name: 'bonuses',
    groups: ['campaign', 'day', 'month', 'player', 'month,campaign', 'segment'],
    bars: ['granted', 'converted'],
    totals: ['opening', 'granted', 'converted', 'closing', 'bonus_cost'],
  },
  { name: 'statement', limit: 100 },
  {
    name: 'journal',
    groups: ['month', 'day', 'currency', 'month,segment', 'day,segment'],
  },
  { name: 'trial-balance', groups: ['', 'name', 'segment'], bars: ['balance'] },
  { name: 'exceptions', bars: ['amount'], limit: 50 },
];

const EXCEPTIONS = ['stuck_round', 'unmatched_settle', 'held_win', 'tombstone', 'shortfall', 'debt', 'correction',
  'expired_hold', 'unmatched_win', 'underwagered'];

/** @typedef {typeof REPORTS[number]} Definition */

/**
 * @param {string} tz
 * @returns {Record<string, string[]>}
 */
function presets(tz) {
  const now = today(tz);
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
 * The address gets the dates, not the preset, so a link shows the same figures tomorrow.
 * @param {Params} params
 * @param {boolean} isRange False if only the last day counts.
 */
function periodFields(params, isRange) {
  const tz = select('tz', zones(), params.tz ?? zone());
  const periods = presets(zones().includes(tz.value) ? tz.value : 'UTC');
  const dates = params.from || params.to ? [params.from, params.to] : periods['Last 30 days'];
  const [from, to] = [dateInput('from', dates[0]), dateInput('to', dates[1])];
  const matching = Object.keys(periods).find((name) => `${periods[name]}` === `${dates}`);
  const preset = select('', [...Object.keys(periods), 'Custom'], matching ?? 'Custom');
  preset.addEventListener('change', () => {
    [from.value, to.value] = presets(tz.value)[preset.value] ?? [from.value, to.value];
  });
  for (const date of [from, to]) date.addEventListener('change', () => (preset.value = 'Custom'));
  from.hidden = !isRange;
  const range = isRange ? [field('Period', preset), field('From', from)] : [from];
  return [...range, field(isRange ? 'To' : 'At the end of', to), field('Time zone', tz)];
}

/**
 * @param {Definition} report
 * @param {Params} params
 * @param {string[]} currencies
 */
function filterFields({ name, groups }, params, currencies) {
  const all = ['', 'All'];
  const groupings = groups?.map((keys) => [keys, label(keys.replace(',', ' and ') || 'none')]);
  /** @type {(text: string, parameter: string, placeholder: string, size: number) => Node} */
  const typed = (text, parameter, placeholder, size) =>
    field(text, input(parameter, { value: params[parameter], placeholder, size }));
  return [
    periodFields(params, name !== 'trial-balance'),
    groupings && field('Group by', select('group_by', groupings, params.group_by)),
    name === 'exceptions'
      ? field('Kind', select('kind', [all, ...labelled(EXCEPTIONS)], params.kind))
      : field('Currency', select('currency', [all, ...currencies], params.currency)),
    name === 'players' && typed('Player', 'player', 'All', 12),
    name === 'bonuses' && typed('Campaign', 'campaign', 'All', 8),
    name === 'statement' ? typed('Player', 'player', 'ID', 24) : [
      typed('Only segments', 'segment', 'All', 6),
      typed('Without segments', 'exclude_segment', 'None', 6),
    ],
  ];
}

/**
 * @param {Definition} report
 * @param {Params} query
 */
function results({ name, bars, totals, limit = 400 }, query) {
  const path = `/reports/${name}`;
  if (name === 'statement' && !query.player) {
    return div('card', empty('Enter a player’s ID', 'A player’s page also links here.', 'player'));
  }
  return paged((after) => get(path, { ...query, after, limit }), (page, partial) => {
    if (page.rows.length === 0) {
      return div('card', empty('Nothing in this period', 'Try other dates or filters.', 'report'));
    }
    return [
      totals && div('card', load(() => get(path, { ...query, group_by: 'currency', limit }),
        ({ rows }) => reportTotals(rows, totals))),
      bars && reportChart(page, bars, partial),
      card('Figures', reportTable(page, query.tz)),
    ];
  });
}

/**
 * @param {Definition} report
 * @param {() => Params} currentQuery
 */
const downloadButtons = ({ name }, currentQuery) =>
  Object.entries({ csv: 'CSV', xlsx: 'Excel' }).map(([format, text]) =>
    button([icon('download'), text], () => {
      const query = currentQuery();
      if (name === 'statement' && !query.player) throw new Error('Enter a player’s ID first.');
      const parts = [name, query.player, query.from, query.to].filter(Boolean);
      const filename = `${parts.join('_')}.${format}`;
      return download({ path: `/reports/${name}`, query: { ...query, format } }, filename);
    }));

/** People type a space after the comma. */
const listOf = (text = '') => text.split(/[\s,]+/).filter(Boolean).join(',');

/** @param {Params} params */
export function reportsPage(params) {
  const report = REPORTS.find(({ name }) => name === params.name) ?? REPORTS[0];
  const sections = div('slot');
  let query = params;

  /** @param {Params} values */
  function show(values) {
    const { from, to, tz, currency, segment, exclude_segment } = { ...params, ...values };
    fill(sections, tabs(REPORTS.map(({ name }) => ({
      text: label(name),
      href: href('reports', { name, from, to, tz, currency, segment, exclude_segment }),
      current: name === report.name,
    }))));
    query = { ...values };
    for (const name of ['segment', 'exclude_segment']) query[name] = listOf(values[name]);
    if (report.name === 'trial-balance') query.from = '';
    return results(report, query);
  }

  return load(currencyCodes, (currencies) => [
    pageHeader('Reports', { actions: downloadButtons(report, () => query) }),
    sections,
    filtered(filterFields(report, params, currencies), show),
  ]);
}
