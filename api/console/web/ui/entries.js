// Ledger entries as a table or a timeline.
/** @import {Entry} from '../lib/types.js' */
import { accountName } from '../lib/accounts.js';
import { formatIn, isZero, negate, sum } from '../lib/amount.js';
import { bonusPart } from '../lib/bonus.js';
import { div, h } from '../lib/dom.js';
import { VERSIONS } from '../lib/exceptions.js';
import { formatCount, label } from '../lib/text.js';
import { idLink, personLink, playerLink, roundLink, transactionLink } from './links.js';
import { entryBadge } from './outcome.js';
import { table } from './table.js';
import { clipped, copyable, facts, fold, money, muted, time, toneOf } from './widgets.js';

/**
 * What an entry of a history has added to the balance less the debt.
 * @param {Entry} entry
 */
const netChange = ({ net_change: net, amount, debit }) => net ?? (debit.startsWith('player:') ? negate(amount) : amount);

export const ENTRY_TYPES = ['bet', 'win', 'rollback', 'adjust', 'deposit', 'withdrawal',
  'withdrawal_confirm', 'withdrawal_cancel', 'withdrawal_return', 'refund', 'chargeback', 'reversal',
  'correction', 'opening_balance', 'settle', 'settle_final', 'win_release', 'round_close',
  'round_void', 'resolve', 'bonus_grant', 'bonus_end'];

/** @param {Entry} entry */
export function stateOf(entry) {
  if (entry.outcome !== 'applied') return entry.outcome;
  const state = entry.lifecycle?.endsWith('returned') ? entry.lifecycle : entry.state ?? entry.lifecycle;
  if (state) return state;
  if (entry.reversed_by) return 'reversed'; // in a history, or below feature level 3
  if (entry.isUnchecked) return 'not_checked';
  return entry.held ? 'sent_for_review' : 'applied'; // entryBadge finds out how the review ended
}

/** @param {Entry} entry */
export function typeName({ type, credit, bonus_state, imported, actor, reinstates, category }) {
  if (imported) return `Imported ${label(type).toLowerCase()}`;
  if (reinstates && category === 'retake') {
    return /^(player|bonus):/.test(credit) ? 'Voided credit paid again' : 'Stake or fee taken again';
  }
  if (reinstates) return 'Bet reinstated';
  if (type === 'resolve') return category ? `${VERSIONS[category].name} taken` : 'Exception dismissed';
  if (type === 'rollback' && (actor || category === 'void_again')) return 'Void';
  if (type === 'bonus_end' && bonus_state) return `Bonus ${bonus_state}`;
  if (type !== 'unallocated') return label(type);
  return credit.startsWith('house:') ? 'Set aside' : 'Taken from unallocated';
}

/**
 * The game provider. `entry.provider` is whoever owns the id, which can be the platform.
 * @param {Entry} entry
 */
export const providerOf = ({ type, provider, debit, credit }) => type === 'adjust' ? provider :
  [debit, credit].find((account) => account.startsWith('provider:'))?.slice('provider:'.length);

/**
 * The person who caused the entry, if any. A key's id stands in where the ledger has no name.
 * @param {Entry} entry
 */
export function authorOf(entry) {
  const own = entry.key && ![entry.gateway, providerOf(entry)].includes(entry.provider);
  const person = entry.actor ?? (own ? entry.provider : undefined);
  return person ? personLink(person) : entry.key && `key ${entry.key}`;
}

/** @param {Entry} entry */
export const sourceOf = (entry) =>
  idLink('gateway', entry.gateway) || idLink('provider', providerOf(entry)) ||
    clipped(entry.provider);

/** @param {Entry} entry */
export const roundOf = (entry) =>
  roundLink(entry.round, { player: entry.player, provider: providerOf(entry) ?? entry.provider });

/**
 * The part that the player could not pay and now owes. A history has no postings, but any entry
 * that adds to a debt leaves one.
 * @param {Entry} entry
 */
function addedDebt({ type, outcome, amount, requested = amount, debt, debit, postings, written_off: lost = '0' }) {
  if (postings) {
    return sum(postings.filter((each) => each.debit.startsWith('debt:') &&
      !/^(player|bonus):/.test(each.credit)).map((each) => each.amount));
  }
  const short = outcome === 'applied' && debt && debit.startsWith('player:') &&
    !type.startsWith('withdrawal');
  return short ? sum([requested, negate(amount), negate(lost)]) : '0';
}

/**
 * The amount, negative if the player pays, new debt included. If nothing moved, it is the amount
 * requested or held, except in an applied rollback.
 * @param {Entry} entry
 */
export function signedAmount(entry) {
  const { type, amount, requested, debit } = entry;
  if (type.startsWith('round_') || type === 'resolve') return undefined;
  const isUndo = type === 'rollback' && entry.outcome === 'applied';
  const shown = isZero(amount) && !isUndo ? (requested ?? amount) : sum([amount, addedDebt(entry)]);
  return /^(player|bonus):/.test(debit) && !shown.startsWith('-') ? negate(shown) : shown;
}

/** @param {Entry} entry Of a history. Names its amount unless its cash and bonus funds have changed by that. */
function nominalPart(entry) {
  const amount = signedAmount(entry) ?? '0';
  const isShown = [netChange(entry), sum([netChange(entry), entry.bonus_change ?? '0'])]
    .some((change) => isZero(sum([amount, negate(change)])));
  return !isZero(amount) && !isShown && `of ${formatIn(amount.replace('-', ''), entry.currency)}`;
}

/** @param {Entry} entry */
function writeOff({ written_off: given, postings = [], currency }) {
  const lost = given ?? sum(postings.map(({ debit, credit, amount }) =>
    (debit === 'house:shortfall' ? amount : credit === 'house:shortfall' ? negate(amount) : '0')));
  return !isZero(lost) && (lost.startsWith('-') ? `${formatIn(negate(lost), currency)} of a write-off recovered` : `${formatIn(lost, currency)} written off`);
}

/** @param {Entry} entry */
export function amountTone(entry) {
  if (entry.outcome !== 'applied') return 'struck';
  if (entry.imported || (isZero(entry.amount) && isZero(addedDebt(entry)))) return 'muted';
  return entry.credit.startsWith('player:') ? 'credit' : '';
}

/** @param {Entry} entry */
function shortfall(entry) {
  const [paid, owed] = [entry.amount, addedDebt(entry)];
  const source = isZero(entry.bonus_amount) ? 'the balance' : 'the balance and the bonus';
  return !isZero(owed) &&
    div('muted', `${formatIn(paid, entry.currency)} from ${source}, ${formatIn(owed, entry.currency)} as debt`);
}

/** @param {Entry} entry */
const provisionalPart = ({ replaces, restores, currency }) =>
  (replaces || restores) && div('muted', replaces
    ? `${formatIn(replaces, currency)} of it had been paid by staff, and was not paid again`
    : `${formatIn(restores ?? '', currency)} of it had been paid by staff, and stays with the player`);

/**
 * @param {Entry} entry
 * @param {string | false} [amount]
 */
const typeCell = (entry, amount) => [
  typeName(entry), ' ', stateOf(entry) !== 'applied' && entryBadge(stateOf(entry), entry), ' ',
  muted([amount, entry.replaces && `${formatIn(entry.replaces, entry.currency)} paid before`, bonusPart(entry), writeOff(entry)]
    .filter(Boolean).join(', ')),
];

/** @param {Entry} entry */
const originOf = (entry) => (entry.key ? authorOf(entry) : sourceOf(entry));

/**
 * Entries of any players.
 * @param {Entry[]} entries
 * @param {HTMLElement} [ifEmpty]
 */
export const entryTable = (entries, ifEmpty) =>
  table(entries, [
    { title: 'Time', cell: (e) => time(e.at) },
    { title: 'Type', cell: (e) => typeCell(e) },
    { title: 'Transaction', cell: (e) => transactionLink(e.id, e) },
    { title: 'Player', cell: (e) => playerLink(e.player) },
    { title: 'Source', cell: originOf, class: 'wide secondary' },
    { title: 'Round', cell: roundOf, class: 'wide secondary' },
    { title: 'Amount', amount: signedAmount, currency: (e) => e.currency, tone: amountTone },
  ], ifEmpty);

/**
 * One player's entries. Cash adds up to the balance less the debt, and Bonus to the bonus funds.
 * @param {Entry[]} entries Of a history.
 * @param {HTMLElement} [ifEmpty]
 */
export function historyTable(entries, ifEmpty) {
  const hasBonus = entries.some((e) => e.bonus_change);
  const toneOfChange = (/** @type {string} */ change) => (change.startsWith('-') ? '' : 'credit');
  return div('history', table(entries, [
    { title: 'Time', cell: (e) => time(e.at) },
    { title: 'Type', cell: (e) => typeCell(e, nominalPart(e)), class: 'wrap' },
    { title: 'Round', cell: (e) => [roundOf(e), e.game && div('muted', clipped(e.game))] },
    { title: 'Transaction', cell: (e) => transactionLink(e.id, e) },
    { title: 'Source', cell: originOf, class: 'wide secondary' },
    { title: 'Cash', amount: netChange, signed: true, currency: (e) => e.currency, tone: (e) => toneOfChange(netChange(e)) },
    { title: 'Balance', amount: (e) => e.balance },
    entries.some((e) => e.debt) && { title: 'Debt', amount: (e) => e.debt, tone: () => 'alarming' },
    hasBonus && { title: 'Bonus', amount: (e) => e.bonus_change, signed: true, tone: (e) => toneOfChange(e.bonus_change ?? '') },
    hasBonus && { title: 'Bonus funds', amount: (e) => e.bonus_balance },
  ], ifEmpty, { stacked: true }));
}

/** @param {Entry} entry */
const proof = (entry) =>
  div('proof',
    table(entry.postings, [
      { title: 'Debit', cell: (posting) => clipped(accountName(posting.debit)) },
      { title: 'Credit', cell: (posting) => clipped(accountName(posting.credit)) },
      { title: 'Amount', amount: (posting) => posting.amount, currency: () => entry.currency },
    ], h('p', 'note', 'This entry has no postings.')),
    facts([
      ['Ledger entry', formatCount(entry.seq)],
      ['Exact time', entry.at],
      ['Hash', copyable(entry.hash, 'hash')],
      ['Previous hash', copyable(entry.prev_hash, 'previous hash')],
    ]));

/** @param {Entry} entry The ledger's own categories for voids are in the entry's name or badge. */
function categoryText({ type, category }) {
  if (type !== 'correction' && category === 'after_void') return 'Came after a void by staff';
  const isTold = type === 'resolve' || (type !== 'correction' && ['retake', 'void_again', 'unpaid'].includes(category ?? ''));
  return category && !isTold && `Category: ${category}`;
}

/** @param {Entry[]} entries Oldest first. */
export const timeline = (entries) =>
  h('ol', 'timeline', entries.map((entry) => {
    const amount = signedAmount(entry);
    const debt = entry.debt && `, debt ${formatIn(entry.debt, entry.currency)}`;
    return h('li', toneOf(stateOf(entry)),
      div('row spread',
        div('row', h('strong', {}, typeName(entry)), entryBadge(stateOf(entry), entry)),
        amount && h('strong', amountTone(entry), money(amount, entry.currency))),
      div('row spread muted',
        div('row', time(entry.at), transactionLink(entry.id, entry)),
        entry.player && h('span', 'money', `Balance ${formatIn(entry.balance, entry.currency)}`, debt)),
      entry.bet && div('muted', 'For bet ', h('bdi', {}, entry.bet)),
      shortfall(entry),
      writeOff(entry) && div('muted', writeOff(entry)),
      provisionalPart(entry),
      bonusPart(entry) && div('muted', bonusPart(entry)),
      categoryText(entry) && div('muted', categoryText(entry)),
      (entry.reason || entry.key) && h('blockquote', {},
        entry.reason && h('bdi', {}, entry.reason),
        entry.key && h('small', {}, 'By ', authorOf(entry),
          entry.approver && [', approved by ', personLink(entry.approver)])),
      fold('Postings and hashes', proof(entry)));
  }));
