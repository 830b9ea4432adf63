// Closing a row of the exceptions report: by a version of its play, a correction or a dismissal.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Params, Row} from '../lib/types.js' */
import { formatMoney } from '../lib/amount.js';
import { path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { CLOSABLE, VERSIONS, playAddress } from '../lib/exceptions.js';
import { describe } from '../lib/operation.js';
import { VERSION_ERRORS } from '../lib/problems.js';
import { go } from '../lib/router.js';
import { label } from '../lib/text.js';
import { staffButton } from '../ui/access.js';
import { perform } from '../ui/dialog.js';
import { amountField, field, reasonField, select } from '../ui/form.js';
import { notice } from '../ui/widgets.js';
import { DIRECTIONS, categoryField, correcting, debtSlot } from './money.js';

const ROW_ENDED = 'This row is no longer open, or a newer entry has replaced it.';

/**
 * @param {Row} row
 * @param {Params} fields
 */
export const resolveCall = ({ seq, id, player }, fields) =>
  ({ method: 'POST', path: path`/exceptions/${seq}/resolve`, body: { id, player, ...fields } });

/** @param {Row} row */
const naming = ({ seq, id }) => ({ resolves: Number(seq), resolves_id: id });

/**
 * @param {Row} row
 * @param {Params} fields
 * @returns {Promise<Change>}
 */
const resolving = async (row, fields) => ({
  call: resolveCall(row, fields),
  ...await describe({ type: 'resolve', player: row.player, ...naming(row), ...fields }, { row }),
});

/**
 * @param {Row} row
 * @param {string} version
 * @param {string} next The address to show afterwards.
 */
export const takeVersion = (row, version, next) => perform({
  title: `Take ${VERSIONS[version].name.toLowerCase()}`,
  effect: `${VERSIONS[version].effect} A play is decided once.`,
  success: 'The play is decided.',
  errors: { ...VERSION_ERRORS, stale: ROW_ENDED },
  movesMoney: true,
  concerns: row.player,
  fields: reasonField(),
  prepare: ({ reason }) => resolving(row, { version, reason }),
  done: () => go(next),
});

/** @param {Row} row */
const rowNotice = ({ kind, amount, currency, id }) =>
  notice('info', [`${label(kind)}: ${formatMoney(amount, currency)}, `, h('bdi', {}, id)]);

/** @param {Row} row */
const dismiss = (row) => perform({
  title: 'Dismiss row',
  effect: 'For a row that needs no correction, or that has had one. The row is closed for good.',
  success: 'Row dismissed.',
  errors: { stale: ROW_ENDED },
  movesMoney: true,
  concerns: row.player,
  fields: [rowNotice(row), reasonField()],
  prepare: ({ reason }) => resolving(row, { reason }),
});

/**
 * The form proposes nothing, because a row's amount need not be what is owed.
 * @param {Row} row
 */
function correct(row) {
  const direction = select('direction', [['', 'Choose…'], ...DIRECTIONS], undefined, { required: true });
  return perform({
    title: 'Post correction',
    effect: 'Moves money between the player and the house, and closes this row for good.',
    success: 'Correction posted, and row closed.',
    errors: { stale: ROW_ENDED },
    movesMoney: true,
    concerns: row.player,
    fields: [
      rowNotice(row),
      div('fields', amountField(undefined, `In ${row.currency}.`), field('Direction', direction)),
      debtSlot(direction),
      categoryField(),
      reasonField(),
    ],
    prepare: (values) => correcting(row.player, { ...values, currency: row.currency }, naming(row), { row }),
  });
}

/**
 * What closes the row. Nothing if it ends in another way.
 * @param {Row} row
 */
export function rowActions(row) {
  if (row.kind === 'after_void') return h('a', { href: playAddress(row) }, 'Compare versions');
  return CLOSABLE.includes(row.kind) && [
    staffButton('corrections', 'Correct', () => correct(row), 'small'),
    staffButton('disputes', 'Dismiss', () => dismiss(row), 'small'),
  ];
}
