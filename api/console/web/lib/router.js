// Addresses of the form #/page?name=value. They hold a page's ids and filters for sharing.
/** @import {Params, Query} from './types.js' */

let visit = new AbortController();

/** Aborted when the user leaves the current page, which ends its reads and polling. */
export const pageSignal = () => visit.signal;

export function leavePage() {
  visit.abort();
  visit = new AbortController();
}

/**
 * "?a=1", without the empty parameters.
 * @param {Query} [query]
 */
export function queryString(query = {}) {
  const given = Object.entries(query).filter(([, value]) => value != null && value !== '');
  const pairs = given.map((pair) => pair.map((part) => encodeURIComponent(`${part}`)).join('='));
  return pairs.length ? `?${pairs.join('&')}` : '';
}

/**
 * @param {string} page
 * @param {Query} [params]
 */
export const href = (page, params) => `#/${page}${queryString(params)}`;

/** @returns {{page: string, params: Params}} */
export function currentRoute() {
  const [, page, query] = /^#\/([^?]*)(.*)$/.exec(location.hash) ?? [];
  return { page: page || 'overview', params: Object.fromEntries(new URLSearchParams(query)) };
}

export const refresh = () => dispatchEvent(new Event('hashchange'));

/** @param {string} address */
export function go(address) {
  const before = location.hash;
  location.hash = address;
  if (location.hash === before) refresh();
}

/**
 * Records parameters in the address without rendering the page again.
 * @param {Query} changes
 */
export function remember(changes) {
  const { page, params } = currentRoute();
  const address = href(page, { ...params, ...changes });
  if (address !== href(page, params)) history.replaceState(null, '', address); // lists start over
}

/**
 * What `keep` stored with this entry of the browser's history, for Back and reloads.
 * @param {string} name
 */
export const kept = (name) => history.state?.[name];

/**
 * @param {string} name
 * @param {unknown} value
 */
export const keep = (name, value) => history.replaceState({ ...history.state, [name]: value }, '');
