// What a failover reads, replays and sends while the nodes hold log for a dead member.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { copiesOf, flipHeldBit } from '../e2e/large-store/support.js';
import { balance, money } from '../e2e/reopening/support.js';
import { BUILD } from '../e2e/support/cluster.js';
import { fillLog, metric } from '../e2e/support/log.js';
import { hostOf, isReplay, recordRuns } from '../e2e/support/site.js';
import { run, waitFor } from '../e2e/support/util.js';
import { refuses, startSites, succeeds } from './support.js';

const isSegment = (name) => name.endsWith('.seg');
const filesOf = (node) => readdirSync(join(node.dataDir, 'raft')).sort();
const florind = (node, ...args) => run(join(BUILD, 'florind'), ['--config', node.writeConfig(), ...args]);

/** The third standby is dead from the start. */
async function startHolding(t, layout = {}) {
  const prepare = ({ nodes }) => nodes.forEach((node) => Object.assign(node.config, { raft_trailing: 2, checkpoint_interval: '200ms' }));
  const sites = await startSites(t, { ...layout, prepare, release: null });
  const dead = sites.standbys.pop();
  await sites.cluster.addPlayer('alice', '100');
  await dead.kill();
  sites.allow = (host) => host !== hostOf(dead) || 'silent';
  return sites;
}

async function fillAndCheckpoint({ cluster, old: [voter] }, megabytes) {
  await fillLog(cluster, megabytes);
  const end = await metric(voter, 'florin_commit_index');
  await cluster.ok('provider', 'POST', '/v1/bets', money(`after-${end}`, 'alice', '1'));
  for (const node of cluster.running) await waitFor('a checkpoint', async () => (await metric(node, 'florin_checkpoint_index')) > end);
}

async function betTenAndDie({ cluster, old: [voter] }) {
  for (let i = 0; i < 10; i++) await cluster.ok('provider', 'POST', '/v1/bets', money(`gap-${i}`, 'ann', '1'));
  await voter.kill();
}

const failOver = (sites, ...options) => succeeds(sites.run('failover', ...sites.standbys.map(hostOf), '--yes', ...options));

test('ten bets travel without the held log, and no inspection repeats a replay', async (t) => {
  const sites = await startHolding(t);
  const [voter] = sites.old;
  await fillAndCheckpoint(sites, 8);
  await Promise.all(sites.standbys.map((node) => node.stop()));
  await betTenAndDie(sites);
  const files = filesOf(voter);
  const runs = [voter, ...sites.standbys].map((node) => recordRuns(node));

  assert.match(await failOver(sites), /the log of node 1 continues this log/);
  assert.equal(await balance(sites.cluster, 'ann'), 990);
  assert.deepEqual(runs.map((runsOf) => runsOf().filter(isReplay).length), [1, 1, 1]);
  const sent = runs[0]().find(({ args }) => args.includes('--log-files')).stdout.trim().split('\n');
  assert.ok(files.filter(isSegment).length > 7);
  assert.ok(sent.filter(isSegment).length <= 2, sent.join());
  assert.deepEqual(sent.filter((name) => !isSegment(name)), files.filter((name) => !isSegment(name)));
});

test('a gap that begins before the snapshots reaches the lead and its follower', async (t) => {
  const sites = await startHolding(t);
  const [near, far] = sites.standbys;
  await fillAndCheckpoint(sites, 3);
  await far.stop();
  await fillAndCheckpoint(sites, 3);
  await near.stop();
  await fillAndCheckpoint(sites, 3);
  await betTenAndDie(sites);
  const copies = copiesOf(far);

  assert.match(await failOver(sites), /the log of node 1 continues this log/);
  assert.equal(await balance(sites.cluster, 'ann'), 990);
  assert.equal(copiesOf(far), copies);
});

test('--facts replays a log unless it ends where --replayed says', async (t) => {
  const sites = await startSites(t, { standbys: 0, release: null });
  const [voter] = sites.old;
  assert.match((await florind(voter, '--log-files', '1')).stderr, /this node runs/);
  await betTenAndDie(sites);
  const facts = async (...args) => JSON.parse((await florind(voter, '--facts', ...args)).stdout);
  const whole = await facts();
  const { clock, feature_level: level, ...rest } = whole;

  assert.ok(clock && level);
  assert.deepEqual(await facts('--replayed', `${whole.last_term}/${whole.last_index}`), { ...rest, replay_skipped: true });
  assert.deepEqual(await facts('--replayed', `${whole.last_term}/${whole.last_index - 1}`), whole);
  assert.deepEqual(await facts('--replayed', `${whole.last_term + 1}/${whole.last_index}`), whole);
  for (const bad of [['--facts', '--replayed', '7'], ['--replayed', '1/7'], ['--log-files', 'x'], ['--log-files', '1', '--facts']]) {
    assert.equal((await florind(voter, ...bad)).code, 2, bad.join(' '));
  }
});

test('--facts does without the caches if they do not fit into memory', async (t) => {
  const sites = await startSites(t, { standbys: 0, release: null });
  const [voter] = sites.old;
  await betTenAndDie(sites);
  const whole = await succeeds(florind(voter, '--facts'));
  voter.config.players_bytes = '16GiB';
  const { stdout, stderr } = await run('prlimit', [`--as=${2 ** 31}`, join(BUILD, 'florind'), '--config', voter.writeConfig(), '--facts']);

  assert.match(stderr, /out of memory/);
  assert.deepEqual(JSON.parse(stdout), JSON.parse(whole));
});

test('--facts and recover raise the limit of open files', async (t) => {
  const prepare = ({ founders }) => Object.assign(founders[0].config, { segment_bytes: '512KiB', checkpoint_interval: '1h' });
  const { cluster, old: [voter] } = await startSites(t, { standbys: 0, prepare, release: null });
  await cluster.addPlayer('alice', '100');
  await fillLog(cluster, 14);
  await voter.kill();
  const limited = (...args) => run('prlimit', ['--nofile=24:4096', join(BUILD, 'florind'), '--config', voter.writeConfig(), ...args]);

  assert.ok(filesOf(voter).length > 24);
  assert.equal(JSON.parse(await succeeds(limited('--facts'))).error, undefined);
  await succeeds(limited('--recover'));
});

test('damage in the held log of one old voter loses no bet that another one has', async (t) => {
  const sites = await startHolding(t, { voters: 3 });
  const { cluster, old, standbys } = sites;
  await Promise.all(standbys.map((node) => node.stop()));
  await fillAndCheckpoint(sites, 6);
  await cluster.ok('provider', 'POST', '/v1/bets', money('in-the-gap', 'ann', '10'));
  const end = Math.max(...(await Promise.all(old.map((node) => metric(node, 'florin_commit_index')))));
  for (const node of old) await waitFor('the last bet', async () => (await metric(node, 'florin_commit_index')) >= end);
  await Promise.all(old.map((node) => node.kill()));
  // The failover prefers the log that ends last, and then the lowest id.
  const facts = await Promise.all(old.map(sites.run.facts));
  const [first, second] = facts.sort((a, b) => b.last_term - a.last_term || b.last_index - a.last_index).map(({ node_id: id }) => id);
  const damaged = old.find(({ id }) => id === first);
  flipHeldBit(damaged);

  await refuses(sites.run('failover', ...standbys.map(hostOf), '--yes'), /cannot be used.*wrong checksum.*--fenced/);
  assert.match(await failOver(sites, `--fenced=${hostOf(damaged)}`), new RegExp(`the log of node ${second} continues this log`));
  assert.equal(await balance(cluster, 'ann'), 990);
});
