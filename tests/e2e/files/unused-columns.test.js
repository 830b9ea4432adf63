// An unused column stops a file if it could be the player, the currency or the unit. generated.test.js generates files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { reconcile, upload } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
for (const [code, scale] of [['USD', 2], ['JPY', 0], ['GC', 0]]) await cluster.ctlOk('currency', 'add', code, scale);

const run = (lines, ...flags) => cluster.ctl('import', 'players', cluster.write('p.csv', lines.join('\n')), '--json', ...flags);
const balances = async (id) => (await cluster.ok('platform', 'GET', `/v1/players/${id}/balances`)).balances.map((b) => b.balance);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
const usd = ['--currency', 'USD'];

async function totals(lines, ...flags) {
  const { code, stdout, stderr } = await run(lines, '--dry-run', ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).currencies.map((c) => c.total);
}

async function refused(lines, place, field, ...flags) {
  const { code, stderr } = await run(lines, ...flags);
  assert.equal(code, 2, `${lines.slice(0, 2)}: ${stderr}`);
  assert.match(stderr, new RegExp(`${place}.*--map ${field}=COLUMN.*--ignore COLUMN`));
}

test('beside id, a column that could be the player is refused', async () => {
  for (const [column, value] of [['holder_id', 501], ['Inhaber', 501], ['holder', '501.0'], ['owner', 'alice'], ['user', 'Alice'], ['uid', 'U-77'],
    ['CustomerGUID', '0b8e7c1a-55f1-4c1e-9a55-3e1f0c2d4b6a']]) {
    await refused([`id,${column},currency,balance`, `1,${value},USD,50`], `line 2, column ${column}`, 'player');
  }
  const header = 'id,holder,currency,balance';
  await refused([header, ...times(1500, (i) => `${i},${i < 1200 ? i : i + 1},USD,5`)], 'line 1202', 'player');
  await refused([header, ...times(40, (i) => `${i},${500 + (i >> 1)},USD,5`)], 'line 2', 'player');
  await refused(['id,customer_id,currency,balance', ...times(8, (i) => `${i},${500 + (i >> 2)},USD,5`)], 'line 2', 'player');
  const wallet = [header, '1,501,USD,50'];
  assert.deepEqual(await totals(wallet, '--ignore', 'holder'), ['50.00']);
  assert.deepEqual(await totals(wallet, '--map', 'player=id'), ['50.00']);
  assert.equal((await run(wallet, '--map', 'player=holder')).code, 0);
  assert.deepEqual(await balances(501), ['50.00']);
});

test('values alone give a note, and the file is read', async () => {
  for (const [column, value, note] of [['username', 'alice', 'player'], ['games_played', 17, 'player'], ['referral_code', 'R7X', 'player'],
    ['client', 'Ann Lee', 'player'], ['brand', 2, 'unit']]) {
    const { code, stdout, stderr } = await run([`id,${column},currency,balance`, `1,${value},USD,50`], '--dry-run');
    assert.deepEqual([code, JSON.parse(stdout).currencies[0].total], [0, '50.00']);
    assert.match(stderr, new RegExp(`note: .*--map ${note}=COLUMN`));
    assert.match(stderr, new RegExp(`note: .*not read: ${column}. --strict`));
  }
  assert.doesNotMatch((await run(['id,username', '1,alice'], '--dry-run', '--map', 'player=id')).stderr, /note: the player/);
});

test('a header such as balance_cents needs a scale', async () => {
  for (const column of ['balance_cents', 'BalanceInPence', 'AMOUNTMINOR']) {
    const lines = [`player,currency,${column}`, 'a,USD,1000', 'b,USD,250', 'Total,USD,1250'];
    const map = ['--map', `balance=${column}`];
    assert.match((await run(lines, ...map)).stderr, /line 2.*minor units; set --amount-scale/);
    assert.deepEqual(await totals(lines, ...map, '--amount-scale', 2), ['12.50']);
    assert.deepEqual(await totals(lines, ...map, '--amount-scale', 0), ['1250.00']);
    assert.deepEqual(await totals([lines[0], 'a,JPY,1000'], ...map), ['1000']);
  }
  for (const [message, ...flags] of [[/has a fraction/, 2], [/expected 0 to 9/, 10], [/either/, 2, '--map', 'unit=u']]) {
    assert.match((await run(['player,balance,u', 'a,35.50,2'], ...usd, '--amount-scale', ...flags)).stderr, message);
  }
});

test('under --strict, mapped amounts without a fraction need a scale, whatever their header', async () => {
  const [lines, map] = [['player,currency,raw', 'a,USD,1000', 'b,USD,"2,500.0"'], ['--map', 'balance=raw']];
  for (const [code, ...flags] of [[0], [2, '--strict']]) {
    const result = await run(lines, '--dry-run', ...map, ...flags);
    assert.deepEqual([result.code, /no amount has a fraction.*--amount-scale/.test(result.stderr)], [code, true]);
  }
  assert.deepEqual(await totals(lines, '--strict', ...map, '--amount-scale', 2), ['35.00']);
  assert.deepEqual(await totals([...lines, 'c,USD,5.00'], '--strict', ...map), ['3505.00']);
  assert.deepEqual(await totals([lines[0], 'a,JPY,1000'], '--strict', ...map), ['1000']);
});

test('one message of --strict lists all unread columns, in every reader', async () => {
  const names = times(200, (i) => `attribute_${i}`);
  const listed = (text) => /--ignore COLUMN for: (.*)/.exec(text)?.[1].split(', ');
  const file = (header, row) => cluster.write('wide.csv', `${header},${names}\n${row}`);
  const statement = ['id,currency,amount', 'b,USD,1.50'];
  for (const [command, table] of [
    [['import', 'players'], ['player', 'a']],
    [['rates', 'import'], ['date,currency,rate', '2026-03-02,USD,1.1']],
    [['game-weights', 'add', 'wide', '--default', 100], ['provider,game,percent', 'demo,g,10']],
    [['reconcile', '--provider', 'demo'], statement],
    [['reconcile', '--provider', 'demo', '--format', 'csv'], statement],
  ]) {
    const { code, stderr } = await cluster.ctl(...command, file(...table), '--strict');
    assert.deepEqual([code, listed(stderr)], [2, names], stderr);
    assert.match((await cluster.ctl(...command, file(...table))).stderr, /not read: attribute_0, .*attribute_9 and more. --strict/);
  }
  const preview = await upload(cluster, { provider: 'demo', strict: true }, [`${statement[0]},${names}`], '/v1/reconciliations/preview');
  assert.deepEqual(listed(preview.body.error), names);
});

test('--ignore Column2 names that header, and not the second column', async () => {
  const lines = ['player,deposit_limit_day,currency,Column2', 'a,50,USD,x'];
  assert.equal(JSON.parse((await run(lines, '--dry-run', '--strict', '--ignore', 'Column2')).stdout).limits, 1);
});

test('--strict also reads game weights', async () => {
  const add = (...flags) => cluster.ctl('game-weights', 'add', 'w', cluster.write('w.csv', 'provider,game,percent,rtp\ndemo,g,10,96'),
    '--default', 100, '--strict', ...flags);
  assert.match((await add()).stderr, /for: rtp/);
  assert.equal((await add('--ignore', 'rtp')).code, 0);
});

test('names, addresses, dates and categories stay warnings', async () => {
  const header = 'id,first_name,name,email,street,zip,phone,country,lang,born,created_at,last_ip,deposited,currency,balance';
  const person = (i) => `${i},Bob,Ann Lee,a${i}@example.com,${i} High St,${10115 + i},${21234567 + i},MLT,en,1990-01-02,${1700000000 + i},10.0.0.${i % 250},${i}.50,USD,5`;
  assert.match((await run([header, person(1)], '--dry-run')).stderr, /column 'zip' is not imported/);
  assert.deepEqual(await totals([header, person(1)], ...usd), ['5.00']);
  const more = (i) => `,2,${1 + (i % 5)},${18 + (i % 60)},${['gold', 'silver'][i % 2]},${i % 9 ? '' : 7000 + i},EUR`;
  const many = [`${header},brand_id,vip_level,age,tier,referrer_id,display_currency`, ...times(1200, (i) => person(i) + more(i))];
  assert.deepEqual(await totals(many), ['6000.00']);
  const numbered = ['#,No.,id,first_name,tel,dob,registered,kyc_level,verified,currency,balance',
    '1,1,71,ann,0035679100001,19700101,1700000000,2,1,USD,5', '2,2,72,kim,0035679100002,19810203,1700000977,2,0,JPY,7'];
  assert.deepEqual(await totals(numbered), ['5.00', '7']);
  assert.deepEqual(await totals(['player_id,wallet_id,first_name,balance', '501,1,Bob,5'], ...usd), ['5.00']);
});

test('under --currency, a column of other currencies is refused', async () => {
  for (const [column, value] of [['currency_iso', 'SEK'], ['valuta', 'sek'], ['coin', 'GC'], ['sign', 'kr'], ['currency_id', 752]]) {
    await refused([`player,balance,${column}`, `a,3500,${value}`], `line 2, column ${column}`, 'currency', ...usd);
  }
  const late = ['player,balance,iso', ...times(1500, (i) => `p${i},1,${i === 1400 ? 'JPY' : 'USD'}`)];
  await refused(late, 'line 1402', 'currency', ...usd);
  assert.deepEqual(await totals(late, '--map', 'currency=iso'), ['1499.00', '1']);
  assert.deepEqual(await totals(late, '--ignore', 'iso', ...usd), ['1500.00']);
  await refused(['player,currency,balance,iso', 'a,USD,5,USD', 'b,,7,SEK'], 'line 3', 'currency', ...usd);
  assert.deepEqual(await totals(['player,balance,iso,sign', 'a,5,usd,$'], ...usd), ['5.00']);
});

test('beside whole balances, a column that could be the unit is refused', async () => {
  for (const [column, value] of [['decimal_places', 2], ['exp', 2], ['divisor', 100], ['factor', 0.01], ['unit', 'cents']]) {
    const lines = [`player,balance,${column}`, `a,3550,${value}`];
    await refused(lines, `line 2, column ${column}`, 'unit', ...usd);
    assert.deepEqual(await totals(lines, '--map', `unit=${column}`, ...usd), ['35.50']);
    assert.deepEqual(await totals(lines, '--ignore', column, ...usd), ['3550.00']);
  }
  for (const cells of ['3550.0,2.0', '3.550,2', '"3,550",2']) await refused(['player,balance,exp', `a,${cells}`], 'line 2', 'unit', ...usd);
  const mixed = ['player,currency,balance,scale', 'a,JPY,500,0', 'a,USD,3550,2', 'Total,USD,3550,'];
  await refused(mixed, 'line 3', 'unit');
  assert.deepEqual(await totals(mixed, '--map', 'unit=scale'), ['500', '35.50']);
  for (const [column, row] of [['exp', 'b,GC,0.5,0'], ['scale', 'b,JPY,5,'], ['scale', 'b,USD,35500,3']]) {
    await refused([`player,currency,balance,${column}`, 'a,USD,3550,2', row], 'line 2', 'unit');
  }
  const major = ['player,currency,balance,scale', 'a,USD,35,2', 'b,USD,0.50,2'];
  assert.deepEqual(await totals(major), ['35.50']);
  assert.match((await run(major, '--map', 'unit=scale')).stderr, /line 3.*not in minor units/);
});

test('a player of another segment gets nothing', async () => {
  const file = (...rows) => [['player,currency,balance,brand', ...rows], '--map', 'segment=brand'];
  assert.equal((await run(...file('1001,USD,0,red', '1002,USD,0,', '1003,USD,0,red'))).code, 0);
  for (const flags of [['--dry-run'], []]) {
    const { code, stderr } = await run(...file('1001,USD,500,blue', '1002,USD,5,blue', '1003,USD,5,red'), ...flags);
    assert.equal(code, 1);
    assert.deepEqual(stderr.match(/(?<!warning: )line \d: \w+/g), ['line 2: segment_fixed', 'line 3: segment_fixed']);
  }
  assert.deepEqual(await Promise.all([1001, 1002, 1003].map(balances)), [[], [], ['5.00']]);
  const { stdout } = await run(...file('1001,USD,500,red', '1001,JPY,1,red', '1003,USD,5,', '1004,USD,9,blue'));
  assert.deepEqual([JSON.parse(stdout).players, JSON.parse(stdout).created], [3, 1]);
});

test('a statement follows the same rule, with the same remedies', async () => {
  await cluster.ctlOk('gateway', 'add', 'psp');
  await cluster.ctlOk('deposit', 'd1', '501', 'USD', '35', 'psp');
  const psp = { gateway: 'psp', currency: 'USD' };
  const agrees = async (lines, options) => (await reconcile(cluster, { ...psp, ...options }, lines)).agrees;
  const crowns = ['id,amount,iso,other', 'd1,35,SEK,NOK'];
  const cents = ['id,amount,exp', 'd1,3500,2'];
  for (const [lines, field] of [[crowns, 'currency'], [cents, 'unit']]) {
    const message = new RegExp(`line 2.*${field}_column \\(--map ${field}=COLUMN\\) or ignore \\(--ignore COLUMN\\)`);
    assert.match((await upload(cluster, psp, lines)).body.detail, message);
    assert.match((await upload(cluster, psp, lines, '/v1/reconciliations/preview')).body.error, message);
  }
  assert.equal(await agrees(crowns, { currency_column: 'iso' }), false);
  assert.equal(await agrees(crowns, { ignore: 'iso|other' }), true);
  assert.equal(await agrees(cents, { unit_column: 'exp' }), true);
  assert.equal(await agrees(cents, { amount_scale: 2 }), true);
  const batch = await reconcile(cluster, psp, ['id,amount,batch', 'd1,35,7']);
  assert.deepEqual([batch.agrees, /not read: batch. --strict/.test(batch.columns_note)], [true, true]);
  const mapped = [['id,amount_cents', 'd1,3500'], { ...psp, amount_column: 'amount_cents' }];
  assert.match((await upload(cluster, mapped[1], mapped[0])).body.detail, /minor units.*amount_scale/);
  assert.equal(await agrees(mapped[0], { ...mapped[1], amount_scale: 2 }), true);
  assert.equal(await agrees(['id,currency,amount,fee_currency,customer,exp', 'd1,USD,35.00,EUR,77,2']), true);
  await cluster.ctlOk('reconcile', cluster.write('s.csv', crowns.join('\n')), '--gateway', 'psp', ...usd, '--ignore', 'iso', '--ignore', 'other');
});
