// Books 30 days of a casino's history through the API, under a stepped clock. The last day is today.
//
// Players, sessions, payments and notes grow with the number of entries. Of the players, 70% play
// throughout, 10% leave after the first day, and 20% are imported today. Two more are the subjects of
// cases: `regular` plays one round a day on a ledger of any size, and `heavy` plays 2% of all rounds.
import assert from 'node:assert/strict';

import { DAY_S } from '../../e2e/support/clock.js';
import { seededRandom } from '../../e2e/support/util.js';

/** @typedef {{ entries: number, seed: number, mix: string }} Shape */

export const DAYS = 30;
/** `payments` is the share of payments among a day's rounds and payments. */
export const MIXES = {
  play: { entriesPerPlayer: 50, payments: 0.06, providers: 5 },
  payments: { entriesPerPlayer: 10, payments: 0.4, providers: 20 },
};
const [IMPORT_ROWS, BATCH_ITEMS, CONNECTIONS] = [2000, 1000, 16];
const COUNTRIES = ['DE', 'FI', 'MT'];

/** @type {<T>(list: T[], size: number) => T[][]} */
const chunks = (list, size) => Array.from({ length: Math.ceil(list.length / size) }, (_, i) => list.slice(i * size, (i + 1) * size));

export class History {
  /** The rows of true statements of the provider studio0 and the gateway bank. */
  statements = { studio0: [], bank: [] };
  #ids = 0;

  /** @param {object} home The home shard. @param {Shape} shape */
  constructor(home, { entries, seed, mix }) {
    this.home = home;
    this.mix = MIXES[mix];
    this.random = seededRandom(seed);
    this.players = Math.max(20, Math.round(entries / this.mix.entriesPerPlayer));
    this.entriesPerDay = (entries - this.players) / DAYS;
    this.providers = Array.from({ length: this.mix.providers }, (_, i) => `studio${i}`);
  }

  #post(who, path, body) {
    return this.home.ok(who, 'POST', `/v1/${path}`, body);
  }

  #chance(share) {
    return this.random.int(10_000) < share * 10_000;
  }

  async #importPlayers(fromShare, toShare) {
    const numbers = Array.from({ length: this.players }, (_, n) => n).slice(this.players * fromShare, this.players * toShare);
    for (const part of chunks(numbers, IMPORT_ROWS)) {
      const players = part.map((n) =>
        ({ id: `p${n}`, currency: 'EUR', balance: '10000', segment: n % 2 ? 'north' : 'south', labels: { country: COUNTRIES[n % 3] } }));
      const { results } = await this.#post('platform', 'imports/players', { players });
      assert.ok(results.every(({ created, code }) => created && !code), JSON.stringify(results[0]));
    }
  }

  /** A bet, and mostly its win. The other rounds stay open. @returns {object[]} */
  #round(player, provider, isOpen) {
    const id = ++this.#ids;
    const stake = 10 + this.random.int(490);
    const played = { player, currency: 'EUR', round: `r${id}`, game: `game${this.random.int(20)}` };
    const bet = { type: 'bet', id: `b${id}`, amount: (stake / 100).toFixed(2), ...played };
    const win = { type: 'win', id: `w${id}`, bet: bet.id, amount: (this.#chance(0.2) ? stake / 25 : 0).toFixed(2), ...played };
    const items = isOpen ? [bet] : [bet, win];
    for (const item of items) this.statements[provider]?.push(`${item.id},${item.type},${player},EUR,${item.amount}`);
    return items;
  }

  /** A deposit or a withdrawal, as the requests that make it. @returns {[who: string, path: string, body: object][]} */
  #payment(player) {
    const body = { id: `pay${++this.#ids}`, player, currency: 'EUR', amount: `${20 + this.random.int(80)}.00`, gateway: 'bank' };
    const type = this.#chance(0.7) ? 'deposit' : 'withdrawal';
    const request = ['gateway', `${type}s`, body];
    if (type === 'withdrawal' && this.#chance(0.1)) return [request]; // it is pending, and expires after a week
    this.statements.bank.push(`${body.id},${type},${player},EUR,${body.amount}`);
    return type === 'deposit' ? [request] : [request, ['gateway', `withdrawals/${body.id}/confirm`, { player }]];
  }

  async #playDay(activeShare) {
    const plays = Object.fromEntries(this.providers.map((provider) => [provider, []]));
    const jobs = [];
    plays.studio0.push(...this.#round('regular', 'studio0', false));
    for (let entries = 2; entries < this.entriesPerDay;) {
      const player = this.#chance(0.02) ? 'heavy' : `p${this.random.int(Math.floor(this.players * activeShare))}`;
      const provider = this.random.pick(this.providers);
      const isPayment = this.#chance(this.mix.payments);
      const steps = isPayment ? this.#payment(player) : this.#round(player, provider, this.#chance(0.01));
      entries += steps.length;
      if (isPayment) jobs.push(steps);
      else plays[provider].push(...steps);
      if (this.#chance(0.04)) jobs.push([['platform', 'sessions', { player, provider, game: 'game0' }]]);
      if (this.#chance(0.001)) jobs.push([['platform', `players/${player}/notes`, { id: `n${++this.#ids}`, text: 'Called' }]]);
    }
    for (const [provider, items] of Object.entries(plays)) {
      for (const transactions of chunks(items, BATCH_ITEMS)) {
        const { results } = await this.#post(provider, 'batches', { transactions });
        assert.deepEqual(results.filter(({ code }) => code !== 'applied'), []);
      }
    }
    const queue = jobs.values();
    await Promise.all(Array.from({ length: CONNECTIONS }, async () => {
      for (const steps of queue) for (const step of steps) await this.#post(...step);
    }));
  }

  /**
   * `regular` and `heavy` must exist and have funds.
   * @param {(seconds: number) => Promise<unknown>} advance Steps the clocks of all shards.
   */
  async book(advance) {
    for (const id of this.providers) {
      await this.#post('operator', 'providers', { id, require_session: false });
      this.home.keys[id] = (await this.#post('operator', 'keys', { principal: id, role: 'provider' })).credential;
    }
    await this.#importPlayers(0, 0.8);
    await this.#playDay(0.8);
    for (let day = 1; day < DAYS; day++) {
      await advance(DAY_S);
      await this.#playDay(0.7);
    }
    await this.#importPlayers(0.8, 1);
  }
}
