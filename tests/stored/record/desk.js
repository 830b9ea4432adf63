// One new player with a provider and a Stripe gateway of their own, for one upgrade case.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';

import { Stripe } from '../../e2e/support/providers/stripe.js';

const currency = 'EUR';

/** Amounts are whole euros. A call that may be rejected resolves to "ok" or the error code. */
export class Desk {
  player = `p${randomBytes(6).toString('hex')}`;
  provider = `games-${this.player}`;
  gateway = `cards-${this.player}`;
  /** A payment id. The platform's ids must differ between cases. */
  paymentId = `pi_${this.player}`;
  wallet = { player: this.player, currency };

  /** Requests go to the nodes of `cluster` in turn. The player lives on `shard`. */
  static async open(cluster, shard) {
    const desk = Object.assign(new Desk(), { cluster, shard });
    await cluster.request('platform', 'POST', '/v1/players', { id: desk.player, shard });
    return desk;
  }

  async post(who, path, body) {
    const response = await this.cluster.request(who, 'POST', `/v1/${path}`, body);
    return response.status < 300 ? 'ok' : response.body.code;
  }

  get(path) {
    return this.cluster.ok('auditor', 'GET', `/v1/${path}`);
  }

  /** Deposits 100 and creates the provider. Returns a dialect's client, if a class is given. */
  async startPlay(policies, Client) {
    const client = Client && new Client(this.cluster, this.provider);
    const provider = { id: this.provider, dialect: client?.dialect, ...policies };
    assert.match(await this.post('operator', 'providers', provider), /^(ok|already_exists)$/);
    this.key = await this.cluster.addKey(this.provider, 'provider');
    assert.equal(await this.pay('deposits', this.paymentId, 100, { gateway: 'bank' }), 'ok');
    if (client) this.wallet = await client.launch(this.wallet);
    return client;
  }

  /** Creates the gateway. Returns a function that delivers Stripe events. */
  async startPayments() {
    this.stripe = await new Stripe(this.cluster, this.gateway).create();
    return async (...events) => {
      for (const event of events) assert.equal(await this.stripe.deliver(event), 200, event.type);
    };
  }

  setProvider(change) {
    return this.cluster.ok('operator', 'PATCH', `/v1/providers/${this.provider}`, change);
  }

  setPlayer(change) {
    return this.cluster.ok('platform', 'PATCH', `/v1/players/${this.player}`, change);
  }

  limitLoss(amount, period = 'month') {
    return this.setPlayer({ limits: [{ kind: 'loss', period, currency, amount: `${amount}` }] });
  }

  play(path, body) {
    return this.post(this.key, path, { player: this.player, currency, ...body });
  }

  bet(id, amount, more) {
    return this.play('bets', { id, amount: `${amount}`, ...more });
  }

  win(id, amount, more) {
    return this.play('wins', { id, amount: `${amount}`, ...more });
  }

  rollback(original) {
    return this.play('rollbacks', { id: `undo-${original}`, original });
  }

  /** The platform's report of a deposit, chargeback or refund. */
  pay(path, id, amount, more) {
    const { player, gateway } = this;
    const body = { id, player, currency, gateway, amount: `${amount}`, ...more };
    return this.post('platform', path, body);
  }

  /** Loses the deposit of startPlay, which is then charged back. */
  async runIntoDebt() {
    await this.bet('all', 100);
    const original = this.paymentId;
    await this.pay('chargebacks', `cb_${this.player}`, 100, { gateway: 'bank', original });
    assert.equal((await this.funds()).debt, 100);
  }

  staff(path, more) {
    const body = { provider: this.provider, player: this.player, reason: 'test', ...more };
    return this.cluster.ok('platform', 'POST', `/v1/${path}`, body);
  }

  /** `how` is "assign" or "refund". */
  resolve(how) {
    const body = { gateway: this.gateway, player: how === 'assign' ? this.player : undefined };
    return this.post('platform', `unallocated/${this.paymentId}/${how}`, body);
  }

  unallocated() {
    return this.get(`unallocated/${this.paymentId}?gateway=${this.gateway}`);
  }

  async funds() {
    const [first] = (await this.get(`players/${this.player}/balances`)).balances;
    const names = ['balance', 'available', 'debt'];
    return Object.fromEntries(names.map((name) => [name, Number(first?.[name] ?? 0)]));
  }

  /** The balance less the debt. */
  async net() {
    const { balance, debt } = await this.funds();
    return balance - debt;
  }

  async lossUsed() {
    return Number((await this.get(`players/${this.player}`)).limits[0].used);
  }
}

export const maxWin = (amount) => ({ max_win: [{ currency, amount: `${amount}` }] });
