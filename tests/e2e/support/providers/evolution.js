import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { Client } from './client.js';

/** An amount may be a string, which is sent as a JSON number with exactly those characters. */
export class Evolution extends Client {
  get dialect() {
    return { name: 'evolution', secret: this.secret };
  }

  encode(fields) {
    return JSON.stringify(fields).replace(/"amount":"([^"]*)"/g, '"amount":$1');
  }

  sign(route) {
    return { path: `/p/${this.id}/${route}?authToken=${encodeURIComponent(this.secret)}` };
  }

  isRetryable({ status, body }) {
    return status >= 500 || body.status === 'TEMPORARY_ERROR';
  }

  async call(route, { player, token, currency }, more) {
    const fields = { sid: token, userId: player, currency, uuid: randomUUID(), ...more };
    const { status, body } = await this.post(route, fields);
    assert.deepEqual([status, body.uuid], [200, fields.uuid]);
    return body;
  }

  transact(route, wallet, transaction) {
    const table = { id: 'table', vid: null };
    const game = { id: wallet.round ?? 'round', type: 'roulette', details: { table } };
    return this.call(route, wallet, { game, transaction });
  }

  balance(wallet) {
    return this.call('balance', wallet, { game: null });
  }

  debit(wallet, refId, amount, id = `D${refId}`) {
    return this.transact('debit', wallet, { id, refId, amount });
  }

  credit(wallet, refId, amount, id = `C${refId}`) {
    return this.transact('credit', wallet, { id, refId, amount });
  }

  promo(wallet, id, amount, more) {
    const promoTransaction = { type: 'FreeRoundPlayableSpent', id, amount, ...more };
    return this.call('promo_payout', wallet, { game: { id: 'round' }, promoTransaction });
  }

  cancel(wallet, refId, amount, id = `D${refId}`) {
    return this.transact('cancel', wallet, { id, refId, amount });
  }
}
