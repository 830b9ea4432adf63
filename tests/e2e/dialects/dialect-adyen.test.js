// The adyen dialect, and kept events.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { backUp, restore } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { Adyen, event, notification, payment } from '../support/providers/adyen.js';
import { credentialOptions } from '../support/providers/checklist.js';
import { waitFor } from '../support/util.js';
import { assertEveryOrder, disputed, openAdyen } from './adyen-support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const addPlayer = (player) => cluster.addPlayer(player);

async function open(settings) {
  const player = `Zoë:${randomUUID()}`;
  await addPlayer(player);
  return { ...(await openAdyen(cluster, settings)), player };
}

const causes = async (c) => (await c.kept()).map((k) => `${k.type} ${k.transaction} ${k.cause}`);
const dismiss = (id, body = { reason: 'Booked by hand' }) =>
  cluster.request('platform', 'POST', `/v1/kept-events/${id}/dismiss`, body);

test('every order of a payment, a refund and a dispute gives one balance', async () => {
  await assertEveryOrder(await openAdyen(cluster), addPlayer, disputed, -20);
});

test('also if the later events of the dispute do not name the payment', async () => {
  const story = (id, player) => disputed(id, player, { bare: true }).filter((_, i) => i !== 1);
  await assertEveryOrder(await openAdyen(cluster), addPlayer, story, 10);
});

test('refunds and a failed capture never take more than the payment, in any order', async () => {
  const failing = (code, failed) => (id, player) => [
    payment(id, player, 100_00),
    event('REFUND', `${id}R`, id, 30_00),
    event('CAPTURE_FAILED', `${id}C`, id, 100_00),
    event(code, `${id}${failed}`, id, 30_00),
  ];
  await assertEveryOrder(await openAdyen(cluster), addPlayer, failing('REFUND_FAILED', 'R'), 0);
  const twoRefunds = (id, player) => [
    payment(id, player, 100_00),
    event('CANCEL_OR_REFUND', `${id}A`, id, 100_00),
    event('REFUND', `${id}B`, id, 40_00),
    event('REFUNDED_REVERSED', `${id}A`, id, 100_00),
  ];
  await assertEveryOrder(await openAdyen(cluster), addPlayer, twoRefunds, 60);
});

test('an early event is listed once, survives a restart, and is applied with its payment', async () => {
  const c = await open();
  const refund = event('REFUND', 'R', 'P', 12_50);
  await c.deliver(refund, refund);
  await cluster.nodes[0].kill();
  await cluster.nodes[0].start().ready();
  const [{ id, at, ...shown }, ...others] = await c.kept();
  assert.deepEqual([shown, others], [{
    gateway: c.gateway, type: 'refund', event: 'REFUND', transaction: 'R', payment: 'P',
    currency: 'EUR', amount: '12.50000', cause: 'unknown_transaction',
  }, []]);
  const listed = await cluster.ctlOk('kept-event', 'list', '--gateway', c.gateway);
  assert.match(listed, new RegExp(`${id} +${at.slice(0, 10)}.* REFUND +R +P +12.50000 +EUR`));
  await c.deliver(payment('P', c.player, 100_00));
  await c.drained();
  assert.equal(await c.net(c.player), 87.5);
  assert.equal((await dismiss(id)).body.code, 'unknown_kept_event');
});

test('a payment that the platform reports, or that is unallocated, gets its kept events', async () => {
  const c = await open();
  await c.deliver(event('REFUND', 'R1', 'P1', 10_00), event('CHARGEBACK', 'D2', 'P2', 25_00));
  await c.post('deposits', { id: 'P1', player: c.player, currency: 'EUR', amount: '100' });
  await c.deliver({ ...payment('P2', '', 50_00), merchantReference: 'no player here' });
  await c.drained();
  assert.equal(await c.net(c.player), 90);
  await c.post('unallocated/P2/assign', { player: c.player });
  await c.deliver(payment('P1', c.player, 100_00), event('REFUND', 'R1', 'P1', 10_00));
  assert.equal(await c.net(c.player), 115);
  await c.deliver(event('CHARGEBACK_REVERSED', 'D2', undefined, 25_00));
  await c.drained();
  assert.equal(await c.net(c.player), 140);
});

test('what Florin cannot decide is acknowledged, and waits until staff dismiss it', async () => {
  const c = await open();
  await c.deliver(
    payment('P', c.player, 100_00),
    event('CAPTURE', 'C0', 'P', 100_00),
    event('CAPTURE', 'C1', 'P', 60_00),
    payment('P', c.player, 99_00),
    event('CHARGEBACK', 'D1', 'P', 110_00, 'USD'),
    event('CHARGEBACK', 'D2', undefined, 100_00),
    event('PREARBITRATION_LOST', 'D3', 'P', 100_00),
    event('CANCELLATION', 'X', 'P', 0),
    event('REFUND', 'R', 'later', 5_00),
  );
  assert.deepEqual(await causes(c), [
    'capture C1 needs_review', 'payment P idempotency_conflict', 'chargeback D1 currency_mismatch',
    'notice D2 needs_review', 'notice D3 needs_review', 'notice X needs_review',
    'refund R unknown_transaction',
  ]);
  const { id } = (await c.kept()).at(-1);
  assert.equal((await dismiss(id, {})).status, 400);
  for (const other of ['1-999999', '2-1', 'x']) assert.equal((await dismiss(other)).status, 404);
  await cluster.ctlOk('kept-event', 'dismiss', id, '--reason', 'Ticket 4711');
  assert.equal((await dismiss(id)).body.replayed, true);
  await c.deliver(payment('later', c.player, 5_00));
  assert.equal(await c.net(c.player), 105);
  assert.match(JSON.stringify(await cluster.ok('auditor', 'GET', '/v1/audit?limit=5')),
    /type=refund id=R original=later currency=EUR amount=5 reason=Ticket 4711/);
  for (const each of await c.kept()) assert.equal((await dismiss(each.id)).status, 200);
});

test('a kept event that its payment then rejects shows the new cause', async () => {
  const c = await open();
  await c.deliver(event('REFUND', 'R', 'P', 5_00, 'USD'), payment('P', c.player, 100_00));
  await waitFor('the new cause', async () => (await causes(c))[0] === 'refund R currency_mismatch');
  await dismiss((await c.kept())[0].id);
});

test("amounts follow Adyen's table, and a payment waits for its currency", async () => {
  const cases = [['IDR', 2, 1200], ['CVE', 2, 1200], ['CLP', 0, 12], ['ISK', 0, 12], ['IQD', 3, 1.2]];
  const c = await openAdyen(cluster);
  for (const [code] of cases) {
    await addPlayer(code);
    await c.deliver(event('REFUND', `R${code}`, code, 600, code), payment(code, code, 1200, code));
  }
  for (const [code, scale] of cases) await cluster.ctlOk('currency', 'add', code, scale);
  await c.drained();
  for (const [code, , amount] of cases) assert.equal(await c.net(code), amount / 2, code);
  await c.deliver(payment('odd', 'CLP', 1250, 'CLP'));
  assert.deepEqual(await causes(c), ['payment odd bad_amount']);
  await dismiss((await c.kept())[0].id);
});

test('an authentic event without a usable amount is kept for staff', async () => {
  const c = await open();
  await c.deliver(payment('P', c.player, 100_00));
  const amounts = [undefined, { currency: 'EUR' }, { value: 1_00 }, ...[-1, 1.5, '100'].map((value) => ({ value, currency: 'EUR' })),
    ...['BYR', 'eur', 'EURO', 'E F'].map((currency) => ({ value: 1_00, currency }))];
  const events = amounts.flatMap((amount, n) => [
    { ...event('CANCELLATION', `C${n}`, 'P'), amount }, { ...payment(`A${n}`, c.player), amount }]);
  await c.deliver(...events, ...events);
  assert.deepEqual((await c.kept()).map((kept) => [kept.transaction, kept.event, kept.cause]),
    events.map(({ pspReference, eventCode }) => [pspReference, eventCode, 'needs_review']));
  assert.equal(await c.net(c.player), 100);
  for (const { id } of await c.kept()) assert.equal((await dismiss(id)).status, 200);
});

test('a notice of change is acknowledged if its body is signed', async () => {
  const c = await open();
  const body = JSON.stringify({ type: 'ach.notificationOfChange', environment: 'live', data: { pspReference: 'P' } });
  const status = async (headers) => (await c.adyen.attempt('webhook', body, headers)).status;
  assert.equal(await status({ hmacsignature: c.adyen.signBody(body) }), 200);
  assert.deepEqual([await status(), await status({ hmacsignature: c.adyen.signBody(`${body} `) })], [401, 401]);
});

test('failures, test events and other event codes book nothing', async () => {
  const c = await open();
  const paid = payment('P', c.player, 100_00);
  for (const each of [
    { ...paid, success: 'false' }, { ...paid, live: 'false' }, payment('P', c.player, 0),
    event('REPORT_AVAILABLE', 'settlement_detail_report_batch_1.csv', undefined, 0),
    event('REPORT_AVAILABLE', 'payments_2026-01-31_23:59:59.csv', undefined, 0),
    { ...event('RECURRING_CONTRACT', 'a:b', 'c:d'), amount: undefined, merchantAccountCode: 'Other', success: true, live: null },
    { ...paid, pspReference: 'P:1', success: 'false' },
    event('NOTIFICATION_OF_CHARGEBACK', 'D', 'P', 100_00),
  ]) {
    assert.equal((await c.adyen.post('webhook', each)).body.ignored, true);
  }
  assert.deepEqual([await c.net(c.player), await c.kept()], [0, []]);
  await c.adyen.update({ dialect: { livemode: false } });
  await c.deliver({ ...paid, live: 'false' });
  assert.equal(await c.net(c.player), 100);
});

test('each signed value is checked, and a malformed request books nothing', async () => {
  const c = await open();
  const paid = payment('P', c.player, 100_00);
  const item = c.adyen.item(paid);
  const status = async (...items) => (await c.adyen.attempt('webhook', notification(items))).status;
  for (const change of [
    { pspReference: 'Q' }, { originalReference: 'Q' }, { merchantAccountCode: 'Q' },
    { merchantReference: 'bob:7' }, { eventCode: 'REFUND' }, { success: 'false' },
    { amount: { value: 1, currency: 'EUR' } }, { amount: { value: 100_00, currency: 'USD' } },
    { additionalData: {} },
  ]) {
    assert.equal(await status({ ...item, ...change }), 401, JSON.stringify(change));
  }
  for (const change of [
    { pspReference: 'P:1' }, { pspReference: '' }, { merchantAccountCode: 'Other' },
    { success: 'yes' }, { originalReference: ':' },
  ]) {
    assert.equal(await status(c.adyen.item({ ...paid, ...change })), 400, JSON.stringify(change));
  }
  assert.deepEqual([await status(), await status(item, item)], [400, 400]);
  assert.deepEqual([await c.net(c.player), await c.kept()], [0, []]);
});

test('a wrong key, a rotated key and a disabled gateway get an error, and the retry succeeds', async () => {
  const c = await open();
  const next = new Adyen(cluster, c.gateway);
  const paid = (id) => payment(id, c.player, 1_00);
  assert.equal(await next.deliver(paid('P1')), 401);
  await c.adyen.update({ dialect: { secret: next.secret.toLowerCase() } });
  assert.deepEqual([await next.deliver(paid('P1')), await c.adyen.deliver(paid('P2'))], [200, 200]);
  await c.adyen.update({ dialect: { overlap_s: 0 } });
  assert.equal(await c.adyen.deliver(paid('P3')), 401);
  await c.adyen.update({ disabled: true });
  assert.equal(await next.deliver(paid('P3')), 403);
  await c.adyen.update({ disabled: false });
  assert.equal(await next.deliver(paid('P3')), 200);
  assert.equal(await c.net(c.player), 3);
});

test('florinctl sets it up, refuses a key that is not hexadecimal, and passes its checklist', async () => {
  const client = new Adyen(cluster);
  const add = (...key) =>
    cluster.ctl('gateway', 'add', client.id, '--dialect', 'adyen', '--merchant-id', 'Casino', ...key);
  for (const secret of ['whsec_1234', 'abc']) {
    assert.match((await add('--secret', secret)).stderr, /in hexadecimal/);
  }
  assert.match((await add(...credentialOptions(client))).stdout, new RegExp(`/g/${client.id}/webhook`));
  const check = () => cluster.ctl('gateway', 'test', client.id, ...credentialOptions(client), '--timeout', '60s');
  assert.match((await check()).stdout, /9 passed, 0 failed/);
  client.secret = randomBytes(32).toString('hex');
  assert.match((await check()).stdout, /0 passed, 1 failed/);
});

test('a shard keeps 2,000 events; the next is retried, and payments go on', async () => {
  const c = await open();
  const early = (n) => event('REFUND', `R${n}`, `P${n}`, 1_00);
  for (let n = 0; n < 2000; n += 50) {
    await Promise.all(Array.from({ length: 50 }, (_, i) => c.deliver(early(n + i))));
  }
  assert.equal(await c.adyen.deliver(early(2000)), 503);
  await c.deliver(early(7), payment('P7', c.player, 3_00));
  await waitFor('room', async () => (await c.adyen.deliver(early(2000))) === 200);
  assert.equal(await c.net(c.player), 2);
  const { events } = JSON.parse(await cluster.ctlOk('kept-event', 'list', '--json'));
  assert.equal(new Set(events.map(({ id }) => id)).size, 2000);
});

test('a closed cluster asks for a retry', async () => {
  const c = await open();
  await backUp(cluster);
  await restore(cluster);
  const paid = payment('P', c.player, 100_00);
  assert.equal((await c.adyen.attempt('webhook', paid)).body.code, 'cluster_closed');
  assert.equal((await c.adyen.attempt('webhook', event('REFUND', 'R', 'P', 1))).status, 503);
  await cluster.ctlOk('cluster', 'open');
  await c.deliver(paid);
  assert.equal(await c.net(c.player), 100);
});
