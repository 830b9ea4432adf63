// Bets through the installed site: the rendered proxy files, peer TLS, an archiver and strict providers.
// Each run has another leader, and measures every row in turn, in a closed loop.
//
// usage: site.js RUNS SECONDS ROUND_TRIP_US CONNECTIONS
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import tls from 'node:tls';

import { files, follow, newKey } from '../../e2e/archive/support.js';
import { GAMES } from '../../e2e/support/providers/games.js';
import { waitFor } from '../../e2e/support/util.js';
import { dialectWorkload, drain, nativeWorkload, PLAYERS } from '../dialects/wire.js';
import { cpuSeconds, importPlayers, median, timed } from '../reports/support.js';
import { issueCertificates, startProxies, trustProxies } from '../stress/haproxy.js';
import { startDistant } from '../support/distant.js';
import { printTable, range } from '../support/launch.js';

const [runs, seconds, roundTripUs, connections] = process.argv.slice(2).map(Number);
assert.ok(runs > 0 && seconds > 0 && roundTripUs >= 0 && connections > 0, 'RUNS, TIME and CONNECTIONS are positive numbers');
const WARM_BETS = 30 * connections;

async function prepare(created) {
  trustProxies(created);
  await issueCertificates(created);
  for (const { id, config } of created.nodes) {
    Object.assign(config, { peer_certificate_file: `pki/node-${id}.crt`, peer_key_file: `pki/node-${id}.key`, peer_authority_file: 'pki/ca.crt' });
  }
}

const cleanups = [];
const defer = (cleanup) => cleanups.unshift(cleanup);
const cluster = await startDistant({ roundTripUs }, { prepare, config: { http_threads: undefined } });

/** Without `site`, the connections go to the leader in plain HTTP. */
async function measure({ workload: { wallets, request, accepted }, site, doors }, bets) {
  const [requests, bodies, timesMs, sockets] = [[], [], [], []];
  for (let i = 0; i < bets; i++) requests.push(await request(wallets[i % PLAYERS], randomUUID()));
  const { port } = await cluster.leader();
  for (let i = 0; i < connections; i++) {
    sockets.push((site ? tls.connect(site.port + (i % doors), '127.0.0.1', { ca: site.ca }) : net.connect(port, '127.0.0.1')).setNoDelay());
    await once(sockets[i], site ? 'secureConnect' : 'connect');
  }
  const cpu = () => [cluster.nodes, site?.proxies ?? []].map((group) => group.reduce((sum, each) => sum + cpuSeconds(each), 0));
  const before = cpu();
  const [ms] = await timed(() => Promise.all(sockets.map((socket) => drain(socket, requests, bodies, timesMs))));
  const [nodesUs, proxiesUs] = cpu().map((after, i) => (1e6 * (after - before[i])) / bets);
  for (const socket of sockets) socket.destroy();
  const booked = bodies.filter((body) => accepted(JSON.parse(body))).length;
  assert.ok(booked > bets / 2, bodies.at(-1));
  return { rate: (1000 * booked) / ms, p99Ms: timesMs.sort((a, b) => a - b)[Math.floor(0.99 * bets)], nodesUs, proxiesUs, failed: bets - booked };
}

function cellsOf({ name, samples, plain }) {
  const all = (key) => samples.map((sample) => sample[key]);
  const against = (other, key) => (other ? range(all(key).map((value, i) => value / other.samples[i][key]), 2) : '');
  const cpu = ['nodesUs', 'proxiesUs'].map((key) => median(all(key)).toFixed()).join(' + ');
  const failed = all('failed').reduce((sum, count) => sum + count);
  return [name, range(all('rate')), range(all('p99Ms')), cpu, failed, against(plain, 'rate'), against(plain, 'p99Ms')];
}

try {
  await importPlayers(cluster, PLAYERS);
  defer(follow(cluster, 'archive', ['--recipient', (await newKey(cluster)).recipient]).kill);
  await waitFor('the first backup', () => files(cluster.path('archive'), 'base').length);
  await cluster.ctlOk('provider', 'add', 'studio', '--profile', 'strict');
  const workloads = [
    await nativeWorkload(cluster, 'studio', await cluster.addKey('studio', 'provider')),
    await dialectWorkload(cluster, ['Slotegrator', GAMES.slotegrator], { profile: 'strict' }),
  ];
  const site = await startProxies(cluster, { defer }, { roundTripUs });

  const rows = [];
  for (const workload of workloads) {
    const add = (name, fields) => rows[rows.push({ name: `${workload.name}, ${name}`, workload, samples: [], ...fields }) - 1];
    const plain = add('plain HTTP to the leader');
    for (const [doors, name] of [[1, 'one proxy'], [3, 'three proxies']]) {
      add(name, { site, doors, plain });
    }
  }
  for (let i = 0; i < runs; i++) {
    await cluster.makeLeader(cluster.nodes[i % 3]);
    for (const row of rows) row.samples.push(await measure(row, Math.ceil(seconds * (await measure(row, WARM_BETS)).rate)));
  }
  printTable(['Bets', 'A second', 'p99 (ms)', 'CPU of nodes + proxies (µs)', 'Failed', 'Rate / plain', 'p99 / plain'], rows.map(cellsOf));
} finally {
  for (const cleanup of cleanups) await cleanup();
  await cluster.stop();
}
