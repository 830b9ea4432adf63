// Draws the requests of the seeded test of shared calls: who sends what, and with which time limit.
//
// No two requests have the same amount, so an amount finds a request in a response or a ledger.
// Providers use the same ids as each other, so a request under a wrong principal would collide.
import assert from 'node:assert/strict';

import { GAMES } from '../../support/providers/games.js';

/**
 * `code` is "applied" or a native error code. It is "refused" for any other final response of a
 * dialect, and "retry" for a response that makes a dialect's provider try again.
 * @typedef {{ code: string, status?: number, text: string, seq?: number, amount?: string, id?: string }} Outcome
 */
/**
 * `provider` is the principal that the ledger must name. `expected` is the request's own outcome.
 * @typedef {{ kind: string, provider: string, id: string, cents?: number, limitMs: number, expected: string,
 *   send: () => Promise<Outcome> }} Request
 */

export const PATIENT_MS = 30_000;
const STUDIOS = ['amber', 'basalt', 'cobalt'];
const DIALECTS = ['hub88', 'evolution', 'beexar'];
const PATIENT_DIALECT = 'beexar';
const DIALECT_LIMIT_MS = 1700;
/** The last three are so close that neighbours may share a call, but the outer two may not. */
export const SHORT_LIMITS_MS = [50, 1610, 1700, 1790];

/** @type {(cents: number) => string} */
const decimal = (cents) => (cents / 100).toFixed(2);

export class Senders {
  #keys = {};
  #dialects = {};
  #sent = {};
  #cents = 100;

  /** @param {object} site @param {{ int: Function, pick: Function }} random */
  constructor(site, random) {
    this.site = site;
    this.random = random;
  }

  /** Creates the players on the shard s2, and the providers. */
  async setUp() {
    const { home } = this.site;
    await this.site.addPlayer('rich', 's2', '100000000');
    await this.site.addPlayer('poor', 's2', '0.5');
    for (const name of [...STUDIOS, 'ousted']) {
      await home.ctlOk('provider', 'add', name, '--require-session', 'no');
      this.#keys[name] = await home.addKey(name, 'provider');
    }
    await home.ctlOk('key', 'disable', this.#keys.ousted.split('.')[0]);
    for (const name of DIALECTS) {
      const limitMs = name === PATIENT_DIALECT ? PATIENT_MS : DIALECT_LIMIT_MS;
      const client = await new GAMES[name].Client(home, name).create({ deadline_ms: limitMs });
      this.#dialects[name] = { client, limitMs, wallet: await client.launch({ player: 'rich', currency: 'EUR' }) };
    }
    for (const player of ['rich', 'poor']) await home.ok('platform', 'GET', `/v1/players/${player}/balances`); // caches the placement
  }

  /** @param {string} provider */
  #next(provider) {
    this.#sent[provider] = (this.#sent[provider] ?? 0) + 1;
    return { provider, id: `t${this.#sent[provider]}`, cents: this.#cents++ };
  }

  /** @type {(key: string, path: string, body: object, limitMs: number) => Promise<Outcome>} */
  async #post(key, path, body, limitMs) {
    const response = await this.site.home.nodes[0].request(key, 'POST', path, body, { 'florin-timeout-ms': limitMs });
    const { status, text, body: { code = 'applied', amount, steps } } = response;
    const { id, seq } = steps?.[0] ?? response.body;
    return { code, status, text, id, seq, amount };
  }

  /**
   * @param {string} kind
   * @param {string} expected
   * @param {{ path?: string, provider?: string, key?: string, change?: (body: object) => object }} [options]
   * @returns {Request}
   */
  #native(kind, expected, { path = '/v1/bets', provider = this.random.pick(STUDIOS), key, change = (body) => body } = {}) {
    const request = this.#next(provider);
    const limitMs = this.random.int(2) ? PATIENT_MS : this.random.pick(SHORT_LIMITS_MS);
    const body = change({ id: request.id, player: 'rich', currency: 'EUR', amount: decimal(request.cents) });
    return { ...request, kind, expected, limitMs, send: () => this.#post(key ?? this.#keys[provider], path, body, limitMs) };
  }

  /** @param {string} kind @param {string} expected @param {object} [more] Further fields of the play. */
  #play(kind, expected, more) {
    const change = ({ id, amount, ...wallet }) => ({ ...wallet, steps: [{ type: 'bet', id, amount }], ...more });
    return this.#native(kind, expected, { path: '/v1/plays', change });
  }

  /** @returns {Request} */
  #dialectBet() {
    const name = this.random.pick(DIALECTS);
    const { client, wallet, limitMs } = this.#dialects[name];
    const request = this.#next(name);
    const send = async () => {
      const response = await client.firstResponse((once) => GAMES[name].bet(once, wallet, request.id, request.cents));
      if (client.isRetryable(response)) return { code: 'retry', text: response.text };
      return { code: GAMES[name].accepted(response.body) ? 'applied' : 'refused', text: response.text };
    };
    return { ...request, kind: 'dialect', expected: 'applied', limitMs, send };
  }

  /** Opens a round, and resolves to the request by which staff close it. @returns {Promise<Request>} */
  async staffClose() {
    const { provider, id, cents } = this.#next(this.random.pick(STUDIOS));
    const round = `${provider}-${id}`;
    const opened = await this.site.home.request(this.#keys[provider], 'POST', '/v1/bets', { id, round, player: 'rich', currency: 'EUR', amount: decimal(cents) });
    assert.equal(opened.status, 200, opened.text);
    const body = { id: `close-${round}`, player: 'rich', provider, reason: 'stuck' };
    const send = () => this.#post('platform', `/v1/rounds/${round}/close`, body, PATIENT_MS);
    return { kind: 'staff', provider: 'office', id: body.id, expected: 'applied', limitMs: PATIENT_MS, send };
  }

  /** @returns {Request} */
  draw() {
    const withFields = (fields) => ({ change: (body) => ({ ...body, ...fields }) });
    const bet = () => this.#native('bet', 'applied');
    return this.random.pick([
      bet,
      bet,
      bet,
      () => this.#dialectBet(),
      () => this.#dialectBet(),
      () => this.#native('win', 'applied', { path: '/v1/wins' }),
      () => this.#play('play', 'applied'),
      bet,
      () => this.#native('no funds', 'insufficient_funds', withFields({ player: 'poor' })),
      () => this.#native('disabled key', 'bad_credentials', { provider: 'ousted' }),
      () => this.#native('wrong role', 'forbidden', { key: 'auditor' }),
      () => this.#native('malformed', 'bad_amount', withFields({ amount: 'ten' })),
      () => this.#native('unknown currency', 'unknown_currency', withFields({ currency: 'XXX' })),
    ])();
  }
}
