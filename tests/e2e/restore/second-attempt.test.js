// A restore that is started again, or given up.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';

import { verify } from '../archive/support.js';
import { balance, CONFIG, payment } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';
import { assertFails, PATIENT, plan, restoreAll, restoreNode } from './support.js';

const RUNBOOK = /docs\/operating\/restoring-by-hand\.md#give-up-a-restore/;
const deposit = (cluster, id, amount) => cluster.ok('gateway', 'POST', '/v1/deposits', payment(id, 'ann', amount));
const lostTailFrom = async (cluster) => (await cluster.ok('auditor', 'GET', '/v1/cluster')).lost_tail_from;
const recover = (node, ...options) => node.cluster.ctl('recover', '--config', node.writeConfig(), '--yes', '--closed', ...options);
const newestHistory = (archive) => readdirSync(`${archive}/shard-home`).filter((name) => /^\d/.test(name)).sort().at(-1);

async function putOldDataBack(node) {
  await node.stop();
  const moved = await run('bash', ['-c', 'cd before-restore.* && mv --backup=numbered ./* ..'], { cwd: node.dataDir });
  assert.equal(moved.code, 0, moved.stderr);
}

async function started(t, nodes, config) {
  const cluster = await startCluster({ nodes, config: { ...CONFIG, ...config } });
  t.after(() => cluster.stop());
  await cluster.addPlayer('ann', '1000');
  return { cluster, archive: cluster.path('archive') };
}

test('the lost tail keeps its earliest start until the cluster opens', async (t) => {
  const { cluster, archive } = await started(t, 1);
  await cluster.ctlOk('archive', archive);
  assert.equal(await lostTailFrom(cluster), undefined);
  const lost = await deposit(cluster, 'lost', '500');
  const lostAt = (await cluster.ledger()).find(({ seq }) => seq === lost.seq).at;

  await restoreAll([cluster], await plan(cluster, archive));
  const from = await lostTailFrom(cluster);
  assert.ok(from <= lostAt);
  await cluster.ctlOk('cluster', 'open', '--resend');
  await cluster.ctlOk('archive', archive);

  const second = await plan(cluster, archive, '--history', newestHistory(archive));
  assert.ok(second.shards[0].time > lostAt);
  await restoreAll([cluster], second);
  assert.ok((await cluster.ctlOk('cluster', 'status')).includes(`\nlost_tail_from: ${from}\n`));
  await cluster.ctlOk('cluster', 'open');
  assert.equal(await lostTailFrom(cluster), undefined);

  await cluster.ctlOk('archive', archive);
  const third = await plan(cluster, archive);
  await restoreAll([cluster], third);
  assert.equal(await lostTailFrom(cluster), third.shards[0].time, 'an opening ends the old tail');
});

test('a plan asks for the history if the newest one never opened', async (t) => {
  const { cluster, archive } = await started(t, 1);
  await cluster.ctlOk('archive', archive);
  const early = await deposit(cluster, 'first', '200');
  await deposit(cluster, 'second', '300');
  await cluster.ctlOk('archive', archive);
  const original = newestHistory(archive);
  await restoreAll([cluster], await plan(cluster, archive, '--to-seq', early.seq));
  await cluster.ctlOk('archive', archive);

  for (const point of [[], ['--to-seq', early.seq]]) {
    const message = await assertFails(cluster.ctl('restore-plan', archive, '--out', 'plan', ...point), /had not opened.*--history NAME/);
    assert.deepEqual(message.match(/(?<=^history )\S+(?= ends at)/gm), [original, newestHistory(archive)]);
  }
  await assertFails(cluster.ctl('restore', archive, '--config', cluster.nodes[0].writeConfig()), /had not opened/);
  await restoreAll([cluster], await plan(cluster, archive, '--history', original));
  assert.equal(await balance(cluster, 'ann'), 1500);
});

test('one restored node stops nobody, and a node that a restored majority has stopped is recovered', async (t) => {
  const { cluster } = await started(t, 3);
  const [forgotten, second, third] = cluster.nodes;
  await cluster.ctlOk('backup', 'backup');
  const stale = await plan(cluster, 'backup');
  await forgotten.stop();
  assert.equal((await restoreNode(forgotten, stale)).code, 0);
  await deposit(cluster, 'later', '500');

  forgotten.start();
  await waitFor('the restored node to meet the others', () => /another generation/.test(forgotten.log()));
  await Promise.all([second.ready(), third.ready()]);
  await Promise.all([second.stop(), third.stop()]);
  for (const node of [second, third]) {
    assert.match(await assertFails(restoreNode(node, stale), /has a later transaction.*florinctl recover.*--force/), RUNBOOK);
  }
  assert.equal((await restoreNode(third, stale, '--force')).code, 0);
  await third.start().ready();
  await second.start().exits(3);
  assert.match(second.log(), /has replaced this node's cluster.*florinctl recover.*#give-up-a-restore/);
  await Promise.all([forgotten.stop(), third.stop()]);

  assert.equal((await recover(second)).code, 0);
  await second.start().ready();
  assert.equal(await balance(cluster, 'ann'), 1500);
  await forgotten.start().exits(3);
});

test('a plan is refused for a transaction in the store, but not for other changes', async (t) => {
  const { cluster } = await started(t, 1);
  const [node] = cluster.nodes;
  await cluster.ctlOk('backup', 'backup');
  const first = await plan(cluster, 'backup');
  await cluster.ctlOk('backup', 'an-audit-event');
  await restoreAll([cluster], first);

  await cluster.ctlOk('cluster', 'open');
  const second = await plan(cluster, 'backup');
  await deposit(cluster, 'later', '500');
  await cluster.ctlOk('backup', 'a-checkpoint');
  await node.stop();
  await assertFails(restoreNode(node, second), /has a later transaction/);
});

test('the data from before a restore is archived again after a recovery', async (t) => {
  const { cluster, archive } = await started(t, 1);
  const [node] = cluster.nodes;
  await cluster.ctlOk('archive', archive);
  const { seq } = await deposit(cluster, 'kept', '500');
  await restoreAll([cluster], await plan(cluster, archive));
  await cluster.ctlOk('archive', archive);

  await putOldDataBack(node);
  await node.start().ready();
  await assertFails(cluster.ctl('archive', archive, '--timeout', '1s'), RUNBOOK);
  await node.stop();
  await assertFails(recover(node, '--archive', archive), RUNBOOK);

  assert.equal((await recover(node)).code, 0);
  await node.start().ready();
  await cluster.ctlOk('cluster', 'open');
  await cluster.ctlOk('archive', archive);
  assert.equal(await balance(cluster, 'ann'), 1500);
  assert.equal((await plan(cluster, archive)).shards[0].seq, seq);
  assert.equal((await verify(cluster, archive)).code, 0);
});

test('shards refuse a stale plan, and give up a restore that was admitted and took resent transactions', async (t) => {
  const site = await startShards(2, { nodes: 1, config: CONFIG });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  const nodes = [home.nodes[0], s2.nodes[0]];
  const archive = home.path('archive');
  const pay = (id, player, amount) => home.ok('gateway', 'POST', '/v1/deposits', payment(id, player, amount));
  const balances = () => Promise.all(['ann', 'bob', 'cem'].map((player) => balance(home, player)));
  await site.addPlayer('ann', 'home', '1000');
  await site.addPlayer('bob', 's2', '1000');
  await home.ctlOk('archive', archive, ...PATIENT);
  await site.addPlayer('cem', 's2', '70');
  await pay('a', 'ann', '200');
  const stale = await plan(home, archive);
  await pay('b', 'bob', '500');

  await s2.nodes[0].stop();
  await assertFails(restoreNode(s2.nodes[0], stale), /has a later transaction/);
  await home.nodes[0].stop();
  assert.equal((await restoreNode(home.nodes[0], stale)).code, 0);
  assert.equal((await restoreNode(s2.nodes[0], stale, '--force')).code, 0);
  await Promise.all(nodes.map((node) => node.start().ready()));
  await home.ctlOk('shard', 'repair', ...PATIENT);
  await home.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  await pay('b', 'bob', '500');
  await home.ctlOk('archive', archive, ...PATIENT);

  // One shard at a time, so that each recovered one meets a restored one.
  for (const node of nodes.toReversed()) {
    await putOldDataBack(node);
    assert.equal((await recover(node)).code, 0);
    await node.start().ready();
  }
  await home.ctlOk('shard', 'repair', ...PATIENT);
  assert.deepEqual(await balances(), [1200, 1500, 70]);
  await home.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  await pay('a', 'ann', '200');
  await pay('b', 'bob', '500');
  await home.ctlOk('cluster', 'open', ...PATIENT);
  assert.deepEqual(await balances(), [1200, 1500, 70]);
  await home.ctlOk('verify', ...PATIENT);

  await home.ctlOk('archive', archive, ...PATIENT);
  await restoreAll([home, s2], await plan(home, archive));
  await home.ctlOk('shard', 'repair', ...PATIENT);
  assert.deepEqual(await balances(), [1200, 1500, 70]);
});
