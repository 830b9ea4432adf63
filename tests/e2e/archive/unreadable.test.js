// The archiver never takes a file or directory that it cannot read for one that is missing.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';

import { BUILD } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';
import { bet, files, newKey, started, uploadBy, verify } from './support.js';

const cluster = await started();
const { recipient } = await newKey(cluster);

const shardOf = (dir) => cluster.path(`${dir}/shard-home`);
const histories = (dir) => fs.readdirSync(shardOf(dir)).filter((name) => /^\d/.test(name)).sort().map((name) => join(shardOf(dir), name));
const unencrypted = (dir) => fs.readdirSync(cluster.path(dir), { recursive: true }).filter((name) => name.endsWith('.zst'));
const copyTo = (remote) => uploadBy(cluster, `install -D {file} ${remote}/{name}`);

/** Runs `action` while `path` is a link to itself, which even root cannot read. */
async function whileUnreadable(path, action) {
  const existed = fs.existsSync(path);
  const hidden = cluster.path(`hidden-${basename(path)}`);
  if (existed) fs.renameSync(path, hidden);
  fs.symlinkSync(path, path);
  try {
    return await action();
  } finally {
    fs.rmSync(path, { force: true });
    if (existed && fs.existsSync(dirname(path))) fs.renameSync(hidden, path);
  }
}

/** Makes an archive with a base and a segment. */
async function archiveWithLog(dir, options) {
  await cluster.ctlOk('archive', dir, ...options);
  await bet(cluster, 'ann');
  await cluster.ctlOk('archive', dir, ...options);
}

test('without a recipient, nothing is added to an archive whose files cannot be listed', async () => {
  await archiveWithLog('unlisted', ['--recipient', recipient]);
  const [history] = histories('unlisted');
  const { code, stderr } = await whileUnreadable(join(history, 'base'), () => cluster.ctl('archive', 'unlisted'));
  assert.deepEqual(unencrypted('unlisted'), []);
  assert.equal(code, 2);
  assert.match(stderr, /cannot list .*base: .*may be encrypted/);
});

test('an archive that has no base yet is encrypted if its log is', async () => {
  await archiveWithLog('baseless', ['--recipient', recipient]);
  fs.rmSync(join(histories('baseless')[0], 'base'), { recursive: true });
  const { code, stderr } = await cluster.ctl('archive', 'baseless');
  assert.deepEqual(unencrypted('baseless'), []);
  assert.equal(code, 2);
  assert.match(stderr, /is encrypted; pass --recipient/);
});

test("a file with a shard's name does not stop an unencrypted archive", async () => {
  await cluster.ctlOk('archive', 'plain');
  cluster.write('plain/shard-home.tar', '');
  await cluster.ctlOk('archive', 'plain');
});

// The runs are concurrent, because each retries for ten seconds.
test('a run that cannot read a note fails, and begins no history', async () => {
  const notes = ['source.json', 'uploaded-log.json', 'hole.json', 'lost.json'];
  for (const note of notes) await archiveWithLog(`of-${note}`, copyTo(`remote-of-${note}`));
  const { hash } = await bet(cluster, 'ann');

  await Promise.all(notes.map(async (note) => {
    const archive = ['archive', `of-${note}`, ...copyTo(`remote-of-${note}`)];
    const [history] = histories(`of-${note}`);
    const { code, stderr } = await whileUnreadable(join(history, note), () => cluster.ctl(...archive));
    assert.notEqual(code, 0, note);
    assert.match(stderr, new RegExp(`cannot read .*${note}`));
    assert.deepEqual(histories(`of-${note}`), [history]);

    await cluster.ctlOk(...archive);
    assert.equal((await verify(cluster, `remote-of-${note}`)).hash, hash);
  }));
});

test('a segment that waits for its upload stays while its history has an unreadable note', async () => {
  await cluster.ctlOk('archive', 'waiting', ...copyTo('first'));
  await bet(cluster, 'ann');
  await cluster.ctlOk('archive', 'waiting', ...copyTo('first'));
  await cluster.ctlOk('archive', 'waiting', ...copyTo('second'));
  const [old] = histories('waiting');
  const [[base], segments] = [files(old, 'base'), files(old, 'log')];
  fs.rmSync(join(old, 'uploaded-log.json'));

  assert.ok(segments.length > 0);
  await whileUnreadable(join(old, 'source.json'), async () => {
    await waitFor('the old base to expire', async () => {
      await bet(cluster, 'ann');
      await cluster.ctl('archive', 'waiting', ...copyTo('second'), '--keep', '1s', '--base-every', '1s');
      return !fs.existsSync(base);
    });
    assert.deepEqual(segments.filter((segment) => !fs.existsSync(segment)), []);
  });
});

test('a move of the remote is not missed while storage.json cannot be read', async () => {
  const env = { ...cluster.env, RCLONE_CONFIG: cluster.path('rclone.conf') };
  const archiveTo = async (storage) => {
    cluster.write('rclone.conf', `[offsite]\ntype = alias\nremote = ${cluster.path(storage)}\n`);
    const options = uploadBy(cluster, 'rclone copyto {file} offsite:{name}');
    const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', 'moved', ...options], { env, cwd: cluster.dir });
    assert.equal(code, 0, stderr);
  };
  await archiveTo('before');
  await archiveTo('before');
  await whileUnreadable(join(histories('moved')[0], 'storage.json'), () => archiveTo('after'));
  assert.equal(histories('moved').length, 2);
});
