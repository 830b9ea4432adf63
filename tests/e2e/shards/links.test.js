// The log, the metrics and `shard list` name why a shard is unavailable, without client traffic.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { newBoxKey, restartWithKeys } from '../support/secrets.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { listed, metric } from './support.js';

const up = (node, shard) => metric(node, `florin_shard_up{remote_shard="${shard}"}`);
const failing = (node, shard, cause) =>
  metric(node, `florin_shard_endpoints_failing{remote_shard="${shard}",cause="${cause}"}`);

async function expectDown(cluster, shard, cause, remedy) {
  const [node] = cluster.nodes;
  await waitFor(`the metrics of ${cause}`, async () => (await up(node, shard)) === 0 && (await failing(node, shard, cause)) === 1);
  const line = new RegExp(`shard unavailable: .* 503" shard=${shard} cause=${cause} why=".+" remedy=".*${remedy}`);
  await waitFor(`the log of ${cause}`, () => line.test(node.log()));
  const row = new RegExp(`^${shard} +down .* ${cause}$`, 'm');
  await waitFor(`the list with ${cause}`, async () => row.test(await cluster.ctlOk('shard', 'list', '--endpoints', node.url)));
}

async function expectUp(cluster, shard, cause) {
  const [node] = cluster.nodes;
  await waitFor('the metrics to clear', async () => (await up(node, shard)) === 1 && (await failing(node, shard, cause)) === 0);
  await waitFor('the log to clear', () => /available again/.test(node.log().split(`cause=${cause}`).at(-1)));
  await waitFor('the list to clear', async () => (await listed(cluster, shard)).cause === undefined);
}

async function start(t, options) {
  const site = await startShards(1, { nodes: 1, config: { http_threads: 32 } });
  t.after(() => site.stop());
  await site.addShard('s2', await site.startCandidate(options));
  return site.shards;
}

describe('links between shards', { concurrency: true }, () => {
  test('a dead shard', async (t) => {
    const { home, s2 } = await start(t);
    // Scripts find the columns of 0.2.0 by their position.
    assert.match(await home.ctlOk('shard', 'list'), /^id +status +weight +seq +catalogue_version +endpoints /);
    await s2.nodes[0].kill();
    const began = Date.now();
    await expectDown(home, 's2', 'unreachable', 'start its nodes');
    await s2.nodes[0].start().ready();
    await expectUp(home, 's2', 'unreachable');
    const lines = home.nodes[0].log().match(/shard unavailable/g);
    assert.ok(lines.length <= 2 + (Date.now() - began) / 5000, `${lines.length} lines`);
  });

  test('a shard without a majority, whose other endpoint is dead', async (t) => {
    const { home, s2 } = await start(t, { nodes: 2 });
    await s2.nodes[1].kill();
    await expectDown(home, 's2', 'no_leader', 'majority');
    assert.equal(await failing(home.nodes[0], 's2', 'unreachable'), 1);
  });

  test('one node with another secret box', async (t) => {
    const { home, s2 } = await start(t, { nodes: 2 });
    s2.write('wrong.key', newBoxKey());
    await restartWithKeys(s2.nodes[0], 'wrong.key');
    await waitFor('a warning', () => /endpoint failing.*cause=secret_box/.test(home.nodes[0].log()));
    await expectDown(s2, 'home', 'secret_box', 'same secret_box_file');
    await restartWithKeys(s2.nodes[0], 'box.key');
    await expectUp(home, 's2', 'secret_box');
  });

  test('clocks 90 s apart', async (t) => {
    let clock;
    const prepare = (cluster) => (clock = fakeClock(cluster));
    const { home, s2 } = await start(t, { prepare });
    clock.set(90);
    await expectDown(home, 's2', 'clock_skew', 'synchronize');
    await expectDown(s2, 'home', 'clock_skew', 'synchronize');
    clock.set(0);
    await expectUp(home, 's2', 'clock_skew');
    await expectUp(s2, 'home', 'clock_skew');
  });
});
