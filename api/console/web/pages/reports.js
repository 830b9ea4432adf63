// Chooses a report, its period, zone and grouping, and downloads it.
/** @import {Params, Query} from '../lib/types.js' */
import { get } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { href, refresh, remember } from '../lib/router.js';
import { label } from '../lib/text.js';
import { foldedFilters } from '../ui/folded-filters.js';
import { field, input, labelled, select } from '../ui/form.js';
import { load, paged } from '../ui/load.js';
import { allTimeLink, periodFields } from '../ui/period.js';
import { rememberedSegmentFields, segmentLink, segmentNotice, segmentQuery } from '../ui/segments.js';
import { button, card, empty, notice, pageHeader, tabs } from '../ui/widgets.js';
import { filteredDownloads, reportChart, reportTable, reportTotals, roundConverted } from './report-views.js';

/**
 * `groups` are values of `group_by`, the default first. `bars` and `totals` name columns. Each of
 * `sums` has a column and then its terms, as in docs/reference/reports.md.
 */
const REPORTS = [
  {
    name: 'ggr',
    groups: ['day', 'week', 'month', 'provider', 'game', 'day,provider', 'month,provider', 'provider,game',
      'segment', 'month,segment'],
    bars: ['bets', 'ggr'],
    totals: ['bets', 'wins', 'ggr', 'bonus_cost', 'ngr', 'jackpot_wins', 'written_off'],
    sums: [['ggr', 'bets', '-wins'], ['ngr', 'ggr', '-promo_wins', '-bonus_cost']],
  },
  {
    name: 'payments',
    groups: ['day', 'week', 'month', 'gateway', 'day,gateway', 'month,gateway', 'segment', 'month,segment'],
    bars: ['deposits', 'withdrawals'],
    totals: ['deposits', 'withdrawals', 'net'],
    sums: [['net', 'deposits', 'unallocated', '-withdrawals', '-refunds', '-chargebacks']],
  },
  {
    name: 'liability',
    groups: ['day', 'month', 'segment', 'month,segment'],
    bars: ['closing'],
    totals: ['opening', 'closing', 'held', 'debt', 'open_stakes', 'pending_withdrawals'],
    sums: [['closing', 'opening', 'deposits', '-withdrawals', '-refunds', '-chargebacks', '-bets', 'wins', 'promo_wins',
      'adjustments', 'corrections', 'migrations', 'shortfalls', 'debt_change', 'bonus_bets', '-bonus_wins', 'converted',
      'exchange_difference']],
  },
  { name: 'players', groups: ['', 'day', 'month', 'segment'], bars: ['bets', 'wins'], limit: 50 },
  {
    name: 'bonuses',
    groups: ['campaign', 'day', 'month', 'player', 'month,campaign', 'segment'],
    bars: ['granted', 'converted'],
    totals: ['opening', 'granted', 'converted', 'closing', 'bonus_cost'],
    sums: [
      ['closing', 'opening', 'granted', '-bonus_bets', 'bonus_wins', '-converted', '-expired', '-forfeited', '-capped', 'covered'],
      ['bonus_cost', 'granted', 'covered', '-expired', '-forfeited', '-capped'],
    ],
  },
  { name: 'statement', limit: 100 },
  {
    name: 'journal',
    groups: ['month', 'day', 'currency', 'month,segment', 'day,segment'],
  },
  { name: 'trial-balance', groups: ['', 'name', 'segment'], bars: ['balance'] },
  { name: 'exceptions', bars: ['amount'], limit: 50 },
];

const EXCEPTIONS = ['stuck_round', 'unmatched_settle', 'held_win', 'after_void', 'tombstone', 'shortfall', 'debt', 'correction',
  'expired_hold', 'unmatched_win', 'underwagered', 'win_after_final', 'win_forfeited', 'win_with_settle',
  'rollback_after_win', 'win_without_stake', 'rejected_win', 'withdrawal_forced', 'withdrawal_in_doubt', 'rejected_chargeback',
  'rejected_deposit', 'rejected_refund'];

/** @typedef {typeof REPORTS[number]} Definition */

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
    periodFields(params, { isRange: name !== 'trial-balance' }),
    groupings && field('Group by', select('group_by', groupings, params.group_by)),
    name === 'exceptions'
      ? field('Kind', select('kind', [all, ...labelled(EXCEPTIONS)], params.kind))
      : field('Currency', select('currency', [all, ...currencies], params.currency)),
    ['ggr', 'payments', 'liability'].includes(name) && currencies.length > 1 &&
      field('Convert to', select('in', [['', 'None'], ...currencies], params.in)),
    name === 'exceptions' && typed('Providers', 'provider', 'All', 8),
    name === 'exceptions' && typed('Without providers', 'exclude_provider', 'None', 8),
    name === 'players' && typed('Player', 'player', 'All', 12),
    name === 'bonuses' && typed('Campaign', 'campaign', 'All', 8),
    name === 'statement' ? typed('Player', 'player', 'ID', 24) : rememberedSegmentFields(params),
  ];
}

const TOP = '100';
/** `for_ranking` is in the address if a click on a column, and not the user, has chosen the currency. */
const UNRANKED = { sort: '', order: '', for_ranking: '' };

/** @param {Params} changes */
function showAgain(changes) {
  remember(changes);
  refresh();
}

/**
 * A first click puts the highest first, and a second the lowest. Amounts compare only within one
 * currency, so a click chooses the first row's if the filter has none.
 * @param {Params} query
 * @param {string} currency
 */
const rankingOf = (query, currency) => (/** @type {string} */ name) => ({
  ranked: query.sort === name ? /** @type {'ascending' | 'descending'} */ (query.order === 'lowest' ? 'ascending' : 'descending') : undefined,
  rank: () => showAgain({
    sort: name,
    order: query.sort === name && query.order !== 'lowest' ? 'lowest' : 'highest',
    ...(!query.currency && !query.in && { currency, for_ranking: 'true' }),
  }),
});

/**
 * @param {Params} query
 * @param {Params} params
 */
const rankingNotice = ({ sort, order, currency, in: target }, { for_ranking: choseCurrency }) => sort && notice('info',
  `Ranked by ${label(sort)} in ${target || currency}, ${order === 'lowest' ? 'lowest' : 'highest'} first. ` +
  `The table and the downloads have the top ${TOP} of all rows.`,
  button('Show all rows', () => showAgain({ ...UNRANKED, ...(choseCurrency && { currency: '' }) }), 'small'));

/**
 * @param {Definition} report
 * @param {Params} query
 */
function results({ name, bars, totals, sums = [], limit = 400 }, query) {
  const read = async (/** @type {Query} */ asked) => roundConverted(await get(`/reports/${name}`, asked));
  if (name === 'statement' && !query.player) {
    return div('card', empty('Enter a player’s ID', 'The statement lists that player’s entries.', 'player'));
  }
  return paged((after) => read(query.sort ? query : { ...query, after, limit }), (page, partial) => {
    if (page.rows.length === 0) {
      return div('card', empty('Nothing in this period', 'Try other dates or filters.', 'report'));
    }
    return [
      totals && div('card', load(() => read({ ...query, ...UNRANKED, top: '', group_by: 'currency', limit }),
        ({ rows }) => reportTotals(rows, totals, sums))),
      bars && reportChart(page, bars, partial, Boolean(query.sort)),
      card('Figures', reportTable(page, query.tz, rankingOf(query, page.rows[0].currency)), name === 'statement' &&
        h('a', { href: href('statement', { id: query.player, from: query.from, to: query.to }) },
          'Version for the player')),
    ];
  });
}

/** @param {Params} params */
export function reportsPage(params) {
  const report = REPORTS.find(({ name }) => name === params.name) ?? REPORTS[0];
  const sections = div('slot');
  const downloads = filteredDownloads(report.name, downloadQuery);
  let query = params;
  /** @type {Params | undefined} Other filters may have other columns, so their change ends a ranking. */
  let ranking = params.sort ? { sort: params.sort, order: params.order, top: TOP } : undefined;

  /** @param {Params} values */
  function show(values) {
    const shown = 'segment' in values ? segmentLink(values) : values;
    const { from, to, tz, currency, segment, exclude_segment, all_segments } = { ...params, ...shown };
    downloads.enable();
    fill(sections, tabs(REPORTS.map(({ name }) => ({
      text: label(name),
      href: href('reports', { name, from, to, tz, currency, segment, exclude_segment, all_segments, ...allTimeLink(values) }),
      current: name === report.name,
    }))));
    query = { ...values, ...segmentQuery(values), ...ranking };
    if (!ranking) remember(UNRANKED);
    ranking = undefined;
    if (report.name === 'trial-balance') query.from = '';
    return [segmentNotice(query), rankingNotice(query, params), results(report, query)];
  }

  function downloadQuery() {
    if (report.name === 'statement' && !query.player) throw new Error('Enter a player’s ID first.');
    return query;
  }

  return load(currencyCodes, (currencies) => [
    pageHeader('Reports', { actions: downloads.buttons }),
    sections,
    foldedFilters(filterFields(report, params, currencies), show, report.name === 'statement' && !params.player,
      downloads.disable),
  ]);
}
