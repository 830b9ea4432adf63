// The reads that lead staff to money which has no owner or sits on a closed account.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const cards = await new Stripe(home, 'cards').create();
const read = (path) => s2.ok('auditor', 'GET', `/v1${path}`);
const staff = (method, path, body) => home.ok('platform', method, `/v1${path}`, body);
const lookUp = (id) => read(`/transactions/${encodeURIComponent(id)}?gateway=cards`);
const unresolved = async () =>
  (await read('/unallocated?status=unresolved')).payments.map(({ id }) => id);

await site.addPlayer('ann', 'home');
await site.addPlayer('bob', 's2');
await staff('PATCH', '/players/bob', { frozen: true });

test('a rejected deposit, its house entries and its assignment name the payment', async () => {
  for (const id of ['pi_1', 'p'.repeat(128)]) {
    assert.equal(await cards.deliver(payment(id, 'bob', 5000)), 200);
    const before = await read(`/unallocated/${id}?gateway=cards`);
    assert.deepEqual(before.entries.map(({ credit }) => credit), ['house:unallocated']);
    assert.equal((await lookUp(before.entries[0].id)).unallocated, id);

    // The payment moves to the other shard.
    const { deposit } =
      await staff('POST', `/unallocated/${id}/assign`, { gateway: 'cards', player: 'ann' });
    const rejected = await read(`/transactions/${id}?gateway=cards&player=bob`);
    assert.deepEqual([rejected.outcome, rejected.unallocated], ['player_frozen', id]);
    assert.equal((await lookUp(deposit)).unallocated, id);
    const { entries } = await read(`/unallocated/${id}?gateway=cards`);
    assert.equal(entries.at(-1).debit, 'house:unallocated');
  }
});

test('other deposits have no such link', async () => {
  await cards.deliver(payment('pi_plain', 'ann', 100));
  assert.equal((await lookUp('pi_plain')).unallocated, undefined); // the newest entry
  await cards.deliver(payment('pi_nobody', undefined, 100));
  assert.equal((await lookUp('pi_plain')).unallocated, undefined);
  await staff('POST', '/unallocated/pi_nobody/assign', { gateway: 'cards', player: 'ann' });
  const body = { id: 'native', player: 'bob', currency: 'EUR', amount: '1', gateway: 'bank' };
  assert.equal((await home.request('platform', 'POST', '/v1/deposits', body)).status, 422);
  assert.equal((await read('/transactions/native?gateway=bank')).unallocated, undefined);
});

test('a refund stays unresolved until the gateway reports it', async () => {
  await cards.deliver(payment('pi_2', 'bob', 700));
  assert.deepEqual(await unresolved(), ['pi_2']);
  await staff('POST', '/unallocated/pi_2/refund', { gateway: 'cards' });
  assert.deepEqual((await read('/unallocated')).payments, []);
  assert.deepEqual(await unresolved(), ['pi_2']);
  assert.match(await home.ctlOk('unallocated', 'list', '--status', 'unresolved'), /pi_2/);
  await cards.deliver(refund('re_2', 'pi_2', 700));
  assert.deepEqual(await unresolved(), []);
});

test('closed accounts are listed while they have a balance or a debt', async () => {
  const listed = async () =>
    (await read('/players?status=closed_with_funds')).players.map(({ id }) => id);
  for (const [player, shard] of [['empty', 'home'], ['late', 's2'], ['owing', 'home']]) {
    await site.addPlayer(player, shard);
    const common = { player, currency: 'EUR', amount: '10' };
    await staff('POST', '/deposits', { id: `d-${player}`, gateway: 'bank', ...common });
    await home.ok('provider', 'POST', '/v1/bets', { id: `b-${player}`, ...common });
    await staff('PATCH', `/players/${player}`, { status: 'closed' });
  }
  assert.deepEqual(await listed(), []);
  const money = { currency: 'EUR', amount: '5' };
  await home.ok('provider', 'POST', '/v1/wins', { id: 'w', player: 'late', ...money });
  await staff('POST', '/chargebacks',
    { id: 'cb', player: 'owing', gateway: 'bank', original: 'd-owing', ...money });
  assert.deepEqual(await listed(), ['late', 'owing']);

  await staff('POST', '/withdrawals', { id: 'out', player: 'late', gateway: 'bank', ...money });
  assert.match(await home.ctlOk('player', 'list', '--status', 'closed_with_funds'), /late/);
  await staff('POST', '/withdrawals/out/confirm', { player: 'late' });
  assert.deepEqual(await listed(), ['owing']);
});
