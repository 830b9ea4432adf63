// max_write_off bounds what a void writes off, which only level 9 does.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { hire, outcome, payment } from './desk.js';

const cluster = await startCluster({ level9: true });
after(() => cluster.stop());
const { send, read, play } = moneyOf(cluster);
const [agent, boss] = [await hire(cluster, '0'), await hire(cluster, '0')];

const post = (path, body) => cluster.request('platform', 'POST', `/v1/${path}`, body);
const why = { provider: 'demo', reason: 'checked' };
const decisions = async () => (await read('audit?limit=1000')).actions.filter(({ call }) => call !== 'notices_seen');
const traces = () => Promise.all([read('approvals?status=all'), read('ledger?limit=1000'), decisions()]);

/** The player has staked their 10 and won 500. */
async function winner(player) {
  await cluster.addPlayer(player, '10');
  await play('bets', player, '10');
  return play('wins', player, '500');
}

test('max_write_off stops a void that the player has outrun', async () => {
  const { id, player } = await winner('ann');
  const path = `transactions/${id}/void`;
  const approval = await agent.ask(path, { ...why, max_write_off: '0' });
  const approve = (more) => boss.post(`approvals/${approval}/approve`, { reason: 'checked', ...more });
  await send('gateway', 'withdrawals', payment(player, '500'));
  const before = await traces();
  assert.equal(await agent.ask(path, { ...why, max_write_off: '1' }), approval);
  for (const max_write_off of ['0', '0.00', '489.99999']) {
    assert.equal(outcome(await approve({ max_write_off })), 'stale');
    assert.equal(outcome(await post(path, { ...why, max_write_off })), 'stale');
    assert.equal(outcome(await boss.post(path, { ...why, max_write_off })), 'stale', 'a new request that would wait');
    assert.equal(outcome(await post('rounds/r/void', { id: 'end', player, ...why, max_write_off })), 'stale');
  }
  for (const max_write_off of ['-1', 5, 'all']) assert.equal(outcome(await approve({ max_write_off })), 'bad_amount');
  assert.equal(outcome(await post('rounds/r/close', { id: 'end', player, ...why, dry_run: true })), 'unknown_field');
  for (const command of [['transaction', 'void', id, '--provider', 'demo'], ['approval', 'approve', approval]]) {
    const shown = await cluster.ctlOk(...command, '--reason', 'x', '--dry-run');
    assert.match(shown, /held +500\.0+ +0\.0+ +500\.0+\n[^]*written_off\D+500\.0+/);
    assert.match((await cluster.ctl(...command, '--reason', 'x', '--max-write-off', '0')).stderr, /stale/);
  }
  assert.deepEqual(await traces(), before);
  assert.equal(outcome(await approve({ max_write_off: null })), 200);
  assert.equal((await post(path, { ...why, max_write_off: '0' })).body.replayed, true);
  const [undo] = (await read(`players/${player}/transactions`)).transactions;
  assert.deepEqual([undo.amount, undo.written_off].map(Number), [0, 500]);
});
