// A site whose archiver shares a small disk with the home shard's node, and whose days a test plays.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster, ROOT } from '../support/cluster.js';
import { metric } from '../support/log.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { SteppedArchiver } from './lockstep.js';
import { files, uploadBy } from './support.js';

export const MIB = 1 << 20;
export const NODE_SEGMENT_BYTES = MIB / 2;
export const REMOTE_EXPIRY_DAYS = 32;

const RCLONE_COMMAND = 'rclone copyto --s3-no-check-bucket {file} offsite:{name}';
const ABANDONED_BACKUP_MS = 60_000;

const CONFIG = {
  http_threads: 16,
  reports: 'no',
  raft_trailing: 0,
  segment_bytes: '512KiB',
  disk_reserve: '1MiB',
  checkpoint_interval: '1h', // each backup takes a checkpoint
};

/** The disk is a tmpfs, so this runs the test file again in a mount namespace. False if that is not allowed. */
export function enterMountNamespace() {
  if (process.env.OWN_MOUNTS) return true;
  if (spawnSync('unshare', ['-rm', 'true']).status !== 0) return false;
  const command = ['-rm', process.execPath, ...process.execArgv, process.argv[1]];
  process.exit(spawnSync('unshare', command, { stdio: 'inherit', env: { ...process.env, OWN_MOUNTS: 'yes' } }).status ?? 1);
}

/** The paths of all bases and segments, relative to `dir`. */
export const archived = (dir) => [...files(dir, 'base'), ...files(dir, 'log')].map((path) => relative(dir, path));

export class SmallSite {
  day = 0;
  /** By how many days the archiver's clock is wrong. */
  skewDays = 0;
  #clocks = {};
  #remotes = 0;
  #extraS = 0;
  /** The day on which the present remote got each of its files. */
  uploadedOn = new Map();

  async start({ shards, diskBytes }) {
    const options = { nodes: 1, config: CONFIG };
    this.home = await createCluster(options);
    this.deployment = new Deployment(this.home, options);
    this.disk = this.home.path('disk');
    fs.mkdirSync(this.disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', this.disk]);
    this.home.nodes[0].dataDir = `${this.disk}/node`;
    this.#clocks.home = fakeClock(this.home);
    await this.home.start();
    await this.home.seed();
    if (shards === 2) {
      const prepare = (cluster) => (this.#clocks.s2 = fakeClock(cluster));
      await this.deployment.addShard('s2', await this.deployment.startCandidate({ prepare }));
    }
    this.shards = Object.keys(this.deployment.shards);
    for (const shard of this.shards) await this.deployment.addPlayer(`of-${shard}`, shard, '1000000');
    this.dir = `${this.disk}/archive`;
    fs.mkdirSync(this.dir);
    fs.mkdirSync(this.home.path('bin'));
    fs.symlinkSync(`${ROOT}/tests/e2e/archive/rclone.sh`, this.home.path('bin/rclone'));
    const env = { RCLONE_CONFIG: this.home.path('rclone.conf'), PATH: `${this.home.path('bin')}:${process.env.PATH}` };
    this.archiver = new SteppedArchiver(this.home, this.dir, shards, env);
  }

  async stop() {
    await this.archiver?.stop();
    execFileSync('umount', ['--lazy', this.disk]);
    await this.deployment.stop();
  }

  get space() {
    const { blocks, bavail, bsize } = fs.statfsSync(this.disk);
    return { total: blocks * bsize, free: bavail * bsize };
  }

  enlargeDisk(bytes) {
    execFileSync('mount', ['-o', `remount,size=${this.space.total + bytes}`, this.disk]);
  }

  /** Another program's file takes all but `bytes` of the disk. Infinity removes that file. */
  leaveFree(bytes) {
    fs.writeFileSync(`${this.disk}/neighbour`, '');
    fs.writeFileSync(`${this.disk}/neighbour`, Buffer.alloc(Math.max(0, this.space.free - bytes)));
  }

  /**
   * Points the uploads at a new, empty remote. `by` is 'command' for a new command, 'configuration'
   * for a command that reads rclone.conf, or 'rclone' for the manual's command.
   */
  async moveRemote(by) {
    this.usesRclone = by === 'rclone';
    this.remote = this.home.path(`remote${++this.#remotes}`);
    this.uploadedOn = new Map();
    fs.mkdirSync(this.remote);
    if (by !== 'command') {
      this.home.write('rclone.conf', `[offsite]\nremote = ${this.remote}\n`);
    }
    const target = by === 'configuration' ? '$(sed -n "s/^remote = //p" rclone.conf)' : this.remote;
    const command = this.usesRclone ? RCLONE_COMMAND : `test ! -e failing && install -D {file} ${target}/{name}`;
    if (this.archiver.options.at(-1) !== command) {
      await this.archiver.stop();
      this.archiver.options = uploadBy(this.home, command);
    }
  }

  /** Someone deletes the remote's files from before its latest upload of a base. Nothing tells the archiver. */
  loseOlderUploads() {
    const newestBaseDay = (shard) =>
      Math.max(...[...this.uploadedOn].filter(([name]) => name.startsWith(`${shard}/`) && name.includes('/base/')).map(([, day]) => day));
    const lost = [...this.uploadedOn].filter(([name, day]) => day < newestBaseDay(name.split('/')[0])).map(([name]) => name);
    return this.lose(lost);
  }

  /** Deletes these files from the remote, and returns them. */
  lose(names) {
    for (const name of names) {
      fs.rmSync(`${this.remote}/${name}`);
      this.uploadedOn.delete(name);
    }
    return names;
  }

  /** Creates or removes one of the files that steer rclone.sh. */
  steer(name, isOn) {
    if (isOn) this.home.write(name, '');
    else fs.rmSync(this.home.path(name), { force: true });
  }

  set uploadsFail(failing) {
    this.steer('failing', failing);
  }

  /** The lines that rclone.sh has appended to that file since the last call. */
  takeLines(name) {
    const lines = fs.existsSync(this.home.path(name)) ? fs.readFileSync(this.home.path(name), 'utf8').split('\n') : [];
    this.steer(name, false);
    return lines.filter(Boolean);
  }

  /** rclone's uploads since the last call. `oldBytes` is undefined if the remote lacked the file. */
  takeUploads() {
    return this.takeLines('uploads').map((line) => line.split(' ')).map(([path, bytes, old]) =>
      ({ name: path.slice(path.indexOf('shard-')), bytes: Number(bytes), oldBytes: old && Number(old) }));
  }

  /** Advances every clock by a part of a day. */
  async passSeconds(seconds) {
    this.#extraS += seconds;
    await this.#setClocks();
  }

  async #setClocks() {
    const offsetS = this.day * DAY_S + this.#extraS;
    for (const clock of Object.values(this.#clocks)) clock.set(offsetS);
    for (const shard of this.shards) await this.#clocks[shard].advance(0, shard);
    this.archiver.set('offsetS', offsetS + this.skewDays * DAY_S);
    this.archiver.set('passedS', offsetS);
  }

  /** Advances every clock, and lets the remote expire its files. */
  async passDays(days) {
    this.day += days;
    await this.#setClocks();
    this.lose([...this.uploadedOn].filter(([, day]) => this.day - day >= REMOTE_EXPIRY_DAYS).map(([name]) => name));
  }

  /** Books bets whose metadata has about `kibibytes`, and compresses to about three quarters. */
  grow(shard, kibibytes) {
    const transactions = Array.from({ length: kibibytes }, () => ({
      type: 'bet', id: randomBytes(16).toString('hex'), player: `of-${shard}`, currency: 'EUR', amount: '0.01',
      metadata: { text: randomBytes(660).toString('base64') },
    }));
    return this.deployment.shards[shard].ok('provider', 'POST', '/v1/batches', { transactions });
  }

  /** A round stands for a minute, in which a node would end an abandoned backup. So a round that meets one is repeated. */
  async #round() {
    for (const deadline = Date.now() + ABANDONED_BACKUP_MS; ; await sleep(50)) {
      const { length } = this.archiver.output;
      await this.archiver.round();
      if (!this.archiver.output.slice(length).includes('A backup is in progress')) return;
      assert.ok(Date.now() < deadline, 'the node does not end an abandoned backup');
    }
  }

  async runArchiver(rounds) {
    for (let i = 0; i < rounds; i++) await this.#round();
    for (const name of this.remote ? archived(this.remote) : []) {
      if (!this.uploadedOn.has(name)) this.uploadedOn.set(name, this.day);
    }
  }

  /** The number of each shard's last ledger entry. */
  async bookedSeqs() {
    const seqs = {};
    for (const shard of this.shards) seqs[shard] = (await this.deployment.shards[shard].ok('operator', 'GET', '/v1/cluster')).applied_seq;
    return seqs;
  }

  /** The shards for whose archive `doctor` reports a problem. */
  async laggingShards() {
    for (const cluster of Object.values(this.deployment.shards)) {
      const reported = await metric(cluster.nodes[0], 'florin_archive_timestamp_seconds');
      await waitFor("the cluster's status to have the archiver's last report", async () => {
        const { archive } = await cluster.ok('operator', 'GET', '/v1/cluster');
        return Math.floor(Date.parse(archive.complete_until) / 1000) === reported;
      });
    }
    const { stdout } = await this.home.ctl('--json', 'doctor');
    const { findings } = JSON.parse(stdout);
    return findings.filter((f) => f.check === 'archive' && f.severity === 'problem').map((f) => f.shard);
  }
}
