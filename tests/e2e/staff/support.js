// Helpers of the staff tests.
import assert from 'node:assert/strict';

/** Returns the new key's credential. A name in use is the same person's. */
export async function createKey(cluster, fields) {
  const { status, body, text } = await cluster.request('operator', 'POST', '/v1/keys', fields);
  if (body.code === 'name_in_use') {
    const unasked = [!fields.expires_at && 'expires_at', !fields.scopes && 'scopes', !fields.scopes && !fields.allowance && 'allowance'].filter(Boolean);
    return createKey(cluster, { ...fields, same_owner: true, clear: [...(fields.clear ?? []), ...unasked] });
  }
  assert.equal(status, 201, text);
  return body.credential;
}

/** Creates a platform key with exactly these rights, so also without an allowance, and returns its credential. */
export function addStaff(cluster, principal, rights = {}) {
  const lifts = rights.scopes && !rights.allowance && !rights.service;
  return createKey(cluster, { principal, role: 'platform', ...rights, ...(lifts && { clear: ['allowance'] }) });
}
