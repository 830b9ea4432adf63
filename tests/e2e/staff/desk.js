// Staff with allowances, for the tests of approvals.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

import { createKey } from './support.js';

export const unique = (prefix) => `${prefix}-${randomBytes(4).toString('hex')}`;
export const euros = (amount) => [{ currency: 'EUR', amount }];
export const correction = (player, amount, id = unique('c')) => ({ id, player, currency: 'EUR', amount, reason: 'goodwill' });
export const payment = (player, amount, id = unique('p')) => ({ id, player, currency: 'EUR', amount, gateway: 'bank' });
export const outcome = ({ status, body }) => (status < 300 ? status : body.code);

/** An entry with the same time as a request counts as later than that request. */
export const nextMillisecond = () => sleep(3);

/** A person with a key. By default the principal is new and has every scope. */
export async function hire(cluster, allowance, { principal = unique('agent'), ...rights } = {}) {
  const key = unique('key');
  const body = { key, principal, role: 'platform', allowance: euros(allowance), ...rights };
  const credential = await createKey(cluster, body);
  const post = (path, fields) => cluster.request(credential, 'POST', `/v1/${path}`, fields);
  return {
    key,
    principal,
    credential,
    post,
    approve: (id) => post(`approvals/${id}/approve`, { reason: 'checked' }),
    reject: (id) => post(`approvals/${id}/reject`, { reason: 'no evidence' }),
    change: (fields) => cluster.ok('operator', 'PATCH', `/v1/keys/${key}`, fields),
    /** Sends a call that must wait, and returns its approval's id. */
    async ask(path, fields) {
      await nextMillisecond();
      const { status, body, text } = await post(path, fields);
      assert.equal(status, 202, `${path}: ${text}`);
      return body.approval;
    },
  };
}

export async function balance(cluster, player) {
  const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${player}/balances`);
  return Number(balances[0]?.balance ?? 0);
}

export const read = (cluster, id) => cluster.ok('auditor', 'GET', `/v1/approvals/${id}`);
