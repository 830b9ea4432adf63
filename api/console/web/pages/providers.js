// The list of providers and gateways, and the page of one of them.
/** @import {Counts, Kind, Params, Principal, Recent, Report, RequestCounts, Row} from '../lib/types.js' */
import { createKey } from '../actions/keys.js';
import { editLaunch } from '../actions/launch.js';
import {
  acceptSilentLosses, addPrincipal, dialectName, editPolicies, endOverlap, policyFacts,
  rotateCredential, togglePrincipal,
} from '../actions/provider.js';
import { setStop, stopButton } from '../actions/stops.js';
import { fitsPath, get, path } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { hasStops } from '../lib/stops.js';
import { formatCount, label, plural } from '../lib/text.js';
import { addDays, endOfDay, formatTime, today, zone } from '../lib/time.js';
import { idLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import {
  badge, button, card, copyable, empty, facts, notice, pageHeader, stats, time,
} from '../ui/widgets.js';
import { EVERY_MS, failureText, readCounts } from './failing.js';
import { keyList } from './keys.js';
import { refusedList, unansweredNotice } from './refused.js';
import { lossCard } from './stops.js';

const [SAMPLE_DAYS, SAMPLE_BETS_MIN, SAMPLE_ROUNDS_MAX] = [30, 20, 500];
const DAY_MS = 86_400_000;

/** @type {['booked' | 'declined' | 'refused' | 'doubtful', string][]} */
const RESULTS = [
  ['booked', 'Succeeded'],
  ['declined', 'Funds, limit, status or stop'],
  ['refused', 'Not the player’s fault'],
  ['doubtful', 'Wrong secret, or no effect'],
];

/**
 * @param {RequestCounts} all
 * @param {string} id
 * @returns {Recent | undefined}
 */
const recentOf = (all, id) => all.recent?.find((recent) => recent.id === id);

/**
 * @param {RequestCounts} all
 * @param {string} id
 * @param {typeof RESULTS[number][0]} result
 */
const resultCount = (all, id, result) => formatCount(recentOf(all, id)?.[result] ?? 0);

/** @param {Recent | undefined} recent */
const lastBooking = (recent) => (recent?.last_booked_at ? time(recent.last_booked_at) : '–');

/** @param {RequestCounts} all */
const resultsNote = ({ restarted_at }) => `Transactions of the last 15 minutes, on all nodes.${restarted_at
  ? ` A node started at ${formatTime(restarted_at)}, so its earlier transactions are missing.` : ''}`;

/**
 * @param {RequestCounts} all
 * @param {string} id
 * @returns {Counts}
 */
const countsOf = (all, id) => all.principals.find((counts) => counts.id === id) ??
  { id, ok: 0, rejected: 0, invalid: 0, denied: 0, throttled: 0, failed: 0 };

/** @param {Counts} counts A rejection, such as insufficient funds, is normal and not an error. */
const errors = ({ invalid, denied, throttled, failed }) => invalid + denied + throttled + failed;

/** @param {Counts} counts */
const total = (counts) => counts.ok + counts.rejected + errors(counts);

/** @param {Counts} counts */
function errorRate(counts) {
  const percent = (100 * errors(counts)) / total(counts);
  return total(counts) > 0 && h('span', percent >= 1 ? 'alarming' : '', `${percent.toFixed(2)}%`);
}

/**
 * @param {RequestCounts} all
 * @param {Counts} counts
 * @param {Principal} principal Only a dialect's path shows whose request had a wrong secret.
 */
const errorsText = ({ node, since }, { invalid, denied, throttled, failed }, { dialect }) =>
  `Errors at node ${node} since ${formatTime(since)}: ${formatCount(invalid)} invalid, ${formatCount(denied)} denied` +
  `${dialect ? '' : ' despite a valid key'}, ${formatCount(throttled)} throttled and ${formatCount(failed)} failed.`;

/**
 * @param {Principal} principal
 * @param {Recent} [recent]
 */
const statusOf = ({ disabled }, recent) =>
  (recent?.failure && !disabled ? h('span', 'badge bad', 'Failing') : badge(disabled ? 'disabled' : 'active'));

/**
 * @param {Kind} kind
 * @param {() => Promise<RequestCounts>} counts
 */
function principalList(kind, counts) {
  /** @type {(principals: Principal[], all: RequestCounts) => Node} */
  const render = (principals, all) => table(principals, [
    { title: 'ID', cell: ({ id }) => idLink(kind, id) },
    { title: 'Dialect', cell: ({ dialect }) => dialectName(dialect?.name) },
    { title: 'Status', cell: (each) => statusOf(each, recentOf(all, each.id)) },
    ...RESULTS.map(([result]) =>
      ({ title: label(result), class: 'num', cell: (/** @type {Principal} */ { id }) => resultCount(all, id, result) })),
    { title: 'Last booking', cell: ({ id }) => lastBooking(recentOf(all, id)) },
  ], empty(`No ${kind}s yet`, 'An operator can add one.', 'plug'));
  return paged(async (after) => {
    const page = await get(`/${kind}s`, { after, limit: 25 });
    /** @type {Principal[]} The list leaves out the dialects. */
    const listed = page[`${kind}s`];
    const principals = await Promise.all(
      listed.map((each) => (fitsPath(each.id) ? get(path`/${kind}s/${each.id}`) : each)));
    return { principals, next: page.next };
  }, ({ principals }) => load(counts, (all) => render(principals, all), EVERY_MS), kind);
}

/** One read of the counts for the parts of a page, which refresh at about the same time. */
function sharedCounts() {
  /** @type {Promise<RequestCounts> | undefined} */
  let pending;
  return () => (pending ??= readCounts().finally(() => (pending = undefined)));
}

export function providersPage() {
  const counts = sharedCounts();
  return [
    pageHeader('Providers', {
      actions: can('operate') && [
        button('Add gateway', () => addPrincipal('gateway')),
        button('Add provider', () => addPrincipal('provider'), 'primary'),
      ],
    }),
    card('Game providers', principalList('provider', counts)),
    card('Payment gateways', principalList('gateway', counts)),
    load(counts, (all) => [
      unansweredNotice(all.unanswered ?? [], 'Transactions'),
      h('p', 'muted', resultsNote(all), ' A declined one met a stop or has a cause that is the player’s, such as funds. A refused one has another cause. ',
        'A doubtful one has a wrong secret, is a failed read, or is a gateway’s event that reached no player.'),
    ], EVERY_MS),
  ];
}

/**
 * @param {Principal} principal
 * @param {HTMLElement} status The place of the page's badge, which follows the counts.
 */
const traffic = (principal, status) => load(readCounts, (all) => {
  const { id } = principal;
  const [counts, recent] = [countsOf(all, id), recentOf(all, id)];
  const missing = unansweredNotice(all.unanswered ?? [], 'Transactions');
  fill(status, statusOf(principal, recent));
  return [
    recent?.failure && div('note', notice('warn', `Failing: ${failureText(recent, all)}`)),
    missing && div('note', missing),
    stats([
      ...RESULTS.map(([result, meaning]) => /** @type {[string, string, string]} */ ([label(result), resultCount(all, id, result), meaning])),
      ['Error rate', errorRate(counts) || '–', `${plural(total(counts), 'request')} to node ${all.node}`],
    ]),
    h('p', 'note', resultsNote(all), recent?.last_booked_at && [' Last booking: ', lastBooking(recent), '.'], ' ', errorsText(all, counts, principal)),
  ];
}, 5000);

/** @param {Principal} principal */
const connection = ({ dialect }) => [
  facts([
    ['URL', copyable(new URL(`..${dialect?.path ?? '/v1/'}`, location.href).href, 'URL')],
    ['Dialect', dialectName(dialect?.name)],
    ['Merchant ID', dialect?.merchant_id],
    ['Launch URL', dialect?.launch_url],
    ['Test payments', dialect?.livemode === false && 'Credited as real money'],
    ['Deadline', dialect && `${formatCount(dialect.deadline_ms)} ms`],
    ['Settings', Object.entries(dialect ?? {}).filter(([, on]) => Object.is(on, true))
      .map(([name]) => label(name)).join(', ')],
  ]),
  h('p', 'note', 'The URL has the host of this page. Replace it if your public address differs.'),
];

/**
 * Whether most bets of the days before today have neither a win nor the end of their round.
 * @param {string} provider
 */
export async function seemsSilent(provider) {
  const query = { provider, from: addDays(today(), -SAMPLE_DAYS), to: addDays(today(), -1), tz: zone() };
  /** @type {Report} */
  const { rows } = await get('/reports/ggr', { ...query, group_by: 'day', limit: 1000 });
  const count = (/** @type {(row: Row) => number} */ of) => rows.reduce((sum, row) => sum + of(row), 0);
  const half = Math.floor(count((row) => row.bet_count) / 2);
  if (2 * half < SAMPLE_BETS_MIN || count((row) => row.win_count) > half) return false;
  const stuck = await get('/reports/exceptions',
    { ...query, kind: 'stuck_round', order: 'newest', limit: Math.min(half, SAMPLE_ROUNDS_MAX) });
  if (stuck.next === null) return false;

  // A busy provider fills the sample with a tiny share of its rounds, so compare it with the bets of
  // the same hours. Only each day's total is known, hence the margin.
  const sinceMs = Date.parse(stuck.rows.at(-1).at);
  const share = (/** @type {string} */ day) =>
    Math.min(Math.max((Date.parse(endOfDay(day, query.tz)) - sinceMs) / DAY_MS, 0), 1);
  return 4 * stuck.rows.length > count((row) => row.bet_count * share(row.day));
}

/**
 * @param {string} provider
 * @param {Node | false} action
 */
function silentLossesOffer(provider, action) {
  const place = div('slot');
  const show = (/** @type {boolean} */ silent) => silent && fill(place, notice('warn',
    'Most rounds of this provider have no result, so they count as stuck and as open stakes. ' +
    'Ask the provider whether it sends nothing for a lost round.', action));
  seemsSilent(provider).then(show, () => {}); // the page is complete without the advice
  return place;
}

/**
 * @param {Principal} principal
 * @param {Params} params
 * @param {boolean} canStop The feature level has ceilings and stops.
 */
function principalPage(principal, params, canStop) {
  const { id, dialect, disabled } = principal;
  /** @type {(text: string, run: (p: Principal) => unknown, classes?: string) => Node | false} */
  const action = (text, run, classes = 'small') =>
    can('operate') && button(text, () => run(principal), classes);
  const status = div('row', statusOf(principal));
  return [
    pageHeader(id, {
      above: h('a', { href: href('providers') }, 'Providers'),
      beside: status,
      actions: [
        canStop && stopButton('Set stop', () => setStop({ [principal.role]: id })),
        action(disabled ? 'Enable' : 'Disable', () => togglePrincipal(principal, canStop), disabled ? '' : 'danger'),
      ],
    }),
    dialect?.overlap_until && notice('info',
      `The old credential works until ${formatTime(dialect.overlap_until)}.`,
      action('Revoke now', endOverlap)),
    principal.role === 'provider' && !principal.silent_losses &&
      silentLossesOffer(id, action('Treat them as lost', acceptSilentLosses)),
    div('card', traffic(principal, status)),
    canStop && principal.role === 'provider' && lossCard(id),
    card('Refused requests', refusedList(principal, params)),
    div('columns halves',
      card('Connection', connection(principal), dialect && [
        principal.role === 'provider' && action('Set up launches', editLaunch),
        action('Rotate credential', rotateCredential),
      ]),
      card('Policies', facts(policyFacts(principal)), action('Edit policies', () => editPolicies(principal, canStop)))),
    can('audit') && card('API keys', keyList(principal), action('Create key', createKey)),
  ];
}

/**
 * @param {Kind} kind
 * @returns {(params: Params) => HTMLElement}
 */
const pageOf = (kind) => (params) => load(() => Promise.all([get(path`/${kind}s/${params.id}`), hasStops()]),
  ([principal, canStop]) => principalPage(principal, params, canStop));

export const providerPage = pageOf('provider');
export const gatewayPage = pageOf('gateway');
