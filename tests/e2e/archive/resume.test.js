// Readers that resume at a position learn that a restore has removed or replaced it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';

import { bet, restore } from '../shards/support.js';
import { startCluster } from '../support/cluster.js';

const config = { http_threads: 32, reports: 'no' };
const cluster = await startCluster({ nodes: 1, config });
after(() => cluster.stop());

async function play(count, target = cluster) {
  for (let i = 0; i < count; i++) await target.ok('provider', 'POST', '/v1/bets', bet('alice'));
}

/** Resolves to the id of the stream's first event, or to the status and code of its error. */
async function firstEvent(query, lastId, target = cluster.nodes[0]) {
  const headers = {
    authorization: `Bearer ${target.cluster.keys.auditor}`,
    ...(lastId !== undefined && { 'last-event-id': lastId }),
  };
  const [response] = await once(get(`${target.url}/v1/ledger/stream?${query}`, { headers }), 'response');
  try {
    for await (const line of createInterface({ input: response })) {
      if (response.statusCode !== 200) return `${response.statusCode} ${JSON.parse(line).code}`;
      if (line.startsWith('id: ')) return line.slice(4);
      if (line === ':') return 'waiting';
    }
  } finally {
    response.destroy();
  }
}

async function page(path) {
  const { status, body } = await cluster.request('auditor', 'GET', path);
  return status === 200 ? (body.entries ?? body.actions).length : `${status} ${body.code}`;
}

const newestEvent = async () => (await cluster.ok('auditor', 'GET', '/v1/audit')).actions[0];
const CHANGED = '409 history_changed';

await cluster.addPlayer('alice', '100');
await play(1);
const keptEvent = await newestEvent();
await cluster.ctlOk('backup', 'backup');
await play(2);
for (const player of ['bob', 'carol']) await cluster.addPlayer(player);
const [, kept, , lost] = await cluster.ledger();
const lostEvent = await newestEvent();
const lostId = await firstEvent('from=4');
await restore(cluster);

const lostPositions = async () => [
  await firstEvent('', lostId),
  await firstEvent(`from=5&prev_hash=${lost.hash}`),
  await page(`/v1/ledger?from=5&prev_hash=${lost.hash}`),
  await page(`/v1/ledger?from=5&prev_hash=${lost.hash}&consistency=stale`),
  await page(`/v1/audit?from=${lostEvent.number + 1}&prev_hash=${lostEvent.hash}`),
];

test('a position beyond the end is an error', async () => {
  assert.equal(lostId, `4-${lost.hash}`);
  assert.equal(await firstEvent('', 3), CHANGED);
  assert.deepEqual(await lostPositions(), Array(5).fill(CHANGED));
});

test('the end itself is a valid position, and a bare `from` may be in the future', async () => {
  assert.equal(await firstEvent('', 2), 'waiting');
  assert.equal(await firstEvent('from=99'), 'waiting');
  assert.equal(await page('/v1/ledger?from=99'), 0);
  assert.equal(await page(`/v1/ledger?from=3&prev_hash=${kept.hash}`), 0);
});

test('a hash exposes a position that the ledger has reached again', async () => {
  await play(3);
  for (const player of ['dave', 'erin', 'frank']) await cluster.addPlayer(player);
  assert.deepEqual(await lostPositions(), Array(5).fill(CHANGED));
});

test('a position that survived resumes', async () => {
  assert.equal(await firstEvent('ids=seq', 0), '1');
  assert.equal(await firstEvent('ids=seq', `2-${kept.hash}`), '3');
  assert.equal(await firstEvent(`from=3&prev_hash=${kept.hash}&ids=seq`, 3), '4');
  assert.equal(await page(`/v1/ledger?from=1&prev_hash=${'0'.repeat(64)}`), 5);
  assert.ok((await page(`/v1/audit?from=${keptEvent.number + 1}&prev_hash=${keptEvent.hash}`)) > 0);
});

test('malformed positions are rejected', async () => {
  for (const id of ['2-', '2-abc', `-${kept.hash}`, `2-${'z'.repeat(64)}`]) {
    assert.equal(await firstEvent('', id), '400 malformed', id);
  }
  assert.equal(await firstEvent('ids=time'), '400 malformed');
  assert.equal(await page(`/v1/ledger?prev_hash=${kept.hash}`), '400 malformed');
});

test('a node that cannot reach a leader does not reject a position ahead of it', async (t) => {
  const three = await startCluster({ config: { ...config, request_timeout: '1s' } });
  t.after(() => three.stop());
  const [behind, ...others] = three.nodes;
  await three.addPlayer('alice', '100');
  await three.caughtUp(behind);
  await behind.stop();
  await play(2, three);
  await Promise.all(others.map((node) => node.kill()));
  behind.start();
  await three.ok(null, 'GET', '/healthz');
  assert.equal(await firstEvent('ids=seq', 2, behind), '503 unavailable');
  await others[0].start().ready();
  await behind.ready();
  assert.match(await firstEvent('', 2, behind), /^3-/);
});
