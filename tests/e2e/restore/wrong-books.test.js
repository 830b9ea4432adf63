// One node's books are wrong, and it knows that.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';

test('a node with wrong books exits beside intact voters, also after a restart', async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  await cluster.addPlayer('rich', '1000');
  await cluster.addPlayer('alice', '100');
  const node = await cluster.leader();
  await node.stop();
  execFileSync(join(BUILD, 'tests/e2e/support/copy_balance'), [join(node.dataDir, 'state'), 'rich', 'alice']);
  cluster.write(`node${node.id}/unverified`, ''); // as --verify-later leaves it
  for (const start of [1, 2]) {
    await node.start().exits(3);
    assert.equal(node.log().match(/books are wrong, and another voter's are in order/g).length, start);
  }
  const bet = { id: 'b1', player: 'alice', currency: 'EUR', amount: '500' };
  assert.equal((await cluster.request('provider', 'POST', '/v1/bets', bet)).body.code, 'insufficient_funds');
});
