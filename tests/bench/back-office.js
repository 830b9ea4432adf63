// Latency of the back office's reads on one node. Compare runs of different sizes.
//
//   node tests/bench/back-office.js [PLAYERS] [BETS]      (default 1000000 200000)
//
// One player places all the bets, and the lookups ask for the oldest.
import { startCluster } from '../e2e/support/cluster.js';

const [players = 1_000_000, bets = 200_000] = process.argv.slice(2).map(Number);
const BATCH = 1000;
const RUNS = 9;
const cluster = await startCluster({ nodes: 1 });
try {
  const rows = Array.from({ length: players }, (_, i) => `p${i},EUR,${bets}\n`);
  const file = cluster.write('players.csv', `player,currency,balance\n${rows.join('')}`);
  await cluster.ctlOk('import', 'players', file, '--amount-scale', 0);
  const bet = { type: 'bet', player: 'p0', currency: 'EUR', amount: '1' };
  for (let n = 0; n < bets; n += BATCH) {
    const numbered = (_, i) => ({ ...bet, id: `b${n + i}`, round: `r${n + i}` });
    const transactions = Array.from({ length: BATCH }, numbered);
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
  const { at } = await cluster.ok('provider', 'GET', '/v1/transactions/b0');
  for (const path of [
    'players/p0/balances',
    'players?prefix=p5',
    'search?q=r0',
    'transactions/b0?provider=demo',
    'rounds/r0',
    `players/p0/balances?at=${at}`,
    `players/p0/transactions?to=${at}`,
    // These match nothing, so they examine as many rows as a request may.
    'players?status=frozen',
    'players/p0/transactions?type=win',
  ]) {
    const times = [];
    for (let i = 0; i < RUNS; i++) {
      const start = performance.now();
      await cluster.ok('auditor', 'GET', `/v1/${path}`);
      times.push(performance.now() - start);
    }
    const median = times.sort((a, b) => a - b)[RUNS >> 1];
    console.log(`${median.toFixed(1).padStart(8)} ms  ${path}`);
  }
} finally {
  await cluster.stop();
}
