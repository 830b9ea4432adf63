// The queues of items that wait for a decision.
/** @import {Child} from '../lib/dom.js' */
/** @import {Balance, Entry, KeptEvent, Params, Player, Row, Unallocated, Warning} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
/** @import {Named} from '../ui/names.js' */
/** @import {Column} from '../ui/table.js' */
import { compareVersions, releaseWin, voidTransaction } from '../actions/money.js';
import { cancelWithdrawal, confirmWithdrawal, dismissEvent } from '../actions/payments.js';
import { sum } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { hasBulkJobs } from '../lib/bulk.js';
import { div, fill, h } from '../lib/dom.js';
import { withCauses } from '../lib/held.js';
import { rowWarnings } from '../lib/notices.js';
import { identityOf } from '../lib/player.js';
import { READERS, SLOW_PROVIDERS, counts, noteCount } from '../lib/queues.js';
import { go, href, refresh, remember } from '../lib/router.js';
import { can } from '../lib/session.js';
import { label, plural } from '../lib/text.js';
import { payoutWarnings } from '../lib/warnings.js';
import { staffButton } from '../ui/access.js';
import { countBadge } from '../ui/counts.js';
import { warningNotice } from '../ui/effects.js';
import { sourceOf } from '../ui/entries.js';
import { input, switcher } from '../ui/form.js';
import { idLink, roundLink, transactionLink, waitingLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { playerCell, withNames } from '../ui/names.js';
import { table } from '../ui/table.js';
import { card, empty, money, notice, pageHeader, tabs, time } from '../ui/widgets.js';
import { closingColumn, openRowColumns, withClosing } from './exceptions.js';
import { failingNotices } from './failing.js';
import { CONFIRMED_TODAY } from './payments.js';
import { isUnsettled } from './player-funds.js';
import { causeOf, intendedPlayer, paymentActions, paymentBadge } from './unallocated.js';

const PAGE_ITEMS = 50;
const AGES = [['3600', 'Older than an hour'], ['86400', 'Older than a day'], ['0', 'Of any age']];

/**
 * @param {Entry[]} rows
 * @param {(row: any) => string} amountOf
 * @param {boolean} partial The queue has other pages.
 */
function totalLine(rows, amountOf, partial) {
  const codes = [...new Set(rows.map(({ currency }) => currency))].sort();
  return rows.length > 0 && h('p', 'note row total', partial ? `Total of this page’s ${plural(rows.length, 'row')} only` : 'Total',
    codes.map((code) => h('strong', {}, money(sum(rows.filter(({ currency }) => currency === code).map(amountOf)), code))));
}

/** @typedef {Balance & Named} Leftover */

/**
 * One row for each currency that is not settled.
 * @param {Player[]} players
 * @returns {Promise<Leftover[]>}
 */
async function readLeftovers(players) {
  const rows = await Promise.all(players.map(async (player) => {
    /** @type {{balances: Balance[]}} */
    const { balances } = await get(path`/players/${player.id}/balances`);
    const unsettled = balances.filter(isUnsettled);
    return (unsettled.length > 0 ? unsettled : balances)
      .map((each) => ({ ...each, player: player.id, playerName: identityOf(player).name }));
  }));
  return rows.flat();
}

/** @returns {Column<Leftover>[]} */
const leftoverColumns = () => [
  { title: 'Player', cell: playerCell },
  { title: 'Balance', amount: (row) => row.balance, currency: (row) => row.currency },
  { title: 'Available', amount: (row) => row.available },
  { title: 'Debt', amount: (row) => row.debt, tone: () => 'alarming' },
];

/** @returns {(Column<Entry & {why: string, hasVersions: boolean}> | false)[]} */
const heldWinColumns = () => [
  { title: 'Time', cell: (win) => time(win.at) },
  { title: 'Type', cell: (win) => label(win.type), class: 'wide' },
  { title: 'Transaction', cell: (win) => transactionLink(win.id, win) },
  { title: 'Player', cell: playerCell },
  { title: 'Provider', cell: sourceOf, class: 'wide' },
  { title: 'Why it is held', cell: (win) => [win.why, win.hasVersions && div({}, compareVersions(win))], class: 'wrap' },
  { title: 'Amount', amount: (win) => win.held_amount, currency: (win) => win.currency },
  can('support') && { title: '', class: 'actions', cell: (win) => waitingLink(win) ?? [
    staffButton('disputes', 'Release', () => releaseWin(win), 'small'),
    staffButton('disputes', 'Void', () => voidTransaction(win), 'small danger'),
  ] },
];

/** A sportsbook's rounds stay open for days, so the browser remembers whom to leave out. */
function slowProvidersField() {
  const control = input('exclude_provider',
    { value: localStorage.getItem(SLOW_PROVIDERS) ?? '', placeholder: 'None', size: 10 });
  control.addEventListener('change', () => {
    localStorage.setItem(SLOW_PROVIDERS, control.value.trim());
    refresh();
  });
  return h('label', { class: 'row' }, 'Without providers', control);
}

/** @returns {Column<Row>[]} */
const stuckRoundColumns = () => [
  { title: 'Opened', cell: (row) => time(row.at) },
  { title: 'Round', cell: (row) => roundLink(row.round, row) },
  { title: 'Player', cell: playerCell },
  { title: 'Provider', cell: (row) => idLink('provider', row.provider) },
  { title: 'Open stakes', amount: (row) => row.amount, currency: (row) => row.currency },
];

/**
 * @param {Row[]} rows
 * @returns {(Column<Row> | false)[]}
 */
const playColumns = (rows) => [
  { title: 'Time', cell: (row) => time(row.at) },
  { title: 'Round or transaction', cell: (row) => roundLink(row.round, row) || transactionLink(row.id, row) },
  { title: 'Player', cell: playerCell },
  { title: 'Provider', cell: (row) => idLink('provider', row.provider), class: 'wide' },
  { title: 'Provider’s version adds', amount: (row) => row.amount, signed: true, currency: (row) => row.currency },
  closingColumn(rows),
];

/** @returns {(Column<Unallocated> | false)[]} */
const unallocatedColumns = () => [
  { title: 'Time', cell: (payment) => time(payment.at), class: 'wide' },
  { title: 'Payment', cell: ({ id, gateway }) => idLink('unallocated', id, { gateway }) },
  { title: 'Gateway', cell: (payment) => idLink('gateway', payment.gateway), class: 'wide' },
  { title: 'Sent for', cell: intendedPlayer },
  { title: 'Cause', cell: causeOf },
  { title: 'Status', cell: paymentBadge },
  {
    title: 'Amount',
    amount: (payment) =>
      payment.status === 'open' ? payment.remaining : payment.unconfirmed_refund,
    currency: (payment) => payment.currency,
  },
  can('support') &&
    { title: '', class: 'actions', cell: (payment) => waitingLink(payment) ?? paymentActions(payment, 'small') },
];

/** @returns {(Column<KeptEvent> | false)[]} */
const keptColumns = () => [
  { title: 'Time', cell: (kept) => time(kept.at), class: 'wide' },
  { title: 'Event', cell: (kept) => label(kept.event?.toLowerCase() ?? kept.type) },
  { title: 'Transaction', cell: (kept) => kept.transaction },
  { title: 'Payment', cell: (kept) => kept.payment },
  { title: 'Gateway', cell: (kept) => idLink('gateway', kept.gateway), class: 'wide' },
  {
    title: 'Cause',
    cell: ({ cause, type }) => {
      if (cause !== 'unknown_transaction') return label(cause);
      const undoes = type === 'reversal' || type === 'refund_failure';
      return undoes ? 'Waiting for what it undoes' : 'Waiting for its payment';
    },
  },
  { title: 'Amount', amount: (kept) => kept.amount, currency: (kept) => kept.currency ?? '' },
  can('support') && { title: '', class: 'actions', cell: (kept) =>
    staffButton('payments', 'Dismiss', () => dismissEvent(kept), 'small danger') },
];

/** @typedef {Entry & {warnings: Warning[]}} Payout */

/** @param {Entry[]} holds */
const withWarnings = (holds) => Promise.all(holds.map(async (hold) => ({ ...hold, warnings: [...await payoutWarnings(hold), ...rowWarnings(hold)] })));

/** @param {Payout} payout */
function confirmationState({ confirmation_approval: id, warnings }) {
  const marks = new Map(warnings.map(({ mark, personal }) => [mark, personal]));
  const lines = [
    id && h('a', { href: href('approval', { id }) }, 'Awaits approval'),
    ...[...marks].map(([mark, personal]) => mark && (personal ? mark : h('strong', 'alarming', mark))),
  ].filter(Boolean);
  return lines.length > 0 && lines.map((line) => div({}, line));
}

/** @param {Payout} payout */
function payoutRemark({ warnings }) {
  const shown = warnings.filter(({ personal }) => !personal);
  return shown.length > 0 && shown.map(warningNotice);
}

/** @returns {(Column<Payout> | false)[]} */
const withdrawalColumns = () => [
  { title: 'Time', cell: (hold) => time(hold.at) },
  { title: 'Withdrawal', cell: (hold) => transactionLink(hold.id, hold) },
  { title: 'Player', cell: playerCell },
  { title: 'Gateway', cell: sourceOf, class: 'wide' },
  { title: 'Expires', cell: (hold) => time(hold.expires_at) ?? 'Never' },
  { title: 'Confirmation', cell: confirmationState, class: 'wrap' },
  { title: 'Amount', amount: (hold) => hold.requested, currency: (hold) => hold.currency },
  can('support') && { title: '', class: 'actions', cell: (hold) => !hold.confirmation_approval && [
    staffButton('payments', 'Confirm', () => confirmWithdrawal(hold), 'small'),
    staffButton('payments', 'Cancel', () => cancelWithdrawal(hold), 'small danger'),
  ] },
];

/**
 * @type {{name: string, title: string, tab?: string, summary: string, columns: (rows: any[]) => (Column<any> | false)[],
 *   rows?: (items: any[]) => Promise<any[]>, remark?: (row: any) => Child, total?: (row: any) => string, none?: string,
 *   jobs?: Record<string, Params>}[]} `jobs`: the bulk jobs that decide the whole queue, by their buttons' texts.
 */
export const QUEUES = [
  {
    name: 'held-wins',
    title: 'Held wins',
    summary: 'Not available to the player until released',
    rows: (wins) => withCauses(wins).then(withNames),
    total: (win) => win.held_amount,
    remark: ({ deadline }) => deadline && warningNotice(deadline),
    columns: heldWinColumns,
    jobs: { 'Release all': { operation: 'release' }, 'Void all': { operation: 'void', held: 'true' } },
  },
  {
    name: 'voided-plays',
    title: 'Voided plays',
    summary: 'Continued by the provider',
    rows: (rows) => withClosing(rows).then(withNames),
    columns: playColumns,
    jobs: { 'Decide all': { operation: 'resolve' } },
  },
  {
    name: 'stuck-rounds',
    title: 'Stuck rounds',
    summary: 'Bets without a result',
    rows: withNames,
    columns: stuckRoundColumns,
  },
  {
    name: 'unallocated',
    title: 'Unallocated payments',
    tab: 'Unallocated',
    summary: 'Received but not credited',
    columns: unallocatedColumns,
  },
  {
    name: 'kept-events',
    title: 'Unbooked gateway events',
    tab: 'Gateway events',
    summary: 'Reported, but not in the ledger',
    columns: keptColumns,
  },
  {
    name: 'withdrawals',
    title: 'Pending withdrawals',
    summary: 'Waiting for the payout',
    rows: (holds) => withWarnings(holds).then(withNames),
    total: (hold) => hold.requested,
    remark: payoutRemark,
    columns: withdrawalColumns,
  },
  {
    name: 'payments-to-check',
    title: 'Payments to check',
    summary: 'Perhaps paid wrongly, or left unpaid',
    rows: (rows) => withClosing(rows).then(withNames),
    columns: openRowColumns,
  },
  {
    name: 'closed-accounts',
    title: 'Closed accounts',
    summary: 'With a balance or a debt',
    none: 'Every closed account is settled',
    rows: readLeftovers,
    columns: leftoverColumns,
  },
];

/** @param {Params} params */
export function attentionPage(params) {
  const queue = QUEUES.find(({ name }) => name === params.queue) ??
    QUEUES.find(({ name }) => counts.get(name)?.found) ?? QUEUES[0]; // the sidebar's count leads to its work
  remember({ queue: queue.name });
  const none = empty(queue.none ?? `No ${queue.title.toLowerCase()}`,
    'Nothing here needs attention.', 'check');
  const jobButtons = div('row');

  async function offerJobs() {
    if (!queue.jobs || !can('support') || !await hasBulkJobs().catch(() => false)) return;
    fill(jobButtons, Object.entries(queue.jobs).map(([text, job]) =>
      staffButton('disputes', text, () => go(href('new-bulk-job', { ...job, queue: queue.name })), 'small')));
  }

  /**
   * A request scans a bounded number of rows, so this reads on until it finds some.
   * @param {Cursor} after
   */
  async function read(after) {
    const age = queue.name === 'stuck-rounds' ? params.age : undefined;
    const query = queue.name === 'withdrawals' ? { notices: true } : { stuck_after_s: age };
    let page = await READERS[queue.name](PAGE_ITEMS, { after, ...query });
    while (page.items.length === 0 && page.next != null) {
      page = await READERS[queue.name](PAGE_ITEMS, { after: page.next, ...query });
    }
    if (after === undefined && !age) noteCount(queue.name, page);
    if (page.items.length > 1) await offerJobs();
    const cut = page.next != null && page.items.length < PAGE_ITEMS;
    return { ...page, cut, items: (await queue.rows?.(page.items)) ?? page.items };
  }

  return [
    pageHeader('Needs attention'),
    failingNotices(),
    tabs(QUEUES.map(({ name, title, tab = title }) =>
      ({ text: [tab, countBadge([name])], href: href('attention', { queue: name }), current: name === queue.name }))),
    card(queue.summary,
      paged(read, ({ items, cut }, partial) => [
        cut && notice('warn', 'More may be waiting. Choose Next to search further.'),
        queue.total && totalLine(items, queue.total, partial),
        div('queue', table(items, queue.columns(items), none, { stacked: true, remark: queue.remark })),
      ]),
      queue.name === 'withdrawals' ? h('a', { href: CONFIRMED_TODAY }, 'Confirmed today')
        : queue.name === 'stuck-rounds' ? [slowProvidersField(), switcher('age', AGES, params.age)] : jobButtons),
  ];
}
