// A casino moves into two shards with open bets and deposits, and their late events arrive.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import * as adyen from '../support/providers/adyen.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { staffOf } from '../support/providers/staff.js';
import * as stripe from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const SHARDS = ['home', 's2'];

const post = async (path, body) => (await home.ok('platform', 'POST', path, body)).results;
const outcomes = async (transactions) =>
  (await post('/v1/imports/transactions', { transactions })).map((r) => r.code ?? r.replayed);
const net = (wallet) => staffOf({ cluster: home }).net(wallet);

/** A wallet whose token is the old wallet's. */
async function moveIn(shard, fields) {
  const player = randomUUID();
  await site.addPlayer(player, shard);
  const [result] = await post('/v1/imports/players', { players: [{ id: player, currency: 'EUR', ...fields }], existing: true });
  assert.equal(result.code, undefined);
  return { player, currency: 'EUR', token: 'old-token' };
}

async function imported({ player }, owner, ...rows) {
  const all = rows.map((row) => ({ player, currency: 'EUR', ...owner, ...row }));
  assert.deepEqual(await outcomes(all), rows.map(() => false));
  assert.deepEqual(await outcomes(all), rows.map(() => true));
}

const call = async (route, body) => home.request('provider', 'POST', route, { currency: 'EUR', ...body });
const native = {
  bet: (_, { player }, id) => call('/v1/bets', { id, player, amount: '10', round: id }),
  win: (_, { player }, id) => call('/v1/wins', { id: `W${id}`, player, amount: '25', round: id, bet: id }),
  rollback: (_, { player }, id) => call('/v1/rollbacks', { id: `R${id}`, player, original: id }),
  accepted: ({ status }) => status === 200,
};

for (const [name, game] of Object.entries({ ...ALL_GAMES, native })) {
  const client = game.Client ? await new game.Client(home).create() : { id: 'demo' };
  const evolution = name === 'evolution';
  const link = (id) => (evolution ? { reference: id } : { bet: id });
  const rows = {
    bet: (id) => ({ type: 'bet', id, amount: '10', round: id, ...(evolution && link(id)) }),
    win: (id) => ({ type: 'win', id: `${evolution ? 'C' : 'W'}${id}`, amount: '25', round: id, ...link(id) }),
    rollback: (id) => ({ type: 'rollback', id: evolution ? id : `R${id}`, original: id }),
  };
  const CENTS = { bet: 1000, win: 2500, rollback: 1000 };

  test(`${name}: a late win or rollback is booked once, and a retry is a replay`, async () => {
    for (const shard of SHARDS) {
      for (const [opening, before, late, expected] of [
        ['90', ['bet'], 'win', 115],
        ['90', ['bet'], 'rollback', 100],
        ['90', ['bet'], 'bet', 90],
        ['115', ['bet', 'win'], 'win', 115],
        ['100', ['bet', 'rollback'], 'rollback', 100],
      ]) {
        const wallet = await moveIn(shard, { balance: opening });
        const id = randomUUID() + (game.Client ? ' é'.repeat(60) : ''); // a dialect maps such an id
        await imported(wallet, { provider: client.id }, ...before.map((type) => rows[type](id)));
        for (const attempt of [1, 2]) {
          const response = await game[late](client, wallet, id, CENTS[late]);
          const what = `${shard}: ${late} ${attempt} after ${before}: ${JSON.stringify(response)}`;
          assert.ok(game.accepted(response), what);
          assert.equal(await net(wallet), expected, what);
        }
      }
    }
  });
}

test('ids that Slotegrator and Beexar derive are those of their retries', async () => {
  const slots = await new ALL_GAMES.slotegrator.Client(home).create({}, { require_session: false });
  const wallet = await moveIn('s2', { balance: '100' });
  await imported(wallet, { provider: slots.id },
    { type: 'bet', id: 'b', amount: '10' }, { type: 'win', id: 'w', amount: '25' },
    { type: 'rollback', id: 'x', original: 'b' }, { type: 'rollback', id: 'x', original: 'w' });
  const entries = (await site.ledger('s2')).length;
  const response = await slots.rollback(wallet, 'x', [['win', 'w', '25'], ['bet', 'b', '10']]);
  assert.deepEqual([response.balance, (await site.ledger('s2')).length], [100, entries]);

  const beexar = await new ALL_GAMES.beexar.Client(home).create({}, { require_session: false });
  await imported(wallet, { provider: beexar.id }, { type: 'win', id: 'issue', amount: '3', kind: 'freespin' });
  const grant = { id: 'issue', player: wallet.player, currency: 'EUR' };
  await home.ok('platform', 'POST', '/v1/grants', { ...grant, provider: beexar.id });
  assert.equal(Number((await beexar.freespins('issue', '3')).balance), 100);
});

for (const [name, Client, payment, dispute, reinstated] of [
  ['Stripe', stripe.Stripe, stripe.payment, stripe.dispute,
    (...args) => stripe.dispute(...args, 'funds_reinstated')],
  ['Adyen', adyen.Adyen, adyen.payment, (...args) => adyen.event('CHARGEBACK', ...args),
    (...args) => adyen.event('CHARGEBACK_REVERSED', ...args)],
]) {
  test(`${name}: an old deposit is a replay, and its dispute a chargeback`, async () => {
    const gateway = await new Client(home).create({}, { shared_ids: true });
    for (const shard of SHARDS) {
      const wallet = await moveIn(shard, { balance: '90' });
      const [open, won] = [randomUUID(), randomUUID()];
      await imported(wallet, { gateway: gateway.id },
        { type: 'deposit', id: open, amount: '100' }, { type: 'deposit', id: won, amount: '20' },
        { type: 'chargeback', id: `d${won}`, original: won, amount: '20' },
        { type: 'reversal', original: `d${won}` });
      for (const [event, expected] of [
        [payment(open, wallet.player, 10000), 90],
        [dispute(`d${won}`, won, 2000), 90],
        [reinstated(`d${won}`, won, 2000), 90],
        [dispute(`d${open}`, open, 10000), -10],
      ]) {
        assert.deepEqual([await gateway.deliver(event), await net(wallet)], [200, expected]);
      }
    }
  });
}

test('Stripe: the release of an old partial capture takes nothing', async () => {
  const gateway = await new stripe.Stripe(home).create({}, { shared_ids: true });
  const wallet = await moveIn('s2', { balance: '60' });
  const nowS = Math.floor(Date.now() / 1000);
  const made = (event, created, more) => stripe.amended(event, { created, ...more });
  const created = made(stripe.refundCreated('re_rest', 'pi_part', 4000, 'req_capture'), nowS - 3600);
  const updated = made(stripe.refund('re_rest', 'pi_part', 4000), nowS - 3600);
  const real = (more) => made(stripe.refund('re_real', 'pi_part', 500), nowS - 60, more);
  await imported(wallet, { gateway: gateway.id }, { type: 'deposit', id: 'pi_part', amount: '60' });
  for (const [event, ...expected] of [
    [created, 503, 60],
    [updated, 503, 60],
    [stripe.partialCapture('pi_part', wallet.player, 6000, 10000, 'req_capture'), 200, 60],
    [updated, 503, 60],
    [created, 200, 60],
    [updated, 200, 60],
    [real(), 503, 60],
    [real({ metadata: { florin_refund: 'yes' } }), 200, 55],
    [made(stripe.refundCreated('re_new', 'pi_part', 4000, 'req_new'), nowS + 3600), 200, 15],
  ]) {
    assert.deepEqual([await gateway.deliver(event), await net(wallet)], expected, JSON.stringify(event));
  }
});

test('Adyen: the end of an old authorization is kept for staff, and a refund is booked', async () => {
  const gateway = await new adyen.Adyen(home).create({}, { shared_ids: true });
  const wallet = await moveIn('s2', { balance: '60' });
  const codes = ['EXPIRE', 'CANCELLATION', 'TECHNICAL_CANCEL', 'CANCEL_OR_REFUND', 'CAPTURE_FAILED'];
  await imported(wallet, { gateway: gateway.id }, { type: 'deposit', id: 'part', amount: '60' });
  for (const code of [...codes, 'REFUND']) {
    const status = await gateway.deliver(adyen.event(code, `id-${code}`, 'part', 4000));
    assert.deepEqual([status, await net(wallet)], [200, code === 'REFUND' ? 20 : 60], code);
  }
  const { events } = await home.ok('auditor', 'GET', `/v1/kept-events?gateway=${gateway.id}`);
  assert.deepEqual(events.map(({ cause }) => cause), codes.map(() => 'needs_review'));
});

test('a payment id gets one shard, also in a batch of several pages', async () => {
  await home.ctlOk('gateway', 'add', 'cards', '--shared-ids', 'yes');
  const wallets = [await moveIn('home'), await moveIn('s2')];
  const deposit = (id, { player }) => ({ type: 'deposit', id, player, currency: 'EUR', amount: '1', gateway: 'cards' });
  const many = (shift) => Array.from({ length: 600 }, (_, i) => deposit(`p${i}`, wallets[(i + shift) % 2]));
  // A rejected row claims nothing.
  assert.deepEqual(await outcomes([deposit('p1', { player: 'nobody' })]), ['unknown_player']);
  assert.deepEqual(await outcomes(many(0)), Array(600).fill(false));
  assert.deepEqual(await outcomes(many(1)), Array(600).fill('shard_conflict'));
  const live = { id: 'p599', player: wallets[0].player, currency: 'EUR', amount: '1', gateway: 'cards' };
  assert.equal((await home.request('platform', 'POST', '/v1/deposits', live)).status, 409);
});

test('the use of a limit, a debt, a time zone and a bonus carry over', async () => {
  const limit = { kind: 'deposit', period: 'month' };
  const usage = { at: new Date().toISOString(), used: [{ ...limit, amount: '900' }] };
  for (const shard of SHARDS) {
    const limits = [{ ...limit, currency: 'EUR', amount: '1000' }];
    const { player } = await moveIn(shard, { debt: '30', limits, usage });
    const deposit = (amount) =>
      home.request('platform', 'POST', '/v1/deposits', { id: randomUUID(), player, currency: 'EUR', amount, gateway: 'bank' });
    assert.equal((await deposit('101')).body.code, 'limit_reached');
    assert.equal(Number((await deposit('100')).body.balance), 70);
    const terms = ['--wagering', 30, '--wagering-left', 45, '--days', 1];
    await home.ctlOk('bonus', 'grant', player, player, 'EUR', 10, ...terms);
    const bonus = await home.ok('platform', 'GET', `/v1/players/${player}/bonuses/${player}`);
    assert.equal(Number(bonus.required), 45);
  }
  const zones = ['Asia/Seoul', 'Europe/Malta', 'asia/seoul'];
  const players = Array.from({ length: 2048 }, (_, i) => ({ id: `z${i}`, time_zone: zones[i % 3] }));
  assert.ok((await post('/v1/imports/players', { players })).every((result) => result.created));
  for (const [id, zone] of [['z2045', 'Asia/Seoul'], ['z2047', 'Europe/Malta']]) {
    assert.equal((await home.ok('platform', 'GET', `/v1/players/${id}`)).time_zone, zone);
  }
});

test('both shards verify', async () => {
  for (const shard of SHARDS) {
    await home.ctlOk('verify', '--shard', shard);
    await home.ctlOk('ledger', '--verify', '--shard', shard);
  }
});
