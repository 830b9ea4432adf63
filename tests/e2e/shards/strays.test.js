// Merges of duplicate players, and what follows for the transactions that only the stray had.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { GAMES } from '../support/providers/games.js';
import { payment, refund } from '../support/providers/stripe.js';
import { correction, hire, outcome } from '../staff/desk.js';
import { openCashier } from './cashier.js';
import { once, startSite } from './restoring.js';
import { bet as newBet, without } from './support.js';

const site = await startSite({ config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home, s3 } = site;
const c = await openCashier(home, { shared_ids: false });
const shared = await openCashier(home, { shared_ids: true });
const clients = {};
const wallets = {};
const unmerged = {};
let calls;
const PLAYERS = ['stake', 'resent', 'undone', 'spender', 'refunded', 'both', 'twice', 'strict', 'long', 'differs', 'approved', 'paid', 'settled', 'released', 'sender', 'doubled', 'short', 'charged', 'assignee', 'mistyped', 'replaced', 'waiting', 'bound', ...Object.keys(GAMES)];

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

/** Decides each difference by its id, and finishes the merge. */
async function decide(player, amounts) {
  const run = (...flags) => home.ctl('--json', 'shard', 'merge', player, '--reason', 'checked', ...flags);
  const { differences } = JSON.parse((await run()).stdout);
  assert.deepEqual(differences.map(({ id }) => id), Object.keys(amounts));
  const decided = await run(...differences.flatMap(({ entry, id }) => ['--decide', `${entry}=${amounts[id]}`]));
  assert.equal(decided.code, 0, decided.stderr);
  return merge(player);
}

async function assignAfter(...refunds) {
  await home.ctlOk('player', 'freeze', 'refunded');
  await c.deliver(payment('forked', 'refunded', 100_00), ...refunds);
  await home.ctlOk('player', 'unfreeze', 'refunded');
  assert.equal(await c.assign('forked', 'refunded'), 'ok');
}

async function leaveOpen(player, ...ids) {
  await home.ctlOk('player', 'freeze', player);
  await c.deliver(...ids.map((id) => payment(id, player, 40_00)));
  await home.ctlOk('player', 'unfreeze', player);
}

async function withdraw(end) {
  await home.ctlOk('withdrawal', 'add', 'w', 'paid', 'EUR', '40', c.gateway);
  await home.ctlOk('withdrawal', end, 'w');
}

async function chargeBack(amount) {
  await c.deposit('own', 'charged');
  await c.post('chargebacks', { ...money('returned', 'charged', amount), original: 'own' });
}

async function holdWin() {
  const setMax = (max) => home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: max });
  await setMax([{ currency: 'EUR', amount: '10' }]);
  assert.equal((await play('wins', 'big', 'released', '500')).held, true);
  await setMax([]);
}

async function reported(player, ...columns) {
  const { rows } = await home.ok('auditor', 'GET', `/v1/reports/players?from=2020-01-01&to=2099-01-01&player=${player}`);
  return columns.map((column) => Number(rows[0][column]));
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

  Object.assign(unmerged, { empty: empty.s3 });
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
  await play('wins', 'luck', 'differs', '200');
  await play('bets', 'too-high', 'differs', '250');
  await play('bets', 'higher', 'stake', '7');
  await play('wins', 'prize', 'short', '7');
  for (const id of ['played', 'voided']) await play('bets', id, 'charged', '7');
  await chargeBack('7');
  for (const id of ['same', 'other']) assert.equal(await c.deposit(id, 'sender'), 'ok');
  assert.equal(await c.post('refunds', { ...money('part', 'sender', '30'), original: 'other' }), 'ok');
  assert.equal(await c.deposit('first-doubled', 'doubled'), 'ok');
  assert.equal(await c.post('refunds', { ...money('duplicate', 'doubled', '100'), original: 'first-doubled' }), 'ok');
  await withdraw('confirm');
  await home.ok('provider', 'POST', '/v1/bets', { ...money('stuck', 'settled', '10'), round: 'stuck' });
  await home.ok('provider', 'POST', '/v1/wins', { ...money('found', 'settled', '9'), round: 'stuck' });
  await holdWin();
  await home.ctlOk('held-win', 'release', 'big', '--provider', 'demo', '--reason', 'checked');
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
  const cashier = await hire(home, '100');
  for (const id of ['mistyped', 'replaced']) await cashier.post('deposits', { ...money(id, id, '4'), gateway: shared.gateway });
  await shared.deliver(payment('replaced', 'replaced', 40_00));
  await cashier.post('deposits', { ...money('bound', 'bound', '4'), gateway: c.gateway });
  await c.deliver(refund('of-bound', 'bound', 10_00), payment('bound', 'bound', 40_00));
  await leaveOpen('waiting', 'open-on-stray', 'open-on-both');
  await leaveOpen('assignee', 'lone');
  unmerged.unassigned = await site.backUp('s3');
  assert.equal(await c.assign('lone', 'assignee'), 'ok');
  const strays = await site.backUp('s3');
  for (const shard of ['home', 's3']) await site.restore(shard, empty[shard]);
  await site.repair();

  await create('s2');
  await play('bets', 'bet-twice', 'twice', '30');
  await play('bets', 'same-id', 'differs', '4');
  await home.request('provider', 'POST', '/v1/bets', money('too-high', 'differs', '250'));
  await play('bets', 'higher', 'stake', '5');
  await play('wins', 'prize', 'short', '5');
  for (const id of ['played', 'voided']) await home.request('provider', 'POST', '/v1/bets', money(id, 'charged', '900'));
  await chargeBack('900');
  await c.deliver(payment('same', 'sender', 100_00), payment('other', 'sender', 40_00));
  await withdraw('cancel');
  await home.ok('provider', 'POST', '/v1/bets', { ...money('stuck', 'settled', '10'), round: 'stuck' });
  await home.ctlOk('round', 'settle', 'm', 'stuck', 'EUR', '7', '--provider', 'demo', '--player', 'settled', '--reason', 'stuck');
  await holdWin();
  await leaveOpen('waiting', 'open-on-both');
  await play('bets', 'spent-2', 'spender', '70');
  await assignAfter(refund('shared', 'forked', 1_00), refund('on-owner', 'forked', 20_00));
  Object.assign(unmerged, { s2: await site.backUp('s2'), s3: strays });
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

test('an adopted payment is not credited again for another sender', async () => {
  const net = await merge('resent');
  await c.deliver(payment('native', 'resent', 100_00));
  assert.equal(await c.net('resent'), net);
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

test('copies that disagree stay suspended until staff have decided each difference', async () => {
  const run = (...decisions) =>
    home.ctl('--json', 'shard', 'merge', 'differs', '--reason', 'statement', ...decisions.flatMap((d) => ['--decide', d]));
  const first = await run();
  const { differences } = JSON.parse(first.stdout);
  assert.deepEqual(differences.map(({ shard, id, amount }) => [shard, id, Number(amount)]), [['s3', 'same-id', 3], ['s3', 'too-high', 250]]);
  assert.equal(first.code, 1);
  const [sameId, tooHigh] = differences.map(({ entry }) => entry);
  assert.match((await home.ctl('verify')).stderr, /differs disagree about same-id/);
  for (const bad of [sameId, `${sameId}=`, `${sameId}=0.0000000000001`, `${sameId}=--1`]) assert.notEqual((await run(bad)).code, 0);

  assert.match((await run(`${sameId}=0`)).stderr, /first too-high/);
  assert.match((await home.ctl('verify')).stderr, /differs disagree about too-high/);
  await home.ctlOk('player', 'unfreeze', 'differs');
  assert.equal((await once(home, 'provider', 'POST', '/v1/bets', newBet('differs'))).status, 503);

  for (let i = 0; i < 2; i++) assert.equal((await run(`${tooHigh}=-250`)).code, 0);
  assert.equal(await c.net('differs'), 46);
  assert.deepEqual(await reported('differs', 'bets', 'wins', 'corrections'), [254, 200, 0]);
  const decisions = (await site.ledger('s2')).filter(({ reason }) => reason === 'statement');
  assert.deepEqual(decisions.map(({ id, amount }) => [id.split(':')[0], Math.abs(amount)]), [['same-id', 0], ['too-high', 250]]);
});

test('a rollback returns the stake that a decision has charged', async () => {
  for (const id of ['back', 'back', 'back-again']) {
    const { balance } = await home.ok('provider', 'POST', '/v1/rollbacks', rollback(id, 'differs', 'too-high'));
    assert.equal(Number(balance), 296);
  }
  assert.equal(await merge('differs'), 296);
  assert.deepEqual(await reported('differs', 'bets', 'wins', 'corrections'), [4, 200, 0]);
});

test('a void that needs approval reverses the decision only once it is approved', async () => {
  assert.equal(await decide('stake', { higher: -2 }), 93);
  const [agent, boss] = [await hire(home, '0'), await hire(home, '0', { principal: 'chief' })];
  const asked = await agent.ask('transactions/higher/void', { provider: 'demo', player: 'stake', reason: 'fault' });
  assert.equal(await c.net('stake'), 93);
  await boss.approve(asked);
  assert.equal(await c.net('stake'), 100);
});

test('what the owner has rejected and a decision has charged is settled and undone like any other', async (t) => {
  const setPolicy = (settlement) => home.ok('operator', 'PATCH', '/v1/providers/demo', { settlement });
  const win = (id) => home.request('provider', 'POST', '/v1/wins', { ...money(id, 'charged', '3'), bet: 'played' });
  await setPolicy('once');
  t.after(() => setPolicy('unchecked'));
  assert.equal(await decide('charged', { played: -7, voided: -7, returned: -7 }), 179);
  assert.deepEqual([(await win('result')).body.code, (await win('second-result')).body.code], [undefined, 'already_settled']);
  await home.ok('platform', 'POST', '/v1/transactions/voided/void', { provider: 'demo', player: 'charged', reason: 'fault' });
  assert.equal(await c.post('chargebacks/returned/reverse', { player: 'charged' }), 'ok');
  assert.equal(await c.net('charged'), 196);
  assert.deepEqual(await reported('charged', 'bets', 'wins', 'corrections'), [7, 3, 0]);
});

test('an undo that cannot be exact waits, and verify names it until it succeeds', async (t) => {
  const setPolicy = (shortfall) => home.ok('operator', 'PATCH', '/v1/providers/demo', { shortfall });
  const blocked = async () => (await site.duplicates()).find(({ player }) => player === 'short')?.blocked_undo;
  const undo = ['provider', 'POST', '/v1/rollbacks', rollback('no-prize', 'short', 'prize')];
  await setPolicy('reject');
  t.after(() => setPolicy('clamp'));
  assert.equal(await decide('short', { prize: 2 }), 107);
  await play('bets', 'all-but-6', 'short', '101');
  const { status, text } = await once(site.s2, ...undo);
  assert.deepEqual([status, await c.net('short'), await blocked()], [503, 6, 'prize']);
  assert.match(text, /cannot be undone exactly/);
  assert.match((await home.ctl('verify')).stderr, /short lacks the money to undo prize/);

  await play('wins', 'enough', 'short', '1');
  await home.ok(...undo);
  assert.deepEqual([await c.net('short'), await blocked()], [0, undefined]);
});

test("a decision takes the id of another sender's payment, and its refunds follow", async () => {
  const run = (...flags) => home.ctl('shard', 'merge', 'sender', '--reason', 'checked', ...flags);
  const { stdout } = await run();
  const [, entry] = stdout.match(/^(\w+): compare same with .* as 100\.0+ EUR \(standing\)\. Decide same or same:AMOUNT or other\.$/m);
  assert.match(stdout, /: compare other with .* as 40\.0+ EUR \(standing\)\. Decide same:AMOUNT or other\.$/m);
  for (const bad of ['other:1', 'same:', 'same:x', 'both']) assert.match((await run('--decide', `${entry}=${bad}`)).stderr, /--decide needs|amount/);
  assert.match((await run('--decide', `${entry}=0`)).stdout, /the decision was refused[^]*Decisions booked: 0/);

  assert.equal(await decide('sender', { same: 'same', other: 'other' }), 310);
  for (const id of ['same', 'other']) assert.equal(await c.deposit(id, 'sender'), 'ok');
  assert.equal(await c.net('sender'), 310);
  for (const original of ['same', 'other']) {
    assert.equal(await c.post('refunds', { id: `${original}-back`, player: 'sender', currency: 'EUR', original }), 'ok');
  }
  assert.equal(await merge('sender'), 140);
});

test('a second report that the stray has taken back needs no decision', async () => {
  assert.equal(await merge('doubled'), 100);
});

test('a payout outranks its cancellation', async () => {
  for (let i = 0; i < 2; i++) assert.equal(await merge('paid'), 60);
  assert.deepEqual(await reported('paid', 'deposits', 'withdrawals', 'corrections'), [100, 40, 0]);
});

test('a release outranks a hold', async () => {
  assert.equal(await merge('released'), 600);
  await play('bets', 'from-the-win', 'released', '600');
});

test("the provider owes a win that replaces the owner's settle once", async () => {
  assert.equal(await merge('settled'), 99);
  assert.deepEqual(await reported('settled', 'bets', 'wins', 'corrections'), [10, 9, 0]);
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

test('the owner adopts an assignment that only the stray had', async () => {
  assert.equal(await merge('assignee'), 140);
});

test('a payment that the stray left open is refunded and assigned after the merge', async () => {
  assert.equal(await merge('waiting'), 100);
  for (const id of ['open-on-stray', 'open-on-both']) {
    await c.deliver(refund(`of-${id}`, id, 10_00));
    for (let i = 0; i < 2; i++) assert.equal(await c.assign(id, 'waiting'), 'ok');
  }
  assert.equal(await c.net('waiting'), 160);
});

test("a gateway's payment replaces a stray's mistyped deposit, before or after the merge", async () => {
  for (const id of ['replaced', 'mistyped']) {
    await merge(id);
    await shared.deliver(payment(id, id, 40_00), refund(`of-${id}`, id, 10_00));
    assert.equal(await c.net(id), 100);
    assert.equal(await shared.assign(id, id), 'ok');
    assert.equal(await c.net(id), 130);
  }
});

test("staff decide an open payment that is bound to the stray, and its resend adds nothing", async () => {
  assert.equal(await decide('bound', { 'bound:replaced': 40 }), 130);
  await c.deliver(payment('bound', 'bound', 40_00));
  assert.notEqual(await c.assign('bound', 'bound'), 'ok');
  assert.equal(await c.net('bound'), 130);
});

test('a key with an allowance cannot merge, and an adopted entry keeps its approver', async () => {
  const agent = await hire(home, '1000');
  assert.equal(outcome(await agent.post('shards/duplicates/approved/merge', { reason: 'restore' })), 'allowance_exceeded');
  assert.equal(await merge('approved'), 107);
  const entry = (await site.ledger('s2')).findLast(({ type }) => type === 'correction');
  assert.deepEqual([entry.adopted, entry.approver], [true, 'boss']);
});

test('reports count an adopted transaction once', async () => {
  assert.deepEqual(await reported('long', 'deposits', 'bets', 'wins', 'corrections'), [100, 300, 450, 0]);
  assert.deepEqual(await site.duplicates(), []);
  await home.ctlOk('verify');
});

test('reconciliation matches an adopted transaction once, and names one that both copies have', async () => {
  const statement = 'id,type,player,currency,amount\nbet-strict,bet,strict,EUR,30\nbet-twice,bet,twice,EUR,30\n';
  const path = '/v1/reconciliations?provider=demo&from=2020-01-01&to=2099-01-01';
  const { summary, differences } = await home.ok('auditor', 'POST', path, statement, { 'content-type': 'text/csv' });
  assert.equal(summary.matched, 2);
  assert.deepEqual(differences.filter(({ id }) => /^bet-(strict|twice)/.test(id)).map(({ id, kind }) => [id, kind]), [['bet-twice', 'duplicated']]);
});

test('a merge is repeated after either shard is restored to before it', async () => {
  const state = async () => [await c.net('twice'), ...(await reported('twice', 'deposits', 'bets', 'wins', 'corrections'))];
  const merged = await state();
  assert.deepEqual(merged, [105, 100, 0, 5, 0]);
  for (const shard of ['s3', 's2']) {
    await site.restore(shard, unmerged[shard]);
    await site.repair();
    await merge('twice');
    assert.deepEqual(await state(), merged);
  }
  await merge('long');
});

test("an adopted payment cannot be assigned again when the stray's shard has lost its assignment", async () => {
  assert.equal(await merge('assignee'), 140); // the owner was restored to before its merge
  await site.restore('s3', unmerged.unassigned);
  await site.repair();
  await site.addPlayer('stranger', 's3');
  assert.notEqual(await c.assign('lone', 'stranger'), 'ok');
  assert.equal(await merge('assignee'), 140);
  assert.notEqual(await c.assign('lone', 'stranger'), 'ok');
  await c.deliver(refund('of-lone', 'lone', 10_00));
  assert.deepEqual([await c.net('assignee'), await c.net('stranger')], [130, 0]);
  await merge('long');
});

test("a merge books what the stray's shard has lost since, and takes it back if that returns", async () => {
  const totals = () => reported('long', 'deposits', 'bets', 'wins', 'corrections');
  const listed = async () => (await site.duplicates()).find(({ player }) => player === 'long')?.strays;
  const whole = await site.backUp('s3');
  for (const [file, strays] of [[unmerged.empty, []], [whole, ['s3']]]) {
    await site.restore('s3', file);
    await site.repair();
    assert.deepEqual(await listed(), strays);
    assert.match((await home.ctl('verify')).stderr, /florinctl shard (merge|duplicates)/);
    assert.equal(await merge('long'), 250);
    assert.deepEqual([await totals(), await listed()], [[100, 300, 450, 0], undefined]);
  }
});

test('a merged player needs no other shard', async () => {
  await without(s3, () => site.s2.ok('provider', 'POST', '/v1/bets', newBet('long')));
});
