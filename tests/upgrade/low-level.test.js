// Sites that run 1.2.0 below feature level 9, and the way back to 1.2.0 after the automatic raise.
// tests/stored has the data of the releases before it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';

import { assertFails, PATIENT } from '../e2e/restore/support.js';
import { restoreInto } from '../e2e/shards/restoring.js';
import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { openFixture } from '../stored/fixture.js';
import { assertExtends, NEW, OLD, oldCtl, statusOf } from './support.js';

const bet = (id) => ({ id, player: 'ann', currency: 'EUR', amount: '1' });

async function startAt(t, level, nodes) {
  const cluster = await startCluster({ nodes, binary: OLD, config: { initial_feature_level: level } });
  t.after(() => cluster.stop());
  for (const node of cluster.nodes) node.config = {};
  await cluster.addPlayer('ann', '100');
  return cluster;
}

async function restartAll(nodes, binary) {
  await Promise.all(nodes.map((node) => node.kill()));
  await Promise.all(nodes.map((node) => Object.assign(node, { binary }).start().ready()));
}

test('no rolling restart begins at level 8, but a majority raises the level after a full stop', async (t) => {
  const cluster = await startAt(t, 8, 3);
  const [first, second, last] = cluster.nodes;
  const rolling = cluster.ctl('cluster', 'rolling-restart', '--restart-command', 'touch restarted', ...PATIENT);
  await assertFails(rolling, /below feature level 9, so no node was restarted.*1\.2\.0.*stop every node/);
  assert.ok(!existsSync(cluster.path('restarted')));
  const old = await cluster.ok('provider', 'POST', '/v1/bets', bet('old'));

  await Promise.all(cluster.nodes.map((node) => node.kill()));
  for (const node of cluster.nodes) node.binary = NEW;
  first.start();
  const alone = await waitFor('an answer', () => first.request('provider', 'POST', '/v1/bets', bet('early')));
  assert.equal(alone.status, 503);
  await second.start().ready();
  assert.equal((await statusOf(second)).feature_level, 9);
  assert.equal((await cluster.ok('provider', 'POST', '/v1/bets', bet('old'))).hash, old.hash);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('new'));
  await last.start().ready();
  await cluster.caughtUp(last);
  await cluster.ctlOk('verify', '--replicas', ...PATIENT);

  const ledger = await cluster.ledger();
  await restartAll(cluster.nodes, OLD);
  assertExtends(ledger, await cluster.ledger(), 'ledger');
});

// Level 9 is older than 1.2.0, so the level alone does not show such a member. A proxy reports its version.
test('no rolling restart begins while a member is older than 1.2.0', async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  let version;
  const endpoints = await Promise.all(cluster.nodes.map(async (node) => {
    const proxy = createServer(async (request, response) => {
      const { status, body, text } = await node.request('operator', 'GET', request.url);
      const member = body?.members?.find(({ id }) => id === 3);
      if (member?.version) member.version = version;
      response.writeHead(status).end(member ? JSON.stringify(body) : text);
    });
    await once(proxy.listen(node.port + 20, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    return `http://127.0.0.1:${node.port + 20}`;
  }));
  const roll = () => cluster.ctl('cluster', 'rolling-restart', '--restart-command', 'touch restarted; false', '--endpoints', endpoints.join(), ...PATIENT);
  await waitFor('every version', async () => (await statusOf(await cluster.leader())).members.every((member) => member.version));

  for (version of ['1.0.0', '1.1.0']) {
    await assertFails(roll(), new RegExp(`node 3 runs version ${version}, so no node was restarted. First upgrade to 1.2.0`));
    assert.ok(!existsSync(cluster.path('restarted')));
  }
  for (version of ['1.2.0', '1.10.0']) await assertFails(roll(), /the command ended with 1/);
  assert.ok(existsSync(cluster.path('restarted')));
});

test('a node that 1.2.0 restored as closed at level 2 stays closed until it is opened', async (t) => {
  const cluster = await startAt(t, 2, 1);
  await oldCtl(cluster, 'backup', 'backup');
  await restoreInto(cluster, cluster.path('backup'), ['--closed']);
  await restartAll(cluster.nodes, NEW);
  assert.equal((await cluster.nodes[0].request('provider', 'POST', '/v1/bets', bet('b'))).body.code, 'cluster_closed');
  await cluster.ctlOk('cluster', 'open');
  await cluster.ok('provider', 'POST', '/v1/bets', bet('b'));
});

test('1.2.0 merges a duplicate player of 0.3.0 after the automatic raise, as verify and the raise to level 10 say', async (t) => {
  const site = await openFixture(t, '0.3.0/contained');
  const { home } = site;
  await site.start();
  await assertFails(home.ctl('verify', ...PATIENT), /go back to 1\.2\.0/);
  const raise = (shard) => site.shards[shard].ctl('cluster', 'upgrade', '--yes', '--without-sessions', 'demo', '--shard', shard, ...PATIENT);
  for (const shard of ['s2', 'home']) await assertFails(raise(shard), /nothing was changed.*player twin.*go back to 1\.2\.0/);
  await restartAll(site.nodes, OLD);
  await oldCtl(home, 'shard', 'merge', 'twin', '--reason', 'restore', ...PATIENT);
  await restartAll(site.nodes, NEW);
  await home.ctlOk('verify', ...PATIENT);
  assert.equal(Number((await home.ok('platform', 'GET', '/v1/players/twin/balances')).balances[0].balance), 170);
  assert.match((await raise('home')).stdout, /feature_level +10/);
});
