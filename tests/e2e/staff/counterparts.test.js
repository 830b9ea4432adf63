// What providers and gateways can read of staff's actions, on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { hire, payment } from './desk.js';

const home = await startCluster({ nodes: 1 });
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
await site.addShard('s2');
await home.ok('operator', 'PATCH', '/v1/gateways/bank', { shared_ids: true });
const agent = await hire(home, '100', { principal: 'secret-agent' });
const boss = await hire(home, '0', { principal: 'secret-boss' });

const reason = 'secret: suspected collusion with dealer';
const NEUTRAL = { actor: 'operator', key: 'operator', reason: 'Entered by the operator.' };
const texts = (entry) => ({ actor: entry.actor, key: entry.key, reason: entry.reason });
const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);

/** A counterpart's request, whose response must have none of staff's texts. */
async function ask(who, method, path, body) {
  const response = await home.ok(who, method, `/v1/${path}`, body);
  assert.doesNotMatch(JSON.stringify(response), /secret/, path);
  return response;
}

for (const shard of ['home', 's2']) {
  test(`a provider reads neutral texts, on the shard ${shard}`, async () => {
    const player = `pat-${shard}`;
    await site.addPlayer(player, shard, '100');
    const money = { player, currency: 'EUR' };
    const play = (type, id, amount, round) => post('provider', type, { id: `${id}-${shard}`, ...money, amount, round });
    const about = { provider: 'demo', player, reason, metadata: { case: 'secret-7' } };
    for (const round of ['won', 'voided', 'closed', 'settled']) await play('bets', `b-${round}`, '1', round);
    await play('wins', 'w', '500', 'won');
    await boss.approve(await agent.ask(`transactions/w-${shard}/void`, about));
    await post(agent.credential, 'rounds/voided/void', { id: `v-${shard}`, ...about });
    await post('platform', 'rounds/closed/close', { id: `c-${shard}`, ...about });
    await post(agent.credential, 'rounds/settled/settle', { id: `s-${shard}`, ...money, amount: '2', ...about });
    await post(agent.credential, 'rounds/settled/settle/final', about);

    for (const round of ['won', 'voided', 'closed', 'settled']) {
      const { transactions } = await ask('provider', 'GET', `rounds/${round}?player=${player}`);
      assert.deepEqual(texts({ actor: NEUTRAL.actor, ...transactions.at(-1) }), NEUTRAL, round); // a round's end has no actor
      for (const { id } of transactions.filter(({ actor }) => actor)) await ask('provider', 'GET', `transactions/${id}?player=${player}`);
    }
    const undo = { id: `undo-${shard}`, ...money, original: `w-${shard}` };
    await ask('provider', 'POST', 'rollbacks', undo);
    await ask('provider', 'POST', 'batches', { transactions: [{ type: 'rollback', ...undo }] });
    const real = await home.ok('auditor', 'GET', `/v1/transactions/w-${shard}:void`);
    assert.deepEqual([texts(real), real.approver], [{ actor: 'secret-agent', key: agent.key, reason }, 'secret-boss']);
  });

  test(`a gateway reads neutral texts, and its own, on the shard ${shard}`, async () => {
    const player = `gil-${shard}`;
    await site.addPlayer(player, shard);
    for (const who of [agent.credential, 'platform']) {
      const deposit = payment(player, '10');
      await post(who, 'deposits', { ...deposit, reason });
      const replay = await ask('gateway', 'POST', 'deposits', deposit);
      assert.deepEqual([replay.replayed, replay.reason, replay.key], [true, NEUTRAL.reason, NEUTRAL.key]);
      assert.equal((await ask('gateway', 'GET', `transactions/${deposit.id}?player=${player}`)).reason, NEUTRAL.reason);
    }

    const payout = payment(player, '5');
    const read = () => ask('gateway', 'GET', `transactions/${payout.id}?player=${player}`);
    await post('gateway', 'withdrawals', { ...payout, reason: 'own words' });
    await home.ok('platform', 'PATCH', `/v1/players/${player}`, { withdrawals_locked: true, reason });
    await agent.post(`withdrawals/${payout.id}/confirm`, { player, gateway: 'bank', reason });
    assert.deepEqual([(await read()).reason, (await read()).confirmation_refused.principal], ['own words', 'operator']);
    await post(agent.credential, `withdrawals/${payout.id}/cancel`, { player, gateway: 'bank', reason });
    assert.deepEqual(texts(await ask('gateway', 'POST', `withdrawals/${payout.id}/cancel`, { player })), NEUTRAL);
  });
}
