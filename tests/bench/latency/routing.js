// The way of a bet through the sample HAProxy and the TypeScript client.
// Syncs and round trips between the hosts take 2 ms. Each run has another leader.
//
// usage: routing.js RUNS SECONDS
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ROOT } from '../../e2e/support/cluster.js';
import { importPlayers, median } from '../reports/support.js';
import { call } from '../stress/client.js';
import { startProxies, trustProxies } from '../stress/haproxy.js';
import { startDistant } from '../support/distant.js';
import { printTable, range } from '../support/launch.js';

/** @typedef {(body: object) => Promise<unknown>} Send */

const RATE = 200;
const PLAYERS = 1000;
const WARM_SECONDS = 3;
const [runs, seconds] = process.argv.slice(2).map(Number);
assert.ok(runs > 0 && seconds > 0, 'RUNS and TIME are positive numbers');

const cleanups = [];
const defer = (cleanup) => cleanups.unshift(cleanup);
const cluster = await startDistant({ syncUs: 2000, roundTripUs: 2000 }, { prepare: trustProxies, config: { http_threads: undefined } });
const key = cluster.keys.provider;

/** @type {() => Promise<Send>} */
async function throughProxy() {
  const [target] = (await startProxies(cluster, { defer }, { roundTripUs: 2000 })).newClient(16);
  return async (body) => assert.equal(await call(target, '/v1/bets', { key, body: JSON.stringify(body) }), 200);
}

/** A client stays with the endpoint that answers, so three clients begin with one node each. @type {(path: string) => Promise<Send>} */
async function throughClient(path) {
  const { Florin } = await import(path);
  const urls = cluster.nodes.map(({ url }) => url);
  const clients = urls.map((_, i) => new Florin({ endpoints: [...urls.slice(i), ...urls.slice(0, i)], key }));
  let sent = 0;
  return (body) => clients[sent++ % clients.length].post('/v1/bets', { body });
}

/** The bets that a node has answered. @param {object} node */
async function answered(node) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return [...text.matchAll(/^florin_http_requests_total\{.*bets.*\} (\d+)$/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
}

/** An open loop. Resolves to the milliseconds of each bet. @type {(send: Send, seconds: number) => Promise<number[]>} */
async function sendBets(send, duration) {
  const began = performance.now();
  const bets = [];
  for (let i = 0; i < RATE * duration; i++) {
    await sleep(Math.max(began + (1000 * i) / RATE - performance.now(), 0));
    const sentAt = performance.now();
    bets.push(send({ id: randomUUID(), player: `p${i % PLAYERS}`, currency: 'EUR', amount: '1' }).then(() => performance.now() - sentAt));
  }
  return Promise.all(bets);
}

try {
  await importPlayers(cluster, PLAYERS);
  const rows = [
    ['HAProxy', await throughProxy()],
    ['client', await throughClient(join(ROOT, 'api/clients/typescript/dist/index.js'))],
  ].map(([name, send]) => ({ name, send, shares: [], mediansMs: [] }));
  for (let i = 0; i < runs; i++) {
    await cluster.ctlOk('cluster', 'transfer');
    const leader = await cluster.leader();
    for (const { send, shares, mediansMs } of rows) {
      await sendBets(send, WARM_SECONDS);
      const before = await answered(leader);
      const times = await sendBets(send, seconds);
      shares.push((100 * ((await answered(leader)) - before)) / times.length);
      mediansMs.push(median(times));
    }
  }
  printTable(['Through', 'Straight to the leader (%)', 'Median (ms)'], rows.map(({ name, shares, mediansMs }) => [name, range(shares), range(mediansMs, 1)]));
} finally {
  for (const cleanup of cleanups) await cleanup();
  await cluster.stop();
}
