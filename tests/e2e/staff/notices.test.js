// The protocol of notices: `seen`, views, retries, rows and the fence. console/notices.test.js has the table.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { BUILD, createCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { Stripe, dispute, partlyWon, payment as cardPayment, refund as cardRefund } from '../support/providers/stripe.js';
import { run } from '../support/util.js';
import { balance, correction, hire, outcome, payment, unique } from './desk.js';
import { addStaff } from './support.js';

const codesOf = ({ body }) => body.notices?.map(({ code }) => code);

async function open(options, offsetS) {
  const cluster = await createCluster({ nodes: 1, ...options });
  after(() => cluster.stop());
  const clock = offsetS && fakeClock(cluster, offsetS);
  await cluster.start();
  await cluster.seed();
  cluster.stopsAtNotices = true;
  const scopes = ['read', 'disputes', 'payments', 'corrections', 'bonuses', 'approve'];
  for (const name of ['anna', 'ben']) cluster.keys[name] = await addStaff(cluster, name, { scopes });
  const money = moneyOf(cluster);
  async function newPlayer(amount = '100') {
    const player = unique('p');
    await cluster.addPlayer(player);
    await money.send('gateway', 'deposits', payment(player, amount, `${player}-deposit`));
    return player;
  }
  return { cluster, clock, newPlayer, ...money };
}

const [now, old] = await Promise.all([open(), open({ level9: true })]);

for (const [level, { cluster, newPlayer, post, send, read, play, update, hold }] of [[11, now], [9, old]]) {
  test(`level ${level}: seen holds for one reader, amount and set of notices, and is audited`, async () => {
    const player = await newPlayer();
    await send('ben', 'corrections', correction(player, '50'));
    const request = correction(player, '49');
    const stopped = await post('anna', 'corrections', request);
    assert.deepEqual([stopped.status, stopped.body.code, codesOf(stopped)], [409, 'notices', ['by_hand']]);
    const { seen } = stopped.body;
    assert.equal(outcome(await post('ben', 'corrections', { ...request, seen })), 'notices');
    assert.equal(outcome(await post('anna', 'corrections', { ...request, amount: '48', seen })), 'notices');
    await update(player, { frozen: true });
    assert.deepEqual(codesOf(await post('anna', 'corrections', { ...request, seen })), ['restricted', 'by_hand']);
    await update(player, { frozen: false });
    assert.equal(await balance(cluster, player), 150);
    await send('anna', 'corrections', { ...request, seen });
    assert.equal((await send('anna', 'corrections', request)).replayed, true);
    assert.equal(outcome(await post('anna', 'corrections', { ...correction(player, '49'), seen })), 'notices');
    const { actions } = await read('audit?limit=1000');
    assert.deepEqual(actions.filter(({ call, subject }) => call === 'notices_seen' && subject === player).map(({ detail }) => detail),
      [`notices=by_hand operation=correction amount=EUR:${request.amount} id=${request.id} player=${player}`]);
  });

  test(`level ${level}: a freeze is shown with its author and reason, to a key that may read them`, async () => {
    const player = await newPlayer();
    await update(player, { frozen: true, reason: 'stolen card' });
    await update(player, { reminder_s: 60, reason: 'asked for' });
    const [notice] = (await post('anna', 'corrections', correction(player, '5'))).body.notices;
    assert.deepEqual([notice.text, notice.reason], ['The player is frozen. office has frozen the account.', 'stolen card']);
    const blind = await addStaff(cluster, unique('blind'), { scopes: ['corrections'] });
    assert.deepEqual((await post(blind, 'corrections', correction(player, '5'))).body.notices,
      [{ code: 'restricted', stops: true, text: 'The player is frozen.' }]);
  });

  test(`level ${level}: a self-exclusion stops no payout, but a block does`, async () => {
    for (const [status, codes] of [['self_excluded', undefined], ['blocked', ['restricted']]]) {
      const player = await newPlayer();
      const id = await hold(player, '60');
      await update(player, { status, reason: 'asked for' });
      assert.deepEqual(codesOf(await post('anna', `withdrawals/${id}/confirm`, { player, gateway: 'bank' })), codes);
    }
  });

  test(`level ${level}: an equal entry of any type stops a correction that goes the same way`, async () => {
    const player = await newPlayer('300');
    await send('gateway', 'chargebacks', { ...payment(player, '100'), original: `${player}-deposit` });
    assert.deepEqual(codesOf(await post('anna', 'corrections', correction(player, '-100'))), ['same_amount']);
    assert.equal(outcome(await post('anna', 'corrections', correction(player, '100'))), 200);
  });

  test(`level ${level}: a key without scopes is judged only if it sends seen`, async () => {
    const player = await newPlayer();
    assert.equal(outcome(await post('platform', 'corrections', { ...correction(player, '100'), seen: '' })), 'notices');
    assert.equal(outcome(await post('platform', 'corrections', { ...correction(player, '100'), seen: null })), 200);
    for (const bad of [{ seen: 1 }, { since_seq: -1 }, { since_seq: '1' }]) {
      assert.equal(outcome(await post('anna', 'corrections', { ...correction(player, '1'), ...bad })), 'malformed');
    }
  });

  test(`level ${level}: since_seq shows what came later, except new play`, async () => {
    const player = await newPlayer();
    const older = await play('bets', player, '10');
    const view = { since_seq: (await read(`players/${player}`)).last_seq, dry_run: true };
    assert.equal(view.since_seq, older.seq);
    const codes = async (more) => codesOf(await post('anna', 'corrections', { ...correction(player, '7'), ...view, ...more }));
    await play('wins', player, '3', { round: 'new', bet: (await play('bets', player, '1', { round: 'new' })).id });
    assert.deepEqual(await codes(), []);
    await play('wins', player, '3', { bet: older.id });
    await send('gateway', 'deposits', payment(player, '20'));
    assert.deepEqual(await codes(), ['since', 'since']);
    assert.deepEqual(await codes({ since_seq: 10 ** 9 }), ['unchecked']);
  });

  test(`level ${level}: over 20 notices are counted, and each is part of seen`, async () => {
    const player = await newPlayer();
    for (let n = 0; n < 23; n++) await send('platform', 'corrections', correction(player, '1'));
    const { body } = await post('anna', 'corrections', correction(player, '2'));
    assert.deepEqual([body.notices.length, body.notices_omitted], [20, 3]);
  });

  test(`level ${level}: the retry of a payout without a player is never stopped`, async () => {
    const player = await newPlayer();
    const path = `withdrawals/${await hold(player, '40')}/confirm`;
    await update(player, { status: 'blocked' });
    const { withdrawals: [row] } = await cluster.ok('anna', 'GET', `/v1/withdrawals?player=${player}`);
    const stopped = await post('anna', path, {});
    assert.deepEqual([codesOf(stopped), row.notices], [['restricted'], stopped.body.notices]);
    await send('anna', path, { seen: stopped.body.seen });
    assert.equal((await send('anna', path, {})).replayed, true);
  });

  test(`level ${level}: a request that waits answers its retry, and stops a colleague`, async () => {
    const [player, junior] = await Promise.all([newPlayer(), hire(cluster, '0')]);
    const request = correction(player, '500');
    const id = await junior.ask('corrections', request);
    await update(player, { frozen: true });
    assert.equal(await junior.ask('corrections', request), id);
    assert.deepEqual(codesOf(await post('anna', 'corrections', correction(player, '5'))), ['restricted', 'waiting']);
    assert.equal(outcome(await post('anna', `approvals/${id}/approve`, { reason: 'ok' })), 'notices');
    const { status, seen } = await cluster.ok('anna', 'GET', `/v1/approvals/${id}`);
    assert.equal(status, 'pending');
    await send('anna', `approvals/${id}/approve`, { reason: 'ok', seen });
    await send('anna', `approvals/${id}/approve`, { reason: 'ok' });
    assert.equal(await balance(cluster, player), 600);
  });

  test(`level ${level}: of simultaneous corrections, one is booked`, async () => {
    for (let n = 0; n < 5; n++) {
      const player = await newPlayer();
      const all = await Promise.all(['anna', 'ben', 'anna', 'ben'].map((who) => post(who, 'corrections', correction(player, '80'))));
      assert.deepEqual(all.map(outcome).sort(), [200, 'notices', 'notices', 'notices']);
    }
  });

  test(`level ${level}: a round shows the win that names its bet under another round, and is not paid again`, async () => {
    const player = await newPlayer();
    const bet = await play('bets', player, '10');
    const win = await play('wins', player, '30', { round: 'other', bet: bet.id });
    const round = await read(`rounds/r?provider=demo&player=${player}`);
    assert.deepEqual([Number(round.won), round.lifecycle, round.wins_elsewhere.map(({ id }) => id)], [30, 'settled', [win.id]]);
    const settle = { ...correction(player, '30'), provider: 'demo', total_win: '30', if_seq: round.last_seq };
    assert.equal(outcome(await post('anna', 'rounds/r/settle', settle)), level > 9 ? 'already_settled' : 'notices');
  });

  test(`level ${level}: a requester ${level > 9 ? 'can' : 'cannot'} take a request back`, async () => {
    const [player, junior, other] = await Promise.all([newPlayer(), ...[1, 2].map(() => hire(cluster, '0', { scopes: ['corrections'] }))]);
    const id = await junior.ask('corrections', correction(player, '500'));
    assert.equal(outcome(await other.reject(id)), 'forbidden');
    assert.equal(outcome(await junior.reject(id)), level > 9 ? 200 : 'forbidden');
  });
}

test('a write-off since the withdrawal stops its payout, also after the raise', async () => {
  const { cluster, newPlayer, post, send, play, hold } = await open({ level9: true });
  const player = await newPlayer('10');
  const win = await play('wins', player, '500');
  const id = await hold(player, '450');
  await send('provider', 'rollbacks', { id: unique('u'), player, currency: 'EUR', original: win.id });
  const texts = async () => (await post('anna', `withdrawals/${id}/confirm`, {})).body.notices.map(({ code, text }) => `${code}: ${text}`);
  const expected = [
    'write_off: Since this withdrawal was requested, the casino has written off 440.00 EUR that it could not take back from the player.'];
  assert.deepEqual(await texts(), expected);
  await cluster.ctlOk('cluster', 'upgrade', '--yes', '--without-sessions', 'demo');
  await send('gateway', 'deposits', payment(player, '5'));
  assert.deepEqual(await texts(), expected);
});

test("at level 9, the gateway's partial reversal does not make staff's reversal a retry", async () => {
  const { cluster, newPlayer, post, send } = old;
  const [player, cards] = await Promise.all([newPlayer(), new Stripe(cluster, 'cards').create()]);
  await cards.deliver(cardPayment('pi_won', player, 100_00));
  await cards.deliver(dispute('dp_won', 'pi_won', 100_00));
  await cards.deliver(partlyWon('dp_won', 'pi_won', 100_00, [-100_00, 30_00]));
  await send('platform', 'corrections', correction(player, '70'));
  const stopped = await post('anna', 'chargebacks/dp_won/reverse', { gateway: 'cards', player, reason: 'Won' });
  assert.deepEqual([codesOf(stopped), await balance(cluster, player)], [['by_hand'], 200]);
});

test('at level 9, a win of another amount stops a missing win', async () => {
  const { newPlayer, post, play } = old;
  const player = await newPlayer();
  const { seq } = await play('wins', player, '15', { bet: (await play('bets', player, '10')).id });
  const settle = { id: unique('s'), player, provider: 'demo', currency: 'EUR', amount: '20', total_win: '20', reason: 'lost', if_seq: seq };
  const stopped = await post('anna', 'rounds/r/settle', settle);
  assert.deepEqual(codesOf(stopped), ['has_result'], stopped.text);
});

test('the rows of a payment and a held win name the request that waits', async () => {
  const { cluster, newPlayer, post, read, play } = now;
  const [player, junior, cards] = await Promise.all([newPlayer(), hire(cluster, '0'), new Stripe(cluster, 'cards').create()]);
  await cards.deliver(cardPayment('pi_1', 'nobody', 60_00));
  const assignment = await junior.ask('unallocated/pi_1/assign', { gateway: 'cards', player });
  assert.deepEqual((await read('unallocated')).payments[0].waiting, { approval: assignment, type: 'unallocated_assign', requested_by: junior.principal });
  assert.deepEqual(codesOf(await post('anna', 'unallocated/pi_1/refund', { gateway: 'cards' })), ['waiting']);

  const winner = await newPlayer();
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  const release = await junior.ask(`wins/${(await play('wins', winner, '2000')).id}/release`, { provider: 'demo' });
  assert.equal((await read(`held-wins?player=${winner}`)).wins[0].waiting.approval, release);
});

test('a preview of a payment changes nothing, and a gateway has none', async () => {
  const { newPlayer, post, send, hold, funds } = now;
  const player = await newPlayer();
  const id = await hold(player, '100');
  await send('gateway', 'chargebacks', { ...payment(player, '70'), original: `${player}-deposit` });
  const before = await funds(player);
  const { effects: [{ available, debt }] } = await send('anna', `withdrawals/${id}/cancel`, { dry_run: true });
  assert.deepEqual([Number(available), Number(debt)], [30, -70]);
  assert.equal(outcome(await post('anna', `withdrawals/${id}/confirm`, { dry_run: true })), 'player_in_debt');
  assert.equal(outcome(await post('gateway', `withdrawals/${id}/cancel`, { dry_run: true })), 'malformed');
  assert.deepEqual(await funds(player), before);
  await send('gateway', `withdrawals/${id}/cancel`, {}); // the previewed confirmation has left no mark
});

test('a refused payout reaches the ledger before its notices, so that its hold is kept', async () => {
  const { newPlayer, post, hold, lock } = now;
  const player = await newPlayer();
  const id = await hold(player, '40');
  await lock(player, true);
  assert.equal(outcome(await post('anna', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
  assert.equal(outcome(await post('ben', `withdrawals/${id}/cancel`, {})), 'confirmation_waiting');
});

test('a key without the scope read is stopped, but learns no entry', async () => {
  const { cluster, newPlayer } = now;
  const [player, agent] = await Promise.all([newPlayer(), hire(cluster, '1000', { scopes: ['corrections'] })]);
  const { notices } = (await agent.post('corrections', { ...correction(player, '5'), since_seq: 0 })).body;
  assert.deepEqual(notices.map(Object.keys), [['code', 'stops', 'text']]);
  assert.doesNotMatch(notices[0].text, /100|deposit/);
});

test('refusals name the cause that applies', async () => {
  const { newPlayer, post, send, terms, hold } = now;
  const [debtor, keen] = await Promise.all([newPlayer(), newPlayer()]);
  await hold(debtor, '100');
  await send('gateway', 'chargebacks', { ...payment(debtor, '70'), original: `${debtor}-deposit` });
  assert.match((await post('platform', 'bonuses', terms(debtor, '5'))).body.detail, /A player in debt gets no bonus/);
  for (let n = 0; n < 64; n++) await hold(keen, '1');
  assert.match((await post('platform', 'withdrawals', payment(keen, '1'))).body.detail, /already has 64 pending withdrawals/);
});

test('at a terminal, florinctl goes on only after yes', async () => {
  const { cluster, newPlayer } = now;
  const player = await newPlayer();
  const command = `${join(BUILD, 'florinctl')} correction add ${unique('c')} ${player} EUR 100 --reason ticket`;
  const typing = (input) => run('script', ['-qec', command, '/dev/null'], { env: cluster.env, input });
  const declined = await typing('y\n');
  assert.match(declined.stdout, /notice same_amount: bank has already booked a deposit of 100\.00 EUR.*Type yes.*add --seen [0-9a-f]{12}/s);
  assert.deepEqual([declined.code, await balance(cluster, player)], [7, 100]);
  assert.deepEqual([(await typing('yes\n')).code, await balance(cluster, player)], [0, 200]);
});

test('a view that is too far back to reach stops a correction as unchecked', async () => {
  const { cluster, newPlayer, post, send, read, money } = now;
  const player = await newPlayer('30000');
  const { last_seq: view } = await read(`players/${player}`);
  for (let n = 0; n < 26; n++) {
    await send('provider', 'batches', { transactions: Array.from({ length: 1000 }, (_, i) => money(player, '1', { type: 'bet', id: `${player}-${n}-${i}` })) });
  }
  const request = { ...correction(player, '7'), since_seq: view };
  const stopped = await post('anna', 'corrections', request);
  assert.deepEqual([codesOf(stopped), await balance(cluster, player)], [['unchecked'], 4000]);
  assert.deepEqual(codesOf(await post('anna', 'corrections', { ...request, since_seq: null, dry_run: true })), []);
  await send('anna', 'corrections', { ...request, seen: stopped.body.seen });
});

test('a refunded payment stops a correction for a week, also across the raise', async () => {
  const { cluster, clock, newPlayer, send, update } = await open({ level9: true }, -20 * DAY_S);
  const till = await new Stripe(cluster, 'till').create();
  till.clockOffsetS = -20 * DAY_S;
  async function wait(days) {
    await clock.advance(days * DAY_S);
    till.clockOffsetS += days * DAY_S;
  }
  async function sendBack(byStaff) {
    const player = await newPlayer();
    await update(player, { frozen: true });
    await till.deliver(cardPayment(`pi_${player}`, player, 500_00));
    await update(player, { frozen: false });
    if (byStaff) await send('ben', `unallocated/pi_${player}/refund`, { gateway: 'till' });
    else await till.deliver(cardRefund(`re_${player}`, `pi_${player}`, 500_00));
    return player;
  }
  async function assertStopped(players, areStopped) {
    for (const player of players) {
      const { notices } = await send('anna', 'corrections', { ...correction(player, '500'), dry_run: true });
      assert.deepEqual(notices.map(({ code, gateway, id }) => [code, gateway, id]), areStopped ? [['unallocated', 'till', `pi_${player}`]] : []);
    }
  }
  const earlier = [await sendBack(true), await sendBack(false)];
  await assertStopped(earlier, true);
  await cluster.ctlOk('cluster', 'upgrade', '--yes', '--without-sessions', 'demo');
  await assertStopped(earlier, true);
  await wait(4);
  const later = [await sendBack(true), await sendBack(false)];
  await assertStopped([...earlier, ...later], true);
  await wait(4);
  await assertStopped(earlier, false);
  await assertStopped(later, true);
});

for (const [level, { cluster, newPlayer, post, update }, hundreds] of [[11, now, 21], [9, old, 11]]) {
  test(`level ${level}: a refunded payment is found behind more refunds than one query reads`, async () => {
    const [player, till] = await Promise.all([newPlayer(), new Stripe(cluster, 'till').create()]);
    await update(player, { frozen: true });
    await till.deliver(cardPayment('pi_own', player, 500_00));
    await update(player, { frozen: false });
    await till.deliver(cardRefund('re_own', 'pi_own', 500_00));
    for (let n = 0; n < hundreds; n++) {
      await Promise.all(Array.from({ length: 100 }, async (_, i) => {
        await till.deliver(cardPayment(`pi_${n}_${i}`, 'nobody', 1_00));
        await till.deliver(cardRefund(`re_${n}_${i}`, `pi_${n}_${i}`, 1_00));
      }));
    }
    const { notices } = (await post('anna', 'corrections', correction(player, '500'))).body;
    assert.deepEqual(notices.map(({ code, gateway, id }) => [code, gateway, id]), [['unallocated', 'till', 'pi_own']]);
  });
}
