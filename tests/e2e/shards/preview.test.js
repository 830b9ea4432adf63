// Previews, and the payments that staff must put right. Requests go to the first
// shard, and the players are on the second.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { openAdyen } from '../dialects/adyen-support.js';
import { balance, correction, hire, outcome, payment, read, unique } from '../staff/desk.js';
import * as adyen from '../support/providers/adyen.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const [agent, boss] = [await hire(home, '0'), await hire(home, '0')];
await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });

const post = (path, body) => home.request('platform', 'POST', `/v1/${path}`, body);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const get = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const why = { provider: 'demo', reason: 'checked' };
const changes = ({ effects: [effect] }) =>
  Object.fromEntries(Object.entries(effect).map(([name, value]) => [name, Number(value)]).filter(([, value]) => value));
const traces = () => Promise.all(['approvals?status=all', 'unallocated?status=all',
  ...['home', 's2'].flatMap((shard) => [`ledger?shard=${shard}&limit=1000`, `audit?shard=${shard}&limit=1000`])].map(get));

/** A player who has staked their 10 and won. */
async function winner(amount = '500') {
  const player = unique('player');
  await site.addPlayer(player, 's2', '10');
  await send('provider', 'bets', money(player, '10', { round: 'r' }));
  return amount ? send('provider', 'wins', money(player, amount, { round: 'r' })) : { player };
}

for (const [name, won, request, expected] of [
  ['void', '500', ({ id }) => [`transactions/${id}/void`, why], { available: -500 }],
  ['round void', '500', ({ player }) => ['rounds/r/void', { id: unique('v'), player, ...why }], { available: -490 }],
  ['release', '2000', ({ id }) => [`wins/${id}/release`, why], { available: 2000, held: -2000 }],
  ['settle', null, ({ player }) => ['rounds/r/settle', money(player, '70', why)], { available: 70 }],
  ['correction', '500', ({ player }) => ['corrections', correction(player, '-20')], { available: -20 }],
  ['bonus', null, ({ player }) => ['bonuses', money(player, '30', { wagering: 5, expires_s: 3600 })], { bonus: 30 }],
]) {
  test(`a ${name} and its approval are previewed without a trace`, async () => {
    const win = await winner(won);
    const [path, body] = request(win);
    const check = async (who, target, fields, waits) => {
      const before = await traces();
      const shown = await send(who, target, { ...fields, dry_run: true });
      assert.deepEqual([shown.dry_run, shown.needs_approval, changes(shown), shown.hash], [true, waits, expected, undefined]);
      assert.deepEqual(await traces(), before);
      return shown.effects[0];
    };
    await check('platform', path, body, false);
    await check(agent.credential, path, body, true);
    const id = await agent.ask(path, body);
    assert.equal(outcome(await agent.post(`approvals/${id}/approve`, { reason: 'mine', dry_run: true })), outcome(await agent.approve(id)));
    const effect = await check(boss.credential, `approvals/${id}/approve`, { reason: 'checked' }, false);
    assert.equal(outcome(await boss.approve(id)), 200);
    const [funds] = (await get(`players/${win.player}/balances`)).balances;
    assert.equal(funds.available - effect.before.available, Number(effect.available));
    const again = await send(agent.credential, path, { ...body, dry_run: true });
    assert.deepEqual([again.replayed, again.effects], [true, []]);
  });
}

test('a preview needs the scope, and uses no allowance', async () => {
  const path = `transactions/${(await winner()).id}/void`;
  const [reader, clerk] = [await hire(home, '0', { scopes: ['read'] }), await hire(home, '500')];
  assert.equal((await reader.post(path, { ...why, dry_run: true })).status, 403);
  for (const dry_run of [true, true, false]) assert.equal(outcome(await clerk.post(path, { ...why, dry_run })), 200);
});

test('the preview of an approval claims no id and moves no payment', async () => {
  const { player } = await winner();
  const { gateway, deliver } = await openAdyen(home);
  await deliver(adyen.payment('stray', 'nobody', 100_00));
  const ids = [await agent.ask('deposits', money(player, '5', { id: 'free', gateway })),
    await agent.ask('unallocated/stray/assign', { gateway, player })];
  await site.addPlayer('near', 'home');
  await boss.ask('unallocated/stray/assign', { gateway, player: 'near' }); // hands the payment back
  const before = await traces();
  for (const id of ids) {
    assert.equal((await boss.post(`approvals/${id}/approve`, { reason: 'x', dry_run: true })).body.dry_run, true);
  }
  assert.deepEqual(await traces(), before);
  await send('platform', 'deposits', money('near', '5', { id: 'free', gateway }));
});

test('a refund that the gateway refuses is reversed, and its payment assigned', async () => {
  const { gateway, deliver } = await openAdyen(home);
  for (const [id, from, to] of [['P1', 'home', 's2'], ['P2', 's2', 'home']]) {
    const [payer, player] = [unique('payer'), unique('player')];
    await Promise.all([site.addPlayer(payer, from), site.addPlayer(player, to)]);
    await home.ok('platform', 'PATCH', `/v1/players/${payer}`, { status: 'self_excluded', until: '2099-01-01T00:00:00Z' });
    await deliver(adyen.payment(id, payer, 100_00));
    await send('platform', `unallocated/${id}/refund`, { gateway });
    await deliver({ ...adyen.event('REFUND', `${id}R`, id, 100_00), success: 'false' });
    assert.equal(outcome(await post(`unallocated/${id}/assign`, { gateway, player })), 'payment_resolved');
    const refund = (await get(`unallocated/${id}?gateway=${gateway}`)).entries.find((entry) => entry.id.includes(':refund:'));
    const approval = await agent.ask(`refunds/${refund.id}/reverse`, { gateway });
    assert.equal(Number((await read(home, approval)).amounts[0].amount), 100);
    assert.equal(outcome(await boss.approve(approval)), 200);
    await send('platform', `unallocated/${id}/assign`, { gateway, player });
    const again = await send('platform', `refunds/${refund.id}/reverse`, { gateway });
    assert.deepEqual([again.replayed, again.actor, await balance(home, player)], [true, agent.principal, 100]);
  }
  const [row] = (await get(`reports/payments?gateway=${gateway}&group_by=gateway`)).rows;
  assert.deepEqual([row.deposits, row.refunds, row.unallocated].map(Number), [200, 0, 0]);
  await home.ctlOk('verify');
});

test('a refunded deposit can be charged back, and a chargeback above it is rejected and listed', async () => {
  const { player } = await winner();
  const { id: original } = await send('platform', 'deposits', payment(player, '100'));
  await send('platform', 'refunds', { ...payment(player, '100'), original });
  for (const expected of [200, 'exceeds_deposit']) {
    assert.equal(outcome(await post('chargebacks', { ...payment(player, '100'), original })), expected);
  }
  const { rows } = await get(`reports/exceptions?player=${player}`);
  assert.deepEqual(rows.map((row) => [row.kind, row.original, Number(row.amount)]), [['rejected_chargeback', original, 100]]);
});
