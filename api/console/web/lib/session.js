// The signed-in key. Each tab keeps it in sessionStorage, and a new tab asks the open ones for it.
// No cookie carries it, so another site cannot make the browser use it.
/** @import {Caller} from './types.js' */

const ITEM = 'florin.session';
const tabs = new BroadcastChannel(ITEM);

/**
 * A browser has one sign-in at a time. localStorage has its random id, or why it ended, so that a
 * tab that was closed or showed another site at the sign-out also forgets the key.
 * @returns {{id?: string, reason?: string, signedOut?: boolean}}
 */
const latest = () => JSON.parse(localStorage.getItem(ITEM) ?? '{}');

/** The roles that /v1 allows. The server enforces them; this table only hides controls. */
const ROLES = {
  read: ['platform', 'operator', 'auditor'],
  support: ['platform'],
  operate: ['operator'],
  audit: ['operator', 'auditor'],
};

/** @typedef {keyof typeof ROLES} Permission */

/** @returns {(Caller & {credential: string, signedOn: boolean, id: string}) | null} */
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
  const id = crypto.getRandomValues(new BigUint64Array(1)).join();
  localStorage.setItem(ITEM, JSON.stringify({ id }));
  store({ ...caller, credential, signedOn, id });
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
  if (data.ask && session() && !isOver()) tabs.postMessage({ offer: session() });
});

const isOver = () => session() !== null && session()?.id !== latest().id;

if (isOver()) sessionStorage.removeItem(ITEM);
for (const event of ['storage', 'pageshow']) {
  addEventListener(event, () => isOver() && forget(latest().reason ?? ''));
}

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
  const { signedOut } = latest();
  if (session() && !isOver()) localStorage.setItem(ITEM, JSON.stringify({ reason, signedOut }));
  forget(reason);
}

/** The server no longer accepts the key. */
export const sessionRejected = () => end(session()?.signedOn
  ? 'Your session has ended. Sign on again.'
  : 'Your key is no longer valid. Sign in with another one.');

/** A sign-on also ends at the server. */
export async function signOut() {
  const own = session();
  // Before the server is asked, because other requests then get 401.
  localStorage.setItem(ITEM, JSON.stringify({ id: own?.id, signedOut: true }));
  const ended = !own?.signedOn || await fetch('../v1/sso/sign-out', {
    method: 'POST',
    headers: { Authorization: `Bearer ${own.credential}` },
    signal: AbortSignal.timeout(10_000),
  }).then(({ ok, status }) => ok || status === 401, () => false);
  end(ended ? '' : 'This browser has signed out, but the server could not end the session. ' +
    'It ends when it expires or when you next sign on.');
}

export const hasSignedOut = () => latest().signedOut === true;

export const signOutReason = () => sessionStorage.getItem(`${ITEM}.ended`);
