// Corrections, and the actions on bets and wins.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Entry} from '../lib/types.js' */
import { formatMoney, isZero, negate, parseAmount } from '../lib/amount.js';
import { ApiError, path, request } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { newId } from '../lib/outbox.js';
import { label } from '../lib/text.js';
import { perform } from '../ui/dialog.js';
import {
  NAME_PATTERN, amountField, currencyField, field, input, reasonField, select,
} from '../ui/form.js';
import { readRound, unlessChanged } from './round.js';

/**
 * @param {string} player
 * @param {string[]} usedCurrencies
 */
export const postCorrection = async (player, usedCurrencies) => perform({
  title: 'Post correction',
  effect: 'Moves money between the player and the house. Only another correction can undo it.',
  success: 'Correction posted.',
  movesMoney: true,
  fields: [
    div('fields',
      amountField(),
      currencyField(await currencyCodes(), usedCurrencies),
      field('Direction',
        select('direction', [['credit', 'Credit player'], ['debit', 'Debit player']]))),
    field('Category', input('category', { placeholder: 'None', pattern: NAME_PATTERN }),
      'Optional, such as goodwill. Each has its own account in the journal.'),
    reasonField(),
  ],
  async prepare({ amount: typed, currency, direction, category, reason }) {
    const unsigned = parseAmount(typed);
    const amount = direction === 'debit' ? negate(unsigned) : unsigned;
    const body = { id: newId('correction'), player, currency, amount, reason,
      ...(category && { category }) };
    const call = { method: 'POST', path: '/corrections', body };
    /** @type {Entry} */
    const after = await request({ ...call, body: { ...body, dry_run: true } });
    return {
      call,
      facts: [
        ['Player', player],
        [label(direction), formatMoney(after.requested ?? after.amount, currency)],
        ['Balance after', formatMoney(after.balance, currency)],
        ['Debt after', !isZero(after.debt) && formatMoney(after.debt ?? '', currency)],
        ['Category', category],
        ['Reason', reason],
      ],
    };
  },
});

/**
 * An action whose only input is the reason.
 * @param {{title: string, effect: string, success: string, danger?: boolean,
 *   errors?: Record<string, string>}} texts
 * @param {string} target
 * @param {() => object} body Called for each review, because a rejection uses up an id.
 * @param {Change['facts']} facts
 */
export const withReason = (texts, target, body, facts) => perform({
  ...texts,
  movesMoney: true,
  fields: reasonField(),
  prepare: ({ reason }) => ({
    call: { method: 'POST', path: target, body: { ...body(), reason } },
    facts: [...facts, ['Reason', reason]],
  }),
});

/**
 * @param {Entry} entry
 * @returns {Change['facts']}
 */
const entryFacts = ({ id, player, amount, currency, bonus_amount: part = '0' }) => [
  ['Transaction', id],
  ['Player', player],
  ['Amount', formatMoney(amount, currency)],
  ['Bonus part', !isZero(part) && formatMoney(part, currency)],
];

/** @param {Entry} entry */
const owner = ({ provider, player }) => ({ provider, player });

/** @param {Entry} entry */
export const nounOf = ({ type }) => ({ adjust: 'adjustment', settle: 'win' })[type] ?? type;

/** @param {Entry} win A held win or adjustment. */
export const releaseWin = (win) => withReason({
  title: `Release ${nounOf(win)}`,
  effect: isZero(win.bonus_amount) ? 'The player can then stake or withdraw this amount.'
    : 'The bonus part then falls under the terms of its bonus. The rest is cash.' +
      (win.bonus_state === 'converted' ? ' That bonus has converted, so it pays cash without more wagering.' : ''),
  success: `${label(nounOf(win))} released.`,
}, path`/wins/${win.id}/release`, () => owner(win),
entryFacts({ ...win, amount: win.held_amount ?? win.amount }));

/**
 * A round that is too large to read is voided one transaction at a time.
 * @param {unknown} error
 */
function unlessTooLarge(error) {
  if (!(error instanceof ApiError && error.status === 413)) throw error;
  return undefined;
}

/**
 * In a round, it applies only while the round is as the confirmation shows it.
 * @param {Entry} entry A bet, a win or a held adjustment.
 */
export const voidTransaction = (entry) => perform({
  title: `Void ${nounOf(entry)}`,
  effect: `${entry.type === 'bet' ? 'Returns the stake' : 'Takes back the amount'} permanently.`,
  success: `${label(nounOf(entry))} voided.`,
  danger: true,
  movesMoney: true,
  fields: reasonField(),
  async prepare({ reason }) {
    const round = entry.round ? await readRound(entry).catch(unlessTooLarge) : undefined;
    const body = { ...owner(entry), reason, ...(round && (await unlessChanged(round))) };
    return {
      call: { method: 'POST', path: path`/transactions/${entry.id}/void`, body },
      facts: [
        ...entryFacts(entry),
        ['Taken back', entry.type === 'settle' && round?.provisional &&
          formatMoney(round.provisional, round.currency)], // what no win has replaced
        ['Won in its round', round && formatMoney(round.won, round.currency)],
        ['Reason', reason],
      ],
    };
  },
});
