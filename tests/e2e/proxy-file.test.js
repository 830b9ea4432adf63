// What the playbooks make of the sample HAProxy file. test_haproxy.sh runs the sample itself.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { createCluster, ROOT } from './support/cluster.js';
import { renderProxyFiles, SAMPLE } from './support/proxy-file.js';
import { run } from './support/util.js';

const cluster = await createCluster();
after(() => cluster.stop());
await cluster.ctlOk('pki', 'init', 'pki', 'test');
await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
cluster.write('any.pem', ['key', 'crt'].map((kind) => readFileSync(cluster.path(`pki/api.${kind}`))).join(''));

/** The servers of `backend nodes`, once HAProxy has accepted the file. */
async function serversOf(text) {
  const file = cluster.write('haproxy.cfg', text.replace(/\/etc\/haproxy\/florin\/\S+/g, 'any.pem'));
  const { code, stderr } = await run('/usr/sbin/haproxy', ['-dW', '-c', '-f', file], { cwd: cluster.dir });
  assert.equal(code, 0, stderr);
  return /^backend nodes\n( .*\n)+/m.exec(text)[0].match(/(?<=^ +server )\S+/gm).join(' ');
}

test('a proxy reaches its own node only over loopback, and a node for reports not at all', async () => {
  const balanced = ['127.0.0.2', 'localhost'];
  const options = { addresses: { localhost: '127.0.0.1' }, florin_trusted_clients: '192.0.2.0/24, 2001:db8::/32' };
  const [first, second, reports] = await renderProxyFiles({ hosts: [...balanced, '127.0.0.3'], balanced, ...options });
  assert.equal(await serversOf(first), 'own own_alone node2');
  assert.equal(await serversOf(second), 'own own_alone node1');
  assert.equal(await serversOf(reports), 'node1 node2');
  assert.match(first, /server node2 ipv4@localhost:8444 init-addr libc,127.0.0.1 .*node-1.pem .* verifyhost node-2 /);
  assert.match(first, /acl trusted src -- 192.0.2.0\/24 +2001:db8::\/32\n/);
});

test('proxies that listen on IPv6 may ask each other there', async () => {
  const [text] = await renderProxyFiles({ hosts: ['127.0.0.2', 'localhost'], florin_listen: '[::]' });
  assert.equal(await serversOf(text), 'own own_alone node2');
  assert.match(text, /server node2 localhost:8444 /);
});

test('a sample that was edited for host 1, as its comment says, still reaches the other hosts', async () => {
  const sample = readFileSync(join(ROOT, SAMPLE), 'utf8').replace(/^ +server node1 .*\n/gm, '');
  const [, text] = await renderProxyFiles({ hosts: ['127.0.0.5', '127.0.0.6'], sample });
  assert.equal(await serversOf(text), 'own own_alone node1');
  assert.match(text, /server node1 127.0.0.5:8444 .*node-2.pem .* verifyhost node-1 sni str\(node-1\)/);
});

test('a sample that was copied from 0.7.0 keeps its routing', { skip: process.env.GIT_HISTORY === 'no' && 'needs the git history' }, async () => {
  const [, text] = await renderProxyFiles({ sample: (await run('git', ['show', `14531eab:${SAMPLE}`], { cwd: ROOT })).stdout });
  assert.equal(await serversOf(text), 'node1 node2 node3');
  assert.match(text, /use-server node2 if write/);
});

test('both hops wait 48 hours for each route that reads the whole store', () => {
  const read = (file) => readFileSync(`${ROOT}/${file}`, 'utf8');
  const routes = read('api/openapi.yaml').match(/(?<=^ {2})\/v1\/(backup|verify).*(?=:$)/gm).sort();
  const rules = read(SAMPLE).match(/(?<=set-timeout server 48h if \{ path ).*(?= \})/g);
  assert.deepEqual(rules.map((paths) => paths.split(' ').sort()), [routes, routes]);
});

test('both hops wait 15 minutes for each route that previews a bulk job', () => {
  const rules = readFileSync(`${ROOT}/${SAMPLE}`, 'utf8').match(/(?<=set-timeout server 15m if \{ path_beg ).*(?= \})/g);
  for (const route of ['/v1/bulk-jobs', '/v1/bulk-jobs/night/resume', '/v1/approvals/7', '/v1/approvals/7/approve']) {
    assert.deepEqual(rules.map((prefixes) => prefixes.split(' ').some((prefix) => route.startsWith(prefix))), [true, true], route);
  }
});
