// Three nodes of the previous release go through `cluster rolling-restart` and the raise of the level,
// under bets and reports. The release's data, archive, florinctl and TypeScript client keep working.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { newKey, verify } from '../e2e/archive/support.js';
import { allRows, reportMetric, upgrade } from '../e2e/reports/support.js';
import { BUILD, startCluster } from '../e2e/support/cluster.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { assertExtends, NEW, OLD, oldCtl, PREVIOUS, PREVIOUS_LEVEL, until } from './support.js';
import { runPass } from './workload.js';

// The previous release's florinctl runs these.
const COMMANDS = [
  `cluster status; top --once; player add carol; deposit o1 carol EUR 9 bank; bet o2 carol EUR 1;
   win o3 carol EUR 2 --round r; rollback o4 carol EUR o2; transaction o2; withdrawal add o5 carol EUR 1 bank;
   withdrawal confirm o5; history carol; player show carol; player limit carol stake day EUR 5;
   provider show demo; key list; verify; ledger --verify; audit --verify`,
  `whoami; search o2; player list; round show r --provider demo; withdrawal list; report ggr;
   report trial-balance --output books.xlsx; export ledger.csv; shard list`,
  'approval list; bonus grant o6 carol EUR 5 --wagering 2 --days 1; bonus list carol; bonus forfeit carol o6 --reason test',
  'report liability; player freeze carol; player unfreeze carol',
  'free-rounds list carol; report players',
];

/** Repeats `step` until the returned function is called, which throws the first failure. */
function repeat(loops, step) {
  let running = true;
  const failure = (async () => {
    for (; running; await sleep(50)) await step();
  })().catch((error) => error);
  const stop = () => ((running = false), failure);
  loops.push(stop);
  return async () => assert.ifError(await stop());
}

/**
 * Asks each node in turn, and waits for no rebuild. The second pass is for a node that has become
 * able to answer during the first. Only a change of leader is waited out.
 */
async function reportedBets(cluster) {
  const refusals = [];
  for (const node of [...cluster.nodes, ...cluster.nodes]) {
    const response = await waitFor('a leader', async () => {
      const r = await node.request('auditor', 'GET', '/v1/reports/ggr?currency=EUR').catch((error) => ({ text: error.message }));
      return !['unavailable', 'outcome_unknown'].includes(r.body?.code) && r;
    });
    if (response.status === 200) return Number(response.body.rows[0].bets);
    refusals.push(`node ${node.id}: ${response.text}`);
  }
  assert.fail(`no node answers reports:\n${refusals.join('\n')}`);
}

/** A file in the directory's place stands for a rebuild that takes hours. Returns a function that ends it. */
function holdReports(node) {
  const [reports, aside] = [join(node.dataDir, 'reports'), node.cluster.path(`reports${node.id}`)];
  mkdirSync(reports, { recursive: true });
  renameSync(reports, aside);
  writeFileSync(reports, '');
  return async () => {
    node.process.kill('SIGSTOP'); // or it might make a new directory in between
    const tasks = `/proc/${node.process.pid}/task`;
    const isStopped = (task) => /\) T /.test(readFileSync(join(tasks, task, 'stat'), 'utf8'));
    await waitFor('every thread to stop', () => readdirSync(tasks).every(isStopped));
    rmSync(reports);
    renameSync(aside, reports);
    node.process.kill('SIGCONT');
    return node;
  };
}

/** Starts `cluster rolling-restart`. Each `next` does one restart that the command asks for. */
function rollingRestart(t, cluster, ...flags) {
  const command = 'touch due{id}; while [ -e due{id} ] && kill -0 $PPID; do sleep 0.05; done';
  const child = spawn(join(BUILD, 'florinctl'), ['cluster', 'rolling-restart', '--restart-command', command, '--timeout', '60s', ...flags], { env: cluster.env, cwd: cluster.dir });
  t.after(() => child.kill());
  const rolling = {
    said: '',
    exit: once(child, 'exit'),
    due: () => cluster.nodes.find(({ id }) => existsSync(cluster.path(`due${id}`))),
    async next(whileStopped = () => {}) {
      const node = await waitFor('the next restart', rolling.due);
      await node.stop();
      const result = await whileStopped(node);
      node.binary = NEW;
      await node.start().ready();
      rmSync(cluster.path(`due${node.id}`));
      return result;
    },
  };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (rolling.said += text));
  return rolling;
}

async function clientsOf(cluster) {
  const { Florin } = await import(join(BUILD, `client-${PREVIOUS}/dist/index.js`));
  const endpoints = cluster.nodes.map(({ url }) => url);
  return (role) => new Florin({ endpoints, key: cluster.keys[role], deadlineMs: 120_000 });
}

async function exerciseClient(cluster, client) {
  const ledger = [];
  for await (const { entries } of client('auditor').pages('/v1/ledger', { query: { limit: 50 } })) ledger.push(...entries);
  assert.deepEqual(ledger, await cluster.ledger());
  const body = { id: 'too-much', player: 'load', currency: 'EUR', amount: '2000000' };
  await assert.rejects(client('provider').post('/v1/bets', { body }), { name: 'ProblemError', code: 'insufficient_funds' });
  const csv = await client('auditor').download('/v1/reports/ggr', { query: { format: 'csv' } });
  assert.match(Buffer.from(csv).toString(), /^EUR,/m);
  const events = client('platform').events({ query: { player: 'carol' } });
  assert.equal((await events.next()).value.event.type, 'player.created');
  await events.return();
}

test('a rolling upgrade', async (t) => {
  const cluster = await startCluster({ binary: OLD, config: { request_timeout: '30s' } });
  const loops = [];
  t.after(() => Promise.all(loops.map((stop) => stop())).then(() => cluster.stop()));
  const pass = await runPass(cluster, () => cluster.nodes[0]);
  const read = () => Promise.all([...pass.reads].map(async ([path, key]) => (await cluster.request(key, 'GET', path)).body));
  const [oldReads, oldLedger] = [await read(), await cluster.ledger()];
  const { identity, recipient } = await newKey(cluster);
  const archive = ['archive', cluster.path('archive'), '--recipient', recipient];
  await oldCtl(cluster, ...archive);

  await cluster.addPlayer('load', '1000000');
  const client = await clientsOf(cluster);
  const provider = client('provider');
  const bets = [];
  const bet = async () => {
    const body = { id: `load-${bets.length}`, player: 'load', currency: 'EUR', amount: '1' };
    bets.push(await provider.post('/v1/bets', { body }));
  };
  const report = async () => {
    const acknowledged = bets.length;
    assert.ok((await reportedBets(cluster)) >= acknowledged);
  };
  const allReport = (nodes) => Promise.all(nodes.map((node) => allRows(node, 'ggr')));
  await bet();
  const stopBets = repeat(loops, bet);

  await allReport(cluster.nodes);
  const rolling = rollingRestart(t, cluster);
  const stopReports = repeat(loops, report);
  const held = [await rolling.next(holdReports), await rolling.next(holdReports)];
  await waitFor('the pause', () => rolling.said.includes("waiting for another node's reports"));
  await report();
  await cluster.ctlOk('report', 'ggr');
  assert.equal(rolling.due(), undefined);
  const first = await held[0]();
  await rolling.next();
  assert.equal(await reportMetric(first, 'rebuilds_total'), 0);
  await report();
  await held[1]();
  assert.deepEqual(await rolling.exit, [0, null], rolling.said);
  await oldCtl(cluster, ...archive);
  await upgrade(cluster);
  for (const node of cluster.nodes) await until(node, 'at the newest level', (s) => s.feature_level === NEWEST_LEVEL);
  await stopBets();
  await bet();
  await stopReports();

  for (const node of cluster.nodes) {
    assert.equal(Number((await allRows(node, 'ggr', { currency: 'EUR' }))[0].bets), bets.length);
  }
  const ledger = await cluster.ledger();
  assertExtends(ledger.slice(0, oldLedger.length), oldLedger, 'ledger');
  for (const { seq, hash } of bets) assert.equal(ledger[seq - 1].hash, hash);
  assertExtends(await read(), oldReads, 'reads', /^(title|detail)$/);

  await cluster.ctlOk(...archive);
  const point = await verify(cluster, archive[1], '--identity', identity);
  assert.deepEqual([point.code, point.hash], [0, bets.at(-1).hash], point.stderr);
  for (const line of COMMANDS.join(';').split(';')) await oldCtl(cluster, ...line.trim().split(' '));
  assert.match(await oldCtl(cluster, 'balance', 'carol'), /10\.00000/);
  await exerciseClient(cluster, client);
});

test('a rolling upgrade of two shards', async (t) => {
  const site = await startShards(2, { binary: OLD, config: { request_timeout: '30s' } });
  const { home, s2 } = site.shards;
  const loops = [];
  t.after(() => Promise.all(loops.map((stop) => stop())).then(() => site.stop()));
  const bets = { home: [], s2: [] };
  for (const shard in bets) await site.addPlayer(`of-${shard}`, shard, '1000000');
  const { identity, recipient } = await newKey(home);
  const archive = ['archive', home.path('archive'), '--recipient', recipient];
  await oldCtl(home, ...archive);

  // Each bet arrives at the other shard, so it passes between the versions.
  const clients = { home: await clientsOf(s2), s2: await clientsOf(home) };
  const bet = async () => {
    for (const [shard, booked] of Object.entries(bets)) {
      const body = { id: `${shard}-${booked.length}`, player: `of-${shard}`, currency: 'EUR', amount: '1' };
      booked.push(await clients[shard]('provider').post('/v1/bets', { body }));
    }
  };
  await bet();
  const stopBets = repeat(loops, bet);
  const restart = async (shard) => {
    const rolling = rollingRestart(t, site.shards[shard], '--shard', shard);
    for (let i = 0; i < 3; i++) await rolling.next();
    assert.deepEqual(await rolling.exit, [0, null], rolling.said);
    await oldCtl(home, ...archive);
  };
  const activate = (via) => via.ctl('cluster', 'upgrade', '--yes', '--shard', 'home');

  await restart('home');
  await waitFor('the refusal', async () => (await activate(home)).stderr.includes(`of shard s2 runs version ${PREVIOUS}`));
  for (const node of site.nodes) await until(node, 'at the previous level', (s) => s.feature_level === PREVIOUS_LEVEL);
  await restart('s2');
  await waitFor('the upgrade', async () => (await activate(s2)).code === 0);
  for (const node of site.nodes) await until(node, 'at the newest level', (s) => s.feature_level === NEWEST_LEVEL);
  await stopBets();
  await bet();

  await home.ctlOk(...archive);
  for (const [shard, booked] of Object.entries(bets)) {
    const entries = (await site.ledger(shard)).filter(({ type }) => type === 'bet');
    assert.deepEqual(entries.map(({ hash }) => hash), booked.map(({ hash }) => hash));
    const point = await verify(home, archive[1], '--identity', identity, '--shard', shard);
    assert.deepEqual([point.code, point.hash], [0, booked.at(-1).hash], point.stderr);
    assert.match(await oldCtl(home, 'balance', `of-${shard}`), new RegExp(`${1000000 - booked.length}\\.00000`));
  }
  assert.equal(Number((await allRows(s2.nodes[0], 'ggr'))[0].bets), bets.home.length + bets.s2.length);
  await oldCtl(home, 'verify');
});
