// Wherever rclone uploads to, that place gets an archive that can be restored.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD } from '../support/cluster.js';
import { run } from '../support/util.js';
import { bet, files, started, uploadBy, verify } from './support.js';

const cluster = await started();

/** Archives once, and returns the warnings. */
async function archive(dir, command) {
  const env = { ...cluster.env, RCLONE_CONFIG: cluster.path('rclone.conf') };
  const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', dir, ...uploadBy(cluster, command)], { env, cwd: cluster.dir });
  assert.equal(code, 0, stderr);
  return stderr;
}

test('a remote that is pointed at other storage gets a base backup at once', async () => {
  const upload = () => archive('moved', 'rclone copyto {file} offsite:{name}');
  const bases = () => files(cluster.path('moved'), 'base');
  cluster.write('rclone.conf', `[offsite]\ntype = alias\nremote = ${cluster.path('first')}\ntoken = one\n`);
  await upload();
  cluster.write('rclone.conf', `# a = comment\n[offsite]\ntype=alias\nremote=${cluster.path('first')}\n\ntoken=two`);
  await upload();
  assert.equal(bases().length, 1, 'a renewed token, or another layout, is no move');
  fs.rmSync(join(bases()[0], '../../storage.json'), { force: true });
  await upload();
  assert.equal(bases().length, 1, "an earlier release's history continues");

  cluster.write('rclone.conf', `[offsite]\ntype = alias\nremote = ${cluster.path('second')}\n`);
  const { hash } = await bet(cluster, 'ann');
  const warnings = await upload();
  const point = await verify(cluster, 'second');
  assert.deepEqual([point.code, point.hash], [0, hash], point.breaks);
  assert.match(warnings, /rclone's configuration changed/);
  await upload();
  assert.equal(bases().length, 2);
});

// rclone 1.73 keeps a doubled slash in an S3 key, where no listing of the remote finds the file.
test('a remote that ends in a slash gives rclone no doubled slash', async () => {
  for (const [program, wanted] of [['rclone', /^(rclone s3:florin\/shard-home\S+\n)+$/], ['other', /florin\/\/shard-home/]]) {
    await archive(`by-${program}`, `test -f {file} && echo ${program} s3:florin//{name} >>${program}.calls`);
    assert.match(fs.readFileSync(cluster.path(`${program}.calls`), 'utf8'), wanted);
  }
});

test('rclone saves a renewed token although its configuration is read-only, as under the unit', async (t) => {
  if ((await run('unshare', ['-rm', 'true'])).code !== 0) return t.skip('needs user namespaces');
  fs.mkdirSync(cluster.path('etc'));
  const configure = (token) => cluster.write('etc/rclone.conf', `[offsite]\ntype = alias\nremote = /none\ntoken = ${token}\n`);
  // Each upload notes the token that it finds, and renews it.
  let command = 'sed -n "s/^token = //p" $RCLONE_CONFIG >>tokens && rclone config update offsite token renewed';
  const firstToken = async () => {
    await bet(cluster, 'ann');
    cluster.write('tokens', '');
    const args = ['-rm', 'sh', '-c', 'mount --bind -o ro etc etc && exec "$@"', 'sh', join(BUILD, 'florinctl'), 'archive', 'renewing'];
    const env = { ...cluster.env, RCLONE_CONFIG: cluster.path('etc/rclone.conf'), XDG_STATE_HOME: cluster.path('state') };
    const { code, stderr } = await run('unshare', [...args, ...uploadBy(cluster, command)], { env, cwd: cluster.dir });
    assert.equal(code, 0, stderr);
    return fs.readFileSync(cluster.path('tokens'), 'utf8').split('\n')[0];
  };
  configure('first');
  assert.deepEqual([await firstToken(), await firstToken()], ['first', 'renewed']);
  configure('from-the-operator');
  assert.equal(await firstToken(), 'from-the-operator');
  assert.equal(files(cluster.path('renewing'), 'base').length, 1);
  const renewing = command;
  fs.rmSync(cluster.path('etc/rclone.conf'));
  command = 'true';
  await firstToken();
  configure('from-the-operator');
  command = renewing;
  assert.equal(await firstToken(), 'renewed', 'a start without the file keeps the token');
  assert.equal((await run('grep', ['-rl', 'token =', cluster.path('renewing')])).stdout, '', 'a copy of the archive has no secret');
  cluster.write('etc/rclone.conf', '[offsite]\ntype = alias\nremote = /none\n');
  command = 'true';
  await firstToken();
  assert.deepEqual(fs.readdirSync(cluster.path('state')), []);
});
