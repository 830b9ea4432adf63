// A change of members needs fresh answers, which nodes of the previous release must give too.
import { after, test } from 'node:test';

import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { lead, NEW, OLD, restartAs } from './support.js';

const cluster = await startCluster({ binary: OLD, seed: false });
after(() => cluster.stop());
const [leader, ...followers] = cluster.nodes;

test('an upgraded leader hears voters and standbys of the previous release', async () => {
  await restartAs(leader, NEW);
  for (const action of ['demote', 'promote']) {
    for (const { id } of followers) {
      await lead(leader);
      await waitFor(`the ${action} of node ${id}`, async () =>
        (await leader.request('operator', 'POST', `/v1/cluster/members/${id}/${action}`)).status === 200);
    }
  }
});
