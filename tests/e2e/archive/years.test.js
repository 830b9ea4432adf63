// The archiver over months, with its default settings, on a small disk that it shares with a node.
// Each seed draws growth, failing uploads, a moved remote, one that loses files, kills, a wrong clock
// and a neighbour that fills the disk. The laws are in `checkDay`. SEEDS=1-50 runs more seeds.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { describe, test } from 'node:test';

import { seededRandom } from '../support/util.js';
import { archived, enterMountNamespace, MIB, NODE_SEGMENT_BYTES, REMOTE_EXPIRY_DAYS, SmallSite } from './small-site.js';
import { newKey, verify } from './support.js';

const [KEEP_DAYS, WARNING_DAYS, DAYS] = [30, 7, 80];
// A base may fail, make room, be taken, and then have its log copied, uploaded and reported.
const ROUNDS_A_DAY = 5;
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
    await this.site.moveRemote(this.random.pick(['configuration', 'command']));
    if (this.site.archiver.options.at(-1) !== command) this.keptHistories = new Set(archived(this.site.dir).map(historyOf));
    this.remoteSince = this.site.day;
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
    this.squeezed = this.squeezed ? !this.oneIn(2) : this.oneIn(15);
    site.leaveFree(this.squeezed ? (2 + random.int(4)) * MIB : Infinity);
    for (const shard of site.shards) await site.grow(shard, site.space.free > 2 * MIB ? 1 + random.int(this.growthKiB) : 1);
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
      await site.runArchiver(ROUNDS_A_DAY);
    }
    const present = new Set(archived(site.dir));
    for (const name of present) if (!this.writtenOn.has(name)) this.writtenOn.set(name, site.day);
    const removed = [...this.writtenOn].filter(([name]) => !present.has(name));
    for (const [name] of removed) this.writtenOn.delete(name);
    return removed;
  }

  async checkDay(removed) {
    const { site } = this;
    for (const [name, day] of removed.filter(([, written]) => site.day - written < KEEP_DAYS)) {
      this.law(site.uploadedOn.has(name), 'within --keep, only what the present remote has is removed', `${name} of day ${day}`);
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
        this.law(this.failing || spare.length === 0, 'a base is missed only after all room has been made', `shard ${shard} keeps ${spare.map((name) => basename(name))}`);
        if (!this.failing) reached.add(least.segment <= site.space.total ? 'only the log had room' : 'nothing had room');
      }
    }
  }

  /** With room and a working remote, one day mends everything. */
  async checkRecovery(identity) {
    const { site } = this;
    site.enlargeDisk(64 * MIB);
    site.leaveFree(Infinity);
    site.uploadsFail = false;
    await site.passDays(2);
    for (const shard of site.shards) await site.grow(shard, 1);
    await site.runArchiver(2 * ROUNDS_A_DAY);
    this.law((await site.laggingShards()).length === 0, 'the archiver recovers by itself', 'doctor reports a problem');
    for (const shard of site.shards) {
      const { applied_seq: seq } = await site.deployment.shards[shard].ok('operator', 'GET', '/v1/cluster');
      const point = await verify(site.home, site.remote, '--shard', shard, '--to-seq', 'latest', ...identity);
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
  const key = months.oneIn(3) && (await newKey(site.home));
  site.archiver.options = key ? ['--recipient', key.recipient] : [];
  await months.moveRemote();
  await months.runDay();
  reached.add(`${site.shards.length} shards`);

  while (site.day < DAYS) {
    await months.drawDay();
    await months.checkDay(await months.runDay());
  }
  await months.checkRecovery(key ? ['--identity', key.identity] : []);
  const lastLines = [...new Set(site.archiver.output.split('\n'))].slice(-12);
  assert.equal(months.violations.size, 0, [`repeat it with SEEDS=${seed}`, ...months.violations.values(), '', ...lastLines].join('\n'));
}

describe('months of an archiver', { concurrency: 2, skip }, () => {
  for (let seed = FIRST; seed <= LAST; seed++) test(`seed ${seed}`, (t) => play(t, seed));
});

test('the seeds reach every case', { skip: skip || LAST - FIRST < 3 }, () => {
  const cases = ['1 shards', '2 shards', 'a kill', 'a base made room', 'a segment made room', 'only the log had room',
    "a remote's last base was about to expire", 'a file that the remote had lost made room'];
  assert.deepEqual(cases.filter((name) => !reached.has(name)), []);
});
