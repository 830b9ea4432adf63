// Three nights on two shards: a game's bug, a leaked key, and a win in a foreign currency.
//
// Time is stretched as in outages.test.js: a tick counts as 30 s. In that time a node commits its reports
// once, so each tick asks for a report, which makes it do so at once. The last night asks for none.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { BUILD, createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { run, seededRandom, waitFor } from '../support/util.js';
import { annotationsOf, evaluate, Recording, TICKS_PER_MINUTE } from './prometheus.js';

const [MAX_WIN, MAX_LOSS] = [50_000, 250_000];
const GAME = "Joe's Book";
const PLAYERS = Array.from({ length: 20 }, (_, i) => `${i % 2 ? 'home' : 's2'}-${i}`);

const offsetS = 9 * 3600 - (Math.floor(Date.now() / 1000) % DAY_S) - 3 * DAY_S; // 09:00 UTC, far from midnight
const home = await createCluster({ nodes: 1 });
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
const clocks = { home: fakeClock(home, offsetS) };
await home.start();
await home.seed();
const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => (clocks.s2 = fakeClock(cluster, offsetS)) }));
const advance = (seconds) => Promise.all(Object.entries(clocks).map(([shard, clock]) => clock.advance(seconds, shard)));

const random = seededRandom(1);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: randomUUID(), player, currency: 'EUR', amount: `${amount}`, ...more });
const metricsOf = async ({ nodes: [node] }) => (await node.request('operator', 'GET', '/metrics')).text;
const total = (numbers) => numbers.reduce((sum, each) => sum + Number(each), 0);
const available = async (players, currency = 'EUR') => total(await Promise.all(players.map(async (player) =>
  (await read(`players/${player}/balances`)).balances.find((each) => each.currency === currency)?.available ?? 0)));
const heldWins = async (provider) => (await site.list(`/v1/held-wins?limit=1000`, 'wins')).filter((win) => win.provider === provider);

/** Plays `n` rounds, with the players in turn. */
async function playRounds(provider, game, n, stake, won) {
  const transactions = Array.from({ length: n }, (_, i) => {
    const [player, round] = [PLAYERS[i % PLAYERS.length], randomUUID()];
    return [money(player, stake, { type: 'bet', round, game }), money(player, won(), { type: 'win', round, game })];
  }).flat();
  const { results } = await home.ok(provider, 'POST', '/v1/batches', { transactions });
  assert.deepEqual(results.filter(({ status }) => status >= 300), []);
}

await home.ctlOk('currency', 'add', 'BTC', 8);
await home.ctlOk('currency', 'set', 'EUR', '--max-win', MAX_WIN, '--max-loss', MAX_LOSS);
await Promise.all(PLAYERS.map((id) => site.addPlayer(id, id.split('-')[0], '100000')));
for (const id of ['buggy', 'leaked', 'euros']) {
  await home.ok('operator', 'POST', '/v1/providers', { id, require_session: false, currencies: ['EUR'] });
  home.keys[id] = await home.addKey(id, 'provider');
}
// Two ordinary days. Each shard has daily stakes of 120,000, of which players win back about 96%.
for (let day = 0; day < 2; day++) {
  for (const provider of ['buggy', 'leaked', 'euros']) await playRounds(provider, 'dice', 80, 1000, () => 860 + random.int(200));
  await advance(DAY_S);
}

async function scrape(recording) {
  for (const [cluster, shard] of Object.entries(site.shards)) {
    recording.add({ job: 'florin', cluster, instance: cluster }, await metricsOf(shard), () => 1);
  }
  recording.ticks++;
}

/** Records `minutes` of ticks, each of which begins with `play()`. */
async function record(minutes, play, recording = new Recording()) {
  for (let tick = 0; tick < minutes * TICKS_PER_MINUTE; tick++) {
    await play(tick);
    await read('reports/ggr');
    await scrape(recording);
  }
  return recording;
}

/** The alerts about providers and stops that have fired by the recording's end. */
const alertsOf = async (recording) => (await evaluate(recording.input(), Math.ceil(recording.ticks / TICKS_PER_MINUTE)))
  .filter(({ alertname }) => /Provider|Principal|Stop/.test(alertname));

async function pagesAbout(provider, recording) {
  const pages = (await alertsOf(recording)).filter((alert) => alert.provider === provider && alert.minute <= 5);
  return pages.map(({ alertname, severity, cluster, currency, game }) => [alertname, severity, cluster, currency, game]).sort();
}

test('ordinary play and a lone jackpot raise nothing', async () => {
  const recording = await record(1, () => playRounds('buggy', 'dice', 20, 10, () => random.int(20)));
  await record(1, (tick) => tick === 0 && post('euros', 'wins', money('home-1', 45_000, { kind: 'jackpot', game: 'dice' })), recording);
  assert.deepEqual(await alertsOf(recording), []);
  assert.deepEqual(await read('losing'), { losing: [], unanswered: [] });
});

test("a game's bug pages before its ceiling, costs no more than that, and one command stops the game", async () => {
  const before = await available(PLAYERS);
  const bug = (n) => playRounds('buggy', GAME, n, 1, () => 200 + random.int(601));
  // 5,000 wins in an hour are 42 in a tick.
  const recording = await record(2, () => Promise.all([bug(42), playRounds('buggy', 'dice', 20, 10, () => random.int(20))]));
  assert.deepEqual(await heldWins('buggy'), []);
  assert.deepEqual(await pagesAbout('buggy', recording), ['home', 's2'].map((shard) => ['FlorinProviderLosing', 'page', shard, 'EUR', GAME]));

  for (let left = 5000 - 4 * 42; left > 0; left -= 400) await bug(Math.min(left, 400)); // nobody has woken up
  const gain = await available(PLAYERS) - before;
  assert.ok(gain > 2 * MAX_LOSS - 2000 && gain < 2 * MAX_LOSS + 1000, `${gain}`); // the morning's stakes have made a little room
  const losses = (await read('losses')).losses.filter(({ provider }) => provider === 'buggy').map(({ loss }) => Number(loss));
  assert.deepEqual(losses.map((loss) => loss > MAX_LOSS - 800 && loss <= MAX_LOSS), [true, true]);

  const [{ command }] = await annotationsOf('FlorinProviderLosing', recording.input(), 2);
  const stopped = await run('sh', ['-c', command], { env: { ...home.env, PATH: `${BUILD}:${process.env.PATH}` } });
  assert.equal(stopped.code, 0, stopped.stderr);
  await Promise.all([home, s2].map((shard) => waitFor('the gauge', async () => (await metricsOf(shard)).includes('what="bets"'))));

  // The players go on trying, and the provider rolls back each bet that has failed.
  await record(7, () => Promise.all(PLAYERS.map(async (player) => {
    const bet = money(player, 1, { game: GAME });
    assert.equal((await post('buggy', 'bets', bet)).body.code, 'bets_stopped');
    await post('buggy', 'rollbacks', { id: randomUUID(), player, currency: 'EUR', original: bet.id });
  })), recording);
  const others = (await alertsOf(recording)).filter(({ alertname }) => alertname !== 'FlorinProviderLosing');
  assert.deepEqual(others.map(({ alertname, severity, what, principal, game }) => [alertname, severity, what, principal, game]).sort(),
    ['bets', 'wins'].map((what) => ['FlorinStopActive', 'warn', what, 'buggy', GAME]));
  for (const player of PLAYERS.slice(0, 2)) {
    await home.ok('buggy', 'POST', '/v1/bets', money(player, 1, { game: 'dice' }));
    assert.equal((await post('buggy', 'wins', money(player, 0.5, { game: GAME }))).body.held, true);
  }
});

test('a leaked key pages, gains no more than the ceiling, and its money cannot leave', async () => {
  await site.addPlayer('mule', 's2');
  const steal = () => home.ok('leaked', 'POST', '/v1/wins', money('mule', 49_999, { game: 'dice', round: randomUUID() }));
  const recording = await record(1, steal);
  assert.deepEqual(await pagesAbout('leaked', recording), [['FlorinProviderLosing', 'page', 's2', 'EUR', 'dice']]);

  for (let n = 2; n < 40; n++) await steal();
  assert.equal(await available(['mule']), 5 * 49_999);
  assert.deepEqual((await heldWins('leaked')).map((win) => win.hold_cause), Array(35).fill('max_loss'));
  const withdraw = (amount) => post('gateway', 'withdrawals', money('mule', amount, { gateway: 'bank' }));
  const pending = await withdraw(200_000);
  await home.ctlOk('stop', 'payouts', '--all', '--reason', 'Leak');
  assert.equal((await post('gateway', `withdrawals/${pending.body.id}/confirm`, { player: 'mule' })).body.code, 'payouts_stopped');
  assert.equal((await withdraw(49_995)).body.code, 'payouts_stopped');
});

test('five holds for max_loss page, although the wins are too small for a surge', async () => {
  await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_loss: [{ currency: 'EUR', amount: '10' }] });
  const win = () => home.ok('provider', 'POST', '/v1/wins', money('home-1', 20, { game: 'cup' }));
  const recording = await record(2, win);
  assert.deepEqual(await pagesAbout('demo', recording), []);
  assert.deepEqual(await pagesAbout('demo', await record(0.5, win, recording)), [['FlorinProviderLosing', 'page', 'home', 'EUR', 'cup']]);
});

test('after a restart, a provider of EUR that pays 1,000 BTC pages, and the win is held', async () => {
  await s2.nodes[0].stop();
  await s2.nodes[0].start().ready();
  await s2.ok('euros', 'POST', '/v1/wins', money('mule', 1000, { currency: 'BTC', game: 'dice' }));
  await waitFor('the gauge', async () => (await metricsOf(s2)).includes('currency="BTC"'));
  const recording = new Recording();
  await scrape(recording);
  assert.deepEqual(await pagesAbout('euros', recording), [['FlorinProviderLosing', 'page', 's2', 'BTC', 'dice']]);
  assert.equal(await available(['mule'], 'BTC'), 0);
  assert.deepEqual((await heldWins('euros')).map((win) => win.hold_cause), ['currency']);

  const losing = await waitFor('both shards', async () => {
    const answer = await read('losing');
    return answer.unanswered.length === 0 && answer.losing;
  });
  assert.deepEqual(losing.filter(({ provider }) => provider !== 'buggy'), [
    { provider: 'demo', currency: 'EUR', game: 'cup', shard: 'home', loss: '100.00000' },
    { provider: 'euros', currency: 'BTC', game: 'dice', shard: 's2', loss: '1000.00000000' },
    { provider: 'leaked', currency: 'EUR', game: 'dice', shard: 's2', loss: '1999960.00000' },
  ]);
});

test('the pages end within half an hour, although the ledger is idle', async () => {
  await advance(30 * 60);
  await waitFor('no losing provider', async () => (await read('losing')).losing.length === 0);
});
