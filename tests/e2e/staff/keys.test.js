// A key's scopes, allowance and expiry: how they are set, shown and carried to shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { signedPost } from '../support/secrets.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;

const create = (body) => home.request('operator', 'POST', '/v1/keys', { principal: 'ann', role: 'platform', same_owner: true, ...body });
const patch = (key, body) => home.request('operator', 'PATCH', `/v1/keys/${key}`, body);
const rightsOf = ({ scopes, allowance, expires_at }) => ({ scopes, allowance, expires_at });
const SHARDS = ['s2', 'home'];
const FAR = '2999-01-01T00:00:00.000Z';

test('rights are stored, shown and carried to every shard', async () => {
  const allowance = [{ currency: 'EUR', amount: '500' }];
  const { body } = await create({ key: 'shown', scopes: ['payments', 'read'], allowance, expires_at: FAR });
  const expected = { scopes: ['read', 'payments'], allowance: [{ currency: 'EUR', amount: '500.00000' }], expires_at: FAR };
  const { keys } = await home.ok('auditor', 'GET', '/v1/keys');
  const whoami = await s2.ok(body.credential, 'GET', '/v1/whoami');
  for (const shown of [body, keys.find(({ key }) => key === 'shown'), whoami]) assert.deepEqual(rightsOf(shown), expected);

  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home&limit=1');
  assert.match(actions[0].detail, /scopes=read,payments allowance=EUR:500 expires_at_ms=\d+$/);
});

test('an update changes only what it names, and null lifts a restriction', async () => {
  await create({ key: 'changed', scopes: ['read'], expires_at: FAR });
  await patch('changed', { disabled: true });
  const limited = (await patch('changed', { allowance: [] })).body;
  assert.deepEqual(rightsOf(limited), { scopes: ['read'], allowance: [], expires_at: FAR });
  assert.equal(limited.disabled, true);
  const lifted = (await patch('changed', { clear: ['scopes', 'expires_at'], disabled: false })).body;
  assert.deepEqual(rightsOf(lifted), { scopes: undefined, allowance: [], expires_at: undefined });
  assert.equal(lifted.disabled, false);
});

test('bad rights are rejected and leave no key', async () => {
  const euros = (amount) => ({ currency: 'EUR', amount });
  for (const [body, code] of [
    [{ scopes: ['everything'] }, 'malformed'],
    [{ scopes: 'read' }, 'malformed'],
    [{ scopes: ['read'], role: 'auditor', principal: 'audit' }, 'malformed'],
    [{ allowance: [euros('1'), euros('2')] }, 'malformed'],
    [{ allowance: [euros('-1')] }, 'bad_amount'],
    [{ allowance: [euros('0.000001')] }, 'bad_amount'],
    [{ allowance: [{ currency: 'XXX', amount: '1' }] }, 'unknown_currency'],
    [{ expires_at: '2001-01-01T00:00:00Z' }, 'malformed'],
  ]) {
    assert.equal((await create({ key: 'bad', principal: 'newcomer', ...body })).body.code, code, JSON.stringify(body));
  }
  assert.equal((await home.request('operator', 'GET', '/v1/keys/bad')).status, 404);
  assert.equal((await patch('root', { scopes: ['read'] })).status, 400);
  assert.equal((await patch('root', {})).status, 400);
});

test('one operator key stays enabled and never expires', async () => {
  await create({ key: 'temporary', principal: 'otto', role: 'operator', expires_at: FAR });
  assert.equal((await patch('root', { expires_at: FAR })).body.code, 'last_operator');
  assert.equal((await patch('root', { disabled: true })).body.code, 'last_operator');
  assert.equal((await patch('temporary', { disabled: true })).status, 200);
});

/** A bearer key, a signing key and two streams, all used before the keys' common expiry. */
async function useExpiringKeys(lifetimeMs = 1000) {
  const expiry = Date.now() + lifetimeMs;
  const expires_at = new Date(expiry).toISOString();
  const signer = (await create({ principal: 'demo', role: 'provider', kind: 'hmac', expires_at })).body;
  const { credential } = (await create({ principal: 'audit', role: 'auditor', expires_at })).body;
  const [node] = s2.nodes;
  const statuses = async () => [
    (await node.request(credential, 'GET', '/v1/whoami')).status,
    (await signedPost(node, signer, '/v1/bets', {})).status,
  ];
  const follow = (shard) =>
    fetch(`${node.url}/v1/ledger/stream?shard=${shard}`, { headers: { authorization: `Bearer ${credential}` } });
  const before = credential && (await statuses());
  const streams = await Promise.all(SHARDS.map(follow));
  return Date.now() < expiry ? { before, statuses, streams, follow } : useExpiringKeys(2 * lifetimeMs);
}

test('an expired key gets 401 although it is cached, and its streams end', { timeout: 120_000 }, async () => {
  const { before, statuses, streams, follow } = await useExpiringKeys();
  assert.deepEqual([...before, ...streams.map(({ status }) => status)], [200, 400, 200, 200]);
  for (const i of streams.keys()) {
    let stream = streams[i];
    for (; stream.ok; stream = await follow(SHARDS[i])) await stream.text();
    assert.equal(stream.status, 401);
  }
  assert.deepEqual(await statuses(), [401, 401]);
});

test("the install guide's strict provider takes a bet once florinctl has opened a session", async () => {
  await home.ctlOk('provider', 'add', 'studio', '--profile', 'strict');
  await site.addPlayer('alice', 's2', '100');
  const key = await home.addKey('studio', 'provider');
  const bet = (id) => home.ctl('--key', key, 'bet', id, 'alice', 'EUR', '2.50', '--round', 'r-1', '--game', 'roulette');
  assert.equal((await bet('early')).code, 1);
  await home.ctlOk('session', 'open', 'alice', 'studio', 'roulette');
  assert.equal((await bet('bet-1')).code, 0);
});

test('florinctl creates, changes and disables the keys of staff', async () => {
  const ctl = async (...args) => JSON.parse(await home.ctlOk('--json', ...args));
  const file = home.write('dee.key', `dee-1.${'s'.repeat(32)}`);
  const add = ['key', 'add', 'dee', 'platform', '--credential-file', file, '--if-missing', '--preset', 'payments'];
  const limits = ['--allowance', 'EUR:500', '--expires', '2999-01-01'];
  const allowance = [{ currency: 'EUR', amount: '500.00000' }];
  assert.deepEqual(rightsOf(await ctl(...add, ...limits)), { scopes: ['read', 'payments'], allowance, expires_at: FAR });
  await ctl(...add, ...limits);
  assert.match((await home.ctl(...add)).stderr, /exists with other scopes, allowance or expiry/);
  assert.deepEqual((await ctl('key', 'add', 'dee', 'platform', '--scopes', 'corrections', '--same-owner')).allowance, []);

  const changed = await ctl('key', 'set', 'dee-1', '--scopes', 'read, players', '--expires', 'never');
  assert.deepEqual(rightsOf(changed), { scopes: ['read', 'players'], allowance, expires_at: undefined });
  assert.match(await home.ctlOk('key', 'list', '--principal', 'dee'), /dee-1 .* EUR:500.00000 +read,players/);
  assert.equal((await home.ctl('key', 'set', 'dee-1', '--preset', 'boss')).code, 2);
  assert.deepEqual(await ctl('key', 'presets'), await home.ok('operator', 'GET', '/v1/staff-presets'));

  await home.ctlOk('key', 'disable-all', 'dee');
  assert.deepEqual((await ctl('key', 'list', '--principal', 'dee')).keys.map(({ disabled }) => disabled), [true, true]);
  assert.equal((await home.ctl('key', 'disable-all', 'nobody')).code, 1);
});

test('florinctl warns of a key with which a person can move any amount', async () => {
  const warned = async (...args) => (await home.ctl('key', ...args)).stderr;
  await create({ key: 'eve-old', principal: 'eve' });
  assert.match(await warned('add', 'eve', 'platform', '--preset', 'finance', '--same-owner'), /key eve-old of eve has no allowance/);
  assert.match(await warned('set', 'eve-old', '--preset', 'support', '--allowance', 'any'), /key eve-old of eve has no allowance/);
  assert.equal(await warned('set', 'eve-old', '--allowance', 'EUR:5'), '');
});
