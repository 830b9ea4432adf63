// The publisher's rate and memory with RabbitMQ, on a small and a large ledger, and the cost of a
// filter for players: node amqp.js ENTRIES RUNS
import assert from 'node:assert/strict';

import { startPublisher } from '../../e2e/events/publisher.js';
import { waitFor } from '../../e2e/support/util.js';
import { startCluster } from '../../e2e/support/cluster.js';
import { startBroker } from '../../publish/broker.js';
import { batchedBets } from '../archive/support.js';
import { watchMemory } from '../files/memory.js';
import { cpuSeconds, importPlayers, show, spread, timed } from '../reports/support.js';

const [ENTRIES, RUNS] = process.argv.slice(2).map(Number);
const PLAYERS = 10_000;

const cluster = await startCluster({ nodes: 1, config: { reports: 'no' } });
const broker = await startBroker(cluster);

/** Publishes `count` events from the start through a fanout exchange into a quorum queue without a consumer. */
async function measure(name, count) {
  await broker.declare(name, '', { 'x-queue-type': 'quorum' }, 'fanout');
  const publisher = startPublisher(cluster, [name, '--amqp', broker.url, '--exchange', name]);
  const parts = { publisher: { process: publisher }, node: cluster.nodes[0], broker };
  const before = Object.values(parts).map((part) => cpuSeconds(part));
  const arrived = waitFor('the events', async () => (await broker.channel.checkQueue(name)).messageCount >= count, 1_800_000);
  const [ms, { peakMiB }] = await timed(() => watchMemory(publisher.pid, arrived));
  const cpu = Object.entries(parts).map(([who, part], i) => [`${who}'s CPU time per event`, (1e6 * (cpuSeconds(part) - before[i])) / count, 'µs']);
  await publisher.kill();
  await broker.channel.deleteQueue(name);
  return [['rate', (1000 * count) / ms, 'events/s'], ...cpu, ["publisher's peak memory", peakMiB, 'MiB']];
}

/** Reads one change of a player that follows all the bets. */
async function filter(after) {
  const [ms, page] = await timed(() => cluster.ok('platform', 'GET', `/v1/events?type=player.*&after=${after}`));
  assert.deepEqual([page.events.at(-1).type, page.more], ['player.status_changed', false]);
  return ms;
}

try {
  await importPlayers(cluster, PLAYERS);
  const { next } = await cluster.ok('platform', 'GET', '/v1/events?since=now');
  let events = 2 * PLAYERS;
  for (const size of [Math.ceil(ENTRIES / 10), ENTRIES]) {
    events += await batchedBets(cluster, size - events);
    await cluster.ok('platform', 'PATCH', '/v1/players/p0', { status: 'active' });
    events++;
    const runs = [];
    const filters = [];
    for (let run = 0; run < RUNS; run++) {
      runs.push(await measure(`run-${size}-${run}`, events));
      filters.push(await filter(next));
    }
    console.log(`${events} events:`);
    runs[0].forEach(([name, , unit], i) => show(`  ${name}`, spread(runs.map((run) => run[i][1]), unit)));
    show('  type=player.* across all bets', spread(filters, 'ms'));
  }
} finally {
  await broker.stop();
  await cluster.stop();
}
