// An update of a player changes only what it names: metadata, blocks and the records of a closed account.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { outcome } from './staff/desk.js';
import { startCluster } from './support/cluster.js';
import { DAY_MS, moneyOf } from './support/money.js';
import { startRelay } from './support/relay.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const { send, read, update, ctl } = moneyOf(cluster);

test('metadata is merged; an empty value removes a key, and only clear erases all', async () => {
  await send('platform', 'players', { id: 'ann', metadata: { name: 'Ann', phone: '1' } });
  assert.deepEqual((await ctl('player', 'metadata', 'ann', 'city=Oulu', 'phone=')).metadata, { city: 'Oulu', name: 'Ann' });
  assert.equal((await cluster.ctl('player', 'metadata', 'ann', 'city=Pori')).stderr, '');

  const { status, body } = await update('ann', { metadata: {} });
  assert.deepEqual([status, /"clear": \["metadata"\]/.test(body.detail)], [400, true]);
  assert.deepEqual((await update('ann', { metadata: {}, frozen: true })).body.metadata, { city: 'Pori', name: 'Ann' });
  const many = Object.fromEntries(Array.from({ length: 15 }, (_, i) => [`k${i}`, 'v']));
  assert.equal(outcome(await update('ann', { metadata: many })), 'metadata_full');
  assert.equal((await update('ann', { metadata: { a: 'b' }, clear: ['metadata'] })).status, 400);
  assert.equal((await update('ann', { metadata: {}, clear: ['metadata'] })).body.metadata, undefined);

  await update('ann', { metadata: many });
  assert.equal((await ctl('player', 'metadata', 'ann', '--erase')).metadata, undefined);
});

test('a block is lifted only by someone who has seen it, and `player unblock` does both', async () => {
  await cluster.addPlayer('bob');
  const { body: { revision } } = await update('bob', { status: 'blocked' });
  assert.equal(outcome(await update('bob', { status: 'active' })), 'revision_required');
  assert.match((await cluster.ctl('player', 'status', 'bob', 'active')).stderr, /revision_required.*player unblock/s);
  assert.equal((await cluster.ctl('player', 'unblock', 'bob', '--if-revision', revision + 1)).code, 1);

  const lifted = await cluster.ctl('player', 'unblock', 'bob', '--reason', 'verified');
  assert.deepEqual([lifted.code, /lifted a block that had no end/.test(lifted.stderr)], [0, true]);
  const repeated = await cluster.ctl('player', 'unblock', 'bob');
  assert.deepEqual([repeated.code, /has no block/.test(repeated.stderr), (await read('players/bob')).status], [0, true, 'active']);
});

test('`player unblock` reads the player again if its own condition has failed', async (t) => {
  const unblock = async (player, firstAttempt) => {
    await cluster.addPlayer(player);
    await update(player, { status: 'blocked' });
    let attempts = 0;
    const relay = await startRelay(cluster.nodes[0], async ({ method }, forward) => {
      if (method !== 'PATCH' || attempts++ > 0) return forward();
      await firstAttempt(forward);
      return { status: 504, bytes: '{"code": "outcome_unknown"}' };
    });
    t.after(relay.close);
    const { code, stderr } = await cluster.ctl('player', 'unblock', player, '--endpoints', relay.url);
    return [code, /stale/.test(stderr), (await read(`players/${player}`)).status];
  };
  assert.deepEqual(await unblock('lost', (forward) => forward()), [0, false, 'active']);
  assert.deepEqual(await unblock('changed', () => update('changed', { frozen: true })), [1, true, 'blocked']);
});

test('an error speaks of what was asked', async () => {
  await cluster.addPlayer('dan', '5');
  assert.match((await update('dan', { metadata: { phone: null } })).body.detail, /not null.*send "" to remove/);
  assert.match((await update('dan', { status: 'closed' })).body.detail, /An account closes.*only without a balance/);
  await send('platform', 'bonuses', { id: 'gift', player: 'dan', currency: 'EUR', amount: '1', wagering: 1, expires_s: 3600 });
  await send('provider', 'bets', { id: 'b', player: 'dan', currency: 'EUR', amount: '6', round: 'r' });
  await send('provider', 'wins', { id: 'w', player: 'dan', currency: 'EUR', amount: '6', round: 'r', bet: 'b' });
  await send('provider', 'rounds/r/close', { id: 'c', player: 'dan' });
  const { body } = await cluster.request('platform', 'POST', '/v1/players/dan/bonuses/gift/forfeit', { reason: 'abuse' });
  assert.deepEqual([body.code, body.title, /Stripe/.test(body.detail)], ['invalid_state', 'The bonus has ended.', false]);
});

test('`player unblock` neither reopens an account nor ends a self-exclusion', async () => {
  const until = new Date(Date.now() + DAY_MS).toISOString();
  for (const change of [{ status: 'closed' }, { status: 'self_excluded', until }]) {
    await cluster.addPlayer(change.status);
    await update(change.status, { status: 'blocked' });
    const { body: before } = await update(change.status, change);
    assert.equal((await cluster.ctl('player', 'unblock', change.status)).code, 1);
    assert.deepEqual(await read(`players/${change.status}`), before);
  }
});

test('closing keeps the records, and a second step erases them', async () => {
  await send('platform', 'players', { id: 'cy', metadata: { name: 'Cy' } });
  assert.deepEqual((await ctl('player', 'status', 'cy', 'closed')).metadata, { name: 'Cy' });
  assert.equal((await ctl('player', 'status', 'cy', 'closed', '--erase')).metadata, undefined);
});
