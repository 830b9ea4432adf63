// The small building blocks of a page.
/** @import {Child} from '../lib/dom.js' */
/** @import {IconName} from './icons.js' */
import { formatAmount, formatIn, isZero } from '../lib/amount.js';
import { div, h, isBlank } from '../lib/dom.js';
import { pageSignal } from '../lib/router.js';
import { label, messageOf } from '../lib/text.js';
import { formatTime, zone } from '../lib/time.js';
import { icon } from './icons.js';

/** @typedef {'good' | 'warn' | 'bad' | 'info' | 'plain'} Tone */

/** @type {Record<Exclude<Tone, 'bad'>, string[]>} Any other code is a failure or a rejection. */
const TONES = {
  good: ['active', 'agrees', 'applied', 'approved', 'assigned', 'confirmed', 'connected',
    'converted', 'credited', 'debited', 'finished', 'issued', 'paid', 'released', 'resolved', 'settled', 'up'],
  warn: ['awaits_approval', 'drill', 'duplicated', 'held', 'incomplete', 'mismatched', 'on_a_break', 'partly_returned',
    'partly_reversed', 'pending', 'refund_unconfirmed', 'restored', 'sent_for_review', 'stopped', 'tombstone',
    'unconfirmed', 'withdrawals_locked'],
  info: ['asked', 'leader', 'open', 'running', 'waiting'],
  plain: ['cancelled', 'closed', 'cut_off', 'disabled', 'expired', 'forfeited', 'not_checked', 'refunded',
    'returned', 'reversed', 'spare', 'standby', 'superseded', 'voided', 'voter'],
};

/** @param {string} code A state or outcome. */
export const toneOf = (code) =>
  Object.entries(TONES).find(([, codes]) => codes.includes(code))?.[0] ?? 'bad';

/** @param {string} code */
export const badge = (code) => h('span', `badge ${toneOf(code)}`, label(code));

/** @param {Child} text */
export const muted = (text) => h('span', 'muted', text);

/** @param {string | undefined} text Shortened in tables, with the full text as its tooltip. */
export const clipped = (text) => text && h('bdi', { class: 'clip', title: text }, text);

/** @param {string | null | undefined} at */
export const time = (at) => at && h('time', { datetime: at, title: at }, formatTime(at));

/**
 * For pages on which a file's times may be in another zone.
 * @param {string | null | undefined} at
 * @param {string} [tz]
 */
export const zonedTime = (at, tz = zone()) => at && h('time', { datetime: at, title: at }, formatTime(at, tz), ' ', h('small', 'muted', tz));

/**
 * @param {string} amount
 * @param {string} currency
 */
export const money = (amount, currency) =>
  h('span', 'money', formatIn(amount, currency), ' ', h('small', {}, currency));

/**
 * An amount in a column. Blank space lines it up with longer fractions, because "254.000" reads as thousands.
 * @param {string} amount
 * @param {number} places Of the column's longest fraction.
 * @param {{signed?: boolean, classes?: string, kept?: number}} [options] `kept`: the places that its currency always shows.
 */
export function aligned(amount, places, { signed = false, classes, kept = 0 } = {}) {
  const text = formatAmount(amount, Math.max(Math.min(places, 2), kept));
  const blank = '0'.repeat(Math.max(places - (text.split('.')[1]?.length ?? 0), 0));
  const sign = signed && !isZero(amount) && !amount.startsWith('-') ? '+' : '';
  return h('span', { class: classes, 'data-blank': blank || undefined }, sign + text);
}

/**
 * @param {string} text
 * @param {Tone} [tone]
 */
export function toast(text, tone = 'good') {
  const element = notice(tone, text);
  document.querySelector('.toasts')?.replaceChildren(element);
  setTimeout(() => element.remove(), tone === 'good' && text.length < 60 ? 5000 : 15_000);
}

/**
 * A button that ignores clicks while its action runs, and reports the action's failure.
 * @param {Child} text
 * @param {() => unknown} action
 * @param {string} [classes]
 */
export function button(text, action, classes) {
  const onclick = async () => {
    if (element.ariaBusy) return;
    element.ariaBusy = 'true';
    try {
      await action();
    } catch (error) {
      toast(messageOf(error), 'bad');
    }
    element.ariaBusy = null;
  };
  const element = h('button', { type: 'button', class: classes, onclick }, text);
  return element;
}

/**
 * @param {string} text
 * @param {string} what Completes the button's name, "Copy ...".
 */
export function copyable(text, what) {
  const code = h('code', {}, text);
  const copy = button(icon('copy'), async () => {
    // The Clipboard API exists only on HTTPS and localhost.
    getSelection()?.selectAllChildren(code);
    if (navigator.clipboard) await navigator.clipboard.writeText(text);
    else if (!document.execCommand('copy')) return;
    copy.replaceChildren(icon('check'));
    setTimeout(() => copy.replaceChildren(icon('copy')), 2000);
  }, 'quiet small');
  copy.title = copy.ariaLabel = `Copy ${what}`;
  return h('span', 'copyable', code, copy);
}

/**
 * @param {string} title
 * @param {{above?: Child, beside?: Child, below?: Child, actions?: Child}} [parts]
 */
export const pageHeader = (title, { above, beside, below, actions } = {}) =>
  h('header', 'page-header',
    div({},
      above && div('eyebrow', above),
      div('row', h('h1', {}, title), beside),
      below && h('p', 'muted', below)),
    div('row', actions));

/**
 * @param {string} title
 * @param {Child} body
 * @param {Child} [aside] Controls or a note beside the title.
 */
export const card = (title, body, aside) =>
  h('section', { class: 'card', 'aria-label': title },
    h('header', {}, h('h2', {}, title), div('row', aside)), body);

/** @param {[name: string, value: Child, note?: Child][]} figures */
export const stats = (figures) =>
  div('stats', figures.map(([name, value, note]) =>
    div({ role: 'group', 'aria-label': name },
      div('stat-name', name), div('stat-value', value), note && div('muted', note))));

/** @param {[string, Child][]} pairs Those without a value are left out. */
export const facts = (pairs) =>
  h('dl', {}, pairs.map(([name, value]) =>
    !isBlank(value) && [h('dt', {}, name), h('dd', {}, value)]));

/**
 * Set apart from the ledger's own fields, because the client chooses the names.
 * @param {Record<string, string> | undefined} pairs
 */
export const metadata = (pairs) => pairs && [h('h3', {}, 'Metadata'), facts(Object.entries(pairs))];

/**
 * @param {Tone} tone
 * @param {Child} text
 * @param {Child} [action]
 */
export const notice = (tone, text, action) =>
  div({ class: `notice ${tone}`, role: tone === 'bad' ? 'alert' : 'status' },
    icon(tone === 'good' ? 'check' : 'alert'), div({}, text), action);

/**
 * @param {string} title
 * @param {Child} [text]
 * @param {IconName} [symbol]
 * @param {Child} [action]
 */
export const empty = (title, text, symbol = 'inbox', action) =>
  div('empty', icon(symbol), h('strong', {}, title), text && h('p', {}, text), action);

/** @param {string} text Stands in for an empty list. Its card then takes one line. */
export const none = (text) => h('p', 'note none', text);

/**
 * @param {string} title
 * @param {Child[]} content Hidden until the user opens it.
 */
export const fold = (title, ...content) => h('details', {}, h('summary', {}, title), ...content);

/**
 * Further actions behind one button. Nothing if there are none.
 * @param {string} title
 * @param {(HTMLElement | false | undefined)[]} buttons
 */
export function menu(title, buttons) {
  if (!buttons.some(Boolean)) return undefined;
  const list = div({ class: 'menu-list', hidden: true }, buttons);
  const opener = h('button', { type: 'button', 'aria-expanded': 'false' }, title, icon('down'));
  const element = div('menu', opener, list);
  const show = (/** @type {boolean} */ open) => {
    list.hidden = !open;
    opener.ariaExpanded = `${open}`;
  };
  const close = () => {
    opener.focus(); // a dialog returns the focus to where it was
    show(false);
  };
  opener.addEventListener('click', () => show(Boolean(list.hidden)));
  list.addEventListener('click', close, { capture: true });
  element.addEventListener('keydown', ({ key }) => key === 'Escape' && close());
  const closeIfOutside = (/** @type {Event} */ event) => event.composedPath().includes(element) || show(false);
  for (const type of ['pointerdown', 'focusin']) addEventListener(type, closeIfOutside, { signal: pageSignal() });
  return element;
}

/** @param {{text: Child, href: string, current: boolean}[]} items */
export const tabs = (items) =>
  h('nav', { class: 'tabs', 'aria-label': 'Sections' }, items.map(({ text, href, current }) =>
    h('a', { href, 'aria-current': current && 'page' }, text)));
