// Cases in which another client is heavy.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

import { metric } from '../../e2e/support/log.js';
import { run } from '../../e2e/support/util.js';
import { call, inMs, inSeconds } from './client.js';
import { startBehindProxies } from './haproxy.js';
import { asBeforeMs, PLAYERS } from './trial.js';

/** @typedef {import('./trial.js').Trial} Trial */

/** @type {(counts: Record<string, number>) => string} */
export const listed = (counts) => Object.entries(counts).map(([what, count]) => `${what}: ${count}`).join(', ') || 'nothing ended';

/** Adds the provider noisy, and returns what neighbour.js needs to bet as it. @param {object[]} nodes */
export async function addNoisyProvider(nodes) {
  const [{ cluster }] = nodes;
  await cluster.ctlOk('provider', 'add', 'noisy', '--require-session', 'no');
  const key = await cluster.addKey('noisy', 'provider');
  return { key, ports: nodes.map(({ port }) => port), players: PLAYERS };
}

/**
 * Both providers use the same nodes.
 * @param {Trial} trial
 * @param {object[]} nodes
 * @param {{ kind: string, syncMs?: number, connections: number, size?: number }} neighbour
 * @param {() => void} judge
 */
async function besideProvider(trial, nodes, { kind, syncMs = 0, ...options }, judge) {
  const noisy = await addNoisyProvider(nodes);
  const load = trial.load(nodes, 50);
  await trial.runHealthy(load);
  for (const node of trial.site.nodes) trial.disks.slow(node, syncMs);
  const stop = await trial.neighbour(kind, { ...noisy, ...options });
  await trial.runSick(load);
  judge();
  trial.note(`the other provider's requests: ${listed(await stop())}`);
  await trial.checkLeaderChanges(0);
  trial.noteLog(/\bnoisy\b/);
}

/** Each node admits requests by itself, so all connections go to one. @param {Trial} trial */
async function retries(trial) {
  const leader = await (await trial.start()).leader();
  await besideProvider(trial, [leader], { kind: 'singles', syncMs: 50, connections: 500 }, () => trial.checkAllServed());
}

/** @param {Trial} trial */
async function batches(trial) {
  const { nodes } = await trial.start();
  await besideProvider(trial, nodes, { kind: 'batches', connections: 32, size: 8000 }, () => trial.checkP99(300));
}

const HISTORY = '/v1/players/regular/transactions?limit=1000';

/** Books 1,000 bets of the player regular, far enough apart that each needs its own read. @param {object} cluster */
async function bookHistory(cluster) {
  await cluster.addPlayer('regular', '1000');
  for (let batch = 0; batch < 10; batch++) {
    const transactions = Array.from({ length: 4000 }, (_, i) => {
      const player = i % 40 === 0 ? 'regular' : PLAYERS[i % PLAYERS.length];
      return { type: 'bet', id: `old-${batch}-${i}`, player, currency: 'EUR', amount: '1' };
    });
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
  // This check comes before the restart. A node keeps the results of slow reads, so after the
  // restart it would spare the measured lists their reads.
  assert.equal((await cluster.ok('platform', 'GET', HISTORY)).transactions.length, 1000);
  // A clean stop moves the memtable into the store.
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  await Promise.all(cluster.nodes.map((node) => node.start().ready()));
}

/** @param {Trial} trial */
async function history(trial) {
  const cluster = await trial.start();
  await bookHistory(cluster);
  const leader = await cluster.leader();
  const load = { ...trial.load(cluster.nodes, 50), players: PLAYERS.slice(0, 20) };
  for (const node of cluster.nodes) trial.disks.slowReads(node, 1);
  await trial.runHealthy(load);
  const running = trial.runSick(load);
  const statuses = {};
  let longestMs = 0;
  for (const until = performance.now() + 1000 * trial.seconds; performance.now() < until; await sleep(500)) {
    const began = performance.now();
    const status = await call({ url: leader.url }, HISTORY, { key: cluster.keys.platform, deadlineMs: 30_000 });
    statuses[status] = (statuses[status] ?? 0) + 1;
    longestMs = Math.max(longestMs, performance.now() - began);
  }
  await running;
  trial.checkP99(asBeforeMs(trial.healthy));
  trial.check(Object.keys(statuses).join() === '200', `lists: ${listed(statuses)}; the longest took ${inSeconds(longestMs)}`, 'all 200');
  const pauses = await metric(leader, 'florin_query_pauses_total');
  trial.check(pauses >= 400, `the lists paused for the disk ${pauses} times`, 'at least 400, or they read little');
  await trial.checkLeaderChanges(0);
  trial.noteLog(/main loop was blocked|route=\S*transactions/);
}

/** @param {Trial} trial */
async function handshakes(trial) {
  const OPEN_CONNECTIONS = 32;
  const selfSigned = 'req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=stress -addext subjectAltName=IP:127.0.0.1';
  const cluster = await trial.start({
    async prepare({ nodes, dir, basePort }) {
      assert.equal((await run('openssl', selfSigned.split(' '), { cwd: dir })).code, 0);
      const files = { https_certificate_file: 'tls.crt', https_key_file: 'tls.key' };
      Object.assign(nodes[0].config, { https_listen: `127.0.0.1:${basePort + 20}`, ...files });
    },
  });
  const port = cluster.basePort + 20;
  const ca = readFileSync(cluster.path('tls.crt'), 'utf8');
  const agent = new Agent({ ca, keepAlive: true, maxSockets: OPEN_CONNECTIONS, scheduling: 'fifo' });
  trial.defer(() => agent.destroy());
  const target = { url: `https://127.0.0.1:${port}`, agent };
  await Promise.all(Array.from({ length: OPEN_CONNECTIONS }, () => call(target, '/readyz')));
  const load = { ...trial.load([], 50), targets: [target] };
  await trial.runHealthy(load);
  const stop = await trial.neighbour('handshakes', { port, ca, connections: 1500 });
  const { slowestMs } = await trial.runSick(load);
  trial.check(slowestMs < 200, `the slowest bet: ${inMs(slowestMs)}`, 'under 200 ms');
  trial.note(`the newcomers: ${listed(await stop())}`);
  trial.noteLog(/TLS handshakes/);
}

/** @param {Trial} trial */
async function idleConnections(trial) {
  const { port, ca, newClient } = await startBehindProxies(trial);
  const load = { ...trial.load([], 50), targets: newClient(2) };
  await trial.runHealthy(load);
  load.targets[0].agent.destroy();
  const stop = await trial.neighbour('idle', { port, ca, connections: 3000 });
  await trial.runSick({ ...load, targets: newClient(2) });
  trial.checkAllServed();
  const counts = await stop();
  trial.check(counts.handshakes === 3000, `the idle connections at the end: ${listed(counts)}`, '3,000 handshakes');
}

/** @type {import('./trial.js').Case[]} */
export const NEIGHBOUR_CASES = [
  { name: 'retries', title: 'syncs take 50 ms, and another provider retries on 500 connections', run: retries },
  { name: 'batches', title: 'another provider sends 32 parallel batches of 8,000', run: batches },
  { name: 'history', title: 'store reads take 1 ms, and staff list 1,000 old transactions', run: history },
  { name: 'handshakes', title: '1,500 TLS handshakes arrive together', run: handshakes },
  { name: 'idle', title: 'HAProxy has 3,000 idle connections, and a new client arrives', seconds: 6, run: idleConnections },
];
