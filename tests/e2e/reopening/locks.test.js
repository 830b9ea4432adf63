// `cluster open` locks the withdrawals of the players whose cash may depend on the resent order.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';

import { assertFails, PATIENT, plan, restoreAll } from '../restore/support.js';
import { BUILD, createCluster, startCluster } from '../support/cluster.js';
import { fakeDisks } from '../support/disk.js';
import { startShards } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';
import { auditEvents, balance, CONFIG, money, payment, restore } from './support.js';

const update = (cluster, player, change) => cluster.ok('platform', 'PATCH', `/v1/players/${player}`, change);
const lock = (cluster, player, reason) => update(cluster, player, { withdrawals_locked: true, reason });
const unlock = (cluster, player) => update(cluster, player, { withdrawals_locked: false });
const bet = (cluster, id, player, amount = '1') => cluster.ok('provider', 'POST', '/v1/bets', money(id, player, amount, { round: id }));
const grant = (cluster, player) =>
  cluster.ok('platform', 'POST', '/v1/bonuses', money(`bonus-${player}`, player, '10', { wagering: 50, expires_s: 3600 }));
const open = async (cluster, ...options) => JSON.parse(await cluster.ctlOk('--json', 'cluster', 'open', ...options, ...PATIENT));

/** The reasons of the player's locks, and `false` for each unlock, oldest first. */
async function locks(cluster, player) {
  const { events } = await cluster.ok('auditor', 'GET', `/v1/players/${player}/timeline`);
  return events.filter((event) => 'withdrawals_locked' in event).map((event) => event.withdrawals_locked && event.reason).reverse();
}

/** florinctl with a new key of that preset. */
async function staff(cluster, preset) {
  const key = JSON.parse(await cluster.ctlOk('--json', 'key', 'add', `a-${preset}`, 'platform', '--preset', preset, '--allowance', 'EUR:500'));
  const env = { ...cluster.env, FLORIN_OPERATOR_KEY: undefined, FLORIN_PLATFORM_KEY: undefined, FLORIN_KEY: key.credential };
  return (...args) => run(`${BUILD}/florinctl`, args, { env, cwd: cluster.dir });
}

async function started(t) {
  const cluster = await startCluster({ nodes: 1, config: CONFIG });
  t.after(() => cluster.stop());
  return cluster;
}

async function restoreAndResend(cluster) {
  await cluster.ctlOk('backup', 'backup', '--force');
  await restoreAll([cluster], await plan(cluster, 'backup'));
  await cluster.ctlOk('cluster', 'open', '--resend');
}

test('opening locks each listed player who has had a bonus, once', async (t) => {
  const cluster = await started(t);
  const limit = { limits: [{ kind: 'stake', period: 'day', currency: 'EUR', amount: '1' }] };
  for (const player of ['cem', 'aml', 'idle', 'hidden', 'plain']) await cluster.addPlayer(player, '10');
  for (const player of ['cem', 'aml', 'idle', 'hidden']) await grant(cluster, player);
  for (const player of ['hidden', 'plain']) await update(cluster, player, limit);
  const officer = await staff(cluster, 'compliance');
  await officer('player', 'lock-withdrawals', 'aml', '--reason', 'source of funds');
  await restoreAndResend(cluster);

  // Cem had lost his cash and then won with his bonus. In this order, the cash wins.
  await bet(cluster, 'second', 'cem', '10');
  await bet(cluster, 'first', 'cem', '10');
  await cluster.ok('provider', 'POST', '/v1/wins', money('win', 'cem', '500', { bet: 'second', round: 'second' }));
  assert.equal(await balance(cluster, 'cem'), 500);
  for (const player of ['aml', 'hidden', 'plain']) await bet(cluster, player, player, '5');
  const waived = (await cluster.ok('auditor', 'GET', '/v1/cluster/waived')).transactions;
  assert.equal(waived.find(({ player }) => player === 'hidden').cause, 'limit_reached');

  await cluster.nodes[0].request('provider', 'POST', '/v1/bets', money('big', 'plain', '99'));
  assert.match((await cluster.ctl('cluster', 'open')).stderr, /unresolved_transactions/);
  assert.deepEqual(await locks(cluster, 'cem'), [], 'an opening that is refused locks nobody');

  assert.match(await cluster.ctlOk('cluster', 'open', '--force'), /locked_players +3\n[^]*a supervisor unlock/);
  const withdraw = (id) => cluster.request('gateway', 'POST', '/v1/withdrawals', payment(id, 'cem', '400'));
  assert.equal((await withdraw('early')).body.code, 'withdrawals_locked');
  const [reason] = await locks(cluster, 'cem');
  assert.match(reason, /order of resent transactions/);
  assert.equal((await open(cluster)).locked_players, 3);

  // The manual's steps, by the people whom it names.
  const finance = await staff(cluster, 'finance');
  const supervisor = await staff(cluster, 'supervisor');
  assert.match((await finance('cluster', 'waived')).stdout, /cem .*bonus_active/);
  assert.match((await finance('player', 'timeline', 'aml')).stdout, /After a restore[^]*source of funds/);
  await assertFails(finance('correction', 'add', 'too-much', 'cem', 'EUR', '-501', '--reason', 'order'), /insufficient_funds/);
  assert.equal((await finance('correction', 'add', 'order', 'cem', 'EUR', '-100', '--reason', 'order')).code, 0);
  await assertFails(finance('player', 'unlock-withdrawals', 'cem'), /scope.* players/);
  assert.equal((await supervisor('bonus', 'forfeit', 'cem', 'bonus-cem', '--reason', 'order')).code, 0);
  assert.equal((await supervisor('player', 'unlock-withdrawals', 'cem')).code, 0);
  await assertFails(supervisor('player', 'unlock-withdrawals', 'aml'), /compliance_lock/);
  assert.equal((await officer('player', 'unlock-withdrawals', 'aml')).code, 0);
  await grant(cluster, 'plain');
  assert.equal((await open(cluster)).locked_players, 1);
  const all = await Promise.all(['cem', 'aml', 'hidden', 'idle', 'plain'].map((player) => locks(cluster, player)));
  assert.deepEqual(all, [[reason, false], ['source of funds', reason, false], [reason], [], []]);
  assert.equal((await withdraw('checked')).status, 200);

  // The next restore. An opening is cut short after it has locked two players.
  const players = ['kept', 'again', 'lifted', 'missed'];
  for (const player of players) await cluster.addPlayer(player, '10');
  await lock(cluster, 'lifted', 'documents');
  await restoreAndResend(cluster);
  for (const player of players) await grant(cluster, player);
  await bet(cluster, 'later', 'hidden');
  for (const player of ['kept', 'again']) await lock(cluster, player, reason);
  for (const player of ['again', 'lifted', 'hidden']) await unlock(cluster, player);
  assert.equal((await open(cluster)).locked_players, 5);
  assert.deepEqual(await Promise.all([...players, 'hidden'].map((player) => locks(cluster, player))), [
    [reason],
    [reason, false, reason],
    ['documents', false, reason],
    [reason],
    [reason, false, reason],
  ]);
});

test('players who are listed during the opening are locked too', async (t) => {
  const cluster = await started(t);
  const players = Array.from({ length: 240 }, (_, i) => `p${i}`);
  const inLanes = (list, work) =>
    Promise.all([0, 1, 2, 3].map(async (lane) => {
      for (const player of list.filter((_, i) => i % 4 === lane)) await work(player);
    }));
  await inLanes(players, (player) => cluster.addPlayer(player));
  await restoreAndResend(cluster);
  let granted = 0;
  const resending = inLanes(players, async (player) => (await grant(cluster, player), granted++));
  await waitFor('more than one batch of locks', () => granted > 110);
  const { locked_players: locked } = await cluster.ok('operator', 'POST', '/v1/cluster/open');
  await resending;

  const listed = (await cluster.ok('auditor', 'GET', '/v1/cluster/waived?limit=1000')).transactions;
  const events = await auditEvents(cluster, 'player_update');
  assert.deepEqual(events.map(({ subject }) => subject).sort(), listed.map(({ player }) => player).sort());
  assert.equal(locked, listed.length);
  const [opening] = await auditEvents(cluster, 'cluster_open');
  assert.ok(events[0].number < opening.number, 'every lock precedes the opening');
});

test('a recovered shard shows its lost tail, needs a history for a plan, and locks its own players', async (t) => {
  const site = await startShards(2, { nodes: 1, config: CONFIG });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  const [node] = s2.nodes;
  await site.addPlayer('ann', 'home', '10');
  await site.addPlayer('bob', 's2', '10');
  for (const player of ['ann', 'bob']) await grant(home, player);
  const recover = async () => {
    await node.stop();
    await s2.ctlOk('recover', '--config', node.writeConfig(), '--yes', '--closed');
    await node.start().ready();
    await home.ctlOk('shard', 'repair', ...PATIENT);
  };
  await home.ctlOk('archive', 'archive', ...PATIENT);
  await recover();
  const { lost_tail_from: from } = await home.ok('auditor', 'GET', '/v1/cluster?shard=s2');
  await home.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  for (const player of ['ann', 'bob']) await bet(home, player, player);

  rmSync(`${node.dataDir}/before-recovery`, { recursive: true });
  await recover();
  const status = await home.ctlOk('cluster', 'status');
  assert.deepEqual(status.match(/^(shard \w+:|lost_tail_from.*)/gm), ['shard home:', 'shard s2:', `lost_tail_from: ${from}`]);
  await home.ctlOk('archive', 'archive', ...PATIENT);
  const refusal = await assertFails(home.ctl('restore-plan', 'archive', '--out', 'plan'), /shard s2: .*had not opened/);
  const [history] = refusal.match(/(?<=^history )\S+/m);
  assert.equal((await plan(home, 'archive', '--shard', 's2', '--history', history)).shards[0].from, history);
  const opened = await home.ctlOk('cluster', 'open', ...PATIENT);
  assert.deepEqual(opened.match(/(?<=locked_players +)\d+/g), ['0', '1']);
  assert.deepEqual([(await locks(home, 'ann')).length, (await locks(home, 'bob')).length], [0, 1]);
});

/** A cluster that is resending, in which cem has a bonus. `lag` makes the follower trail by a sync of 0.5 s. */
async function withSlowFollower(t, config = CONFIG) {
  const cluster = await createCluster({ config });
  t.after(() => cluster.stop());
  const disks = fakeDisks(cluster);
  await cluster.start();
  await cluster.seed();
  for (const player of ['cem', 'plain']) await cluster.addPlayer(player, '10');
  await grant(cluster, 'cem');
  await cluster.ctlOk('backup', 'backup');
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader);
  const betAtLeader = (player) =>
    waitFor('the bet', async () => (await leader.request('provider', 'POST', '/v1/bets', money(player, player, '1', { round: player }))).body.seq);

  // After a slow sync, a main loop leaves the next ones to the log's thread, and goes on forwarding.
  async function lag() {
    disks.slow(follower, 500);
    const seq = await betAtLeader('plain');
    await waitFor('the slow sync', async () => (await follower.request('operator', 'GET', '/v1/cluster')).body.applied_seq >= seq);
  }
  async function openAtFollower() {
    await waitFor('the opening', async () => (await follower.request('operator', 'POST', '/v1/cluster/open', {})).status === 200);
    disks.recover(follower);
  }
  return { cluster, leader, betAtLeader, lag, openAtFollower };
}

test('an opening through a follower that lags locks the players who were listed last', async (t) => {
  const { cluster, betAtLeader, lag, openAtFollower } = await withSlowFollower(t);
  await lag();
  await betAtLeader('cem');
  await openAtFollower();
  assert.equal((await locks(cluster, 'cem')).length, 1);
});

test('an opening through a follower that lags locks a player again who has just been unlocked', async (t) => {
  const reason = "After a restore, the order of resent transactions may have changed this player's cash. Do not unlock until finance has checked it.";
  const { cluster, leader, betAtLeader, lag, openAtFollower } = await withSlowFollower(t);
  await betAtLeader('cem');
  await lock(cluster, 'cem', reason); // as by an opening that failed afterwards
  await lag();
  await waitFor('the unlock', async () => (await leader.request('platform', 'PATCH', '/v1/players/cem', { withdrawals_locked: false })).status === 200);
  await openAtFollower();
  assert.equal((await locks(cluster, 'cem')).at(-1), reason);
});
