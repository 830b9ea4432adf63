// How many seconds of acknowledged bets the loss of a site loses: node loss.js RUNS
//
// Each run kills three nodes and the archiver under load, at a random moment. The loss is the time
// from the first acknowledged bet that the uploaded copy lacks until the kill.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { verify } from '../../e2e/archive/support.js';
import { show, spread } from '../reports/support.js';
import { archived, singleBets, startArchiver, withCluster } from './support.js';

const RUNS = Number(process.argv[2]);
const TARGET_S = 5;
const LOAD_MS = 10_000;

async function loseSite(cluster, key) {
  const archiver = startArchiver(cluster, 'archive', key);
  await archived(cluster);
  const acknowledged = [];
  const load = singleBets(cluster, Infinity, (response) =>
    acknowledged.push({ atMs: performance.now(), seq: Number(/"seq":(\d+)/.exec(response)[1]) }),
  ).catch(() => {}); // it ends with its connections
  await sleep(LOAD_MS * (1 + Math.random() / 2));
  const killedMs = performance.now();
  assert.ok(acknowledged.at(-1)?.atMs > killedMs - 2000, 'the load ended early');
  await Promise.all([archiver.kill(), ...cluster.nodes.map((node) => node.kill()), load]);

  const point = await verify(cluster, 'archive-remote', '--identity', key.identity, '--to-seq', 'latest');
  assert.equal(point.code, 0, point.stderr);
  const firstLost = acknowledged.find(({ seq }) => seq > point.seq);
  return Math.max(0, killedMs - (firstLost?.atMs ?? killedMs)) / 1000;
}

const losses = [];
for (let run = 0; run < RUNS; run++) {
  await withCluster({}, async (cluster, key) => losses.push(await loseSite(cluster, key)));
}
show(`lost with the site (target: at most ${TARGET_S} s)`, spread(losses, 's'));
