// Withdrawals, approvals and settles that release 0.5.0 has begun.
import assert from 'node:assert/strict';

import { reconcile } from '../../e2e/files/support.js';
import { hire, outcome, unique } from '../../e2e/staff/desk.js';
import { moneyOf } from '../../e2e/support/money.js';

export async function moneyCases(home) {
  const { post, send, play, settle, finalize, hold, refusedHold, listed } = moneyOf(home);
  const [agent, boss] = [await hire(home, '1'), await hire(home, '100000')];

  return {
    async 'a refused payout is reported as paid'(player) {
      const id = await refusedHold(player, '50');
      return [() => send('gateway', `withdrawals/${id}/confirm`, { paid: true }), 50, ['withdrawal_forced']];
    },
    async 'a refused payout is cancelled'(player) {
      const id = await refusedHold(player, '50');
      return [() => send('gateway', `withdrawals/${id}/cancel`, {}), 100, ['withdrawal_in_doubt']];
    },
    async 'a cancelled withdrawal is reported as paid'(player) {
      const id = await hold(player, '50');
      await send('gateway', `withdrawals/${id}/cancel`, {});
      return [() => send('gateway', `withdrawals/${id}/confirm`, { paid: true }), 50, ['withdrawal_forced']];
    },
    async 'a waiting cancellation meets a new confirmation'(player) {
      const id = await refusedHold(player, '50');
      const approval = await agent.ask(`withdrawals/${id}/cancel`, { not_paid: true, reason: 'checked' });
      return [async () => {
        await post('gateway', `withdrawals/${id}/confirm`, {});
        assert.equal(outcome(await boss.approve(approval)), 'stale');
      }, 50, []];
    },
    async 'a confirmed payout returns'(player) {
      const id = await hold(player, '50');
      await send('gateway', `withdrawals/${id}/confirm`, {});
      return [() => send('platform', `withdrawals/${id}/return`, { id: unique('back'), amount: '50' }), 100, []];
    },
    async 'the win of a settle comes after a further bet'(player) {
      await play('bets', player, '5');
      await settle(player, 'r', '200');
      await play('bets', player, '5');
      return [async () => {
        const { id, available } = await play('wins', player, '200');
        assert.equal(Number(available), 290);
        await send('platform', `wins/${id}/release`, { provider: 'demo', missing_win: true });
      }, 290, []];
    },
    async 'a win that was paid after a final settle stays listed until that is voided'(player) {
      await play('bets', player, '10');
      const paid = await settle(player, 'r', '200');
      await finalize(player);
      const win = await play('wins', player, '200');
      return [async () => {
        const lines = ['id,type,player,currency,amount', `${win.id},win,${player},EUR,200`];
        const mismatches = async () => (await reconcile(home, { provider: 'demo', limit: 1000 }, lines)).differences
          .filter((each) => each.player === player && each.kind === 'mismatched').map(({ fields }) => fields);
        assert.deepEqual([(await listed(player)).map(([kind]) => kind), await mismatches()], [['win_after_final'], [['settle']]]);
        await send('platform', `transactions/${paid.id}/void`, { provider: 'demo', reason: 'it came' });
        assert.deepEqual(await mismatches(), []);
      }, 290, []];
    },
  };
}
