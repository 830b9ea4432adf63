// Single sign-on: the trip to the identity provider and back.
import { request } from './api.js';
import { hasSignedOut, signIn } from './session.js';

const ITEM = 'florin.sign-on';
const redirect_uri = new URL('.', location.href).href;

/**
 * @param {string} path
 * @param {object} [body]
 */
const ask = (path, body) => request({ method: body && 'POST', path, body, credential: null });

/** @returns {Promise<boolean>} */
export const isOffered = () => ask('/sso').then(({ enabled }) => enabled, () => false);

/** Leaves the console. Only this tab knows the verifier, so only it can finish the sign-on. */
export async function startSignOn() {
  const { url, verifier, prompt = 'login' } = await ask('/sso/start', { redirect_uri });
  sessionStorage.setItem(ITEM, JSON.stringify({ verifier, page: location.hash }));
  // The provider may remember the last person, and would sign the next one on under that name.
  location.assign(hasSignedOut() ? `${url}&prompt=${encodeURIComponent(prompt)}` : url);
}

/** Whether the identity provider has just sent the browser here. */
export const isCallback = () => new URLSearchParams(location.search).has('state');

/** Signs in, and replaces the address with that of the page that was asked for. */
export async function finishSignOn() {
  const { code, state, error, error_description: why = '' } =
    Object.fromEntries(new URLSearchParams(location.search));
  const { verifier, page = '' } = JSON.parse(sessionStorage.getItem(ITEM) ?? '{}');
  sessionStorage.removeItem(ITEM);
  history.replaceState(null, '', redirect_uri + page);
  if (!verifier) throw new Error('This sign-on did not start in this tab. Sign on again.');
  if (!code) {
    throw new Error(`The identity provider did not sign you on (${error}). ${why.slice(0, 300)}`);
  }
  const { credential } = await ask('/sso/finish', { redirect_uri, code, state, verifier });
  signIn(await request({ path: '/whoami', credential }), credential, true);
}
