// Ranking a report by a click, and a player's labels.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { launchBrowser, testTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { home } = site.shards;
const players = Array.from({ length: 60 }, (_, i) => `p${String(i).padStart(2, '0')}`);
for (const [i, player] of players.entries()) await site.addPlayer(player, i % 2 ? 's2' : 'home', '100');
await home.ok('provider', 'POST', '/v1/batches', {
  transactions: players.map((player, i) => ({ type: i === 57 ? 'win' : 'bet', id: player, player, currency: 'EUR', amount: `${i + 1}` })),
});

test('a click on a column ranks all pages and shards, and the download follows', async (t) => {
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  const first = () => tab.card('Figures').locator('tbody tr').first();
  const rank = () => tab.card('Figures').getByRole('button', { name: 'GGR', exact: true }).click();
  await tab.open('reports', { name: 'players' });
  await tab.see('p00', first());
  await rank();
  await tab.see('Ranked by GGR in EUR, highest first');
  await tab.see('p59', first());
  await rank();
  await tab.see('p57', first());
  const file = await tab.download('CSV');
  const text = readFileSync(file.path, 'utf8');
  assert.match(file.name, /_lowest-100-by-ggr\.csv$/);
  assert.deepEqual(text.split('\r\n').slice(1, 3).map((line) => line.split(',')[0]), ['p57', 'p00']);
  await tab.look('ranking');
  await tab.main.getByRole('button', { name: 'Show all rows' }).click();
  await tab.see('p00', first());
});

test('a column that is zero on this page ranks too, and “Show all rows” undoes the currency', async (t) => {
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('reports', { name: 'players' });
  await tab.look('ranking-zero');
  await tab.card('Figures').locator('.note').getByRole('button', { name: 'Wins', exact: true }).click();
  await tab.see('p57', tab.card('Figures').locator('tbody tr').first());
  assert.match(tab.page.url(), /currency=EUR/);
  await tab.navigate(() => tab.button('Show all rows').click());
  assert.doesNotMatch(tab.page.url(), /currency=|sort=|ranking/);
});

test("the chart keeps two providers' games of one name apart", async (t) => {
  await home.ctlOk('provider', 'add', 'acme', '--require-session', 'no');
  home.keys.acme = await home.addKey('acme', 'provider');
  for (const [who, amount] of [['provider', '3'], ['acme', '5']]) {
    await home.ok(who, 'POST', '/v1/bets', { id: `of-${who}`, player: 'p00', currency: 'EUR', amount, game: 'slots' });
  }
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('reports', { name: 'ggr', group_by: 'provider,game' });
  const labels = await tab.page.evaluate(() => Object.values(globalThis.Chart.instances).at(-1).data.labels);
  assert.deepEqual(labels.filter((name) => name.startsWith('slots')), ['slots · acme', 'slots · demo']);
  await tab.look('chart-games');
});

test("a player's page shows and sets labels", async (t) => {
  await home.ok('platform', 'POST', '/v1/imports/players', { players: [{ id: 'p01', labels: { country: 'de' } }], existing: true });
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('player', { id: 'p01' });
  await tab.see(/countrydeAlways/, tab.card('Labels'));
  await tab.perform('Set label', { Label: 'country', Value: 'gb', Since: '2026-03-16' });
  await tab.see(/countrydeAlways2026-03-16.*countrygb2026-03-16/, tab.card('Labels'));
  await tab.see('Label country = gb, since 2026-03-16');
  await tab.look('labels');
});
