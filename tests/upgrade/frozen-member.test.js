// A frozen member is not connected, so the feature level waits for it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { lead, NEW, OLD, restartAs, until } from './support.js';

const cluster = await startCluster({ binary: OLD, seed: false });
const [leader, , frozen] = cluster.nodes;
after(() => {
  frozen.process.kill('SIGCONT');
  return cluster.stop();
});

const raise = () => leader.request('operator', 'POST', '/v1/cluster/upgrade', {});

test('the level is not raised while a member is frozen', async () => {
  for (const node of cluster.nodes) await restartAs(node, NEW);
  await lead(leader);
  await until(leader, 'all members upgraded', ({ members }) => members.every(({ connected, max_feature_level }) => connected && max_feature_level === NEWEST_LEVEL));
  frozen.process.kill('SIGSTOP');
  await until(leader, 'the silence', ({ members }) => !members.find(({ id }) => id === frozen.id).connected);
  assert.match((await raise()).text, /Node 3 is not connected/);
  frozen.process.kill('SIGCONT');
  await waitFor('the raise', async () => (await raise()).body.feature_level === NEWEST_LEVEL);
});
