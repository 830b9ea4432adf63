// Batches sent to a follower.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

const config = { request_timeout: '30s' };
const cluster = await startCluster({ config });
after(() => cluster.stop());
await cluster.addPlayer('ann', '100');

const bet = (id) => ({ type: 'bet', id, player: 'ann', currency: 'EUR', amount: '1' });

function batch(transactions) {
  return waitFor('a batch at a follower', async () => {
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader);
    const { body, text } = await follower.request('provider', 'POST', '/v1/batches', {
      transactions,
    });
    return body.results ?? assert.fail(text);
  });
}

test('a bad item stops no other item', async () => {
  const codes = async (items) => (await batch(items)).map((result) => result.code);
  assert.deepEqual(await codes([bet('a'), {}, bet(''), bet('b')]), [
    'applied',
    'malformed',
    'bad_id',
    'applied',
  ]);
});

test('results larger than a peer frame and its queue arrive, also for a bare replay', async () => {
  const long = 'x'.repeat(128);
  await cluster.addPlayer(long);
  const calls = Array.from({ length: 128 }, (_, i) => ({
    type: 'transaction',
    id: `call${i}`,
    player: long,
    round: long,
    game: long,
    currency: 'EUR',
    items: Array.from({ length: 64 }, (_, k) => ({ type: 'win', id: `${i}.${k}`, amount: '1' })),
  }));
  const metadata = { a: 'x'.repeat(1023) };
  const entries = async (items) => (await batch(items)).flatMap((call) => call.transactions);
  const first = await entries(calls.map((call) => ({ ...call, metadata })));
  const again = await entries(calls);
  assert.equal(again.length, 8192);
  assert.ok(again.every((t, i) => t.hash === first[i].hash && t.metadata.a === metadata.a));
  assert.equal((await batch([bet('c')]))[0].balance, '97.00000');
});
