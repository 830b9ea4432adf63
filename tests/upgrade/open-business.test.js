// Two shards of 1.2.0 with open business upgrade under bets, go back, upgrade again, and are raised one
// after the other. At no step is an honest bet, win or payment refused. The tests run in order.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { doctor } from '../e2e/doctor/support.js';
import { balance, euros, unique } from '../e2e/staff/desk.js';
import { GAMES } from '../e2e/support/providers/games.js';
import { startShards } from '../e2e/support/shards.js';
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

// The platform opens sessions for `reels` and for Hub88, and none for `demo`.
await home.ok('operator', 'POST', '/v1/providers', { id: 'reels' });
await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('100') });
home.keys.reels = await home.addKey('reels', 'provider');
const hub88 = await new GAMES.hub88.Client(home, 'acme').create();

let turn = 0;
/** Asserts success. The shards take turns, so half of the requests cross to the other one. */
const post = (who, path, body) => [home, s2][turn++ % 2].ok(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const payment = (player, amount) => money(player, amount, { gateway: 'bank' });
const policyOf = (id) => home.ok('operator', 'GET', `/v1/providers/${id}`);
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
  const { id: sessionless } = await post('reels', 'bets', money(player, '10'));
  const { id: undone } = await post('reels', 'bets', money(player, '10'));
  const { id: held } = await post('provider', 'wins', money(player, '500'));
  const { id: hold } = await post('platform', 'withdrawals', payment(player, '20'));
  return async () => {
    assert.equal((await post('provider', 'bets', bet)).hash, first.hash);
    await post('provider', 'wins', money(player, '30', { bet: bet.id, round: 'r' }));
    await post('reels', 'wins', money(player, '15', { bet: sessionless }));
    await post('reels', 'wins', money(player, '5', { kind: 'promo' }));
    await post('reels', 'rollbacks', money(player, undefined, { original: undone }));
    await post('platform', `wins/${held}/release`, { provider: 'demo', player, missing_win: false });
    await post('platform', `withdrawals/${hold}/confirm`, { player });
    const { balances: [funds] } = await home.ok('platform', 'GET', `/v1/players/${player}/balances`);
    assert.deepEqual([funds.balance, funds.available].map(Number), [610, 610]);
  };
}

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
  for (const node of [...s2.nodes, ...home.nodes]) {
    await restartAs(node, binary);
    await playOn();
  }
}

const atLevel = (cluster, level) => Promise.all(cluster.nodes.map((node) => until(node, `level ${level}`, (status) =>
  status.feature_level === level && status.members.every((each) => each.connected && each.max_feature_level === 10))));

/** Bets 50 of 100, which staff void, and wins 80. Resolves to what is available. */
async function winAfterVoid(shard) {
  const player = unique('voided');
  await site.addPlayer(player, shard, '100');
  const { id: bet } = await post('provider', 'bets', money(player, '50'));
  await post('platform', `transactions/${bet}/void`, { provider: 'demo', player, reason: 'stuck' });
  const { id, available } = await post('provider', 'wins', money(player, '80', { bet }));
  return { player, id, available: Number(available) };
}

test('the nodes upgrade one by one, and keep the old rules', async () => {
  await rollTo(NEW);
  await finish('upgraded');
  assert.equal((await winAfterVoid('s2')).available, 180);
  await Promise.all([atLevel(home, 9), atLevel(s2, 9)]);
  assert.ok((await doctor(home)).findings.some(({ text }) => /money rules are still the old ones/.test(text)));
});

test('before the raise, clamp may only be repeated, and the new fields of a release mean nothing', async () => {
  const patch = (id, shortfall) => home.request('operator', 'PATCH', `/v1/providers/${id}`, { shortfall });
  assert.equal((await patch('demo', 'clamp')).body.shortfall, 'clamp');
  assert.equal((await patch('acme', 'clamp')).status, 400);
  assert.equal((await new GAMES.beexar.Client(home, 'dice').create().then(({ id }) => policyOf(id))).shortfall, 'debt');
  assert.deepEqual(await needingSessions(), []);

  await site.addPlayer('lucky', 's2');
  for (const cluster of [home, s2]) {
    const { id } = await post('provider', 'wins', money('lucky', '500'));
    await cluster.ok('platform', 'POST', `/v1/wins/${id}/release`, { provider: 'demo', missing_win: false, without_stake: true });
  }
});

test('before the raise, new metadata replaces the old, and florinctl names the dropped keys', async () => {
  await home.ctlOk('player', 'metadata', 'lucky', 'name=Ann', 'email=ann@example.com', 'phone=0');
  const { stderr } = await home.ctl('player', 'metadata', 'lucky', 'phone=1');
  assert.deepEqual(stderr.match(/(?<=dropped the key )\w+/g).sort(), ['email', 'name']);
  assert.doesNotMatch(stderr, /example/);
  assert.equal((await home.ok('platform', 'PATCH', '/v1/players/lucky', { clear: ['metadata'] })).metadata, undefined);
});

test('before the raise, no shard can be added', async () => {
  const { nodes: [{ url }] } = await site.startCandidate({ nodes: 1, binary: NEW });
  assert.match((await home.ctl('shard', 'add', 's3', url)).stderr, /shard_conflict.*cluster upgrade/);
});

test('the nodes go back to 1.2.0', async () => {
  await rollTo(OLD);
  await finish('back');
});

test('the nodes upgrade again', async () => {
  await rollTo(NEW);
  await finish('again');
  await Promise.all([atLevel(home, 9), atLevel(s2, 9)]);
});

test('the raise is refused until the providers without sessions are named rightly', async () => {
  const unnamed = await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home');
  assert.deepEqual([unnamed.code, unnamed.stderr.match(/\w+(?= takes bets without a session)/g)], [2, ['demo', 'dice', 'reels']]);
  const misspelt = await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home', '--without-sessions', 'dice,demmo');
  assert.deepEqual([misspelt.code, /"demmo" is no provider/.test(misspelt.stderr)], [2, true]);
  const checked = await home.ctl('cluster', 'upgrade', '--shard', 'home', '--without-sessions', 'dice,demo');
  assert.deepEqual([checked.code, checked.stderr.match(/\w+(?= will need a session)/g)], [2, ['acme', 'reels']]);
  await Promise.all([atLevel(home, 9), atLevel(s2, 9)]);
});

test('the second shard is raised first, and only its players get the new rules', async () => {
  await s2.ctlOk('cluster', 'upgrade', '--yes', '--shard', 's2', '--without-sessions', 'dice,demo');
  await home.ctlOk('shard', 'repair'); // it raises only restored shards
  await Promise.all([atLevel(home, 9), atLevel(s2, 10)]);
  assert.deepEqual(await needingSessions(), []);
  await finish('half raised');
  assert.equal((await winAfterVoid('home')).available, 180);

  const { player, id, available } = await winAfterVoid('s2');
  await home.ok('platform', 'POST', `/v1/wins/${id}/release`, { provider: 'demo', without_stake: true });
  assert.deepEqual([available, await balance(home, player)], [100, 180]);

  for (const [shard, expected] of [['home', undefined], ['s2', 'review']]) {
    const terms = { wagering: 10, expires_s: 600, max_conversion: '20', free_spins: { provider: 'demo' } };
    await site.addPlayer(`spins-${shard}`, shard);
    const grant = money(`spins-${shard}`, '0', terms);
    for (const cluster of [home, s2]) await cluster.ok('platform', 'POST', '/v1/bonuses', grant);
    assert.equal((await home.ok('platform', 'GET', `/v1/players/${grant.player}/bonuses/${grant.id}`)).late_spins, expected);
  }
});

test('the home shard is raised, and the providers that are not named need sessions', async () => {
  await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home', '--without-sessions', 'dice,demo');
  await atLevel(home, 10);
  assert.deepEqual([await needingSessions(), (await policyOf('demo')).shortfall], [['acme', 'reels'], 'debt']);
  await finish('raised');
  assert.equal((await winAfterVoid('home')).available, 100);
});

test('a plain repeat turns no sessions on again, and one with the list does', async () => {
  await home.ctlOk('provider', 'set', 'acme', '--require-session', 'no');
  await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home');
  assert.deepEqual(await needingSessions(), ['reels']);
  await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home', '--without-sessions', 'dice,demo');
  assert.deepEqual(await needingSessions(), ['acme', 'reels']);
});

test('every lap was booked once', async () => {
  isPlaying = false;
  await Promise.all(players);
  for (const [i, shard] of SHARDS.entries()) assert.equal(await balance(home, `of-${shard}`), 100 + progress[i].laps);
  await home.ctlOk('verify');
});
