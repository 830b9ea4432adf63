// What reaches a duplicate player after the merge, about transactions that only the stray has.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { GAMES } from '../support/providers/games.js';
import { payment, refund } from '../support/providers/stripe.js';
import { openCashier } from './cashier.js';
import { startSite } from './restoring.js';
import { bet as newBet, without } from './support.js';

const site = await startSite({});
after(() => site.stop());
const { home, s3 } = site;
const c = await openCashier(home, { shared_ids: false });
const clients = {};
const wallets = {};
const PLAYERS = ['resent', 'undone', 'spender', 'refunded', 'both', 'twice', 'strict', ...Object.keys(GAMES)];

const money = (id, player, amount) => ({ id, player, currency: 'EUR', amount });
const play = (type, ...fields) => home.ok('provider', 'POST', `/v1/${type}`, money(...fields));
const rollback = (id, player, original) => ({ id, player, currency: 'EUR', original });
const state = async (player) => [
  await c.net(player),
  (await home.ok('platform', 'GET', `/v1/players/${player}`)).frozen,
];

async function merge(player) {
  const { code, stderr } = await site.merge(player);
  assert.equal(code, 0, stderr);
  await home.ctlOk('player', 'unfreeze', player);
  return c.net(player);
}

async function assignAfter(...refunds) {
  await home.ctlOk('player', 'freeze', 'refunded');
  await c.deliver(payment('forked', 'refunded', 100_00), ...refunds);
  await home.ctlOk('player', 'unfreeze', 'refunded');
  assert.equal(await c.assign('forked', 'refunded'), 'ok');
}

// Each player has a deposit of 100 on both copies. The strays are on s3.
before(async () => {
  const create = async (shard) => {
    for (const player of PLAYERS) {
      await site.addPlayer(player, shard);
      await c.deliver(payment(`first-${player}`, player, 100_00));
    }
  };
  for (const [name, { Client }] of Object.entries(GAMES)) clients[name] = await new Client(home).create();
  const empty = { home: await site.backUp('home'), s3: await site.backUp('s3') };

  await create('s3');
  assert.equal(await c.deposit('native', 'resent'), 'ok');
  await c.deliver(payment('hook', 'resent', 100_00), refund('re', 'first-both', 10_00));
  for (const player of ['resent', 'undone', 'twice', 'strict']) {
    await play('bets', `bet-${player}`, player, '30');
    await play('wins', `win-${player}`, player, '5');
  }
  await home.ok('provider', 'POST', '/v1/rollbacks', rollback('early', 'resent', 'late'));
  await home.ok('provider', 'POST', '/v1/rollbacks', rollback('once', 'twice', 'bet-twice'));
  await play('bets', 'spent-1', 'spender', '80');
  for (const [name, game] of Object.entries(GAMES)) {
    wallets[name] = await clients[name].launch({ player: name, currency: 'EUR' });
    for (const id of ['won', 'open', 'undone']) await game.bet(clients[name], wallets[name], id, 10_00);
    await game.win(clients[name], wallets[name], 'won', 50_00);
  }
  await assignAfter(refund('shared', 'forked', 1_00), refund('on-stray', 'forked', 30_00));
  const strays = await site.backUp('s3');
  for (const shard of ['home', 's3']) await site.restore(shard, empty[shard]);
  await site.repair();

  await create('s2');
  await play('bets', 'bet-twice', 'twice', '30');
  await play('bets', 'spent-2', 'spender', '70');
  await assignAfter(refund('shared', 'forked', 1_00), refund('on-owner', 'forked', 20_00));
  await site.restore('s3', strays);
  await site.repair();
});

test('a resent transaction keeps the outcome that it had on the stray', async () => {
  assert.equal(await merge('resent'), 275);
  const [bet, win] = [money('bet-resent', 'resent', '30'), money('win-resent', 'resent', '5')];
  assert.equal((await play('wins', win.id, 'resent', '5')).replayed, true);
  assert.equal((await s3.ok('provider', 'POST', '/v1/bets', bet)).replayed, true);
  assert.equal(await c.deposit('native', 'resent'), 'ok');
  await c.deliver(payment('hook', 'resent', 100_00));
  const items = [{ type: 'win', id: win.id, amount: '5' }];
  const transactions = [
    { type: 'win', ...win },
    { type: 'transaction', id: 'atomic', player: 'resent', currency: 'EUR', items },
    { type: 'bet', ...money('late', 'resent', '7') },
    { type: 'bet', ...money('new', 'resent', '1') },
  ];
  const { results } = await home.ok('provider', 'POST', '/v1/batches', { transactions });
  assert.deepEqual(results.map(({ code }) => code), ['applied', 'applied', 'rolled_back', 'applied']);
  assert.deepEqual(await state('resent'), [274, false]);
  assert.equal(await merge('resent'), 274);
});

test("a resent refund of both copies' deposit is not booked again", async () => {
  assert.equal(await merge('both'), 90);
  await c.deliver(refund('re', 'first-both', 10_00));
  assert.deepEqual(await state('both'), [90, false]);
});

test('a rollback freezes the owner until a merge has settled it in full', async () => {
  assert.equal(await merge('undone'), 75);
  const undo = rollback('r1', 'undone', 'win-undone');
  await home.ok('provider', 'POST', '/v1/rollbacks', undo);
  assert.deepEqual(await state('undone'), [75, true]);
  assert.equal(await merge('undone'), 70);
  await home.ok('provider', 'POST', '/v1/rollbacks', undo);
  assert.deepEqual(await state('undone'), [70, false]);

  const transactions = [{ type: 'rollback', ...rollback('r2', 'undone', 'bet-undone') }];
  await home.ok('provider', 'POST', '/v1/batches', { transactions });
  assert.deepEqual(await state('undone'), [70, true]);
  assert.equal(await merge('undone'), 100);
});

test('a bet of both copies that the stray has rolled back is not returned again', async () => {
  assert.equal(await merge('twice'), 105);
  await home.request('provider', 'POST', '/v1/rollbacks', rollback('again', 'twice', 'bet-twice'));
  assert.equal(await c.net('twice'), 105);
  assert.equal(await merge('twice'), 105);
});

test('a rollback that the empty stray rejects still freezes the owner', async (t) => {
  const setPolicy = (shortfall) => home.ok('operator', 'PATCH', '/v1/providers/demo', { shortfall });
  await setPolicy('reject');
  t.after(() => setPolicy('clamp'));
  assert.equal(await merge('strict'), 75);
  const { body } = await home.request('provider', 'POST', '/v1/rollbacks', rollback('r3', 'strict', 'win-strict'));
  assert.deepEqual([body.code, await state('strict')], ['insufficient_funds', [75, true]]);
});

for (const [name, game] of Object.entries(GAMES)) {
  test(`${name} repeats, settles and rolls back the stray's bets`, async () => {
    const send = async (call, id, cents) => {
      const body = await game[call](clients[name], wallets[name], id, cents);
      assert.ok(game.accepted(body), JSON.stringify(body));
    };
    assert.equal(await merge(name), 120);
    await send('bet', 'won', 10_00);
    await send('win', 'won', 50_00);
    assert.deepEqual(await state(name), [120, false]);
    await send('win', 'open', 3_00);
    await send('rollback', 'undone', 10_00);
    assert.equal((await state(name))[1], true);
    assert.equal(await merge(name), 133);
  });
}

test('a player who cannot pay for a merge is frozen until staff book the shortfall', async () => {
  await home.ctlOk('player', 'unfreeze', 'spender');
  const { code, stderr } = await site.merge('spender');
  assert.deepEqual([code, await state('spender')], [1, [30, true]]);
  assert.match(stderr, /owes 80\.0+ EUR/);
  assert.ok((await site.duplicates()).some(({ player }) => player === 'spender'));
  await home.ok('platform', 'POST', '/v1/corrections', { ...money('paid', 'spender', '50'), reason: 'collected' });
  assert.equal(await merge('spender'), 0);
});

test('a payment that both copies were assigned is net of the refunds of both', async () => {
  assert.equal(await merge('refunded'), 149);
  await c.deliver(refund('on-stray', 'forked', 30_00), refund('on-owner', 'forked', 20_00));
  assert.equal(await merge('refunded'), 149);
});

test('a player without a stray needs no other shard', async () => {
  await site.addPlayer('single', 's2', '10');
  await without(s3, () => site.s2.ok('provider', 'POST', '/v1/bets', newBet('single')));
});
