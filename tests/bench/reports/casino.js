// A casino that plays month after month on one node under a stepped clock, and keeps its own totals.
//
// It has 30 providers with 100 games each, three brands and three currencies. Six providers send
// nothing for a lost round. Some withdrawals expire, and some wins are held.
import assert from 'node:assert/strict';

import { allRows } from '../../e2e/reports/support.js';
import { DAY_S, fakeClock } from '../../e2e/support/clock.js';
import { createCluster } from '../../e2e/support/cluster.js';
import { minor, seededRandom } from '../../e2e/support/util.js';

export const TZ = 'Europe/Malta';
export const PROVIDERS = Array.from({ length: 30 }, (_, i) => `studio${i}`);
export const SILENT = PROVIDERS.slice(0, 6);
export const BRANDS = ['north', 'south', 'west'];
const CURRENCIES = ['EUR', 'USD', 'GBP'];
const START_MS = Date.parse('2023-01-01T00:01+01:00');
const [MAX_WIN, PENDING, IMPORT_ROWS] = [1000, 55, 2000];

const localDay = new Intl.DateTimeFormat('sv-SE', { timeZone: TZ });
const text = (cents) => (cents / 100).toFixed(2);
const walletOf = (n) => ({ player: `p${n}`, currency: CURRENCIES[n % 3] });

export class Casino {
  #random = seededRandom(1);
  #ids = 0;
  #nowMs = START_MS;
  #due = 0; // visits, with a fraction
  #later = []; // requests for the next step
  /** Cents, by month, then by "REPORT COLUMN CURRENCY". */
  #totals = new Map();

  /** @param {{players: number, visits: number, stepMinutes: number}} size `visits` are of a day. */
  constructor(size) {
    this.size = size;
  }

  get today() {
    return localDay.format(this.#nowMs);
  }

  async open(config = {}) {
    const cluster = this.cluster = await createCluster({ nodes: 1, config });
    [this.node] = cluster.nodes;
    this.clock = fakeClock(cluster, Math.round((START_MS - Date.now()) / 1000));
    await cluster.start();
    const addKey = async (principal, role) => (await this.#post('operator', 'keys', { principal, role })).credential;
    for (const code of CURRENCIES) await this.#post('operator', 'currencies', { code, scale: 2 });
    await this.#post('operator', 'gateways', { id: 'bank' });
    cluster.keys.platform = await addKey('office', 'platform');
    cluster.keys.auditor = await addKey('audit', 'auditor');
    const maxWin = CURRENCIES.map((currency) => ({ currency, amount: `${MAX_WIN}` }));
    await Promise.all(PROVIDERS.map(async (id) => {
      await this.#post('operator', 'providers', { id, max_win: maxWin });
      cluster.keys[id] = await addKey(id, 'provider');
    }));
    for (let first = 0; first < this.size.players; first += IMPORT_ROWS) {
      const players = Array.from({ length: Math.min(IMPORT_ROWS, this.size.players - first) }, (_, i) => {
        const { player: id, currency } = walletOf(first + i);
        this.#count('liability closing', currency, 1_000_000);
        return { id, currency, balance: '10000', segment: BRANDS[Math.floor((first + i) / 3) % 3] };
      });
      await this.#post('platform', 'imports/players', { players });
    }
    // Even a small casino then has every provider in every brand and currency from its first month.
    await Promise.all(PROVIDERS.map((provider) => this.#post(provider, 'batches',
      { transactions: Array.from({ length: 9 }, (_, n) => this.#rounds(walletOf(n), provider)).flat() })));
  }

  #post(who, path, body) {
    return this.cluster.ok(who, 'POST', `/v1/${path}`, body);
  }

  #count(figure, currency, cents) {
    const month = this.today.slice(0, 7);
    const totals = this.#totals.get(month) ?? this.#totals.set(month, new Map()).get(month);
    totals.set(`${figure} ${currency}`, (totals.get(`${figure} ${currency}`) ?? 0) + cents);
  }

  #move(figure, { currency }, cents, sign) {
    this.#count(figure, currency, cents);
    this.#count('liability closing', currency, sign * cents);
  }

  #rounds(wallet, provider) {
    const game = `game${this.#random.int(100)}`;
    return Array.from({ length: 1 + this.#random.int(3) }, () => {
      const played = { ...wallet, game, round: `r${++this.#ids}` };
      const stake = 10 + this.#random.int(490);
      const isHeld = this.#random.int(100) === 0;
      const prize = isHeld ? 200 * MAX_WIN : this.#random.int(5) === 0 ? 4 * stake : 0;
      const bet = { type: 'bet', id: `b${this.#ids}`, amount: text(stake), ...played };
      const win = { type: 'win', id: `w${this.#ids}`, amount: text(prize), ...played };
      this.#move('ggr bets', wallet, stake, -1);
      this.#move('ggr wins', wallet, prize, 1);
      if (isHeld) {
        this.#later.push(() => this.#post('platform', `wins/${win.id}/release`, { provider, player: wallet.player }));
      }
      if (prize > 0 || !SILENT.includes(provider)) return [bet, win];
      this.#count('liability open_stakes', wallet.currency, stake);
      return [bet];
    }).flat();
  }

  async #withdraw(wallet, fate, seconds = 30 * DAY_S) {
    const id = `out${++this.#ids}`;
    await this.#post('platform', 'withdrawals', { id, ...wallet, amount: '20', gateway: 'bank', expires_s: seconds });
    if (fate === undefined) return;
    this.#later.push(() => {
      if (fate === 'confirm') this.#move('payments withdrawals', wallet, 2000, -1);
      return this.#post('platform', `withdrawals/${id}/${fate}`, {});
    });
  }

  /** Returns the visit's requests other than play. */
  #errands(wallet, provider) {
    const errands = [];
    if (this.#random.int(10) === 0) {
      errands.push(this.#post('platform', 'sessions', { player: wallet.player, provider, game: 'lobby' }));
    }
    if (this.#random.int(5) === 0) {
      this.#move('payments deposits', wallet, 5000, 1);
      errands.push(this.#post('platform', 'deposits', { id: `in${++this.#ids}`, ...wallet, amount: '50', gateway: 'bank' }));
    }
    if (this.#random.int(10) === 0) {
      const fate = this.#random.pick(['confirm', 'confirm', 'confirm', 'cancel', undefined]);
      errands.push(this.#withdraw(wallet, fate, fate ? undefined : 600));
    }
    return errands;
  }

  async #step() {
    this.#nowMs += this.size.stepMinutes * 60_000;
    await this.clock.advance(Math.round((this.#nowMs - Date.parse(this.clock.now())) / 1000));
    const requests = this.#later.splice(0).map((send) => send());
    const batches = new Map();
    for (this.#due += (this.size.visits * this.size.stepMinutes) / 1440; this.#due >= 1; this.#due--) {
      const [wallet, provider] = [walletOf(this.#random.int(this.size.players)), this.#random.pick(PROVIDERS)];
      batches.set(provider, [...batches.get(provider) ?? [], ...this.#rounds(wallet, provider)]);
      requests.push(...this.#errands(wallet, provider));
    }
    for (const [provider, transactions] of batches) requests.push(this.#post(provider, 'batches', { transactions }));
    await Promise.all(requests);
  }

  /** Plays until the next step would begin another month, and returns the month. */
  async playMonth() {
    const monthAfter = (steps) => localDay.format(this.#nowMs + steps * this.size.stepMinutes * 60_000).slice(0, 7);
    const month = monthAfter(1);
    while (monthAfter(1) === month) await this.#step();
    return month;
  }

  /** Leaves withdrawals pending until the next step. */
  async queueWithdrawals() {
    await Promise.all(Array.from({ length: PENDING }, (_, n) => this.#withdraw(walletOf(n), 'cancel')));
  }

  /** Sets the rates of each day of a month, for reports in EUR. */
  setRates(month) {
    const days = Array.from({ length: 7 }, (_, i) => `${month}-${`${1 + 4 * i}`.padStart(2, '0')}`);
    const rates = days.flatMap((date) =>
      [['USD', '1.1'], ['GBP', '0.85']].map(([currency, rate]) => ({ date, currency, rate })));
    return this.#post('operator', 'rates', { base: 'EUR', rates });
  }

  /** Compares the reports of every month so far with the casino's own totals. */
  async checkMonths({ silent = false } = {}) {
    const reported = new Map();
    for (const name of ['ggr', 'payments', 'liability']) {
      for (const row of await allRows(this.node, name, { to: this.today, tz: TZ, group_by: 'month' })) {
        for (const [column, value] of Object.entries(row)) {
          reported.set(`${row.month} ${name} ${column} ${row.currency}`, value);
        }
      }
    }
    const carried = new Map();
    for (const [month, totals] of this.#totals) {
      for (const [figure, cents] of totals) {
        const isBalance = figure.startsWith('liability');
        carried.set(figure, cents + (isBalance ? carried.get(figure) ?? 0 : 0));
        const expected = silent && figure.includes('open_stakes') ? 0 : carried.get(figure);
        assert.equal(minor(reported.get(`${month} ${figure}`) ?? '0'), BigInt(expected), `${month} ${figure}`);
      }
    }
    return this.#totals.size;
  }
}
