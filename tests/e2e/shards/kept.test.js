// Adyen's events in any order, when the payment is on another shard than the one that keeps them.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { assertEveryOrder, disputed, openAdyen } from '../dialects/adyen-support.js';
import { event, payment } from '../support/providers/adyen.js';
import { startShards } from '../support/shards.js';
import { without } from './support.js';

const site = await startShards(3, { nodes: 1 });
after(() => site.stop());
const { home, s2, s3 } = site.shards;
const addPlayer = (player, n) => site.addPlayer(player, ['s2', 's3', 'home'][n % 3]);
await site.addPlayer('blocked', 's2');
await home.ok('platform', 'PATCH', '/v1/players/blocked', { status: 'self_excluded' });

async function open() {
  const c = await openAdyen(s2);
  const player = `of-${c.gateway}`;
  await site.addPlayer(player, 's3');
  return { ...c, player };
}

test('every order of a payment, a refund and a dispute gives one balance', async () => {
  await assertEveryOrder(await openAdyen(s2), addPlayer, disputed, -20);
});

test('events before, during and after a handover count once', async () => {
  for (const [early, unassigned] of [[5, 0], [2, 2], [0, 3], [1, 0], [0, 0]]) {
    const c = await open();
    const events = [
      event('REFUND', 'R1', 'P', 60_00),
      event('CHARGEBACK', 'D', 'P', 10_00),
      event('REFUND_FAILED', 'R1', 'P', 60_00),
      event('CHARGEBACK_REVERSED', 'D', undefined, 10_00),
      event('REFUND', 'R2', 'P', 70_00),
    ];
    await c.deliver(...events.slice(0, early), payment('P', 'blocked', 100_00));
    await c.deliver(...events.slice(early, early + unassigned));
    await c.drained();
    await c.post('unallocated/P/assign', { player: c.player });
    await c.deliver(...[...events].reverse(), ...events);
    await c.drained();
    assert.equal(await c.net(c.player), 30);
    await c.deliver(event('CAPTURE_FAILED', 'C', 'P', 100_00));
    assert.equal(await c.net(c.player), 0);
  }
});

test("a platform's report on another shard gets its kept events, also after an outage", async () => {
  const c = await open();
  await c.deliver(event('REFUND', 'R', 'P', 30_00));
  await without(s3, async () => {
    assert.equal((await c.adyen.attempt('webhook', event('REFUND', 'R2', 'P', 1))).status, 503);
  });
  assert.deepEqual((await c.kept()).map(({ shard }) => shard), ['home']);
  await c.post('deposits', { id: 'P', player: c.player, currency: 'EUR', amount: '100' });
  await c.drained();
  assert.equal(await c.net(c.player), 70);
});

test('a payment waits for its currency on its own shard, and staff see all shards', async () => {
  const c = await open();
  await c.deliver(
    payment('P', c.player, 500, 'JPY'),
    event('REFUND', 'R', 'P', 200, 'JPY'),
    payment('Q', c.player, 1_00),
    event('SCHEME_ARBITRATION_LOST', 'D', 'Q', 1_00),
  );
  const kept = await site.list(`/v1/kept-events?gateway=${c.gateway}&limit=1`, 'events');
  assert.deepEqual(kept.map((k) => `${k.shard} ${k.transaction}`), ['home R', 's3 P', 's3 D']);
  await s2.ok('platform', 'POST', `/v1/kept-events/${kept[2].id}/dismiss`, { reason: 'Seen' });
  await home.ctlOk('currency', 'add', 'JPY', 0);
  await c.drained();
  assert.equal(await c.net(c.player), 301);
});

test('a payout or refund that Adyen has not made is kept for staff, once', async () => {
  const c = await open();
  await c.deliver(payment('P', c.player, 100_00));
  await c.post('withdrawals', { id: 'out:1', player: c.player, currency: 'EUR', amount: '60' });
  await c.post('withdrawals/out:1/confirm', {});
  const payout = (code, id, more) => ({ ...event(code, id, undefined, 60_00), merchantReference: 'out:1', ...more });
  const refused = (code, id) => ({ ...event(code, id, 'P', 10_00), success: 'false' });
  const events = [
    payout('PAYOUT_THIRDPARTY', 'A', { success: 'false' }), payout('PAYOUT_DECLINE', 'B', { originalReference: 'A' }),
    payout('PAYOUT_EXPIRE', 'C', { originalReference: 'A', merchantReference: '' }),
    refused('REFUND', 'D'), refused('CANCEL_OR_REFUND', 'E'),
    payout('PAIDOUT_REVERSED', 'G', { originalReference: 'A' }), payout('PAIDOUT_REVERSED', 'H'),
    payout('PAIDOUT_REVERSED', 'I', { originalReference: 'A', merchantReference: '' }),
  ];
  await c.deliver(...events, ...events, payout('PAYOUT_THIRDPARTY', 'paid'), refused('CHARGEBACK', 'F'));
  const kept = (await c.kept()).sort((a, b) => a.transaction.localeCompare(b.transaction));
  assert.deepEqual(kept.map((each) => `${each.event} ${each.payment} ${Number(each.amount)} ${each.cause}`), [
    'PAYOUT_THIRDPARTY out:1 60 needs_review', 'PAYOUT_DECLINE out:1 60 needs_review', 'PAYOUT_EXPIRE A 60 needs_review',
    'REFUND_REFUSED P 10 needs_review', 'REFUND_REFUSED P 10 needs_review',
    'PAIDOUT_REVERSED out:1 60 needs_review', 'PAIDOUT_REVERSED out:1 60 needs_review', 'PAIDOUT_REVERSED A 60 needs_review']);
  assert.equal(await c.net(c.player), 40);

  await c.post(`withdrawals/${kept[0].payment}/return`, { id: kept[0].transaction, amount: kept[0].amount });
  for (const { id } of kept) await home.ok('platform', 'POST', `/v1/kept-events/${id}/dismiss`, { reason: 'Booked' });
  assert.deepEqual([await c.net(c.player), await c.kept()], [100, []]);
});
