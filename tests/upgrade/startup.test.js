// The level at which a cluster starts, and files written for earlier releases.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { backUp, balance, restore } from '../e2e/reopening/support.js';
import { createCluster, startCluster } from '../e2e/support/cluster.js';
import { run, waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { assertExtends, lead, NEW, oldCtl, RELEASES, restartAs, statusOf, testWith, treeOf, until, V2 } from './support.js';
import { runPass } from './workload.js';

for (const { version, binary, level } of [...RELEASES, { version: 'new', binary: NEW, level: NEWEST_LEVEL }]) {
  test(`a cluster whose late founding member is ${version} has level ${level}`, async (t) => {
    const cluster = await createCluster();
    t.after(() => cluster.stop());
    const [one, two, late] = cluster.nodes;
    late.binary = binary;
    for (const node of cluster.nodes) await node.format();
    await Promise.all([one, two].map((node) => node.start().ready()));
    await waitFor('the operator key', () => cluster.ok('operator', 'GET', '/v1/keys'));
    await late.start().ready();
    await cluster.seed();
    await cluster.addPlayer('alice', '1');
    await until(late, 'caught up', (s) => s.applied_seq === 1);
    await until(one, `at level ${level}`, (s) => s.feature_level === level);
  });
}

testWith(V2)('a mix of 0.2.0 and this build goes from level 1 to 2, and no further', async (t) => {
  const cluster = await createCluster({ nodes: 2, config: { initial_feature_level: 1 } });
  t.after(() => cluster.stop());
  const [current, old] = cluster.nodes;
  old.binary = V2;
  await cluster.start();
  const upgrade = (node) => cluster.ctl('cluster', 'upgrade', '--yes', '--endpoints', node.url);
  await until(current, 'heard from all', (s) => s.members.every((m) => m.version && m.connected));
  for (const node of [current, old]) {
    const { code, stderr } = await upgrade(node);
    assert.equal(code, 0, stderr);
    assert.match(stderr, new RegExp(`feature level ${NEWEST_LEVEL} is not active`));
    assert.deepEqual(stderr.match(/node \d runs.* level \d/g), ['node 2 runs version 0.2.0, which stops at feature level 2']);
    await until(node, 'at level 2', (s) => s.feature_level === 2);
  }
  for (const leader of [current, old]) {
    await lead(leader);
    assert.match((await upgrade(current)).stderr, /Node 2 runs version 0\.2\.0/);
  }
});

testWith(V2)('a cluster created at level 2 runs on 0.2.0', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: { initial_feature_level: 2 } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await runPass(cluster, () => node);
  const ledger = await cluster.ledger();
  await restartAs(node, V2);
  assertExtends(ledger, await cluster.ledger(), 'ledger');
  assert.equal((await statusOf(node)).feature_level, 2);
  await cluster.ctlOk('verify');
});

testWith(V2)('a cluster that was restored closed at level 2, and opened, runs on 0.2.0', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: { initial_feature_level: 2 } });
  t.after(() => cluster.stop());
  await cluster.addPlayer('alice', '1');
  await backUp(cluster);
  delete cluster.nodes[0].config.initial_feature_level;
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open');
  await restartAs(cluster.nodes[0], V2);
  assert.equal(await balance(cluster, 'alice'), 1);
  await cluster.ctlOk('verify');
});

async function restoreAndUpgrade(t, release) {
  const old = await startCluster({ nodes: 1, binary: release.binary });
  t.after(() => old.stop());
  const pass = await runPass(old, () => old.nodes[0]);
  await oldCtl(old, 'backup', 'old.backup');
  await old.ctlOk('verify', 'old.backup');

  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  cluster.keys = old.keys;
  for (const name of ['operator.key', 'box.key']) cluster.write(name, readFileSync(old.path(name)));
  const command = () => ['restore', old.path('old.backup'), '--config', node.writeConfig()];
  [cluster.id] = (await cluster.ctl(...command())).stderr.match(/restored-\w+/);
  await cluster.ctlOk(...command());
  await node.start().ready();
  for (const level of [release.level, NEWEST_LEVEL]) {
    assert.equal((await statusOf(node)).feature_level, level);
    assertExtends(await cluster.ledger(), await old.ledger(), 'ledger');
    for (const [path, key] of pass.reads) {
      const before = await old.request(key, 'GET', path);
      const now = await cluster.request(key, 'GET', path);
      assertExtends(now.body, before.body, path, /^(title|detail)$/);
    }
    await cluster.ctlOk('verify');
    await cluster.ctlOk('cluster', 'upgrade', '--yes');
  }
}

/** Also with their defaults spelled out, except the keys that name optional files. */
async function checkSampleConfigs(t, { version, everyKey }) {
  const cluster = await createCluster();
  t.after(() => cluster.stop());
  const directory = join(treeOf(version), 'cluster-config');
  const samples = ['three-nodes', 'five-nodes'].flatMap((sample) =>
    readdirSync(join(directory, sample)).map((name) => join(sample, name)),
  );
  for (const name of new Set([...samples, everyKey])) {
    const text = readFileSync(join(directory, name), 'utf8');
    const spelledOut = text.replace(/^# ?(?!https_|peer_|sso_|secret_box_accept_|launch_authority_)([a-z_]+ = \S+)$/gm, '$1');
    if (name === everyKey) assert.match(spelledOut, /^http_threads = /m);
    for (const config of new Set([text, spelledOut])) {
      const file = cluster.write('sample.conf', config);
      const { code, stderr } = await run(NEW, ['--config', file, '--check']);
      assert.equal(code, 0, stderr);
    }
  }
}

for (const release of RELEASES) {
  const { version } = release;
  test(`a backup of ${version} restores at its level`, (t) => restoreAndUpgrade(t, release));
  test(`the sample configs of ${version} are accepted`, (t) => checkSampleConfigs(t, release));
}
