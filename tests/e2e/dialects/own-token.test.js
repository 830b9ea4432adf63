// Sessions whose token the platform supplies.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { hire } from '../staff/desk.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const clients = {};
for (const name of ['hub88', 'evolution', 'qtech']) clients[name] = await new ALL_GAMES[name].Client(home, name).create();

async function newWallet(player, provider = 'hub88') {
  await site.addPlayer(player, 's2', '100');
  return { player, provider, game: 'slot', currency: 'EUR', token: randomUUID() };
}

const open = (body, who = 'platform') => home.request(who, 'POST', '/v1/sessions', body);
const codeOf = async (...request) => (await open(...request)).body.code;

for (const [name, client] of Object.entries(clients)) {
  test(`${name}: the session is like any other`, async () => {
    const { bet, win, accepted, cents } = ALL_GAMES[name];
    const [wallet, other] = [await newWallet(name, name), await newWallet(`${name}-other`, name)];
    assert.ok(!accepted(await bet(client, wallet, 'b1', 10_00)));
    const { status, body } = await open(wallet);
    assert.deepEqual([status, body.token], [201, wallet.token]);
    assert.equal(cents(await bet(client, wallet, 'b1', 10_00)), 90_00);
    assert.ok(!accepted(await bet(client, { ...other, token: wallet.token }, 'theirs', 10_00)));
    assert.equal(cents(await bet(client, wallet, 'b2', 10_00)), 80_00);

    await home.ok('platform', 'PATCH', `/v1/players/${name}`, { status: 'self_excluded' });
    assert.ok(!accepted(await bet(client, wallet, 'b3', 10_00)));
    assert.equal(cents(await win(client, wallet, 'b1', 25_00)), 105_00);
    assert.equal(await codeOf({ ...wallet, token: randomUUID() }), 'player_blocked');
  });
}

test('a token opens one session, and stays used', async () => {
  const wallet = await newWallet('once');
  const { id } = (await open(wallet)).body;
  assert.match((await open(wallet)).body.detail, /list the player's sessions/);
  assert.equal(await codeOf({ ...wallet, provider: 'qtech' }), 'already_exists');
  assert.equal(await codeOf({ ...(await newWallet('twice')), token: wallet.token }), 'already_exists');
  await home.ok('platform', 'DELETE', `/v1/sessions/${id}`);
  assert.equal(await codeOf(wallet), 'already_exists');
});

test('a token has 16 to 128 printable characters, or is absent', async () => {
  const wallet = await newWallet('forms');
  for (const token of ['"'.repeat(16), '~'.repeat(128)]) assert.equal((await open({ ...wallet, token })).body.token, token);
  for (const token of ['x'.repeat(15), 'x'.repeat(129), 'a token with spaces', 'é'.repeat(16), 1234567890123456, false]) {
    assert.equal(await codeOf({ ...wallet, token }), 'malformed', `${token}`);
  }
  for (const token of [null, '']) assert.match((await open({ ...wallet, provider: 'demo', token })).body.token, /^s02-/);
  assert.match((await open({ ...wallet, provider: 'demo' })).body.detail, /not a provider with a dialect/);
});

test('only a platform key with the scope sessions chooses a token', async () => {
  const wallet = await newWallet('rights');
  const password = 'correct horse';
  await home.ok('platform', 'POST', '/v1/players/rights/password', { password });
  const { player_token } = await home.ok(null, 'POST', '/v1/login', { player: 'rights', password });
  for (const who of [null, 'platform']) assert.equal(await codeOf({ ...wallet, player_token }, who), 'forbidden');
  assert.equal(await codeOf({ ...wallet, player_token: '' }, null), 'malformed');
  assert.equal(await codeOf({ ...wallet, player_token: null }, null), 'bad_credentials');
  home.keys.support = (await hire(home, '0', { scopes: ['players'] })).credential;
  assert.equal(await codeOf(wallet, 'support'), 'forbidden');
  assert.equal((await open({ ...wallet, player_token, token: '' }, null)).status, 201);
});
