// A search among many players, and what the read model costs a bet:
//   node search.js PLAYERS BETS [BUILD_OF_AN_OLDER_COMMIT]
//
// The players are written straight into one node's report database. Every bet opens a round that is
// never settled, which is the most that a bet can add to it.
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';

import { allRows, getReport } from '../../e2e/reports/support.js';
import { BUILD, startCluster } from '../../e2e/support/cluster.js';
import { run, waitFor } from '../../e2e/support/util.js';
import { sendBets } from './bets.js';
import { addedCost, cpuSeconds, importPlayers, show, spread, timed } from './support.js';

const [PLAYERS, BETS] = process.argv.slice(2).map(Number);
const BASE = process.argv[4];
const [BETTORS, CONNECTIONS, RUNS, REPEATS] = [10_000, 64, 7, 21];
const [SEARCH_MS_MAX, ADDED_PERCENT_MAX] = [200, 3];

/** Shows the time of a request and its CPU time on the node. */
async function measure(node, name, request) {
  const [before, times] = [cpuSeconds(node), []];
  for (let i = 0; i < REPEATS; i++) times.push((await timed(request))[0]);
  const cpuMs = ((cpuSeconds(node) - before) * 1000) / REPEATS;
  show(name, `${spread(times, 'ms')}, ${cpuMs.toFixed(0)} ms of CPU`);
}

async function measureSearches(cluster) {
  const [node] = cluster.nodes;
  await node.stop();
  const fill = await run(join(BUILD, 'tests/bench/bench_search_fill'), [`${node.dataDir}/reports`, PLAYERS]);
  assert.equal(fill.code, 0, fill.stderr);
  await node.start().ready();
  await cluster.ok('platform', 'POST', '/v1/players', { id: 'player-x1025', metadata: { email: 'Ann.Last@example.com' } });
  const search = (q) => cluster.ok('auditor', 'GET', `/v1/search?q=${encodeURIComponent(q)}`);
  await waitFor('the model', async () => !(await search('x')).players_incomplete);
  assert.equal((await search('ann.last@example.com')).players[0].id, 'player-x1025');
  for (const q of ['ann.last@example.com', 'PLAYER-X1025', '1025', 'müller', 'e', 'zq', '@example.org']) {
    await measure(node, `search for ${q}`, () => search(q));
  }
}

/** Microseconds of CPU per bet: of the node, and of its indexing thread. */
async function betCost({ nodes: [node] }) {
  const settled = async () => {
    await getReport(node, 'ggr');
    return [cpuSeconds(node), cpuSeconds(node, 'reports')];
  };
  const [budget, before] = [{ done: 0, bets: BETS, players: BETTORS }, await settled()];
  await Promise.all(Array.from({ length: CONNECTIONS }, () => sendBets(node, budget)));
  return (await settled()).map((seconds, i) => ((seconds - before[i]) * 1e6) / budget.done);
}

/** Only the indexing thread does other work than before, so the rest would add only noise. */
async function measureBets(cluster, base) {
  const [totals, threads, added] = [[], [], []];
  for (let i = 0; i < RUNS; i++) {
    const [total, thread] = await betCost(cluster);
    totals.push(total);
    threads.push(thread);
    if (base) added.push(await betCost(base).then(([all, own]) => (100 * (thread - own)) / all));
  }
  show('CPU per bet', spread(totals, 'us'));
  show('  of which in the indexing thread', spread(threads, 'us'));
  if (base) show(`added CPU (target: at most ${ADDED_PERCENT_MAX}%)`, addedCost(added));
  await measure(cluster.nodes[0], `a player's open rounds, of ${RUNS * BETS}`, () =>
    allRows(cluster.nodes[0], 'exceptions', { player: 'p1', kind: 'stuck_round', stuck_after_s: 0 }));
}

const cluster = await startCluster({ nodes: 1 });
const base = BASE && await startCluster({ nodes: 1, binary: resolve(BASE, 'florind') });
try {
  for (const each of [cluster, base].filter(Boolean)) await importPlayers(each, BETTORS);
  show('players', `${PLAYERS} (target: a search under ${SEARCH_MS_MAX} ms)`);
  await measureSearches(cluster);
  await measureBets(cluster, base);
} finally {
  await Promise.all([cluster.stop(), base?.stop()]);
}
