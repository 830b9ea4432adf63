// The preview or the result of a bulk job. Its requester, its approver and its page show the same.
/** @import {Child} from '../lib/dom.js' */
/** @import {BulkOrder, BulkRow, BulkSummary} from '../lib/types.js' */
import { formatMoney, isZero, toUnits } from '../lib/amount.js';
import { termFacts } from '../lib/bonus.js';
import { NOTICES, causeName, jobTitle, outcomeText } from '../lib/bulk.js';
import { div, h } from '../lib/dom.js';
import { VERSIONS } from '../lib/exceptions.js';
import { formatCount, label, plural } from '../lib/text.js';
import { resultLine } from './effects.js';
import { checkbox } from './form.js';
import { playerLink, searchLink } from './links.js';
import { table } from './table.js';
import { card, clipped, muted, notice, stats } from './widgets.js';

const FUNDS = /** @type {const} */ ([['available', 'Available'], ['held', 'Held'], ['bonus', 'Bonus funds'], ['debt', 'Debt'], ['written_off', 'Written off']]);

/** @type {Record<string, string | undefined>} Of a row with a notice. */
const STATES = { skipped: 'Left out', applied: 'Included' };

/**
 * @param {BulkOrder} job
 * @returns {[string, Child][]}
 */
export const orderFacts = (job) => [
  ['Action', jobTitle(job)],
  ['Rows', formatCount(job.rows)],
  ['Provider', job.provider],
  ['Version', job.version && `${VERSIONS[job.version].name}. ${VERSIONS[job.version].effect}`],
  ['Category', job.category],
  ['What a player lacks', job.allow_debt && 'Becomes debt'],
  ...(job.terms ? termFacts(job.terms, '') : []),
  ['Includes', job.include.map(causeName).join(', ')],
  ['Reason', job.reason && h('bdi', {}, job.reason)],
];

/**
 * @param {BulkSummary} summary
 * @param {boolean} isResult
 */
function warningsOf({ totals, debtors, wins_without_game: unnamed }, isResult) {
  /** @param {'debt' | 'written_off' | 'withdrawn' | 'withdrawing'} name */
  const rises = (name) => totals.filter((total) => toUnits(total[name] ?? '0') > 0n)
    .map((total) => formatMoney(total[name] ?? '0', total.currency)).join(' and ');
  return [
    debtors > 0 && `The debt of ${plural(debtors, 'player')} ${isResult ? 'rose' : 'rises'}${rises('debt') && `, in all by ${rises('debt')}`}.`,
    rises('written_off') && `The casino ${isResult ? 'lost' : 'loses'} ${rises('written_off')}, which the players no longer had.`,
    rises('withdrawn') && `These players have withdrawn ${rises('withdrawn')} since their first win in this job.`,
    rises('withdrawing') && `Their pending withdrawals hold ${rises('withdrawing')}, which this job cannot take. ` +
      'Ask a supervisor or the payments team whether to cancel the unpaid ones first.',
    Boolean(unnamed) && `${plural(unnamed ?? 0, 'win')} of this provider and period named no game, so this job does not have them.`,
  ].map((text) => text && notice('warn', text));
}

/**
 * @param {BulkSummary} summary
 * @param {boolean} isResult
 */
function countsOf({ applied, waiting, ran_before: earlier, already_done: done, skipped, refused }, isResult) {
  /** @type {[string, number | undefined][]} */
  const counts = [[isResult ? 'Applied' : 'To apply', applied], ['Waiting', waiting || undefined], ['Run before', earlier || undefined],
    ['Already done', done], ['Left out', skipped], ['Refused', refused]];
  return stats(counts.filter(([, count]) => count !== undefined).map(([name, count = 0]) => [name, formatCount(count)]));
}

/** @param {BulkSummary} summary */
const totalsTable = ({ totals }) => totals.length > 0 && table(totals, [
  { title: 'Currency', cell: ({ currency }) => currency },
  ...FUNDS.filter(([fund], i) => i === 0 || totals.some((total) => !isZero(total[fund])))
    .map(([fund, title]) => ({ title, amount: (/** @type {(typeof totals)[number]} */ total) => total[fund], signed: true })),
], undefined, { stacked: true });

/**
 * One checkbox for each notice.
 * @param {string[]} codes
 * @param {string[]} included
 * @param {Record<string, number>} counts Of rows, by code.
 * @param {(include: string[]) => void} [onChange] Without it, the choices cannot be changed.
 */
export function noticesCard(codes, included, counts, onChange) {
  /** @param {string} code */
  function choice(code) {
    const rows = counts[code] ? plural(counts[code], 'row') : 'the rows';
    const text = div({}, h('strong', {}, causeName(code)), div('muted', NOTICES[code]?.text));
    if (!onChange || code === 'since') return div('bulk-notice', text, `${included.includes(code) ? 'Includes' : 'Leaves out'} ${rows}`);
    const control = checkbox(`Include ${rows}`, code, included.includes(code));
    control.addEventListener('change', () => onChange(included.includes(code) ? included.filter((each) => each !== code) : [...included, code]));
    return div({ class: 'bulk-notice', role: 'group', 'aria-label': causeName(code) }, text, control);
  }
  return codes.length > 0 && card('Rows with a notice', codes.map(choice));
}

/**
 * @param {BulkOrder} job
 * @param {BulkRow[]} rows
 * @param {boolean} withCause
 */
const rowTable = ({ provider, operation }, rows, withCause) => table(rows, [
  { title: 'Player', cell: ({ player }) => playerLink(player) },
  rows.some(({ id }) => id) && (provider ? { title: 'Transaction', cell: ({ id, player }) => searchLink(id, player) }
    : { title: 'Reference', cell: ({ id }) => clipped(id) }),
  withCause && { title: 'Result', class: 'wrap', cell: ({ state, code, notices = [] }) =>
    `${STATES[state] ?? label(state)}: ${(code ? [code] : notices).map(causeName).join(', ')}` },
  rows.some(({ amount }) => amount) && { title: operation === 'resolve' ? 'Provider’s version adds' : 'Amount', amount: ({ amount }) => amount,
    currency: ({ currency = '' }) => currency, signed: ['correction', 'resolve'].includes(operation) },
]);

/**
 * @param {BulkOrder} job
 * @param {BulkSummary} summary
 */
function exceptionsCard(job, { exceptions, causes }) {
  const refusals = Object.entries(causes).filter(([code]) => !NOTICES[code]).map(([code, count]) => `${causeName(code)}: ${plural(count, 'row')}.`);
  return exceptions.length > 0 && card('Rows to look at', [
    refusals.length > 0 && h('p', 'note', refusals.join(' ')),
    div('bulk-rows', rowTable(job, exceptions, true)),
  ], exceptions.length >= 100 && muted('The first 100'));
}

/**
 * @param {BulkOrder} job
 * @param {BulkSummary} summary
 * @param {{isResult?: boolean, status?: Child, onInclude?: (include: string[]) => void}} options `status` follows the first sentence.
 * @returns {{outcome: Child, rows: Child}} What must be read before a decision, and the rows to check it by.
 */
export function summaryParts(job, summary, { isResult = false, status, onInclude }) {
  const codes = Object.keys(NOTICES).filter((code) => summary.causes[code] || (onInclude && job.include.some((each) => each === code)));
  return {
    outcome: div('stack',
      h('section', { class: 'card bulk-summary', 'aria-label': isResult ? 'Result' : 'Preview' },
        div('outcome', div({}, resultLine(outcomeText(job, summary, isResult), summary.totals), status && h('p', 'muted', status))),
        countsOf(summary, isResult),
        totalsTable(summary)),
      warningsOf(summary, isResult),
      noticesCard(codes, job.include, summary.causes, onInclude)),
    rows: [
      exceptionsCard(job, summary),
      summary.largest.length > 0 && card('Largest rows', rowTable(job, summary.largest, false)),
    ],
  };
}
