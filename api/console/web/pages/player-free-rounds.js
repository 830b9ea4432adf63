// The free rounds that Florin has issued to a player.
/** @import {FreeRounds, Player} from '../lib/types.js' */
import {
  cancelFreeRounds, grantFreeRounds, isUnfinished, retryFreeRounds, summaryOf,
} from '../actions/free-rounds.js';
import { get, path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { staffButton } from '../ui/access.js';
import { inform } from '../ui/dialog.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, facts, none, time } from '../ui/widgets.js';

/** @param {FreeRounds} rounds */
const showTerms = (rounds) =>
  inform('Free rounds', facts([
    ['ID', rounds.id],
    ['Granted', [time(rounds.granted_at), ` by ${rounds.granted_by}`]],
    ['Reason', rounds.reason && h('bdi', {}, rounds.reason)],
    ...summaryOf(rounds),
  ]));

/** @param {{free_rounds: FreeRounds[], next: string | null}} page */
const roundsTable = ({ free_rounds: rows }) =>
  table(rows, [
    { title: 'Game', cell: (r) => clipped(r.game) },
    { title: 'Status', cell: (r) => badge(r.status) },
    { title: 'Provider', cell: (r) => r.provider, class: 'wide secondary' },
    { title: 'Wins are', cell: (r) => (r.bonus ? 'Bonus funds' : 'Cash'), class: 'wide secondary' },
    { title: 'Until', cell: (r) => time(r.expires_at), class: 'wide' },
    { title: 'Rounds', cell: (r) => `${r.rounds}` },
    { title: 'Stake', amount: (r) => r.bet, currency: (r) => r.currency },
    { title: '', class: 'actions', cell: (r) => [
      isUnfinished(r) && staffButton('bonuses', 'Retry', () => retryFreeRounds(r), 'small'),
      ' ',
      r.status !== 'cancelled' && staffButton('bonuses', 'Cancel', () => cancelFreeRounds(r), 'small'),
      ' ',
      button('Details', () => showTerms(r), 'small'),
    ] },
  ], none('No free rounds.'));

/**
 * @param {Player} player
 * @param {string[]} currencies Those in which the player has a balance.
 */
export const freeRoundsCard = (player, currencies) =>
  card('Free rounds',
    paged((after) => get(path`/players/${player.id}/free-rounds`, { after, limit: 5 }), roundsTable,
      'free rounds'),
    staffButton('bonuses', 'Grant free rounds',
      () => grantFreeRounds(player, currencies), 'small'));
