// Two shards of release 0.3.0 beside this build, with bonuses, settles, approvals and merges.
// The tests run in order. Each shard has two nodes, so both apply every entry.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { correction, hire } from '../e2e/staff/desk.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { BEGUN_AT_LEVEL_3 } from './begun-at-level-3.js';
import { Desk } from './desk.js';
import { assertSameDigest, fileNeeds, lead, NEW, oldCtl, restartAs, statusOf, V3 } from './support.js';

fileNeeds(V3);

const config = { checkpoint_interval: '1s', request_timeout: '30s', http_threads: 32 };
const site = await startShards(2, { nodes: 2, binary: V3, config });
after(() => site.stop());
const { home, s2 } = site.shards;
s2.write('operator.key', home.keys.operator);
const agent = await hire(home, '0');
const boss = await hire(home, '0', { principal: 'boss' });

const STAGES = ['old', 'old-leads', 'new-leads', 'new'];
const PATIENT = ['--timeout', '90s'];
const onBoth = (work) => Promise.all([work(home, 'home'), work(s2, 's2')]);
const money = (player, id, amount) => ({ id: `${player}-${id}`, player, currency: 'EUR', amount });
const play = (path, player, id, amount, more) =>
  home.ok('provider', 'POST', `/v1/${path}`, { ...money(player, id, amount), ...more });

async function fundsOf(player) {
  const { balances } = await home.ok('platform', 'GET', `/v1/players/${player}/balances`);
  return [Number(balances[0].balance), Number(balances[0].bonus_balance ?? 0)];
}

/** Bets 10, and has staff settle the round for 100. */
async function settleRound(player) {
  await play('bets', player, 'bet', '10', { round: player });
  const settle = { ...money(player, 'settle', '100'), provider: 'demo', reason: 'ticket' };
  await home.ok('platform', 'POST', `/v1/rounds/${player}/settle`, settle);
}

const sendLateWin = (player) =>
  play('wins', player, 'win', '120', { round: player, bet: `${player}-bet` });

/** Leaves a bonus, a settle and an approval open. Returns the function that finishes them. */
async function begin(name, shard) {
  const [bonus, settled] = [`${name}-${shard}-bonus`, `${name}-${shard}-settled`];
  await site.addPlayer(bonus, shard, '4');
  const terms = { ...money(bonus, 'grant', '50'), wagering: 1, expires_s: 3600 };
  await home.ok('platform', 'POST', '/v1/bonuses', terms);
  await play('bets', bonus, 'first', '24', { round: 'first' });
  await site.addPlayer(settled, shard, '100');
  await settleRound(settled);
  const approval = await agent.ask('corrections', correction(settled, '7'));

  return async () => {
    assert.deepEqual(await fundsOf(bonus), [0, 30]);
    await play('bets', bonus, 'second', '30', { round: 'second' });
    await play('wins', bonus, 'win', '45', { round: 'second' });
    assert.deepEqual(await fundsOf(bonus), [45, 0], 'the bonus converts');
    assert.equal(Number((await sendLateWin(settled)).replaces), 100);
    assert.equal((await boss.approve(approval)).body.status, 'approved');
    assert.deepEqual(await fundsOf(settled), [100 - 10 + 120 + 7, 0]);
  };
}

let unfinished = [];
async function finishAndBegin(name) {
  await Promise.all(unfinished.map((finish) => finish()));
  unfinished = await onBoth((_, shard) => begin(name, shard));
}

async function backUp(shard, name) {
  const file = home.path(`${shard}-${name}.backup`);
  await oldCtl(home, 'backup', file, '--shard', shard);
  return file;
}

async function restore(cluster, file) {
  const { digest } = JSON.parse(await oldCtl(cluster, '--json', 'verify', file));
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  cluster.id = `restored-${digest.slice(0, 8)}`;
  for (const node of cluster.nodes) {
    rmSync(node.dataDir, { recursive: true });
    await oldCtl(cluster, 'restore', file, '--config', node.writeConfig());
  }
  await Promise.all(cluster.nodes.map((node) => node.start().ready()));
}

/** Each stage gets a player that is on both shards, with a history on each. */
async function createDuplicates() {
  const empty = await onBoth((_, shard) => backUp(shard, 'empty'));
  await Promise.all(STAGES.map(async (player) => {
    await site.addPlayer(player, 's2', '100');
    await settleRound(player);
    await boss.approve(await agent.ask('corrections', correction(player, '7')));
    await home.ok('platform', 'POST', '/v1/bonuses', { ...money(player, 'grant', '50'), wagering: 10, expires_s: 3600 });
  }));
  const strays = await backUp('s2', 'strays');
  await Promise.all([restore(home, empty[0]), restore(s2, empty[1])]);
  await oldCtl(home, 'shard', 'repair', ...PATIENT);
  await Promise.all(STAGES.map((player) => site.addPlayer(player, 'home', '20')));
  await restore(s2, strays);
  await oldCtl(home, 'shard', 'repair', ...PATIENT);
}

/** The merge keeps the cash of both copies, and forfeits the stray's bonus. */
async function merge(player, ctl) {
  const command = ['shard', 'merge', player, '--reason', 'restore', ...PATIENT];
  const { differences } = JSON.parse((await home.ctl('--json', ...command)).stdout);
  assert.deepEqual(differences.map(({ id }) => id), [`${player}-grant`]);
  await ctl(...command, '--decide', `${differences[0].entry}=0`);
  await ctl('player', 'unfreeze', player);
  assert.deepEqual(await fundsOf(player), [20 + 100 - 10 + 100 + 7, 0]);
  unfinished.push(async () => {
    assert.equal((await play('bets', player, 'bet', '10', { round: player })).replayed, true);
    assert.equal(Number((await sendLateWin(player)).replaces), 100);
    assert.deepEqual(await fundsOf(player), [20 + 100 - 10 + 120 + 7, 0]);
  });
}

const lastSteps = new Map();
const withOldCtl = (...args) => oldCtl(home, ...args);
const withNewCtl = (...args) => home.ctlOk(...args);

test('this build opens and verifies the data of 0.3.0', async () => {
  await createDuplicates();
  for (const [name, start] of Object.entries(BEGUN_AT_LEVEL_3)) {
    lastSteps.set(name, await start(await Desk.open(home, 's2'), { agent, boss }));
  }
  await finishAndBegin('old');
  await merge('old', withOldCtl);
  await onBoth(async (cluster, shard) => {
    const [node] = cluster.nodes;
    await cluster.ctlOk('verify', await backUp(shard, 'merged'));
    await restartAs(node, NEW);
    await cluster.ctlOk('verify', '--shard', shard, '--endpoints', node.url);
    await assertSameDigest(cluster);
  });
});

for (const [stage, leader, ctl] of [['old-leads', 1, withOldCtl], ['new-leads', 0, withNewCtl]]) {
  test(`mixed versions reach the same state: ${stage}`, async () => {
    await onBoth(({ nodes }, shard) => lead(nodes[leader], shard));
    await finishAndBegin(stage);
    await merge(stage, ctl);
    await onBoth(assertSameDigest);
  });
}

test('0.3.0 opens the data directory of this build', () =>
  onBoth(async (cluster, shard) => {
    const [node] = cluster.nodes;
    await restartAs(node, V3);
    await oldCtl(cluster, 'verify', '--shard', shard, '--endpoints', node.url);
  }));

test('this build alone finishes the work, at level 3', async () => {
  await onBoth(async ({ nodes }) => {
    for (const node of nodes) await restartAs(node, NEW);
  });
  await merge('new', withNewCtl);
  await Promise.all(unfinished.map((finish) => finish()));
  await onBoth(async (cluster, shard) => {
    assert.equal((await statusOf(await cluster.leader())).feature_level, 3);
    await assertSameDigest(cluster);
    await cluster.ctlOk('ledger', '--verify', '--shard', shard);
  });
  await home.ctlOk('verify');
});

test('what 0.3.0 began finishes correctly at the newest level', async (t) => {
  await waitFor('the activation', () => home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home'));
  assert.equal((await statusOf(await s2.leader())).feature_level, NEWEST_LEVEL);
  for (const [name, lastStep] of lastSteps) await t.test(name, lastStep);
  await onBoth(async (cluster, shard) => {
    await assertSameDigest(cluster);
    await cluster.ctlOk('ledger', '--verify', '--shard', shard);
  });
  await home.ctlOk('verify');
});
