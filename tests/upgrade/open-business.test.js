// Two shards of 2.0.0 with open holds and old voids upgrade under bets, go back, upgrade again, and are raised
// one after the other. At no step is an honest bet, win or payment refused. The tests run in order.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { doctor } from '../e2e/doctor/support.js';
import { balance, correction, euros, outcome, unique } from '../e2e/staff/desk.js';
import { GAMES } from '../e2e/support/providers/games.js';
import { startShards } from '../e2e/support/shards.js';
import { continueAtLevel10, openPlays, PLAYS, recordOf } from './old-plays.js';
import { NEW, OLD, restartAs, until } from './support.js';

const site = await startShards(2, { binary: OLD });
const { home, s2 } = site.shards;
const SHARDS = ['home', 's2'];
const STEPS = ['upgraded', 'back', 'again', 'half raised', 'raised'];
let isPlaying = true;
after(() => {
  isPlaying = false;
  return Promise.allSettled(players).then(() => site.stop());
});

// The platform opens sessions for `reels` and for Hub88, and none for `demo` and `slots`.
await home.ok('operator', 'POST', '/v1/providers', { id: 'reels' });
await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('100') });
await home.ok('operator', 'POST', '/v1/providers', { id: 'slots', require_session: false, max_win: euros('1000') });
await home.ok('operator', 'POST', '/v1/providers', { id: 'morning' });
for (const id of ['reels', 'slots', 'morning']) home.keys[id] = await home.addKey(id, 'provider');
const hub88 = await new GAMES.hub88.Client(home, 'acme').create();

let turn = 0;
/** The shards take turns, so half of the requests cross to the other one. */
const nextShard = () => [home, s2][turn++ % 2];
const request = (...call) => nextShard().request(...call);
const post = (who, path, body) => nextShard().ok(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const payment = (player, amount) => money(player, amount, { gateway: 'bank' });
const needingSessions = async () =>
  (await home.ok('operator', 'GET', '/v1/providers')).providers.filter((each) => each.require_session).map(({ id }) => id);

/** Plays and pays until the end. Each lap gains 1. Resolves to the number of laps. */
async function play(player, progress) {
  const { id: session } = await post('platform', 'sessions', { player, provider: 'reels', game: 'g' });
  const wallet = await hub88.launch({ player, currency: 'EUR' });
  while (isPlaying) {
    const { id: bet } = await post('provider', 'bets', money(player, '2'));
    await post('provider', 'wins', money(player, '3', { bet }));
    const { id: original } = await post('reels', 'bets', money(player, '5', { session }));
    await post('reels', 'rollbacks', money(player, undefined, { original }));
    const round = unique('r');
    for (const call of [GAMES.hub88.bet, GAMES.hub88.win]) assert.equal((await call(hub88, wallet, round, 100)).status, 'RS_OK');
    await post('gateway', 'deposits', payment(player, '10'));
    const { id: hold } = await post('platform', 'withdrawals', payment(player, '10'));
    await post('platform', `withdrawals/${hold}/confirm`, { player });
    progress.laps++;
    await sleep(50);
  }
}

/** Leaves a bet at each native provider, a held win and a withdrawal open. Returns the function that ends them. */
async function openBusiness(shard) {
  const player = unique('open');
  await site.addPlayer(player, shard, '100');
  const bet = money(player, '10', { round: 'r' });
  const first = await post('provider', 'bets', bet);
  const { id: session } = await post('platform', 'sessions', { player, provider: 'reels', game: 'g' });
  const { id: inSession } = await post('reels', 'bets', money(player, '10', { session }));
  const { id: undone } = await post('reels', 'bets', money(player, '10', { session }));
  const { id: held } = await post('provider', 'wins', money(player, '500'));
  const { id: hold } = await post('platform', 'withdrawals', payment(player, '20'));
  return async () => {
    assert.equal((await post('provider', 'bets', bet)).hash, first.hash);
    await post('provider', 'wins', money(player, '30', { bet: bet.id, round: 'r' }));
    await post('reels', 'wins', money(player, '15', { bet: inSession }));
    await post('reels', 'wins', money(player, '5', { kind: 'promo' }));
    await post('reels', 'rollbacks', money(player, undefined, { original: undone }));
    await post('platform', `wins/${held}/release`, { provider: 'demo', player, missing_win: false });
    await post('platform', `withdrawals/${hold}/confirm`, { player });
    const { balances: [funds] } = await home.ok('platform', 'GET', `/v1/players/${player}/balances`);
    assert.deepEqual([funds.balance, funds.available].map(Number), [610, 610]);
  };
}

/** What becomes of every play at level 10. */
async function playAtLevel10(shard) {
  const tables = await openPlays(site, shard, request);
  return Promise.all(tables.map(async (table) => ({ outcomes: await continueAtLevel10(table), record: await recordOf(table), table })));
}

function assertAsBefore(plays) {
  for (const [i, { outcomes, record }] of plays.entries()) assert.deepEqual([outcomes, record], [byOld[i].outcomes, byOld[i].record], PLAYS[i].name);
}

const byOld = await playAtLevel10('home');
const oldPlays = {};
for (const shard of SHARDS) oldPlays[shard] = await openPlays(site, shard, request);
const endings = {};
for (const step of STEPS) endings[step] = await Promise.all(SHARDS.map(openBusiness));
for (const shard of SHARDS) await site.addPlayer(`of-${shard}`, shard, '100');
const progress = SHARDS.map(() => ({ laps: 0 }));
const players = SHARDS.map((shard, i) => play(`of-${shard}`, progress[i]));
const refusal = Promise.race(players);
refusal.catch(() => {}); // `playOn` reports it

/** Waits for a whole lap of each player, and fails with the refusal that has stopped one. */
async function playOn() {
  const goals = progress.map(({ laps }) => laps + 2);
  while (progress.some(({ laps }, i) => laps < goals[i])) await Promise.race([refusal, sleep(20)]);
}

async function finish(step) {
  for (const end of endings[step]) await end();
  await playOn();
}

async function rollTo(binary) {
  for (const node of [...s2.nodes, ...home.nodes].filter((each) => each.binary !== binary)) {
    await restartAs(node, binary);
    await playOn();
  }
}

const atLevel = (cluster, level) => Promise.all(cluster.nodes.map((node) => until(node, `level ${level}`, (status) =>
  status.feature_level === level && status.members.every((each) => each.connected && each.max_feature_level === 11))));

/** Both requests of level 11 are refused for a player of the shard, whichever shard gets them. */
async function assertNeedsRaise(shard) {
  const [table] = oldPlays[shard];
  const { seq, id } = await table.lookup('w');
  for (const cluster of [home, s2]) {
    const send = async (path, body) => outcome(await cluster.request('platform', 'POST', `/v1/${path}`, body));
    assert.equal(await send(`exceptions/${seq}/resolve`, { player: table.player, id, reason: 'game log', version: 'provider' }), 'upgrade_required');
    assert.equal(await send('corrections', { ...correction(table.player, '5'), resolves: seq, resolves_id: id }), 'upgrade_required');
  }
  assert.equal(Number((await table.funds()).available), 100);
}

async function finishOldPlays(t, shard) {
  for (const [i, { name, cause, finish: finishPlay, available }] of PLAYS.entries()) {
    await t.test(name, async () => {
      const table = oldPlays[shard][i];
      if (cause) assert.equal((await table.lookup('w')).hold_cause, cause);
      await finishPlay(table);
      assert.equal(Number((await table.funds()).available), available);
      assert.notEqual((await table.lookup('w')).state, 'held');
      assert.deepEqual((await table.report('exceptions')).filter(({ kind }) => kind === 'after_void'), []);
    });
  }
}

async function winAtMorning(shard, amount) {
  const player = unique('winner');
  await site.addPlayer(player, shard, '1');
  return (await post('morning', 'wins', money(player, amount))).held ? 'held' : 'paid';
}

let byNew;

test('the nodes upgrade one by one, and decide and report as 2.0.0 does', async () => {
  await rollTo(NEW);
  await finish('upgraded');
  await Promise.all([atLevel(home, 10), atLevel(s2, 10)]);
  byNew = await playAtLevel10('s2');
  assertAsBefore(byNew);
  assert.ok((await doctor(home)).findings.some(({ text }) => /money rules are still the old ones/.test(text)));
});

test('before the raise, no row can be resolved', async () => {
  for (const shard of SHARDS) await assertNeedsRaise(shard);
});

test('before the raise, nothing is stopped, and no stop or ceiling can be set', async () => {
  for (const cluster of [home, s2]) {
    assert.deepEqual(await cluster.ok('operator', 'GET', '/v1/stops'), { stops: [] });
    for (const [method, path, body] of [
      ['POST', 'stops', { what: 'bets', all: true, reason: 'Bug' }], ['POST', 'stops/0123456789ab/lift', {}], ['GET', 'losses'], ['GET', 'bulk-jobs'],
      ['PATCH', 'currencies/EUR', { max_win: '5' }], ['POST', 'currencies', { code: 'SEK', max_loss: '5' }],
      ['PATCH', 'providers/demo', { max_loss: euros('5') }],
    ]) assert.equal(outcome(await cluster.request('operator', method, `/v1/${path}`, body)), 'upgrade_required', path);
  }
  for (const shard of SHARDS) await winAtMorning(shard, '700');
});

test('before the raise, no job starts, and no service key gets an allowance', async () => {
  const job = { id: 'early', operation: 'lock', reason: 'Bug', file: { csv: 'player\nann\n' } };
  assert.equal(outcome(await home.request('platform', 'POST', '/v1/bulk-jobs', job)), 'upgrade_required');
  const key = { principal: 'crm', role: 'platform', scopes: ['corrections'], service: true, allowance: euros('5') };
  assert.equal(outcome(await home.request('operator', 'POST', '/v1/keys', key)), 'upgrade_required');
});

test('before the raise, no shard can be added', async () => {
  const { nodes: [{ url }] } = await site.startCandidate({ nodes: 1, binary: NEW });
  assert.match((await home.ctl('shard', 'add', 's3', url)).stderr, /shard_conflict.*cluster upgrade/);
});

test('the nodes go back to 2.0.0, which reads what this build has written', async () => {
  await rollTo(OLD);
  await finish('back');
  assertAsBefore(await Promise.all(byNew.map(async (play) => ({ ...play, record: await recordOf(play.table) }))));
});

test('the nodes upgrade again, and both versions store the same', async () => {
  await restartAs(s2.nodes[0], NEW);
  assertAsBefore(await playAtLevel10('s2'));
  await home.ctlOk('verify', '--replicas', '--shard', 's2');
  await rollTo(NEW);
  await finish('again');
  await Promise.all([atLevel(home, 10), atLevel(s2, 10)]);
});

test('the second shard is raised first, and only its players get the new rules', async (t) => {
  await s2.ctlOk('cluster', 'upgrade', '--yes', '--shard', 's2');
  await home.ctlOk('shard', 'repair'); // it raises only restored shards
  await Promise.all([atLevel(home, 10), atLevel(s2, 11)]);
  await finish('half raised');
  await assertNeedsRaise('home');
  await finishOldPlays(t, 's2');
});

test('the home shard is raised, without a question about sessions', async (t) => {
  const before = await needingSessions();
  const { code, stderr } = await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home');
  assert.deepEqual([code, stderr], [0, '']);
  await atLevel(home, 11);
  assert.deepEqual(await needingSessions(), before);
  await finish('raised');
  await finishOldPlays(t, 'home');
});

test('losses count from the raise', async () => {
  await home.ctlOk('provider', 'set', 'morning', '--max-loss', 'EUR:100');
  for (const shard of SHARDS) assert.deepEqual([await winAtMorning(shard, '100'), await winAtMorning(shard, '101')], ['paid', 'held']);
});

test('every lap was booked once', async () => {
  isPlaying = false;
  await Promise.all(players);
  for (const [i, shard] of SHARDS.entries()) assert.equal(await balance(home, `of-${shard}`), 100 + progress[i].laps);
  await home.ctlOk('verify');
});
