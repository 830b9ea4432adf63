// The archiver's limits on a small disk, one by one. years.test.js mixes them.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, test } from 'node:test';

import { archived, enterMountNamespace, MIB, SmallSite } from './small-site.js';
import { files, uploadBy, verify } from './support.js';

const skip = !enterMountNamespace() && 'needs user namespaces';

async function started(t, diskMiB, ledgerMiB = 0) {
  const site = new SmallSite();
  t.after(() => site.stop());
  await site.start({ shards: 1, diskBytes: diskMiB * MIB });
  for (let i = 0; i < 4 * ledgerMiB; i++) await site.grow('home', 300);
  return site;
}

async function playDays(site, ...steps) {
  for (const days of steps) {
    await site.passDays(days);
    await site.grow('home', 1);
    await site.runArchiver(5);
  }
}

const bases = (site) => files(site.dir, 'base');
/** Leaves room for the log, but not for a base of over 1 MiB. */
const squeeze = (site) => site.leaveFree(site.space.total / 10 + 1.5 * MIB);

/** Runs the archiver without --follow. */
const runOnce = (site) => site.home.ctl('archive', site.dir, '--timeout', '2s', ...site.archiver.options);

describe('room', { concurrency: 2, skip }, () => {
  for (const [name, options, quietDays] of [['a remote', [], 3], ['--base-every auto', ['--base-every', 'auto'], 9], ['no remote', null, 3]]) {
    test(`with ${name}, a base of ${quietDays} days is no problem, and one of ${quietDays + 2} days is`, async (t) => {
      const site = await started(t, 40, 2);
      if (options) await site.moveRemote('command');
      site.archiver.options.unshift(...(options ?? []));
      await playDays(site, 0);
      squeeze(site);
      await playDays(site, quietDays);
      assert.deepEqual(await site.laggingShards(), []);
      await playDays(site, 1, 1);
      assert.deepEqual([await site.laggingShards(), bases(site).length], [['home'], 1]);
      assert.match(site.archiver.output, /no space for a base backup: it needs \d+ MiB besides the disk's reserve of 4 MiB/);
    });
  }

  test('without a remote nothing is removed, and with room a wrong clock removes nothing', async (t) => {
    const site = await started(t, 40, 1);
    await playDays(site, 0, 1, 1);
    squeeze(site);
    await playDays(site, 1);
    assert.equal(bases(site).length, 3);
    site.leaveFree(Infinity);
    await site.moveRemote('command');
    await playDays(site, 1, 1);
    const before = bases(site);
    site.skewDays = 400;
    await playDays(site, 1);
    assert.deepEqual([before.length >= 5, bases(site).slice(0, -1)], [true, before]);
  });

  test('a crowded disk keeps the newest base, and the remote keeps the first day', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('configuration');
    await playDays(site, 0, 1, 1, 1);
    squeeze(site);
    await playDays(site, 1);
    assert.match(site.archiver.output, /warning: shard home: removed the base backup at seq \d+ to make room/);
    assert.ok(bases(site).length < 4);
    assert.equal(files(site.remote, 'base').length, 5);
    const [local, remote] = [await verify(site.home, site.dir), await verify(site.home, site.remote)];
    assert.deepEqual([local.code, remote.code, local.hash], [0, 0, remote.hash], local.breaks);
  });

  test('a history of another upload command stays, and the warning names it', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('command');
    await playDays(site, 0, 1);
    await site.moveRemote('command');
    await playDays(site, 0);
    const before = bases(site);
    assert.equal(before.length, 3);
    squeeze(site);
    await playDays(site, 1);
    assert.deepEqual(bases(site), before);
    assert.ok(site.archiver.output.includes(`does not remove history ${before[0].split('/').at(-3)} `), site.archiver.output);
  });

  // Each change leaves the present remote without some files that the archiver has uploaded.
  const unseenChanges = {
    'an encrypted configuration is repointed': (site, point) => point('second'),
    'the remote is emptied': (site) => fs.rmSync(site.home.path('first'), { recursive: true }),
    'the remote moves away and back': async (site, point) => {
      point('second');
      await playDays(site, 1);
      point('first');
    },
  };
  for (const [name, change] of Object.entries(unseenChanges)) {
    test(`the remote has every file that makes room, after ${name}`, async (t) => {
      const site = await started(t, 40, 2);
      // As in an encrypted file, the archiver finds no remote in this one.
      const point = (remote) => site.home.write('rclone.conf', (site.remote = site.home.path(remote)));
      site.archiver.options = uploadBy(site.home, 'install -D {file} "$(cat rclone.conf)"/{name}');
      point('first');
      await playDays(site, 0, 1);
      await change(site, point);
      await playDays(site, 1);
      const before = archived(site.dir);
      site.leaveFree(site.space.total / 20);
      await site.runArchiver(2);
      assert.equal(bases(site).length, 1, site.archiver.output);
      const present = [...archived(site.dir), ...archived(site.remote)];
      assert.deepEqual(before.filter((file) => !present.includes(file)), []);
    });
  }

  for (const kind of ['base', 'log']) {
    test(`an emptied ${kind} file does not replace the remote's copy, and deleting it lets the archiver go on`, async (t) => {
      const site = await started(t, 40, 2);
      await site.moveRemote('command');
      await playDays(site, 0, 1, 1);
      const [emptied] = files(site.dir, kind);
      fs.truncateSync(emptied);
      site.leaveFree(site.space.total / 20);
      await site.runArchiver(2);
      assert.notEqual(fs.statSync(emptied.replace(site.dir, site.remote)).size, 0);
      assert.ok(site.archiver.output.includes(`cannot make room: ${emptied} is empty`), site.archiver.output);
      fs.rmSync(emptied);
      await site.runArchiver(2);
      assert.deepEqual([bases(site).length, (await verify(site.home, site.remote)).code], [1, 0], site.archiver.output);
    });

    test(`a ${kind} file that is emptied before its first upload does not count as archived`, async (t) => {
      const site = await started(t, 40);
      await site.moveRemote('command');
      await playDays(site, 0);
      site.uploadsFail = true;
      await playDays(site, 1);
      const emptied = files(site.dir, kind).at(-1);
      fs.truncateSync(emptied);
      site.uploadsFail = false;
      await playDays(site, 0);
      assert.ok(!fs.existsSync(emptied.replace(site.dir, site.remote)), site.archiver.output);
      assert.ok(site.archiver.output.includes(`${emptied} is empty`), site.archiver.output);
      fs.rmSync(emptied);
      await playDays(site, 0);
      const { code, stderr } = await verify(site.home, site.remote, '--to-seq', 'latest');
      assert.equal(code, 0, stderr + site.archiver.output);
    });
  }

  test('a remote that shows its files gets none again to make room, and keeps its copy of a shortened one', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('rclone');
    await playDays(site, 0, 1, 1);
    const [before, shortened] = [archived(site.dir), bases(site)[0]];
    const [lost] = site.lose([before.find((name) => name.includes('/log/'))]);
    fs.truncateSync(shortened, 100);
    site.takeUploads();
    site.leaveFree(0);
    await site.runArchiver(2);
    assert.equal(bases(site).length, 1, site.archiver.output);
    assert.deepEqual(site.takeUploads().map(({ name }) => name), [lost]);
    assert.equal((await verify(site.home, site.remote)).code, 0);
  });

  for (const hasListed of [false, true]) {
    test(`a key that cannot list makes ${hasListed ? 'no room if it could before' : 'room by uploading again'}`, async (t) => {
      const site = await started(t, 40, 2);
      site.steer('cannot-list', !hasListed);
      await site.moveRemote('rclone');
      await playDays(site, 0, 1, 1);
      const before = archived(site.dir);
      site.lose(before.slice(0, 1));
      site.steer('cannot-list', true);
      await site.archiver.stop();
      site.leaveFree(site.space.total / 20);
      await site.runArchiver(2);
      assert.equal(bases(site).length, hasListed ? 3 : 1, site.archiver.output);
      const present = [...archived(site.dir), ...archived(site.remote)];
      assert.deepEqual(before.filter((name) => !present.includes(name)), []);
    });
  }

  for (const needsBase of [true, false]) {
    test(`the warning of a gap asks for a base only if it needs one: ${needsBase}`, async (t) => {
      const site = await started(t, 40);
      await site.moveRemote('command');
      await playDays(site, 0);
      site.uploadsFail = true;
      await playDays(site, 0);
      const removed = files(site.dir, 'log').at(-1);
      await playDays(site, needsBase ? 0 : 1);
      fs.rmSync(removed);
      site.uploadsFail = false;
      await playDays(site, 0);
      const [warning] = site.archiver.output.match(/gap in the remote.*/);
      assert.equal(warning.includes('It needs a later base backup'), needsBase, warning);
      assert.equal(bases(site).length, 2);
    });
  }

  test('nothing makes room while the remote does not answer', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('command');
    await playDays(site, 0, 1, 1);
    const before = archived(site.dir);
    site.uploadsFail = true;
    squeeze(site);
    await site.runArchiver(2);
    assert.deepEqual(archived(site.dir), before);
    assert.match(site.archiver.output, /cannot make room: the upload command ended with exit code 1/);
    site.uploadsFail = false;
    await site.runArchiver(2);
    assert.ok(bases(site).length < 3, site.archiver.output);
  });

  test('a disk that frees space late loses only the bases that it needs to', async (t) => {
    const site = await started(t, 60, 2);
    await site.moveRemote('command');
    await playDays(site, 0, 1, 1, 1);
    const backup = site.home.path('backup');
    await site.home.ctlOk('backup', backup);
    site.archiver.set('freesLate', 1);
    // Less than one base is missing.
    site.leaveFree(site.space.total / 10 + 2 * fs.statSync(backup).size + MIB / 2);
    await site.runArchiver(1);
    assert.equal(bases(site).length, 3, site.archiver.output);
  });

  test('packing needs no room of its own, or else stops at the reserve', async (t) => {
    const site = await started(t, 60, 6);
    const backup = site.home.path('backup');
    await site.home.ctlOk('backup', backup);
    site.leaveFree(site.space.total / 10 + fs.statSync(backup).size + 2.5 * MIB);
    site.archiver.set('noHoles', 1);
    await site.runArchiver(3);
    assert.equal(bases(site).length, 0);
    assert.ok(site.archiver.takeLeastFree().base >= site.space.total / 10);
    site.archiver.set('noHoles', 0);
    await site.runArchiver(1);
    assert.equal(bases(site).length, 1, site.archiver.output);
    assert.equal((await verify(site.home, site.dir)).code, 0);
  });

  test('the half-packed base of a killed archiver does not take the room of the next one', async (t) => {
    const site = await started(t, 40, 2);
    site.leaveFree(site.space.total / 10 + 8 * MIB);
    fs.mkdirSync(`${site.dir}/shard-home`);
    fs.writeFileSync(`${site.dir}/shard-home/.base.partial`, Buffer.alloc(6 * MIB));
    await site.runArchiver(3);
    assert.equal(bases(site).length, 1, site.archiver.output);
  });

  test('without --follow, the log is uploaded although no base fits', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('command');
    assert.equal((await runOnce(site)).code, 0);
    await site.grow('home', 1);
    fs.utimesSync(bases(site)[0], 0, 0);
    site.leaveFree(site.space.total / 10);
    assert.match((await runOnce(site)).stderr, /no space for a base backup/);
    assert.deepEqual(archived(site.dir).filter((name) => !fs.existsSync(`${site.remote}/${name}`)), []);
  });

  test('without --follow, a run that has no room for the log makes room for the next run', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('command');
    for (let i = 0; i < 3; i++) {
      for (const base of bases(site)) fs.utimesSync(base, 0, 0);
      await site.grow('home', 1);
      assert.equal((await runOnce(site)).code, 0);
    }
    await site.grow('home', 1);
    site.leaveFree(site.space.total / 20);
    assert.match((await runOnce(site)).stderr, /no space for the log/);
    const next = await runOnce(site);
    assert.equal(next.code, 0, next.stderr);
  });
});
