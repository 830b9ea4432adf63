// A member misses single bets, each in a log entry of its own, and returns under load. Then it stays
// away until the hold is nearly used up, and the other nodes restart and fail over.
//
// usage: away.js BETS HOLD_MIB
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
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

const cluster = await startCluster({ nodes: 1, config: { reports: 'no', raft_trailing: 1000, member_hold_bytes: `${holdMiB}MiB` } });
const [leader] = cluster.nodes;

/** @type {(name: string, value: number) => void} */
const note = (name, value) => console.log(name.padEnd(56), value.toFixed(1).padStart(12));
/** @type {(...limits: number[]) => Promise<string>} */
const send = (...limits) => must(join(BUILD, 'tests/bench/bench_send'), leader.port, cluster.keys.provider, PLAYERS, 1, 0, ...limits);
/** @type {(node: object) => number} */
const heapMiB = (node) => Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${node.process.pid}/status`, 'utf8'))[1]) / 1024;
/** @type {(node: object) => number} */
const loopSeconds = (node) => parseInt(readFileSync(`/proc/${node.process.pid}/schedstat`, 'utf8'), 10) / 1e9;

/** @param {object} node @param {number} missed */
async function missAndReturn(node, missed) {
  const from = await metric(node, 'florin_applied_index');
  await node.stop();
  await send(DAY_MS / 1000, missed);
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
  note('its peak heap (MiB)', peakMiB);
}

await importPlayers(cluster, PLAYERS);
await cluster.addPlayer('alice', '100');
const [away] = await addStandbys(cluster, [cluster.newNode()]);
await missAndReturn(away, Math.ceil(bets / 4));
await missAndReturn(away, bets);

// The failover sends the whole held log through the workstation, to the member that lacks it.
const [current] = await addStandbys(cluster, [cluster.newNode()], DAY_MS);
await away.stop();
const written = () => metric(leader, 'florin_log_bytes_written_total');
const before = await written();
while ((await written()) - before < (holdMiB - 128) * 2 ** 20) await fillLog(cluster, 8);
await current.stop();
await evict(current.dataDir);
note('cold start with the held log (s)', (await timed(() => current.start().ready()))[0] / 1000);
await leader.kill();
away.start();
await waitFor('its status', () => away.request('operator', 'GET', '/v1/cluster'));
const site = await siteOf(cluster);
const [ms, { code, stderr }] = await timed(() => site('failover', hostOf(current), hostOf(away), '--yes'));
assert.equal(code, 0, stderr);
note('failover with the held log (s)', ms / 1000);
await cluster.stop();
