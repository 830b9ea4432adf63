// What befalls the shard s2 while a burst of requests is under way. Each fault ends with s2 healthy.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

import { waitFor } from '../../support/util.js';
import { restoreInto } from '../restoring.js';
import { PATIENT_MS } from './senders.js';

/** More than a burst has requests, so that a burst alone cannot overload the shard. */
export const QUEUE_TICKETS = 48;
const RETRY_PAUSE_MS = 50;

/**
 * `send` sends the burst, and resolves when every request has a response. `impatient` resolves once
 * those with a short time limit have theirs.
 * @typedef {{ site: object, disks: object, random: object, send: () => Promise<void>, impatient: () => Promise<void> }} Scene
 */

/** @type {Record<string, (scene: Scene) => Promise<void>>} */
export const FAULTS = {
  async slow({ site, disks, random, send }) {
    const [node] = site.shards.s2.nodes;
    disks.slow(node, random.pick([30, 80]));
    await send();
    disks.recover(node);
  },

  /** Another provider keeps the shard's own queue full. */
  async overloaded({ site, disks, send }) {
    const [node] = site.shards.s2.nodes;
    let flooding = true;
    let refusals = 0;
    const flood = async () => {
      while (flooding) {
        const body = { id: randomUUID(), player: 'rich', currency: 'EUR', amount: '0.01' };
        const { status } = await node.request('provider', 'POST', '/v1/bets', body, { 'florin-timeout-ms': PATIENT_MS });
        if (status === 503) {
          refusals++;
          await sleep(RETRY_PAUSE_MS);
        }
      }
    };
    disks.slow(node, 200);
    const flooders = Array.from({ length: 2 * QUEUE_TICKETS }, flood);
    await waitFor('a full queue', () => refusals > 0).then(send).finally(() => (flooding = false));
    disks.recover(node);
    await Promise.all(flooders);
  },

  async frozen({ site, send, impatient }) {
    const [node] = site.shards.s2.nodes;
    node.process.kill('SIGSTOP');
    await Promise.all([send(), impatient().finally(() => node.process.kill('SIGCONT'))]);
  },

  async closed({ site, send }) {
    const { home, s2 } = site.shards;
    const file = home.path(`${randomUUID()}.backup`);
    await s2.ctlOk('backup', file, '--shard', 's2');
    await restoreInto(s2, file, ['--closed']);
    await home.ctlOk('shard', 'repair', '--timeout', '90s');
    await send();
    await home.ctlOk('cluster', 'open', '--shard', 's2', '--timeout', '90s');
  },

  async killed({ site, disks, send }) {
    const [node] = site.shards.s2.nodes;
    let ended = false;
    disks.hang(node);
    const sent = send().finally(() => (ended = true));
    await waitFor('a sync to hang', () => ended || disks.delayed(node) > 0);
    await node.kill();
    await sent;
    disks.recover(node);
    await node.start().ready();
  },
};
