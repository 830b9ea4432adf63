// A generation of this build beside nodes of 0.5.0, which stop for any later one that is proved,
// and florin-site in the middle of an upgrade from 0.6.0 or 0.8.0.
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys, hostOf, siteOf } from '../e2e/support/site.js';
import { waitFor } from '../e2e/support/util.js';
import { NEW, statusOf, testWith, treeOf, until, V5, V6, V8 } from './support.js';

testWith(V5)('an old voter stops only once the lead has committed with an old follower', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: V5, config: { http_threads: 16 } });
  t.after(() => cluster.stop());
  const [voter] = cluster.founders;
  const [lead, follower] = await addStandbys(cluster, [cluster.newNode(), cluster.newNode()]);
  const recover = (node, ...options) => cluster.ctlOk('recover', '--config', node.writeConfig(), '--yes', ...options);
  await follower.stop();
  const { commit_index: committed } = await statusOf(voter);
  await until(lead, 'to catch up', (status) => status.applied_index >= committed);
  await lead.stop();
  await recover(lead, '--lead', '--force', '--other-config', follower.writeConfig());

  lead.binary = NEW;
  lead.start();
  await waitFor('the two to meet', () => /another generation/.test(lead.log()));
  assert.equal((await voter.request('platform', 'POST', '/v1/players', { id: 'ann' })).status, 201);

  await recover(follower, '--follow', join(lead.dataDir, 'before-recovery/lead'));
  await follower.start().ready();
  await voter.exits(3);
});

testWith(V6)('a host with the package of 0.6.0 never passes for a lost one', async (t) => {
  const cluster = await startCluster({ nodes: 1, binary: V6, config: { http_threads: 16 } });
  t.after(() => cluster.stop());
  const [voter] = cluster.founders;
  const standbys = await addStandbys(cluster, [cluster.newNode(), cluster.newNode()]);
  for (const node of standbys) node.binary = NEW; // the package is installed, and the old processes still run
  const script = join(treeOf('0.6.0'), 'cluster-config/site/florin-site.sh');
  const site = await siteOf(cluster, (host, step) => !step || standbys.map(hostOf).includes(host) || voter.binary === NEW || `${script} step ${step}`);
  const failover = () => site('failover', ...standbys.map(hostOf), '--fenced', '--yes', '--via', 'via');

  const refused = await failover();
  assert.equal(refused.code, 1, refused.stdout);
  assert.match(refused.stderr, /127.0.0.1: if it has an earlier florin package, install this version[^]*cannot reach 127.0.0.1/);
  assert.equal(cluster.running.length, 3);
  await standbys[1].stop();
  await cluster.ok('platform', 'POST', '/v1/players', { id: 'ann' });

  voter.binary = NEW;
  const { code, stderr } = await failover();
  assert.equal(code, 0, stderr);
  await voter.start().exits(3);
  await cluster.ok('platform', 'GET', '/v1/players/ann');
});

for (const earlier of ['old voter', 'standbys']) {
  testWith(V8)(`a tail is saved with the package of 0.8.0 on the ${earlier}`, async (t) => {
    const cluster = await startCluster({ nodes: 1, binary: V8, config: { http_threads: 16 } });
    t.after(() => cluster.stop());
    const [voter] = cluster.founders;
    const standbys = [cluster.newNode(), cluster.newNode()];
    for (const node of earlier === 'standbys' ? [voter] : standbys) node.binary = NEW;
    for (const node of earlier === 'standbys' ? standbys : [voter]) node.tools = join(V8, '..');
    await addStandbys(cluster, standbys);
    await Promise.all(standbys.map((node) => node.stop()));
    await cluster.ok('platform', 'POST', '/v1/players', { id: 'ann' });
    await voter.kill();

    const { code, stdout, stderr } = await (await siteOf(cluster))('failover', ...standbys.map(hostOf), '--yes');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /the log of node 1 continues this log/);
    await cluster.ok('platform', 'GET', '/v1/players/ann');
  });
}
