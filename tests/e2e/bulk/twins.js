// Draws the history of a job's players. Each player has a twin with the same history, at a twin
// provider. A job decides the rows of one side, and single requests those of the other.
import assert from 'node:assert/strict';

import { boundary, csvOf, reason } from './support.js';

export const SIDES = ['job', 'single'];
export const OPERATIONS = ['void', 'release', 'resolve', 'correction', 'bonus'];
const MAX_WIN = 150;

export class Twins {
  players = [];
  /** What the provider has sent: { player, id, amount, game, fee, bet, round, isRolledBack }. */
  wins = [];
  #keys = {};
  #count = 0;

  constructor(site, random, name, operation) {
    Object.assign(this, { site, home: site.home, random, name, operation });
    /** More rows than this in one wallet need several log entries. */
    this.step = operation === 'resolve' ? 10 : 50;
  }

  chance = (percent) => this.random.int(100) < percent;
  provider = (side) => `${this.name}-${side}`;
  id = (player, side) => `${this.name}-${side}-${player.number}`;
  playerOf = (row) => this.players[Number(row.player.split('-').at(-1))];

  async #both(send) {
    const [first, second] = await Promise.all(SIDES.map(send));
    assert.deepEqual(first, second, 'the twins differ');
    return first;
  }

  /** Sends a platform's request for both twins. Resolves to its status. */
  #post(player, path, body) {
    return this.#both(async (side) => {
      const id = this.id(player, side);
      return (await this.home.request('platform', 'POST', `/v1/${path}`, { id: `${id}-${path}`, player: id, currency: 'EUR', ...body(id) })).status;
    });
  }

  /** Resolves to the code of each transaction. */
  #send(player, transactions) {
    return this.#both(async (side) => {
      const own = transactions.map((each) => ({ ...each, player: this.id(player, side), currency: 'EUR' }));
      const { results } = await this.home.ok(this.#keys[side], 'POST', '/v1/batches', { transactions: own });
      return results.map(({ code }) => code);
    });
  }

  async create() {
    const { int, pick } = this.random;
    this.shortfall = pick(['debt', 'debt', 'reject']);
    for (const side of SIDES) {
      const id = this.provider(side);
      await this.home.ok('operator', 'POST', '/v1/providers', { id, require_session: false, shortfall: this.shortfall, allow_adjust: true, max_win: [{ currency: 'EUR', amount: `${MAX_WIN}` }] });
      this.#keys[side] = (await this.home.ok('operator', 'POST', '/v1/keys', { principal: id, role: 'provider' })).credential;
    }
    this.from = await boundary();
    for (let number = 0; number < 4; number++) {
      const isLong = number === 0 || this.chance(10);
      this.players.push({
        number,
        shard: pick(Object.keys(this.site.shards)),
        rows: isLong ? this.step + 1 + int(this.step / 2) : 1 + int(6),
        hasBonus: this.chance(50),
        hasFees: this.chance(60),
      });
    }
    for (const player of this.players) await this.#play(player);
    this.to = await boundary();
  }

  /** A bet and its wins. In each form, the ledger finds the game in another way. */
  #drawPlay(player, game) {
    const { int, pick } = this.random;
    const round = `r${this.#count++}`;
    const bet = { type: 'bet', id: `${round}-bet`, amount: `${1 + int(3)}` };
    const isHeld = this.chance(this.operation === 'release' ? 95 : 10);
    const win = (suffix) => ({ type: 'win', id: `${round}-${suffix}`, amount: `${(isHeld ? MAX_WIN + 1 : 8) + int(40)}` });
    const form = pick(['names the bet', 'names the round', 'together', ...(player.hasFees ? ['fee', 'shared fee'] : [])]);
    const wins = form === 'shared fee' && this.operation !== 'resolve' ? [win('a'), win('b')] : [win('a')];
    const fee = form.endsWith('fee') ? 1 + int(5) : 0;
    const fees = fee > 0 ? [{ type: 'adjust', id: `${round}-fee`, amount: `-${fee}` }] : [];
    const transactions = {
      'names the bet': [{ ...bet, game }, { ...wins[0], bet: bet.id }],
      'names the round': [{ ...bet, game, round }, { ...wins[0], round }],
    }[form] ?? [{ type: 'transaction', id: round, game, round, items: [bet, ...wins, ...fees] }];
    const link = form === 'names the bet' ? { bet: bet.id } : { round };
    return { transactions, wins: wins.map(({ id, amount }) => ({ player, id, amount, game, fee, link, isHeld, sharesFee: wins.length > 1 })) };
  }

  async #play(player) {
    const { int, pick } = this.random;
    await Promise.all(SIDES.map((side) => this.home.ok('platform', 'POST', '/v1/players', { id: this.id(player, side), shard: player.shard })));
    const deposit = this.operation === 'release' ? '900' : `${30 + int(30)}`;
    await this.#post(player, 'deposits', () => ({ amount: deposit, gateway: 'bank' }));
    if (player.hasBonus) {
      const terms = { amount: '20', wagering: pick([1, 3, 40]), expires_s: 86400, spend: pick(['bonus_first', 'bonus_first', 'cash_first']), on_withdrawal: pick(['keep', 'forfeit']) };
      assert.equal(await this.#post(player, 'bonuses', () => terms), 200);
    }
    if (!['correction', 'bonus'].includes(this.operation)) {
      const plays = Array.from({ length: player.rows + 2 }, (_, i) => this.#drawPlay(player, i === 1 ? 'dice' : 'book'));
      const codes = await this.#send(player, plays.flatMap(({ transactions }) => transactions));
      for (const { transactions, wins } of plays) {
        if (codes.splice(0, transactions.length).at(-1) === 'applied') this.wins.push(...wins);
      }
    }
    const { balances: [{ available }] } = await this.home.ok('auditor', 'GET', `/v1/players/${this.id(player, 'job')}/balances`);
    const loss = pick(['none', 'withdrawal', 'withdrawal', 'chargeback']);
    const part = Math.floor((Number(available) * pick([60, 100])) / 100);
    if (part > 0 && loss !== 'none') await this.#post(player, 'withdrawals', () => ({ amount: `${part}`, gateway: 'bank' }));
    if (loss === 'chargeback') await this.#post(player, 'chargebacks', (id) => ({ original: `${id}-deposits`, gateway: 'bank', amount: deposit }));
  }

  /** The provider rolls back some of its wins. Resolves to their number. */
  async rollBack(percent) {
    const chosen = this.wins.filter((win) => !win.isRolledBack && this.chance(percent));
    for (const win of chosen) {
      const [code] = await this.#send(win.player, [{ type: 'rollback', id: `${win.id}-back-${this.#count++}`, original: win.id }]);
      win.isRolledBack = code === 'applied';
    }
    return chosen.filter(({ isRolledBack }) => isRolledBack).length;
  }

  /** Staff void the wins, and the provider books them anew, or adds a win. */
  async voidAndRebook() {
    for (const player of this.players) {
      const later = [];
      for (const win of this.wins.filter((each) => each.player === player)) {
        await this.#both(async (side) => (await this.single(side, 'void', { player: this.id(player, side), id: win.id })).status);
        const anew = { type: 'win', id: `${win.id}-anew`, amount: `${6 + this.random.int(20)}` };
        const fees = win.fee > 0 ? [{ type: 'adjust', id: `${win.id}-fee-back`, amount: `${win.fee}` }, { type: 'adjust', id: `${win.id}-fee-anew`, amount: '-1' }] : [];
        const back = this.chance(80) ? [{ type: 'rollback', id: `${win.id}-back`, original: win.id }, ...fees] : [];
        const { round, bet } = win.link;
        later.push({ type: 'transaction', id: `${win.id}-request`, round, game: win.game, items: [...back, { ...anew, bet }] });
      }
      if (later.length > 0) await this.#send(player, later);
    }
  }

  /** The rows `after_void` of a side, from every shard. */
  openPlays(side, format) {
    return this.home.ok('auditor', 'GET', `/v1/reports/exceptions?kind=after_void&provider=${this.provider(side)}&format=${format}`);
  }

  /** Draws the request of the job, without its id. Sets `expected`, the ids of its rows. */
  async drawJob() {
    const { int, pick } = this.random;
    const { operation, from, to } = this;
    const provider = this.provider('job');
    if (operation === 'resolve') {
      await this.voidAndRebook();
      const [ours, theirs] = await Promise.all(SIDES.map(async (side) => (await this.openPlays(side, 'json')).rows));
      this.expected = ours.map(({ id }) => id);
      this.seqOfTwin = new Map(theirs.map(({ id, seq }) => [id, Number(seq)]));
      this.options = { version: pick(['provider', 'provider', 'casino', 'both']) };
      return { operation, provider, ...this.options, include: ['voided_win'], file: { csv: await this.openPlays('job', 'csv') } };
    }
    if (operation === 'void' || operation === 'release') {
      const wins = this.wins.filter(({ game, isHeld }) => game === 'book' && (isHeld || operation === 'void'));
      const rows = wins.map(({ player, id, amount }) => ({ player: this.id(player, 'job'), id, amount }));
      this.expected = wins.map(({ id }) => id);
      this.isSelected = this.chance(70);
      return { operation, provider, ...(this.isSelected ? { select: { from, to, game: 'book' } } : { file: { currency: 'EUR', csv: csvOf(['player', 'id', 'amount'], rows) } }) };
    }
    const sign = () => (operation === 'correction' && this.chance(65) ? '-' : '');
    const rows = this.players.flatMap((player) => Array.from({ length: player.rows }, () => ({ player: this.id(player, 'job'), id: `ref${this.#count++}`, amount: `${sign()}${1 + int(9)}.${int(10)}` })));
    this.expected = rows.map(({ id }) => id);
    this.options = operation === 'bonus' ? { terms: { wagering: pick([0, 5]), expires_s: 86400 } } : { allow_debt: this.chance(60) };
    return { operation, ...this.options, file: { currency: 'EUR', csv: csvOf(['player', 'id', 'amount'], rows) } };
  }

  /** The single request that stands for a row. */
  single(side, operation, { player, id, amount }) {
    const post = (path, body) => this.home.request('platform', 'POST', `/v1/${path}`, { player, reason, ...body });
    const provider = this.provider(side);
    const money = { id: `${player}-${id}`, currency: 'EUR', amount };
    switch (operation) {
      case 'void': return post(`transactions/${id}/void`, { provider });
      case 'release': return post(`wins/${id}/release`, { provider });
      case 'resolve': return post(`exceptions/${this.seqOfTwin.get(id)}/resolve`, { id, ...this.options });
      case 'correction': return post('corrections', { ...money, allow_debt: this.options.allow_debt && amount.startsWith('-') });
      default: return post('bonuses', { ...money, ...this.options.terms });
    }
  }
}
