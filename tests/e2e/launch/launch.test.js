// Launches and game lists of the dialects, against stand-in providers, on two shards.
import assert from 'node:assert/strict';
import { once as onceEvent } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { PATIENT, plan, restoreAll } from '../restore/support.js';
import { once, restoreInto } from '../shards/restoring.js';
import { addStaff } from '../staff/support.js';
import { createCluster } from '../support/cluster.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { newBoxKey, restartWithKeys } from '../support/secrets.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { DIALECTS, assertProblem, launchOf, newPlayer, newStandIn, sessionStates, startStandIn } from './support.js';

const site = await startShards(2, { nodes: 1, config: { http_threads: 32 } });
after(() => site.stop());
const { home, s2 } = site.shards;

const launch = (body, key = 'platform') => s2.request(key, 'POST', '/v1/launches', body);
const image = 'https://127.0.0.1/slot-a.png';
const FIRST_GAME = {
  hub88: { studio: 'Studio', category: 'slots', rtp: '96.10', image, demo: true, free_spins: false, mobile: true, blocked_countries: ['US'] },
  evolution: { category: 'Roulette', demo: false },
  slotegrator: { studio: 'Studio', category: 'slots', image, free_spins: false, mobile: true, needs_table: false },
  beexar: { category: 'slots', rtp: '96.1', image, demo: true, free_spins: false, blocked_countries: ['US'] },
  qtech: { studio: 'Studio', category: 'CASINO/SLOT/5REEL', rtp: '96.12', image, demo: true, free_spins: false, mobile: true },
};

const [lobby, cashier] = ['https://127.0.0.1/lobby?a=1&b=*~ é', 'https://127.0.0.1/cashier'];
const DETAILS = { language: 'PT_BR', country: 'br', device: 'mobile', return_url: lobby, deposit_url: cashier, nickname: 'Zoë "Z"', first_name: 'Zoë' };
const SENT = {
  hub88: (user, token) => ({
    operator_id: 77, user, token, currency: 'EUR', game_code: 'slot-a', platform: 'GPL_MOBILE',
    lang: 'pt-BR', country: 'BR', ip: '127.0.0.9', lobby_url: lobby, deposit_url: cashier,
  }),
  evolution: (id, token, { uuid }) => ({
    uuid,
    player: {
      id, update: true, firstName: 'Zoë', lastName: id, nickname: 'Zoë "Z"', country: 'BR',
      language: 'pt', currency: 'EUR', session: { id: token, ip: '127.0.0.9' },
    },
    config: { game: { table: { id: 'slot-a' } }, channel: { wrapped: false, mobile: true }, urls: { lobby, cashier } },
  }),
  slotegrator: (id, token) => ({
    game_uuid: 'slot-a', player_id: id, player_name: 'Zoë "Z"', currency: 'EUR', session_id: token,
    device: 'mobile', return_url: lobby, language: 'pt-BR',
  }),
  beexar: (id) => ({
    casino_id: 'casino1', game: 'slot-a', locale: 'pt-BR', ip: '127.0.0.9', client_type: 'mobile',
    account: { id, currency: 'EUR', nickname: 'Zoë "Z"', country: 'BR' },
    urls: { return_url: lobby, deposit_url: cashier },
  }),
  qtech: (playerId, walletSessionId) => ({
    playerId, walletSessionId, displayName: 'Zoë "Z"', currency: 'EUR', country: 'BR', lang: 'pt_BR',
    mode: 'real', device: 'mobile', returnUrl: lobby,
  }),
};

for (const dialect of DIALECTS) {
  const game = ALL_GAMES[dialect];

  test(`${dialect}: the stand-in verifies a launch and plays a round with what it received`, async (t) => {
    const standIn = await startStandIn(t, home, dialect);
    const balances = [];
    standIn.onLaunch = async ({ wallet }) => balances.push(game.cents(await standIn.client.balance(wallet)));
    for (const shard of ['home', 's2']) {
      const player = `${dialect}-at-${shard}`;
      await site.addPlayer(player, shard, '100');
      const { status, body, headers } = await launch(launchOf(standIn, player, DETAILS));
      const { fields, wallet, url } = standIn.launches.at(-1);
      assert.deepEqual([status, body.url, headers['cache-control']], [201, url, 'no-store']);
      assert.deepEqual([body.session.player, body.session.currency, body.session.token], [player, 'EUR', undefined]);
      assert.deepEqual(fields, SENT[dialect](player, wallet.token, fields));

      assert.ok(game.accepted(await game.bet(standIn.client, wallet, `b-${shard}`, 300)));
      assert.equal(game.cents(await game.win(standIn.client, wallet, `b-${shard}`, 500)), 10_200);
      await home.ok('platform', 'DELETE', `/v1/sessions/${body.session.id}`);
      assert.ok(!game.accepted(await game.bet(standIn.client, wallet, `late-${shard}`, 100)));
    }
    assert.deepEqual(balances, [10_000, 10_000], 'the wallet knows the session before the answer');
    assert.equal(standIn.requests[0].socket, standIn.requests[1].socket, 'the connection is reused');
  });

  test(`${dialect}: the game list has the common shape, in pages`, async (t) => {
    const standIn = await startStandIn(t, home, dialect);
    const games = await site.list(`/v1/games?provider=${standIn.client.id}&limit=2`, 'games');
    assert.deepEqual(games.map(({ id }) => id), ['slot-a', 'slot-b', 'slot-c']);
    assert.deepEqual(games[0], { id: 'slot-a', name: 'Game slot-a', ...FIRST_GAME[dialect] });
    assert.equal(standIn.requests.length, dialect === 'qtech' ? 2 : 1);
  });

  test(`${dialect}: a demo opens no session, and wrong credentials are reported`, async (t) => {
    const standIn = await startStandIn(t, home, dialect);
    const player = await newPlayer(home);
    const demo = await launch(launchOf(standIn, player, { demo: true }));
    if (dialect === 'evolution') assertProblem(demo, 422, 'launch_unavailable', /no demo/);
    else assert.deepEqual(demo.body, { url: standIn.launches[0].url });
    assert.ok(standIn.requests.every(({ body }) => !body.includes(player)));
    assert.deepEqual(await sessionStates(home, player), []);

    const other = newStandIn(home, dialect);
    const wrong = { hub88: other.settings, evolution: other.settings, qtech: other.settings }[dialect] ?? { secret: 'a-wrong-secret', overlap_s: 0 };
    await standIn.client.update({ dialect: wrong });
    const code = { hub88: 'Invalid signature', evolution: 'G.2', slotegrator: 'Unauthorized', beexar: '403', qtech: 'LOGIN_FAILED' }[dialect];
    assertProblem(await launch(launchOf(standIn, player)), 502, 'provider_error', new RegExp(`HTTP 40. \\(${code}\\)`));
    assert.deepEqual(await sessionStates(home, player), ['closed']);
  });
}

test('qtech: one login serves all calls until its token lapses or the address changes', async (t) => {
  const standIn = await startStandIn(t, home, 'qtech');
  const player = await newPlayer(home);
  const paths = async (server, more) => {
    assert.equal((await launch(launchOf(standIn, player, more))).status, 201);
    return server.requests.splice(0).map(({ path }) => path.replace(/.*\//, ''));
  };
  assert.deepEqual(await paths(standIn), ['token', 'launch-url']);
  standIn.games.push('a b/c?');
  assert.deepEqual(await paths(standIn, { game: 'a b/c?' }), ['launch-url']);
  standIn.tokens.clear();
  assert.deepEqual(await paths(standIn), ['launch-url', 'token', 'launch-url']);

  const other = await newStandIn(home, 'qtech').listen();
  t.after(() => other.stop());
  await home.ctlOk('provider', 'dialect', standIn.client.id, '--launch-url', other.url, '--launch-user', 'api_casino1',
    '--launch-password-file', home.write('password', `${other.settings.launch_password}\n`));
  assert.deepEqual(await paths(other), ['token', 'launch-url']);

  other.fault = (request, response) => (request.path.endsWith('/token')
    ? response.end('{"access_token":"a\\r\\nX: y"}') : response.writeHead(401).end());
  assertProblem(await launch(launchOf(standIn, player)), 502, 'provider_error', /at the login, the response has no token/);
});

test('qtech: the list follows its links, and a launch has what the manual requires', async (t) => {
  const standIn = await startStandIn(t, home, 'qtech');
  standIn.perPage = 1;
  assert.equal((await site.list(`/v1/games?provider=${standIn.client.id}`, 'games')).length, 3);
  await home.ctlOk('currency', 'add', 'BTC', '8');
  await home.addPlayer('satoshi', '1', 'BTC');
  const sent = async (more) => {
    assert.equal((await launch(launchOf(standIn, 'satoshi', { currency: 'BTC', ...more }))).status, 201);
    return standIn.launches.at(-1).fields;
  };
  const { currency, walletCurrency, tableId, displayName } = await sent({ table: 'Roulette1', nickname: 'n'.repeat(51) });
  assert.deepEqual([currency, walletCurrency, tableId, displayName], ['USD', 'BTC', 'Roulette1', undefined]);
  for (const [language, lang] of [[undefined, 'en_US'], ['ja', 'ja_JP'], ['th', 'th_TH'], ['zh-Hant', 'zh_TW'], ['es-419', 'es_ES']]) {
    assert.equal((await sent({ language })).lang, lang);
  }
  assertProblem(await launch(launchOf(standIn, 'satoshi', { country: '' })), 400, 'malformed', /needs the player's country/);
  assertProblem(await launch(launchOf(standIn, 'p'.repeat(35))), 400, 'malformed', /at most 34 characters/);
});

test('launches continue while the provider still has the previous secret', async (t) => {
  const standIn = await startStandIn(t, home, 'beexar');
  await standIn.client.update({ dialect: { secret: 'not yet at the provider' } });
  assert.equal((await launch(launchOf(standIn, await newPlayer(home)))).status, 201);
});

test('florinctl lists pages of games and tables, and launches a table or a lobby', async (t) => {
  const standIn = await startStandIn(t, home, 'slotegrator');
  const { id } = standIn.client;
  standIn.perPage = 2;
  assert.match(await home.ctlOk('game', 'list', id, '--timeout', '90s'), /slot-a +Game slot-a[^]*slot-c/);
  const { tables } = JSON.parse(await home.ctlOk('--json', 'game', 'tables', id, 'slot-a', 'EUR'));
  assert.deepEqual(tables, [{ id: 't=1&c=EUR', name: 'Table 1', open: true }]);
  const player = await newPlayer(home);
  const printed = await home.ctlOk('game', 'launch', id, 'slot-a', player, 'EUR', '--table', tables[0].id);
  assert.ok(printed.includes(standIn.launches[0].url));
  assert.equal(standIn.launches[0].fields.lobby_data, 't=1&c=EUR');
  assert.match(await home.ctlOk('dialect', 'list'), /hub88 +provider +public_key/);

  const live = await newStandIn(home, 'evolution').listen();
  t.after(() => live.stop());
  await live.client.create();
  await home.ctlOk('provider', 'dialect', live.client.id, '--launch-url', ` ${live.url}/`, '--casino-key', 'casino1',
    '--launch-token-file', home.write('token', `${live.settings.launch_token}\r\n`));
  await home.ctlOk('game', 'launch', live.client.id, 'lobby:roulette', player, 'EUR', '--country', 'DE', '--ip', '::1');
  assert.deepEqual(live.launches[0].fields.config.game, { category: 'roulette' });
  assert.match((await home.ctl('game', 'list', live.client.id)).stderr, /has no list_token/);
});

test('whatever stops a session stops a launch before the provider is called', async (t) => {
  const standIn = await startStandIn(t, home, 'hub88');
  const [player, blocked] = [await newPlayer(home), await newPlayer(home)];
  await home.ok('platform', 'PATCH', `/v1/players/${blocked}`, { status: 'blocked' });
  const cases = [
    [{ player: blocked }, 422, 'player_blocked'],
    [{ player: blocked, demo: true }, 422, 'player_blocked'],
    [{ player: 'nobody' }, 404, 'unknown_player'],
    [{ currency: 'XYZ' }, 404, 'unknown_currency'],
    [{ provider: 'nobody' }, 404, 'unknown_provider'],
    [{ provider: 'bank' }, 404, 'unknown_provider'],
    [{ provider: 'demo' }, 422, 'launch_unavailable'],
    [{ launch_url: standIn.url }, 400, 'unknown_field'],
    [{ return_url: 'javascript://%0Aalert(1)' }, 400, 'malformed'],
    [{ nickname: 'x'.repeat(20_000) }, 413, 'too_large'],
    ...[{ player: null }, { ip: null }, { ip: 'me' }, { country: 'DEU' }, { language: 'english' }, { device: 'tv' },
      { nickname: 'a\r\nb' }, { nickname: 7 }, { table: '1' }].map((more) => [more, 400, 'malformed']),
  ];
  for (const [more, status, code] of cases) assertProblem(await launch(launchOf(standIn, player, more)), status, code);

  const scopes = ['read', 'sessions'];
  const [reader, person] = [{ scopes: ['read'] }, { scopes, allowance: [] }];
  assertProblem(await launch(launchOf(standIn, player), await addStaff(home, 'reader', reader)), 403, 'forbidden');
  assertProblem(await launch(launchOf(standIn, player), await addStaff(home, 'person', person)), 403, 'forbidden');
  await standIn.client.update({ disabled: true });
  assertProblem(await launch(launchOf(standIn, player)), 422, 'launch_unavailable', /disabled/);
  assert.deepEqual([standIn.requests, await sessionStates(home, player)], [[], []]);

  await standIn.client.update({ disabled: false });
  const key = await addStaff(home, 'lobby', { scopes });
  assert.equal((await launch(launchOf(standIn, player), key)).status, 201);
  assertProblem(await launch(launchOf(standIn, player, { game: 'missing' }), key), 502, 'provider_error');
  assert.deepEqual((await sessionStates(home, player)).sort(), ['active', 'closed']);
});

test('a drill copy calls nobody, and a restored cluster opens sessions only once it is open', async (t) => {
  const standIn = await startStandIn(t, home, 'beexar');
  await site.addPlayer('dora', 'home', '1');
  const backup = home.path('launch.backup');
  await home.ctlOk('backup', backup, '--shard', 'home');
  const copy = await createCluster({ nodes: 1, config: { http_threads: 32 } });
  t.after(() => copy.stop());
  copy.keys = home.keys;
  copy.write('box.key', readFileSync(home.path('box.key')));
  const launchAtCopy = (more) => once(copy, 'platform', 'POST', '/v1/launches', launchOf(standIn, 'dora', more));

  await restoreInto(copy, backup, ['--drill']);
  const list = await once(copy, 'platform', 'GET', `/v1/games?provider=${standIn.client.id}`);
  for (const response of [list, await launchAtCopy(), await launchAtCopy({ demo: true })]) {
    assertProblem(response, 422, 'launch_unavailable', /drill/);
  }

  const launchAtHome = (more) => once(home, 'platform', 'POST', '/v1/launches', launchOf(standIn, 'dora', more));
  await restoreAll([home], await plan(home, backup));
  assertProblem(await launchAtHome(), 503, 'unavailable', /shard repair/);
  await home.ctlOk('shard', 'repair', ...PATIENT);
  assertProblem(await launchAtHome(), 503, 'cluster_closed');
  await home.ctlOk('cluster', 'open', '--resend', '--shard', 'home');
  assertProblem(await launchAtHome(), 503, 'cluster_closed');
  assert.deepEqual(standIn.requests, []);
  assert.equal((await launchAtHome({ demo: true })).status, 201);
  await home.ctlOk('cluster', 'open', '--shard', 'home');
  assert.equal((await launchAtHome()).body.url, standIn.launches[1].url);
});

/** Reads a stream from node s2 until its text matches. */
async function readStream(query, end, headers) {
  const options = { headers: { authorization: `Bearer ${home.keys.platform}`, ...headers } };
  const [stream] = await onceEvent(get(`${s2.nodes[0].url}/v1/ledger/stream?${query}`, options), 'response');
  let text = '';
  for await (const chunk of stream) if (end.test((text += chunk))) break;
  return text;
}

test('the ledger stream takes a player, who selects the shard, and types', async () => {
  const idsIn = (text) => [...text.matchAll(/^data: (.*)/gm)].map(([, entry]) => JSON.parse(entry).id.split('-')[0]);
  for (const shard of ['home', 's2']) {
    const [player, other] = [`zoë ${shard}`, `other-${shard}`];
    for (const id of [player, other]) await site.addPlayer(id, shard, '10');
    const book = (type, id, who) => home.ok('provider', 'POST', `/v1/${type}`, { id: `${id}-${shard}`, player: who, currency: 'EUR', amount: '1' });
    await book('bets', 'b1', player);
    await book('wins', 'w1', player);
    const { seq } = await book('bets', 'b2', other);

    const query = `player=${encodeURIComponent(player)}`;
    const position = new RegExp(`^id: ${seq}-\\w+\n\n`, 'm');
    const [all, chosen, resumed] = await Promise.all([
      readStream(query, position),
      readStream(`${query}&type=deposit,win`, position),
      readStream(`shard=${shard}&type=bet`, /"b2-.*\n\n/, { 'last-event-id': seq - 3 }),
    ]);
    assert.deepEqual([all, chosen, resumed].map(idsIn), [['seed', 'b1', 'w1'], ['seed', 'w1'], ['b1', 'b2']]);
  }
  const refused = (query) => s2.request('platform', 'GET', `/v1/ledger/stream?${query}`);
  assertProblem(await refused('player=nobody'), 404, 'unknown_player');
  assertProblem(await refused('player=other-s2&shard=home'), 400, 'malformed', /another shard/);
  assertProblem(await refused('shard=home&type=bet,player_create'), 400, 'malformed', /type/);
  assertProblem(await refused('type=bet'), 400, 'shard_required');
});

test('credentials are encrypted, follow a new secret box key to every shard, and never leak', async (t) => {
  const standIns = [await startStandIn(t, home, 'hub88'), await startStandIn(t, home, 'evolution')];
  const player = await newPlayer(home);
  const key = newBoxKey();
  for (const cluster of [home, s2]) cluster.write('new.key', key);
  for (const node of site.nodes) await restartWithKeys(node, 'new.key', 'box.key');
  await waitFor('re-encryption', () => home.ctlOk('secret-box', 'reencrypt'));
  for (const node of site.nodes) await restartWithKeys(node, 'new.key');

  const shown = [];
  for (const standIn of standIns) {
    assert.equal((await launch(launchOf(standIn, player))).status, 201);
    await s2.ok('platform', 'GET', `/v1/games?provider=${standIn.client.id}`);
    standIn.fault = ({ path, body }, response) => {
      const token = /"(?:token|id)":"([\w-]{43,47})"(?!,"update)/.exec(body)[1];
      response.writeHead(400).end(JSON.stringify({ error: token, errors: [{ code: path.split('/').at(-1) }] }));
    };
    const failed = await launch(launchOf(standIn, player));
    assertProblem(failed, 502, 'provider_error', /HTTP 400\.$/);
    shown.push(await home.ok('operator', 'GET', `/v1/providers/${standIn.client.id}`));
  }
  for (const [name, cluster] of Object.entries(site.shards)) {
    shown.push(await home.ok('operator', 'GET', `/v1/audit?shard=${name}&limit=1000`));
    shown.push(await cluster.ok('operator', 'GET', '/metrics'), cluster.nodes[0].log());
    const stored = (dir) => readdirSync(dir, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? stored(join(dir, entry.name)) : [readFileSync(join(dir, entry.name), 'latin1')]);
    shown.push(...stored(cluster.nodes[0].dataDir));
  }
  const texts = shown.map((item) => (typeof item === 'string' ? item : JSON.stringify(item)));
  const [hub88, evolution] = standIns;
  const secrets = [
    hub88.settings.private_key.split('\n')[10], evolution.settings.launch_token, evolution.settings.list_token,
    ...standIns.flatMap(({ launches: [{ url, wallet }] }) => [new URL(url).pathname, wallet.token]),
  ];
  for (const secret of secrets) assert.ok(!texts.some((text) => text.includes(secret)), secret);
  assert.ok(texts.some((text) => text.includes(`launch_url=${new URL(hub88.url).host} operator_id=set private_key=set`)));
});
