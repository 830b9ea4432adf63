// Reads and florinctl give the true result of a request, which can differ from its amount.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { assertLinesAddUp } from '../reports/statement-lines.js';
import { startCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { waitFor } from '../support/util.js';
import { correction, hire, payment } from './desk.js';

const cluster = await startCluster({ level9: true }); // only that level writes off
after(() => cluster.stop());
const { send, read, play, hold, correct, money, funds, terms } = moneyOf(cluster);
const [agent, boss] = [await hire(cluster, '0'), await hire(cluster, '0', { scopes: ['read', 'approve'] })];
const why = { provider: 'demo', reason: 'Malfunction' };

const as = (who, ...args) => cluster.ctl('approval', ...args, '--key-file', cluster.write(who.key, who.credential));
const resultOf = ({ stdout }) => /^result +(.*)/.exec(stdout)?.[1];

async function winner(player) {
  await cluster.addPlayer(player, '10');
  await play('bets', player, '10');
  return (await play('wins', player, '500')).id;
}

/** The player has 30 in cash from a lapsed withdrawal, beside a debt of 50, and the open round `r`. */
async function lapsedBesideDebt(player) {
  await cluster.addPlayer(player);
  const deposit = await send('gateway', 'deposits', payment(player, '50'));
  await play('bets', player, '20');
  await send('gateway', 'withdrawals', { ...payment(player, '30'), expires_s: 3 });
  await send('gateway', 'chargebacks', { ...payment(player, '50'), original: deposit.id });
  await waitFor('the withdrawal to lapse', async () => (await read(`withdrawals?player=${player}`)).withdrawals[0].state === 'expired');
  assert.deepEqual(await funds(player), { balance: 30, available: 0, debt: 50 });
}

test('florinctl leads with what a void takes, before and after its approval', async () => {
  const win = await winner('tom');
  await hold('tom', '500');
  const id = await agent.ask(`transactions/${win}/void`, why);
  assert.match(resultOf(await as(agent, 'show', id)), /^may take less than its amount/);
  const shown = await as(boss, 'show', id);
  assert.equal(resultOf(shown), 'takes 0.00000 EUR from the player; the casino loses 500.00000 EUR');
  assert.doesNotMatch(shown.stdout, /^debit/m);

  const approved = await as(boss, 'approve', id, '--reason', 'Seen');
  assert.equal(approved.code, 0, approved.stderr);
  for (const output of [approved, await as(agent, 'show', id)]) {
    assert.equal(resultOf(output), 'took 0.00000 EUR from the player; the casino lost 500.00000 EUR');
  }
  assert.deepEqual((await read(`approvals/${id}`)).posted,
    [{ currency: 'EUR', cash: '0.00000', bonus: '0.00000', debt: '0.00000', written_off: '500.00000' }]);
  assert.equal((await read('rounds/r?player=tom')).written_off, '500.00000');
  assert.equal((await cluster.ok('provider', 'GET', '/v1/rounds/r?player=tom')).written_off, undefined);
});

test('what the void of a long round has posted adds up all of its entries, and no others', async () => {
  await cluster.addPlayer('uma', '100');
  for (let n = 0; n < 12; n++) await play('bets', 'uma', '1');
  await send('platform', 'corrections', correction('uma', '7'));
  const id = await agent.ask('rounds/r/void', { id: 'end', player: 'uma', ...why });
  assert.equal(resultOf(await as(boss, 'approve', id, '--reason', 'Seen')), 'gave the player 12.00000 EUR');
});

test('florinctl says that the void of a reversed win cannot be applied', async () => {
  const win = await winner('val');
  const id = await agent.ask(`transactions/${win}/void`, why);
  await correct('val', win, '400');
  const shown = await as(boss, 'show', id);
  assert.match(resultOf(shown), /^cannot be applied now/);
  assert.equal((await as(boss, 'approve', id, '--reason', 'Seen')).code, 1);
  assert.equal(resultOf(await as(boss, 'show', id)), 'this request moved no money');
});

test('florinctl stops the approver of a payout after a write-off', async () => {
  const win = await winner('wes');
  const payout = await hold('wes', '450');
  await play('rollbacks', 'wes', undefined, { original: win, round: undefined });
  await send('platform', 'corrections', correction('wes', '20'));
  await send('platform', 'corrections', correction('wes', '-5'));
  const id = await agent.ask(`withdrawals/${payout}/confirm`, { gateway: 'bank' });
  for (const [expected, ...args] of [[0, 'show', id], [7, 'approve', id, '--reason', 'Seen', '--seen', 'none']]) {
    const { code, stderr } = await as(boss, ...args);
    assert.equal(code, expected);
    assert.match(stderr, /a debit correction of 5\.00 EUR[^]*notice write_off: .* has written off 450\.00 EUR/);
  }
});

test('florinctl calls a release a release, also if it repays a debt', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  await cluster.addPlayer('will', '10');
  await lapsedBesideDebt('wyn');
  for (const player of ['will', 'wyn']) {
    const id = await agent.ask(`wins/${(await play('wins', player, '2000')).id}/release`, why);
    assert.equal(resultOf(await as(boss, 'show', id)), 'releases a held win of 2000.00000 EUR to the player');
    assert.equal(resultOf(await as(boss, 'approve', id, '--reason', 'Seen')), 'released a held win of 2000.00000 EUR to the player');
  }
});

test('florinctl does not say that a payout took money from the player', async () => {
  await cluster.addPlayer('xan', '100');
  await send('platform', 'bonuses', terms('xan', '20'));
  for (const request of [['withdrawals', payment('xan', '30', 'out')], ['withdrawals/out/confirm', { gateway: 'bank' }]]) {
    const approved = await as(boss, 'approve', await agent.ask(...request), '--reason', 'Seen');
    assert.match(approved.stdout, /^status +approved/m);
    assert.equal(resultOf(approved), undefined);
  }
});

test('a preview adds up after a withdrawal has lapsed beside a debt', async () => {
  await lapsedBesideDebt('xia');
  const { effects: [{ available, held, debt }] } = await send('platform', 'corrections', { ...correction('xia', '10'), dry_run: true });
  assert.deepEqual([available, held, debt].map(Number), [0, -30, -40]);
  const id = await agent.ask('corrections', correction('xia', '10'));
  assert.equal(resultOf(await as(boss, 'show', id)), 'gives the player 10.00000 EUR; 40.00000 EUR repay debt');
  await send('platform', 'corrections', correction('xia', '10'));
  assert.deepEqual(await funds('xia'), { balance: 0, available: 0, debt: 10 });
});

test('a statement has the repayment that the end of a round has booked', async () => {
  await lapsedBesideDebt('yan');
  await send('provider', 'rounds/r/close', { id: money('yan').id, player: 'yan' });
  const lines = await assertLinesAddUp(cluster.nodes[0], { player: 'yan' });
  assert.deepEqual([lines.at(-2).line, Number(lines.at(-2).debt_change)], ['repayment', -30]);
});
