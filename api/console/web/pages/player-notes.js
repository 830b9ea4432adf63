// What staff have noted about a player.
/** @import {Note, Player} from '../lib/types.js' */
import { NOTE_SCOPES, addNote, eraseNote, keepsNotes, markChecked } from '../actions/notes.js';
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { can, session } from '../lib/session.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { personLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, muted, none, time } from '../ui/widgets.js';

/** @param {Note} note */
const content = ({ kind, text, erased_at: erased }) => [
  kind === 'check' && div({}, h('span', 'badge good', 'Checked')),
  text && div({ class: 'typed', dir: 'auto' }, text),
  erased && muted(`Text erased on ${formatTime(erased)}`),
];

/**
 * @param {Player} player
 * @param {Note[]} notes
 */
const noteTable = (player, notes) =>
  table(notes, [
    { title: 'Time', cell: (note) => time(note.at) },
    { title: 'By', cell: (note) => personLink(note.author) },
    { title: 'Note', cell: content, class: 'wrap main' },
    can('support') && (session()?.scopes?.includes('compliance') ?? true) &&
      { title: '', class: 'actions', cell: (note) =>
        note.text && staffButton('compliance', 'Erase', () => eraseNote(player, note), 'small') },
  ], none('No notes.'));

/** @param {Player} player */
export const notesCard = (player) =>
  card('Notes',
    paged((after) => get(path`/players/${player.id}/notes`, { after, limit: 5 }),
      (/** @type {{notes: Note[], next: number | null}} */ { notes }) => noteTable(player, notes),
      'notes'), [
      keepsNotes(player) && staffButton(NOTE_SCOPES, 'Add note', () => addNote(player), 'small'),
      staffButton(NOTE_SCOPES, 'Mark as checked', () => markChecked(player), 'small'),
    ]);
