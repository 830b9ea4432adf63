// What an import says of players who exist, and how imported players get prizes from before the move.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
await home.ctlOk('currency', 'add', 'USD', 2);

const REFUSAL = /the ledger already has (\d+) of the file's players; nothing was imported.*a-further-brand.*--existing \1\n$/;
const balanceOf = async (player) => (await home.ok('platform', 'GET', `/v1/players/${player}/balances`)).balances[0]?.balance;

async function importPlayers(rows, ...options) {
  const result = await home.ctl('import', 'players', home.write('players.csv', rows.join('\n')), '--json', ...options);
  return { ...result, existing: result.stdout && JSON.parse(result.stdout).existing };
}

test('a live player is named and gets nothing, and a segment refuses the row for good', async () => {
  for (const shard of ['home', 's2']) {
    const player = `live-${shard}`;
    await site.addPlayer(player, shard, '20');
    const rows = ['player,currency,balance,brand', `${player},EUR,5000.50,north`];
    for (const options of [['--dry-run'], [], ['--existing', 2]]) {
      const { code, stderr } = await importPlayers(rows, '--ignore', 'brand', ...options);
      assert.equal(code, 1);
      assert.match(stderr, REFUSAL);
      if (options.length < 2) assert.match(stderr, new RegExp(`line 2: player '${player}' exists already`));
    }
    for (const options of [['--dry-run'], [], ['--existing', 1]]) {
      const { code, stderr } = await importPlayers(rows, '--map', 'segment=brand', ...options);
      assert.equal(code, 1);
      assert.match(stderr, /line 2: segment_fixed/);
    }
    assert.equal(await balanceOf(player), '20.00000');
  }
});

test('a row with only an exclusion needs --existing too, in a shared segment', async () => {
  await home.ctlOk('player', 'add', 'shared', '--segment', 'dk');
  for (const options of [['--dry-run'], []]) {
    const result = await importPlayers(['player,excluded_until,licence', 'shared,permanent,dk'], '--map', 'segment=licence', ...options);
    assert.deepEqual([result.code, REFUSAL.test(result.stderr)], [1, true]);
    assert.equal((await home.ok('platform', 'GET', '/v1/players/shared')).status, 'active');
  }
});

test('a new player in two currencies exists only in the repeat, and is credited once', async () => {
  const rows = ['player,currency,balance', 'fresh,EUR,10.50', 'fresh,USD,7.25'];
  for (const existing of [0, 1]) {
    for (const options of [['--dry-run'], []]) {
      const result = await importPlayers(rows, '--existing', existing, ...options);
      assert.deepEqual([result.code, result.existing, /warning/.test(result.stderr)], [0, existing, false]);
    }
  }
  assert.equal(await balanceOf('fresh'), '10.50000');
});

test('a dry run counts every existing player, and names 100', async () => {
  const rows = ['player', ...Array.from({ length: 105 }, (_, i) => `crowd-${i}`)];
  await importPlayers(rows);
  const { existing, stderr } = await importPlayers([...rows, 'newcomer'], '--dry-run');
  assert.deepEqual([existing, stderr.match(/exists already/g).length], [105, 100]);
});

test('a key that cannot list players imports nothing, and is told what it lacks', async () => {
  const key = { key: 'importer', principal: 'importer', role: 'platform', scopes: ['imports'], service: true };
  const { credential } = await home.ok('operator', 'POST', '/v1/keys', key);
  const { code, stderr } = await importPlayers(['player,currency,balance', 'live-home,EUR,5.50'], '--key', credential);
  assert.deepEqual([code > 0, await balanceOf('live-home')], [true, '20.00000']);
  assert.match(stderr, /needs the scope read/);
});

test("an imported player's prize needs no session, even under the strict profile", async () => {
  await importPlayers(['player,excluded_until', 'winner,', 'excluded,permanent']);
  await home.ctlOk('provider', 'add', 'cups', '--profile', 'strict', '--max-win', 'EUR:50000');
  const key = await home.addKey('cups', 'provider');
  for (const player of ['winner', 'excluded']) {
    await home.ok(key, 'POST', '/v1/wins', { id: `cup-${player}`, player, currency: 'EUR', amount: '500', kind: 'promo' });
    assert.equal(await balanceOf(player), '500.00000');
  }
});

// Passes florinctl's requests on, and calls `before` ahead of the first batch.
async function importThrough(t, before, rows) {
  let first = true;
  const proxy = createServer(async (request, response) => {
    const { method, url, headers: { authorization } } = request;
    const body = method === 'POST' ? await buffer(request) : undefined;
    const send = () => fetch(home.nodes[0].url + url, { method, headers: { authorization, 'content-type': 'application/json' }, body });
    if (body && first) {
      first = false;
      await before(send);
    }
    const answer = await send();
    response.writeHead(answer.status).end(await answer.text());
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  t.after(() => proxy.close().closeAllConnections());
  return importPlayers(rows, '--endpoints', `http://127.0.0.1:${proxy.address().port}`);
}

test('a player whom the platform creates during the import gets nothing of the row', async (t) => {
  const rows = ['player,currency,balance', 'early,EUR,7', 'late,EUR,5000'];
  const { code, stderr } = await importThrough(t, () => site.addPlayer('late', 'home', '20'), rows);
  assert.deepEqual([code, await balanceOf('early'), await balanceOf('late')], [1, '7.00000', '20.00000']);
  assert.match(stderr, /line 3: already_exists/);
  assert.match(stderr, /did not create 1 of the file's new players/);
});

test('no row links to a player whom the platform creates during the import', async (t) => {
  for (const distance of [0, 2100]) {
    const [late, twin] = [`stranger${distance}`, `twin${distance}`];
    const { code, stderr } = await importThrough(t, () => site.addPlayer(late, 'home', '20'), ['player,currency,balance,same_person_as,excluded_until',
      `${late},EUR,5000,,permanent`, ...Array.from({ length: distance }, (_, i) => `filler${i},EUR,0`), `${twin},EUR,7,${late},permanent`]);
    assert.deepEqual([code, (await home.ok('platform', 'GET', `/v1/players/${late}`)).status], [1, 'active']);
    assert.match(stderr, distance > 0 ? /rows from line 2002 on were not sent/ : /line 3: already_exists: the row was left out/);
  }
});

test('a new player who links to a confirmed player gets the link and the balance', async () => {
  await site.addPlayer('elder', 's2', '20');
  const { code, stdout, stderr } = await importPlayers(['player,currency,balance,same_person_as,excluded_until', 'elder,EUR,5,,permanent', 'younger,EUR,7,elder,'], '--existing', 1);
  assert.equal(code, 0, stderr);
  assert.deepEqual([JSON.parse(stdout).currencies[0].imported, (await home.ok('platform', 'GET', '/v1/players/younger')).status], ['12.00000', 'self_excluded']);
});

test('a row does not link to the player of a later row that is rejected', async () => {
  await home.ctlOk('player', 'add', 'other-brand', '--segment', 'south');
  for (const existing of [false, true]) {
    const players = [{ id: `linker-${existing}`, status: 'self_excluded', same_person_as: 'other-brand' }, { id: 'other-brand', segment: existing ? 'north' : undefined }];
    const { results } = await home.ok('platform', 'POST', '/v1/imports/players', { players, existing });
    assert.deepEqual(results.map(({ code }) => code), ['already_exists', existing ? 'segment_fixed' : 'already_exists']);
    const statuses = await Promise.all(players.map(async ({ id }) => (await home.ok('platform', 'GET', `/v1/players/${id}`)).status));
    assert.deepEqual(statuses, ['self_excluded', 'active']);
  }
});

test('an import that lost a response asks to be repeated, and then books each balance once', async (t) => {
  const rows = ['player,currency,balance', 'twice,EUR,7'];
  assert.equal((await importThrough(t, (send) => send(), rows)).code, 1);
  assert.deepEqual([(await importPlayers(rows, '--existing', 1)).code, await balanceOf('twice')], [0, '7.00000']);
});

test("a new player's rows may lie in different batches, beside a confirmed player", async () => {
  await home.ctlOk('player', 'add', 'known');
  const between = Array.from({ length: 2100 }, (_, i) => `between${i},EUR,0`);
  const { code, stderr } = await importPlayers(['player,currency,balance', 'far,EUR,1', 'known,EUR,3', ...between, 'far,USD,2'], '--existing', 1);
  assert.equal(code, 0, stderr);
  const { balances } = await home.ok('platform', 'GET', '/v1/players/far/balances');
  assert.deepEqual([balances.map(({ balance }) => Number(balance)), await balanceOf('known')], [[1, 2], '3.00000']);
});
