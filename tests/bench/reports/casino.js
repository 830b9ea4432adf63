// A casino that plays month after month on one node under a stepped clock, and keeps its own totals.
//
// It has 30 providers, three brands and three currencies. Six providers send
// nothing for a lost round. Some withdrawals expire, and some wins are held. Newcomers get a bonus,
// and close their accounts without playing.
//
// Requests would take an hour, so the casino's commands go straight into the stopped node's log.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';

import { allRows } from '../../e2e/reports/support.js';
import { DAY_S, fakeClock } from '../../e2e/support/clock.js';
import { BUILD, createCluster } from '../../e2e/support/cluster.js';
import { minor, seededRandom, waitFor } from '../../e2e/support/util.js';

export const TZ = 'Europe/Malta';
export const PROVIDERS = Array.from({ length: 30 }, (_, i) => `studio${i}`);
export const SILENT = PROVIDERS.slice(0, 6);
export const BRANDS = ['north', 'south', 'west'];
const CURRENCIES = ['EUR', 'USD', 'GBP'];
const START_MS = Date.parse('2023-01-01T00:01+01:00');
const [MAX_WIN, PENDING, IMPORT_ROWS] = [1000, 55, 2000];
const [VISIT_MS, VISITS_MS] = [100, 50_000]; // a step's visits fall into its first minute
const OFFICE = { principal: 'office' };
const CLOSED = { sets: 1, status: 3 }; // SET_STATUS and PLAYER_CLOSED
const HOUR_MS = 3_600_000;

const localDay = new Intl.DateTimeFormat('sv-SE', { timeZone: TZ });
const text = (cents) => (cents / 100).toFixed(2);
const walletOf = (n) => ({ player: `p${n}`, currency: CURRENCIES[n % 3] });

export class Casino {
  #random = seededRandom(1);
  #ids = 0;
  #nowMs = START_MS;
  #due = 0; // visits, with a fraction
  #lines = []; // of append_commands, for this step
  #atMs = START_MS; // of the next line
  #later = []; // what the next step begins with
  #month = '2023-01';
  /** Cents, by month, then by "REPORT COLUMN CURRENCY". */
  #totals = new Map();

  /** @param {{players: number, visits: number, games: number, stepMinutes: number, visitsPerNewcomer?: number}} size
   * `visits` are of a day, and `games` of a provider. */
  constructor(size) {
    this.size = size;
  }

  get today() {
    return localDay.format(this.#nowMs);
  }

  async open() {
    const cluster = this.cluster = await createCluster({ nodes: 1 });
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
      await this.#post('operator', 'providers', { id, require_session: false, max_win: maxWin });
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
    this.#later.push(() => PROVIDERS.forEach((provider) => {
      for (let n = 0; n < 9; n++) this.#rounds(walletOf(n), provider);
    }));
  }

  /** Copies the casino to a new directory, for `load`, and leaves the node stopped. */
  async save(dir) {
    const { cluster, node } = this;
    await node.stop();
    cpSync(cluster.dir, dir, { recursive: true });
    const totals = [...this.#totals].map(([month, figures]) => [month, [...figures]]);
    const nowMs = Date.parse(this.clock.now());
    writeFileSync(`${dir}/casino.json`, JSON.stringify({ id: cluster.id, keys: cluster.keys, nowMs, totals }));
  }

  /** Copies a saved casino for reading, and sets its clock back to that time. The node is not started. */
  async load(dir) {
    const { id, keys, nowMs, totals } = JSON.parse(readFileSync(`${dir}/casino.json`, 'utf8'));
    this.cluster = Object.assign(await createCluster({ nodes: 1 }), { id, keys });
    [this.node] = this.cluster.nodes;
    cpSync(dir, this.cluster.dir, { recursive: true });
    this.#nowMs = nowMs;
    this.#totals = new Map(totals.map(([month, figures]) => [month, new Map(figures)]));
    this.clock = fakeClock(this.cluster, Math.ceil((nowMs - Date.now()) / 1000));
  }

  #post(who, path, body) {
    return this.cluster.ok(who, 'POST', `/v1/${path}`, body);
  }

  #count(figure, currency, cents) {
    const totals = this.#totals.get(this.#month) ?? this.#totals.set(this.#month, new Map()).get(this.#month);
    totals.set(`${figure} ${currency}`, (totals.get(`${figure} ${currency}`) ?? 0) + cents);
  }

  #move(figure, { currency }, cents, sign) {
    this.#count(figure, currency, cents);
    this.#count('liability closing', currency, sign * cents);
  }

  #send(type, fields) {
    let line = `${this.#atMs} ${type}`;
    for (const name in fields) line += ` ${name}=${fields[name]}`;
    this.#lines.push(`${line}\n`);
  }

  #rounds(wallet, provider) {
    const game = `game${this.#random.int(this.size.games)}`;
    for (let left = 1 + this.#random.int(3); left > 0; left--) {
      const played = { principal: provider, ...wallet, game, round: `r${++this.#ids}` };
      const stake = 10 + this.#random.int(490);
      const isHeld = this.#random.int(100) === 0;
      const prize = isHeld ? 200 * MAX_WIN : this.#random.int(5) === 0 ? 4 * stake : 0;
      const win = `w${this.#ids}`;
      this.#move('ggr bets', wallet, stake, -1);
      this.#move('ggr wins', wallet, prize, 1);
      this.#send('bet', { id: `b${this.#ids}`, amount: text(stake), ...played });
      if (prize > 0 || !SILENT.includes(provider)) this.#send('win', { id: win, amount: text(prize), ...played });
      else this.#count('liability open_stakes', wallet.currency, stake);
      if (isHeld) {
        this.#later.push(() => this.#send('win_release', { ...OFFICE, original: win, provider, player: wallet.player }));
      }
    }
  }

  #withdraw(wallet, fate, seconds = 30 * DAY_S) {
    const id = `out${++this.#ids}`;
    this.#send('withdrawal', { ...OFFICE, id, ...wallet, amount: '20', gateway: 'bank', expires_s: seconds });
    if (fate === undefined) return;
    this.#later.push(() => {
      if (fate === 'confirm') this.#move('payments withdrawals', wallet, 2000, -1);
      this.#send(`withdrawal_${fate}`, { ...OFFICE, original: id });
    });
  }

  #welcome(currency) {
    const player = `guest${++this.#ids}`;
    this.#send('player_create', { player, segment: BRANDS[0] });
    this.#send('bonus_grant', { ...OFFICE, id: player, player, currency, amount: '10' });
    this.#later.push(() => {
      this.#send('bonus_end', { ...OFFICE, player, original: player, reason: 'left' });
      this.#send('player_update', { player, ...CLOSED });
    });
  }

  #visit() {
    const [wallet, provider] = [walletOf(this.#random.int(this.size.players)), this.#random.pick(PROVIDERS)];
    this.#rounds(wallet, provider);
    if (this.#random.int(10) === 0) {
      this.#send('session_open', { name: `s${++this.#ids}`, player: wallet.player, principal: provider, ttl_s: 3600 });
    }
    if (this.#random.int(5) === 0) {
      this.#move('payments deposits', wallet, 5000, 1);
      this.#send('deposit', { ...OFFICE, id: `in${++this.#ids}`, ...wallet, amount: '50', gateway: 'bank' });
    }
    if (this.#random.int(10) === 0) {
      const fate = this.#random.pick(['confirm', 'confirm', 'confirm', 'cancel', undefined]);
      this.#withdraw(wallet, fate, fate ? undefined : 600);
    }
    if (this.#random.int(this.size.visitsPerNewcomer ?? 200) === 0) this.#welcome(wallet.currency);
  }

  /** Yields the lines of each step, until the next one would begin a later month. */
  *#steps(lastMonth) {
    for (let month; (month = localDay.format(this.#nowMs + this.size.stepMinutes * 60_000).slice(0, 7)) <= lastMonth;) {
      this.#month = month;
      this.#atMs = this.#nowMs += this.size.stepMinutes * 60_000;
      for (const send of this.#later.splice(0)) send();
      for (this.#due += (this.size.visits * this.size.stepMinutes) / 1440; this.#due >= 1; this.#due--) {
        this.#atMs = Math.min(this.#atMs + VISIT_MS, this.#nowMs + VISITS_MS);
        this.#visit();
      }
      yield this.#lines.splice(0).join('');
    }
    for (let n = 0; n < PENDING; n++) this.#withdraw(walletOf(n), 'cancel');
    yield this.#lines.splice(0).join('');
  }

  /** Plays until the end of month number `last`, and waits for its reports. Some withdrawals are then pending. */
  async playUntil(last) {
    const { cluster, node } = this;
    const months = Array.from({ length: last }, (_, i) => new Date(Date.UTC(2023, i)).toISOString().slice(0, 7));
    await node.stop();
    const appender = spawn(`${BUILD}/tests/e2e/support/append_commands`, [`${node.dataDir}/raft`, cluster.id],
      { stdio: ['pipe', 'inherit', 'inherit'] });
    const [[code]] = await Promise.all([once(appender, 'exit'), pipeline(this.#steps(months.at(-1)), appender.stdin)]);
    assert.equal(code, 0);

    // The clock stays at the last step for as long as the node reads its log.
    const hold = () => this.clock.set(Math.ceil((this.#atMs - Date.now()) / 1000));
    hold();
    node.start();
    await waitFor('the reports', async () => {
      hold();
      return !node.process || (await node.request('auditor', 'GET', '/v1/reports/trial-balance')).status === 200;
    }, HOUR_MS);
    await node.ready();
    const days = months.flatMap((month) => ['01', '05', '09', '13', '17', '21', '25'].map((day) => `${month}-${day}`));
    const rates = days.flatMap((date) =>
      [['USD', '1.1'], ['GBP', '0.85']].map(([currency, rate]) => ({ date, currency, rate })));
    await this.#post('operator', 'rates', { base: 'EUR', rates });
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
