// The players who reached a threshold, and dormant accounts, for staff to check.
/** @import {Child} from '../lib/dom.js' */
/** @import {Params, Report, Row} from '../lib/types.js' */
/** @import {Column} from '../ui/table.js' */
import { lockButtons } from '../actions/locks.js';
import { NOTE_SCOPES, markChecked } from '../actions/notes.js';
import { parseAmount } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { label, messageOf } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { readViewed } from '../lib/view.js';
import { staffButton } from '../ui/access.js';
import { foldedFilters } from '../ui/folded-filters.js';
import { field, input, labelled, select } from '../ui/form.js';
import { playerLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { periodFields } from '../ui/period.js';
import { rememberedSegmentFields, segmentNotice, segmentQuery } from '../ui/segments.js';
import { table } from '../ui/table.js';
import { card, empty, notice, pageHeader, tabs } from '../ui/widgets.js';
import { readAccount, statusBadges } from './players.js';
import { filteredDownloads } from './report-views.js';

const PAGE_ROWS = 25;

/** @type {Record<string, string>} */
const MEASURES = {
  deposits: 'Deposits count in full, even if they were later refunded or charged back.',
  net_deposits: 'Net deposits are deposits less confirmed withdrawals, refunds and chargebacks.',
  withdrawals: 'A withdrawal counts when it is confirmed.',
  loss: 'Loss is cash staked less cash won, after rollbacks. Bonus funds do not count.',
};

/**
 * @param {string} name
 * @param {string | undefined} value
 * @param {string} [placeholder]
 */
const daysInput = (name, value, placeholder) =>
  input(name, { value, placeholder, size: 6, inputmode: 'numeric' });

/**
 * @typedef {object} List
 * @property {string} title
 * @property {(params: Params, currencies: string[]) => HTMLElement[]} fields
 * @property {(values: Params) => Params} query Throws if a value cannot be read.
 * @property {(query: Params) => Column<Row>[]} columns
 * @property {(query: Params) => string} note
 * @property {string} ifEmpty
 */

/** @type {Record<string, List>} By the name of the report. */
const LISTS = {
  thresholds: {
    title: 'Thresholds',
    fields: (params, currencies) => [
      field('Measure', select('measure', labelled(Object.keys(MEASURES)), params.measure)),
      field('At least',
        input('amount', { value: params.amount ?? '2000', size: 8, inputmode: 'decimal' })),
      field('Currency',
        select('currency', currencies, params.currency ?? currencies.find((code) => code === 'EUR'))),
      field('Count', select('count', [['', 'Only this currency'], ['all', 'All currencies, converted']], params.count)),
      field('Within days',
        daysInput('window_days', params.measure ? params.window_days : '180', 'Ever')),
      ...periodFields(params, { allTime: true }),
    ],
    query({ count, currency, ...values }) {
      if (!values.amount) throw new Error('Enter the amount that players must have reached.');
      return { ...values, ...(count ? { in: currency, partial: 'true' } : { currency }), amount: parseAmount(values.amount) };
    },
    columns: ({ tz }) => [
      { title: 'Reached', cell: (row) => (row.not_converted ? h('span', 'badge warn', 'Not converted')
        : h('time', {}, formatTime(row.reached_at, tz).slice(0, 16))) },
      { title: 'Sum then', amount: (row) => row.sum },
      { title: 'Latest sum', amount: (row) => row.latest_sum },
    ],
    note: (query) => `${MEASURES[query.measure]} Times are rounded down to a quarter of an hour. ` +
      (query.in ? 'Each amount counts at the rate of its day. ' : '') +
      'The sums of an imported player lack what happened before the import.',
    ifEmpty: 'No player has reached this amount',
  },
  dormant: {
    title: 'Dormant accounts',
    fields: (params, currencies) => [
      field('Idle for days', daysInput('days', params.days ?? '365')),
      field('Currency', select('currency', [['', 'All'], ...currencies], params.currency)),
    ],
    query(values) {
      if (!values.days) throw new Error('Enter the number of days.');
      return values;
    },
    columns: () => [
      { title: 'Idle since', cell: (row) => h('time', {}, formatTime(row.idle_since)) },
      { title: 'Last activity', cell: (row) => label(row.last_activity) },
    ],
    note: () => 'These players have a cash balance, and no bet, deposit, withdrawal or session in ' +
      'that time.',
    ifEmpty: 'No dormant accounts',
  },
};

/**
 * @param {string} name
 * @param {Params} query
 * @param {string | number | undefined} after
 * @returns {Promise<Report>} Each row also has the player's current `account`.
 */
async function readPage(name, query, after) {
  /** @type {Report} */
  const page = await get(`/reports/${name}`, { ...query, after, limit: PAGE_ROWS });
  /** @param {string} id Of a row's actions, only unlocking needs a view. */
  const read = (id) => readViewed(async () => readAccount(id), (account) => account?.withdrawals_locked && id);
  const rows = await Promise.all(page.rows.map(async (row) => ({ ...row, account: await read(row.player) })));
  return { ...page, rows };
}

/** @param {Row[]} rows */
function conversionNotice(rows) {
  const causes = [...new Set(rows.map((row) => row.not_converted).filter(Boolean))];
  return causes.length > 0 && notice('warn',
    `The players marked “Not converted” may have reached the amount. ${causes.join(' ')}`);
}

/**
 * @param {List} list
 * @param {Params} query
 * @param {Row[]} rows
 */
const playerTable = (list, query, rows) =>
  table(rows, [
    {
      title: 'Player',
      cell: (row) =>
        [playerLink(row.player), ' ', row.imported === 'yes' && h('span', 'badge info', 'Imported')],
    },
    { title: 'Status', cell: (row) => row.account && statusBadges(row.account) },
    { title: 'Checked', cell: (row) =>
      row.checked_at && h('time', { title: row.checked_at }, formatTime(row.checked_at, query.tz).slice(0, 10)) },
    ...list.columns(query),
    { title: 'Balance', amount: (row) => row.balance, currency: (row) => row.currency },
    can('support') &&
      { title: '', class: 'actions', cell: (row) => row.account && [
        !row.checked_at && staffButton(NOTE_SCOPES, 'Mark as checked', () => markChecked(row.account), 'small'),
        lockButtons(row.account, 'small'),
      ] },
  ], empty(query.unchecked ? 'No unchecked players' : list.ifEmpty, 'Check the filters if you expected some.', 'player'));

/** @param {Params} params */
export function dueDiligencePage(params) {
  const name = params.list === 'dormant' ? 'dormant' : 'thresholds';
  const list = LISTS[name];
  let typed = params;
  const currentQuery = () => ({ ...list.query(typed), ...segmentQuery(typed) });
  const downloads = filteredDownloads(name, currentQuery);

  /**
   * @param {Params} values
   * @returns {Child}
   */
  function show(values) {
    typed = values;
    downloads.enable();
    try {
      const query = currentQuery();
      return [segmentNotice(query), card('Players', [
        paged((after) => readPage(name, query, after), ({ rows }) => [conversionNotice(rows), playerTable(list, query, rows)]),
        h('p', 'note', list.note(query)),
      ])];
    } catch (error) {
      return div('card', empty('Check the filters', messageOf(error), 'alert'));
    }
  }

  return load(currencyCodes, (currencies) => [
    pageHeader('Due diligence', { actions: downloads.buttons }),
    tabs(Object.entries(LISTS).map(([key, { title }]) =>
      ({ text: title, href: href('due-diligence', { list: key }), current: key === name }))),
    foldedFilters([list.fields(params, currencies), rememberedSegmentFields(params),
      field('Show', select('unchecked', [['', 'All'], ['true', 'Unchecked']], params.unchecked))], show, false, downloads.disable),
  ]);
}
