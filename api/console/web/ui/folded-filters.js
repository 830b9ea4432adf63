// A filter bar that stays closed until it is needed, so that a page opens with its figures.
// One line names every filter in use, so that nobody takes a part of the figures for all of them.
/** @import {Child} from '../lib/dom.js' */
/** @import {Params} from '../lib/types.js' */
import { div, fill, h } from '../lib/dom.js';
import { filtered } from './form.js';
import { icon } from './icons.js';
import { button, muted } from './widgets.js';

/** @param {HTMLElement} bar A control without a name, such as a period's preset, only sets others. */
const filtersInUse = (bar) => [...bar.querySelectorAll('.field')].map((field) => {
  const control = field.querySelector('select') ?? field.querySelector('input');
  if (!control?.name || !control.value) return undefined;
  const value = control instanceof HTMLSelectElement ? control.selectedOptions[0].text : control.value;
  return h('span', {}, muted(field.querySelector('label')?.textContent), ' ', h('bdi', {}, value));
});

/**
 * @param {Child} fields
 * @param {(values: Params) => Child} render
 * @param {boolean} [startsOpen] There are no figures until a field is filled in.
 * @param {() => void} [onInvalid] As for `filtered`.
 */
export function foldedFilters(fields, render, startsOpen = false, onInvalid = undefined) {
  const [bar, results] = filtered(fields, render, onInvalid);
  const summary = div('in-use');
  const toggle = button([icon('filter'), 'Filter'], () => show(Boolean(bar.hidden)), 'small');

  /** @param {boolean} isOpen */
  function show(isOpen) {
    bar.hidden = !isOpen;
    toggle.ariaExpanded = `${isOpen}`;
    fill(summary, !isOpen && filtersInUse(bar));
  }

  show(startsOpen);
  return [div('folded-filters', toggle, summary, bar), results];
}
