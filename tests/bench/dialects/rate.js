// The bet rate of each dialect as a share of the rate of /v1/bets, on three nodes.
// Usage: rate.js BETS RUNS CONNECTIONS
//
// Requests are built and signed before the clock starts, and written to plain sockets in a closed
// loop. Each dialect runs between two runs of /v1/bets and is compared with their mean. Every bet
// has its own round. A run must end within the 30 seconds that Slotegrator's signatures last.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';

import { startCluster } from '../../e2e/support/cluster.js';
import { GAMES } from '../../e2e/support/providers/games.js';
import { cpuSeconds, importPlayers, median, timed } from '../reports/support.js';
import { dialectWorkload, drain, nativeWorkload, PLAYERS } from './wire.js';

const [bets, runs, connections] = process.argv.slice(2).map(Number);
const cluster = await startCluster({ config: { http_threads: connections + 160 } });

async function measure({ wallets, request, accepted }) {
  const [requests, bodies, sockets] = [[], [], []];
  for (let i = 0; i < bets; i++) requests.push(await request(wallets[i % PLAYERS], randomUUID()));
  for (let i = 0; i < connections; i++) {
    const { port } = cluster.nodes[i % cluster.nodes.length];
    sockets.push(connect({ host: '127.0.0.1', port, noDelay: true }));
    await once(sockets[i], 'connect');
  }
  const cpu = () => cluster.nodes.reduce((sum, node) => sum + cpuSeconds(node), 0);
  const cpuBefore = cpu();
  const [ms] = await timed(() => Promise.all(sockets.map((s) => drain(s, requests, bodies))));
  const cpuUs = ((cpu() - cpuBefore) * 1e6) / bets;
  for (const socket of sockets) socket.destroy();
  for (const body of bodies) assert.ok(accepted(JSON.parse(body)), body);
  return { rate: (bets * 1000) / ms, cpuUs };
}

function summary({ name, samples }) {
  const all = (key) => samples.map((sample) => sample[key]);
  const rounded = (value) => Number(value.toFixed(2));
  const ratios = all('ratio');
  const share = ratios[0] && {
    'rate ratio': rounded(median(ratios)),
    min: rounded(Math.min(...ratios)),
    max: rounded(Math.max(...ratios)),
    target: name === 'hub88' ? 0.5 : 0.7,
  };
  const [rate, cpuUs] = [all('rate'), all('cpuUs')].map(median).map(Math.round);
  return [name, { 'bets/s': rate, 'CPU µs/bet': cpuUs, ...share }];
}

try {
  await importPlayers(cluster, PLAYERS);
  const native = await nativeWorkload(cluster);
  const dialects = await Promise.all(Object.entries(GAMES).map((game) => dialectWorkload(cluster, game)));
  await measure(native); // warm-up
  native.samples.push(await measure(native));
  for (let run = 0; run < runs; run++) {
    for (const dialect of dialects) {
      const sample = await measure(dialect);
      native.samples.push(await measure(native));
      const [before, after] = native.samples.slice(-2);
      dialect.samples.push({ ...sample, ratio: (2 * sample.rate) / (before.rate + after.rate) });
    }
  }
  console.log(`Medians of ${runs} runs of ${bets} bets on ${connections} connections; CPU of all nodes`);
  console.table(Object.fromEntries([native, ...dialects].map(summary)));
} finally {
  await cluster.stop();
}
