// What the signed-in person may do. The server enforces scopes; the console only explains them.
/** @import {Caller} from '../lib/types.js' */
import { request } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { SCOPES, allowanceText } from '../lib/rights.js';
import { refresh } from '../lib/router.js';
import { can, session, updateCaller } from '../lib/session.js';
import { label } from '../lib/text.js';
import { inform } from './dialog.js';
import { button, facts, time } from './widgets.js';

/** Picks up an operator's change to the key. */
export async function rereadCaller() {
  /** @type {Caller} */
  const caller = await request({ path: '/whoami' });
  const changed = `${caller.scopes}` !== `${session()?.scopes}`;
  updateCaller(caller);
  if (changed) refresh();
  return caller;
}

export async function showAccess() {
  const caller = await rereadCaller();
  const allowed = Object.entries(SCOPES).filter(([scope]) => caller.scopes?.includes(scope) ?? true);
  inform('Your access', facts([
    ['Name', caller.principal],
    ['Role', label(caller.role)],
    ['You may', can('support') && allowed.map(([, text]) => h('div', {}, text))],
    ['Daily allowance', can('support') && allowanceText(caller)],
    ['Ends', time(caller.expires_at)],
  ]), caller.allowance && h('p', 'muted',
    'All money that you move in a UTC day counts. Above the allowance, a colleague must approve.'));
}

/** Who has the scopes that support lacks, under the usual presets. */
const HOLDERS = new Map([['payments', 'a supervisor or the payments team'], ['corrections', 'a supervisor or finance']]);

/**
 * Nothing for other roles. For staff without the scope, a dimmed button that says what is missing.
 * @param {string | string[]} scopes Any one of them is enough.
 * @param {string} text
 * @param {() => unknown} action
 * @param {string} [classes]
 * @returns {HTMLElement | false}
 */
export function staffButton(scopes, text, action, classes = '') {
  const [needed, held] = [[scopes].flat(), session()?.scopes];
  if (!can('support')) return false;
  if (!held || needed.some((scope) => held.includes(scope))) return button(text, action, classes);
  const why = `This needs the scope “${needed[0]}”. Ask ${HOLDERS.get(needed[0]) ?? 'a colleague who has it, or an operator'}.`;
  const dimmed = button(text, () => inform(text, h('p', {}, why)), classes.replace('primary', ''));
  dimmed.ariaDisabled = 'true';
  dimmed.title = why;
  return dimmed;
}
