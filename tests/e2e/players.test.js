// Player controls and long ids, through the API and florinctl.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);

const encode = encodeURIComponent;
const get = (path) => cluster.ok('auditor', 'GET', path);
const post = (who, path, body) => cluster.request(who, 'POST', path, body);
const patch = (id, body) => cluster.request('platform', 'PATCH', `/v1/players/${encode(id)}`, body);
const result = async (pending) => {
  const { status, body } = await pending;
  return status < 300 ? 'ok' : `${status} ${body.code}`;
};
let serial = 0;
const money = (player) => ({ id: `t${serial++}`, player, currency: 'EUR', amount: '1' });
const bet = (player, more) => result(post('provider', '/v1/bets', { ...money(player), ...more }));
const pay = (path, player, more) =>
  result(post('platform', path, { ...money(player), gateway: 'bank', ...more }));
const launch = (player, more, who = 'platform') =>
  post(who, '/v1/sessions', { player, provider: 'demo', game: 'slots', ...more });
const setPassword = (player, password) =>
  result(post('platform', `/v1/players/${player}/password`, { password }));

test('a freeze is audited with its reason', async () => {
  await cluster.addPlayer('ann', '10');
  await cluster.ctlOk('player', 'freeze', 'ann', '--reason', 'Prüfung "7"');
  assert.equal((await get('/v1/players/ann')).frozen, true);
  assert.equal((await get('/v1/audit')).actions[0].detail, 'frozen=true reason=Prüfung "7"');
  assert.equal(await bet('ann'), '422 player_frozen');
  assert.equal((await patch('ann', { frozen: null, reminder_s: 60 })).body.frozen, true);
  await cluster.ctlOk('player', 'unfreeze', 'ann');
  assert.equal(await bet('ann'), 'ok');
});

test('closing erases the password, and erasing the metadata, which no chain contains', async () => {
  await post('platform', '/v1/players', { id: 'bea', metadata: { email: 'bea@example.com' } });
  assert.deepEqual((await get('/v1/players/bea')).metadata, { email: 'bea@example.com' });
  await cluster.ctlOk('player', 'metadata', 'bea', 'site=https://example.com/?a=b', 'email=');
  assert.deepEqual((await get('/v1/players/bea')).metadata, { site: 'https://example.com/?a=b' });
  assert.equal(await setPassword('bea', 'first password'), 'ok');
  await pay('/v1/deposits', 'bea');
  assert.equal(await result(patch('bea', { status: 'closed' })), '409 balance_not_zero');
  await bet('bea');
  const { body } = await patch('bea', { status: 'closed' });
  assert.deepEqual([body.status, body.has_password, body.records_kept], ['closed', false, true]);
  assert.equal((await patch('bea', { status: 'closed', erase: true })).body.metadata, undefined);
  const login = post(null, '/v1/login', { player: 'bea', password: 'first password' });
  assert.equal(await result(login), '401 bad_credentials');
  assert.equal(await result(patch('bea', { metadata: { a: 'b' } })), '422 player_closed');
  const chains = JSON.stringify([await cluster.ledger(), await get('/v1/audit')]);
  assert.doesNotMatch(chains, /example\.com/);
});

test('a new password ends player tokens and sessions', async () => {
  await cluster.addPlayer('cy', '10');
  await setPassword('cy', 'first password');
  const login = await post(null, '/v1/login', { player: 'cy', password: 'first password' });
  const token = { player_token: login.body.player_token };
  const session = (await launch('cy', token, null)).body.id;
  assert.equal(await bet('cy', { session }), 'ok');
  await setPassword('cy', 'second password');
  assert.equal(await bet('cy', { session }), '422 session_expired');
  assert.equal(await result(launch('cy', token, null)), '422 session_expired');
  assert.ok((await get(`/v1/sessions/${session}`)).closed_at);
});

test('a login that races a password change gets no usable token', async () => {
  for (const player of ['racer1', 'racer2']) {
    const login = () => post('platform', '/v1/login', { player, password: 'first password' });
    await cluster.addPlayer(player);
    await setPassword(player, 'first password');
    const change = setPassword(player, 'second password');
    const logins = await Promise.all([login(), login(), login()]);
    assert.equal(await change, 'ok');
    for (const { status, body } of logins) {
      if (status === 401) continue;
      const launched = launch(player, { player_token: body.player_token }, null);
      assert.equal(await result(launched), '422 session_expired');
    }
  }
});

test('florinctl prints UTF-8 aligned, whole and without control characters', async () => {
  const note = 'x'.repeat(900);
  await post('platform', '/v1/players', { id: 'Zoë', metadata: { note: `\u009b${note}` } });
  assert.match(await cluster.ctlOk('player', 'list', '--prefix', 'Z'), /^id {3}st.*\nZoë {2}act/);
  assert.ok((await cluster.ctlOk('player', 'show', 'Zoë')).includes(`"\\u009b${note}"`));
});

test('a limit names the currencies that it leaves open', async () => {
  await cluster.addPlayer('dee', '5', 'USD');
  const set = await cluster.ctl('player', 'limit', 'dee', 'deposit', 'day', 'EUR', '10');
  assert.match(set.stdout, /unlimited_currencies +\["USD"\]/);
  assert.match(set.stderr, /warning/);
  await cluster.ctlOk('player', 'currencies', 'dee', 'EUR');
  assert.deepEqual((await get('/v1/players/dee')).unlimited_currencies, []);
  assert.equal(await pay('/v1/deposits', 'dee', { currency: 'USD' }), '422 currency_mismatch');
  const { balances } = await get('/v1/players/dee/balances');
  assert.equal(balances.map((b) => `${b.currency} ${b.balance}`).join(), 'EUR 0.00000,USD 5.00');
  const { token } = (await launch('dee')).body;
  const authenticated = await post('provider', '/v1/authenticate', { token });
  assert.deepEqual(authenticated.body.currencies, ['EUR']);
});

test('a session can have a currency', async () => {
  await cluster.addPlayer('dot', '5', 'USD');
  await pay('/v1/deposits', 'dot');
  const { id, currency } = (await launch('dot', { currency: 'USD' })).body;
  assert.equal(currency, 'USD');
  assert.equal(await bet('dot', { session: id }), '422 currency_mismatch');
  assert.equal(await bet('dot', { session: id, currency }), 'ok');
  assert.equal(await result(launch('dot', { currency: 'XXX' })), '404 unknown_currency');
});

test('an invalid update changes nothing', async () => {
  await cluster.addPlayer('eve');
  assert.match(await cluster.ctlOk('player', 'time-zone', 'eve', 'asia/seoul'), /Asia\/Seoul/);
  const before = await get('/v1/players/eve');
  for (const [body, expected] of [
    [{ time_zone: 'Mars/Olympus' }, '400 malformed'],
    [{ time_zone: 9 }, '400 malformed'],
    [{ time_zone: 'UTC', currencies: ['XXX'] }, '404 unknown_currency'],
    [{ status: 'closed', until: '2099-01-01T00:00:00Z' }, '400 malformed'],
    [{ metadata: { a: 'x'.repeat(1024) } }, '400 malformed'],
  ]) {
    assert.equal(await result(patch('eve', { frozen: true, ...body })), expected);
  }
  assert.deepEqual(await get('/v1/players/eve'), before);
});

test('under require_session a provider reads only players who have opened it', async () => {
  await post('operator', '/v1/providers', { id: 'strict', require_session: true });
  const key = await cluster.addKey('strict', 'provider');
  const read = () => result(cluster.request(key, 'GET', '/v1/players/fay/balances'));
  await cluster.addPlayer('fay', '5');
  await launch('fay');
  assert.equal(await read(), '422 session_required');
  const { id } = (await launch('fay', { provider: 'strict' })).body;
  await cluster.ok('platform', 'DELETE', `/v1/sessions/${id}`);
  assert.equal(await read(), 'ok');
});

const IDS = ['q83v+/8=', 'a@example.com', `0x${'ab'.repeat(32)}`, '玩家 1', 'é'.repeat(64)];
IDS.push('a/../b//c', '%41?x#y&z', '"<b>\\', '~6162');

test('long ids work in bodies, paths, parameters and florinctl', async () => {
  for (const id of IDS) {
    await cluster.addPlayer(id, '10');
    const session = (await launch(id, { game: id })).body.id;
    assert.equal(await bet(id, { id, round: id, game: id, session }), 'ok');
    assert.equal(await pay('/v1/withdrawals', id, { id }), 'ok');
    await cluster.ctlOk('withdrawal', 'confirm', id);
    await cluster.ctlOk('player', 'add', id, '--if-missing');
    const owner = new URLSearchParams({ provider: 'demo', player: id });
    assert.equal((await get(`/v1/transactions/${encode(id)}?${owner}`)).game, id);
    assert.equal((await get(`/v1/rounds/${encode(id)}?${owner}`)).bet, '1.00000');
    const found = JSON.parse(await cluster.ctlOk('search', id, '--json'));
    const counts = [found.players.length, found.transactions.length, found.rounds.length];
    assert.deepEqual(counts, [1, 2, 1]);
    assert.match(await cluster.ctlOk('balance', id), / 8\.00000/);
    assert.ok((await cluster.ctlOk('history', id, '--round', id)).includes(id));
  }
  const rounds = [];
  for (let page = {}; page.next !== null; rounds.push(...page.rounds)) {
    page = await get(`/v1/rounds?provider=demo&limit=1${page.next ? `&after=${page.next}` : ''}`);
  }
  assert.deepEqual(rounds.map((r) => r.round).sort(), [...IDS].sort());
});

test("a client's id does not collide with a withdrawal's confirmation", async () => {
  await cluster.addPlayer('gus', '10');
  assert.equal(await pay('/v1/withdrawals', 'gus', { id: 'w' }), 'ok');
  assert.equal(await pay('/v1/deposits', 'gus', { id: 'w/confirm' }), 'ok');
  assert.equal(await result(post('platform', '/v1/withdrawals/w/confirm')), 'ok');
  assert.equal(await pay('/v1/deposits', 'gus', { id: 'w:confirm' }), 'ok');
  assert.equal((await get('/v1/players/gus/balances')).balances[0].balance, '11.00000');
  assert.equal((await get('/v1/transactions/w%2Fconfirm')).type, 'deposit');
  assert.equal((await get('/v1/transactions/w')).related[0].type, 'withdrawal_confirm');
});

test('invalid ids are rejected, and names keep the short rule', async () => {
  const read = (path) => result(cluster.request('auditor', 'GET', path));
  for (const id of [' a', 'a ', 'a\tb', 'a\u007f', 'a\u009b', `${'é'.repeat(64)}x`]) {
    assert.equal(await result(post('platform', '/v1/players', { id })), '400 bad_id');
    assert.equal(await read(`/v1/players/${encode(id)}`), '400 bad_id');
  }
  for (const path of ['players/a%00b', 'players/%C3', 'players/%C0%AF', 'providers/a%40b']) {
    assert.equal(await read(`/v1/${path}`), '400 bad_id');
  }
});

test('the state and both hash chains verify', async () => {
  await cluster.ctlOk('verify');
  await cluster.ctlOk('ledger', '--verify');
  await cluster.ctlOk('audit', '--verify');
});
