// Bonuses through the API, on other shards, and across a restore and a merge.
// tests/scenarios/bonus_*.txt have the rules themselves.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { waitFor } from '../support/util.js';
import { startSite } from './restoring.js';

const site = await startSite({ config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home, s2, s3 } = site;

const TERMS = { currency: 'EUR', amount: '50', wagering: 10, expires_s: 3600 };
const grant = (id, player, terms, who = 'platform') => home.request(who, 'POST', '/v1/bonuses', { ...TERMS, id, player, ...terms });
const forfeit = (player, id, who = 'platform') =>
  home.request(who, 'POST', `/v1/players/${player}/bonuses/${encodeURIComponent(id)}/forfeit`, { reason: 'asked for' });
const bonus = (player, id) => home.ok('auditor', 'GET', `/v1/players/${player}/bonuses/${encodeURIComponent(id)}`);
const play = (kind, id, player, amount, more) =>
  home.request('provider', 'POST', `/v1/${kind}`, { id, player, currency: 'EUR', amount, round: 'r', ...more });
const numbers = (object, ...names) => names.map((name) => Number(object[name]));
const balance = async (player) => (await home.ok('platform', 'GET', `/v1/players/${player}/balances`)).balances[0];

const empty = { home: await site.backUp('home'), s3: await site.backUp('s3') };

test('a bonus on another shard uses the weights of the catalogue', async () => {
  const games = Array.from({ length: 998 }, (_, i) => ({ provider: 'demo', game: `${i}`.padStart(50, 'g'), percent: 1 }));
  const weights = { id: 'tables', default: 100, rules: [...games, { provider: 'demo', percent: 50 }, { provider: 'demo', game: 'keno', percent: 0 }] };
  assert.equal((await s3.request('operator', 'POST', '/v1/game-weights', weights)).status, 201);
  assert.deepEqual(await s2.ok('platform', 'GET', '/v1/game-weights/tables'), weights);

  await site.addPlayer('ann', 's2', '4');
  const terms = { weights: 'tables', campaign: 'welcome', max_bet: '20', max_conversion: '200.000000000' };
  const { body: granted } = await grant('welcome/1', 'ann', terms);
  assert.deepEqual([granted.type, ...numbers(granted, 'amount', 'bonus_amount', 'playable')], ['bonus_grant', 0, 50, 54]);
  assert.equal((await play('bets', 'a0', 'ann', '10', { game: 'keno' })).body.code, 'bonus_restricted');
  assert.deepEqual(numbers((await play('bets', 'a1', 'ann', '10')).body, 'balance', 'bonus_balance', 'bonus_wagered'), [0, 44, 3]);
  await play('wins', 'a2', 'ann', '25');
  assert.deepEqual(numbers(await balance('ann'), 'available', 'bonus_balance', 'playable'), [10, 59, 69]);
  assert.deepEqual(numbers(await bonus('ann', 'welcome/1'), 'funds', 'required', 'wagered', 'max_conversion'), [59, 500, 3, 200]);

  const { body: replay } = await grant('welcome/1', 'ann', terms);
  assert.deepEqual([replay.replayed, ...numbers(replay, 'playable', 'playable_now')], [true, 54, 69]);
  assert.equal((await grant('welcome/1', 'ann', { ...terms, counts: 'all' })).body.code, 'idempotency_conflict');
  const withdrawal = { id: 'a3', player: 'ann', currency: 'EUR', amount: '10', gateway: 'bank' };
  const held = await home.ok('platform', 'POST', '/v1/withdrawals', withdrawal);
  assert.deepEqual([Number(held.bonus_forfeited), held.playable], [59, undefined]);
});

test('bonuses are listed newest first, by page, status and currency', async () => {
  await site.addPlayer('ben', 's3', '1');
  for (const id of ['b1', 'b2', 'b3']) await grant(id, 'ben', { wagering: id === 'b2' ? 10 : 0 });
  const list = async (query) => {
    const { bonuses, next } = await s2.ok('auditor', 'GET', `/v1/players/ben/bonuses?${query}`);
    return [bonuses.map(({ id }) => id).join(), next];
  };
  const [first, next] = await list('limit=2');
  assert.deepEqual([first, await list(`after=${next}`)], ['b3,b2', ['b1', null]]);
  assert.deepEqual(await list('status=converted'), ['b3,b1', null]);
  for (const query of ['currency=USD', 'after=1', 'after=99999']) assert.deepEqual(await list(query), ['', null]);
  assert.deepEqual([(await forfeit('ben', 'b2')).body.id, (await forfeit('ben', 'b2')).body.replayed], ['b2:end', true]);
  assert.deepEqual([(await forfeit('ben', 'b1')).status, (await forfeit('ben', 'b9')).body.code], [409, 'unknown_bonus']);
});

test('bad terms and weights are rejected with their reason', async () => {
  for (const [terms, status, detail] of [
    [{ wagering: 201 }, 400, /wagering/],
    [{ expires_s: 0 }, 400, /expires_s/],
    [{ spend: 'last' }, 400, /cash_first or bonus_first/],
    [{ amount: '0' }, 400, /free_spins/],
    [{ max_bet: '0.000001' }, 400, /0\.000001/],
    [{ amount: '90000000000000' }, 400, /wagering/],
    [{ free_spins: { provider: 'demo' } }, 400, /max_conversion/],
    [{ free_spins: 'demo' }, 400, /free_spins/],
    [{ free_spins: { provider: 'nobody' }, max_conversion: '1' }, 404, /"nobody"/],
    [{ weights: 'none' }, 404, /weights/],
  ]) {
    const response = await grant('bad', 'ben', terms);
    assert.equal(response.status, status, response.text);
    assert.match(response.body.detail, detail);
  }
  const rule = { provider: 'demo', percent: 1 };
  const many = (n, width) => Array.from({ length: n }, (_, i) => ({ ...rule, game: `${i}`.padStart(width, 'g') }));
  for (const rules of [[rule, rule], [{ ...rule, percent: 101 }], [1], many(1001, 4), many(600, 128)]) {
    assert.equal((await home.request('operator', 'POST', '/v1/game-weights', { id: 'bad', default: 1, rules })).status, 400);
  }
});

test('staff need the scope, and an approval above their allowance', async () => {
  await site.addPlayer('cat', 's2', '1');
  const allowance = [{ currency: 'EUR', amount: '60' }];
  const clerk = await addStaff(home, 'clerk', { scopes: ['read', 'corrections'] });
  const host = await addStaff(home, 'host', { scopes: ['bonuses'], allowance });
  const boss = await addStaff(home, 'boss', { scopes: ['read', 'approve'] });
  assert.equal((await grant('c1', 'cat', {}, clerk)).status, 403);
  const pending = await grant('c1', 'cat', { amount: '0', free_spins: { provider: 'demo' }, max_conversion: '61' }, host);
  assert.equal(pending.status, 202, pending.text);
  await home.ok(boss, 'POST', `/v1/approvals/${pending.body.approval}/approve`, { reason: 'a regular' });
  await play('wins', 'c2', 'cat', '70', { kind: 'freespin' });
  assert.equal((await forfeit('cat', 'c1', host)).status, 202);
  assert.deepEqual(numbers(await bonus('cat', 'c1'), 'funds', 'required'), [70, 700]);
});

test('an idle shard books every expiry', async () => {
  const players = Array.from({ length: 200 }, (_, i) => ({ id: `idle-${i}` }));
  await home.ok('platform', 'POST', '/v1/imports/players', { players });
  for (let i = 0; i < players.length; i += 20) {
    await Promise.all(players.slice(i, i + 20).map(({ id }) => grant(id, id, { expires_s: 1 })));
  }
  await waitFor('the expiries', async () => {
    const ledgers = await Promise.all(Object.keys(site.shards).map((shard) => site.ledger(shard)));
    return ledgers.flat().filter((entry) => entry.bonus_state === 'expired').length === players.length;
  });
  await home.ctlOk('verify');
});

test("a merge turns none of a stray's bonus funds into cash", async () => {
  await site.addPlayer('dan', 's3', '4');
  await grant('d1', 'dan');
  await play('bets', 'd2', 'dan', '10');
  await play('wins', 'd3', 'dan', '25');
  await play('bets', 'd4', 'dan', '10', { round: 'cash' });
  for (const id of ['d5', 'd6', 'd7']) await play('bets', id, 'dan', '5', { round: id });
  await play('rollbacks', 'undo7', 'dan', undefined, { original: 'd7', round: undefined });

  // Rollbacks split Eve's wins again: e3 loses its cash part, and e7, which was all cash, gets a bonus part.
  const undo = (original) => play('rollbacks', `undo-${original}`, 'eve', undefined, { original, round: undefined });
  await site.addPlayer('eve', 's3', '2');
  await grant('e0', 'eve', { amount: '10', wagering: 1, max_conversion: '100' });
  for (const id of ['e1', 'e2']) await play('bets', id, 'eve', '2');
  await play('wins', 'e3', 'eve', '40');
  await undo('e1');
  for (const id of ['e5', 'e6']) await play('bets', id, 'eve', '2', { round: 'q' });
  await undo('e6');
  await play('wins', 'e7', 'eve', '6', { round: 'q' });
  await undo('e5');
  assert.deepEqual(numbers(await balance('eve'), 'balance', 'bonus_balance'), [5, 51]);
  await play('bets', 'e8', 'eve', '15', { round: 'last' });
  await undo('e8');
  assert.deepEqual(numbers(await balance('eve'), 'balance'), [56]);

  // A free spin replaces Fay's settle, which was cash.
  await site.addPlayer('fay', 's3', '1');
  await grant('f0', 'fay', { amount: '0', max_conversion: '100', free_spins: { provider: 'demo' } });
  await play('bets', 'f1', 'fay', '0', { kind: 'freespin' });
  await home.ok('platform', 'POST', '/v1/rounds/r/settle', { id: 'f2', provider: 'demo', player: 'fay', currency: 'EUR', amount: '7', reason: 'lost' });
  await home.ctlOk('held-win', 'release', 'f2:settle', '--provider', 'demo', '--player', 'fay');
  await play('wins', 'f3', 'fay', '7', { kind: 'freespin' });
  assert.deepEqual(numbers(await balance('fay'), 'balance', 'bonus_balance'), [1, 7]);

  // Gus wins from a bonus stake. The owner will have a settle for that win.
  await site.addPlayer('gus', 's3', '4');
  await grant('g0', 'gus');
  await play('bets', 'g1', 'gus', '10');
  await play('wins', 'g2', 'gus', '25');
  const file = await site.backUp('s3');

  for (const shard of ['home', 's3']) await site.restore(shard, empty[shard]);
  await site.repair();
  for (const id of ['dan', 'eve', 'fay', 'gus']) await home.ok('platform', 'POST', '/v1/players', { id, shard: 'home' });
  await play('bets', 'g3', 'gus', '0', { kind: 'freespin' });
  await home.ok('platform', 'POST', '/v1/rounds/r/settle', { id: 'g4', provider: 'demo', player: 'gus', currency: 'EUR', amount: '25', reason: 'lost' });
  await site.restore('s3', file);
  await site.repair();
  const { code, stdout } = await site.merge('dan');
  const entries = [...stdout.matchAll(/^([0-9a-f]{12}) .* (d\d) /gm)];
  assert.deepEqual([code, entries.map(([, , id]) => id)], [1, ['d1', 'd2', 'd3', 'd5', 'd6', 'd7']]);
  const decisions = entries.flatMap(([, entry], i) => ['--decide', `${entry}=${[0, -4, 10][i] ?? 0}`]);
  await home.ctlOk('shard', 'merge', 'dan', '--reason', 'restore', '--timeout', '90s', ...decisions);

  assert.deepEqual(await balance('dan'), { currency: 'EUR', balance: '0.00000', available: '0.00000', debt: '0.00000' });
  const end = (await site.ledger('s3')).find(({ id }) => id === 'd1:end');
  assert.deepEqual([end.bonus_state, Number(end.bonus_amount)], ['forfeited', 49]);

  const account = async () => {
    const ledgers = await Promise.all(['home', 's3'].map((shard) => site.ledger(shard)));
    const postings = ledgers.flat().flatMap((entry) => (entry.player === 'dan' ? entry.postings : []));
    return postings.reduce((sum, p) => sum + p.amount * ((p.credit === 'provider:demo') - (p.debit === 'provider:demo')), 0);
  };
  assert.equal(await account(), 10 - 25 + 10 + 5 + 5);
  await play('rollbacks', 'undo6', 'dan', undefined, { original: 'd6', round: undefined });
  assert.deepEqual([await account(), Number((await balance('dan')).balance)], [0, 0]);

  // Only staff can tell how much of a later win was the bonus's.
  await play('wins', 'd8', 'dan', '100', { round: 'd5' });
  await play('wins', 'd9', 'dan', '100', { round: undefined, bet: 'd5' });
  await play('wins', 'd10', 'dan', '7', { round: 'cash' });
  assert.deepEqual(numbers(await balance('dan'), 'balance', 'available'), [207, 7]);
});

test('a merge does not pay a settle that a bonus win has replaced', async () => {
  const { stdout } = await site.merge('fay');
  const decisions = [...stdout.matchAll(/^([0-9a-f]{12}) /gm)].flatMap(([, entry]) => ['--decide', `${entry}=0`]);
  await home.ctlOk('shard', 'merge', 'fay', '--reason', 'restore', '--timeout', '90s', ...decisions);
  assert.deepEqual(numbers(await balance('fay'), 'balance', 'debt'), [1, 0]);
});

test("a decided win holds the owner's settle for it", async () => {
  const { stdout } = await site.merge('gus');
  const decisions = [...stdout.matchAll(/^([0-9a-f]{12}) /gm)].flatMap(([, entry], i) => ['--decide', `${entry}=${[0, -4, 10][i]}`]);
  await home.ctlOk('shard', 'merge', 'gus', '--reason', 'restore', '--timeout', '90s', ...decisions);
  assert.deepEqual(numbers(await balance('gus'), 'balance', 'available', 'debt'), [35, 10, 0]);

  const held = (await site.ledger('home')).findLast(({ player, type }) => player === 'gus' && type === 'settle');
  assert.match(held.id, /^merge:held:\d+:settle$/);
  await home.ctlOk('transaction', 'void', held.id, '--provider', 'demo', '--player', 'gus', '--reason', 'decided');
  assert.deepEqual(numbers(await balance('gus'), 'balance', 'available', 'debt'), [10, 10, 0]);
});

test('the listed cash and the conversions add up to what the stray had', async () => {
  const { stdout } = await site.merge('eve');
  const rows = [...stdout.matchAll(/^([0-9a-f]{12}) .* (e\d) .* EUR +\S+ *(-?[\d.]*)/gm)];
  const cash = rows.map(([, entry, id, text]) => ({ entry, id, amount: Number(text) || 0 }));
  assert.deepEqual(cash.map(({ id, amount }) => `${id}=${amount}`), ['e0=0', 'e2=0', 'e3=0', 'e6=0', 'e7=3', 'e8=0'], stdout);
  const decisions = cash.flatMap(({ entry, amount }) => ['--decide', `${entry}=${amount}`]);
  await home.ctlOk('shard', 'merge', 'eve', '--reason', 'restore', '--timeout', '90s', ...decisions);

  const entries = (await site.ledger('s3')).filter((entry) => entry.bonus === 'e0');
  const converted = entries.reduce((sum, entry) => sum + Number(entry.bonus_converted), 0);
  await home.ok('platform', 'POST', '/v1/corrections', { id: 'e9', player: 'eve', currency: 'EUR', amount: `${converted}`, reason: 'converted on the stray' });
  assert.deepEqual(numbers(await balance('eve'), 'balance', 'debt'), [56, 0]);
  await home.ctlOk('verify');
});
