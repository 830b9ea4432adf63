// Imports players with opening balances into three nodes, alternating with one batched bet each.
// Then does the same with open transactions, and repeats an import that was killed halfway.
//
//   node tests/bench/files/import.js PLAYERS TRANSACTIONS
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { BUILD, startCluster } from '../../e2e/support/cluster.js';
import { waitFor } from '../../e2e/support/util.js';
import { median, show, spread, timed } from '../reports/support.js';
import { watchMemory } from './memory.js';

const PLAYERS = Number(process.argv[2]);
const TRANSACTIONS = Number(process.argv[3]);
const BATCH = 8192;
const cluster = await startCluster();

const bet = (id, player) => ({ type: 'bet', id, player, currency: 'EUR', amount: '0.01' });
const head = async () => (await cluster.ok('auditor', 'GET', '/v1/ledger/position')).seq;

function startImport(what, file) {
  const options = { env: cluster.env, stdio: ['ignore', 'ignore', 'inherit'] };
  return spawn(`${BUILD}/florinctl`, ['import', what, file], options);
}

async function timeImport(what, file) {
  const child = startImport(what, file);
  const [ms, { result, peakMiB }] = await timed(() => watchMemory(child.pid, once(child, 'exit')));
  assert.equal(result[0], 0);
  return { ms, peakMiB };
}

// Requests are built beforehand and responses are not parsed, so the client adds little time.
async function timeBets(bets) {
  const bodies = Array.from({ length: Math.ceil(bets.length / BATCH) }, (_, i) =>
    JSON.stringify({ transactions: bets.slice(i * BATCH, (i + 1) * BATCH) }),
  );
  const [node] = cluster.nodes;
  const headers = {
    authorization: `Bearer ${cluster.keys.provider}`,
    'content-type': 'application/json',
  };
  const [ms] = await timed(async () => {
    for (const body of bodies) {
      const response = await fetch(`${node.url}/v1/batches`, { method: 'POST', headers, body });
      assert.equal(response.status, 200);
      await response.arrayBuffer();
    }
  });
  const last = await cluster.ok('provider', 'GET', `/v1/transactions/${bets.at(-1).id}`);
  assert.equal(last.outcome, 'applied');
  return ms;
}

function playerRun(run) {
  const players = Array.from({ length: PLAYERS }, (_, i) => `${run}${i}`);
  const rows = players.map((player) => `${player},EUR,100.50\n`);
  const file = cluster.write('players.csv', `player,currency,balance\n${rows.join('')}`);
  return { file, bets: players.map((player) => bet(player, player)) };
}

function transactionRun(run) {
  const bets = Array.from({ length: TRANSACTIONS }, (_, i) => bet(`${run}-${i}`, `a${i % PLAYERS}`));
  const rows = bets.map(({ id, player }) => `bet,old-${id},${player},EUR,0.01,demo\n`);
  const file = cluster.write('open.csv', `type,id,player,currency,amount,provider\n${rows.join('')}`);
  return { file, bets };
}

async function compare(what, count, prepare, target) {
  const [imports, batches, memory] = [[], [], []];
  for (const run of ['a', 'b', 'c']) {
    const { file, bets } = prepare(run);
    const { ms, peakMiB } = await timeImport(what, file);
    imports.push(ms);
    memory.push(peakMiB);
    batches.push(await timeBets(bets));
  }
  show(`${count} ${what} imported`, spread(imports, 'ms'));
  show(`${count} batched bets`, spread(batches, 'ms'));
  show(`ratio (target: at most ${target})`, (median(imports) / median(batches)).toFixed(1));
  show('peak memory of florinctl', spread(memory, 'MiB'));
}

async function repeatAfterKill() {
  const [{ file }, before] = [transactionRun('killed'), await head()];
  const child = startImport('transactions', file);
  const exited = once(child, 'exit');
  await waitFor('half of the rows', async () => (await head()) - before >= TRANSACTIONS / 2, 600_000);
  child.kill('SIGKILL');
  await exited;
  const done = (await head()) - before;
  const { ms } = await timeImport('transactions', file);
  assert.equal((await head()) - before, TRANSACTIONS);
  show(`repeated after a kill at row ${done}`, `${Math.round(ms)} ms`);
}

try {
  await compare('players', PLAYERS, playerRun, 5);
  await compare('transactions', TRANSACTIONS, transactionRun, 3);
  await repeatAfterKill();
} finally {
  await cluster.stop();
}
