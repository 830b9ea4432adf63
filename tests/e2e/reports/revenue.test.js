// What counts as revenue and as an open stake, on two shards and after a rebuild.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Evolution } from '../support/providers/evolution.js';
import { startShards } from '../support/shards.js';
import { allRows } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const asked = new Map(); // each question with its last answer

/** A player on the second shard, with a segment of the same name. */
async function newPlayer(amount) {
  const player = randomUUID().slice(0, 8);
  const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, { id: randomUUID(), player, ...body });
  const money = (who, path, body) => post(who, path, { currency: 'EUR', ...body });
  await home.ok('platform', 'POST', '/v1/players', { id: player, segment: player, shard: 's2' });
  await money('platform', 'corrections', { amount, reason: 'funds' });
  return { player, post, money, play: (path, body) => money('provider', path, body) };
}

async function figures(player, report, names, parameters = { group_by: 'currency' }) {
  const ask = async () =>
    (await allRows(home.nodes[0], report, { segment: player, ...parameters }))
      .flatMap((row) => names.map((name) => Number(row[name])));
  const answer = await ask();
  asked.set(`${player} ${report}`, [ask, answer]);
  return answer;
}

test('open stakes are cash', async () => {
  const { player, money, play } = await newPlayer('4');
  await money('platform', 'bonuses', { amount: '100', wagering: 30, expires_s: 3600, reason: 'welcome' });
  await play('bets', { amount: '10', round: 'r' });
  assert.deepEqual(await figures(player, 'liability', ['bets', 'bonus_bets', 'open_stakes']), [10, 6, 4]);
});

test('a free spin on a paid stake counts in GGR', async () => {
  const { player, post, play } = await newPlayer('100');
  const spin = (amount, more) => play('wins', { kind: 'freespin', amount, ...more });
  const revenue = () => figures(player, 'ggr', ['wins', 'promo_wins', 'ggr']);
  const paid = await play('bets', { amount: '2' });
  await spin('30', { bet: paid.id });
  assert.deepEqual(await revenue(), [30, 0, -28]);

  await play('bets', { amount: '2', round: 'feature' });
  const free = await play('bets', { kind: 'freespin', amount: '0', round: 'feature' });
  const feature = await spin('10', { round: 'feature' });
  await spin('1', { bet: free.id });
  await play('bets', { kind: 'freespin', amount: '0', round: 'gift' });
  const gift = await spin('7', { round: 'gift' });
  await play('bets', { amount: '2', round: 'gift' });
  assert.deepEqual(await revenue(), [41, 7, -35]);

  for (const { id } of [feature, gift]) await post('provider', 'rollbacks', { original: id, currency: 'EUR' });
  assert.deepEqual(await revenue(), [31, 0, -25]);
});

test('jackpots are a part of wins, net of rollbacks, and follow the older columns', async () => {
  const { player, play } = await newPlayer('100');
  await play('bets', { amount: '30' });
  await play('wins', { amount: '5' });
  await play('wins', { amount: '1000000', kind: 'jackpot' });
  await play('rollbacks', { original: (await play('wins', { amount: '70', kind: 'jackpot' })).id });
  assert.deepEqual(await figures(player, 'ggr', ['wins', 'jackpot_wins', 'ggr']), [1_000_005, 1_000_000, -999_975]);
  const csv = await home.ctlOk('report', 'ggr', '--segment', player, '--group-by', 'game', '--format', 'csv');
  assert.match(csv, /,written_off,jackpot_wins,cash_revenue\r?\n.*,1000000\.00000,-999975\.00000\r?\n$/);
});

test('exceptions keep or leave out providers', async () => {
  const { player, money, play } = await newPlayer('100');
  await home.ctlOk('provider', 'add', 'book', '--require-session', 'no');
  await money(await home.addKey('book', 'provider'), 'bets', { amount: '7', round: 'match' });
  await play('bets', { amount: '3', round: 'spin' });
  const listed = async (filter) =>
    (await allRows(home.nodes[0], 'exceptions', { player, stuck_after_s: 0, limit: 1, ...filter })).map((row) => Number(row.amount));
  assert.deepEqual(await listed({ provider: 'book' }), [7]);
  assert.deepEqual(await listed({ provider: 'book, demo' }), [7, 3]);
  assert.deepEqual(await listed({ exclude_provider: 'other,book' }), [100, 3]);
  const shown = await home.ctlOk('report', 'exceptions', '--player', player, '--stuck-after', 0, '--exclude-provider', 'demo');
  assert.deepEqual([/match/.test(shown), /spin/.test(shown)], [true, false]);
  assert.match((await home.ctl('report', 'ggr', '--exclude-provider', 'book')).stderr, /no parameter `exclude_provider`/);
  assert.match((await home.ctl('report', 'exceptions', '--provider', 'a/b')).stderr, /comma-separated providers/);
});

test('ggr shows what level 9 wrote off', async (t) => {
  const old = await startCluster({ level9: true });
  t.after(() => old.stop());
  await old.addPlayer('ann', '10');
  const play = (path, fields) => old.ok('provider', 'POST', `/v1/${path}`, { id: path, player: 'ann', currency: 'EUR', ...fields });
  const win = await play('wins', { amount: '50' });
  await play('bets', { amount: '40' });
  await play('rollbacks', { original: win.id });
  for (const group_by of ['currency', 'provider']) {
    const [row] = await allRows(old.nodes[0], 'ggr', { group_by });
    assert.deepEqual([Object.keys(row).at(-3), Number(row.written_off), Number(row.ggr)], ['written_off', 30, 40]);
  }
});

test('a bet after a win is open, however long ago its round began', async () => {
  const { player, play } = await newPlayer('100');
  await play('bets', { amount: '10', round: 'r' });
  await Promise.all(Array.from({ length: 70 }, () => play('bets', { amount: '1' })));
  await play('wins', { amount: '5', round: 'r' });
  await play('bets', { amount: '3', round: 'r' });
  assert.deepEqual(await figures(player, 'liability', ['open_stakes']), [3]);
});

/** A main bet of 100 and a side bet of 5. Only the side bet has its credit. */
async function sideBet(gameWise) {
  const evolution = await new Evolution(home).create();
  const dialect = { name: 'evolution', game_wise_settlement: gameWise };
  await home.ok('operator', 'PATCH', `/v1/providers/${evolution.id}`, { dialect });
  const { player, post, money } = await newPlayer('1000');
  const seat = await evolution.launch({ player, currency: 'EUR' });
  await evolution.debit(seat, 'main', '100');
  await evolution.debit(seat, 'side', '5');
  assert.equal((await evolution.credit(seat, 'side', '0')).status, 'OK');
  const by = { provider: evolution.id, reason: 'checked' };
  const waiting = async () => [
    ...(await figures(player, 'liability', ['open_stakes'])),
    ...(await figures(player, 'exceptions', ['amount'], { kind: 'stuck_round', stuck_after_s: 0 })),
  ];
  const settle = async () => {
    const path = `/v1/rounds/round?provider=${evolution.id}&player=${player}`;
    const { last_seq } = await home.ok('platform', 'GET', path);
    return money('platform', 'rounds/round/settle', { ...by, bet: 'Dmain', amount: '200', if_seq: last_seq });
  };
  const undo = (id) => home.ok('platform', 'POST', `/v1/transactions/${id}/void`, { ...by, player });
  return { evolution, seat, waiting, settle, undo, staff: (path, body) => post('platform', path, { ...by, ...body }) };
}

const ENDINGS = {
  'its credit': ({ evolution, seat }) => evolution.credit(seat, 'main', '200'),
  'its cancel': ({ evolution, seat }) => evolution.cancel(seat, 'main', '100'),
  'a void': ({ undo }) => undo('Dmain'),
  'a settle': ({ settle }) => settle(),
  'a close by staff': ({ staff }) => staff('rounds/round/close'),
};

for (const [name, end] of Object.entries(ENDINGS)) {
  test(`Evolution: a debit waits beside a credited side bet, until ${name}`, async () => {
    const round = await sideBet(false);
    assert.deepEqual(await round.waiting(), [100, 100]);
    await end(round);
    assert.deepEqual(await round.waiting(), [0]);
  });
}

test('Evolution: a debit is stuck again once its settle is voided', async () => {
  const { settle, undo, waiting } = await sideBet(false);
  await undo((await settle()).id);
  assert.deepEqual(await waiting(), [0, 100]);
});

test('Evolution: a game-wise credit ends all debits', async () => {
  assert.deepEqual(await (await sideBet(true)).waiting(), [0]);
});

test('a rebuild gives the same figures', async () => {
  assert.deepEqual(await (await sideBet(false)).waiting(), [100, 100]);
  const [node] = s2.nodes;
  await node.stop();
  rmSync(`${node.dataDir}/reports`, { recursive: true });
  await node.start().ready();
  for (const [ask, answer] of asked.values()) assert.deepEqual(await ask(), answer);
});
