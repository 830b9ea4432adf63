// Workbooks as applications and libraries save them, read by florinctl import players.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { saveWithOpenpyxl, writeWorkbook } from './workbook.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const HEADER = ['player', 'balance', 'excluded until'];
const path = cluster.path('p.xlsx');
const importFile = (...flags) => cluster.ctl('import', 'players', path, '--currency', 'EUR', ...flags);
const get = (what) => cluster.request('platform', 'GET', `/v1/players/${what}`);
const balance = async (id) => (await get(`${id}/balances`)).body.balances?.[0].balance;

async function run(rows, options, ...flags) {
  await writeWorkbook(path, [HEADER, ...rows], options);
  return importFile(...flags);
}

async function imported(rows, options, ...flags) {
  const { code, stderr } = await run(rows, options, ...flags);
  assert.equal(code, 0, stderr);
  return stderr;
}

test('hidden rows and rows beyond the declared size are read, after an XML comment', async () => {
  const edit = (parts) => {
    for (const name in parts) parts[name] = `<?xml version="1.0"?><!-- report -->${parts[name]}`;
  };
  await imported([['hid', '1', 'permanent'], ['shown', '2']], { hidden: [2], edit });
  assert.equal((await get('hid')).body.status, 'self_excluded');
  assert.equal(await balance('shown'), '2.00000');
});

test('dates follow the epoch that the workbook declares', async () => {
  for (const [flag, serial] of [['0', 48029], ['false', 48029], ['1', 48029 - 1462]]) {
    await imported([[`d${flag}`, '0', { date: serial }]], { properties: `date1904="${flag}"` });
    assert.equal((await get(`d${flag}`)).body.until, '2031-07-01T00:00:00.000Z');
  }
});

test('the one visible table is read, and otherwise the sheets are named', async () => {
  const old = { name: 'Old', rows: [HEADER, ['sam', '9']] };
  const sheets = [{ name: 'Notes', rows: [['Export'], ['Ask finance']] }, { ...old, state: 'hidden' }];
  assert.match(await imported([['sam', '5']], { sheets }), /'Data' is read, and not 'Notes', 'Old'/);
  assert.equal(await balance('sam'), '5.00000');

  const two = await run([['tom', '5']], { sheets: [old] });
  assert.deepEqual([two.code, await balance('tom')], [2, undefined]);
  assert.match(two.stderr, /--sheet NAME.*'Old', 'Data'/);
  assert.match((await importFile('--sheet', 'New')).stderr, /no such sheet.*'Old', 'Data'/);
  assert.equal((await importFile('--sheet', 'data')).code, 0);
  assert.equal(await balance('tom'), '5.00000');
});

test('an id is what its format displays', async () => {
  const ids = { '000123': '000000', P0123: '"P"0000', '00-123': '00\\-000', '00123': '#00000' };
  const rows = Object.values(ids).map((format) => [{ number: '123', format }, '7']);
  await imported(rows);
  await imported(rows, {}, '--existing', 4);
  assert.equal((await get('123')).status, 404);
  for (const id in ids) assert.equal(await balance(id), '7.00000');
  const long = await run([[{ number: '1234567890123450', format: '0' }, '7']]);
  assert.match(long.stderr, /line 2.*rounded/);
  assert.equal((await importFile('--literal-ids')).code, 0);
  assert.equal(await balance('1234567890123450'), '7.00000');
});

test('an import stops if the number behind a formatted id was imported', async () => {
  await cluster.addPlayer('77');
  await imported([[{ number: '45', format: 'General' }, '10']]);
  const rows = [77, 45].map((number) => [{ number, format: '0000' }, { number: 10, format: '00' }]);
  const { code, stderr } = await run(rows);
  assert.equal(code, 2);
  assert.match(stderr, /line 3.*player 45 has been imported/);
  assert.doesNotMatch(stderr, /line 2/);
  assert.deepEqual([(await get('0045')).status, (await get('0077')).status], [404, 404]);
});

test('an amount is its stored value, whatever its format', async () => {
  const amounts = [
    ['1234.56', '#,##0.00 "CHF"', '1234.56000'],
    ['1234.56', '#,##0.00 USD', '1234.56000'],
    ['1234.56', '#,##0\\ [$CHF-807]', '1234.56000'],
    ['1234.56', '_-* #,##0.00\\ _D_M_-;[Red]-#,##0.00', '1234.56000'],
    ['12', '0 "CHF"', '12.00000'],
    [1000.1 - 1000, 'General', '0.10000'],
    [1000000.1 - 1000000, 'General', '0.10000'],
    ['1E+3', '0.00E+00', '1000.00000'],
  ];
  await imported(amounts.map(([number, format], i) => [`a${i}`, { number, format, formula: 'A1' }]));
  for (const [i, amount] of amounts.entries()) assert.equal(await balance(`a${i}`), amount[2]);
  assert.match((await run([['third', { number: 1 / 3 }]])).stderr, /line 2.*not an amount/);
});

test('an amount typed as text follows the decimal mark of the other texts', async () => {
  await imported([['t1', '25.000'], ['t2', '1.234,56'], ['t3', { number: 1 }]]);
  await imported([['t4', '25.000'], ['t5', { number: 1.234 }]], {}, '--decimal', 'comma');
  await imported([['1.250', '1.250']], {}, '--decimal', 'point', '--literal-ids');
  const balances = await Promise.all(['t1', 't4', 't5', '1.250'].map(balance));
  assert.deepEqual(balances, ['25000.00000', '25000.00000', '1.23400', '1.25000']);
});

test('a formula without a result is no empty cell and no zero', async () => {
  const cases = [
    [['f', { formula: '1+1' }], {}],
    [['f', { formula: '1+1', number: 0 }], { calculation: 'fullCalcOnLoad="1"' }],
    [['f', '1', { formula: 'TODAY()+90' }], {}],
    [['#N/A', '1'], {}],
  ];
  for (const [row, options] of cases) {
    assert.match((await run([row], options)).stderr, /line 2.*formula without a result/);
  }
});

test("openpyxl's shared strings, 1904 dates, booleans and uncalculated totals are read", async () => {
  const rows = [HEADER, ['py_x000D_\n', 1.5], [true, 2], ['Total', '=SUM(B2:B3)']];
  const code = `book.epoch = openpyxl.utils.datetime.CALENDAR_MAC_1904
sheet['C2'] = datetime.datetime(2031, 6, 30, 14, 30)`;
  await saveWithOpenpyxl(path, rows, code);
  const result = await importFile();
  assert.equal(result.code, 0, result.stderr);
  assert.equal((await get('py')).body.until, '2031-06-30T14:30:00.000Z');
  assert.deepEqual([await balance('py'), await balance('TRUE')], ['1.50000', '2.00000']);
});

test('escaped text is read as a spreadsheet shows it', async () => {
  await imported([['in_x005F_x000D_line', '1'], ['e_xFFFF_', '5']]);
  await saveWithOpenpyxl(path, [HEADER, ['sh_x005F_x000D_ared', 2], ['ax005F_b', 7]]);
  assert.equal((await importFile()).code, 0);
  const ids = ['in_x000D_line', 'e%EF%BF%BF', 'sh_x000D_ared', 'ax005F_b'];
  assert.deepEqual(await Promise.all(ids.map(balance)), ['1.00000', '5.00000', '2.00000', '7.00000']);
});

test('a merged cell applies to each of its rows, but an amount is never repeated', async () => {
  const rows = [['m1', '1', { date: 48029 }], ['m2', '2'], [], ['Total', '3'], ['m3', '4']];
  await imported(rows, { merged: ['C2:C5'] });
  assert.equal((await get('m2')).body.until, '2031-07-01T00:00:00.000Z');
  assert.equal((await get('m3')).body.status, 'active');

  await saveWithOpenpyxl(path, [HEADER, ['m4', 5], ['m5']], "sheet.merge_cells('B2:B3')");
  assert.match((await importFile()).stderr, /line 3, column balance: '5' is merged/);
  assert.equal((await get('m4')).status, 404);
});

test('a statement may have a header and rows that are two lines high', async () => {
  await cluster.ctlOk('gateway', 'add', 'psp');
  const rows = [
    ['currency', 'id', 'amount', 'note'], ['', '', '', 'by the bank'],
    ['EUR', 'a', '5', 'one'], ['', '', '', 'two'], ['', 'b', '7'],
  ];
  await writeWorkbook(path, rows, { merged: ['A1:A2', 'B1:B2', 'C1:C2', 'A3:A5', 'B3:B4', 'C3:C4'] });
  const { stdout, stderr } = await cluster.ctl('reconcile', path, '--gateway', 'psp', '--json');
  assert.equal(stderr, '');
  const { differences } = JSON.parse(stdout);
  assert.deepEqual(differences.map((d) => `${d.line} ${d.id} ${d.currency}`), ['3 a EUR', '5 b EUR']);
});

test('styles and properties that only Excel tolerates do not matter', async () => {
  const edit = (parts) => {
    const styles = '<fonts><font><family val="34"/></font></fonts><fills><fill/></fills><cellXfs>';
    parts['xl/styles.xml'] = parts['xl/styles.xml']
      .replace('<cellXfs>', styles)
      .replace('<xf numFmtId="201"', '<xf numFmtId="31"'); // a built-in date format of East Asia
    parts['docProps/core.xml'] = '<coreProperties><created>today</created></coreProperties>';
  };
  await imported([['odd', '1', { date: 48029 - 1462 }]], { edit, properties: 'date1904="1"' });
  assert.equal((await get('odd')).body.until, '2031-07-01T00:00:00.000Z');
});

test('a Strict Open XML workbook is read', async () => {
  const edit = (parts) => {
    for (const name in parts) {
      parts[name] = parts[name]
        .replaceAll('schemas.openxmlformats.org/spreadsheetml/2006', 'purl.oclc.org/ooxml/spreadsheetml')
        .replaceAll('schemas.openxmlformats.org/officeDocument/2006', 'purl.oclc.org/ooxml/officeDocument');
    }
  };
  await imported([['strict', '3']], { edit });
  assert.equal(await balance('strict'), '3.00000');
});

test('a damaged or oversized workbook gets one clear message', async () => {
  const random = seededRandom(41);
  for (let i = 0; i < 6; i++) {
    const edit = (parts) => {
      const name = Object.keys(parts)[i % 5];
      parts[name] = parts[name].slice(0, random.int(parts[name].length));
    };
    const { code, stderr } = await run([['x', '1']], { edit }, '--dry-run');
    assert.equal(code, 2);
    assert.match(stderr, /^[^\n]*not a readable xlsx workbook[^\n]*\n$/);
  }
  const file = readFileSync(await writeWorkbook(path, [HEADER]));
  file.writeUInt32LE(2 ** 30, file.indexOf('PK\x01\x02') + 24); // a part's unpacked size
  writeFileSync(path, file);
  assert.match((await importFile()).stderr, /exceeds 1 GiB when unpacked/);
});

test('a workbook may lack the table of strings that it declares, or spell its name differently', async () => {
  const type = 'application/vnd.openxmlformats-officedocument.spreadsheetml.sharedStrings+xml';
  const declare = (parts) => {
    parts['[Content_Types].xml'] = parts['[Content_Types].xml']
      .replace('</Types>', `<Override PartName="/xl/sharedStrings.xml" ContentType="${type}"/>$&`);
  };
  await imported([['inline', { number: '7' }]], { edit: declare });
  assert.equal(await balance('inline'), '7.00000');

  const share = (parts) => {
    declare(parts);
    const sheet = 'xl/worksheets/sheet0.xml';
    parts[sheet] = parts[sheet].replace('"inlineStr"><is><t>x</t></is>', '"s"><v>0</v>');
  };
  assert.match((await run([['x', '8']], { edit: share })).stderr, /not a readable xlsx/);
  await imported([['x', '8']], {
    edit(parts) {
      share(parts);
      parts['xl/SharedStrings.xml'] =
        '<sst xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><si><t>shared</t></si></sst>';
    },
  });
  assert.equal(await balance('shared'), '8.00000');
});

test('a line break inside an id is refused, and one in a header or an unread cell is not', async () => {
  for (const id of ['ann\nlee', 'ann_x000D_lee']) {
    const { code, stderr } = await run([['first', '1'], [id, '5']]);
    assert.equal(code, 2, stderr);
    assert.match(stderr, /line 3, column player: 'ann lee' has a line break/);
  }
  assert.equal((await get('ann%20lee')).status, 404);
  await writeWorkbook(path, [['player\nid', 'balance', 'excluded\nuntil', 'note'], ['wrapped\n', '5', 'permanent', 'two\nlines']]);
  const { code, stderr } = await importFile('--ignore', 'note');
  assert.equal(code, 0, stderr);
  assert.equal((await get('wrapped')).body.status, 'self_excluded');
});

test('a line break in a date, an amount, a header or the label of a total is a space', async () => {
  const header = [...HEADER, 'staff\nnote'];
  await writeWorkbook(path, [header, ['narrow', '5.00\nEUR', '2031-07-01\n10:00:00Z', 'x'], header, ['Grand\ntotal', '5']]);
  assert.match((await importFile()).stderr, /--ignore 'staff note'/);
  const { code, stderr } = await importFile('--ignore', 'staff note');
  assert.equal(code, 0, stderr);
  assert.deepEqual([await balance('narrow'), (await get('narrow')).body.until], ['5.00000', '2031-07-01T10:00:00.000Z']);
});
