// florinctl rates import, on invented figures in the layouts of central banks and the IMF.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
for (const code of ['USD', 'JPY', 'SEK', 'NOK', 'CZK', 'CHF', 'CAD', 'GBP', 'BTC']) await cluster.ctlOk('currency', 'add', code, 2);

const run = (lines, flags) =>
  cluster.ctl('--json', 'rates', 'import', cluster.write('r.csv', lines.join('\n')), '--dry-run', ...flags);

/** Each rate as "DAY BASE RATE CURRENCY", with the day of March 2026. */
async function read(lines, ...flags) {
  const { code, stdout, stderr } = await run(lines, flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).rates.map((r) => `${r.date.replace('2026-03-', '')} ${r.base} ${r.rate} ${r.currency}`).sort();
}

async function refused(lines, message, ...flags) {
  const { code, stderr } = await run(lines, flags);
  assert.equal(code, 2, `${lines[0]}: ${stderr}`);
  assert.match(stderr, message);
}

const row = (columns, cells) => [`date,currency,rate,${columns}`, `2026-03-02,SEK,10.5,${cells}`];
const map = (...pairs) => pairs.flatMap((pair) => ['--map', pair]);

test('a column that could be the base is read or refused', async () => {
  assert.deepEqual(await read(row('from_currency', 'USD')), ['02 USD 10.5 SEK']);
  await refused(row('against', 'USD'), /line 2 has 'USD' .*--map 'FIELD=against' or --ignore 'against'\n.*base/);
  await refused(['date,SRC,SEK', '2026-03-02,USD,10.5'], /--ignore 'SRC'/);
  await refused(row('to_currency', 'EUR'), /either could be meant/);
  for (const flags of [map('base=against'), ['--base', 'USD', '--ignore', 'against']]) {
    assert.deepEqual(await read(row('against', 'USD'), ...flags), ['02 USD 10.5 SEK']);
  }
  assert.deepEqual(await read(row('against', 'USD'), '--ignore', 'against'), ['02 EUR 10.5 SEK']);
});

test('a column that could be the unit is read or refused', async () => {
  for (const [column, value] of [['UNIT_MULT', 2], ['UNIT_MULT', 1], ['per', 100], ['per', 10], ['power', 2], ['nominal', 100]]) {
    await refused(row(column, value), /line 2.*--map.*--ignore/);
    assert.deepEqual(await read(row(column, value), '--ignore', column), ['02 EUR 10.5 SEK']);
  }
  assert.deepEqual(await read(row('UNIT_MULT', 2), ...map('exponent=UNIT_MULT')), ['02 EUR 0.105 SEK']);
  assert.deepEqual(await read(row('per', 100), ...map('units=per')), ['02 EUR 0.105 SEK']);
  await refused(row('per', 0), /not a whole number/, ...map('units=per'));
  assert.deepEqual(await read(['Date,SEK,IDR,CYP,', '2026-03-02,10.5,10000,N/A,']), ['02 EUR 10.5 SEK']);
});

test('a rate is rounded to nine places, and turned round if that would leave too few digits', async () => {
  for (const [rate, expected] of [['0.9216589861751152', 'EUR 0.921658986 BTC'], ['1.0000000005', 'EUR 1.000000001 BTC'],
    ['1.00000000049999999999999', 'EUR 1 BTC'], [`0.${'3'.repeat(50)}`, 'EUR 0.333333333 BTC'], ['1.31147541E-05', 'EUR 0.000013115 BTC'], ['0.000001234', 'EUR 0.000001234 BTC'],
    ['0.0000012345', 'BTC 810044.552450385 EUR']]) {
    assert.deepEqual(await read(['date,BTC', `2026-03-02,${rate}`]), [`02 ${expected}`]);
  }
  for (const rate of ['0', '-1.5', '0.0000000004', '1000000000']) await refused(['date,BTC', `2026-03-02,${rate}`], /not a rate/);
});

const SDMX = 'FREQ;BASE_CUR;Base Currency;QUOTE_CUR;Quote Currency;DECIMALS;UNIT_MULT;Unit Multiplier;TIME_PERIOD;OBS_VALUE';
const IMF = ['Representative rates for March 2026', 'Currency\tMarch 02, 2026\tMarch 03, 2026', 'Euro(1)\t1.1500\tNA',
  'Japanese yen\t150.25\t151.75', '', 'Continued', 'Currency\tMarch 17, 2026', 'Euro(1)\t1.1600', 'Japanese yen\t149.50', 'Notes:'];

for (const [name, lines, flags, expected] of [
  ['the ECB\'s data portal', ['KEY,FREQ,CURRENCY,CURRENCY_DENOM,TIME_PERIOD,OBS_VALUE,DECIMALS,UNIT,UNIT_MULT',
    'EXR.D.USD.EUR.SP00.A,D,USD,EUR,2026-03-02,1.15,4,USD,0'], [], ['02 EUR 1.15 USD']],
  ['Norges Bank', [SDMX, 'B;SEK;Swedish krona;NOK;Norwegian krone;2;2;Hundreds;2026-03-02;97.25',
    'B;USD;US dollar;NOK;Norwegian krone;4;0;Units;2026-03-02;9.8125', 'B;AUD;Australian dollar;NOK;Norwegian krone;4;0;Units;2026-03-02;6.5',
    'B;TWI;Trade weighted krone;NOK;Norwegian krone;2;0;Units;2026-03-02;131.25', 'B;I44;Import weighted krone;NOK;Norwegian krone;2;0;Units;2026-03-02;120.5'],
  [], ['02 SEK 0.9725 NOK', '02 USD 9.8125 NOK']],
  ['the Czech year', ['Datum|1 AUD|1 EUR|100 JPY', '02.03.2026|14,100|24,500|13,750'],
    ['--base', 'CZK', '--invert', '--decimal', 'comma', ...map('date=Datum')], ['02 EUR 24.5 CZK', '02 JPY 0.1375 CZK']],
  ['the Czech day', ['02 Mar 2026 #42', 'Country|Currency|Amount|Code|Rate', 'EMU|euro|1|EUR|24.50', 'Japan|yen|100|JPY|13.75'],
    ['--base', 'CZK', '--invert', '--date', '2026-03-02', ...map('currency=Code'), '--ignore', 'Country|Currency'], ['02 EUR 24.5 CZK', '02 JPY 0.1375 CZK']],
  ['the Swiss National Bank', ['"CubeId";"devkud"', '"PublishingDate";"2026-03-02 14:30"', '', '"Date";"D1";"Value"', '"2026-03-02";"EUR1";"0.9350"', '"2026-03-02";"JPY100";"0.5250"'],
    ['--base', 'CHF', '--invert', ...map('currency=D1', 'rate=Value')], ['02 EUR 0.935 CHF', '02 JPY 0.00525 CHF']],
  ['the Bank of Canada', ['"DESCRIPTION"', '"Averages, published by 16:30 ET"', '', '"SERIES"', '"id","label","description"', '"FXUSDCAD","USD/CAD","US dollar"', '', '"OBSERVATIONS"',
    '"date","FXUSDCAD"', '"2026-03-02","1.3750"'], ['--base', 'CAD', '--invert', ...map('USD=FXUSDCAD')], ['02 USD 1.375 CAD']],
  ['the Bank of England', ['DATE,XUDLUSS', '02 Mar 2026,1.3125'], ['--base', 'GBP', ...map('USD=XUDLUSS')], ['02 GBP 1.3125 USD']],
  ['FRED', ['observation_date,DEXJPUS', '2026-03-02,150.25', '2026-03-03,.'],
    ['--base', 'USD', ...map('date=observation_date', 'JPY=DEXJPUS')], ['02 USD 150.25 JPY']],
  ['the IMF', IMF, ['--base', 'USD', ...map('JPY=Japanese yen')], ['02 USD 150.25 JPY', '03 USD 151.75 JPY', '17 USD 149.5 JPY']],
  ['the IMF, in the other direction', IMF, ['--base', 'USD', '--invert', ...map('EUR=Euro(1)')], ['02 EUR 1.15 USD', '17 EUR 1.16 USD']],
]) {
  test(`the layout of ${name}`, async () => assert.deepEqual(await read(lines, ...flags), expected));
}

test('each section of days is read, however many days it has', async () => {
  const lines = ['Currency\t2026-03-02', 'JPY\t150.25', 'Currency\t2026-03-17\t2026-03-18', 'JPY\t149.5\t148.5'];
  assert.deepEqual(await read(lines), ['02 EUR 150.25 JPY', '17 EUR 149.5 JPY', '18 EUR 148.5 JPY']);
  assert.deepEqual(await read(['Currency,2026-03-02,2026-03-03', 'JPY,1.5,2.5', 'Currency,2026-03-17,2026-03-18', 'JPY,3.5,4.5'], '--ignore', '2026-03-03'),
    ['02 EUR 1.5 JPY', '17 EUR 3.5 JPY', '18 EUR 4.5 JPY']);
  await refused([...lines.slice(0, 2), 'Currency\t2026-03-17\tper', lines[3]], /line 4 has '148.5' in column 3/);
  await refused(['date,USD', '2026-03-02,1.15', 'date,GBP,JPY', '2026-03-02,0.85,170.5'], /line 1 is above the header in line 3.*header of a joined file/);
  await refused(['date,USD', '2026-03-02,1.15', 'date,GBP', '2026-03-03,0.85'], /lines 1 and 3 are different headers/);
});

test('no cell that gives the units is passed over', async () => {
  const sdmx = ['BASE_CUR;QUOTE_CUR;Unit Multiplier;TIME_PERIOD;OBS_VALUE', 'JPY;NOK;Hundreds;2026-03-02;6.5'];
  await refused(sdmx, /--ignore 'Unit Multiplier'/);
  await refused(row('unit', 'Hundreds'), /line 2, column unit.*not a number of units/);
  const labelled = (units) => ['date,currency,rate,units', `2026-03-02,JPY100,0.5,${units}`];
  await refused(labelled(1000), /line 2.*another number of units/, '--base', 'CHF', '--invert');
  assert.deepEqual(await read(labelled(100), '--base', 'CHF', '--invert'), ['02 JPY 0.005 CHF']);
});

test('a cell "currency" makes no header, and the rows of a foreign table are not passed over', async () => {
  assert.deepEqual(await read(row('kind', 'currency'), '--ignore', 'kind'), ['02 EUR 10.5 SEK']);
  const table = ['date,currency,rate', '2026-03-02,SEK,10.5'];
  for (const below of [['Datum,Kurs', '2026-03-03,10.6'], ['Datum,Kurs,Waehrung', '2026-03-03,10.6,SEK'], ['2026-03-03;SEK;10.6']]) {
    await refused([...table, ...below], /line 3/);
  }
  await refused(['Currency,2026-03-02', 'JPY,150.25', 'Waehrung,2026-03-17', 'SEK,10.5'], /line 3/);
  await refused(['Datum,Kurs', '2026-03-03,10.6', ...table], /line 1 is above the header in line 3/);
});

test('a rate before --from and a note below the table refuse nothing', async () => {
  const table = ['date,USD', '2026-03-02,1.15'];
  assert.deepEqual(await read([...table, '2026-03-01,0'], '--from', '2026-03-02'), ['02 EUR 1.15 USD']);
  for (const note of ['Source: the bank, Frankfurt', 'Rates are indicative, unofficial, and late']) {
    assert.deepEqual(await read([...table, note, 'All rights reserved']), ['02 EUR 1.15 USD']);
    await refused([...table, note, '2026-03-03,1.16'], /line 3/);
  }
  await refused([...table, 'yesterday,1.16'], /line 3.*not a date/);
});

test('a mapped column is no other field', async () => {
  assert.deepEqual(await read(['date,currency,amount', '2026-03-02,USD,365'], '--base', 'SEK', '--invert', ...map('rate=amount')), ['02 USD 365 SEK']);
  assert.deepEqual(await read(['date,rate,amount', '2026-03-02,1.15,365'], ...map('USD=rate', 'JPY=amount')), ['02 EUR 1.15 USD', '02 EUR 365 JPY']);
});

test('a file that needs an option names it', async () => {
  await refused(['date,100 JPY', '2026-03-02,13.75'], /--invert and --base/);
  await refused(['date,100 JPY', '2026-03-02,13.75'], /--invert needs --base/, '--invert');
  await refused(IMF, /--map CODE=NAME/, '--base', 'USD');
  await refused(['currency,rate', 'USD,1.15'], /--date/);
  await refused(row('a', 'b'), /leave out --date/, '--date', '2026-03-02');
  await refused(row('a', 'b'), /no column 'c'/, ...map('base=c'));
  await refused(row('a', 'b'), /--map names 'XYZ'/, ...map('XYZ=a'));
});

test('inverted rates are stored as published', async () => {
  await cluster.ctlOk('rates', 'import', cluster.write('r.csv', 'date,EUR,USD\n2026-03-02,24.5,21.25'), '--base', 'CZK', '--invert');
  assert.match(await cluster.ctlOk('rates', 'list'), /EUR +CZK +24\.5\n.*USD +CZK +21\.25/);
});
