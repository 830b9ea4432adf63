// The queues of items that wait for a decision.
/** @import {Balance, Entry, KeptEvent, Params, Player} from '../lib/types.js' */
/** @import {Query, Row, Unallocated} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
/** @import {Column} from '../ui/table.js' */
import { releaseWin, voidTransaction } from '../actions/money.js';
import { cancelWithdrawal, confirmWithdrawal, dismissEvent } from '../actions/payments.js';
import { ApiError, get, path } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { withCauses } from '../lib/held.js';
import { href, refresh } from '../lib/router.js';
import { can } from '../lib/session.js';
import { label } from '../lib/text.js';
import { addDays, today, zone } from '../lib/time.js';
import { exceedsAllowance, refusalText } from '../lib/withdrawal.js';
import { staffButton } from '../ui/access.js';
import { sourceOf } from '../ui/entries.js';
import { input, switcher } from '../ui/form.js';
import { idLink, playerLink, roundLink, transactionLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, empty, notice, pageHeader, tabs, time } from '../ui/widgets.js';
import { isUnsettled } from './player.js';
import { readAccount } from './players.js';
import { causeOf, intendedPlayer, paymentActions, paymentBadge } from './unallocated.js';

const PAGE_ITEMS = 50;
const DOUBTS = 'win_with_settle,win_after_final,withdrawal_in_doubt,withdrawal_forced';
const DOUBT_DAYS = 30;
const SLOW_PROVIDERS = 'florin.slow-providers'; // in localStorage
const AGES = [['3600', 'Older than an hour'], ['86400', 'Older than a day'], ['0', 'Of any age']];

/**
 * @param {string} target
 * @param {string} member The name of the response's list.
 * @param {Query} [filter]
 * @returns {(limit: number, query?: Query) => Promise<{items: any[], next: Cursor | null}>}
 */
export const reader = (target, member, filter) => async (limit, query) => {
  const page = await get(target, { ...filter, ...query, limit });
  return { items: page[member], next: page.next };
};

/**
 * Below feature level 3 the API lists only the open payments.
 * @type {ReturnType<typeof reader>}
 */
export const readUnallocated = (limit, query) =>
  reader('/unallocated', 'payments', { status: 'unresolved' })(limit, query).catch((error) => {
    if (!(error instanceof ApiError && error.problem.code === 'upgrade_required')) throw error;
    return reader('/unallocated', 'payments')(limit, query);
  });

/** @typedef {Balance & {player: string}} Leftover */

/**
 * One row for each currency that is not settled.
 * @param {Player[]} players
 * @returns {Promise<Leftover[]>}
 */
async function readLeftovers(players) {
  const rows = await Promise.all(players.map(async ({ id }) => {
    /** @type {{balances: Balance[]}} */
    const { balances } = await get(path`/players/${id}/balances`);
    const unsettled = balances.filter(isUnsettled);
    return (unsettled.length > 0 ? unsettled : balances).map((each) => ({ ...each, player: id }));
  }));
  return rows.flat();
}

/** @returns {Column<Leftover>[]} */
const leftoverColumns = () => [
  { title: 'Player', cell: (row) => playerLink(row.player) },
  { title: 'Balance', amount: (row) => row.balance, currency: (row) => row.currency },
  { title: 'Available', amount: (row) => row.available },
  { title: 'Debt', amount: (row) => row.debt, tone: () => 'alarming' },
];

/** @returns {(Column<Entry & {why: string}> | false)[]} */
const heldWinColumns = () => [
  { title: 'Time', cell: (win) => time(win.at) },
  { title: 'Type', cell: (win) => label(win.type), class: 'wide' },
  { title: 'Transaction', cell: (win) => transactionLink(win.id, win) },
  { title: 'Player', cell: (win) => playerLink(win.player) },
  { title: 'Provider', cell: sourceOf, class: 'wide' },
  { title: 'Why it is held', cell: (win) => win.why, class: 'wrap' },
  { title: 'Amount', amount: (win) => win.held_amount, currency: (win) => win.currency },
  can('support') && { title: '', class: 'actions', cell: (win) => [
    staffButton('disputes', 'Release', () => releaseWin(win), 'small'),
    staffButton('disputes', 'Void', () => voidTransaction(win), 'small danger'),
  ] },
];

/**
 * Newest first, unless a shard still runs a release that has no `order`.
 * @param {Query} filter
 * @returns {ReturnType<typeof reader>}
 */
const newestExceptions = (filter) => (limit, query) =>
  reader('/reports/exceptions', 'rows', { ...filter, order: 'newest' })(limit, query).catch((error) => {
    if (!(error instanceof ApiError && error.problem.code === 'upgrade_required')) throw error;
    return reader('/reports/exceptions', 'rows', filter)(limit, query);
  });

/** @type {ReturnType<typeof reader>} */
const readStuckRounds = (limit, query) => newestExceptions(
  { kind: 'stuck_round', exclude_provider: localStorage.getItem(SLOW_PROVIDERS) ?? '' })(limit, query);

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
  { title: 'Player', cell: (row) => playerLink(row.player) },
  { title: 'Provider', cell: (row) => idLink('provider', row.provider) },
  { title: 'Open stakes', amount: (row) => row.amount, currency: (row) => row.currency },
];

/**
 * A row that turns out to be right stays in the report, so this reads only recent ones.
 * @type {ReturnType<typeof reader>}
 */
const readDoubts = (limit, { after } = {}) => newestExceptions(
  { kind: DOUBTS, from: addDays(today(), -DOUBT_DAYS), tz: zone() })(limit, { after });

/** @returns {Column<Row>[]} */
const doubtColumns = () => [
  { title: 'Time', cell: (row) => time(row.at) },
  { title: 'What happened', cell: (row) => label(row.kind), class: 'wrap' },
  { title: 'Transaction', cell: (row) => transactionLink(row.id, row) },
  { title: 'Player', cell: (row) => playerLink(row.player) },
  { title: 'Amount', amount: (row) => row.amount, currency: (row) => row.currency },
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
    { title: '', class: 'actions', cell: (payment) => paymentActions(payment, 'small') },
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

/**
 * Staff may pay before they confirm, and a refused confirmation would tell them of a lock too late.
 * @param {Entry[]} holds
 */
const withAccounts = (holds) => Promise.all(holds.map(async (hold) =>
  ({ ...hold, account: await readAccount(hold.player) })));

/** @param {Entry & {account?: Player}} hold */
function confirmationState(hold) {
  const id = hold.confirmation_approval;
  if (id) return h('a', { href: href('approval', { id }) }, 'Awaits approval');
  if (hold.confirmation_refused) {
    return [h('strong', 'alarming', 'Do not pay again. '), refusalText(hold)];
  }
  if (hold.account?.frozen) return h('strong', 'alarming', 'Frozen: do not pay');
  if (hold.account?.withdrawals_locked) return h('strong', 'alarming', 'Locked: do not pay');
  return exceedsAllowance(hold) && 'Will need approval';
}

/** @returns {(Column<Entry> | false)[]} */
const withdrawalColumns = () => [
  { title: 'Time', cell: (hold) => time(hold.at) },
  { title: 'Withdrawal', cell: (hold) => transactionLink(hold.id, hold) },
  { title: 'Player', cell: (hold) => playerLink(hold.player) },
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
 * @type {{name: string, title: string, summary: string, read: ReturnType<typeof reader>,
 *   columns: () => (Column<any> | false)[], rows?: (items: any[]) => Promise<any[]>,
 *   none?: string}[]}
 */
export const QUEUES = [
  {
    name: 'held-wins',
    title: 'Held wins',
    summary: 'Not available to the player until released',
    read: reader('/held-wins', 'wins'),
    rows: withCauses,
    columns: heldWinColumns,
  },
  {
    name: 'stuck-rounds',
    title: 'Stuck rounds',
    summary: 'Bets without a result',
    read: readStuckRounds,
    columns: stuckRoundColumns,
  },
  {
    name: 'unallocated',
    title: 'Unallocated payments',
    summary: 'Received but not credited',
    read: readUnallocated,
    columns: unallocatedColumns,
  },
  {
    name: 'kept-events',
    title: 'Unbooked gateway events',
    summary: 'Reported, but not in the ledger',
    read: reader('/kept-events', 'events'),
    columns: keptColumns,
  },
  {
    name: 'withdrawals',
    title: 'Pending withdrawals',
    summary: 'Waiting for the payout',
    read: reader('/withdrawals', 'withdrawals', { status: 'pending' }),
    rows: withAccounts,
    columns: withdrawalColumns,
  },
  {
    name: 'payments-to-check',
    title: 'Payments to check',
    summary: `Perhaps paid twice, or despite a lock, in the last ${DOUBT_DAYS} days`,
    read: readDoubts,
    columns: doubtColumns,
  },
  {
    name: 'closed-accounts',
    title: 'Closed accounts',
    summary: 'With a balance or a debt',
    read: reader('/players', 'players', { status: 'closed_with_funds' }),
    none: 'Every closed account is settled',
    rows: readLeftovers,
    columns: leftoverColumns,
  },
];

/** @param {Params} params */
export function attentionPage(params) {
  const queue = QUEUES.find(({ name }) => name === params.queue) ?? QUEUES[0];
  const none = empty(queue.none ?? `No ${queue.title.toLowerCase()}`,
    'Nothing here needs attention.', 'check');

  /**
   * A request scans a bounded number of rows, so this reads on until it finds some.
   * @param {Cursor} after
   */
  async function read(after) {
    let page = await queue.read(PAGE_ITEMS, { after, stuck_after_s: params.age });
    while (page.items.length === 0 && page.next != null) {
      page = await queue.read(PAGE_ITEMS, { after: page.next, stuck_after_s: params.age });
    }
    const cut = page.next != null && page.items.length < PAGE_ITEMS;
    return { ...page, cut, items: (await queue.rows?.(page.items)) ?? page.items };
  }

  return [
    pageHeader('Needs attention'),
    tabs(QUEUES.map(({ name, title }) =>
      ({ text: title, href: href('attention', { queue: name }), current: name === queue.name }))),
    card(queue.summary,
      paged(read, ({ items, cut }) => [
        cut && notice('warn', 'More may be waiting. Choose Next to search further.'),
        table(items, queue.columns(), none, { stacked: true }),
      ]),
      queue.name === 'stuck-rounds' && [slowProvidersField(), switcher('age', AGES, params.age)]),
  ];
}
