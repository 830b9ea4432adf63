// Allowances and approvals through the API, on two shards. Players live on the second one.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { openCashier } from '../shards/cashier.js';
import { metric } from '../shards/support.js';
import { dispute, payment as received, refund as refunded } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance, correction, euros, hire, outcome, payment, read, unique } from './desk.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const boss = await hire(home, '0', { principal: 'boss', scopes: ['read', 'approve'] });
const chief = await hire(home, '0', { principal: 'chief', scopes: ['approve'] });

async function newPlayer(amount, shard = 's2') {
  const id = unique('player');
  await site.addPlayer(id, shard, amount);
  return id;
}

const play = (type, player, amount, more) =>
  home.ok('provider', 'POST', `/v1/${type}`, { id: unique(type), player, currency: 'EUR', amount, ...more });

test('an operation above the allowance waits, and is applied once when approved', async () => {
  const [agent, player] = [await hire(home, '100'), await newPlayer()];
  const call = correction(player, '500');
  const first = await agent.post('corrections', call);
  const id = first.body.approval;
  assert.deepEqual([first.status, first.body], [202, { approval: id, status: 'pending' }]);
  assert.equal(first.headers['content-type'], 'application/json');
  assert.equal(await agent.ask('corrections', { ...call, amount: '500.00' }), id);
  assert.deepEqual((await agent.post('corrections', { ...call, amount: '5' })).body.fields, ['amount']);
  assert.equal(await balance(home, player), 0);

  const shown = await read(home, id);
  const accounts = { debit: 'house:adjustment', credit: `player:${player}` };
  assert.deepEqual(shown.operation, { type: 'correction', ...call, ...accounts });
  assert.deepEqual([shown.amounts, shown.requested_by, shown.shard], [euros('500.00000'), agent.principal, 's2']);
  assert.equal(Date.parse(shown.expires_at) - Date.parse(shown.requested_at), 7 * 86_400_000);

  const { body: approved } = await boss.approve(id);
  assert.deepEqual([approved.status, approved.decided_by, approved.decision_reason], ['approved', 'boss', 'checked']);
  assert.deepEqual((await boss.approve(id)).body, approved);
  assert.equal(outcome(await boss.reject(id)), 'approval_closed');
  const { body: retried } = await agent.post('corrections', call);
  assert.deepEqual([retried.seq, retried.replayed, retried.approver, retried.key], [approved.seq, true, 'boss', agent.key]);
  assert.equal(await balance(home, player), 500);
  assert.equal(outcome(await agent.post('corrections', correction(player, '100'))), 200, 'it used no allowance');

  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=s2&limit=1000');
  const event = actions.findLast(({ subject }) => subject === id);
  assert.deepEqual([event.call, event.principal], ['approval_approve', 'boss']);
  const what = `operation=correction id=${call.id} player=${player} amount=EUR:500.00000`;
  assert.equal(event.detail, `requested_by=${agent.principal} ${what} reason=checked`);
});

test('the approver is another principal with the scope', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer()];
  const id = await agent.ask('corrections', correction(player, '1'));
  const otherKey = await hire(home, '0', { principal: agent.principal, scopes: ['approve'] });
  assert.equal(outcome(await agent.approve(id)), 'own_request');
  assert.equal(outcome(await otherKey.approve(id)), 'own_request');
  assert.equal(outcome(await (await hire(home, '0', { scopes: ['corrections'] })).approve(id)), 'forbidden');
  assert.equal(outcome(await boss.post(`approvals/${id}/approve`, {})), 'malformed');
  for (const other of [`${id}0`, '2-999-00000000', '9-1-00000000', 'x']) {
    assert.equal(outcome(await boss.approve(other)), 'unknown_approval');
  }
  assert.equal((await read(home, id)).status, 'pending');
});

test('split amounts, both directions, two keys and concurrent requests share one allowance', async () => {
  const [first, player] = [await hire(home, '100'), await newPlayer('1000')];
  const second = await hire(home, '100', { principal: first.principal });
  assert.equal(outcome(await first.post('corrections', { ...correction(player, '90'), dry_run: true })), 200);
  assert.equal(outcome(await first.post('corrections', correction(player, '-5000'))), 'insufficient_funds');
  const calls = Array.from({ length: 24 }, (_, i) => correction(player, i % 3 ? '10' : '-10'));
  const send = () => Promise.all(calls.map((call, i) => [first, second][i % 2].post('corrections', call)));
  const statuses = (await send()).map(outcome);
  assert.deepEqual([200, 202].map((status) => statuses.filter((s) => s === status).length), [10, 14]);
  assert.deepEqual((await send()).map(outcome), statuses);
  assert.equal(outcome(await first.post('corrections', correction(await newPlayer(undefined, 'home'), '100'))), 200);
});

test('simultaneous approvals pay once', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer()];
  for (let paid = 7; paid <= 35; paid += 7) {
    const id = await agent.ask('corrections', correction(player, '7'));
    const results = await Promise.all([boss.approve(id), chief.approve(id)]);
    assert.deepEqual(results.map(outcome).sort(), [200, 'approval_closed']);
    assert.equal(await balance(home, player), paid);
  }
});

test('every route that moves value waits, and works once approved', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer('1000')];
  const approved = async (path, body, amount) => {
    const before = (await site.ledger('s2')).length;
    const id = await agent.ask(path, body);
    assert.equal((await site.ledger('s2')).length, before, path);
    const { body: approval, text } = await boss.approve(id);
    assert.deepEqual([approval.status, approval.amounts], ['approved', amount ? euros(`${amount}.00000`) : []], text);
    assert.equal(approval.operation.player, player);
    for (const entry of (await site.ledger('s2')).slice(before)) assert.equal(entry.approval, id);
    assert.ok([200, 201].includes(outcome(await agent.post(path, body))), path);
  };
  await approved('deposits', payment(player, '50', 'd'), 50);
  for (const end of ['confirm', 'cancel']) {
    await approved('withdrawals', payment(player, '20', end), 20);
    await approved(`withdrawals/${end}/${end}`, {}, 20);
  }
  await approved('refunds', { ...payment(player, '10', 'refund'), original: 'd' }, 10);
  await approved('chargebacks', { ...payment(player, undefined, 'chargeback'), original: 'd' }, 40);
  await approved('refunds/refund/reverse', {}, 10);
  await approved('chargebacks/chargeback/reverse', {}, 40);
  await approved('grants', { id: 'spins', provider: 'demo', player, currency: 'EUR' });

  const why = { provider: 'demo', reason: 'fault' };
  await approved(`transactions/${(await play('bets', player, '3')).id}/void`, why, 3);
  await play('bets', player, '4', { round: 'r' });
  await play('wins', player, '9', { round: 'r' });
  await approved('rounds/r/void', { ...why, id: 'void-r', player }, 13);
  await play('bets', player, '2', { round: 'unpaid' });
  await approved('rounds/unpaid/settle', { ...correction(player, '8'), ...why }, 8);
  await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('500') });
  await approved(`wins/${(await play('wins', player, '600')).id}/release`, why, 600);
  await home.ctlOk('verify', '--shard', 's2');
  await home.ctlOk('ledger', '--verify', '--shard', 's2');
});

test('an unallocated payment of another shard is credited only when approved', async () => {
  const [agent, player] = [await hire(home, '99'), await newPlayer()];
  const cashier = await openCashier(home);
  const { gateway } = cashier;
  await site.addPlayer('excluded', 'home');
  await home.ok('platform', 'PATCH', '/v1/players/excluded', { status: 'self_excluded' });
  await cashier.deliver(received('pi_1', 'excluded', 100_00), received('pi_2', 'excluded', 100_00));
  const assign = await agent.ask('unallocated/pi_1/assign', { gateway, player });
  const refund = await agent.ask('unallocated/pi_2/refund', { gateway });
  assert.deepEqual([await cashier.net(player), (await cashier.read('pi_2')).status], [0, 'open']);
  for (const id of [assign, refund]) assert.deepEqual((await boss.approve(id)).body.amounts, euros('100.00000'));
  assert.deepEqual([await cashier.net(player), (await cashier.read('pi_2')).status], [100, 'refunded']);
});

test('a payment that waits for its assignment stays open to its gateway and to other requests', async () => {
  const [agent, player, other] = [await hire(home, '0'), await newPlayer(), await newPlayer(undefined, 'home')];
  const cashier = await openCashier(home);
  const ask = (id, to) => agent.ask(`unallocated/${id}/assign`, { gateway: cashier.gateway, player: to });
  const waiting = {};
  for (const id of ['rejected', 'refunded', 'disputed', 'contested']) {
    await cashier.deliver(received(id, undefined, 100_00));
    waiting[id] = await ask(id, player);
  }
  await boss.reject(waiting.rejected);
  assert.equal(outcome(await boss.approve(await ask('rejected', other))), 200);

  await cashier.deliver(refunded('re', 'refunded', 30_00), dispute('dp', 'disputed', 100_00));
  assert.equal(outcome(await boss.approve(waiting.refunded)), 'stale');
  assert.equal(outcome(await boss.approve(waiting.disputed)), 'payment_resolved');
  assert.equal((await cashier.read('refunded')).remaining, '70.00000');

  const rival = await ask('contested', other);
  assert.equal(outcome(await boss.approve(waiting.contested)), 200);
  assert.equal((await boss.approve(rival)).status, 409);
  assert.deepEqual([await cashier.net(player), await cashier.net(other)], [100, 100]);
});

test('confirming a part of a payout counts the rest too, which it releases', async () => {
  const [agent, player] = [await hire(home, '100'), await newPlayer('1000')];
  const { id } = await home.ok('gateway', 'POST', '/v1/withdrawals', payment(player, '1000'));
  const { body } = await boss.approve(await agent.ask(`withdrawals/${id}/confirm`, { amount: '0.01' }));
  assert.deepEqual([body.amounts, body.operation.paid], [euros('1000.00000'), '0.01']);
  assert.equal(await balance(home, player), 999.99);
});

test("a deposit that is not booked leaves the gateway's id free, on every shard", async () => {
  const [agent, wrong, right] = [await hire(home, '0'), await newPlayer(), await newPlayer(undefined, 'home')];
  const cashier = await openCashier(home);
  const deposit = (id, player) => ({ ...payment(player, '100', id), gateway: cashier.gateway });
  for (const id of ['by-gateway', 'by-staff']) await boss.reject(await agent.ask('deposits', deposit(id, wrong)));
  assert.equal(await cashier.deposit('by-gateway', right), 'ok');
  assert.equal(outcome(await boss.approve(await agent.ask('deposits', deposit('by-staff', right)))), 200);

  const overtaken = await agent.ask('deposits', deposit('overtaken', wrong));
  await cashier.deliver(received('overtaken', right, 100_00));
  assert.equal(outcome(await boss.approve(overtaken)), 'idempotency_conflict');
  assert.deepEqual([await cashier.net(wrong), await cashier.net(right)], [0, 300]);
});

test('one id has one outcome', async () => {
  const [agent, colleague, player] = [await hire(home, '0'), await hire(home, '0'), await newPlayer()];
  const [byGateway, byBoth, grown] = [1, 2, 3].map(() => payment(player, '10'));

  // A change of policy makes the home shard register the id again.
  const unclaimed = await agent.ask('deposits', payment(player, '1'));
  await home.ok('operator', 'PATCH', '/v1/gateways/bank', { shared_ids: true });
  assert.equal(outcome(await boss.approve(unclaimed)), 200);

  const overtaken = await agent.ask('deposits', byGateway);
  await home.ok('gateway', 'POST', '/v1/deposits', byGateway);
  assert.equal(outcome(await boss.approve(overtaken)), 'approval_closed');
  assert.equal((await read(home, overtaken)).status, 'superseded');

  const ids = [await agent.ask('deposits', byBoth), await colleague.ask('deposits', byBoth)];
  assert.deepEqual((await Promise.all(ids.map(boss.approve))).map(outcome).sort(), [200, 'approval_closed']);

  const waiting = await agent.ask('deposits', grown);
  await agent.change({ allowance: euros('1000') });
  assert.equal(await agent.ask('deposits', grown), waiting);
  await boss.reject(waiting);
  const { body } = await agent.post('deposits', grown);
  assert.deepEqual([body.code, body.approval], ['approval_rejected', waiting]);
  assert.equal(await balance(home, player), 21);
});

test('a rejected payment or payout can be requested again with a new reason or amount', async () => {
  const [agent, player] = [await hire(home, '10'), await newPlayer('10')];
  for (const path of ['deposits', 'withdrawals']) {
    const call = payment(player, '20');
    await boss.reject(await agent.ask(path, call));
    assert.equal(outcome(await boss.approve(await agent.ask(path, { ...call, reason: 'see statement' }))), 200);
  }
  const mistyped = payment(player, '2000');
  await boss.reject(await agent.ask('deposits', mistyped));
  await agent.ask('deposits', { ...mistyped, amount: '20' });

  const { id } = (await agent.post('withdrawals', payment(player, '10'))).body;
  await boss.reject(await agent.ask(`withdrawals/${id}/confirm`, {}));
  assert.equal(outcome(await agent.post(`withdrawals/${id}/confirm`, {})), 'approval_rejected');
  await boss.approve(await agent.ask(`withdrawals/${id}/confirm`, { reason: 'identity checked' }));
  assert.equal(await balance(home, player), 20);
});

test('an approval fails if its amount, round, funds or key have changed', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer('100')];
  const fails = async (id, code) => {
    const before = await balance(home, player);
    assert.equal(outcome(await boss.approve(id)), code);
    const approval = await read(home, id);
    assert.deepEqual([approval.status, approval.code, await balance(home, player)], ['failed', code, before]);
  };
  const deposit = await home.ok('gateway', 'POST', '/v1/deposits', payment(player, '50'));
  const rest = await agent.ask('refunds', { ...payment(player), original: deposit.id });
  await home.ok('gateway', 'POST', '/v1/refunds', { ...payment(player, '1'), original: deposit.id });
  await fails(rest, 'stale');

  await play('bets', player, '5', { round: 'r' });
  const round = await agent.ask('rounds/r/void', { id: 'v', player, provider: 'demo', reason: 'stuck' });
  await play('wins', player, '1', { round: 'r' });
  await fails(round, 'stale');

  const stake = await play('bets', player, '1', { round: 's' });
  const bet = await agent.ask(`transactions/${stake.id}/void`, { provider: 'demo', reason: 'stuck' });
  const settle = await agent.ask('rounds/s/settle', { ...correction(player, '8'), provider: 'demo' });
  const win = await play('wins', player, '1', { round: 's' });
  await fails(settle, 'stale');
  await fails(bet, 'stale');
  const again = await agent.post(`transactions/${stake.id}/void`, { provider: 'demo', reason: 'stuck', if_seq: win.seq });
  assert.equal(outcome(again), 'already_settled');

  const [debit, credit] = [correction(player, '-140'), correction(player, '1')];
  const [uncovered, orphaned] = [await agent.ask('corrections', debit), await agent.ask('corrections', credit)];
  await play('bets', player, '100');
  await fails(uncovered, 'insufficient_funds');
  assert.equal(outcome(await agent.post('corrections', debit)), 'insufficient_funds');
  await agent.change({ disabled: true });
  await fails(orphaned, 'requester_disabled');
});

test('an import above the allowance gets 403 and changes nothing', async () => {
  const agent = await hire(home, '100');
  const rows = (...balances) => balances.map((amount) => ({ id: unique('imported'), currency: 'EUR', balance: amount }));
  const players = rows('60', '40.01');
  const { status, body } = await agent.post('imports/players', { players });
  assert.deepEqual([status, body.code, body.item], [403, 'allowance_exceeded', 1]);
  assert.equal((await home.request('platform', 'GET', `/v1/players/${players[0].id}`)).status, 404);

  const player = await newPlayer();
  await agent.post('corrections', correction(player, '50'));
  const { results } = (await agent.post('imports/players', { players: [{ ...players[0], id: player }], existing: true })).body;
  assert.deepEqual([results[0].code, await balance(home, player)], ['allowance_exceeded', 50]);
  assert.deepEqual((await agent.post('imports/players', { players: rows('50') })).body.results, [{ created: true, replayed: false }]);
});

test('player protection never waits', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer()];
  const limits = [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '100000' }];
  await home.ok(agent.credential, 'PATCH', `/v1/players/${player}`, { status: 'self_excluded', frozen: true, limits });
});

test('pending approvals are bounded, listed across shards and counted', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer()];
  const atHome = await agent.ask('corrections', correction(await newPlayer(undefined, 'home'), '1'));
  const ids = [];
  while (ids.length < 100) ids.unshift(await agent.ask('corrections', correction(player, '1')));
  assert.equal(outcome(await agent.post('corrections', correction(player, '1'))), 'too_many_approvals');
  const listed = async (query) => (await site.list(`/v1/approvals?limit=30&${query}`, 'approvals')).map((a) => a.approval);
  assert.deepEqual(await listed(`principal=${agent.principal}`), [atHome, ...ids]);
  await boss.reject(ids[40]);
  assert.deepEqual(await listed(`player=${player}&status=all`), ids);
  assert.deepEqual(await listed(`player=${player}&status=rejected`), [ids[40]]);
  await agent.ask('corrections', correction(player, '1'));

  const pending = (await listed('status=pending')).filter((id) => id.startsWith('2-')).length;
  await waitFor('the metric', async () => (await metric(s2.nodes[0], 'florin_approvals_pending')) === pending);
});

test('a pending approval names the requests and entries that it may repeat', async () => {
  const [agent, player] = [await hire(home, '80'), await newPlayer('1000')];
  const ask = (amount, id) => agent.ask('corrections', correction(player, amount, `${player}-${id}`));
  const repeated = async (id) => (await read(home, id)).duplicates?.map((each) => [each.status, each.id.slice(player.length + 1)]);
  await agent.post('corrections', correction(player, '80', `${player}-within`));
  const [again, opposite, first, second] = [await ask('80', 'again'), await ask('-80', 'opposite'), await ask('70', 'first'), await ask('70', 'second')];
  assert.deepEqual(await Promise.all([again, opposite, second].map(repeated)), [[['booked', 'within']], [], [['pending', 'first']]]);
  await boss.approve(first);
  assert.deepEqual(await Promise.all([first, second].map(repeated)), [undefined, [['booked', 'first']]]);
});

test('an approver is warned across settles, wins and corrections', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer('1000')];
  const settle = (round, amount) => ({ ...correction(player, amount, round), provider: 'demo' });
  const repeated = async (id) => (await read(home, id)).duplicates.map((each) => `${each.status} ${each.type}`);
  const corrected = async (amount) => repeated(await agent.ask('corrections', correction(player, amount)));
  const [paid, voided, asked, again] = ['paid', 'voided', 'asked', 'again'].map(unique);
  for (const round of [paid, voided, asked, again]) await play('bets', player, '1', { round });
  await home.ok('platform', 'POST', `/v1/rounds/${paid}/settle`, settle(paid, '360'));
  await home.ok('platform', 'POST', `/v1/rounds/${voided}/settle`, settle(voided, '50'));
  await home.ok('platform', 'POST', `/v1/transactions/${voided}:settle/void`, { provider: 'demo', reason: 'wrong' });
  await play('wins', player, '70');
  await home.ok('platform', 'POST', '/v1/corrections', correction(player, '80'));
  assert.deepEqual(await corrected('360'), ['booked settle']);
  assert.deepEqual(await corrected('-360'), []);
  assert.deepEqual(await corrected('50'), []);
  assert.deepEqual(await corrected('70'), ['booked win']);
  assert.deepEqual(await repeated(await agent.ask(`rounds/${asked}/settle`, settle(asked, '80'))), ['booked correction']);
  const waiting = await agent.ask(`rounds/${again}/settle`, settle(again, '90'));
  assert.deepEqual([await corrected('90'), await repeated(waiting)], [['pending settle'], ['pending correction']]);
});

test('the audit log verifies after refusals that share their code with another', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer('10', 'home')];
  await play('bets', player, '1', { round: 'r' });
  const request = await agent.ask('rounds/r/void', { id: unique('v'), player, provider: 'demo', reason: 'stuck' });
  await play('wins', player, '1', { round: 'r' });
  assert.equal(outcome(await boss.approve(request)), 'stale');
  const key = await home.ok('operator', 'POST', '/v1/keys', { principal: 'demo', role: 'provider' });
  assert.ok((await home.request('operator', 'PATCH', `/v1/keys/${key.key}`, { scopes: ['read'] })).status >= 400);
  assert.match(await home.ctlOk('audit', '--verify'), /^verified/m);
});

test('florinctl reports a pending operation, and decides approvals', async () => {
  const [agent, player] = [await hire(home, '0'), await newPlayer()];
  const as = ({ key, credential }, ...args) => home.ctl(...args, '--key-file', home.write(key, credential));
  const deposit = (id) => as(agent, 'deposit', id, player, 'EUR', '25', 'bank');
  const ids = [];
  for (const { code, stderr } of [await deposit('ctl-1'), await deposit('ctl-2')]) {
    assert.equal(code, 6, stderr);
    ids.push(/^florinctl: pending: .* approval approve (\S+) /.exec(stderr)[1]);
  }
  assert.match((await as(boss, 'approval', 'list', '--player', player)).stdout, /deposit +\S+ +25\.00000 EUR/);
  assert.equal((await as(boss, 'approval', 'approve', ids[0])).code, 2);
  assert.equal((await as(agent, 'approval', 'approve', ids[0], '--reason', 'mine')).code, 5);
  const stopped = await as(boss, 'approval', 'approve', ids[0], '--reason', 'seen', '--seen', 'another');
  assert.deepEqual([stopped.code, await balance(home, player)], [7, 0]);
  assert.match(stopped.stderr, new RegExp(`notice waiting: .*${ids[1]}[^]*add --seen`));
  const [, seen] = /^seen +(\w+)/m.exec((await as(boss, 'approval', 'show', ids[0])).stdout);
  assert.match((await as(boss, 'approval', 'approve', ids[0], '--reason', 'seen', '--seen', seen)).stdout, /status +approved/);
  assert.match((await as(boss, 'approval', 'show', ids[1])).stderr, /notice by_hand: .* a deposit of 25\.00 EUR\. \(ctl-1 at/);
  await as(boss, 'approval', 'reject', ids[1], '--reason', 'twice');
  assert.match((await as(boss, 'approval', 'show', ids[1])).stdout, /decision_reason +twice/);
  assert.deepEqual([(await deposit('ctl-1')).code, (await deposit('ctl-2')).code], [0, 1]);
});

test('a shard keeps 1,000 pending approvals', async () => {
  const pending = async () => (await site.list('/v1/approvals?limit=1000', 'approvals')).filter(({ shard }) => shard === 'home');
  const request = async (agent) => outcome(await agent.post('corrections', correction(await newPlayer(undefined, 'home'), '1')));
  for (let room = 1000 - (await pending()).length; room > 0; room -= 25) {
    const agent = await hire(home, '0');
    await Promise.all(Array.from({ length: Math.min(room, 25) }, () => request(agent)));
  }
  const [late, all] = [await hire(home, '0'), await pending()];
  assert.deepEqual([all.length, await request(late)], [1000, 'too_many_approvals']);
  await boss.reject(all[500].approval);
  assert.deepEqual([await request(late), await request(late)], [202, 'too_many_approvals']);
});
