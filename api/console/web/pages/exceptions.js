// The rows of the exceptions report that wait for staff: their table, one player's, and one entry's.
/** @import {Entry, Params, Row} from '../lib/types.js' */
/** @import {Column} from '../ui/table.js' */
import { rowActions } from '../actions/exceptions.js';
import { div, fill, h } from '../lib/dom.js';
import { closesRows, readOpenRows } from '../lib/exceptions.js';
import { href } from '../lib/router.js';
import { label } from '../lib/text.js';
import { transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { playerCell } from '../ui/names.js';
import { table } from '../ui/table.js';
import { empty, notice, pageHeader, time } from '../ui/widgets.js';
import { pendingApprovals } from './approvals.js';

/**
 * @param {Row[]} rows
 * @returns {Promise<Row[]>} With `closes`, if their feature level lets staff close them.
 */
export async function withClosing(rows) {
  const closes = rows.length > 0 && await closesRows();
  return rows.map((row) => ({ ...row, closes }));
}

/**
 * @param {Row[]} rows From `withClosing`.
 * @returns {Column<Row> | false}
 */
export const closingColumn = (rows) => rows.some((row) => row.closes && [rowActions(row)].flat().some(Boolean)) &&
  { title: '', class: 'actions', cell: rowActions };

/**
 * @param {Row[]} rows From `withClosing`.
 * @returns {(Column<Row> | false)[]}
 */
export const openRowColumns = (rows) => [
  { title: 'Time', cell: (row) => time(row.at) },
  { title: 'What happened', cell: (row) => label(row.kind), class: 'wrap' },
  { title: 'Transaction', cell: (row) => transactionLink(row.id, row) },
  { title: 'Player', cell: playerCell },
  { title: 'Amount', amount: (row) => row.amount, currency: (row) => row.currency },
  closingColumn(rows),
];

/** @param {Params} params */
export const exceptionsPage = ({ player }) => [
  pageHeader(`Open exceptions of ${player}`, { above: h('a', { href: href('player', { id: player }) }, 'Player') }),
  pendingApprovals(player),
  div('card', load(() => readOpenRows(player).then(withClosing), (rows) =>
    div('queue', table(rows, openRowColumns(rows), empty('No open exceptions', 'Nothing here needs attention.', 'check'), { stacked: true })))),
];

/** @type {Params} By kind: what is in doubt, and where the answer is. */
const DOUBTS = {
  after_void: 'The provider has gone on with this play after staff voided a part of it.',
  rejected_chargeback: 'The gateway has reported this chargeback, and it was not booked. Compare it with the gateway’s records.',
  rejected_refund: 'The gateway has reported this refund, and nothing was taken from the player.',
  rejected_deposit: 'The gateway has reported this deposit, and the money is in no account. ' +
    'Look in the gateway’s records whether the payer has got it back.',
  rejected_win: 'Look in the provider’s game log whether it shows this win.',
  rollback_after_win: 'When this returned the stake, the bet had a result that had not been reversed. ' +
    'Look in the provider’s game log whether it shows both.',
  win_with_settle: 'Look in the provider’s game log whether this and the missing win that staff paid are the same money.',
  win_without_stake: 'The player has got a win whose stake does not stand. Look in the provider’s game log whether it shows that win.',
  withdrawal_in_doubt: 'The player has got this amount back, although it may have been paid out. ' +
    'Look in the gateway’s records for a payout that the withdrawal’s timeline lacks.',
};

/**
 * The entry's open rows, each with what closes it. Shows nothing if reports cannot be read.
 * @param {Entry} entry
 */
export function openRowNotices({ seq, player, at }) {
  const [slot, day] = [div('slot'), at.slice(0, 10)];
  /** @param {Row[]} rows */
  const show = (rows) => fill(slot, rows.map((row) => notice('warn',
    [DOUBTS[row.kind] ?? `Listed for a check: ${label(row.kind).toLowerCase()}.`, !row.closes && ' Tell a supervisor of any difference.'],
    row.closes && div('row', rowActions(row)))));
  if (player) {
    readOpenRows(player, { from: day, to: day, tz: 'UTC' })
      .then((rows) => withClosing(rows.filter((row) => Number(row.seq) === seq))).then(show, () => {});
  }
  return slot;
}
