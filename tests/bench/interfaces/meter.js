// The CPU time that a site's nodes spend on a piece of work, from probe.c.
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { BUILD } from '../../e2e/support/cluster.js';
import { waitFor } from '../../e2e/support/util.js';

/** @typedef {{ nodesMs: number, loopMs: number, sliceMs: number }} NodeCost `sliceMs` is the longest turn of any main loop. */

const IDLE_WINDOW_MS = 500;
/** Of one core, for each node. An idle node stays far below it. */
const QUIET_SHARE = 0.02;

export class Meter {
  /** Milliseconds of CPU time in each millisecond without requests. */
  #idle = { nodesMs: 0, loopMs: 0 };

  /** @param {{ nodes: object[] }} deployment @param {string} dir For the probes' sockets. */
  constructor(deployment, dir) {
    this.deployment = deployment;
    this.dir = dir;
    /** The environment of a node that is to be measured. */
    this.env = { LD_PRELOAD: join(BUILD, 'tests/bench/interfaces/probe.so'), PROBE_DIR: dir };
  }

  /** @returns {Promise<Map<number, number[]>>} The probe's three numbers in milliseconds, by process id. */
  async #read() {
    const readings = new Map();
    for (const node of this.deployment.nodes) {
      // A node that is starting or ending has no socket.
      await waitFor(`the probe of node ${node.id}`, async () => {
        if (!node.process) return true;
        const { pid } = node.process;
        const numbers = (await connect(join(this.dir, `${pid}`)).toArray()).join('').split(' ');
        return numbers.length === 3 && readings.set(pid, numbers.map((ns) => Number(ns) / 1e6));
      });
    }
    return readings;
  }

  /** @param {() => Promise<unknown>} work @returns {Promise<NodeCost & { elapsedMs: number }>} */
  async #gross(work) {
    const before = await this.#read();
    const began = performance.now();
    await work();
    await sleep(1); // a thread's time is added to its process when the thread sleeps again
    const cost = { nodesMs: 0, loopMs: 0, sliceMs: 0, elapsedMs: performance.now() - began };
    for (const [pid, [all, loop, slice]] of await this.#read()) {
      const [allBefore, loopBefore] = before.get(pid) ?? [0, 0];
      cost.nodesMs += all - allBefore;
      cost.loopMs += loop - loopBefore;
      cost.sliceMs = Math.max(cost.sliceMs, slice);
    }
    return cost;
  }

  /** Waits until the nodes' background work has ended, and notes what they use when idle. */
  async calibrate() {
    const running = this.deployment.nodes.filter((node) => node.process).length;
    this.#idle = await waitFor('idle nodes', async () => {
      const { nodesMs, loopMs, elapsedMs } = await this.#gross(() => sleep(IDLE_WINDOW_MS));
      return nodesMs / elapsedMs < QUIET_SHARE * running && { nodesMs: nodesMs / elapsedMs, loopMs: loopMs / elapsedMs };
    }, 600_000);
  }

  /**
   * The cost beyond that of idle nodes. A process that ends during the work is left out.
   * @param {() => Promise<unknown>} work
   * @returns {Promise<NodeCost>}
   */
  async measure(work) {
    const gross = await this.#gross(work);
    const net = (name) => Math.max(0, gross[name] - this.#idle[name] * gross.elapsedMs);
    return { nodesMs: net('nodesMs'), loopMs: Math.min(net('loopMs'), net('nodesMs')), sliceMs: gross.sliceMs };
  }
}
