// Secret box keys, and requests that depend on a stored secret.
import { createHash, createHmac, randomBytes } from 'node:crypto';

import { send } from './http.js';

export const newBoxKey = () => randomBytes(32).toString('hex');

/** Creates an HMAC key of the provider demo. Resolves to { key, secret }. */
export const addHmacKey = (cluster, key) =>
  cluster.ok('operator', 'POST', '/v1/keys', { key, principal: 'demo', role: 'provider', kind: 'hmac' });

/** One signed POST, not retried. */
export function signedPost(node, { key, secret }, path, fields) {
  const body = JSON.stringify(fields);
  const now = String(Date.now());
  const text = ['POST', path, now, createHash('sha256').update(body).digest('hex')].join('\n');
  const signature = createHmac('sha256', secret).update(text).digest('hex');
  const headers = { 'florin-key': key, 'florin-timestamp': now, 'florin-signature': signature };
  return send(node.url, 'POST', path, { body, headers });
}

/** Restarts the node with these files as secret_box_file and secret_box_accept_file. */
export async function restartWithKeys(node, file, accepted) {
  await node.stop();
  Object.assign(node.config, { secret_box_file: file, secret_box_accept_file: accepted });
  await node.start().ready();
}
