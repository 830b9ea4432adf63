// Providers' ids of any shape work, and staff can use them as the provider quotes them.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { ALL_GAMES, ALL_PROVIDERS } from '../support/providers/games.js';
import { staffOf } from '../support/providers/staff.js';
import { Stripe, payment, refund } from '../support/providers/stripe.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const long = (suffix) => `${'y'.repeat(250)}${suffix}`;
const IDS = [
  ...['x', 'X', ' x', 'x ', '..', 'a/b?c#d%41+&=', 'é😀', 'q"\\', 't\tn\n'],
  ...[128, 129, 2000, 2001].map((length) => 'y'.repeat(length)),
];

for (const [name, game] of Object.entries(ALL_PROVIDERS)) {
  test(`${name}: odd and long ids stay distinct, repeat, roll back and are found`, async () => {
    const client = await new game.Client(cluster).create();
    const wallet = await client.newWallet('1');
    for (const id of IDS) {
      const balances = [];
      for (const call of [game.bet, game.bet, game.rollback]) {
        balances.push(game.cents(await call(client, wallet, id, 10)));
      }
      assert.deepEqual(balances, [90, 90, 100], id);
      assert.equal((await staffOf(client).transaction(game.betId?.(id) ?? id)).type, 'bet');
    }
  });
}

test('florinctl voids a bet and a round by their over-long ids', async () => {
  const { Client, bet } = ALL_GAMES.beexar;
  const client = await new Client(cluster).create();
  const wallet = await client.newWallet('5');
  await bet(client, wallet, long(1), 100);
  await bet(client, wallet, long(2), 200);

  const options = ['--provider', client.id, '--player', wallet.player, '--reason', 'stuck'];
  await cluster.ctlOk('transaction', 'void', long(1), ...options);
  await cluster.ctlOk('round', 'void', 'ticket-1', long(2), ...options);
  assert.equal(await staffOf(client).net(wallet), 5);
  assert.equal((await cluster.ctl('transaction', 'void', long(3), ...options)).code, 1);
});

test('florinctl assigns a payment and reverses a refund by their over-long ids', async () => {
  const stripe = await new Stripe(cluster).create();
  await cluster.addPlayer('alice');
  await stripe.deliver(payment(long('pi'), 'nobody', 500));
  await cluster.ctlOk('unallocated', 'assign', stripe.id, long('pi'), 'alice', '--reason', 'typo');
  await stripe.deliver(refund(long('re'), long('pi'), 100));
  await cluster.ctlOk('refund', 'reverse', long('re'), '--gateway', stripe.id);
  await stripe.deliver(refund(long('re'), long('pi'), 100, 'failed'));
  assert.equal(await staffOf(stripe).net({ player: 'alice' }), 5);
  assert.equal((await cluster.ctl('refund', 'reverse', long('x'), '--gateway', stripe.id)).code, 1);
});
