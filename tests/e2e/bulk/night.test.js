// Plays docs/operating/provider-pays-too-much.md as it is written, on three nodes, while another
// provider takes bets from the same players. A night-shift agent types the commands.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { blocks } from '../../docs/pages.js';
import { hire } from '../staff/desk.js';
import { startCluster } from '../support/cluster.js';
import { minor } from '../support/util.js';
import { boundary, fundsOf, resultOf } from './support.js';

const commandsOf = (fence) => blocks('docs/operating/provider-pays-too-much.md').filter(({ info }) => info === fence).flatMap(({ text }) => text.trim().split('\n'));
const NIGHT = commandsOf('sh night');
const [WINNERS, WINS_EACH, WRONG, RIGHT, FEE] = [30, 10, 400, 4, 20];
const euros = (amount) => minor(amount.toFixed(5));

const cluster = await startCluster({ config: { request_timeout: '30s' } });
after(() => cluster.stop());
const agent = await hire(cluster, '500', { scopes: ['read', 'disputes', 'players'] });
const boss = await hire(cluster, '500', { scopes: ['read', 'approve'] });
await cluster.ctlOk('provider', 'add', 'fruity', '--require-session', 'no', '--max-loss', 'EUR:100000');
cluster.keys.fruity = await cluster.addKey('fruity', 'provider');
const players = Array.from({ length: WINNERS }, (_, i) => `p${i}`);
for (const player of [...players, 'honest']) await cluster.addPlayer(player, '100');
const [cashesOut, wasLocked] = players;
await cluster.ok('platform', 'PATCH', `/v1/players/${wasLocked}`, { withdrawals_locked: true, reason: 'Identity' });

const plays = players.flatMap((player) => Array.from({ length: WINS_EACH }, (_, i) => ({ player, round: `${player}-${i}`, hasFee: i === 3 })));
const request = ({ player, round }, id, game, items) => ({ type: 'transaction', id: `${round}-${id}`, player, currency: 'EUR', round, game, items });
const spin = (play, game, win) => request(play, 'spin', game, [
  { type: 'bet', id: `${play.round}-bet`, amount: '1' }, { type: 'win', id: `${play.round}-win`, amount: `${win}` },
  ...(play.hasFee ? [{ type: 'adjust', id: `${play.round}-fee`, amount: `-${FEE}` }] : []),
]);

async function send(transactions) {
  const { results } = await cluster.ok('fruity', 'POST', '/v1/batches', { transactions });
  assert.deepEqual(results.filter(({ code }) => code !== 'applied'), []);
}

/** Bets 1 and wins 1, until it is stopped. Resolves to the number of rounds. */
async function keepPlaying(signal) {
  let n = 0;
  for (; !signal.aborted; n++) {
    const player = players[1 + (n % (WINNERS - 1))];
    await cluster.ok('provider', 'POST', '/v1/transactions', { id: `t${n}`, player, currency: 'EUR', items: [{ type: 'bet', id: `b${n}`, amount: '1' }, { type: 'win', id: `w${n}`, amount: '1' }] });
  }
  return n;
}

const variables = {};

/** Runs a line of the page. A command that shows a preview is repeated with its `seen`, as `yes` would. */
async function type(line, person) {
  const [, ...words] = line.match(/"[^"]*"|\S+/g).map((word) => word.replaceAll('"', '').replace(/^\$(\w+)$/, (_, name) => variables[name]));
  cluster.keys.platform = person.credential;
  return cluster.ctl(...words);
}

/** Runs the page's command that has this text. If it must wait, the colleague approves it. */
async function step(text) {
  const line = NIGHT.find((each) => each.includes(text));
  let result = await type(line, agent);
  if (result.code === 6) {
    const { approvals: [{ approval }] } = await cluster.ok('auditor', 'GET', '/v1/approvals');
    assert.ok((result.stdout + result.stderr).includes(approval));
    variables.approval = approval;
    result = await type(NIGHT.find((each) => each.includes('approval approve')), boss);
  }
  assert.equal(result.code, 0, `${line}: ${result.stdout}${result.stderr}`);
  return result.stdout;
}

const isLocked = async (player) => Boolean((await cluster.ok('auditor', 'GET', `/v1/players/${player}`)).withdrawals_locked);
const counts = async (job) => (({ rows, applied, already_done: done }) => ({ rows, applied, done }))(await resultOf(cluster, job));

test('the night takes at most ten commands, and leaves right books', async (t) => {
  assert.ok(NIGHT.length <= 10 && NIGHT.every((line) => line.startsWith('florinctl ')));
  await send([spin({ player: 'honest', round: 'before' }, 'book', 7)]);
  variables.from = await boundary();
  await send(plays.map((play) => spin(play, 'book', WRONG)));
  await send([spin({ player: 'honest', round: 'dice' }, 'dice', 900)]);
  assert.equal((await fundsOf(cluster, 'honest')).held, euros(900), 'max_loss has held the honest win');
  await cluster.ok('gateway', 'POST', '/v1/withdrawals', { id: 'out', player: cashesOut, currency: 'EUR', amount: '1000', gateway: 'bank' });
  await cluster.ok('gateway', 'POST', '/v1/withdrawals/out/confirm', {});
  const ending = new AbortController();
  t.after(() => ending.abort());
  const playing = keepPlaying(ending.signal);

  const stops = await step('stop bets,wins');
  for (const what of ['bets', 'wins']) [variables[`${what}_stop`]] = stops.match(RegExp(`^[0-9a-f]{12}(?= +${what})`, 'm'));
  variables.to = await boundary();
  await step('bulk lock');
  assert.deepEqual(await Promise.all([cashesOut, 'honest'].map(isLocked)), [true, false]);
  await step('bulk void');
  assert.deepEqual(await counts('book-void'), { rows: plays.length, applied: plays.length, done: 0 });
  assert.deepEqual(await fundsOf(cluster, cashesOut), { available: 0n, held: 0n, bonus: 0n, debt: euros(1000 - 100 + WINS_EACH) });
  await step('bulk void');
  variables.now = await boundary();
  await step('bulk release');
  assert.equal((await counts('book-release')).applied, 1);
  await step('bulk unlock');
  assert.deepEqual(await Promise.all([cashesOut, wasLocked].map(isLocked)), [false, true]);
  await step('$bets_stop');
  assert.match(await step('$wins_stop'), /Nothing is stopped/);

  await send(plays.map((play) => request(play, 'rebooked', 'book', [
    { type: 'rollback', id: `${play.round}-back`, original: `${play.round}-win` }, { type: 'win', id: `${play.round}-anew`, amount: `${RIGHT}` },
    ...(play.hasFee ? [{ type: 'adjust', id: `${play.round}-fee-back`, amount: `${FEE}` }] : []),
  ])));
  await step('report exceptions');
  await step('bulk resolve');
  assert.deepEqual(await counts('book-rebooked'), { rows: plays.length, applied: plays.length, done: 0 });
  ending.abort();
  assert.ok((await playing) > 0);

  const right = 100 + WINS_EACH * (RIGHT - 1);
  const expected = (amount) => ({ available: euros(Math.max(amount, 0)), held: 0n, bonus: 0n, debt: euros(Math.max(-amount, 0)) });
  for (const player of players) assert.deepEqual(await fundsOf(cluster, player), expected(right - (player === cashesOut ? 1000 : 0)), player);
  assert.deepEqual(await fundsOf(cluster, 'honest'), expected(100 + 6 + 899));
  assert.deepEqual((await cluster.ok('auditor', 'GET', '/v1/reports/exceptions?kind=after_void')).rows, []);
  assert.match(await cluster.ctlOk('held-win', 'list'), /^(?![^]*fruity)/);
  const { rows: [{ ggr }] } = await cluster.ok('auditor', 'GET', '/v1/reports/ggr?provider=fruity&group_by=provider');
  assert.equal(minor(ggr), euros(-(6 + 899 + plays.length * (RIGHT - 1))));
  await cluster.ctlOk('verify', '--replicas');
});

test("after a theft, payouts stop and the provider's key no longer works", async () => {
  for (const line of commandsOf('sh theft')) assert.equal((await type(line, agent)).code, 0, line);
  const { body } = await cluster.request('gateway', 'POST', '/v1/withdrawals', { id: 'late', player: 'honest', currency: 'EUR', amount: '1', gateway: 'bank' });
  assert.equal(body.code, 'payouts_stopped');
  assert.equal((await cluster.request('fruity', 'GET', '/v1/whoami')).status, 401);
});
