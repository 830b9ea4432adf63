// The results of the search box. A single exact match opens at once.
/** @import {Entry, Params, Player, Round} from '../lib/types.js' */
import { get } from '../lib/api.js';
import { div } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { entryTable } from '../ui/entries.js';
import { field, filtered, input } from '../ui/form.js';
import { idLink, playerLink, roundLink, scopeOf } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, card, clipped, empty, notice, pageHeader, time } from '../ui/widgets.js';
import { playerTable } from './players.js';

/** @typedef {{players: Player[], transactions: Entry[], rounds: Round[], more: boolean}} Matches */

/**
 * @param {Matches} matches
 * @param {string} text
 */
function onlyMatch({ players, transactions, rounds, more }, text) {
  const addresses = [
    ...players.map(({ id }) => id === text && href('player', { id })),
    ...transactions.map((entry) => href('transaction', { id: entry.id, ...scopeOf(entry) })),
    ...rounds.map((round) => href('round', { id: round.round, ...scopeOf(round) })),
  ];
  return !more && addresses.length === 1 && addresses[0];
}

/** @param {Matches} matches */
function results({ players, transactions, rounds, more }) {
  const found = [
    more && notice('info', 'There may be more matches. Type more of the ID, or add a filter.'),
    transactions.length > 0 && card('Transactions', entryTable(transactions)),
    rounds.length > 0 && card('Rounds', table(rounds, [
      { title: 'Round', cell: (round) => roundLink(round.round, round) },
      { title: 'State', cell: (round) => badge(round.lifecycle ?? round.state) },
      { title: 'Player', cell: (round) => playerLink(round.player) },
      { title: 'Provider', cell: (round) => idLink('provider', round.provider) },
      { title: 'Game', cell: (round) => clipped(round.game), class: 'wide' },
      { title: 'Opened', cell: (round) => time(round.opened_at), class: 'num' },
    ])),
    players.length > 0 && card('Players', playerTable(players)),
  ];
  const advice = 'IDs are case-sensitive. A transaction or round needs its complete ID.';
  return found.some(Boolean) ? found : div('card', empty('No matches', advice, 'search'));
}

/** @param {Params} params */
export function searchPage({ q, provider, player }) {
  if (!q) {
    return empty('Search', 'Paste a player, transaction or round ID into the box above.', 'search');
  }
  return [
    pageHeader(q, { above: 'Search results' }),
    filtered([
      field('Provider', input('provider', { value: provider, placeholder: 'Any' })),
      field('Player', input('player', { value: player, placeholder: 'Any' })),
    ], (filter) => load(() => get('/search', { q, ...filter, limit: 20 }), (matches) => {
      const address = onlyMatch(matches, q);
      if (address) location.replace(address);
      return !address && results(matches);
    })),
  ];
}
