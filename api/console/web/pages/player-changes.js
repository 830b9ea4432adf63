// Who changed a player's status and limits, when and why.
/** @import {Player, PlayerEvent} from '../lib/types.js' */
import { getSome, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { eventLines } from '../lib/player.js';
import { personLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { none, time } from '../ui/widgets.js';

/** @param {Player} player */
export const changeList = (player) => paged(
  (after) => getSome(path`/players/${player.id}/timeline`, 'events', { after, limit: 5 }),
  (/** @type {{events: PlayerEvent[], next: string | null}} */ { events }) => table(events, [
    { title: 'Time', cell: (event) => time(event.at) },
    { title: 'Change', cell: (event) => eventLines(event, player).map((line) => div({}, line)), class: 'wrap' },
    { title: 'By', cell: (event) => personLink(event.principal) },
    { title: 'Reason', cell: ({ reason }) => reason && h('bdi', {}, reason), class: 'wrap' },
  ], none('No changes are recorded.')),
  'changes');
