// Statements as people save them, the errors they get, and florinctl reconcile.
import assert from 'node:assert/strict';
import { truncateSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { HEADER, book, reconcile, upload } from './support.js';
import { writeWorkbook } from './workbook.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('al', '10000');
const booked = [
  { id: 'b1', type: 'bet', amount: '1234.5' },
  { id: 'gagné', type: 'win', amount: '1.234' },
];
await book(cluster, 2, (i) => ({ ...booked[i], player: 'al', currency: 'EUR' }));

const demo = { provider: 'demo', from: '2020-01-01' };
const clean = `${HEADER}\nb1,bet,al,EUR,1234.50,2026-03-31\ngagné,win,al,EUR,1.234,2026-03-04\n`;
const semicolons = clean.replaceAll(',', ';');
const forms = {
  clean,
  'CRLF and a byte order mark': `\ufeff${clean.replaceAll('\n', '\r\n')}`,
  'CR line ends': clean.replaceAll('\n', '\r'),
  'UTF-16 with tabs': Buffer.from(`\ufeff${clean.replaceAll(',', '\t')}`, 'utf16le'),
  'title, empty and total rows': `Report of 31.03.2026\n\n${clean},,,,,\nTotal,,,EUR,1235.734,\n,,,,1235.734`,
  subtotals: `${clean},bet Total,,,5,\nEUR Total,,,,5,\nSub-total,,,,5,`,
  'other letter case': clean.replace(
    HEADER,
    HEADER.toUpperCase(),
  ).replace('bet,al,EUR', 'Bet,al,eur'),
  'decimal commas': `sep=;\n${semicolons.replace('1.234', '1,234').replace('1234.50', '1.234,50 €')}`,
  'accounting negatives': clean.replace('1234.50', '"(1,234.50)"'),
  'US dates': clean.replace('2026-03-31', '3/31/2026 1:05 PM').replace('2026-03-04', '3/4/2026'),
  'date and time apart': clean.replace('time', 'date,time').replace(/-(31|04)/g, '$&,9:30:00'),
  'ids protected as text': clean.replace('b1', '="b1"').replace('gagné', "'gagné"),
  'two files joined': clean.replace('gagné', `${HEADER}\ngagné`),
};
for (const [name, statement] of Object.entries(forms)) {
  test(`same result: ${name}`, async () => {
    const result = await reconcile(cluster, demo, statement);
    assert.deepEqual([result.differences, result.summary.matched], [[], 2]);
  });
}

test('the encoding is that of the byte order mark, else of the parameter, else UTF-8', async () => {
  const [marked, western] = [Buffer.from(`\ufeff${clean}`), Buffer.from(clean, 'latin1')];
  const refusal = async (file, parameters) => (await upload(cluster, { ...demo, ...parameters }, file)).body.detail;
  for (const [file, encoding] of [[Buffer.from(clean, 'utf16le').swap16(), 'UTF-16BE'], [western, 'cp1252']]) {
    assert.match(await refusal(file), /line \d is not .*UTF-8.*--encoding/);
    assert.equal((await reconcile(cluster, { ...demo, encoding }, file)).agrees, true);
  }
  assert.equal((await reconcile(cluster, { ...demo, encoding: 'cp1252' }, marked)).agrees, true);
  assert.match(await refusal(Buffer.concat([marked, western]), { encoding: 'cp1252' }), /line 6 .*byte order mark declares/);
  assert.match(await refusal(Buffer.concat([Buffer.from(clean), Buffer.from([0xf4, 0x90, 0x80, 0x80, 10])])), /line 4 is not valid UTF-8/);
});

const errors = [
  ['b1,bet,al,EUR,"1,234"', /line 3, column amount: '1,234'.*--decimal/, { decimal: 'comma' }],
  ['b1,bet,al,EUR,1,03/04/2026', /line 3, column time.*--date-order/, { date_order: 'mdy' }],
  ['1.23E+17,bet,al,EUR,1', /line 3, column id.*--literal-ids/, { literal_ids: true }],
  ['b1,Mise,al,EUR,1', /line 3, column type: 'Mise'.*--types/, { types: 'Mise:bet' }],
  ['\xc8\xe2\xe0\xed,bet,al,EUR,1', /line 3 is not valid UTF-8.*--encoding/, { encoding: 'cp1251' }],
  ['b1,bet,al,EUR,#REF!', /line 3, column amount: '#REF!' is a formula without a result/],
  ['b1,bet,al,EUR,1,234.50,2026-03-31', /line 3 has 7 cells/],
  ['"b1,bet,al,EUR,1\n"b2",bet,al,EUR,1', /line 3: a quoted cell is not closed/],
  ['x'.repeat(70_000), /line 3: the row exceeds 65536 bytes/],
];
for (const [row, message, remedy] of errors) {
  test(`error: ${message.source}`, async () => {
    const statement = Buffer.from(`${HEADER}\r\n\r\n${row}\r\n`, 'latin1');
    const response = await upload(cluster, demo, statement);
    assert.equal(response.status, 400);
    assert.match(response.body.detail, message);
    if (remedy) assert.equal((await reconcile(cluster, { ...demo, ...remedy }, statement)).rows, 1);
  });
}

test('a row without a type shows its amount as written, and a player may be named Sum', async () => {
  const result = await reconcile(cluster, demo, 'player,id,currency,amount,time\nSum,b1,EUR,7,');
  assert.deepEqual([result.skipped, result.differences[0].file_amount], [0, '7.00000']);
});

const foreign = 'März\nBeleg;Art;Betrag\nb1;E;123450000\ngagné;G;123400\nf1;Gebühr;5\n';
const ctl = (...args) =>
  cluster.ctl('reconcile', '--provider', 'demo', '--from', demo.from, ...args);

test('the preview shows unknown columns, and accepts a mapping', async () => {
  const preview = async (query) =>
    (await upload(cluster, query, foreign, '/v1/reconciliations/preview')).body;
  const first = await preview({});
  assert.deepEqual([first.separator, first.header_line, first.columns], [
    ';',
    2,
    ['Beleg', 'Art', 'Betrag'],
  ]);
  assert.deepEqual(first.rows[0], { line: 3, cells: ['b1', 'E', '123450000'] });
  assert.match(first.error, /id_column/);
  const mapped = await preview({ id_column: 'beleg', amount_column: 'Betrag', currency: 'EUR' });
  assert.deepEqual([mapped.mapping, mapped.error], [{ id: 'Beleg', amount: 'Betrag' }, undefined]);
});

test('florinctl combines a profile file with flags, and its exit code tells the result', async () => {
  cluster.write('foreign.csv', foreign);
  cluster.write(
    'a.profile',
    '\ufeff# a = b = c\r\nid_column = Beleg\r\ntype-column="Art"\r\ntypes = E:bet, G:win, *:skip\r\namount_scale = 5  # implied\r\ncurrency = EUR',
  );
  const args = ['foreign.csv', '--profile', 'a.profile', '--map', 'amount=Betrag'];
  const agreed = await ctl(...args);
  assert.equal(agreed.code, 0, agreed.stderr);
  assert.match(agreed.stdout, /2 skipped[^]*\(title\) +1[^]*ledger agree/);
  const differed = await ctl(...args, '--amount-scale', 2);
  assert.equal(differed.code, 1);
  assert.match(differed.stdout, /mismatched +3 +2 +b1/);
  assert.equal((await ctl(...args, '--format', 'csv')).code, 0);
  assert.equal((await ctl(...args, '--format', 'csv', '--currency', 'USD')).code, 1);
  assert.equal((await ctl('foreign.csv')).code, 2);
  assert.equal((await ctl(...args, '--provider', 'bank')).code, 2);
  assert.equal((await ctl(...args, '--as', 'provider')).code, 5);
});

test("florinctl reads a workbook's stored values, not the rounded ones it displays", async () => {
  const rows = [
    HEADER.split(','),
    ['b1', 'bet', 'al', 'EUR', { number: '1234.5' }, { date: 46112.5 }],
    ['gagné', 'win', 'al', 'EUR', { number: '1.2339999999999999' }, { date: 46085 }],
  ];
  const agreed = await ctl(await writeWorkbook(cluster.path('a.xlsx'), rows), '--sheet', 'Data');
  assert.equal(agreed.code, 0, agreed.stderr + agreed.stdout);
  rows[2][0] = { number: '1.23456789012345E+17' };
  assert.match(
    (await ctl(await writeWorkbook(cluster.path('a.xlsx'), rows))).stderr,
    /line 3.*rounded/,
  );
});

test('an upload may exceed the usual body limit, but gets 413 above 1 GiB', async () => {
  const file = cluster.write('large.csv', clean + `${' '.repeat(999)}\n`.repeat(3000));
  assert.equal((await ctl(file)).code, 0);
  truncateSync(file, 2 ** 30 + 1);
  assert.match((await ctl(file)).stderr, /too_large \(413\)/);
});
