// Withdrawals, approvals and settles that release 0.4.0 has begun.
import assert from 'node:assert/strict';

import { hire, outcome, payment } from '../../e2e/staff/desk.js';
import { moneyOf } from '../../e2e/support/money.js';

export async function moneyCases(home) {
  const { send, read, money, play, settle, lock, hold, refusedHold } = moneyOf(home);
  const [agent, boss] = [await hire(home, '1'), await hire(home, '100000')];
  const cancel = async (id, more) => outcome(await boss.post(`withdrawals/${id}/cancel`, { gateway: 'bank', ...more }));
  const release = ({ id }, more) => send('platform', `wins/${id}/release`, { provider: 'demo', ...more });

  return {
    async 'an untouched withdrawal is cancelled'(player) {
      const id = await hold(player, '50');
      return [async () => assert.equal(await cancel(id), 200), 100];
    },
    async 'a refused confirmation bars a cancellation, and is repeated'(player) {
      const id = await refusedHold(player, '50');
      return [async () => {
        assert.deepEqual((await read(`transactions/${id}`)).confirmation_refused, {});
        assert.equal(await cancel(id), 'confirmation_waiting');
        await lock(player, false);
        await send('gateway', `withdrawals/${id}/confirm`, {});
      }, 50];
    },
    async 'the gateway cancels a refused payout'(player) {
      const id = await refusedHold(player, '50');
      return [() => send('gateway', `withdrawals/${id}/cancel`, {}), 100];
    },
    async 'staff state that a refused payout was not made'(player) {
      const id = await refusedHold(player, '50');
      return [async () => assert.equal(await cancel(id, { not_paid: true, reason: 'bounced' }), 200), 100];
    },
    async 'a waiting confirmation outlasts a lock'(player) {
      const id = await hold(player, '50');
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
      const id = await hold(player, '50');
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
      await settle(player, 'r', '200', { bet });
      return [() => play('wins', player, '200'), 290];
    },
    async 'a win of a later play leaves the settle'(player) {
      await play('bets', player, '5');
      await settle(player, 'r', '200');
      await play('bets', player, '5');
      return [async () => release(await play('wins', player, '7')), 297];
    },
    async 'a win after a final settle is held'(player) {
      await play('bets', player, '10');
      await settle(player, 'r', '200');
      await send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
      return [async () => release(await play('wins', player, '200'), { missing_win: true }), 290];
    },
  };
}
