// The layouts of payment gateways' own reports.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { blocks } from '../../docs/pages.js';
import { startCluster } from '../support/cluster.js';
import { Adyen, event, payment } from '../support/providers/adyen.js';
import { run } from '../support/util.js';
import { brief, reconcile, upload } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('gateway', 'add', 'psp');
await cluster.addPlayer('al');
await cluster.ctlOk('deposit', 'pi_1', 'al', 'EUR', '60', 'psp');

const psp = { gateway: 'psp' };
const STRIPE = 'payment_intent_id,currency,gross,reporting_category,description';
const PAID = 'pi_1,eur,60,charge,';
const compare = (rows, parameters) => reconcile(cluster, { ...psp, ...parameters }, rows);
const refusal = async (rows, parameters) =>
  (await upload(cluster, { ...psp, ...parameters }, rows)).body.detail;

async function agrees(rows, parameters) {
  const result = await compare(rows, parameters);
  assert.deepEqual([result.differences, result.summary.matched], [[], 1], rows.join('\n'));
  return result;
}

test('failed and partly captured charges are netted, in any order', async () => {
  const rows = [
    'pi_1,eur,100,charge,', 'pi_1,eur,-100,charge_failure,',
    'pi_1,eur,100,charge,', 'pi_1,eur,-40,partial_capture_reversal,',
    'pi_2,eur,50,charge,', 'pi_2,eur,-50,charge_failure,',
  ];
  await agrees([STRIPE, ...rows]);
  await agrees([STRIPE, ...[...rows].reverse()]);
  await agrees([STRIPE, rows[3], rows[2], 'pi_1,eur,80,charge,', 'pi_1,eur,-80,charge_failure,']);
  assert.deepEqual(brief(await compare([STRIPE, PAID, ...rows.slice(4), rows[4]])), [
    'missing_in_ledger pi_2',
  ]);
});

test('a booked deposit whose charge failed is a difference', async () => {
  const result = await compare([STRIPE, PAID, 'pi_1,eur,-60,charge_failure,']);
  assert.deepEqual([brief(result), result.currencies[0].net_effect], [['mismatched pi_1'], '-60.00000']);
});

test('skipped rows are counted and summed by category, and none is taken for the header', async () => {
  const rows = [STRIPE, PAID, ',eur,-25,payout,Payout', ',eur,-5.50,payout,Payout', ',eur,n/a,fee,', 'Total,,1'];
  const result = await agrees(rows);
  assert.deepEqual(result.skipped_categories, [
    { category: 'payout', rows: 2, currency: 'EUR', amount: '-30.50000' },
    { category: 'fee', rows: 1 },
    { category: '(total)', rows: 1 },
  ]);
  const file = cluster.write('s.csv', rows.join('\n'));
  assert.match(await cluster.ctlOk('reconcile', file, '--gateway', 'psp'), /payout +2 +EUR +-30.50/);
  const many = await agrees([STRIPE, PAID, ...Array.from({ length: 150 }, (_, i) => `,eur,1,kind${i},`)]);
  assert.deepEqual(many.skipped_categories.at(-1), { category: '(other)', rows: 51 });
});

test("Stripe's default columns get the advice to export payment_intent_id", async () => {
  const rows = ['balance_transaction_id,created,currency,gross,reporting_category', 'txn_1,2026-03-01,eur,60,charge'];
  for (const parameters of [{}, { profile: 'stripe' }]) {
    const detail = await refusal(rows, parameters);
    assert.match(detail, /'payment_intent_id'.*export the report again/);
    assert.doesNotMatch(detail, /--profile/);
  }
});

test('a time is read in the zone that the file or the options name', async () => {
  const cases = [
    ['created', '', { file_tz: 'Asia/Tokyo' }, '03:00'],
    ['created', '', { tz: 'Europe/Malta' }, '10:00'],
    ['created_utc', '', { tz: 'Europe/Malta' }, '12:00'],
    ['created_utc', 'Asia/Tokyo', {}, '12:00'],
    ['created', 'BST', { tz: 'Europe/London' }, '11:00'],
    ['created', 'CEST', {}, '10:00'],
    ['created', 'CET', {}, '10:00'],
    ['created', 'PDT', { file_tz: 'UTC' }, '19:00'],
    ['created', 'America/New_York', {}, '16:00'],
    ['created', 'GMT+05:30', {}, '06:30'],
    ['created', 'BST', { file_tz: 'Europe/London' }, '11:00'],
  ];
  const rows = (column, zone) => [`${STRIPE},${column},TimeZone`, `pi_9,eur,1,charge,,2025-07-01 12:00:00,${zone}`];
  for (const [column, zone, parameters, utc] of cases) {
    const period = { from: `2025-07-01T${utc}:00Z`, to: `2025-07-01T${utc}:01Z` };
    const result = await compare(rows(column, zone), { ...parameters, ...period });
    assert.deepEqual([brief(result), result.warning], [['missing_in_ledger pi_9'], undefined], `${column} ${zone}`);
  }
  const guessed = await compare(rows('created', ''));
  assert.equal(guessed.period_start, '2025-07-01T00:00:00.000Z');
  assert.match(guessed.warning, /'created'.*--file-tz/);
  assert.match(await refusal(rows('created', 'CST')), /line 2, column TimeZone: 'CST'.*--file-tz/);
  assert.match(await refusal(rows('created', 'CST'), { tz: 'Europe/Malta' }), /'CST'.*--file-tz/);
  const split = ['id,currency,amount,Date (UTC),Time (UTC)', 'pi_9,EUR,1,2025-07-01,23:30:00'];
  assert.equal((await compare(split, { tz: 'Europe/Malta' })).period_start, '2025-07-01T22:00:00.000Z');
});

test('debit and credit columns replace the amount', async () => {
  const adyen = [
    'Psp Reference,Type,Gross Currency,Gross Debit (GC),Gross Credit (GC)',
    'pi_1,Settled,EUR,,60.00',
    ',MerchantPayout,,,',
  ];
  await agrees(adyen);
  const further = ['Settlement Flow', 'Funds Destination', 'Net Credit (BC)', 'Balance Currency', 'Split Settlement', 'Authorised Date TimeZone', 'Card BIN', 'MID'];
  assert.equal((await agrees([`${adyen[0]},${further}`, `${adyen[1]},Acquiring,Merchant,59.10,EUR,x,CET,411111,7`])).agrees, true);
  const refunded = await compare([...adyen, 'pi_1,Refunded,EUR,10.00,']);
  assert.equal(refunded.currencies[0].net_effect, '-10.00000');

  const mapped = { debit_column: 'Out', credit_column: 'In', signed_amounts: true };
  await agrees(['id,currency,amount,Out,In', 'pi_1,EUR,1,0.00,60'], mapped);
  assert.match(await refusal(['id,currency,Out,In', 'pi_1,EUR,,'], mapped), /line 2, column Out/);
  assert.match(await refusal(['id,currency,credit', 'pi_1,EUR,60']), /no column 'debit'/);
});

test('count rows under the table are skipped, but a cut row is not', async () => {
  const table = ['CH,id,currency,amount', 'SB,pi_1,EUR,60'];
  const result = await agrees([...table, 'SF,EUR,60,0', 'SC,1', 'RF,1', '(1 row)']);
  assert.deepEqual(result.skipped_categories, [{ category: '(count)', rows: 4 }]);
  await agrees(['id,currency,amount', 'pi_1,EUR,60', 'SF,1']);
  assert.match(await refusal([...table, 'SB,pi_2']), /line 3/);
  assert.deepEqual(brief(await compare(['id,amount', 'pi_1,60', 'SF,1'], { currency: 'EUR' })), [
    'missing_in_ledger SF',
  ]);
});

test('a row that can be a transaction is no count row', async () => {
  const short = await compare(['id,amount,currency', 'pi_1,60,EUR', 'abc,5,'], { currency: 'EUR' });
  assert.deepEqual(brief(short), ['missing_in_ledger abc']);
  assert.match(await refusal(['type,id,currency,amount', 'deposit,123']), /line 2/);
});

test('other columns do not change how a table is found', async () => {
  await agrees(['id,amount,3DS', 'pi_1,EUR 60,yes'], { currency: 'EUR' });
  const rounds = ['id,round,currency,bet,win,credit', '1,r1,EUR,5,0,95'];
  assert.equal((await reconcile(cluster, { provider: 'demo' }, rounds)).by, 'round');
});

const ADYEN = 'Psp Reference,Merchant Reference,Type,Gross Currency,Gross Debit (GC),Gross Credit (GC)';
const SETTLED = 'pi_1,al:1,Settled,EUR,,60.00';

test('an unknown type with a reference and an amount is a difference', async () => {
  const reversed = 'pi_1,al:1,SettledReversed,EUR,60.00,';
  const result = await compare([ADYEN, SETTLED, reversed]);
  assert.deepEqual([brief(result), result.currencies[0].net_effect], [['missing_in_ledger pi_1'], '-60.00000']);
  assert.match(result.differences[0].detail, /type is unknown.*--types/);
  assert.deepEqual(brief(await compare([ADYEN, reversed])), ['missing_in_ledger pi_1', 'missing_in_file pi_1']);
  assert.deepEqual(brief(await compare([STRIPE, PAID, 'pi_1,eur,-60,other_adjustment,'])), ['missing_in_ledger pi_1']);
  await agrees([ADYEN, SETTLED, ',,InvoiceDeduction,EUR,5.00,', 'pi_1,al:1,Noted,EUR,,', 'pi_1,al:1,PaymentCost,EUR,1.00,']);
  for (const types of ['SettledReversed:skip', '*:skip']) await agrees([ADYEN, SETTLED, reversed], { types });
});

test("Adyen's PaidOut matches its withdrawal", async () => {
  await cluster.ok('platform', 'POST', '/v1/withdrawals', { id: 'w1', player: 'al', currency: 'EUR', amount: '20', gateway: 'psp' });
  await cluster.ok('platform', 'POST', '/v1/withdrawals/w1/confirm', {});
  for (const references of ['8815,w1', 'w1,']) {
    const result = await compare([ADYEN, SETTLED, `${references},PaidOut,EUR,20.00,`]);
    assert.deepEqual([result.differences, result.summary.matched], [[], 2]);
  }
  assert.deepEqual(brief(await compare([ADYEN, SETTLED, '8815,w1,PaidOut,EUR,21.00,'])), ['mismatched w1']);
});

test("Adyen's PaidOutReversed matches the return of its withdrawal", async () => {
  const rows = (references) => [ADYEN, SETTLED, `${references},PaidOut,EUR,20.00,`, `${references},PaidOutReversed,EUR,,20.00`];
  const unbooked = await compare(rows('8815,w1'));
  assert.deepEqual([brief(unbooked), unbooked.currencies[0].net_effect], [['missing_in_ledger w1'], '20.00000']);
  await cluster.ok('platform', 'POST', '/v1/withdrawals/w1/return', { id: '8816', amount: '20' });
  for (const references of ['8815,w1', 'w1,']) {
    const result = await compare(rows(references));
    assert.deepEqual([result.differences, result.summary.matched], [[], 3]);
  }
});

test('a statement may omit a refund together with its reversal', async () => {
  await cluster.ctlOk('gateway', 'add', 'cards');
  const gateway = 'cards';
  const book = (path, id, amount, original) => cluster.ok('platform', 'POST', `/v1/${path}`, { id, player: 'al', currency: 'EUR', amount, gateway, original });
  const reverse = (path) => cluster.ok('platform', 'POST', `/v1/${path}/reverse`, {});
  const unlisted = async (...rows) => (await compare([ADYEN, 'P,al:1,Settled,EUR,,60.00', ...rows], { gateway })).differences.map(({ type }) => type);
  const refunded = 'P,al:1,Refunded,EUR,10.00,';
  await book('deposits', 'P', '60');
  await book('refunds', 'refused', '10', 'P');
  await reverse('refunds/refused');
  assert.deepEqual(await unlisted(), []);
  assert.deepEqual(await unlisted(refunded), ['reversal']);
  assert.deepEqual(await unlisted('P,al:1,RefundedReversed,EUR,,10.00'), ['refund']);
  await agrees(['id,type,currency,amount', 'P,deposit,EUR,60.00'], { gateway });

  await book('refunds', 'again', '10', 'P');
  assert.deepEqual(await unlisted(refunded), []);
  assert.deepEqual(await unlisted(), ['refund']);
  await book('chargebacks', 'dispute', '10', 'P');
  await reverse('chargebacks/dispute');
  assert.deepEqual(await unlisted('P,al:1,Chargeback,EUR,10.00,'), ['refund', 'reversal']);
});

test("the default period is in the file's own time zone, unless tz is given", async () => {
  for (const [first, last, parameters, period] of [
    ['01-15 00:10:00,CET', '01-15 23:50:00,CET', {}, '01-14T23:00 01-15T23:00'],
    ['07-15 00:10:00,CEST', '07-15 23:50:00,CEST', {}, '07-14T22:00 07-15T22:00'],
    ['03-30 00:10:00,CET', '03-30 23:50:00,CEST', {}, '03-29T23:00 03-30T22:00'],
    ['07-15 00:10:00,PDT', '07-16 23:50:00,PDT', {}, '07-15T07:00 07-17T07:00'],
    ['01-15T00:10:00+05:30,', '01-15T23:50:00+05:30,', {}, '01-14T18:30 01-15T18:30'],
    ['01-15 00:10:00,', '01-15 23:50:00,', { file_tz: 'Asia/Tokyo' }, '01-14T15:00 01-15T15:00'],
    ['01-15T01:10:00+01:00,', '01-16T00:50:00+01:00,', {}, '01-15T00:00 01-16T00:00'], // one day in UTC
    ['01-15 09:10:00,', '01-17 08:50:00,', { file_tz: 'Asia/Tokyo' }, '01-15T00:00 01-17T00:00'],
    ['10-26 08:00:00,', '10-26 09:00:00,', { file_tz: 'Europe/Berlin' }, '10-25T22:00 10-26T23:00'],
    ['01-15 00:10:00,CET', '01-15 23:50:00,CET', { tz: 'UTC' }, '01-14T00:00 01-16T00:00'],
  ]) {
    const result = await compare([`${ADYEN},Creation Date,TimeZone`, `${SETTLED},2025-${last}`, `${SETTLED},2025-${first}`], parameters);
    assert.equal([result.period_start, result.period_end].map((time) => time.slice(5, 16)).join(' '), period, first);
  }
});

test("one of Adyen's batches points to the manual, and the joined batches agree", async () => {
  const gateway = 'batched';
  await cluster.ctlOk('gateway', 'add', gateway);
  for (const id of ['b1', 'b2']) await cluster.ctlOk('deposit', id, 'al', 'EUR', '60', gateway);
  const batch = (id) => [ADYEN, SETTLED.replace('pi_1', id)];
  assert.match((await compare(batch('b1'), { gateway })).warning, /reconciliation.md#join-adyens-batches/);
  for (const id of ['b1', 'b2']) cluster.write(`settlement_detail_report_batch_${id}.csv`, `\ufeff${batch(id).join('\r\n')}`);
  const [awk] = blocks('docs/integrating/reconciliation.md').find(({ text }) => text.startsWith('awk')).text.split('\n');
  const { stdout } = await run('sh', ['-c', `${awk} && cat march.csv`], { cwd: cluster.dir });
  const joined = await compare([stdout], { gateway });
  assert.deepEqual([joined.agrees, joined.warning], [true, undefined]);
  assert.equal((await compare([STRIPE, PAID], { gateway })).warning, undefined);
});

test("Adyen's external report is read, and another merchant account's rows are no differences", async () => {
  const adyen = await new Adyen(cluster, 'external').create();
  for (const each of [
    payment('P1', 'al', 60_00), event('REFUND', 'R1', 'P1', 10_00), event('CHARGEBACK', 'C1', 'P1', 20_00),
    event('CHARGEBACK_REVERSED', 'C1', 'P1', 20_00),
  ]) assert.equal(await adyen.deliver(each), 200);
  const rows = (merchant) => [
    'P1,al:7,SettledExternallyWithInfo,EUR,,60.00', 'P1,al:7,RefundedExternallyWithInfo,EUR,10.00,',
    'P1,al:7,ChargebackExternallyWithInfo,EUR,20.00,', 'P1,al:7,ChargebackReversedExternallyWithInfo,EUR,,20.00',
    'batch-7,,AcquirerPayout,EUR,50.00,',
  ].map((row) => `${merchant},${row}`);
  const header = `Merchant Account,${ADYEN}`;
  const foreign = ['ShopECOM,P2,al:8,SettledExternallyWithInfo,EUR,,500.00', 'ShopECOM,P3,al:9,SettledReversed,EUR,5.00,'];
  const result = await compare([header, ...rows(adyen.merchantId), ...foreign], { gateway: 'external' });
  assert.deepEqual([result.differences, result.summary.matched], [[], 4]);
  assert.equal(result.skipped_categories.find(({ category }) => category === '(another merchant account)').rows, 2);

  // The gateway may have had another merchant account earlier.
  assert.equal((await compare([header, ...rows('FormerECOM')], { gateway: 'external' })).summary.matched, 4);
  const missing = await compare([header, ...rows(adyen.merchantId), `${adyen.merchantId},P4,al:1,Settled,EUR,,5.00`], { gateway: 'external' });
  assert.deepEqual(brief(missing), ['missing_in_ledger P4']);
});

test('a statement without a row of this merchant has compared nothing', async () => {
  await new Adyen(cluster, 'idle').create();
  const rows = [`Merchant Account,${ADYEN}`, 'ShopECOM,P2,al:8,Settled,EUR,,500.00'];
  const { agrees: agreed, note } = await compare(rows, { gateway: 'idle' });
  assert.deepEqual([agreed, /^Nothing was compared/.test(note)], [false, true]);
  for (const flags of [[], ['--format', 'csv']]) {
    const { code, stdout } = await cluster.ctl('reconcile', cluster.write('s.csv', rows.join('\n')), '--gateway', 'idle', ...flags);
    assert.deepEqual([code, /Nothing was compared/.test(stdout)], [1, true]);
  }
});

test("Adyen's instalments are added up, and a row that is listed twice is not", async () => {
  const file = (...rows) => [`${ADYEN},Batch Number`, ...rows.map(([type, amount, batch]) => `pi_1,al:1,${type},EUR,,${amount},${batch}`)];
  const instalment = ['SettledInstallment', 20, 1];
  assert.equal((await agrees(file(instalment, instalment, instalment))).agrees, true);
  assert.equal((await agrees(file(['Settled', 20, 1], ['Settled', 20, 2], ['Settled', 20, 3]))).agrees, true);
  const short = await compare(file(instalment, instalment));
  assert.deepEqual([brief(short), short.currencies[0].net_effect], [['mismatched pi_1'], '-20.00000']);
  assert.deepEqual(brief(await compare(file(['Settled', 60, 1], ['Settled', 60, 2]))), ['duplicated pi_1']);
  assert.deepEqual(brief(await compare(file(['Settled', 30, 1], ['Settled', 30, 1]))), ['mismatched pi_1', 'duplicated pi_1']);
});

test('rows of different players or merchant accounts are not added up, nor is a copy that a spreadsheet has rewritten', async () => {
  const kinds = async (columns, ...rows) => brief(await compare([`Psp Reference,Type,Gross Currency,Gross Debit (GC),Gross Credit (GC),${columns}`,
    ...rows.map((row) => `pi_1,${row}`)]));
  const apart = ['mismatched pi_1', 'duplicated pi_1'];
  for (const column of ['player', 'Merchant Reference', 'Merchant Account']) {
    for (const type of ['Settled', 'SettledInstallment']) {
      assert.deepEqual(await kinds(column, `${type},EUR,,20,al`, `${type},EUR,,40,bo`), apart, column);
      assert.deepEqual(await kinds(column, `${type},EUR,,20,al`, `${type},EUR,,40,al`), [], column);
    }
  }
  const columns = 'Net Credit (NC),Modification Reference,Batch Number';
  for (const copy of ['30,29.5,8815000000000001,7', '30,29.5,8.815E+15,7']) {
    assert.deepEqual(await kinds(columns, 'Settled,EUR,,30.00,29.50,8815000000000001,07', `Settled,EUR,,${copy}`), apart);
  }
  assert.deepEqual(await kinds(columns, 'Settled,EUR,,30,29.5,C1,7', 'Settled,EUR,,30,29.5,C2,7'), []);
});

test('instalments that the ledger lacks are one missing payment, and no duplicate', async () => {
  const { differences } = await compare([ADYEN, SETTLED, ...Array(3).fill('P9,al:9,SettledInstallment,EUR,,20')]);
  assert.deepEqual(differences.map((d) => [d.kind, d.id, d.file_amount]), [['missing_in_ledger', 'P9', '60.00000']]);
});

test('instalments match a deposit that was booked before the scanned time', async () => {
  const day = (n) => new Date(Date.now() + n * 86_400_000).toISOString();
  const rows = [20, 21, 22].map((n) => `pi_1,al:1,SettledInstallment,EUR,,20,${day(n)}`);
  const kinds = async (lines) => brief(await compare([`${ADYEN},Creation Date`, ...lines], { from: day(19), to: day(23) }));
  assert.deepEqual(await kinds(rows), await kinds([`pi_1,al:1,Settled,EUR,,60,${day(20)}`]));
});

test("a payment counts in the period of its first instalment, and a refund's instalments are added up", async () => {
  const adyen = await new Adyen(cluster, 'parts').create();
  for (const each of [payment('I1', 'al', 60_00), event('REFUND', 'R7', 'I1', 30_00)]) assert.equal(await adyen.deliver(each), 200);
  const day = (n) => new Date(Date.now() + n * 86_400_000).toISOString();
  const rows = [`${ADYEN},Modification Reference,Creation Date`, ...[30, 0, 60].flatMap((n) =>
    [`I1,al:1,SettledInstallment,EUR,,20,I1,${day(n)}`, `I1,al:1,RefundedInstallment,EUR,10,,R7,${day(n)}`])];
  for (const [from, to, matched] of [[-1, 10, 2], [10, 40, 0]]) {
    const result = await compare(rows, { gateway: 'parts', from: day(from), to: day(to) });
    assert.deepEqual([result.agrees, result.summary.matched], [true, matched]);
  }
});

test('a profile knows the columns of its report, and no others', async () => {
  const further = {
    [`${ADYEN}\n${SETTLED}`]: 'Company Account,Merchant Account,Payment Method,Exchange Rate,Net Currency,Net Debit (NC),Net Credit (NC),' +
      'Commission (NC),Markup (NC),Scheme Fees (NC),Interchange (NC),Payment Method Variant,Modification Merchant Reference,Batch Number,Reserved4',
    [`${STRIPE}\n${PAID}`]: 'balance_transaction_id,available_on,available_on_utc,fee,net,source_id,automatic_payout_id,' +
      'automatic_payout_effective_at,customer_facing_amount,customer_email,card_brand,payment_metadata[player]',
  };
  for (const [table, columns] of Object.entries(further)) {
    const [header, row] = table.split('\n');
    const result = await agrees([`${header},${columns},Outcome`, `${row},${columns.replace(/[^,]+/g, 'x')},Refused`]);
    assert.deepEqual(result.unread_columns, ['Outcome']);
  }
});
