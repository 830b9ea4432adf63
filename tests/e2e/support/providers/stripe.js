import { randomUUID } from 'node:crypto';

import StripeLibrary from 'stripe';

import { Client } from './client.js';

/** Events are signed by Stripe's own library, which makes no request. */
export class Stripe extends Client {
  collection = '/v1/gateways';
  secret = `whsec_${randomUUID()}`;
  clockOffsetS = 0;

  get dialect() {
    return { name: 'stripe', secret: this.secret };
  }

  sign(route, payload) {
    const timestamp = Math.floor(Date.now() / 1000) + this.clockOffsetS;
    const options = { payload, timestamp, secret: this.secret };
    const signature = StripeLibrary.webhooks.generateTestHeaderString(options);
    return { path: `/g/${this.id}/${route}`, headers: { 'stripe-signature': signature } };
  }

  /** An event that waits for its payment or currency is left for the test to send again. */
  isRetryable({ status, body }) {
    return (status >= 500 && !body.code.startsWith('unknown_')) || status === 429;
  }

  /** Resolves to the HTTP status. */
  async deliver(event) {
    return (await this.post('webhook', event)).status;
  }
}

export function event(type, object) {
  return { id: `evt_${randomUUID()}`, object: 'event', type, livemode: true, data: { object } };
}

export function payment(id, player, amount, currency = 'eur') {
  const intent = { id, amount_received: amount, currency, metadata: { player } };
  return event('payment_intent.succeeded', intent);
}

export function refund(id, intent, amount, status = 'succeeded') {
  const type = { pending: 'refund.created', failed: 'refund.failed' }[status] ?? 'refund.updated';
  return event(type, { id, amount, currency: 'eur', payment_intent: intent, status });
}

export function dispute(id, intent, amount, change = 'funds_withdrawn') {
  return event(`charge.dispute.${change}`, { id, amount, currency: 'eur', payment_intent: intent });
}

/** The event with further fields in its object. */
export function amended(original, fields) {
  return { ...original, data: { object: { ...original.data.object, ...fields } } };
}

/** `request` is the id of the API call that caused the event. */
export function partialCapture(id, player, captured, authorized, request = null) {
  const intent = { amount: authorized, capture_method: 'manual' };
  return { ...amended(payment(id, player, captured), intent), request: { id: request } };
}

export function refundCreated(id, intent, amount, request = null) {
  return { ...refund(id, intent, amount), type: 'refund.created', request: { id: request } };
}

/** `moved` has the amounts of the balance transactions, in the account's `currency`. */
export function partlyWon(id, intent, amount, moved, currency = 'eur') {
  return amended(dispute(id, intent, amount, 'funds_reinstated'), {
    status: 'lost',
    balance_transactions: moved.map((each) => ({ amount: each, currency, fee: 1500 })),
  });
}

export function closed(id, intent, amount, moved, status = 'lost') {
  return { ...amended(partlyWon(id, intent, amount, moved), { status }), type: 'charge.dispute.closed' };
}

/** The event of each amount in `moved`, with the balance transactions so far, newest first. */
export function disputeHistory(id, intent, amount, moved, currency = 'eur', rates = []) {
  const all = moved.map((each, n) => ({
    id: `txn_${n}`, amount: each, currency, created: n, exchange_rate: rates[n],
  }));
  return moved.map((each, n) =>
    amended(dispute(id, intent, amount, each < 0 ? 'funds_withdrawn' : 'funds_reinstated'), {
      status: each < 0 ? 'appeal_needs_response' : 'lost',
      balance_transactions: all.slice(0, n + 1).reverse(),
    }),
  );
}
