// A generation of this build beside nodes of 0.5.0, which stop for any later one that is proved.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys } from '../e2e/support/site.js';
import { waitFor } from '../e2e/support/util.js';
import { NEW, statusOf, until, V5 } from './support.js';

test('an old voter stops only once the lead has committed with an old follower', async (t) => {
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
  assert.equal(await voter.exited, 3);
});
