// Payments by staff at a gateway without shared_ids: one id, one outcome, and the person's name.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { backUp, restore } from '../reopening/support.js';
import { openCashier } from '../shards/cashier.js';
import { balance } from '../shards/support.js';
import { startCluster } from '../support/cluster.js';
import { payment as stripePayment } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { addStaff } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const scopes = ['read', 'payments'];
const pat = await addStaff(home, 'pat', { key: 'pat-1', scopes });
const quinn = await addStaff(home, 'quinn', { key: 'quinn-1', scopes });

let players = 0;
async function newPlayer(shard, amount) {
  await site.addPlayer(`p${++players}`, shard, amount);
  return `p${players}`;
}
const payment = (id, player, amount = '10') => ({ id, player, currency: 'EUR', amount, gateway: 'bank' });
const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const named = ({ actor, key }) => [actor, key];

test('a deposit is credited once, whoever else reports it and in either order', async () => {
  const player = await newPlayer('s2');
  const others = [quinn, 'gateway', 'platform'];
  for (const [i, pair] of others.flatMap((other) => [[pat, other], [other, pat]]).entries()) {
    const first = await post(pair[0], 'deposits', payment(`once-${i}`, player));
    const second = await post(pair[1], 'deposits', payment(`once-${i}`, player));
    assert.deepEqual([second.replayed, second.seq], [true, first.seq], `pair ${i}`);
  }
  assert.equal(await balance(home, player), 60);
});

test('one deposit id for players of two shards is credited once', async () => {
  for (const shards of [['home', 's2'], ['s2', 'home']]) {
    const [first, second] = [await newPlayer(shards[0], '1'), await newPlayer(shards[1], '1')];
    await post(pat, 'deposits', payment(`two-${first}`, first));
    const again = await s2.request(quinn, 'POST', '/v1/deposits', payment(`two-${first}`, second));
    assert.equal(again.body.code, 'idempotency_conflict');
    assert.equal(await balance(home, second), 1);
  }
  const rivals = [await newPlayer('home', '1'), await newPlayer('s2', '1')];
  const send = (who, i) => home.request(who, 'POST', '/v1/deposits', payment('race', rivals[i]));
  const statuses = (await Promise.all([pat, quinn].map(send))).map(({ status }) => status);
  assert.deepEqual(statuses.sort(), [200, 409]);
});

test('staff cannot credit what the gateway or the back end has credited on another shard', async () => {
  for (const reporter of ['gateway', 'platform']) {
    for (const shards of [['home', 's2'], ['s2', 'home']]) {
      const [first, second] = [await newPlayer(shards[0]), await newPlayer(shards[1])];
      await post(reporter, 'deposits', payment(`known-${first}`, first));
      const { body } = await home.request(pat, 'POST', '/v1/deposits', payment(`known-${first}`, second));
      assert.equal(body.code, 'idempotency_conflict', `${reporter} on ${shards[0]}`);
    }
  }
});

test("a dialect's event does not credit a deposit by staff again, in either order", async () => {
  for (const shared_ids of [true, false]) {
    const { gateway, stripe, assign, net } = await openCashier(home, { shared_ids });
    const player = await newPlayer('s2');
    const book = (id) => home.request(pat, 'POST', '/v1/deposits', { ...payment(id, player), gateway });
    for (const [i, named] of [player, undefined, 'nobody'].entries()) {
      const ids = [`early-${i}`, `late-${i}`];
      await book(ids[0]);
      for (const id of ids) await stripe.deliver(stripePayment(id, named, 10_00));
      await book(ids[1]);
      for (const id of ids) await assign(id, player);
      assert.equal(await net(player), 20 * (i + 1), `shared_ids ${shared_ids}, for ${named}`);
    }
  }
});

test("a dialect's payment replaces a deposit by staff for a player of another shard", async () => {
  const { gateway, deliver, assign, net } = await openCashier(home);
  const [wrong, payer] = [await newPlayer('s2'), await newPlayer('home')];
  await post(pat, 'deposits', { ...payment('pi_typo', wrong), gateway });
  await deliver(stripePayment('pi_typo', payer, 100_00), stripePayment('pi_typo', payer, 100_00));
  const waiting = (await site.list('/v1/unallocated', 'payments')).filter((each) => each.gateway === gateway);
  assert.deepEqual(waiting.map(({ cause, remaining }) => [cause, +remaining]), [['idempotency_conflict', 100]]);
  await assign('pi_typo', payer);
  await deliver(stripePayment('pi_typo', payer, 100_00));
  assert.deepEqual([await net(wrong), await net(payer)], [0, 100]);
});

test("a rejected payment by staff leaves the gateway's id free", async () => {
  const player = await newPlayer('s2');
  const send = async (who, path) => (await home.request(who, 'POST', `/v1/${path}`, payment(`free-${path}`, player))).body;
  await home.ctlOk('player', 'freeze', player);
  for (const path of ['deposits', 'withdrawals']) assert.equal((await send(pat, path)).code, 'player_frozen');
  await home.ctlOk('player', 'unfreeze', player);
  for (const path of ['deposits', 'withdrawals']) assert.equal((await send('gateway', path)).replayed, false);
  assert.equal(await balance(home, player), 10);
});

test("anyone who pays out can end a colleague's withdrawal, once", async () => {
  const player = await newPlayer('s2', '100');
  const pairs = [[pat, quinn], ['platform', pat], ['gateway', pat], [pat, 'platform'], [pat, 'gateway']];
  for (const [i, [creator, confirmer]] of pairs.entries()) {
    await post(creator, 'withdrawals', payment(`out-${i}`, player));
    assert.equal((await post(confirmer, `withdrawals/out-${i}/confirm`)).replayed, false);
    assert.equal((await post(creator, `withdrawals/out-${i}/confirm`)).replayed, true);
  }
  assert.equal(await balance(home, player), 50);
});

test('every entry names its person', async () => {
  const player = await newPlayer('s2');
  const entries = [
    await post(pat, 'deposits', payment('in', player)),
    await post(quinn, 'withdrawals', payment('out', player, '1')),
    await post(pat, 'withdrawals/out/cancel'),
    await post(quinn, 'chargebacks', { ...payment('back', player, '2'), original: 'in' }),
    await post(pat, 'chargebacks/back/reverse'),
    await post(quinn, 'refunds', { ...payment('refund', player, '2'), original: 'in' }),
  ];
  const expected = Array(3).fill([['pat', 'pat-1'], ['quinn', 'quinn-1']]).flat();
  assert.deepEqual(entries.map(named), expected);
  assert.deepEqual((await site.ledger('s2')).slice(-6).map(named), expected);
  assert.equal((await post('gateway', 'refunds', { ...payment('refund', player, '2'), original: 'in' })).replayed, true);
  assert.equal((await home.ok(quinn, 'GET', '/v1/transactions/in')).actor, 'pat');
  const rows = await site.list('/v1/reports/activity?principal=quinn', 'rows');
  assert.deepEqual(rows.filter(({ subject }) => subject === player).map(({ id }) => id), ['refund', 'back', 'out']);
});

test('whoever resolves an unallocated payment is named, also with a key without scopes', async () => {
  const { gateway, deliver } = await openCashier(home);
  const player = await newPlayer('s2');
  await deliver(stripePayment('pi_1', 'nobody', 100), stripePayment('pi_2', 'nobody', 100));
  await post(pat, 'unallocated/pi_1/assign', { gateway, player });
  await post('platform', 'unallocated/pi_2/refund', { gateway });
  const entries = [...(await site.ledger('home')), ...(await site.ledger('s2'))];
  const resolutions = entries.filter((entry) => entry.gateway === gateway && entry.key);
  assert.deepEqual(resolutions.map(({ type, actor }) => `${type} ${actor}`).sort(), ['deposit pat', 'unallocated office', 'unallocated pat']);
});

test('a key without scopes keeps its own ids, which only the gateway’s report matches, and a gateway must be one', async () => {
  const player = await newPlayer('home');
  const other = await home.addKey('other-office', 'platform');
  for (const [who, replayed] of [['platform', false], [other, false], ['gateway', true]]) {
    assert.equal((await post(who, 'deposits', payment('own', player))).replayed, replayed);
  }
  const { body } = await home.request(pat, 'POST', '/v1/deposits', { ...payment('own', player), gateway: 'office' });
  assert.equal(body.code, 'unknown_gateway');
});

test('the books verify', async () => {
  await home.ctlOk('verify');
  for (const shard of ['home', 's2']) await home.ctlOk('ledger', '--verify', '--shard', shard);
});

test('staff book a paid withdrawal while a restored cluster is closed to its gateway', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  await cluster.addPlayer('ann', '100');
  const key = await addStaff(cluster, 'pat', { scopes });
  await backUp(cluster);
  await restore(cluster);
  const book = (who) => cluster.nodes[0].request(who, 'POST', '/v1/withdrawals', { ...payment('paid', 'ann'), resent: true });
  assert.equal((await book('gateway')).body.code, 'cluster_closed');
  assert.equal((await book(key)).body.actor, 'pat');
});
