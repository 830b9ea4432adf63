// The archiver over months, with its default settings, on a small disk that it shares with a node.
// Each seed draws growth, failing uploads, a moved remote, one that loses or cuts files, listings that
// lag or are refused, kills, a wrong clock and a neighbour that fills the disk. The laws are in the
// methods `check...`. SEEDS=1-50 runs more seeds.
//
// A run has 80 days on a disk of under 30 MiB, and may add a second shard. A preloaded library lets
// each job of the archiver make one step at a time, and shifts its clock. The test needs user
// namespaces.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { basename } from 'node:path';
import { describe, test } from 'node:test';

import { seededRandom } from '../support/util.js';
import { archived, enterMountNamespace, MIB, NODE_SEGMENT_BYTES, REMOTE_EXPIRY_DAYS, SmallSite } from './small-site.js';
import { verify } from './support.js';

const [KEEP_DAYS, WARNING_DAYS, DAYS] = [30, 7, 80];
// A base may fail, make room, be taken, and then have its log copied, uploaded and reported.
const ROUNDS_A_DAY = 5;
const LAG_SHOWS_S = 180;
const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '1-4').split('-').map(Number);

const skip = !enterMountNamespace() && 'needs user namespaces';
const reached = new Set();
const basesOf = (names, shard) => [...names].filter((name) => name.startsWith(`shard-${shard}/`) && name.includes('/base/'));
const historyOf = (name) => name.split('/')[1];

class Months {
  /** The day on which each local file appeared. */
  writtenOn = new Map();
  /** The first violation of each law. */
  violations = new Map();
  remoteSince = 0;
  /** The histories of an earlier upload command, which never make room. */
  keptHistories = new Set();
  /** The files that a remote has lost. */
  lost = new Set();
  /** The files that the present remote has cut, and not got again. */
  cut = new Set();
  /** Whether a kill or a failed upload may have left an upload without its note. */
  mayRepeat = false;

  constructor(site, seed) {
    this.site = site;
    this.random = seededRandom(seed);
  }

  law(holds, name, detail) {
    if (!holds && !this.violations.has(name)) this.violations.set(name, `day ${this.site.day}: ${name}: ${detail}`);
  }

  oneIn(n) {
    return this.random.int(n) === 0;
  }

  async moveRemote() {
    const command = this.site.archiver.options.at(-1);
    await this.site.moveRemote(this.random.pick(['configuration', 'command', 'rclone', 'rclone', 'rclone', 'rclone']));
    this.cut.clear();
    if (this.site.archiver.options.at(-1) !== command) this.keptHistories = new Set(archived(this.site.dir).map(historyOf));
    this.remoteSince = this.site.day;
  }

  /** Whether the archiver is able to check the remote. */
  get canList() {
    return this.site.usesRclone && !this.listingRefused;
  }

  drawListing() {
    this.listingRefused = this.listingRefused ? !this.oneIn(6) : this.oneIn(10);
    this.site.steer('cannot-list', this.listingRefused);
    this.listingLags = this.oneIn(4);
    this.site.steer('lagging', this.listingLags);
  }

  /** Someone shortens an old local base that the remote has, to relieve the disk. */
  shortenLocalBase() {
    const { site } = this;
    const [name] = basesOf(this.writtenOn.keys(), 'home').slice(0, -1);
    if (site.uploadedOn.has(name) && !this.cut.has(name)) {
      fs.truncateSync(`${site.dir}/${name}`, 100);
      reached.add('a local file was shortened');
    }
  }

  async drawDay() {
    const { site, random } = this;
    if (this.oneIn(12)) site.skewDays = random.pick([400, -400, 10, -10, 0, 0]);
    if (site.space.free < 2 * MIB) site.enlargeDisk(4 * MIB); // the node's own alert is obeyed
    await site.passDays(1 + random.int(6));
    this.failing = this.failing ? !this.oneIn(3) : this.oneIn(12);
    site.uploadsFail = this.failing;
    if (this.oneIn(25)) await this.moveRemote();
    if (this.oneIn(8)) for (const name of site.loseOlderUploads()) this.lost.add(name);
    this.drawListing();
    this.squeezed = this.squeezed ? !this.oneIn(2) : this.oneIn(15);
    site.leaveFree(this.squeezed ? (2 + random.int(4)) * MIB : Infinity);
    for (const shard of site.shards) await site.grow(shard, 1 + random.int(this.growthKiB) * (site.space.free > 2 * MIB));
    site.archiver.set('killAt', this.oneIn(6) ? 1 + random.int(20) : 0);
  }

  /** Runs the archiver, and returns the names of the files that it has removed. */
  async runDay() {
    const { site } = this;
    const kills = site.archiver.kills;
    await site.runArchiver(ROUNDS_A_DAY);
    site.archiver.set('killAt', 0);
    if (site.archiver.kills > kills) {
      reached.add('a kill');
      this.mayRepeat = true;
      await site.runArchiver(ROUNDS_A_DAY);
    }
    this.checkUploads();
    const present = new Set(archived(site.dir));
    for (const name of present) if (!this.writtenOn.has(name)) this.writtenOn.set(name, site.day);
    const removed = [...this.writtenOn].filter(([name]) => !present.has(name));
    for (const [name] of removed) this.writtenOn.delete(name);
    return removed;
  }

  checkUploads() {
    const { site } = this;
    for (const { name, bytes, oldBytes } of site.takeUploads()) {
      if (this.cut.delete(name)) {
        if (oldBytes !== undefined && this.canList) reached.add('a cut file was replaced');
      } else if (oldBytes !== undefined && this.canList) {
        this.law(bytes >= oldBytes, 'no file of the remote is replaced by a shorter one', name);
        this.law(this.mayRepeat, 'a healthy remote gets no file twice', name);
      }
    }
    if (!this.failing) this.mayRepeat = false;
    if (this.canList && this.listingLags) reached.add('a listing lagged');
    const gone = [...site.uploadedOn.keys()].filter((name) => !fs.existsSync(`${site.remote}/${name}`));
    const calls = site.takeLines('other-calls');
    this.law(gone.length + calls.length === 0, 'the archiver deletes nothing from the remote', [...gone, ...calls]);
  }

  /** The remote loses or cuts some files. Returns the shards whose newest uploaded base is among them. */
  drawLoss() {
    const { site } = this;
    // The number of files depends on timing, and must not change the seed's later draws.
    const random = seededRandom(this.random.int(1e9));
    const all = archived(site.remote);
    const newestBases = site.shards.map((shard) => basesOf(all, shard).at(-1));
    const losses = {
      everything: () => all,
      'the newest base': () => [random.pick(newestBases)],
      'a recent segment': () => [random.pick(all.filter((name) => name.includes('/log/')).slice(-2))],
      'some files': () => all.filter(() => random.int(4) === 0),
    };
    const kind = random.pick(Object.keys(losses));
    const hit = losses[kind]().filter(Boolean);
    if (!this.oneIn(2) && kind !== 'everything') {
      for (const name of hit) {
        fs.truncateSync(`${site.remote}/${name}`, random.int(20));
        this.cut.add(name);
      }
    } else {
      for (const name of site.lose(hit)) this.lost.add(name);
    }
    if (hit.length > 0) reached.add(`the remote lost ${kind}`);
    return site.shards.filter((_, i) => hit.includes(newestBases[i]));
  }

  /** Gives the archiver three minutes, in which the nodes' clocks move as far as a lag needs to show. */
  async checkNoticed(shards, law) {
    const { site } = this;
    await site.runArchiver(2);
    const booked = await site.bookedSeqs();
    await site.passSeconds(LAG_SHOWS_S);
    await site.runArchiver(1);
    const lagging = await site.laggingShards();
    for (const shard of shards) {
      if (lagging.includes(shard)) {
        reached.add('a loss made the archive lag');
        continue;
      }
      const point = await verify(site.home, site.remote, '--shard', shard, '--to-seq', 'latest').catch(String);
      this.law(point.seq === booked[shard], law, `shard ${shard}: ${JSON.stringify(point)}`);
      reached.add('a loss was repaired');
    }
  }

  /** Books bets after the day's base, so that the latest point needs the log too, and then damages the remote. */
  async checkLoss() {
    const { site } = this;
    for (const shard of site.shards) await site.grow(shard, 1);
    await this.checkDay(await this.runDay());
    const withoutBase = this.drawLoss();
    if (withoutBase.length > 0) {
      await this.checkNoticed(withoutBase, 'three minutes after the loss of its newest base, the remote restores or the archive lags');
    }
    await site.passSeconds(6 * 3600 - 3 * 60);
    await this.checkNoticed(site.shards, 'six hours after a loss, the remote restores or the archive lags');
    await this.checkDay(await this.runDay());
  }

  async checkDay(removed) {
    const { site } = this;
    for (const [name, day] of removed.filter(([, written]) => site.day - written < KEEP_DAYS)) {
      this.law(site.uploadedOn.has(name) && !this.cut.has(name), 'within --keep, only what the present remote has is removed', `${name} of day ${day}`);
      reached.add(name.includes('/base/') ? 'a base made room' : 'a segment made room');
      if (this.lost.has(name)) reached.add('a file that the remote had lost made room');
    }

    // The node may begin a segment of its own log between the archiver's look and its write.
    const [reserve, least] = [site.space.total / 10, site.archiver.takeLeastFree()];
    this.law(least.base >= reserve - NODE_SEGMENT_BYTES, 'a base leaves the reserve', `${least.base} of ${reserve} bytes`);
    this.law(least.segment >= reserve / 2 - NODE_SEGMENT_BYTES, 'a segment leaves half the reserve', `${least.segment} of ${reserve} bytes`);

    for (const shard of site.shards) {
      const uploaded = basesOf(site.uploadedOn.keys(), shard);
      const lastDay = Math.max(...uploaded.map((name) => site.uploadedOn.get(name)));
      // A new remote may be empty on its first day.
      if (site.day >= lastDay + REMOTE_EXPIRY_DAYS - WARNING_DAYS && site.day > this.remoteSince) {
        reached.add("a remote's last base was about to expire");
        this.law((await site.laggingShards()).includes(shard), "doctor reports a problem a week before the remote's last base expires", `shard ${shard}, uploaded on day ${lastDay}`);
      }

      const local = basesOf(this.writtenOn.keys(), shard);
      if (this.writtenOn.get(local.at(-1)) !== site.day) {
        const spare = local.slice(0, -1).filter((name) => !this.keptHistories.has(historyOf(name)));
        // Once a listing has succeeded, a refused one removes nothing.
        const mayKeep = this.failing || (site.usesRclone && this.listingRefused);
        this.law(mayKeep || spare.length === 0, 'a base is missed only after all room has been made', `shard ${shard} keeps ${spare.map((name) => basename(name))}`);
        if (!this.failing) reached.add(least.segment <= site.space.total ? 'only the log had room' : 'nothing had room');
      }
    }
  }

  /** With room and a working remote, one day repairs everything. */
  async checkRecovery() {
    const { site } = this;
    site.enlargeDisk(64 * MIB);
    site.leaveFree(Infinity);
    site.uploadsFail = false;
    await site.passDays(2);
    for (const shard of site.shards) await site.grow(shard, 1);
    await site.runArchiver(2 * ROUNDS_A_DAY);
    this.law((await site.laggingShards()).length === 0, 'the archiver recovers by itself', 'doctor reports a problem');
    for (const [shard, seq] of Object.entries(await site.bookedSeqs())) {
      const point = await verify(site.home, site.remote, '--shard', shard, '--to-seq', 'latest');
      this.law(point.seq === seq, 'the remote restores every bet', `shard ${shard} at ${seq}: ${JSON.stringify(point)}`);
    }
  }
}

async function play(t, seed) {
  const site = new SmallSite();
  const months = new Months(site, seed);
  const { random } = months;
  t.after(() => site.stop());
  await site.start({ shards: 1 + random.int(2), diskBytes: (14 + random.int(16)) * MIB });
  for (let n = 2 + random.int(8); n > 0; n--) await site.grow(random.pick(site.shards), 300);
  months.growthKiB = random.pick([100, 200, 300]);
  site.archiver.set('noHoles', random.int(2));
  months.oneIn(3); // keeps each seed's later draws
  months.listingRefused = months.oneIn(4);
  site.steer('cannot-list', months.listingRefused);
  await months.moveRemote();
  await months.runDay();
  reached.add(`${site.shards.length} shards`);

  while (site.day < DAYS) {
    await months.drawDay();
    await months.checkDay(await months.runDay());
    if (months.canList && months.oneIn(3)) await months.checkLoss();
    if (months.canList && months.oneIn(2)) months.shortenLocalBase();
  }
  await months.checkRecovery();
  const lastLines = [...new Set(site.archiver.output.split('\n'))].slice(-12);
  assert.equal(months.violations.size, 0, [`repeat it with SEEDS=${seed}`, ...months.violations.values(), '', ...lastLines].join('\n'));
}

describe('months of an archiver', { concurrency: 2, skip }, () => {
  for (let seed = FIRST; seed <= LAST; seed++) test(`seed ${seed}`, (t) => play(t, seed));
});

test('the seeds reach every case', { skip: skip || LAST - FIRST < 3 }, () => {
  const cases = ['1 shards', '2 shards', 'a kill', 'a base made room', 'a segment made room', 'only the log had room',
    "a remote's last base was about to expire", 'a file that the remote had lost made room',
    'the remote lost everything', 'the remote lost the newest base', 'the remote lost a recent segment', 'the remote lost some files',
    'a cut file was replaced', 'a listing lagged', 'a local file was shortened',
    'a loss made the archive lag', 'a loss was repaired'];
  assert.deepEqual(cases.filter((name) => !reached.has(name)), []);
});
