// Ledger entries as a table or a timeline.
/** @import {Entry} from '../lib/types.js' */
import { accountName } from '../lib/accounts.js';
import { formatAmount, isZero, negate, sum } from '../lib/amount.js';
import { bonusPart } from '../lib/bonus.js';
import { div, h } from '../lib/dom.js';
import { formatCount, label } from '../lib/text.js';
import { idLink, personLink, playerLink, roundLink, transactionLink } from './links.js';
import { entryBadge } from './outcome.js';
import { table } from './table.js';
import { clipped, copyable, facts, money, muted, time, toneOf } from './widgets.js';

export const ENTRY_TYPES = ['bet', 'win', 'rollback', 'adjust', 'deposit', 'withdrawal',
  'withdrawal_confirm', 'withdrawal_cancel', 'withdrawal_return', 'refund', 'chargeback', 'reversal',
  'correction', 'opening_balance', 'settle', 'settle_final', 'win_release', 'round_close',
  'round_void', 'bonus_grant', 'bonus_end'];

/** @param {Entry} entry */
export function stateOf(entry) {
  if (entry.outcome !== 'applied') return entry.outcome;
  const state = entry.lifecycle?.endsWith('returned') ? entry.lifecycle : entry.state ?? entry.lifecycle;
  if (state) return state;
  if (entry.reversed_by) return 'reversed'; // below feature level 3
  return entry.held ? 'sent_for_review' : 'applied'; // only a lookup says how the review ended
}

/** @param {Entry} entry */
export function typeName({ type, credit, bonus_state, imported }) {
  if (imported) return `Imported ${label(type).toLowerCase()}`;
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
  if (type.startsWith('round_')) return undefined;
  const isUndo = type === 'rollback' && entry.outcome === 'applied';
  const shown = isZero(amount) && !isUndo ? (requested ?? amount) : sum([amount, addedDebt(entry)]);
  return /^(player|bonus):/.test(debit) && !shown.startsWith('-') ? negate(shown) : shown;
}

/**
 * What an entry of a history has added to the balance less the debt.
 * @param {Entry} entry
 */
const netChange = ({ net_change: net, amount, debit }) => net ?? (debit.startsWith('player:') ? negate(amount) : amount);

/** @param {Entry} entry Of a history. Names its amount if the balance has changed by another. */
function nominalPart(entry) {
  const amount = signedAmount(entry) ?? '0';
  return !isZero(amount) && !isZero(sum([amount, negate(netChange(entry))])) && `of ${formatAmount(amount.replace('-', ''))}`;
}

/** @param {Entry} entry */
function writeOff({ written_off: given, postings = [] }) {
  const lost = given ?? sum(postings.map(({ debit, credit, amount }) =>
    (debit === 'house:shortfall' ? amount : credit === 'house:shortfall' ? negate(amount) : '0')));
  return !isZero(lost) && (lost.startsWith('-') ? `${formatAmount(negate(lost))} of a write-off recovered` : `${formatAmount(lost)} written off`);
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
    div('muted', `${formatAmount(paid)} from ${source}, ${formatAmount(owed)} as debt`);
}

/** @param {Entry} entry */
const provisionalPart = ({ replaces, restores }) =>
  (replaces || restores) && div('muted', replaces
    ? `${formatAmount(replaces)} of it had been paid by staff, and was not paid again`
    : `${formatAmount(restores ?? '')} of it had been paid by staff, and stays with the player`);

/**
 * @param {Entry[]} entries
 * @param {{onePlayer?: boolean, ifEmpty?: HTMLElement}} [options]
 */
export const entryTable = (entries, { onePlayer = false, ifEmpty } = {}) =>
  table(entries, [
    { title: 'Time', cell: (e) => time(e.at) },
    {
      title: 'Type',
      cell: (e) => [typeName(e), ' ', stateOf(e) !== 'applied' && entryBadge(stateOf(e), e),
        ' ', muted([onePlayer && nominalPart(e), e.replaces && `${formatAmount(e.replaces)} paid before`, bonusPart(e), writeOff(e)]
          .filter(Boolean).join(', '))],
    },
    onePlayer && { title: 'Round', cell: (e) => [roundOf(e), e.game && div('muted', clipped(e.game))] },
    { title: 'Transaction', cell: (e) => transactionLink(e.id, e) },
    !onePlayer && { title: 'Player', cell: (e) => playerLink(e.player) },
    { title: 'Source', cell: (e) => (e.key ? authorOf(e) : sourceOf(e)), class: 'wide secondary' },
    !onePlayer && { title: 'Round', cell: roundOf, class: 'wide secondary' },
    { title: 'Amount', amount: onePlayer ? netChange : signedAmount, currency: (e) => e.currency, tone: amountTone },
    onePlayer && { title: 'Balance', amount: (e) => e.balance },
    onePlayer && entries.some((e) => e.debt) &&
      { title: 'Debt', amount: (e) => e.debt, tone: () => 'alarming' },
  ], ifEmpty);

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

/**
 * @param {Entry[]} entries Oldest first.
 * @param {Entry} [current] Its postings and hashes start expanded.
 */
export const timeline = (entries, current) =>
  h('ol', 'timeline', entries.map((entry) => {
    const amount = signedAmount(entry);
    const debt = entry.debt && `, debt ${formatAmount(entry.debt)}`;
    return h('li', toneOf(stateOf(entry)),
      div('row spread',
        div('row', h('strong', {}, typeName(entry)), entryBadge(stateOf(entry), entry)),
        amount && h('strong', amountTone(entry), money(amount, entry.currency))),
      div('row spread muted',
        div('row', time(entry.at), transactionLink(entry.id, entry)),
        entry.player && h('span', 'money', `Balance ${formatAmount(entry.balance)}`, debt)),
      entry.bet && div('muted', 'For bet ', h('bdi', {}, entry.bet)),
      shortfall(entry),
      writeOff(entry) && div('muted', writeOff(entry)),
      provisionalPart(entry),
      bonusPart(entry) && div('muted', bonusPart(entry)),
      entry.category && div('muted', `Category: ${entry.category}`),
      (entry.reason || entry.key) && h('blockquote', {},
        entry.reason && h('bdi', {}, entry.reason),
        entry.key && h('small', {}, 'By ', authorOf(entry),
          entry.approver && [', approved by ', personLink(entry.approver)])),
      h('details', { open: entry === current },
        h('summary', {}, 'Postings and hashes'), proof(entry)));
  }));
