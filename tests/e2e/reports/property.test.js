// Every report equals a naive sum over /v1/ledger, on every node. SEED=n chooses other traffic.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { compare, secondsUntil } from './compare.js';
import { BONUS_MOVEMENTS, MOVEMENTS } from './naive.js';
import { getReport, reportMetric } from './support.js';
import { Traffic } from './traffic.js';

const SEED = process.env.SEED ?? 1;

// In 2024 Malta's clocks went forward on 31 March. On 7 April Santiago's went back at midnight, and
// Lord Howe's by half an hour. Kathmandu is at +05:45. The times straddle their midnights.
const ZONES = ['UTC', 'Europe/Malta', 'America/Santiago', 'Australia/Lord_Howe', 'Asia/Kathmandu'];
const EARLIER_TIMES = ['03-30T18:01', '03-30T18:16', '03-30T22:46', '03-30T23:01', '03-31T21:46'];
const LATER_TIMES = [
  ...['03-31T22:01', '04-01T00:01', '04-06T03:01', '04-06T13:01', '04-07T03:01', '04-07T04:01'],
  ...['04-07T13:16', '04-07T13:31', '04-09T12:01'],
];

// The naive reports lack the rules by which levels 10 and 11 list these.
const OF_LATER_LEVELS = ['rejected_win', 'win_without_stake', 'rollback_after_win', 'after_void', 'rejected_deposit', 'rejected_refund'];

async function comparePlay(t, level9, zones) {
  const ignored = level9 ? [] : OF_LATER_LEVELS;
  const cluster = await createCluster({ level9 });
  const clock = fakeClock(cluster, secondsUntil('03-29T12:00', Date.now()));
  const now = () => Date.parse(clock.now());
  const traffic = new Traffic(cluster, seededRandom(SEED));
  const play = async (times) => {
    for (const time of times) {
      await clock.advance(secondsUntil(time, now()));
      await traffic.play(50);
      // Node 1 indexes in small steps, and node 2 in large ones.
      await getReport(cluster.nodes[0], 'ggr');
    }
  };
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  await traffic.setUp();
  traffic.facts.level3Seq = 1;
  await traffic.useLevel2(now);
  await play(EARLIER_TIMES);
  await compare(cluster, traffic, now(), ['Europe/Malta'], ignored);

  await traffic.useLevel3();
  if (level9) await traffic.returnShortfall();
  await traffic.useBonuses();
  await play(LATER_TIMES);

  // The last node indexes everything at the end, from a checkpoint.
  const rebuilt = cluster.nodes.at(-1);
  await rebuilt.stop();
  rmSync(`${rebuilt.dataDir}/reports`, { recursive: true });
  await rebuilt.start().ready();
  const seen = await compare(cluster, traffic, now(), zones, ignored);

  const kinds = ['stuck_round', 'held_win', 'tombstone', 'shortfall', 'correction', 'expired_hold', 'unmatched_settle'];
  const columns = [...Object.keys(MOVEMENTS), 'held', 'debt', 'unallocated', 'segment', 'open_stakes', 'pending_withdrawals'];
  const ofBonuses = [...Object.keys(BONUS_MOVEMENTS), 'campaign', 'bonus_cost', 'unmatched_win', 'underwagered'];
  const wanted = [...columns, ...kinds, ...ofBonuses, 'beyond 64 bits'];
  assert.deepEqual(wanted.filter((what) => !seen.has(what) && (level9 || !what.startsWith('shortfall'))), [], 'the traffic misses cases');
  for (const node of cluster.nodes) assert.equal(await reportMetric(node, 'failures_total'), 0);
}

// Only level 9 writes off a shortfall.
for (const [level, zones] of [[9, ['UTC']], [11, ZONES]]) {
  test(`reports at level ${level} equal a naive sum over the ledger (SEED=${SEED})`, (t) => comparePlay(t, level === 9, zones));
}
