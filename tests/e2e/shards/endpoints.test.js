// A shard's endpoints follow its members.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, cpSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { describe, test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { bet, listed, metric, restore } from './support.js';

const config = { http_threads: 32 };

async function start(t, options) {
  const site = await startShards(1, { nodes: 1, config });
  t.after(() => site.stop());
  await site.addShard('s2', await site.startCandidate(options));
  for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '100');
  await waitFor('the nodes to report', async () => (await site.home.ok('auditor', 'GET', '/v1/secret-box')).consistent);
  return site.shards;
}

async function startJoiner(cluster, configure) {
  const node = cluster.newNode();
  await configure?.(node);
  await node.format('--join');
  return node.start();
}

async function replace(cluster, shard, old, configure) {
  const node = await startJoiner(cluster, configure);
  await cluster.ctlOk('cluster', 'replace', old.id, node.id, node.peerAddress, '--shard', shard, '--timeout', '90s');
  await old.mayExit(3).kill();
  return node;
}

const expectEndpoints = (cluster, shard, urls) =>
  waitFor(`${shard} at ${urls}`, async () => {
    assert.deepEqual((await listed(cluster, shard)).endpoints.sort(), urls.toSorted());
    return true;
  });

/** Forwards connections to the port that `target()` gives. Resolves to its URL. */
async function startProxy(t, port, target) {
  const server = createServer((client) => {
    const upstream = connect(target(), '127.0.0.1');
    client.on('error', () => upstream.destroy()).pipe(upstream);
    upstream.on('error', () => client.destroy()).pipe(client);
  });
  await once(server.listen(port, '127.0.0.1').unref(), 'listening');
  t.after(() => void server.close());
  return `http://127.0.0.1:${port}`;
}

describe('endpoints', { concurrency: true }, () => {
  test('every node of both shards is replaced', async (t) => {
    const { home, s2 } = await start(t, { nodes: 2 });
    for (const old of [...s2.nodes]) await replace(s2, 's2', old);
    await expectEndpoints(home, 's2', s2.running.map(({ url }) => url));
    await home.ok('provider', 'POST', '/v1/bets', bet('of-s2'));

    // s2 misses the change, and knows only a dead endpoint of the home shard when it returns.
    const members = s2.running;
    await Promise.all(members.map((node) => node.kill()));
    const successor = await replace(home, 'home', home.nodes[0]);
    await waitFor('the new endpoint', () => successor.log().includes(`endpoints=${successor.url}\n`));
    await Promise.all(members.map((node) => node.start().ready()));
    await s2.ok('provider', 'POST', '/v1/bets', bet('of-home'));
    await expectEndpoints(s2, 'home', [successor.url]);
    const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home');
    assert.ok(actions.some((a) => a.call === 'shard_update' && a.principal === 'florind'));
  });

  test('a load balancer, and a standby that was left out, stay as the operator set them', async (t) => {
    const { home, s2 } = await start(t, { nodes: 2 });
    const [first] = s2.nodes;
    const balancer = await startProxy(t, s2.basePort + 20, () => s2.running[0].port);
    await home.ctlOk('shard', 'endpoints', 's2', balancer);
    const third = await replace(s2, 's2', first);
    await waitFor('the mode', async () => (await listed(home, 's2')).follows_members === false);
    await waitFor('its report', async () => (await home.ok('auditor', 'GET', '/v1/secret-box')).consistent);
    assert.deepEqual((await listed(home, 's2')).endpoints, [balancer]);

    await s2.ctlOk('cluster', 'demote', 2, '--shard', 's2', '--timeout', '90s');
    await home.ctlOk('shard', 'endpoints', 's2', balancer, third.url);
    const fourth = await startJoiner(s2);
    await s2.ctlOk('cluster', 'add', fourth.id, fourth.peerAddress, '--shard', 's2', '--timeout', '90s');
    await expectEndpoints(home, 's2', [balancer, third.url, fourth.url]); // without node 2
  });

  test('a standby that was left out is added when it begins to vote', async (t) => {
    const { home, s2 } = await start(t, { nodes: 1 });
    const [first] = home.nodes;
    const standby = await startJoiner(home);
    await home.ctlOk('cluster', 'add', standby.id, standby.peerAddress, '--shard', 'home', '--timeout', '90s');
    await expectEndpoints(home, 'home', [first.url, standby.url]);
    await home.ctlOk('shard', 'endpoints', 'home', first.url);
    await home.ctlOk('cluster', 'switchover', standby.id, '--shard', 'home', '--timeout', '90s');
    await first.stop();
    await expectEndpoints(s2, 'home', [first.url, standby.url]);
    await s2.ok('provider', 'POST', '/v1/bets', bet('of-home'));
  });

  test('HTTPS stays HTTPS, and advertise_url names a proxy', async (t) => {
    const secure = (node) => {
      Object.assign(node.config, {
        https_listen: `127.0.0.1:${node.port + 20}`,
        https_certificate_file: 'pki/api.crt',
        https_key_file: 'pki/api.key',
      });
    };
    const prepare = async (cluster) => {
      await cluster.ctlOk('pki', 'init', 'pki', cluster.id);
      await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
      secure(cluster.nodes[0]);
    };
    const secureUrl = (node) => `https://127.0.0.1:${node.port + 20}`;
    const { home, s2 } = await start(t, { prepare });
    await home.ctlOk('shard', 'endpoints', 's2', secureUrl(s2.nodes[0]));
    const second = await replace(s2, 's2', s2.nodes[0], secure);
    await expectEndpoints(home, 's2', [secureUrl(second)]);

    const third = await startJoiner(s2);
    await s2.ctlOk('cluster', 'add', third.id, third.peerAddress, '--shard', 's2', '--timeout', '90s');
    await waitFor('a warning', () => /cannot update this shard's endpoints.*Node 3 has no https URL/.test(second.log()));
    await third.stop();
    secure(third);
    await startProxy(t, s2.basePort + 30, () => third.port + 20);
    third.config.advertise_url = `https://localhost:${s2.basePort + 30}/`;
    third.start();
    await expectEndpoints(home, 's2', [secureUrl(second), `https://localhost:${s2.basePort + 30}`]);
  });

  test('neither a restored copy nor a clone takes the endpoints, even while the shard is down', async (t) => {
    const { home, s2 } = await start(t);
    const [original] = s2.nodes;
    const [restored, clone] = [await createCluster({ nodes: 1, config }), await createCluster({ nodes: 1, config })];
    t.after(() => Promise.all([restored.stop(), clone.stop()]));
    await home.ctlOk('backup', restored.path('backup'), '--shard', 's2');
    await original.stop();
    for (const copy of [restored, clone]) {
      copy.keys = home.keys;
      for (const file of ['box.key', 'secret']) copyFileSync(s2.path(file), copy.path(file));
    }
    await restored.nodes[0].format();
    await restore(restored);
    const successor = await replace(restored, 's2', restored.nodes[0]);

    const [twin] = clone.nodes;
    clone.id = s2.id;
    twin.peerAddress = original.peerAddress;
    cpSync(original.dataDir, twin.dataDir, { recursive: true });
    await twin.start().ready();
    await waitFor('the clone to give up', () => /may be a copy of the shard/.test(twin.log()));
    await waitFor('the monitor of the copy', async () => (await metric(successor, 'florin_shard_up{remote_shard="home"}')) === 1);
    assert.deepEqual((await listed(home, 's2')).endpoints, [original.url]);
  });
});
