// Partial captures, failed refunds and partly won disputes, in every order of delivery.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { staffOf } from '../support/providers/staff.js';
import {
  Stripe, amended, dispute, partlyWon, payment, refund,
} from '../support/providers/stripe.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const stripe = await new Stripe(cluster).create();
const staff = staffOf(stripe);

const acacia = (event) => ({ ...event, api_version: '2025-02-24.acacia' });
const basil = (event) => ({ ...event, api_version: '2025-03-31.basil' });
const capture = (id, amount) =>
  amended(payment(id, id, amount), { amount: 100_00, capture_method: 'manual' });
const unallocated = (id) => cluster.ok('auditor', 'GET', `/v1/unallocated/${id}?gateway=${stripe.id}`);

/** An id for both a player and a payment. */
async function newPlayer() {
  const id = randomUUID();
  await cluster.addPlayer(id);
  return id;
}

async function deliver(...events) {
  for (const each of events) assert.equal(await stripe.deliver(each), 200, each.type);
}

function permutations(items) {
  if (items.length < 2) return [items];
  return items.flatMap((first) =>
    permutations(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
  );
}

/** Like Stripe, resends only the events that got an error. */
async function deliverAll(events) {
  const failed = [];
  for (const each of events) if ((await stripe.deliver(each)) !== 200) failed.push(each);
  assert.ok(failed.length < events.length, `never accepted: ${failed.map(({ type }) => type)}`);
  if (failed.length > 0) await deliverAll(failed);
}

const STORIES = [
  ['a dispute that is won for its refunded part', 0, (id) => [
    payment(id, id, 100_00),
    refund(`re${id}`, id, 30_00),
    dispute(`dp${id}`, id, 100_00),
    partlyWon(`dp${id}`, id, 100_00, [-100_00, 30_00]),
  ]],
  ['a partly won dispute at an account in another currency', 30, (id) => [
    payment(id, id, 100_00),
    dispute(`dp${id}`, id, 100_00),
    partlyWon(`dp${id}`, id, 100_00, [32_53, -108_44], 'usd'),
  ]],
  ['a dispute that is won in part and then in full', 100, (id) => [
    payment(id, id, 100_00),
    dispute(`dp${id}`, id, 100_00),
    partlyWon(`dp${id}`, id, 100_00, [-100_00, 30_00]),
    amended(partlyWon(`dp${id}`, id, 100_00, [-100_00, 30_00, 70_00]), { status: 'won' }),
  ]],
  ['an old partial capture and a failed refund', 60, (id) => [
    capture(id, 60_00),
    amended(refund(`release${id}`, id, 40_00), { balance_transaction: 'txn_1' }),
    refund(`re${id}`, id, 40_00, 'pending'),
    refund(`re${id}`, id, 40_00, 'failed'),
  ].map(acacia)],
  ['a current partial capture and a refund', 20, (id) => [
    capture(id, 60_00),
    refund(`re${id}`, id, 40_00),
  ].map(basil)],
];

for (const [name, expected, eventsOf] of STORIES) {
  test(`${name}: every order leaves ${expected}, allocated or not`, async () => {
    const orders = permutations([...eventsOf('').keys()]);
    for (const allocated of [true, false]) {
      await Promise.all(orders.map(async (order) => {
        const id = allocated ? await newPlayer() : randomUUID();
        for (const pass of ['first', 'repeated']) {
          await deliverAll(order.map((n) => eventsOf(id)[n]));
          const left = allocated ? await staff.net({ player: id }) : (await unallocated(id)).remaining;
          assert.equal(Number(left), expected, `${pass} delivery in the order ${order}`);
        }
      }));
    }
  });
}

test('without uncaptured_refunds, an old endpoint credits only what was captured', async () => {
  const id = await newPlayer();
  const other = await new Stripe(cluster).create({ uncaptured_refunds: false });
  await other.deliver(acacia(capture(id, 60_00)));
  assert.equal(await staff.net({ player: id }), 60);
});

test('the refund of a cancelled authorization is acknowledged, and no other is lost', async () => {
  const id = await newPlayer();
  const unfunded = (status) =>
    acacia(amended(refund(`re${id}`, id, 10_00, status), { balance_transaction: null }));
  const { body } = await stripe.post('webhook', unfunded('succeeded'));
  assert.deepEqual(body, { received: true, ignored: true });
  assert.equal(await stripe.deliver(unfunded('pending')), 503);
  await deliver(payment(id, id, 100_00), unfunded('succeeded'));
  assert.equal(await staff.net({ player: id }), 90);
});

test('a lost dispute returns nothing without valid balance transactions', async () => {
  const id = await newPlayer();
  await deliver(payment(id, id, 100), dispute(`dp${id}`, id, 100));
  for (const moved of [[], [30], [-100, '30'], [-100, 9e18, 9e18]]) {
    assert.equal(await stripe.deliver(partlyWon(`dp${id}`, id, 100, moved)), 400);
  }
  await deliver(partlyWon(`dp${id}`, id, 100, [-100]));
  assert.equal(await staff.net({ player: id }), 0);
});

test('a dispute above its payment is booked after the platform failed to report it', async () => {
  const id = await newPlayer();
  await deliver(payment(id, id, 100_00));
  const report = { id: `dp${id}`, original: id, player: id, currency: 'EUR', gateway: stripe.id };
  const { body } = await cluster.request('platform', 'POST', '/v1/chargebacks', {
    ...report,
    amount: '105',
  });
  assert.equal(body.code, 'exceeds_deposit', body.detail);
  await deliver(dispute(`dp${id}`, id, 105_00));
  assert.equal(await staff.net({ player: id }), -5);
});

test('a failure reopens a refund by staff, even before the refund is reported', async () => {
  const id = randomUUID();
  await deliver(payment(id, undefined, 50_00));
  await cluster.ctlOk('unallocated', 'refund', stripe.id, id);
  for (const status of ['failed', 'pending', 'failed']) {
    await deliver(refund(`re${id}`, id, 50_00, status));
    const found = await unallocated(id);
    assert.deepEqual([found.status, Number(found.remaining)], ['open', 50]);
  }
});

test('the ledger verifies', () => staff.verify());
