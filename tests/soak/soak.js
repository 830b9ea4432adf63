// `make soak`: runs two shards of three nodes for a long time, and fails if a node leaks.
//
//   node tests/soak/soak.js SECONDS SAMPLES.jsonl
//
// No node restarts, because a restart would hide a leak. gauges.js says what counts as one.
//
// Beside the demo's traffic, staff read, clients abandon downloads and streams, an archiver follows
// the log, and both leaders change every 15 s. The test uses neither TLS nor snapshots. `make soak`
// keeps the samples in build/soak.jsonl.
//
// The caches are small, so that the first third of the run fills them. Memory may also rise with
// the filter of ids, and with the report database until that fills its cache.
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { follow } from '../e2e/archive/support.js';
import { BUILD, createCluster } from '../e2e/support/cluster.js';
import { Deployment } from '../e2e/support/shards.js';
import { run, waitFor } from '../e2e/support/util.js';
import { SEGMENT_KIB, heapFile, levels, measure } from './gauges.js';
import { visitors } from './visitors.js';

/** Small enough for the demo's traffic to reach each bound within a few minutes. */
const config = {
  cache_bytes: '1MiB',
  players_bytes: '1MiB',
  checkpoint_bytes: '256KiB',
  checkpoint_interval: '2s', // a memtable above 256 KiB grows by 8 MiB at once, which would hide a leak
  group_bytes: '64KiB',
  segment_bytes: `${SEGMENT_KIB}KiB`,
  raft_trailing: 500,
  archive_hold: '20s',
  http_threads: 48,
};

/** @type {(cluster: object) => void} */
function addHeapGauges(cluster) {
  for (const node of cluster.nodes) {
    node.env = {
      LD_PRELOAD: join(BUILD, 'tests/soak/heap_gauge.so'),
      HEAP_GAUGE: heapFile(node),
      GLIBC_TUNABLES: 'glibc.malloc.tcache_count=0', // the threads' caches of freed memory count as allocated
    };
  }
}

/** @type {(site: Deployment, seconds: number, signal?: AbortSignal) => Promise<string>} */
async function playDemo(site, seconds, signal) {
  const env = { ...site.home.env, FLORIN_ENDPOINTS: site.nodes.map((node) => node.url).join(',') };
  const demo = await run(join(BUILD, 'tests/demo/demo'), [seconds, site.home.path('statement.csv')], { env, signal });
  assert.equal(demo.code, 0, demo.stderr);
  return /\d+ transactions/.exec(demo.stdout)[0];
}

/** @type {(activity: ReturnType<typeof visitors>[0], signal: AbortSignal) => Promise<string>} */
async function repeat({ name, pauseMs, act }, signal) {
  let count = 0;
  for (; !signal.aborted; count++) {
    await act();
    await sleep(pauseMs);
  }
  return `${count} ${name}`;
}

/** @type {(site: Deployment, seconds: number, samplesFile: string) => Promise<object[]>} The levels of all nodes. */
async function watch(site, seconds, samplesFile) {
  const watched = Object.entries(site.shards).flatMap(([shard, { nodes }]) =>
    nodes.map((node) => ({ name: `${shard}/${node.id}`, node, samples: [] })));
  const sample = async () => {
    for (const { name, node, samples } of watched) {
      samples.push(await measure(node));
      appendFileSync(samplesFile, `${JSON.stringify({ at: new Date(), node: name, ...samples.at(-1) })}\n`);
    }
  };
  const activities = [...visitors(site), { name: 'samples', pauseMs: 2000, act: sample }];
  const end = new AbortController();

  writeFileSync(samplesFile, '');
  const work = [playDemo(site, seconds, end.signal), ...activities.map((activity) => repeat(activity, end.signal))];
  await Promise.race(work).finally(() => end.abort());
  console.log(`soak: ${(await Promise.all(work)).join(', ')}`);
  return watched.flatMap(({ name, samples }) => levels(samples).map((level) => ({ node: name, ...level })));
}

/** @type {(site: Deployment, archive: string) => Promise<void>} Shows that the archiver worked to the end. */
async function checkArchive(site, archive) {
  for (const [shard, cluster] of Object.entries(site.shards)) {
    await waitFor(`the archive to have all of shard ${shard}`, async () => {
      const { seq } = JSON.parse(await cluster.ctlOk('--json', 'verify', archive, '--shard', shard));
      const rest = await cluster.ok('operator', 'GET', `/v1/ledger?shard=${shard}&from=${seq + 1}`);
      return rest.entries.length === 0;
    });
  }
}

const seconds = Number(process.argv[2]);
const samplesFile = process.argv[3];
if (!Number.isInteger(seconds) || seconds < 60 || seconds > 86_400 || !samplesFile) {
  console.error('usage: make soak TIME=SECONDS, with 60 to 86400 seconds');
  process.exit(2);
}

const site = new Deployment(await createCluster({ config }), { config });
const archive = site.home.path('archive');
let archiver;
try {
  addHeapGauges(site.home);
  await site.home.start();
  await site.home.seed();
  await site.addShard('s2', await site.startCandidate({ prepare: addHeapGauges }));
  await playDemo(site, 0); // creates the players
  archiver = follow(site.home, archive);
  console.log(`soak: running for ${seconds} s; the samples go to ${samplesFile}`);
  const rows = await watch(site, seconds, samplesFile);
  console.table(rows);
  await checkArchive(site, archive);
  for (const { node, gauge, middle, last, limit } of rows.filter((row) => row.last > row.limit)) {
    console.log(`soak: FAILED: ${gauge} of node ${node} rose from ${middle} to ${last}; the limit is ${limit}`);
    process.exitCode = 1;
  }
} finally {
  await archiver?.kill();
  await site.stop();
}
if (!process.exitCode) console.log('soak: passed');
