// What one case runs in: its nodes and other processes, its two runs and its findings.
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { Agent } from 'node:http';

import { createCluster } from '../../e2e/support/cluster.js';
import { fakeDisks } from '../../e2e/support/disk.js';
import { metric } from '../../e2e/support/log.js';
import { Deployment } from '../../e2e/support/shards.js';
import { importPlayers } from '../reports/support.js';
import { inMs, openLoop, percent } from './client.js';

/** @typedef {import('./client.js').Load} Load */
/** @typedef {import('./client.js').Run} Run */
/** @typedef {{ name: string, title: string, seconds?: number, run: (trial: Trial) => Promise<void> }} Case */

export const PLAYERS = Array.from({ length: 1000 }, (_, i) => `p${i}`);
const HEALTHY_S = 4;
// The harness otherwise sets http_threads.
const DEFAULTS = { http_threads: undefined };

export class Trial {
  #cleanups = [];
  #logStarts = new Map();
  #electionsBefore = 0;
  /** @type {{ text: string, met?: boolean }[]} */
  findings = [];

  /** @param {number} seconds The length of the run under stress. */
  constructor(seconds) {
    this.seconds = seconds;
  }

  /** @param {() => unknown} cleanup Runs at the end of the case, last in first out. */
  defer(cleanup) {
    this.#cleanups.push(cleanup);
  }

  async end() {
    const errors = [];
    for (const cleanup of this.#cleanups.splice(0).reverse()) {
      await Promise.resolve().then(cleanup).catch((error) => errors.push(error));
    }
    if (errors.length > 0) throw errors[0];
  }

  /**
   * Starts the home shard with PLAYERS. `prepare` runs before its nodes start.
   * @param {{ nodes?: number, prepare?: (cluster: object) => unknown }} [options]
   */
  async start({ nodes = 3, prepare } = {}) {
    const cluster = await createCluster({ nodes, config: DEFAULTS });
    this.site = new Deployment(cluster, { config: DEFAULTS });
    this.defer(() => this.site.stop());
    this.disks = fakeDisks(cluster);
    await prepare?.(cluster);
    await cluster.start();
    await cluster.seed();
    await importPlayers(cluster, PLAYERS.length);
    return cluster;
  }

  /** The provider demo's bets, straight to these nodes. @type {(nodes: object[], rate?: number) => Load} */
  load(nodes, rate = 100) {
    const agent = new Agent({ keepAlive: true });
    this.defer(() => agent.destroy());
    return { targets: nodes.map(({ url }) => ({ url, agent })), key: this.site.home.keys.provider, players: PLAYERS, rate };
  }

  /** The run for comparison. Log lines and leader changes count from its end. @param {Load} load */
  async runHealthy(load) {
    await openLoop(load, 1); // opens connections and fills caches
    this.healthy = await openLoop(load, Math.min(HEALTHY_S, this.seconds));
    assert.ok(this.healthy.share > 0.5, `the healthy run failed: ${this.healthy.statuses}`);
    for (const node of this.site.nodes) this.#logStarts.set(node, node.log().length);
    this.#electionsBefore = await total(this.site.nodes, 'florin_elections_won_total');
  }

  /** @type {(load: Load) => Promise<Run>} */
  async runSick(load) {
    this.sick = await openLoop(load, this.seconds);
    return this.sick;
  }

  /**
   * Starts a load of neighbour.js in its own process, and resolves when that load is under way.
   * @param {string} kind
   * @param {object} options
   * @returns {Promise<() => Promise<Record<string, number>>>} Ends the load, and gives its counts.
   */
  async neighbour(kind, options) {
    const child = fork(new URL('neighbour.js', import.meta.url));
    this.defer(() => child.kill('SIGKILL'));
    const exited = once(child, 'exit').then(([code]) => new Error(`the neighbour exited with ${code}`));
    const ask = async (message) => {
      child.send(message, () => {});
      const reply = await Promise.race([once(child, 'message'), exited]);
      if (reply instanceof Error) throw reply;
      return reply[0];
    };
    await ask({ kind, options, limitS: this.seconds + 120 });
    return () => ask('stop');
  }

  /** A measure without a goal. @param {string} text */
  note(text) {
    this.findings.push({ text });
  }

  /** @param {boolean} met @param {string} measure @param {string} goal */
  check(met, measure, goal) {
    this.findings.push({ text: `${measure} (goal: ${goal})`, met });
  }

  checkAllServed() {
    this.check(this.sick.share === 1, `${percent(this.sick.share)} served`, 'all');
  }

  /** @param {number} limitMs */
  checkP99(limitMs) {
    const { medianMs, p99Ms } = this.sick;
    this.check(p99Ms < limitMs, `median ${inMs(medianMs)}, p99 ${inMs(p99Ms)}`, `p99 under ${inMs(limitMs)}`);
  }

  /** Every node must be running. @param {number} most */
  async checkLeaderChanges(most) {
    const changes = (await total(this.site.nodes, 'florin_elections_won_total')) - this.#electionsBefore;
    this.check(changes <= most, `leader changes: ${changes}`, most === 0 ? 'none' : `at most ${most}`);
  }

  /** Notes the first warning or error that names the cause. @param {RegExp} cause @param {object[]} [nodes] */
  noteLog(cause, nodes = this.site.nodes) {
    const lines = nodes.flatMap((node) => node.log().slice(this.#logStarts.get(node)).split('\n'));
    const line = lines.find((text) => /level=(warn|error)/.test(text) && cause.test(text));
    this.note(line ? `log: ${line.replace(/^.*?level=\w+ /, '').slice(0, 240)}` : `log: NO warning matches ${cause}`);
  }

  /** Stops the processes without closing their connections. @param {object[]} nodes */
  freeze(nodes) {
    for (const node of nodes) node.process.kill('SIGSTOP');
  }
}

/** The sum of a metric without labels. @type {(nodes: object[], name: string) => Promise<number>} */
export async function total(nodes, name) {
  const values = await Promise.all(nodes.map((node) => metric(node, name)));
  return values.reduce((sum, value) => sum + value, 0);
}

/** The latency up to which bets count as unaffected. @type {(healthy: Run) => number} */
export const asBeforeMs = (healthy) => Math.min(2 * healthy.p99Ms + 100, 800);
