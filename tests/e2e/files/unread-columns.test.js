// An unread column refuses an import, and makes a reconciliation incomplete. generated.test.js and
// whole.test.js generate files.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { encode, reconcile, upload } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
for (const [code, scale] of [['USD', 2], ['JPY', 0]]) await cluster.ctlOk('currency', 'add', code, scale);

const run = (lines, ...flags) => cluster.ctl('import', 'players', cluster.write('p.csv', lines.join('\n')), '--json', ...flags);
const balances = async (id) => (await cluster.ok('platform', 'GET', `/v1/players/${id}/balances`)).balances.map((b) => b.balance);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
const usd = ['--currency', 'USD'];

async function totals(lines, ...flags) {
  const { code, stdout, stderr } = await run(lines, '--dry-run', ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).currencies.map((c) => c.total);
}

test('an unknown column refuses an import, with the options to paste', async () => {
  const barred = ['player,currency,balance,gesperrt_bis', 'barred,USD,5.50,31.12.2099'];
  const { code, stderr } = await run(barred);
  assert.equal(code, 2);
  assert.match(stderr, /line 2 has '31.12.2099' .*--map 'FIELD=gesperrt_bis' or --ignore 'gesperrt_bis'/);
  assert.equal((await run(barred, '--strict', '--map', 'self_excluded_until=gesperrt_bis')).code, 0);
  assert.equal((await cluster.ok('platform', 'GET', '/v1/players/barred')).status, 'self_excluded');
});

test('a column of units is read once it is mapped', async () => {
  for (const [column, value] of [['decimal_places', 2], ['divisor', 100], ['factor', 0.01], ['unit', 'cents']]) {
    const lines = [`player,balance,${column}`, `a,3550,${value}`];
    assert.match((await run(lines, ...usd)).stderr, RegExp(`--map '${column === 'unit' ? 'unit' : 'FIELD'}=${column}'`));
    assert.deepEqual(await totals(lines, '--map', `unit=${column}`, ...usd), ['35.50']);
    assert.deepEqual(await totals(lines, '--ignore', column, ...usd), ['3550.00']);
  }
  const mixed = ['player,currency,balance,scale', 'a,JPY,500,0', 'a,USD,3550,2', 'Total,USD,3550,'];
  assert.deepEqual(await totals(mixed, '--map', 'unit=scale'), ['500', '35.50']);
  assert.match((await run([mixed[0], 'a,USD,35,2', 'b,USD,0.50,2'], '--map', 'unit=scale')).stderr, /line 3.*not in minor units/);
});

test('an empty column needs no option, but one late value does', async () => {
  const lines = (last) => ['player,balance,iso', ...times(1500, (i) => `p${i},1,${i === 1400 ? last : ['', 'NULL', '-'][i % 3]}`)];
  assert.deepEqual(await totals(lines(''), ...usd, '--amount-scale', 0), ['1500.00']);
  assert.match((await run(lines('JPY'), ...usd)).stderr, /line 1402 has 'JPY'/);
});

test('a column without a name is mapped by its position', async () => {
  const lines = ['player,,currency', 'a,5.50,USD'];
  assert.match((await run(lines)).stderr, /--map 'FIELD=column 2'/);
  assert.deepEqual(await totals(lines, '--map', 'balance=column 2'), ['5.50']);
});

test('a title or a footer becomes no player, and no player is taken for a title', async () => {
  const part = (id) => [`Players of ${id}`, 'player,currency,balance', `${id},USD,5.50`];
  const titled = ['--header-line', 2];
  for (const above of ['Players of a', 'Ann Lee,,']) {
    assert.match((await run([above, ...part('a').slice(1)])).stderr, /line 1 is above the header in line 2.*\(--header-line\) to 2/);
  }
  assert.match((await run([...part('a'), ...part('b')], ...titled)).stderr, /line 4 could be a player, or a title of the header in line 5/);
  for (const footer of [['Printed on 3 May,,'], ['EOF'], ['EOF', 'Confidential']]) {
    const footed = [...part('a'), ...footer, ''];
    assert.match((await run(footed, ...titled)).stderr, /line 4 could be a player, or a footer.*--last-row player/);
    assert.deepEqual(await totals(footed, ...titled, '--last-row', 'player'), ['5.50']);
  }
  assert.match((await run(['player,note,email', 'a,x,y', 'Player,Gesperrt,Grund', 'b,ja,x'], '--ignore', 'note|email')).stderr, /lines 1 and 3 are different headers/);
  for (const markup of ['sep=,', '```csv']) assert.deepEqual(await totals([markup, ...part('a').slice(1)]), ['5.50']);
});

test('--header-line says that a table above the header is a title', async () => {
  const lines = ['currency,balance', 'USD,12.75', '', 'player,currency,balance', 'a,USD,5.50', 'b,USD,7.25'];
  assert.match((await run(lines)).stderr, /lines 1 and 4 are different headers/);
  assert.deepEqual(await totals(lines, '--header-line', 4), ['12.75']);
});

test('--header-line counts what it skips, and is not advised for a joined file', async () => {
  const titled = await run(['Account,4711', 'Printed,today', 'player,currency,balance', 'a,USD,5.50'], '--dry-run', '--header-line', 3);
  assert.match(titled.stderr, /2 rows above the header in line 3 are skipped/);
  for (const separator of ',;') {
    const upper = ['player,currency,balance', 'a,USD,500.50'].map((line) => line.replaceAll(',', separator));
    const { code, stderr } = await run([...upper, 'status,player,currency,balance', 'active,b,USD,7.25'], '--dry-run');
    assert.deepEqual([code, /lines 1 and 3 are different headers/.test(stderr), stderr.includes('--header-line')], [2, true, false], stderr);
  }
  const statement = ['Merchant,4711', 'id,type,player,currency,amount,note', 'x,bet,al,USD,1.50,fine'];
  const result = await reconcile(cluster, { provider: 'demo', header_line: 2, ignore: 'note' }, statement);
  assert.deepEqual([result.skipped_categories.map(({ category, rows }) => [category, rows]), result.ignored_columns], [[['(title)', 1]], ['note']]);
});

test('files of two encodings are not sent to --encoding, which would garble one', async () => {
  const parts = [Buffer.from('player,currency,balance\nMüller,USD,500.25\n'), encode('Søren,USD,7.50\n', 'cp1252')];
  const refusal = async (...chosen) => (await cluster.ctl('import', 'players', cluster.write('p.csv', Buffer.concat(chosen)), '--dry-run')).stderr;
  assert.match(await refusal(...parts), /line 3 is not valid UTF-8, but the file also has 'Müller'.*joins two encodings/);
  assert.match(await refusal(Buffer.from('player,currency,balance\n'), parts[1]), /line 2 is not valid UTF-8; set encoding/);
});

test("--no-totals accepts an id with a total's word, and keeps every other check", async () => {
  const psql = (...rows) => [' player    | currency | balance', '-----------+----------+--------', ...rows, `(${rows.length} rows)`];
  const lines = [...psql(' total_war | USD | 5.50', ' Sum Lee | USD | 7.25'), ...psql(' ="00123" | USD | 1.10', ' kim | USD | 2.30')];
  assert.match((await run(lines, '--dry-run')).stderr, /line 3.*'total_war' could be a total.*--no-totals/);
  const { stdout, stderr } = await run(lines, '--no-totals');
  assert.equal(JSON.parse(stdout).created, 4, stderr);
  assert.deepEqual(await balances('00123'), ['1.10']);
  assert.match((await run(['player,currency,balance', 'x1,USD,5.50', 'x2,USD,7.25', 'Total,USD,12.75'], '--dry-run', '--no-totals')).stderr, /line 4.*could be a total/);
});

test('a time of day without its date says how to give that date', async () => {
  const { body } = await upload(cluster, { provider: 'demo', time_column: 'Uhrzeit' }, ['id,type,player,currency,amount,Datum,Uhrzeit', 'x,bet,al,USD,1.50,31.03.2026,21:34:41']);
  assert.match(body.detail, /name that column 'date'/);
});

test('whatever could be data above the header is refused, whatever it looks like', async () => {
  for (const above of [
    ['Saldo,Spieler,Waehrung', '9.50,u0,USD'],
    ['Spieler;Saldo', 'u0;9,50'],
    ['Saldo\tSpieler\tWaehrung\tNotiz', '9.50\tu0\tUSD\t'],
    ['u0,USD,€500.00', 'u1,USD,(500.00)'],
    ['"u0,USD,500"', '"u1,USD,500"'],
    ['u0 USD 500.00', 'u1 USD 500.00'],
  ]) {
    assert.match((await run([...above, 'player,currency,balance', 'a,USD,5.50'], '--dry-run')).stderr, /line 1 is above the header in line 3/);
    const statement = cluster.write('s.csv', ['March', ...above, 'id,currency,amount', 'b,USD,1.50'].join('\n'));
    assert.match((await cluster.ctl('reconcile', statement, '--provider', 'demo')).stderr, /line 2 is above the header in line 4.*to 4\n/);
  }
});

test('the rows of a player must not give a label two values', async () => {
  const file = (...tiers) => ['player,currency,balance,tier', `two,USD,1.50,${tiers[0]}`, 'other,USD,2.25,iron', `two,JPY,70,${tiers[1]}`];
  const map = ['--map', 'label.tier=tier'];
  const { code, stderr } = await run(file('gold', 'silver'), '--dry-run', ...map);
  assert.equal(code, 2);
  assert.match(stderr, /line 4: player 'two' has another label.tier in line 2/);
  for (const second of ['gold', '']) assert.deepEqual(await totals(file('gold', second), ...map), ['3.75', '70']);
});

test('a wrong --existing says how to see the players, or that there are none', async () => {
  await cluster.addPlayer('old1');
  await cluster.addPlayer('old2');
  assert.match((await run(['player', 'old1', 'old2'], '--existing', 1)).stderr, /without that option, the command names/);
  const { code, stderr } = await run(['player', 'fresh'], '--existing', 1);
  assert.deepEqual([code, /has none of the file's players.*without --existing\n$/.test(stderr)], [1, true]);
});

test('a header such as balance_cents needs a scale', async () => {
  for (const column of ['balance_cents', 'BalanceInPence', 'AMOUNTMINOR']) {
    const lines = [`player,currency,${column}`, 'a,USD,1000', 'b,USD,250', 'Total,USD,1250'];
    const map = ['--map', `balance=${column}`];
    assert.match((await run(lines, ...map)).stderr, /line 2.*minor units.*--amount-scale/);
    assert.deepEqual(await totals(lines, ...map, '--amount-scale', 2), ['12.50']);
    assert.deepEqual(await totals(lines, ...map, '--amount-scale', 0), ['1250.00']);
    assert.deepEqual(await totals([lines[0], 'a,JPY,1000'], ...map), ['1000']);
  }
  for (const [message, ...flags] of [[/has a fraction/, 2, '--ignore', 'u'], [/expected 0 to 9/, 10], [/either/, 2, '--map', 'unit=u']]) {
    assert.match((await run(['player,balance,u', 'a,35.50,2'], ...usd, '--amount-scale', ...flags)).stderr, message);
  }
});

test('mapped amounts without a fraction need a scale, whatever their header', async () => {
  const [lines, map] = [['player,currency,raw', 'a,USD,1000', 'b,USD,"2,500.0"'], ['--map', 'balance=raw']];
  const result = await run(lines, '--dry-run', ...map);
  assert.deepEqual([result.code, /no amount has a fraction.*--amount-scale/.test(result.stderr)], [2, true]);
  assert.deepEqual(await totals(lines, ...map, '--amount-scale', 2), ['35.00']);
  assert.deepEqual(await totals([...lines, 'c,USD,5.00'], ...map), ['3505.00']);
  assert.deepEqual(await totals([lines[0], 'a,JPY,1000'], ...map), ['1000']);
});

test('twenty whole amounts need a unit, unless a balance has a fraction or the currency has none', async () => {
  const file = (count, row) => ['player,currency,balance,deposit_limit_day', ...times(count, (i) => `whole${i},${row}`)];
  assert.deepEqual(await totals(file(19, 'USD,3550,')), ['67450.00']);
  for (const row of ['USD,3550,', 'USD,0,5000', 'USD,3550,50.00']) assert.match((await run(file(20, row))).stderr, /no amount has a fraction[^]*--amount-scale N\n$/);
  assert.deepEqual(await totals(file(20, 'USD,35.50,100')), ['710.00']);
  assert.deepEqual(await totals(file(20, 'JPY,3550,')), ['71000']);
});

test('a refusal gives the true cause, and its remedy', async () => {
  const named = ['player,currency,status', 'player,USD,blocked'];
  assert.match((await run(named, '--dry-run')).stderr, /line 2, column player: 'player' is also a column's name.*--literal-ids/);
  assert.equal(JSON.parse((await run(named, '--dry-run', '--literal-ids')).stdout).blocked, 1);
  assert.match((await run(['player,currency,balance', 'a,USD,-5.50'])).stderr, /is negative.*--map debt=COLUMN/);
  for (const added of ['b,USD,7.25\r\n', '\ufeffb,USD,7.25\r\n']) {
    const joined = Buffer.concat([Buffer.from('player,currency,balance\na,USD,5.50\n'), Buffer.from(added, 'utf16le')]);
    const { stderr } = await cluster.ctl('import', 'players', cluster.write('p.csv', joined));
    assert.match(stderr, /line 3 is UTF-16 text.*save each part as CSV UTF-8/);
    assert.doesNotMatch(stderr, /--encoding/);
  }
});

test("a label's column is a field only if it is mapped to that too", async () => {
  const [lines, map] = [['player,status', 'a1,blocked'], ['--dry-run', '--map', 'label.old=status']];
  assert.match((await run(lines, ...map)).stderr, /is a label, but has the name of a field; add --map 'status=status'/);
  assert.equal(JSON.parse((await run(lines, ...map, '--map', 'status=status')).stdout).blocked, 1);
});

test('the command that ends a refusal has no secret, and asks for each mark', async () => {
  const key = cluster.keys.platform;
  const { stderr } = await run(['player;currency;balance;self_excluded_until;note', 'a;USD;1,250;03/04/2099;x'], '--key', key);
  assert.match(stderr, /--key KEY .*--map 'FIELD=note' --decimal MARK --date-order ORDER\n$/);
  assert.ok(!stderr.includes(key.split('.')[1]));
  const ended = await run(['Account,4711', 'player,balance,balance', 'a,1.50,2.50']);
  assert.match(ended.stderr, /both named[^]*line 1 is above the header[^]*--header-line LINE\n$/);
});

test('the command that ends a refusal never skips a row', async () => {
  const sorted = cluster.write('sorted.csv', 'anna\nplayer\nzoe\n');
  for (const command of [['import', 'players', sorted], ['bulk', 'lock', 'sorted', '--reason', 'Review', '--file', sorted]]) {
    assert.match((await cluster.ctl(...command)).stderr, /line 1 is above the header in line 2[^]*--header-line LINE\n$/);
  }
});

test('whole amounts under a foreign header need no third attempt', async () => {
  const file = (amount) => ['Nr;Spieler;Saldo;Seit', `1;anna;${amount};31.01.2026`];
  assert.match((await run(file('3550'), ...usd)).stderr, /--map 'FIELD=Seit' --amount-scale N\n$/);
  assert.deepEqual(await totals(file('3550'), ...usd, '--ignore', 'Nr|Seit', '--map', 'player=Spieler', '--map', 'balance=Saldo', '--amount-scale', 2), ['35.50']);
  for (const [lines, ...flags] of [[file('35,50'), ...usd], [file('3550'), '--currency', 'JPY'], [file('3550'), ...usd, '--amount-scale', 2]]) {
    assert.match((await run(lines, ...flags)).stderr, /--map 'FIELD=Seit'\n$/);
  }
});

test('every reader names all its unread columns, and takes --strict', async () => {
  const names = times(200, (i) => `attribute_${i}`);
  const file = (header, row) => cluster.write('wide.csv', `${header},${names}\n${row},${names.map(() => 'x')}`);
  const statement = ['id,currency,amount', 'b,USD,1.50'];
  for (const [command, table, exitCode] of [
    [['import', 'players'], ['player', 'a'], 2],
    [['rates', 'import'], ['date,currency,rate', '2026-03-02,USD,1.1'], 2],
    [['game-weights', 'add', 'wide', '--default', 100], ['provider,game,percent', 'demo,g,10'], 2],
    [['reconcile', '--provider', 'demo'], statement, 1],
    [['reconcile', '--provider', 'demo', '--format', 'csv'], statement, 1],
  ]) {
    const { code, stdout, stderr } = await cluster.ctl(...command, file(...table), '--strict');
    const listed = [...`${stdout}${stderr}`.matchAll(/--ignore '([^']*)'/g)].flatMap((found) => found[1].split('|'));
    assert.deepEqual([code, listed], [exitCode, names], stderr);
  }
});

test('--ignore Column2 names that header, and not the second column', async () => {
  const lines = ['player,deposit_limit_day,currency,Column2', 'a,50,USD,x'];
  assert.equal(JSON.parse((await run(lines, '--dry-run', '--ignore', 'Column2')).stdout).limits, 1);
});

test('a player of another segment gets nothing', async () => {
  const file = (...rows) => [['player,currency,balance,brand', ...rows], '--map', 'segment=brand'];
  assert.equal((await run(...file('1001,USD,0,red', '1002,USD,0,', '1003,USD,0,red'))).code, 0);
  for (const flags of [['--dry-run'], []]) {
    const { code, stderr } = await run(...file('1001,USD,500,blue', '1002,USD,5,blue', '1003,USD,5,red'), ...flags);
    assert.equal(code, 1);
    assert.deepEqual(stderr.match(/line \d: segment\w+/g), ['line 2: segment_fixed', 'line 3: segment_fixed']);
  }
  assert.deepEqual(await Promise.all([1001, 1002, 1003].map(balances)), [[], [], []]);
  const { stdout } = await run(...file('1001,USD,500,red', '1001,JPY,1,red', '1003,USD,5,', '1004,USD,9,blue'), '--existing', 2);
  assert.deepEqual([JSON.parse(stdout).players, JSON.parse(stdout).created], [3, 1]);
});

await cluster.ctlOk('gateway', 'add', 'psp');
await cluster.addPlayer('payer');
await cluster.ctlOk('deposit', 'd1', 'payer', 'USD', '35', 'psp');
const psp = { gateway: 'psp', currency: 'USD' };
const DECLINED = ['id,amount,result,spare', 'd1,35,DECLINED,'];
const compare = (lines, ...flags) => cluster.ctl('reconcile', cluster.write('s.csv', lines.join('\n')), '--gateway', 'psp', ...usd, ...flags);

test('a statement with an unread column is compared, but never agrees', async () => {
  const result = await reconcile(cluster, psp, DECLINED);
  assert.deepEqual([result.agrees, result.summary.matched, result.unread_columns], [false, 1, ['result']]);
  assert.deepEqual((await upload(cluster, psp, DECLINED, '/v1/reconciliations/preview')).body.unread_columns, ['result']);
  const { code, stdout } = await compare(DECLINED);
  assert.deepEqual([code, /agree/.test(stdout)], [1, false]);
  assert.match(stdout, /not compared: result.*--ignore 'result'[^]*The result is incomplete/);
  const file = await compare(DECLINED, '--format', 'csv');
  assert.deepEqual([file.code, /^incomplete,{12}"These columns .*result/m.test(file.stdout)], [1, true]);
  assert.equal((await compare(DECLINED, '--ignore', 'result')).code, 0);
  const cents = ['id,amount,exp', 'd1,3500,2'];
  assert.equal((await reconcile(cluster, psp, cents)).summary.mismatched, 1);
  assert.equal((await reconcile(cluster, { ...psp, unit_column: 'exp' }, cents)).agrees, true);
  const mapped = [['id,amount_cents', 'd1,3500'], { ...psp, amount_column: 'amount_cents' }];
  assert.match((await upload(cluster, mapped[1], mapped[0])).body.detail, /minor units; set amount_scale.*unit=COLUMN\)$/);
});

test('a saved result with an unread column stays incomplete when its differences are resolved', async () => {
  await compare([...DECLINED, 'd2,1,OK,'], '--save', 'partial');
  await cluster.ctlOk('reconciliation', 'resolve', 'partial', 1, '--note', 'A test');
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/reconciliations/partial')).status, 'incomplete');
  assert.match((await cluster.request('auditor', 'GET', '/v1/reconciliations/partial?format=csv')).text, /^,incomplete,.*result/m);
});

test("a round's status that is not understood counts as unread", async () => {
  const unread = async (status) =>
    (await reconcile(cluster, { provider: 'demo' }, ['round,currency,bet,win,status', `r,USD,1,0,${status}`])).unread_columns;
  assert.deepEqual([await unread('C'), await unread('cancelled')], [undefined, ['status']]);
});

test('a date beside a whole time counts as unread, unless it repeats that day', async () => {
  const unread = async (cells) => (await reconcile(cluster, psp, ['id,amount,timestamp,date', `d1,35,${cells}`])).unread_columns;
  assert.equal(await unread('2026-03-02T00:30:00+01:00,2026-03-02'), undefined);
  for (const cells of ['2026-03-02 10:00,2026-04-01', ',2026-03-02']) assert.deepEqual(await unread(cells), ['date']);
});

test('without the header Florin-Differences, florinctl says that the result is unknown', async (t) => {
  const proxy = createServer((request, response) => request.resume().on('end', () => response.end('kind,line\r\n')));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());
  const { code, stdout, stderr } = await compare(DECLINED, '--format', 'csv', '--endpoints', `http://127.0.0.1:${proxy.address().port}`);
  assert.deepEqual([code, stdout], [3, '']);
  assert.match(stderr, /Florin-Differences, so the result is unknown/);
});
