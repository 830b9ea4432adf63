// The base of the clients that play a provider's side of a dialect.
import { randomBytes, randomUUID } from 'node:crypto';

import { send } from '../http.js';
import { waitFor } from '../util.js';

/**
 * A subclass defines `dialect` (the set-up object), `sign(route, body)`, which returns
 * { path, headers } for the encoded body, and `isRetryable(response)`.
 */
export class Client {
  #turn = 0;
  secret = randomBytes(24).toString('hex');
  collection = '/v1/providers';

  constructor(cluster, id = `p-${randomBytes(4).toString('hex')}`) {
    this.cluster = cluster;
    this.id = id;
  }

  /** Creates the provider with further dialect settings and policies. */
  async create(settings = {}, policies = {}) {
    const body = { id: this.id, dialect: { ...this.dialect, ...settings }, ...policies };
    await this.cluster.ok('operator', 'POST', this.collection, body);
    return this;
  }

  update(body) {
    return this.cluster.ok('operator', 'PATCH', `${this.collection}/${this.id}`, body);
  }

  /** A new player with money and a session: { player, currency, token, session }. */
  async newWallet(amount = '100', currency = 'EUR') {
    const player = `player-${randomUUID()}`;
    await this.cluster.addPlayer(player, amount, currency);
    return this.launch({ player, currency });
  }

  /** The same wallet with a new session. */
  async launch({ player, currency }) {
    const body = { player, currency, provider: this.id, game: 'lobby' };
    const { token, id } = await this.cluster.ok('platform', 'POST', '/v1/sessions', body);
    return { player, currency, token, session: id };
  }

  encode(fields) {
    return JSON.stringify(fields);
  }

  /** One attempt, at the next running node. A string is sent as it is. */
  attempt(route, fields, headers) {
    const body = typeof fields === 'string' ? fields : this.encode(fields);
    const signed = this.sign(route, body);
    const { running } = this.cluster;
    const { url } = running[this.#turn++ % running.length];
    return send(url, 'POST', signed.path, { body, headers: { ...signed.headers, ...headers } });
  }

  /** Resolves to the first HTTP response to the one request that `call(client)` makes. */
  firstResponse(call) {
    return new Promise((resolve) => {
      const post = (...request) => new Promise(() => resolve(this.attempt(...request)));
      call(Object.assign(Object.create(this), { post }));
    });
  }

  /** Repeats the request until the response is final. */
  post(route, fields, headers) {
    return waitFor(`a final response to ${route}`, async () => {
      const response = await this.attempt(route, fields, headers);
      if (this.isRetryable(response)) throw new Error(response.text);
      return response;
    });
  }
}
