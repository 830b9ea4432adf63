// The list of players.
/** @import {Balance, Params, PlayerEvent, PlayerSummary, Status} from '../lib/types.js' */
import { STATUSES, createPlayer } from '../actions/player.js';
import { isZero } from '../lib/amount.js';
import { fitsPath, get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { identityOf } from '../lib/player.js';
import { staffButton } from '../ui/access.js';
import { field, filtered, input, labelled, select } from '../ui/form.js';
import { playerLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, clipped, empty, money, muted, pageHeader, time } from '../ui/widgets.js';

const BREAK_MAX_MS = 42 * 86_400_000;

/**
 * Adds `lapses` if the player's self-exclusion is a break, which only the timeline says. If the
 * timeline cannot be read, the stricter name stays.
 * @template {PlayerSummary & {restriction?: Status}} T
 * @param {T} player
 * @returns {Promise<T & {lapses?: boolean}>}
 */
export async function withBreak(player) {
  const { id, restriction } = player;
  const { status, until } = restriction ?? player;
  if (status !== 'self_excluded' || !until || Date.parse(until) > Date.now() + BREAK_MAX_MS) return player;
  let start;
  for (let after; !start && after !== null;) {
    /** @type {{events: PlayerEvent[], next: string | null}} */
    const { events, next } = await get(path`/players/${id}/timeline`, { after, limit: 100 }).catch(() => ({ events: [], next: null }));
    start = events.find((event) => event.status === status && event.until === until);
    after = next;
  }
  const lapses = start?.lapses;
  return restriction ? { ...player, restriction: { ...restriction, lapses } } : { ...player, lapses };
}

/** @typedef {PlayerSummary & {balances?: Balance[]}} Listed */

/**
 * A row must not fail with its balances.
 * @param {PlayerSummary} player
 * @returns {Promise<Listed>}
 */
async function withBalances(player) {
  try {
    return { ...player, balances: (await get(path`/players/${player.id}/balances`)).balances };
  } catch {
    return player;
  }
}

/**
 * Adds what `playerTable` shows, and a list or search lacks.
 * @template {{players: PlayerSummary[]}} T
 * @param {T} page
 */
export const withRowFacts = async (page) =>
  ({ ...page, players: await Promise.all(page.players.map((player) => withBreak(player).then(withBalances))) });

/** @param {Listed} player */
function balanceCell({ balances }) {
  if (!balances) return muted('Not checked');
  return balances.length > 0 && balances.map(({ balance, debt = '0', currency }) =>
    [div({}, money(balance, currency)), !isZero(debt) && div('alarming', 'Owes ', money(debt, currency))]);
}

/** @param {PlayerSummary & {restriction?: Status, lapses?: boolean}} player */
export const statusBadges = ({ status, lapses, frozen, restriction, withdrawals_locked: locked }) => [
  !(frozen && status === 'active') && badge(lapses ? 'on_a_break' : status), ' ',
  restriction && badge(restriction.lapses ? 'on_a_break' : restriction.status), ' ',
  frozen && badge('frozen'), ' ',
  locked && badge('withdrawals_locked'),
];

/** Undefined for the players "." and "..", for whom a browser cannot ask. */
export const readAccount = (id = '') => (fitsPath(id) ? get(path`/players/${id}`).then(withBreak) : undefined);

/**
 * @param {Listed[]} players
 * @param {boolean} [withDetails] Shows the metadata, which tells the matches of a search apart.
 */
export const playerTable = (players, withDetails = false) =>
  table(players, [
    { title: 'Player', cell: (player) => playerLink(player.id) },
    !withDetails && players.some((player) => identityOf(player).name) &&
      { title: 'Name', cell: (player) => clipped(identityOf(player).name) },
    withDetails && { title: 'Details', cell: (player) =>
      Object.values(player.metadata ?? {}).map((value) => div({}, h('bdi', {}, value))), class: 'wrap' },
    { title: 'Status', cell: statusBadges },
    { title: 'Currencies', cell: (player) => player.currencies?.join(', ') || 'Any' },
    players.some((player) => player.shard) && { title: 'Shard', cell: (player) => player.shard },
    { title: 'Created', cell: (player) => time(player.created_at) },
    { title: 'Balance', cell: balanceCell, class: 'num' },
  ], empty('No players found', 'This filter is case-sensitive. The search box also finds parts of IDs.', 'player'));

/** @param {Params} params */
export const playersPage = ({ prefix, status }) => [
  pageHeader('Players', { actions: staffButton('players', 'Create player', createPlayer) }),
  div('card', filtered([
    field('ID starts with', input('prefix', { value: prefix })),
    field('Status', select('status', [['', 'Any'], ...labelled([...STATUSES, 'frozen'])], status)),
  ], (filter) => paged(
    (after) => get('/players', { ...filter, after, limit: 25 }).then(withRowFacts),
    (page) => playerTable(page.players)))),
];
