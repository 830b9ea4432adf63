// A node under a task limit, and under the unit's restricted /proc. Only the test's own child
// processes are restricted, which needs root.
import assert from 'node:assert/strict';
import { chmodSync, copyFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

import { createCluster } from './support/cluster.js';
import { run, waitFor } from './support/util.js';

const PRIVATE_PROC = 'mount -t proc -o subset=pid,hidepid=invisible proc /proc';
const needsRoot = { skip: process.getuid() !== 0 && 'needs root' };
const canMount = (await run('unshare', ['--mount', 'sh', '-c', PRIVATE_PROC])).code === 0;

/** Formatted nodes that will run as one unprivileged user, behind the command `prefix`. */
async function confined(t, prefix, { nodes = 1, config } = {}) {
  const cluster = await createCluster({ nodes, config: { http_threads: undefined, ...config } });
  t.after(() => cluster.stop());
  const uid = 30000 + cluster.basePort; // the ports are reserved, so no other test has this user
  const florind = cluster.path('florind');
  const user = `setpriv --reuid ${uid} --regid ${uid} --clear-groups --pdeathsig KILL`;
  const wrapper = cluster.write('wrapper', `#!/bin/sh\nexec ${prefix} ${user} ${florind} "$@"\n`);
  chmodSync(wrapper, 0o700);
  copyFileSync(cluster.nodes[0].binary, florind);
  for (const node of cluster.nodes) {
    await node.format();
    node.binary = wrapper;
  }
  assert.equal((await run('chown', ['-R', `${uid}:${uid}`, cluster.dir])).code, 0);
  return cluster;
}

const tasksOf = (node) => readdirSync(`/proc/${node.process.pid}/task`).length;
const workersOf = (node) => Number(/florind is up.* http_threads=(\d+)/.exec(node.log())?.[1]);

/** The log of a start that must fail. */
async function failedStart(node) {
  node.start();
  await waitFor('the start to end', () => !node.process || /florind is up/.test(node.log()));
  assert.doesNotMatch(node.log(), /florind is up/);
  await node.exits(70);
  return node.log();
}

test('the default fits a task limit, with room for a backup and a rebuild', needsRoot, async (t) => {
  const cluster = await confined(t, 'prlimit --nproc=100');
  const [node] = cluster.nodes;
  await node.start().ready();
  assert.match(node.log(), new RegExp(`http_threads reduced.* http_threads=${workersOf(node)} `));
  assert.ok(workersOf(node) >= 39 && workersOf(node) <= 46 && tasksOf(node) <= 68, `${tasksOf(node)} tasks:\n${node.log()}`);
  await waitFor('the operator key', () => cluster.ok('operator', 'GET', '/v1/keys'));
  await cluster.ctlOk('backup', 'ledger.backup');
});

test('the default fits a limit that other processes use too', needsRoot, async (t) => {
  const cluster = await confined(t, 'prlimit --nproc=300', { nodes: 2 });
  for (const node of cluster.nodes) {
    node.start();
    await waitFor('the node to start', () => workersOf(node));
  }
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  assert.ok(workersOf(cluster.nodes[1]) < 300 - tasksOf(cluster.nodes[0]));
});

test('the default fits a limit on address space', needsRoot, async (t) => {
  const config = { store_map_bytes: '1GiB' };
  const cluster = await confined(t, `prlimit --as=${2.5 * 2 ** 30} --stack=${2 ** 23}`, { config });
  const [node] = cluster.nodes;
  await node.start().ready();
  assert.match(node.log(), /http_threads reduced/);
});

test('a number that does not fit fails, and the number it names works', needsRoot, async (t) => {
  const cluster = await confined(t, 'prlimit --nproc=100', { config: { http_threads: 90 } });
  const [node] = cluster.nodes;
  const remedy = /http_threads is 90, .* leave room for (\d+); lower http_threads.*TasksMax/;
  const log = await failedStart(node);
  assert.match(log, remedy);
  // The cache loader may still be running at one start and not at the other.
  node.config.http_threads = Number(remedy.exec(log)[1]) - 1;
  await node.start().ready();
  assert.equal(workersOf(node), node.config.http_threads);
  assert.doesNotMatch(node.log(), /http_threads reduced/);
  assert.match(node.log(), /level=warn.*too few threads for a rebuild of the reports/);
});

for (const tasks of [1, 3, 20]) {
  test(`a limit of ${tasks} fails with a remedy`, needsRoot, async (t) => {
    const cluster = await confined(t, `prlimit --nproc=${tasks}`);
    assert.match(await failedStart(cluster.nodes[0]), /too few threads: .*raise the task limit/);
  });
}

const needsMount = { skip: !canMount && 'cannot mount /proc' };
test('ProcSubset=pid hides no process metric', needsMount, async (t) => {
  const prefix = `unshare --mount sh -c '${PRIVATE_PROC} && exec "$@"' -`;
  const cluster = await confined(t, prefix, { config: { http_threads: 8 } });
  const [node] = cluster.nodes;
  const before = Math.floor(Date.now() / 1000) - 1;
  await node.start().ready();
  const scrape = async () => {
    const text = await waitFor('metrics', () => cluster.ok('operator', 'GET', '/metrics'));
    return Object.fromEntries([...text.matchAll(/^process_(\w+) (.*)/gm)].map((m) => m.slice(1)));
  };
  const metrics = await scrape();
  assert.deepEqual(Object.keys(metrics).sort(), [
    'cpu_seconds_total',
    'max_fds',
    'open_fds',
    'resident_memory_bytes',
    'start_time_seconds',
    'virtual_memory_bytes',
  ]);
  const started = Number(metrics.start_time_seconds);
  assert.ok(before <= started && started <= Date.now() / 1000, `started at ${started}`);
  assert.equal((await scrape()).start_time_seconds, metrics.start_time_seconds);
});

test('a node that runs out of memory says so before it stops', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  await node.format();
  await node.start().ready();
  await waitFor('the operator key', () => cluster.ok('operator', 'GET', '/v1/keys'));

  const limit = await run('prlimit', [`--pid=${node.process.pid}`, '--data=1000000', '--core=0']);
  assert.equal(limit.code, 0, limit.stderr);
  // The heap can have room for one such body, but not for sixteen.
  const body = { players: Array.from({ length: 1000 }, (_, i) => ({ id: `${i}`.padEnd(900, '.') })) };
  await waitFor('the node to stop', async () => {
    await Promise.allSettled(Array.from({ length: 16 }, () => node.request('operator', 'POST', '/v1/imports/players', body)));
    return !node.process;
  });
  await node.exits('SIGABRT');
  assert.match(node.log(), /level=fatal msg="out of memory"/);
  await node.start().ready();
});
