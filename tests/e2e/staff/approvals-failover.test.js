// An allowance and its approvals outlast a leader and a restore.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { backUp, restore } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { balance, correction, hire, outcome, payment, read } from './desk.js';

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

test('a restored cluster keeps usage and approvals, and a payment waits until it reopens', async () => {
  const [credit, deposit] = [await agent.ask('corrections', correction('alice', '1')), await agent.ask('deposits', payment('alice', '2'))];
  await backUp(cluster);
  const lost = await agent.ask('corrections', correction('alice', '4'));
  await restore(cluster);
  await agent.ask('corrections', correction('alice', '1000'));
  assert.equal(outcome(await boss.approve(lost)), 'unknown_approval');
  assert.equal(outcome(await boss.approve(credit)), 200);

  const path = `/v1/approvals/${deposit}/approve`;
  const early = await (await cluster.leader()).request(boss.credential, 'POST', path, { reason: 'early' });
  assert.deepEqual([early.status, (await read(cluster, deposit)).status], [503, 'pending']);
  await cluster.ctlOk('cluster', 'open');
  assert.equal(outcome(await boss.approve(deposit)), 200);
  assert.equal(await balance(cluster, 'alice'), 303);
});
