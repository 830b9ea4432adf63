// A page of any report as totals, a chart, a table and downloads.
// Only the server adds currencies together.
/** @import {Params, Report, Row} from '../lib/types.js' */
/** @import {Column} from '../ui/table.js' */
import { accountName } from '../lib/accounts.js';
import { isZero, rounded, sum } from '../lib/amount.js';
import { download } from '../lib/api.js';
import { bonusPart } from '../lib/bonus.js';
import { div, fill, h } from '../lib/dom.js';
import { formatCount, label, typeLabel } from '../lib/text.js';
import { addDays, formatDay, formatTime } from '../lib/time.js';
import { barChart } from '../ui/chart.js';
import { select } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { playerLink, roundLink, searchLink, transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { button, card, clipped, money, muted, stats } from '../ui/widgets.js';
import { closingColumn, withClosing } from './exceptions.js';

/** The chart's horizontal axis is the first of these that the report has. */
const AXES =
  ['kind', 'day', 'week', 'month', 'game', 'provider', 'gateway', 'player', 'campaign', 'segment',
    'account', 'currency'];

/**
 * @param {Report} report
 * @returns {Report} Downloads keep every digit.
 */
export function roundConverted(report) {
  const amounts = report.in ? report.columns.filter(({ type }) => type === 'amount') : [];
  const rows = report.rows.map((row) =>
    ({ ...row, ...Object.fromEntries(amounts.map(({ name }) => [name, row[name] && rounded(row[name], report.in)])) }));
  return { ...report, rows };
}

/** @param {string} term Such as "-wins". */
const columnIn = (term) => term.replace('-', '');

/**
 * Such as "GGR = Bets − Wins."
 * @param {string[]} equation A column, and then its terms.
 */
const equationText = ([name, first, ...others]) => `${label(name)} = ${label(first)}` +
  `${others.map((term) => ` ${term.startsWith('-') ? '−' : '+'} ${label(columnIn(term))}`).join('')}.`;

/**
 * Shows each sum after its terms, so that the figures add up as shown. A term that is zero is left out.
 * @param {Row[]} rows One for each currency.
 * @param {string[]} always The columns that are shown even if they are zero.
 * @param {string[][]} sums Each has a column, and then its terms. The first term is among `always`.
 */
export function reportTotals(rows, always, sums) {
  const isShown = (/** @type {string} */ name) => always.includes(name) || rows.some((row) => !isZero(row[name]));
  const equations = sums.map((equation) => equation.filter((term) => isShown(columnIn(term))));
  const names = [...new Set([...equations.flatMap(([name, ...terms]) => [...terms.map(columnIn), name]), ...always])];
  return [
    rows.length === 1
      ? stats(names.map((name) =>
        [label(name), rows[0][name] === null ? 'Unknown' : money(rows[0][name], rows[0].currency)]))
      : table(rows, [
        { title: 'Period total', cell: (row) => row.currency },
        ...names.map((name) => columnOf({ name, type: 'amount' })),
      ]),
    h('p', 'note', equations.map(equationText).join(' ')),
  ];
}

/**
 * @param {Row[]} rows
 * @param {string} axis
 * @returns {string[]} Days without a row are included, so that time runs evenly.
 */
function axisValues(rows, axis) {
  const values = [...new Set(rows.map((row) => row[axis]))].sort();
  if (axis !== 'day') return values;
  const days = [];
  for (let day = values[0]; day <= values.at(-1); day = addDays(day, 1)) days.push(day);
  return days;
}

/** @type {Record<string, ((value: string) => string) | undefined>} */
const AXIS_FORMATS = { day: formatDay, week: formatDay, kind: label, account: accountName };

/**
 * @param {string} axis
 * @param {string | null} value
 */
const axisLabel = (axis, value) => (value === null ? 'None' : AXIS_FORMATS[axis]?.(value) ?? value);

/**
 * A ranking has a bar for each row of its table. So have games, because two providers may use one name.
 * @param {Row[]} rows Of one currency.
 * @param {string} axis
 * @param {boolean} isRanked
 * @returns {{name: string, rows: Row[]}[]}
 */
function barsOf(rows, axis, isRanked) {
  if (!isRanked && axis !== 'game') {
    return axisValues(rows, axis).map((value) => ({ name: axisLabel(axis, value), rows: rows.filter((row) => row[axis] === value) }));
  }
  const keys = AXES.filter((name) => name === axis || rows.some((row) => row[name] !== rows[0][name]));
  return rows.map((row) => ({ name: keys.map((name) => axisLabel(name, row[name])).join(' · '), rows: [row] }));
}

/**
 * @param {Report} report
 * @param {string[]} bars
 * @param {boolean} partial
 * @param {boolean} [isRanked]
 */
export function reportChart({ rows }, bars, partial, isRanked = false) {
  const axis = AXES.find((name) => name in rows[0]) ?? 'currency';
  const currencies = [...new Set(rows.map((row) => row.currency))];
  const choice = select('', currencies, '', { 'aria-label': 'Charted in', onchange: draw });
  const plot = div('slot');

  function draw() {
    const groups = barsOf(rows.filter((row) => row.currency === choice.value), axis, isRanked);
    const series = bars.map((name) =>
      ({ name: label(name), values: groups.map((group) => sum(group.rows.map((row) => row[name]))) }));
    fill(plot, barChart(groups.map(({ name }) => name), series, choice.value));
  }

  draw();
  return card(`By ${axis}${partial || isRanked ? ', this page only' : ''}`, plot,
    currencies.length > 1 && choice);
}

/** @param {Row} row */
function entryLink(row) {
  if (row.kind === 'stuck_round') return roundLink(row.round, row);
  if (row.provider || row.gateway) return transactionLink(row.id, row);
  return searchLink(row.id, row.player);
}

/**
 * @param {Row[]} rows
 * @param {string} tz
 */
const exceptionTable = (rows, tz) =>
  load(() => withClosing(rows), (closing) => table(closing, [
    { title: 'Time', cell: (row) => h('time', {}, formatTime(row.at, tz)) },
    { title: 'Kind', cell: (row) => label(row.kind) },
    { title: 'ID', cell: entryLink },
    { title: 'Player', cell: (row) => playerLink(row.player) },
    { title: 'Source', cell: (row) => clipped(row.provider ?? row.gateway ?? row.key) },
    { title: 'Reason', cell: (row) => clipped(row.reason), class: 'wide' },
    { title: 'Amount', amount: (row) => row.amount, currency: (row) => row.currency },
    closingColumn(closing),
  ]));

/**
 * @param {Row[]} rows
 * @param {string} tz
 */
const statementTable = (rows, tz) =>
  table(rows, [
    { title: 'Time', cell: (row) => row.at && h('time', {}, formatTime(row.at, tz)) },
    {
      title: 'Kind',
      cell: (row) => (row.seq
        ? [typeLabel(row.kind), ' ', muted(bonusPart({ type: row.kind, bonus_converted: row.converted, currency: row.currency }))]
        : h('strong', {}, `${label(row.kind)} balance`)),
    },
    { title: 'ID', cell: entryLink },
    { title: 'Source', cell: (row) => clipped(row.provider ?? row.gateway), class: 'wide' },
    { title: 'Game', cell: (row) => clipped(row.game) },
    { title: 'Amount', amount: (row) => row.seq && row.amount },
    rows.some((row) => !isZero(row.held)) && { title: 'Held', amount: (row) => row.held },
    rows.some((row) => !isZero(row.debt) || !isZero(row.debt_change)) &&
      { title: 'Debt', amount: (row) => row.debt },
    rows.some((row) => row.bonus_balance) &&
      { title: 'Bonus change', amount: (row) => row.seq && row.bonus_balance && row.bonus_change },
    rows.some((row) => row.bonus_balance) &&
      { title: 'Bonus funds', amount: (row) => row.bonus_balance },
    { title: 'Balance', amount: (row) => row.balance, currency: (row) => row.currency },
  ]);

/**
 * @param {Report['columns'][number]} column
 * @returns {Column<Row>}
 */
function columnOf({ name, type }) {
  const title = label(name);
  if (name === 'player') return { title, cell: (row) => playerLink(row.player) };
  if (name === 'account') return { title, cell: (row) => accountName(row.account) };
  switch (type) {
    case 'text': return { title, cell: (row) => clipped(row[name]) };
    case 'amount': return { title, amount: (row) => row[name] };
    case 'percent': return { title, class: 'num', cell: (row) => row[name] && `${row[name]}%` };
    default: return { title, class: 'num', cell: (row) => formatCount(row[name]) };
  }
}

/**
 * @param {Report} report
 * @param {string} tz
 * @param {(name: string) => Partial<Column<Row>>} [ranking] What makes a column of numbers rank the report.
 */
export function reportTable({ report, columns: all, rows, as_of_seq, shards }, tz, ranking) {
  if (report === 'exceptions') return exceptionTable(rows, tz);
  if (report === 'statement') return statementTable(rows, tz);
  // A report that has both columns gives the same figure in each.
  const columns = all.filter(({ name }) => name !== 'shortfalls' || !all.some((other) => other.name === 'written_off'));
  const unused = columns.filter(({ name, type }) => !ranking?.(name).ranked &&
    rows.every((row) => (type === 'amount' ? isZero(row[name]) : !row[name])));
  const omitted = unused.flatMap(({ name, type }, i) => [i > 0 && ', ', ranking && type !== 'text'
    ? h('button', { type: 'button', class: 'in-text', title: `Rank by ${label(name)}`, onclick: ranking(name).rank }, label(name))
    : label(name)]);
  const positions = shards?.map((shard) => `${formatCount(shard.as_of_seq)} (${shard.id})`);
  return [
    table(rows, columns.filter((column) => !unused.includes(column))
      .map((column) => ({ ...columnOf(column), ...(column.type !== 'text' && ranking?.(column.name)) }))),
    h('p', 'note', `As of ledger entry ${positions?.join(', ') ?? formatCount(as_of_seq)}.`,
      unused.length > 0 && [' Zero or empty in these rows: ', ...omitted, '.']),
  ];
}

/**
 * @param {string} name
 * @param {() => Params} currentQuery May throw, with a message for the user.
 * @param {{classes?: string, stem?: string}} [options] `stem` starts the file's name.
 */
export const downloadButtons = (name, currentQuery, { classes, stem = name } = {}) =>
  Object.entries({ csv: 'CSV', xlsx: 'Excel' }).map(([format, text]) =>
    button([icon('download'), text], () => {
      const query = currentQuery();
      const parts = [stem, query.player, query.from, query.to,
        query.sort && `${query.order === 'lowest' ? 'lowest' : 'top'}-${query.top}-by-${query.sort}`].filter(Boolean);
      return download({ path: `/reports/${name}`, query: { ...query, format } },
        `${parts.join('_')}.${format}`);
    }, classes));

/**
 * Download buttons that a filter bar turns off while its values are invalid.
 * @param {string} name
 * @param {() => Params} currentQuery
 */
export function filteredDownloads(name, currentQuery) {
  const buttons = downloadButtons(name, currentQuery);
  const setDisabled = (/** @type {boolean} */ disabled) => () => buttons.forEach((each) => (each.disabled = disabled));
  return { buttons, enable: setDisabled(false), disable: setDisabled(true) };
}
