// Finding a player and a lost round on two shards: by the API, and as support staff would.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { allRows } from '../reports/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;

const create = (id, shard, metadata) => home.ok('platform', 'POST', '/v1/players', { id, shard, metadata });
const update = (id, body) => home.ok('platform', 'PATCH', `/v1/players/${id}`, body);
const search = (q, more = {}) => home.ok('auditor', 'GET', `/v1/search?${new URLSearchParams({ q, ...more })}`);
const play = (type, body) => home.ok('provider', 'POST', `/v1/${type}s`, { currency: 'EUR', ...body });

async function find(q, more) {
  const found = await search(q, more);
  assert.equal(found.players_incomplete, undefined);
  return found.players.map(({ id }) => id);
}

await create('player-1025', 's2', { email: 'Zoe.Weiss@Example.com', name: 'Zoë Weiß' });
await create('player-77', 'home', { email: 'ilkay@example.org', name: 'İlkay Işık', city: 'Αθήνας Москва' });
await site.addPlayer('player-1025', 's2', '500');
await site.addPlayer('player-77', 'home', '500');

test('a player is found by part of the id or of a metadata value, in any case', async () => {
  for (const q of ['1025', 'PLAYER-1025', 'player-1025', ' zoe.weiss@example.COM ', 'ZOË WEISS', 'zoe weiß', '１０２５']) {
    assert.deepEqual(await find(q), ['player-1025'], q);
  }
  for (const q of ['ilkay isik', 'IŞIK', 'ΑΘΗΝΑΣ', 'мОСКВ']) assert.deepEqual(await find(q), ['player-77'], q);
  for (const q of ['email', '%', '.comzoe', '\u0301']) assert.deepEqual(await find(q), [], q);
  const { players } = await s2.ok('auditor', 'GET', '/v1/search?q=%40example');
  assert.deepEqual(players.map(({ id, shard }) => [id, shard]), [['player-77', 'home'], ['player-1025', 's2']]);
  assert.match(await home.ctlOk('search', 'weiss@'), /player-1025/);
});

test('a whole value comes before the partial matches that fill the page', async () => {
  for (const n of [1, 2, 3, 4]) await create(`crowd-${n}`, n > 1 ? 's2' : 'home', { email: `${n}ann@mail.test` });
  await create('the-one', 's2', { email: 'Ann@mail.test' });
  assert.deepEqual(await find('ann@mail.test', { limit: 2 }), ['crowd-1', 'the-one']);
  assert.equal((await search('ann@mail.test', { limit: 4 })).more, true);
  assert.equal((await search('ann@mail.test', { limit: 5 })).more, false);
});

test('replaced and erased metadata leaves the search and the files of the model', async () => {
  const directory = `${s2.nodes[0].dataDir}/reports`;
  const stored = (text) => readdirSync(directory).some((name) => readFileSync(`${directory}/${name}`).includes(text));
  await create('leaver', 's2', { email: 'first-secret@mail.test' });
  assert.deepEqual(await find('first-secret'), ['leaver']);
  assert.ok(stored('first-secret'));
  // Each of these folds to 11 KB, so they need new blocks and split the table's first page.
  await Promise.all(Array.from({ length: 24 }, (_, n) => create(`wide-${n}`, 's2', { x: '\ufdfa'.repeat(340) })));
  assert.equal((await find('\ufdfa', { limit: 100 })).length, 24);

  await update('leaver', { metadata: { email: 'second-secret@mail.test', note: 'longer than before' } });
  assert.deepEqual([await find('first-secret'), await find('second-secret')], [[], ['leaver']]);
  await update('leaver', { status: 'closed' });
  await update('the-one', { metadata: {} });
  assert.deepEqual([await find('-secret'), await find('EAVER')], [[], ['leaver']]);
  assert.ok(!(await find('ann@mail.test')).includes('the-one'));
  assert.ok(!stored('-secret') && !stored('\0ann@mail.test'));
});

test('a session is found by its id', async () => {
  const { id } = await home.ok('platform', 'POST', '/v1/sessions', { player: 'player-1025', provider: 'demo', game: 'reels' });
  assert.deepEqual((await search(id)).sessions.map((each) => [each.id, each.player]), [[id, 'player-1025']]);
  assert.deepEqual((await search(id, { player: 'player-77' })).sessions, []);
  assert.match(await home.ctlOk('search', id), /sessions:\n.*\n.*player-1025/);
});

test('the history is filtered by game and amount, and exceptions by player', async () => {
  const bets = [['1', 'reels'], ['2.50', 'dice'], ['2.5', 'reels'], ['7', 'reels'], ['3', 'reels']];
  for (const [n, [amount, game]] of bets.entries()) {
    await play('bet', { id: `h${n}`, player: 'player-77', round: `h${n}`, amount, game });
  }
  const history = (query) => home.request('auditor', 'GET', `/v1/players/player-77/transactions?${query}`);
  const page = async (query) => {
    const { transactions, next } = (await history(query)).body;
    return [transactions.map(({ id }) => id).join(), next];
  };
  assert.deepEqual(await page('min_amount=2.5&max_amount=2.500'), ['h2,h1', null]);
  assert.deepEqual(await page('max_amount=2'), ['h0', null]);
  const [first, next] = await page('game=reels&min_amount=2&limit=2');
  assert.deepEqual([first, await page(`game=reels&min_amount=2&limit=2&before=${next}`)], ['h4,h3', ['h2', null]]);
  assert.match((await history('min_amount=-1')).body.detail, /min_amount: expected an amount/);
  assert.match(await home.ctlOk('history', 'player-77', '--game', 'dice', '--min-amount', '2'), /^.*\n.* h1 .*\n$/);

  const rows = (player) => allRows(home.nodes[0], 'exceptions', { player, stuck_after_s: 0 });
  await site.addPlayer('other', 'home', '5');
  await play('bet', { id: 'o1', player: 'other', round: 'o1', amount: '1' });
  await home.ok('platform', 'POST', '/v1/corrections', { id: 'c1', player: 'other', currency: 'EUR', amount: '1', reason: 'Goodwill' });
  assert.deepEqual((await rows('player-77')).map(({ round }) => round), ['h0', 'h1', 'h2', 'h3', 'h4']);
  assert.deepEqual((await rows('other')).map(({ kind }) => kind), ['stuck_round', 'correction']);
});

test('a rebuilt model finds the players again, and without one the search says what it lacks', async () => {
  const [node] = s2.nodes;
  const restart = async (change) => {
    await node.stop();
    change();
    await node.start().ready();
  };
  await restart(() => rmSync(`${node.dataDir}/reports`, { recursive: true }));
  await waitFor('the rebuild', async () => (await search('WEISS')).players.length === 1);
  await restart(() => Object.assign(node.config, { reports: 'no' }));
  const [byPart, byPrefix] = [await search('@example'), await search('player-10')];
  assert.deepEqual([byPart.players.map(({ id }) => id), byPart.players_incomplete], [['player-77'], true]);
  assert.deepEqual(byPrefix.players.map(({ id }) => id), ['player-1025']);
});
