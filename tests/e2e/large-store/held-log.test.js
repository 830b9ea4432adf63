// What an operator sees of the log that is held for a dead member, and what damage to it costs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { doctor } from '../doctor/support.js';
import { startCluster } from '../support/cluster.js';
import { fillLog, metric } from '../support/log.js';
import { waitFor } from '../support/util.js';
import { COMPACTING, bet, betUntilPast, copiesOf, flipHeldBit, lead } from './support.js';

const MIB = 2 ** 20;
// A hold lasts for at least 90 s after the member has connected, which is also the usual limit of a wait.
const RELEASE_LIMIT_MS = 900_000;
const heldFor = (node, member) => metric(node, `florin_peer_held_log_bytes\\{peer="${member.id}"\\}`);

async function withDeadMember(t, config) {
  const cluster = await startCluster({ config: { ...COMPACTING, ...config } });
  t.after(() => cluster.stop());
  await cluster.addPlayer('alice', '100');
  await betUntilPast(cluster, 'florin_first_index');
  await cluster.nodes[2].kill();
  return [cluster, ...cluster.nodes];
}

async function fill(cluster, megabytes) {
  await fillLog(cluster, megabytes);
  await betUntilPast(cluster, 'florin_checkpoint_index');
}

test('a metric shows the hold, and the doctor warns from half of it until it is released', async (t) => {
  const [cluster, one, two, three] = await withDeadMember(t, { member_hold_bytes: '8MiB' });
  const warnings = async () => (await doctor(cluster)).findings.filter(({ check }) => check === 'hold');
  const held = (holds) => waitFor('the hold', async () => (await Promise.all([one, two].map((node) => heldFor(node, three)))).every(holds), RELEASE_LIMIT_MS);
  assert.equal(await metric(one, 'florin_peer_held_log_limit_bytes'), 8 * MIB);

  await fill(cluster, 2);
  await held((bytes) => bytes > 1.5 * MIB && bytes < 3 * MIB);
  assert.deepEqual(await warnings(), []);
  await fill(cluster, 3);
  await held((bytes) => bytes > 4 * MIB);
  const [{ severity, text }] = await warnings();
  assert.equal(severity, 'warning');
  assert.match(text, /holds for node 3 takes [5-8]\d% of member_hold_bytes/);
  await fill(cluster, 5);
  await held((bytes) => bytes === 0);
  assert.deepEqual(await warnings(), []);
});

test('a flipped bit in the held log costs a copy, and stops neither a leader nor a start', async (t) => {
  const [cluster, one, two, three] = await withDeadMember(t, { cache_bytes: '1MiB' });
  await fill(cluster, 6);
  await two.stop();
  [one, two].forEach(flipHeldBit);
  await two.start().ready();
  await lead(cluster, one);
  const { seq } = await bet(cluster);

  three.start();
  await waitFor('node 3 to catch up', async () => (await metric(three, 'florin_applied_seq')) >= seq);
  assert.equal(copiesOf(three), 1);
  for (const node of [one, two]) {
    assert.ok(node.process);
    assert.match(node.log(), /dropped damaged log entries.*wrong checksum.*check this node's disk/);
    assert.doesNotMatch(node.log(), /replace this node/);
  }
});
