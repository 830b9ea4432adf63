// Saves a reconciliation, and resolves its differences.
/** @import {Difference, Query} from '../lib/types.js' */
import { path } from '../lib/api.js';
import { go, href } from '../lib/router.js';
import { plural } from '../lib/text.js';
import { perform } from '../ui/dialog.js';
import { NAME_PATTERN, field, input, reasonField } from '../ui/form.js';

export const RECONCILE_SCOPES = ['corrections', 'payments'];

/**
 * @param {File} file
 * @param {Query} query
 */
export function saveReconciliation(file, query) {
  const suggested = file.name.normalize('NFD').replace(/\p{M}|\.\w+$/gu, '')
    .replace(/[^\w.-]+/g, '-').replace(/^\W+|\W+$/g, '').slice(0, 64);
  const control = input('name', { required: true, pattern: NAME_PATTERN, value: suggested });
  return perform({
    title: 'Save reconciliation',
    effect: 'Compares the file again and keeps the result for all staff. It cannot be deleted.',
    success: 'Reconciliation saved.',
    fields: field('Name', control, 'Up to 64 letters, digits and . _ : - without spaces.'),
    prepare: ({ name }) => ({
      call: {
        method: 'POST',
        path: '/reconciliations',
        query: { ...query, save: name },
        body: file,
      },
      facts: [['Name', name], ['File', file.name]],
    }),
    done: ({ id }) => go(href('reconciliation', { id })),
  });
}

/**
 * @param {string} id
 * @param {Difference[]} differences
 */
export function resolveDifferences(id, differences) {
  const numbers = differences.map(({ number }) => number);
  return perform({
    title: `Resolve ${plural(numbers.length, 'difference')}`,
    effect: 'Records your note under your name. No money moves, and the note cannot be changed.',
    success: 'Resolved.',
    staleCode: 'difference_resolved',
    errors: { stale: `A colleague has resolved ${numbers.length > 1 ? 'one of these' : 'this'} in the meantime, so your note was not saved. The list now shows theirs.` },
    fields: reasonField('Note'),
    prepare: ({ reason: note }) => ({
      call: {
        method: 'POST',
        path: path`/reconciliations/${id}/resolve`,
        body: { differences: numbers, note },
      },
      facts: [['Numbers', numbers.join(', ')], ['Note', note]],
    }),
  });
}
