// The archiver's peak memory on a small and a large ledger: node memory.js ENTRIES
//
// At each size a new archiver takes a base, and then follows the same number of further bets.
import { watchMemory } from '../files/memory.js';
import { show } from '../reports/support.js';
import { archived, batchedBets, startArchiver, withCluster } from './support.js';

const ENTRIES = Number(process.argv[2]);
const SMALL = Math.ceil(ENTRIES / 20);

await withCluster({ nodes: 1, config: { reports: 'no' } }, async (cluster, key) => {
  let entries = 0;
  for (const size of [SMALL, ENTRIES]) {
    entries += await batchedBets(cluster, size - entries);
    const name = `archiver's peak memory, ${entries} bets`;
    const archiver = startArchiver(cluster, `archive-${size}`, key);
    const work = async () => {
      await archived(cluster);
      entries += await batchedBets(cluster, SMALL);
      await archived(cluster);
    };
    const { peakMiB } = await watchMemory(archiver.pid, work());
    await archiver.kill();
    show(name, `${peakMiB.toFixed(1)} MiB`);
  }
});
