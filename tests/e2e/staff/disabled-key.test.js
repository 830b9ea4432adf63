// The requests of a key that was disabled, and then enabled again for its owner.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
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

/** @param {string} approval The approver may first be told that the home shard's payments are unchecked. */
async function approveAtS2(approval) {
  const approve = (seen) => s2.nodes[0].request(boss.credential, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'r', seen });
  const first = await approve();
  return first.body.seen ? approve(first.body.seen) : first;
}

for (const [player, signal] of [['al', 'SIGSTOP'], ['ann', 'SIGKILL']]) {
  test(`another shard approves nothing after a ${signal} of the home shard, which knows the key's past`, async () => {
    const clerk = await hire(home, '100');
    await site.addPlayer(player, 's2');
    const stolen = await clerk.ask('corrections', correction(player, '9000'));
    await revive(clerk);
    if (signal === 'SIGKILL') await home.nodes[0].kill();
    else home.nodes[0].process.kill(signal);
    const response = await approveAtS2(stolen);
    home.nodes[0].process?.kill('SIGCONT');
    assert.equal(response.status, 503, response.text);
    if (signal === 'SIGSTOP') await waitFor('the refusal', async () => outcome(await boss.approve(stolen)) === 'requester_disabled');
  });
}
