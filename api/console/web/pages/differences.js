// The result of a reconciliation.
/** @import {Difference, Reconciliation} from '../lib/types.js' */
/** @import {Dialog} from '../ui/dialog.js' */
import { RECONCILE_SCOPES, resolveDifferences } from '../actions/reconciliation.js';
import { div, h } from '../lib/dom.js';
import { inScreenWords } from '../lib/statement-words.js';
import { formatCount, label, plural } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { openDialog } from '../ui/dialog.js';
import { labelled, switcher } from '../ui/form.js';
import { personLink, playerLink, searchLink, transactionLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import {
  badge, button, card, clipped, facts, money, muted, notice, stats, zonedTime,
} from '../ui/widgets.js';

export const PAGE_ROWS = 50;

/** @type {Record<string, string>} */
const MEANINGS = {
  missing_in_ledger: 'The statement lists this, but the ledger has no such entry.',
  missing_in_file: 'The ledger has this entry, but the statement does not list it.',
  mismatched: 'The statement and the ledger disagree about this entry.',
  duplicated: 'This appears more than once.',
  cut_off: 'This is at an edge of the period, and may belong to the adjacent statement.',
};

/**
 * @param {Reconciliation} result
 * @param {Difference} difference
 */
function subject({ provider, gateway, by }, { id, round, player, seq, fields }) {
  const name = by === 'round' ? round : id;
  if (!seq) return clipped(name);
  if (fields?.includes('player')) return searchLink(name);
  // An entry without a round is listed under its own id, and the search finds either.
  if (by === 'round') return searchLink(name, player);
  return transactionLink(name, { provider, gateway, player });
}

/**
 * @param {Reconciliation} result
 * @param {Difference} difference
 */
const settleLink = ({ provider }, { settle, player }) =>
  settle && (player ? transactionLink(settle, { provider, player }) : searchLink(settle));

/**
 * @param {Difference} difference
 * @param {'file' | 'ledger'} side
 */
function sideOf(difference, side) {
  const parts = /** @type {const} */ (['amount', 'bet', 'win']).map((name) => {
    const amount = difference[`${side}_${name}`];
    return amount &&
      div({}, name !== 'amount' && `${label(name)} `, money(amount, difference.currency));
  });
  if (parts.some(Boolean)) return [parts, zonedTime(difference[`${side}_time`])];
  return difference.kind !== 'duplicated' && muted('Absent');
}

/**
 * Steps through the differences one at a time.
 * @param {Reconciliation} result
 * @param {Difference[]} differences
 * @param {number} index
 * @param {Dialog} [dialog]
 */
function inspect(result, differences, index, dialog = openDialog('Difference')) {
  const difference = differences[index];
  const { kind, type, player, line, fields, effect, currency, detail } = difference;
  const steps = Object.entries({ Previous: index - 1, Next: index + 1 }).map(([text, to]) =>
    h('button', {
      disabled: !differences[to],
      onclick: () => inspect(result, differences, to, dialog),
    }, text));
  dialog.show(
    h('p', 'muted', MEANINGS[kind]),
    facts([
      ['Kind', badge(kind)],
      [label(type ?? result.by), subject(result, difference)],
      ['Player', playerLink(player)],
      ['Differs in', fields?.map(label).join(', ')],
      [line ? `File, line ${line}` : 'File', sideOf(difference, 'file')],
      ['Ledger', sideOf(difference, 'ledger')],
      ['Effect', effect && money(effect, currency)],
      ['Detail', detail],
      ['Possibly paid by', settleLink(result, difference)],
      ['Resolved by', personLink(difference.resolved_by)],
      ['Resolved', zonedTime(difference.resolved_at)],
      ['Note', difference.note],
    ]),
    h('footer', {}, muted(`${index + 1} of ${differences.length}`), steps,
      button('Close', dialog.close)));
  steps[1].focus();
}

/**
 * @param {Reconciliation} result
 * @param {Difference} difference
 */
const resolution = ({ id }, difference) => difference.resolved_by
  ? [clipped(difference.note), div('muted', clipped(difference.resolved_by))]
  : staffButton(RECONCILE_SCOPES, 'Resolve', () => resolveDifferences(id, [difference]), 'small') ||
    badge('open');

/**
 * @param {Reconciliation} result
 * @param {Difference[]} rows
 * @param {Difference[]} [differences] Those that the dialog steps through.
 */
export const differenceTable = (result, rows, differences = rows) => table(rows, [
  'saved_at' in result && { title: 'No.', cell: (d) => d.number, class: 'num' },
  { title: 'Kind', cell: (d) =>
    [badge(d.kind), d.settle && div('muted', 'Possibly paid by ', settleLink(result, d))] },
  { title: label(result.by), cell: (d) => subject(result, d) },
  { title: 'Player', cell: (d) => playerLink(d.player), class: 'wide' },
  { title: 'Line', cell: (d) => d.line, class: 'num wide' },
  result.by !== 'round' && { title: 'File', amount: (d) => d.file_amount },
  result.by !== 'round' && { title: 'Ledger', amount: (d) => d.ledger_amount },
  result.by === 'round' && { title: 'File bet', amount: (d) => d.file_bet },
  result.by === 'round' && { title: 'Ledger bet', amount: (d) => d.ledger_bet },
  result.by === 'round' && { title: 'File win', amount: (d) => d.file_win },
  result.by === 'round' && { title: 'Ledger win', amount: (d) => d.ledger_win },
  { title: 'Effect', amount: (d) => d.effect, currency: (d) => d.currency },
  'saved_at' in result && { title: 'Resolution', cell: (d) => resolution(result, d) },
  { title: '', class: 'actions', cell: (d) =>
    button('Inspect', () => inspect(result, differences, differences.indexOf(d)), 'small') },
], h('p', 'note', 'No difference matches.'));

/**
 * @param {Reconciliation} result
 * @param {string | undefined} kind
 */
export function kindSwitcher({ summary }, kind) {
  const kinds = Object.keys(MEANINGS).filter((name) => Reflect.get(summary, name) > 0);
  return switcher('kind', [['', 'All kinds'], ...labelled(kinds)], kind);
}

/**
 * The differences of a result that is not saved.
 * @param {Reconciliation} result
 * @param {string | undefined} kind Lists only differences of this kind.
 */
export function unsavedDifferences(result, kind) {
  const { differences = [], truncated } = result;
  const listed = differences.filter((difference) => !kind || difference.kind === kind);
  const read = (/** @type {string | number} */ cursor = 0) => {
    const end = Number(cursor) + PAGE_ROWS;
    return { rows: listed.slice(Number(cursor), end), next: end < listed.length ? end : null };
  };
  const total = kind ? Reflect.get(result.summary, kind) ?? 0 : 0;
  const unlisted = total > listed.length
    ? `${formatCount(listed.length)} of the ${formatCount(total)} of this kind are among the first ` +
      `${formatCount(differences.length)} differences. The others were not searched here. The download has all.`
    : truncated && !kind && `The first ${formatCount(differences.length)} are listed. The download has all.`;
  return differences.length > 0 && card('Differences', [
    unlisted && h('p', 'note', unlisted),
    (listed.length > 0 || !unlisted) && paged(read, ({ rows }) => differenceTable(result, rows, listed)),
  ], kindSwitcher(result, kind));
}

/**
 * @param {Reconciliation} result
 * @param {string} tz
 */
function coverage(result, tz) {
  const { rows, skipped, outside_period: outside, period_start: start, period_end: end } = result;
  const period =
    start && end ? ` from ${formatTime(start, tz)} to ${formatTime(end, tz)} ${tz}` : '';
  return `${plural(rows, 'row')} read for the period${period}; ` +
    `${formatCount(skipped)} skipped, ${formatCount(outside)} outside it.`;
}

/**
 * A saved result from before 2.0.0 may agree although it has a `columns_note`.
 * @param {Reconciliation} result
 * @param {HTMLElement} [remedy] For unread columns.
 */
function verdict(result, remedy) {
  const { agrees, summary, status, note, unread_columns: unread, ignored_columns: ignored, columns_note: former } = result;
  const issuer = result.provider ?? result.gateway;
  const differs = Object.entries(summary).some(([name, count]) => name !== 'matched' && count > 0);
  return [
    status === 'resolved' && notice('good', `Every difference from the statement of ${issuer} is resolved.`),
    status !== 'resolved' && differs && notice('warn', `The statement of ${issuer} differs from the ledger.`),
    agrees && notice('good', `The statement of ${issuer} agrees with the ledger.`),
    ignored && h('p', 'note', 'Ignored, and so not compared: ', h('bdi', {}, ignored.join(', ')), '.'),
    note && notice('warn', inScreenWords(note)),
    unread && notice('warn', ['The result is incomplete, because these columns were not compared: ',
      h('bdi', {}, unread.join(', ')), '.'], remedy),
    !unread && former && notice('warn', former.replace(/ --strict .*?(?=These columns|$)/g, ' ').replace('despite --ignore', 'although ignored')),
  ];
}

/**
 * @param {Reconciliation} result
 * @param {string} tz
 * @param {HTMLElement | false} differences
 * @param {HTMLElement} [remedy] For unread columns.
 */
export function reconciliationResult(result, tz, differences, remedy) {
  const { summary, warning, skipped_categories: skipped = [] } = result;
  return [
    ...verdict(result, remedy),
    warning && notice('warn', inScreenWords(warning)),
    div('card',
      stats(Object.entries(summary).map(([name, count]) => [label(name), formatCount(count)])),
      h('p', 'note', coverage(result, tz))),
    differences,
    card('Net movement to players', table(result.currencies, [
      { title: 'Currency', cell: (row) => row.currency },
      { title: 'File', amount: (row) => row.file },
      { title: 'Ledger', amount: (row) => row.ledger },
      { title: 'File less ledger', amount: (row) => row.net_effect },
      { title: 'Of which cut-off', amount: (row) => row.cut_off },
    ])),
    skipped.length > 0 && card('Skipped rows', table(skipped, [
      { title: 'Category', cell: (row) => clipped(row.category) },
      { title: 'Rows', cell: (row) => formatCount(row.rows), class: 'num' },
      { title: 'Sum in the file', amount: (row) => row.amount, currency: (row) => row.currency ?? '' },
    ]), muted('Not compared with the ledger')),
  ];
}
