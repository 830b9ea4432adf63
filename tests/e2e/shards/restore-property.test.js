// Backups, restores, repairs and drills in a seeded order. SEEDS=1-50 runs others than 1 and 2.
// Even seeds run at feature level 2.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { seededRandom } from '../support/util.js';
import { accepts, once, startSite } from './restoring.js';
import { balance, bet } from './support.js';

const STEPS = 20;
const SHARDS = ['home', 's2', 's3'];
const PLAYERS = ['ann', 'bob', 'cem', 'dia'];

const levelOf = (seed) => 2 + (seed % 2);

class History {
  backups = { home: [], s2: [], s3: [] };
  keys = [];
  trace = [];

  constructor(site, seed) {
    this.site = site;
    this.level = levelOf(seed);
    this.random = seededRandom(seed);
  }

  note(...words) {
    this.trace.push(words.join(' '));
  }

  get entry() {
    return this.site.shards[this.random.pick(SHARDS)];
  }

  everywhere(probe) {
    return Promise.all(SHARDS.map((shard) => probe(this.site.shards[shard], shard)));
  }

  // Between a restore and its repair, any of these requests may fail.

  async play() {
    for (const player of PLAYERS) if (this.random.int(2) === 0) await this.playAs(player);
  }

  async playAs(player) {
    const [shard, via] = [this.random.pick(SHARDS), this.entry];
    const deposit = { ...bet(player), id: `${player}-${this.random.int(3)}`, amount: '100', gateway: 'bank' };
    const { status } = await once(via, 'platform', 'POST', '/v1/players', { id: player, shard });
    await once(via, 'gateway', 'POST', '/v1/deposits', deposit);
    await once(via, 'provider', 'POST', '/v1/bets', bet(player));
    this.note('play', player, shard, status);
  }

  async exclude() {
    const player = this.random.pick(PLAYERS);
    const body = { status: 'self_excluded' };
    const { status } = await once(this.entry, 'platform', 'PATCH', `/v1/players/${player}`, body);
    this.note('exclude', player, status);
  }

  async revoke(via = this.entry) {
    const key = this.random.pick(this.keys);
    const path = `/v1/keys/${key.split('.')[0]}`;
    const { status, body } = await once(via, 'operator', 'PATCH', path, { disabled: true });
    this.note('revoke', this.keys.indexOf(key), status);
    for (const { id, applied } of body.shards ?? []) {
      assert.ok(!applied || !(await accepts(this.site.shards[id], key)), `${id} accepts a revoked key`);
    }
  }

  async backUp(shard = this.random.pick(SHARDS)) {
    this.note('backup', shard, this.backups[shard].length);
    this.backups[shard].push(await this.site.backUp(shard));
  }

  pickBackup(shard) {
    const { length } = this.backups[shard];
    const index = this.random.pick([0, length - 1, length - 1, this.random.int(length)]);
    this.note('  from', shard, index);
    return this.backups[shard][index];
  }

  async restore() {
    const move = this.random.int(4) === 0;
    this.note('restore', move ? 'at new addresses' : 'in place');
    for (const shard of this.random.pick([['home'], ['s2'], ['s3'], ['home', 's2'], SHARDS])) {
      const file = this.pickBackup(shard);
      await this.backUp(shard); // of a history that is about to be abandoned
      await this.site.restore(shard, file, { move });
    }
    if (move || this.random.int(3) > 0) await this.repair();
    await this.play();
  }

  /** Someone follows the advice of a copy, while its original runs or is briefly down. */
  async drill() {
    const shard = this.random.pick(['home', 'home', 's2']);
    const kind = this.random.pick(['drill', 'copy', 'copy', 'takeover']);
    const [original] = this.site.shards[shard].nodes;
    this.note(kind);
    await this.site.withCopy(this.pickBackup(shard), kind === 'drill' ? ['--drill'] : [], async (copy) => {
      if (kind === 'takeover') await original.kill();
      const { code } = await copy.ctl('shard', 'repair', '--timeout', '1s');
      if (kind === 'takeover') await original.start().ready();
      this.note('  repair exits with', code);
      if (kind === 'drill') assert.notEqual(code, 0);
    });
    await this.revoke();
  }

  /** What any shard's own state knows of exclusions and revocations. */
  async restrictions() {
    const excluded = new Set();
    const revoked = new Set();
    await this.everywhere(async (cluster) => {
      for (const player of PLAYERS) {
        const { body } = await once(cluster, 'platform', 'GET', `/v1/players/${player}`);
        if (body.status === 'self_excluded') excluded.add(player);
      }
      for (const key of this.keys) if (!(await accepts(cluster, key))) revoked.add(key);
    });
    return { excluded, revoked };
  }

  async repair() {
    this.note('repair');
    const { excluded, revoked } = await this.restrictions();
    await this.site.repair();
    for (const key of revoked) {
      assert.deepEqual(await this.everywhere((via) => accepts(via, key)), [false, false, false]);
    }
    const duplicates = await this.site.duplicates();
    await this.assertOneShardEach(excluded, PLAYERS.filter((name) => !duplicates.some(({ player }) => player === name)));
    for (const { player, strays } of duplicates) {
      const stakes = await this.everywhere((via) => once(via, 'provider', 'POST', '/v1/bets', bet(player)));
      assert.ok(strays.length === 0 || stakes.every(({ status }) => status >= 400), `${player} bets before the merge`);
      this.note('  merge', player);
      if (this.level < 3) assert.match((await this.site.home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home', '--timeout', '90s')).stdout, /feature_level +3/);
      const { code, stderr } = await this.site.merge(player);
      assert.equal(code, 0, stderr);
      await this.site.home.ctlOk('player', 'unfreeze', player, '--timeout', '90s');
      await this.assertOneShardEach(excluded, [player]);
      assert.equal(await balance(this.site.home, player), await this.distinctSum(player));
    }
    assert.equal(await this.adjustments(), 0, "the providers' and gateways' accounts are complete");
  }

  async assertOneShardEach(excluded, players = PLAYERS) {
    for (const player of players) {
      const served = await this.everywhere(async (via) => {
        const win = await via.request('provider', 'POST', '/v1/wins', bet(player));
        const stake = await via.request('provider', 'POST', '/v1/bets', bet(player));
        assert.ok(stake.status >= 400 || !excluded.has(player), `${player} bets despite an exclusion`);
        return win.status < 300 ? win.headers['florin-shard'] : 'nobody';
      });
      assert.equal(new Set(served).size, 1, `${player} is served by ${served}`);
    }
  }

  /** The player's transactions on all shards, each id counted once. */
  async distinctSum(player) {
    const signs = { deposit: 1, win: 1, bet: -1, correction: 0 };
    const entries = (await this.everywhere((_, shard) => this.site.ledger(shard))).flat();
    const own = entries.filter((entry) => entry.player === player && Number(entry.amount) > 0);
    const amounts = new Map(own.map(({ id, type, amount }) => [id, signs[type] * Number(amount)]));
    return [...amounts.values()].reduce((sum, amount) => sum + amount, 0);
  }

  /** The balance of house:adjustment over all shards. Only merges post to it here. */
  async adjustments() {
    const entries = (await this.everywhere((_, shard) => this.site.ledger(shard))).flat();
    const gain = ({ debit, credit, amount }) => ((credit === 'house:adjustment') - (debit === 'house:adjustment')) * Number(amount);
    return entries.flatMap(({ postings }) => postings).reduce((sum, posting) => sum + gain(posting), 0);
  }

  async run() {
    const weights = { restore: 6, play: 2, revoke: 2, exclude: 2, backUp: 1, drill: 2 };
    const steps = Object.entries(weights).flatMap(([step, n]) => Array(n).fill(step));
    for (let i = 0; i < 6; i++) this.keys.push(await this.site.home.addKey('demo', 'provider'));
    for (const shard of SHARDS) await this.backUp(shard);
    for (let i = 0; i < STEPS; i++) await this[this.random.pick(steps)]();
    await this.repair();
    await this.site.home.ctlOk('verify', '--timeout', '90s');
  }
}

const [first, last = first] = (process.env.SEEDS ?? '1-2').split('-').map(Number);
for (let seed = first; seed <= last; seed++) {
  test(`seed ${seed}`, async (t) => {
    const site = await startSite({ config: { initial_feature_level: levelOf(seed) } });
    const history = new History(site, seed);
    t.after(() => site.stop());
    try {
      await history.run();
    } catch (error) {
      t.diagnostic(history.trace.join('\n'));
      throw error;
    }
    t.diagnostic(`merges: ${history.trace.filter((line) => line.includes('merge')).length}`);
  });
}
