// A group of fields that the user can add to a form several times. A form has one such list.
/** @import {Child} from '../lib/dom.js' */
/** @import {Params} from '../lib/types.js' */
import { div, h } from '../lib/dom.js';
import { button } from './widgets.js';

/**
 * @template T
 * @param {string} noun Such as "Rule".
 * @param {number} max
 * @param {T[] | undefined} initial
 * @param {(row?: T) => Child} fields
 */
export function repeated(noun, max, initial, fields) {
  const rows = div('slot');
  const add = button(`Add ${noun.toLowerCase()}`, () => append().querySelector('select')?.focus(), 'small');
  let added = 0;

  /** @param {T} [values] */
  function append(values) {
    const remove = button('Remove', () => {
      row.remove();
      add.hidden = false;
      add.focus();
    }, 'small');
    const row = h('fieldset', { class: 'repeated', 'aria-label': noun }, fields(values), remove);
    for (const control of row.querySelectorAll('[name]')) {
      control.setAttribute('name', `${added}:${control.getAttribute('name')}`);
    }
    added++;
    rows.append(row);
    add.hidden = rows.childElementCount >= max;
    return row;
  }

  for (const values of initial ?? []) append(values);
  return [rows, div({}, add)];
}

/**
 * @param {Params} values Of the whole form.
 * @returns {Params[]} Those of each group, in order.
 */
export function rowsOf(values) {
  /** @type {Record<string, Params>} */
  const rows = {};
  for (const [key, value] of Object.entries(values)) {
    const [row, name] = key.split(':');
    if (name) (rows[row] ??= {})[name] = value;
  }
  return Object.values(rows);
}
