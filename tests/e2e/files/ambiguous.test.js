// Files with two plausible readings are refused until an option decides; the others are read.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { book, brief, encode, reconcile, upload } from './support.js';
import { readWorkbook, writeWorkbook } from './workbook.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
for (const [code, scale] of [['KRW', 0], ['IDR', 0], ['VND', 5], ['USD', 2], ['JPY', 0], ['SEK', 2]]) {
  await cluster.ctlOk('currency', 'add', code, scale);
}

const get = (id, part = '') => cluster.ok('platform', 'GET', `/v1/players/${encodeURIComponent(id)}${part}`);
const balance = async (id) => (await get(id, '/balances')).balances[0].balance;
const run = (file, ...flags) => cluster.ctl('import', 'players', cluster.write('p.csv', file), '--json', ...flags);

async function imported(file, ...flags) {
  const { code, stdout, stderr } = await run(file, ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

const totals = async (file, ...flags) => (await imported(file, '--dry-run', ...flags)).currencies.map((c) => c.total);

async function refused(file, message, ...flags) {
  const position = () => cluster.ok('auditor', 'GET', '/v1/ledger/position');
  const before = await position();
  const { code, stderr } = await run(file, ...flags);
  assert.equal(code, 2, `${file}: ${stderr}`);
  assert.match(stderr, message);
  assert.equal((await position()).seq, before.seq);
}

const excluded = (...dates) =>
  `player,currency,balance,status,until\n${dates.map((date, i) => `p${i},EUR,50,self_excluded,${date}`).join('\n')}`;

test('a date that may start with its year needs --date-order', async () => {
  for (const date of ['28. 1. 15.', '28.01.15', '28/01/15', '28/1/15', '30.01.28', '15. 1. 28.']) {
    await refused(excluded(date), /line 2, column until.*ambiguous.*--date-order.*ymd/);
  }
  await refused(excluded('28-01-15'), /--date-order\) to ymd/);
  await refused(excluded('28. 1. 15.', '1999-12-31', '99. 12. 31.'), /line 2.*ambiguous/);
  await refused(excluded('31/12/2099'), /contradicts/, '--date-order', 'ymd');
  await refused(excluded('15/1/2571'), /Buddhist/);
  await imported(excluded('88. 1. 15.').replace('p0', 'korean'), '--date-order', 'ymd');
  assert.equal((await get('korean')).until, '2088-01-16T00:00:00.000Z');
});

test('two-digit years that end the date need no option where the file shows it', async () => {
  await imported(excluded('28.01.30', '31.12.99'), '--dry-run');
  for (const file of [excluded('15.01.28'), excluded('28.01.30').replaceAll(',', ';')]) {
    await refused(file, /ambiguous.*--date-order/);
    await imported(file, '--dry-run', '--date-order', 'dmy');
  }
});

test('neither semicolons nor one odd date end an exclusion that may be running', async () => {
  const day = `${(new Date().getUTCFullYear() + 1) % 100}. 1. 15.`;
  const semicolons = excluded(day.replaceAll(' ', '').slice(0, -1)).replaceAll(',', ';');
  for (const file of [semicolons, ...['27. 4. 31.', '09. 4. 21.', '31.12.2099'].map((odd) => excluded(day, odd))]) {
    await refused(file, /line 2, column until.*--date-order/);
  }
});

test('totals count ended restrictions apart', async () => {
  const result = await imported(`${excluded('28. 1. 15.', 'permanent')}\nb,EUR,1,blocked,2020-01-01`,
    '--dry-run', '--date-order', 'dmy');
  assert.deepEqual([result.self_excluded, result.blocked, result.ended_restrictions], [1, 0, 2]);
});

test('Korean, Japanese and Chinese dates and times are read', async () => {
  const days = ['2087년 12월 1일', '2087年12月1日', '2087. 12. 1.'];
  const times = ['2087-12-01 오후 2:30:00', '2087/12/01 午後2:30', '2087年12月1日 下午2:30:00'];
  const all = [...days, ...times];
  await imported(`player,excluded_until\n${all.map((date, i) => `d${i},${date}`).join('\n')}`, '--tz', 'Asia/Seoul');
  assert.deepEqual(await Promise.all(all.map(async (_, i) => (await get(`d${i}`)).until)),
    [...Array(3).fill('2087-12-01T15:00:00.000Z'), ...Array(3).fill('2087-12-01T05:30:00.000Z')]);
});

test('a total row never becomes a player', async () => {
  const file = (label, sum = 120000) => `player,balance\na,50000\nb,70000\n${label},${sum}\n`;
  const krw = ['--currency', 'KRW'];
  for (const label of ['총합계', '総計', '总计']) assert.deepEqual(await totals(file(label), ...krw), ['120000']);
  await refused(file('Yhteensä'), /line 4: .*--last-row/, ...krw);
  await refused(file('총합계'), /line 4: .*--last-row/, ...krw, '--literal-ids');
  await refused(file('Yhteensä', 120001), /line 4 is not the sum/, ...krw, '--last-row', 'total');
  await refused(file('c'), /expected total or player/, ...krw, '--last-row', 'yes');
  assert.deepEqual(await totals(file('c'), ...krw, '--last-row', 'player'), ['240000']);
  assert.deepEqual(await totals('player,balance\na,5\nb,5', ...krw), ['10']);

  const subtotals = 'player,currency,balance\ns1,KRW,1\ns2,KRW,2\nRazem,KRW,3\ns1,USD,5\nRazem,USD,5';
  await refused(subtotals, /line 4: .*\n.*line 6: /);
  const result = await imported(subtotals, '--last-row', 'total');
  assert.deepEqual([result.created, ...result.currencies.map((c) => c.imported)], [2, '3', '5.00']);
});

test('a footer or subtotals do not hide a total row', async () => {
  const krw = ['--currency', 'KRW'];
  await refused('player,balance\na,5\nb,7\n누계,12\n출력일 2026-12-27\n', /line 4: .*--last-row/, ...krw);
  await refused('player,balance\na,5\nb,7\n누계,12\n출력일 2026-12-27\n', /line 5 .*remove any footer/, ...krw, '--last-row', 'total');
  await refused('player,balance\nc,3\nSüd,3\na,5\nb,7\nNord,12\nEndsumme,15', /line 7: .*--last-row/, ...krw);
  const groups = 'player,balance\na,5\nb,7\nNord,12\nc,3\nSüd,3\nEndsumme,15';
  await refused(groups, /line 7: .*remove such rows/, ...krw);
  await refused(groups, /line 7 is not the sum/, ...krw, '--last-row', 'total');
  await refused(groups.toLowerCase().replace('ü', 'u'), /line 7: /, ...krw);
  assert.deepEqual(await totals(groups, ...krw, '--last-row', 'player'), ['45']);
});

const eur = (...rows) => [`player,balance,email\n${rows.join('\n')}\n`, '--currency', 'EUR', '--ignore', 'email'];

test('a total is refused wherever it stands, if it is a little off, and with its count', async () => {
  const cases = [
    ['line 2', 'All players,120.5', 'ann,50', 'ben,70.5'],
    ['line 2', 'Alle,120.5', 'Ann,50', 'Ben,70.5'],
    ['line 4', 'Ann,50', 'Ben,70.5', 'Razem,120.51'],
    ['line 4', 'Ann,50', 'Ben,70.5', 'Razem,120.49'],
    ['line 5', 'ann,5', 'ben,7', 'razem,12', 'liczba,2'],
    ['line 4', '1001,50', '1002,70', 'Net of debts,115'],
    ['line 5', 'Ann,5', 'Ben,7', 'Razem,12', 'Liczba,2'],
    ['line 5', 'Ann,50', 'Ben,70.5', 'Total,120.5', 'Count,2'],
    ['line 5', '1001,50', '1002,70', 'Total,120', 'Average,60'],
    ['line 4', '1001,50', '1002,70', 'Players,2'],
    ['line 4', '1001,50', '1002,70', 'All players,500'],
    ['line 3', '1001,50', 'razem,50'],
    ['line 6', 'p1,3', 'South,3', 'p2,5', 'p3,7', 'North,12'],
    ['line 3', 'ann,50,ann@example.com', 'razem,50,'],
    ['line 5', 'North,12', 'p1,5', 'p2,7', 'South,30', 'p3,10', 'p4,20'],
  ];
  for (const [lines, ...rows] of cases) {
    const [file, ...flags] = eur(...rows);
    await refused(file, new RegExp(`${lines}: .*remove such rows.*--last-row`), ...flags);
    if (/^line 2|Liczba|\.(51|49)/.test(`${lines} ${rows}`)) await refused(file, /is not the sum/, ...flags, '--last-row', 'total');
  }
});

test('players whose balances happen to add up are imported', async () => {
  const cases = [[40, 0, 0, 20, 20], [80, 20, 20, 20, 20], [140, 10, 10, 20, 100], [10, 0, 1, 2, 3, 4], [60, 10, 10, 20, 20],
    [75, 10, 20, 30, 5, 10], [90, 10, 10, 20, 40, 10], [105, 5, 50, 20, 30]];
  for (const [sum, ...balances] of cases) {
    assert.deepEqual(await totals(...eur(...balances.map((amount, i) => `p${i},${amount}`))), [`${sum}.00000`]);
  }
  assert.deepEqual(await totals(...eur('p1,20', 'Ann Lee,20', 'p2,35')), ['75.00000']);
  assert.deepEqual(await totals('player,currency,balance,status\na,USD,5,active\nb,USD,7,active\nC 1,USD,12,active'), ['24.00']);
});

test('--last-row total skips the totals and no player', async () => {
  const euros = 'ann,EUR,50\nben,EUR,70\nRazem,EUR,120';
  const file = (...parts) => `player,currency,balance\n${parts.join('\n')}`;
  const skip = ['--last-row', 'total'];
  const dollars = 'cat,USD,20\ndan,USD,20';
  await refused(file(euros, dollars), /line 4: /);
  assert.deepEqual(await totals(file(euros, dollars), ...skip), ['120.00000', '40.00']);
  assert.deepEqual(await totals(file(dollars, euros), ...skip), ['40.00', '120.00000']);
  assert.deepEqual(await totals(file(euros.replace('Razem', 'Total'), dollars)), ['120.00000', '40.00']);
  assert.deepEqual(await totals(file('cat,USD,5\nrazem,USD,5', euros.replace('Razem', 'razem')), ...skip), ['5.00', '120.00000']);
  await refused(file(euros, dollars, 'eve,USD,40'), /totals have different ids/, ...skip);
  await refused(file(euros, dollars.replace('dan', 'Dan')), /line 6: 'Dan'/, ...skip);
  await refused(file(euros, 'cat,USD,5\nRazem,USD,7'), /line 6.*add up to 5/, ...skip);
  assert.deepEqual(await totals(file(euros.replace('Razem', 'Razem EUR'), dollars, 'USD razem,USD,40'), ...skip), ['120.00000', '40.00']);
});

test('two columns that could fill one field need --map if they differ', async () => {
  const wallets = 'id,user_id,currency,balance,excluded_until\n901,902,USD,5,permanent\n902,901,USD,7,';
  await refused(wallets, /line 2, column user_id: '902' differs from '901' in column id.*--map player=COLUMN/);
  await refused(wallets.replace('user_id', 'Customer ID'), /--map 'FIELD=Customer ID'/);
  await imported(wallets, '--map', 'player=user_id', '--ignore', 'id');
  assert.deepEqual([await balance('902'), (await get('902')).status, await balance('901')], ['5.00', 'self_excluded', '7.00']);
  await refused('Player,Player ID\nx,x\nAnn Lee,77', /line 3, column Player ID.*--map player=COLUMN/);
  await refused('player,currency,balance,amount\nx,USD,,5', /--map balance=COLUMN/);
  assert.deepEqual(await totals('player,currency,balance,opening_balance\nx,USD,5,9', '--ignore', 'opening_balance'), ['5.00']);
  assert.deepEqual(await totals('id,player,currency,balance\nx,x,USD,5\nTotal,,USD,5'), ['5.00']);

  const demo = { provider: 'demo', currency: 'EUR' };
  for (const [field, columns, cells] of [['id', 'transaction_id', 'c'], ['player', 'user,user_id', 'Al,al'],
    ['time', 'timestamp,created_at', '2026-03-01,2026-03-02']]) {
    const statement = `id,amount,${columns}\nb,1,${cells}`;
    assert.match((await upload(cluster, demo, statement)).body.detail, new RegExp(`line 2.*${field}_column \\(--map ${field}=COLUMN`));
    const preview = (await upload(cluster, demo, statement, '/v1/reconciliations/preview')).body;
    assert.deepEqual([preview.mapping[field], preview.rows.length], [undefined, 1]);
    assert.equal((await reconcile(cluster, { ...demo, [`${field}_column`]: columns.split(',')[0] }, statement)).rows, 1);
  }
});

test('an id in a legacy encoding is refused until --encoding names it', async () => {
  const file = (id, encoding, note = '') => encode(`player,currency,balance,name\n${id},KRW,5,${note}`, encoding);
  for (const [id, encoding] of [['왕king77', 'cp949'], ['山king', 'cp932'], ['王king', 'gbk'],
    ['Łukasz', 'cp1250'], ['Yılmaz', 'cp1254'], ['Иван7', 'cp1251'], ['Čech', 'cp1250'], ['ÄÖÜ_player', 'cp1252'],
    ['Dębski', 'cp1250'], ['conceição', 'cp1252']]) {
    await refused(file(id, encoding), /line 2 is not valid UTF-8.*--encoding/);
    assert.equal((await imported(file(id, encoding), '--encoding', encoding)).created, 1);
    assert.equal(await balance(id), '5');
  }
  // The first is valid UTF-8 by chance, so only the names give it away.
  await refused(Buffer.concat([file('창king', 'cp949', '김철수'), encode('\nb,KRW,1,이영희', 'cp949')]), /line 2 .*--encoding/, '--ignore', 'name');
});

test('a header in a legacy encoding is named as such', async () => {
  const file = encode('아이디,잔액\nh1,5', 'cp949');
  const flags = ['--map', 'player=아이디', '--map', 'balance=잔액', '--currency', 'KRW'];
  const message = /line 1 is not valid UTF-8.*--encoding/;
  await refused(file, message, ...flags);
  assert.deepEqual(await totals(file, ...flags, '--encoding', 'cp949'), ['5']);
  assert.match((await upload(cluster, { provider: 'demo' }, file)).body.detail, message);
  assert.match((await weights(file)).stderr, message);
});

test("an accounting format's dash is a limit of zero, not the absence of one", async () => {
  const file = (id, limit) => `player,currency,deposit_limit_day\n${id},KRW,${limit}`;
  const limits = async (id) => (await get(id)).limits.map((limit) => limit.amount);
  for (const dash of [' - ', ' -   \r\n', '" - "', '-\u00a0']) await refused(file('l', dash), /line 2.*--dash/);
  await imported(file('l1', ' - '), '--dash', 'zero');
  await imported(file('l2', ' ₩ -  '));
  await imported(file('l3', ' - '), '--dash', 'none');
  await imported(file('l4', '-'));
  assert.deepEqual(await Promise.all(['l1', 'l2', 'l3', 'l4'].map(limits)), [['0'], ['0'], [], []]);
});

test('50.000 is not fifty in a currency without thousandths', async () => {
  const file = (...rows) => `player,currency,balance\n${rows.map((row, i) => `m${i},${row}`).join('\n')}`;
  for (const rows of [['IDR,50.000'], ['VND,50.000'], ['USD,1.250'], ['EUR,1.250 €'], ['IDR,50.000', 'EUR,12.50'],
    ['EUR,1.250'], ['EUR,1.255', 'EUR,50']]) {
    await refused(file(...rows), /line 2, column balance.*ambiguous.*--decimal/);
  }
  assert.deepEqual(await totals(file('IDR,50.000'), '--decimal', 'comma'), ['50000']);
  assert.deepEqual(await totals(file('IDR,Rp 50.000', 'IDR,1.000.000')), ['1050000']);
  assert.deepEqual(await totals(file('IDR,50.000', 'IDR,1250.000')), ['1300']);
  assert.deepEqual(await totals(file('EUR,1.250'), '--decimal', 'point'), ['1.25000']);
  assert.deepEqual(await totals(file('EUR,1.255', 'EUR,50.5')), ['51.75500']);
  await writeWorkbook(cluster.path('p.xlsx'), [['player', 'currency', 'balance'], ['m', 'IDR', 'Rp 50.000']]);
  assert.match((await cluster.ctl('import', 'players', 'p.xlsx')).stderr, /ambiguous/);
  const statement = await upload(cluster, { provider: 'demo' }, 'id,currency,amount\nb,IDR,50.000');
  assert.match(statement.body.detail, /ambiguous.*--decimal/);
});

test("an amount is read with its currency's sign, and refused with another's", async () => {
  const file = (amount, currency = 'KRW') => `player,currency,balance\nw,${currency},"${amount}"`;
  for (const [amount, currency, total] of [['1,250,000원', 'KRW', '1250000'], ['￥1,250,000', 'JPY', '1250000'],
    ['１，０５０，０００円', 'JPY', '1050000'], ['1 000,00 kr', 'SEK', '1000.00']]) {
    assert.deepEqual(await totals(file(amount, currency)), [total]);
  }
  await refused(file('10,000', 'JPY'), /ambiguous.*--decimal/);
  assert.deepEqual(await totals(file('10,000', 'JPY'), '--decimal', 'point'), ['10000']);
  await refused(`${file('10,000', 'JPY')}\nx,EUR,"12,50"`, /line 2.*ambiguous/);
  await refused('player,balance\nw,"₩50,000"', /line 2, column balance.*sign that is not that of EUR/, '--currency', 'EUR');
  await refused('player,deposit_limit_day\nw,$50', /sign that is not that of EUR/, '--currency', 'EUR');
  assert.match((await upload(cluster, { provider: 'demo' }, 'id,currency,amount\nb,USD,5 €')).body.detail, /not that of USD/);
  for (const encoding of ['cp949', 'cp932']) {
    assert.deepEqual(await totals(file('\\1,250,000'), '--encoding', encoding), ['1250000']);
  }
  await refused(encode(file('1,250,000원'), 'cp949'), /line 2 .*--encoding/);
});

let sets = 0;
function weights(file, ...flags) {
  return cluster.ctl('--json', 'game-weights', 'add', `w${sets++}`, cluster.write('w.csv', file), '--default', 0, ...flags);
}

async function rules(file, ...flags) {
  const { code, stdout, stderr } = await weights(file, ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).rules.map((rule) => `${rule.game}=${rule.percent}`);
}

test('weights: percent signs, fractions and rival columns', async () => {
  const file = (...values) => `provider;game;percent\n${values.map((value, i) => `demo;g${i};${value}`).join('\n')}`;
  assert.deepEqual(await rules(file('10\u00a0%', '20\u202f%', '３０％', '%40')), ['g0=10', 'g1=20', 'g2=30', 'g3=40']);
  assert.match((await weights(file(1, 0))).stderr, /all 0 or 1; set --unit/);
  assert.deepEqual(await rules(file(1, 0), '--unit', 'percent'), ['g0=1', 'g1=0']);
  assert.deepEqual(await rules(file(1, '0,1', '5%'), '--unit', 'fraction'), ['g0=100', 'g1=10', 'g2=5']);
  assert.deepEqual(await rules(file(1, 100)), ['g0=1', 'g1=100']);
  assert.deepEqual(await rules(file('1.00E+02', '1,00E+01', '1.00E+00', '0.00E+00')), ['g0=100', 'g1=10', 'g2=1', 'g3=0']);
  assert.match((await weights(file('1.00E+00', '0.00'))).stderr, /all 0 or 1; set --unit/);
  for (const thousand of ['1,000', '1.000 %']) assert.match((await weights(file(thousand, 50))).stderr, /line 2.*ambiguous.*--decimal/);
  assert.deepEqual(await rules(file('1,000', '50,00')), ['g0=1', 'g1=50']);
  assert.deepEqual(await rules(file('1,000', 50), '--decimal', 'comma'), ['g0=1', 'g1=50']);
  assert.match((await weights(file('1,000', '50.00'))).stderr, /line 2.*is not a whole percentage/);
  assert.match((await weights(`${file(10, 25)}\nTotal;;35`)).stderr, /line 4.*could be a total/);
  for (const wrong of ['1.25E+01', '1.01E+02', '10 kr', '-5']) assert.match((await weights(file(wrong))).stderr, /is not a whole percentage/);

  const rivals = 'provider,game,game_id,percent\ndemo,Book of Dice,dice,10';
  assert.match((await weights(rivals)).stderr, /line 2, column game_id.*--map game=COLUMN/);
  assert.deepEqual(await rules(rivals, '--map', 'game=game_id', '--ignore', 'game'), ['dice=10']);
  assert.deepEqual(await rules(rivals.replace('Book of Dice', 'dice')), ['dice=10']);
});

test('a statement of fees alone needs a period', async () => {
  await cluster.addPlayer('al', '100');
  const fees = 'Psp Reference,Type,Gross Currency,Gross Debit (GC),Gross Credit (GC),Creation Date\n,Fee,,,,2020-03-01 10:00:00';
  assert.match((await upload(cluster, { gateway: 'bank' }, fees)).body.detail, /no transactions.*--from/);
  assert.equal((await reconcile(cluster, { gateway: 'bank', from: '2020-03-01', to: '2020-03-01' }, fees)).agrees, true);
});

test("a statement's dates and types follow the same rules", async () => {
  const demo = { provider: 'demo', currency: 'EUR' };
  const start = async (file, options) => (await reconcile(cluster, { ...demo, ...options }, file)).period_start;
  const korean = 'id,amount,date,time\nb,1,26. 3. 15.,오후 2:30:00';
  assert.match((await upload(cluster, demo, korean)).body.detail, /ambiguous.*ymd/);
  assert.equal(await start(korean, { date_order: 'ymd' }), '2026-03-15T00:00:00.000Z');
  assert.equal(await start('id,amount,time\nb,1,24.03.26\nc,1,19.03.26', { date_order: 'dmy' }), '2026-03-19T00:00:00.000Z');
  const types = await upload(cluster, { ...demo, types: '베팅:bet,*:skip' }, encode('id,type,amount\nb,베팅,1', 'cp949'));
  assert.match(types.body.detail, /line 2 .*--encoding/);
});

test("a statement's period decides neither the order of a date nor a two-digit year", async () => {
  const october = { provider: 'demo', currency: 'EUR', from: '2026-10-01', to: '2026-10-31' };
  const file = (...dates) => `id,amount,time\n${dates.map((date, i) => `b${i},1,${date}`).join('\n')}`;
  for (const [order, date] of [['dmy', '02/10/2026'], ['mdy', '10/02/2026 14:30'], ['dmy', '24/10/26'], ['ymd', '26.10.24']]) {
    assert.match((await upload(cluster, october, file(date))).body.detail, /ambiguous.*--date-order/);
    assert.equal((await reconcile(cluster, { ...october, date_order: order }, file(date))).outside_period, 0, date);
  }
  assert.equal((await reconcile(cluster, october, file('02/10/2026', '13/10/2026'))).outside_period, 0);
  assert.match((await upload(cluster, october, file('02/10/2026', '13/10/2026', '10/13/2026'))).body.detail, /ambiguous/);
});

test('a time may be written 14.30', async () => {
  const minute = { provider: 'demo', currency: 'EUR', from: '2026-10-02T14:30:00Z', to: '2026-10-02T14:31:00Z', cutoff_s: 0 };
  for (const [columns, cells] of [['time', '2.10.2026 14.30'], ['date,time', '2.10.2026,14.30'], ['date,time', '2.10.2026,14.30.15']]) {
    const result = await reconcile(cluster, minute, `id,amount,${columns}\nb,1,${cells}`);
    assert.deepEqual([result.rows, result.outside_period], [1, 0]);
  }
  const dated = await reconcile(cluster, { provider: 'demo', currency: 'EUR' }, 'id,amount,date\nb,1,14.03.2026');
  assert.equal(dated.period_start, '2026-03-14T00:00:00.000Z');
});

test('a workbook keeps text that XML cannot hold, or that looks like an escape', async () => {
  const ids = ['a\uffffb', 'a_x000D_b', 'b_x005F_x0041_', 'c_x0041\ufffe', '<r>&</r>'];
  const file = cluster.write('s.csv', `id,type,currency,amount\n${ids.map((id) => `${id},bet,EUR,1`).join('\n')}`);
  await cluster.ctl('reconcile', file, '--provider', 'demo', '--output', 'text.xlsx');
  const [header, ...rows] = await readWorkbook(cluster.path('text.xlsx'));
  const unescaped = (text) => text.replace(/_x([0-9A-F]{4})_/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  assert.deepEqual(rows.map((row) => unescaped(row[header.indexOf('id')])).sort(), ids.toSorted());
});

test('differences come as a workbook, and every CSV can start with a byte order mark', async () => {
  await book(cluster, 1, () => ({ id: 'b1', type: 'bet', player: 'al', currency: 'EUR', amount: '1' }));
  const agreeing = 'id,type,currency,amount\nb1,bet,EUR,1\n';
  const differing = `${agreeing}왕007,bet,EUR,2.5\n=1+1,win,EUR,1234567890123.45678\n007,win,EUR,1`;
  assert.equal(brief(await reconcile(cluster, { provider: 'demo' }, differing)).length, 3);
  const compare = (file, ...flags) => cluster.ctl('reconcile', cluster.write('s.csv', file), '--provider', 'demo', ...flags);

  assert.equal((await compare(differing, '--output', 'd.xlsx')).code, 1);
  const [header, ...rows] = await readWorkbook(cluster.path('d.xlsx'));
  assert.deepEqual(rows.map((row) => ['line', 'id', 'effect'].map((name) => row[header.indexOf(name)])),
    [[3, '왕007', -2.5], [4, '=1+1', '1234567890123.45678'], [5, '007', 1]]);
  assert.match((await compare(agreeing, '--output', 'd.xlsx')).stderr, /exists.*--force/);
  assert.equal((await compare(agreeing, '--output', 'd.xlsx', '--force')).code, 0);
  assert.equal((await readWorkbook(cluster.path('d.xlsx')))[1][0], 'No differences.');

  for (const command of ['reconcile s.csv --provider demo', 'report liability', 'export', 'audit', 'report activity --principal demo']) {
    const csv = (...flags) => cluster.ctlOk(...command.split(' '), '--format', 'csv', ...flags);
    const [header] = (await csv()).split('\n');
    assert.match(header, /^[a-z]/);
    assert.equal((await csv('--bom')).split('\n')[0], `\ufeff${header}`, command);
  }
  assert.equal((await cluster.request('auditor', 'GET', '/v1/reports/ggr?format=csv&bom=yes')).status, 400);
});
