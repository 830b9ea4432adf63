// A null in an update means that the field was not sent. Only `clear` empties a field.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros, hire, unique } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { readSpecification } from '../support/specification.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const { components: { schemas } } = await readSpecification(home);
await home.ok('operator', 'POST', '/v1/rule-sets', { id: 'strict', cooling_off_s: 0 });
await home.ok('operator', 'POST', '/v1/rule-sets', { id: 'other', cooling_off_s: 0 });

/** As a generated client sends it. */
const generated = (schema, fields) =>
  ({ ...Object.fromEntries(Object.keys(schemas[schema].properties).map((name) => [name, null])), ...fields });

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

    assert.deepEqual(await after({ frozen: true, rule_set: null, same_person_as: null, reason: 'Twins' }), [true, 'other']);
    assert.deepEqual(await after(generated('PlayerUpdate', { clear: ['rule_set'] })), [true, undefined]);
    assert.deepEqual(await after({ rule_set: 'other', clear: ['same_person_as'], reason: 'Twins' }), [false, 'other']);
  });
}

test('a key keeps its restrictions', async () => {
  const [key, expires_at] = [unique('key'), '2999-01-01T00:00:00.000Z'];
  const restricted = { scopes: ['read'], allowance: euros('5'), expires_at };
  await home.ok('operator', 'POST', '/v1/keys', { key, principal: 'anna', role: 'platform', same_owner: true, ...restricted });
  async function after(body) {
    await home.ok('operator', 'PATCH', `/v1/keys/${key}`, body);
    const stored = await home.ok('operator', 'GET', `/v1/keys/${key}`);
    return Object.keys(restricted).filter((name) => name in stored);
  }
  for (const fields of [{ disabled: true }, { disabled: false }, { allowance: euros('7') }, { scopes: ['payments'] }]) {
    assert.deepEqual(await after(generated('KeyUpdate', fields)), ['scopes', 'allowance', 'expires_at']);
  }
  assert.deepEqual(await after({ scopes: ['read'], expires_at: null }), ['scopes', 'allowance', 'expires_at']);
  for (const body of [{ allowance: null }, generated('KeyUpdate', {})]) {
    assert.match((await home.request('operator', 'PATCH', `/v1/keys/${key}`, body)).body.detail, /name it in clear/);
  }
  for (const name of Object.keys(restricted)) {
    await after(restricted);
    assert.deepEqual(await after(generated('KeyUpdate', { clear: [name] })), Object.keys(restricted).filter((each) => each !== name));
  }
  for (const body of [{ clear: ['disabled'] }, { clear: ['scopes'], scopes: [] }, { clear: [], scopes: null }]) {
    assert.equal((await home.request('operator', 'PATCH', `/v1/keys/${key}`, body)).status, 400);
  }
});

test('removing a limit and excluding for good must be stated', async () => {
  await site.addPlayer('eve', 's2');
  const patch = async (body, who = 'platform') => (await home.request(who, 'PATCH', '/v1/players/eve', body)).body;
  const limits = (more) => ({ limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', ...more }] });
  const before = await patch(limits({ amount: '100', remove: false }));
  for (const [body, detail] of [
    [limits({ amount: null }), /missing field: amount.*"remove": true/],
    [{ rule_set: null }, /name it in clear/],
    [generated('PlayerUpdate', { reason: 'Twins' }), /name it in clear/],
    [limits({ amount: null, remove: false }), /missing field: amount/],
    [limits({}), /missing field: amount/],
    [limits({ amount: '5', remove: true }), /takes no amount/],
    [{ status: 'self_excluded', until: null }, /name until in clear/],
    [{ frozen: true, clear: ['until'] }, /requires the status/],
    [{ rule_set: 'strict', clear: ['rule_set'] }, /either set this field or/],
    [{ clear: ['same_person_as'] }, /requires the field reason/],
    ...['rule_set', {}, [null], [''], ['limits'], ['rule_set', 'rule_set']].map((clear) => [{ frozen: true, clear }, /clear: expected a list/]),
  ]) assert.match((await patch(body)).detail, detail);
  const { credential } = await hire(home, '0', { scopes: ['players'] });
  assert.equal((await patch({ clear: ['same_person_as'], reason: 'Twins' }, credential)).status, 403);
  assert.deepEqual(await home.ok('platform', 'GET', '/v1/players/eve'), before);

  assert.equal((await patch({ ...limits({ remove: true }), clear: null })).limits[0].pending.amount, null);
  const { status, until } = await patch({ status: 'self_excluded', until: null, clear: ['until'] });
  assert.deepEqual([status, until], ['self_excluded', undefined]);
});
