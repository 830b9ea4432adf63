// Who changed a player's status and limits, when and why.
/** @import {Player, PlayerEvent} from '../lib/types.js' */
import { getSome, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { eventLines } from '../lib/player.js';
import { isOutlasted } from '../lib/restrictions.js';
import { personLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { none, time } from '../ui/widgets.js';

/**
 * @param {Player} player
 * @param {import('../ui/load.js').Cursor} after
 */
async function readChanges({ id }, after) {
  /** @type {{events: PlayerEvent[], next: string | null}} */
  const { events, next } = await getSome(path`/players/${id}/timeline`, 'events', { after, limit: 5 });
  const explained = events.map(async (event) => ({ ...event, isOutlasted: event.next_status && await isOutlasted(id, event) }));
  return { events: await Promise.all(explained), next };
}

/** @param {Player} player */
export const changeList = (player) => paged(
  (after) => readChanges(player, after),
  (/** @type {{events: PlayerEvent[], next: string | null}} */ { events }) => table(events, [
    { title: 'Time', cell: (event) => time(event.at) },
    { title: 'Change', cell: (event) => eventLines(event, player).map((line) => div({}, line)), class: 'wrap' },
    { title: 'By', cell: (event) => personLink(event.principal) },
    { title: 'Reason', cell: ({ reason }) => reason && h('bdi', {}, reason), class: 'wrap' },
  ], none('No changes are recorded.')),
  'changes');
