// Business that begins at feature level 3. Each case returns the part that runs at level 9.
import assert from 'node:assert/strict';

/** Bets 10 in round r, and has staff settle it for 50. */
async function settleRound(d, policies) {
  await d.startPlay(policies);
  await d.bet('b', 10, { round: 'r' });
  await d.staff('rounds/r/settle', { id: d.player, currency: 'EUR', amount: '50' });
}

const assertFunds = async (d, balance, available) =>
  assert.deepEqual(await d.funds(), { balance, available, debt: 0 });

export const BEGUN_AT_LEVEL_3 = {
  async 'a settle that is partly replaced'(d) {
    await settleRound(d);
    await d.win('first', 20, { bet: 'b' });
    return async () => {
      await d.bet('other', 10, { round: 'other' });
      await d.win('same amount', 50, { bet: 'other' });
      await assertFunds(d, 180, 180);
      await d.win('second', 45, { bet: 'b' });
      await assertFunds(d, 195, 195);
      await d.rollback('first');
      await assertFunds(d, 180, 180);
    };
  },

  async 'a win that is held beside a settle'(d) {
    await settleRound(d);
    await d.win('unnamed', 50);
    await assertFunds(d, 190, 140);
    return async () => {
      await assertFunds(d, 190, 140);
      await d.staff(`transactions/${d.player}:settle/void`);
      await d.staff('wins/unnamed/release');
      await assertFunds(d, 140, 140);
    };
  },

  async 'a settle under review_settles whose win never comes'(d) {
    await settleRound(d, { review_settles: true });
    return async () => {
      await d.win('held', 1);
      await d.staff('rounds/r/settle/final');
      await d.win('paid', 2);
      await assertFunds(d, 143, 142);
    };
  },

  async 'free spins without a reference'(d) {
    await d.startPlay();
    const terms = { wagering: 10, expires_s: 3600, max_conversion: '20', free_spins: { provider: d.provider } };
    assert.equal(await d.post('platform', 'bonuses', { ...d.wallet, id: d.player, amount: '0', ...terms }), 'ok');
    await d.win('first', 3, { kind: 'freespin' });
    return async () => {
      assert.equal(await d.win('second', 4, { kind: 'freespin', spins: 'unknown' }), 'ok');
      const bonus = await d.get(`players/${d.player}/bonuses/${d.player}`);
      assert.deepEqual([Number(bonus.funds), Number(bonus.required), await d.net()], [7, 70, 100]);
    };
  },

  async 'a withdrawal whose confirmation awaits approval'(d, { agent, boss }) {
    await d.startPlay();
    const withdrawal = { gateway: 'bank', player: d.player };
    assert.equal(await d.pay('withdrawals', d.player, 60, { gateway: 'bank', expires_s: 3600 }), 'ok');
    const approval = await agent.ask(`withdrawals/${d.player}/confirm`, withdrawal);
    const expiry = async () =>
      (await d.get(`withdrawals?player=${d.player}&status=pending`)).withdrawals[0].expires_at;
    assert.ok(await expiry());
    return async () => {
      assert.equal(await expiry(), undefined);
      assert.equal(await d.post('platform', `withdrawals/${d.player}/cancel`, withdrawal), 'confirmation_waiting');
      assert.equal((await boss.approve(approval)).body.status, 'approved');
      await assertFunds(d, 40, 40);
    };
  },
};
