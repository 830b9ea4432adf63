// Generations of one cluster: `recover` and `restore --plan` under the same cluster_id.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { bet, files, started, verify } from '../archive/support.js';
import { balance } from '../shards/support.js';
import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { assertFails, keepData, PATIENT, plan, restoreAll, restoreNode } from './support.js';

const REPLACED = 3;
const recover = (node, ...options) => node.cluster.ctl('recover', '--config', node.writeConfig(), ...options);
const generation = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body.generation;

async function threeNodes() {
  const cluster = await startCluster({ config: { http_threads: 16 } });
  after(() => cluster.stop());
  await cluster.addPlayer('ann', '1000');
  return cluster;
}

test('the old majority stops when it meets the recovered node, and the archiver never goes back', async () => {
  const cluster = await threeNodes();
  const [survivor, ...old] = cluster.nodes;
  const archive = cluster.path('archive');
  await cluster.ctlOk('archive', archive);
  await survivor.ready();
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  const unaware = old.map(keepData);

  assert.equal((await recover(survivor, '--yes', '--archive', archive)).code, 0);
  await survivor.start().ready();
  await cluster.open();
  const payout = { id: 'out', player: 'ann', currency: 'EUR', amount: '1000', gateway: 'bank' };
  await cluster.ok('gateway', 'POST', '/v1/withdrawals', payout);
  await cluster.ctlOk('archive', archive);
  await Promise.all(old.map((node) => node.start().exits(REPLACED)));

  await survivor.stop();
  await old[0].start().exits(REPLACED); // it remembers
  assert.match(old[0].log(), /has replaced this node's cluster/);

  await Promise.all(unaware.map((putBack) => putBack()));
  await Promise.all(old.map((node) => node.start().ready()));
  await assertFails(cluster.ctl('archive', archive, '--timeout', '1s'), /has replaced\. Stop it for good/);
  assert.match((await verify(cluster, archive)).cluster, /\.gen-\d{13}$/);
  await old[0].stop();
  await assertFails(recover(old[0], '--yes', '--archive', archive), /later generation/);
  await old[1].stop();

  await survivor.start().ready();
  const joiner = cluster.newNode();
  await joiner.format('--join');
  joiner.start();
  await cluster.ctlOk('cluster', 'add', joiner.id, joiner.peerAddress, ...PATIENT);
  await joiner.ready();
  assert.ok((await generation(survivor)) > 0);
  assert.equal(await generation(joiner), await generation(survivor));
});

test('a survivor whose log the archive cannot continue is not recovered, and a plan restores it', async () => {
  const cluster = await threeNodes();
  const [first, second, third] = cluster.nodes;
  const archive = cluster.path('archive');
  await first.ready();
  await first.stop();
  const { seq } = await bet(cluster, 'ann', '7');
  await cluster.ctlOk('archive', archive);
  await assertFails(recover(first, '--yes', '--archive', archive), /archive has entries that this node lacks.*restore-plan/);

  const thePlan = await plan(cluster, archive);
  assert.deepEqual(thePlan.shards.map((point) => [point.shard, point.seq]), [['home', seq]]);
  await bet(cluster, 'ann', '100');
  await cluster.ctlOk('archive', archive);
  await assertFails(restoreNode(second, thePlan), /this node runs/);

  assert.equal((await restoreNode(first, thePlan, '--drill', '--force')).code, 0);
  first.start();
  await waitFor('the drill to meet production', () => /another generation/.test(second.log() + third.log()));
  await bet(cluster, 'ann', '100');
  await first.stop();

  assert.equal((await restoreNode(first, thePlan)).code, 0);
  first.start();
  await second.stop();
  assert.match((await restoreNode(second, thePlan, '--force')).stdout, /old data is kept in .*before-restore/);
  const aside = readdirSync(second.dataDir).find((name) => name.startsWith('before-restore'));
  assert.deepEqual(readdirSync(`${second.dataDir}/${aside}`).sort(), ['raft', 'reports', 'state']);
  await assertFails(restoreNode(second, thePlan), /already restored from this plan/);
  await second.start().ready();
  await third.exits(REPLACED);

  rmSync(third.dataDir, { recursive: true });
  await third.format();
  await third.start().exits(REPLACED); // an empty founder is an earlier generation
  rmSync(third.dataDir, { recursive: true });
  await third.format('--join');
  await third.start().ready();
  assert.equal(await balance(cluster, 'ann'), 993, 'the point of the plan, although the archive has grown');
  assert.equal(await generation(third), thePlan.generation);
  assert.equal((await cluster.ok('operator', 'GET', '/v1/cluster')).phase, 'closed');
});

test('a plan takes a node only forward, and only to its own point', async () => {
  const cluster = await started();
  const [node] = cluster.nodes;
  const archive = cluster.path('archive');
  await cluster.ctlOk('backup', 'early.bak');
  await cluster.ctlOk('archive', archive);
  const { seq } = await bet(cluster, 'ann');
  await bet(cluster, 'ann');
  await cluster.ctlOk('archive', archive);
  await cluster.ctlOk('backup', 'late.bak');
  const early = await plan(cluster, 'early.bak');
  const point = await plan(cluster, archive, '--to-seq', seq);
  await node.stop();

  await assertFails(restoreNode(node, { ...early, source: 'late.bak' }), /lacks the plan's point/);
  cpSync(archive, cluster.path('part'), { recursive: true });
  for (const segment of files(cluster.path('part'), 'log')) rmSync(segment);
  await assertFails(restoreNode(node, { ...point, source: 'part' }), /ends before that point/);
  const cut = cluster.write('cut.plan', readFileSync(point.path).subarray(0, 100));
  await assertFails(restoreNode(node, { ...point, path: cut }), /plan is damaged/);
  await assertFails(restoreNode(node, point, '--to-seq', 1), /the plan has the point/);
  assert.ok(!readdirSync(node.dataDir).some((name) => name.startsWith('before-restore')));

  const saved = `\ufeff${readFileSync(point.path, 'utf8').replaceAll('\n', '\r\n')}`;
  await restoreAll([cluster], { ...point, path: cluster.write('windows.plan', saved) });
  assert.equal(await balance(cluster, 'ann'), 99999);
  await node.stop();
  await assertFails(restoreNode(node, early), /Use the latest plan/);
  await restoreAll([cluster], await plan(cluster, 'early.bak'));
  assert.equal(await balance(cluster, 'ann'), 100000);
});
