// What a following archiver adds to the nodes' CPU time per bet: node overhead.js BETS RUNS
//
// One cluster of three nodes runs each load with and without the archiver, in alternating order.
// The archiver takes its base and catches up outside the measurement. Both kinds of run end with
// the same pause, so that the nodes' idle CPU time cancels out.
import { setTimeout as sleep } from 'node:timers/promises';

import { getReport } from '../../e2e/reports/support.js';
import { addedCost, cpuSeconds, show, spread } from '../reports/support.js';
import { BATCH, CONNECTIONS, archived, batchedBets, singleBets, startArchiver, withCluster } from './support.js';

const [BETS, RUNS] = process.argv.slice(2).map(Number);
const TARGET_PERCENT = 10;
const PAUSE_MS = 6000;
const LOADS = {
  [`single bets, ${CONNECTIONS} connections`]: [singleBets, BETS],
  [`batches of ${BATCH}`]: [batchedBets, 5 * BETS],
};

/** Microseconds of CPU per bet on all nodes together, until every bet is indexed and archived. */
async function measure(cluster, [send, count], key) {
  const archiver = key && startArchiver(cluster, 'archive', key);
  const settledCpu = async (sinceMs) => {
    await Promise.all(cluster.nodes.map((node) => getReport(node, 'payments')));
    if (archiver) await archived(cluster, sinceMs);
    return cluster.nodes.reduce((sum, node) => sum + cpuSeconds(node), 0);
  };
  const before = await settledCpu(Date.now());
  const bets = await send(cluster, count);
  const endedMs = Date.now();
  await sleep(PAUSE_MS);
  const cpuUs = (1e6 * ((await settledCpu(endedMs)) - before)) / bets;
  await archiver?.kill();
  return cpuUs;
}

await withCluster({}, async (cluster, key) => {
  for (const [name, load] of Object.entries(LOADS)) {
    const [off, on] = [[], []];
    for (let run = 0; run < RUNS; run++) {
      for (const archiving of run % 2 === 0 ? [false, true] : [true, false]) {
        (archiving ? on : off).push(await measure(cluster, load, archiving ? key : undefined));
      }
    }
    const added = on.map((cpuUs, run) => 100 * (cpuUs / off[run] - 1));
    show(name, `${RUNS} pairs of runs of ${load[1]} bets`);
    show('  CPU per bet without an archiver', spread(off, 'us'));
    show('  CPU per bet with an archiver', spread(on, 'us'));
    show(`  added (target: at most ${TARGET_PERCENT}%)`, addedCost(added));
  }
});
