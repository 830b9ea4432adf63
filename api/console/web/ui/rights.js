// The form fields for a key's scopes, allowance and expiry.
/** @import {Params, Preset, Rights} from '../lib/types.js' */
import { editableAmount, parseAmount } from '../lib/amount.js';
import { div, h } from '../lib/dom.js';
import { SCOPES, presetOf } from '../lib/rights.js';
import { label } from '../lib/text.js';
import { endOfDay, today, zone } from '../lib/time.js';
import { checkbox, dateInput, field, input, labelled, select } from './form.js';
import { muted } from './widgets.js';

/**
 * A preset ticks its scopes, and other ticks select "Custom".
 * @param {Rights} rights
 * @param {Preset[]} presets
 */
function scopeFields({ scopes }, presets) {
  const nameOf = (/** @type {string[]} */ list) => presetOf(list, presets) ?? 'custom';
  const names = [...presets.map(({ name }) => name), 'custom', 'unrestricted'];
  const choice = select('preset', labelled(names), scopes ? nameOf(scopes) : 'unrestricted');
  const list = h('fieldset', { class: 'choices', 'aria-label': 'Scopes', hidden: !scopes },
    Object.entries(SCOPES).map(([scope, text]) =>
      checkbox([label(scope), muted(text)], `scope:${scope}`, scopes?.includes(scope))));
  const boxes = [...list.querySelectorAll('input')];
  const scopeOf = (/** @type {HTMLInputElement} */ box) => box.name.slice('scope:'.length);
  choice.addEventListener('change', () => {
    const preset = presets.find(({ name }) => name === choice.value);
    list.hidden = choice.value === 'unrestricted';
    if (preset) for (const box of boxes) box.checked = preset.scopes.includes(scopeOf(box));
  });
  list.addEventListener('change', () => {
    choice.value = nameOf(boxes.filter((box) => box.checked).map(scopeOf));
  });
  return [field('Preset', choice), list];
}

/**
 * @param {Rights & {service?: boolean}} rights
 * @param {string[]} currencies
 */
function allowanceFields({ allowance, service }, currencies) {
  const unlimited = checkbox(`No allowance limit: ${service ? 'may move any amount' : 'never needs approval'}`, 'unlimited', !allowance);
  const amounts = div({ class: 'fields', hidden: !allowance }, currencies.map((code) => {
    const amount = allowance?.find(({ currency }) => currency === code)?.amount;
    const attrs = { value: amount && editableAmount(amount), placeholder: '0.00' };
    return field(`Daily allowance (${code})`, input(`allowance:${code}`, attrs));
  }));
  unlimited.addEventListener('change', () => amounts.toggleAttribute('hidden'));
  return [amounts, unlimited];
}

/**
 * @param {Rights} rights
 * @param {Preset[]} presets
 * @param {string[]} currencies
 */
export const platformFields = (rights, presets, currencies) =>
  div('stack', scopeFields(rights, presets), allowanceFields(rights, currencies));

/**
 * @param {string} [day]
 * @param {string} [ifEmpty]
 */
export const expiryField = (day, ifEmpty = 'Optional.') =>
  field('Last day', dateInput('day', day), `The key expires after it, in ${zone()}. ${ifEmpty}`);

/**
 * @param {Params} values
 * @returns {Rights} Without the members that are unrestricted.
 */
export function platformRights(values) {
  const given = (/** @type {string} */ prefix) => Object.keys(values)
    .filter((name) => name.startsWith(prefix) && values[name])
    .map((name) => name.slice(prefix.length));
  const scopes = values.preset === 'unrestricted' ? undefined : given('scope:');
  if (scopes?.length === 0) throw new Error('Choose at least one scope.');
  const allowance = values.unlimited ? undefined : given('allowance:')
    .map((currency) => ({ currency, amount: parseAmount(values[`allowance:${currency}`]) }));
  return { scopes, allowance };
}

/** @param {string} day */
export function expiryOf(day) {
  if (day && day < today()) throw new Error('That last day is over. Choose today or a later day.');
  return day ? endOfDay(day, zone()) : undefined;
}
