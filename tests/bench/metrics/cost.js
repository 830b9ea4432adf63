// The CPU time that a scrape and a request with a wrong key cost one node: node cost.js PROVIDERS
import { randomUUID } from 'node:crypto';

import { startCluster } from '../../e2e/support/cluster.js';
import { show, spread } from '../reports/support.js';
import { cpuMsBetween, threadsOf } from '../support/threads.js';

const PROVIDERS = Number(process.argv[2]);
const [PLAYERS, RUNS] = [50, 3];
const cluster = await startCluster({ nodes: 1, config: { log_level: 'warn' } });
const [node] = cluster.nodes;

/** Microseconds of CPU for each call, in the chosen threads. */
async function cost(isChosen, calls, call) {
  const threads = () => threadsOf(node.process.pid).filter(isChosen);
  const runs = [];
  for (let run = 0; run < RUNS; run++) {
    const before = threads();
    for (let i = 0; i < calls; i++) await call();
    runs.push(cpuMsBetween(before, threads()) * 1000 / calls);
  }
  return spread(runs, 'us');
}

try {
  const items = (type) => Array.from({ length: PLAYERS }, (_, i) => ({ type, id: randomUUID(), player: `p${i}`, currency: 'EUR', amount: '1' }));
  for (let i = 0; i < PLAYERS; i++) await cluster.addPlayer(`p${i}`, '10');
  for (let i = 0; i < PROVIDERS; i++) {
    await cluster.ok('operator', 'POST', '/v1/providers', { id: `studio-${i}`, require_session: false });
    const key = await cluster.addKey(`studio-${i}`, 'provider');
    await cluster.ok(key, 'POST', '/v1/batches', { transactions: [...items('bet'), ...items('win'), { ...items('bet')[0], player: 'nobody' }] });
  }
  show(`a scrape with ${PROVIDERS} providers`, await cost(() => true, 200, () => node.request('operator', 'GET', '/metrics')));
  const mainLoop = ({ id }) => id === node.process.pid;
  const bet = (key) => node.request(key, 'POST', '/v1/bets', {});
  show('main loop: a wrong secret', await cost(mainLoop, 3000, () => bet(`${cluster.keys.provider.split('.')[0]}.wrong`)));
  show('main loop: an unknown key id', await cost(mainLoop, 3000, () => bet(`${randomUUID()}.wrong`)));
} finally {
  await cluster.stop();
}
