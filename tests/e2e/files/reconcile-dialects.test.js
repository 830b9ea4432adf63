// A statement in the counterparty's own terms matches what its dialect has booked.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import * as adyen from '../support/providers/adyen.js';
import { Evolution } from '../support/providers/evolution.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import {
  Stripe, dispute, disputeHistory, partialCapture, payment, refund, refundCreated,
} from '../support/providers/stripe.js';
import { brief, reconcile } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

async function assertAgrees(client, header, rows) {
  const parameters = { provider: client.id, currency: 'EUR' };
  const result = await reconcile(cluster, parameters, [header, ...rows]);
  assert.deepEqual([result.differences, result.summary.matched], [[], rows.length]);
}

test("evolution: a cancel has its debit's id, and ids may be of any length", async () => {
  const client = await new Evolution(cluster).create();
  const wallet = await client.newWallet();
  const long = 'x'.repeat(200);
  await client.debit(wallet, '1', '5');
  await client.debit(wallet, long, '2');
  await client.cancel(wallet, long, '2');
  await client.credit(wallet, '1', '9');
  const rows = ['D1,debit,5', `D${long},debit,2`, `D${long},cancel,2`, 'C1,credit,9'];
  await assertAgrees(client, 'id,type,amount', rows);
  await assertAgrees(client, 'round,bet,win', ['round,5,9']);
});

test("hub88: the zero bet before a supplier's prize needs no entry", async () => {
  const client = await new Hub88(cluster).create();
  const wallet = await client.newWallet();
  await client.bet(wallet, 'b', 0, { is_supplier_promo: true });
  await client.win(wallet, 'w', 'b', 500_000, { is_supplier_promo: true });
  const lines = ['id,type,amount', 'b,bet,0', 'w,win,5', 'lost,bet,1'];
  const result = await reconcile(cluster, { provider: client.id, currency: 'EUR' }, lines);
  assert.deepEqual([brief(result), result.skipped], [['missing_in_ledger lost'], 1]);
});

test('slotegrator: one rollback reverses a list', async () => {
  const client = await new Slotegrator(cluster).create();
  const wallet = await client.newWallet();
  await client.bet(wallet, 'b1', '5');
  await client.win(wallet, 'w1', '8');
  await client.bet(wallet, 'b2', '1');
  await client.refund(wallet, 'f2', 'b2', '1');
  await client.rollback(wallet, 'r', [
    ['bet', 'b1', '5'],
    ['win', 'w1', '8'],
    ['refund', 'f2', '1'],
  ]);
  const rows = ['b1,bet,5', 'w1,win,8', 'b2,bet,1', 'f2,refund,1', 'r,rollback,4'];
  await assertAgrees(client, 'transaction_id,action,amount', rows);
  await assertAgrees(client, 'round,bet,win', ['round,1,0']);
});

test("stripe's balance report, with partial refunds and unallocated payments", async () => {
  const stripe = await new Stripe(cluster).create();
  await cluster.addPlayer('ann');
  await cluster.addPlayer('limited');
  await cluster.ctlOk('player', 'limit', 'limited', 'deposit', 'day', 'EUR', 1);
  const lines = ['payment_intent_id,created_utc,currency,gross,reporting_category'];
  const line = (intent, gross, category) =>
    lines.push(`${intent},2026-03-04 10:00:${10 + lines.length},eur,${gross},${category}`);
  const happen = async (event, gross, category) => {
    assert.equal(await stripe.deliver(event), 200);
    line(event.data.object.payment_intent ?? event.data.object.id, gross, category);
  };
  const staff = (path, body) =>
    cluster.ok('platform', 'POST', `/v1/unallocated/${path}`, { gateway: stripe.id, ...body });

  for (const [intent, player] of [['pi_1', 'ann'], ['pi_2', 'limited'], ['pi_3']]) {
    await happen(payment(intent, player, 10000), '100.00', 'charge');
    if (!player) await staff(`${intent}/assign`, { player: 'ann', reason: 'identified' });
    await happen(refund(`re_a${intent}`, intent, 1000), '-10.00', 'refund');
    await happen(refund(`re_b${intent}`, intent, 1000), '-10.00', 'refund');
    await happen(refund(`re_b${intent}`, intent, 1000, 'failed'), '10.00', 'refund_failure');
    const disputed = [`dp_${intent}`, intent, 9500];
    await happen(dispute(...disputed), '-95.00', 'dispute');
    await happen(dispute(...disputed, 'funds_reinstated'), '95.00', 'dispute_reversal');
  }
  await staff('pi_2/refund', { reason: 'over the limit' });
  await happen(refund('re_c', 'pi_2', 9000), '-90.00', 'refund');
  line('', '-500.00', 'payout');
  line('', '-1.20', 'fee');

  const parameters = { gateway: stripe.id, profile: 'stripe', from: '2020-01-01' };
  const result = await reconcile(cluster, parameters, lines);
  assert.deepEqual([result.differences, result.summary.matched, result.skipped], [[], 19, 2]);
  assert.equal(result.currencies[0].ledger, '180.00000');
  assert.ok((await reconcile(cluster, { ...parameters, profile: '' }, lines)).agrees, 'detected');

  line('pi_1', '-10.00', 'refund');
  lines.push(lines[2]);
  const differences = brief(await reconcile(cluster, parameters, lines));
  assert.deepEqual(differences, ['missing_in_ledger pi_1', 'duplicated pi_1']);
});

test("stripe's balance report lists a partial capture as two rows", async () => {
  const stripe = await new Stripe(cluster).create();
  await cluster.addPlayer('ben');
  const lines = ['payment_intent_id,created_utc,currency,gross,reporting_category'];
  for (const player of ['ben', 'unknown']) {
    for (const fate of ['barred', 'reversed', 'booked']) {
      const id = `${fate}-${player}`;
      await stripe.deliver(partialCapture(id, player, 60_00, 100_00, 'req_1'));
      if (fate !== 'barred') await stripe.deliver(refund(`re-${id}`, id, 40_00));
      if (fate !== 'booked') await stripe.deliver(refundCreated(`re-${id}`, id, 40_00, 'req_1'));
      lines.push(`${id},2026-03-04 10:00:00,eur,-40.00,partial_capture_reversal`);
      lines.push(`${id},2026-03-04 10:00:00,eur,100.00,charge`);
    }
  }
  const parameters = { gateway: stripe.id, from: '2020-01-01', to: '2099-01-01' };
  const result = await reconcile(cluster, parameters, lines);
  assert.deepEqual(brief(result), ['missing_in_file booked-ben', 'missing_in_file booked-unknown']);
  assert.deepEqual([result.summary.matched, result.currencies[0].ledger], [6, '280.00000']);
});

test("stripe's balance report matches an appeal, and shows an undecided refund", async () => {
  const stripe = await new Stripe(cluster).create();
  await cluster.addPlayer('cy');
  const old = (event) => ({ ...event, api_version: '2025-02-24.acacia' });
  const events = [
    payment('appeal', 'cy', 100_00),
    ...disputeHistory('dp', 'appeal', 100_00, [-100_00, 100_00, -100_00]),
    old(partialCapture('unclear', 'cy', 60_00, 100_00)),
    old(refundCreated('re', 'unclear', 40_00, 'req_1')),
  ];
  for (const event of events) await stripe.deliver(event);
  const lines = [
    'payment_intent_id,currency,gross,reporting_category',
    'appeal,eur,100.00,charge',
    'appeal,eur,-100.00,dispute',
    'appeal,eur,100.00,dispute_reversal',
    'appeal,eur,-100.00,dispute',
    'unclear,eur,60.00,charge',
    'unclear,eur,-40.00,refund',
  ].map((line, n) => `${line},${n === 0 ? 'created_utc' : '2026-03-04 10:00:00'}`);
  const parameters = { gateway: stripe.id, from: '2020-01-01', to: '2099-01-01' };
  assert.deepEqual(brief(await reconcile(cluster, parameters, lines)), ['missing_in_ledger unclear']);
});

test("adyen's settlement details report matches what its events have booked", async () => {
  const client = await new adyen.Adyen(cluster).create();
  await cluster.addPlayer('dee');
  const lines = [
    'Company Account,Merchant Account,Psp Reference,Merchant Reference,Payment Method,Creation Date,' +
      'TimeZone,Type,Modification Reference,Gross Currency,Gross Debit (GC),Gross Credit (GC),' +
      'Exchange Rate,Net Currency,Net Debit (NC),Net Credit (NC),Batch Number',
    'Casino,CasinoECOM,,,,2026-03-04 09:00:00,CET,MerchantPayout,,,,,,EUR,500.00,,7',
  ];
  const row = (psp, type, amount) => {
    const gross = amount < 0 ? `${(-amount).toFixed(2)},` : `,${amount.toFixed(2)}`;
    const at = new Date(Date.UTC(2026, 2, 4, 10, lines.length)).toISOString().slice(0, 19).replace('T', ' ');
    lines.push(`Casino,CasinoECOM,${psp},ref,visa,${at},CET,${type},M,EUR,${gross},1,EUR,${gross},7`);
  };
  // Events as [code, the end of its pspReference, amount], and the rows of the report.
  const stories = [
    [[['REFUND', 'a', 10], ['REFUND', 'b', 10], ['REFUNDED_REVERSED', 'b', 10]],
      [['Settled', 100], ['Refunded', -10], ['Refunded', -10], ['RefundedReversed', 10]]],
    [[['CHARGEBACK', 'd', 95], ['CHARGEBACK_REVERSED', 'd', 95], ['SECOND_CHARGEBACK', 'd', 95]],
      [['Settled', 100], ['Chargeback', -95], ['ChargebackReversed', 95], ['SecondChargeback', -95]]],
    [[['EXPIRE', 'e', 40]], [['Settled', 60]]],
    [[['CANCELLATION', 'c', 100]], []],
    [[['CANCEL_OR_REFUND', 'c', 100]], []],
    [[['CANCEL_OR_REFUND', 'c', 100]], [['Settled', 100], ['Refunded', -100]]],
    [[['CAPTURE_FAILED', 'f', 100]], []],
    [[['CAPTURE_FAILED', 'f', 100]], [['Settled', 100], ['CaptureFailed', -100]]],
    [[['REFUND', 'a', 10], ['REFUND_FAILED', 'a', 10]], [['Settled', 100]]],
    [[['CANCEL_OR_REFUND', 'c', 100], ['REFUND_FAILED', 'c', 100]], [['Settled', 100]]],
  ];
  let psp = 7914073381342000;
  for (const fate of ['credited', 'unallocated', 'assigned']) {
    for (const [events, rows] of stories) {
      const id = String(++psp);
      assert.equal(await client.deliver(adyen.payment(id, fate === 'credited' ? 'dee' : 'nobody', 100_00)), 200);
      if (fate === 'assigned') {
        await cluster.ok('platform', 'POST', `/v1/unallocated/${id}/assign`, { gateway: client.id, player: 'dee' });
      }
      for (const [code, end, amount] of events) {
        assert.equal(await client.deliver(adyen.event(code, id + end, id, amount * 100)), 200);
      }
      for (const each of rows) row(id, ...each);
    }
  }
  const parameters = { gateway: client.id, from: '2020-01-01', to: '2099-01-01' };
  const result = await reconcile(cluster, parameters, lines);
  assert.deepEqual([brief(result), result.summary.matched, result.skipped], [[], 45, 1]);
  assert.equal(result.currencies[0].ledger, '1065.00000');

  // A partial capture whose rest was not released, a refund that is not listed, and a lost event.
  await client.deliver(adyen.payment('partial', 'dee', 100_00));
  row('partial', 'Settled', 60);
  await client.deliver(adyen.event('REFUND', 'R', '7914073381342001', 5_00));
  row('7914073381342003', 'Chargeback', -60);
  assert.deepEqual(brief(await reconcile(cluster, parameters, lines)),
    ['mismatched partial', 'missing_in_ledger 7914073381342003', 'missing_in_file 7914073381342001']);
});

test("adyen's report needs no row for a refund or failed capture that staff have reversed", async () => {
  const client = await new adyen.Adyen(cluster, 'adyen-staff').create();
  const gateway = client.id;
  const post = (path, body) => cluster.ok('platform', 'POST', `/v1/${path}`, { gateway, ...body });
  await cluster.addPlayer('flo');
  for (const id of ['P', 'Q']) await client.deliver(adyen.payment(id, 'flo', 100_00));
  await client.deliver(adyen.event('CAPTURE_FAILED', 'failed', 'P', 100_00));
  await post('refunds', { id: 'refused', player: 'flo', currency: 'EUR', amount: '10', original: 'Q' });
  for (const id of ['failed', 'refused']) await post(`refunds/${id}/reverse`);

  const lines = ['Psp Reference,Type,Gross Currency,Gross Debit (GC),Gross Credit (GC)', 'P,Settled,EUR,,100.00', 'Q,Settled,EUR,,100.00'];
  const differences = async (...more) => brief(await reconcile(cluster, { gateway }, [...lines, ...more]));
  assert.deepEqual(await differences(), []);
  assert.deepEqual(await differences('P,CaptureFailed,EUR,100.00,', 'Q,Refunded,EUR,10.00,'), ['missing_in_file P', 'missing_in_file Q']);
});
