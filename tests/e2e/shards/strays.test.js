// Merges of duplicate players, and what follows for the transactions that only the stray had.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { GAMES } from '../support/providers/games.js';
import { payment, refund } from '../support/providers/stripe.js';
import { correction, hire, outcome } from '../staff/desk.js';
import { openCashier } from './cashier.js';
import { once, startSite } from './restoring.js';
import { bet as newBet, without } from './support.js';

const site = await startSite({});
after(() => site.stop());
const { home, s3 } = site;
const c = await openCashier(home, { shared_ids: false });
const clients = {};
const wallets = {};
let calls;
const PLAYERS = ['resent', 'undone', 'spender', 'refunded', 'both', 'twice', 'strict', 'long', 'differs', 'approved', ...Object.keys(GAMES)];

const money = (id, player, amount) => ({ id, player, currency: 'EUR', amount });
const play = (type, ...fields) => home.ok('provider', 'POST', `/v1/${type}`, money(...fields));
const rollback = (id, player, original) => ({ id, player, currency: 'EUR', original });
const idsOf = (prefix, n) => Array.from({ length: n }, (_, i) => `${prefix}${i}`);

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
  await home.ok('provider', 'POST', '/v1/bets', { ...money('in-round', 'undone', '8'), round: 'r' });
  await play('bets', 'same-id', 'differs', '3');
  const transactions = idsOf('call', 150).map((id) => ({
    type: 'transaction', id, player: 'long', currency: 'EUR',
    items: [{ type: 'bet', id: `${id}b`, amount: '2' }, { type: 'win', id: `${id}w`, amount: '3' }],
  }));
  calls = { transactions };
  await home.ok('provider', 'POST', '/v1/batches', calls);
  const [agent, boss] = [await hire(home, '0'), await hire(home, '0', { principal: 'boss' })];
  await boss.approve(await agent.ask('corrections', correction('approved', '7')));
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
  await play('bets', 'same-id', 'differs', '4');
  await play('bets', 'spent-2', 'spender', '70');
  await assignAfter(refund('shared', 'forked', 1_00), refund('on-owner', 'forked', 20_00));
  await site.restore('s3', strays);
  await site.repair();
});

test('money requests wait for the merge', async () => {
  for (const [path, body] of [['wins', money('win-resent', 'resent', '5')], ['rollbacks', rollback('r0', 'resent', 'bet-resent')]]) {
    const { status, text } = await once(home, 'provider', 'POST', `/v1/${path}`, body);
    assert.equal(status, 503);
    assert.match(text, /shard duplicates/);
  }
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
  assert.equal(await merge('resent'), 274);
});

test("a resent refund of both copies' deposit is not booked again", async () => {
  assert.equal(await merge('both'), 90);
  await c.deliver(refund('re', 'first-both', 10_00));
  assert.equal(await c.net('both'), 90);
});

test('rollbacks and a round void reach what the stray had', async () => {
  assert.equal(await merge('undone'), 67);
  const last = (await site.ledger('s3')).filter(({ player }) => player === 'undone').slice(-2);
  assert.deepEqual(last.map(({ type, balance }) => [type, Number(balance)]), [['round_close', 67], ['correction', 0]]);
  for (let i = 0; i < 2; i++) await home.ok('provider', 'POST', '/v1/rollbacks', rollback('r1', 'undone', 'win-undone'));
  assert.equal(await c.net('undone'), 62);
  await home.ctlOk('round', 'void', 'v1', 'r', '--provider', 'demo', '--player', 'undone', '--reason', 'fault');
  assert.equal(await c.net('undone'), 70);
});

test('a bet of both copies that the stray has rolled back is not returned again', async () => {
  assert.equal(await merge('twice'), 105);
  await home.request('provider', 'POST', '/v1/rollbacks', rollback('again', 'twice', 'bet-twice'));
  assert.equal(await c.net('twice'), 105);
  assert.equal(await merge('twice'), 105);
});

test("the owner's balance pays for the rollback of a stray's win", async (t) => {
  const setPolicy = (shortfall) => home.ok('operator', 'PATCH', '/v1/providers/demo', { shortfall });
  await setPolicy('reject');
  t.after(() => setPolicy('clamp'));
  assert.equal(await merge('strict'), 75);
  await home.ok('provider', 'POST', '/v1/rollbacks', rollback('r3', 'strict', 'win-strict'));
  assert.equal(await c.net('strict'), 70);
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
    assert.equal(await c.net(name), 120);
    await send('win', 'open', 3_00);
    await send('rollback', 'undone', 10_00);
    assert.equal(await c.net(name), 133);
  });
}

test('money that both copies have spent becomes debt', async () => {
  const { post } = await hire(home, '0', { scopes: ['corrections'], allowance: null });
  const { status, body } = await post('shards/duplicates/spender/merge', { reason: 'restore' });
  assert.deepEqual([status, body.differences], [200, []]);
  assert.equal(await merge('spender'), -50);
});

test("the owner's outcome stands, and every merge reports the stray's", async () => {
  for (let i = 0; i < 2; i++) {
    const { differences } = JSON.parse(await home.ctlOk('--json', 'shard', 'merge', 'differs', '--reason', 'restore'));
    assert.deepEqual(differences.map(({ shard, id, amount }) => [shard, id, Number(amount)]), [['s3', 'same-id', 3]]);
  }
  assert.equal(await c.net('differs'), 96);
});

test('a history of several pages keeps its atomic calls whole', async () => {
  const path = '/v1/shards/duplicates/long/merge';
  assert.equal((await home.request('platform', 'POST', path, { reason: 'restore', after: '00'.repeat(30) })).status, 400);
  assert.equal(await merge('long'), 250);
  const { results } = await home.ok('provider', 'POST', '/v1/batches', calls);
  assert.deepEqual([...new Set(results.map(({ code }) => code)), await c.net('long')], ['applied', 250]);
});

test('a payment that both copies were assigned is net of the refunds of both', async () => {
  assert.equal(await merge('refunded'), 149);
  await c.deliver(refund('on-stray', 'forked', 30_00), refund('on-owner', 'forked', 20_00));
  assert.equal(await merge('refunded'), 149);
});

test('a key with an allowance cannot merge, and an adopted entry keeps its approver', async () => {
  const agent = await hire(home, '1000');
  assert.equal(outcome(await agent.post('shards/duplicates/approved/merge', { reason: 'restore' })), 'allowance_exceeded');
  assert.equal(await merge('approved'), 107);
  const entry = (await site.ledger('s2')).findLast(({ type }) => type === 'correction');
  assert.deepEqual([entry.adopted, entry.approver], [true, 'boss']);
});

test('reports count an adopted transaction once', async () => {
  const today = new Date().toISOString().slice(0, 10);
  const range = `from=2020-01-01&to=${today}`;
  const { rows } = await home.ok('auditor', 'GET', `/v1/reports/players?${range}&player=long`);
  assert.deepEqual(rows.map(({ bets, wins, corrections }) => [bets, wins, corrections].map(Number)), [[300, 450, -100]]);
  assert.deepEqual(await site.duplicates(), []);
  await home.ctlOk('verify');
});

test('a merged player needs no other shard', async () => {
  await without(s3, () => site.s2.ok('provider', 'POST', '/v1/bets', newBet('long')));
});
