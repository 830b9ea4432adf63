// Writes the fixtures of the releases that are named on the command line. See record.sh.
//
// A fixture is a packed folder. Except for those of deployment.js, it has a killed node for each
// shard, and what the release's tools made of them. Its expected.json has the ledgers, and two
// lists of requests with their responses:
// - `reads`, which the release itself answered;
// - `business`, which finishes what the release left open. 1.2.0 answered those at level 9, or a
//   later release its own, while the cases in business.js asserted the results.
import assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { files, newKey } from '../../e2e/archive/support.js';
import { newSecret, startReceiver } from '../../e2e/events/publisher.js';
import { openCashier } from '../../e2e/shards/cashier.js';
import { fakeClock } from '../../e2e/support/clock.js';
import { ROOT } from '../../e2e/support/cluster.js';
import { startPostgres } from '../../e2e/support/postgres.js';
import { randomPlay } from '../../e2e/support/random-play.js';
import { seededRandom, waitFor } from '../../e2e/support/util.js';
import { runPass } from '../../upgrade/workload.js';
import { WEBHOOK_PORT } from '../ports.js';
import { archiveAndUpload, RCLONE_CONFIG } from '../remote.js';
import { createDuplicates, eventCursor, merged, ofLevel2, ofLevel3, ofLevel10, ofMoney, ofStaff, ordinary, repair, reportCursor } from './business.js';
import { helmValues, playbooks } from './deployment.js';
import { moneyCases as money4 } from './money-0.4.0.js';
import { moneyCases as money5 } from './money-0.5.0.js';
import { moneyCases as money6 } from './money-0.6.0.js';
import { createShard, Folder, hasLevel10, mustRun, programOf, Site } from './site.js';

/** A tool runs before the open business begins. It may return what it does afterwards. */
async function archive({ home, folder, release }) {
  const { identity, recipient } = await newKey(folder);
  const extend = () => home.ctlOk('archive', folder.path('archive'), '--recipient', recipient);
  await extend();
  return async () => {
    await extend();
    if (release !== '0.3.0') await home.ctlOk('restore-plan', folder.path('archive'), '--identity', identity, '--out', folder.path('plan'));
  };
}

async function exportTables({ home, folder }) {
  const postgres = await startPostgres();
  await home.ctlOk('export', '--postgres', postgres.url);
  const dump = await mustRun('pg_dump', ['--no-owner', postgres.url]);
  writeFileSync(folder.path('export.sql'), dump.replace(/^(\\(un)?restrict|SET transaction_timeout) .*\n/gm, ''));
  await postgres.stop();
}

async function publish({ home, folder }) {
  const secret = newSecret();
  const receiver = await startReceiver(WEBHOOK_PORT, secret);
  writeFileSync(folder.path('webhook.key'), secret, { mode: 0o600 });
  await home.ctlOk('publish', folder.path('publisher'), '--webhook', receiver.url, '--secret-file', folder.path('webhook.key'));
  writeFileSync(folder.path('published.json'), JSON.stringify(receiver.events.map(({ id }) => id)));
  await receiver.stop();
}

async function read(site, pass) {
  for (const [path, key] of pass.reads) await site.home.request(key, 'GET', path);
  if (site.release === '0.1.0') return;
  for (const name of ['ggr', 'payments']) await site.home.ok('auditor', 'GET', `/v1/reports/${name}?group_by=currency`);
}

async function keep(site, expected) {
  const shards = await site.describe();
  await site.each((_, shard) => site.backUp(shard, site.folder.path(`backups/${shard}.backup`)));
  await site.each((cluster, shard) => site.folder.keep(cluster, shard));
  return { time: Date.now(), keys: site.home.keys, shards, ...expected };
}

/** The workload of 0.1.0 is in the checkpoint, and the business is in the log's tail. */
const withOpenBusiness = (shards, business, tools = []) => async (release, file) => {
  const site = await Site.start(release, shards);
  const steps = business.includes(merged) ? await merged(site) : [];
  if (site.isSharded) await site.home.ctlOk('shard', 'weight', 's2', 0); // the workload's players must share a shard
  const pass = await runPass(site.home, () => site.home.nodes[0], { isFor010: !hasLevel10(release) });
  await site.checkpoint();
  const afterwards = [];
  for (const tool of tools) afterwards.push(await tool(site));
  for (const begin of business.filter((each) => each !== merged)) steps.push(...(await begin(site)));
  for (const finish of afterwards) await finish?.();
  const expected = await keep(site, { reads: await site.transcribe(() => read(site, pass)), business: [] });

  await site.resume();
  for (const [name, finish] of steps) expected.business.push({ name, exchanges: await site.transcribe(finish) });
  await site.stop();
  await site.folder.pack(file, expected);
};

/** The player `twin` is on both shards. `isContained` says whether a repair has seen that. */
const withDuplicate = (isContained) => async (release, file) => {
  const site = await Site.start(release, 2);
  await site.addPlayer('ann', 's2', '5');
  await createDuplicates(site, (shard) => site.addPlayer('twin', shard, shard === 's2' ? '70' : '100'));
  if (isContained) await repair(site);
  const expected = await keep(site);
  await site.stop();
  await site.folder.pack(file, expected);
};

/** Two shards have given the payment `contested` to different players. */
async function withConflict(release, file) {
  const site = await Site.start(release, 2);
  const cashier = await openCashier(site.home);
  await site.each(async (_, shard) => {
    await site.addPlayer(`of-${shard}`, shard);
    assert.equal(await cashier.deposit('contested', `of-${shard}`), 'ok');
  });
  const expected = await keep(site, { gateway: cashier.gateway });
  await site.stop();
  await site.folder.pack(file, expected);
}

/** Enough records for the index of level 2 to take many steps. */
async function unindexed(release, file) {
  const site = await Site.start(release, 1);
  const { home, folder } = site;
  const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
  await post('operator', 'currencies', { code: 'USD', scale: 5 });
  for (const player of ['busy', 'two', 'late']) await home.addPlayer(player, '1000000');
  await home.addPlayer('two', '1000000', 'USD');
  const session = await post('platform', 'sessions', { player: 'two', provider: 'demo', game: 'g' });
  await post('platform', 'withdrawals', { id: 'out', player: 'two', currency: 'EUR', amount: '1', gateway: 'bank' });
  const oldBet = { id: 'old-bet', player: 'two', currency: 'EUR', amount: '1', round: 'old' };
  const oldWin = { ...oldBet, id: 'old-win', bet: oldBet.id };
  await post('provider', 'bets', oldBet);
  await post('provider', 'wins', oldWin);
  await randomPlay(home, seededRandom(1), 't', [])(30);
  await site.checkpoint();
  await folder.keep(home, 'home');
  await site.stop();
  await folder.pack(file, { time: Date.now(), keys: home.keys, shards: { home: { id: home.id } }, session, oldWin });
}

/** A cluster without a request. It dates from before any test's clock. */
async function empty(release, file) {
  const [folder, cluster] = [new Folder(), await createShard(release)];
  fakeClock(cluster, Math.round((Date.UTC(2020, 0) - Date.now()) / 1000));
  await cluster.start();
  await folder.keep(cluster, 'home');
  await cluster.stop();
  await folder.pack(file, { id: cluster.id, keys: cluster.keys });
}

/** The remote has lost a segment. The archiver has noted that, but could take no new base, because the node was killed. */
async function withLostSegment(release, file) {
  const site = await Site.start(release, 1);
  const { home, folder } = site;
  const upload = (env) => archiveAndUpload(programOf(release, 'florinctl'), { ...home.env, ...env }, folder.dir);
  writeFileSync(folder.path('archive.pub'), (await newKey(folder)).recipient);
  writeFileSync(folder.path('rclone.conf'), RCLONE_CONFIG);
  for (const player of ['ann', 'bob']) {
    await home.addPlayer(player, '100');
    const { code, stderr } = await upload();
    assert.equal(code, 0, stderr);
  }
  rmSync(files(folder.path('remote'), 'log').at(-1));
  // The archiver starts only beside a running node, so this rclone holds its first listing until the kill.
  const held = home.path('held');
  const wrapper = `#!/bin/sh\n[ "$1" != lsjson ] || until [ -s ${held} ]; do touch ${held}; sleep 0.1; done\nPATH=\${PATH#*:} exec rclone "$@"\n`;
  writeFileSync(home.path('rclone'), wrapper, { mode: 0o755 });
  const finding = upload({ PATH: `${home.dir}:${process.env.PATH}` });
  await waitFor('a listing', () => existsSync(held));
  const expected = await keep(site);
  writeFileSync(held, 'released');
  assert.match((await finding).stderr, /the remote lacks 1 uploaded file/);
  await site.stop();
  await folder.pack(file, expected);
}

const LATER = [ordinary, ofStaff, reportCursor, eventCursor];
const FIXTURES = {
  '0.1.0/site': withOpenBusiness(1, [ordinary]),
  '0.1.0/unindexed': unindexed,
  '0.2.0/conflict': withConflict,
  '0.2.0/site': withOpenBusiness(2, [ordinary, reportCursor, ofLevel2], [exportTables]),
  '0.2.0/duplicate': withDuplicate(false),
  '0.3.0/site': withOpenBusiness(2, [ordinary, ofStaff, reportCursor, ofLevel3], [archive, exportTables]),
  '0.3.0/merged': withOpenBusiness(2, [merged, ordinary]),
  '0.3.0/duplicate': withDuplicate(false),
  '0.3.0/contained': withDuplicate(true),
  '0.4.0/site': withOpenBusiness(2, [...LATER, ofMoney(money4, '100')], [archive, exportTables, publish]),
  '0.5.0/site': withOpenBusiness(2, [...LATER, ofMoney(money5, '100')], [archive]),
  '0.5.0/helm': helmValues,
  '0.6.0/site': withOpenBusiness(2, [...LATER, ofMoney(money6)]),
  '0.7.0/site': withOpenBusiness(1, LATER),
  '0.7.0/playbooks': playbooks({ restores: false }),
  '0.8.0/site': withOpenBusiness(1, LATER),
  '0.8.0/playbooks': playbooks({ restores: true }),
  '0.9.0/playbooks': playbooks({ restores: true }),
  '1.0.0/site': withOpenBusiness(1, LATER),
  '1.2.0/site': withOpenBusiness(1, LATER, [archive, exportTables, publish]),
  '1.2.0/empty': empty,
  '1.2.0/lost': withLostSegment,
  '2.0.0/site': withOpenBusiness(2, [...LATER, ofLevel10], [archive, exportTables, publish]),
};

for (const [name, record] of Object.entries(FIXTURES)) {
  const [release] = name.split('/');
  const file = join(ROOT, `tests/stored/${name}.tar.zst`);
  if (!process.argv.includes(release) || existsSync(file)) continue;
  console.log(`recording ${name}`);
  await record(release, file);
}
