// Bonuses through the API and on other shards.
// tests/scenarios/bonus_*.txt have the rules themselves.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { waitFor } from '../support/util.js';
import { startSite } from './restoring.js';

const site = await startSite({});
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
