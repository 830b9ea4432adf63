// A month's GGR by provider and day, against PostgreSQL over the exported rows:
// node month.js ENTRIES
//
// One node plays March 2024 under a stepped clock: 20 providers with 50 games each, two currencies,
// and sessions of ten rounds. At full size every 15-minute bucket has traffic.
import assert from 'node:assert/strict';

import { getReport } from '../../e2e/reports/support.js';
import { DAY_S, fakeClock } from '../../e2e/support/clock.js';
import { createCluster } from '../../e2e/support/cluster.js';
import { startPostgres } from '../../e2e/support/postgres.js';
import { run, seededRandom, waitFor } from '../../e2e/support/util.js';
import { cpuSeconds, diskShare, importPlayers, median, show, spread, timed } from './support.js';

const ENTRIES = Number(process.argv[2]);
const PLAYERS = Math.ceil(ENTRIES / 100);
const PROVIDERS = Array.from({ length: 20 }, (_, i) => `studio${i}`);
const STEPS = Math.min(31 * 96, Math.ceil(ENTRIES / 1600));
const RUNS = 5;

const MONTH = { from: '2024-03-01', to: '2024-03-31', tz: 'Europe/Malta' };
const START_MS = Date.parse('2024-03-01T00:01+01:00');

// This traffic has no shortfalls, so PostgreSQL needs no join with the postings.
const SQL = `
  SELECT (at AT TIME ZONE '${MONTH.tz}')::date, provider, currency,
         sum(CASE type WHEN 'bet' THEN amount ELSE -amount END)
  FROM florin.entries
  WHERE outcome = 'applied' AND type IN ('bet', 'win', 'rollback')
    AND at >= '2024-03-01 00:00 ${MONTH.tz}' AND at < '2024-04-01 00:00 ${MONTH.tz}'
  GROUP BY 1, 2, 3`;

const random = seededRandom(1);
const currencyOf = (player) => (player % 3 ? 'EUR' : 'USD');
let rounds = 0;

function sessions(untilRound) {
  const transactions = [];
  for (let wallet, game; rounds < untilRound; rounds++) {
    if (!wallet || rounds % 10 === 0) {
      const player = random.int(PLAYERS);
      wallet = { player: `p${player}`, currency: currencyOf(player) };
      game = `game${random.int(50)}`;
    }
    const played = { ...wallet, game, round: `r${rounds}` };
    const bet = { type: 'bet', id: `b${rounds}`, amount: `1.${rounds % 97}`, ...played };
    transactions.push(
      bet,
      rounds % 199 === 0
        ? { type: 'rollback', id: `x${rounds}`, original: bet.id, ...wallet }
        : { type: 'win', id: `w${rounds}`, amount: rounds % 3 ? '0' : '4.35', ...played },
    );
  }
  return transactions;
}

async function playMonth(cluster) {
  const clock = fakeClock(cluster, Math.round((START_MS - Date.now()) / 1000));
  await cluster.start();
  await cluster.seed();
  await cluster.ctlOk('currency', 'add', 'USD', 2);
  for (const provider of PROVIDERS) {
    await cluster.ctlOk('provider', 'add', provider, '--require-session', 'no');
    cluster.keys[provider] = await cluster.addKey(provider, 'provider');
  }
  await importPlayers(cluster, PLAYERS, currencyOf);
  for (let step = 0; step < STEPS; step++) {
    const send = (provider, i) => {
      const share = (step + (i + 1) / PROVIDERS.length) / STEPS;
      const transactions = sessions((share * (ENTRIES - PLAYERS)) / 2);
      return cluster.ok(provider, 'POST', '/v1/batches', { transactions });
    };
    await Promise.all(PROVIDERS.map(send));
    await clock.advance(Math.floor((30.9 * DAY_S) / STEPS));
  }
}

async function measureRebuild(node) {
  await node.stop();
  node.env = {};
  node.config.reports = 'yes';
  await node.start().ready();
  const [ms, { body }] = await timed(() => waitFor('the index', () => getReport(node, 'ggr'), 36e5));
  show('ledger', `${body.as_of_seq} entries, ${PLAYERS} players`);
  show('rebuild', `${(ms / 1000).toFixed(1)} s, ${cpuSeconds(node, 'reports')} s of CPU`);
}

async function compareWithPostgres(cluster, postgres) {
  const [ours, theirs] = [[], []];
  await cluster.ctlOk('export', '--postgres', postgres.url);
  await postgres.query('VACUUM ANALYZE florin.entries');
  for (let i = 0; i < RUNS; i++) {
    const parameters = { ...MONTH, group_by: 'provider,day' };
    const [ms, { body }] = await timed(() => getReport(cluster.nodes[0], 'ggr', parameters));
    const commands = ["SET work_mem = '256MB'", '\\timing on', SQL].flatMap((sql) => ['-c', sql]);
    const lines = (await run('psql', ['-XAtq', postgres.url, ...commands])).stdout.trim().split('\n');
    ours.push(ms);
    theirs.push(Number(lines.pop().match(/^Time: ([\d.]+) ms/)[1]));
    const rows = body.rows.map((row) => [row.day, row.provider, row.currency, row.ggr].join('|'));
    assert.ok(rows.length > 0);
    assert.deepEqual(rows.sort(), lines.sort());
  }
  show('GGR by provider and day, Florin', spread(ours, 'ms'));
  show('GGR by provider and day, PostgreSQL', `${spread(theirs, 'ms')}, equal results`);
  show('ratio (target at 5,000,000: at least 20)', (median(theirs) / median(ours)).toFixed(1));
}

async function measureOthers(node) {
  for (const [name, more] of [
    ['ggr', { group_by: 'provider,game' }],
    ['liability'],
    ['trial-balance'],
    ['players'],
    ['players', { format: 'csv' }],
    ['players', { format: 'xlsx' }],
  ]) {
    const [ms] = await timed(() => getReport(node, name, { ...MONTH, ...more }));
    show(`${name} ${Object.values(more ?? {})}`, `${ms.toFixed(1)} ms`);
  }
}

const cluster = await createCluster({ nodes: 1, config: { reports: 'no' } });
const [node] = cluster.nodes;
const postgres = await startPostgres();
try {
  await playMonth(cluster);
  await measureRebuild(node);
  await measureOthers(node);
  await compareWithPostgres(cluster, postgres);
  await node.stop();
  show('added disk (target: at most 25%)', await diskShare(node));
} finally {
  await Promise.all([postgres.stop(), cluster.stop()]);
}
