// Business that begins at feature level 2. Each case returns the part that runs after the upgrade.
import assert from 'node:assert/strict';

import { GAMES } from '../../e2e/support/providers/games.js';
import { Slotegrator } from '../../e2e/support/providers/slotegrator.js';
import { dispute, payment, refund } from '../../e2e/support/providers/stripe.js';
import { maxWin } from './desk.js';

const dialectBets = (game) => async (d) => {
  const client = await d.startPlay({}, game.Client);
  const play = async (...calls) => {
    for (const [call, id, cents] of calls) {
      const body = await game[call](client, d.wallet, id, cents);
      assert.ok(game.accepted(body), `${call} ${id}: ${JSON.stringify(body)}`);
    }
  };
  const before = [['bet', 'a', 100], ['bet', 'b', 200], ['bet', 'c', 400], ['win', 'c', 800]];
  await play(...before, ['rollback', 'late', 3200]);
  return async () => {
    await play(...before, ['win', 'a', 1600], ['rollback', 'b', 200]);
    await game.bet(client, d.wallet, 'late', 3200);
    assert.equal(await d.net(), 100 - 1 - 4 + 8 + 16);
  };
};

export const UNFINISHED = {
  ...Object.fromEntries(Object.entries(GAMES).map(([name, game]) => [name, dialectBets(game)])),

  async 'native bets'(d) {
    await d.startPlay({ settlement: 'once' });
    await d.limitLoss(100);
    for (const id of ['open', 'undone', 'won']) await d.bet(id, 10, { round: 'r' });
    await d.win('w', 1, { bet: 'won' });
    assert.equal(await d.win('early', 9, { bet: 'late' }), 'invalid_bet');
    return async () => {
      assert.equal(await d.win('w', 1, { bet: 'won' }), 'ok');
      assert.equal(await d.win('again', 1, { bet: 'won' }), 'already_settled');
      await d.win('v', 2, { bet: 'open' });
      await d.rollback('undone');
      await d.bet('late', 4, { round: 'r' });
      assert.equal(await d.win('early', 9, { bet: 'late' }), 'invalid_bet');
      assert.deepEqual([await d.net(), await d.lossUsed()], [79, 21]);
      await d.staff('rounds/r/void', { id: d.player });
      assert.deepEqual([await d.net(), await d.lossUsed()], [100, 0]);
    };
  },

  async 'held wins, which the loss limit has already counted'(d) {
    await d.startPlay(maxWin(5));
    await d.limitLoss(100);
    await d.bet('b', 90);
    for (const id of ['released', 'voided', 'undone', 'both']) await d.win(id, 10);
    return async () => {
      await d.staff('wins/released/release');
      await d.staff('transactions/voided/void');
      await d.rollback('undone');
      await d.staff('wins/both/release');
      await d.rollback('both');
      assert.deepEqual(await d.funds(), { balance: 20, available: 20, debt: 0 });
      assert.equal(await d.lossUsed(), 80);
    };
  },

  async 'a refunded bet'(d) {
    const client = await d.startPlay({}, Slotegrator);
    const undo = (action, id) =>
      client.rollback(d.wallet, `undo-${id}`, [[action, id, '40']]).then(() => d.net());
    await client.bet(d.wallet, 'b', '40');
    await client.refund(d.wallet, 'first', 'b', '40');
    return async () => {
      await client.refund(d.wallet, 'second', 'b', '40');
      assert.equal(await undo('refund', 'first'), 100);
      assert.equal(await undo('refund', 'second'), 60);
      assert.equal(await undo('bet', 'b'), 100);
    };
  },

  async 'a reinstated stake that the house partly covered'(d) {
    const client = await d.startPlay({ shortfall: 'clamp' }, Slotegrator);
    await client.bet(d.wallet, 'b', '40');
    await client.refund(d.wallet, 'r', 'b', '40');
    await d.bet('lost', 90);
    await client.rollback(d.wallet, 'x', [['refund', 'r', '40']]);
    return async () => {
      await d.staff('transactions/b/void');
      assert.equal(await d.net(), 10);
    };
  },

  async 'a debt'(d) {
    await d.startPlay();
    await d.runIntoDebt();
    await d.win('old', 30);
    return async () => {
      await d.win('new', 80);
      await d.rollback('old');
      assert.deepEqual(await d.funds(), { balance: 0, available: 0, debt: 20 });
      assert.equal(await d.post('platform', `chargebacks/cb_${d.player}/reverse`), 'ok');
      assert.deepEqual(await d.funds(), { balance: 80, available: 80, debt: 0 });
    };
  },

  async 'a payment with a refund, a dispute and a withdrawal'(d) {
    const deliver = await d.startPayments();
    const id = d.paymentId;
    const events = [payment(id, d.player, 100_00), refund('re', id, 30_00), dispute('dp', id, 900)];
    await deliver(...events);
    await d.pay('withdrawals', d.player, 5);
    return async () => {
      await deliver(...events, payment(id, undefined, 100_00));
      assert.equal(await d.pay('deposits', id, 100), 'ok');
      assert.equal(await d.net(), 61);
      await deliver(refund('re', id, 30_00, 'failed'), dispute('dp', id, 900, 'funds_reinstated'));
      assert.equal(await d.post('platform', `withdrawals/${d.player}/confirm`), 'ok');
      assert.equal(await d.net(), 95);
    };
  },

  async 'a deposit that is reported again for a player of another shard'(d) {
    await d.startPayments();
    const player = `other-${d.player}`;
    await d.post('platform', 'players', { id: player, shard: 'home' });
    await d.pay('deposits', d.paymentId, 100);
    return async () => {
      assert.equal(await d.pay('deposits', d.paymentId, 100, { player }), 'idempotency_conflict');
    };
  },

  async 'a payment that is unallocated on another shard'(d) {
    const deliver = await d.startPayments();
    const events = [payment(d.paymentId, undefined, 100_00), refund('re', d.paymentId, 30_00)];
    await deliver(...events);
    assert.equal(await d.resolve('assign'), 'shard_conflict');
    return async () => {
      assert.equal(await d.resolve('assign'), 'ok');
      await deliver(...events, dispute('dp', d.paymentId, 20_00));
      assert.deepEqual([await d.net(), (await d.unallocated()).status], [50, 'assigned']);
    };
  },

  async 'a payment that level 2 booked on two shards'(d) {
    const deliver = await d.startPayments();
    await deliver(payment(d.paymentId, undefined, 100_00));
    await d.pay('deposits', d.paymentId, 100);
    return async () => {
      await d.resolve('assign');
      assert.equal(await d.net(), 100);
    };
  },
};
