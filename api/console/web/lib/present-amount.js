// Today's amount of a request that names none, but takes or gives whatever is left of its subject.
//
// The ledger cannot know which amount staff have read. So a confirmation reads the amount when it is
// built, and again before each attempt. A change can still come between that read and the request, or
// before an attempt whose response is lost. So the amount that was booked is read afterwards.
/** @import {Change} from './outbox.js' */
/** @import {Bonus, Entry, Operation, Unallocated} from './types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from './amount.js';
import { ApiError, path, request } from './api.js';
import { statedResult } from './result.js';
import { messageOf } from './text.js';

const TIMEOUT_MS = 10_000;

/**
 * These reads outlive the page, which may reload behind a dialog.
 * @param {string} target
 * @param {import('./types.js').Query} [query]
 */
const read = (target, query) => request({ path: target, query, signal: AbortSignal.timeout(TIMEOUT_MS) });

/**
 * @param {string | undefined} id
 * @param {string | undefined} gateway
 * @returns {Promise<Unallocated>}
 */
const readPayment = (id, gateway) => read(path`/unallocated/${id ?? ''}`, { gateway });

/** @param {Operation} operation */
async function leftOfPayment({ id, gateway }) {
  const { status, remaining } = await readPayment(id, gateway);
  return status === 'open' ? remaining : '0';
}

/** @param {Operation} operation */
async function leftOfBonus({ player = '', original = '' }) {
  /** @type {Bonus} */
  const { funds } = await read(path`/players/${player}/bonuses/${original}`);
  return funds;
}

/** @param {Operation} operation */
async function leftToReverse({ original = '', gateway, player }) {
  /** @type {Entry} */
  const entry = await read(path`/transactions/${original}`, { gateway, player });
  if (entry.type === 'unallocated') {
    const { unconfirmed_refund: left } = await readPayment(entry.original, gateway);
    return toUnits(left) < toUnits(entry.amount) ? left : entry.amount;
  }
  const parts = entry.lifecycle !== 'partly_reversed' ? []
    : (entry.related ?? []).filter(({ type, outcome }) => type === 'reversal' && outcome === 'applied');
  return sum([entry.requested ?? entry.amount, ...parts.map((part) => negate(part.requested ?? part.amount))]);
}

/** @type {Record<string, ((operation: Operation) => Promise<string>) | undefined>} */
const READERS = { unallocated_assign: leftOfPayment, unallocated_refund: leftOfPayment, bonus_end: leftOfBonus, reversal: leftToReverse };

/**
 * @param {Operation} operation
 * @returns {Promise<string | undefined>} Nothing if the request itself determines its amount.
 */
export const presentAmount = async (operation) => READERS[operation.type]?.(operation);

/** Nothing was sent, because the confirmation's amount is out of date. */
export class AmountChanged extends Error {
  /**
   * @param {Change} change
   * @param {Operation} stated What the confirmation has shown.
   * @param {string} amount Today's.
   */
  constructor(change, stated, amount) {
    const [was, is] = [stated.amount ?? '0', amount].map((each) => formatMoney(each, stated.currency ?? ''));
    super(`Nothing was sent, because the amount has changed from ${was} to ${is}.`);
    /** @type {Change} The same request, with today's amount in its confirmation. */
    this.change = {
      ...change,
      stated: { ...stated, amount },
      preview: undefined,
      result: statedResult(stated, { amount: is, ofPayment: !stated.player }, 'present'),
      facts: change.facts.map(([name, value]) => [name, name === 'Amount' ? is : value]),
    };
  }
}

/**
 * With nothing left, an earlier attempt may have taken it all, so the ledger must answer. A bonus
 * falls with each of the player's bets, and that must not keep staff from forfeiting it.
 * @param {Change} change
 * @returns {Promise<AmountChanged | undefined>}
 */
async function findChangedAmount(change) {
  const { stated } = change;
  const amount = stated && await presentAmount(stated);
  if (!stated || !amount || isZero(amount)) return undefined;
  const rise = toUnits(amount) - toUnits(stated.amount ?? '0');
  return rise > 0n || (rise < 0n && stated.type !== 'bonus_end') ? new AmountChanged(change, stated, amount) : undefined;
}

/** Nothing was sent, because a read failed. That says nothing about an earlier attempt. */
export class Unchecked extends Error {
  /** @param {unknown} cause */
  constructor(cause) {
    super(`Nothing was sent, because today’s amount could not be read. ${messageOf(cause)}`);
    this.transient = cause instanceof ApiError && cause.transient;
  }
}

/**
 * Throws `AmountChanged` if the confirmation's amount is out of date, and `Unchecked` if that cannot be told.
 * @param {Change} change
 */
export async function checkAmount(change) {
  const changed = await findChangedAmount(change).catch((error) => Promise.reject(new Unchecked(error)));
  if (changed) throw changed;
}

/**
 * @param {Operation} operation
 * @param {any} result The response to it, or to its approval.
 * @returns {Promise<string | undefined>}
 */
async function bookedAmount({ type, id, gateway }, result) {
  if (type === 'bonus_end') return undefined; // the response's amount is not the funds that were taken
  if (!type.startsWith('unallocated')) return result.requested ?? result.amount;
  const { entries = [] } = await readPayment(id, gateway);
  return entries.findLast(({ debit, id: own, seq }) => debit === 'house:unallocated' &&
    own.endsWith(`:${type === 'unallocated_refund' ? 'refund' : 'release'}:${seq}`))?.amount;
}

/**
 * Says so if a request has been booked with another amount than its confirmation showed. Never fails.
 * @param {Change} change
 * @param {any} result
 * @returns {Promise<string | undefined>}
 */
export async function otherAmountWarning({ stated }, result) {
  if (!stated || result.status === 'pending') return undefined;
  const money = (/** @type {string} */ amount) => formatMoney(amount, stated.currency ?? '');
  try {
    const booked = await bookedAmount(stated, result);
    return booked && toUnits(booked) !== toUnits(stated.amount ?? '0')
      ? `The amount that is booked is ${money(booked)}, and not ${money(stated.amount ?? '0')}.` : undefined;
  } catch {
    return 'The request is booked, but its amount could not be read. Look it up before you send money.';
  }
}
