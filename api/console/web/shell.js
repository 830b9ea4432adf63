// The frame around every page: navigation, search box and cluster status.
/** @import {Cluster, Stop} from './lib/types.js' */
import { ApiError } from './lib/api.js';
import { div, fill, h } from './lib/dom.js';
import { otherConsoles, readCluster, readShards, warningsOf } from './lib/health.js';
import { unresolved } from './lib/outbox.js';
import { watchCounts } from './lib/queues.js';
import { currentRoute, go, href, leavePage, refresh } from './lib/router.js';
import { can, session, signOut } from './lib/session.js';
import { stopSentences, watchStops } from './lib/stops.js';
import { label, messageOf } from './lib/text.js';
import { sleep, zone } from './lib/time.js';
import { editPreferences } from './preferences.js';
import { ROUTES } from './routes.js';
import { rereadCaller, showAccess } from './ui/access.js';
import { countBadge } from './ui/counts.js';
import { resolveOutbox } from './ui/dialog.js';
import { form, input } from './ui/form.js';
import { icon } from './ui/icons.js';
import { button, clipped, empty, fold, muted, notice } from './ui/widgets.js';

/**
 * The status indicator: its tone, its text, and a banner.
 * @type {Record<string, ['good' | 'warn' | 'bad', string, string?]>}
 */
const HEALTH = {
  healthy: ['good', 'Healthy'],
  online: ['good', 'Online'],
  degraded: ['warn', 'Degraded'],
  closed: ['bad', 'Closed',
    'Closed after a restore. Balances may lack the last transactions, and players, providers and ' +
    'gateways have to wait. Do not replace a lost transaction by a correction: it will be resent.'],
  resend: ['warn', 'Reopening',
    'Taking lost transactions after a restore. Balances may be incomplete, and logins and new ' +
    'withdrawals have to wait. Do not replace a lost transaction by a correction.'],
  noLeader: ['bad', 'No leader',
    'The cluster has no leader. Reads and changes resume when a majority of the voters elect one.'],
  offline: ['bad', 'Offline',
    'This node is not responding. The console keeps trying, and also runs on the other nodes.'],
};

/**
 * A key without the scope `read` is refused the cluster's status, but the refusal shows that the
 * node responds.
 * @param {unknown} error
 */
function healthAfter(error) {
  if (!(error instanceof ApiError) || error.status !== 403) return HEALTH.offline;
  return error.noLeader ? HEALTH.noLeader : HEALTH.online;
}

/** @param {Cluster} cluster */
async function readHealth(cluster) {
  if (cluster.leader === null) return HEALTH.noLeader;
  const shards = cluster.shard ? await readShards() : [];
  const phases = [cluster, ...(shards ?? [])].map(({ phase }) => phase);
  if (phases.includes('closed')) return HEALTH.closed;
  if (phases.includes('resend')) return HEALTH.resend;
  const healthy = warningsOf(cluster).length === 0 && shards?.every(({ status }) => status === 'up');
  return healthy ? HEALTH.healthy : HEALTH.degraded;
}

/**
 * Links to the current page on the other nodes. They open in a new tab, because only this one can
 * resolve a request whose outcome is unknown.
 * @param {Cluster} cluster
 */
const nodeLinks = (cluster) => otherConsoles(cluster).map(({ id, url }) => {
  const link = h('a', { href: url, target: '_blank' }, `Open it on node ${id}`);
  link.addEventListener('click', () => (link.hash = location.hash));
  return link;
});

/**
 * @param {HTMLElement} indicator
 * @param {HTMLElement} banner
 */
async function watchHealth(indicator, banner) {
  for (let shown, lastSeen; ; await sleep(2000)) {
    if (document.hidden) continue;
    let failure;
    const cluster = await readCluster().catch((error) => void (failure = error));
    const health = cluster ? await readHealth(cluster) : healthAfter(failure);
    lastSeen = cluster ?? lastSeen;
    if (health === shown) continue;
    const [tone, text, warning] = (shown = health);
    fill(indicator, h('span', `status ${tone}`, text));
    const elsewhere = health === HEALTH.offline && lastSeen ? nodeLinks(lastSeen) : [];
    fill(banner, warning && notice(tone, [warning, elsewhere.flatMap((link) => [' ', link, '.'])]));
  }
}

/** More would push the page off a phone's screen. */
const STOPS_UNFOLDED = 3;

/** @param {Stop[]} stops */
function stopsNotice(stops) {
  const lines = stopSentences(stops).map((text) => div({}, text));
  const further = lines.splice(STOPS_UNFOLDED);
  return stops.length > 0 && h('section', { 'aria-label': 'Stops in force' },
    notice('warn', [lines, further.length > 0 && fold(`${further.length} more`, further)], h('a', { href: href('stops') }, 'Details')));
}

/** @param {string} current */
const navigation = (current) =>
  ROUTES.map(({ name, icon: symbol, group, queues, needs = 'read' }) => symbol && can(needs) && [
    group && div('nav-group', group),
    h('a', { href: href(name), 'aria-current': name === current && 'page' }, icon(symbol),
      label(name), queues && countBadge(queues)),
  ]);

function searchBox() {
  const box = input('q', {
    type: 'search',
    placeholder: 'Player, email address or any ID',
    'aria-label': 'Search',
    'aria-keyshortcuts': '/',
  });
  addEventListener('keydown', (event) => {
    if (event.key !== '/' || document.activeElement?.closest('form, select, dialog')) return;
    event.preventDefault();
    box.focus();
    box.select();
  });
  return form('search', ({ q }) => go(href('search', { q })), icon('search'), box,
    h('kbd', {}, '/'));
}

function renderPage() {
  const { page, params } = currentRoute();
  const route = ROUTES.find(({ name }) => name === page);
  if (!route) return empty('Page not found', 'Check the link, or use the search box.', 'search');
  if (!can(route.needs ?? 'read')) {
    return empty('Not available to your role', 'Sign in with an operator or auditor key.', 'key');
  }
  try {
    return route.render(params);
  } catch (error) {
    reportError(error);
    return empty('Could not open this link', messageOf(error), 'alert');
  }
}

/** @param {HTMLElement} nav */
function sidebar(nav) {
  const { principal, role = '' } = session() ?? {};
  const leave = button(icon('signOut'), signOut, 'quiet');
  leave.title = leave.ariaLabel = 'Sign out';
  const access = button(icon('key'), showAccess, 'quiet');
  access.title = access.ariaLabel = 'Your access';
  return h('aside', 'sidebar',
    h('a', { class: 'brand', href: href('overview') }, h('img', { src: 'logo.svg', alt: '' }),
      'Florin'),
    nav,
    div('account', div({}, clipped(principal), muted(label(role))), access, leave));
}

async function watchCaller() {
  for (; ; await sleep(60_000)) await rereadCaller().catch(() => {}); // the status shows an outage
}

export function startShell() {
  const nav = h('nav', { 'aria-label': 'Main' });
  const main = h('main', { class: 'stack', tabindex: -1 });
  const indicator = h('a', { href: href('cluster'), title: 'Cluster status' });
  const [banner, stopsBanner] = [div('slot'), div('slot')];
  const preferences = button('', editPreferences, 'quiet');
  preferences.title = 'Preferences';

  fill(document.body, div('shell',
    button('Skip to content', () => main.focus(), 'skip'),
    sidebar(nav),
    div('content stack', h('header', 'topbar', searchBox(), indicator, preferences), banner, stopsBanner, main),
    div({ class: 'toasts', 'aria-live': 'polite' })));

  addEventListener('hashchange', (event) => {
    const { page, params } = currentRoute();
    const pending = unresolved();
    leavePage();
    document.title = [params.id, label(page), 'Florin'].filter(Boolean).join(' · ');
    fill(nav, navigation(ROUTES.find(({ name }) => name === page)?.parent ?? page));
    fill(preferences, icon('settings'), zone());
    preferences.ariaLabel = `Preferences: ${zone()}`;
    fill(main, pending && notice('warn', `“${pending.title}” has an unknown outcome.`,
      button('Resolve', resolveOutbox, 'small')), renderPage());
    if (event.newURL) { // a navigation, not a refresh
      for (const dialog of document.querySelectorAll('dialog')) dialog.close();
      scrollTo(0, 0);
    }
    for (const link of document.querySelectorAll('nav [aria-current]')) { // both scroll on a phone
      if (link instanceof HTMLElement) link.parentElement?.scrollTo(link.offsetLeft - 100, 0);
    }
    main.focus({ preventScroll: true });
  });
  addEventListener('click', ({ target }) => { // a link to the current page reads it again
    if (target instanceof Element && target.closest('a')?.href === location.href) refresh();
  });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', refresh); // redraws charts
  refresh();
  watchHealth(indicator, banner);
  watchStops((stops) => fill(stopsBanner, stopsNotice(stops)));
  watchCaller();
  watchCounts();
}
