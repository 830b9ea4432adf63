// A sharded deployment for one test file.
//
//   const site = await startShards(2, { nodes: 1 }); // shards "home" and "s2"
//   after(() => site.stop());
//   await site.addPlayer('bob', 's2', '100');
//   await site.shards.s2.ok('provider', 'POST', '/v1/bets', { ... });
import { readFileSync } from 'node:fs';

import { createCluster, startCluster } from './cluster.js';

export const urlsOf = (cluster) => cluster.nodes.map((node) => node.url);

export class Deployment {
  #clusters;

  constructor(home, options) {
    this.home = home;
    this.options = options;
    this.shards = { home };
    this.#clusters = [home];
  }

  get nodes() {
    return Object.values(this.shards).flatMap((cluster) => cluster.nodes);
  }

  /** A running, empty cluster. By default it has the home shard's secret_box_file.
   * `prepare(cluster)` runs before its nodes start. */
  async startCandidate({ boxKey = readFileSync(this.home.path('box.key')), prepare, ...options } = {}) {
    const cluster = await createCluster({ ...this.options, ...options });
    this.#clusters.push(cluster);
    cluster.write('box.key', boxKey);
    await prepare?.(cluster);
    await cluster.start();
    return cluster;
  }

  async addShard(id, candidate) {
    const cluster = candidate ?? (await this.startCandidate());
    await this.home.ctlOk('shard', 'add', id, ...urlsOf(cluster), '--timeout', '90s');
    cluster.keys = this.home.keys;
    this.shards[id] = cluster;
    return cluster;
  }

  async addPlayer(id, shard, amount) {
    await this.home.request('platform', 'POST', '/v1/players', { id, shard });
    await this.home.addPlayer(id, amount);
  }

  /** Every entry of one shard's ledger. */
  async ledger(shard) {
    const entries = [];
    for (let from = 1; from !== null; ) {
      const path = `/v1/ledger?shard=${shard}&from=${from}&limit=1000`;
      const page = await this.home.ok('operator', 'GET', path);
      entries.push(...page.entries);
      from = page.next;
    }
    return entries;
  }

  /** The items of all pages of a list. `path` has a query string. */
  async list(path, member) {
    const items = [];
    for (let cursor = ''; ; ) {
      const page = await this.home.ok('auditor', 'GET', path + cursor);
      items.push(...page[member]);
      if (page.next === null) return items;
      cursor = `&after=${encodeURIComponent(page.next)}`;
    }
  }

  async stop() {
    await Promise.all(this.#clusters.map((cluster) => cluster.stop()));
  }
}

/** A seeded home shard and shards s2, s3 and so on. The options are those of startCluster. */
export async function startShards(count, options = {}) {
  const site = new Deployment(await startCluster(options), options);
  try {
    for (let number = 2; number <= count; number++) await site.addShard(`s${number}`);
  } catch (error) {
    await site.stop();
    throw error;
  }
  return site;
}
