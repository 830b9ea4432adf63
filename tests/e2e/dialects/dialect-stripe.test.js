// The stripe dialect, and unallocated payments.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Stripe, dispute, event, payment, refund } from '../support/providers/stripe.js';
import { staffOf } from '../support/providers/staff.js';
import { seededRandom } from '../support/util.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const stripe = await new Stripe(cluster).create();
const staff = staffOf(stripe);

async function newPlayer() {
  const player = randomUUID();
  await cluster.addPlayer(player);
  return { player, currency: 'EUR' };
}

async function deliver(...events) {
  for (const each of events) assert.equal(await stripe.deliver(each), 200, each.type);
}

const post = (path, body) =>
  cluster.request('platform', 'POST', path, { gateway: stripe.id, ...body });
const resolve = (id, how, body) => post(`/v1/unallocated/${id}/${how}`, body);

async function expectUnallocated(id, status, remaining) {
  const found = await cluster.ok('auditor', 'GET', `/v1/unallocated/${id}?gateway=${stripe.id}`);
  assert.deepEqual([found.status, Number(found.remaining)], [status, remaining]);
  return found;
}

test('a payment is credited once, whoever reports it', async () => {
  const w = await newPlayer();
  const report = (id) =>
    cluster.ok('platform', 'POST', '/v1/deposits', { ...w, id, amount: '10', gateway: stripe.id });
  await deliver(payment('pi_a1', w.player, 1000), payment('pi_a1', w.player, 1000));
  await report('pi_a1');
  await report('pi_a2');
  await deliver(payment('pi_a2', w.player, 1000), payment('pi_a2', undefined, 1000));
  assert.equal(await stripe.deliver(payment('pi_a2', w.player, 999)), 409);
  await deliver(refund('re_a', 'pi_a2', 100));
  assert.equal(await staff.net(w), 19);
});

test("amounts are in the currency's smallest unit; a missing currency is retried", async () => {
  const cases = [['JPY', 0, 1200], ['KWD', 3, 1.2], ['ISK', 0, 12]];
  for (const [code, scale, expected] of cases) {
    const w = await newPlayer();
    const paid = payment(`pi_${code}`, w.player, 1200, code.toLowerCase());
    assert.equal(await stripe.deliver(paid), 503);
    await cluster.ctlOk('currency', 'add', code, scale);
    await deliver(paid);
    assert.equal(await staff.net(w), expected);
  }
});

test('a dispute of money that was played becomes a debt, even above the payment', async () => {
  const w = await newPlayer();
  await deliver(payment('pi_b', w.player, 10_000));
  await cluster.ok('provider', 'POST', '/v1/bets', { ...w, id: 'b', amount: '70' });
  await deliver(dispute('dp_b', 'pi_b', 10_200));
  assert.equal(await staff.net(w), -72);
  await deliver(dispute('dp_b', 'pi_b', 10_200, 'funds_reinstated'));
  assert.equal(await staff.net(w), 30);
});

test('repeated events in any order have one result, allocated or not', async () => {
  const random = seededRandom(1);
  for (let n = 0; n < 20; n++) {
    const w = n % 2 ? await newPlayer() : { player: 'nobody' };
    const id = `pi_order${n}`;
    const events = [
      payment(id, w.player, 10_000),
      ...['pending', 'succeeded'].map((status) => refund(`re_1${id}`, id, 100, status)),
      ...['pending', 'failed'].map((status) => refund(`re_2${id}`, id, 200, status)),
      ...['requires_action', 'canceled'].map((status) => refund(`re_3${id}`, id, 400, status)),
      dispute(`dp_1${id}`, id, 800),
      dispute(`dp_2${id}`, id, 1600),
      dispute(`dp_2${id}`, id, 1600, 'funds_reinstated'),
    ];
    const queue = [...events, ...events];
    while (queue.length > 0) {
      const [next] = queue.splice(random.int(queue.length), 1);
      const early = queue.filter((each) => each === events[0]).length === 2;
      const status = await stripe.deliver(next);
      if (early && status === 503) queue.push(next);
      else assert.equal(status, 200);
    }
    if (n % 2) assert.equal(await staff.net(w), 91);
    else await expectUnallocated(id, 'open', 91);
  }
});

test('what cannot be credited is unallocated, and stays so on a retry', async () => {
  const [limited, excluded] = [await newPlayer(), await newPlayer()];
  await staff.limit(limited, 'deposit', '1');
  await staff.update(excluded, { status: 'self_excluded' });
  const cases = [
    [limited.player, 'limit_reached'],
    [excluded.player, 'self_excluded'],
    ['newcomer', 'unknown_player'],
    [undefined, 'unknown_player'],
  ];
  for (const [player, cause] of cases) {
    const paid = payment(`pi_${player}`, player, 500);
    await deliver(paid);
    if (player) await cluster.addPlayer(player);
    await deliver(paid);
    const found = await expectUnallocated(`pi_${player}`, 'open', 5);
    assert.deepEqual([found.cause, found.named_player], [cause, player]);
    if (player) assert.equal(await staff.net({ player }), 0);
  }
  const refused = await resolve('pi_newcomer', 'assign', { player: excluded.player });
  assert.equal(refused.body.code, 'self_excluded');
  await expectUnallocated('pi_newcomer', 'open', 5);
  const deposit = { id: 'pi_newcomer', player: 'newcomer', currency: 'EUR', amount: '5' };
  assert.equal((await post('/v1/deposits', deposit)).status, 409);
});

test('staff assign a payment once, and later events follow it', async () => {
  const [w, other] = [await newPlayer(), await newPlayer()];
  await deliver(payment('pi_c', 'typo', 5000), refund('re_c', 'pi_c', 1000));
  const assign = ['unallocated', 'assign', stripe.id, 'pi_c', w.player, '--reason', 'ticket 7'];
  await cluster.ctlOk(...assign);
  await cluster.ctlOk(...assign);
  const { deposit } = await expectUnallocated('pi_c', 'assigned', 0);
  assert.equal((await staff.transaction(deposit)).reason, 'ticket 7');
  assert.equal((await resolve('pi_c', 'assign', { player: other.player })).status, 409);
  assert.equal((await resolve('pi_c', 'refund')).body.code, 'payment_resolved');
  await deliver(payment('pi_c', 'typo', 5000), refund('re_c', 'pi_c', 1000));
  await deliver(dispute('dp_c', 'pi_c', 1500), refund('re_c', 'pi_c', 1000, 'failed'));
  assert.equal(await staff.net(w), 35);
  await expectUnallocated('pi_c', 'assigned', 0);
  await cluster.ctlOk(...assign);
  await deliver(dispute('dp_c', 'pi_c', 1500), dispute('dp_c', 'pi_c', 1500, 'funds_reinstated'));
  assert.equal(await staff.net(w), 50);
});

test('a refund that staff and Stripe both report is booked once', async () => {
  await deliver(payment('pi_d', 'nobody', 5000));
  await cluster.ctlOk('unallocated', 'refund', stripe.id, 'pi_d');
  await deliver(refund('re_d', 'pi_d', 5000));
  await cluster.ctlOk('unallocated', 'refund', stripe.id, 'pi_d');
  await expectUnallocated('pi_d', 'refunded', 0);
  await deliver(refund('re_d', 'pi_d', 5000, 'failed'));
  await expectUnallocated('pi_d', 'open', 50);
});

test('the pages of open payments add up to house:unallocated', async () => {
  let listed = 0;
  for (let next = ''; next !== null; ) {
    const query = `limit=3${next && `&after=${encodeURIComponent(next)}`}`;
    const page = await cluster.ok('platform', 'GET', `/v1/unallocated?${query}`);
    for (const each of page.payments) listed += Number(each.remaining);
    next = page.next;
  }
  let booked = 0;
  for (const { debit, credit, amount } of await cluster.ledger()) {
    booked += amount * ((credit === 'house:unallocated') - (debit === 'house:unallocated'));
  }
  assert.deepEqual([listed, listed > 0], [booked, true]);
  assert.match(await cluster.ctlOk('unallocated', 'list', '--status', 'assigned'), /pi_c /);
});

test('test-mode and unrelated events move nothing', async () => {
  const w = await newPlayer();
  const testMode = { ...payment('pi_e', w.player, 100), livemode: false };
  const nested = JSON.parse(`${'{"a":'.repeat(20)}1${'}'.repeat(20)}`);
  await deliver(testMode, event('charge.refunded', nested), refund('re_e', null, 100));
  assert.equal(await staff.net(w), 0);
  await (await new Stripe(cluster).create({ livemode: false })).deliver(testMode);
  assert.equal(await staff.net(w), 1);
});

test('signatures and bad events', async () => {
  const w = await newPlayer();
  const paid = JSON.stringify(payment('pi_f', w.player, 100));
  for (const change of [{ secret: 'whsec_other' }, { clockOffsetS: -302 }]) {
    assert.equal(await Object.assign(new Stripe(cluster), stripe, change).deliver(paid), 400);
  }
  assert.equal(await stripe.deliver({ object: 'v2.core.event', type: 'v2.core.event_destination.ping' }), 200);
  const thin = { object: 'v2.core.event', type: 'v1.payment_intent.succeeded' };
  for (const bad of ['{', thin, ...['1', 1.5, -1].map((n) => payment('pi_f', w.player, n))]) {
    assert.equal(await stripe.deliver(bad), 400);
  }
  assert.equal(await stripe.deliver(' '.repeat(600_000)), 413);
  assert.equal(await staff.net(w), 0);
  const header = `v0=x,v1=${'0'.repeat(64)},${stripe.sign('', paid).headers['stripe-signature']}`;
  await stripe.post('webhook', paid, { 'stripe-signature': header });
  assert.equal(await staff.net(w), 1);
});

test('the ledger verifies', () => staff.verify());
