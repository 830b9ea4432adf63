// The nodes of a cluster, and of other shards, share one fetch of a game list.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { Refusal } from '../support/stand-ins/stand-in.js';
import { waitFor } from '../support/util.js';
import { startStandIn } from './support.js';

const home = await startCluster();
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());

/** A stand-in that answers its first request, and 429 to all others until `allowed` is raised. */
async function startLimited(t, settings) {
  const standIn = await startStandIn(t, home, 'hub88', settings);
  const answer = standIn.answer.bind(standIn);
  standIn.allowed = 1;
  standIn.answer = (request) => {
    if (standIn.allowed-- > 0) return answer(request);
    standIn.allowed = 0;
    throw new Refusal(429, { error: 'Too many requests' });
  };
  return standIn;
}

/** Resolves to the node's last page once `wanted` holds. A 502 fails at once. */
async function listAt(node, { client }, wanted = () => true) {
  const { status, body } = await waitFor('a game list', async () => {
    const response = await node.request('platform', 'GET', `/v1/games?provider=${client.id}&after=slot-9997`);
    return (response.status === 502 || (response.status === 200 && wanted(response.body))) && response;
  });
  assert.equal(status, 200, body.detail);
  return body;
}

test('three nodes that are asked at once serve the same large list', async (t) => {
  const standIn = await startLimited(t);
  standIn.games = Array.from({ length: 5000 }, (_, n) => `slot-${5000 + n}`);
  const lists = await Promise.all(home.nodes.map((node) => listAt(node, standIn)));
  assert.deepEqual(lists[0].games.map(({ id }) => id), ['slot-9998', 'slot-9999']);
  assert.deepEqual(lists, [lists[0], lists[0], lists[0]]);
});

test('a 429 is waited out, and an old list or that of other settings is not copied', async (t) => {
  const standIn = await startLimited(t);
  const [first, second, third] = home.nodes;
  await listAt(first, standIn);
  standIn.games = ['slot-new'];
  await standIn.client.update({ dialect: { games_refresh_s: 1 } });
  const refreshed = listAt(second, standIn, ({ games }) => games.length === 1);
  await waitFor('a 429', () => standIn.requests.length > 1);
  standIn.allowed = Infinity;
  assert.equal((await refreshed).refresh_error, undefined);

  standIn.games = ['slot-x', 'slot-y'];
  await standIn.client.update({ dialect: { games_refresh_s: 3600, ...standIn.settings } });
  assert.equal((await listAt(third, standIn)).games.length, 2);
});

test('another shard copies the list without a call', async (t) => {
  const standIn = await startLimited(t);
  const s2 = await site.addShard('s2');
  const list = await listAt(home.nodes[1], standIn);
  assert.deepEqual(await listAt(s2.nodes[0], standIn), list);
  assert.equal(standIn.requests.length, 1);
});
