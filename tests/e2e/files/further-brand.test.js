// What an import says of players who exist, and how imported players get prizes from before the move.
import assert from 'node:assert/strict';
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
