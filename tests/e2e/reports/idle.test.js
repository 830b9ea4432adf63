// Reports skip the totals of long idle players and games. That must change no row, now or later.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { allRows, getReport, reportMetric } from './support.js';

const cluster = await createCluster({ nodes: 1 });
const [node] = cluster.nodes;
after(() => cluster.stop());
const clock = fakeClock(cluster, Math.round((Date.parse('2024-01-10T12:00Z') - Date.now()) / 1000));
await cluster.start();
await cluster.seed();

let ids = 0;
const send = (who, path, player, amount, more) =>
  cluster.ok(who, 'POST', `/v1/${path}`, { id: `t${++ids}`, player, currency: 'EUR', amount, ...more });
const lose = (player, amount, game) => send('provider', 'bets', player, amount, { game });
const gone = Array.from({ length: 40 }, (_, i) => `gone${i}`);
await Promise.all(gone.map(async (player) => {
  await cluster.addPlayer(player, '10');
  await lose(player, '10', player);
}));
await cluster.addPlayer('saver', '5');
await cluster.addPlayer('guest');
await send('platform', 'bonuses', 'guest', '3', { wagering: 1, expires_s: 300 * DAY_S });
await cluster.addPlayer('debtor');
await send('platform', 'deposits', 'debtor', '7', { id: 'disputed', gateway: 'bank' });
await lose('debtor', '7', 'dice');
await send('platform', 'chargebacks', 'debtor', '7', { original: 'disputed', gateway: 'bank' });

const JANUARY = { from: '2024-01-01', to: '2024-01-31' };
const JUNE = { from: '2024-06-01', to: '2024-06-30' };
const LOSS = { measure: 'loss', amount: '10', currency: 'EUR' };
const january = () => Promise.all([
  ['players'], ['ggr', { group_by: 'game' }], ['payments'], ['bonuses', { group_by: 'player' }], ['journal'],
  ['thresholds', LOSS], ['statement', { player: 'gone7' }],
].map(([name, more]) => allRows(node, name, { ...JANUARY, limit: 9, ...more })));
const june = async (name, column, more) => (await allRows(node, name, { ...JUNE, ...more })).map((row) => row[column]);
const steps = async (name, parameters) => {
  const before = await reportMetric(node, 'steps_total');
  await getReport(node, name, parameters);
  return await reportMetric(node, 'steps_total') - before;
};

test('idle totals leave the cost of a recent report, and stay in earlier ones', async () => {
  const before = await january();
  await clock.advance(150 * DAY_S);
  await lose('saver', '1', 'dice');
  assert.deepEqual(await january(), before);
  for (const [name, more] of [['players'], ['ggr', { group_by: 'game' }], ['thresholds', LOSS]]) {
    assert.ok(4 * await steps(name, { ...JUNE, ...more }) < await steps(name, { ...JANUARY, ...more }), name);
  }
  assert.deepEqual(await june('players', 'player'), ['debtor', 'saver']);
  assert.deepEqual(await june('bonuses', 'player', { group_by: 'player' }), ['guest']);
  assert.deepEqual(await june('statement', 'kind', { player: 'gone7' }), ['opening', 'closing']);

  // A player who returns continues the same totals.
  await cluster.addPlayer('gone7', '20');
  await lose('gone7', '20', 'gone7');
  assert.deepEqual(await january(), before);
  assert.deepEqual((await allRows(node, 'players', { player: 'gone7' })).map((row) => +row.bets), [30]);
  assert.deepEqual(await june('ggr', 'game', { group_by: 'game' }), ['dice', 'gone7']);
  assert.deepEqual(await june('thresholds', 'player', { ...LOSS, amount: '30' }), ['gone7']);
  assert.equal(await reportMetric(node, 'failures_total'), 0);
});
