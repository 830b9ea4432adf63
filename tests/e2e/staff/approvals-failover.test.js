// An allowance and its approvals through a failover and a restore.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { backUp, restore } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { balance, correction, hire, outcome, payment } from './desk.js';

const cluster = await startCluster();
after(() => cluster.stop());
await cluster.addPlayer('alice');
const [agent, boss, chief] = [await hire(cluster, '100'), await hire(cluster, '0'), await hire(cluster, '0')];

/** Kills the leader after the third response, while the other calls are in flight. */
async function throughFailover(calls) {
  const leader = await cluster.leader();
  let answered = 0;
  let killed;
  const responses = await Promise.all(
    calls.map(async (call) => {
      const response = await call();
      if (++answered === 3) killed = leader.kill();
      return response;
    }),
  );
  await killed;
  await leader.start().ready();
  return responses;
}

test('a failover neither renews the allowance nor repeats an approval', async () => {
  const calls = Array.from({ length: 30 }, () => correction('alice', '10'));
  const responses = await throughFailover(calls.map((call) => () => agent.post('corrections', call)));
  const ids = responses.filter(({ status }) => status === 202).map(({ body }) => body.approval);
  assert.deepEqual([new Set(ids).size, await balance(cluster, 'alice')], [20, 100]);
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/approvals')).approvals.length, 20);
  await agent.ask('corrections', correction('alice', '0.01'));

  const decisions = await throughFailover(ids.flatMap((id) => [() => boss.approve(id), () => chief.approve(id)]));
  assert.equal(decisions.filter(({ status }) => status === 200).length, 20);
  assert.equal(await balance(cluster, 'alice'), 300);
});

test('a restore keeps usage and ends pending approvals, whose decisions it may have lost', async () => {
  const calls = [correction('alice', '1'), correction('alice', '2')];
  const [approved, rejected] = [await agent.ask('corrections', calls[0]), await agent.ask('corrections', calls[1])];
  await backUp(cluster);
  await boss.approve(approved);
  await boss.reject(rejected);
  const lost = await agent.ask('corrections', correction('alice', '4'));
  await restore(cluster);

  await cluster.ok('platform', 'POST', '/v1/corrections', calls[0]); // as the runbook says
  for (const id of [approved, rejected]) assert.equal(outcome(await chief.approve(id)), 'approval_expired');
  assert.equal(outcome(await agent.post('corrections', calls[0])), 'approval_expired');
  await agent.ask('corrections', correction('alice', '0.01'));
  assert.equal(outcome(await boss.approve(lost)), 'unknown_approval');
  assert.equal(await balance(cluster, 'alice'), 301);
});

test('a lost payment is requested and approved in the resend phase, and booked once', async () => {
  await cluster.ctlOk('cluster', 'open', '--resend');
  const [deposit, payout] = [payment('alice', '20'), { ...payment('alice', '5'), resent: true }];
  const ids = [await agent.ask('deposits', deposit), await agent.ask('withdrawals', payout)];
  await cluster.ok('gateway', 'POST', '/v1/deposits', deposit);
  assert.deepEqual([outcome(await boss.approve(ids[0])), outcome(await boss.approve(ids[1]))], ['approval_closed', 200]);
  assert.equal((await cluster.ok('platform', 'POST', '/v1/withdrawals', payout)).replayed, true);
  assert.equal(await balance(cluster, 'alice'), 321);
});
