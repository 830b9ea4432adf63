// The lost tail of a restore is resent in any order, and gives the balance that it gave before.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { GAMES } from '../support/providers/games.js';
import { payment as intent, Stripe } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import {
  auditEvents, backUp, balance, CONFIG, money, PATIENT, payment, phaseOf, restore, RETRIES, waits,
} from './support.js';

const ORDERS = ['gateway first', 'provider first'];
const rejected = async (cluster, ...options) =>
  JSON.parse(await cluster.ctlOk('--json', 'cluster', 'rejected', ...options)).transactions;

/** A deposit of 5,000, a bet of 3,000 and a win of 6,000, each as one attempt at `node`. */
function nativeTail(node, player) {
  const post = (who, path, body) => () => node.request(who, 'POST', path, body);
  return {
    deposit: post('gateway', '/v1/deposits', payment(`d-${player}`, player, '5000')),
    bet: post('provider', '/v1/bets', money(`b-${player}`, player, '3000')),
    win: post('provider', '/v1/wins', money(`w-${player}`, player, '6000')),
  };
}

async function succeed(...attempts) {
  for (const attempt of attempts) {
    const { status, text } = await attempt();
    assert.equal(status, 200, text);
  }
}

async function refusesToOpen(cluster) {
  const { code, stderr } = await cluster.ctl('cluster', 'open');
  assert.equal(code, 1);
  assert.match(stderr, /unresolved_transactions/);
}

test('1,000 in the backup end at 9,000, natively and in every dialect', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: CONFIG });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const stripe = await new Stripe(cluster).create(PATIENT);
  const cases = [];
  for (const [name, game] of Object.entries(GAMES)) {
    const client = await new game.Client(cluster).create(PATIENT, { require_session: true });
    for (const [i, order] of ORDERS.entries()) {
      cases.push({ name, game, client, order, player: `${name}-${i}` });
    }
  }
  const players = ['ann', 'bob', ...cases.map(({ player }) => player)];
  for (const player of players) await cluster.addPlayer(player, '1000');
  await backUp(cluster);
  for (const each of cases) each.wallet = await each.client.launch({ ...each, currency: 'EUR' });
  await restore(cluster);
  await cluster.ok('platform', 'PATCH', '/v1/players/bob', { status: 'self_excluded' });
  await cluster.ctlOk('cluster', 'open', '--resend');
  assert.equal(await phaseOf(node), 'resend');
  await waits(node.request('platform', 'POST', '/v1/sessions', { player: 'ann', provider: 'demo', game: 'g' }));

  const ann = nativeTail(node, 'ann');
  await succeed(ann.deposit, ann.bet, ann.win);
  const bob = nativeTail(node, 'bob');
  await waits(bob.bet(), 'deferred');
  await succeed(bob.win, bob.deposit);
  const [{ at, ...listed }, ...others] = await rejected(cluster);
  assert.deepEqual(others, []);
  assert.deepEqual(listed, { type: 'bet', principal: 'demo', ...money('b-bob', 'bob', '3000'), cause: 'insufficient_funds' });
  assert.ok(Date.parse(at));
  await refusesToOpen(cluster);
  await succeed(bob.bet);

  for (const { name, game, client, order, player, wallet } of cases) {
    const bet = (c) => game.bet(c, wallet, player, 300_000);
    const win = (c) => game.win(c, wallet, player, 600_000);
    if (order === 'provider first') {
      assert.ok(RETRIES[name](await client.firstResponse(bet)), name);
      const response = await client.firstResponse(win);
      assert.ok(game.accepted(response.body) || RETRIES[name](response), response.text);
    }
    assert.equal(await stripe.deliver(intent(`pi_${player}`, player, 500_000)), 200);
    for (const call of [bet, win]) assert.ok(game.accepted(await call(client)), name);
    assert.ok(RETRIES[name](await client.firstResponse((c) => c.balance(wallet))), name);
  }

  await cluster.ctlOk('cluster', 'open');
  for (const player of players) assert.equal(await balance(cluster, player), 9000, player);
  assert.deepEqual((await cluster.ledger()).filter(({ outcome }) => outcome !== 'applied'), []);
  const newBet = await cluster.request('provider', 'POST', '/v1/bets', money('new', 'bob', '1'));
  assert.equal(newBet.body.code, 'player_blocked');
  await cluster.ctlOk('verify');
  await cluster.ctlOk('ledger', '--verify');
});

test('and so they do on two shards, of which one was restored', async (t) => {
  const site = await startShards(2, { nodes: 1, config: CONFIG });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  const { hub88 } = GAMES;
  const client = await new hub88.Client(home).create(PATIENT);
  for (const player of ['ann', 'bob', 'cy']) await site.addPlayer(player, 's2', '1000');
  await backUp(s2, '--shard', 's2');
  const wallet = await client.launch({ player: 'cy', currency: 'EUR' });
  await restore(s2);
  await home.ctlOk('shard', 'repair');
  await home.ctlOk('cluster', 'open', '--resend');
  const { shards } = await home.ok('auditor', 'GET', '/v1/shards');
  assert.deepEqual(shards.map(({ phase }) => phase), ['open', 'resend']);

  const [ann, bob, cy] = ['ann', 'bob', 'cy'].map((player) => nativeTail(home.nodes[0], player));
  await succeed(ann.deposit, ann.bet, ann.win);
  await waits(bob.bet(), 'deferred');
  const calls = [(c) => hub88.bet(c, wallet, 'h', 300_000), (c) => hub88.win(c, wallet, 'h', 600_000)];
  for (const call of calls) assert.ok(RETRIES.hub88(await client.firstResponse(call)));
  await succeed(bob.win, bob.deposit, cy.deposit);
  const causes = (await rejected(home, '--shard', 's2')).map(({ cause }) => cause);
  assert.deepEqual(causes, ['insufficient_funds', 'insufficient_funds', 'invalid_bet']);
  await refusesToOpen(home);

  await succeed(bob.bet);
  for (const call of calls) assert.ok(hub88.accepted(await call(client)));
  await home.ctlOk('cluster', 'open');
  for (const player of ['ann', 'bob', 'cy']) assert.equal(await balance(home, player), 9000);
});

test('a waiver ends a deadlock, and a payout that staff have booked is not debited again', async (t) => {
  const cluster = await startCluster({ nodes: 3, config: CONFIG });
  t.after(() => cluster.stop());
  const { hub88 } = GAMES;
  const client = await new hub88.Client(cluster).create(PATIENT);
  await cluster.addPlayer('ann', '100');
  await backUp(cluster);
  const wallet = await client.launch({ player: 'ann', currency: 'EUR' });
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open', '--resend');
  await cluster.ctlOk('withdrawal', 'add', 'paid', 'ann', 'EUR', '100', 'bank', '--resent');
  await cluster.ctlOk('withdrawal', 'confirm', 'paid');

  const calls = [(c) => hub88.bet(c, wallet, 'h', 10_000), (c) => hub88.win(c, wallet, 'h', 30_000)];
  for (const call of calls) assert.ok(RETRIES.hub88(await client.firstResponse(call)));
  await refusesToOpen(cluster);
  assert.match((await cluster.ctl('cluster', 'open', '--waive')).stderr, /waive needs resend/);
  await cluster.ctlOk('cluster', 'open', '--resend', '--waive');
  const leader = await cluster.leader();
  await leader.kill();
  await leader.start().ready();
  for (const call of calls) assert.ok(hub88.accepted(await call(client)));

  await cluster.ok('platform', 'PATCH', '/v1/players/ann', { status: 'self_excluded' });
  await cluster.ok('provider', 'POST', '/v1/bets', money('running', 'ann', '1'));
  await cluster.ctlOk('cluster', 'open');
  await cluster.ok('gateway', 'POST', '/v1/withdrawals', payment('paid', 'ann', '100'));
  await cluster.ok('gateway', 'POST', '/v1/withdrawals/paid/confirm', {});
  assert.equal(await balance(cluster, 'ann'), 199);

  assert.match(await cluster.ctlOk('cluster', 'waived'), /100\.0+ +insufficient_funds[^]* running .* player_blocked .*\n2 waived/);
  const { next } = await cluster.ok('auditor', 'GET', '/v1/cluster/waived?limit=1');
  const rest = await cluster.ok('auditor', 'GET', `/v1/cluster/waived?limit=1&from=${next}`);
  assert.deepEqual([rest.transactions.map(({ id }) => id), rest.next], [['running'], null]);
  await cluster.ctlOk('verify');
  await cluster.ctlOk('ledger', '--verify');
  const [bet] = (await cluster.ledger()).filter(({ type }) => type === 'bet');
  writeFileSync(cluster.path('statement.csv'), `id,type,player,currency,amount\n${bet.id},bet,ann,EUR,100\n`);
  const period = ['--from', bet.at, '--to', new Date(Date.now() + 60_000).toISOString()];
  const { stdout, stderr } = await cluster.ctl('--json', 'reconcile', '--provider', bet.provider, ...period, 'statement.csv');
  assert.ok(stdout, stderr);
  assert.equal(JSON.parse(stdout).summary.matched, 1, 'the overdraft is not part of the stake');
});

test('a rejected transaction is listed behind more resolved ones than a page examines', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: CONFIG });
  t.after(() => cluster.stop());
  for (const player of ['ann', 'bob']) await cluster.addPlayer(player, '1');
  await backUp(cluster);
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open', '--resend');
  const send = (transactions) => cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  const bets = Array.from({ length: 2000 }, (_, i) => ({ type: 'bet', ...money(`b${i}`, 'ann', '2') }));
  await send([...bets, { type: 'bet', ...money('last', 'bob', '2') }]);
  await cluster.ok('gateway', 'POST', '/v1/deposits', payment('funds', 'ann', '4000'));
  await send(bets);

  const { transactions, next } = await cluster.ok('operator', 'GET', '/v1/cluster/rejected');
  assert.deepEqual([transactions, next], [[], 2001]);
  assert.deepEqual((await rejected(cluster)).map(({ id }) => id), ['last']);
});

test('a paid withdrawal is booked, a new one waits, and force opens', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: CONFIG });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await cluster.addPlayer('ann', '100');
  await backUp(cluster);
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open', '--resend');

  const withdraw = () => node.request('platform', 'POST', '/v1/withdrawals', payment('new', 'ann', '100'));
  await waits(withdraw());
  await cluster.ctlOk('withdrawal', 'add', 'paid', 'ann', 'EUR', '100', 'bank', '--resent');
  await cluster.ctlOk('withdrawal', 'confirm', 'paid');

  const transactions = Array.from({ length: 1001 }, (_, i) => ({ type: 'bet', ...money(`b${i}`, 'ann', '1') }));
  const { results } = await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  assert.ok(results.every(({ status, code }) => status === 503 && code === 'deferred'));
  await node.stop();
  await node.start().ready();
  assert.match(await cluster.ctlOk('cluster', 'rejected'), /withdrawal .* new .* cluster_closed[^]* b1000 [^]*\n1002 unresolved/);
  await refusesToOpen(cluster);

  await cluster.ctlOk('cluster', 'open', '--force');
  assert.equal((await withdraw()).body.code, 'insufficient_funds');
  assert.match((await cluster.ctl('cluster', 'open', '--resend')).stderr, /already_open/);
  const events = await auditEvents(cluster, 'cluster_open');
  assert.deepEqual(events.map(({ outcome, detail }) => `${outcome} ${detail}`), [
    'applied phase=open forced=true',
    'unresolved_transactions phase=open forced=false',
    'applied phase=resend forced=false',
  ]);
});
