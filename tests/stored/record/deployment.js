// Records what a release's playbooks and Helm chart leave with an operator.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { renderChart } from '../helm.js';
import { BARE_HOST, Collection, PYTHON } from '../playbook.js';
import { hostAddress } from '../ports.js';
import { RCLONE_CONFIG } from '../remote.js';
import { Folder, mustRun, Site, treeOf } from './site.js';

const HOSTS = { home: [1, 2, 3].map(hostAddress), s2: [4, 5, 6].map(hostAddress) };

const inventoryOf = (release) => `[florin]
${HOSTS.home.join('\n')}
${HOSTS.s2.map((host) => `${host} florin_shard=s2`).join('\n')}

[florin_archiver]
${HOSTS.home[2]}

[all:vars]
ansible_user=admin
florin_cluster=my-florin
florin_public_name=florin.example
florin_package=florin_${release}_amd64.deb
florin_archive_remote=offsite:
`;

// Calls the steps `record` and `finish` of the module `restore`, with /etc/florin moved to a folder.
const WRITE_RECORDS = `
import json, pathlib, shutil, sys, tempfile, types
from ansible_collections.florin.cluster.plugins.modules import restore
record, folder = json.load(sys.stdin), pathlib.Path(sys.argv[1])
host = types.SimpleNamespace(given=record, record=record, work=tempfile.mkdtemp())
shutil.chown = lambda *_: None  # this machine may have no user florin
restore.CONFIG = folder / "florin.conf"
write, job = (restore.Host.write_record, [None]) if hasattr(restore.Host, "write_record") else (restore.Host.record, [])
for name, step in ("unfinished", write), ("finished", restore.Host.finish):
    restore.RECORD = folder / f"{name}.json"
    step(host, *job)
`;

async function mustPlay(collection, folder, tasks, variables) {
  const bare = { found: { facts: BARE_HOST }, stored: { skipped: true } };
  const planned = await collection.play(folder.dir, [{ hosts: 'florin', tasks }], { ...bare, ...variables });
  assert.ok(!planned.failure, planned.failure);
  return planned;
}

/** No cluster runs on the hosts, so `true` stands for the florinctl that would register the archiver's key. */
function install(collection, folder) {
  const once = (tasks) => tasks.map((task) => ({ ...task, run_once: true }));
  return mustPlay(collection, folder, [
    ...collection.planning(),
    ...once(collection.tasks('workstation')),
    ...collection.tasks('certificates', 'Issue the certificates'),
    ...once(collection.tasks('install', 'Record that the shards are founded')),
    ...once(collection.tasks('archiver', "Create the archiver's keys")),
  ], { florin_action: 'install', florinctl: 'true' });
}

/** Archives two shards for the secrets' key. Resolves to a point, and to the listing of playbooks from 0.9.0 on. */
async function planPoint(release, folder) {
  const site = await Site.start(release, 2);
  await site.addPlayer('ann', 's2', '5');
  await site.home.ctlOk('archive', folder.path('remote'), '--recipient', readFileSync(folder.path('secrets/archive.pub'), 'utf8').trim());
  await site.home.ctlOk('restore-plan', folder.path('remote'), '--identity', folder.path('secrets/archive-identity.txt'), '--out', 'point');
  const point = JSON.parse(readFileSync(site.home.path('point'), 'utf8'));
  await site.stop();
  return { point, remote: Object.fromEntries(point.shards.map(({ shard, from, index }) => [`${shard}/${from}`, index])) };
}

async function recordRestore(collection, folder, planned) {
  const variables = { florin_action: 'restore', florin_step: 'stage', restore_point: planned.point, restore_planned: planned };
  const { plan } = await mustPlay(collection, folder, [...collection.tasks('former_hosts'), ...collection.planning()], variables);
  mkdirSync(folder.path('records'));
  await mustRun(PYTHON, ['-c', WRITE_RECORDS, folder.path('records')], { input: JSON.stringify(plan.restore.record), cwd: collection.dir });
}

/** An inventory of two shards and its secrets. With `restores`, also an archive and the records of its restore. */
export const playbooks = ({ restores }) => async (release, file) => {
  const [folder, collection] = [new Folder(), new Collection(treeOf(release), join(treeOf(release), 'build'))];
  writeFileSync(folder.path('inventory'), inventoryOf(release));
  await install(collection, folder);
  writeFileSync(folder.path('secrets/rclone.conf'), RCLONE_CONFIG, { mode: 0o600 });
  const planned = restores ? await planPoint(release, folder) : undefined;
  if (restores) await recordRestore(collection, folder, planned);
  collection.remove();
  // This file names its own folder, which belongs to the recording machine.
  writeFileSync(folder.path('secrets/env'), readFileSync(folder.path('secrets/env'), 'utf8').replaceAll(folder.dir, '/home/admin'));
  await folder.pack(file, { time: Date.now(), hosts: HOSTS, listing: planned?.remote });
};

/** Helm stores the chart's defaults and the operator's values, and `upgrade --reuse-values` takes both. */
export async function helmValues(release, file) {
  const folder = new Folder();
  cpSync(join(treeOf(release), 'cluster-config/deploy/kubernetes/chart/values.yaml'), folder.path('values.yaml'));
  const own = {
    image: `registry.example/florin:${release}`,
    shards: { home: 3, eu: 5 },
    archiver: { enabled: true },
    publishers: { crm: { secret: 'crm', args: ['--webhook', 'https://crm.example', '--secret-file', '/etc/florin/extra/secret'] } },
  };
  writeFileSync(folder.path('my.yaml'), JSON.stringify(own));
  const chart = join(treeOf(release), 'cluster-config/deploy/kubernetes/chart');
  await folder.pack(file, { objects: await renderChart(chart, folder.path('my.yaml')) });
}
