// Tells staff that their page was out of date and, for a player, what colleagues have done.
/** @import {Child} from '../lib/dom.js' */
/** @import {Approval, Balance, Entry, FreeRounds, Player, PlayerEvent} from '../lib/types.js' */
import { formatMoney } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { eventLines, statusText } from '../lib/player.js';
import { operationName, plural } from '../lib/text.js';
import { signedAmount, typeName } from './entries.js';
import { load } from './load.js';
import { table } from './table.js';
import { facts, notice, time } from './widgets.js';

const ACTIONS_SHOWN = 3;
const ENTRIES_READ = 500;

/** @typedef {{at: string, what: string, by: string, reason?: string}} StaffAction */

/**
 * @param {Entry} entry
 * @returns {StaffAction}
 */
function ofEntry(entry) {
  const amount = signedAmount(entry);
  const what = `${typeName(entry)}${amount ? ` of ${formatMoney(amount, entry.currency)}` : ''}`;
  return { at: entry.at, what, by: entry.actor ?? entry.provider, reason: entry.reason };
}

/**
 * No one list has all that raises a revision, so this merges the start of four.
 * @param {Player} player
 * @returns {Promise<StaffAction[]>} Newest first.
 */
async function readActions(player) {
  const { id } = player;
  /** @type {[{events: PlayerEvent[]}, {transactions: Entry[]}, {approvals: Approval[]}, {free_rounds: FreeRounds[]}]} */
  const [{ events }, { transactions }, { approvals }, { free_rounds: grants }] = await Promise.all([
    get(path`/players/${id}/timeline`, { limit: ACTIONS_SHOWN }),
    get(path`/players/${id}/transactions`, { limit: ENTRIES_READ }),
    get('/approvals', { player: id, limit: 100 }),
    get(path`/players/${id}/free-rounds`, { limit: ACTIONS_SHOWN }),
  ]);
  return [
    ...events.map((event) => ({ at: event.at, what: eventLines(event, player).join('; '), by: event.principal, reason: event.reason })),
    ...transactions.filter(({ key, type, outcome }) => (key || type === 'withdrawal') && outcome === 'applied').map(ofEntry),
    ...approvals.map(({ requested_at: at, requested_by: by, operation: { type, reason } }) =>
      ({ at, what: `${operationName(type)}, waiting for approval`, by, reason })),
    ...grants.map(({ granted_at: at, granted_by: by, rounds, reason }) => ({ at, what: plural(rounds, 'free round'), by, reason })),
  ].sort((a, b) => Date.parse(b.at) - Date.parse(a.at)).slice(0, ACTIONS_SHOWN);
}

/** @param {Player} player */
const actionTable = (player) => load(() => readActions(player), (actions) => div('funds', table(actions, [
  { title: 'Latest actions', class: 'wrap', cell: ({ what, reason }) => [what, reason && div('muted', h('bdi', {}, reason))] },
  { title: 'By', cell: ({ by, at }) => [by, div({}, time(at))] },
])));

/**
 * @param {string} id
 * @returns {Promise<[Player, {balances: Balance[]}]>}
 */
const readState = (id) => Promise.all([get(path`/players/${id}`), get(path`/players/${id}/balances`)]);

/** @param {string} id */
const presentState = (id) => load(() => readState(id), ([player, { balances }]) => [
  facts([
    ['Status now', [statusText(player, player), player.frozen && ', frozen', player.withdrawals_locked && ', withdrawals locked']],
    ['If reopened', player.restriction && statusText(player.restriction, player)],
    ['Balance now', balances.map(({ balance, currency }) => formatMoney(balance, currency)).join(', ') || 'None'],
  ]),
  actionTable(player),
]);

/**
 * @param {{player?: string, ofSettings?: boolean, wasUnknown?: boolean}} request `wasUnknown`: an earlier
 *   attempt got no result, so that attempt may itself be what has outdated the page.
 * @returns {[title: string, ...content: Child[]]}
 */
export function staleMessage({ player, ofSettings, wasUnknown }) {
  let cause = 'The round, the amount or what the player can pay has changed in the meantime.';
  if (player) cause = 'This account has changed since your page was loaded.';
  if (ofSettings) cause = 'These settings have changed since your page was loaded.';
  const advice = wasUnknown
    ? 'Your earlier attempt or a colleague may have done what you wanted. Check that before you repeat it.'
    : 'Check the page, then decide again.';
  return [
    wasUnknown ? 'Check what has happened' : 'Nothing was changed',
    notice('warn', `${cause} ${advice}`),
    player && div({ class: 'scrolls', tabindex: 0 }, presentState(player)),
  ];
}
