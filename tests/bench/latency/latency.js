// How many syncs and round trips a bet and a balance take: node latency.js RUNS SECONDS
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Agent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { importPlayers, median } from '../reports/support.js';
import { call } from '../stress/client.js';
import { measureDelays, startDistant } from '../support/distant.js';
import { printTable, range } from '../support/launch.js';

/** @typedef {{ request: 'bet' | 'balance', on: 'leader' | 'follower', betsPerS: number, goal?: number }} Row */
/** @typedef {{ title: string, delays: import('../support/distant.js').Delays, unit: string, rows: Row[] }} Profile */

const PLAYERS = 1000;
const BALANCES_PER_S = 50;
const WARM_UP_S = 2;

/** @type {Profile[]} */
const PROFILES = [
  {
    title: 'syncs of 20 ms',
    delays: { syncUs: 20_000 },
    unit: 'syncs',
    rows: [
      { request: 'bet', on: 'leader', betsPerS: 100, goal: 1.7 },
      { request: 'bet', on: 'follower', betsPerS: 300, goal: 1.7 },
      { request: 'balance', on: 'follower', betsPerS: 0, goal: 0.3 },
      { request: 'balance', on: 'follower', betsPerS: 300, goal: 1 },
    ],
  },
  {
    title: 'round trip of 30 ms',
    delays: { roundTripUs: 30_000 },
    unit: 'round trips',
    rows: [
      { request: 'bet', on: 'leader', betsPerS: 100, goal: 1.3 },
      { request: 'bet', on: 'leader', betsPerS: 300, goal: 1.3 },
      { request: 'bet', on: 'follower', betsPerS: 300, goal: 2.3 },
      { request: 'balance', on: 'leader', betsPerS: 300 },
    ],
  },
];

/**
 * The latencies of an open loop, from each request's due time. Arrivals are random, because even ones fall into step with the syncs.
 * @type {(perS: number, seconds: number, send: () => Promise<number | string>) => Promise<number[]>}
 */
async function openLoop(perS, seconds, send) {
  const began = performance.now();
  const gapMs = () => (-1000 * Math.log(1 - Math.random())) / perS;
  const requests = [];
  for (let dueMs = gapMs(); dueMs < 1000 * seconds; dueMs += gapMs()) {
    const earlyMs = began + dueMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    requests.push(send().then((status) => (status === 200 ? performance.now() - began - dueMs : Infinity)));
  }
  return Promise.all(requests);
}

/** @type {(cluster: object, row: Row, seconds: number) => Promise<number>} */
async function medianMs(cluster, { request, on, betsPerS }, seconds) {
  const leader = await cluster.leader();
  const { url } = on === 'leader' ? leader : cluster.nodes.find((node) => node !== leader);
  const target = { url, agent: new Agent({ keepAlive: true }) };
  const key = cluster.keys.provider;
  const player = () => `p${Math.floor(PLAYERS * Math.random())}`;
  const bet = () => JSON.stringify({ id: randomUUID(), player: player(), currency: 'EUR', amount: '1' });
  const [bets, balances] = await Promise.all([
    openLoop(betsPerS, seconds, () => call(target, '/v1/bets', { key, body: bet() })),
    openLoop(request === 'balance' ? BALANCES_PER_S : 0, seconds, () => call(target, `/v1/players/${player()}/balances`, { key })),
  ]);
  target.agent.destroy();
  return median(request === 'bet' ? bets : balances);
}

/** @type {(profile: Profile, runs: number, seconds: number) => Promise<(string | number)[][]>} */
async function measure({ title, delays, unit, rows }, runs, seconds) {
  const { syncMs, roundTripMs } = await measureDelays(delays);
  const unitMs = delays.syncUs ? syncMs : roundTripMs;
  const cluster = await startDistant(delays);
  const results = rows.map(() => []);
  try {
    await importPlayers(cluster, PLAYERS);
    await medianMs(cluster, { request: 'bet', on: 'leader', betsPerS: 300 }, WARM_UP_S);
    for (let run = 0; run < runs; run++) {
      for (const [i, row] of rows.entries()) results[i].push(await medianMs(cluster, row, seconds));
    }
  } finally {
    await cluster.stop();
  }
  return rows.map(({ request, on, betsPerS, goal = '' }, i) => [
    `${title} (measured: ${unitMs.toFixed(1)})`,
    `${request} on ${on === 'leader' ? 'the' : 'a'} ${on}`,
    betsPerS,
    median(results[i]).toFixed(1),
    `${range(results[i].map((ms) => ms / unitMs), 2)} ${unit}`,
    goal,
  ]);
}

const [runs, seconds] = process.argv.slice(2).map(Number);
assert.ok(Number.isInteger(runs) && runs >= 1 && seconds >= 1, 'RUNS and TIME must be at least 1');
const table = [];
for (const profile of PROFILES) table.push(...(await measure(profile, runs, seconds)));
printTable(['Delay', 'Request', 'Bets/s', 'Median (ms)', 'Median of the runs (min to max)', 'Goal'], table);
