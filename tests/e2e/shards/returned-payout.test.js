// A payout that has come back, in lookups, reports and reconciliation. Each case runs for a player of
// each shard, and every request goes to the first.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { reconcile } from '../files/support.js';
import { payment, unique } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);

function onEachShard(name, body) {
  for (const shard of ['home', 's2']) {
    test(`${name} (${shard})`, async () => {
      const player = unique('player');
      await site.addPlayer(player, shard, '5000');
      await body(player);
    });
  }
}

const withdraw = async (player, more) => (await send('gateway', 'withdrawals', { ...payment(player, '500'), ...more })).id;
const giveBack = (id, amount) => send('gateway', `withdrawals/${id}/return`, { id: unique('back'), amount });

async function payOut(player, confirmation = {}) {
  const id = await withdraw(player);
  await send('gateway', `withdrawals/${id}/confirm`, confirmation);
  return id;
}

onEachShard('a withdrawal has a lifecycle beside its state', async (player) => {
  async function states(id) {
    const views = [await read(`transactions/${id}`), (await read(`search?q=${id}`)).transactions.find((each) => each.id === id),
      (await read(`withdrawals?player=${player}`)).withdrawals.find((each) => each.id === id)];
    return [...new Set(views.map(({ state, lifecycle }) => `${state} ${lifecycle}`))].join();
  }
  const [id, cancelled, lapsed] = [await withdraw(player), await withdraw(player), await withdraw(player, { expires_s: 1 })];
  assert.equal(await states(id), 'pending open');
  await send('gateway', `withdrawals/${id}/confirm`, { amount: '400' });
  assert.equal(await states(id), 'confirmed debited');
  await giveBack(id, '150');
  assert.equal(await states(id), 'confirmed partly_returned');
  await giveBack(id, '250');
  assert.equal(await states(id), 'confirmed returned');
  assert.match(await home.ctlOk('withdrawal', 'list', '--player', player), new RegExp(`${id} .* confirmed .* returned`));
  await send('gateway', `withdrawals/${cancelled}/cancel`, {});
  assert.equal(await states(cancelled), 'cancelled reversed');
  await waitFor('the hold to lapse', async () => {
    await send('gateway', 'deposits', payment(player, '1')); // advances the ledger's clock
    return await states(lapsed) === 'expired reversed';
  });
});

onEachShard('a first `paid` after a whole return is listed, and books nothing', async (player) => {
  const listed = async () => (await read(`reports/exceptions?player=${player}`)).rows
    .map(({ kind, original, amount }) => `${kind} ${original} ${Number(amount)}`);
  const report = (id) => send('gateway', `withdrawals/${id}/confirm`, { paid: true });
  const [again, retried, reported, partly] =
    [await payOut(player), await payOut(player, { paid: true }), await payOut(player), await payOut(player)];
  await report(reported);
  for (const id of [again, retried, reported]) await giveBack(id, '500');
  await giveBack(partly, '100');
  await send('gateway', `withdrawals/${again}/confirm`, {});
  for (const id of [retried, reported, partly]) await report(id);
  assert.deepEqual(await listed(), []);

  for (const attempt of ['first', 'retry']) {
    assert.equal((await report(again)).replayed, true, attempt);
    assert.deepEqual(await listed(), [`withdrawal_in_doubt ${again} 500`]);
  }
  assert.equal((await read(`transactions/${again}`)).lifecycle, 'returned');
  assert.equal(Number((await read(`players/${player}/balances`)).balances[0].balance), 4600);
});

onEachShard('a payout that came back whole is no difference unless the statement has one of its rows', async (player) => {
  const [whole, inParts, partly, listed, onlyReturn, lost] = await Promise.all(Array.from({ length: 6 }, () => payOut(player)));
  const returns = [await giveBack(whole, '500'), await giveBack(inParts, '200'), await giveBack(inParts, '300'),
    await giveBack(partly, '499'), await giveBack(listed, '500'), await giveBack(onlyReturn, '500')].map(({ id }) => id);

  for (const byOriginal of [false, true]) {
    const lines = ['id,type,player,currency,amount', `${listed},payout,${player},EUR,500`,
      `${byOriginal ? onlyReturn : returns[5]},payout return,${player},EUR,500`];
    const { differences } = await reconcile(home, { gateway: 'bank', limit: 1000, ...(byOriginal && { reversal_ids: 'original' }) }, lines);
    const found = differences.filter((each) => each.player === player && each.type !== 'deposit');
    assert.deepEqual(found.map(({ kind, type, id }) => `${kind} ${type} ${id}`).sort(), [
      ...[partly, onlyReturn, lost].map((id) => `missing_in_file withdrawal ${id}`),
      ...(byOriginal ? [partly, listed] : returns.slice(3, 5)).map((id) => `missing_in_file reversal ${id}`),
    ].sort());
  }
});

onEachShard('a return without a row is a difference if its payout is of an earlier period', async (player) => {
  const id = await payOut(player);
  const paidAt = Date.parse((await read(`transactions/${id}:confirm`)).at);
  await waitFor('the next millisecond', () => Date.now() > paidAt + 1);
  const back = await giveBack(id, '500');
  const period = { from: new Date(paidAt + 1).toISOString(), to: '2999-01-01', cutoff_s: 0 };
  const { differences } = await reconcile(home, { gateway: 'bank', ...period }, ['id,type,player,currency,amount']);
  assert.deepEqual(differences.map((each) => `${each.kind} ${each.id}`), [`missing_in_file ${back.id}`]);
});
