// Workbooks as applications and libraries save them, read by florinctl import players.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { writeWorkbook } from './workbook.js';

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
  const ids = { '000123': '000000', P0123: '"P"0000', '00-123': '00\\-000' };
  const rows = Object.values(ids).map((format) => [{ number: '123', format }, '7']);
  await imported(rows);
  await imported(rows);
  assert.equal((await get('123')).status, 404);
  for (const id in ids) assert.equal(await balance(id), '7.00000');
  const long = await run([[{ number: '1234567890123450', format: '0' }, '7']]);
  assert.match(long.stderr, /line 2.*rounded/);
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
