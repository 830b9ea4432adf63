// florinctl export --totals equals the reports, whatever happens to the exporter or the ledger.
// SEED=n chooses other traffic, kills and order of mishaps.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { upgrade } from '../reports/support.js';
import { Traffic } from '../reports/traffic.js';
import { restore } from '../shards/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { BUILD, createCluster, startCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { Deployment } from '../support/shards.js';
import { seededRandom, waitFor } from '../support/util.js';
import { assertTotals, FIGURES } from './support.js';

const options = { nodes: 1, config: { checkpoint_bytes: '64KiB' } };
const [home, postgres] = await Promise.all([createCluster({ ...options, level9: true }), startPostgres()]);
const site = new Deployment(home, options);
const children = [];
after(() => {
  for (const child of children) child.kill('SIGKILL');
  return Promise.all([site.stop(), postgres.stop()]);
});
const random = seededRandom(process.env.SEED ?? 1);
const clocks = { home: fakeClock(home) };
const traffic = new Traffic(home, random, { lifetimeS: 86_400 });
const EXPORT = ['export', '--totals', '--postgres', postgres.url];
const offsetS = () => Math.round((Date.parse(clocks.home.now()) - Date.now()) / 1000);

function startExport(...more) {
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', join(BUILD, 'florinctl'), ...EXPORT, ...more], { cwd: home.dir, env: home.env, stdio: 'ignore' });
  child.exited = once(child, 'exit');
  children.push(child);
  return child;
}

/** Two exporters race, and one is killed at any moment. */
async function play(times) {
  for (let i = 0; i < times; i++) {
    await Promise.all(Object.entries(clocks).map(([shard, clock]) => clock.advance(DAY_S / 3, site.shards.s2 && shard)));
    await traffic.play(60);
    const [killed, other] = [startExport(), startExport()];
    await sleep(random.int(120));
    killed.kill('SIGKILL');
    assert.deepEqual((await Promise.all([killed.exited, other.exited]))[1], [0, null]);
  }
}

async function compare() {
  await home.ctlOk(...EXPORT);
  return assertTotals(home.nodes[0], postgres);
}

const label = (player, value) => home.ok('platform', 'POST', `/v1/players/${player}/labels`, { name: 'country', value, since: '2020-01-01T00:00:00Z' });
const labelOf = (player) => postgres.query(`SELECT value FROM florin.player_labels WHERE player = '${player}' AND name = 'country'`);

test('the totals equal the reports for every kind of entry, on two shards', async () => {
  await home.start();
  await home.seed();
  await traffic.setUp();
  await traffic.useLevel2(() => Date.parse(clocks.home.now()));
  await traffic.useLevel3();
  await traffic.returnShortfall();
  await play(2);
  await upgrade(home);
  await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => (clocks.s2 = fakeClock(cluster, offsetS())) }));
  for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '500');
  traffic.addPlayers('of-home', 'of-s2');
  await traffic.useBonuses();
  const bets = Array.from({ length: 1200 }, (_, i) => ({ type: 'bet', id: `page-${i}`, player: 'of-s2', currency: 'EUR', amount: '0.01', game: `game-${i % 3}` }));
  for (const transactions of [bets.slice(0, 600), bets.slice(600)]) await home.ok('provider', 'POST', '/v1/batches', { transactions });
  await play(8);
  const seen = await compare();
  assert.deepEqual(FIGURES.filter((figure) => !seen.has(figure)), [], 'the traffic misses cases');
  assert.equal(await postgres.query('SELECT count(DISTINCT shard) FROM florin.totals'), '2');
});

const mishaps = [
  ['a restore that loses entries and a label', async () => {
    await label('of-home', 'de');
    await home.ctlOk('backup', 'backup', '--shard', 'home', '--force');
    await label('of-home', 'gb');
    await play(2);
    assert.equal(await labelOf('of-home'), 'gb');
    await restore(home);
    await home.ctlOk('shard', 'repair', '--timeout', '90s');
    await play(1);
    assert.equal(await labelOf('of-home'), 'de');
  }],
  ['a reset of the clock', async () => {
    const earlier = offsetS() - DAY_S;
    for (const [shard, clock] of Object.entries(clocks)) {
      const [node] = site.shards[shard].nodes;
      await node.stop();
      clock.set(earlier);
      await node.start().ready();
      await home.ctlOk('cluster', 'reset-clock', '--time', clock.now(), '--yes', '--shard', shard);
    }
  }],
];
for (const [name, cause] of random.int(2) ? mishaps : mishaps.reverse()) {
  test(`they are equal after ${name}`, async () => {
    await cause();
    await compare();
  });
}

test('--follow outlasts an outage of the cluster and of the database, finds a new shard, and writes its metrics', async () => {
  const follower = startExport('--follow', '--metrics-file', 'totals.prom', '--timeout', '1s');
  const passes = (shard, unixS = Math.floor(Date.now() / 1000)) => waitFor(`the position of ${shard}`, () =>
    RegExp(`shard="${shard}"\\} (\\d+)`).exec(readFileSync(home.path('totals.prom'), 'utf8'))[1] > unixS);
  await passes('s2');
  await home.nodes[0].stop();
  await postgres.kill();
  await sleep(1500); // longer than --timeout
  await Promise.all([home.nodes[0].start().ready(), postgres.start()]);
  await site.addShard('s3', await site.startCandidate({ prepare: (cluster) => fakeClock(cluster, offsetS()) }));
  await site.addPlayer('of-s3', 's3', '7');
  await label('of-s3', 'mt');
  await waitFor('the label', async () => (await labelOf('of-s3')) === 'mt');
  for (const shard of ['home', 's2', 's3']) await passes(shard);
  await assertTotals(home.nodes[0], postgres);
  follower.kill();
});

test('the SQL of an earlier version is replaced, and that of a later one is refused', async () => {
  await postgres.query('DROP FUNCTION florin.little_play; UPDATE florin.totals_version SET version = version - 1');
  await compare();
  await postgres.query('SELECT FROM florin.little_play(1)');
  await postgres.query('UPDATE florin.totals_version SET version = version + 1');
  assert.match((await home.ctl(...EXPORT)).stderr, /a later florinctl has made the totals/);
  await postgres.query('UPDATE florin.totals_version SET version = version - 1');
});

test('another ledger is refused, and changes nothing', async (t) => {
  const other = await startCluster({ nodes: 1 });
  t.after(() => other.stop());
  await other.addPlayer('stranger', '5');
  for (const [more, expected] of [[[], /shard s\d, which this cluster does not know/], [['--shard', 'home'], /of another ledger/]]) {
    const { code, stderr } = await other.ctl(...EXPORT, ...more);
    assert.notEqual(code, 0);
    assert.match(stderr, expected);
  }
  await assertTotals(home.nodes[0], postgres);
});
