// Closing a month: what is still open, the tie-outs between the reports, and their downloads.
/** @import {Params, Reconciliation, Report, Row} from '../lib/types.js' */
import { isZero, negate, sum } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { formatCount } from '../lib/text.js';
import { addDays, endOfDay, startOfDay, today, zone, zones } from '../lib/time.js';
import { field, filtered, select } from '../ui/form.js';
import { idLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { rememberedSegmentFields, segmentQuery } from '../ui/segments.js';
import { table } from '../ui/table.js';
import { badge, card, clipped, empty, muted, notice, pageHeader } from '../ui/widgets.js';
import { downloadButtons } from './report-views.js';

const MONTHS = 36;
const ROWS_MAX = 10_000;
const COUNT_UP_TO = 100;

const OPEN_ITEMS = [['stuck_round', 'Stuck rounds'], ['held_win', 'Held wins'],
  ['unmatched_settle', 'Missing wins paid by staff']];

/** A title, a report and its grouping. */
const DOWNLOADS = [
  ['GGR by provider', 'ggr', 'provider'], ['GGR and NGR', 'ggr', 'currency'],
  ['Payments', 'payments', 'day,gateway'], ['Liability', 'liability', 'day'],
  ['Players', 'players'], ['Bonuses', 'bonuses'], ['Journal', 'journal'],
  ['Trial balance', 'trial-balance'], ['Exceptions', 'exceptions'],
];

/** @param {string} month YYYY-MM */
const lastDay = (month) => addDays(`${addDays(`${month}-28`, 4).slice(0, 7)}-01`, -1);

/** This month first. */
function recentMonths() {
  const months = [today().slice(0, 7)];
  while (months.length < MONTHS) months.push(addDays(`${months.at(-1)}-01`, -1).slice(0, 7));
  return months.map((month) => [month, new Date(month).toLocaleDateString('en-US',
    { timeZone: 'UTC', month: 'long', year: 'numeric' })]);
}

/**
 * @param {string} name
 * @param {Params} query
 * @returns {Promise<Report>}
 */
const report = (name, query) => get(`/reports/${name}`, { limit: ROWS_MAX, ...query });

/**
 * @param {Params} query
 * @returns {Promise<Record<string, Report>>}
 */
async function readBooks(query) {
  const month = { ...query, group_by: 'currency' };
  const before = { ...month, from: '', to: addDays(query.from, -1) };
  /** @type {Record<string, Report>} */
  const books = {
    earlierLiability: await report('liability', before),
    earlierTrial: await report('trial-balance', before),
  };
  // One at a time, because a node runs only a few reports at once.
  for (const name of ['liability', 'players', 'ggr', 'payments', 'bonuses', 'journal', 'trial-balance']) {
    books[name] = await report(name, month);
  }
  return books;
}

/**
 * @param {Record<string, Report>} books
 * @param {string} currency
 * @returns {{text: string, left: string, right?: string}[]} No `right` if it was not read.
 */
function tieOuts(books, currency) {
  /** @type {(name: string, column: string, account?: string) => string} */
  const total = (name, column, account) => sum(books[name].rows
    .filter((row) => row.currency === currency && (!account || row.account === account))
    .map((row) => row[column]));
  const balance = (/** @type {string} */ account) => total('trial-balance', 'balance', account);
  const rise = (/** @type {string} */ account) =>
    sum([balance(account), negate(total('earlierTrial', 'balance', account))]);
  const closing = total('liability', 'closing');
  return [
    { text: 'Opening liability, and last month’s closing',
      left: total('liability', 'opening'), right: total('earlierLiability', 'closing') },
    { text: 'Closing liability, and players in the trial balance',
      left: closing, right: balance('players') },
    { text: 'Closing liability, and the sum of each player’s balance',
      left: closing, right: books.players.next ? undefined : total('players', 'closing') },
    { text: 'GGR less promotional wins, and the rise of the providers’ accounts',
      left: sum([total('ggr', 'ggr'), negate(total('ggr', 'promo_wins'))]), right: rise('providers') },
    { text: 'Net payments, and the fall of the gateways’ accounts',
      left: total('payments', 'net'), right: negate(rise('gateways')) },
    { text: 'Closing bonus funds, and bonuses in the trial balance',
      left: total('bonuses', 'closing'), right: balance('bonuses') },
    { text: 'Bonus cost, and the fall of the house’s bonus account',
      left: total('bonuses', 'bonus_cost'), right: negate(rise('house:bonus')) },
    { text: 'The journal’s debits, and its credits',
      left: total('journal', 'debit'), right: total('journal', 'credit') },
  ];
}

/** @param {Record<string, Report>} books */
function tieOutCards(books) {
  const rows = Object.values(books).flatMap((book) => book.rows);
  const currencies = [...new Set(rows.map((row) => row.currency))].sort();
  if (currencies.length === 0) {
    return div('card', empty('Nothing to tie out', 'The books were empty in this month.', 'report'));
  }
  /** @param {ReturnType<typeof tieOuts>[number]} check */
  const result = ({ left, right }) => (right === undefined ? muted('Not checked')
    : badge(isZero(sum([left, negate(right)])) ? 'agrees' : 'differs'));
  return currencies.map((currency) => card(`Tie-outs in ${currency}`, [
    table(tieOuts(books, currency), [
      { title: 'These must be equal', cell: (check) => check.text, class: 'wrap' },
      { title: 'First', amount: (check) => check.left },
      { title: 'Second', amount: (check) => check.right },
      { title: 'Result', cell: result },
    ]),
    books.players.next && h('p', 'note', `There are more than ${formatCount(ROWS_MAX)} player ` +
      'balances. Add up the column “closing” of the Players download.'),
  ]));
}

/**
 * Includes what is left over from earlier months.
 * @param {Params} query
 */
function openItems(query) {
  const until = { ...query, from: '2000-01-01' };
  const read = () => Promise.all(OPEN_ITEMS.map(([kind]) =>
    get('/reports/exceptions', { ...query, from: '', kind, limit: COUNT_UP_TO })));
  return load(read, (pages) => OPEN_ITEMS.map(([kind, title], i) =>
    h('a', { class: 'attention', href: href('reports', { ...until, name: 'exceptions', kind }) },
      div({}, h('strong', {}, title)),
      h('span', `badge ${pages[i].rows.length > 0 ? 'warn' : 'plain'}`,
        `${pages[i].rows.length}${pages[i].next ? '+' : ''}`))));
}

/**
 * Each provider and gateway that moved money, with the saved reconciliations that touch the month.
 * @param {Params} query
 */
async function readIssuers({ from, to, tz }) {
  /** @type {(Reconciliation & {period_end?: string})[]} */
  const saved = [];
  for (let after; after !== null; ) {
    /** @type {{reconciliations: Reconciliation[], next: number | null}} */
    const page = await get('/reconciliations', { after, limit: 1000 });
    saved.push(...page.reconciliations);
    after = page.next;
  }
  const [start, end] = [startOfDay(from, tz), endOfDay(to, tz)];
  const ofMonth = saved.filter(({ period_start: first = '', period_end: last = end }) =>
    first < end && last > start);
  const providers = await report('ggr', { from, to, tz, group_by: 'provider' });
  const gateways = await report('payments', { from, to, tz, group_by: 'gateway' });
  const nameOf = (/** @type {Row} */ row) => row.provider ?? `${row.gateway} (gateway)`;
  return [...new Set([...providers.rows, ...gateways.rows].map(nameOf))]
    .map((name) => ({ name, saved: ofMonth.filter((each) => nameOf(each) === name) }));
}

/** @param {Params} query */
const reconciliations = (query) =>
  load(() => readIssuers(query), (issuers) => table(issuers, [
    { title: 'Statement of', cell: ({ name }) => clipped(name) },
    {
      title: 'Saved for days of this month',
      class: 'wrap',
      cell: ({ saved }) => (saved.length === 0 ? h('span', 'badge warn', 'None')
        : saved.map(({ id, status = '' }) => div('row', idLink('reconciliation', id), badge(status)))),
    },
  ], h('p', 'note', 'No provider or gateway moved money in this month.')));

/** @param {Params} query */
const downloads = (query) =>
  table(DOWNLOADS, [
    {
      title: 'Report',
      cell: ([title, name, groups]) =>
        h('a', { href: href('reports', { ...query, name, group_by: groups }) }, title),
    },
    {
      title: '',
      class: 'actions',
      cell: ([title, name, groups]) => downloadButtons(name, () => ({ ...query, group_by: groups }),
        { classes: 'small', stem: title.toLowerCase().replaceAll(' ', '-') }),
    },
  ]);

/** @param {Params} values */
function monthView({ month, tz, ...segments }) {
  if (!/^[2-9]\d{3}-(0[1-9]|1[0-2])$/.test(month) || !zones().includes(tz)) {
    return div('card', empty('Choose a month and a time zone', 'This link has others.', 'alert'));
  }
  const query = { from: `${month}-01`, to: lastDay(month), tz, ...segmentQuery(segments) };
  return [
    query.to >= today(tz) && notice('warn', `This month has not ended in ${tz}. Its figures still ` +
      'change, so a tie-out can differ while players are active.'),
    div('columns halves',
      card('Still open', openItems(query)),
      card('Reconciliations', reconciliations(query),
        h('a', { href: href('reconciliation') }, 'Reconcile a statement'))),
    load(() => readBooks(query), tieOutCards),
    card('Downloads', [
      downloads(query),
      h('p', 'note', 'An auditor completes the file with the result of ',
        h('code', {}, 'florinctl --json verify'), ', which checks the whole ledger.'),
    ]),
  ];
}

/** @param {Params} params */
export function monthEndPage(params) {
  const months = recentMonths();
  return [
    pageHeader('Month end',
      { below: 'Entries cannot be backdated, so a month needs no lock once it has ended.' }),
    filtered([
      field('Month', select('month', months, params.month ?? months[1][0])),
      field('Time zone', select('tz', zones(), params.tz ?? zone())),
      rememberedSegmentFields(params),
    ], monthView),
  ];
}
