// One node with a casino's ledger, which can outlive a benchmark.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD, createCluster } from '../../e2e/support/cluster.js';
import { run, waitFor } from '../../e2e/support/util.js';
import { importPlayers } from '../reports/support.js';

export const PLAYERS = 100_000;
const GROWTH_STEP = 5_000_000;
export const DAY_MS = 86_400_000;
export const SINGLE = { connections: 64, batch: 0 };
export const BATCHES = { connections: 8, batch: 1024 };

export async function must(program, ...args) {
  const { code, stdout, stderr } = await run(program, args);
  assert.equal(code, 0, `${program}: ${stderr}`);
  return stdout;
}

class Ledger {
  constructor(cluster, folder) {
    this.cluster = cluster;
    this.folder = folder;
    [this.node] = cluster.nodes;
    this.node.dataDir = join(folder, 'node');
  }

  get storeBytes() {
    return statSync(join(this.node.dataDir, 'state/data.mdb')).size;
  }

  async metric(name) {
    const { text } = await this.node.request('operator', 'GET', '/metrics');
    return Number(new RegExp(`^florin_${name} (.*)$`, 'm').exec(text)[1]);
  }

  async reportsLag() {
    if (this.node.config.reports === 'no') return 0;
    return Math.max((await this.metric('applied_seq')) - (await this.metric('reports_seq')), 0);
  }

  indexed() {
    return waitFor('the reports', async () => (await this.reportsLag()) === 0, DAY_MS);
  }

  /** Resolves to { entries, seconds, p99Ms }. */
  async send({ connections, batch }, seconds, requests = 0) {
    const args = [this.node.port, this.cluster.keys.provider, PLAYERS, connections, batch, seconds, requests];
    return JSON.parse(await must(join(BUILD, 'tests/bench/bench_send'), '--mishaps', ...args));
  }

  async grow(entries) {
    while ((this.entries = await this.metric('applied_seq')) < entries) {
      const requests = Math.ceil(Math.min(entries - this.entries, GROWTH_STEP) / BATCHES.batch);
      const sent = await this.send(BATCHES, DAY_MS / 1000, requests);
      console.error(`${this.entries + sent.entries} entries, ${Math.round(sent.entries / sent.seconds)} a second, ` +
        `reports ${await this.reportsLag()} behind`);
    }
    await this.indexed();
  }
}

/** Creates or reuses the ledger in `folder`, grows it to `entries`, and stops its node. */
export async function openLedger(folder, entries, config = {}) {
  // Batches would otherwise leave a Raft log as large as the store.
  const cluster = await createCluster({ nodes: 1, config: { raft_trailing: 1000, secret_box_file: undefined, ...config } });
  const ledger = new Ledger(cluster, folder);
  const identity = join(folder, 'identity.json');

  if (existsSync(identity)) {
    const { id, keys, peerAddress } = JSON.parse(readFileSync(identity, 'utf8'));
    Object.assign(cluster, { id, keys });
    // A new member looks for this node at the address that the ledger has recorded.
    assert.ok(peerAddress, `an earlier version made this ledger: remove ${folder}`);
    ledger.node.peerAddress = peerAddress;
    await ledger.node.start().ready();
  } else {
    mkdirSync(folder, { recursive: true });
    await cluster.start();
    await cluster.seed();
    await importPlayers(cluster, PLAYERS);
    writeFileSync(identity, JSON.stringify({ id: cluster.id, keys: cluster.keys, peerAddress: ledger.node.peerAddress }), { mode: 0o600 });
  }
  await ledger.grow(entries);
  await ledger.node.stop();
  return ledger;
}
