// This build opens what each earlier release has stored. It needs neither those releases nor the git history.
//
// What a fixture has, and what this file or its neighbours do with it:
// - killed nodes with a checkpoint, a log tail and reports, and their configuration and secrets:
//   starts the nodes, and compares the ledger, the last audit event, reads and report totals
// - open rounds, holds, bonuses, approvals, payments and cursors: repeats an old id, finishes that
//   business, verifies, and raises the level
// - a backup of each shard; some have an archive and a plan: restores, repairs, reopens and takes a
//   bet
// - in some, the export's tables or a publisher's position: continues the export or the publisher
// - an archive with a note that its remote has lost a file: expects a new base backup on the remote
// - the playbooks' inventory, secrets and restore records: plans a restore, its repeat and a drill
//   with the workstation's tasks. Variables stand for the hosts
// - the Helm chart's values: renders the chart, and compares the objects. It is skipped until `make
//   kubernetes-tools` has installed Helm
//
// This build must give the recorded responses. The nodes run at the time of the recording, and on
// the fixed ports of ports.js.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';

import { assertTotals } from '../e2e/analysis/support.js';
import { files, verify } from '../e2e/archive/support.js';
import { startReceiver } from '../e2e/events/publisher.js';
import { eventsOf, playerOf } from '../e2e/events/pages.js';
import { assertFails, PATIENT, plan, restoreNode } from '../e2e/restore/support.js';
import { BUILD } from '../e2e/support/cluster.js';
import { fakeDisks } from '../e2e/support/disk.js';
import { send } from '../e2e/support/http.js';
import { startPostgres } from '../e2e/support/postgres.js';
import { STORED } from '../e2e/support/stored.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { assertExtends, statusOf } from '../upgrade/support.js';
import { openFixture } from './fixture.js';
import { WEBHOOK_PORT } from './ports.js';
import { archiveAndUpload } from './remote.js';

const SITES = [...readdirSync(STORED, { recursive: true }).sort().flatMap((path) => /^.*\/site(?=\.tar\.zst$)/.exec(path) ?? []), '0.3.0/merged'];
const DAY_MS = 86_400_000;

// Messages may be reworded. What a new entry says also depends on its time, and on the audit events before it.
const WORDING = /^(title|detail)$/;
const OF_NEW_ENTRIES = /^(title|detail|at|\w+_at|\w*hash|\w*token|ledger_time|action|revision|seen)$/;

const shardsOf = (site) => Object.entries(site.expected.shards);
const flagOf = (site, shard) => (site.isSharded ? ['--shard', shard] : []);
const queryOf = (site, shard) => (site.isSharded ? `&shard=${shard}` : '');

async function assertStoredLedgers(site) {
  for (const [shard, { level, ledger, action }] of shardsOf(site)) {
    assert.equal((await statusOf(site.shards[shard].nodes[0])).feature_level, Math.max(level, 9));
    assertExtends(await site.ledger(shard), ledger, `the ledger of ${shard}`);
    if (!action) continue;
    const { actions } = await site.home.ok('auditor', 'GET', `/v1/audit?limit=1000${queryOf(site, shard)}`);
    assertExtends(actions.find(({ number }) => number === action.number), action, `the last audit event of ${shard}`);
  }
}

async function assertRaisedOnce(site) {
  for (const [shard, { level }] of shardsOf(site)) {
    const { actions } = await site.home.ok('auditor', 'GET', `/v1/audit?call=cluster_upgrade&principal=florind${queryOf(site, shard)}`);
    assert.equal(actions.length, level < 9 ? 1 : 0);
  }
}

async function assertVerifies(site) {
  await site.home.ctlOk('verify', ...PATIENT);
  for (const [shard] of shardsOf(site)) {
    for (const chain of ['ledger', 'audit']) await site.home.ctlOk(chain, '--verify', ...flagOf(site, shard));
  }
}

/** Sends recorded requests again, each at its time, because a signature covers that. */
async function repeat(site, exchanges, volatile) {
  for (const { time, shard, method, path, key, headers, payload, status, response } of exchanges) {
    // The recorded imports are repeated ones, which now have to say so.
    const body = path === '/v1/imports/players' ? JSON.stringify({ ...JSON.parse(payload), existing: true }) : payload;
    const answer = await waitFor(`${method} ${path}`, async () => {
      site.setClocks(time);
      const sendWith = (text) => send(site.shards[shard].nodes[0].url, method, path, { key, headers, body: text });
      let attempt = await sendWith(body);
      // A person now reads the notices first.
      if (attempt.body?.code === 'notices' && response.code !== 'notices') attempt = await sendWith(JSON.stringify({ ...JSON.parse(body || '{}'), seen: attempt.body.seen }));
      assert.ok(attempt.status !== 503 && attempt.status !== 504, attempt.text);
      return attempt;
    });
    assert.equal(answer.status, status, `${method} ${path}: ${answer.text}`);
    if (response.columns) answer.body.columns.length = response.columns.length; // later releases append columns
    if (path === '/v1/login') response.id = answer.body.id;
    assertExtends(answer.body ?? answer.text, response, `${method} ${path}`, volatile);
  }
}

async function continueArchive(site) {
  const identity = site.path('age.key');
  const [recipient] = /\bage1\w+/.exec(readFileSync(identity, 'utf8'));
  await site.home.ctlOk('archive', site.path('archive'), '--recipient', recipient);
  for (const [shard] of shardsOf(site)) {
    const point = await verify(site.home, site.path('archive'), '--identity', identity, ...flagOf(site, shard));
    assert.deepEqual([point.code, point.hash], [0, (await site.ledger(shard)).at(-1).hash], point.stderr);
  }
}

async function continueExport(t, site) {
  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  await postgres.script(readFileSync(site.path('export.sql')));
  assert.notEqual(await postgres.query('SELECT count(*) FROM florin.entries'), '0');
  await site.home.ctlOk('export', '--postgres', postgres.url);
  for (const [shard] of shardsOf(site)) {
    const exported = await postgres.query(`SELECT hash FROM florin.entries WHERE shard = '${shard}' ORDER BY seq`);
    assert.deepEqual(exported.split('\n'), (await site.ledger(shard)).map(({ hash }) => hash));
  }
}

async function continuePublishing(t, site) {
  const receiver = await startReceiver(WEBHOOK_PORT, readFileSync(site.path('webhook.key'), 'utf8'));
  t.after(() => receiver.stop());
  const publish = async (folder) => {
    await site.home.ctlOk('publish', site.path(folder), '--webhook', receiver.url, '--secret-file', site.path('webhook.key'));
    return receiver.events.splice(0).map(({ id }) => id);
  };
  const published = JSON.parse(readFileSync(site.path('published.json'), 'utf8'));
  assert.deepEqual([...published, ...(await publish('publisher'))].sort(), (await publish('from-the-start')).sort());
}

/** Restores every shard by a plan, a day after the recording. */
async function restore(site, thePlan, ...options) {
  site.setClocks(site.expected.time + DAY_MS);
  for (const node of site.nodes) {
    const { code, stderr } = await restoreNode(node, thePlan, '--force', ...options);
    assert.equal(code, 0, stderr);
  }
  await site.start();
}

const restoreBackups = async (site) => restore(site, await plan(site.home, site.path(site.isSharded ? 'backups' : 'backups/home.backup')));
const repair = (site) => site.home.ctl('shard', 'repair', ...PATIENT);

async function assertReopens(site) {
  await assertStoredLedgers(site);
  const bet = { id: 'after-the-restore', player: 'ann', currency: 'EUR', amount: '1' };
  if (site.isSharded) await site.home.ctlOk('shard', 'repair', ...PATIENT);
  assert.equal((await statusOf(site.nodes[0])).phase, 'closed');
  await site.home.ctlOk('cluster', 'open', ...PATIENT);
  await site.home.ok('provider', 'POST', '/v1/bets', bet);
  await assertVerifies(site);
}

for (const name of SITES) {
  test(`${name}: the killed nodes start, and finish their business`, async (t) => {
    const site = await openFixture(t, name);
    site.useStoredConfigs();
    await site.start();
    await assertStoredLedgers(site);
    await assertRaisedOnce(site);
    // 0.2.0 left the refunds and disputes of unallocated payments out of this report.
    const isCorrected = ({ path }) => name === '0.2.0/site' && path.startsWith('/v1/reports/payments');
    await repeat(site, site.expected.reads.filter((read) => !isCorrected(read)), WORDING);
    for (const step of site.expected.business) await t.test(step.name, () => repeat(site, step.exchanges, OF_NEW_ENTRIES));
    if (site.has('archive')) await t.test('the archive continues', () => continueArchive(site));
    if (site.has('export.sql')) await t.test('the export continues', (t) => continueExport(t, site));
    if (site.has('publisher')) await t.test('the publisher continues', (t) => continuePublishing(t, site));
    await assertVerifies(site);
    const { feature_level } = await site.home.ok('operator', 'POST', `/v1/cluster/upgrade${site.isSharded ? '?shard=home' : ''}`);
    assert.equal(feature_level, NEWEST_LEVEL);
    await assertVerifies(site);
  });

  test(`${name}: the backups restore`, async (t) => {
    const site = await openFixture(t, name);
    await restoreBackups(site);
    await assertReopens(site);
  });
}

for (const release of ['0.3.0', '0.4.0', '0.5.0', '1.2.0', '2.0.0']) {
  test(`${release}: the archive restores, by the release's own plan if it made one`, async (t) => {
    const site = await openFixture(t, `${release}/site`);
    const [source, identity] = [site.path('archive'), ['--identity', site.path('age.key')]];
    await restore(site, release === '0.3.0' ? await plan(site.home, source, ...identity) : { source, path: site.path('plan') }, ...identity);
    await assertReopens(site);
  });
}

// The run without the note shows that nothing else makes a base due.
for (const hasNote of [true, false]) {
  test(`1.2.0: the archiver takes ${hasNote ? 'a new base for the loss in' : 'no new base without'} lost.json`, async (t) => {
    const site = await openFixture(t, '1.2.0/lost');
    const [base] = files(site.path('archive'), 'base');
    const note = join(base, '../../lost.json');
    const lostIndex = JSON.parse(readFileSync(note, 'utf8')).index;
    if (!hasNote) rmSync(note);
    utimesSync(base, new Date(), new Date()); // an old base would be due anyway
    await site.start();
    const { code, stderr } = await archiveAndUpload(join(BUILD, 'florinctl'), site.home.env, site.path(''));
    assert.equal(code, 0, stderr);
    const coversLoss = files(site.path('remote'), 'base').map((path) => parseInt(basename(path), 10) >= lostIndex);
    assert.deepEqual(coversLoss, hasNote ? [false, true] : [false]);
    const point = await verify(site.home, site.path('remote'), '--identity', site.path('age.key'));
    assert.deepEqual([point.code, point.hash], [0, site.expected.shards.home.ledger.at(-1).hash], point.stderr);
  });
}

for (const release of ['0.2.0', '0.3.0']) {
  test(`${release}: a duplicate player stops the repair, which names the way out`, async (t) => {
    const site = await openFixture(t, `${release}/duplicate`);
    await restoreBackups(site);
    await assertStoredLedgers(site);
    await assertFails(repair(site), /Player twin would be on two shards.*restore with 1\.2\.0, then `shard merge`/);
  });
}

test('a duplicate player whom an old repair has contained stops nobody else, and verify names the way out', async (t) => {
  const site = await openFixture(t, '0.3.0/contained');
  await site.start();
  await assertStoredLedgers(site);
  await site.home.ok('provider', 'POST', '/v1/bets', { id: 'b', player: 'ann', currency: 'EUR', amount: '1' });
  await assertFails(site.home.ctl('verify', ...PATIENT), /first twin;.*go back to 1\.2\.0, and run `florinctl shard merge`/);
});

test('a payment that 0.2.0 booked on two shards stops no restore, and is retracted', async (t) => {
  const site = await openFixture(t, '0.2.0/conflict');
  const { home, expected } = site;
  await restoreBackups(site);
  assert.match(await home.ctlOk('shard', 'repair', ...PATIENT), /payment or grant contested/);
  await home.ctlOk('cluster', 'open', ...PATIENT);
  await assertFails(home.ctl('verify', ...PATIENT), /payment or grant contested to different players/);
  await home.ctlOk('shard', 'retract', expected.gateway, 'contested', 'of-home', '--reason', 'duplicate');
  await assertVerifies(site);
});

test('a round that a merge has misstated verifies with a warning', async (t) => {
  const site = await openFixture(t, '0.3.0/merged');
  await site.start();
  const { seq } = site.expected.shards.home.ledger.find(({ id }) => id === 'close');
  for (const command of [['verify', '--shard', 'home'], ['ledger', '--verify'], ['verify', site.path('backups/home.backup')]]) {
    assert.match(await site.home.ctlOk(...command), new RegExp(`warning.*ledger record ${seq} ends a round .*\\(2 such`));
  }
});

test("a merged player's events are those of the whole feed of the player's shard", async (t) => {
  const site = await openFixture(t, '0.3.0/merged');
  await site.start();
  await site.home.ok('provider', 'POST', '/v1/bets', { id: 'after-the-merge', player: 'twin', currency: 'EUR', amount: '1' });
  const all = await eventsOf(site.home, { shard: 'home', limit: 1000 });
  for (const player of ['twin', 'traveller']) {
    const expected = all.filter((event) => playerOf(event) === player);
    assert.ok(expected.some(({ data }) => data.adopted), `${player} has entries of the other copy`);
    for (const limit of [2, 1000]) assert.deepEqual(await eventsOf(site.home, { player, limit }), expected, player);
  }
});

test('the totals of merged duplicate players equal the reports', async (t) => {
  const [site, postgres] = await Promise.all([openFixture(t, '0.3.0/merged'), startPostgres()]);
  t.after(() => postgres.stop());
  await site.start();
  await site.home.ctlOk('export', '--totals', '--postgres', postgres.url);
  assert.ok((await assertTotals(site.home.nodes[0], postgres)).has('corrections'));
  assert.equal(await postgres.query('SELECT count(*) - count(DISTINCT player) FROM florin.players'), '0');
});

test('the raise survives a kill at each of its syncs', async (t) => {
  const site = await openFixture(t, '0.7.0/site');
  const [node] = site.nodes;
  const disks = fakeDisks(site);
  const isReady = () => node.request(null, 'GET', '/readyz').then(({ status }) => status === 200, () => false);
  disks.slow(node, 150);
  // Each start is killed in a later sync than the one before, until the node becomes ready first.
  for (let kills = 0, ready = false; !ready; kills++) {
    node.start();
    for (let syncs = 0, wasSyncing = false; syncs <= kills && !ready; ready = await isReady()) {
      assert.ok(node.process, node.log());
      const isSyncing = disks.delayed(node) > 0;
      syncs += isSyncing && !wasSyncing;
      wasSyncing = isSyncing;
    }
    await node.kill();
  }
  disks.recover(node);
  await site.start();
  await assertStoredLedgers(site);
  await assertRaisedOnce(site);
  await assertVerifies(site);
});

test('the raise waits on a full disk, and nothing is served meanwhile', async (t) => {
  const site = await openFixture(t, '0.7.0/site');
  const [node] = site.nodes;
  node.config.disk_reserve = '1TiB';
  node.start();
  await waitFor('two refused attempts', async () => {
    const { text } = await node.request('operator', 'GET', '/metrics');
    return Number(/^florin_writes_refused_total (\d+)/m.exec(text)[1]) >= 2;
  });
  assert.equal((await statusOf(node)).feature_level, 7);
  const bet = { id: 'early', player: 'ann', currency: 'EUR', amount: '1' };
  for (const { status, text } of [await node.request(null, 'GET', '/readyz'), await node.request('provider', 'POST', '/v1/bets', bet)]) {
    assert.equal(status, 503, text);
  }
  await node.stop();
  node.config.disk_reserve = undefined;
  await site.start();
  await assertStoredLedgers(site);
  await assertRaisedOnce(site);
});
