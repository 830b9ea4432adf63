// The explicit state of bets, rounds and payments, in the API and in florinctl.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Stripe, dispute, partlyWon, payment, refund } from '../support/providers/stripe.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('ann', '100');

const read = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
const play = (path, id, more) =>
  cluster.ok('provider', 'POST', `/v1/${path}`, { id, player: 'ann', currency: 'EUR', ...more });
const bet = (id, round) => play('bets', id, { round, amount: '1' });
const win = (id, more) => play('wins', id, { amount: '2', ...more });
const staff = (path, body) => cluster.ok('platform', 'POST', `/v1/${path}`, { reason: 'x', ...body });
const end = (round, how) =>
  staff(`rounds/${round}/${how}`, { id: `${how}-${round}`, provider: 'demo', player: 'ann' });

/** Search, the lookup and a bet's round all give the state of each id. */
async function expect(states) {
  for (const [id, state] of Object.entries(states)) {
    const { transactions: [entry], rounds: [round] } = await read(`search?q=${id}`);
    const views = [entry ?? round, await read(`${entry ? 'transactions' : 'rounds'}/${id}`)];
    if (entry?.round) {
      views.push((await read(`rounds/${entry.round}`)).transactions.find((e) => e.id === id));
    }
    for (const view of views) assert.equal(view.lifecycle, state, id);
  }
}

test('bets and their round', async () => {
  await bet('b1', 'r');
  await win('prize', { round: 'r', kind: 'promo' });
  await expect({ b1: 'open', r: 'waiting' });
  await win('w1', { bet: 'b1' });
  await expect({ b1: 'settled', w1: undefined, r: 'settled' });
  await play('rollbacks', 'u1', { original: 'w1' });
  await expect({ b1: 'open', w1: 'reversed', r: 'waiting' });
  await win('w2', { round: 'r' });
  await bet('b2', 'r');
  await expect({ b1: 'settled', b2: 'open', r: 'waiting' });
  assert.match(await cluster.ctlOk('round', 'show', 'r'), /lifecycle\W+waiting[^]* b1 .* settled/);
  await end('r', 'void');
  await expect({ b1: 'reversed', b2: 'reversed', r: 'voided' });

  await win('early', { bet: 'late' });
  await bet('late');
  await bet('alone');
  await expect({ late: 'settled', alone: 'open' });
});

test('payments', async () => {
  const stripe = await new Stripe(cluster).create();
  const steps = [
    [payment('pi', 'ann', 1000), { pi: 'credited' }],
    [dispute('dp', 'pi', 1000), { pi: 'returned', dp: 'debited' }],
    [partlyWon('dp', 'pi', 1000, [-1000, 300]), { pi: 'partly_returned', dp: 'partly_reversed' }],
    [dispute('dp', 'pi', 1000, 'funds_reinstated'), { pi: 'credited', dp: 'reversed' }],
    [payment('lost', 'nobody', 1000), { lost: 'open' }],
    [refund('re', 'lost', 1000), { lost: 'refunded' }],
    [refund('re', 'lost', 1000, 'failed'), { lost: 'open' }],
  ];
  for (const [event, states] of steps) {
    assert.equal(await stripe.deliver(event), 200);
    await expect(states);
  }
  await staff('unallocated/lost/assign', { gateway: stripe.id, player: 'ann' });
  await expect({ lost: 'assigned' });
});
