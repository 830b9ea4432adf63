// Who verifies the books of a restored state: the plan, the restore or the running node.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { bet, started } from '../archive/support.js';
import { BUILD } from '../support/cluster.js';
import { metric } from '../support/log.js';
import { waitFor } from '../support/util.js';
import { assertFails, PATIENT, plan, restoreNode } from './support.js';

const LATER = '--verify-later';
const cluster = await started();
const [node] = cluster.nodes;
await bet(cluster, 'alice');
await cluster.ctlOk('backup', 'good.bak');
await cluster.ctlOk('archive', 'good');
await node.stop();
execFileSync(join(BUILD, 'tests/e2e/support/copy_balance'), [join(node.dataDir, 'state'), 'ann', 'alice']);
await node.start().ready();
await cluster.ctlOk('backup', 'wrong.bak');
await cluster.ctlOk('archive', 'wrong');
await node.stop();

const isMarked = () => existsSync(join(node.dataDir, 'unverified'));
const shows = (at, name, value) => waitFor(`${name} ${value}`, async () => (await metric(at, name)) === value);

async function restored(thePlan, ...options) {
  const { code, stdout, stderr } = await restoreNode(node, thePlan, ...options);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stdout, /no report database/);
  return stdout;
}

async function assertRefused(thePlan, message, ...options) {
  const before = readdirSync(node.dataDir);
  await assertFails(restoreNode(node, thePlan, ...options), message);
  assert.deepEqual(readdirSync(node.dataDir), before);
}

for (const [kind, good, wrong] of [['a backup', 'good.bak', 'wrong.bak'], ['an archive', 'good', 'wrong']]) {
  test(`${kind} is verified once`, async () => {
    assert.match(await restored(await plan(cluster, good)), /the plan has verified it/);
    assert.match(await restored(await plan(cluster, good, LATER)), /it verifies/);
    assert.ok(!isMarked());
    assert.match(await restored(await plan(cluster, good, LATER), LATER), /the running node will verify it/);
    assert.ok(isMarked());
    await node.start().ready();
    await shows(node, 'florin_books_unverified', 0);
    assert.ok(!isMarked());
    assert.doesNotMatch(await cluster.ctlOk('cluster', 'status'), /its books/);
    await node.stop();
  });

  test(`${kind} with wrong books is refused unless both steps postpone`, async () => {
    await assertFails(cluster.ctl('restore-plan', wrong, '--out', 'plan'), /audit: /);
    const thePlan = await plan(cluster, wrong, LATER);
    await assertRefused(thePlan, /audit: /);
    // As if the plan had reached this point from an intact base.
    thePlan.shards[0].verified = (await plan(cluster, good)).shards[0].verified;
    await assertRefused({ source: wrong, path: cluster.write('other-base', JSON.stringify(thePlan)) }, /audit: /);
  });
}

test('a changed byte in the state or the reports is found before the old data moves', async () => {
  const thePlan = await plan(cluster, 'good.bak', LATER);
  const whole = readFileSync(cluster.path('good.bak'));
  for (const at of [24, whole.indexOf('SQLite format 3') + 200, whole.length - 256 - 4096]) {
    const source = cluster.write('flipped.bak', Buffer.from(whole).fill(whole[at] ^ 1, at, at + 1));
    await assertRefused({ ...thePlan, source }, /is damaged: its digest/, LATER);
  }
});

test('wrong books raise the alert, also after a restart and on a node that gets the snapshot', async () => {
  await restored(await plan(cluster, 'wrong.bak', LATER), LATER);
  await node.start().ready();
  await shows(node, 'florin_books_wrong', 1);
  await waitFor('the cause', () => /the books do not verify.*audit: .*alice/.test(node.log()));
  await node.kill();
  await node.start().ready();
  assert.match(await cluster.ctlOk('cluster', 'status'), /node 1: its books do not verify/);

  const joiner = cluster.newNode();
  await joiner.format('--join');
  const obstacle = join(joiner.dataDir, 'state.new/lock.mdb');
  mkdirSync(obstacle, { recursive: true });
  joiner.start();
  const added = cluster.ctlOk('cluster', 'add', joiner.id, joiner.peerAddress, ...PATIENT);
  await waitFor('a refusal', () => /cannot install a received snapshot/.test(joiner.log()));
  assert.ok(!existsSync(join(joiner.dataDir, 'unverified')), 'a refused snapshot leaves no mark');
  rmdirSync(obstacle);
  await added;
  await cluster.ctlOk('cluster', 'promote', joiner.id, ...PATIENT);
  await shows(joiner, 'florin_books_wrong', 1);
  assert.ok(node.process, 'a copy of its books is no intact voter');
});
