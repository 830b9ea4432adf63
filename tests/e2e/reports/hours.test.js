// The ggr report by the hour, on two shards and on the day when Malta's clocks go back.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { allRows } from './support.js';

const secondsUntil = (time, now) => Math.round((Date.parse(`2024-10-${time}Z`) - now) / 1000);
const home = await createCluster({ nodes: 1 });
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
const offsetS = secondsUntil('26T20:00', Date.now());
const clocks = [fakeClock(home, offsetS)];
await home.start();
await home.seed();
await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => clocks.push(fakeClock(cluster, offsetS)) }));
const SHARDS = ['home', 's2'];
for (const shard of SHARDS) await site.addPlayer(shard, shard, '1000');
for (const [time, amount] of [['26T21:50', 1], ['27T00:10', 2], ['27T00:50', 4], ['27T01:10', 8]]) {
  const seconds = secondsUntil(time, Date.parse(clocks[0].now()));
  await Promise.all(SHARDS.map((shard, i) => clocks[i].advance(seconds, shard)));
  for (const player of SHARDS) await home.ok('provider', 'POST', '/v1/bets', { id: `${player}-${time}`, player, currency: 'EUR', amount: `${amount}` });
}

const stakes = async (query) => (await allRows(home.nodes[0], 'ggr', { group_by: 'hour', limit: 2, ...query }))
  .map(({ hour, bets }) => `${hour.slice(8, 16)} ${Number(bets)}`);

test('each hour has its own stakes, also the local hour that repeats', async () => {
  assert.deepEqual(await stakes({}), ['26T21:00 2', '27T00:00 12', '27T01:00 16']);
  assert.deepEqual(await stakes({ tz: 'Europe/Malta', from: '2024-10-27' }), ['27T00:00 12', '27T01:00 16']);
  assert.deepEqual(await stakes({ tz: 'Asia/Kathmandu' }), ['26T21:15 2', '26T23:15 4', '27T00:15 24']);
});

test('converted hours do not include the rest of their day', async () => {
  await home.ctlOk('currency', 'add', 'SEK', 2);
  await home.ok('operator', 'POST', '/v1/rates', { base: 'EUR', rates: [{ date: '2024-10-25', currency: 'SEK', rate: '10' }] });
  assert.deepEqual(await stakes({ in: 'SEK' }), ['26T21:00 20', '27T00:00 120', '27T01:00 160']);
});

test('only ggr has hours, and not together with days', async () => {
  for (const path of ['ggr?group_by=day,hour', 'payments?group_by=hour']) {
    assert.equal((await home.request('auditor', 'GET', `/v1/reports/${path}`)).status, 400, path);
  }
  assert.match((await home.request('auditor', 'GET', '/v1/reports/ggr?group_by=hours')).body.detail, /any of hour, month, day/);
});
