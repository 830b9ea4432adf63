// The queues of items that wait for a decision.
/** @import {Entry, Params, Query, Row, Unallocated} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
/** @import {Column} from '../ui/table.js' */
import { assignPayment, refundPayment, releaseWin, voidTransaction } from '../actions/money.js';
import { get } from '../lib/api.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { label } from '../lib/text.js';
import { sourceOf } from '../ui/entries.js';
import { switcher } from '../ui/form.js';
import { idLink, playerLink, roundLink, transactionLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { button, card, clipped, empty, pageHeader, tabs, time } from '../ui/widgets.js';

const AGES = [['3600', 'Older than an hour'], ['86400', 'Older than a day'], ['0', 'Of any age']];

/**
 * @param {string} path
 * @param {string} member The name of the response's list.
 * @param {Query} [filter]
 * @returns {(limit: number, query?: Query) => Promise<{items: any[], next: Cursor | null}>}
 */
const reader = (path, member, filter) => async (limit, query) => {
  const page = await get(path, { ...filter, ...query, limit });
  return { items: page[member], next: page.next };
};

/** @returns {(Column<Entry> | false)[]} */
const heldWinColumns = () => [
  { title: 'Time', cell: (win) => time(win.at) },
  { title: 'Type', cell: (win) => label(win.type), class: 'wide' },
  { title: 'Transaction', cell: (win) => transactionLink(win.id, win) },
  { title: 'Player', cell: (win) => playerLink(win.player) },
  { title: 'Provider', cell: sourceOf, class: 'wide' },
  { title: 'Amount', amount: (win) => win.amount, currency: (win) => win.currency },
  can('support') && { title: '', class: 'actions', cell: (win) => [
    button('Release', () => releaseWin(win), 'small'),
    button('Void', () => voidTransaction(win), 'small danger'),
  ] },
];

/** @returns {Column<Row>[]} */
const stuckRoundColumns = () => [
  { title: 'Opened', cell: (row) => time(row.at) },
  { title: 'Round', cell: (row) => roundLink(row.round, row) },
  { title: 'Player', cell: (row) => playerLink(row.player) },
  { title: 'Provider', cell: (row) => idLink('provider', row.provider) },
  { title: 'Open stakes', amount: (row) => row.amount, currency: (row) => row.currency },
];

/** @returns {(Column<Unallocated> | false)[]} */
const unallocatedColumns = () => [
  { title: 'Time', cell: (payment) => time(payment.at), class: 'wide' },
  { title: 'Payment', cell: ({ id, gateway }) => transactionLink(id, { gateway }) },
  { title: 'Gateway', cell: (payment) => idLink('gateway', payment.gateway), class: 'wide' },
  { title: 'Sent for', cell: (payment) => clipped(payment.named_player) },
  { title: 'Cause', cell: (payment) => label(payment.cause) },
  {
    title: 'Amount',
    amount: (payment) => payment.remaining,
    currency: (payment) => payment.currency,
  },
  can('support') && { title: '', class: 'actions', cell: (payment) => [
    button('Assign', () => assignPayment(payment), 'small'),
    button('Refund', () => refundPayment(payment), 'small'),
  ] },
];

/** @returns {Column<Entry>[]} */
const withdrawalColumns = () => [
  { title: 'Time', cell: (hold) => time(hold.at) },
  { title: 'Withdrawal', cell: (hold) => transactionLink(hold.id, hold) },
  { title: 'Player', cell: (hold) => playerLink(hold.player) },
  { title: 'Gateway', cell: sourceOf, class: 'wide' },
  { title: 'Expires', cell: (hold) => time(hold.expires_at) ?? 'Never' },
  { title: 'Amount', amount: (hold) => hold.requested, currency: (hold) => hold.currency },
];

/**
 * @type {{name: string, title: string, summary: string, read: ReturnType<typeof reader>,
 *   columns: () => (Column<any> | false)[]}[]}
 */
export const QUEUES = [
  {
    name: 'held-wins',
    title: 'Held wins',
    summary: 'Above the provider’s maximum',
    read: reader('/held-wins', 'wins'),
    columns: heldWinColumns,
  },
  {
    name: 'stuck-rounds',
    title: 'Stuck rounds',
    summary: 'Bets without a result',
    read: reader('/reports/exceptions', 'rows', { kind: 'stuck_round' }),
    columns: stuckRoundColumns,
  },
  {
    name: 'unallocated',
    title: 'Unallocated payments',
    summary: 'Received but not credited',
    read: reader('/unallocated', 'payments'),
    columns: unallocatedColumns,
  },
  {
    name: 'withdrawals',
    title: 'Pending withdrawals',
    summary: 'Waiting for the payout',
    read: reader('/withdrawals', 'withdrawals', { status: 'pending' }),
    columns: withdrawalColumns,
  },
];

/** @param {Params} params */
export function attentionPage(params) {
  const queue = QUEUES.find(({ name }) => name === params.queue) ?? QUEUES[0];
  const none = empty(`No ${queue.title.toLowerCase()}`, 'Nothing here needs attention.', 'check');
  return [
    pageHeader('Needs attention'),
    tabs(QUEUES.map(({ name, title }) =>
      ({ text: title, href: href('attention', { queue: name }), current: name === queue.name }))),
    card(queue.summary,
      paged((after) => queue.read(50, { after, stuck_after_s: params.age }),
        ({ items }) => table(items, queue.columns(), none)),
      queue.name === 'stuck-rounds' && switcher('age', AGES, params.age)),
  ];
}
