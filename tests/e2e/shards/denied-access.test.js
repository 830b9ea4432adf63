// The log's lines about 401 and 403.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { send } from '../support/http.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1, config: { http_trusted_proxies: '127.0.0.1' } });
after(() => site.stop());
const { home } = site;
const [node] = home.nodes;
const SECRET = 'not-to-be-logged';
const linesWith = (text) => node.log().split('\n').filter((line) => line.includes('"access denied"') && line.includes(text));
const lineWith = (text) => waitFor(`a line with ${text}`, () => linesWith(text)[0]);

async function logged(method, path, options) {
  const { headers } = await send(node.url, method, path, options);
  const line = await lineWith(`request=${headers['florin-request-id']} `);
  assert.ok(!line.includes(SECRET), line);
  return line;
}

test('a wrong key or role is logged, with the id of a key that exists', async () => {
  const { credential } = await home.ok('operator', 'POST', '/v1/keys', { key: 'k1', principal: 'kim', role: 'platform' });
  const withKey = (key, headers) => logged('GET', `/v1/keys/${SECRET}`, { key, headers });
  assert.match(await withKey(`k1.${SECRET}`), /route=\/v1\/keys\/{id} from=127.0.0.1 status=401 code=bad_credentials principal=- key=k1$/);
  assert.match(await withKey(credential), /status=403 code=forbidden principal=kim key=k1$/);
  for (const key of [`${SECRET}.k1`, SECRET, undefined]) assert.match(await withKey(key), /key=-$/);
  await home.addKey('other', 'platform'); // empties the node's cache of keys
  assert.match(await withKey(undefined, { 'florin-key': 'k1', 'florin-timestamp': '1', 'florin-signature': SECRET }), /key=k1$/);
  await home.ok('operator', 'PATCH', '/v1/keys/k1', { disabled: true });
  assert.match(await withKey(credential), /status=401 .* key=k1$/);
});

test('a wrong password is logged, with the id of a player who exists on any shard', async () => {
  const logIn = (player) => logged('POST', '/v1/login', { body: { player, password: SECRET } });
  await site.addPlayer('ann', 'home');
  await home.ok('platform', 'POST', '/v1/players/ann/password', { password: 'correct horse' });
  await site.addPlayer('Zoë" key=x', 's2');
  assert.match(await logIn('ann'), /route=\/v1\/login .*status=401 .* player="ann"$/);
  assert.match(await logIn('Zoë" key=x'), /player="Zoë\\" key=x"$/);
  assert.doesNotMatch(await logIn(SECRET), /player=/);
});

test("a dialect's wrong credential is logged, whatever HTTP status it gets", async () => {
  for (const [name, { Client, bet }] of Object.entries(ALL_GAMES)) {
    await new Client(home, name).create();
    const stranger = new Client(home, name);
    await stranger.firstResponse((client) => bet(client, { player: 'ann', currency: 'EUR', token: SECRET }, 'b', 100));
    assert.match(await lineWith(`principal=${name}`), /status=401/);
    assert.ok(!node.log().includes(stranger.secret));
  }
  assert.ok(!node.log().includes(SECRET));
});

test("one client's many failures are thinned out, and hide no other client's", async () => {
  const from = (address) => ['GET', '/v1/keys', { headers: { 'x-forwarded-for': address } }];
  const began = performance.now();
  for (let i = 0; i < 300; i++) await send(node.url, ...from('127.0.0.8'));
  assert.match(await logged(...from('127.0.0.9')), /from=127.0.0.9/);
  const { length } = linesWith('from=127.0.0.8');
  assert.ok(length >= 50 && length <= 51 + (performance.now() - began) / 500, `${length} lines`);
  const dropped = () => [...node.log().matchAll(/"denials not logged" lines=(\d+)/g)].reduce((sum, [, lines]) => sum + Number(lines), 0);
  await waitFor('a count of every dropped line', async () => {
    await send(node.url, 'GET', '/readyz');
    return linesWith('from=127.0.0.8').length + dropped() === 300;
  });
});

test('florinctl checks an existing key without a denied request', async () => {
  const add = () => home.ctlOk('key', 'add', 'demo', 'provider', '--if-missing', '--credential-file', home.write('again.key', `again.${'x'.repeat(64)}`));
  await add();
  assert.match(await add(), /already there/);
  await logged('GET', '/v1/keys'); // the log has caught up
  assert.deepEqual(linesWith('key=again'), []);
});
