// Withdrawals, approvals and settles that release 0.5.0 has begun on two shards finish at level 8.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { reconcile } from '../e2e/files/support.js';
import { hire, outcome, payment, unique } from '../e2e/staff/desk.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEW, restartAs, until, V5 } from './support.js';

const site = await startShards(2, { nodes: 1, binary: V5, config: { request_timeout: '30s' } });
after(() => site.stop());
const { home } = site;
const [agent, boss] = [await hire(home, '1'), await hire(home, '100000')];

const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const lock = (player, withdrawals_locked) => home.ok('platform', 'PATCH', `/v1/players/${player}`, { withdrawals_locked, reason: 'check' });
const play = (path, player, amount, more) => send('provider', path, money(player, amount, { round: 'r', ...more }));
const settle = (player, provider = 'demo', round = 'r') =>
  send('platform', `rounds/${round}/settle`, money(player, '200', { provider, reason: 'lost' }));
const finalize = (player) => send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
const hold = async (player) => (await send('gateway', 'withdrawals', payment(player, '50'))).id;

async function listed(player) {
  const report = `/v1/reports/exceptions?player=${player}`;
  return (await waitFor(report, async () => (await home.request('auditor', 'GET', report)).body.rows)).map(({ kind }) => kind);
}

async function refusedHold(player) {
  const id = await hold(player);
  await lock(player, true);
  assert.equal(outcome(await post('gateway', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
  return id;
}

// Each begins with a player who has 100. It returns its last steps, the cash that they leave, and
// what is then listed.
const CASES = {
  async 'a refused payout is reported as paid'(player) {
    const id = await refusedHold(player);
    return [() => send('gateway', `withdrawals/${id}/confirm`, { paid: true }), 50, ['withdrawal_forced']];
  },
  async 'a refused payout is cancelled'(player) {
    const id = await refusedHold(player);
    return [() => send('gateway', `withdrawals/${id}/cancel`, {}), 100, ['withdrawal_in_doubt']];
  },
  async 'a cancelled withdrawal is reported as paid'(player) {
    const id = await hold(player);
    await send('gateway', `withdrawals/${id}/cancel`, {});
    return [() => send('gateway', `withdrawals/${id}/confirm`, { paid: true }), 50, ['withdrawal_forced']];
  },
  async 'a waiting cancellation meets a new confirmation'(player) {
    const id = await refusedHold(player);
    const approval = await agent.ask(`withdrawals/${id}/cancel`, { not_paid: true, reason: 'checked' });
    return [async () => {
      await post('gateway', `withdrawals/${id}/confirm`, {});
      assert.equal(outcome(await boss.approve(approval)), 'stale');
    }, 50, []];
  },
  async 'a confirmed payout returns'(player) {
    const id = await hold(player);
    await send('gateway', `withdrawals/${id}/confirm`, {});
    return [() => send('platform', `withdrawals/${id}/return`, { id: unique('back'), amount: '50' }), 100, []];
  },
  async 'the win of a settle comes after a further bet'(player) {
    await play('bets', player, '5');
    await settle(player);
    await play('bets', player, '5');
    return [async () => {
      const { id, available } = await play('wins', player, '200');
      assert.equal(Number(available), 290);
      await send('platform', `wins/${id}/release`, { provider: 'demo', missing_win: true });
    }, 290, []];
  },
  async 'a win that was paid after a final settle stays listed until that is voided'(player) {
    await play('bets', player, '10');
    const paid = await settle(player);
    await finalize(player);
    const win = await play('wins', player, '200');
    return [async () => {
      const lines = ['id,type,player,currency,amount', `${win.id},win,${player},EUR,200`];
      const mismatches = async () => (await reconcile(home, { provider: 'demo', limit: 1000 }, lines)).differences
        .filter((each) => each.player === player && each.kind === 'mismatched').map(({ fields }) => fields);
      assert.deepEqual([await listed(player), await mismatches()], [['win_after_final'], [['settle']]]);
      await send('platform', `transactions/${paid.id}/void`, { provider: 'demo', reason: 'it came' });
      assert.deepEqual(await mismatches(), []);
    }, 290, []];
  },
};

const begun = [];
for (const shard of ['home', 's2']) {
  for (const [name, begin] of Object.entries(CASES)) {
    const player = unique('player');
    await site.addPlayer(player, shard, '100');
    begun.push([`${name} (${shard})`, player, ...(await begin(player))]);
  }
}

test('both shards reach level 8', async () => {
  for (const node of site.nodes) await restartAs(node, NEW);
  await waitFor('the upgrade', async () => (await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home')).code === 0);
  for (const node of site.nodes) await until(node, 'at level 8', (status) => status.feature_level === 8);
});

for (const [name, player, finish, cash, kinds] of begun) {
  test(name, async () => {
    await finish();
    assert.equal(Number((await read(`players/${player}/balances`)).balances[0].available), cash);
    assert.deepEqual(await listed(player), kinds);
  });
}

test('both shards verify', async () => {
  for (const shard of ['home', 's2']) {
    await home.ctlOk('verify', '--shard', shard);
    await home.ctlOk('ledger', '--verify', '--shard', shard);
  }
});
