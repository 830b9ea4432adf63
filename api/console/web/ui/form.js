// Labelled form controls and filter bars.
/** @import {Attrs, Child} from '../lib/dom.js' */
/** @import {Params, Shard} from '../lib/types.js' */
import { div, fill, h } from '../lib/dom.js';
import { refresh, remember } from '../lib/router.js';
import { label } from '../lib/text.js';
import { empty } from './widgets.js';

/** @typedef {string | string[]} Option A value, or a value and its text. */

/** For an id that a person makes up, such as a category. */
export const NAME_PATTERN = '\\w[\\w.:\\-]{0,63}';

let lastId = 0;

/** @param {string[]} codes */
export const labelled = (codes) => codes.map((code) => [code, label(code)]);

/**
 * @param {string} text
 * @param {HTMLElement} control
 * @param {string} [hint]
 */
export function field(text, control, hint) {
  control.id = `field-${++lastId}`;
  const hintId = `${control.id}-hint`;
  if (hint) control.setAttribute('aria-describedby', hintId);
  return div('field',
    h('label', { for: control.id }, text), control, hint && h('small', { id: hintId }, hint));
}

/**
 * @param {string} name
 * @param {Attrs} [attrs]
 */
export const input = (name, attrs) =>
  h('input', { name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attrs });

/**
 * @param {string} name
 * @param {string} [value]
 */
export const dateInput = (name, value) =>
  input(name, { type: 'date', min: '1970-01-02', max: '2999-12-31', value });

/**
 * @param {string} name
 * @param {Option[]} options
 * @param {string} [chosen] Added if it is not an option, so that a link's filter is never hidden.
 * @param {Attrs} [attrs]
 */
export function select(name, options, chosen, attrs) {
  const pairs = options.map((option) => (Array.isArray(option) ? option : [option, option]));
  if (chosen && !pairs.some(([value]) => value === chosen)) pairs.push([chosen, chosen]);
  return h('select', { name, ...attrs },
    pairs.map(([value, text]) => h('option', { value, selected: value === chosen }, text)));
}

/**
 * @param {Child} text
 * @param {string} name
 * @param {boolean} [checked]
 */
export const checkbox = (text, name, checked) =>
  h('label', 'checkbox', h('input', { type: 'checkbox', name, checked, value: 'true' }), text);

/**
 * Preselects a currency only if it is unambiguous: 10 BTC must not pass for 10 EUR.
 * @param {string[]} all
 * @param {string[]} used The currencies in which the player has a balance.
 */
export function currencyField(all, used) {
  const only = [used, all].find((codes) => codes.length === 1)?.[0];
  return field('Currency', select('currency', [['', 'Choose…'], ...all], only, { required: true }));
}

/**
 * @param {string} [value]
 * @param {string} [hint]
 */
export const amountField = (value, hint) =>
  field('Amount',
    input('amount', { required: true, inputmode: 'decimal', placeholder: '0.00', value }), hint);

const REASON_BYTES = 500;

export function reasonField(text = 'Reason') {
  const control = input('reason', { required: true, pattern: '.*\\S.*' });
  control.addEventListener('input', () => control.setCustomValidity(
    new Blob([control.value]).size > REASON_BYTES ? 'This is too long. Shorten it.' : ''));
  return field(text, control, 'Recorded permanently. Leave out personal data.');
}

/**
 * Tabs and other control characters, as pasted from a spreadsheet, become spaces in a reason.
 * @param {HTMLFormElement} element
 * @returns {Params}
 */
export const valuesOf = (element) =>
  Object.fromEntries([...new FormData(element)].map(([name, value]) =>
    [name, (name === 'reason' ? `${value}`.replace(/\p{Cc}+/gu, ' ') : `${value}`).trim()]));

/**
 * @param {string} classes
 * @param {(values: Params) => unknown} submit
 * @param {Child[]} children
 */
export function form(classes, submit, ...children) {
  const element = h('form', classes, ...children);
  element.addEventListener('submit', (event) => {
    event.preventDefault();
    submit(valuesOf(element));
  });
  return element;
}

/**
 * A filter bar and its results. The values go into the page's address.
 * @param {Child} fields
 * @param {(values: Params) => Child} render
 * @param {() => void} [onInvalid] Called in place of `render` while the values are invalid.
 */
export function filtered(fields, render, onInvalid) {
  const results = div('slot');
  const bar = form('filters', () => {}, fields);
  const update = () => {
    remember(valuesOf(bar));
    const values = valuesOf(bar);
    const backwards = values.from && values.to && values.from > values.to;
    if (backwards) onInvalid?.();
    fill(results, backwards ? empty('The period ends before it starts', 'Check From and To.', 'alert')
      : render(values));
  };
  bar.addEventListener('change', () => (bar.checkValidity() ? update() : onInvalid?.()));
  update();
  return [bar, results];
}

/**
 * A choice that applies to the whole page. Nothing is shown if there is only one option.
 * @param {string} name The page's parameter.
 * @param {Option[]} options
 * @param {string} [chosen]
 */
export function switcher(name, options, chosen) {
  const control = select(name, options, chosen, { 'aria-label': label(name) });
  control.addEventListener('change', () => {
    remember({ [name]: control.value });
    refresh();
  });
  return options.length > 1 && control;
}

/** @param {Shard[]} shards */
export const shardOptions = (shards) => shards.map(({ id }) => [id, `Shard ${id}`]);
