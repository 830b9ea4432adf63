// A disk that the log held for an absent member would fill.
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { addStandbys } from '../support/site.js';
import { run } from '../support/util.js';
import { COMPACTING, betUntilPast, copiesOf, newBet } from './support.js';

const DISK_MIB = 32;
const skip = (await run('unshare', ['-rm', 'true'])).code !== 0 && 'needs user namespaces';

/** The file system ends with the process. The shell's working directory stays beneath the mount. */
async function restartOnSmallDisk(node) {
  await node.stop();
  const mount = `cd ${node.dataDir} && mount -t tmpfs -o size=${DISK_MIB}m tmpfs $PWD && cp -a . $PWD`;
  node.binary = node.cluster.write('small-disk', `#!/bin/sh\nexec unshare -rm sh -c '${mount} && exec "$@"' - ${node.binary} "$@"\n`);
  chmodSync(node.binary, 0o700);
  await node.start().ready();
}

test('a disk that fills during a hold stops no bet', { skip }, async (t) => {
  const cluster = await startCluster({ nodes: 1, config: { ...COMPACTING, disk_reserve: '5MiB' } });
  t.after(() => cluster.stop());
  const [leader] = cluster.nodes;
  await cluster.addPlayer('alice', '100');
  await restartOnSmallDisk(leader);
  const [absent] = await addStandbys(cluster, [cluster.newNode()]);
  await betUntilPast(cluster, 'florin_first_index');
  await absent.stop();
  const [copies, logged] = [copiesOf(absent), leader.log().length];

  // Each retry adds about a mebibyte to the log, and nothing to the store.
  const transactions = Array.from({ length: 900 }, () => ({ type: 'bet', ...newBet(), metadata: { text: 'x'.repeat(1000) } }));
  for (let i = 0; i < DISK_MIB + 4; i++) {
    const { status, text } = await leader.request('provider', 'POST', '/v1/batches', { transactions });
    assert.equal(status, 200, text);
    await betUntilPast(cluster, 'florin_checkpoint_index');
  }
  assert.match(leader.log().slice(logged), /held for a member.*member=2.*add disk space/);
  assert.doesNotMatch(leader.log(), /nearly full/);
  await absent.start().ready();
  assert.equal(copiesOf(absent), copies + 1);
});
