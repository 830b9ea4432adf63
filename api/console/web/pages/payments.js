// The payments of all players. Totals, "No payments" and the download need the whole period, so
// they wait for the end of the search.
/** @import {Payment} from '../lib/payment-search.js' */
/** @import {Params} from '../lib/types.js' */
/** @import {Column} from '../ui/table.js' */
import { formatIn, isZero, negate, parseAmount, sum, toUnits } from '../lib/amount.js';
import { ApiError, get, saveFile } from '../lib/api.js';
import { currencyCodes, principalIds } from '../lib/catalogue.js';
import { csvFile } from '../lib/csv.js';
import { div, fill, h } from '../lib/dom.js';
import { reportedAmounts, withStates } from '../lib/payment-rows.js';
import { PaymentSearch, ROWS_MAX } from '../lib/payment-search.js';
import { href, refresh } from '../lib/router.js';
import { formatCount, label, messageOf, plural } from '../lib/text.js';
import { formatTime, knownZone, timeWithOffset, today, zone } from '../lib/time.js';
import { foldedFilters } from '../ui/folded-filters.js';
import { field, input, labelled, select } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { idLink, personLink, transactionLink } from '../ui/links.js';
import { load, skeleton } from '../ui/load.js';
import { playerCell, withNames } from '../ui/names.js';
import { allTimeLink, periodFields } from '../ui/period.js';
import { rememberedSegmentFields, segmentLink, segmentNotice, segmentQuery } from '../ui/segments.js';
import { table } from '../ui/table.js';
import { badge, button, clipped, empty, money, muted, notice, pageHeader, stats, tabs } from '../ui/widgets.js';

const SHOWN_ROWS = 50;

/** @typedef {Payment & {playerName?: string, state?: string}} Shown */

const KINDS = [
  { name: 'deposits', types: ['deposit', 'unallocated'] },
  { name: 'withdrawals', types: ['withdrawal', 'withdrawal_confirm', 'withdrawal_cancel', 'withdrawal_return'] },
  { name: 'refunds', types: ['refund', 'reversal'] },
  { name: 'disputes', types: ['chargeback', 'reversal'] },
];
/** @type {{name: string, types: string[]}[]} A merge's correction can offset any kind. */
const TABS = [{ name: 'all', types: [...new Set(KINDS.flatMap(({ types }) => types)), 'correction'] }, ...KINDS];

/** @type {(keyof Payment)[]} Those of `florinctl payments`. */
const CSV_COLUMNS = ['at', 'type', 'outcome', 'id', 'original', 'player', 'gateway', 'currency', 'requested',
  'paid_in', 'paid_out', 'principal', 'shard', 'seq'];

/** Without dates, the page shows the day on which it is opened. Like the queue, it has every segment. */
export const CONFIRMED_TODAY =
  href('payments', { tab: 'withdrawals', type: 'withdrawal_confirm', outcome: 'applied', all_segments: true });

/**
 * A row of the download, with the time and the amounts that the screen shows.
 * @param {Payment} payment
 * @param {string} tz
 */
function csvRow(payment, tz) {
  const { paidIn, paidOut } = reportedAmounts(payment);
  const shown = { ...payment, at: timeWithOffset(payment.at, tz), paid_in: paidIn, paid_out: paidOut };
  return CSV_COLUMNS.map((column) => shown[column]);
}

/** @param {Payment} payment */
function typeName({ type, undoes, paid_out: paidOut }) {
  if (type === 'reversal' && undoes) return `${label(undoes)} reversal`;
  return type === 'unallocated' && !isZero(paidOut) ? 'Taken from unallocated' : label(type);
}

/** @param {Shown} payment */
function typeCell(payment) {
  const mark = payment.outcome === 'applied' ? payment.state : payment.outcome;
  return mark ? [div({}, typeName(payment)), badge(mark)] : typeName(payment);
}

/** @param {Payment} payment One without a player belongs to the unallocated payment that it names. */
const paymentLink = ({ id, original, player, gateway }) => (player ? transactionLink(id, { gateway, player })
  : h('a', { class: 'clip', href: href('unallocated', { id: original ?? id, gateway }), title: id }, id));

/** @param {string} amount */
const unlessZero = (amount) => (isZero(amount) ? undefined : amount);

/**
 * @param {string} tz
 * @returns {Column<Shown>[]}
 */
const columns = (tz) => [
  { title: 'Time', cell: ({ at }) => h('time', { datetime: at, title: at }, formatTime(at, tz)) },
  { title: 'Type', cell: typeCell, class: 'kind' },
  { title: 'Transaction', cell: paymentLink, class: 'reference' },
  { title: 'Player', cell: playerCell },
  { title: 'Gateway', cell: ({ gateway }) => idLink('gateway', gateway), class: 'wide' },
  { title: 'Booked by', cell: ({ principal, gateway }) => (principal === gateway ? clipped(principal) : personLink(principal)) },
  { title: 'Requested', amount: (payment) => payment.requested, currency: (payment) => payment.currency ?? '' },
  { title: 'Paid in', amount: (payment) => unlessZero(reportedAmounts(payment).paidIn) },
  { title: 'Paid out', amount: (payment) => unlessZero(reportedAmounts(payment).paidOut) },
];

/** @param {Payment[]} payments */
function totals(payments) {
  const codes = [...new Set(payments.flatMap(({ currency }) => currency ?? []))].sort();
  const sums = codes.map((code) => {
    const own = payments.filter(({ currency }) => currency === code).map(reportedAmounts);
    const [paidIn, paidOut] = [sum(own.map((each) => each.paidIn)), sum(own.map((each) => each.paidOut))];
    return { code, paidIn, paidOut, net: sum([paidIn, negate(paidOut)]) };
  });
  if (sums.length === 0) return undefined;
  const [only] = sums;
  return h('section', { class: 'card', 'aria-label': 'Totals' }, stats(sums.length === 1
    ? [['Paid in', money(only.paidIn, only.code)], ['Paid out', money(only.paidOut, only.code)], ['Net', money(only.net, only.code)]]
    : sums.map(({ code, paidIn, paidOut, net }) =>
      [`Net in ${code}`, money(net, code), `${formatIn(paidIn, code)} in, ${formatIn(paidOut, code)} out`])));
}

/**
 * What stands in for the totals while the search is incomplete.
 * @param {PaymentSearch} search
 * @param {HTMLElement} reached
 */
function progress(search, reached) {
  const { state, error } = search;
  const resume = (/** @type {string} */ text) => button(text, () => void search.resume(), 'small');
  if (state === 'searching') return notice('info', reached, button('Stop', () => search.stop(), 'small'));
  if (state === 'stopped') return notice('warn', [reached, ' Stopped, so earlier payments are missing.'], resume('Continue'));
  if (state === 'full') {
    return notice('warn', [reached, ` This page holds ${formatCount(ROWS_MAX)} payments, so earlier ones are missing. Choose a shorter period.`]);
  }
  if (error instanceof ApiError && error.problem.code === 'history_changed') {
    return notice('bad', 'The ledger was restored, or its clock was reset, during the search. These rows may be outdated.',
      button('Search again', refresh, 'small'));
  }
  return notice('bad', [reached, ` Earlier payments are missing. ${messageOf(error)}`], resume('Try again'));
}

/**
 * @param {Params} query
 * @param {import('../lib/payment-search.js').Page} first
 * @param {string[]} types Of the tab.
 * @param {(rows: Payment[]) => void} onComplete
 */
function searchView(query, first, types, onComplete) {
  const tz = knownZone(query.tz);
  const [summary, list, more] = [div('slot'), div('slot'), div('slot')];
  const [reached, count] = [h('span'), muted('')];
  const isOfTab = (/** @type {Payment} */ { type, undoes }) => types.includes(undoes ?? type);
  const search = new PaymentSearch(query, first, isOfTab, update);
  const showMore = button('Show more', () => {
    wanted += 4 * SHOWN_ROWS;
    updateList();
  }, 'small');
  let wanted = SHOWN_ROWS;
  let drawn = { state: '', rows: 0 };

  /** @type {Promise<Shown[]>} The rows on the screen. Each gets its name and state once. */
  let detailed = Promise.resolve([]);

  /** @param {Payment[]} added */
  async function addRows(added) {
    if (drawn.rows === 0) fill(list, skeleton());
    const own = (detailed = Promise.all([detailed, withNames(added).then(withStates)]).then((parts) => parts.flat()));
    const rows = await own;
    if (own === detailed) fill(list, div('payments', table(rows, columns(tz), undefined, { stacked: true })));
  }

  // A part is replaced only when it changes, so that a click on Stop or on a link is not lost.
  function updateList() {
    const { rows, state } = search;
    const shown = Math.min(wanted, rows.length);
    if (shown !== drawn.rows) addRows(rows.slice(drawn.rows, shown));
    if (drawn.rows === 0 && shown > 0) fill(more, h('footer', 'pager', count, showMore));
    drawn = { ...drawn, rows: shown };
    showMore.hidden = shown === rows.length;
    count.textContent = `${showMore.hidden ? '' : `${formatCount(shown)} of `}${plural(rows.length, 'entry', 'entries')}` +
      (state === 'complete' ? '' : ' so far');
    results.hidden = shown === 0 && state !== 'complete';
  }

  function update() {
    const { rows, state, searchedTo } = search;
    if (searchedTo) reached.textContent = `Searched back to ${formatTime(searchedTo, tz)}.`;
    if (state !== drawn.state) fill(summary, state === 'complete' ? totals(rows) : progress(search, reached));
    drawn = { ...drawn, state };
    updateList();
    if (state !== 'complete') return;
    if (rows.length === 0) fill(list, empty('No payments', 'Try other dates or filters.', 'payment'));
    onComplete(rows);
  }

  const results = h('section', { class: 'card', 'aria-label': 'Entries' }, list, more);
  search.resume();
  return { search, content: [summary, results] };
}

/**
 * @param {Params} params
 * @param {string[]} types
 * @param {string[][]} catalogue The gateways and the currencies.
 */
function filterFields(params, types, [gateways, currencies]) {
  const all = ['', 'All'];
  const amount = (/** @type {string} */ name) => input(name, { value: params[name], inputmode: 'decimal', placeholder: 'Any', size: 8 });
  const day = today(knownZone(params.tz ?? zone()));
  return [
    periodFields(params.all_time ? params : { from: params.to ?? day, to: day, ...params }),
    field('Type', select('type', [all, ...labelled(types)], params.type)),
    field('Gateway', select('gateway', [all, ...gateways], params.gateway)),
    field('Outcome', select('outcome', [all, ...labelled(['applied', 'rejected'])], params.outcome)),
    field('Currency', select('currency', [all, ...currencies], params.currency)),
    field('At least', amount('min_amount')),
    field('At most', amount('max_amount')),
    rememberedSegmentFields(params),
  ];
}

/**
 * Throws, with a message for the user, if a value cannot be read.
 * @param {Params} values
 * @param {string[]} types
 * @returns {Params}
 */
function queryOf({ type, min_amount: min, max_amount: max, ...others }, types) {
  if (!others.from) throw new Error('Choose the first day of the period.');
  const [least, most] = [min && parseAmount(min), max && parseAmount(max)];
  if (least && most && toUnits(least) > toUnits(most)) throw new Error('“At least” is more than “At most”.');
  return { ...others, ...segmentQuery(others), type: type || types.join(), min_amount: least, max_amount: most };
}

/** @param {Params} params */
export function paymentsPage(params) {
  const tab = TABS.find(({ name }) => name === params.tab) ?? TABS[0];
  const [sections, actions] = [div('slot'), div('slot')];
  /** @type {{search?: PaymentSearch}} Replaced whenever the filters change. */
  let current = {};

  /**
   * @param {Params} values
   * @param {Payment[]} [rows] All of the period.
   */
  function offerDownload({ from, to, tz }, rows) {
    const name = [tab === TABS[0] ? 'payments' : tab.name, from, to].filter(Boolean).join('_');
    const save = button([icon('download'), 'CSV'], () =>
      rows && saveFile(csvFile([CSV_COLUMNS, ...rows.map((row) => csvRow(row, knownZone(tz)))]), `${name}.csv`));
    save.disabled = !rows;
    if (!rows) save.title = 'Available once the whole period has been searched';
    fill(actions, save);
  }

  /** @param {Params} values */
  function show(values) {
    current.search?.stop();
    const own = (current = /** @type {typeof current} */ ({}));
    fill(sections, tabs(TABS.map(({ name }) => ({
      text: name === 'all' ? 'All payments' : label(name),
      href: href('payments', { tab: name, ...segmentLink(values), ...allTimeLink(values), type: '' }),
      current: name === tab.name,
    }))));
    offerDownload(values);
    return [segmentNotice(segmentQuery(values)), load(() => get('/payments', { ...queryOf(values, tab.types), limit: SHOWN_ROWS }), (first) => {
      if (own !== current) return undefined;
      const { search, content } = searchView(queryOf(values, tab.types), first, tab.types, (rows) => offerDownload(values, rows));
      own.search = search;
      return content;
    })];
  }

  function withdrawDownload() {
    current.search?.stop();
    current = {};
    offerDownload({});
  }

  return load(() => Promise.all([principalIds('gateway'), currencyCodes()]), (catalogue) => [
    pageHeader('Payments', { below: 'Each payment of the period. The totals are those of the payments report.', actions }),
    sections,
    foldedFilters(filterFields(params, tab.types, catalogue), show, false, withdrawDownload),
  ]);
}
