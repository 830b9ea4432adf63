// Reports that are ranked by a column, over two shards.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { allRows, getReport } from '../reports/support.js';
import { startShards } from '../support/shards.js';
import { seededRandom } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const [node] = s2.nodes;
const { int } = seededRandom(process.env.SEED ?? 1);
const item = (type, player, amount, game) => ({ type, id: randomUUID(), player, currency: 'EUR', amount, game });

await Promise.all([site.addPlayer('ann', 'home', '1000'), site.addPlayer('ben', 's2', '1000')]);
await home.ok('provider', 'POST', '/v1/batches', {
  transactions: [
    item('bet', 'ann', '60', 'spread'), item('bet', 'ben', '50', 'spread'), item('bet', 'ann', '80', 'local'), item('bet', 'ben', '70', 'other'),
    item('win', 'ben', '900', 'no-stakes'),
    ...Array.from({ length: 900 }, (_, i) => item(i % 3 ? 'bet' : 'win', i % 2 ? 'ann' : 'ben', `0.${int(100)}`, `g${int(400)}`)),
  ],
});
const GAMES = { group_by: 'game', currency: 'EUR' };
const ranked = async (query, name = 'ggr') => (await getReport(node, name, query)).body;

test('shards are added before they are ranked', async () => {
  const { rows, next } = await ranked({ ...GAMES, sort: 'bets', top: 2 });
  assert.deepEqual([rows.map(({ game, bets }) => [game, Number(bets)]), next], [[['spread', 110], ['local', 80]], null]);
});

test('each column of numbers ranks as a sort of all rows does, with empty cells last', async () => {
  const all = await allRows(node, 'ggr', GAMES);
  for (const { name } of (await ranked(GAMES)).columns.filter(({ type }) => type !== 'text')) {
    for (const [order, sign] of [['highest', -1], ['lowest', 1]]) {
      const top = 1 + int(all.length + 5);
      const expected = all.toSorted((a, b) => (a[name] === null) - (b[name] === null) || sign * (a[name] - b[name])).slice(0, top);
      assert.deepEqual((await ranked({ ...GAMES, sort: name, order, top })).rows, expected, `${name} ${order} ${top}`);
    }
  }
  assert.equal((await ranked({ ...GAMES, sort: 'ggr' })).rows.length, 100);
});

test('a download and florinctl have the same rows', async () => {
  const { text } = await getReport(node, 'ggr', { ...GAMES, sort: 'bets', top: 3, format: 'csv' });
  assert.deepEqual(text.trim().split('\r\n').slice(1).map((line) => line.split(',')[0]), ['spread', 'local', 'other']);
  assert.match(await home.ctlOk('report', 'players', '--currency', 'EUR', '--sort', 'ggr', '--order', 'lowest', '--top', '1'), /^(?![^]*ann)[^]*ben/);
});

test('a request that cannot be ranked says why', async () => {
  for (const [name, query, expected] of [
    ['ggr', 'sort=ggr', /needs `currency` or `in`/],
    ['ggr', 'sort=game&currency=EUR&group_by=game', /columns of numbers/],
    ['ggr', 'sort=ngr&currency=EUR&group_by=game', /columns of numbers/],
    ['ggr', 'sort=ggr&currency=EUR&top=10001', /top.*10000/],
    ['ggr', 'sort=ggr&currency=EUR&order=newest', /highest or lowest/],
    ['ggr', 'top=3', /sort/],
    ['ggr', 'sort=ggr&currency=EUR&limit=3', /one page.*`top`/],
    ['ggr', 'group_by=week,month', /week without/],
    ['exceptions', 'sort=amount', /no parameter `sort`/],
  ]) {
    const { status, body } = await node.request('auditor', 'GET', `/v1/reports/${name}?${query}`);
    assert.equal(status, 400, query);
    assert.match(body.detail, expected);
  }
});
