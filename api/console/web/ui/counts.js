// The number of items that wait in one or more queues.
import { h } from '../lib/dom.js';
import { countEvents, countText } from '../lib/queues.js';
import { pageSignal } from '../lib/router.js';

/**
 * Follows the shared counts until the user leaves the page.
 * @param {string[]} names Of the queues.
 * @param {{inFull?: boolean}} [options] `inFull` also shows a zero, and spells out a failed read.
 */
export function countBadge(names, { inFull = false } = {}) {
  const element = h('span');
  function show() {
    const text = countText(names);
    const unchecked = text === '?' ? 'Not checked' : undefined;
    element.hidden = text === undefined || (text === '0' && !inFull);
    element.className = inFull ? `badge ${text === '0' ? 'plain' : 'warn'}` : 'count';
    element.textContent = (inFull && unchecked) || (text ?? '');
    element.title = unchecked ?? '';
  }
  countEvents.addEventListener('change', show, { signal: pageSignal() });
  show();
  return element;
}
