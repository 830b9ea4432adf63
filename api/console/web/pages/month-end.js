// Closing a month: what it earned, what is still open, the tie-outs between the reports, and their downloads.
/** @import {Reader} from '../lib/queues.js' */
/** @import {Params, Reconciliation, Report, Row} from '../lib/types.js' */
import { isZero, negate, sum } from '../lib/amount.js';
import { get, saveFile } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { coveredDays, daysOf, formatDays, spanOf } from '../lib/coverage.js';
import { csvFile } from '../lib/csv.js';
import { div, h } from '../lib/dom.js';
import { closesRows, knownKinds } from '../lib/exceptions.js';
import { READERS } from '../lib/queues.js';
import { href } from '../lib/router.js';
import { formatCount, label } from '../lib/text.js';
import { addDays, endOfDay, startOfDay, today, zone, zones } from '../lib/time.js';
import { field, filtered, select } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { idLink } from '../ui/links.js';
import { load, sharedRead } from '../ui/load.js';
import { MONTH_PATTERN, lastDay, recentMonths } from '../ui/period.js';
import { readTotal, reportingCurrency, totalCard } from '../ui/rates.js';
import { rememberedSegmentFields, segmentLink, segmentNotice, segmentQuery } from '../ui/segments.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, empty, muted, notice, pageHeader } from '../ui/widgets.js';
import { readMonth, readResults, resultCards } from './month-results.js';
import { downloadButtons } from './report-views.js';

const ROWS_MAX = 10_000;
const COUNT_UP_TO = 100;
const QUEUE_ROWS = 1000;

const OPEN_ITEMS = [['stuck_round', 'Stuck rounds'], ['held_win', 'Held wins'], ['after_void', 'Voided plays'],
  ['unmatched_settle', 'Missing wins paid by staff'], ['win_after_final', 'Wins after a final missing win']];

/** Below feature level 11 a row of these cannot be closed, so only the month's own are counted there. */
const ITEMS_TO_CHECK = [['win_with_settle', 'Wins kept beside a missing win'],
  ['rollback_after_win', 'Stakes returned while their win stands'],
  ['win_without_stake', 'Wins paid without their stake'], ['rejected_win', 'Wins rejected for good'],
  ['withdrawal_in_doubt', 'Withdrawals given back, but perhaps paid out'],
  ['withdrawal_forced', 'Payouts despite a lock, a stop or an ended hold'],
  ['rejected_chargeback', 'Chargebacks that were not booked'], ['rejected_deposit', 'Deposits paid, but rejected'],
  ['rejected_refund', 'Refunds paid, but rejected']];

/** A title, a report and its grouping. */
const DOWNLOADS = [
  ['GGR by provider', 'ggr', 'provider'], ['GGR and NGR', 'ggr', 'currency'],
  ['Payments', 'payments', 'day,gateway'], ['Liability', 'liability', 'day'],
  ['Players', 'players'], ['Bonuses', 'bonuses'], ['Journal', 'journal'],
  ['Trial balance', 'trial-balance'], ['Exceptions', 'exceptions'],
];

/**
 * @param {string} name
 * @param {Params} query
 * @returns {Promise<Report>}
 */
const report = (name, query) => get(`/reports/${name}`, { limit: ROWS_MAX, ...query });

/**
 * @param {Params} query
 * @param {Record<string, Report>} known The month's reports that have been read.
 * @returns {Promise<Record<string, Report>>}
 */
async function readBooks(query, known) {
  const month = { ...query, group_by: 'currency' };
  const before = { ...month, from: '', to: addDays(query.from, -1) };
  /** @type {Record<string, Report>} */
  const books = {
    ...known,
    earlierLiability: await report('liability', before),
    earlierTrial: await report('trial-balance', before),
  };
  // One at a time, because a node runs only a few reports at once.
  for (const name of ['players', 'payments', 'bonuses', 'journal', 'trial-balance']) {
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
const currenciesOf = (books) =>
  [...new Set(Object.values(books).flatMap((book) => book.rows).map((row) => row.currency))].sort();

/** @param {ReturnType<typeof tieOuts>[number]} check */
const resultOf = ({ left, right }) =>
  (right === undefined ? 'not_checked' : isZero(sum([left, negate(right)])) ? 'agrees' : 'differs');

/**
 * @param {Record<string, Report>} books
 * @param {Params} query
 */
function tieOutCards(books, query) {
  const currencies = currenciesOf(books);
  if (currencies.length === 0) {
    const why = query.segment ? `The chosen segments (${query.segment}) had no money in this month.`
      : 'The books were empty in this month.';
    return div('card', empty('Nothing to tie out', why, 'report'));
  }
  /** @param {ReturnType<typeof tieOuts>[number]} check */
  const result = (check) => (check.right === undefined ? muted('Not checked') : badge(resultOf(check)));
  return currencies.map((currency) => card(`Tie-outs in ${currency}`, [
    table(tieOuts(books, currency).map((check) => ({ ...check, currency })), [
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
 * A request scans a bounded number of rows, so its page can be short or empty although more follow.
 * @param {Reader} read
 */
async function readQueue(read) {
  let { items, next } = await read(QUEUE_ROWS);
  while (next != null && items.length < QUEUE_ROWS) {
    const page = await read(QUEUE_ROWS - items.length, { after: next });
    [items, next] = [[...items, ...page.items], page.next];
  }
  return { items, next };
}

/**
 * Includes what is left over from earlier months. Payments and approvals are of all segments.
 * @param {Params} query
 * @returns {Promise<{title: string, address: string, count: string}[]>}
 */
async function readOpenItems(query) {
  const end = endOfDay(query.to, query.tz);
  /** @type {(title: string, address: string, read: Reader, time: string) => Promise<any>} */
  const queue = (title, address, read, time) => readQueue(read).then(({ items, next }) =>
    ({ title, address, count: `${items.filter((item) => item[time] <= end).length}${next ? '+' : ''}` }));
  const items = [];
  const closes = await closesRows();
  const known = await knownKinds([...OPEN_ITEMS, ...ITEMS_TO_CHECK].map(([kind]) => kind));
  // One at a time, because a node runs only a few reports at once.
  for (const item of [...OPEN_ITEMS, ...ITEMS_TO_CHECK]) {
    const [kind, title] = item;
    if (!known.includes(kind)) continue;
    const from = closes || OPEN_ITEMS.includes(item) ? '' : query.from;
    const { rows, next } = await report('exceptions', { ...query, from, kind, limit: `${COUNT_UP_TO}` });
    const address = href('reports', { ...segmentLink(query), from: from || '2000-01-01', name: 'exceptions', kind });
    items.push({ title, address, count: `${rows.length}${next ? '+' : ''}` });
  }
  return Promise.all([
    ...items,
    queue('Unallocated payments', href('attention', { queue: 'unallocated' }), READERS.unallocated, 'at'),
    queue('Pending approvals', href('approvals'), READERS.approvals, 'requested_at'),
  ]);
}

/** @param {Params} query */
const openItems = (query) =>
  load(() => readOpenItems(query), (items) => items.map(({ title, address, count }) =>
    h('a', { class: 'attention', href: address },
      div({}, h('strong', {}, title)), h('span', `badge ${count === '0' ? 'plain' : 'warn'}`, count))));

/**
 * Everything that the page shows of a month's figures, in one file.
 * @param {Params} query
 * @param {string[]} currencies
 */
async function downloadTieOuts(query, currencies) {
  const books = await readBooks(query, await readMonth(query));
  const code = await reportingCurrency(currencies);
  const total = code && await readTotal({ ...query, in: code }).catch((error) =>
    (error.problem?.code === 'missing_rate' ? `${error.problem.detail}` : Promise.reject(error)));
  const rows = [
    ['Section', 'Item', 'Currency', 'First', 'Second', 'Result'],
    ...Object.entries({ ...query, as_of_seq: `${books.liability.as_of_seq}` })
      .map(([name, value]) => ['Parameter', name, '', value]),
    ...(await readResults(query, books)).flatMap(({ currency, figures }) => figures.map(({ title, amount, before }) =>
      ['Result, and the month before', title, currency, amount, before])),
    ...(await readOpenItems(query)).map(({ title, count }) => ['Still open', title, '', count]),
    ...currenciesOf(books).flatMap((currency) => tieOuts(books, currency).map((check) =>
      ['Tie-out', check.text, currency, check.left, check.right, label(resultOf(check))])),
    ...(typeof total === 'object' ? [
      ...total.figures.map(([name, amount]) => ['All currencies', name, code, amount]),
      ...total.rates.map(({ date, base, currency, rate }) => ['Rate', `1 ${base} on ${date}`, currency, rate]),
    ] : total ? [['All currencies', total, code]] : []),
  ];
  saveFile(csvFile(rows.map((row) => rows[0].map((_, i) => row[i]))), `tie-outs_${query.from}_${query.to}.csv`);
}

/**
 * Each provider and gateway that moved money, with the saved reconciliations that touch the month.
 * @param {Params} query
 */
async function readIssuers({ from, to, tz }) {
  /** @type {Reconciliation[]} */
  const saved = [];
  for (let after; after !== null; ) {
    /** @type {{reconciliations: Reconciliation[], next: number | null}} */
    const page = await get('/reconciliations', { after, limit: 1000 });
    saved.push(...page.reconciliations);
    after = page.next;
  }
  const [start, end] = [startOfDay(from, tz), endOfDay(to, tz)];
  const ofMonth = saved.filter((each) => spanOf(each).start < end && spanOf(each).end > start);
  const providers = await report('ggr', { from, to, tz, group_by: 'provider' });
  const gateways = await report('payments', { from, to, tz, group_by: 'gateway' });
  const nameOf = (/** @type {Row} */ row) => row.provider ?? `${row.gateway} (gateway)`;
  return [...new Set([...providers.rows, ...gateways.rows].map(nameOf))]
    .map((name) => ({ name, saved: ofMonth.filter((each) => nameOf(each) === name) }));
}

/** @param {Params} query */
function reconciliations(query) {
  const days = daysOf(query.from, query.to, query.tz);

  /** @param {Reconciliation[]} saved */
  function coverage(saved) {
    const covered = coveredDays(days, saved);
    if (covered.length === days.length) return h('span', 'badge good', `All ${days.length} days`);
    return [
      h('span', 'badge warn', saved.length === 0 ? 'None' : `${covered.length} of ${days.length} days`),
      covered.length > 0 && div('muted', `Missing: ${formatDays(days.filter((day) => !covered.includes(day)))}`),
    ];
  }

  return load(() => readIssuers(query), (issuers) => table(issuers, [
    { title: 'Statement of', cell: ({ name }) => clipped(name) },
    { title: 'Days covered', class: 'wrap', cell: ({ saved }) => coverage(saved) },
    {
      title: 'Saved',
      class: 'wrap',
      cell: ({ saved }) => saved.map((each) => div('row', idLink('reconciliation', each.id), badge(each.status ?? ''),
        muted(formatDays(coveredDays(days, [each])) || 'Covers no whole day'))),
    },
  ], h('p', 'note', 'No provider or gateway moved money in this month.')));
}

/** @param {Params} query */
const downloads = (query) =>
  table(DOWNLOADS, [
    {
      title: 'Report',
      cell: ([title, name, groups]) =>
        h('a', { href: href('reports', { ...segmentLink(query), name, group_by: groups }) }, title),
    },
    {
      title: '',
      class: 'actions',
      cell: ([title, name, groups]) => downloadButtons(name, () => ({ ...query, group_by: groups }),
        { classes: 'small', stem: title.toLowerCase().replaceAll(' ', '-') }),
    },
  ]);

/**
 * @param {Params} values
 * @param {string[]} currencies
 */
function monthView({ month, tz, ...segments }, currencies) {
  if (!MONTH_PATTERN.test(month) || !zones().includes(tz)) {
    return div('card', empty('Choose a month and a time zone', 'This link has others.', 'alert'));
  }
  const query = { from: `${month}-01`, to: lastDay(month), tz, ...segmentQuery(segments) };
  const shared = sharedRead(() => readMonth(query));
  return [
    segmentNotice(query),
    query.to >= today(tz) && notice('warn', `This month has not ended in ${tz}. Its figures still ` +
      'change, so a tie-out can differ while players are active.'),
    load(async () => readResults(query, await shared()), (results) => resultCards(results, query)),
    totalCard('All currencies', currencies, query),
    div('columns halves',
      card('Still open', openItems(query)),
      card('Reconciliations', reconciliations(query),
        h('a', { href: href('reconciliation') }, 'Reconcile a statement'))),
    load(async () => readBooks(query, await shared()), (books) => tieOutCards(books, query)),
    card('Downloads', [
      downloads(query),
      h('p', 'note', 'An auditor completes the file with the result of ',
        h('code', {}, 'florinctl --json verify'), ', which checks the whole ledger.'),
    ], button([icon('download'), 'Tie-outs as CSV'], () => downloadTieOuts(query, currencies), 'small')),
  ];
}

/**
 * The month that has just ended, unless the books were still empty then.
 * @param {string[][]} months This month first.
 */
async function defaultMonth([[current], [last]]) {
  const query = { to: lastDay(last), tz: zone(), group_by: 'currency' };
  return report('liability', query).then(({ rows }) => (rows.length > 0 ? last : current), () => last);
}

/** @param {Params} params */
export function monthEndPage(params) {
  const months = recentMonths();
  return load(() => Promise.all([currencyCodes(), params.month ?? defaultMonth(months)]), ([currencies, month]) => [
    pageHeader('Month end',
      { below: 'Entries cannot be backdated, so a month needs no lock once it has ended.' }),
    filtered([
      field('Month', select('month', months, month)),
      field('Time zone', select('tz', zones(), params.tz ?? zone())),
      rememberedSegmentFields(params),
    ], (values) => monthView(values, currencies)),
  ]);
}
