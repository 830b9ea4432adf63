// Requests to /v1 of the server that delivered the page.
/** @import {Problem} from './problems.js' */
/** @import {Query} from './types.js' */
import { h } from './dom.js';
import { problemText } from './problems.js';
import { pageSignal, queryString } from './router.js';
import { can, session, sessionRejected } from './session.js';

export class ApiError extends Error {
  /**
   * @param {number} status 0 if no complete response arrived.
   * @param {Problem} problem
   * @param {boolean} [noLeader]
   */
  constructor(status, problem, noLeader = false) {
    super(problemText(status, problem, !can('support')));
    this.status = status;
    this.problem = problem;
    this.noLeader = noLeader;
    /** The request may have been applied. Only Florin's own 503 guarantees that it was not. */
    this.uncertain = status === 0 || (status >= 500 && !(status === 503 && problem.code));
    /** The same request may succeed later. */
    this.transient = [0, 429, 502, 503, 504].includes(status) &&
      problem.code !== 'reports_disabled';
    // A provider may refuse for good, and the detail says what Florin has recorded.
    if (problem.code === 'provider_error') this.uncertain = this.transient = false;
  }
}

/** @param {string | number} id Browsers resolve dot segments even when encoded. */
export const fitsPath = (id) => id !== '.' && id !== '..';

/**
 * A template tag that percent-encodes ids: path`/players/${id}`.
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} ids
 */
export function path(parts, ...ids) {
  for (const id of ids) {
    if (!id) throw new Error('This link is incomplete: it has no ID.');
    if (!fitsPath(id)) throw new Error(`A browser cannot open “${id}”. Use florinctl.`);
  }
  return String.raw(parts, ...ids.map(encodeURIComponent));
}

/**
 * @typedef {object} Call
 * @property {string} [method]
 * @property {string} path Below /v1.
 * @property {Query} [query]
 * @property {object} [body] A Blob is sent as CSV, anything else as JSON.
 * @property {AbortSignal} [signal]
 * @property {string | null} [credential] Used instead of the session's. Null sends none.
 */

/** @returns {never} */
function noResponse() {
  throw new ApiError(0, { title: 'The server did not respond.' });
}

/**
 * Sends one request, and throws an ApiError unless it succeeds.
 * @param {Call} call
 */
export async function send({ method, path, query, body, signal, credential }) {
  const key = credential === undefined ? session()?.credential : credential;
  // After a sign-out, polls and retries go on until the browser has reloaded the page.
  if (key === undefined) throw new ApiError(401, { title: 'You have signed out.' });
  const response = await fetch(`../v1${path}${queryString(query)}`, {
    method,
    signal,
    body: body instanceof Blob ? body : JSON.stringify(body),
    headers: {
      ...(key && { Authorization: `Bearer ${key}` }),
      ...(body && { 'Content-Type': body instanceof Blob ? 'text/csv' : 'application/json' }),
    },
  }).catch(noResponse);
  if (response.ok) return response;
  const problem = await response.json().catch(() => ({}));
  if (response.status === 401 && credential === undefined && session()) sessionRejected();
  throw new ApiError(response.status, problem, response.headers.get('Florin-Leader') === 'none');
}

/**
 * @param {Call} call
 * @returns {Promise<any>} The parsed body.
 */
export const request = async (call) => (await send(call)).json().catch(noResponse);

/**
 * A read on behalf of the current page.
 * @param {string} path
 * @param {Query} [query]
 */
export const get = (path, query) => request({ path, query, signal: pageSignal() });

/**
 * Reads a list. A request scans a bounded number of rows, so this reads on until it finds some.
 * @param {string} path
 * @param {string} member The name of the response's list.
 * @param {Query} query
 * @param {string} [cursor] The parameter that takes `next`.
 */
export async function getSome(path, member, query, cursor = 'after') {
  const signal = pageSignal();
  let page = await request({ path, query, signal });
  while (page[member].length === 0 && page.next != null) {
    page = await request({ path, query: { ...query, [cursor]: page.next }, signal });
  }
  return page;
}

/**
 * Saves a response as a file. A plain link could not carry the key. CSV gets the byte order mark,
 * without which Excel garbles UTF-8.
 * @param {Call} call
 * @param {string} filename
 */
export async function download(call, filename) {
  const cut = () => {
    throw new ApiError(0, { title: 'The download was interrupted, so no file was saved.' });
  };
  const query = { ...call.query, bom: call.query?.format === 'csv' || undefined };
  saveFile(await (await send({ ...call, query })).blob().catch(cut), filename);
}

/**
 * @param {Blob} content
 * @param {string} filename
 */
export function saveFile(content, filename) {
  const url = URL.createObjectURL(content);
  h('a', { href: url, download: filename }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
