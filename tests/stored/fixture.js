// Runs this build on a fixture. record/record.js says what a fixture holds.
import { existsSync } from 'node:fs';

import { fakeClock } from '../e2e/support/clock.js';
import { createCluster } from '../e2e/support/cluster.js';
import { Deployment } from '../e2e/support/shards.js';
import { takeData, unpack } from '../e2e/support/stored.js';
import { BASE_PORTS } from './ports.js';

class Fixture extends Deployment {
  #clocks = [];

  path(name) {
    return this.home.path(`stored/${name}`);
  }

  has(name) {
    return existsSync(this.path(name));
  }

  get isSharded() {
    return 's2' in this.shards;
  }

  add(shard, cluster) {
    takeData(cluster, this.path(shard), { id: this.expected.shards[shard].id, keys: this.expected.keys });
    this.shards[shard] = cluster;
    this.#clocks.push(fakeClock(cluster));
  }

  /** Sets the clocks of the nodes to a Unix time in milliseconds. */
  setClocks(time) {
    for (const clock of this.#clocks) clock.set(Math.ceil((time - Date.now()) / 1000));
  }

  /** Gives the nodes the configuration files that the release ran with. */
  useStoredConfigs() {
    for (const node of this.nodes) node.writeConfig = () => node.cluster.path('node1.conf');
  }

  start() {
    return Promise.all(this.nodes.map((node) => node.start().ready()));
  }

  ledger(shard) {
    return this.isSharded ? super.ledger(shard) : this.home.ledger();
  }

  async stop() {
    await Promise.all(Object.values(this.shards).map((cluster) => cluster.stop()));
  }
}

/** The nodes are not started yet. Their clocks show the time of the recording, and they stop with the test. */
export async function openFixture(t, name) {
  const create = (shard) => createCluster({ nodes: 1, basePort: BASE_PORTS[shard], config: { http_threads: 32, request_timeout: '30s' } });
  const site = new Fixture(await create('home'));
  t.after(() => site.stop());
  site.expected = unpack(name, site.path(''));
  for (const shard of Object.keys(site.expected.shards)) site.add(shard, site.shards[shard] ?? (await create(shard)));
  site.setClocks(site.expected.time);
  return site;
}
