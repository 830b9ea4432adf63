// The disk reads of each dialect's calls, on a cold store whose filter of ids is crowded.
// Exits with 1 if the main loop makes 0.01 or more a call.
//
// usage: cold.js ENTRIES CALLS
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';
import { ALL_GAMES } from '../../e2e/support/providers/games.js';
import { waitFor } from '../../e2e/support/util.js';
import { evict } from './cache.js';
import { BATCHES, DAY_MS, openLedger } from './ledger.js';

const [entries, calls] = process.argv.slice(2).map(Number);
const WARM_UP_CALLS = 20; // the prefetch begins after the loop's first reads
const CLIENTS = 4;

const folder = mkdtempSync(join(BUILD, 'cold.'));
// A byte for each entry is what 10 billion entries get of 32 GB.
const ledger = await openLedger(folder, 0, {
  secret_box_file: 'box.key', reports: 'no', checkpoint_bytes: '4MiB', id_filter_bytes: `${Math.ceil(entries / 1024)}KiB`,
});
const { cluster, node } = ledger;

/** The major faults of the main loop and of the whole process. @returns {number[]} */
function faults() {
  const { pid } = node.process;
  return [`${pid}/task/${pid}`, pid].map((path) => Number(readFileSync(`/proc/${path}/stat`, 'utf8').split(' ')[11]));
}

/** @type {(from: number, to: number, call: (i: number) => Promise<unknown>) => Promise<unknown>} */
const each = (from, to, call) => Promise.all(Array.from({ length: CLIENTS }, async () => {
  while (from < to) await call(from++);
}));

/** @param {string} name @param {(i: number) => Promise<unknown>} call */
async function measure(name, call) {
  await node.stop();
  await evict(node.dataDir);
  await node.start().ready();
  await waitFor('the filter', () => ledger.metric('id_filter_bytes'));
  await each(0, WARM_UP_CALLS, call);
  const before = faults();
  await each(WARM_UP_CALLS, WARM_UP_CALLS + calls, call);
  const [loop, all] = faults().map((count, i) => (count - before[i]) / calls);
  console.log(name.padEnd(28), loop.toFixed(3).padStart(10), (all - loop).toFixed(3).padStart(14));
  if (loop >= 0.01) process.exitCode = 1;
}

await node.start().ready();
const providers = [];
for (const [name, game] of Object.entries(ALL_GAMES)) {
  const [client, wallets] = [await new game.Client(cluster).create(), []];
  const [won, undone, fresh] = [0, 1, 2].map(() => Array.from({ length: WARM_UP_CALLS + calls }, () => randomUUID()));
  /** @type {(verb: string, ids: string[]) => (i: number) => Promise<void>} */
  const send = (verb, ids) => async (i) => assert.ok(game.accepted(await game[verb](client, wallets[i], ids[i], 1)));
  providers.push({ name, client, wallets, won, undone, fresh, send });
}
// The bets that are won or undone later lie scattered over the ledger.
for (let i = 0; i < WARM_UP_CALLS + calls; i++) {
  await Promise.all(providers.map(async ({ client, wallets, won, undone, send }) => {
    wallets[i] = await client.newWallet();
    await Promise.all([won, undone].map((ids) => send('bet', ids)(i)));
  }));
  await ledger.send({ ...BATCHES, connections: 1 }, DAY_MS / 1000, Math.ceil(entries / calls / BATCHES.batch));
}

const seq = async () => (await cluster.ok('operator', 'GET', '/v1/cluster')).applied_seq;
console.log('major faults a call'.padEnd(28), 'main loop'.padStart(10), 'other threads'.padStart(14));
for (const { name, client, wallets, won, undone, fresh, send } of providers) {
  await measure(`${name} bet`, send('bet', fresh));
  const booked = await seq();
  await measure(`${name} repeated bet`, send('bet', won));
  assert.equal(await seq(), booked);
  await measure(`${name} win`, send('win', won));
  await measure(`${name} rollback`, send('rollback', undone));
  await measure(`${name} session`, (i) => client.launch(wallets[i]));
}
await cluster.stop();
rmSync(folder, { recursive: true });
