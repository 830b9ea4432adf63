// Of three voters, one receives a copy when its sender, the leader, is lost.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { COMPACTING, betUntilPast, growStore, lead, newBet } from './support.js';

const WAITING_LEADER = /the sender is silent, and the new leader cannot commit/;

for (const [name, signal, reason] of [
  ['is killed', 'SIGKILL', WAITING_LEADER],
  ['hangs', 'SIGSTOP', WAITING_LEADER],
  ['stops in order', 'SIGTERM', /the sender aborted it/],
]) {
  test(`bets resume without the copy's time limit when its sender ${name}`, async (t) => {
    const cluster = await startCluster({ config: { ...COMPACTING, member_hold_bytes: 0 } });
    t.after(() => cluster.stop());
    const [sender, heir, receiver] = cluster.nodes;
    await cluster.addPlayer('alice', '100');
    await receiver.stop();
    await growStore(cluster, 6);
    await betUntilPast(cluster, 'florin_first_index');
    await sender.stop();
    sender.config.copy_rate = '1MiB';
    await sender.start().ready();
    await lead(cluster, sender);
    receiver.start();
    await waitFor('the copy', () => /fetching the state".*peer=1 bytes=[1-9]/.test(receiver.log()));

    if (signal === 'SIGSTOP') sender.process.kill(signal);
    else await sender.stop(signal);
    const bet = newBet();
    await waitFor('a bet', async () => (await heir.request('provider', 'POST', '/v1/bets', bet)).status < 300);
    assert.match(/cannot receive a snapshot.*/.exec(receiver.log())[0], reason);
  });
}
