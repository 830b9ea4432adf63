// The report database is disposable: it rebuilds itself, and its failures never stop a bet.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';

import { newKey } from '../archive/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster, startCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { allRows, getReport, reportMetric } from './support.js';

const directory = (node) => `${node.dataDir}/reports`;
const database = (node) => `${directory(node)}/reports.db`;
const staked = async (node) => Number((await allRows(node, 'ggr'))[0].bets);
const money = (more) => ({ id: randomUUID(), player: 'al', currency: 'EUR', amount: '1', ...more });
const bet = (cluster, more) => cluster.ok('provider', 'POST', '/v1/bets', money(more));
const indexed = (cluster) =>
  waitFor('the index', async () => !(await cluster.ok('auditor', 'GET', '/v1/search?q=any')).players_incomplete);

async function setUp(t, options = { nodes: 1 }) {
  const cluster = await startCluster(options);
  t.after(() => cluster.stop());
  await cluster.addPlayer('al', '100000');
  await bet(cluster);
  return [cluster, cluster.nodes.at(-1)];
}

const rewrite = (change) => (node) =>
  writeFileSync(database(node), change(readFileSync(database(node), 'latin1')), 'latin1');

const DAMAGE = {
  'a deleted file': (node) => rmSync(database(node)),
  'a deleted directory': (node) => rmSync(directory(node), { recursive: true, maxRetries: 5 }),
  'an emptied file': rewrite(() => ''),
  'a truncated file': rewrite((bytes) => bytes.slice(0, 9000)),
  'an overwritten file': rewrite((bytes) => 'x'.repeat(bytes.length)),
  'a changed value in a valid page': rewrite((bytes) => bytes.replaceAll('EUR', 'EUS')),
};

test('damage is repaired, while running and across a restart', async (t) => {
  const [cluster, node] = await setUp(t);
  let bets = 1;
  for (const [what, damage] of Object.entries(DAMAGE)) {
    for (const restart of [false, true]) {
      const before = await allRows(node, 'players');
      if (restart) await node.stop();
      damage(node);
      if (restart) await node.start().ready();
      assert.deepEqual(await allRows(node, 'players'), before, what);
      await bet(cluster);
      assert.equal(await staked(node), ++bets, what);
    }
  }
  assert.equal(await reportMetric(node, 'rebuilds_total'), 1);
  assert.match(node.log(), /rebuilding the report database.*page checksum mismatch/);

  // After a crash the database is ahead of the last checkpoint, and is kept.
  await node.kill();
  await node.start().ready();
  await bet(cluster);
  assert.equal(await staked(node), bets + 1);
  assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
});

test('an old database is continued, also beside a torn WAL, and that of another cluster is rebuilt', async (t) => {
  const [[cluster, node], [, stranger]] = await Promise.all([setUp(t), setUp(t)]);
  for (const each of [node, stranger]) assert.equal(await staked(each), 1);
  const [old, foreign] = [node, stranger].map((each) => readFileSync(database(each)));
  await bet(cluster);
  for (const bytes of [old, foreign]) {
    await node.kill();
    writeFileSync(database(node), bytes);
    writeFileSync(`${database(node)}-wal`, bytes.subarray(0, 5000));
    await node.start().ready();
    assert.equal(await staked(node), 2);
    assert.equal(await reportMetric(node, 'rebuilds_total'), bytes === old ? 0 : 1);
  }
});

test('the reports in a backup lack what has just been erased', async (t) => {
  const [cluster, node] = await setUp(t);
  await cluster.ok('platform', 'PATCH', '/v1/players/al', { metadata: { name: 'VORBERG' } });
  await indexed(cluster);
  assert.ok(readFileSync(database(node)).includes('vorberg'));
  await cluster.ok('platform', 'PATCH', '/v1/players/al', { clear: ['metadata'] });
  await cluster.ctlOk('backup', 'backup');
  const backup = readFileSync(cluster.path('backup'));
  assert.deepEqual([backup.includes('SQLite format'), backup.includes('vorberg')], [true, false]);
});

test('bets go on while the database cannot be written', async (t) => {
  const [cluster, node] = await setUp(t);
  await node.stop();
  rmSync(directory(node), { recursive: true });
  writeFileSync(directory(node), 'not a directory');
  await node.start().ready();
  await waitFor('the failure', () => reportMetric(node, 'failing'));

  const { seq } = await bet(cluster);
  const { status, body, headers } = await node.request('auditor', 'GET', '/v1/reports/ggr');
  assert.deepEqual([status, body.code, headers['retry-after']], [503, 'report_not_ready', '1']);
  assert.deepEqual(body.progress, { done: 0, total: seq });
  assert.equal((await cluster.ctl('report', 'ggr', '--timeout', '300ms')).code, 3);

  rmSync(directory(node));
  assert.equal(await staked(node), 2);
  assert.equal(await reportMetric(node, 'failing'), 0);
});

test('another node answers for one without reports, and a rolling restart spares it', async (t) => {
  const [cluster, node] = await setUp(t, { nodes: 2 });
  const [other] = cluster.nodes;
  const reports = async (of) => (await of.request('operator', 'GET', '/v1/cluster')).body.reports;
  await cluster.addPlayer('big-bertha', '1');
  assert.equal(await staked(other), 1);
  await node.stop();
  rmSync(directory(node), { recursive: true });
  writeFileSync(directory(node), 'not a directory');
  await node.start().ready();
  assert.deepEqual([await reports(other), await reports(node)], ['current', 'behind']);

  assert.equal(await staked(node), 1);
  assert.deepEqual(await allRows(node, 'players', { limit: 1 }), await allRows(other, 'players'));
  for (const [name, query] of [['ggr', { in: 'EUR' }], ['statement', { player: 'al' }]]) {
    assert.deepEqual(await allRows(node, name, query), await allRows(other, name, query));
  }
  const csv = async (of) => (await getReport(of, 'players', { format: 'csv' })).text;
  assert.equal(await csv(node), await csv(other));
  const { body } = await node.request('auditor', 'GET', '/v1/search?q=bertha');
  assert.deepEqual([body.players.length, body.players_incomplete], [1, undefined]);
  assert.equal((await node.request('provider', 'GET', '/v1/reports/ggr')).status, 403);

  rmSync(directory(node));
  await waitFor('the rebuild', async () => (await reports(node)) === 'current');
  await bet(cluster);
  assert.equal(await staked(node), 2);
  assert.equal(await reportMetric(node, 'rebuilds_total'), 0);

  // The leader restarts last. With the follower alone able to answer, nothing restarts.
  const { leader } = (await node.request('operator', 'GET', '/v1/cluster')).body;
  const leading = cluster.nodes.find(({ id }) => id === leader);
  await waitFor('a file in its place', () => {
    rmSync(directory(leading), { recursive: true, force: true });
    writeFileSync(directory(leading), 'not a directory');
    return true;
  });
  await waitFor('the failure', () => reportMetric(leading, 'failing'));
  const { stderr } = await cluster.ctl('cluster', 'rolling-restart', '--restart-command', 'false', '--wait', '300ms');
  assert.match(stderr, /only node \d answers reports/);
});

test('with shards, every node answers while one of them has no reports', async (t) => {
  const site = await startShards(2, { nodes: 2 });
  t.after(() => site.stop());
  await site.addPlayer('big-al', 'home', '1');
  await site.addPlayer('big-bo', 's2', '2');
  const node = site.nodes.at(-1);
  const expected = await allRows(node, 'players');
  await node.stop();
  rmSync(directory(node), { recursive: true });
  writeFileSync(directory(node), 'not a directory');
  await node.start();
  await Promise.all(site.nodes.map((each) => each.ready()));
  for (const asked of site.nodes) {
    assert.deepEqual(await allRows(asked, 'players'), expected);
    await waitFor('both players', async () => {
      const { body } = await asked.request('auditor', 'GET', '/v1/search?q=ig-');
      return body.players.length === 2 && !body.players_incomplete;
    });
  }
});

test('a restore brings the reports of its backup, and any later ones are discarded', async (t) => {
  const [cluster, node] = await setUp(t);
  assert.equal(await staked(node), 1);
  await cluster.ctlOk('backup', 'backup');
  await cluster.ok('platform', 'POST', '/v1/players', { id: 'lost' });
  await indexed(cluster);
  const laterActions = readFileSync(database(node));
  await bet(cluster, { amount: '10' });
  assert.equal(await staked(node), 11);
  await node.stop();
  const old = readFileSync(database(node));
  renameSync(node.dataDir, cluster.path('old'));
  const { stderr } = await cluster.ctl('restore', 'backup', '--config', node.writeConfig());
  [cluster.id] = stderr.match(/restored-[0-9a-f]+/);
  await cluster.ctlOk('restore', 'backup', '--config', node.writeConfig());
  assert.ok(readFileSync(database(node)).includes('EUR'));
  assert.ok(!readFileSync(`${node.dataDir}/state/data.mdb`).includes('SQLite format'));
  await node.start().ready();
  assert.equal(await staked(node), 1);
  assert.equal(await reportMetric(node, 'rebuilds_total'), 0);

  await node.stop();
  writeFileSync(database(node), laterActions);
  await node.start().ready();
  await waitFor('the rebuild', () => /rebuilding.*different audit log/.test(node.log()));

  // The old database is first longer than the restored ledger, then equally long, then shorter.
  for (const expected of [1, 2, 3]) {
    await node.stop();
    writeFileSync(database(node), old);
    await node.start().ready();
    assert.equal(await staked(node), expected);
    if (expected === 1) await cluster.open();
    await bet(cluster);
  }
});

test('an encrypted archive carries the reports, and a backup without them still restores', async (t) => {
  const [cluster, node] = await setUp(t);
  const { identity, recipient } = await newKey(cluster);
  assert.equal(await staked(node), 1);
  await cluster.ctlOk('archive', 'archive', '--recipient', recipient);
  await bet(cluster, { amount: '10' });
  await cluster.ctlOk('archive', 'archive', '--recipient', recipient);

  // The backup finds the damage, and goes on without the reports.
  await staked(node);
  rewrite((bytes) => bytes.replaceAll('EUR', 'EUS'))(node);
  await cluster.ctlOk('backup', 'backup');
  for (const source of [['archive', '--identity', identity], ['backup']]) {
    await node.stop();
    await cluster.ctlOk('restore-plan', ...source, '--out', 'plan', '--force');
    const said = await cluster.ctlOk('restore', ...source, '--plan', 'plan', '--force', '--config', node.writeConfig());
    assert.equal(said.includes('will rebuild its reports'), source[0] === 'backup', said);
    assert.equal(existsSync(database(node)), source[0] === 'archive');
    await node.start().ready();
    assert.equal(await staked(node), 11);
    assert.equal(await reportMetric(node, 'rebuilds_total'), 0);
  }
});

test('a non-voting node carries the reports, through snapshot installs', async (t) => {
  const config = {
    reports: 'no',
    raft_trailing: 0,
    member_hold_bytes: 0,
    checkpoint_interval: '100ms',
    segment_bytes: '1MiB',
  };
  const [cluster, voter] = await setUp(t, { nodes: 1, config });
  const disabled = await voter.request('auditor', 'GET', '/v1/reports/ggr');
  assert.equal(disabled.body.code, 'reports_disabled');
  assert.match((await cluster.ctl('report', 'ggr')).stderr, /every endpoint has `reports = no`/);

  const standby = cluster.newNode();
  standby.config.reports = 'yes';
  await standby.format('--join');
  standby.start();
  await cluster.ctlOk('cluster', 'add', standby.id, standby.peerAddress);
  let bets = 1;
  assert.equal(await staked(standby), bets);

  const installs = () => standby.log().split('installed the fetched state').length;
  for (const before = installs(); installs() === before; ) {
    assert.ok(bets < 20, 'no snapshot was installed');
    await standby.stop();
    await bet(cluster);
    await bet(cluster);
    bets += 2;
    await voter.stop();
    await voter.start().ready();
    await standby.start().ready();
    assert.equal(await staked(standby), bets);
  }
  assert.equal(JSON.parse(await cluster.ctlOk('report', 'ggr', '--json')).rows[0].bet_count, bets);
  assert.ok(!existsSync(directory(voter)));
});

test('after a clock reset, entries from the future count on the day of the reset', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  const [node] = cluster.nodes;
  const noon = Math.round((Date.parse('2024-05-01T12:00Z') - Date.now()) / 1000);
  const clock = fakeClock(cluster, noon);
  const liability = async () =>
    (await allRows(node, 'liability')).map((row) => `${row.day} ${+row.bets} ${+row.held}`);
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('al', '100');
  await clock.advance(30 * DAY_S);
  for (const round of ['won', 'stuck']) await bet(cluster, { round });
  const withdrawal = money({ gateway: 'bank', expires_s: DAY_S });
  await cluster.ok('platform', 'POST', '/v1/withdrawals', withdrawal);
  assert.equal((await liability()).at(-1), '2024-05-31 2 1');

  await node.stop();
  clock.set(noon);
  await node.start().ready();
  await cluster.ctlOk('cluster', 'reset-clock', '--time', clock.now(), '--yes');
  assert.deepEqual(await liability(), ['2024-05-01 2 1']);

  await cluster.ok('provider', 'POST', '/v1/wins', money({ round: 'won' }));
  await clock.advance(DAY_S + 3600);
  assert.deepEqual(await liability(), ['2024-05-01 2 1', '2024-05-02 0 0']);
  const exceptions = (await allRows(node, 'exceptions')).map((row) => row.round ?? row.kind);
  assert.deepEqual(exceptions, ['stuck', 'expired_hold']);

  const day = { from: '2024-05-01', to: '2024-05-01' };
  const statement = await allRows(node, 'statement', { ...day, player: 'al', limit: 2 });
  assert.deepEqual(
    statement.map((row) => `${row.kind} ${+row.balance}`),
    ['opening 0', 'deposit 100', 'bet 99', 'bet 98', 'withdrawal 98', 'win 99', 'closing 99'],
  );
  const [open] = await allRows(node, 'liability', day);
  assert.deepEqual([+open.open_stakes, +open.pending_withdrawals], [1, 1]);
});
