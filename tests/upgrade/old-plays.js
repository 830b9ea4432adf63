// Plays that are left open at level 10, and finished after the raise. Each has its own player, who starts with 100.
import assert from 'node:assert/strict';

import { outcome, unique } from '../e2e/staff/desk.js';

/** The requests for one player. An id such as "b" is short for the player's own. */
export class Table {
  /** `request(who, method, path, body)` reaches the site. The provider `slots` has a max_win of 1,000. */
  constructor(request, player = unique('p')) {
    this.player = player;
    this.request = request;
  }

  id = (name) => name && `${this.player}-${name}`;
  #named = ({ id, bet, original, ...rest }) => ({ id: this.id(id), bet: this.id(bet), original: this.id(original), ...rest });

  async #ok(who, method, path, body) {
    const response = await this.request(who, method, `/v1/${path}`, body);
    assert.ok(response.status < 300, `${path}: ${response.text}`);
    return response.body;
  }

  #money = (id, amount, more) => ({ player: this.player, currency: 'EUR', ...this.#named({ id, amount, ...more }) });
  #play = (path, ...money) => this.#ok('slots', 'POST', path, { round: 'r', ...this.#money(...money) });
  #staff = (more) => ({ player: this.player, provider: 'slots', reason: 'game log', ...more });

  bet = (id, amount) => this.#play('bets', id, amount);
  rejectedBet = async (id, amount) => assert.equal(outcome(await this.request('slots', 'POST', '/v1/bets', this.#money(id, amount))), 'insufficient_funds');
  win = (id, amount, bet, more) => this.#play('wins', id, amount, { bet, ...more });
  rollback = (original) => this.#play('rollbacks', `${original}-back`, undefined, { original, round: undefined });
  together = (...items) => this.#play('transactions', `with-${items[0].id}`, undefined, { items: items.map(this.#named) });
  bonus = (amount, terms) => this.#ok('platform', 'POST', 'bonuses', this.#money('bonus', amount, { expires_s: 3600, ...terms }));
  settle = (amount, bet) => this.#ok('platform', 'POST', 'rounds/r/settle', this.#staff(this.#money('settle', amount, { bet })));
  void = (id) => this.#ok('platform', 'POST', `transactions/${this.id(id)}/void`, this.#staff());
  voidRound = () => this.#ok('platform', 'POST', 'rounds/r/void', this.#staff({ id: this.id('round') }));
  lookup = (id) => this.#ok('slots', 'GET', `transactions/${this.id(id)}`);
  report = async (name) => (await this.#ok('auditor', 'GET', `reports/${name}?player=${this.player}`)).rows;
  history = async () => (await this.#ok('auditor', 'GET', `players/${this.player}/transactions?limit=100`)).transactions;
  funds = async () => (await this.#ok('auditor', 'GET', `players/${this.player}/balances`)).balances[0];

  /** These two resolve to 200, or to the refusal's code. */
  release = async (id, more) => outcome(await this.request('platform', 'POST', `/v1/wins/${this.id(id)}/release`, this.#staff(more)));
  async resolve(id, version) {
    const { seq } = await this.lookup(id);
    const body = { player: this.player, id: this.id(id), reason: 'game log', version };
    return outcome(await this.request('platform', 'POST', `/v1/exceptions/${seq}/resolve`, body));
  }
}

const inTurn = (...steps) => async (t) => {
  for (const step of steps) await step(t);
};

const voidedBet = inTurn((t) => t.bet('b', '50'), (t) => t.void('b'));
const winOfVoidedBet = inTurn(voidedBet, (t) => t.win('w', '800', 'b'));
const voidedWin = inTurn((t) => t.bet('b', '10'), (t) => t.win('first', '400', 'b'), (t) => t.void('first'));
const voidedFee = inTurn((t) => t.together({ type: 'bet', id: 'b', amount: '10' }, { type: 'adjust', id: 'fee', amount: '-5' }), (t) => t.void('fee'));
const release = (more) => async (t) => assert.equal(await t.release('w', more), 200);
const resolve = (version) => async (t) => assert.equal(await t.resolve('w', version), 200);

/** The credit "w" is held, and its play is listed with what the provider's version adds. */
const isListed = (amount) => async (t) => {
  const { seq, state, hold_cause: cause } = await t.lookup('w');
  assert.deepEqual([state, cause], ['held', 'after_void']);
  const rows = (await t.report('exceptions')).filter(({ kind }) => kind === 'after_void');
  assert.deepEqual(rows.map((row) => [Number(row.seq), Number(row.amount)]), [[seq, amount]]);
};

/** `open` runs at level 10, and leaves "w" held for the `cause`, if there is one. `finish` leaves `available`. */
export const PLAYS = [
  ...Object.entries({ provider: 850, casino: 100, both: 900 }).map(([version, available]) => (
    { name: `the win of a voided bet, in the version ${version}`, cause: 'stake_voided', open: winOfVoidedBet, finish: resolve(version), available })),
  { name: 'the win of a voided bet, released', cause: 'stake_voided', open: winOfVoidedBet, finish: release(), available: 850 },
  {
    name: 'the win of a voided round with two bets', cause: 'round_voided', available: 200,
    open: inTurn((t) => t.bet('a', '50'), (t) => t.bet('b', '50'), (t) => t.voidRound(), (t) => t.win('w', '200', 'b')),
    finish: release(),
  },
  ...Object.entries({ provider: 390, casino: 90 }).map(([version, available]) => ({
    name: `the correction of a voided win, in the version ${version}`, cause: 'corrects_void', available,
    open: inTurn(voidedWin, (t) => t.together({ type: 'rollback', id: 'x', original: 'first' }, { type: 'win', id: 'w', amount: '300', bet: 'b' })),
    finish: resolve(version),
  })),
  {
    name: 'the win of a bet that was rolled back', cause: 'stake_returned', available: 130,
    open: inTurn((t) => t.bet('b', '10'), (t) => t.rollback('b'), (t) => t.win('w', '30', 'b')),
    finish: release(),
  },
  {
    name: 'the win of a rejected bet', cause: 'bet_rejected', available: 130,
    open: inTurn((t) => t.rejectedBet('b', '500'), (t) => t.win('w', '30', 'b')),
    finish: release(),
  },
  {
    name: 'a win above the ceiling', cause: 'max_win', available: 2090,
    open: inTurn((t) => t.bet('b', '10'), (t) => t.win('w', '2000', 'b')),
    finish: release(),
  },
  {
    name: 'a win beside the payment of a missing win', cause: 'settle', available: 120,
    open: inTurn((t) => t.bet('b', '10'), (t) => t.settle('30', 'b'), (t) => t.win('w', '30', 'other')),
    finish: release({ missing_win: true }),
  },
  {
    name: 'the return of a fee that was never taken', cause: 'fee', available: 100,
    open: (t) => t.together({ type: 'rollback', id: 'x', original: 'never-sent' }, { type: 'adjust', id: 'w', amount: '10' }),
    finish: (t) => t.void('w'),
  },
  {
    name: 'an early win during a bonus, which its bet releases', cause: 'bet_unknown', available: 115,
    open: inTurn((t) => t.bonus('50', { wagering: 30 }), (t) => t.win('w', '25', 'b')),
    finish: (t) => t.bet('b', '10'),
  },
  {
    name: 'a free spin after its bonus has converted', cause: 'free_spins', available: 115,
    open: inTurn(
      (t) => t.bonus('10', { wagering: 1, spend: 'bonus_first', max_conversion: '50', free_spins: { provider: 'slots', reference: t.id('spins') } }),
      (t) => t.bet('b', '10'),
      (t) => t.win('first', '10', 'b'),
      (t) => t.win('w', '5', undefined, { round: 'spin', kind: 'freespin', spins: t.id('spins') }),
    ),
    finish: release(),
  },
  {
    name: 'a voided bet wins later', available: 850,
    open: voidedBet,
    finish: inTurn((t) => t.win('w', '800', 'b'), isListed(750), resolve('provider')),
  },
  {
    name: 'a voided win is rolled back and booked anew', available: 490,
    open: voidedWin,
    finish: inTurn((t) => t.rollback('first'), (t) => t.win('w', '400', 'b'), isListed(400), resolve('provider')),
  },
  {
    name: 'a voided round wins again', available: 150,
    open: inTurn((t) => t.bet('b', '50'), (t) => t.win('first', '80', 'b'), (t) => t.voidRound()),
    finish: inTurn((t) => t.win('w', '20', 'b'), isListed(50), async (t) => assert.equal(await t.release('w'), 'choice_required'), resolve('provider')),
  },
  {
    name: 'a bet whose fee is voided is voided too, and wins', available: 115,
    open: voidedFee,
    finish: inTurn((t) => t.void('b'), (t) => t.win('w', '30', 'b'), isListed(15), resolve('provider')),
  },
  // Level 10 does not mark a play for the void of a win or a fee, so these wins are paid as they were then.
  { name: 'a bet whose fee is voided wins later', available: 120, open: voidedFee, finish: (t) => t.win('w', '30', 'b') },
  { name: 'a bet whose win is voided wins again', available: 110, open: voidedWin, finish: (t) => t.win('w', '20', 'b') },
  {
    name: 'a voided win that was rolled back before the raise is booked anew', available: 490,
    open: inTurn(voidedWin, (t) => t.rollback('first')),
    finish: (t) => t.win('w', '400', 'b'),
  },
];

/** Opens every play on the shard. Resolves to their tables, in the order of PLAYS. */
export function openPlays(site, shard, request) {
  return Promise.all(PLAYS.map(async ({ name, cause, open }) => {
    const table = new Table(request);
    await site.addPlayer(table.player, shard, '100');
    await open(table);
    if (cause) assert.equal((await table.lookup('w')).hold_cause, cause, name);
    return table;
  }));
}

/** Goes on with an opened play in ways that level 10 decides otherwise than level 11. */
export async function continueAtLevel10(table) {
  await table.win('later', '20', 'b');
  return [await table.release('later', { missing_win: false }), await table.release('w', { missing_win: false })];
}

/** What the ledger and the reports say of the player, without what differs between two players. */
export async function recordOf(table) {
  const facts = [await table.history(), await table.funds(), await table.report('exceptions'), await table.report('players')];
  assert.ok(facts[0].length > 1 && facts[3].length === 1, JSON.stringify(facts));
  const text = JSON.stringify(facts, (key, value) => (/^(\w*seq|at|\w+_at|\w*hash|action|revision)$/.test(key) ? undefined : value));
  return JSON.parse(text.replaceAll(table.player, '~').replace(/seed-\w+|(?<=:(retake|void_again):)\d+/g, ''));
}
