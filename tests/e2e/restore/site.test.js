// florin-site, `recover --lead` beside a live site, and `cluster switchover`.
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { balance, CONFIG, money } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { addStandbys, hostOf, siteOf } from '../support/site.js';
import { waitFor } from '../support/util.js';
import { assertFails, PATIENT } from './support.js';

const cluster = await startCluster({ nodes: 1, config: { ...CONFIG, checkpoint_interval: '60min', segment_bytes: '1MiB' } });
after(() => cluster.stop());
await cluster.addPlayer('ann', '1000');
const [old] = cluster.founders;
const standbys = await addStandbys(cluster, [cluster.newNode(), cluster.newNode()]);
const hosts = standbys.map(hostOf);
const archive = cluster.path('archive');

let allows = () => true;
const site = await siteOf(cluster, (host, step) => allows(host, step));
const changes = (step) => !['peek', 'can-read', 'claim', 'look', 'pack', 'await'].includes(step);

let bets = 0;
const bet = () => cluster.ok('provider', 'POST', '/v1/bets', money(`bet-${++bets}`, 'ann', '1'));
const recover = (node, ...options) => cluster.ctl('recover', '--config', node.writeConfig(), '--verify-later', ...options);
const otherOf = async (node) => /survivor: (--other) (\S+)/.exec(await succeeds(recover(node))).slice(1);
const status = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body;
const voters = async (node) => (await status(node)).members.filter(({ role }) => role === 'voter').map(({ id }) => id);

async function succeeds(result) {
  const { code, stdout, stderr } = await result;
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

async function assertFirstSiteServes() {
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  const { seq } = await bet();
  for (const node of standbys) {
    await waitFor(`node ${node.id} to have the bet`, async () => (await status(node)).applied_seq >= seq);
    assert.deepEqual(await voters(node), [1]);
    assert.ok(!existsSync(join(node.dataDir, 'lead')));
  }
}

test('a dry run, a refusal and a question without an answer change nothing', async () => {
  const made = [];
  allows = (host, step) => step === 'peek' || !made.push(step);
  assert.match(await succeeds(site('failover', ...hosts, '--dry-run')), /node 3, standby, last entry at 20[^]*still serve[^]*dry run/);
  await assertFails(site('failover', ...hosts), /nothing was done/);
  await assertFails(site('failover', ...hosts, '--yes', '--archiver', 'gone'), /cannot reach gone.*--fenced=gone/);
  await assertFails(site('failover', hosts[0], '--yes'), /needs two standbys/);
  await assertFails(site('failover', ...hosts, hosts[0], '--yes'), /a second time/);
  await assertFails(site('failover', 'a;b'), /is no host/);
  await assertFails(site('undo'), /no failover is under way/);
  await assertFails(site('failover', ...hosts, `--fenced=${hosts[0]}`), /cannot also be in --fenced/);
  assert.deepEqual(made, []);
  allows = () => true;
});

test('a lead that was forced and has no majority stops nobody, and is chosen again', async () => {
  const [lead, follower] = standbys;
  await follower.stop();
  const { seq } = await bet();
  await waitFor('the lead to have the bet', async () => (await status(lead)).applied_seq >= seq);
  await lead.stop();
  const others = await Promise.all(standbys.map(otherOf));
  await assertFails(recover(lead, ...others.flat(), '--lead', '--yes'), /1 of the 1 old voters still run.*--force/);
  await succeeds(recover(lead, ...others.flat(), '--lead', '--yes', '--force'));
  await succeeds(recover(follower, '--follow', join(lead.dataDir, 'before-recovery/lead'), '--yes'));
  assert.deepEqual(await Promise.all(standbys.map(otherOf)), others);
  await assertFails(recover(follower, '--other', '2:1/1', '--lead', '--yes', '--force'), /part of another recovery/);
  await assertFails(site('failover', ...hosts, '--yes', '--archive', archive), /too late for --archive/);

  lead.start();
  await waitFor('the lead to meet the old voter', () => /another generation/.test(lead.log()));
  const archiving = cluster.ctl('archive', archive, '--endpoints', lead.url, '--timeout', '1s');
  await assertFails(archiving, /has not committed yet/);
  await bet();
  allows = (host) => host !== hostOf(old);
  await assertFails(site('undo', ...hosts), /all else is undone, but not on 127/);
  allows = () => true;
  await succeeds(site('undo', ...hosts));
  await assertFirstSiteServes();
});

test('a failover that ends at any step before a majority runs is undone', async () => {
  standbys[0].archiving = true;
  for (let steps = 0, started = false; !started; steps++) {
    let left = steps;
    allows = (host, step) => {
      if (!changes(step)) return true;
      started ||= left > 0 && step === 'start';
      return left-- > 0;
    };
    await assertFails(site('failover', ...hosts, '--yes', '--archiver', hosts[0], '--timeout', '60'), /repeat the command/);
    allows = () => true;
    await succeeds(site('undo'));
    assert.ok(standbys[0].archiving);
    await assertFirstSiteServes();
  }
});

test('a switchover needs every target, and fails no bet', async () => {
  await assertFails(cluster.ctl('cluster', 'switchover', 2, 9), /node 9 is not a member; nothing was changed/);
  await assertFails(cluster.ctl('cluster', 'switchover', 2, 2), /named twice/);
  for (const ids of [[2, 3], [2, 3], [1]]) {
    let done = false;
    const switching = cluster.ctlOk('cluster', 'switchover', ...ids, ...PATIENT).finally(() => (done = true));
    while (!done) {
      const response = await old.request('provider', 'POST', '/v1/bets', money(`bet-${++bets}`, 'ann', '1'));
      assert.ok(response.status < 300, response.text);
      if (bets % 100 === 0) break;
    }
    await switching;
    assert.deepEqual(await voters(await cluster.leader()), ids);
  }
});

test('a failover that is repeated after every step appends the archive, and fences for good', async () => {
  await cluster.ctlOk('archive', archive);
  await assertFirstSiteServes();
  await Promise.all(standbys.map((node) => node.stop()));
  await cluster.ctlOk('cluster', 'add', 4, `127.0.0.1:${cluster.basePort + 20}`, ...PATIENT);
  for (let i = 0; i < 5; i++) await bet();
  await cluster.ctlOk('archive', archive);
  const before = await otherOf(standbys[0]);
  assert.match(await succeeds(recover(standbys[0], '--archive', archive)), /last +entry at 20[^]*archive continues this log/);
  assert.deepEqual(await otherOf(standbys[0]), before);

  for (let steps = 0, code = 1; code !== 0; steps++) {
    let left = steps;
    assert.ok(steps < 20);
    allows = (host, step) => !changes(step) || left-- > 0;
    ({ code } = await site('failover', ...hosts, '--yes', '--archive', archive, '--fenced=127.0.0.1', '--via', 'via'));
  }
  allows = () => true;
  assert.equal(old.process, null);
  assert.equal(await balance(cluster, 'ann'), 1000 - bets);
  assert.deepEqual(await voters(standbys[0]), [2, 3]);
  for (const node of standbys) assert.deepEqual(readdirSync(node.dataDir).filter((name) => /lead|recover/.test(name)), []);
  await assertFails(site('undo', ...hosts), /has committed/);

  await Promise.all(standbys.map((node) => node.kill()));
  await assertFails(site('undo', ...hosts), /has committed, or may have/);
  await assertFails(recover(standbys[0], '--undo', '--yes'), /nothing was done/);
  standbys[0].start(); // alone, and without a checkpoint
  await old.start().exits(3);
});
