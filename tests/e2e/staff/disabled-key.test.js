// The requests of a key that was disabled, and then enabled again for its owner.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { balance, correction, hire, outcome, read } from './desk.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const boss = await hire(home, '100000');

async function revive(person) {
  await person.change({ disabled: true });
  await person.change({ disabled: false });
}

for (const shard of ['home', 's2']) {
  test(`on the shard ${shard}, such a request can only be rejected`, async () => {
    const [player, clerk] = [`of-${shard}`, await hire(home, '100')];
    await site.addPlayer(player, shard);
    const stolen = await clerk.ask('corrections', correction(player, '9000'));
    await revive(clerk);
    assert.equal(outcome(await boss.post(`approvals/${stolen}/approve`, { reason: 'r', dry_run: true })), 'requester_disabled');
    assert.equal(outcome(await boss.approve(stolen)), 'requester_disabled');
    assert.equal((await read(home, stolen)).status, 'pending');
    assert.equal(outcome(await boss.reject(stolen)), 200);

    const own = await clerk.ask('corrections', correction(player, '200'));
    await clerk.change({ disabled: false });
    assert.equal(outcome(await boss.approve(own)), 200);
    await revive(clerk);
    assert.equal(outcome(await boss.approve(own)), 200, 'the retry of a decision');
    assert.equal(await balance(home, player), 200);
  });
}

test('the events of a player with the key’s name hide nothing', async () => {
  const clerk = await hire(home, '100');
  await site.addPlayer(clerk.key, 'home');
  const stolen = await clerk.ask('corrections', correction(clerk.key, '9000'));
  await revive(clerk);
  const write = () => home.ok('platform', 'PATCH', `/v1/players/${clerk.key}`, { frozen: false });
  for (let i = 0; i < 55; i++) await Promise.all(Array.from({ length: 20 }, write));
  assert.equal(outcome(await boss.approve(stolen)), 'requester_disabled');
});

/** The home shard may have an unallocated payment of the player, which the approver is told first. */
async function approveUnchecked(approval) {
  const approve = (seen) => s2.nodes[0].request(boss.credential, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'r', seen });
  const { body } = await approve();
  assert.deepEqual(body.notices.map(({ code }) => code), ['unchecked']);
  return approve(body.seen);
}

test('another shard approves while the home shard does not answer', async (t) => {
  const clerk = await hire(home, '100');
  await site.addPlayer('al', 's2');
  const approval = await clerk.ask('corrections', correction('al', '200'));
  home.nodes[0].process.kill('SIGSTOP');
  t.after(() => home.nodes[0].process.kill('SIGCONT'));
  const response = await approveUnchecked(approval);
  assert.equal(response.body.status, 'approved', response.text);
});

test('another shard approves while the home shard is down', async () => {
  const clerk = await hire(home, '100');
  await site.addPlayer('ann', 's2');
  const approval = await clerk.ask('corrections', correction('ann', '200'));
  await home.nodes[0].kill();
  const response = await approveUnchecked(approval);
  assert.equal(response.body.status, 'approved', response.text);
});
