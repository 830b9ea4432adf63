// GET /v1/log serves committed entries from any node, without side effects.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { fillLog, readPage, readPages, requestLog } from '../support/log.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const config = { http_threads: 16, segment_bytes: '2MiB', reports: 'no' };
const cluster = await startCluster({ config });
after(() => cluster.stop());
await cluster.addPlayer('alice', '100');

const entriesOf = async (node, query = { after: 0 }) =>
  (await readPages(node, query)).flatMap((page) => page.entries);
const holds = (entries, text) => entries.some(({ payload }) => payload.includes(text));
const bet = (id) => ({ id, player: 'alice', currency: 'EUR', amount: '1' });

test('polling adds one audit event and one log line, and no further entries', async () => {
  const node = await cluster.leader();
  await waitFor('the audit event', async () => holds(await entriesOf(node), 'log_read'));
  const { commit } = await readPage(node, { after: 0 });
  const log = node.log();
  for (let i = 0; i < 20; i++) {
    const page = await readPage(node, { after: commit, archived: commit });
    assert.deepEqual(page, { cluster: cluster.id, after: commit, commit, current: true, entries: [] });
  }
  assert.doesNotMatch(node.log().slice(log.length), /v1\/log|Raft log/);
  const { actions } = await cluster.ok('auditor', 'GET', '/v1/audit');
  assert.equal(actions.filter(({ call }) => call === 'log_read').length, 1);
});

test('every node serves the same entries, in pages of at most 4 MiB', async () => {
  await fillLog(cluster, 6);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('last-bet'));
  const pages = await readPages(await cluster.leader(), { after: 0 });
  const sizeOf = ({ entries }) => entries.reduce((sum, e) => sum + 20 + e.payload.length, 104);
  assert.ok(pages.length > 1 && pages.every((page) => sizeOf(page) <= 4 << 20));
  const entries = pages.flatMap((page) => page.entries);
  assert.ok(entries.every(({ index }, i) => index === i + 1));
  assert.equal(entries[0].payload.length, 0, 'the first configuration has no payload');
  for (const node of cluster.nodes) {
    await waitFor('the same log', async () => {
      assert.deepEqual((await entriesOf(node)).slice(0, entries.length), entries);
      return true;
    });
  }
});

test('positions are checked', async () => {
  const [node] = cluster.nodes;
  const { index } = (await entriesOf(node)).at(-2);
  assert.equal((await readPage(node, { after: index })).entries[0].index, index + 1);
  assert.deepEqual((await readPage(node, { after: 2n ** 63n - 1n })).entries, []);
  assert.equal((await readPage(node, { after: 0, shard: 'home' })).cluster, cluster.id);
  for (const query of [{}, { after: -1 }, { after: 1, archived: 2 }]) {
    assert.equal((await requestLog(node, query)).body.code, 'malformed');
  }
});

test('a node without a quorum is not current, and never serves what it could not commit', async () => {
  const leader = await cluster.leader();
  const followers = cluster.nodes.filter((node) => node !== leader);
  await Promise.all(followers.map((node) => node.kill()));
  await leader.request('provider', 'POST', '/v1/bets', bet('lost-bet'), { 'florin-timeout-ms': 300 });
  await waitFor('it to notice', async () => !(await readPage(leader, { after: 1e6 })).current);
  assert.ok(!holds(await entriesOf(leader), 'lost-bet'));

  await leader.kill();
  await Promise.all(followers.map((node) => node.start().ready()));
  await cluster.ok('provider', 'POST', '/v1/bets', bet('later-bet'));
  await leader.start().ready();
  await waitFor('the later bet', async () => holds(await entriesOf(leader), 'later-bet'));
  assert.ok(!holds(await entriesOf(leader), 'lost-bet'));
});

test('a node relays the log of another shard', async (t) => {
  const site = await startShards(2, { nodes: 1, config });
  t.after(() => site.stop());
  await site.addPlayer('alice', 's2', '100');
  await fillLog(site.shards.s2, 2);
  const [node] = site.home.nodes;
  assert.equal((await requestLog(node, { after: 0 })).body.code, 'shard_required');
  const page = await readPage(node, { after: 0, shard: 's2' });
  assert.equal(page.cluster, site.shards.s2.id);
  assert.ok(holds(page.entries, 'fill-249'));
});
