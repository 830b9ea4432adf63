// Of three voters, one receives a copy when its sender, the leader, pauses or is lost.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { COMPACTING, betUntilPast, growStore, lead, newBet } from './support.js';

const SILENT = /the sender is silent, and no longer leads/;

/** Returns the nodes once the third has copied from the first for so many seconds. */
async function copying(t, { megabytes = 6, seconds = 1 } = {}) {
  const cluster = await startCluster({ config: { ...COMPACTING, member_hold_bytes: 0 } });
  t.after(() => cluster.stop());
  const [sender, , receiver] = cluster.nodes;
  await cluster.addPlayer('alice', '100');
  await receiver.stop();
  await growStore(cluster, megabytes);
  await betUntilPast(cluster, 'florin_first_index');
  await sender.stop();
  sender.config.copy_rate = '1MiB';
  await sender.start().ready();
  await lead(cluster, sender);
  receiver.start();
  await waitFor('the copy', () => receiver.log().match(/fetching the state".*peer=1 bytes=[1-9]/g)?.length >= seconds);
  return cluster.nodes;
}

function betIsTaken(node) {
  const bet = newBet();
  return waitFor('a bet', async () => (await node.request('provider', 'POST', '/v1/bets', bet)).status < 300);
}

for (const [name, signal, reason] of [
  ['is killed', 'SIGKILL', SILENT],
  ['hangs', 'SIGSTOP', SILENT],
  ['stops in order', 'SIGTERM', /the sender aborted it/],
]) {
  test(`bets resume without the copy's time limit when its sender ${name}`, async (t) => {
    const [sender, heir, receiver] = await copying(t);
    if (signal === 'SIGSTOP') sender.process.kill(signal);
    else await sender.stop(signal);
    await betIsTaken(heir);
    assert.match(/cannot receive a snapshot.*/.exec(receiver.log())[0], reason);
  });
}

test('a copy of 12 s survives a pause of 5 s', async (t) => {
  const [sender, heir, receiver] = await copying(t, { megabytes: 18, seconds: 12 });
  sender.process.kill('SIGSTOP');
  const taken = betIsTaken(heir);
  await sleep(5000);
  assert.doesNotMatch(receiver.log(), /fetched the state/);
  sender.process.kill('SIGCONT');
  await taken;
  await waitFor('the end of the copy', () => /fetched the state/.test(receiver.log()));
  assert.match(receiver.log(), /fetched the state" peer=1/);
  assert.doesNotMatch(receiver.log(), /cannot receive a snapshot/);
});
