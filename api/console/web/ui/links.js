// Links to the pages of players, transactions, rounds, providers and gateways.
/** @import {Query} from '../lib/types.js' */
import { h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { clipped } from './widgets.js';

/** @typedef {{provider?: string, gateway?: string, player?: string}} Scope Makes an id unique. */

/**
 * @param {string} page
 * @param {string | undefined} id
 * @param {Query} [params]
 */
export const idLink = (page, id, params) =>
  id && h('a', { class: 'clip', href: href(page, { id, ...params }), title: id }, id);

/** @param {string | undefined} id */
export const playerLink = (id) => idLink('player', id);

/** @param {string | undefined} name Only operators and auditors can open a person's page. */
export const personLink = (name) => (can('audit') ? idLink('person', name) : clipped(name));

/** @param {Scope} scope */
export const scopeOf = ({ provider, gateway, player }) =>
  provider ? { provider, player } : { gateway, player };

/**
 * @param {string | undefined} id
 * @param {Scope} scope
 */
export const transactionLink = (id, scope) => idLink('transaction', id, scopeOf(scope));

/**
 * @param {string | undefined} id
 * @param {Scope} scope
 */
export const roundLink = (id, { provider, player }) => idLink('round', id, { provider, player });

/**
 * For an id whose owner is not known.
 * @param {string | undefined} id
 * @param {string} [player]
 */
export const searchLink = (id, player) => idLink('search', id, { id: null, q: id, player });

/** @param {{waiting?: {approval: string, type: string}}} row A payment or a held win. */
export const waitingLink = ({ waiting }) => waiting && h('a', { href: href('approval', { id: waiting.approval }) },
  `${{ unallocated_assign: 'Assignment', unallocated_refund: 'Refund', win_release: 'Release', resolve: 'Version' }[waiting.type] ?? 'Void'} awaits approval`);
