// A statement to give to a player: plain words, the player's time zone, and nothing internal.
/** @import {Params, Player, Report, Row} from '../lib/types.js' */
import { zoneOf } from '../actions/player.js';
import { formatAmount, isZero, negate, sum } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { formatCount } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { filtered } from '../ui/form.js';
import { playerLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { periodFields } from '../ui/period.js';
import { table } from '../ui/table.js';
import { button, card, empty, facts, money, muted, pageHeader } from '../ui/widgets.js';

const ROWS_MAX = 10_000;

/** @type {Record<string, string[]>} An entry's description, and its line of the summary. */
const KINDS = {
  deposit: ['Deposit', 'Deposits'],
  withdrawal: ['Withdrawal requested'],
  withdrawal_cancel: ['Withdrawal cancelled'],
  withdrawal_confirm: ['Withdrawal paid', 'Withdrawals'],
  refund: ['Deposit refunded', 'Refunds and chargebacks'],
  chargeback: ['Deposit charged back', 'Refunds and chargebacks'],
  reversal: ['Refund or chargeback reversed', 'Refunds and chargebacks'],
  bet: ['Bet', 'Bets'],
  win: ['Win', 'Wins'],
  settle: ['Win', 'Wins'],
  win_release: ['Win released', 'Wins'],
  rollback: ['Game transaction cancelled', 'Cancelled game transactions'],
  bonus_grant: ['Bonus granted'],
  bonus_end: ['Bonus ended'],
  opening_balance: ['Balance transferred in', 'Balance transferred in'],
};
const OTHER = ['Adjustment', 'Adjustments'];

/** @param {Row} row */
const wordsOf = ({ kind }) => KINDS[kind] ?? OTHER;

/**
 * A lost round's win of zero would only confuse.
 * @param {Row} row
 */
const isShown = (row) => row.kind.startsWith('withdrawal') ||
  [row.amount, row.debt_change, row.bonus_change, row.converted].some((part) => !isZero(part));

/**
 * The lines that lead from the opening to the closing balance.
 * @param {Row[]} entries
 * @returns {string[][]}
 */
function movements(entries) {
  const lines = new Set([...Object.values(KINDS), OTHER].map(([, line = OTHER[1]]) => line));
  lines.delete(OTHER[1]);
  const totalOf = (/** @type {string} */ line) => sum(entries
    .filter((row) => (wordsOf(row)[1] ?? OTHER[1]) === line)
    .flatMap((row) => [row.amount, negate(row.converted)]));
  return [
    ...[...lines, OTHER[1]].map((line) => [line, totalOf(line)]),
    ['Bonuses converted to cash', sum(entries.map((row) => row.converted))],
    ['Change in the amount owed', sum(entries.map((row) => row.debt_change))],
  ].filter(([, amount]) => !isZero(amount));
}

/** @param {Row} row */
function description(row) {
  const { game, converted, debt_change: owed } = row;
  const size = (/** @type {string} */ amount) => formatAmount(amount.replace('-', ''));
  return [
    wordsOf(row)[0], game && [', ', h('bdi', {}, game)],
    !isZero(converted) && div('muted', `Includes ${size(converted)} of bonus ` +
      (converted.startsWith('-') ? 'cash taken back' : 'converted to cash')),
    !isZero(owed) && div('muted',
      `${size(owed)} ${owed.startsWith('-') ? 'repaid what was owed' : 'is owed'}`),
  ];
}

/**
 * @param {Row[]} rows Those of one currency.
 * @param {string} tz
 */
function currencySection(rows, tz) {
  const [opening, closing] = ['opening', 'closing'].map((kind) =>
    rows.find((row) => row.kind === kind) ?? { balance: '0' });
  const { currency } = rows[0];
  const entries = rows.filter((row) => row.seq && isShown(row));
  const hasBonus = entries.some((row) => row.bonus_balance);
  const strong = (/** @type {string} */ amount) => h('strong', {}, money(amount, currency));
  return card(currency, [
    div('summary', facts([
      ['Opening balance', strong(opening.balance)],
      ...movements(entries).map(([line, amount]) =>
        /** @type {[string, Node]} */ ([line, money(amount, currency)])),
      ['Closing balance', strong(closing.balance)],
      ['Bonus funds at the end', closing.bonus_balance && money(closing.bonus_balance, currency)],
      ['Owed at the end', !isZero(closing.debt) && money(closing.debt, currency)],
    ])),
    table(entries, [
      { title: 'Time', cell: (row) => h('time', {}, formatTime(row.at, tz)) },
      { title: 'Description', cell: description, class: 'wrap' },
      { title: 'Reference', cell: (row) => muted(h('bdi', {}, row.id)), class: 'wrap reference' },
      { title: 'Cash', amount: (row) => (isZero(row.amount) ? undefined : row.amount) },
      hasBonus && { title: 'Bonus', amount: (row) => row.bonus_balance && row.bonus_change },
      { title: 'Balance', amount: (row) => row.balance },
    ], h('p', 'note', 'No transactions in this period.')),
  ]);
}

/**
 * @param {string} player
 * @param {Report & {from?: string, to: string, tz: string}} report
 */
function statement(player, { rows, next, from, to, tz }) {
  if (next) {
    return div('card', empty('Choose a shorter period',
      `A statement holds up to ${formatCount(ROWS_MAX)} transactions.`, 'alert'));
  }
  const currencies = [...new Set(rows.map((row) => row.currency))].sort();
  return div('statement stack',
    card('Account statement', facts([
      ['Account', h('bdi', {}, player)],
      ['Period', from ? `${from} to ${to}` : `Up to ${to}`],
      ['Time zone', tz.replaceAll('_', ' ')],
      ['Issued', formatTime(Date.now(), tz)],
    ])),
    currencies.map((code) => currencySection(rows.filter((row) => row.currency === code), tz)),
    muted(currencies.length === 0 ? 'This account had no balance and no transactions.'
      : 'The balance is cash, without bonus funds. A withdrawal stays in it until it is paid.'));
}

/** @param {Params} params */
export const statementPage = (params) =>
  load(() => get(path`/players/${params.id}`), (/** @type {Player} */ player) => {
    const columns = h('a', {}, 'All columns and downloads');
    return [
      div('screen-only', pageHeader('Statement', {
        above: playerLink(player.id),
        actions: [columns, button('Print or save as PDF', () => print(), 'primary')],
      })),
      filtered(periodFields({ ...params, tz: params.tz ?? zoneOf(player) }), (period) => {
        const query = { ...period, player: player.id };
        columns.href = href('reports', { name: 'statement', ...query });
        return load(() => get('/reports/statement', { ...query, limit: ROWS_MAX }),
          (report) => statement(player.id, report));
      }),
    ];
  });
