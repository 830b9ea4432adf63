// Whatever keeps a player from playing or withdrawing, one line for each kind.
/** @import {Child} from '../lib/dom.js' */
/** @import {Approval, Balance, Entry, Limit, Player, Row} from '../lib/types.js' */
import { lockText } from '../actions/locks.js';
import { formatMoney, isZero, sum, toUnits } from '../lib/amount.js';
import { div, h } from '../lib/dom.js';
import { limitName, statusText } from '../lib/player.js';
import { href } from '../lib/router.js';
import { formatCount, plural } from '../lib/text.js';
import { hasBlock, withAuthors } from '../ui/authors.js';
import { roundLink, transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { card } from '../ui/widgets.js';
import { readWaiting, waitingText } from './approvals.js';
import { amountOf, isUnsettled, remainderText } from './player-funds.js';

const LINKS_MAX = 2;

/**
 * @param {'bad' | 'warn' | 'info' | 'plain'} tone
 * @param {Child[]} content
 */
const line = (tone, ...content) => h('li', tone, div({}, ...content));

/** @param {Child[]} links The sections further down list them all. */
const firstLinks = (links) => h('span', 'links', links.slice(0, LINKS_MAX).flat(2),
  links.length > LINKS_MAX && h('span', 'muted', `and ${formatCount(links.length - LINKS_MAX)} more`));

/** @type {Record<string, string>} */
const STOPS = { blocked: 'no bets', self_excluded: 'no bets or deposits' };

/**
 * @param {Player} player
 * @param {string} text
 */
const statusLine = (player, text) => line('bad', hasBlock(player) ? withAuthors(player, 'blocked', text) : text);

/**
 * @param {Player} player
 * @param {Balance[]} balances
 */
const statusLines = (player, balances) => [
  player.status in STOPS && statusLine(player, `${statusText(player, player)}: ${STOPS[player.status]}.`),
  player.status === 'closed' && line('bad', balances.some(isUnsettled)
    ? 'This account is closed, but has a balance or a debt. A withdrawal can still pay it out.' : 'This account is closed.'),
  player.restriction && statusLine(player, `Also while it is closed: ${statusText(player.restriction, player)}.`),
  player.frozen && line('bad', withAuthors(player, 'frozen', 'Frozen: no bets, deposits or withdrawals.')),
  player.withdrawals_locked && line('bad', lockText(player)),
];

/**
 * @param {Entry[]} holds Of one kind.
 * @param {string} noun
 * @param {string} cause
 */
function holdLine(holds, noun, cause) {
  const totals = [...new Set(holds.map(({ currency }) => currency))].map((currency) =>
    formatMoney(sum(holds.filter((hold) => hold.currency === currency).map(amountOf)), currency));
  return holds.length > 0 && line('warn', `${totals.join(' and ')} held for ${plural(holds.length, noun)}${cause}. `,
    firstLinks(holds.map((hold) => transactionLink(hold.id, hold))));
}

/**
 * @param {Balance[]} balances
 * @param {Entry[] | undefined} holds Unset if they could not be read.
 */
const fundsLines = (balances, holds) => [
  ...(holds ? [
    holdLine(holds.filter(({ type }) => type === 'withdrawal'), 'pending withdrawal', ''),
    holdLine(holds.filter(({ type }) => type !== 'withdrawal'), 'win', ' under review'),
    ...balances.map((funds) => remainderText(funds, holds)).map((text) => text && line('warn', text)),
  ] : [line('warn', 'What holds the funds: not checked.')]),
  ...balances.map(({ debt = '0', currency }) =>
    !isZero(debt) && line('warn', `Owes ${formatMoney(debt, currency)}, which new cash repays first.`)),
];

/** @param {Limit[]} limits */
function limitLine(limits) {
  const reached = limits.filter(({ used, amount }) => toUnits(used) >= toUnits(amount));
  const [first] = reached.length > 0 ? reached : limits;
  if (!first) return undefined;
  const others = limits.length > 1 ? `, and ${plural(limits.length - 1, 'other limit')}` : '';
  return line(reached.length > 0 ? 'warn' : 'plain', `${reached.length > 0 ? 'Limit reached' : 'Limit'}: ` +
    `${limitName(first).toLowerCase()}, ${formatMoney(first.amount, first.currency)}${others}.`);
}

/**
 * @param {string} player
 * @param {Approval[]} approvals
 */
function approvalLine(player, [first, ...others]) {
  return first && line('info', `Waiting for approval: ${waitingText(first)} `, h('span', 'links',
    h('a', { href: href('approval', { id: first.approval }) }, 'Open request'),
    others.length > 0 && h('a', { href: href('approvals', { player }) }, `and ${others.length} more`)));
}

/** @param {Row[]} rounds */
const roundLine = (rounds) => rounds.length > 0 &&
  line('info', `${plural(rounds.length, 'round')} without a result. `, firstLinks(rounds.map((row) => roundLink(row.round, row))));

/**
 * @param {Player} player
 * @param {Balance[]} balances
 * @param {{holds: () => Promise<Entry[]>, openRounds: () => Promise<{rounds: Row[]}>}} reads Shared with
 *   the sections that list them.
 */
export function restrictionsCard(player, balances, reads) {
  const read = () => Promise.all([reads.holds().catch(() => undefined), readWaiting(player.id)]);
  return card('Restrictions and holds', load(read, ([holds, approvals]) => {
    const lines = [...statusLines(player, balances), ...fundsLines(balances, holds), limitLine(player.limits),
      approvalLine(player.id, approvals)].filter(Boolean);
    const allClear = balances.some((funds) => !isZero(funds.bonus_balance))
      ? 'Nothing restricts this account or holds its cash. Bonus funds cannot be withdrawn.'
      : 'Nothing restricts this account or holds its funds.';
    const list = h('ul', 'restrictions', lines.length > 0 ? lines : h('li', 'good', div('muted', allClear)));
    // A report can be slow or off, and the other lines must not wait for it.
    reads.openRounds().then(({ rounds }) => list.append(roundLine(rounds) || ''), () => {});
    return list;
  }));
}
