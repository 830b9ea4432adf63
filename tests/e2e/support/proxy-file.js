// HAProxy's file, as the playbooks render it.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ROOT } from './cluster.js';
import { run } from './util.js';

export const ROLE = join(ROOT, 'cluster-config/deploy/ansible/roles/deployment');
export const SAMPLE = 'cluster-config/deploy/haproxy.cfg';

/**
 * Resolves to the text for each host. The hosts' nodes have the ids 1, 2 and so on.
 * `sample` is a text, `balanced` lists the hosts that take bets, and other options are variables.
 */
export async function renderProxyFiles({ hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'], balanced = hosts, addresses = {}, sample, ...variables } = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'florin-proxy.'));
  const plan = { nodes: Object.fromEntries(hosts.map((host, i) => [host, { id: i + 1, balanced }])) };
  const facts = { plan, node: '{{ plan.nodes[inventory_hostname] }}', found: { addresses }, base_dir: dir, role_path: ROLE };
  if (sample) writeFileSync((variables.florin_haproxy_sample = join(dir, 'sample')), sample);
  const args = ['all', '-i', `${hosts},`, '-c', 'local', '-e', `@${ROLE}/defaults/main.yml`, '-e', JSON.stringify({ ...facts, ...variables })];
  args.push('-m', 'template', '-a', `src=${ROLE}/templates/haproxy.cfg.j2 dest=${dir}/{{inventory_hostname}}`);
  try {
    const { code, stdout, stderr } = await run('ansible', args, { env: { PATH: process.env.PATH, HOME: dir, LC_ALL: 'C.UTF-8' } });
    assert.equal(code, 0, stdout + stderr);
    return hosts.map((host) => readFileSync(join(dir, host), 'utf8'));
  } finally {
    rmSync(dir, { recursive: true });
  }
}
