// The results of recent transactions on all nodes, and the providers, gateways and platforms that are failing.
/** @import {Recent, RequestCounts} from '../lib/types.js' */
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { formatCount, label } from '../lib/text.js';
import { load } from '../ui/load.js';
import { muted, notice } from '../ui/widgets.js';

export const EVERY_MS = 10_000;

/** @type {Record<string, string>} For the codes that do not explain themselves. */
const CAUSES = {
  bad_signature: 'Wrong secret',
  bad_credentials: 'Wrong, disabled or expired key',
  stale_signature: 'Its clock is wrong',
  forbidden: 'Disabled, or not allowed from its address',
  rolled_back: 'It rolls back its bets',
  protection_refused: 'Self-exclusions or limits are refused, so those players can still bet',
  rate_limited: 'Above its rate limit',
  ignored: 'Only events that move no money',
  unallocated: 'Payments for no known player',
};

/** @returns {Promise<RequestCounts>} */
export const readCounts = () => get('/request-counts', { all_nodes: true });

/**
 * Gives the number of bookings only if every node has answered.
 * @param {Recent} recent Of a principal that is failing.
 * @param {RequestCounts} all
 */
export const failureText = ({ failure = '', booked }, { unanswered = [] }) =>
  `${CAUSES[failure] ?? label(failure)}.${unanswered.length > 0
    ? '' : ` ${booked === 0 ? 'Nothing' : formatCount(booked)} booked in 15 minutes.`}`;

/** @param {Recent} recent */
const titleOf = ({ role, id }) => `${label(role)} ${id} is failing`;

/** @param {Recent} recent A platform has no page, and no list of refused requests. */
const addressOf = ({ role, id }) => (role === 'platform' ? undefined : href(role, { id }));

/** @returns {Promise<(Recent & {text: string})[] | null>} null if the read has failed. */
const readFailing = () => readCounts().then((all) => (all.recent ?? [])
  .filter(({ failure }) => failure).map((recent) => ({ ...recent, text: failureText(recent, all) })), () => null);

/** The rows of the overview's card Needs attention. */
export const failingRows = () => load(readFailing, (failing) => {
  if (failing === null) {
    return div('attention', div({}, h('strong', {}, 'Providers and gateways')), h('span', 'badge warn', 'Not checked'));
  }
  return failing.map((recent) => h(addressOf(recent) ? 'a' : 'div', { class: 'attention', href: addressOf(recent) },
    div({}, h('strong', {}, titleOf(recent)), muted(recent.text)),
    h('span', 'badge bad', formatCount(recent.refused + recent.doubtful))));
}, EVERY_MS);

export const failingNotices = () => load(readFailing, (failing) => failing?.map((recent) =>
  notice('warn', `${titleOf(recent)}: ${recent.text}`,
    addressOf(recent) && h('a', { href: addressOf(recent) }, 'Refused requests'))), EVERY_MS);
