// Adding and erasing notes, and marking a player as checked.
/** @import {Note, Player} from '../lib/types.js' */
import { path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { newId } from '../lib/outbox.js';
import { formatTime } from '../lib/time.js';
import { perform } from '../ui/dialog.js';
import { field } from '../ui/form.js';

export const NOTE_SCOPES = ['players', 'compliance'];

const TEXT_BYTES = 4000;

/** @param {Player} player */
export const keepsNotes = ({ status, records_kept: kept = false }) => status !== 'closed' || kept;

/** @param {boolean} required */
function textField(required) {
  const control = h('textarea', { name: 'text', rows: 5, required });
  control.addEventListener('input', () => control.setCustomValidity(
    new Blob([control.value]).size > TEXT_BYTES ? 'This is too long. Split it into two notes.' : ''));
  return field('Note', control, 'All staff can read it, until the note or the account is erased.');
}

/**
 * One id for the whole dialog, so that confirming again adds no second note.
 * @param {string} player
 * @param {Note['kind']} kind
 * @returns {import('../ui/dialog.js').Action['prepare']}
 */
function noteOf(player, kind) {
  const id = newId(kind);
  return (values) => {
    const text = values.text?.replace(/[^\P{Cc}\n\t]/gu, (c) => (c === '\r' ? '' : ' '));
    if (!text && kind === 'note') throw new Error('Write the note first.');
    return {
      call: { method: 'POST', path: path`/players/${player}/notes`, body: { id, kind, text } },
      facts: [['Player', player], ['Note', text]],
    };
  };
}

/** @param {Player} player */
export const addNote = (player) => perform({
  title: 'Add note',
  effect: 'The note is saved with your name and the time. It cannot be edited.',
  success: 'Note added.',
  errors: { player_closed: 'An erased account keeps no notes.' },
  fields: textField(true),
  prepare: noteOf(player.id, 'note'),
});

/** @param {Player} player */
export const markChecked = (player) => perform({
  title: 'Mark as checked',
  effect: 'Due diligence shows the player as checked, for all that has happened until now. ' +
    'This is saved with your name, and cannot be undone.',
  success: 'Marked as checked.',
  fields: keepsNotes(player) && textField(false),
  prepare: noteOf(player.id, 'check'),
});

/**
 * @param {Player} player
 * @param {Note} note
 */
export const eraseNote = (player, note) => perform({
  title: 'Erase note',
  effect: 'The text is erased for good. Its author and time stay, and a check still counts.',
  success: 'Note erased.',
  danger: true,
  prepare: () => ({
    call: { method: 'DELETE', path: path`/players/${player.id}/notes/${note.id}` },
    facts: [['Written', `${formatTime(note.at)} by ${note.author}`], ['Note', note.text]],
  }),
});
