// Wins, withdrawals and breaks that release 0.6.0 has begun.
import assert from 'node:assert/strict';

import { outcome, payment, unique } from '../../e2e/staff/desk.js';
import { DAY_MS, moneyOf } from '../../e2e/support/money.js';

export async function moneyCases(home) {
  const { post, send, read, update, money, release, takeBreak, spentWin, correct, funds, listed } = moneyOf(home);
  const inDays = (days) => new Date(Date.now() + days * DAY_MS).toISOString();
  await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:500');
  await home.ctlOk('rule-set', 'add', 'strict', '--return-wait-s', '604800');

  return {
    async 'a spent win is corrected'(player) {
      const win = await spentWin(player);
      return async () => {
        await release(player, await correct(player, win, '900'));
        assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
      };
    },
    async 'a write-off beside a held win is listed, so that staff can take it back'(player) {
      const held = await correct(player, await spentWin(player), '900');
      return async () => {
        assert.deepEqual(await listed(player), [['shortfall', 1000], ['held_win', 900]]);
        await update(player, { frozen: true });
        await release(player, held);
        await send('platform', 'corrections', money(player, '-900', { reason: 'written off beside a held win' }));
        assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
      };
    },
    async 'a held win is corrected, and gives room under a loss limit once'(player) {
      await update(player, { limits: [{ kind: 'loss', period: 'month', currency: 'EUR', amount: '50' }] });
      await send('gateway', 'deposits', payment(player, '1000'));
      const { id } = await send('provider', 'wins', money(player, '1000'));
      return async () => {
        await release(player, await correct(player, id, '900'));
        for (let staked = 0; staked < 950; staked += 50) await send('provider', 'bets', money(player, '50'));
        assert.equal(outcome(await post('provider', 'bets', money(player, '1'))), 'limit_reached');
      };
    },
    async 'a withdrawal beside a debt is checked'(player) {
      const deposit = await send('gateway', 'deposits', payment(player, '500'));
      const { id } = await send('gateway', 'withdrawals', payment(player, '500'));
      await send('gateway', 'chargebacks', { ...payment(player, '500'), original: deposit.id });
      return async () => {
        assert.equal(outcome(await post('gateway', `withdrawals/${id}/confirm`, { check_debt: true })), 'player_in_debt');
        await send('gateway', `withdrawals/${id}/cancel`, {});
        assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
      };
    },
    async 'a break is extended'(player) {
      await takeBreak(player, inDays(1));
      return async () => {
        const end = inDays(30);
        assert.equal((await takeBreak(player, end)).body.until, end);
      };
    },
    async 'a copied exclusion gets the stricter terms when it is sent again'(player) {
      const [other, exclusion] = [unique('player'), { status: 'self_excluded', until: inDays(60) }];
      await send('platform', 'players', { id: other, rule_set: 'strict', same_person_as: player });
      await update(player, exclusion);
      return async () => {
        assert.equal((await read(`players/${other}`)).return_wait_s, undefined);
        await update(player, exclusion);
        assert.equal((await read(`players/${other}`)).return_wait_s, 604800);
      };
    },
    async 'a repeated import excludes the 17th account'(player) {
      const others = Array.from({ length: 16 }, () => ({ id: unique('player'), same_person_as: player }));
      const file = { players: [{ id: player, status: 'self_excluded' }, ...others] };
      await send('platform', 'imports/players', file);
      return async () => {
        assert.equal((await read(`players/${others[15].id}`)).status, 'active');
        await send('platform', 'imports/players', file);
        assert.equal((await read(`players/${others[15].id}`)).status, 'self_excluded');
      };
    },
  };
}
