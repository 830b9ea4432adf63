// Concurrent bets for another shard share calls, and each keeps its own outcome.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeDisks } from '../support/disk.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance, bet, metric } from './support.js';

const FLOOD = 40;
const CALLS = 'florin_http_requests_total{route="/shard/v1",method="POST",status="200"}';
const PATIENT = { 'florin-timeout-ms': 30000 };

let disks;
const site = await startShards(1, { nodes: 1, config: { queue_target: '10s' } });
after(() => site.stop());
await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => (disks = fakeDisks(cluster)) }));
await site.addPlayer('rich', 's2', '100000000');
await site.addPlayer('poor', 's2', '0.5');
const { home, s2 } = site.shards;
const [owner] = s2.nodes;
const send = (body) => home.nodes[0].request('provider', 'POST', '/v1/bets', body, PATIENT);
const newBets = () => Array.from({ length: FLOOD }, (_, i) => ({ ...bet(i % 3 ? 'rich' : 'poor'), amount: String(i + 1) }));
const staked = (bets) => bets.reduce((sum, { player, amount }) => sum + (player === 'rich' ? Number(amount) : 0), 0);

test('bets that share a call get their own outcomes', async () => {
  disks.slow(owner, 50);
  // On a busy machine, the bets may arrive too far apart to meet.
  for (let round = 1, calls = FLOOD; calls > FLOOD / 2; round++) {
    assert.ok(round <= 100, 'the bets never shared calls');
    const [funds, callsBefore] = [await balance(home, 'rich'), await metric(owner, CALLS)];
    const bets = newBets();
    const responses = await Promise.all(bets.map(send));
    calls = (await metric(owner, CALLS)) - callsBefore;
    for (const [i, { id, player, amount }] of bets.entries()) {
      const { status, body, text } = responses[i];
      if (player === 'poor') assert.equal(body.code, 'insufficient_funds', text);
      else assert.deepEqual([status, body.id, Number(body.amount)], [200, id, Number(amount)], text);
    }
    assert.equal(await balance(home, 'rich'), funds - staked(bets));
  }
  disks.recover(owner);
});

test('when the other shard dies under shared calls, 503 still means not applied', async () => {
  const funds = await balance(home, 'rich');
  const bets = newBets();
  disks.hang(owner);
  const flood = Promise.all(bets.map(send));
  await waitFor('a sync to hang', () => disks.delayed(owner) > 0);
  await owner.kill();
  const statuses = (await flood).map(({ status }) => status);
  disks.recover(owner);
  await owner.start().ready();
  assert.deepEqual(statuses.filter((status) => status !== 503 && status !== 504), []);
  const possible = bets.filter((_, i) => statuses[i] === 504);
  for (const body of possible) await home.request('provider', 'POST', '/v1/bets', body);
  assert.equal(await balance(home, 'rich'), funds - staked(possible));
});
