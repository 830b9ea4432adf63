// The player's funds before and after a request, as the ledger has previewed them.
/** @import {Effect, Forecast} from '../lib/types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from '../lib/amount.js';
import { h } from '../lib/dom.js';
import { transactionLink } from './links.js';
import { table } from './table.js';
import { notice } from './widgets.js';

const FUNDS = /** @type {const} */ ([['available', 'Available'], ['held', 'Held'], ['bonus', 'Bonus funds'], ['debt', 'Debt']]);

const NO_PREVIEW = 'The result cannot be shown until Florin has been upgraded. Spent money, a bonus or a debt ' +
  'can make it differ from the amount, so check the player’s funds afterwards.';

/** @param {Effect} effect */
function lossNotice({ currency, available, held, bonus, debt, written_off: lost }) {
  if (toUnits(lost) < 0n) return notice('info', `The casino gets back ${formatMoney(negate(lost), currency)} that it had written off.`);
  const taken = sum([debt, ...[available, held, bonus].map(negate)]);
  return !isZero(lost) &&
    notice('warn', `This takes ${formatMoney(taken, currency)} from the player; the casino loses ${formatMoney(lost, currency)}.`);
}

/** @param {Effect} effect */
function fundsTable(effect) {
  const rows = FUNDS.map(([fund, name]) => ({ name, before: effect.before[fund], change: effect[fund] }));
  return table(rows.filter(({ before, change }, i) => i === 0 || !isZero(before) || !isZero(change)), [
    { title: effect.currency, cell: ({ name }) => name },
    { title: 'Before', amount: ({ before }) => before },
    { title: 'Change', amount: ({ change }) => change },
    { title: 'After', amount: ({ before, change }) => sum([before, change]) },
  ]);
}

/** @param {Forecast} preview */
export const effectsOf = ({ effects, needs_approval: waits, withdrawals = [] }) => (!effects ? notice('warn', NO_PREVIEW) : [
  h('section', { 'aria-label': 'The player’s funds' },
    effects.length > 0 ? effects.map(fundsTable) : notice('info', 'This has been booked already. No money moves again.')),
  effects.map(lossNotice),
  withdrawals.map((hold) => notice('warn', `${formatMoney(hold.requested ?? '0', hold.currency)} are held for a withdrawal, ` +
    'and cannot be taken. Unless it has been paid out, cancel that withdrawal first: ', transactionLink(hold.id, hold))),
  waits && notice('info', 'This is above your allowance, so it will wait for a colleague’s approval.'),
]);
