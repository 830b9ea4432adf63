// A player's balances, and what makes up their Held figure.
/** @import {Balance, Entry} from '../lib/types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { bonusDeadline } from '../lib/held.js';
import { href } from '../lib/router.js';
import { transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, none, time } from '../ui/widgets.js';

/** @param {Balance} funds */
export const heldOf = ({ balance, available = balance }) => sum([balance, negate(available)]);

/** @param {Balance} funds */
export const isUnsettled = ({ balance, debt = '0' }) => toUnits(balance) !== toUnits(debt);

/** @param {Entry} hold */
export const amountOf = (hold) => hold.held_amount ?? hold.requested ?? '0';

/**
 * @param {Balance} funds
 * @param {Entry[]} holds
 */
const unexplained = (funds, holds) => sum([heldOf(funds),
  ...holds.filter(({ currency }) => currency === funds.currency).map((hold) => negate(amountOf(hold)))]);

/**
 * Both lists come newest first, in pages that may be empty. Reading stops once the holds add up.
 * @param {string} player
 * @param {Balance[]} balances
 */
export async function readHolds(player, balances) {
  /** @type {Entry[]} */
  const holds = [];
  for (const [target, member, status] of [['/withdrawals', 'withdrawals', 'pending'], ['/held-wins', 'wins', 'held']]) {
    let after;
    while (after !== null && balances.some((funds) => toUnits(unexplained(funds, holds)) > 0n)) {
      const page = await get(target, { player, status, after, limit: 100, ...(member === 'withdrawals' && { notices: false }) });
      holds.push(...page[member]);
      after = page.next ?? null;
    }
  }
  return holds.sort((a, b) => b.seq - a.seq);
}

/** @param {Entry} hold */
function cause(hold) {
  if (hold.type !== 'withdrawal') {
    const deadline = load(() => bonusDeadline(hold), (text) => text && div('alarming', text));
    return [hold.type === 'adjust' ? 'Adjustment under review' : 'Win under review', deadline];
  }
  return ['Pending withdrawal', div('muted', hold.expires_at ? ['Expires ', time(hold.expires_at)] : 'Never expires')];
}

/**
 * Cash is also unavailable beside a debt, when a withdrawal has expired since the last transaction.
 * @param {Balance} funds
 * @param {Entry[]} holds
 */
export function remainderText(funds, holds) {
  const rest = unexplained(funds, holds);
  if (isZero(rest)) return undefined;
  return toUnits(rest) > 0n && toUnits(rest) <= toUnits(funds.debt ?? '0')
    ? `${formatMoney(rest, funds.currency)} will repay the debt with the player’s next transaction.`
    : `The holds in ${funds.currency} have just changed. Reload the page.`;
}

/**
 * @param {string} player
 * @param {Balance[]} balances
 */
export const balancesCard = (player, balances) =>
  card('Balances', div('balances', table(balances, [
    { title: 'Currency', cell: (b) => b.currency },
    { title: 'Balance', amount: (b) => b.balance, tone: () => 'figure' },
    { title: 'Available', amount: (b) => b.available },
    { title: 'Held', amount: heldOf },
    balances.some((b) => !isZero(b.debt)) && { title: 'Debt', amount: (b) => b.debt, tone: () => 'alarming' },
    balances.some((b) => b.bonus_balance) && { title: 'Bonus funds', amount: (b) => b.bonus_balance },
  ], h('p', 'note', 'This player has no balance yet.'), { stacked: true })),
  h('a', { href: href('statement', { id: player }) }, 'Statement'));

/**
 * @param {Balance[]} balances
 * @param {() => Promise<Entry[]>} read The player's holds.
 */
export const heldCard = (balances, read) => balances.some((funds) => !isZero(heldOf(funds))) &&
  card('Held funds', load(read, (holds) => table(holds, [
    { title: 'Held for', cell: cause, class: 'wrap' },
    { title: 'Since', cell: (hold) => time(hold.at) },
    { title: 'Transaction', cell: (hold) => transactionLink(hold.id, hold) },
    { title: 'Amount', amount: amountOf, currency: (hold) => hold.currency },
  ], none('No withdrawal or win is held.'))));
