// The sign-in form. It leaves the address alone, so a shared link opens after signing in.
/** @import {Params} from '../lib/types.js' */
import { request } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { can, joinOtherTabs, signIn, signOutReason } from '../lib/session.js';
import { isOffered, startSignOn } from '../lib/sign-on.js';
import { messageOf } from '../lib/text.js';
import { field, form, input } from '../ui/form.js';
import { button, notice } from '../ui/widgets.js';

/** @param {string} pasted A key, also with "Bearer" before it or as NAME=key. */
async function authenticate(pasted) {
  const credential = pasted.replace(/^(Bearer\s+|\w+=)/i, '').replace(/^(["'])(.*)\1$/, '$2');
  if (!/^[!-~]+\.[!-~]+$/.test(credential)) throw new Error('A key has the form ID.SECRET.');
  const caller = await request({ path: '/whoami', credential });
  if (!can('read', caller)) throw new Error(`A ${caller.role} key cannot use the console.`);
  signIn(caller, credential);
}

/**
 * @param {() => void} signedIn
 * @param {Error} [failure] Of a sign-on.
 */
export function signInPage(signedIn, failure) {
  const reason = signOutReason();
  const problem = div('slot', reason && notice('warn', reason));
  const signOn = div('slot');
  /** @param {Error} error */
  const show = (error) => fill(problem, notice('bad', messageOf(error)));
  const key = input('key', { type: 'password', required: true, autocomplete: 'current-password' });
  const submit = h('button', 'primary', 'Sign in');

  /** @param {Params} values */
  async function attempt(values) {
    submit.disabled = true;
    await authenticate(values.key).then(signedIn, (error) => {
      show(error);
      key.select();
    });
    submit.disabled = false;
  }

  document.title = 'Sign in · Florin';
  fill(document.body, h('main', 'sign-in stack',
    div('brand', h('img', { src: 'logo.svg', alt: '' }), 'Florin'),
    form('card stack', attempt,
      h('h1', {}, 'Sign in to the console'),
      !isSecureContext &&
        notice('warn', 'This connection is not encrypted. Use HTTPS to protect your key.'),
      field('API key', key, 'A platform, operator or auditor key.'),
      problem,
      submit,
      signOn),
    h('p', 'muted', 'The key is kept in the console’s open tabs only.')));
  key.focus();
  if (failure) show(failure);
  joinOtherTabs(signedIn);
  isOffered().then((offered) => offered &&
    fill(signOn, div('stack', button('Use single sign-on', () => startSignOn().catch(show)))));
}
