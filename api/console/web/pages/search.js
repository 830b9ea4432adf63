// The results of the search box. A single exact match opens at once.
/** @import {Matches, Params} from '../lib/types.js' */
import { get } from '../lib/api.js';
import { div } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { entryTable } from '../ui/entries.js';
import { field, filtered, input } from '../ui/form.js';
import { idLink, playerLink, roundLink, scopeOf } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, card, clipped, empty, notice, pageHeader, time } from '../ui/widgets.js';
import { playerTable, withRowFacts } from './players.js';
import { refusedTable, unansweredNotice } from './refused.js';

/**
 * @param {Matches} matches
 * @param {string} text
 */
function onlyMatch({ players, transactions, rounds, sessions = [], more }, text) {
  const addresses = [
    ...sessions.map(() => ''),
    ...players.map(({ id }) => id === text && href('player', { id })),
    ...transactions.map((entry) => href('transaction', { id: entry.id, ...scopeOf(entry) })),
    ...rounds.map((round) => href('round', { id: round.round, ...scopeOf(round) })),
  ];
  return !more && addresses.length === 1 && addresses[0];
}

/** @param {Matches} matches */
function results({ players, transactions, rounds, sessions = [], more, players_incomplete }) {
  const found = [
    more && notice('info', 'There may be more matches. Type more, or add a filter.'),
    players_incomplete && notice('warn', 'Some players may be missing, because the search index ' +
      'is behind or switched off. The start of a player’s ID, in the right case, still works.'),
    transactions.length > 0 && card('Transactions', entryTable(transactions)),
    rounds.length > 0 && card('Rounds', table(rounds, [
      { title: 'Round', cell: (round) => roundLink(round.round, round) },
      { title: 'State', cell: (round) => badge(round.lifecycle ?? round.state) },
      { title: 'Player', cell: (round) => playerLink(round.player) },
      { title: 'Provider', cell: (round) => idLink('provider', round.provider) },
      { title: 'Game', cell: (round) => clipped(round.game), class: 'wide' },
      { title: 'Opened', cell: (round) => time(round.opened_at), class: 'num' },
    ])),
    sessions.length > 0 && card('Sessions', table(sessions, [
      { title: 'Player', cell: (session) => playerLink(session.player) },
      { title: 'Provider', cell: (session) => idLink('provider', session.provider) },
      { title: 'Game', cell: (session) => clipped(session.game) },
      { title: 'Opened', cell: (session) => time(session.opened_at) },
      { title: 'Until', cell: (session) => time(session.closed_at ?? session.expires_at) },
    ])),
    players.length > 0 && card('Players', playerTable(players, true)),
  ];
  const advice = 'A transaction, round or session needs its complete ID, in the right case.';
  return found.some(Boolean) ? found : div('card', empty('No matches', advice, 'search'));
}

/** @param {Params} params */
export function searchPage({ q, provider, player }) {
  if (!q) {
    return empty('Search', 'Type an ID into the box above, or part of a player’s ID or details, ' +
      'such as an email address.', 'search');
  }
  return [
    pageHeader(q, { above: 'Search results' }),
    filtered([
      field('Provider', input('provider', { value: provider, placeholder: 'Any' })),
      field('Player', input('player', { value: player, placeholder: 'Any' })),
    ], (filter) => load(() => get('/search', { q, ...filter, limit: 20 }).then(withRowFacts), (matches) => {
      const { requests = [], unanswered = [] } = matches;
      const refused = requests.length > 0 && card('Refused requests', refusedTable(requests, true));
      const address = !refused && onlyMatch(matches, q);
      if (address) location.replace(address);
      const others = results(matches); // a list, or else the card that says "No matches"
      return !address &&
        [unansweredNotice(unanswered), refused, (Array.isArray(others) || !refused) && others];
    })),
  ];
}
