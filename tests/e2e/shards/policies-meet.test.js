// Where holds, corrections, limits, debts and linked accounts meet (feature level 7). Each case runs
// for a player of each shard, and every request goes to the first.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { outcome, payment, unique } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { DAY_MS, moneyOf } from './policies-meet.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const { post, send, read, update, money, funds, release, spentWin, correct, takeBreak, listed } = moneyOf(home);

await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:500');
await home.ctlOk('rule-set', 'add', 'strict', '--return-wait-s', '604800');

function onEachShard(name, body) {
  for (const shard of ['home', 's2']) {
    test(`${name} (${shard})`, async () => {
      const player = unique('player');
      await send('platform', 'players', { id: player, shard });
      await body(player, shard);
    });
  }
}

onEachShard('a held win covers the rollback of its play', async (player) => {
  const held = await correct(player, await spentWin(player), '900');
  assert.deepEqual(await funds(player), { balance: 900, available: 0, debt: 900 });
  await release(player, held);
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
  assert.deepEqual((await listed(player)).filter(([kind]) => kind === 'shortfall'), [['shortfall', 100]]);
});

onEachShard('the correction of an earlier day’s win gives no room under a loss limit', async (player) => {
  const limits = [{ kind: 'loss', period: 'day', currency: 'EUR', amount: '50' }];
  await send('platform', 'imports/players', { players: [{ id: player, currency: 'EUR', balance: '1000', limits }] });
  const win = money(player, '1000', { type: 'win', provider: 'demo', at: new Date(Date.now() - DAY_MS).toISOString() });
  const { results } = await send('platform', 'imports/transactions', { transactions: [win] });
  assert.equal(results[0].code, undefined);
  await release(player, await correct(player, win.id, '900'));
  assert.equal((await funds(player)).available, 900);
  assert.equal(outcome(await post('provider', 'bets', money(player, '1'))), 'limit_reached');
});

onEachShard('the corrected win of a free spin stays with its bonus', async (player) => {
  const grant = (id) => send('platform', 'bonuses', { id, player, currency: 'EUR', amount: '0', wagering: 10,
    expires_s: 3600, max_conversion: '50', free_spins: { provider: 'demo' } });
  const [first, second] = [unique('bonus'), unique('bonus')];
  await grant(first);
  const old = await send('provider', 'wins', money(player, '20', { round: 'r', kind: 'freespin' }));
  await send('platform', `players/${player}/bonuses/${first}/forfeit`, { reason: 'asked' });
  await grant(second);
  const steps = [{ type: 'rollback', id: unique('undo'), original: old.id }, { type: 'win', id: unique('win'), amount: '25', kind: 'freespin' }];
  for (const attempt of ['first', 'retry']) {
    const { available } = await send('provider', 'plays', { player, currency: 'EUR', round: 'r', steps });
    assert.equal(Number(available), 0, attempt);
  }
  assert.equal(Number((await read(`players/${player}/bonuses/${second}`)).required), 0);
  assert.equal(Number((await read(`players/${player}/bonuses/${first}`)).required), 250);
});

onEachShard('a bet between a new win and its rollback cannot stake both wins', async (player) => {
  const steps = [{ type: 'win', id: unique('win'), amount: '400' }, { type: 'bet', id: unique('bet'), amount: '400' },
    { type: 'rollback', id: unique('undo'), original: await spentWin(player) }];
  assert.equal(outcome(await post('provider', 'plays', { player, currency: 'EUR', steps })), 'insufficient_funds');
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
});

onEachShard('check_debt stops the payout of a deposit that was charged back', async (player) => {
  const deposit = await send('gateway', 'deposits', payment(player, '500'));
  const { id } = await send('platform', 'withdrawals', payment(player, '500'));
  await send('gateway', 'chargebacks', { ...payment(player, '500'), original: deposit.id });
  const refused = await post('platform', `withdrawals/${id}/confirm`, { check_debt: true });
  assert.deepEqual([refused.status, refused.body.code], [422, 'player_in_debt']);
  assert.match((await home.ctl('withdrawal', 'confirm', id, '--check-debt')).stderr, /player_in_debt/);
  assert.deepEqual(await funds(player), { balance: 500, available: 0, debt: 500 });
  await send('gateway', 'deposits', payment(player, '500'));
  await send('platform', `withdrawals/${id}/confirm`, { check_debt: true });
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
});

onEachShard('a longer break extends a break, and its retry is refused', async (player) => {
  const until = new Date(Date.now() + 30 * DAY_MS).toISOString();
  await takeBreak(player, new Date(Date.now() + DAY_MS).toISOString());
  assert.deepEqual([outcome(await takeBreak(player, until)), outcome(await takeBreak(player, until))], [200, 'self_excluded']);
  assert.equal((await read(`players/${player}`)).until, until);
});

onEachShard('a copied exclusion needs the request that its brand asks for', async (player) => {
  const other = unique('player');
  await send('platform', 'players', { id: other, rule_set: 'strict', same_person_as: player });
  await update(player, { status: 'self_excluded', until: new Date(Date.now() + DAY_MS).toISOString() });
  const waits = [await read(`players/${player}`), await read(`players/${other}`)].map((each) => each.return_wait_s);
  assert.deepEqual(waits, [undefined, 604800]);
});

onEachShard('the 17th imported account of an excluded person is excluded', async (player) => {
  const others = Array.from({ length: 16 }, () => ({ id: unique('player'), same_person_as: player }));
  const { results } = await send('platform', 'imports/players', { players: [{ id: player, status: 'self_excluded' }, ...others] });
  assert.deepEqual(results.map(({ code }) => code), [...Array(16).fill(undefined), 'too_many_accounts']);
  assert.equal(outcome(await post('gateway', 'deposits', payment(others[15].id, '10'))), 'self_excluded');
  const { events } = await read(`events?player=${others[15].id}`);
  assert.deepEqual(events.map(({ type }) => type), ['player.created', 'player.status_changed', 'transaction.deposit']);
});

/** Settles 200, lets a win replace `replaced` of it, and releases a prize as the missing win. */
async function releasePrize(player, replaced, amount) {
  await send('gateway', 'deposits', payment(player, '100'));
  await send('provider', 'bets', money(player, '10', { round: 'r' }));
  await send('platform', 'rounds/r/settle', money(player, '200', { provider: 'demo', reason: 'lost' }));
  await send('provider', 'wins', money(player, replaced, { round: 'r' }));
  const { id } = await send('provider', 'wins', money(player, amount, { round: 'r', kind: 'promo' }));
  await release(player, id, { missing_win: true });
  return id;
}

onEachShard('a "missing win" for a settle that a win has replaced is listed until it is voided', async (player) => {
  const id = await releasePrize(player, '200', '200');
  assert.deepEqual([(await funds(player)).available, await listed(player)], [490, [['win_with_settle', 200]]]);
  await send('platform', `transactions/${id}/void`, { provider: 'demo', player, reason: 'paid twice' });
  assert.deepEqual([(await funds(player)).available, await listed(player)], [290, []]);
});

onEachShard('a missing win that makes up the rest of a settle is not listed', async (player) => {
  await releasePrize(player, '60', '140');
  assert.deepEqual([(await funds(player)).available, await listed(player)], [290, []]);
});

test('both shards verify', async () => {
  for (const shard of ['home', 's2']) await home.ctlOk('verify', '--shard', shard);
});
