export { WebhookVerificationError } from 'standardwebhooks';

export { Florin } from './client.js';
export * from './errors.js';
export { type Delivery, verifyWebhook } from './events.js';
export type * from './types.js';
