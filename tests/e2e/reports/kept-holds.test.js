// A rejected confirmation keeps a hold from expiring, and leaves no ledger entry that would say so.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { assertLinesAddUp } from './statement-lines.js';
import { allRows } from './support.js';

const cluster = await createCluster({ nodes: 1 });
const clock = fakeClock(cluster, 0);
after(() => cluster.stop());
await cluster.start();
await cluster.seed();

const get = (path) => cluster.ok('platform', 'GET', `/v1/${path}`);
const expiries = async () => (await get('events?type=withdrawal.expired')).events.map(({ data }) => data.id);
const confirm = () => cluster.request('gateway', 'POST', '/v1/withdrawals/paid/confirm', {});
const freeze = (frozen) => cluster.ok('platform', 'PATCH', '/v1/players/ann', { frozen, reason: 'review' });

async function assertShown(held, expired) {
  const [liability] = await allRows(cluster, 'liability', { group_by: 'currency' });
  assert.deepEqual([+liability.held, +liability.pending_withdrawals], [held, held]);
  assert.equal(+(await allRows(cluster, 'players'))[0].held, held);
  assert.deepEqual((await allRows(cluster, 'exceptions')).map(({ id }) => id), expired);
  assert.deepEqual((await get('withdrawals?status=expired')).withdrawals.map(({ id }) => id), expired);
  assert.deepEqual(await expiries(), expired);
  const lines = await assertLinesAddUp(cluster, { player: 'ann' });
  assert.deepEqual(lines.filter(({ line }) => line === 'withdrawal_expiry').map(({ id }) => id), expired);
}

test('no report, list or event shows a kept hold as expired', async () => {
  await cluster.addPlayer('ann', '100');
  for (const [id, amount] of [['paid', '60'], ['forgotten', '7']]) {
    const body = { id, player: 'ann', currency: 'EUR', amount, gateway: 'bank', expires_s: 600 };
    await cluster.ok('gateway', 'POST', '/v1/withdrawals', body);
  }
  await assertShown(67, []);
  await freeze(true);
  assert.equal((await confirm()).body.code, 'player_frozen');
  await clock.advance(1200);
  await freeze(false);
  await assertShown(60, ['forgotten']);
  assert.equal((await confirm()).status, 200);
  await assertShown(0, ['forgotten']);
});

test('among many expired holds, those kept before and after the last checkpoint are still held', async () => {
  const [node] = cluster.nodes;
  const withdraw = (id, amount) => cluster.ok('gateway', 'POST', '/v1/withdrawals',
    { id, player: 'ann', currency: 'EUR', amount, gateway: 'bank', expires_s: 600 });
  async function keep(id) {
    await allRows(cluster, 'liability');
    await freeze(true);
    await cluster.request('gateway', 'POST', `/v1/withdrawals/${id}/confirm`, {});
    await clock.advance(1200);
    await freeze(false);
  }
  await Promise.all(Array.from({ length: 70 }, async (_, n) => {
    await cluster.addPlayer(`p${n}`, '1');
    await cluster.ok('gateway', 'POST', '/v1/withdrawals',
      { id: `w${n}`, player: `p${n}`, currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 600 });
  }));
  await withdraw('before', '10');
  await keep('before');
  await withdraw('after', '20');
  await node.stop();
  node.config.checkpoint_interval = '1h';
  await node.start().ready();
  await keep('after');
  assert.equal(+(await allRows(cluster, 'liability', { group_by: 'currency' }))[0].held, 30);
});
