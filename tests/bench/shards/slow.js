// How many copies of a command reach a shard that is only slow.
//
// The second of two shards has slow syncs on all three nodes. Requests go to the home shard's nodes
// in a closed loop, and no node has a quota. A caller that takes slowness for silence sends its
// call again to another node, and the shard applies both copies.
import { getReport } from '../../e2e/reports/support.js';
import { fakeDisks } from '../../e2e/support/disk.js';
import { startShards } from '../../e2e/support/shards.js';
import { printTable, range, sendLoad } from '../support/launch.js';
import { countWork, fill, PLAYERS, sum } from './site.js';

const SYNC_MS = 400;
const CONNECTIONS = 48;
const GOAL = 1.1;
const LOADS = [
  { name: 'single bets', batch: 0 },
  { name: 'batches of 200', batch: 200 },
];

/** @param {import('./main.js').Options} options */
export async function measureSlowShard({ seconds, runs, defer }) {
  let disks;
  const site = await startShards(1, { config: { http_threads: undefined } });
  defer(() => site.stop());
  const slow = await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => (disks = fakeDisks(cluster)) }));
  await site.home.ctlOk('shard', 'weight', 'home', 0);
  const keys = await fill(site);

  /** @param {number} batch */
  const measure = async (batch) => {
    const workSince = await countWork(site);
    for (const node of slow.nodes) disks.slow(node, SYNC_MS);
    const load = { players: PLAYERS, connections: CONNECTIONS, batch, seconds };
    const { entries, seconds: took, failed } = await sendLoad(site.home.nodes.map(({ port }) => port), keys, load);
    for (const node of slow.nodes) disks.recover(node);
    for (const node of slow.nodes) await getReport(node, 'ggr'); // waits for copies that are still in the log
    const { calls, applied, booked } = await workSince();
    return { rate: entries / took, failed, calls: calls / entries, applied: applied / booked };
  };

  const results = LOADS.map(() => []);
  for (let run = 0; run < runs; run++) {
    for (const [i, { batch }] of LOADS.entries()) results[i].push(await measure(batch));
  }
  console.log(`\na shard with syncs of ${SYNC_MS} ms, ${CONNECTIONS} connections to another shard; ${runs} runs of ${seconds} s\n`);
  const head = ['Load', 'Entries/s', 'Failed requests', 'Calls for a bet', 'Commands applied for each booked', 'Goal'];
  printTable(head, LOADS.map(({ name }, i) => {
    const values = (measured) => results[i].map((result) => result[measured]);
    return [name, range(values('rate')), sum(values('failed')), range(values('calls'), 3), range(values('applied'), 2), GOAL];
  }));
}
