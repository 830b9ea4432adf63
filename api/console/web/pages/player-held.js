// What makes up the Held figure on a player's page.
/** @import {Balance, Entry} from '../lib/types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, time } from '../ui/widgets.js';

/** @param {Balance} funds */
export const heldOf = ({ balance, available = balance }) => sum([balance, negate(available)]);

/** @param {Entry} hold */
const amountOf = (hold) => hold.held_amount ?? hold.requested ?? '0';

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
async function readHolds(player, balances) {
  /** @type {Entry[]} */
  const holds = [];
  for (const [target, member, status] of [['/withdrawals', 'withdrawals', 'pending'], ['/held-wins', 'wins', 'held']]) {
    let after;
    while (after !== null && balances.some((funds) => toUnits(unexplained(funds, holds)) > 0n)) {
      const page = await get(target, { player, status, after, limit: 100 });
      holds.push(...page[member]);
      after = page.next ?? null;
    }
  }
  return holds.sort((a, b) => b.seq - a.seq);
}

/** @param {Entry} hold */
function cause(hold) {
  if (hold.type !== 'withdrawal') return hold.type === 'adjust' ? 'Adjustment under review' : 'Win under review';
  return ['Pending withdrawal', div('muted', hold.expires_at ? ['Expires ', time(hold.expires_at)] : 'Never expires')];
}

/**
 * Cash is also unavailable beside a debt, when a withdrawal has expired since the last transaction.
 * @param {Balance} funds
 * @param {Entry[]} holds
 */
function remainderNote(funds, holds) {
  const rest = unexplained(funds, holds);
  if (isZero(rest)) return undefined;
  return h('p', 'note', toUnits(rest) > 0n && toUnits(rest) <= toUnits(funds.debt ?? '0')
    ? `${formatMoney(rest, funds.currency)} will repay the debt with the player’s next transaction.`
    : `The holds in ${funds.currency} have just changed. Reload the page.`);
}

/**
 * @param {string} player
 * @param {Balance[]} balances
 */
export const heldCard = (player, balances) => balances.some((funds) => !isZero(heldOf(funds))) &&
  card('Held funds', load(() => readHolds(player, balances), (holds) => [
    holds.length > 0 && table(holds, [
      { title: 'Held for', cell: cause, class: 'wrap' },
      { title: 'Since', cell: (hold) => time(hold.at) },
      { title: 'Transaction', cell: (hold) => transactionLink(hold.id, hold) },
      { title: 'Amount', amount: amountOf, currency: (hold) => hold.currency },
    ]),
    balances.map((funds) => remainderNote(funds, holds)),
  ]));
