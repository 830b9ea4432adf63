// The manual's upload command, with the real rclone and an S3 server on loopback.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { BUILD, ROOT } from '../support/cluster.js';
import { metric } from '../support/log.js';
import { startShards } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';
import { SteppedArchiver } from './lockstep.js';
import { S3Server } from './s3-server.js';
import { bet, files, follow, started, uploadBy, verify } from './support.js';

const COMMAND = /--upload-command '(rclone [^']+)'/.exec(readFileSync(join(ROOT, 'docs/operating/archive.md'), 'utf8'))[1];
// So that the rclone of a killed archiver ends with the server.
const NO_RETRIES = { RCLONE_RETRIES: '1', RCLONE_LOW_LEVEL_RETRIES: '1' };
const cluster = await started();
let folders = 0;
const newFolder = () => cluster.path(`folder${++folders}`);
const count = (list, kind) => list.filter((each) => each === kind).length;
const keysOf = (s3, kind) => [...s3.objects.keys()].filter((key) => key.includes(`/${kind}/`));

/** What the bucket restores now. */
function latest(s3) {
  const copy = newFolder();
  mkdirSync(join(copy, 'shard-home'), { recursive: true });
  for (const [key, body] of s3.objects) {
    mkdirSync(dirname(join(copy, key)), { recursive: true });
    writeFileSync(join(copy, key), body);
  }
  return verify(cluster, copy, '--to-seq', 'latest');
}

/** Runs the archiver without --follow, and returns its warnings. */
async function archiveOnce(s3, dir, command = COMMAND) {
  const options = { env: { ...cluster.env, ...s3.env }, cwd: cluster.dir };
  const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', dir, ...uploadBy(cluster, command)], options);
  assert.equal(code, 0, stderr);
  return stderr;
}

/** An archiver whose rounds count as minutes. Each minute has a bet, which the result lists. */
async function stepped(t) {
  const s3 = await S3Server.start(t);
  const archiver = new SteppedArchiver(cluster, newFolder(), 1, s3.env);
  archiver.options = uploadBy(cluster, COMMAND);
  t.after(() => archiver.stop());
  const minutes = async (n) => {
    const bets = [];
    while (bets.length < n) {
      bets.push(await bet(cluster, 'ann'));
      await archiver.round();
    }
    return bets;
  };
  await minutes(4);
  return { s3, archiver, minutes };
}

test('a bucket that is emptied under bets restores within five minutes', async (t) => {
  const { s3, archiver, minutes } = await stepped(t);
  assert.match(archiver.output, /checking the remote offsite:florin\/ for lost files/);
  const before = [...s3.objects.keys()];
  s3.objects.clear();
  const bets = await minutes(5);
  // A round copies a bet, and the next one uploads it at the latest.
  assert.ok((await latest(s3)).seq >= bets.at(-2).seq, archiver.output);
  assert.match(archiver.output, /the remote has lost the newest base backup[^]*lengthen its lifecycle rule or lower --keep/);
  assert.deepEqual(before.filter((key) => key.includes('/base/') && !s3.objects.has(key)), []);
  assert.equal(count(s3.requests, 'DELETE'), 0);
});

test('the archive lags while an emptied bucket refuses base backups', async (t) => {
  const { s3, archiver, minutes } = await stepped(t);
  const lagOf = () => metric(cluster.nodes[0], 'florin_archive_lag_entries');
  s3.objects.clear();
  s3.refuses = (kind, key) => kind === 'PUT' && key.includes('/base/');
  await minutes(8);
  await waitFor('a lag of the last six bets', async () => (await lagOf()) >= 6);
  s3.refuses = () => false;
  const bets = await minutes(4);
  await waitFor('the end of that lag', async () => (await lagOf()) < 6);
  assert.ok((await latest(s3)).seq >= bets.at(-2).seq, archiver.output);
});

test('a bucket that is emptied during the upload of a base backup restores within three minutes', async (t) => {
  const { s3, archiver, minutes } = await stepped(t);
  // The new base stays on its way, while the log after it arrives.
  s3.refuses = (kind, key) => kind === 'PUT' && key.includes('/base/');
  archiver.set('offsetS', 86_400);
  await minutes(4);
  s3.objects.clear();
  s3.refuses = () => false;
  const bets = await minutes(3);
  const point = await latest(s3);
  assert.ok(point.code === 0 && point.seq >= bets.at(-2).seq, point.stderr + archiver.output);
});

test('a healthy bucket costs one request a minute, and one for each directory in a pass', async (t) => {
  const { s3, archiver } = await stepped(t);
  await archiver.round();
  s3.requests = [];
  for (let i = 0; i < 3; i++) await archiver.round();
  assert.deepEqual(s3.requests, ['LIST', 'LIST', 'LIST']);
  archiver.set('passedS', 6 * 3600);
  await archiver.round();
  assert.deepEqual(s3.requests.slice(3), ['LIST', 'LIST', 'LIST']);
});

test('a key that cannot list archives, and is warned of once a day', async (t) => {
  const { s3, archiver, minutes } = await stepped(t);
  s3.refuses = (kind) => kind === 'LIST';
  const warnings = () => archiver.output.match(/cannot list the remote.*right to list.*AccessDenied/g).length;
  const bets = await minutes(3);
  assert.equal(warnings(), 1);
  assert.ok((await latest(s3)).seq >= bets.at(-2).seq);
  archiver.set('passedS', 86_400);
  await minutes(2);
  assert.equal(warnings(), 2);
});

test('a listing that hangs does not delay the log', async (t) => {
  const s3 = await S3Server.start(t);
  const dir = newFolder();
  await archiveOnce(s3, dir);
  s3.requests = [];
  s3.refuses = (kind) => kind === 'LIST' && new Promise(() => {});
  const archiver = follow(cluster, dir, uploadBy(cluster, COMMAND), { ...s3.env, ...NO_RETRIES });
  t.after(() => archiver.kill());
  await waitFor('the check', () => s3.requests.includes('LIST'));
  const { hash } = await bet(cluster, 'ann');
  await waitFor('the bet on the remote', async () => (await latest(s3)).hash === hash);
  assert.equal(count(s3.requests, 'LIST'), 1);
});

test('without --follow, a run repairs what the latest point needs, also on an idle cluster', async (t) => {
  const s3 = await S3Server.start(t);
  const dir = newFolder();
  await archiveOnce(s3, dir);
  const damages = {
    'a cut segment': () => s3.objects.set(keysOf(s3, 'log').at(-1), Buffer.from('x')),
    'an emptied bucket': () => s3.objects.clear(),
  };
  for (const [name, damage] of Object.entries(damages)) {
    const { hash } = await bet(cluster, 'ann');
    assert.equal(await archiveOnce(s3, dir), '');
    const bases = files(dir, 'base').length;
    damage();
    assert.match(await archiveOnce(s3, dir), /the remote lacks/, name);
    assert.deepEqual([(await latest(s3)).hash, files(dir, 'base').length], [hash, bases + 1], name);
  }
  const bases = files(dir, 'base');
  s3.objects.clear();
  truncateSync(bases.at(-1));
  assert.match(await archiveOnce(s3, dir), /is empty.*Stop the archiver, delete every empty file.*may be lost/);
  assert.equal((await latest(s3)).code, 0);
  assert.deepEqual([...s3.objects.values()].filter((body) => body.length === 0), []);
});

test('without --follow, a run whose base backup fails still repairs what the latest point needs', async (t) => {
  const s3 = await S3Server.start(t);
  const dir = newFolder();
  await archiveOnce(s3, dir);
  await bet(cluster, 'ann');
  await archiveOnce(s3, dir);
  const [base] = keysOf(s3, 'base');
  utimesSync(files(dir, 'base')[0], 0, Date.now() / 1000 - 86_400);
  s3.objects.clear();
  s3.refuses = (kind, key) => kind === 'PUT' && key.includes('/base/') && key !== base;
  const { hash } = await bet(cluster, 'ann');
  const options = { env: { ...cluster.env, ...s3.env, ...NO_RETRIES }, cwd: cluster.dir };
  const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', dir, '--timeout', '2s', ...uploadBy(cluster, COMMAND)], options);
  assert.notEqual(code, 0);
  assert.match(stderr, /the remote lacks/);
  assert.equal((await latest(s3)).hash, hash);
});

test('an archive in cold storage gets one warning a day, which names the class', async (t) => {
  const s3 = await S3Server.start(t);
  const dir = newFolder();
  s3.storageClass = 'GLACIER_IR';
  assert.equal(await archiveOnce(s3, dir), '');
  s3.storageClass = 'DEEP_ARCHIVE';
  assert.match(await archiveOnce(s3, dir), /^[^\n]*storage class DEEP_ARCHIVE[^\n]*\n$/);
  assert.equal(await archiveOnce(s3, dir), '');
});

test('a refill sends each file once, although one of them fails', async (t) => {
  const s3 = await S3Server.start(t);
  const dir = newFolder();
  for (let i = 0; i < 3; i++) {
    await archiveOnce(s3, dir);
    await bet(cluster, 'ann');
  }
  await archiveOnce(s3, dir);
  const [good, bad] = keysOf(s3, 'log').slice(-2);
  const sent = [];
  for (const key of [good, bad]) s3.objects.delete(key);
  s3.refuses = (kind, key) => kind === 'PUT' && sent.push(key) && key === bad;
  assert.match(await archiveOnce(s3, dir), /cannot mend the remote/);
  assert.equal(count(sent, good), 1);
});

test('without --follow, every shard is archived before any is checked', async (t) => {
  const s3 = await S3Server.start(t);
  const site = await startShards(2, { nodes: 1 });
  t.after(() => site.stop());
  const options = { env: { ...site.home.env, ...s3.env }, cwd: site.home.dir };
  const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', 'archive', ...uploadBy(site.home, COMMAND)], options);
  assert.equal(code, 0, stderr);
  assert.equal(keysOf(s3, 'base').length, 2);
  assert.ok(count(s3.requests, 'LIST') >= 2);
  assert.ok(s3.requests.lastIndexOf('PUT') < s3.requests.indexOf('LIST'), s3.requests.join(' '));
});

test("only the manual's commands are checked, and the archiver says so", async (t) => {
  const s3 = await S3Server.start(t);
  const commands = [
    ['rclone copyto {file} offsite:florin/{name}', 'offsite:florin/'],
    [' rclone  copyto {file} offsite:florin/a//{name} --s3-no-check-bucket ', 'offsite:florin/a/'],
    ['rclone copyto --s3-no-check-bucket {file} offsite:florin/site-{name}', 'offsite:florin/site-'],
    ['rclone copyto --checksum {file} offsite:florin/{name}'],
    ['rclone copyto {file} offsite:florin/{name}.gz'],
    ['rclone copyto {file} offsite:florin/$HOST/{name}'],
    ['rclone copyto {file} offsite:florin/{name} && true'],
    ['rclone copyto {file} mounted/{name}'],
    ['true {file} {name}'],
  ];
  await Promise.all(commands.map(async ([command, remote]) => {
    const archiver = follow(cluster, newFolder(), uploadBy(cluster, command), { ...s3.env, ...NO_RETRIES });
    const said = await waitFor('its first line', () => archiver.output.match(/checking the remote (\S+) |would go unnoticed/));
    await archiver.kill();
    assert.equal(said[1], remote, command);
  }));
});
