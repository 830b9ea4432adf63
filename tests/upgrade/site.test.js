// A site that was installed by hand is upgraded under bets. It keeps its metrics and its archive.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';

import { background, follow, holds, uploadBy } from '../e2e/archive/support.js';
import { createCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { NEW, OLD, restartAs, startLoad } from './support.js';

const COPY = 'install -D {file} remote/{name}';

test('a site of the previous release keeps its monitoring and its archive', async (t) => {
  const cluster = await createCluster({ binary: OLD, config: { http_threads: 32, request_timeout: '30s' } });
  const stops = [];
  t.after(() => Promise.all(stops.map((stop) => stop())).finally(() => cluster.stop()));
  await cluster.ctlOk('pki', 'init', 'pki', 'site');
  await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
  for (const node of cluster.nodes) {
    const files = { https_certificate_file: 'pki/api.crt', https_key_file: 'pki/api.key' };
    Object.assign(node.config, { https_listen: `127.0.0.1:${node.port + 20}`, ...files });
  }
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('load', '1000000');

  /** The status of each node's answer to Prometheus, which uses the HTTPS port. */
  const statuses = (key) => Promise.all(cluster.nodes.map(async ({ port }) => {
    const tls = { ca: readFileSync(cluster.path('pki/ca.crt')), agent: false, headers: { authorization: `Bearer ${key}` } };
    const [response] = await once(get(`https://127.0.0.1:${port + 20}/metrics`, tls), 'response');
    return response.resume().statusCode;
  }));
  const options = uploadBy(cluster, COPY);
  const oldArchiver = background(join(OLD, '../florinctl'), ['archive', 'archive', '--follow', ...options], { env: cluster.env, cwd: cluster.dir });
  const stopLoad = startLoad(cluster);
  stops.push(oldArchiver.kill, stopLoad);
  await waitFor('the first base backup', () => oldArchiver.output.includes('took a base backup'));

  const { credential } = JSON.parse(await cluster.ctlOk('--json', 'key', 'add', 'prometheus', 'platform', '--service', '--scopes', 'none'));
  const byProxy = async (node, key) => (await node.request(key, 'GET', '/metrics')).status;
  for (const node of cluster.nodes) {
    assert.deepEqual(await statuses(credential), [200, 200, 200]);
    assert.deepEqual([await byProxy(node, null), await byProxy(node, credential)], [200, 200]);
    await restartAs(node, NEW);
    assert.deepEqual([await byProxy(node, null), await byProxy(node, credential)], [401, 200]);
  }
  await oldArchiver.kill();
  stops.push(follow(cluster, 'archive', options).kill);
  await cluster.ctlOk('cluster', 'upgrade', '--yes');
  assert.deepEqual(await statuses(credential), [200, 200, 200]);

  const bets = await stopLoad();
  const ledger = await cluster.ledger();
  for (const { seq, hash } of bets) assert.equal(ledger[seq - 1].hash, hash);
  await holds(cluster, 'remote', bets.at(-1));
});
