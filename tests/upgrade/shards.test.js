// Clusters that earlier releases have written become shards.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { balance, bet, metric } from '../e2e/shards/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { addHmacKey, newBoxKey, restartWithKeys, signedPost } from '../e2e/support/secrets.js';
import { Deployment, startShards, urlsOf } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { NEW, restartAs, statusOf, testWith, V1, V2, V4 } from './support.js';

testWith(V1)('the players, keys and tokens of 0.1.0 work at a new shard', async (t) => {
  const home = await startCluster({ nodes: 1, binary: V1 });
  const site = new Deployment(home, { nodes: 1 });
  t.after(() => site.stop());
  await home.addPlayer('veteran', '10');
  const launch = { player: 'veteran', provider: 'demo', game: 'g' };
  const { token } = await home.ok('platform', 'POST', '/v1/sessions', launch);
  const [node] = home.nodes;
  await node.stop();
  node.binary = NEW;
  await node.start().ready();

  const s2 = await site.startCandidate();
  assert.match((await home.ctl('shard', 'add', 's2', ...urlsOf(s2))).stderr, /upgrade_required/);
  await home.ctlOk('cluster', 'upgrade', '--yes');
  await site.addShard('s2', s2);
  await home.ctlOk('shard', 'weight', 'home', 0);
  assert.equal((await s2.ok('provider', 'POST', '/v1/authenticate', { token })).player, 'veteran');
  const again = await s2.request('platform', 'POST', '/v1/players', { id: 'veteran' });
  assert.equal(again.body.code, 'already_exists');
  await s2.ok('provider', 'POST', '/v1/bets', bet('veteran'));
  assert.equal(await balance(s2, 'veteran'), 9);
  await s2.addPlayer('newcomer', '5');
  assert.equal((await site.ledger('s2')).length, 1);
  assert.equal((await site.list('/v1/sessions?limit=1', 'sessions')).length, 1);
  await home.ctlOk('verify');
});

testWith(V2)('a new shard is raised to the level of the home shard, or rejected', async (t) => {
  const site = new Deployment(await startCluster({ nodes: 1 }), { nodes: 1 });
  t.after(() => site.stop());
  const s2 = await site.startCandidate({ binary: V2 });
  const { stderr } = await site.home.ctl('shard', 'add', 's2', ...urlsOf(s2));
  assert.match(stderr, new RegExp(`needs feature level ${NEWEST_LEVEL}`));
  await restartAs(s2.nodes[0], NEW);
  await site.addShard('s2', s2);
  assert.equal((await statusOf(s2.nodes[0])).feature_level, NEWEST_LEVEL);
});

test('upgrading the home shard raises every shard, once all can be reached', async (t) => {
  const site = await startShards(3, { nodes: 1, config: { initial_feature_level: 2 } });
  t.after(() => site.stop());
  const [, s2, s3] = site.nodes;
  const levels = () => Promise.all(site.nodes.map(async (n) => (await statusOf(n)).feature_level));
  await s3.stop();
  const { status } = await s2.request('operator', 'POST', '/v1/cluster/upgrade?shard=home');
  assert.ok(status === 503 || status === 504);
  await s3.start().ready();
  assert.deepEqual(await levels(), [2, 2, 2]);
  await s2.cluster.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home');
  assert.deepEqual(await levels(), Array(3).fill(NEWEST_LEVEL));
  const [event] = (await site.home.ok('auditor', 'GET', '/v1/audit?shard=s3')).actions;
  assert.deepEqual([event.call, event.key], ['cluster_upgrade', 'root']);
});

testWith(V2)('a node with a second secret box key works beside 0.2.0', async (t) => {
  const site = await startShards(2, { nodes: 1, binary: V2 });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '10');
  const signers = [await addHmacKey(home, 'by-old')];
  const [upgraded] = s2.nodes;
  upgraded.binary = NEW;
  await restartWithKeys(upgraded, 'box.key', s2.write('new.key', newBoxKey()));
  signers.push(await addHmacKey(s2, 'by-new'));
  for (const node of site.nodes) {
    for (const signer of signers) {
      for (const player of ['of-home', 'of-s2']) {
        const served = async () => (await signedPost(node, signer, '/v1/bets', bet(player))).status === 200;
        await waitFor(`a bet by ${signer.key}`, served);
      }
    }
  }
  await waitFor('a probe', async () => (await metric(upgraded, 'florin_shard_up{remote_shard="home"}')) === 1);
  assert.match((await s2.ctl('secret-box', 'reencrypt')).stderr, /upgrade_required/);
  await home.ok('provider', 'POST', '/v1/bets', bet('of-home'));
});

testWith(V4)('beside a shard of 0.4.0, reports work, and their new parameters ask for the upgrade', async (t) => {
  const site = await startShards(2, { nodes: 1, binary: V4 });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '10');
  await restartAs(home.nodes[0], NEW);
  const report = (at, path) => waitFor(path, async () => {
    const response = await at.request('auditor', 'GET', `/v1/reports/${path}`);
    return response.status < 500 && response.body;
  });
  const thresholds = 'thresholds?measure=deposits&amount=5&currency=EUR';
  const added = ['statement?player=of-home&lines=true', `${thresholds}&unchecked=true`];
  for (const at of [home, s2]) {
    for (const player of ['of-home', 'of-s2']) {
      assert.deepEqual((await report(at, `statement?player=${player}`)).rows.map((row) => Number(row.balance)), [0, 10, 10]);
    }
    assert.equal((await report(at, thresholds)).rows.length, 2);
  }
  // The older shard gets no `partial`, and cannot say which segments it lacks.
  const partial = await report(home, `${thresholds}&partial=true&exclude_segment=test`);
  assert.deepEqual([partial.rows.length, partial.warnings], [2, undefined]);
  for (const path of added) assert.equal((await report(home, path)).code, 'upgrade_required', path);
  await restartAs(s2.nodes[0], NEW);
  for (const path of added) assert.ok((await report(home, path)).rows.length > 0, path);
});
