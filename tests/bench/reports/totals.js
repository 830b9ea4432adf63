// What `export --totals` costs, and how fast its questions are: node totals.js ENTRIES
//
// The ledger has sessions of 25 spins. For the questions, copies of the exported rows are spread over a
// month, until there are a million rows.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { read } from '../../docs/pages.js';
import { getReport } from '../../e2e/reports/support.js';
import { BUILD, startCluster } from '../../e2e/support/cluster.js';
import { startPostgres } from '../../e2e/support/postgres.js';
import { run } from '../../e2e/support/util.js';
import { randomBet } from './bets.js';
import { cpuSeconds, importPlayers, median, show, spread, timed } from './support.js';

const ENTRIES = Number(process.argv[2]);
const [PLAYERS, SESSION, BATCH, ROWS, TURNS, BETS_A_SECOND] = [20_000, 50, 1000, 1_000_000, 6, 200];

const [cluster, postgres] = await Promise.all([startCluster({ nodes: 1 }), startPostgres()]);
const [node] = cluster.nodes;
const exportArgs = (schema) => [join(BUILD, 'florinctl'), 'export', '--totals', '--postgres', postgres.url, '--schema', schema];

async function fill(from, to) {
  for (let first = from; first < to; first += BATCH) {
    const transactions = Array.from({ length: BATCH }, (_, i) => {
      const [n, session] = [first + i, Math.floor((first + i) / SESSION)];
      return { type: n % 2 ? 'win' : 'bet', id: `t${n}`, player: `p${session % PLAYERS}`, currency: 'EUR', amount: '1', round: `r${n >> 1}`, game: `g${session % 200}` };
    });
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
  await getReport(node, 'ggr');
}

async function exportAll(schema) {
  const before = cpuSeconds(node);
  const { stderr } = await run('/usr/bin/time', ['-f', '%e %U %S %M', ...exportArgs(schema)], { env: cluster.env });
  const [elapsed, user, system, kib] = stderr.trim().split('\n').at(-1).split(' ').map(Number);
  return `${elapsed} s; CPU: ${(cpuSeconds(node) - before).toFixed(1)} s in the node, ${(user + system).toFixed(1)} s in the exporter; ${Math.round(kib / 1024)} MiB`;
}

/** The p99 in ms of single bets, over three seconds. */
async function p99() {
  const bets = [];
  for (let i = 0; i < 3 * BETS_A_SECOND; i++) {
    bets.push(timed(() => cluster.ok('provider', 'POST', '/v1/bets', randomBet(PLAYERS))));
    await sleep(1000 / BETS_A_SECOND);
  }
  return (await Promise.all(bets)).map(([ms]) => ms).sort((a, b) => a - b)[Math.floor(0.99 * bets.length)];
}

/** The exporter and the database normally have hosts of their own, so here they get core 1, and the rest core 0. */
async function compareLatencies() {
  const [quiet, busy] = [[], []];
  const [postmaster] = readFileSync(join(postgres.dir, 'data/postmaster.pid'), 'utf8').split('\n');
  const children = readFileSync(`/proc/${postmaster}/task/${postmaster}/children`, 'utf8').split(' ').filter(Boolean);
  for (const pid of [postmaster, ...children]) await run('taskset', ['-apc', '1', pid]);
  for (const pid of [node.process.pid, process.pid]) await run('taskset', ['-apc', '0', String(pid)]);
  for (let turn = 0; turn < TURNS; turn++) {
    quiet.push(await p99());
    const exporter = spawn('taskset', ['-c', '1', ...exportArgs(`busy${turn}`)], { env: cluster.env, stdio: 'ignore' });
    busy.push(await p99());
    exporter.kill();
    await once(exporter, 'exit');
  }
  show("bets' p99 without an export", spread(quiet, 'ms'));
  show("bets' p99 during an export", `${spread(busy, 'ms')}: ${(median(busy) / median(quiet)).toFixed(2)} times`);
}

async function ask() {
  const rows = Number(await postgres.query('SELECT count(*) FROM florin.totals'));
  const names = await postgres.query(`SELECT string_agg(column_name, ',' ORDER BY ordinal_position) FROM information_schema.columns
    WHERE table_schema = 'florin' AND table_name = 'totals' AND is_generated = 'NEVER' AND column_name NOT IN ('at', 'shard')`);
  await postgres.query(`SET search_path = florin;
    INSERT INTO totals (at, shard, ${names}) SELECT '2026-03-01Z'::timestamptz + (n * 57 + abs(hashtext(player)) % 57) % 2976 * interval '15 min',
      'copy' || n || at, ${names} FROM totals, generate_series(1, ${Math.ceil(ROWS / rows)}) n;
    UPDATE totals SET deposit_count = 1, deposits = 10, withdrawal_count = 1, withdrawals = 5, migrations = 0 WHERE provider = '' AND abs(hashtext(shard)) % 10 = 0;
    INSERT INTO totals_position (shard, at) VALUES ('copy', '2026-03-31Z');
    INSERT INTO player_events (shard, type, player, name, value, since)
      SELECT 'home', 'player.labeled', 'p' || n, name, 'v' || n % 20, '2026-01-01Z' FROM generate_series(0, ${PLAYERS}) n, unnest('{country,affiliate}'::text[]) name;
    INSERT INTO games SELECT 'demo', 'g' || n, 's' || n % 10 FROM generate_series(0, 200) n;
    UPDATE totals SET migrations = 0 WHERE migrations <> 0`);
  await postgres.query('VACUUM ANALYZE');
  for (const [, title, sql] of read('docs/integrating/analysis.md').matchAll(/^### (.*)\n[^]*?```sql\n([^]*?)```/gm)) {
    if (sql.includes('FROM entries')) continue;
    const [ms] = await timed(() => postgres.query(`SET search_path = florin; SET timezone = 'UTC'; SELECT count(*) FROM (${sql.replace(';', '')}) answer`));
    show(title, `${Math.round(ms)} ms`);
  }
}

try {
  await importPlayers(cluster, PLAYERS);
  await fill(0, ENTRIES / 10);
  show(`export of ${ENTRIES / 10} entries`, await exportAll('tenth'));
  await fill(ENTRIES / 10, ENTRIES);
  show(`export of ${ENTRIES} entries`, await exportAll('florin'));
  await ask();
  await compareLatencies();
} finally {
  await Promise.all([cluster.stop(), postgres.stop()]);
}
