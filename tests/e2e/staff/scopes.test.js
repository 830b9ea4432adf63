// Every route against every scope. The expectation is `x-florin-scopes` in openapi.yaml, so a new
// route that a platform key may call needs that line and `.needs` in api/v1/routes.c.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { addStaff } from './support.js';

const source = (file) => readFileSync(join(ROOT, file), 'utf8');
const SPEC = source('api/openapi.yaml');
const listIn = (text, name) => new RegExp(`${name}: \\[(.*?)\\]`).exec(text)?.[1].split(', ').filter(Boolean);
const SCOPES = listIn(SPEC.slice(SPEC.indexOf('\n    Scopes:\n')), 'enum');

// These routes check the key in their handler, so they need a valid request. All others get an
// unknown parameter, which is rejected after authorization and before anything changes.
const BODIES = {
  'POST /v1/login': { player: 'ann', password: 'her password' },
  'POST /v1/sessions': { player: 'ann', provider: 'demo', game: 'slots' },
};

function operation(method, path) {
  const item = SPEC.split(/\n {2}(?=\/)/).find((text) => text.startsWith(`${path}:`));
  return item?.split(/\n {4}(?=\w+:\n)/).find((text) => text.startsWith(`${method.toLowerCase()}:`));
}

const routes = [...source('api/v1/routes.c').matchAll(/"(\w+)",\s+"(\/v1\/.*?)",\s+([\w |]+)/g)].map(([, method, path, roles]) => ({
  name: `${method} ${path}`,
  method,
  path,
  forStaff: /PLATFORM|READERS/.test(roles) || `${method} ${path}` in BODIES,
  isPublic: roles === 'ANYBODY',
  scopes: listIn(operation(method, path) ?? '', 'x-florin-scopes') ?? (method === 'GET' ? ['read'] : undefined),
}));

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
await site.addPlayer('ann', 'home');
await home.ok('platform', 'POST', '/v1/players/ann/password', { password: 'her password' });

test('every route of a platform key has a scope', () => {
  assert.ok(routes.length > 80 && SCOPES.length >= 9);
  const lacking = routes.filter(({ forStaff, scopes }) => forStaff && !scopes);
  assert.deepEqual(lacking.map(({ name }) => name), [], 'these lack x-florin-scopes');
});

for (const held of [[], ...SCOPES.map((scope) => [scope])]) {
  test(`a key with the scopes [${held}] reaches exactly its routes`, async () => {
    const key = await addStaff(home, `only-${held}`, { scopes: held });
    for (const { name, method, path, forStaff, isPublic, scopes } of routes) {
      if (isPublic && !forStaff) continue;
      const target = path.replaceAll(/\{\w+\}/g, '9') + (BODIES[name] ? '' : '?unknown=1');
      const { status, body } = await s2.request(key, method, target, BODIES[name]);
      if (forStaff && (scopes.length === 0 || scopes.includes(held[0]))) {
        assert.ok([200, 201, 400, 404].includes(status), `${name}: ${status} ${body?.detail}`);
        continue;
      }
      assert.equal(status, 403, name);
      if (forStaff) assert.ok(body.detail.includes(`scope ${scopes.join(' or ')},`), `${name}: ${body.detail}`);
    }
  });
}

test('a change of scopes reaches a key that is cached, also on another shard', async () => {
  const key = await addStaff(home, 'narrowed', { scopes: ['read'] });
  const read = async () => (await s2.request(key, 'GET', '/v1/ledger/position?shard=home')).status;
  assert.equal(await read(), 200);
  await home.ok('operator', 'PATCH', `/v1/keys/${key.split('.')[0]}`, { scopes: ['players'] });
  assert.equal(await read(), 403);
});

test('a key with an allowance ends sessions, but only one without acts for a player', async () => {
  await site.addPlayer('bea', 's2');
  const scopes = ['read', 'sessions'];
  const lobby = await addStaff(home, 'lobby', { scopes });
  const person = await addStaff(home, 'sue', { scopes, allowance: [] });
  const login = { player: 'bea', password: 'her password' };
  const game = { player: 'bea', provider: 'demo', game: 'slots' };
  const { id: session } = await home.ok(lobby, 'POST', '/v1/sessions', game);
  const calls = [['players/bea/password', { password: login.password }], ['login', login], ['sessions', game], [`sessions/${session}/rotate`]];
  for (const [path, fields] of calls) {
    const { status, body } = await home.request(person, 'POST', `/v1/${path}`, fields);
    assert.equal(status, 403, path);
    assert.match(body.detail, /key without an allowance/);
    await home.ok(lobby, 'POST', `/v1/${path}`, fields);
  }
  assert.equal((await home.ok(person, 'GET', `/v1/sessions/${session}`)).token, undefined);
  await home.ok(person, 'DELETE', `/v1/sessions/${session}`);
});

test('no preset imports, and only a supervisor approves or acts as a player', async () => {
  const { presets } = await home.ok('operator', 'GET', '/v1/staff-presets');
  const having = (scope) => presets.filter(({ scopes }) => scopes.includes(scope)).map(({ name }) => name);
  assert.deepEqual(having('read'), ['support', 'payments', 'finance', 'supervisor', 'compliance']);
  assert.deepEqual(having('compliance'), ['compliance']);
  assert.deepEqual([having('imports'), having('approve'), having('sessions')], [[], ['supervisor'], ['supervisor']]);
});
