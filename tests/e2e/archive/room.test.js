// The archiver's limits on a small disk, one by one. years.test.js mixes them.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, test } from 'node:test';

import { archived, enterMountNamespace, MIB, SmallSite } from './small-site.js';
import { files, verify } from './support.js';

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

  test('a history stays once the remote has been elsewhere, and the warning names it', async (t) => {
    const site = await started(t, 40, 2);
    await site.moveRemote('configuration');
    const first = fs.readFileSync(site.home.path('rclone.conf'));
    await playDays(site, 0);
    site.uploadsFail = true;
    await playDays(site, 1);
    site.uploadsFail = false;
    await site.moveRemote('configuration'); // gets the first history's second base
    await playDays(site, 0);
    site.home.write('rclone.conf', first);
    await playDays(site, 0);
    const before = bases(site);
    assert.equal(before.length, 4);
    squeeze(site);
    await playDays(site, 1);
    assert.deepEqual(bases(site), before);
    assert.ok(site.archiver.output.includes(`does not remove history ${before[2].split('/').at(-3)} or an earlier one`), site.archiver.output);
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
