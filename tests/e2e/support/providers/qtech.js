import { send } from '../http.js';
import { waitFor } from '../util.js';
import { Client } from './client.js';

/**
 * Amounts are decimal strings, sent as JSON numbers with those digits. `more` adds or replaces
 * fields. Calls resolve to the response's body, with its HTTP status as `http` and its bytes as `text`.
 */
export class QTech extends Client {
  #turn = 0;

  get dialect() {
    return { name: 'qtech', secret: this.secret };
  }

  encode(fields) {
    return JSON.stringify(fields).replace(/"(amount|bonusBetAmount|jpPayout)":"([^"]*)"/g, '"$1":$2');
  }

  sign(route) {
    return { path: `/p/${this.id}/${route}`, headers: { 'pass-key': this.secret } };
  }

  isRetryable({ status }) {
    return status >= 500;
  }

  static #session = (token) => (token ? { 'wallet-session': token } : {});
  static #result = ({ status, body, text }) => Object.defineProperty({ http: status, ...body }, 'text', { value: text });

  async #get(what, { player, token }) {
    const { path, headers } = this.sign(`accounts/${encodeURIComponent(player)}/${what}?gameId=TK-slot`);
    return waitFor(`a final response to ${what}`, async () => {
      const { running } = this.cluster;
      const { url } = running[this.#turn++ % running.length];
      const response = await send(url, 'GET', path, { headers: { ...headers, ...QTech.#session(token) } });
      if (this.isRetryable(response)) throw new Error(response.text);
      return QTech.#result(response);
    });
  }

  verifySession(wallet) {
    return this.#get('session', wallet);
  }

  balance(wallet) {
    return this.#get('balance', wallet);
  }

  async call(route, { player, currency, token }, fields) {
    const created = '2026-10-22T20:34:59.703+08:00[Asia/Shanghai]';
    const body = { playerId: player, currency, created, ...fields };
    return QTech.#result(await this.post(route, body, QTech.#session(token)));
  }

  debit(wallet, txnId, amount, more) {
    const fields = { txnType: 'DEBIT', txnId, amount, roundId: 'round', gameId: 'TK-slot', completed: 'false' };
    return this.call('transactions', wallet, { ...fields, ...more });
  }

  credit(wallet, txnId, betId, amount, more) {
    const fields = { txnType: 'CREDIT', txnId, betId, amount, roundId: 'round', gameId: 'TK-slot', completed: 'true' };
    return this.call('transactions', wallet, { ...fields, ...more });
  }

  rollback(wallet, txnId, betId, amount, more) {
    const fields = { txnId, betId, amount, roundId: 'round', gameId: 'TK-slot', completed: 'true' };
    return this.call('transactions/rollback', wallet, { ...fields, ...more });
  }

  reward({ player, currency }, txnId, amount) {
    const fields = { rewardType: 'TOURNAMENT_REWARD', rewardTitle: 'Spring cup', txnId, amount };
    return this.call('bonus/rewards', { player, currency }, fields);
  }
}
