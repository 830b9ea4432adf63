// Helpers of the archive tests.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';

export const bet = (cluster, player, amount = '1') =>
  cluster.ok('provider', 'POST', '/v1/bets', { id: randomUUID(), player, currency: 'EUR', amount });

/** Creates a key pair. Returns the path of the private key, and the public key. */
export async function newKey(cluster, name = 'age.key') {
  const identity = cluster.path(name);
  await run('age-keygen', ['-o', identity]);
  return { identity, recipient: (await run('age-keygen', ['-y', identity])).stdout.trim() };
}

/** The options for uploads by `command`. The first call gives the cluster a key, which `verify` and `restore` then use. */
export function uploadBy(cluster, command) {
  if (!cluster.identity) {
    cluster.identity = cluster.path('upload.key');
    execFileSync('age-keygen', ['-o', cluster.identity], { stdio: 'ignore' });
    cluster.recipient = `${execFileSync('age-keygen', ['-y', cluster.identity])}`.trim();
  }
  return ['--recipient', cluster.recipient, '--upload-command', command];
}

const withIdentity = ({ identity }, args) => (identity && !args.includes('--identity') ? ['--identity', identity, ...args] : args);

/** The paths of the bases or segments (`kind` is "base" or "log") below `dir`, in order. */
export function files(dir, kind) {
  const collator = new Intl.Collator('en', { numeric: true });
  return readdirSync(dir, { recursive: true })
    .filter((name) => `/${name}`.includes(`/${kind}/`) && /\.zst(\.age)?$/.test(name))
    .sort(collator.compare)
    .map((name) => join(dir, name));
}

/** Starts a program that never outlives the test. `output` is all that it has printed, and `end` its code or signal. */
export function background(program, args, options) {
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, ...args], options);
  const exited = once(child, 'exit');
  const handle = {
    pid: child.pid,
    output: '',
    kill: () => (child.kill('SIGKILL'), exited),
  };
  child.on('exit', (code, signal) => (handle.end = code ?? signal));
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => (handle.output += text));
  }
  return handle;
}

export const follow = (cluster, dir, args = [], env = {}) =>
  background(join(BUILD, 'florinctl'), ['archive', dir, '--follow', ...args], {
    env: { ...cluster.env, ...env },
    cwd: cluster.dir,
  });

/** The result of `florinctl --json verify`, with its exit code and standard error. */
export async function verify(cluster, dir, ...args) {
  const { code, stdout, stderr } = await cluster.ctl('--json', 'verify', dir, ...withIdentity(cluster, args));
  assert.ok(stdout, stderr);
  return { code, stderr, ...JSON.parse(stdout) };
}

/** Replaces the data of every node by a point of the archive, and starts them. */
export async function restore(cluster, dir, ...args) {
  const whole = !args.some((arg) => /^--to-/.test(arg));
  const point = await verify(cluster, dir, ...args, ...(whole ? ['--to-seq', 'latest'] : []));
  assert.equal(point.code, 0, point.stderr);
  cluster.id = `restored-${point.digest.slice(0, 8)}`;
  for (const node of cluster.nodes) {
    await node.kill();
    rmSync(node.dataDir, { recursive: true, force: true });
    await cluster.ctlOk('restore', dir, '--config', node.writeConfig(), ...withIdentity(cluster, args));
  }
  await Promise.all(cluster.nodes.map((node) => node.start().ready()));
  return point;
}

/** One node, with players ann and alice. It stops with the test. */
export async function started(options) {
  const config = { http_threads: 16, ...options?.config };
  const cluster = await startCluster({ nodes: 1, ...options, config });
  after(() => cluster.stop());
  for (const player of ['ann', 'alice']) await cluster.addPlayer(player, '100000');
  return cluster;
}

/** Waits until the archive ends with this transaction, and returns what `verify` says. */
export const holds = (cluster, dir, { hash }) =>
  waitFor(`${dir} to hold the bet`, async () => {
    const point = await verify(cluster, dir);
    return point.code === 0 && point.hash === hash && point;
  });
