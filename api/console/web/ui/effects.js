// A request's result, its warnings, and the player's funds as the ledger has previewed or posted them.
/** @import {Effect, Posted, Warning} from '../lib/types.js' */
import { isZero, sum, toUnits } from '../lib/amount.js';
import { h } from '../lib/dom.js';
import { asWarning } from '../lib/warnings.js';
import { table } from './table.js';
import { notice } from './widgets.js';

const FUNDS = /** @type {const} */ ([['available', 'Available'], ['held', 'Held'], ['bonus', 'Bonus funds'], ['debt', 'Debt']]);

/**
 * It stands out more if the casino loses money.
 * @param {string} text
 * @param {{written_off: string}[]} [changes]
 */
export const resultLine = (text, changes = []) =>
  h('p', changes.some(({ written_off: lost }) => toUnits(lost) > 0n) ? 'result alarming' : 'result', text);

/** @param {string | Warning} warning */
export function warningNotice(warning) {
  const { text, detail, links = [], personal, informs } = asWarning(warning);
  return notice(personal || informs ? 'info' : 'warn', [text, detail && [' ', h('bdi', 'detail', detail)], links.length > 0 && [' ',
    h('span', 'links', links.map((link) => h('a', { class: 'clip', href: link.href, title: link.text }, link.text)))]]);
}

/** @param {Warning[]} [notices] The server's. */
export const noticeList = (notices = []) => notices.length > 0 &&
  h('section', { class: 'notices', 'aria-label': 'Notices', tabindex: 0 }, notices.map(warningNotice));

/** @param {Effect} effect */
function fundsTable(effect) {
  const rows = FUNDS.map(([fund, name]) => ({ name, before: effect.before[fund], change: effect[fund] }));
  return table(rows.filter(({ before, change }, i) => i === 0 || !isZero(before) || !isZero(change)), [
    { title: effect.currency, cell: ({ name }) => name },
    { title: 'Before', amount: ({ before }) => before },
    { title: 'Change', amount: ({ change }) => change, signed: true },
    { title: 'After', amount: ({ before, change }) => sum([before, change]) },
  ]);
}

/** @param {Effect[]} [effects] */
export const fundsTables = (effects = []) => effects.length > 0 &&
  h('section', { class: 'funds', 'aria-label': 'The player’s funds' }, effects.map(fundsTable));

/** @param {Posted[]} [posted] */
export const postedTable = (posted = []) => posted.length > 0 &&
  h('section', { class: 'funds', 'aria-label': 'What was posted' }, table(posted, [
    { title: 'Posted', cell: ({ currency }) => currency },
    { title: 'Cash', amount: ({ cash }) => cash, signed: true },
    { title: 'Bonus funds', amount: ({ bonus }) => bonus, signed: true },
    { title: 'Debt', amount: ({ debt }) => debt, signed: true },
    { title: 'Written off', amount: ({ written_off: lost }) => lost },
  ]));
