// Two shards under load, while the publisher, the receiver and the leaders fail.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { distinct, newSecret, startPublisher, startReceiver } from '../e2e/events/publisher.js';
import { listEvents } from '../e2e/events/support.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';

const site = await startShards(1, { config: { http_threads: 32 } });
const { home } = site;
const secret = newSecret();
const receiver = await startReceiver(home.basePort + 20, secret);
const options = ['hook', '--webhook', receiver.url, '--secret-file', home.write('hook.secret', secret)];
let publisher = startPublisher(home, options);
let playing = true;
after(() => {
  playing = false;
  return Promise.all([publisher.kill(), receiver.stop(), site.stop()]);
});

/** Each player is named after their shard. */
const SHARDS = ['home', 's2'];
const booked = { home: [], s2: [] };
const eventsOf = (shard) => distinct(receiver.events).filter(({ data }) => data.player === shard);

async function play(player) {
  for (let i = 0; playing; i++) {
    const id = `${player}-${i}`;
    await home.ok('provider', 'POST', '/v1/bets', { id, player, currency: 'EUR', amount: '0.01' });
    booked[player].push(id);
    if (i % 10 === 0) await home.ok('platform', 'PATCH', `/v1/players/${player}`, { frozen: false, reason: 'cleared', status: 'active' });
    await sleep(10);
  }
}

/** Waits until `count` has grown by 20 on each shard. */
function progress(what, count) {
  const before = SHARDS.map(count);
  return waitFor(what, () => SHARDS.every((shard, i) => count(shard) >= before[i] + 20), 200_000);
}
const deliveries = () => progress('deliveries', (shard) => eventsOf(shard).length);

test('every event arrives, in order within a shard', async () => {
  await site.addPlayer('home', 'home', '10000');
  await waitFor('the first event', () => receiver.events.length);
  await site.addShard('s2'); // the publisher must find it by itself
  await site.addPlayer('s2', 's2', '10000');
  const load = Promise.all(SHARDS.map(play));
  await deliveries();

  for (const shard of [...SHARDS, ...SHARDS]) {
    await new Promise((resolve) => receiver.script.push(resolve)); // in the middle of a request
    await publisher.kill();
    publisher = startPublisher(home, options);
    const leader = await site.shards[shard].leader();
    await leader.kill();
    await deliveries();
    await receiver.stop();
    await progress('bets without a receiver', (name) => booked[name].length);
    await Promise.all([receiver.start(), leader.start().ready()]);
    await deliveries();
  }

  // The hanging request ends only by the publisher's time-out.
  const redirect = (response) => response.writeHead(302, { location: `${receiver.url}/moved` }).end();
  await new Promise((resolve) => receiver.script.push(resolve, redirect));
  await progress('bets while the receiver hangs', (shard) => booked[shard].length);
  await deliveries();
  assert.match(publisher.log, /Timeout[^]*answered 302/);
  assert.ok(receiver.attempts.every(({ path }) => path === '/hook'));

  playing = false;
  await load;
  for (const shard of SHARDS) {
    const expected = await listEvents(home, `shard=${shard}&limit=1000`);
    await waitFor(`the last event of ${shard}`, () => receiver.events.some(({ id }) => id === expected.at(-1).id), 200_000);
    assert.deepEqual(eventsOf(shard), expected);
    assert.deepEqual(expected.filter(({ type }) => type === 'transaction.bet').map(({ data }) => data.id), booked[shard]);
  }
  console.log(`${distinct(receiver.events).length} events in ${receiver.attempts.length} requests`);
});
