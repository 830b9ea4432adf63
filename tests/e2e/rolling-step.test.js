// How a playbook's rolling step waits for a host's public port. A script stands in for florinctl.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { after, test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { ROLE } from './support/proxy-file.js';
import { run } from './support/util.js';

const cluster = await createCluster();
after(() => cluster.stop());
await cluster.ctlOk('pki', 'init', 'pki', 'test');
await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
const [key, cert] = ['key', 'crt'].map((kind) => readFileSync(cluster.path(`pki/api.${kind}`)));
// The port is fixed, so the test owns addresses instead.
const [name, listen] = [1, 2].map((last) => `127.${cluster.basePort >> 8}.${cluster.basePort & 255}.${last}`);

async function roll(t, proxy, host, variables) {
  await once(proxy.listen(8443, listen), 'listening');
  t.after(() => proxy.close());
  const vars = {
    florinctl: `sh ${cluster.write('florinctl', `for last; do :; done; sh -c "$(echo "$last" | sed 's/{address}/${host}:7001/')"`)}`,
    plan: { shards: { home: { founding: false, hosts: [host], urls: [], public_urls: [] } } },
    planned: { listed: [] },
    operator_dir: cluster.dir,
    nested_ansible: 'ansible -i inventory.json',
    florin_action: 'upgrade',
    florin_wait: '',
    reason: 'reboot',
    restart: '-m raw -a true',
  };
  const own = { ansible_connection: 'local', ansible_become: false, ansible_python_interpreter: '/usr/bin/python3', described: { listen }, ...variables };
  const inventory = cluster.write('inventory.json', JSON.stringify({ all: { hosts: { [host]: own } } }));
  const play = cluster.write('play.json', JSON.stringify([{ hosts: 'all', gather_facts: false, vars, tasks: [{ import_tasks: `${ROLE}/tasks/rolling.yml` }] }]));
  const { code, stdout, stderr } = await run('ansible-playbook', ['-i', inventory, play], { env: { PATH: process.env.PATH, HOME: cluster.dir, LC_ALL: 'C.UTF-8' } });
  assert.equal(code, 0, stdout + stderr);
}

test('the step waits for a success at florin_listen, where the name leads elsewhere on the host', async (t) => {
  const statuses = [503, 200];
  await roll(t, createServer({ key, cert }, (_, response) => response.writeHead(statuses.shift()).end()), name);
  assert.deepEqual(statuses, []);
});

test('a sample of your own may admit only providers', async (t) => {
  let connections = 0;
  const proxy = createServer({ key, cert, requestCert: true }).on('connection', () => connections++);
  await roll(t, proxy, listen, { florin_haproxy_sample: 'own.cfg' });
  assert.equal(connections, 1);
});
