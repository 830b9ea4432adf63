// florinctl import players and its route.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, test } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';
import { minor } from '../support/util.js';
import { writeWorkbook } from './workbook.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'JPY', 0);

const run = (lines, ...flags) =>
  cluster.ctl('import', 'players', cluster.write('p.csv', lines.join('\r\n')), '--ignore', 'Email', ...flags);
const get = (path) => cluster.ok('platform', 'GET', `/v1/players/${path}`);
const exists = async (id) =>
  (await cluster.request('platform', 'GET', `/v1/players/${id}`)).status === 200;
const balances = async (id) => (await get(`${id}/balances`)).balances.map((b) => b.balance).sort();

async function imported(lines, ...flags) {
  const { code, stdout, stderr } = await run(lines, '--json', ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

const file = [
  'Player ID;Currency;Balance;Status;Until;Daily deposit limit;Email',
  'ann;eur;1.234,50;;;10;ann@example.com',
  'ann;JPY;500',
  'ben;EUR;20;Self-excluded;31.12.2099',
  'cat;EUR;0;blocked;2090-01-01',
  'dan;EUR;1;self_excluded;2020-01-01',
  'eve;;;self_excluded;permanent',
  'Total;EUR;1.255,50',
];

test('a dry run prints control totals and imports nothing', async () => {
  const totals = await imported(file, '--dry-run');
  assert.deepEqual([totals.rows, totals.players], [6, 5]);
  assert.deepEqual(
    totals.currencies.map((c) => [c.currency, c.balances, c.total]),
    [['EUR', 3, '1255.50000'], ['JPY', 1, '500']],
  );
  assert.equal(await exists('ann'), false);
  const { stderr } = await run(['id,currency,balance', 'ann,EUR,'], '--dry-run');
  assert.match(stderr, /empty balances, taken as zero: 1/);
});

test('balances come from house:migration, despite limits and exclusions', async () => {
  assert.equal((await imported(file, '--tz', 'Asia/Seoul')).created, 5);
  assert.deepEqual(await balances('ann'), ['1234.50000', '500']);
  assert.deepEqual(await balances('ben'), ['20.00000']);
  assert.deepEqual((await cluster.ledger()).map((e) => e.debit), Array(4).fill('house:migration'));
  const [ann, ...others] = await Promise.all(['ann', 'ben', 'cat', 'dan', 'eve'].map(get));
  assert.deepEqual([ann.limits[0].amount, ann.limits[0].used], ['10.00000', '0.00000']);
  assert.deepEqual(
    others.map((p) => p.status),
    ['self_excluded', 'blocked', 'active', 'self_excluded'],
  );
  assert.equal(others[0].until, '2099-12-31T15:00:00.000Z');
});

test('repeating credits nothing and loosens nothing', async () => {
  await cluster.ctlOk('player', 'limit', 'ann', 'deposit', 'day', 'EUR', 5);
  await cluster.ctlOk('player', 'status', 'ben', 'self_excluded', '--until', 'never');
  await cluster.ctlOk('player', 'status', 'cat', 'blocked');
  const profile = async (id) => ({ ...(await get(id)), revision: null }); // any applied update raises it
  const state = () => Promise.all([cluster.ledger(), ...['ann', 'ben', 'cat'].map(profile)]);
  const before = await state();
  const { created, currencies } = await imported(file, '--existing', 5);
  assert.deepEqual([created, currencies[0].imported, currencies[0].already_imported], [
    0,
    '0.00000',
    '1255.50000',
  ]);
  const changed = await run(['player,currency,balance', 'ben,EUR,21'], '--existing', 1);
  assert.equal(changed.code, 1);
  assert.match(changed.stderr, /line 2: idempotency_conflict.*correction/);
  assert.equal((await run(file, '--existing', 5, '--key', await cluster.addKey('second', 'platform'))).code, 1);
  assert.deepEqual(await state(), before);
});

test('all errors are reported by line before anything is imported', async () => {
  const rows = [
    ['a,XXX,1', /unknown currency/],
    ['b,JPY,1.5', /0 decimal places/],
    ['c,EUR,-1', /negative/],
    ['d,EUR,100000000000000', /largest amount/],
    ['e,EUR,1,vip', /not a status/],
    ['f,EUR,1,self_excluded', /cannot be undone/],
    ['g,EUR,1,blocked,03/04/2090', /--date-order/],
    ['1.2E+17,EUR,1', /spreadsheet/],
    [',EUR,1', /not a player id/],
    ['total,EUR,9', /add up to 1.00000/],
    ['fine,eur,2', /already has a row .* line 2/],
  ];
  const { code, stderr } = await run([
    'id,currency,balance,status,until',
    'fine,EUR,1',
    ...rows.map(([row]) => row),
  ]);
  assert.equal(code, 2);
  rows.forEach(
    ([, message], i) => assert.match(stderr, new RegExp(`line ${i + 3}\\b.*${message.source}`)),
  );
  assert.equal(await exists('fine'), false);
});

test('a column that looks like a restriction is never dropped silently', async () => {
  const lines = ['login,exclusion_end', 'gus,2099-01-01'];
  assert.match(
    (await run(lines, '--map', 'player=login')).stderr,
    /--map 'FIELD=exclusion_end'/,
  );
  await imported(lines, '--map', 'player=login', '--map', 'self_excluded_until=exclusion_end');
  assert.equal((await get('gus')).status, 'self_excluded');
});

test('a workbook gives exact amounts and whole days', async () => {
  const rows = [
    ['player', 'balance', 'excluded until'],
    [{ number: '1001' }, { number: '123456789.12000001' }, { date: 73050 }],
  ];
  await cluster.ctlOk(
    'import',
    'players',
    await writeWorkbook(cluster.path('p.xlsx'), rows),
    '--currency',
    'EUR',
  );
  assert.deepEqual(await balances('1001'), ['123456789.12000']);
  assert.equal((await get('1001')).until, '2100-01-01T00:00:00.000Z');
});

test('the longest ids with every limit fit into batches', async () => {
  const limits = ['deposit', 'stake', 'loss'].flatMap(
    (kind) => ['day', 'week', 'month'].map((period) => `${kind}_limit_${period}`),
  );
  const rows = Array.from(
    { length: 1500 },
    (_, i) => `${String(i).padStart(128, '\\')},EUR${',90000000000000.00001'.repeat(10)}`,
  );
  const totals = await imported([`player,currency,balance,${limits}`, ...rows]);
  assert.deepEqual([totals.created, totals.currencies[0].imported], [
    1500,
    '135000000000000000.01500',
  ]);
});

test('an interrupted import is finished by repeating it', async () => {
  const lines = [
    'player,currency,balance',
    ...Array.from({ length: 9000 }, (_, i) => `u${i},JPY,3`),
  ];
  const position = async () => (await cluster.ok('auditor', 'GET', '/v1/ledger/position')).seq;
  const before = await position();
  const path = cluster.write('many.csv', lines.join('\n'));
  const child = spawn(`${BUILD}/florinctl`, ['import', 'players', path], { env: cluster.env });
  const [progress] = await once(child.stderr, 'data');
  child.kill('SIGKILL');
  assert.match(String(progress), /\[#+-+\] +22% +2000 of 9000 rows/);
  // The request that was under way may still arrive, and then the repeat is told the new number.
  let repeat = await run(lines, '--json');
  assert.equal(repeat.code, 1);
  for (let i = 0; i < 2 && repeat.code === 1; i++) {
    repeat = await run(lines, '--json', ...repeat.stderr.match(/--existing \d+/)[0].split(' '));
  }
  const [jpy] = JSON.parse(repeat.stdout).currencies;
  assert.ok(minor(jpy.already_imported) >= 6000n);
  assert.equal(minor(jpy.imported) + minor(jpy.already_imported), 27000n);
  assert.equal(await position(), before + 9000);
  await cluster.ctlOk('verify');
});

test('the API applies nothing to an existing player without "existing"', async () => {
  await cluster.addPlayer('taken', '20');
  const players = [{ id: 'two', currency: 'EUR', balance: '1' }, { id: 'taken', currency: 'EUR', balance: '5000.50', status: 'blocked' },
    { id: 'two', currency: 'JPY', balance: '2' }];
  const { results } = await cluster.ok('platform', 'POST', '/v1/imports/players', { players });
  assert.deepEqual(results.map((r) => r.code), [undefined, 'already_exists', undefined]);
  assert.match(results[1].detail, /"existing": true/);
  assert.deepEqual([await balances('taken'), (await get('taken')).status, await balances('two')], [['20.00000'], 'active', ['1.00000', '2']]);
  await cluster.ok('platform', 'POST', '/v1/imports/players', { players, existing: true });
  assert.deepEqual([await balances('taken'), await balances('two')], [['5020.50000'], ['1.00000', '2']]);
});

test('a malformed row fails the whole request', async () => {
  const post = (players) => cluster.request('platform', 'POST', '/v1/imports/players', { players });
  for (const row of [
    { id: 'x', balance: '1' },
    { id: 'x', status: 'self_excluded', until: null },
    7,
  ]) {
    const { status, body } = await post([{ id: 'first' }, row]);
    assert.deepEqual([status, body.item], [400, 1]);
  }
  assert.equal((await post(Array(2049).fill({ id: 'first' }))).status, 413);
  assert.equal(await exists('first'), false);
});

test('a row whose limit is rejected still gets its status', async () => {
  const limit = { kind: 'deposit', period: 'day', currency: 'EUR', amount: '5' };
  const players = [
    { id: 'excluded', status: 'self_excluded', limits: [{ ...limit, currency: 'XYZ' }] },
    { id: 'barred', status: 'blocked', limits: [{ ...limit, currency: 'JPY', amount: '0.5' }] },
    { id: 'both', status: 'self_excluded', until: '2099-01-01T00:00:00Z', limits: [limit] },
  ].map((row) => ({ ...row, currency: 'EUR', balance: '100' }));
  const { results } = await cluster.ok('platform', 'POST', '/v1/imports/players', { players });
  assert.deepEqual(results.map((r) => r.code !== undefined), [true, true, false]);
  for (const { id, status } of players) assert.equal((await get(id)).status, status, id);
  assert.equal((await get('both')).limits.length, 1);
});

test('a corrected row gets its limit and the terms of its rule set', async () => {
  const limit = { kind: 'deposit', period: 'month', currency: 'EUR' };
  await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'capped', return_wait_s: 86400, default_limits: [{ ...limit, amount: '1000' }] });
  for (const [id, until, statusBefore] of [['running', '2099-01-01T00:00:00Z', 'self_excluded'], ['past', '2020-01-01T00:00:00Z', 'active']]) {
    const row = { id, status: 'self_excluded', until, rule_set: 'capped' };
    const post = (...limits) => cluster.ok('platform', 'POST', '/v1/imports/players', { players: [{ ...row, limits }], existing: true });
    const { results } = await post({ ...limit, amount: '5000' }, { ...limit, currency: 'XYZ', amount: '1' });
    assert.deepEqual([results[0].code, (await get(id)).status], ['unknown_currency', statusBefore]);
    await post({ ...limit, amount: '5000' });
    const { status, limits, rule_set: set, return_wait_s: wait } = await get(id);
    assert.deepEqual([status, limits.map((l) => l.amount), set, wait], ['self_excluded', ['5000.00000'], 'capped', 86400]);
  }
});

test('a full request takes rows that use every field', async () => {
  const limit = { kind: 'deposit', period: 'day', amount: '5' };
  const players = Array.from({ length: 2048 }, (_, i) => ({
    id: `full-${i}`,
    currency: 'EUR',
    balance: '1',
    status: 'blocked',
    same_person_as: `full-${i - (i % 2)}`,
    limits: [{ ...limit, currency: 'EUR' }],
    usage: { at: new Date(Date.now() - 1000).toISOString(), used: [limit] },
  }));
  const { results } = await cluster.ok('platform', 'POST', '/v1/imports/players', { players });
  assert.deepEqual(results.filter((r) => r.code !== undefined), []);
  assert.equal((await get('full-2047')).status, 'blocked');
});
