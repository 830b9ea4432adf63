// Members miss single bets, each in a log entry of its own, and return under load. Then a member
// misses HOLD_MIB of log, and the other nodes restart and fail over.
//
// usage: away.js BETS HOLD_MIB
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { copiesOf } from '../../e2e/large-store/support.js';
import { BUILD, startCluster } from '../../e2e/support/cluster.js';
import { fillLog, metric } from '../../e2e/support/log.js';
import { addStandbys, hostOf, siteOf } from '../../e2e/support/site.js';
import { waitFor } from '../../e2e/support/util.js';
import { importPlayers, timed } from '../reports/support.js';
import { evict } from './cache.js';
import { DAY_MS, must } from './ledger.js';

const [bets, holdMiB] = process.argv.slice(2).map(Number);
const [PLAYERS, LOAD_RATE] = [1000, 230];
// The default caches take more than the whole gap, and would hide any other growth of the heap.
const SMALL_CACHES = { cache_bytes: '8MiB', checkpoint_bytes: '8MiB', checkpoint_bytes_hard: '32MiB' };
// A hold counts whole segments, and is dropped once it is exceeded.
const SPARE_MIB = 128;

const cluster = await startCluster({ nodes: 1, config: { reports: 'no', raft_trailing: 1000, member_hold_bytes: `${holdMiB + SPARE_MIB}MiB` } });
const [leader] = cluster.nodes;

/** @type {(name: string, value: number) => void} */
const note = (name, value) => console.log(name.padEnd(56), value.toFixed(1).padStart(12));
/** @type {(...limits: number[]) => Promise<string>} */
const send = (...limits) => must(join(BUILD, 'tests/bench/bench_send'), leader.port, cluster.keys.provider, PLAYERS, 1, 0, ...limits);
/** @type {(node: object) => number} */
const heapMiB = (node) => Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${node.process.pid}/status`, 'utf8'))[1]) / 1024;
/** @type {(node: object) => number} */
const loopSeconds = (node) => parseInt(readFileSync(`/proc/${node.process.pid}/schedstat`, 'utf8'), 10) / 1e9;

/** @param {object} node @param {string} log */
async function startCold(node, log) {
  console.error(`measuring a start with ${log}`);
  await node.stop();
  await evict(node.dataDir);
  note(`cold start with ${log} (s)`, (await timed(() => node.start().ready()))[0] / 1000);
}

/** Leaves the leader stopped. @param {string} dataDir */
async function moveLeader(dataDir) {
  await leader.stop();
  await must('mv', '-T', leader.dataDir, dataDir);
  leader.dataDir = dataDir;
}

/** @param {object} node @returns {Promise<number>} its applied index */
async function leave(node) {
  const index = await metric(node, 'florin_applied_index');
  await node.stop();
  return index;
}

/** @param {object} node @param {number} from @param {string} caches */
async function catchUp(node, from, caches) {
  const goal = await metric(leader, 'florin_commit_index');
  let [loading, peakMiB] = [true, 0];
  const load = (async () => {
    while (loading) await send(2, 0, LOAD_RATE);
  })();
  node.start();
  const [ms] = await timed(() => waitFor('the catch-up', async () => {
    peakMiB = Math.max(peakMiB, heapMiB(node));
    return (await metric(node, 'florin_applied_index')) >= goal;
  }, DAY_MS));
  const cpuS = loopSeconds(node);
  loading = false;
  await load;
  assert.equal(copiesOf(node), 0);
  note(`catch-up of ${goal - from} entries (entries/s)`, ((goal - from) / ms) * 1000);
  note('for each CPU second of its main loop (entries)', (goal - from) / cpuS);
  note(`its peak heap with ${caches} caches (MiB)`, peakMiB);
  await node.stop();
}

await importPlayers(cluster, PLAYERS);
await cluster.addPlayer('alice', '100');
const [away, current, brief] = await addStandbys(cluster, [cluster.newNode(), cluster.newNode(), cluster.newNode()]);
for (const node of [away, brief]) Object.assign(node.config, SMALL_CACHES);
const [awayFrom, currentFrom, briefFrom] = await Promise.all([away, current, brief].map(leave));

// A sync for each bet would take up to an hour, so the gap is written in memory.
const [onDisk, inMemory] = [leader.dataDir, mkdtempSync('/dev/shm/florin-away-')];
process.on('exit', () => rmSync(inMemory, { recursive: true, force: true }));
await moveLeader(inMemory);
await leader.start().ready();
await send(DAY_MS / 1000, bets / 4);
await catchUp(brief, briefFrom, 'small');
brief.mayExit(3);
await cluster.ctlOk('cluster', 'remove', brief.id);
await send(DAY_MS / 1000, bets - bets / 4);
await moveLeader(onDisk);
await startCold(leader, `${bets} single bets`); // so the leader must read the gap from its disk
await catchUp(current, currentFrom, 'default');
await catchUp(away, awayFrom, 'small');

// The failover sends the whole held log through the workstation, to the member that lacks it.
console.error('filling the hold');
await current.start().ready();
const written = () => metric(leader, 'florin_log_bytes_written_total');
const before = await written();
while ((await written()) - before < holdMiB * 2 ** 20) await fillLog(cluster, 8);
await startCold(current, `${holdMiB} MiB of batches`);
await leader.kill();
away.start();
await waitFor('its status', () => away.request('operator', 'GET', '/v1/cluster'));
const site = await siteOf(cluster);
const [ms, { code, stderr }] = await timed(() => site('failover', hostOf(current), hostOf(away), '--yes'));
assert.equal(code, 0, stderr);
note('failover with the held log (s)', ms / 1000);
await cluster.stop();
