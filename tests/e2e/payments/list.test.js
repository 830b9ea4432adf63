// The rows of single payments, bad filters, and `florinctl payments`.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { Stripe, dispute, payment } from '../support/providers/stripe.js';
import { addBets, listPayments, pathOf } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const { send, play } = moneyOf(cluster);
const from = '2020-01-01';

const pay = (path, id, player, amount, more) => send('gateway', path, { id, player, currency: 'EUR', amount, gateway: 'bank', ...more });
const newest = async (limit, query) => (await cluster.ok('platform', 'GET', pathOf({ from, limit, ...query }))).payments
  .map(({ type, player, paid_in: paidIn, paid_out: paidOut, principal }) => [type, player, Number(paidIn), Number(paidOut), principal]);

test('a payout is paid when it is confirmed, and comes back when it is returned', async () => {
  await cluster.addPlayer('ann', '500');
  await pay('withdrawals', 'w1', 'ann', '200');
  cluster.keys.clerk = await addStaff(cluster, 'clerk', { scopes: ['payments'] });
  await send('clerk', 'withdrawals/w1/confirm', { gateway: 'bank', player: 'ann', amount: '150' });
  await send('gateway', 'withdrawals/w1/return', { id: 'w1-back', amount: '50' });
  assert.deepEqual(await newest(3), [
    ['withdrawal_return', 'ann', 50, 0, 'bank'], ['withdrawal_confirm', 'ann', 0, 150, 'clerk'], ['withdrawal', 'ann', 0, 0, 'bank']]);
});

test('a chargeback pays out in full, also if it leaves a debt or has no player', async () => {
  await cluster.addPlayer('bob');
  await pay('deposits', 'd1', 'bob', '100');
  await play('bets', 'bob', '70');
  assert.equal(Number((await pay('chargebacks', 'c1', 'bob', '100', { original: 'd1' })).debt), 70);
  const stripe = await new Stripe(cluster, 'stripe').create();
  await stripe.deliver(payment('stray', 'nobody', 40_00));
  await stripe.deliver(dispute('dp', 'stray', 40_00));
  assert.deepEqual(await newest(9, { type: 'chargeback' }), [['chargeback', undefined, 0, 40, 'stripe'], ['chargeback', 'bob', 0, 100, 'bank']]);
});

test('an imported deposit is left out', async () => {
  const before = await listPayments(cluster, { from });
  await cluster.ok('operator', 'PATCH', '/v1/gateways/stripe', { shared_ids: true });
  await send('platform', 'imports/players', { players: [{ id: 'old', currency: 'EUR', balance: '9' }] });
  await send('platform', 'imports/transactions',
    { transactions: [{ type: 'deposit', id: 'old-1', player: 'old', currency: 'EUR', amount: '9', gateway: 'stripe' }] });
  assert.equal((await cluster.ledger()).at(-1).imported, true);
  assert.deepEqual(await listPayments(cluster, { from }), before);
});

test('a mistake in a filter is an error, and not an empty list', async () => {
  const { next } = await cluster.ok('platform', 'GET', pathOf({ from, limit: 1 }));
  for (const [query, code] of [
    [{ from: undefined }, 'malformed'], [{ from: 'today' }, 'malformed'], [{ to: '2019-01-01' }, 'malformed'], [{ tz: 'Mars' }, 'malformed'],
    [{ type: 'deposit,bet' }, 'malformed'], [{ outcome: 'failed' }, 'malformed'], [{ min_amount: '-1' }, 'malformed'],
    [{ gateway: 'bnak' }, 'unknown_gateway'], [{ gateway: 'demo' }, 'unknown_gateway'], [{ currency: 'XXX' }, 'unknown_currency'],
    [{ after: '12' }, 'malformed'], [{ after: '1-2.3' }, 'malformed'], [{ after: `${next}-1.1` }, 'history_changed'],
    [{ after: next, from: '2020-01-02' }, 'history_changed'],
  ]) {
    assert.equal((await cluster.request('platform', 'GET', pathOf({ from, ...query }))).body.code, code, JSON.stringify(query));
  }
  assert.deepEqual(await cluster.ok('platform', 'GET', pathOf({ from: '2999-01-01' })), { payments: [], next: null });
});

test('florinctl follows all pages, and writes a table, JSON or CSV', async () => {
  await cluster.addPlayer('=1+1');
  await pay('deposits', '@a,"b"', '=1+1', '12.5');
  await addBets(cluster, 'ann', 1500);
  for (let n = 0; n < 1000; n += 50) await Promise.all(Array.from({ length: 50 }, (_, i) => pay('deposits', `many-${n + i}`, 'ann', '1')));
  const rows = await listPayments(cluster, { from, limit: 1000 });

  const json = await cluster.ctl('--json', 'payments', '--from', from);
  assert.deepEqual(JSON.parse(json.stdout), { payments: rows });
  assert.match(json.stderr, /^searched back to 20\S+Z; payments so far: \d+\n/);
  assert.match(await cluster.ctlOk('payments', '--from', from, '--type', 'withdrawal_confirm'),
    /^at +type +outcome .*\n\S+ +withdrawal_confirm +applied +w1:confirm +ann +bank +EUR .* 150\.00000 +\S+\n$/);

  const file = cluster.path('day.csv');
  assert.match(await cluster.ctlOk('payments', '--from', from, '--bom', '--output', file), new RegExp(`wrote ${rows.length} payments`));
  const lines = readFileSync(file, 'utf8').split('\r\n');
  assert.equal(lines[0], '\ufeffat,type,outcome,id,original,player,gateway,currency,requested,paid_in,paid_out,principal,shard,seq');
  assert.equal(lines.length, rows.length + 2);
  assert.equal(lines[1001], `${rows[1000].at},deposit,applied,"'@a,""b""",,'=1+1,bank,EUR,12.50000,12.50000,0.00000,bank,,${rows[1000].seq}`);
  assert.match((await cluster.ctl('payments', '--output', file)).stderr, /exists/);
  assert.deepEqual(await cluster.ctl('payments', '--min-amount', '9999', '--tz', 'Asia/Tokyo'),
    { code: 0, stdout: '', stderr: 'florinctl: no payment matches\n' });
});

test('florinctl refuses a repeated filter, and does not list a part of what was asked for', async () => {
  for (const [option, first, second] of [['--type', 'deposit', 'chargeback'], ['--gateway', 'bank', 'stripe']]) {
    const { code, stdout, stderr } = await cluster.ctl('payments', '--from', from, option, first, option, second);
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(stderr, new RegExp(`give ${option} only once`));
  }
});

test('if a later page fails, florinctl writes nothing', async (t) => {
  const first = await cluster.ok('platform', 'GET', pathOf({ from, limit: 2 }));
  const server = createServer((request, response) => {
    const [status, body] = request.url.includes('after=') ? [409, { code: 'history_changed', title: 'Changed.' }] : [200, first];
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  for (const options of [[], ['--format', 'csv'], ['--format', 'json'], ['--output', cluster.path('cut.csv')]]) {
    const { code, stdout, stderr } = await cluster.ctl('--endpoints', `http://127.0.0.1:${server.address().port}`, 'payments', ...options);
    assert.deepEqual([code, stdout], [1, ''], stderr);
    assert.match(stderr, /history_changed/);
  }
  assert.deepEqual(readdirSync(cluster.dir).filter((name) => name.startsWith('cut.csv')), []);
});
