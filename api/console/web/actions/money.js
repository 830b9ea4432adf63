// Corrections, and the actions on bets and wins.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Entry, Params, Round} from '../lib/types.js' */
import { formatMoney, isZero, negate, parseAmount, sum, toUnits } from '../lib/amount.js';
import { ApiError, get, path, request } from '../lib/api.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { readCluster } from '../lib/health.js';
import { newId } from '../lib/outbox.js';
import { label } from '../lib/text.js';
import { perform } from '../ui/dialog.js';
import {
  NAME_PATTERN, amountField, checkbox, currencyField, field, input, reasonField, select,
} from '../ui/form.js';
import { notice } from '../ui/widgets.js';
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
export const nounOf = ({ type }) => (type === 'adjust' ? 'adjustment' : type === 'settle' ? 'win' : type);

/** @param {Entry} win */
const releaseEffect = (win) => (isZero(win.bonus_amount) ? 'The player can then stake or withdraw this amount.'
  : 'The bonus part then falls under the terms of its bonus. The rest is cash.' +
    (win.bonus_state === 'converted' ? ' That bonus has converted, so it pays cash without more wagering.' : ''));

/**
 * The round whose settle the win may repeat: that of its bet, or else its own.
 * @param {Entry} win
 * @returns {Promise<Round | undefined>}
 */
async function settledRound(win) {
  /** @param {unknown} error */
  const unlessUnknown = (error) => (error instanceof ApiError && error.status === 404 ? undefined : unlessTooLarge(error));
  if (win.type === 'settle' || !isZero(win.replaces)) return undefined; // the ledger has matched it
  /** @type {Entry | undefined} */
  const bet = win.bet ? await get(path`/transactions/${win.bet}`, owner(win)).catch(unlessUnknown) : undefined;
  for (const name of new Set([bet?.round, win.round])) {
    const round = name ? await readRound({ ...owner(win), round: name }).catch(unlessUnknown) : undefined;
    if (round?.provisional !== undefined && round.currency === win.currency) return round;
  }
  return undefined;
}

/**
 * @param {string} held
 * @param {string} advance What no win has replaced.
 */
function missingWinWarnings(held, advance) {
  if (isZero(advance)) return ['An earlier win has replaced the advance. The player has both wins until the provider rolls one back.'];
  return toUnits(held) < toUnits(advance)
    ? ['This win is smaller than the advance. If the rest is still owed, pay it as a missing win again.'] : [];
}

/**
 * @param {Entry} win
 * @param {Round} round It has a settle.
 */
function resolveWin(win, round) {
  const { currency, provisional: advance = '0' } = round;
  const held = win.held_amount ?? win.amount;
  return perform({
    title: `Release ${nounOf(win)}`,
    effect: `Staff have paid a missing win of ${formatMoney(round.settle_amount ?? advance, currency)} in ` +
      'this round. Look in the provider’s game log whether this is the same money.',
    success: `${label(nounOf(win))} released.`,
    movesMoney: true,
    fields: [
      field('This is', select('which', [['', 'Choose…'],
        ['missing', 'The missing win: take the advance back'],
        ['another', 'Another win: the player keeps both']], undefined, { required: true })),
      reasonField(),
    ],
    prepare({ which, reason }) {
      const missing = which === 'missing';
      // The ledger checks if_seq against the win's own round.
      const unchanged = round.round === win.round && { if_seq: round.last_seq };
      const body = { ...owner(win), reason, ...(missing && { missing_win: true, ...unchanged }) };
      return {
        call: { method: 'POST', path: path`/wins/${win.id}/release`, body },
        facts: [
          ...entryFacts({ ...win, amount: held }),
          ['This is', missing ? 'The missing win' : 'Another win'],
          ['Advance taken back', missing && formatMoney(advance, currency)],
          ['Change for the player', formatMoney(missing ? sum([held, negate(advance)]) : held, currency)],
          ['Reason', reason],
        ],
        warnings: missing ? missingWinWarnings(held, advance) : [],
      };
    },
  });
}

/** @param {Entry} win A held win or adjustment. */
export async function releaseWin(win) {
  const round = (await readCluster()).feature_level >= 6 ? await settledRound(win) : undefined;
  return round ? resolveWin(win, round) : withReason({
    title: `Release ${nounOf(win)}`,
    effect: releaseEffect(win),
    success: `${label(nounOf(win))} released.`,
  }, path`/wins/${win.id}/release`, () => owner(win),
  entryFacts({ ...win, amount: win.held_amount ?? win.amount }));
}

/**
 * A round that is too large to read is voided one transaction at a time.
 * @param {unknown} error
 */
function unlessTooLarge(error) {
  if (!(error instanceof ApiError && error.status === 413)) throw error;
  return undefined;
}

/** @param {Entry} entry */
const roundOf = async (entry) => (entry.round ? readRound(entry, 1000).catch(unlessTooLarge) : undefined);

/**
 * The settle that a win has replaced. Voiding only the win leaves that part with the player.
 * @param {Entry} win
 * @param {Round} [round]
 * @returns {{settle?: Entry, warning: string} | undefined}
 */
function replacedBy(win, round) {
  if (win.type !== 'win') return undefined;
  const applied = round?.transactions.filter(({ outcome }) => outcome === 'applied') ?? [];
  const standing = applied.filter(({ id }) => !applied.some((each) => each.type === 'rollback' && each.original === id));
  const settle = standing.findLast(({ type }) => type === 'settle');
  const others = standing.filter(({ type, id }) => type === 'win' && id !== win.id);
  const isWhole = round?.next === null && applied.some(({ type }) => type === 'settle');
  const replaced = !isWhole ? win.replaces ?? '0' : !settle || settle.seq > win.seq ? '0' : sum([
    round.settle_amount ?? '0', ...[round.provisional, ...others.map((each) => each.replaces)].map((part) => negate(part ?? '0'))]);
  if (toUnits(replaced) <= 0n) return undefined;
  const rest = sum([win.amount, negate(replaced)]);
  const [stays, taken] = toUnits(rest) > 0n ? [replaced, `only ${formatMoney(rest, win.currency)}`] : [win.amount, 'nothing'];
  return {
    settle: isWhole ? settle : undefined,
    warning: `This win replaced ${formatMoney(stays, win.currency)} that staff had paid as a missing win. ` +
      `Voiding only this win ${isWhole && others.length === 0 ? 'takes' : 'may take'} back ${taken}, ` +
      'because the player keeps that payment until it is voided too.',
  };
}

/**
 * In a round, it applies only while the round is as the confirmation shows it. A settle is voided
 * before its win, so that the step which takes the money, and may need approval, is the last.
 * @param {Entry} entry
 * @param {Params} values
 * @returns {Promise<Change>}
 */
async function voiding(entry, { reason, both }) {
  const round = await roundOf(entry);
  const replaced = replacedBy(entry, round);
  const settle = both ? replaced?.settle : undefined;
  const guard = round && await unlessChanged(round);
  const [call, ...further] = [...(settle ? [settle] : []), entry].map(({ id }, i) => ({
    method: 'POST', path: path`/transactions/${id}/void`, body: { ...owner(entry), reason, ...(i === 0 && guard) },
  }));
  return {
    call,
    further,
    facts: [
      ...entryFacts(entry),
      ['Also voided', settle && `The missing win of ${formatMoney(round?.settle_amount ?? '0', entry.currency)} that staff paid`],
      ['Taken back', round?.provisional && (settle || entry.type === 'settle') && // with what no win has replaced
        formatMoney(sum([round.provisional, settle ? entry.amount : '0']), round.currency)],
      ['Won in its round', round && formatMoney(round.won, round.currency)],
      ['Reason', reason],
    ],
    warnings: replaced && !settle ? [replaced.warning] : [],
  };
}

/** @param {Entry} entry A bet, a win or a held adjustment. */
export async function voidTransaction(entry) {
  const replaced = entry.type === 'win' ? replacedBy(entry, await roundOf(entry)) : undefined;
  const effect = entry.type === 'bet' ? 'Returns the stake' : 'Takes back the amount';
  return perform({
    title: `Void ${nounOf(entry)}`,
    effect: replaced ? 'Reverses the win permanently.' : `${effect} permanently.`,
    success: `${label(nounOf(entry))} voided.`,
    danger: true,
    movesMoney: true,
    fields: [
      replaced && notice('warn', replaced.warning),
      replaced?.settle && checkbox('Void both: this win, and the missing win that staff paid', 'both'),
      reasonField(),
    ],
    prepare: (values) => voiding(entry, values),
  });
}
