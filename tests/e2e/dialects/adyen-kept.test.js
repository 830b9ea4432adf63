// Adyen's events that Florin cannot book with certainty: they move nothing, and wait for staff.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { backUp, restore } from '../reopening/support.js';
import { metric } from '../shards/support.js';
import { hire, read } from '../staff/desk.js';
import { startCluster } from '../support/cluster.js';
import { event, payment } from '../support/providers/adyen.js';
import { waitFor } from '../support/util.js';
import { openAdyen, orders } from './adyen-support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

async function open() {
  const player = randomUUID();
  await cluster.addPlayer(player);
  const c = await openAdyen(cluster);
  const causes = async () => (await c.kept()).map((k) => `${k.event} ${k.cause}`).join();
  return { ...c, player, causes, paid: payment('P', player, 100_00) };
}

const dismiss = (id) => cluster.ok('platform', 'POST', `/v1/kept-events/${id}/dismiss`, { reason: 'Seen' });
const ofP = (code, id, amount) => event(code, id, 'P', amount * 100);

/** Delivers a payment of 100 and the events in every order. Each must end in one of `ends`. */
const assertEnds = (events, ...ends) => Promise.all(orders([null, ...events]).map(async (order) => {
  const c = await open();
  await c.deliver(...order.map((each) => each ?? c.paid));
  await waitFor(ends.join(' or '), async () => ends.includes(`${await c.net(c.player)} ${await c.causes()}`));
  for (const { id } of await c.kept()) await dismiss(id);
}));

test('an undo under another reference waits for staff', async () => {
  await assertEnds([ofP('REFUND', 'R', 30), ofP('REFUND_FAILED', 'X', 30)], '70 REFUND_FAILED unknown_transaction');
  await assertEnds([ofP('CHARGEBACK_REVERSED', 'X', 30)], '100 CHARGEBACK_REVERSED unknown_transaction');
});

test('so does an undo of a part', async () => {
  await assertEnds([ofP('CHARGEBACK', 'D', 90), ofP('CHARGEBACK_REVERSED', 'D', 40)], '10 CHARGEBACK_REVERSED needs_review');
  await assertEnds([ofP('REFUND', 'R', 90), ofP('REFUNDED_REVERSED', 'R', 40)], '10 REFUNDED_REVERSED needs_review');
});

test('of a capture and its failure, the later one waits for staff', async () => {
  await assertEnds([ofP('CAPTURE_FAILED', 'C', 100), ofP('CAPTURE', 'C', 100)],
    '0 CAPTURE needs_review', '100 CAPTURE_FAILED needs_review');
});

test('a partial capture, a reversed settlement and a resubmitted refund reach staff', async () => {
  await assertEnds([ofP('CAPTURE', 'C', 60)], '100 CAPTURE needs_review');
  await assertEnds([ofP('SETTLED_REVERSED', 'S', 100)], '100 SETTLED_REVERSED needs_review');
  await assertEnds([ofP('PAIDOUT_REVERSED', 'S', 100)], '100 PAIDOUT_REVERSED needs_review');
  const again = { ...ofP('REFUND', 'R', 30), reason: 'Transaction Auto-recaptured' };
  await assertEnds([again], '100 REFUND needs_review');
});

test("the platform's report of a refund is enough for its failure", async () => {
  const c = await open();
  await c.deliver(c.paid, ofP('REFUND_FAILED', 'R', 30));
  await c.post('refunds', { id: 'R', original: 'P', player: c.player, currency: 'EUR', amount: '30' });
  await c.drained();
  await c.deliver(ofP('REFUND', 'R', 30));
  assert.equal(await c.net(c.player), 100);
});

test('a dismissal counts against the allowance, and above it needs an approval', async () => {
  const c = await open();
  const agent = await hire(cluster, '50', { scopes: ['payments'] });
  const boss = await hire(cluster, '0', { scopes: ['read', 'approve'] });
  await c.deliver(ofP('REFUND', 'R1', 30), ofP('REFUND', 'R2', 30), ofP('CANCELLATION', 'X', 0));
  const ids = (await c.kept()).map(({ id }) => id);
  const ask = (id) => agent.post(`kept-events/${id}/dismiss`, { reason: 'Not ours' });
  const replies = [];
  for (const id of [...ids, ...ids]) replies.push(await ask(id));
  assert.deepEqual(replies.map(({ status }) => status), [200, 202, 202, 200, 202, 202]);
  const { approval } = replies[1].body;
  assert.equal(replies[4].body.approval, approval);
  const { operation, amounts, duplicates } = await read(cluster, approval);
  assert.deepEqual([operation, amounts, duplicates], [
    { type: 'kept_event_dismiss', id: ids[1], reason: 'Not ours' }, [{ currency: 'EUR', amount: '30.00000' }], []]);
  assert.equal((await boss.post(`approvals/${approval}/approve`, { reason: 'Checked' })).body.status, 'approved');
  assert.equal((await ask(ids[1])).status, 200);
  assert.deepEqual((await c.kept()).map(({ id }) => id), [ids[2]]);
  await dismiss(ids[2]);
});

test('a kept event is in a metric and in a backup, and is applied in the resend phase', async () => {
  const c = await open();
  const oldest = () => metric(cluster.nodes[0], 'florin_kept_event_oldest_timestamp_seconds');
  await c.deliver(ofP('REFUND_FAILED', 'R', 30), ofP('REFUND', 'R', 30), ofP('CHARGEBACK', 'D', 10));
  const [{ at }] = await c.kept();
  await waitFor('the metric', async () => (await oldest()) === Math.floor(Date.parse(at) / 1000));
  await backUp(cluster);
  await restore(cluster);
  assert.equal((await c.kept()).length, 3);
  await cluster.ctlOk('cluster', 'open', '--resend');
  await c.deliver(c.paid);
  await c.drained();
  await cluster.ctlOk('cluster', 'open');
  assert.equal(await c.net(c.player), 90);
  await waitFor('the metric to clear', async () => (await oldest()) === 0);
});
