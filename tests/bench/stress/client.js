// The measured client: an open loop of single bets, and the figures of one run.
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import http from 'node:http';
import https from 'node:https';

export const DEADLINE_MS = 2000;

/** @typedef {{ url: string, agent?: http.Agent, localAddress?: string }} Target */
/** @typedef {{ dueMs: number, tookMs: number, status: number | string }} Sample */
/** @typedef {{ targets: Target[], key: string | string[], players: string[], rate: number, currency?: string }} Load */

/**
 * One request, never retried. Resolves to its status, to 'late', or to the code of a network error.
 * At the deadline it closes the connection, as a provider does.
 * @param {Target} target
 * @param {string} path
 * @param {{ key?: string, body?: string, deadlineMs?: number }} [options]
 * @returns {Promise<number | string>}
 */
export function call({ url, agent, localAddress }, path, { key, body, deadlineMs = DEADLINE_MS } = {}) {
  const headers = {
    ...(key && { authorization: `Bearer ${key}` }),
    ...(body && { 'content-type': 'application/json' }),
  };
  const options = { method: body ? 'POST' : 'GET', headers, agent, localAddress };
  return new Promise((resolve) => {
    const request = (url.startsWith('https:') ? https : http).request(url + path, options);
    const timer = setTimeout(() => {
      resolve('late');
      request.destroy();
    }, deadlineMs);
    const end = (status) => {
      clearTimeout(timer);
      resolve(status);
    };
    const fail = (error) => end(error.code ?? error.message);
    request.on('error', fail).on('response', (response) => {
      response.on('error', fail).on('end', () => end(response.statusCode)).resume();
    });
    request.end(body);
  });
}

/**
 * Sends each bet when it is due, to the targets in turn, and with the keys in turn. Latency counts from the due time.
 * @param {Load} load
 * @param {number} seconds
 * @param {AbortSignal} [signal] Ends the run early.
 */
export async function openLoop({ targets, key, players, rate, currency = 'EUR' }, seconds, signal) {
  const keys = [key].flat();
  const began = performance.now();
  const bet = async (i, dueMs) => {
    const id = randomUUID();
    const body = JSON.stringify({ id, player: players[i % players.length], currency, amount: '1', round: id });
    const status = await call(targets[i % targets.length], '/v1/bets', { key: keys[i % keys.length], body });
    const tookMs = performance.now() - began - dueMs;
    return { dueMs, tookMs, status: tookMs > DEADLINE_MS ? 'late' : status };
  };
  const bets = [];
  for (let i = 0; i < rate * seconds && !signal?.aborted; i++) {
    const dueMs = (1000 * i) / rate;
    const earlyMs = began + dueMs - performance.now();
    // A loop that is late must still read responses, or they would count as slow.
    await (earlyMs > 0 ? sleep(Math.ceil(earlyMs)) : nextTurn());
    bets.push(bet(i, dueMs));
  }
  return new Run(await Promise.all(bets), Math.min(seconds, bets.length / rate));
}

/** @type {(sample: Sample) => number} */
const latencyMs = ({ status, tookMs }) => (status === 200 ? tookMs : Infinity);

/** A bet that is not served counts as infinitely slow. */
export class Run {
  /** @param {Sample[]} samples In the order in which they were due. @param {number} seconds */
  constructor(samples, seconds) {
    this.samples = samples;
    this.seconds = seconds;
    this.served = samples.filter(({ status }) => status === 200);
    this.share = this.served.length / samples.length;
    const sorted = samples.map(latencyMs).sort((a, b) => (a === b ? 0 : a - b));
    this.medianMs = sorted[sorted.length >> 1];
    this.p99Ms = sorted[Math.ceil(0.99 * sorted.length) - 1];
    this.slowestMs = sorted.at(-1);
  }

  /** The longest time in which no bet was answered with 200. */
  get outageMs() {
    const times = [0, ...this.served.map(({ dueMs, tookMs }) => dueMs + tookMs), 1000 * this.seconds].sort((a, b) => a - b);
    return times.reduce((longest, time, i) => Math.max(longest, time - (times[i - 1] ?? 0)), 0);
  }

  /** When the last bet that failed or took over `limitMs` was due, or 0. @param {number} limitMs */
  lastSlowMs(limitMs) {
    return this.samples.findLast((sample) => latencyMs(sample) > limitMs)?.dueMs ?? 0;
  }

  /** For example "200: 950, 503: 40, late: 10". */
  get statuses() {
    const counts = {};
    for (const { status } of this.samples) counts[status] = (counts[status] ?? 0) + 1;
    return Object.entries(counts).map(([status, count]) => `${status}: ${count}`).join(', ');
  }
}

/** Rounds down, so that 100.0% means all. @type {(share: number) => string} */
export const percent = (share) => `${(Math.floor(1000 * share) / 10).toFixed(1)}%`;
/** @type {(ms: number) => string} */
export const inMs = (ms) => (ms === Infinity ? 'unserved' : `${ms.toFixed(0)} ms`);
/** @type {(ms: number) => string} */
export const inSeconds = (ms) => `${(ms / 1000).toFixed(1)} s`;
