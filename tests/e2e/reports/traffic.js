// Seeded traffic with every kind of ledger entry, rejected and repeated requests included.
import assert from 'node:assert/strict';

import { Slotegrator } from '../support/providers/slotegrator.js';
import { Stripe, dispute, partlyWon, payment, refund } from '../support/providers/stripe.js';
import { waitFor } from '../support/util.js';

const PROVIDERS = ['demo', 'acme'];
const GATEWAYS = ['bank', 'cards'];
const GAMES = ['slots', 'dice', undefined];
const CURRENCIES = ['EUR', 'JPY'];

const offsetS = (now) => Math.round((now() - Date.now()) / 1000);

export class Traffic {
  /** What the naive reports cannot learn from the ledger. */
  facts = { expiresS: new Map(), closing: new Set(), segments: new Map() };
  #players = ['al', 'al.b', 'bo'];
  #sent = { play: [], deposits: [], withdrawals: [], chargebacks: [], refunds: [], held: [] };
  #actions = [];
  #ids = 0;
  #slots;

  /**
   * `lifetimeS` is the shortest lifetime of random holds and of bonuses.
   * None may expire between two reports that a test compares.
   */
  constructor(cluster, random, { lifetimeS = 600 } = {}) {
    Object.assign(this, { cluster, random, lifetimeS });
  }

  async play(count) {
    for (let i = 0; i < count; i++) await this.random.pick(this.#actions).call(this);
  }

  addPlayers(...players) {
    this.#players.push(...players);
  }

  async setUp() {
    const { cluster } = this;
    await cluster.ctlOk('currency', 'add', 'JPY', 0, '--if-missing');
    await cluster.ctlOk('provider', 'add', 'acme', '--require-session', 'no', '--ids-scope', 'player', '--if-missing');
    await cluster.ctlOk('gateway', 'add', 'cards', '--if-missing');
    cluster.keys.demo = cluster.keys.provider;
    cluster.keys.acme = await cluster.addKey('acme', 'provider');
    cluster.keys.cards = await cluster.addKey('cards', 'gateway');
    for (const player of this.#players) await cluster.addPlayer(player, '100');

    // Turnover beyond 64 bits, while every balance fits.
    const whale = { player: 'whale', currency: 'JPY', amount: '8000000000000000001' };
    await cluster.addPlayer(whale.player);
    for (const type of ['wins', 'bets', 'wins', 'bets', 'wins', 'bets']) {
      await this.#post('demo', type, this.#money(whale));
    }
    this.#actions.push(this.#bet, this.#bet, this.#win, this.#rollback, this.#spendAndRollBack);
    this.#actions.push(this.#atomic, this.#closeRound, this.#deposit, this.#deposit);
    this.#actions.push(this.#withdraw, this.#endWithdrawal, this.#betAndWin);
  }

  /** `now` returns the cluster's time in milliseconds. */
  async useLevel2(now) {
    const { cluster } = this;
    const policy = { shortfall: 'debt', max_win: [{ currency: 'EUR', amount: '20' }] };
    await cluster.ok('operator', 'PATCH', '/v1/providers/acme', policy);
    await cluster.ok('operator', 'PATCH', '/v1/gateways/cards', { shared_ids: true });
    const file = cluster.write('players.csv', 'player,currency,balance\nZoë/1,EUR,77.5\n');
    await cluster.ctlOk('import', 'players', file);
    this.#players.push('Zoë/1');
    this.#actions.push(this.#correct, this.#takeBack, this.#reverse, this.#heldWin);
    const stripe = await new Stripe(cluster, 'stripe').create();
    this.#actions.push(this.#void, this.#endRoundAsStaff, () => this.#unallocated(stripe, now));
    const slots = await new Slotegrator(cluster, 'slots').create();
    this.#slots = () => Object.assign(slots, { clockOffsetS: offsetS(now) });
    this.#actions.push(this.#playDialect);
    await this.#reinstateBet();
  }

  async useLevel3() {
    for (const [id, segment] of [['qa', 'test'], ['mt', 'malta']]) {
      const players = [{ id, segment, currency: 'EUR', balance: '100' }];
      await this.cluster.ok('platform', 'POST', '/v1/imports/players', { players });
      this.facts.segments.set(id, segment);
      this.#players.unshift(id);
    }
    await this.cluster.addPlayer('debtor'); // no action repays this player's debt
    for (const player of ['mt', 'debtor']) {
      const spent = this.#money({ player, currency: 'JPY', gateway: 'bank' });
      await this.#post('platform', 'deposits', spent);
      await this.#post('demo', 'bets', { ...spent, gateway: undefined });
      await this.#post('platform', 'chargebacks', { ...spent, id: this.#id(), original: spent.id });
    }
    this.#actions.push(this.#heldAdjustment, this.#settle);
    for (let n = 0; n < 6; n++) await this.#settle();
    for (const end of ['release', 'void', 'none']) await this.#heldAdjustment(end);
  }

  /** One player reaches every column and exception. The others get bonuses amid their traffic. */
  async useBonuses() {
    const player = 'bonny';
    const play = (path, amount, round) => this.#play(path, { player, currency: 'EUR', amount, round, kind: undefined }, 'demo');
    const grant = (amount, terms) => this.#post('platform', 'bonuses', this.#money({ player, currency: 'EUR', amount, expires_s: this.lifetimeS, ...terms }));
    await this.cluster.addPlayer(player);
    await grant('10', { wagering: 10, campaign: 'welcome' });
    await play('bets', '10', 'b1');
    const win = await play('wins', '30', 'b1');
    await play('bets', '25', 'b2');
    await this.#rollback(win);
    await this.#forfeit(player);
    await grant('20', { wagering: 1, max_conversion: '50', campaign: 'welcome' });
    const bet = await play('bets', '10', 'b3');
    await play('wins', '80', 'b3');
    await play('bets', '10', 'b4');
    await this.#rollback(bet);
    await grant('3', { wagering: 10 });
    await play('wins', '1', 'b5');
    await this.#forfeit(player);
    await grant('7', { wagering: 10 });
    this.#sent.play = this.#sent.play.filter((sent) => sent.player !== player); // no action undoes them
    this.#actions.push(this.#grant, this.#grant, this.#bonusRound, this.#bonusRound, this.#forfeit);
    for (let n = 0; n < 8; n++) await this.#grant();
  }

  /** As with holds, no bonus expires while the test compares reports. */
  #grant() {
    const { pick, int } = this.random;
    const wagering = pick([0, 1, 2, 3, 30]);
    return this.#post('platform', 'bonuses', this.#money({
      wagering,
      expires_s: pick([this.lifetimeS, 87_000, 260_700]),
      spend: pick(['cash_first', 'bonus_first', 'bonus_first']),
      counts: pick(['bonus', 'all']),
      on_withdrawal: pick(['forfeit', 'keep']),
      campaign: pick(['welcome', 'reload', undefined]),
      ...(int(2) && { max_conversion: '25', ...(wagering && int(2) && { free_spins: { provider: 'demo' } }) }),
    }));
  }

  async #forfeit(player = this.random.pick(this.#players)) {
    const path = `players/${encodeURIComponent(player)}/bonuses`;
    const { bonuses } = await this.cluster.ok('platform', 'GET', `/v1/${path}?limit=1`);
    for (const { id } of bonuses) await this.#post('platform', `${path}/${id}/forfeit`, { reason: 'asked' });
  }

  /** Two stakes and a win, so that reversing a stake splits the win again. */
  async #bonusRound() {
    const first = await this.#play('bets', { round: this.#id() });
    const { provider, player, currency, round } = first;
    await this.#play('bets', { player, currency, round }, provider);
    await this.#play('wins', { player, currency, round }, provider);
    if (this.random.int(2)) await this.#rollback(first);
  }

  /** The house covers part of a reinstated stake, and gets it back with the next refund. */
  async returnShortfall() {
    const slots = this.#slots();
    const wallet = await slots.newWallet('10');
    await slots.bet(wallet, 'covered', '10');
    await slots.refund(wallet, 'first', 'covered', '10');
    this.facts.closing.add('first'); // it leaves the round empty
    await slots.bet(wallet, 'spent', '7');
    await slots.rollback(wallet, 'again', [['refund', 'first', '10']]);
    assert.equal((await slots.refund(wallet, 'second', 'covered', '10')).balance, 3);
  }

  /**
   * Withdrawals lapse beside debts, so each player's next entry, whatever it is, books a repayment.
   * Returns the preview of a credit for each player, taken before that entry.
   */
  async lapseBesideDebts() {
    const { int } = this.random;
    const staff = { provider: 'demo', reason: 'stuck' };
    const nextEntries = [
      (player) => this.#post('demo', 'rounds/open/close', { id: this.#id(), player }),
      (player) => this.#post('platform', 'rounds/open/close', { id: this.#id(), player, ...staff }),
      (player) => this.#post('platform', 'rounds/open/void', { id: this.#id(), player, ...staff }),
      (player) => this.#play('wins', { player, currency: 'EUR', round: 'open' }, 'demo'),
      (player) => this.#pay('deposits', { player, currency: 'EUR' }),
    ];
    const players = nextEntries.map((_, i) => `lapsed-${i}`);
    for (const player of players) {
      const pay = (path, amount, more) => this.#post('platform', path, this.#money({ player, currency: 'EUR', gateway: 'bank', amount, ...more }));
      await this.cluster.addPlayer(player);
      const deposit = await pay('deposits', '100');
      await this.#play('bets', { player, currency: 'EUR', round: 'open', amount: `${1 + int(40)}` }, 'demo');
      await pay('withdrawals', '60', { expires_s: 3 });
      await pay('chargebacks', `${50 + int(50)}`, { original: deposit.id });
    }
    await waitFor('the withdrawals to lapse', async () =>
      (await this.cluster.ok('platform', 'GET', `/v1/withdrawals?player=${players.at(-1)}`)).withdrawals[0].state === 'expired');
    const previews = [];
    for (const [i, player] of players.entries()) {
      const credit = this.#money({ player, currency: 'EUR', reason: 'goodwill', dry_run: true });
      previews.push(await this.#post('platform', 'corrections', credit));
      await nextEntries[i](player);
    }
    return previews;
  }

  /** Only a dialect can reopen a round. */
  async #playDialect() {
    const { pick, int } = this.random;
    const slots = this.#slots();
    const wallet = await slots.launch({ player: this.#players.at(-1), currency: 'EUR' });
    for (let n = 0; n < 3; n++) {
      const [id, finished] = [this.#id(), pick([0, 0, 1])];
      const more = { round_id: `d${(this.#ids >> 7) + int(3)}`, finished };
      if (finished) this.facts.closing.add(id);
      await slots[pick(['bet', 'bet', 'win'])](wallet, id, `0.0${1 + int(9)}`, more);
    }
  }

  /** Only a dialect can roll back a rollback. */
  async #reinstateBet() {
    const provider = this.#slots();
    const wallet = await provider.launch({ player: this.#players.at(-1), currency: 'EUR' });
    await provider.bet(wallet, 'bet', '5');
    await provider.bet(wallet, 'keeps-round-open', '1');
    await provider.refund(wallet, 'refund', 'bet', '5');
    const { balance } = await provider.rollback(wallet, 'undo', [['refund', 'refund', '5']]);
    assert.equal(balance, 71.5);
  }

  async #post(who, path, body) {
    const response = await this.cluster.request(who, 'POST', `/v1/${path}`, body);
    assert.ok([200, 404, 409, 422].includes(response.status), `${path}: ${response.text}`);
    return response.body;
  }

  #id() {
    return `t${++this.#ids}`;
  }

  #money(more) {
    const { pick, int } = this.random;
    const currency = more?.currency ?? pick(CURRENCIES);
    const amount = `${1 + int(60)}${currency === 'EUR' ? `.${int(100_000)}` : ''}`;
    return { id: this.#id(), player: pick(this.#players), currency, amount, ...more };
  }

  /** A recent request of that kind, or one that was never sent. */
  #earlier(kind) {
    const unsent = this.#money({ provider: 'demo', gateway: 'bank' });
    return this.random.pick([...this.#sent[kind].slice(-8), unsent]);
  }

  #inGame(more) {
    const { pick, int } = this.random;
    const round = int(5) ? `r${(this.#ids >> 6) + int(2)}` : undefined;
    return this.#money({ round, game: pick(GAMES), ...more });
  }

  async #play(path, more, provider = this.random.pick(PROVIDERS)) {
    const body = this.#inGame(more);
    const { balance } = await this.#post(provider, path, body);
    this.#sent.play.push({ ...body, provider, balance });
    return this.#sent.play.at(-1);
  }

  #bet() {
    return this.#play('bets');
  }

  #win() {
    const kind = this.random.pick(['win', 'win', 'jackpot', 'promo', 'freespin']);
    return this.#play('wins', { kind, ...(this.random.int(5) === 0 && { amount: '0' }) });
  }

  /** A win that names only its bet, and may overtake it. */
  async #betAndWin() {
    const { id, player, currency } = this.#money();
    const steps = [
      ['bets', { id, player, currency, round: `of-${id}`, amount: '1' }],
      ['wins', { bet: id, player, currency, round: undefined, amount: '3' }],
    ];
    if (this.random.int(2)) steps.reverse();
    for (const [path, more] of steps) await this.#play(path, more, 'demo');
  }

  #rollback({ id, provider, player, currency } = this.#earlier('play')) {
    return this.#post(provider, 'rollbacks', { id: this.#id(), player, currency, original: id });
  }

  async #spendAndRollBack() {
    const win = await this.#play('wins');
    const { player, currency, balance } = win;
    if (Number(balance) > 0) await this.#play('bets', { player, currency, amount: balance });
    await this.#rollback(win);
  }

  #atomic() {
    const { pick, int } = this.random;
    const { amount, ...call } = this.#inGame();
    const items = [
      { type: 'bet', id: this.#id(), amount },
      { type: 'adjust', id: this.#id(), amount: pick(['3', '-2']) },
    ];
    const close = Boolean(call.round && int(2));
    if (close) this.facts.closing.add(items[1].id);
    return this.#post(pick(PROVIDERS), 'transactions', { ...call, items, close_round: close });
  }

  #closeRound() {
    const { provider, player, round } = this.#earlier('play');
    return this.#post(provider, `rounds/${round}/close`, { id: this.#id(), player });
  }

  #pay(path, more) {
    const body = this.#money({ gateway: this.random.pick(GATEWAYS), ...more });
    this.#sent[path].push(body);
    return this.#post(this.#payer(body), path, body);
  }

  #payer({ gateway }) {
    return gateway === 'cards' && this.random.int(2) ? 'cards' : 'platform';
  }

  #deposit() {
    return this.#pay('deposits');
  }

  /** No hold expires while the test compares reports. */
  #withdraw() {
    const id = this.#id();
    this.facts.expiresS.set(id, this.random.pick([this.lifetimeS, 87_000, 260_700]));
    return this.#pay('withdrawals', { id, expires_s: this.facts.expiresS.get(id) });
  }

  #endWithdrawal() {
    const held = this.#earlier('withdrawals');
    const [how, body] = this.random.pick([['cancel'], ['confirm'], ['confirm', { amount: '1' }]]);
    return this.#post(this.#payer(held), `withdrawals/${held.id}/${how}`, body);
  }

  async #unallocated(stripe, now) {
    const { id, player } = this.#money();
    const deliver = async (event) => assert.equal(await stripe.deliver(event), 200);
    const staff = (action, more) =>
      this.#post('platform', `unallocated/${id}/${action}`, { gateway: 'stripe', ...more });
    const steps = [
      () => staff('assign', { player, reason: 'found' }),
      () => staff('refund'),
      () => deliver(refund(`re-${id}`, id, 200)),
      () => deliver(refund(`re-${id}`, id, 200, 'failed')),
      () => deliver(dispute(`dp-${id}`, id, 300)),
      () => deliver(dispute(`dp-${id}`, id, 300, 'funds_reinstated')),
      async () => {
        await deliver(dispute(`dp-${id}`, id, 300));
        if (this.facts.level3Seq) await deliver(partlyWon(`dp-${id}`, id, 300, [-300, 70]));
      },
    ];
    stripe.clockOffsetS = offsetS(now);
    await deliver(payment(id, 'nobody', 1250));
    for (let n = this.random.int(6); n > 0; n--) await this.random.pick(steps)();
  }

  #correct() {
    const amount = this.random.pick(['25', '-7']);
    const category = this.facts.level3Seq && this.random.pick(['goodwill', 'fraud', undefined]);
    const body = this.#money({ amount, category, reason: '=ticket, "7"' });
    return this.#post('platform', 'corrections', body);
  }

  #takeBack() {
    const { id, ...deposit } = this.#earlier('deposits');
    const more = { ...deposit, provider: undefined, original: id };
    return this.#pay(this.random.pick(['chargebacks', 'refunds']), more);
  }

  #reverse() {
    const path = this.random.pick(['chargebacks', 'refunds']);
    const taken = this.#earlier(path);
    return this.#post(this.#payer(taken), `${path}/${taken.id}/reverse`);
  }

  async #heldWin() {
    this.#sent.held.push(await this.#play('wins', { currency: 'EUR', amount: '30' }, 'acme'));
    const { id, provider, player } = this.#earlier('held');
    await this.#post('platform', `wins/${id}/release`, { provider, player });
  }

  async #heldAdjustment(end = this.random.pick(['release', 'void', 'none'])) {
    const { amount, ...call } = this.#inGame({ currency: 'EUR', amount: '45', round: undefined });
    const id = this.#id();
    await this.#post('acme', 'transactions', { ...call, items: [{ type: 'adjust', id, amount }] });
    const path = { release: `wins/${id}/release`, void: `transactions/${id}/void` }[end];
    const body = { provider: 'acme', player: call.player, reason: 'reviewed' };
    if (path) await this.cluster.ok('platform', 'POST', `/v1/${path}`, body);
  }

  /** Late wins and their rollbacks follow. Other actions may void the settle or its round. */
  async #settle() {
    const { pick, int } = this.random;
    const { id, provider, player, currency, round } = await this.#play('bets', { round: this.#id(), amount: '1' });
    const staff = { provider, player, reason: 'missing' };
    const body = this.#money({ ...staff, currency, amount: `${1 + int(60)}` });
    const settle = { ...body, id: `${body.id}:settle`, round };
    const win = (more) => this.#play('wins', { player, currency, amount: `${1 + int(40)}`, ...more }, provider);
    const steps = [
      () => win({ round, kind: pick(['win', 'freespin']) }),
      () => win({ round: undefined, bet: id }),
      () => this.#rollback(this.#sent.play.at(-1)),
      () => this.#post('platform', `wins/${settle.id}/release`, staff),
      () => this.#post('platform', `transactions/${settle.id}/void`, staff),
    ];
    await this.#post('platform', `rounds/${round}/settle`, body);
    this.#sent.play.push(settle);
    for (let n = int(5); n > 0; n--) await pick(steps)();
  }

  #void() {
    const { id, provider, player } = this.#earlier('play');
    return this.#post('platform', `transactions/${id}/void`, { provider, player, reason: 'fault' });
  }

  #endRoundAsStaff() {
    const { provider, player, round } = this.#earlier('play');
    const path = `rounds/${round}/${this.random.pick(['void', 'close'])}`;
    return this.#post('platform', path, { id: this.#id(), provider, player, reason: 'stuck' });
  }
}
