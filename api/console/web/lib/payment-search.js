// Follows the list of payments to its end. That can take long for a long period, so the search
// reports its progress, and can be stopped and continued.
/** @import {Schemas} from '../../../clients/typescript/src/types.js' */
/** @import {Query} from './types.js' */
import { request } from './api.js';
import { pageSignal } from './router.js';

/** @typedef {Schemas['ListedPayment']} Payment */
/** @typedef {Schemas['PaymentList']} Page */

/** The search ends once it has this many rows, because the browser keeps them all. */
export const ROWS_MAX = 100_000;
const PAGE_ROWS = 1000;

export class PaymentSearch {
  /** @type {Payment[]} Newest first. */
  rows = [];
  /** @type {'searching' | 'stopped' | 'failed' | 'full' | 'complete'} */
  state = 'stopped';
  /** @type {string | undefined} The time that the search has reached, until it is complete. */
  searchedTo;
  /** @type {unknown} Why the search has failed. */
  error;
  /** @type {string | null} */
  #next = null;
  #run = new AbortController();
  #query;
  #onChange;
  #isWanted;

  /**
   * @param {Query} query
   * @param {Page} first
   * @param {(payment: Payment) => boolean} isWanted A filter that the query cannot express.
   * @param {() => void} onChange
   */
  constructor(query, first, isWanted, onChange) {
    this.#isWanted = isWanted;
    this.#query = query;
    this.#onChange = onChange;
    this.#take(first);
  }

  /** @param {Page} page */
  #take({ payments, next, searched_to: searchedTo }) {
    this.rows.push(...payments.filter(this.#isWanted));
    this.#next = next;
    this.searchedTo = searchedTo;
  }

  /** @param {PaymentSearch['state']} state */
  #enter(state) {
    this.state = state;
    this.#onChange();
  }

  /** Starts the search, or continues it after a stop or a failure. */
  async resume() {
    this.#run.abort();
    this.#run = new AbortController();
    const signal = AbortSignal.any([this.#run.signal, pageSignal()]);
    try {
      while (this.#next !== null && this.rows.length < ROWS_MAX) {
        this.#enter('searching');
        const page = await request({ path: '/payments', query: { ...this.#query, after: this.#next, limit: PAGE_ROWS }, signal });
        signal.throwIfAborted();
        this.#take(page);
      }
      this.#enter(this.#next === null ? 'complete' : 'full');
    } catch (error) {
      if (signal.aborted) return;
      this.error = error;
      this.#enter('failed');
    }
  }

  stop() {
    this.#run.abort();
    this.#enter('stopped');
  }
}
