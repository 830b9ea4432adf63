// One-node shards that run a release's own florind and florinctl, and their way into a fixture.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { BUILD, createCluster } from '../../e2e/support/cluster.js';
import { observers } from '../../e2e/support/http.js';
import { Deployment } from '../../e2e/support/shards.js';
import { run, waitFor } from '../../e2e/support/util.js';
import { statusOf, until } from '../../upgrade/support.js';
import { BASE_PORTS } from '../ports.js';

export const PATIENT = ['--timeout', '90s'];
export const hasLevel10 = (release) => parseInt(release, 10) >= 2;
export const treeOf = (release) => join(BUILD, `release-${release}`);
export const programOf = (release, name) => join(treeOf(release), 'build', name);

export async function mustRun(program, args, options) {
  const { code, stdout, stderr } = await run(program, args, options);
  assert.equal(code, 0, `${program}: ${stderr}`);
  return stdout;
}

function useRelease(cluster, release) {
  cluster.nodes[0].binary = programOf(release, 'florind');
  cluster.ctl = (...args) => run(programOf(release, 'florinctl'), args, { env: cluster.env, cwd: cluster.dir });
}

export async function createShard(release, basePort) {
  const config = { data_dir: 'node1', http_threads: 32, request_timeout: '30s', checkpoint_interval: '1s' };
  const cluster = await createCluster({ nodes: 1, basePort, config });
  useRelease(cluster, release);
  return cluster;
}

/** What `cluster.seed` creates, with the release's own defaults, except that no bet needs a session. */
async function seed(home, release) {
  await home.ok('operator', 'POST', '/v1/currencies', { code: 'EUR', scale: 5 });
  await home.ok('operator', 'POST', '/v1/providers', { id: 'demo', ...hasLevel10(release) && { require_session: false } });
  await home.ok('operator', 'POST', '/v1/gateways', { id: 'bank' });
  for (const [role, name] of Object.entries({ provider: 'demo', gateway: 'bank', platform: 'office', auditor: 'audit' })) {
    home.keys[role] = await home.addKey(name, role);
  }
}

/** The files of a fixture. */
export class Folder {
  dir = mkdtempSync(join(tmpdir(), 'florin-record.'));

  path(name) {
    return join(this.dir, name);
  }

  /** Kills the node, and copies its data, configuration and secrets. */
  async keep(cluster, name) {
    await cluster.nodes[0].kill();
    for (const file of ['node1', 'node1.conf', 'secret', 'box.key', 'operator.key']) {
      cpSync(cluster.path(file), this.path(`${name}/${file}`), { recursive: true });
    }
  }

  async pack(file, expected) {
    writeFileSync(this.path('expected.json'), JSON.stringify(expected, null, 1));
    mkdirSync(dirname(file), { recursive: true });
    await mustRun('tar', ['-C', this.dir, '--owner=0', '--group=0', '--numeric-owner', '-I', 'zstd -19 --long=27', '-cSf', file, '.']);
    rmSync(this.dir, { recursive: true });
  }
}

export class Site extends Deployment {
  folder = new Folder();

  static async start(release, shards) {
    const home = await createShard(release, BASE_PORTS.home);
    const site = Object.assign(new Site(home), { release });
    await home.start();
    await seed(home, release);
    if (shards === 2) {
      const s2 = await createShard(release, BASE_PORTS.s2);
      s2.write('box.key', readFileSync(home.path('box.key')));
      await s2.start();
      await site.addShard('s2', s2);
      s2.write('operator.key', home.keys.operator);
    }
    return site;
  }

  get isSharded() {
    return 's2' in this.shards;
  }

  async each(work) {
    for (const [shard, cluster] of Object.entries(this.shards)) await work(cluster, shard);
  }

  async backUp(shard, file) {
    mkdirSync(dirname(file), { recursive: true });
    await this.home.ctlOk('backup', file, ...(this.isSharded ? ['--shard', shard] : []));
    return file;
  }

  async restore(shard, file) {
    const cluster = this.shards[shard];
    const [node] = cluster.nodes;
    const { digest } = JSON.parse(await cluster.ctlOk('--json', 'verify', file));
    await node.kill();
    cluster.id = `restored-${digest.slice(0, 8)}`;
    rmSync(node.dataDir, { recursive: true });
    await cluster.ctlOk('restore', file, '--config', node.writeConfig());
    await node.start().ready();
  }

  /** Everything so far is in a checkpoint, and everything later stays in the log. */
  checkpoint() {
    return this.each(async ({ nodes: [node] }) => {
      const { commit_index } = await statusOf(node);
      await until(node, 'a checkpoint', (status) => status.checkpoint_index >= commit_index);
      await node.stop();
      node.config.checkpoint_interval = undefined;
      await node.start().ready();
    });
  }

  /** The level, ledger and last audit event of each shard. */
  async describe() {
    const shards = {};
    await this.each(async (cluster, shard) => {
      const status = await statusOf(cluster.nodes[0]);
      const audit = await this.home.request('auditor', 'GET', `/v1/audit?limit=1${this.isSharded ? `&shard=${shard}` : ''}`);
      shards[shard] = {
        id: cluster.id,
        level: status.feature_level ?? 1,
        ledger: await (this.isSharded ? this.ledger(shard) : cluster.ledger()),
        action: audit.body.actions?.[0],
        tail: status.commit_index - status.checkpoint_index,
      };
    });
    return shards;
  }

  /** Resolves to the requests that `work` sends, each with its time and its response. */
  async transcribe(work) {
    const exchanges = [];
    const observe = ({ origin, payload, ...request }, { status, body, text }) => {
      const shard = Object.keys(this.shards).find((id) => this.shards[id].nodes[0].url === origin);
      if (status === 503 || status === 504) return;
      exchanges.push({ time: Date.now(), shard, ...request, payload: payload?.toString(), status, response: body ?? text });
    };
    observers.add(observe);
    await work().finally(() => observers.delete(observe));
    return exchanges;
  }

  /** Starts the killed nodes again: as 1.2.0 at level 9, unless they are newer. */
  async resume() {
    if (hasLevel10(this.release)) return this.each((cluster) => cluster.nodes[0].start().ready());
    await this.each((cluster) => {
      useRelease(cluster, '1.2.0');
      return cluster.nodes[0].start().ready();
    });
    await waitFor('level 9', async () => {
      await this.home.ctlOk('cluster', 'upgrade', '--yes', ...(this.isSharded ? ['--shard', 'home'] : []), ...PATIENT);
      return (await Promise.all(this.nodes.map(statusOf))).every((status) => status.feature_level === 9);
    }, 20_000);
  }

  stop() {
    return this.each((cluster) => cluster.stop());
  }
}
