// The signed-in key. Each tab keeps it in sessionStorage, and a new tab asks the open ones for it.
// No cookie carries it, so another site cannot make the browser use it.
/** @import {Caller} from './types.js' */

const ITEM = 'florin.session';
const tabs = new BroadcastChannel(ITEM);

/** The roles that /v1 allows. The server enforces them; this table only hides controls. */
const ROLES = {
  read: ['platform', 'operator', 'auditor'],
  support: ['platform'],
  operate: ['operator'],
  audit: ['operator', 'auditor'],
};

/** @typedef {keyof typeof ROLES} Permission */

/** @returns {(Caller & {credential: string, signedOn: boolean}) | null} */
export const session = () => JSON.parse(sessionStorage.getItem(ITEM) ?? 'null');

/** @param {Caller} caller The key's current rights. */
export function updateCaller(caller) {
  const own = session();
  if (!own) return;
  const lifted = { scopes: undefined, allowance: undefined, expires_at: undefined };
  sessionStorage.setItem(ITEM, JSON.stringify({ ...own, ...lifted, ...caller }));
}

/**
 * @param {Permission} permission
 * @param {Caller | null} [caller]
 */
export const can = (permission, caller = session()) =>
  ROLES[permission].includes(caller?.role ?? '');

/**
 * @param {Caller} caller
 * @param {string} credential
 * @param {boolean} [signedOn] It came from single sign-on.
 */
export function signIn(caller, credential, signedOn = false) {
  store({ ...caller, credential, signedOn });
  tabs.postMessage({ offer: session() });
}

/** @param {object} value */
function store(value) {
  sessionStorage.setItem(ITEM, JSON.stringify(value));
  sessionStorage.removeItem(`${ITEM}.ended`);
}

/**
 * Takes the session of another tab, as soon as any has one.
 * @param {() => void} signedIn
 */
export function joinOtherTabs(signedIn) {
  tabs.addEventListener('message', ({ data }) => {
    if (!data.offer || session()) return;
    store(data.offer);
    signedIn();
  });
  tabs.postMessage({ ask: true });
}

tabs.addEventListener('message', ({ data }) => {
  const own = session();
  if (own && data.ask) tabs.postMessage({ offer: own });
  if (own && data.ended === own.credential) forget(data.reason);
});

/**
 * Reloads, to discard everything that was read with the key.
 * @param {string} reason
 */
function forget(reason) {
  sessionStorage.removeItem(ITEM);
  sessionStorage.setItem(`${ITEM}.ended`, reason);
  location.reload();
}

/**
 * Forgets the key in every tab.
 * @param {string} reason Shown on the sign-in page.
 */
function end(reason) {
  tabs.postMessage({ ended: session()?.credential, reason });
  forget(reason);
}

/** The server no longer accepts the key. */
export const sessionRejected = () => end(session()?.signedOn
  ? 'Your session has ended. Sign on again.'
  : 'Your key is no longer valid. Sign in with another one.');

/** A sign-on also ends at the server. */
export async function signOut() {
  const own = session();
  const ended = !own?.signedOn || await fetch('../v1/sso/sign-out', {
    method: 'POST',
    headers: { Authorization: `Bearer ${own.credential}` },
    signal: AbortSignal.timeout(10_000),
  }).then(({ ok, status }) => ok || status === 401, () => false);
  end(ended ? '' : 'This browser has signed out, but the server could not end the session. ' +
    'It ends when it expires or when you next sign on.');
}

export const signOutReason = () => sessionStorage.getItem(`${ITEM}.ended`);
