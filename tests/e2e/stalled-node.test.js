// What clients and operators see of a node whose disk hangs.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { fakeDisks } from './support/disk.js';
import { ALL_GAMES } from './support/providers/games.js';
import { waitFor } from './support/util.js';

const cluster = await createCluster({ config: { disk_stall_timeout: '0' } });
after(() => cluster.stop());
const disks = fakeDisks(cluster);
await cluster.start();
await cluster.seed();
await cluster.addPlayer('alice', '100');

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const metrics = async (node) => (await node.request('operator', 'GET', '/metrics')).text;

async function recover(node) {
  disks.recover(node);
  await node.ready();
}

/** After a slow sync, the main loop leaves the next ones to the log's thread, and so stays alive. */
async function hang(node) {
  disks.slow(node, 200);
  await cluster.addPlayer(`player-${randomUUID()}`);
  await node.ready();
  disks.hang(node);
}

/** Hangs a follower's disk, runs `write` through the others, and waits for the stall. */
async function stallFollower(write) {
  const leader = await cluster.leader();
  const node = cluster.nodes.find((other) => other !== leader);
  await hang(node);
  await waitFor('the write', async () => (await write(leader)).status < 300);
  await waitFor('the stall', async () => /^florin_stalled 1$/m.test(await metrics(node)));
  return node;
}

test('a stalled follower is unready, ends its streams and honours no disabled key', async () => {
  const key = await cluster.addKey('demo', 'provider');
  const streams = new Map();
  for (const node of cluster.nodes) {
    await waitFor('the key', async () => (await node.request(key, 'GET', '/v1/whoami')).status === 200);
    const headers = { authorization: `Bearer ${cluster.keys.auditor}` };
    const response = await fetch(`${node.url}/v1/ledger/stream`, { headers });
    assert.equal(response.status, 200);
    streams.set(node, response);
  }
  const path = `/v1/keys/${key.split('.')[0]}`;
  const node = await stallFollower((leader) => leader.request('operator', 'PATCH', path, { disabled: true }));

  const win = { id: 'w1', player: 'alice', currency: 'EUR', amount: '1000' };
  const traceparent = `00-${TRACE}-00f067aa0ba902b7-01`;
  assert.equal((await node.request(key, 'POST', '/v1/wins', win, { traceparent })).status, 503);
  await waitFor('the log line', () => RegExp(`request failed.* trace=${TRACE} .* ids="w1"`).test(node.log()));
  assert.equal((await node.request(null, 'GET', '/readyz')).status, 503);
  await streams.get(node).text();
  assert.equal((await node.request('auditor', 'GET', '/v1/ledger/stream')).status, 503);

  const stale = await node.request('auditor', 'GET', '/v1/players/alice/balances?consistency=stale');
  assert.equal(stale.status, 200);
  assert.match(await metrics(node), /^florin_log_sync_age_seconds [1-9]/m);
  const status = await cluster.ctlOk('cluster', 'status');
  assert.match(status, RegExp(`node ${node.id}: a log sync has been running.*\nnode ${node.id}: stalled`));

  await recover(node);
  assert.equal((await node.request(null, 'GET', '/readyz?voter=true')).status, 200);
  assert.equal((await node.request(key, 'POST', '/v1/wins', win)).status, 401);
  assert.equal((await cluster.request('provider', 'GET', '/v1/transactions/w1')).status, 404);
  for (const [other, response] of streams) if (other !== node) await response.body.cancel();
});

test('a disabled key cannot transfer leadership through a stalled follower', async () => {
  const key = await cluster.addKey('former', 'operator');
  for (const node of cluster.nodes) {
    await waitFor('the key', async () => (await node.request(key, 'GET', '/v1/whoami')).status === 200);
  }
  const path = `/v1/keys/${key.split('.')[0]}`;
  const node = await stallFollower((leader) => leader.request('operator', 'PATCH', path, { disabled: true }));
  const to = (await cluster.leader()).id;
  // A transfer goes ahead if the leader is slow to answer, so a busy machine may need several.
  await waitFor('the refusal', async () => (await node.request(key, 'POST', '/v1/cluster/transfer', { to })).status === 403);
  await recover(node);
});

test('each dialect retries a win that a stalled node refuses, which counts as unpaid', async () => {
  const plays = await Promise.all(Object.values(ALL_GAMES).map(async (game) => {
    const client = await new game.Client(cluster).create();
    const wallet = await client.newWallet();
    assert.ok(game.accepted(await game.bet(client, wallet, 'round-7', 100)));
    return { game, client, wallet };
  }));
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  const node = await stallFollower((leader) => leader.request('platform', 'POST', '/v1/players', { id: 'bob' }));

  await Promise.all(plays.map(async ({ game, client, wallet }) => {
    const pinned = new game.Client({ running: [node] }, client.id);
    pinned.sign = (...request) => client.sign(...request);
    const response = await pinned.firstResponse((c) => game.win(c, wallet, 'round-7', 500));
    assert.ok(client.isRetryable(response), response.text);
    assert.match(await metrics(node), RegExp(`^florin_provider_unpaid_total{provider="${client.id}"} 1$`, 'm'));
    const line = RegExp(`rollback was refused.* provider=${client.id} .* ids="[WC]round-7"`);
    await waitFor('the log line', () => line.test(node.log()));
  }));
  await recover(node);
  for (const { game, client, wallet } of plays) {
    assert.equal(game.cents(await game.win(client, wallet, 'round-7', 500)), 10_400);
  }
});

test('a node whose main loop may hang in a sync still answers a scrape', async () => {
  const leader = await cluster.leader();
  const node = cluster.nodes.findLast((other) => other !== leader);
  await cluster.caughtUp(node);
  await metrics(node); // as after any scrape, the node now knows the key without its main loop
  disks.hang(node);
  await waitFor('the write', async () => (await leader.request('platform', 'POST', '/v1/players', { id: randomUUID() })).status < 300);
  await waitFor('the metric', async () => /^florin_behind 1$/m.test(await metrics(node)));
  assert.equal((await node.request('provider', 'POST', '/v1/bets', {})).status, 503);
  await recover(node);
});

test('a transfer works and is audited while the disk of the leader hangs', async () => {
  const old = await cluster.leader();
  const successor = cluster.nodes.find((node) => node !== old);
  await hang(old);
  await cluster.ctlOk('cluster', 'transfer', successor.id);
  await waitFor('the audit event', async () => {
    const { body } = await successor.request('auditor', 'GET', '/v1/audit?call=transfer');
    return body.actions?.some(({ subject }) => subject === String(successor.id));
  });
  assert.equal((await successor.request('auditor', 'GET', '/v1/cluster')).body.state, 'leader');
  await recover(old);
});
