// A new node, a start and a player's page do not read the whole ledger or report database.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { allRows, reportMetric } from './support.js';

const ENTRIES = 10000; // the shortest ledger whose reports are copied
const database = (node) => `${node.dataDir}/reports/reports.db`;
const bets = async (node) => (await allRows(node, 'ggr', { group_by: 'currency' }))[0].bet_count;
const bet = (id) => ({ id, round: id, player: 'al', currency: 'EUR', amount: '1' });

/** Half of the entries are open bets and half are exceptions, so that each has a row. */
async function setUp(t, config = {}) {
  const cluster = await startCluster({ nodes: 1, config });
  t.after(() => cluster.stop());
  await cluster.addPlayer('al', '100000');
  for (let n = 0; n < ENTRIES; ) {
    const transactions = Array.from({ length: 1000 }, () =>
      n++ % 2 ? { type: 'bet', ...bet(`b${n}`) } : { type: 'rollback', id: `r${n}`, original: `x${n}`, player: 'al', currency: 'EUR' },
    );
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
  assert.equal(await bets(cluster.nodes[0]), ENTRIES / 2);
  assert.equal(await reportMetric(cluster.nodes[0], 'seq'), ENTRIES + 1);
  return [cluster, cluster.nodes[0]];
}

/** By the threads whose names match. */
function bytesRead(node, names) {
  const tasks = `/proc/${node.process.pid}/task`;
  return waitFor('the counters', () =>
    readdirSync(tasks)
      .filter((id) => names.test(readFileSync(`${tasks}/${id}/comm`, 'utf8')))
      .reduce((sum, id) => sum + Number(readFileSync(`${tasks}/${id}/io`, 'utf8').match(/rchar: (\d+)/)[1]), 0),
  );
}

test('a new node copies the reports of a member, and builds them if the copy fails', async (t) => {
  const [cluster, first] = await setUp(t, { raft_trailing: 0, member_hold_bytes: 0, checkpoint_interval: '100ms', segment_bytes: '1MiB' });
  await first.stop();
  await first.start().ready();
  await bets(first); // its reports open in the background
  const node = cluster.newNode();
  await node.format('--join');
  node.start();
  await cluster.ctlOk('cluster', 'add', node.id, node.peerAddress);
  await waitFor('the copy', () => node.log().includes("copied a member's report database"));
  assert.match(node.log(), /installed the fetched state/);
  await waitFor('the copy to open', async () => (await reportMetric(node, 'seq')) > ENTRIES);
  await cluster.ok('provider', 'POST', '/v1/bets', bet('later'));
  assert.equal(await bets(node), ENTRIES / 2 + 1);
  assert.deepEqual(await allRows(node, 'players'), await allRows(first, 'players'));
  assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
  assert.equal(statSync(database(node)).mode & 0o777, 0o600);

  await node.stop();
  rmSync(database(node));
  const damaged = readFileSync(database(first));
  damaged[damaged.length - 100] ^= 1;
  writeFileSync(database(first), damaged, { flag: 'r+' });
  await node.start().ready();
  await waitFor('the failure', () => node.log().includes("cannot copy a member's report database"));
  await waitFor('the rebuild', async () => (await reportMetric(node, 'seq')) > ENTRIES);
  assert.ok(!existsSync(`${node.dataDir}/reports/copy`));
  for (const each of [node, first]) assert.equal(await bets(each), ENTRIES / 2 + 1);
});

test('a start and a list of one kind of exception read a few pages', async (t) => {
  const [cluster, node] = await setUp(t);
  const few = statSync(database(node)).size / 5;
  for (const recover of [false, true]) {
    await node.kill();
    if (recover) await cluster.ctlOk('recover', '--config', node.writeConfig(), '--yes');
    await node.start().ready();
    assert.equal(await bets(node), ENTRIES / 2);
    assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
    assert.ok((await bytesRead(node, /^reports/)) < few);
  }
  const before = await bytesRead(node, /^civetweb/);
  for (const kind of ['stuck_round', 'held_win']) assert.deepEqual(await allRows(node, 'exceptions', { kind }), []);
  assert.ok((await bytesRead(node, /^civetweb/)) - before < few);
});
