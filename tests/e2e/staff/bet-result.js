// The cases of the void of a bet without a round, for any cluster that has the player's shard.
import assert from 'node:assert/strict';

import { moneyOf } from '../support/money.js';
import { balance, hire, outcome, payment, read, unique } from './desk.js';

/**
 * Each case has a new player on `shard`, who has 100 and bets 50 without a round.
 * @returns {Promise<Record<string, () => Promise<void>>>} By name.
 */
export async function betResultCases(cluster, shard) {
  const { post, send, money } = moneyOf(cluster);
  const { feature_level: level } = await cluster.ok('operator', 'GET', `/v1/cluster?shard=${shard}`);
  const [agent, boss] = [await hire(cluster, '0'), await hire(cluster, '100000')];
  const [shared, scoped] = [unique('shared'), unique('scoped')];
  for (const [id, more] of [[shared, {}], [scoped, { ids_scope: 'player' }]]) {
    await send('operator', 'providers', { id, require_session: false, max_win: [{ currency: 'EUR', amount: '1000' }], ...more });
    cluster.keys[id] = (await send('operator', 'keys', { key: id, principal: id, role: 'provider' })).credential;
  }

  async function bet(provider = shared, more = {}) {
    const player = unique('player');
    const id = provider === scoped ? 'same-id' : unique('bet');
    const ofStaff = { provider, player, reason: 'stuck' };
    await send('platform', 'players', { id: player, shard });
    await send('gateway', 'deposits', payment(player, '100'));
    const { seq } = await send(provider, 'bets', money(player, '50', { id, ...more }));
    return {
      id,
      seq,
      player,
      ofStaff,
      win: (amount, fields) => send(provider, 'wins', money(player, amount, { bet: id, ...more, ...fields })),
      ask: () => agent.ask(`transactions/${id}/void`, ofStaff),
      has: async (amount) => assert.equal(await balance(cluster, player), amount),
    };
  }

  async function assertRefused(approval) {
    const { body } = await boss.post(`approvals/${approval}/approve`, { reason: 'checked', seen: '' });
    assert.deepEqual([body.code, body.notices.map(({ code }) => code)], ['notices', ['has_result']]);
    assert.equal((await read(cluster, approval)).status, 'pending');
    assert.equal(outcome(await boss.reject(approval)), 200);
  }

  const assertApproved = async (approval) => assert.equal((await boss.approve(approval)).body.status, 'approved');

  const refusedAfter = (provider, amount, left) => async () => {
    const stuck = await bet(provider);
    const approval = await stuck.ask();
    await stuck.win(amount);
    await assertRefused(approval);
    await stuck.has(left);
  };

  const approvedAfter = (happen) => async () => {
    const stuck = await bet();
    const approval = await stuck.ask();
    await happen(stuck);
    await assertApproved(approval);
    await stuck.has(100);
  };

  return {
    'a win since the request stops the approval': refusedAfter(shared, '80', 130),
    'a win of zero stops it': refusedAfter(shared, '0', 50),
    'a held win stops it': refusedAfter(shared, '2000', 2050),
    async 'with ids per player, only the player’s own win stops it'() {
      await refusedAfter(scoped, '80', 130)();
      const [stuck, other] = [await bet(scoped), await bet(scoped)];
      const approval = await stuck.ask();
      await other.win('80');
      await assertApproved(approval);
    },
    'a rejected win does not stop it': approvedAfter(async ({ id, player }) => {
      const win = money(player, '80', { bet: id });
      await send(shared, 'rollbacks', { id: unique('undo'), player, currency: 'EUR', original: win.id });
      assert.ok((await post(shared, 'wins', win)).status >= 400);
    }),
    'a win that was rolled back does not stop it': approvedAfter(async ({ win, player }) =>
      send(shared, 'rollbacks', { id: unique('undo'), player, currency: 'EUR', original: (await win('80')).id })),
    'a voided win does not stop it': approvedAfter(async ({ win, ofStaff }) =>
      send('platform', `transactions/${(await win('80')).id}/void`, ofStaff)),
    async 'a win of zero from before the request can be passed'() {
      const stuck = await bet();
      await stuck.win('0');
      await assertApproved(await stuck.ask());
      await stuck.has(100);
    },
    async 'a repeated approval gets its first result after a later win'() {
      const stuck = await bet();
      const approval = await stuck.ask();
      await assertApproved(approval);
      await post(shared, 'wins', money(stuck.player, '80', { bet: stuck.id }));
      const before = await balance(cluster, stuck.player);
      await assertApproved(approval);
      await stuck.has(before);
    },
    async 'with a round, the request ends as failed'() {
      const stuck = await bet(shared, { round: 'r' });
      const approval = await stuck.ask();
      await stuck.win('80');
      assert.equal(outcome(await boss.approve(approval)), 'stale');
      assert.equal((await read(cluster, approval)).status, 'failed');
    },
    async 'from level 10, a bet’s win must be voided first'() {
      const stuck = await bet();
      const win = await stuck.win('80');
      const { code, stderr } = await cluster.ctl('transaction', 'void', stuck.id, '--provider', shared, '--reason', 'stuck', '--if-seq', stuck.seq);
      assert.deepEqual([code, /already_settled/.test(stderr)], level < 10 ? [0, false] : [1, true], stderr);
      await send('platform', `transactions/${win.id}/void`, { ...stuck.ofStaff, if_seq: win.seq });
      await send('platform', `transactions/${stuck.id}/void`, stuck.ofStaff);
      await stuck.has(100);
    },
  };
}
