// One shard owns each payment and grant id. The tests run in order, and begin without shards.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { openCashier } from './cashier.js';
import { bet, idsIndexed, restore, without } from './support.js';

const CONFLICT = 'idempotency_conflict';
const site = await startShards(1, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const old = await openCashier(home);
await old.deliver(payment('unsharded', undefined, 100_00), refund('re', 'unsharded', 30_00));
const [s2, s3] = [await site.addShard('s2'), await site.addShard('s3')];
for (const shard of ['home', 's2', 's3']) await site.addPlayer(`of-${shard}`, shard, '10000');

const grantBody = (id, player) => ({ id, player, provider: 'demo', currency: 'EUR' });
const grant = async (...names) =>
  (await home.request('platform', 'POST', '/v1/grants', grantBody(...names))).status;
const once = async (cluster, path, body) =>
  (await cluster.nodes[0].request('platform', 'POST', `/v1/${path}`, body)).status;

// More than one page of the sweep.
const OLD_IDS = Array.from({ length: 260 }, (_, i) => `old-${1000 + i}`);

async function assertOwnedByS2(ids) {
  for (const id of ids) {
    assert.equal(await old.deposit(id, 'of-s3'), CONFLICT);
    assert.equal(await grant(id, 'of-home'), 409);
  }
}

test('an id belongs to the shard that has booked it', async () => {
  for (const id of OLD_IDS) await Promise.all([old.deposit(id, 'of-s2'), grant(id, 'of-s2')]);
  await s3.ctlOk('backup', 'backup', '--shard', 's3');
  await home.ctlOk('backup', 'backup', '--shard', 'home');

  assert.equal(await old.deposit('between', 'of-s2'), 'ok');
  assert.equal(await grant('between', 'of-s2'), 201);
  await assertOwnedByS2(OLD_IDS.slice(0, 2));
  await idsIndexed(home);
  await assertOwnedByS2(['between', ...OLD_IDS.slice(-8)]);
  assert.equal(await old.deposit('unsharded', 'of-s2'), CONFLICT);
});

test('a payment from before the shards takes its refund along', async () => {
  await site.addPlayer('heir', 's2');
  assert.equal(await old.assign('unsharded', 'heir'), 'ok');
  await old.deliver(refund('re', 'unsharded', 30_00));
  assert.equal(await old.net('heir'), 70);
});

test('reports in either order or at once book a payment once', async () => {
  const cashier = await openCashier(s3);
  await site.addPlayer('payer', 's2');
  for (let i = 0; i < 12; i++) {
    const id = `pi_${i}`;
    const reports = [
      () => cashier.deliver(payment(id, undefined, 100_00)),
      () => cashier.deposit(id, 'payer'),
    ];
    if (i < 2) await reports[i]();
    const [, deposited] = await Promise.all(reports.map((report) => report()));
    if (i < 2) assert.equal(deposited, [CONFLICT, 'ok'][i]);
    if (deposited === CONFLICT) assert.equal(await cashier.assign(id, 'payer'), 'ok');
    assert.equal(await cashier.deposit(id, 'payer'), deposited);
    const granted = await Promise.all(['of-home', 'of-s2', 'of-s3'].map((p) => grant(id, p)));
    assert.deepEqual(granted.sort(), [201, 409, 409]);
  }
  assert.deepEqual([await cashier.net('payer'), (await cashier.totals()).net], [1200, 1200]);
});

test('a request that records nothing claims nothing', async () => {
  const deposit = { ...bet('of-s2'), id: 'typo' };
  assert.equal(await old.post('deposits', { ...deposit, currency: 'XXX' }), 'unknown_currency');
  assert.equal(await old.deposit('typo', 'nobody'), 'unknown_player');
  assert.equal(await old.deposit('typo', 'of-s3'), 'ok');
});

test('shared_ids covers earlier payments, even of a shard that is down', async () => {
  const cashier = await openCashier(home, { shared_ids: false });
  for (const id of ['a', 'b']) await cashier.deposit(id, 'of-s2');
  await without(s2, async () => {
    await cashier.stripe.update({ shared_ids: true });
    const body = { ...bet('of-s3'), id: 'a', gateway: cashier.gateway };
    assert.equal(await once(s3, 'deposits', body), 503);
  });
  assert.equal(await cashier.deposit('a', 'of-s3'), CONFLICT);
  await idsIndexed(home);
  assert.equal(await cashier.deposit('b', 'of-s3'), CONFLICT);
});

test('only new ids need the home shard, and they need no other', async () => {
  const fresh = () => ({ ...bet('of-s2'), gateway: old.gateway });
  const known = fresh();
  await without(s3, async () => assert.equal(await old.post('deposits', known), 'ok'));
  await without(home, async () => {
    assert.equal(await once(s2, 'deposits', fresh()), 503);
    assert.equal(await once(s2, 'grants', grantBody('new', 'of-s2')), 503);
    await s2.ok('platform', 'POST', '/v1/deposits', known);
    await s2.ok('platform', 'POST', '/v1/grants', grantBody('between', 'of-s2'));
    await s2.ok('platform', 'POST', '/v1/deposits', { ...fresh(), gateway: 'bank' });
    await s2.ok('platform', 'POST', '/v1/withdrawals', fresh());
    old.stripe.cluster = s2;
    await old.deliver(payment(known.id, 'of-s2', 100), refund('re2', 'unsharded', 5_00));
  });
  assert.equal(await old.net('heir'), 65);
});

async function assertTakesNoNewId(player) {
  const deposit = { ...bet(player), id: 'between', gateway: old.gateway };
  for (const entry of [home, s2, s3]) {
    assert.equal(await once(entry, 'deposits', deposit), 503);
    assert.equal(await once(entry, 'grants', grantBody('between', player)), 503);
    old.stripe.cluster = entry;
    assert.equal((await old.stripe.attempt('webhook', payment('between', player, 100))).status, 503);
  }
}

test('a restored shard takes no id that another may own', async () => {
  await restore(s3);
  await assertTakesNoNewId('of-s3');
  await restore(home);
  await assertTakesNoNewId('of-home');
  await without(s2, async () => {
    assert.equal(await once(s3, 'grants', grantBody('between', 'of-s3')), 503);
  });
});

test('a repair rebuilds the claims', async () => {
  assert.equal(await once(s2, 'grants', grantBody('new', 'of-s2')), 503);
  const duplicate = { ...bet('of-s3'), id: 'between', gateway: old.gateway };
  for (const via of [s2, s3]) assert.equal(await once(via, 'deposits', duplicate), 503);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await assertOwnedByS2(['between']);
  await idsIndexed(home);
  await assertOwnedByS2(OLD_IDS.slice(0, 2));
  assert.equal(await old.assign('unsharded', 'of-home'), 'payment_resolved');
  assert.deepEqual((await site.list('/v1/unallocated?', 'payments')).map(({ id }) => id), []);
  await home.ctlOk('verify');
});

test('a home shard restored from before shared_ids does not book a payment again', async () => {
  const cashier = await openCashier(home, { shared_ids: false });
  rmSync(home.path('backup'));
  await home.ctlOk('backup', 'backup', '--shard', 'home');
  await cashier.stripe.update({ shared_ids: true });
  assert.equal(await cashier.deposit('late', 'of-s2'), 'ok');
  await restore(home);
  const body = { ...bet('of-home'), id: 'late', gateway: cashier.gateway };
  assert.equal(await once(home, 'deposits', body), 503);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  assert.equal(await cashier.deposit('late', 'of-home'), CONFLICT);
});
