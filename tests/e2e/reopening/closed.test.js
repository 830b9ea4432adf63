// A cluster that was restored closed serves staff, and nobody else, until it is opened.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { GAMES } from '../support/providers/games.js';
import { payment as intent, Stripe } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import {
  auditEvents, backUp, balance, CONFIG, money, PATIENT, payment, phaseOf, restore, RETRIES, waits,
} from './support.js';

async function start(t, nodes) {
  const cluster = await startCluster({ nodes, config: CONFIG });
  t.after(() => cluster.stop());
  await cluster.addPlayer('alice', '100');
  return cluster;
}

const bet = (node, id, player = 'alice') => node.request('provider', 'POST', '/v1/bets', money(id, player, '1'));
const allOpen = (cluster) =>
  waitFor('every node to be open', async () => {
    for (const node of cluster.running) assert.equal(await phaseOf(node), 'open');
    return true;
  });

test('only staff are served while it is closed', async (t) => {
  const cluster = await start(t, 1);
  const [node] = cluster.nodes;
  const post = (who, path, body) => node.request(who, 'POST', path, body);
  const stripe = await new Stripe(cluster).create(PATIENT);
  const games = [];
  for (const [name, game] of Object.entries(GAMES)) {
    const client = await new game.Client(cluster).create(PATIENT);
    games.push({ name, game, client, wallet: await client.newWallet() });
  }
  const launch = { player: 'alice', provider: 'demo', game: 'g' };
  const session = await cluster.ok('platform', 'POST', '/v1/sessions', launch);
  await cluster.ok('platform', 'POST', '/v1/withdrawals', payment('w1', 'alice', '10'));
  await cluster.ok('gateway', 'POST', '/v1/withdrawals', payment('w2', 'alice', '10'));
  await backUp(cluster);
  await restore(cluster);
  const before = (await cluster.ledger()).length;

  await waits(bet(node, 'b1'));
  await waits(post('provider', '/v1/wins', money('win', 'alice', '1')));
  await waits(post('provider', '/v1/authenticate', { token: session.token }));
  await waits(node.request('provider', 'GET', '/v1/players/alice/balances'));
  await waits(node.request('gateway', 'GET', '/v1/transactions/lost'));
  await waits(post('gateway', '/v1/withdrawals/w2/confirm'));
  for (const who of ['gateway', 'platform']) {
    await waits(post(who, '/v1/deposits', payment('d', 'alice', '1')));
    await waits(post(who, '/v1/withdrawals', payment('w', 'alice', '1')));
  }
  await waits(post('platform', '/v1/sessions', launch));
  await waits(post('platform', `/v1/sessions/${session.id}/rotate`));
  const steps = [{ type: 'win', id: 'in-a-play', amount: '1' }];
  await waits(post('provider', '/v1/plays', { player: 'alice', currency: 'EUR', steps }));
  const transactions = [{ type: 'bet', ...money('b2', 'alice', '1') }];
  const { body: batch } = await post('provider', '/v1/batches', { transactions });
  assert.equal((batch.results?.[0] ?? batch).code, 'cluster_closed');
  await waits(stripe.attempt('webhook', intent('pi_1', 'alice', 100)));
  for (const { name, game, client, wallet } of games) {
    const calls = [
      (c) => game.bet(c, wallet, 'b', 100),
      (c) => game.win(c, wallet, 'b', 100),
      (c) => game.rollback(c, wallet, 'b', 100),
      (c) => c.balance(wallet),
    ];
    for (const call of calls) {
      const response = await client.firstResponse(call);
      assert.ok(RETRIES[name](response), `${name}: ${response.text}`);
    }
  }
  assert.equal((await cluster.ledger()).length, before);

  await cluster.ok('platform', 'POST', '/v1/withdrawals/w1/confirm');
  await cluster.ok('platform', 'POST', '/v1/corrections', money('c', 'alice', '5', { reason: 'lost' }));
  await cluster.addPlayer('bob');
  await cluster.ok('platform', 'PATCH', '/v1/players/bob', { status: 'self_excluded' });
  await cluster.ctlOk('key', 'disable', cluster.keys.gateway.split('.')[0]);
  assert.equal(await balance(cluster, 'alice'), 95);
  assert.match(await cluster.ctlOk('cluster', 'status'), /node 1: phase closed/);
  assert.match((await node.request('operator', 'GET', '/metrics')).text, /^florin_cluster_phase 1$/m);

  await node.kill();
  await node.start().ready();
  await waits(bet(node, 'b1'));
  await cluster.ctlOk('cluster', 'open');
  assert.equal((await bet(node, 'b1')).status, 200);
  await node.kill();
  await node.start().ready();
  assert.equal((await bet(node, 'b2')).status, 200);

  await cluster.ctlOk('cluster', 'open');
  assert.equal((await auditEvents(cluster, 'cluster_open')).length, 1);
  assert.equal((await auditEvents(cluster, 'cluster_restore')).length, 1);
  assert.match(node.log(), /restored from another cluster.* source=e2e-/);
  await cluster.ctlOk('verify');
  await cluster.ctlOk('ledger', '--verify');
});

test('the phase is replicated: to a new node, into a backup, and through a recovery', async (t) => {
  const cluster = await start(t, 1);
  const [node] = cluster.nodes;
  const source = cluster.id;
  await backUp(cluster);
  const digest = await restore(cluster);
  await waits(bet(node, 'b1'));
  await cluster.open();
  assert.equal((await bet(node, 'b1')).status, 200);
  const [event] = await auditEvents(cluster, 'cluster_restore');
  assert.equal(event.detail, `source=${source} seq=1 digest=${digest} closed=true drill=false`);

  await backUp(cluster);
  await restore(cluster);
  const late = cluster.newNode();
  await late.format('--join');
  late.start();
  await cluster.ctlOk('cluster', 'add', late.id, late.peerAddress);
  await late.ready();
  await waits(bet(late, 'b2'));

  await backUp(cluster);
  await restore(cluster, () => []);
  await waits(bet(node, 'b2'));
  await cluster.ctlOk('cluster', 'open');
  assert.equal((await auditEvents(cluster, 'cluster_restore')).length, 3);
});

test('a recovery is audited even if the level was raised after the last checkpoint', async (t) => {
  const cluster = await start(t, 1);
  const [node] = cluster.nodes;
  await node.kill();
  const config = node.writeConfig();
  await cluster.ctlOk('recover', '--config', config, '--cluster-id', 'second', '--yes');
  cluster.id = 'second';
  await node.start().ready();
  await waits(bet(node, 'b1'));
  assert.match((await auditEvents(cluster, 'cluster_restore'))[0].detail, /digest=none closed=true/);
  await cluster.ctlOk('cluster', 'open');
  assert.equal((await bet(node, 'b1')).status, 200);
  assert.equal(await balance(cluster, 'alice'), 99);
});

test('--closed is accepted, and changes nothing', async (t) => {
  const cluster = await start(t, 2);
  await backUp(cluster);
  await restore(cluster, ({ id }) => (id === 1 ? [] : ['--closed']));
  for (const node of cluster.nodes) await waits(bet(node, 'b1'));
  await cluster.ctlOk('cluster', 'open');
  await allOpen(cluster);
});

test('a closed cluster opens at one endpoint', async (t) => {
  const cluster = await start(t, 2);
  await backUp(cluster);
  await restore(cluster);
  for (const node of cluster.nodes) await waits(bet(node, 'b1'));
  await cluster.ctlOk('cluster', 'open', '--endpoints', cluster.nodes[0].url);
  for (const node of cluster.nodes) assert.equal((await bet(node, 'b1')).status, 200);
});

test('a closed shard refuses what other shards route to it', async (t) => {
  const site = await startShards(2, { nodes: 1, config: CONFIG });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  const [entrance] = home.nodes;
  await site.addPlayer('alice', 'home', '100');
  await site.addPlayer('bob', 's2', '100');
  await backUp(s2, '--shard', 's2');
  await restore(s2);
  await home.ctlOk('shard', 'repair');

  assert.equal((await bet(entrance, 'b1')).status, 200);
  assert.equal((await bet(entrance, 'b2', 'bob')).status, 503);
  assert.equal((await entrance.request('provider', 'GET', '/v1/players/bob/balances')).status, 503);
  assert.equal(await balance(home, 'bob'), 100);
  await home.ctlOk('cluster', 'open');
  await home.ok('provider', 'POST', '/v1/bets', money('b2', 'bob', '1'));
});
