// At feature level 4, no history of backups, restores, repairs and returning clusters puts a player
// on two admitted shards. SEEDS=1-50 runs others than 1.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { once, startSite } from '../shards/restoring.js';
import { bet } from '../shards/support.js';
import { seededRandom, waitFor } from '../support/util.js';
import { keepData, PATIENT, plan, restoreAll } from './support.js';

const STEPS = 14;
const SHARDS = ['home', 's2', 's3'];
const PLAYERS = ['ann', 'bob', 'cem', 'dia', 'eve', 'fay'];

class History {
  backups = { home: [], s2: [], s3: [] };
  abandoned = { home: [], s2: [], s3: [] };
  trace = [];

  constructor(site, seed) {
    this.site = site;
    this.random = seededRandom(seed);
  }

  note(...words) {
    this.trace.push(words.join(' '));
  }

  async play() {
    for (const player of PLAYERS.filter(() => this.random.int(2) === 0)) {
      const [shard, via] = [this.random.pick(SHARDS), this.site.shards[this.random.pick(SHARDS)]];
      const { status } = await once(via, 'platform', 'POST', '/v1/players', { id: player, shard });
      await once(via, 'gateway', 'POST', '/v1/deposits', { ...bet(player), gateway: 'bank' });
      this.note('play', player, shard, status);
    }
  }

  async backUp(shard) {
    this.backups[shard].push(await this.site.backUp(shard));
  }

  async restoreShard(shard, index) {
    const cluster = this.site.shards[shard];
    this.note('restore', shard, index);
    await cluster.nodes[0].kill();
    this.abandoned[shard].push(keepData(cluster.nodes[0]));
    await restoreAll([cluster], await plan(cluster, this.backups[shard][index]));
  }

  async restore() {
    for (const shard of this.random.pick([['home'], ['s2'], ['s3'], ['home', 's2'], ['home', 's3'], SHARDS])) {
      const { length } = this.backups[shard];
      await this.backUp(shard); // of a history that is about to be abandoned
      await this.restoreShard(shard, this.random.pick([0, length - 1, this.random.int(length)]));
    }
    await this.play();
    await this.repair();
    await this.play();
  }

  /** A replaced cluster takes the place of its successor for a while. */
  async comeBack() {
    const shard = this.random.pick(SHARDS);
    const [node] = this.site.shards[shard].nodes;
    if (this.abandoned[shard].length === 0) return;
    const restart = async (putBack) => {
      await putBack();
      node.start();
      await waitFor('a leader', async () => (await node.request('operator', 'GET', '/v1/cluster')).body.ready);
    };
    this.note('return', shard);
    await node.kill();
    const successor = keepData(node);
    await restart(this.random.pick(this.abandoned[shard]));
    await this.play();
    assert.notEqual((await this.site.home.ctl('shard', 'repair', '--timeout', '2s')).code, 0);
    await this.assertOneShardEach();
    await restart(successor);
  }

  /** Takes each shard that a repair names back to its first backup, which has no player. */
  async repair() {
    for (;;) {
      const { code, stderr } = await this.site.home.ctl('shard', 'repair', ...PATIENT);
      await this.assertOneShardEach();
      if (code === 0) break;
      this.note('  refused:', stderr.trim());
      await this.restoreShard(stderr.match(/on two shards.*Restore shard (\w+)/)[1], 0);
    }
    await this.site.home.ctlOk('cluster', 'open', '--force', ...PATIENT);
    assert.deepEqual(JSON.parse(await this.site.home.ctlOk('--json', 'shard', 'duplicates', ...PATIENT)).duplicates, []);
  }

  async assertOneShardEach() {
    for (const player of PLAYERS) {
      const wins = await Promise.all(SHARDS.map((shard) => once(this.site.shards[shard], 'provider', 'POST', '/v1/wins', bet(player))));
      const served = new Set(wins.filter(({ status }) => status < 300).map(({ headers }) => headers['florin-shard']));
      assert.ok(served.size <= 1, `${player} is served by ${[...served]}`);
    }
  }

  async run() {
    for (const shard of SHARDS) await this.backUp(shard);
    for (let i = 0; i < STEPS; i++) {
      await this[this.random.pick(['restore', 'restore', 'restore', 'play', 'comeBack'])]();
      await this.assertOneShardEach();
    }
    await this.site.home.ctlOk('verify', ...PATIENT);
  }
}

const [first, last = first] = (process.env.SEEDS ?? '1').split('-').map(Number);
for (let seed = first; seed <= last; seed++) {
  test(`seed ${seed}`, async (t) => {
    const site = await startSite({});
    const history = new History(site, seed);
    t.after(() => site.stop());
    try {
      await history.run();
    } catch (error) {
      t.diagnostic(history.trace.join('\n'));
      throw error;
    }
    t.diagnostic(`refusals: ${history.trace.filter((line) => line.includes('refused')).length}`);
  });
}
