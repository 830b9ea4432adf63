// Times, nulls, amounts and names as ordinary clients send them.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
await cluster.addPlayer('alice', '1000');
await cluster.addPlayer('bob');
after(() => cluster.stop());

const account = { player: 'alice', currency: 'EUR' };
const send = async (...request) => (await cluster.request(...request)).body;
const post = (path, body) => send('provider', 'POST', path, body);
const bet = (id, amount, more) => post('/v1/bets', { id, ...account, amount, ...more });
const updateBob = (body) => send('platform', 'PATCH', '/v1/players/bob', body);
const limit = (amount) =>
  updateBob({ limits: [{ kind: 'stake', period: 'day', currency: 'EUR', amount }] });

test('a time may have an offset and any precision', async () => {
  const updated = await updateBob({ status: 'blocked', until: '2131-06-01T12:00:00.123456+00:00' });
  assert.equal(updated.until, '2131-06-01T12:00:00.123Z');
  const until = ['--until', '2131-06-02 17:30:00+05:30'];
  assert.match(await cluster.ctlOk('player', 'status', 'bob', 'blocked', ...until), /02T12:00:00/);
  const local = await updateBob({ status: 'blocked', until: '2131-06-01T12:00:00' });
  assert.match(local.detail, /2131-06-01T12:00:00.*offset/);
});

test('null in an optional field means absent', async () => {
  assert.equal((await bet('n1', '1', { round: null, game: null, dry_run: null })).replayed, false);
  assert.equal((await bet('n1', '1')).replayed, true);
  const items = [{ type: 'win', id: 'n3', amount: '1', bet: null, kind: null }];
  assert.ok((await post('/v1/transactions', { id: 'n2', ...account, items })).transactions);
  const currency = await send('operator', 'POST', '/v1/currencies', { code: 'USD', scale: null });
  assert.equal(currency.scale, 5);
  assert.equal((await bet('n4', null)).status, 400);
  assert.equal((await bet('n5', '1', { rond: null })).code, 'unknown_field');
});

test('null in an update changes nothing', async () => {
  const update = (body) => cluster.ok('operator', 'PATCH', '/v1/providers/demo', body);
  const policy = await update({ ip_allow: ['127.0.0.0/8'], shortfall: 'reject' });
  assert.deepEqual(await update({ ip_allow: null, shortfall: null, disabled: false }), policy);
  await updateBob({ status: 'blocked', until: null });
  assert.equal((await updateBob({ status: null, reminder_s: 60 })).status, 'blocked');
});

test('null never makes a self-exclusion permanent', async () => {
  const problem = await updateBob({ status: 'self_excluded', until: null });
  assert.equal(problem.status, 400);
  assert.match(problem.detail, /permanent/);
});

test('an exact amount may have any number of trailing zeros', async () => {
  for (const amount of ['1.500000', '1.5', `1.5${'0'.repeat(30)}`]) {
    assert.equal((await bet('z1', amount)).amount, '1.50000');
    assert.equal((await limit(amount)).limits[0].amount, '1.50000');
  }
  assert.equal((await bet('z2', '100.00000000')).amount, '100.00000');
  assert.match(await cluster.ctlOk('bet', 'z3', 'alice', 'EUR', '2.5000000'), /2\.50000/);
  for (const amount of ['0.000000', '1.', '.0', '1.0.0', '1.5.0', '1.5e0']) {
    assert.equal((await bet('z4', amount)).code, 'bad_amount', amount);
  }
});

test('amounts, empty objects and unset fields as Java, PHP and generated clients write them', async () => {
  for (const [amount, expected] of [['0E-8', 0], ['0E+2', 0], ['1E+2', 100], ['1.2E+3', 1200], ['2.50e-1', 0.25], ['1.000E-5', 0.00001],
    ['0.125e2', 12.5], ['0.1e1', 1], ['0.5e0', 0.5], ['0.12345678901e6', 123456.78901]]) {
    const won = await post('/v1/wins', { ...account, id: amount.replace('+', ''), amount, metadata: [] });
    assert.equal(Number(won.amount), expected, won.detail);
  }
  for (const amount of ['1E-6', '1E+19', '1E+99', '-1E+2', 'E+2', '1E+', '1-2', '1e5', '0.e2', '0.1e', '0.', '0.1234567e1']) {
    assert.equal((await post('/v1/wins', { ...account, id: 'inexact', amount })).code, 'bad_amount', amount);
  }
  assert.equal((await post('/v1/wins', { ...account, id: 'listed', amount: '1', metadata: ['a'] })).code, 'malformed');
  assert.match((await post('/v1/wins', [])).detail, /missing field/);
  const unset = { amount: null, kind: null, bet: null, original: null };
  const items = [{ type: 'bet', id: 'f1', amount: '1' }, { type: 'win', id: 'f2', amount: '1' }, { type: 'adjust', id: 'f3', amount: '-1E+1' },
    { type: 'rollback', id: 'f4', original: 'f2' }].map((item) => ({ ...unset, ...item }));
  assert.equal((await cluster.request('provider', 'POST', '/v1/transactions', { ...account, id: 'flat', items })).status, 200);
});

test('the audit log shows a limit as it was written', async () => {
  await limit('1.00');
  const { actions } = await cluster.ok('operator', 'GET', '/v1/audit?limit=1');
  assert.match(actions[0].detail, /1\.00\b/);
});

test('the error for an inexact amount names the scale', async () => {
  const amount = '1.500001';
  const hold = { id: 'w1', ...account, amount: '5', gateway: 'bank' };
  await cluster.ok('platform', 'POST', '/v1/withdrawals', hold);
  const items = ['1', amount].map((value, i) => ({ type: 'bet', id: `i${i}`, amount: value }));
  const transactions = [{}, ...items.map((item) => ({ ...item, ...account }))];
  const problems = [
    await bet('x1', amount),
    await limit(amount),
    await post('/v1/transactions', { id: 'x2', ...account, items }),
    (await post('/v1/batches', { transactions })).results[2],
    await send('platform', 'POST', '/v1/withdrawals/w1/confirm', { amount }),
  ];
  for (const problem of problems) {
    assert.equal(problem.code, 'bad_amount');
    assert.match(problem.detail, /1\.500001.*scale 5/);
  }
  assert.match((await cluster.ctl('bet', 'x3', 'alice', 'EUR', amount)).stderr, /scale 5/);
  assert.match((await bet('x4', '99999999999999999')).detail, /too large.*scale 5/);
  assert.match((await bet('x5', '0.30000000000000004')).detail, /0\.30+4.*scale/);
});

test('a name that differs from another only in case gets a warning', async () => {
  const create = (kind, body) => cluster.ok('operator', 'POST', `/v1/${kind}`, body);
  assert.match(await cluster.ctlOk('currency', 'add', 'eur'), /warning.*existing EUR/);
  assert.equal((await create('currencies', { code: 'mBTC' })).warning, undefined);
  assert.match((await create('currencies', { code: 'MBTC' })).warning, /existing mBTC/);
  assert.match((await create('providers', { id: 'Demo' })).warning, /existing demo/);
  await create('providers', { id: 'PragmaticPlay' });
  assert.match((await create('providers', { id: 'pragmaticplay' })).warning, /PragmaticPlay/);
});
