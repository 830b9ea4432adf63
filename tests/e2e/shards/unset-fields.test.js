// A generated client sends null for every field that its caller has not set. That must change nothing.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros, unique } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { readSpecification } from '../support/specification.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const { paths, components: { schemas } } = await readSpecification(home);
await home.ok('operator', 'POST', '/v1/rule-sets', { id: 'strict', cooling_off_s: 0 });
await home.ok('operator', 'POST', '/v1/rule-sets', { id: 'other', cooling_off_s: 0 });

const generated = (schema, fields) =>
  ({ ...Object.fromEntries(Object.keys(schemas[schema].properties).map((name) => [name, null])), ...fields });

test('these are all the fields of a request in which null has a meaning', () => {
  const found = new Set();
  function walk(schema, name) {
    const named = schema.$ref?.split('/').pop();
    const { nullable, properties = {}, items, allOf = [], oneOf = [] } = schemas[named] ?? schema;
    if (nullable) found.add(name);
    for (const [field, each] of Object.entries(properties)) walk(each, `${named ?? name}.${field}`);
    for (const each of [items ?? [], allOf, oneOf].flat()) walk(each, name);
  }
  for (const { operationId, requestBody } of Object.values(paths).flatMap(Object.values)) {
    walk(requestBody?.content?.['application/json']?.schema ?? {}, operationId);
  }
  assert.deepEqual([...found].sort(), [
    'KeyCreate.allowance', 'KeyCreate.expires_at', 'KeyCreate.scopes', // the same as absent
    'KeyUpdate.allowance', 'KeyUpdate.expires_at', 'KeyUpdate.scopes',
    'LimitChange.amount', // required, so never unset
    'PlayerUpdate.rule_set', 'PlayerUpdate.same_person_as',
  ]);
});

for (const shard of ['home', 's2']) {
  test(`an account keeps its link and its rule set (${shard})`, async () => {
    const [first, second, third] = [unique('first'), unique('second'), unique('third')];
    const patch = (player, body) => home.ok('platform', 'PATCH', `/v1/players/${player}`, body);
    async function after(body) {
      const { accounts = [], rule_set: rules } = await patch(second, body);
      return [accounts.includes(first), rules];
    }
    await site.addPlayer(first, shard);
    await site.addPlayer(third, shard);
    await home.ok('platform', 'POST', '/v1/players', { id: second, same_person_as: first, rule_set: 'strict' });

    for (const fields of [{ frozen: true, reason: 'Check' }, { frozen: false }, { reminder_s: 0 }, { same_person_as: third }]) {
      assert.deepEqual(await after(generated('PlayerUpdate', fields)), [true, 'strict']);
    }
    assert.deepEqual(await after(generated('PlayerUpdate', { rule_set: 'other' })), [true, 'other']);
    await patch(first, { status: 'self_excluded', until: '2999-01-01T00:00:00Z' });
    assert.equal((await home.ok('platform', 'GET', `/v1/players/${second}`)).status, 'self_excluded');

    assert.deepEqual(await after({ frozen: true, rule_set: null }), [true, undefined]);
    assert.deepEqual(await after({ rule_set: 'strict', same_person_as: null, reason: 'Twins' }), [false, 'strict']);
    await patch(second, { same_person_as: first });
    assert.deepEqual(await after(generated('PlayerUpdate', { reason: 'Twins' })), [false, undefined]);
  });
}

test('a key keeps its restrictions', async () => {
  const [key, expires_at] = [unique('key'), '2999-01-01T00:00:00.000Z'];
  const restricted = { scopes: ['read'], allowance: euros('5'), expires_at };
  await home.ok('operator', 'POST', '/v1/keys', { key, principal: 'anna', role: 'platform', ...restricted });
  async function after(body) {
    await home.ok('operator', 'PATCH', `/v1/keys/${key}`, body);
    const stored = await home.ok('operator', 'GET', `/v1/keys/${key}`);
    return Object.keys(restricted).filter((name) => name in stored);
  }
  for (const fields of [{ disabled: true }, { disabled: false }, { allowance: euros('7') }, { scopes: ['payments'] }]) {
    assert.deepEqual(await after(generated('KeyUpdate', fields)), ['scopes', 'allowance', 'expires_at']);
  }
  assert.deepEqual(await after({ scopes: ['read'], expires_at: null }), ['scopes', 'allowance']);
  assert.deepEqual(await after({ disabled: false, allowance: null }), ['scopes']);
  assert.deepEqual(await after(generated('KeyUpdate', {})), []);
});
