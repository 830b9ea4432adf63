// Today's playbooks plan with the inventories, secrets and restore records of earlier releases.
// No host is read or changed; `make deployment-test` does that, from the previous release on.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD, ROOT } from '../e2e/support/cluster.js';
import { unpack } from '../e2e/support/stored.js';
import { run } from '../e2e/support/util.js';
import { BARE_HOST, Collection } from './playbook.js';
import { hostAddress } from './ports.js';

const NEW_HOSTS = [11, 12, 13, 14, 15, 16].map(hostAddress);
const DRILL_HOST = hostAddress(20);

class Workstation {
  collection = new Collection(ROOT, BUILD);
  dir = join(this.collection.dir, 'site');

  constructor(t, release) {
    t.after(() => this.collection.remove());
    this.expected = unpack(`${release}/playbooks`, this.dir);
    this.oldHosts = Object.values(this.expected.hosts).flat();
  }

  read(name) {
    return readFileSync(join(this.dir, name), 'utf8');
  }

  editInventory(edit) {
    writeFileSync(join(this.dir, 'inventory'), edit(this.read('inventory')));
  }

  /** Each host of the inventory has `facts` and `data`. Any other host does not answer. */
  restore({ facts = BARE_HOST, data = {}, ...variables }) {
    return this.collection.play(this.dir, [
      { hosts: 'florin', tasks: this.collection.tasks('former_hosts') },
      { hosts: 'florin:florin_archiver:florin_former', tasks: this.collection.planning() },
    ], {
      florin_action: 'restore',
      florin_step: 'plan',
      answer: { facts },
      found: "{{ answer if 'florin' in group_names else {} }}",
      stored: { result: data },
      ...variables,
    });
  }

  /** The drill checks the CAs, so its tasks run at the time of the recording. */
  drill() {
    const names = ["Describe the site's hosts, from the inventory alone", 'Check the host and the secrets, and ask the site how far it is', 'Check the inventory'];
    const environment = { LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1', FAKETIME: `-${Math.floor((Date.now() - this.expected.time) / 1000)}` };
    const play = { hosts: 'florin_drill', environment, tasks: this.collection.tasks('drill', ...names) };
    return this.collection.play(this.dir, [play], { found: { facts: BARE_HOST } });
  }
}

function assertPasses(planned) {
  assert.ok(!planned.failure, planned.failure);
  return planned;
}

for (const release of ['0.7.0', '0.8.0', '0.9.0']) {
  test(`${release}: a restore onto new hosts finds every old host in the secrets, and reuses no node id`, async (t) => {
    const site = new Workstation(t, release);
    site.editInventory((text) => text.replace(/^127\.[\d.]+/gm, (host) => NEW_HOSTS[site.oldHosts.indexOf(host)]));
    const { failure } = await site.restore({});
    assert.deepEqual(failure?.match(/[\d.]+(?= does not answer)/g)?.sort(), site.oldHosts, failure);

    const { plan, secrets, node_hosts } = assertPasses(await site.restore({ florin_fenced: site.oldHosts.join() }));
    assert.deepEqual(plan.restore.record.voters, Object.fromEntries(NEW_HOSTS.map((host, i) => [host, 4 + (i % 3)])));
    assert.deepEqual(Object.values(plan.shards).map((shard) => shard.cluster_id).sort(), ['my-florin', 'my-florin-s2']);
    assert.deepEqual(plan.notes, []); // such as one about the archive's key
    assert.deepEqual(Object.keys(secrets).sort(), ['archive-identity.txt', 'box.key', 'operator.key', 'rclone.conf']);
    assert.deepEqual(node_hosts.match(/^127\S+/gm).sort(), [...site.oldHosts, ...NEW_HOSTS].sort());
  });
}

// 0.7.0 had no playbook `restore`.
for (const release of ['0.8.0', '0.9.0']) {
  test(`${release}: a drill accepts the secrets, and their key reads the archive`, async (t) => {
    const site = new Workstation(t, release);
    site.editInventory((text) => `${text}\n[florin_drill]\n${DRILL_HOST}\n`);
    const { secrets, clusters } = assertPasses(await site.drill());
    assert.deepEqual(clusters, { home: 'my-florin', s2: 'my-florin-s2' });
    for (const { shard, digest } of JSON.parse(site.read('records/unfinished.json')).point.shards) {
      const args = ['--json', 'verify', 'remote', '--shard', shard, '--to-seq', 'latest', '--identity', secrets['archive-identity.txt']];
      const { code, stdout, stderr } = await run(join(BUILD, 'florinctl'), args, { cwd: site.dir });
      assert.equal(code, 0, stderr);
      assert.equal(JSON.parse(stdout).digest, digest);
    }
  });

  test(`${release}: an unfinished restore continues with its point and voters, unless the old site has uploaded since`, async (t) => {
    const site = new Workstation(t, release);
    const record = JSON.parse(site.read('records/unfinished.json'));
    const { listing } = site.expected;
    const repeat = (remote) => site.restore({
      facts: { ...BARE_HOST, restore: record }, data: { generation: record.generation }, florin_step: 'place', restore_listed: { remote },
    });
    const { plan } = assertPasses(await repeat(listing));
    for (const key of ['generation', 'point', 'voters', 'request']) assert.deepEqual(plan.restore.record[key], record[key], key);
    assert.deepEqual(Object.values(plan.nodes).map((node) => node.format), Array(6).fill(false));

    const [[history, index]] = Object.entries(listing);
    assert.match((await repeat({ ...listing, [history]: index + 1 })).failure, new RegExp(`${history} has uploaded since the restore was planned`));
  });

  test(`${release}: a finished restore is not repeated`, async (t) => {
    const site = new Workstation(t, release);
    const record = JSON.parse(site.read('records/finished.json'));
    const { failure } = await site.restore({ facts: { ...BARE_HOST, restore: record } });
    assert.match(failure, new RegExp(`This restore has already finished.*florin_restore_over=${record.generation}`));
  });
}

test("an earlier release's inventory gets a prometheus.yml that names an Alertmanager", async (t) => {
  const site = new Workstation(t, '0.9.0');
  const render = { set_fact: { planned: { text: "{{ lookup('template', 'prometheus.yml.j2') }}" } } };
  const plan = { shards: { home: { cluster_id: 'c', urls: ['https://127.0.0.1:8444'] } } };
  const entry = (scheme, targets) => `    - static_configs: [{targets: ${targets}}]\n      scheme: ${scheme}\n`;
  for (const [given, entries] of [
    [{}, entry('http', '["localhost:9093"]')],
    [{ florin_alertmanagers: 'a:1 http://b:2/ https://c:3' }, entry('http', '["a:1", "b:2"]') + entry('https', '["c:3"]')],
  ]) {
    const { text } = assertPasses(await site.collection.play(site.dir, [{ hosts: 'florin[0]', tasks: [render] }], { plan, ...given }));
    assert.ok(text.includes(`alertmanagers:\n${entries}scrape_configs:`), text);
  }
});

test('the upgrade names the step for an archiver that uploads without a recipient', async (t) => {
  const site = new Workstation(t, '0.9.0');
  const play = { hosts: 'florin', tasks: site.collection.tasks('upgrade', 'Check that the archiver will start again') };
  const upgrade = (archiver) => site.collection.play(site.dir, [play], { is_archiver: true, planned: {}, found: { facts: { archiver } } });
  assertPasses(await upgrade({ uploads: true, encrypts: true }));
  assert.match((await upgrade({ uploads: true, encrypts: false })).failure, /Add --recipient to ARCHIVE_OPTIONS/);
});
