// Whatever `state/filter` holds, a retry gets its first outcome and books nothing.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { CONFIG, money, payment } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { PATIENT, plan, restoreAll } from './support.js';

// Small checkpoints give a small filter, which is saved early.
const config = { ...CONFIG, checkpoint_bytes: '64KiB', checkpoint_interval: '100ms', raft_trailing: 0, member_hold_bytes: 0, reports: 'no' };
const cluster = await startCluster({ config, nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;

const fileOf = ({ dataDir }) => join(dataDir, 'state/filter');
const savedBy = (each) => (existsSync(fileOf(each)) ? readFileSync(fileOf(each)) : Buffer.alloc(0));
const outcomes = (body) => (body.results ?? [body]).map(({ seq, hash }) => `${seq ?? assert.fail(JSON.stringify(body))} ${hash}`);

const booked = [];
let bets = 0;

async function book(who, path, body) {
  const send = async () => outcomes(await cluster.ok(who, 'POST', path, body));
  booked.push({ send, first: await send() });
}

function play() {
  const bet = () => money(`b${++bets}`, 'ann', '0.01', { type: 'bet', round: `r${bets}` });
  return book('provider', '/v1/batches', { transactions: Array.from({ length: 128 }, bet) });
}

/** Returns the new file's content. */
async function playUntilSaved() {
  const before = savedBy(node);
  await waitFor('a saved filter', async () => {
    await play();
    return !savedBy(node).equals(before);
  });
  return savedBy(node);
}

async function retryAll() {
  for (const { send, first } of booked) assert.deepEqual(await send(), first);
}

async function retryWith(filter) {
  await node.kill();
  writeFileSync(fileOf(node), filter);
  await node.start().ready();
  await retryAll();
}

await cluster.addPlayer('ann', '10');
await cluster.addPlayer('bob');
await book('platform', '/v1/bonuses', money('welcome', 'ann', '5000', { wagering: 10, expires_s: 3600 }));
await book('platform', '/v1/deposits', payment('d1', 'bob', '100'));
await book('provider', '/v1/bets', money('b0', 'bob', '70'));
await book('platform', '/v1/chargebacks', payment('c1', 'bob', '100', { original: 'd1' }));

test('a stale filter', async () => {
  const stale = await playUntilSaved();
  await playUntilSaved();
  await retryWith(stale);
});

test('a torn filter', async () => {
  await retryWith(savedBy(node).fill(0, 4096, 8192));
  await retryWith(savedBy(node).subarray(0, 4096));
});

test('the filter of a history that a restore has discarded', async () => {
  await cluster.ctlOk('backup', 'early.bak');
  const kept = booked.length;
  await playUntilSaved();
  const foreign = await playUntilSaved();
  const lost = booked.splice(kept);
  await restoreAll([cluster], await plan(cluster, 'early.bak'));
  await cluster.ctlOk('cluster', 'open', ...PATIENT);
  await retryWith(foreign); // ahead of the store

  while (booked.length <= kept + lost.length) await play();
  await playUntilSaved();
  await playUntilSaved();
  await retryWith(foreign); // behind it, with the same hash key and other ids
});

test("a node that has installed a snapshot, with its sender's filter", async () => {
  const joiner = cluster.newNode();
  await joiner.format('--join');
  joiner.start();
  await cluster.ctlOk('cluster', 'add', joiner.id, joiner.peerAddress, ...PATIENT);
  await waitFor('the snapshot', () => joiner.log().includes('installed the fetched state'));
  const filter = await playUntilSaved();
  await joiner.kill();
  writeFileSync(fileOf(joiner), filter);
  await joiner.start().ready();
  await retryAll();
  await cluster.ctlOk('verify', '--replicas', ...PATIENT);
});
