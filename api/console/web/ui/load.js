// Parts of a page that load by themselves, with their loading, waiting and error states.
/** @import {Child} from '../lib/dom.js' */
import { ApiError } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { keep, kept, pageSignal } from '../lib/router.js';
import { formatCount, messageOf } from '../lib/text.js';
import { sleep } from '../lib/time.js';
import { button, empty, muted } from './widgets.js';

const RETRY_MS = 2000;

export const skeleton = () =>
  div({ class: 'skeleton', role: 'status', 'aria-label': 'Loading' }, div({}), div({}), div({}));

/**
 * @param {unknown} error
 * @param {() => unknown} retry
 */
function failure(error, retry) {
  if (error instanceof ApiError) {
    const { code, title, progress } = error.problem;
    if (error.status === 404) return empty('Not found', title, 'search');
    if (code === 'upgrade_required') return empty('Upgrade required', error.message, 'alert');
    if (progress && progress.done < progress.total) {
      const { done, total } = progress;
      return empty('Preparing reports', error.message, 'report', [
        h('progress', { value: done, max: total }),
        `${formatCount(done)} of ${formatCount(total)} entries`,
      ]);
    }
    if (error.transient && error.noLeader) {
      return empty('Waiting for a leader', 'This will load as soon as one is elected.', 'cluster');
    }
    if (error.transient) {
      return empty('Temporarily unavailable', `${error.message} Retrying…`, 'alert');
    }
  }
  return empty('Could not load this', messageOf(error), 'alert', button('Try again', retry));
}

/**
 * Replaces the content. If a control in it had the focus, its counterpart gets it.
 * @param {HTMLElement} slot
 * @param {Child} content
 */
function swap(slot, content) {
  const focused = slot.contains(document.activeElement) && document.activeElement;
  fill(slot, content);
  if (!focused) return;
  const controls = [...slot.querySelectorAll('a, button, select')];
  const same = controls.find((control) => control.isEqualNode(focused));
  if (same instanceof HTMLElement) same.focus({ preventScroll: true });
}

/**
 * Shows `render(await read())`. Transient failures are retried while the part is on the page.
 * @template T
 * @param {() => Promise<T> | T} read
 * @param {(data: T) => Child} render Called again only if the data has changed.
 * @param {number} [everyMs] Reads again at this interval while the tab is visible.
 */
export function load(read, render, everyMs = 0) {
  const slot = div('slot', skeleton());
  const signal = pageSignal();
  /** @type {string | null} */
  let shown = null;

  /** @returns {Promise<number>} The delay before the next attempt, or 0 for none. */
  async function attempt() {
    try {
      const data = await read();
      const version = everyMs ? JSON.stringify(data) : '';
      // A click is lost if its button is replaced while the mouse button is down.
      if (everyMs && shown !== null && slot.matches(':active')) return everyMs;
      if (version !== shown && !signal.aborted) swap(slot, render(data));
      shown = version;
      return everyMs;
    } catch (error) {
      if (error instanceof TypeError) reportError(error); // a bug in the console
      shown = null;
      swap(slot, failure(error, () => void run()));
      return error instanceof ApiError && error.transient ? RETRY_MS : 0;
    }
  }

  async function run() {
    for (let delayMs = await attempt(); delayMs; ) {
      await sleep(delayMs);
      if (signal.aborted || !slot.isConnected) return;
      if (!document.hidden) delayMs = await attempt();
    }
  }

  run();
  return slot;
}

/**
 * One read for several parts of a page. After a failure, the next caller reads again.
 * @template T
 * @param {() => Promise<T>} read
 * @returns {() => Promise<T>}
 */
export function sharedRead(read) {
  /** @type {Promise<T> | undefined} */
  let pending;
  return () => (pending ??= read().catch((error) => {
    pending = undefined;
    throw error;
  }));
}

/** @typedef {string | number | undefined} Cursor */

/**
 * Shows one page of a list at a time. Back and a reload return to the same page.
 * @template {{next: Cursor | null}} T
 * @param {(cursor: Cursor) => Promise<T> | T} read
 * @param {(page: T, partial: boolean) => Child} render `partial`: there are other pages.
 * @param {string} [name] Needed by every further list of a page.
 */
export function paged(read, render, name = 'list') {
  const slot = div({ class: 'slot', tabindex: -1 });

  /** @param {Cursor[]} trail The cursors that led here. */
  const show = (trail) => fill(slot, load(() => read(trail.at(-1)), (page) => {
    const partial = trail.length > 0 || page.next != null;
    const content = div('slot', render(page, partial));
    // A request scans a bounded number of rows, so an empty page does not mean an empty list.
    const more = page.next != null && 'Choose Next to search further.';
    if (partial) content.querySelector('.empty')?.replaceWith(empty('Nothing on this page', more));
    return [
      content,
      partial && h('footer', 'pager',
        muted(`Page ${trail.length + 1}`),
        turn('Previous', trail.length > 0 && trail.slice(0, -1)),
        turn('Next', page.next != null && [...trail, page.next])),
    ];
  }));

  /**
   * @param {string} text
   * @param {Cursor[] | false} trail
   */
  function turn(text, trail) {
    const onclick = () => {
      keep(name, trail);
      show(trail || []);
      slot.focus();
    };
    return h('button', { class: 'small', disabled: !trail, onclick }, text);
  }

  show(kept(name) ?? []);
  return slot;
}
