// Clusters whose logs are short and whose copies are slow.
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { metric } from '../support/log.js';
import { waitFor } from '../support/util.js';

export const COMPACTING = {
  http_threads: 16, reports: 'no', raft_trailing: 2, segment_bytes: '512KiB', checkpoint_interval: '200ms',
};

export const copiesOf = (node) => node.log().match(/fetching the state from the leader/g)?.length ?? 0;

export const newBet = () => ({ id: randomBytes(8).toString('hex'), player: 'alice', currency: 'EUR', amount: '0.00001' });

export const bet = (cluster) => cluster.ok('provider', 'POST', '/v1/bets', newBet());

/** Adds bets that do not compress. */
export async function growStore(cluster, megabytes) {
  for (let i = 0; i < 5 * megabytes; i++) {
    const transactions = Array.from({ length: 250 }, () => ({ type: 'bet', ...newBet(), metadata: { text: randomBytes(660).toString('base64') } }));
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
}

/** Bets until a metric of each running node has passed the present end of the log. */
export async function betUntilPast(cluster, name) {
  const end = await metric(await cluster.leader(), 'florin_commit_index');
  for (const node of cluster.running) {
    await waitFor(`${name} of node ${node.id}`, async () => (await bet(cluster)) && (await metric(node, name)) > end + 5);
  }
}

export const lead = (cluster, node) =>
  waitFor(`node ${node.id} to lead`, async () => (await cluster.ctlOk('cluster', 'transfer', node.id), (await cluster.leader()) === node));

/** Damages the node's third oldest log segment. @param {{dataDir: string}} node */
export function flipHeldBit(node) {
  const folder = join(node.dataDir, 'raft');
  const path = join(folder, readdirSync(folder).filter((name) => name.endsWith('.seg')).sort()[2]);
  const bytes = readFileSync(path);
  bytes[100_000] ^= 1;
  writeFileSync(path, bytes, { flag: 'r+' });
}
