// `recover --lead` and `--follow`, on a shard whose standbys stopped at different entries.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { balance, CONFIG, money, phaseOf } from '../reopening/support.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { assertFails, keepData, PATIENT } from './support.js';

const config = { ...CONFIG, checkpoint_interval: '60min', segment_bytes: '1MiB' };
const home = await startCluster({ config, nodes: 1 });
const site = new Deployment(home, { config, nodes: 5 });
after(() => site.stop());
const eu = await site.addShard('eu');
await site.addPlayer('alice', 'eu', '100');
await site.addPlayer('rich', 'eu', '1000');
const standbys = [eu.newNode(), eu.newNode(), eu.newNode()];
const [behind, killed, best] = standbys;

const recover = (node, ...options) => eu.ctl('recover', '--config', node.writeConfig(), '--verify-later', ...options);
const otherOf = async (node) => /survivor: (--other) (\S+)/.exec((await recover(node)).stdout).slice(1);
const lead = (node, ...options) => recover(node, '--lead', '--yes', ...options);
const leadLog = (node) => join(node.dataDir, 'before-recovery/lead');
const follow = (node, dir = leadLog(best)) => recover(node, '--follow', dir, '--yes');
const undoRecovery = (node) =>
  execFileSync('sh', ['-c', 'mv --backup=numbered before-recovery/raft . && rm -rf before-recovery'], { cwd: node.dataDir });
const succeeds = async (result) => assert.equal((await result).code, 0, (await result).stderr);
const status = async (node) => (await node.request('operator', 'GET', '/v1/cluster?shard=eu')).body;
const voters = async (node) => (await status(node)).members.filter(({ role }) => role === 'voter').map(({ id }) => id);
const inodes = () =>
  standbys.flatMap(({ dataDir }) => ['state/data.mdb', 'reports'].map((name) => statSync(join(dataDir, name)).ino));

async function bet(id) {
  const { seq } = await eu.ok('provider', 'POST', '/v1/bets', money(id, 'alice', '1'));
  for (const node of eu.running) await waitFor(`node ${node.id} to have ${id}`, async () => (await status(node)).applied_seq >= seq);
}

async function assertRefused(node, dir, message) {
  const before = await otherOf(node);
  await assertFails(follow(node, dir), message);
  assert.deepEqual(await otherOf(node), before);
  for (const name of ['before-recovery', 'unverified']) assert.ok(!existsSync(join(node.dataDir, name)));
}

test('three standbys join five voters, and get no vote when voters fail', async () => {
  for (const node of standbys) {
    await node.format('--join');
    node.start();
    await eu.ctlOk('cluster', 'add', node.id, node.peerAddress, '--shard', 'eu', ...PATIENT);
    await node.ready();
  }
  await bet('first');
  await behind.stop();
  await (await eu.leader()).kill();
  await bet('second');
  await killed.kill(); // it has no checkpoint
  await bet('third');
  await Promise.all(eu.founders.map((node) => node.kill()));
  assert.deepEqual(await voters(best), [1, 2, 3, 4, 5]);
  await best.stop();
});

test('a lead refuses survivors that could not follow', async () => {
  await assertFails(lead(killed, ...(await otherOf(best))), /node 8 has entries that this one lacks/);
  await assertFails(lead(best), /needs 1 to 15 other nodes/);
  await assertFails(lead(best, '--other', '99:1/1'), /node 99 is not a member/);
  await assertFails(lead(best, '--other', '6:0/0'), /node 6 is too far behind.*Leave it out/);
  await assertFails(lead(best, '--skip', '1:1'), /without --cluster-id, --skip/);
  await assertFails(recover(behind, '--follow', 'lead'), /needs --yes/);
});

test('a survivor that is ahead, further behind or of another shard is refused', async () => {
  const undo = keepData(killed);
  const place = (await otherOf(killed))[1].slice(2);
  await succeeds(lead(killed, '--other', `6:${place}`, '--other', `8:${place}`));
  await assertRefused(best, leadLog(killed), /has entries that the lead lacks/);
  await assertRefused(behind, leadLog(killed), /further behind than the lead was told/);
  await home.nodes[0].stop();
  await assertRefused(home.nodes[0], leadLog(killed), /that lead recovered cluster/);
  await home.nodes[0].start().ready();
  cpSync(leadLog(killed), eu.path('given-up'), { recursive: true });
  await undo();
});

test('a repeated lead refuses what it would ignore, and can be undone', async () => {
  const [own, first, second] = await Promise.all([best, behind, killed].map(otherOf));
  await succeeds(recover(best, '--lead', '--yes', ...first));
  for (const added of [second, ['--archive', eu.path('archive')]]) {
    await assertFails(recover(best, '--lead', '--yes', ...first, ...added), /too late to add/);
  }
  undoRecovery(best);
  assert.deepEqual(await otherOf(best), own);
});

test('a survivor that was not named, or has another balance, is refused', async () => {
  const others = (await Promise.all(standbys.map(otherOf))).flat();
  await succeeds(lead(best, ...others));
  assert.match((await lead(best, ...others)).stdout, /recovered already/);
  await assertRefused(eu.founders[0], leadLog(best), /not given this node|entries that the lead lacks/);
  const undo = keepData(behind);
  execFileSync(join(BUILD, 'tests/e2e/support/copy_balance'), [join(behind.dataDir, 'state'), 'rich', 'alice']);
  await assertRefused(behind, leadLog(best), /does not reach the lead's chain head/);
  await undo();
});

test('an incomplete copy is refused', async () => {
  const copy = eu.path('copy');
  const cutLastRecord = (path) => truncateSync(path, readFileSync(path).lastIndexOf('florin.conf'));
  const names = readdirSync(leadLog(best)).filter((name) => statSync(join(leadLog(best), name)).size > 0);
  for (const [name, damage] of [...names.map((each) => [each, rmSync]), [names.findLast((each) => each.endsWith('.seg')), cutLastRecord]]) {
    cpSync(leadLog(best), copy, { recursive: true });
    damage(join(copy, name));
    await assertRefused(behind, copy, /not a whole copy.*Copy it again/);
  }
  await assertRefused(behind, join(best.dataDir, 'raft'), /not a whole copy/);
});

test('the lead needs a majority, and a survivor that was started too early still follows', async () => {
  const before = inodes();
  best.start();
  behind.start();
  await waitFor('the two to meet', () => /another generation/.test(behind.log() + best.log()));
  assert.equal(await behind.stop(), 0, 'a generation that has not committed stops nobody');
  assert.equal((await waitFor('the lead to listen', () => best.request(null, 'GET', '/readyz'))).status, 503);
  await best.stop();
  await assertFails(lead(best, ...(await otherOf(behind))), /run since.*Let the others follow/);
  best.start();
  for (const node of [killed, behind]) {
    if (node === behind) {
      await behind.start().exits(3);
      await assertRefused(behind, eu.path('given-up'), /has replaced that lead/);
    }
    await succeeds(follow(node));
    await node.start().ready();
    assert.equal(await phaseOf(node), 'closed');
  }
  assert.deepEqual(await voters(killed), [6, 7, 8]);
  assert.deepEqual(inodes(), before);
});

test('the shard is admitted, has every bet, and outlives its lead', async () => {
  await home.ctlOk('shard', 'endpoints', 'eu', ...standbys.map(({ url }) => url), ...PATIENT);
  await home.ctlOk('shard', 'repair', ...PATIENT);
  await home.ctlOk('cluster', 'open', ...PATIENT);
  await bet('fourth');
  await behind.stop();
  assert.match((await follow(behind)).stdout, /recovered already/);
  await behind.start().ready();
  await best.kill();
  await bet('fifth');
  assert.equal(await balance(home, 'alice'), 95);
  await home.ctlOk('verify', ...PATIENT);
  for (const node of standbys) assert.doesNotMatch(node.log(), /fetching the state/);
  await eu.founders[0].start().exits(3);
});

test('a node whose recovery is undone after a start does not run', async () => {
  await killed.stop();
  const redo = keepData(killed);
  undoRecovery(killed);
  await killed.start().exits(70);
  assert.match(killed.log(), /cannot be undone after a start/);
  await redo();
  await killed.start().ready();
});

test('after a second failover, the first lead cannot be followed', async () => {
  const pair = [behind, killed];
  for (const node of pair) {
    await node.stop();
    rmSync(join(node.dataDir, 'before-recovery'), { recursive: true, force: true });
  }
  const others = (await Promise.all(pair.map(otherOf))).flat();
  if ((await lead(pair[0], ...others)).code !== 0) await succeeds(lead(pair.reverse()[0], ...others));
  await succeeds(follow(pair[1], leadLog(pair[0])));
  await Promise.all(pair.map((node) => node.start().ready()));
  assert.deepEqual(await voters(behind), [6, 7]);
  await best.start().exits(3);
  await assertFails(follow(best), /earlier recovery/);
});
