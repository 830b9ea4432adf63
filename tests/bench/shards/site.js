// Fills a deployment with players and providers, and counts the work that its shards do.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { metric } from '../../e2e/support/log.js';
import { importPlayers } from '../reports/support.js';

export const PLAYERS = 4000;
const PROVIDERS = 20;
/** The nth provider sends 1/n of what the largest sends, which gives the largest this share. */
const LARGEST_PERCENT = 28;

/** @type {(values: number[]) => number} */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/**
 * Also fills every node's placement cache.
 * @param {object} site
 * @returns {Promise<string>} The keys for `sendLoad`. Each is listed in proportion to its provider's size.
 */
export async function fill({ home, nodes }) {
  const keys = [];
  for (let rank = 1; rank <= PROVIDERS; rank++) {
    await home.ctlOk('provider', 'add', `studio${rank}`, '--require-session', 'no');
    const key = await home.addKey(`studio${rank}`, 'provider');
    keys.push(...Array(Math.round(LARGEST_PERCENT / rank)).fill(key));
  }
  await importPlayers(home, PLAYERS);
  for (const node of nodes) {
    const transactions = Array.from({ length: PLAYERS }, (_, i) =>
      ({ type: 'bet', id: randomUUID(), player: `p${i}`, currency: 'EUR', amount: '1' }));
    assert.equal((await node.request('provider', 'POST', '/v1/batches', { transactions })).status, 200);
  }
  return keys.join(',');
}

/** The calls that other shards have made to a node, with their probes. @param {object} node */
async function callsTo(node) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  const series = text.matchAll(/^florin_http_requests_total\{route="\/shard\/v1".* (\d+)$/gm);
  return sum([...series].map(([, count]) => Number(count)));
}

/** @param {object} site */
async function totals({ nodes, shards }) {
  const leaders = await Promise.all(Object.values(shards).map((cluster) => cluster.leader()));
  const total = async (of, read) => sum(await Promise.all(of.map(read)));
  return {
    calls: await total(nodes, callsTo),
    applied: await total(leaders, (node) => metric(node, 'florin_commands_applied_total')),
    booked: await total(leaders, (node) => metric(node, 'florin_applied_seq')),
  };
}

/**
 * Starts to count. A second copy of a command is applied, but books nothing.
 * @param {object} site
 * @returns {Promise<() => Promise<{ calls: number, applied: number, booked: number }>>} Gives the counts so far.
 */
export async function countWork(site) {
  const before = await totals(site);
  return async () => {
    const now = await totals(site);
    return { calls: now.calls - before.calls, applied: now.applied - before.applied, booked: now.booked - before.booked };
  };
}
