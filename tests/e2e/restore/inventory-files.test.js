// The checks of the workstation's certificates, with which a drill and a restore begin.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { ROLE } from '../support/proxy-file.js';
import { run } from '../support/util.js';

/** A workstation with the secrets of two shards, and a public certificate. */
async function workstation(t) {
  const site = await createCluster();
  t.after(() => site.stop());
  mkdirSync(site.path('secrets/shards/s2'), { recursive: true });
  for (const pki of ['secrets/pki', 'secrets/shards/s2/pki']) await site.ctlOk('pki', 'init', pki, 'test');
  await site.ctlOk('pki', 'issue', 'secrets/pki', 'api', '127.0.0.1');
  return site;
}

/** Signs the certificate `name`.crt again, so that it ended yesterday. */
async function expire(site, name) {
  const [crt, key] = ['crt', 'key'].map((kind) => site.path(`${name}.${kind}`));
  const { code, stdout, stderr } = await run('openssl', ['x509', '-in', crt, '-signkey', key, '-days', '-1']);
  assert.equal(code, 0, stderr);
  site.write(`${name}.crt`, stdout);
}

/** Resolves to the exit code and to what the failed check has printed. */
async function check(site) {
  site.write('api.pem', ['key', 'crt'].map((kind) => readFileSync(site.path(`secrets/pki/api.${kind}`))).join(''));
  const vars = { ansible_python_interpreter: '/usr/bin/python3', florin_dir: 'secrets', florin_api_pem: 'api.pem' };
  const inventory = site.write('inventory.json', JSON.stringify({ florin: { hosts: { localhost: { ansible_connection: 'local' } }, vars } }));
  const tasks = [{ import_tasks: `${ROLE}/tasks/inventory_files.yml` }];
  const play = site.write('play.json', JSON.stringify([{ hosts: 'florin', gather_facts: false, vars_files: [`${ROLE}/vars/main.yml`], tasks }]));
  const { code, stdout, stderr } = await run('ansible-playbook', ['-i', inventory, play], { env: { PATH: process.env.PATH, HOME: site.dir, LC_ALL: 'C.UTF-8' } });
  return { code, said: stdout.match(/"stderr": "(.*?)", "stderr_lines"/)?.[1] ?? stdout + stderr };
}

// The second shard's CA is checked last, so that case also shows that current certificates pass.
for (const [name, remedy] of [
  ['secrets/pki/api', /current certificate and its key in \S+\/api.pem. Renew/],
  ['secrets/shards/s2/pki/ca', /The CA in \S+\/secrets\/shards\/s2\/pki has expired/],
]) {
  test(`an expired ${name}.crt is refused`, async (t) => {
    const site = await workstation(t);
    await expire(site, name);
    const { code, said } = await check(site);
    assert.equal(code, 2, said);
    assert.match(said, remedy);
  });
}
