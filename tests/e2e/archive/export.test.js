// The PostgreSQL export across restores of either shard.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { bet, restore } from '../shards/support.js';
import { ROOT } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { startShards } from '../support/shards.js';
import { restore as restoreArchive } from './support.js';

const options = { nodes: 1, config: { http_threads: 32, reports: 'no' } };
const [site, postgres] = await Promise.all([startShards(1, options), startPostgres()]);
after(() => Promise.all([postgres.stop(), site.stop()]));

const { home } = site;
await home.ctlOk('backup', 'unsharded');
const s2 = await site.addShard('s2');
await site.addPlayer('alice', 'home', '100');
await site.addPlayer('bob', 's2', '100');

const manual = readFileSync(join(ROOT, 'docs/integrating/export.md'), 'utf8');
const [REWIND] = manual.match(/^-- psql -v[^`]*/m);
const EXPORT = ['export', '--postgres', postgres.url];

async function play(count) {
  for (let i = 0; i < count; i++) {
    for (const player of ['alice', 'bob']) await home.ok('provider', 'POST', '/v1/bets', bet(player));
  }
}

const repair = () => home.ctlOk('shard', 'repair', '--timeout', '90s');
const exported = (shard) =>
  postgres.query(`SELECT hash FROM florin.entries WHERE shard = '${shard}' ORDER BY seq`);

async function assertExportEqualsLedgers() {
  await home.ctlOk(...EXPORT);
  for (const shard of ['home', 's2']) {
    const hashes = (await site.ledger(shard)).map(({ hash }) => hash);
    assert.equal(await exported(shard), hashes.join('\n'));
  }
}

async function assertStops(message, ...args) {
  const { code, stderr } = await home.ctl(...EXPORT, ...args);
  assert.equal(code, 1, stderr);
  assert.match(stderr, message);
}

test('it continues under new cluster ids if its positions survived', async () => {
  await play(2);
  await home.ctlOk(...EXPORT);
  await play(1);
  await home.ctlOk('archive', 'archive');
  for (const [shard, cluster] of Object.entries(site.shards)) {
    await restoreArchive(cluster, home.path('archive'), '--shard', shard);
  }
  await assertExportEqualsLedgers();
  await repair();
  for (const shard of ['home', 's2']) await home.ctlOk('cluster', 'open', '--shard', shard);
  await play(1);
  await assertExportEqualsLedgers();
});

test('it names the last matching entry of a shard that lost some, and can be rewound', async () => {
  const { length: seq } = await site.ledger('s2');
  await s2.ctlOk('backup', 'backup', '--shard', 's2');
  await play(3);
  await home.ctlOk(...EXPORT);
  const before = await exported('s2');
  await restore(s2);
  await repair();

  const remedy = new RegExp(`shard s2 matches the export up to seq ${seq};`);
  await assertStops(remedy);
  await play(4);
  await assertStops(remedy, '--follow');
  await home.ctlOk(...EXPORT, '--shard', 'home');
  assert.equal(await exported('s2'), before);

  await postgres.script(REWIND, { shard: 's2', seq, lost: 'lost' });
  await assertExportEqualsLedgers();
  assert.equal(await postgres.query('SELECT count(*) FROM lost.entries'), '3');
});

test('it stops if the restored home shard has forgotten an exported shard', async () => {
  copyFileSync(home.path('unsharded'), home.path('backup'));
  await restore(home);
  await assertStops(/entries of shard s2, which this cluster does not know/);
  await postgres.script(REWIND, { shard: 's2', seq: 0, lost: 'lost_s2' });
  await assertStops(/no exported entry is in that ledger/);
});
