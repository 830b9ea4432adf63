// Slow syncs and slow links for any server, through bench_delay.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { BUILD, createCluster } from '../../e2e/support/cluster.js';
import { reservePorts } from '../../e2e/support/ports.js';
import { run } from '../../e2e/support/util.js';
import { median } from '../reports/support.js';
import { runUnder } from './launch.js';

/** @typedef {{ syncUs?: number, roundTripUs?: number }} Delays */

const DELAY = join(BUILD, 'tests/bench/bench_delay');
const PROBES = 101;

/** The words to put before a command. @type {(delays: Delays) => string[]} */
export const slowSyncs = ({ syncUs }) => (syncUs ? [DELAY, 'syncs', String(syncUs)] : []);

/**
 * Returns the port at which other nodes reach `target`: `spare` if the link is slow. Its relay ends with this process.
 * @type {(delays: Delays, target: number, spare: number) => Promise<number>}
 */
export async function slowLink({ roundTripUs }, target, spare) {
  if (!roundTripUs) return target;
  const args = ['--pdeathsig', 'KILL', DELAY, 'link', roundTripUs, spare, target].map(String);
  const relay = spawn('setpriv', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(relay.stdout, 'readable');
  assert.ok(relay.stdout.read(), `${DELAY} did not start`);
  relay.stdout.destroy();
  relay.unref();
  return spare;
}

/** A seeded cluster, as from startCluster. Only the links between its nodes are slow. @param {Delays} delays */
export async function startDistant(delays, { prepare, ...options } = {}) {
  const cluster = await createCluster(options);
  try {
    for (const node of cluster.nodes) {
      runUnder(node, slowSyncs(delays));
      node.memberAddress = `127.0.0.1:${await slowLink(delays, node.port + 10, node.port + 20)}`;
    }
    await prepare?.(cluster);
    await cluster.start();
    await cluster.seed();
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

/** @param {Delays} delays */
async function measureRoundTrip(delays) {
  const port = await reservePorts();
  const echo = createServer({ noDelay: true }, (socket) => socket.pipe(socket)).listen(port, '127.0.0.1');
  const socket = connect({ port: await slowLink(delays, port, port + 1), host: '127.0.0.1', noDelay: true });
  const times = [];
  while (times.length < PROBES) {
    const began = performance.now();
    socket.write('.');
    await once(socket, 'data');
    times.push(performance.now() - began);
  }
  socket.end();
  echo.close();
  return median(times);
}

/** The median sync and round trip that a server sees. @type {(delays: Delays) => Promise<{ syncMs: number, roundTripMs: number }>} */
export async function measureDelays(delays) {
  const probe = fileURLToPath(new URL('time-syncs.js', import.meta.url));
  const [program, ...args] = [...slowSyncs(delays), process.execPath, probe, PROBES];
  const { code, stdout, stderr } = await run(program, args);
  assert.equal(code, 0, stderr);
  return { syncMs: median(JSON.parse(stdout)), roundTripMs: await measureRoundTrip(delays) };
}
