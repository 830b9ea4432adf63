// Helpers of the sharding tests.
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';

import { waitFor } from '../support/util.js';

/** The body of a new bet of 1 EUR. */
export const bet = (player) => ({ id: randomUUID(), player, currency: 'EUR', amount: '1' });

export async function balance(cluster, player) {
  const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${player}/balances`);
  return Number(balances[0].balance);
}

export async function statuses(cluster) {
  const { shards } = await cluster.ok('auditor', 'GET', '/v1/shards');
  return shards.map(({ status }) => status).join();
}

/** Replaces the data of a one-node shard by its file "backup", and opens it. */
export async function restore(cluster) {
  const [node] = cluster.nodes;
  await node.kill();
  rmSync(node.dataDir, { recursive: true });
  const { stderr } = await cluster.ctl('restore', 'backup', '--config', node.writeConfig());
  [cluster.id] = stderr.match(/(?<=ends with )restored-[0-9a-f]+/);
  await cluster.ctlOk('restore', 'backup', '--config', node.writeConfig());
  await node.start().ready();
  await cluster.open();
}

/** Runs `body` while a one-node shard is down. */
export async function without({ nodes: [node] }, body) {
  await node.kill();
  try {
    await body();
  } finally {
    await node.start().ready();
  }
}

/** Waits until a node knows that its cluster was replaced. From then on it is never ready. */
export const fenced = (node) =>
  waitFor('the fence', async () => {
    const { status, text } = await node.request(null, 'GET', '/readyz');
    return status === 503 && /replaced by another cluster/.test(text);
  });

export const idsIndexed = (cluster) =>
  waitFor('the sweep', async () => {
    const { shards } = await cluster.ok('auditor', 'GET', '/v1/shards');
    return shards.every((shard) => shard.ids_indexed);
  });

/** The value of one series, such as `name{label="value"}`, at a node. */
export async function metric(node, series) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  const line = text.split('\n').find((line) => line.startsWith(`${series} `));
  return line && Number(line.slice(series.length));
}

/** A shard's row in GET /v1/shards. */
export async function listed(cluster, shard) {
  const { shards } = await cluster.ok('auditor', 'GET', '/v1/shards');
  return shards.find(({ id }) => id === shard);
}
