// A person's keys: the default allowance, one name for one person, and the audit log under that name.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { correction, euros, nextMillisecond, outcome } from './desk.js';

const cluster = await startCluster({ nodes: 1, config: { http_threads: 16 } });
after(() => cluster.stop());
await cluster.addPlayer('alice');

const create = (principal, fields) => cluster.request('operator', 'POST', '/v1/keys', { principal, role: 'platform', ...fields });
const created = async (principal, fields) => {
  const { status, body, text } = await create(principal, fields);
  assert.equal(status, 201, text);
  return body;
};
const credits = async ({ credential }) => (await cluster.request(credential, 'POST', '/v1/corrections', correction('alice', '100000'))).status;
const scopes = ['read', 'corrections'];

test('a key with scopes moves nothing alone, unless it is a service key or its allowance is lifted', async () => {
  assert.equal(await credits(await created('ann', { scopes })), 202);
  assert.equal(await credits(await created('back-end', { scopes, service: true })), 200);
  assert.equal(await credits(await created('ben', { scopes, clear: ['allowance'] })), 200);
  const byCtl = JSON.parse(await cluster.ctlOk('--json', 'key', 'add', 'cat', 'platform', '--scopes', scopes.join(), '--allowance', 'any'));
  assert.equal(await credits(byCtl), 200);
});

test('a key that gets its first scopes gets an allowance of zero, and a later change keeps the allowance', async () => {
  const key = await created('dan');
  const change = (fields) => cluster.ok('operator', 'PATCH', `/v1/keys/${key.key}`, fields);
  await change({ scopes });
  assert.equal(await credits(key), 202);
  await change({ allowance: euros('5') });
  assert.equal((await change({ scopes: ['read'] })).allowance[0].amount, '5.00000');
});

test("the doctor names a person's keys without an allowance", async () => {
  const unrestricted = await created('eve');
  await created('eve', { scopes, same_owner: true });
  const disabled = await created('fay', { scopes, clear: ['allowance'] });
  await cluster.ctlOk('key', 'disable', disabled.key);
  const { stdout } = await cluster.ctl('doctor');
  assert.deepEqual([...stdout.matchAll(/key \w+ of (\S+) has no allowance/g)].map(([, name]) => name).sort(), ['ben', 'cat', 'eve']);
  assert.ok(stdout.includes(unrestricted.key));
});

test("a person's name, or one that is cut off, needs a deliberate choice", async () => {
  await created('gus', { scopes });
  for (const fields of [{ scopes }, {}, { scopes, service: true }]) assert.equal(outcome(await create('gus', fields)), 'name_in_use');
  await created('hal', { role: 'operator' });
  assert.equal(outcome(await create('hal', { role: 'operator', same_owner: false })), 'name_in_use');
  await created('hal', { role: 'operator' }); // a rotation
  await cluster.ctlOk('key', 'disable-all', 'hal');
  const { code, stderr } = await cluster.ctl('key', 'add', 'hal', 'operator');
  assert.equal(code, 1);
  assert.match(stderr, /hal already has a key.*--same-owner/);
  await cluster.ctlOk('key', 'add', 'hal', 'operator', '--same-owner');
  await cluster.ctlOk('key', 'disable-all', 'back-end');
  await created('back-end', { scopes, service: true });
});

test("a further key keeps the person's last day, and a script can repeat its creation", async () => {
  const { expires_at: lastDay } = await created('ida', { scopes, expires_at: '2099-01-01T00:00:00Z' });
  const add = ['key', 'add', 'ida', 'platform', '--scopes', 'read', '--same-owner'];
  const file = cluster.write('ida.key', `ida-2.${'s'.repeat(32)}`);
  for (let i = 0; i < 2; i++) await cluster.ctlOk(...add, '--credential-file', file, '--if-missing');
  assert.equal((await cluster.ok('operator', 'GET', '/v1/keys/ida-2')).expires_at, lastDay);
  assert.equal(JSON.parse(await cluster.ctlOk('--json', ...add, '--expires', 'never')).expires_at, undefined);
});

test("a further key keeps the person's last day although a newer key has expired", async () => {
  const { expires_at: lastDay } = await created('ike', { scopes, expires_at: '2099-01-01T00:00:00Z' });
  const brief = await created('ike', { scopes, same_owner: true });
  await waitFor('a change of the expiry', async () => (await cluster.request('operator', 'PATCH', `/v1/keys/${brief.key}`,
    { expires_at: new Date(Date.now() + 200).toISOString() })).status === 200);
  await waitFor('the expiry', async () => (await cluster.request(brief.credential, 'GET', '/v1/players/alice')).status === 401);
  assert.equal((await created('ike', { scopes, same_owner: true })).expires_at, lastDay);
});

const LAST_DAY = '2099-01-01T00:00:00.000Z';

test("an operator's or auditor's further key cannot drop the last day unasked", async () => {
  for (const role of ['operator', 'auditor']) {
    await created(`last-${role}`, { role, expires_at: LAST_DAY });
    assert.equal(outcome(await create(`last-${role}`, { role })), 'name_in_use');
    assert.equal((await created(`last-${role}`, { role, same_owner: true })).expires_at, LAST_DAY);
    await created(`last-${role}`, { role, expires_at: '2099-06-01T00:00:00Z' }); // a program's rotation
  }
});

test('the last day is that of the working key, and must be stated if none works', async () => {
  const first = await created('lea', { scopes, expires_at: LAST_DAY });
  await nextMillisecond();
  const further = { scopes, same_owner: true };
  const mistake = await created('lea', { ...further, clear: ['expires_at'] });
  await cluster.ctlOk('key', 'disable', mistake.key);
  const second = await created('lea', further);
  assert.equal(second.expires_at, LAST_DAY);
  for (const { key } of [first, second]) await cluster.ctlOk('key', 'disable', key);
  assert.match((await create('lea', further)).body.detail, /No key of lea works.*2099-01-01/);
  await created('lea', { ...further, expires_at: LAST_DAY });
});

test('after the last day, a further key needs a new one', async () => {
  const { key, credential } = await created('max', { scopes });
  await waitFor('a change of the expiry', async () => (await cluster.request('operator', 'PATCH', `/v1/keys/${key}`,
    { expires_at: new Date(Date.now() + 200).toISOString() })).status === 200);
  await waitFor('the expiry', async () => (await cluster.request(credential, 'GET', '/v1/players/alice')).status === 401);
  const add = ['key', 'add', 'max', 'platform', '--scopes', 'read', '--same-owner'];
  assert.match((await cluster.ctl(...add)).stderr, /No key of max works.*--expires DATE or never/);
  await cluster.ctlOk(...add, '--expires', 'never');
});

test("a person's further key gets no scope unasked, also after a service key of that name", async () => {
  await created('sue', { scopes });
  await created('sue', { scopes, service: true, same_owner: true });
  assert.equal(outcome(await create('sue', {})), 'name_in_use');
  assert.match((await cluster.ctl('key', 'add', 'sue', 'platform', '--same-owner')).stderr, /would let sue do everything.*--scopes any/);
});

test("a person's further key moves nothing alone, even without scopes", async () => {
  await created('ivy', { scopes });
  assert.equal(await credits(await created('ivy', { same_owner: true, clear: ['scopes'] })), 202);
  const add = ['key', 'add', 'ivy', 'platform', '--same-owner', '--scopes', 'any'];
  const credential = `ivy-2.${'s'.repeat(32)}`;
  for (let i = 0; i < 2; i++) await cluster.ctlOk(...add, '--credential-file', cluster.write('ivy.key', credential), '--if-missing');
  assert.equal(await credits({ credential }), 202);
  assert.equal(await credits(JSON.parse(await cluster.ctlOk('--json', ...add, '--allowance', 'any'))), 200);
  await created('nightly');
  assert.equal(await credits(await created('nightly', { same_owner: true })), 200, 'a program stays unrestricted');
});

test("a key's events are found under its owner's name", async () => {
  const { key } = await created('jo', { scopes });
  await cluster.ctlOk('key', 'disable-all', 'jo');
  const { actions } = await cluster.ok('auditor', 'GET', '/v1/audit?subject=jo');
  assert.deepEqual(actions.map(({ call, subject }) => [call, subject]), [['key_update', key], ['key_create', key]]);
  assert.equal(actions[0].detail, 'owner=jo disabled=true');
  await created('kim', { key: 'kim' }); // one name for both
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/audit?subject=kim')).actions.length, 1);
  await cluster.ctlOk('verify');
});

test('a new name cannot differ from an earlier one only in case, or be a dot segment', async () => {
  const add = async (principal) => (await cluster.request('operator', 'POST', '/v1/keys', { principal, role: 'platform', scopes: ['read'] })).body;
  await cluster.ok('operator', 'PATCH', `/v1/keys/${(await add('marta')).key}`, { disabled: true });
  assert.match((await add('Marta')).detail, /^marta already has a key, and this name differs only in case/);
  assert.equal((await add('..')).code, 'bad_id');
});
