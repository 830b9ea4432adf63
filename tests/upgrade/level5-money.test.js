// Withdrawals, approvals and settles that release 0.4.0 has begun on two shards finish at level 8.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { hire, outcome, payment, unique } from '../e2e/staff/desk.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEW, restartAs, statusOf, until, V4 } from './support.js';

const site = await startShards(2, { nodes: 1, binary: V4, config: { request_timeout: '30s' } });
after(() => site.stop());
const { home } = site;
const [agent, boss] = [await hire(home, '1'), await hire(home, '100000')];

const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const lock = (player, withdrawals_locked) => home.ok('platform', 'PATCH', `/v1/players/${player}`, { withdrawals_locked, reason: 'check' });
const cancel = async (id, more) => outcome(await boss.post(`withdrawals/${id}/cancel`, { gateway: 'bank', ...more }));
const hold = async (player) => (await send('gateway', 'withdrawals', payment(player, '50'))).id;
const settle = (player, more) => send('platform', 'rounds/r/settle', money(player, '200', { provider: 'demo', reason: 'lost', ...more }));
const play = (path, player, amount) => send('provider', path, money(player, amount, { round: 'r' }));
const release = ({ id }, more) => send('platform', `wins/${id}/release`, { provider: 'demo', ...more });

async function refusedHold(player) {
  const id = await hold(player);
  await lock(player, true);
  assert.equal(outcome(await post('gateway', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
  return id;
}

// Each begins with a player who has 100. It returns its last steps, and the cash that they leave.
const CASES = {
  async 'an untouched withdrawal is cancelled'(player) {
    const id = await hold(player);
    return [async () => assert.equal(await cancel(id), 200), 100];
  },
  async 'a refused confirmation bars a cancellation, and is repeated'(player) {
    const id = await refusedHold(player);
    return [async () => {
      assert.deepEqual((await read(`transactions/${id}`)).confirmation_refused, {});
      assert.equal(await cancel(id), 'confirmation_waiting');
      await lock(player, false);
      await send('gateway', `withdrawals/${id}/confirm`, {});
    }, 50];
  },
  async 'the gateway cancels a refused payout'(player) {
    const id = await refusedHold(player);
    return [() => send('gateway', `withdrawals/${id}/cancel`, {}), 100];
  },
  async 'staff state that a refused payout was not made'(player) {
    const id = await refusedHold(player);
    return [async () => assert.equal(await cancel(id, { not_paid: true, reason: 'bounced' }), 200), 100];
  },
  async 'a waiting confirmation outlasts a lock'(player) {
    const id = await hold(player);
    const approval = await agent.ask(`withdrawals/${id}/confirm`, { gateway: 'bank' });
    await lock(player, true);
    return [async () => {
      assert.equal(outcome(await boss.approve(approval)), 'withdrawals_locked');
      assert.equal(await cancel(id), 'confirmation_waiting');
      await lock(player, false);
      assert.equal(outcome(await boss.approve(approval)), 200);
    }, 50];
  },
  async 'a waiting confirmation is rejected'(player) {
    const id = await hold(player);
    const approval = await agent.ask(`withdrawals/${id}/confirm`, { gateway: 'bank' });
    return [async () => {
      assert.equal(outcome(await boss.reject(approval)), 200);
      // Level 4 did not record who had tried to confirm, so the gateway may have tried too.
      assert.equal(await cancel(id), 'confirmation_waiting');
      assert.equal(await cancel(id, { not_paid: true, reason: 'rejected' }), 200);
    }, 100];
  },
  async 'a waiting withdrawal forfeits its bonus'(player) {
    await send('platform', 'bonuses', money(player, '20', { wagering: 10, expires_s: 3600 }));
    const approval = await agent.ask('withdrawals', payment(player, '50'));
    return [async () => assert.equal(outcome(await boss.approve(approval)), 200), 50];
  },
  async 'a win without a bet replaces the settle of the first bet'(player) {
    const { id: bet } = await play('bets', player, '5');
    await play('bets', player, '5');
    await settle(player, { bet });
    return [() => play('wins', player, '200'), 290];
  },
  async 'a win of a later play leaves the settle'(player) {
    await play('bets', player, '5');
    await settle(player);
    await play('bets', player, '5');
    return [async () => release(await play('wins', player, '7')), 297];
  },
  async 'a win after a final settle is held'(player) {
    await play('bets', player, '10');
    await settle(player);
    await send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
    return [async () => release(await play('wins', player, '200'), { missing_win: true }), 290];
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
  for (const node of site.nodes) assert.equal((await statusOf(node)).feature_level, 4);
  await waitFor('the upgrade', async () => (await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home')).code === 0);
  for (const node of site.nodes) await until(node, 'at level 8', (status) => status.feature_level === 8);
});

for (const [name, player, finish, cash] of begun) {
  test(name, async () => {
    await finish();
    assert.equal(Number((await read(`players/${player}/balances`)).balances[0].available), cash);
  });
}

test('both shards verify', async () => {
  for (const shard of ['home', 's2']) {
    await home.ctlOk('verify', '--shard', shard);
    await home.ctlOk('ledger', '--verify', '--shard', shard);
  }
});
