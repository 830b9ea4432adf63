// Tables in which the amounts of each currency line up at the decimal point.
/** @import {Child} from '../lib/dom.js' */
import { inCurrency, isZero, keptPlaces, placesOf } from '../lib/amount.js';
import { div, h, isBlank } from '../lib/dom.js';
import { aligned } from './widgets.js';

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title May be empty for `actions`; screen readers then get “Actions”.
 * @property {(row: T) => Child} [cell]
 * @property {(row: T) => string | undefined} [amount] Instead of `cell`.
 * @property {boolean} [signed] The amount is a change, so a rise gets a plus sign.
 * @property {(row: T) => string} [currency] Shown after the amount.
 * @property {(row: T) => string} [tone] The class of the amount.
 * @property {string} [class] `num`, `wrap`, `actions`, `secondary`, or `wide` (hidden on small screens).
 * @property {() => unknown} [rank] Makes the title a button.
 * @property {'ascending' | 'descending'} [ranked] The rows are in this order of the column.
 */

/**
 * @template T
 * @param {Column<T>} column
 * @param {T[]} rows
 * @returns {Child[]}
 */
function cellsOf({ cell, amount, signed, currency, tone }, rows) {
  if (!amount) return rows.map((row) => cell?.(row));
  const codeOf = (/** @type {T} */ row) => /** @type {{currency?: string}} */ (row).currency;
  const valueOf = (/** @type {T} */ row) => inCurrency(amount(row) ?? '', codeOf(row));
  const places = new Map();
  for (const row of rows) {
    places.set(codeOf(row), Math.max(places.get(codeOf(row)) ?? 0, placesOf(valueOf(row))));
  }
  return rows.map((row) => {
    const value = valueOf(row);
    return value && h('span', 'money',
      aligned(value, places.get(codeOf(row)), { signed, kept: keptPlaces(value, codeOf(row)), classes: isZero(value) ? 'muted' : tone?.(row) }),
      currency && [' ', h('small', {}, currency(row))]);
  });
}

/**
 * On a phone, each row becomes a block with its buttons in view. A table of figures scrolls
 * instead, so that its columns can be compared.
 * @param {{classes: string}[]} columns
 */
function stacks(columns) {
  const count = (/** @type {string} */ name) =>
    columns.filter(({ classes }) => classes.includes(name)).length;
  return count('actions') > 0 || (columns.length > 3 && count('num') <= columns.length / 2);
}

/**
 * @template T
 * @param {T[]} rows
 * @param {(Column<T> | false)[]} columns
 * @param {HTMLElement} [ifEmpty]
 * @param {{stacked?: boolean, remark?: (row: T) => Child}} [options] `stacked` keeps every figure in
 *   view on a phone. A `remark` takes a line of its own below its row.
 */
export function table(rows, columns, ifEmpty, { stacked = false, remark } = {}) {
  if (rows.length === 0 && ifEmpty) return ifEmpty;
  const shown = columns.filter((column) => column !== false).map((column) => ({
    title: column.title,
    rank: column.rank,
    ranked: column.ranked,
    classes: [column.class, column.amount && 'num'].join(' ').trim(),
    cells: cellsOf(column, rows),
  }));
  /** @param {number} i */
  const rowAt = (i) => h('tr', {}, shown.map(({ title, cells, classes }) =>
    h('td', { class: classes, 'data-title': title || undefined },
      isBlank(cells[i]) ? title && h('span', 'blank', '–') : cells[i])));
  /** @param {Child} content */
  const remarkRow = (content) => !isBlank(content) && h('tr', 'remark', h('td', { class: 'wrap', colspan: shown.length }, content));
  // Focusable, so that the keyboard can scroll it.
  return div({ class: stacked || stacks(shown) ? 'table stacks' : 'table', tabindex: 0 }, h('table', {},
    h('thead', {}, h('tr', {}, shown.map(({ title, classes, rank, ranked }) =>
      h('th', { class: classes, 'aria-sort': ranked }, rank
        ? h('button', { type: 'button', title: `Rank by ${title}`, onclick: rank }, title)
        : title || h('span', 'unseen', 'Actions'))))),
    h('tbody', {}, rows.map((row, i) => [rowAt(i), remarkRow(remark?.(row))]))));
}
