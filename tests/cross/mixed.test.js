// An emulated arm64 node joins two native nodes by a snapshot, and leads them.
// EMULATED_FLORIND is the command line that runs the arm64 program.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { chmodSync, readlinkSync } from 'node:fs';
import { after, test } from 'node:test';

import { allRows } from '../e2e/reports/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { addStandbys } from '../e2e/support/site.js';
import { waitFor } from '../e2e/support/util.js';
import { lead, statusOf, until } from '../upgrade/support.js';
import { runPass } from '../upgrade/workload.js';

const BETS = 300;
const config = { raft_trailing: 50, checkpoint_interval: '1s', election_timeout: '2s', request_timeout: '30s' };
const cluster = await startCluster({ nodes: 2, config });
after(() => cluster.stop());
await cluster.addPlayer('zoe', '100000');
const [native] = cluster.nodes;
const arm = cluster.newNode();
arm.binary = cluster.write('florind-arm64', `#!/bin/sh\nexec ${process.env.EMULATED_FLORIND} "$@"\n`);
chmodSync(arm.binary, 0o700);
arm.config.store_map_bytes = '4GiB'; // the emulator needs memory for each page of a mapping

const booked = [];
const send = (node, bet) => waitFor('a bet', async () => {
  const { status, text, body } = await node.request('provider', 'POST', '/v1/bets', bet);
  assert.equal(status, 200, text);
  return body;
});

// `char` is unsigned on arm64, so the bets carry bytes above 127.
async function betThrough(node) {
  for (let i = 0; i < BETS; i++) {
    const bet = { id: randomUUID(), round: randomUUID(), player: 'zoe', currency: 'EUR', amount: '1', metadata: { by: 'Zoë 李' } };
    booked.push({ bet, hash: (await send(node, bet)).hash });
  }
}

async function joinBySnapshot(node) {
  for (const member of cluster.running) await until(member, 'compacted', (s) => s.first_index > BETS / 2);
  await addStandbys(cluster, [node]);
  assert.match(node.log(), /installed the fetched state/);
}

async function assertReplicasAgree() {
  const said = await cluster.ctlOk('verify', '--replicas', '--timeout', '90s');
  assert.match(said, new RegExp(`tables are equal on ${cluster.nodes.length} nodes`));
  for (const node of cluster.nodes) {
    assert.equal(Number((await allRows(node, 'ggr', { currency: 'EUR' }))[0].bets), booked.length);
  }
}

const reference = await runPass(cluster, () => native);

test('an arm64 node joins by a snapshot', async () => {
  await betThrough(native);
  await joinBySnapshot(arm);
  assert.match(readlinkSync(`/proc/${arm.process.pid}/exe`), /qemu-aarch64/);
  await cluster.ctlOk('cluster', 'promote', arm.id, '--timeout', '90s');
  await assertReplicasAgree();
});

test('as the leader, it replays the earlier bets and takes new ones', async () => {
  await lead(arm);
  for (const { bet, hash } of booked) {
    const again = await send(arm, bet);
    assert.deepEqual([again.replayed, again.hash], [true, hash]);
  }
  await betThrough(arm);
  await betThrough(native);
  await runPass(cluster, () => arm, { reference });
  assert.equal((await statusOf(arm)).state, 'leader');
  await assertReplicasAgree();
});

test('a native program opens the data that it has written', async () => {
  await arm.kill();
  arm.binary = native.binary;
  await arm.start().ready();
  await assertReplicasAgree();
  await cluster.ctlOk('ledger', '--verify');
});
