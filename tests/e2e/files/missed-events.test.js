// Finance repairs a missed webhook from the gateway's report, and nothing is booked twice.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import * as adyen from '../support/providers/adyen.js';
import { Stripe, dispute, disputeHistory, payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { brief, reconcile, upload } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;

/** Whatever the test books lies far beyond the margin of this time. */
const PAST = '2025-03-04 10:00:00';
const STRIPE = 'payment_intent_id,source_id,reporting_category,gross,currency,created_utc';
const row = (ownId, type, gross) => `pi_1,${ownId},${type},${gross},eur,${PAST}`;
const ownIds = ({ differences }) => differences.map(({ kind, own_id }) => `${kind} ${own_id}`);
const balanceOf = async (player) => (await home.ok('platform', 'GET', `/v1/players/${player}/balances`)).balances[0].balance;

/** A gateway and a player of this name, with the payment pi_1 of 100. */
async function paid(name) {
  const stripe = await new Stripe(home, name).create();
  await site.addPlayer(name, 's2');
  await stripe.deliver(payment('pi_1', name, 100_00));
  return { stripe, compare: (rows, more) => reconcile(home, { gateway: name, ...more }, [STRIPE, ...rows]) };
}

for (const [type, category, undone, id, event] of [
  ['refund', 'refund', 'refund_failure', 're_1', refund],
  ['chargeback', 'dispute', 'dispute_reversal', 'dp_1', dispute],
]) {
  test(`a missed ${type} shows its own id, and is a cut-off once it is booked`, async () => {
    const { stripe, compare } = await paid(type);
    const rows = [row(id, category, -30), row(id, undone, 30)];
    assert.deepEqual(ownIds(await compare(rows)), [`missing_in_ledger ${id}`, `missing_in_ledger ${id}`]);
    assert.match(await compare(rows, { format: 'csv' }), new RegExp(`pi_1,${type},.*its own id is ${id}`));

    await home.ctlOk(type, 'add', id, type, 'EUR', type, 'pi_1', 30);
    assert.equal(await stripe.deliver(event(id, 'pi_1', 30_00)), 200);
    assert.equal(await balanceOf(type), '70.00000');
    assert.deepEqual(ownIds(await compare(rows)), [`cut_off ${id}`, `missing_in_ledger ${id}`]);
    assert.deepEqual(ownIds(await compare([row(id, category, -31)])), [`mismatched ${id}`]);
    assert.deepEqual(brief(await compare([rows[0].replace('pi_1', 'pi_2')])), ['missing_in_ledger pi_2']);
    assert.deepEqual(brief(await compare([rows[0], rows[0].replace('10:00', '11:00')])), ['cut_off pi_1', 'missing_in_ledger pi_1']);

    await home.ctlOk(type, 'reverse', id, '--gateway', type);
    assert.deepEqual(ownIds(await compare(rows)), [`cut_off ${id}`, `cut_off ${id}`]);
    const plain = ['id,type,currency,amount,time', `${id},reversal,EUR,30,${PAST}`];
    assert.deepEqual(brief(await reconcile(home, { gateway: type }, plain)), [`cut_off ${id}`]);
  });
}

test('of equal refunds, the difference names those that are missing', async () => {
  const { stripe, compare } = await paid('equal');
  await stripe.deliver(refund('re_2', 'pi_1', 30_00));
  const rows = [row('ch_1', 'charge', 100), ...['re_1', 're_2', 're_3'].map((id) => row(id, 'refund', -30))];
  assert.deepEqual(ownIds(await compare(rows, { from: '2025-01-01' })), ['missing_in_ledger re_1', 'missing_in_ledger re_3']);
  const { differences } = await compare([rows[1]], { strict: true, ignore: 'source_id' });
  assert.match(differences[0].detail, /the id is the payment's/);
});

test("a dispute's old chargeback does not pass for a new one", async () => {
  const { stripe, compare } = await paid('appeal');
  await stripe.deliver(dispute('dp_1', 'pi_1', 30_00));
  assert.deepEqual(ownIds(await compare([row('dp_1', 'dispute', -30).replace('2025', '2099')])), ['missing_in_ledger dp_1']);
});

test("an equal refund of the next period does not hide a missed one", async () => {
  const { stripe, compare } = await paid('hidden');
  await stripe.deliver(refund('re_2', 'pi_1', 30_00));
  const yesterday = new Date(Date.now() - 36 * 3600_000).toISOString();
  const rows = [row('re_1', 'refund', -30).replace(PAST, yesterday)];
  assert.deepEqual(ownIds(await compare(rows)), ['missing_in_ledger re_1']);
  await home.ctlOk('refund', 'add', 're_mistyped', 'hidden', 'EUR', 'hidden', 'pi_1', 30);
  const result = await compare(rows);
  assert.deepEqual(ownIds(result), ['cut_off re_1']);
  assert.match(result.differences[0].detail, /its own id is re_1, but the ledger has re_mistyped/);
});

/** An Adyen gateway and a player of this name, with the payment P of 100. `compare` dates its rows in an earlier period. */
async function paidAtAdyen(name, payer = name) {
  const client = await new adyen.Adyen(home, name).create();
  await site.addPlayer(name, 's2');
  await client.deliver(adyen.payment('P', payer, 100_00));
  const at = (hoursAgo) => new Date(Date.now() - hoursAgo * 3600_000).toISOString();
  const compare = (rows, hoursAgo = 2, more = {}) => reconcile(home, { gateway: name, from: at(hoursAgo + 1), to: at(hoursAgo - 1), ...more }, [
    'Psp Reference,Type,Modification Reference,Gross Currency,Gross Debit (GC),Gross Credit (GC),Creation Date',
    ...rows.map((cells) => `P,${cells},${at(hoursAgo)}`),
  ]);
  return { client, compare };
}

for (const [code, lost, booked] of [['REFUND', 'R1', 'R2'], ['CANCEL_OR_REFUND', 'C1', 'C2']]) {
  test(`Adyen's equal ${code} of the next period does not hide a missed one`, async () => {
    const { client, compare } = await paidAtAdyen(code);
    const [first, second] = [lost, booked].map((id) => `Refunded,${id},EUR,30,`);
    await client.deliver(adyen.event(code, booked, 'P', 30_00));
    assert.deepEqual(ownIds(await compare([first])), [`missing_in_ledger ${lost}`]);
    for (const listed of [second, 'Refunded,none,EUR,30,']) assert.ok((await compare(['Settled,P,EUR,,100', listed], 0)).agrees);
    assert.deepEqual(ownIds(await compare(['Settled,P,EUR,,100', first], 0)), [`missing_in_ledger ${lost}`, 'missing_in_file undefined']);
    assert.ok((await compare(['Settled,P,EUR,,100', first], 0, { ignore: 'Modification Reference' })).agrees);

    await home.ctlOk('refund', 'add', lost, code, 'EUR', code, 'P', 30);
    await client.deliver(adyen.event(code, lost, 'P', 30_00));
    assert.equal(await balanceOf(code), '40.00000');
    assert.deepEqual((await compare([first])).differences.map(({ kind, detail }) => [kind, detail]), [['cut_off', 'booked outside the period']]);
  });
}

test("the refunds of Adyen's unallocated payment are told apart too", async () => {
  const { client, compare } = await paidAtAdyen('unowned', 'nobody');
  await client.deliver(adyen.event('REFUND', 'R2', 'P', 30_00));
  assert.ok((await compare(['Settled,P,EUR,,100', 'Refunded,R2,EUR,30,'], 0)).agrees);
  assert.deepEqual(ownIds(await compare(['Refunded,R1,EUR,30,'])), ['missing_in_ledger R1']);
});

test('a cut-off whose two ids differ names both', async () => {
  const { client, compare } = await paidAtAdyen('both');
  await home.ctlOk('refund', 'add', 'ticket-9', 'both', 'EUR', 'both', 'P', 30);
  await client.deliver(adyen.event('CHARGEBACK', 'D2', 'P', 20_00));
  const { differences } = await compare(['Refunded,R1,EUR,30,', 'Chargeback,D1,EUR,20,']);
  assert.deepEqual(ownIds({ differences }), ['cut_off R1', 'cut_off D1']);
  assert.match(differences[0].detail, /^booked outside the period; its own id is R1, but the ledger has ticket-9/);
  assert.match(differences[1].detail, /its own id is D1, but the ledger has D2/);
});

test("the second chargeback of Stripe's dispute names its id, and is a cut-off once it is booked", async () => {
  const { stripe, compare } = await paid('again');
  const events = disputeHistory('dp_1', 'pi_1', 50_00, [-50_00, 50_00, -30_00]);
  for (const event of events.slice(0, 2)) await stripe.deliver(event);
  const rows = [row('dp_1', 'dispute', -50), row('dp_1', 'dispute', -30)];
  assert.match((await compare(rows)).differences[1].detail, /dp_1:2 for the dispute's second/);
  await home.ctlOk('chargeback', 'add', 'dp_1:2', 'again', 'EUR', 'again', 'pi_1', 30);
  for (const listed of [rows, [rows[1], rows[0]], [rows[1]]]) {
    assert.deepEqual(brief(await compare(listed)), listed.map(() => 'cut_off pi_1'));
  }
  await stripe.deliver(events[2]);
  assert.equal(await balanceOf('again'), '70.00000');
});

test("staff can book Adyen's second chargeback only under the id of Adyen's event", async () => {
  const client = await new adyen.Adyen(home, 'second').create();
  await site.addPlayer('sid', 's2');
  await client.deliver(adyen.payment('P', 'sid', 100_00));
  for (const code of ['CHARGEBACK', 'CHARGEBACK_REVERSED']) await client.deliver(adyen.event(code, 'D', 'P', 30_00));
  const { stderr } = await home.ctl('chargeback', 'add', 'ticket-7', 'sid', 'EUR', 'second', 'P', 30);
  assert.match(stderr, /invalid_state.*DISPUTE:second for Adyen/);
  assert.match((await home.ctl('chargeback', 'add', 'D:2', 'sid', 'EUR', 'second', 'P', 30)).stderr, /bad_id.*under D:second/);
  await home.ctlOk('chargeback', 'add', 'D:second', 'sid', 'EUR', 'second', 'P', 30);
  await client.deliver(adyen.event('SECOND_CHARGEBACK', 'D', 'P', 30_00));
  assert.equal(await balanceOf('sid'), '70.00000');
});

test("Adyen's rows have their own id in Modification Reference", async () => {
  const client = await new adyen.Adyen(home, 'adyen').create();
  await site.addPlayer('dee', 's2');
  await client.deliver(adyen.payment('P', 'dee', 100_00));
  await home.ctlOk('refund', 'add', 'R', 'dee', 'EUR', 'adyen', 'P', 30);
  for (const event of [['REFUND', 'R'], ['CHARGEBACK', 'D']]) await client.deliver(adyen.event(...event, 'P', 30_00));
  assert.equal(await balanceOf('dee'), '40.00000');
  const compare = async (...rows) => ownIds(await reconcile(home, { gateway: 'adyen' }, [
    'Psp Reference,Type,Modification Reference,Gross Currency,Gross Debit (GC),Gross Credit (GC),Creation Date',
    ...rows.map((cells) => `P,${cells},EUR,30,,${PAST}`),
  ]));
  assert.deepEqual(await compare('Refunded,R', 'SecondChargeback,D', 'Chargeback,D'), ['cut_off R', 'missing_in_ledger D:second', 'cut_off D']);
  for (const altered of ['8.81E+15', '8815.0', '881.500.002', '881 500 002']) {
    assert.deepEqual(await compare(`Refunded,${altered}`), ['missing_in_ledger undefined']);
  }
});

test("the exports of Stripe's lists are refused on a Stripe gateway, unless the id is mapped", async () => {
  await paid('lists');
  for (const id of ['ch_3MmlLrLkdIwHu7ix0snN0B15', 'py_1', 'txn_1']) {
    const file = ['id,Amount,Currency,PaymentIntent ID', `${id},100.00,eur,pi_1`];
    const { status, body } = await upload(home, { gateway: 'lists' }, file);
    assert.equal(status, 400);
    assert.match(body.detail, /^line 2.*itemized balance report.*--map id=COLUMN\)$/);
    assert.ok((await reconcile(home, { gateway: 'lists', id_column: 'PaymentIntent ID', ignore: 'id' }, file)).agrees);
    for (const parameters of [{ gateway: 'lists', id_column: 'id' }, { gateway: 'bank' }]) {
      assert.equal(brief(await reconcile(home, parameters, file))[0], `missing_in_ledger ${id}`);
    }
  }
});
