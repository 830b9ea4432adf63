// A restore from an rclone remote fetches only what its point needs, and keeps every guard.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';

import { bet, files, newKey, started } from '../archive/support.js';
import { BUILD } from '../support/cluster.js';
import { addHmacKey, newBoxKey } from '../support/secrets.js';
import { startShards } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';
import { assertFails, PATIENT, plan, restoreNode } from './support.js';

const cluster = await started();
const [node] = cluster.nodes;
const { identity, recipient } = await newKey(cluster);
const archive = cluster.path('archive');
const archiveTo = (dir, ...options) => cluster.ctlOk('archive', dir, '--recipient', recipient, ...options);
const fresh = () => cluster.path(randomUUID());
const from = (remote) => ['--remote', remote, '--identity', identity];
const fetched = (dir, kind) => files(dir, kind).filter((file) => fs.statSync(file).size > 0).map((file) => basename(file));
const planFails = (dir, options, message) => assertFails(cluster.ctl('restore-plan', dir, '--out', fresh(), ...options), message);

await addHmacKey(cluster, 'signing');
const retiredKey = await cluster.addKey('leaver', 'operator');
await cluster.ctlOk('key', 'disable', retiredKey.split('.')[0]);
const bets = [];
await waitFor('three base backups', async () => {
  bets.push(await bet(cluster, 'ann'));
  await archiveTo(archive, '--base-every', '1s');
  return files(archive, 'base').length === 3;
});
await archiveTo('second'); // a newer history, which ends earlier
for (let i = 0; i < 3; i++) {
  bets.push(await bet(cluster, 'ann'));
  await archiveTo(archive);
}
await node.kill();
const bases = fetched(archive, 'base');

/** A copy of the archive in which each segment has a bucket of its own. */
function newRemote() {
  const remote = fresh();
  fs.cpSync(archive, remote, { recursive: true });
  for (const file of files(remote, 'log')) {
    const bucket = join(dirname(file), '..', basename(file).split('-')[0]);
    fs.mkdirSync(bucket, { recursive: true });
    fs.renameSync(file, join(bucket, basename(file)));
  }
  return remote;
}

/** A stand-in for the node, with an empty data directory of its own. */
function spareNode() {
  const spare = cluster.newNode();
  cluster.nodes.pop();
  fs.rmSync(spare.dataDir, { recursive: true, force: true });
  spare.config = { node_id: 1, peer_listen: node.peerAddress };
  return spare;
}

test('a plan has the same point as from a whole copy, and fetches one base', async () => {
  const remote = newRemote();
  for (const [point, base] of [[[], bases[2]], [['--to-seq', bets[0].seq], bases[0]]]) {
    const made = await plan(cluster, fresh(), ...from(remote), ...point);
    const whole = await plan(cluster, remote, '--identity', identity, ...point);
    assert.deepEqual(made.shards, [{ ...whole.shards[0], base: parseInt(base) }]);
    assert.deepEqual(fetched(made.source, 'base'), [base]);
    assert.ok(fetched(made.source, 'log').length < fetched(remote, 'log').length);
  }
});

test('with --json, a plan gives no manual steps, which the playbook would show as a warning', async () => {
  const { code, stderr } = await cluster.ctl('--json', 'restore-plan', fresh(), '--out', fresh(), ...from(archive));
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' });
});

test('a wrong identity is refused before any base is fetched', async () => {
  const [dir, other] = [fresh(), await newKey(cluster, 'other.key')];
  await planFails(dir, ['--remote', archive, '--identity', other.identity], /no identity matched/);
  assert.deepEqual(fetched(dir, 'base'), []);
});

test('a gap, and a remote that is missing or no archive, are refused', async () => {
  const remote = newRemote();
  fs.rmSync(files(remote, 'log').at(-2));
  await planFails(fresh(), from(remote), /are missing before/);
  await planFails(fresh(), from(fresh()), /directory not found/);
  await planFails(fresh(), from(join(remote, 'shard-home')), /is not an archive/);
  await planFails('offsite:florin', from(remote), /needs a local directory/);
});

test('an older history that ends later is noticed, and so is a failure to fetch its end', async () => {
  const remote = newRemote();
  const [older] = fs.readdirSync(join(remote, 'shard-home')).filter((name) => /^\d/.test(name));
  fs.cpSync(cluster.path('second'), remote, { recursive: true });
  await planFails(fresh(), from(remote), /continued until/);
  assert.equal((await plan(cluster, fresh(), ...from(remote), '--history', older)).shards[0].seq, bets.at(-1).seq);

  const script = `#!/bin/sh\ncase "$*" in *${older}*) echo offline >&2; exit 1;; esac\nPATH=\${PATH#*:} exec rclone "$@"\n`;
  fs.chmodSync(cluster.write('rclone', script), 0o700);
  const env = { ...process.env, PATH: `${cluster.dir}:${process.env.PATH}` };
  await assertFails(run(join(BUILD, 'florinctl'), ['restore-plan', fresh(), '--out', fresh(), ...from(remote)], { env }), /offline/);
});

test('a partial download is known as one, until a full copy makes it whole', async () => {
  const remote = newRemote();
  const early = await plan(cluster, fresh(), ...from(remote), '--to-seq', bets[0].seq);
  const copy = [early.source, '--identity', identity];
  await planFails(early.source, copy.slice(1), /is a partial download/);
  const message = await assertFails(cluster.ctl('verify', ...copy), /is a partial download/);
  assert.doesNotMatch(message, /truncated|unexpected EOF/);
  await assertFails(cluster.ctl('restore', ...copy, '--config', node.writeConfig()), /is a partial download/);
  assert.equal((await plan(cluster, ...copy, '--to-seq', bets[0].seq)).shards[0].seq, bets[0].seq);

  const restored = await restoreNode(spareNode(), early, '--identity', identity);
  assert.equal(restored.code, 0, restored.stderr);

  assert.equal((await run('rclone', ['copy', remote, early.source])).code, 0);
  assert.equal((await plan(cluster, ...copy)).shards[0].seq, bets.at(-1).seq);
  await cluster.ctlOk('verify', ...copy);
});

test('a download that has every base backup but lacks the end of the log is partial too', async () => {
  const remote = newRemote();
  for (const file of files(remote, 'base').slice(1)) fs.rmSync(file);
  const early = await plan(cluster, fresh(), ...from(remote), '--to-seq', bets[0].seq);
  await planFails(early.source, ['--identity', identity], /is a partial download, and lacks .*\/log\//);
});

/** Plans with these variables. `script` runs in a shell before each rclone. */
async function planWith(variables, remote, script = '', dir = fresh()) {
  const bin = fresh();
  fs.mkdirSync(bin);
  fs.writeFileSync(join(bin, 'rclone'), `#!/bin/sh\n${script}\nPATH=\${PATH#*:} exec rclone "$@"\n`, { mode: 0o700 });
  const env = { ...process.env, ...variables, PATH: `${bin}:${process.env.PATH}` };
  return run(join(BUILD, 'florinctl'), ['--json', 'restore-plan', dir, '--out', fresh(), ...from(remote)], { env });
}

test('a download that was interrupted within a bucket is partial too', async () => {
  const [remote, dir] = [newRemote(), fresh()];
  const [previous, last] = files(remote, 'log').slice(-2);
  fs.renameSync(last, join(dirname(previous), basename(last)));
  fs.rmdirSync(dirname(last));
  const interrupted = `case "$*" in *log/${basename(dirname(previous))}/*)
    PATH=\${PATH#*:} rclone "$@"; find ${dir} -name ${basename(last)} -delete; echo offline >&2; exit 1;; esac`;
  await assertFails(planWith({}, remote, interrupted, dir), /offline/);
  await planFails(dir, ['--identity', identity], /is a partial download, and lacks .*\/log\//);
  assert.equal((await plan(cluster, dir, ...from(remote))).shards[0].seq, bets.at(-1).seq);
});

test('a base backup that is still being uploaded gives way to the earlier one', async () => {
  const failing = (name, message) => `case "$*" in *${name}*) echo "Failed to copy: ${message}" >&2; exit 1;; esac`;
  for (const message of ['corrupted on transfer: sizes differ 10 vs 20', "can't copy - source file is being updated"]) {
    const { code, stdout, stderr } = await planWith({}, archive, failing(bases[2], message));
    assert.equal(code, 0, stderr);
    const [{ seq, base }] = JSON.parse(stdout).shards;
    assert.deepEqual([seq, base], [bets.at(-1).seq, parseInt(bases[1])]);
    assert.match(stderr, /used an earlier base backup: .*upload may be unfinished/);
  }
  await assertFails(planWith({}, archive, failing(bases[2], 'offline')), /offline/);
  await assertFails(planWith({}, archive, failing('/log/', 'corrupted on transfer')), /corrupted on transfer/);
});

test('after an empty last segment, the printed time restores', async () => {
  for (const isOnlySegment of [false, true]) {
    const remote = newRemote();
    const segments = files(remote, 'log');
    const last = isOnlySegment ? segments.find((file) => parseInt(basename(file)) > parseInt(bases[2])) : segments.at(-1);
    if (isOnlySegment) segments.filter((file) => file !== last).forEach((file) => fs.rmSync(file));
    fs.truncateSync(last);
    const remedy = /last point that can be restored is --to-seq (\d+), at (\S+Z)/;
    const [, seq, time] = remedy.exec(await planFails(fresh(), from(remote), remedy));
    await planFails(fresh(), [...from(remote), '--to-time', new Date(Date.parse(time) + 1).toISOString()], remedy);
    const made = await plan(cluster, fresh(), ...from(remote), '--to-time', time);
    assert.equal(made.shards[0].seq, Number(seq));
    const restored = await restoreNode(spareNode(), made, ...from(remote));
    assert.equal(restored.code, 0, restored.stderr);
  }
});

test('a plan shows every warning', async () => {
  const remote = newRemote();
  fs.truncateSync(files(remote, 'base').at(-1), 1000);
  fs.mkdirSync(join(remote, `shard-home/29990101T000000.000Z-${cluster.id}`));
  const { code, stderr } = await planWith({}, remote);
  assert.equal(code, 0, stderr);
  assert.match(stderr, /warning: .*used an earlier base backup.*\n.*warning: .*has no base backup/);
});

test("another cluster's upload is named beside the cluster's own history", async () => {
  const [remote, foreign, other] = [newRemote(), fresh(), await started()];
  await other.ctlOk('archive', foreign, '--recipient', (await newKey(other)).recipient);
  fs.cpSync(foreign, remote, { recursive: true });
  const [ours, theirs] = fs.readdirSync(join(remote, 'shard-home')).filter((name) => /^\d/.test(name));
  const message = await planFails(fresh(), from(remote), /no identity matched.*another cluster.*--history NAME/);
  assert.ok(message.includes(`history ${ours}\nhistory ${theirs}: the private key does not fit\n`), message);
  assert.equal((await plan(cluster, fresh(), ...from(remote), '--history', ours)).shards[0].seq, bets.at(-1).seq);
});

test("the operator's rclone settings apply, and none of them hides a file", async () => {
  const calls = fresh();
  const settings = [
    { RCLONE_VERBOSE: '2', RCLONE_PROGRESS: 'true', RCLONE_TRANSFERS: '2' },
    { RCLONE_LOG_LEVEL: 'DEBUG', RCLONE_UPDATE: 'true', RCLONE_MAX_AGE: '1ms', RCLONE_TRANSFERS: '2' },
  ];
  for (const [i, variables] of settings.entries()) {
    const { code, stdout, stderr } = await planWith(variables, archive + '/'.repeat(i), `echo "$RCLONE_TRANSFERS $*" >>${calls}`);
    assert.equal(code, 0, stderr);
    assert.equal(JSON.parse(stdout).shards[0].seq, bets.at(-1).seq);
  }
  for (const call of fs.readFileSync(calls, 'utf8').trim().split('\n')) assert.match(call, /^2 (?!.*--transfers)/);
});

test('a line of a listing that cannot be read is an error', async () => {
  await assertFails(planWith({}, archive, 'echo "Transferred: 0 B"'), /cannot read line 1 of rclone's listing/);
});

test('each stage shows its progress if FLORIN_PROGRESS is set', async () => {
  const { code, stderr } = await planWith({ FLORIN_PROGRESS: 'yes' }, archive, 'case "$*" in *base*) sleep 1;; esac');
  assert.equal(code, 0, stderr);
  for (const stage of ['downloading the base backup', 'unpacking the base backup', 'replaying the log', 'verifying the books']) {
    assert.match(stderr, new RegExp(`^progress: ${stage}, \\d+%`, 'm'));
  }
});

test("--check-key refuses a key that the point does not take for an operator's, and sets nothing aside", async () => {
  const made = await plan(cluster, fresh(), ...from(archive));
  const keys = [
    [retiredKey, /is disabled/],
    [`later.${'0'.repeat(64)}`, /key later does not exist/],
    [`root.${'0'.repeat(64)}`, /has another secret/],
    [cluster.keys.platform, /is no operator's key/],
  ];
  for (const [key, cause] of keys) {
    const message = await assertFails(restoreNode(node, made, ...from(archive), '--check-key', cluster.write('tried.key', key)), cause);
    assert.match(message, /Put an operator's key that was valid/);
  }
  assert.doesNotMatch(fs.readdirSync(node.dataDir).join(), /before-restore/);
});

test('--strict refuses a wrong secret box key and a short disk, and sets nothing aside', async () => {
  const made = await plan(cluster, fresh(), ...from(archive));
  cluster.write('new-box.key', newBoxKey());
  node.config.secret_box_file = 'new-box.key';
  await assertFails(restoreNode(node, made, ...from(archive), '--strict'), /no secret box key decrypts the secret of key signing/);
  node.config.secret_box_accept_file = 'box.key';
  const { bavail, bsize } = fs.statfsSync(node.dataDir);
  if (bavail * bsize < 1e12) {
    node.config.disk_reserve = '1024GiB';
    await assertFails(restoreNode(node, made, ...from(archive), '--strict'), /has no room/);
    delete node.config.disk_reserve;
  }
  assert.doesNotMatch(fs.readdirSync(node.dataDir).join(), /before-restore/);
});

test('a node fetches only the earlier base on which the plan fell back', async () => {
  const remote = newRemote();
  fs.truncateSync(files(remote, 'base').at(-1), 1000);
  const made = await plan(cluster, fresh(), ...from(remote));
  assert.deepEqual(fetched(made.source, 'base'), bases.slice(1));
  const source = fresh();
  const { code, stdout, stderr } = await restoreNode(node, { ...made, source }, ...from(remote), '--strict', '--check-key', 'operator.key');
  assert.equal(code, 0, stderr);
  assert.match(stdout, /the plan has verified it/);
  assert.deepEqual(fetched(source, 'base'), [bases[1]]);
  await node.start().ready();
  const { entries } = await cluster.ok('operator', 'GET', `/v1/ledger?from=${bets.at(-1).seq}`);
  assert.equal(entries[0].hash, bets.at(-1).hash);
});

test('--history ID=NAME chooses a history for each shard', async (t) => {
  const site = await startShards(2, { nodes: 1, config: { http_threads: 32 } });
  t.after(() => site.stop());
  const [remote, newer] = [fresh(), fresh()];
  const histories = async (...options) => (await plan(cluster, fresh(), '--remote', remote, ...options)).shards.map((each) => each.from);
  await site.home.ctlOk('archive', remote, ...PATIENT);
  const old = await histories();
  await site.home.ctlOk('archive', newer, ...PATIENT);
  fs.cpSync(newer, remote, { recursive: true });
  assert.deepEqual(await histories('--history', `home=${old[0]}`, '--history', `s2=${old[1]}`), old);
  assert.deepEqual((await histories('--history', `s2=${old[1]}`)).map((name) => old.includes(name)), [false, true]);
  await planFails(remote, ['--history', `eu=${old[1]}`], /names no shard/);
  await planFails(remote, ['--history', old[1]], /--history ID=NAME/);
});
