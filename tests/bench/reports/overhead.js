// What reporting adds to the CPU time and disk use of single bets: node overhead.js BETS PLAYERS
//
// Two clusters of three nodes, with and without reports, take turns. Each bet is by a random player
// and opens a round that is never settled, which is the most that a bet can add to the database.
import { getReport } from '../../e2e/reports/support.js';
import { startCluster } from '../../e2e/support/cluster.js';
import { sendBets } from './bets.js';
import { addedCost, cpuSeconds, diskShare, importPlayers, show, spread } from './support.js';

const [BETS, PLAYERS] = process.argv.slice(2).map(Number);
const CONNECTIONS = 64;
const RUNS = 3;

/** Microseconds of CPU per bet, on all nodes together. Every bet is indexed before the end. */
async function measure(cluster, reports) {
  const cpu = (thread) => cluster.nodes.reduce((sum, node) => sum + cpuSeconds(node, thread), 0);
  const settled = async () => {
    if (reports) await Promise.all(cluster.nodes.map((node) => getReport(node, 'ggr')));
    return [cpu(), reports ? cpu('reports') : 0];
  };
  const leader = await cluster.leader();
  const budget = { done: 0, bets: BETS, players: PLAYERS };
  const before = await settled();
  await Promise.all(Array.from({ length: CONNECTIONS }, () => sendBets(leader, budget)));
  return (await settled()).map((seconds, i) => ((seconds - before[i]) * 1e6) / budget.done);
}

const off = await startCluster({ config: { reports: 'no' } });
const on = await startCluster();
try {
  const runs = [];
  for (const cluster of [off, on]) await importPlayers(cluster, PLAYERS);
  for (let i = 0; i < RUNS; i++) {
    const [without] = await measure(off, false);
    const [total, thread] = await measure(on, true);
    runs.push({ without, total, thread, added: 100 * (total / without - 1) });
  }
  const figure = (name, unit) => spread(runs.map((run) => run[name]), unit);
  show('single bets', `${RUNS} runs of ${BETS}, ${PLAYERS} players, ${CONNECTIONS} connections`);
  show('CPU per bet, reports off', figure('without', 'us'));
  show('CPU per bet, reports on', figure('total', 'us'));
  show('  of which in the indexing threads', figure('thread', 'us'));
  show('added CPU (target: at most 15%)', addedCost(runs.map((run) => run.added)));
  await on.nodes[0].stop();
  show('added disk (target: at most 25%)', await diskShare(on.nodes[0]));
} finally {
  await Promise.all([off.stop(), on.stop()]);
}
