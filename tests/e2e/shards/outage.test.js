// A shard that is down, hangs or was restored from a backup.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance, bet, restore, statuses } from './support.js';

const WORKERS = 32;
const site = await startShards(3, { nodes: 1, config: { http_threads: WORKERS } });
after(() => site.stop());
const { home, s2, s3 } = site.shards;
const once = (cluster, ...request) => cluster.nodes[0].request(...request);
const create = (cluster, body) => once(cluster, 'platform', 'POST', '/v1/players', body);
for (const shard of ['home', 's2', 's3']) await site.addPlayer(`of-${shard}`, shard, '1000');

test('without the home shard, the others serve their players, even after a restart', async () => {
  await home.nodes[0].kill();
  await s2.nodes[0].kill();
  await s2.nodes[0].start().ready();
  await s2.ok('provider', 'POST', '/v1/bets', bet('of-s2'));
  await s2.ok('provider', 'POST', '/v1/bets', bet('of-s3'));
  assert.equal((await once(s2, 'provider', 'POST', '/v1/bets', bet('of-home'))).status, 503);
  assert.equal((await create(s2, { id: 'new', shard: 's2' })).status, 503);
  const transactions = ['of-s3', 'of-home', 'of-s2'].map((p) => ({ type: 'bet', ...bet(p) }));
  const { results } = await s2.ok('provider', 'POST', '/v1/batches', { transactions });
  assert.deepEqual(results.map(({ status }) => status), [200, 503, 200]);
  await waitFor('the status', async () => (await statuses(s2)) === 'down,up,up');
  await home.nodes[0].start().ready();
  assert.equal(await balance(s2, 'of-home'), 1000);
});

test('a shard that hangs gets 504s and a bounded share of the workers', async (t) => {
  const send = (body, ms) =>
    once(home, 'provider', 'POST', '/v1/bets', body, { 'florin-timeout-ms': ms, connection: 'close' });
  const before = await balance(home, 'of-s3');
  const uncertain = bet('of-s3');
  s3.nodes[0].process.kill('SIGSTOP');
  t.after(() => s3.nodes[0].process.kill('SIGCONT'));
  await waitFor('a 504', async () => (await send(uncertain, 300)).status === 504);

  const codes = [];
  const flood = Array.from({ length: 2 * WORKERS }, async () => {
    const body = bet('of-s3');
    // While all workers are busy, the node closes connections whose request is late.
    codes.push((await waitFor('a response', () => send(body, 30000))).body.code ?? 'applied');
  });
  await waitFor('the excess to be rejected', () => codes.length >= 1.5 * WORKERS);
  await home.ok('provider', 'POST', '/v1/bets', bet('of-home'));
  await home.ok('provider', 'POST', '/v1/bets', bet('of-s2'));
  assert.deepEqual(codes.filter((code) => !['overloaded', 'unavailable'].includes(code)), []);

  s3.nodes[0].process.kill('SIGCONT');
  await Promise.all(flood);
  await home.ok('provider', 'POST', '/v1/bets', uncertain);
  const applied = codes.filter((code) => code === 'applied').length;
  assert.equal(await balance(home, 'of-s3'), before - applied - 1);
});

test("another reporter's payment does not stand in for one on a shard that is down", async () => {
  const stripe = await new Stripe(home).create();
  for (const [who, shard] of Object.entries({ gateway: 's2', platform: 's3' })) {
    const deposit = { ...bet(`${who}-payer`), gateway: 'bank' };
    await site.addPlayer(deposit.player, shard);
    await home.ok(who, 'POST', '/v1/deposits', deposit);
    await home.ok(who, 'POST', '/v1/chargebacks', { ...deposit, id: '7', original: deposit.id });
  }
  const shared = { ...bet('of-s2'), gateway: stripe.id };
  await home.ok('platform', 'POST', '/v1/deposits', shared);
  const reversal = ['platform', 'POST', '/v1/chargebacks/7/reverse', {}];

  await s3.nodes[0].kill();
  try {
    const { status, text } = await once(home, ...reversal);
    assert.equal(status, 503, text);
    assert.equal((await once(home, 'platform', 'GET', '/v1/transactions/7')).status, 503);
    assert.equal(await stripe.deliver(refund('re_shared', shared.id, 100)), 200);
  } finally {
    await s3.nodes[0].start().ready();
  }
  assert.equal((await home.ok(...reversal)).player, 'platform-payer');
  assert.equal(await balance(home, 'gateway-payer'), 0);
});

test('disabling a key names the shards that have applied it; the others catch up', async () => {
  const key = await home.addKey('demo', 'provider');
  const isDisabled = async (cluster) => (await once(cluster, key, 'GET', '/v1/whoami')).status === 401;
  await s3.ok(key, 'GET', '/v1/whoami');
  await s3.nodes[0].kill();
  const { code, stdout, stderr } = await s2.ctl('key', 'disable', key.split('.')[0], '--json');
  assert.deepEqual(JSON.parse(stdout).shards.map(({ applied }) => applied), [true, true, false]);
  assert.equal(code, 4);
  assert.match(stderr, /shard s3 has not applied/);
  assert.ok(await isDisabled(s2));
  for (let i = 0; i < 10; i++) assert.equal((await create(s2, { id: `avoids-${i}` })).status, 201);
  await s3.nodes[0].start().ready();
  await waitFor('s3 to disable the key', () => isDisabled(s3));
});

test('a restored shard regains the catalogue, and its lost players can be created', async () => {
  await s2.ctlOk('backup', 'backup', '--shard', 's2');
  await site.addPlayer('lost', 's2');
  const key = await home.addKey('demo', 'provider');
  await restore(s2);
  await waitFor('the newer key', () => s2.ok(key, 'GET', '/v1/whoami'));
  await waitFor('the status', async () => (await statuses(home)) === 'up,restored,up');
  for (const player of ['of-s2', 'of-s3']) assert.match((await once(s2, key, 'POST', '/v1/bets', bet(player))).text, /shard repair/);
  await home.ctlOk('shard', 'repair');
  await s2.ok(key, 'POST', '/v1/bets', bet('of-s3'));
  assert.equal((await s3.ok('platform', 'POST', '/v1/players', { id: 'lost' })).shard, 's2');
});

test('a restored home shard declines the placements of other shards', async () => {
  await home.ctlOk('backup', 'backup', '--shard', 'home');
  await restore(home);
  assert.match((await create(s2, { id: 'waiting' })).text, /503.*shard repair/);
  await s2.ctlOk('shard', 'repair', '--timeout', '90s');
  await s2.addPlayer('waiting');
});

test('a restored home shard creates no player until its directory is repaired', async () => {
  const leaked = await home.addKey('demo', 'provider');
  await home.ctlOk('backup', 'backup', '--shard', 'home', '--force');
  await home.ctlOk('key', 'disable', leaked.split('.')[0]);
  await site.addShard('s4');
  await site.addPlayer('of-s4', 's4', '7');
  await site.addPlayer('lost-at-home', 'home', '7');
  assert.equal(await balance(s2, 'lost-at-home'), 7);
  await home.ctlOk('shard', 'weight', 'home', 0);
  const players = Array.from({ length: 2000 }, (_, i) => ({ id: `later-${i}` }));
  const importAll = () => home.ok('platform', 'POST', '/v1/imports/players', { players, existing: true });
  await importAll();
  const stripe = await new Stripe(home).create();
  const payments = Array.from({ length: 9 }, (_, i) => payment(`pi_${i}`, `absent-${i}`, 500));
  for (const event of payments) await stripe.deliver(event);

  // A new bootstrap key makes the restored catalogue log diverge from that of the other shards.
  const rescue = `rescue.${'k'.repeat(32)}`;
  home.write('operator.key', rescue);
  const [moved] = home.nodes;
  moved.port = home.basePort + 20;
  moved.url = `http://127.0.0.1:${moved.port}`;
  await restore(home);
  await waitFor('the new key', () => home.ok(rescue, 'GET', '/v1/whoami'));
  assert.match((await create(home, { id: 'of-s4', shard: 'home' })).text, /503.*shard repair/);
  for (const entry of [home, s2]) {
    const { status } = await once(entry, 'operator', 'POST', '/v1/currencies', { code: 'USD' });
    assert.equal(status, 503);
  }
  assert.equal(await balance(s3, 'of-s4'), 7);

  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await home.ctlOk('shard', 'endpoints', 'home', moved.url);
  await waitFor('the status', async () => (await statuses(home)) === 'up,up,up,up');
  assert.ok((await importAll()).results.every(({ created }) => !created));
  for (const event of payments) assert.equal(await stripe.deliver(event), 200);
  assert.equal((await site.list('/v1/unallocated?limit=50', 'payments')).length, payments.length);
  assert.equal(await balance(home, 'of-s4'), 7);
  assert.equal((await once(home, leaked, 'GET', '/v1/whoami')).status, 401);
  await waitFor('the new key at s2', () => s2.ok(rescue, 'GET', '/v1/whoami'));
  await site.addPlayer('lost-at-home', 's3', '3');
  assert.equal(await balance(s2, 'lost-at-home'), 3);
  await home.ctlOk('verify');
});
