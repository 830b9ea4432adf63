// A statement to give to a player: plain words, the player's time zone, and nothing internal.
/** @import {Params, Player, Report, Row} from '../lib/types.js' */
import { isZero, placesOf, sum } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { zoneOf } from '../lib/player.js';
import { href } from '../lib/router.js';
import { formatCount } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { foldedFilters } from '../ui/folded-filters.js';
import { playerLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { periodFields } from '../ui/period.js';
import { table } from '../ui/table.js';
import { aligned, button, card, empty, facts, muted, notice, pageHeader } from '../ui/widgets.js';
import { filteredDownloads } from './report-views.js';

const ROWS_MAX = 10_000;

/** The kinds of money, with the report's columns for a change and for the figure after it. */
const FUNDS = [
  { title: 'Cash', change: 'cash_change', figure: 'cash', meaning: 'Your money, free to bet or withdraw.' },
  {
    title: 'Held',
    change: 'held_change',
    figure: 'held',
    meaning: 'Set aside, so you cannot use it: withdrawals that are not yet paid, and wins under review.',
  },
  {
    title: 'Bonus funds',
    change: 'bonus_change',
    figure: 'bonus_balance',
    meaning: 'For bets only. They become cash once you have bet the total that the bonus requires, its wagering. ' +
      'A bet can use both cash and bonus funds, and the round’s wins are then shared between the two in the same proportion.',
  },
  {
    title: 'You owe',
    change: 'debt_change',
    figure: 'debt',
    meaning: 'Money that was taken back when you had too little cash. Later cash repays it first.',
  },
];

/** The rows of the summary, and the lines that each adds up. */
const SUMMARY = {
  Deposits: ['deposit'],
  'Refunds and chargebacks': ['refund', 'chargeback'],
  'Withdrawals requested': ['withdrawal_request'],
  'Withdrawals paid': ['withdrawal'],
  'Withdrawals not paid, and returned': ['withdrawal_return', 'withdrawal_expiry'],
  Bets: ['stake'],
  'Bets cancelled': ['stake_return'],
  Wins: ['win', 'advance', 'split'],
  'Wins cancelled': ['win_cancellation'],
  'Held for review': ['hold'],
  'Released after review': ['release'],
  'Bonuses granted': ['grant'],
  'Bonus funds that became cash': ['conversion'],
  'Bonus funds lost': ['cap', 'forfeit', 'bonus_expiry'],
  'Not enough bonus funds: left to take later': ['cover'],
  'Not enough cash: paid by the operator': ['write_off'],
  'Not enough cash: left for you to repay': ['debt'],
  'Repaid from cash': ['repayment'],
  'Brought over from the previous system': ['migration'],
};
const OTHER = 'Corrections and adjustments';

/** @param {Row} row */
const headingOf = ({ line }) =>
  Object.entries(SUMMARY).find(([, lines]) => lines.includes(line))?.[0] ?? OTHER;

/**
 * Debt is named only to a player who has had some.
 * @param {Row[]} rows
 */
const fundsOf = (rows) =>
  FUNDS.filter(({ figure }) => figure !== 'debt' || rows.some((row) => !isZero(row.debt)));

/**
 * @param {string} amount
 * @param {number} places
 */
const signed = (amount, places) => !isZero(amount) && aligned(amount, places, { signed: true, classes: 'money' });

/**
 * Each column leads from its opening to its closing figure.
 * @param {Row[]} rows Of one currency, from the opening row to the closing one.
 * @param {number} places
 */
function summaryTable(rows, places) {
  const lines = rows.filter((row) => row.seq);
  const groups = [...Object.keys(SUMMARY), OTHER]
    .map((heading) => ({ heading, own: lines.filter((row) => headingOf(row) === heading) }))
    .filter(({ own }) => FUNDS.some(({ change }) => !isZero(sum(own.map((row) => row[change])))));
  /** @type {{heading: string, own?: Row[], end?: Row}[]} */
  const all = [{ heading: 'Opening balance', end: rows[0] }, ...groups,
    { heading: 'Closing balance', end: rows[rows.length - 1] }];
  return div('summary', table(all, [
    { title: 'Summary', class: 'wrap', cell: ({ heading, end }) => (end ? h('strong', {}, heading) : heading) },
    ...fundsOf(rows).map(({ title, change, figure }) => ({
      title,
      class: 'num',
      cell: (/** @type {typeof all[number]} */ { own = [], end }) => (end
        ? h('strong', 'money', aligned(end[figure] ?? '0', places))
        : signed(sum(own.map((row) => row[change])), places)),
    })),
  ], undefined, { stacked: true }));
}

/**
 * The ledger's own ids, such as "w1:confirm", mean nothing to the player or the provider.
 * @param {Row} row
 */
function reference({ game, round, id, original }) {
  const derived = original && id.startsWith(`${original}:`);
  return div('muted reference', game && [h('bdi', {}, game), ' · '],
    round && ['Round ', h('bdi', {}, round), ' · '],
    'Ref. ', h('bdi', {}, derived ? original : id),
    original && !derived && [', for ', h('bdi', {}, original)]);
}

/**
 * @param {Row[]} rows Of one currency.
 * @param {number} places
 * @param {string} tz
 */
function lineTable(rows, places, tz) {
  if (!rows.some((row) => row.seq)) return h('p', 'note', 'Nothing happened in this period.');
  const lines = rows.map((row, i) =>
    ({ row, follows: rows[i - 1]?.seq === row.seq && rows[i - 1].kind === row.kind }));
  return div('lines', table(lines, [
    { title: 'Time', cell: ({ row, follows }) => h('time', {}, row.seq && !follows && formatTime(row.at, tz)) },
    {
      title: `What happened (${rows[0].currency})`, // the header is repeated on each printed page
      class: 'wrap',
      cell: ({ row, follows }) => {
        if (!row.seq) return h('strong', {}, row.description);
        return follows ? div('follows', row.description) : [row.description, reference(row)];
      },
    },
    ...fundsOf(rows).map(({ title, change, figure }) => ({
      title,
      class: 'num',
      cell: (/** @type {{row: Row}} */ { row }) => {
        const after = aligned(row[figure] ?? '0', places);
        if (!row.seq) return h('strong', 'money', after);
        return !isZero(row[change]) && [signed(row[change], places), div('muted money after', 'now ', after)];
      },
    })),
  ], undefined, { stacked: true }));
}

/**
 * @param {Row[]} rows Of one currency.
 * @param {string} tz
 */
function currencySection(rows, tz) {
  const places = Math.max(...FUNDS.map(({ change, figure }) =>
    rows.reduce((most, row) => Math.max(most, placesOf(row[change]), placesOf(row[figure] ?? '')), 0)));
  return card(`Amounts in ${rows[0].currency}`, [summaryTable(rows, places), lineTable(rows, places, tz)]);
}

/**
 * @param {string} player
 * @param {Report & {operator?: string, from?: string, to: string, tz: string}} report
 */
function statement(player, { rows, next, operator, from, to, tz }) {
  if (next) {
    return div('card', empty('Choose a shorter period',
      `A statement holds up to ${formatCount(ROWS_MAX)} lines.`, 'alert'));
  }
  const currencies = [...new Set(rows.map((row) => row.currency))].sort();
  return [
    !operator && notice('info', 'This statement does not name your company. ' +
      'An administrator can set the casino’s name in each node’s configuration.'),
    div('statement stack',
      card('Account statement', facts([
        ['Operator', operator && h('strong', {}, h('bdi', {}, operator))],
        ['Account', h('bdi', {}, player)],
        ['Period', from ? `${from} to ${to}` : `Up to ${to}`],
        ['Time zone', tz.replaceAll('_', ' ')],
        ['Issued', formatTime(Date.now(), tz)],
      ])),
      currencies.length === 0 ? muted('This account had no balance and no transactions.')
        : card('How to read it', facts([
          ...fundsOf(rows).map(({ title, meaning }) => /** @type {[string, string]} */ ([title, meaning])),
          ['Each line', 'Shows what it added (+) or took (−), and below that the new figure. ' +
            'A line marked ↳ is part of the transaction above it. A figure can be below zero until that transaction’s last line.'],
        ])),
      currencies.map((code) => currencySection(rows.filter((row) => row.currency === code), tz))),
  ];
}

/** @param {Params} params */
export const statementPage = (params) =>
  load(() => get(path`/players/${params.id}`), (/** @type {Player} */ player) => {
    /** @type {Params} */
    let query = {};
    const entries = h('a', {}, 'Ledger entries');
    const downloads = filteredDownloads('statement', () => query);
    return [
      div('screen-only', pageHeader('Statement', {
        above: playerLink(player.id),
        actions: [entries, downloads.buttons,
          button('Print or save as PDF', () => print(), 'primary')],
      })),
      foldedFilters(periodFields({ ...params, tz: params.tz ?? zoneOf(player) }), (period) => {
        query = { ...period, player: player.id, lines: 'true' };
        downloads.enable();
        entries.href = href('reports', { name: 'statement', ...period, player: player.id });
        return load(() => get('/reports/statement', { ...query, limit: ROWS_MAX }),
          (report) => statement(player.id, report));
      }, false, downloads.disable),
    ];
  });
