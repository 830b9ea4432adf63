// Refunds and disputes of unallocated payments count in their own columns, and reconcile.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { brief, reconcile } from '../files/support.js';
import { startCluster } from '../support/cluster.js';
import { Stripe, dispute, partlyWon, payment, refund } from '../support/providers/stripe.js';
import { allRows } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const [node] = cluster.nodes;
after(() => cluster.stop());
await cluster.addPlayer('ann');

/** A new gateway that has received payment `pi` of 100. */
async function paid(player) {
  const stripe = await new Stripe(cluster).create();
  const gateway = stripe.id;
  const send = async (...events) => {
    for (const event of events) assert.equal(await stripe.deliver(event), 200);
  };
  await send(payment('pi', player, 10000));
  return {
    send,
    staff: (action, more) =>
      cluster.ok('platform', 'POST', `/v1/unallocated/pi/${action}`, { gateway, ...more }),
    differences: async (...rows) =>
      brief(await reconcile(cluster, { gateway, currency: 'EUR' }, ['id,type,amount', ...rows])),
    async expect(figures) {
      const [row] = await allRows(node, 'payments', { gateway, group_by: 'currency' });
      const names = ['deposits', 'unallocated', 'refunds', 'chargebacks'];
      const moved = names.map((name) => [name, Number(row[name])]).filter(([, sum]) => sum);
      assert.deepEqual(Object.fromEntries(moved), figures);
      const accounts = await allRows(node, 'trial-balance', { group_by: 'name' });
      assert.equal(Number(accounts.find(({ name }) => name === gateway).balance) + Number(row.net), 0);
    },
  };
}

async function countsEachMovement() {
  const { send, staff, expect } = await paid();
  const liability = () => allRows(node, 'liability', { group_by: 'currency' });
  const before = await liability();
  await send(dispute('dp', 'pi', 6000), refund('re', 'pi', 1000));
  await expect({ unallocated: 100, refunds: 10, chargebacks: 60 });
  assert.deepEqual(await liability(), before);
  await staff('refund');
  await expect({ unallocated: 100, refunds: 40, chargebacks: 60 });
  await send(refund('confirmed', 'pi', 3000), refund('re', 'pi', 1000, 'failed'));
  await send(dispute('dp', 'pi', 6000, 'funds_reinstated'));
  await expect({ unallocated: 100, refunds: 30 });
  await staff('assign', { player: 'ann' });
  await expect({ deposits: 70, unallocated: 30, refunds: 30 });
}

test('each movement counts', countsEachMovement);

for (const [column, player] of [['deposits', 'ann'], ['unallocated']]) {
  test(`a dispute is reversed in parts: ${column}`, async () => {
    const { send, expect, differences } = await paid(player);
    await send(dispute('dp', 'pi', 10000), partlyWon('dp', 'pi', 10000, [-10000, 3000]));
    await expect({ [column]: 100, chargebacks: 70 });
    await send(dispute('dp', 'pi', 10000, 'funds_reinstated'));
    await expect({ [column]: 100 });
    const rows = ['pi,deposit,100', 'dp,chargeback,100', 'dp,reversal,30'];
    assert.deepEqual(await differences(...rows), ['missing_in_file dp']);
    assert.deepEqual(await differences(...rows, 'dp,reversal,70'), []);
  });
}
