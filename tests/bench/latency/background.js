// A backup and a new node beside 1,000 bets a second. Syncs and round trips between the nodes take 2 ms.
//
// usage: background.js ENTRIES RUNS
import assert from 'node:assert/strict';
import { rmSync, statSync } from 'node:fs';

import { getReport } from '../../e2e/reports/support.js';
import { addStandbys } from '../../e2e/support/site.js';
import { importPlayers, median, timed } from '../reports/support.js';
import { startDistant } from '../support/distant.js';
import { printTable, range, sendLoad } from '../support/launch.js';

const PLAYERS = 10_000;
const BATCH = 1024;
const STEADY = { players: PLAYERS, connections: 64, rate: 1000, seconds: 1 };
const QUIET_SECONDS = 3;
const [entries, runs] = process.argv.slice(2).map(Number);
assert.ok(entries > 0 && runs > 0 && runs <= 5, 'ENTRIES is a positive number, and RUNS is 1 to 5');

const cluster = await startDistant({ syncUs: 2000, roundTripUs: 2000 }, { config: { http_threads: undefined, raft_trailing: 100, member_hold_bytes: 0 } });
const send = async (load) => sendLoad([(await cluster.leader()).port], cluster.keys.provider, load);

/** Resolves to the seconds of `work`, and the median p99 of those seconds. @param {() => Promise<unknown>} work */
async function besideBets(work) {
  let isDone = false;
  const p99sMs = [];
  const working = timed(work).finally(() => (isDone = true));
  while (!isDone) p99sMs.push((await send(STEADY)).p99Ms);
  return { seconds: (await working)[0] / 1000, p99Ms: median(p99sMs) };
}

try {
  await importPlayers(cluster, PLAYERS);
  await send({ players: PLAYERS, connections: 8, batch: BATCH, seconds: 3600, requests: Math.ceil(entries / BATCH) });
  await Promise.all(cluster.nodes.map((node) => getReport(node, 'ggr')));
  const rows = { quiet: [], backup: [], 'a new node': [] };
  const backup = cluster.path('backup');
  for (let i = 0; i < runs; i++) {
    rows.quiet.push(await send({ ...STEADY, seconds: QUIET_SECONDS }));
    rows.backup.push(await besideBets(() => cluster.ctlOk('backup', backup)));
    const megabytes = statSync(backup).size / 1e6;
    rmSync(backup);
    const node = cluster.newNode();
    rows['a new node'].push(await besideBets(() => addStandbys(cluster, [node])));
    await cluster.ctlOk('cluster', 'remove', node.id);
    await node.mayExit(3).kill();
    for (const row of [rows.backup, rows['a new node']]) row[i].speed = megabytes / row[i].seconds;
  }
  printTable(['Work', 'MB/s', 'p99 of bets (ms)'], Object.entries(rows).map(([name, row]) =>
    [name, name === 'quiet' ? '' : range(row.map(({ speed }) => speed)), range(row.map(({ p99Ms }) => p99Ms), 1)]));
} finally {
  await cluster.stop();
}
