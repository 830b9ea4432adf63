// Business that begins at level 2, and whose last step level 3 corrects.
//
// A case takes a Desk whose player is not on the home shard. It prepares, and returns its last
// step, which runs at level 9 and gives `result`.
import assert from 'node:assert/strict';

import { Beexar } from '../../e2e/support/providers/beexar.js';
import { Hub88 } from '../../e2e/support/providers/hub88.js';
import { Slotegrator } from '../../e2e/support/providers/slotegrator.js';
import {
  dispute, partialCapture, payment, refund, refundCreated,
} from '../../e2e/support/providers/stripe.js';
import { maxWin } from './desk.js';

export const CORRECTED = {
  'the rollback of a win that repaid debt': {
    result: -100,
    async prepare(d) {
      await d.startPlay();
      await d.runIntoDebt();
      await d.win('w', 100);
      return () => d.rollback('w').then(() => d.net());
    },
  },

  'a rollback list with a spent win before its bet': {
    result: 0,
    async prepare(d) {
      const beexar = await d.startPlay({ shortfall: 'clamp' }, Beexar);
      await beexar.betwin(d.wallet, [['bet', 'b', '100'], ['win', 'w', '100']]);
      await beexar.betwin(d.wallet, [['bet', 'lost', '100']], { round_id: 'other' });
      return () => beexar.rollback(d.wallet, [['x', 'w'], ['y', 'b']]).then(() => d.net());
    },
  },

  'undoing one of two reversals of a bet': {
    result: 100,
    async prepare(d) {
      const client = await d.startPlay({}, Slotegrator);
      await client.bet(d.wallet, 'b', '40');
      await client.refund(d.wallet, 'r', 'b', '40');
      await client.rollback(d.wallet, 'x', [['bet', 'b', '40']]);
      return () => client.rollback(d.wallet, 'y', [['refund', 'r', '40']]).then(() => d.net());
    },
  },

  'voiding a round whose win names only the bet': {
    result: 100,
    async prepare(d) {
      await d.startPlay();
      await d.bet('b', 10, { round: 'r' });
      await d.win('w', 50, { bet: 'b' });
      return () => d.staff('rounds/r/void', { id: d.player }).then(() => d.net());
    },
  },

  'a bet at the loss limit while a win is held': {
    result: 'limit_reached',
    async prepare(d) {
      await d.startPlay(maxWin(500));
      await d.limitLoss(50);
      await d.bet('b', 50);
      return () => d.win('w', 5000).then(() => d.bet('more', 50));
    },
  },

  'a win and its rollback after a move west': {
    result: 50,
    async prepare(d) {
      await d.startPlay();
      await d.limitLoss(100, 'day');
      await d.setPlayer({ time_zone: 'Pacific/Kiritimati' });
      await d.setPlayer({ time_zone: 'Pacific/Pago_Pago' }); // 25 hours: always another date
      await d.bet('b', 50);
      return async () => {
        await d.win('w', 40);
        await d.rollback('w');
        return d.lossUsed();
      };
    },
  },

  'an adjustment above max_win': {
    result: 100,
    async prepare(d) {
      await d.startPlay(maxWin(500));
      return async () => {
        const items = [{ type: 'adjust', id: 'a', amount: '5000' }];
        assert.equal(await d.play('transactions', { id: 't', items }), 'ok');
        return (await d.funds()).available;
      };
    },
  },

  'the win of a bet from before require_session': {
    result: 'ok',
    async prepare(d) {
      await d.startPlay();
      await d.bet('b', 10);
      await d.setProvider({ profile: 'strict' });
      return () => d.win('w', 20, { bet: 'b' });
    },
  },

  'a free bet retried after debit_free_bets changed': {
    result: 'RS_OK',
    async prepare(d) {
      const hub88 = await d.startPlay({}, Hub88);
      const bet = async () => (await hub88.bet(d.wallet, 'b', 100_000, { is_free: true })).status;
      await bet();
      await d.setProvider({ dialect: { debit_free_bets: true } });
      return bet;
    },
  },

  'close_round retried after a dialect reopened the round': {
    result: 'ok',
    async prepare(d) {
      const client = await d.startPlay({}, Slotegrator);
      const items = [{ type: 'bet', id: 'b', amount: '1' }];
      const close = () => d.play('transactions', { id: 't', items, round: 'r', close_round: true });
      await close();
      await client.bet(d.wallet, 'again', '1', { round_id: 'r' });
      return close;
    },
  },

  'a second win, after the first came before its bet': {
    result: 'already_settled',
    async prepare(d) {
      await d.startPlay();
      return async () => {
        await d.win('w', 5, { bet: 'b' });
        await d.bet('b', 10);
        await d.setProvider({ settlement: 'once' });
        return d.win('second', 5, { bet: 'b' });
      };
    },
  },

  "Stripe's report of a dispute that the platform could not book": {
    result: -5,
    async prepare(d) {
      const deliver = await d.startPayments();
      await deliver(payment(d.paymentId, d.player, 100_00));
      return async () => {
        const id = `dp_${d.player}`;
        assert.notEqual(await d.pay('chargebacks', id, 105, { original: d.paymentId }), 'ok');
        await d.stripe.deliver(dispute(id, d.paymentId, 105_00));
        return d.net();
      };
    },
  },

  'the release of the uncaptured part of a payment': {
    result: 60,
    async prepare(d) {
      const deliver = await d.startPayments();
      return async () => {
        await deliver(partialCapture(d.paymentId, d.player, 60_00, 100_00, 'req_1'));
        await deliver(refundCreated('re', d.paymentId, 40_00, 'req_1'));
        return d.net();
      };
    },
  },

  'a staff refund that Stripe reports as failed before pending': {
    result: 'open',
    async prepare(d) {
      const deliver = await d.startPayments();
      await deliver(payment(d.paymentId, undefined, 100_00));
      assert.equal(await d.resolve('refund'), 'ok');
      return async () => {
        await deliver(...['failed', 'pending'].map((is) => refund('re', d.paymentId, 100_00, is)));
        return (await d.unallocated()).status;
      };
    },
  },

  "the platform's report of a payment that is unallocated on another shard": {
    result: 0,
    async prepare(d) {
      const deliver = await d.startPayments();
      await deliver(payment(d.paymentId, undefined, 100_00));
      return () => d.pay('deposits', d.paymentId, 100).then(() => d.net());
    },
  },
};
