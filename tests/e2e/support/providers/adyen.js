import { randomBytes } from 'node:crypto';

// Only this module of Adyen's library is loaded. It computes signatures and makes no request.
import validator from '@adyen/api-library/lib/src/utils/hmacValidator.js';

import { Client } from './client.js';

const HmacValidator = validator.default;

export class Adyen extends Client {
  collection = '/v1/gateways';
  secret = randomBytes(32).toString('hex').toUpperCase();
  merchantId = 'CasinoECOM';

  get dialect() {
    return { name: 'adyen', secret: this.secret, merchant_id: this.merchantId };
  }

  /** The signed NotificationRequestItem. */
  item(event) {
    const item = { merchantAccountCode: this.merchantId, ...event };
    const hmacSignature = new HmacValidator().calculateHmac({ ...item, amount: item.amount ?? {} }, this.secret);
    return { ...item, additionalData: { hmacSignature } };
  }

  /** The header of a webhook that has no items. */
  signBody(body) {
    return new HmacValidator().calculateHmac(body, this.secret);
  }

  encode({ live = 'true', ...event }) {
    return notification([this.item(event)], live);
  }

  sign(route) {
    return { path: `/g/${this.id}/${route}`, headers: {} };
  }

  isRetryable({ status, body }) {
    return (status >= 500 && body.code !== 'too_many_kept_events') || status === 429;
  }

  /** Resolves to the HTTP status. */
  async deliver(event) {
    return (await this.post('webhook', event)).status;
  }
}

export const notification = (items, live = 'true') =>
  JSON.stringify({ live, notificationItems: items.map((item) => ({ NotificationRequestItem: item })) });

export function event(eventCode, pspReference, originalReference, value, currency = 'EUR') {
  const amount = { currency, value };
  return { eventCode, pspReference, originalReference, amount, merchantReference: 'order', success: 'true' };
}

export const payment = (id, player, value, currency) =>
  ({ ...event('AUTHORISATION', id, undefined, value, currency), merchantReference: `${player}:7` });
