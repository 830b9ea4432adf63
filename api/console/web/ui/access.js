// Buttons for the actions of platform staff. The server enforces scopes; these only explain them.
import { h } from '../lib/dom.js';
import { can, session } from '../lib/session.js';
import { inform } from './dialog.js';
import { button } from './widgets.js';

/**
 * A key without scopes may do all that its role may.
 * @param {string} scope
 */
export const hasScope = (scope) => can('support') && (session()?.scopes?.includes(scope) ?? true);

/**
 * Nothing for other roles. For staff without the scope, a dimmed button that says what is missing.
 * @param {string} scope
 * @param {string} text
 * @param {() => unknown} action
 * @param {string} [classes]
 * @returns {HTMLElement | false}
 */
export function staffButton(scope, text, action, classes = '') {
  if (!can('support')) return false;
  if (hasScope(scope)) return button(text, action, classes);
  const why = `This needs the scope “${scope}”. Ask a colleague who has it, or an operator.`;
  const dimmed = button(text, () => inform(text, h('p', {}, why)), classes.replace('primary', ''));
  dimmed.ariaDisabled = 'true';
  dimmed.title = why;
  return dimmed;
}
