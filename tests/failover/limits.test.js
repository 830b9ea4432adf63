// What florin-site waits for, and what it gives up on.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { describe, test } from 'node:test';

import { BUILD, createCluster } from '../e2e/support/cluster.js';
import { hostOf } from '../e2e/support/site.js';
import { run } from '../e2e/support/util.js';
import { refuses, startSites, succeeds } from './support.js';

const IDLE_S = 5;

/** A host whose node is `answer`, and whose programs are scripts. Returns a function that runs a step there. */
async function mockHost(t, scripts, answer = () => ({})) {
  const cluster = await createCluster({ nodes: 1 });
  const server = createServer((request, response) => {
    const body = answer(request.url);
    response.writeHead(body ? 200 : 503).end(JSON.stringify(body || {}));
  });
  await once(server.listen(cluster.nodes[0].port, '127.0.0.1'), 'listening');
  t.after(() => (server.close(), cluster.stop()));
  const config = cluster.nodes[0].writeConfig();
  writeFileSync(`${config}.failover`, '{"run": "r"}');
  for (const [name, script] of Object.entries(scripts)) writeFileSync(cluster.path(name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  const env = { PATH: `${cluster.dir}:${process.env.PATH}` };
  return (step, input) => run(`${BUILD}/florin-site`, ['step', config, step, 'r', IDLE_S], { env, input });
}

describe('florin-site', { concurrency: true }, () => {
  test('gives ssh its --timeout, and waits for a step that works for 20 times as long', async (t) => {
    const sites = await startSites(t, { standbys: 2 });
    const runuser = sites.cluster.path('bin/runuser');
    const slowLead = 'case "$*" in *--lead*) (for i in $(seq 165); do sleep 1; done) ;; esac';
    writeFileSync(runuser, readFileSync(runuser, 'utf8').replace('\n', `\n${slowLead}\n`));
    const ssh = sites.cluster.path('bin/ssh');
    writeFileSync(ssh, readFileSync(ssh, 'utf8').replace('\n', '\n[[ $* = *ConnectTimeout=8* ]] || exit 255\n'));
    await succeeds(sites.run('failover', ...sites.standbys.map(hostOf), '--yes', '--timeout', '8'));
  });

  test('kills a program that does nothing, with its children', async (t) => {
    const step = await mockHost(t, { runuser: 'sleep 3600; true' });
    await refuses(step('clean'), /no progress/);
  });

  for (const state of ['activating', 'inactive']) {
    test(`waits for a start only while systemd does: ${state}`, async (t) => {
      const seconds = state === 'activating' ? 2 * IDLE_S : 3600;
      const step = await mockHost(t, { systemctl: `[ $1 != enable ] || exec sleep ${seconds}; echo ${state}` });
      assert.equal((await step('start')).code, state === 'activating' ? 0 : 1);
    });
  }

  test('waits for a node that applies its log, but not for one that only keeps up', async (t) => {
    let [applied, backlog] = [0, 20 * IDLE_S]; // one entry for each look, of which a second has ten at most
    const answer = (path) => (path === '/readyz' ? applied === backlog && {} : { applied_index: ++applied, last_index: applied + backlog });
    const step = await mockHost(t, { systemctl: 'true' }, answer);
    await succeeds(step('await', 'key'));
    backlog = 0;
    await refuses(step('await', 'key'), /readyz answers 503/);
  });
});
