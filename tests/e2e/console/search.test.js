// Finding a player and a lost round on two shards: by the API, and as support staff would.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { allRows } from '../reports/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { launchBrowser, testTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { home, s2 } = site.shards;

const create = (id, shard, metadata) => home.ok('platform', 'POST', '/v1/players', { id, shard, metadata });
const update = (id, body) => home.ok('platform', 'PATCH', `/v1/players/${id}`, body);
const search = (q, more = {}) => home.ok('auditor', 'GET', `/v1/search?${new URLSearchParams({ q, ...more })}`);
const play = (type, body) => home.ok('provider', 'POST', `/v1/${type}s`, { currency: 'EUR', ...body });

/** A busy machine may need longer to index a change than a search waits. */
const find = (q, more) => waitFor('a complete search', async () => {
  const found = await search(q, more);
  return !found.players_incomplete && found.players.map(({ id }) => id);
});

await create('player-1025', 's2', { email: 'Zoe.Weiss@Example.com', name: 'Zoë Weiß' });
await create('player-77', 'home', { email: 'ilkay@example.org', name: 'İlkay Işık', city: 'Αθήνας Москва' });
await site.addPlayer('player-1025', 's2', '500');
await site.addPlayer('player-77', 'home', '500');

test('a player is found by part of the id or of a metadata value, in any case', async () => {
  for (const q of ['1025', 'PLAYER-1025', 'player-1025', ' zoe.weiss@example.COM ', 'ZOË WEISS', 'zoe weiß', 'Z', '１０２５']) {
    assert.deepEqual(await find(q), ['player-1025'], q);
  }
  for (const q of ['ilkay isik', 'IŞIK', 'ΑΘΗΝΑΣ', 'мОСКВ']) assert.deepEqual(await find(q), ['player-77'], q);
  for (const q of ['email', '%', '.comzoe', '\u0301', '\xff\xff']) assert.deepEqual(await find(q), [], q);
  const { players } = await s2.ok('auditor', 'GET', '/v1/search?q=%40example');
  assert.deepEqual(players.map(({ id, shard }) => [id, shard]), [['player-77', 'home'], ['player-1025', 's2']]);
  assert.match(await home.ctlOk('search', 'weiss@'), /player-1025/);
});

test('every word must match, in any value and any order', async () => {
  await create('split', 's2', { first: 'Ilse', middle: '', last: 'Vorberg' });
  await create('middle', 'home', { name: 'Ilse Marie Vorberg' });
  await create('longer', 's2', { first: 'Ilsebill', last: 'Vorberger' });
  await create('first-only', 's2', { first: 'Ilse' });
  await create('last-only', 's2', { last: 'Vorberg' });
  for (const q of ['Ilse Vorberg', 'Vorberg, Ilse', 'vorb\u00a0  ILS']) assert.deepEqual((await find(q)).sort(), ['longer', 'middle', 'split'], q);
  assert.deepEqual([await find('split vorberg'), await find('ilse vorberg weiss'), await find(', ,')], [['split'], [], []]);
  await update('longer', { metadata: { first: 'Ilse', last: 'Vorberg' } });
  await update('split', { metadata: { first: 'Ilsa', last: 'Vorberger', alias: 'Ilse' } });
  await update('middle', { clear: ['metadata'] });
  assert.deepEqual(await find('Ilse Vorberg', { limit: 1 }), ['longer']);
});

test('names are found by plain letters, and as they are written', async () => {
  const names = { Łukasz: ['lukasz'], Søren: ['Soren'], Đặng: ['dang'], 'O’Dorran': ["O'Dorran", 'odorran', 'O´Dorran', 'o dorran'], Þórður: ['thordur'] };
  for (const [n, [name, plain]] of Object.entries(names).entries()) {
    await create(`named-${n}`, n % 2 ? 's2' : 'home', { name });
    for (const q of [name, name.toUpperCase(), ...plain]) assert.deepEqual(await find(q), [`named-${n}`], q);
  }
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
  for (const erase of [false, true]) await update('leaver', { status: 'closed', erase });
  await update('the-one', { clear: ['metadata'] });
  assert.deepEqual([await find('-secret'), await find('EAVER')], [[], ['leaver']]);
  assert.ok(!(await find('ann@mail.test')).includes('the-one'));
  await waitFor('a commit that no reader overlaps', async () => {
    await update('the-one', { clear: ['metadata'] });
    await find('the-one');
    return !stored('-secret') && !stored(Buffer.from('\xffann@mail.test', 'latin1'));
  });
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

/** Checks the page at 390 px, where it must not scroll sideways, and on a desktop. */
async function look(tab, name) {
  for (const width of [390, 1440]) {
    await tab.page.setViewportSize({ width, height: 900 });
    assert.ok(await tab.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), name);
    if (process.env.SCREENSHOTS || width === 390) await tab.look(`${name}-${width}`);
  }
}

const player = 'player-1025';
const roundsIn = (card) => card.locator('tbody td:first-child').allInnerTexts();

test('an agent with an email address and a time finds the lost round and settles it', async (t) => {
  for (let n = 0; n < 20; n++) {
    const round = `spin-${n}`;
    await play('bet', { id: `b${n}`, player, round, game: n % 2 ? 'dice' : 'reels', amount: n === 2 ? '5' : '1' });
    if (n !== 2) await play('win', { id: `w${n}`, player, bet: `b${n}`, amount: n === 7 ? '12' : '0' });
  }
  const { opened_at: at } = await home.ok('auditor', 'GET', '/v1/rounds/spin-2');
  const inTokyo = (minutes) => new Date(Date.parse(at) + (9 * 60 + minutes) * 60_000).toISOString().slice(0, 16);

  await find(player);
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.page.evaluate(() => localStorage.setItem('florin.zone', 'Asia/Tokyo'));
  await tab.page.getByRole('searchbox').fill('zoe.weiss@example.com');
  await tab.navigate(() => tab.page.keyboard.press('Enter'));
  await tab.see('Zoë Weiß', tab.card('Players'));
  await look(tab, 'search');
  await tab.follow(player);
  await tab.see(/EUR500\.000\.0024\.0012\.00−12\.00/, tab.card('Lifetime totals'));
  const [open, history] = [tab.card('Open rounds'), tab.card('History')];
  assert.deepEqual(await roundsIn(open), ['spin-2']);
  await tab.page.setViewportSize({ width: 1100, height: 900 });
  assert.ok(await history.getByRole('link', { name: 'spin-19' }).first().isVisible());
  await tab.page.setViewportSize({ width: 1440, height: 900 });

  await tab.button('Filter', history).click();
  const filter = async (values) => {
    await tab.fill(values, history);
    await tab.page.keyboard.press('Enter');
    await history.getByLabel('Game').focus();
    await tab.loaded();
  };
  await filter({ Show: 'Rounds', Amount: '12,00' });
  assert.deepEqual(await roundsIn(history), ['spin-7']);
  await filter({ Amount: 'many' });
  await tab.see('is not an amount', history);
  await filter({ Amount: '2 - 20', Game: 'reels', 'Or within 30 minutes of': inTokyo(-45) });
  await tab.see('No rounds', history);
  await filter({ 'Or within 30 minutes of': inTokyo(-10) });
  assert.deepEqual(await roundsIn(history), ['spin-2']);
  await look(tab, 'player-rounds');

  await tab.perform('Pay missing win', { 'Total win': '40', Reason: 'Ticket 7' }, history);
  await tab.see('528.00', tab.card('Balances'));
  await tab.see('No round is waiting', open);
  const { type, round, amount } = (await site.ledger('s2')).at(-1);
  assert.deepEqual([type, round, Number(amount)], ['settle', 'spin-2', 40]);
});

test('a settle can be marked final only until a win replaces a part of it', async (t) => {
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await play('bet', { id: 'late-bet', player, round: 'late', amount: '1' });
  await home.ok('platform', 'POST', '/v1/rounds/late/settle',
    { id: 'advance', player, provider: 'demo', currency: 'EUR', amount: '40', reason: 'Ticket 8' });
  const offers = async () => {
    await tab.open('round', { id: 'late', provider: 'demo', player });
    const onRound = await tab.button('Mark win final').count();
    await tab.follow('advance');
    return [onRound, await tab.button('Mark win final').count()];
  };
  assert.deepEqual(await offers(), [1, 1]);
  await play('win', { id: 'late-win', player, round: 'late', amount: '15' });
  assert.deepEqual(await offers(), [0, 0]);
});

test('staff add a note, mark a hit as checked, and erase a text', async (t) => {
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('due-diligence', { measure: 'deposits', amount: '500', unchecked: 'true' });
  const row = tab.main.getByRole('row').filter({ hasText: player });
  await tab.perform('Mark as checked', { Note: 'Saw her payslips for May and June.' }, row);
  assert.deepEqual([await row.count(), await tab.main.getByRole('row').filter({ hasText: 'player-77' }).count()], [0, 1]);
  await tab.fill({ Show: 'All' });
  await row.locator('[data-title=Checked] time').waitFor();
  await look(tab, 'checked');

  await tab.follow(player);
  const notes = tab.card('Notes');
  const text = `Called about <b>spin-2</b>.\nWill send ${'a-very-long-word'.repeat(8)} by Friday.`;
  await tab.button('Add note').click();
  await tab.fill({ Note: text }, tab.dialog);
  await look(tab, 'note-form');
  await tab.button('Review').click();
  await tab.navigate(() => tab.button('Add note', tab.dialog).click());
  assert.equal(await notes.locator('.typed').first().innerText(), text);
  await tab.perform('Mark as checked', {}, notes);
  await tab.perform('Erase', null, notes.getByRole('row').filter({ hasText: 'payslips' }));
  await tab.see(/Checked.*Friday.*CheckedText erased on/s, notes);
  await look(tab, 'notes');
});

test('a rebuilt model finds the players again, and without one the search says what it lacks', async () => {
  const [node] = s2.nodes;
  const restart = async (change) => {
    await node.stop();
    change();
    await node.start().ready();
  };
  await restart(() => rmSync(`${node.dataDir}/reports`, { recursive: true }));
  assert.deepEqual(await find('WEISS'), [player]);
  await restart(() => Object.assign(node.config, { reports: 'no' }));
  const [byPart, byPrefix] = [await search('@example'), await search('player-10')];
  assert.deepEqual([byPart.players.map(({ id }) => id), byPart.players_incomplete], [['player-77'], true]);
  assert.deepEqual(byPrefix.players.map(({ id }) => id), ['player-1025']);
});
