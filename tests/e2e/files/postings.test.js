// A record with four postings, and a voided adjustment, in reports, reconciliation and the export.
// Only level 9 writes off, which gives the fourth posting.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { allRows } from '../reports/support.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { reconcile } from './support.js';

const [cluster, postgres] = await Promise.all([createCluster({ level9: true }), startPostgres()]);
const clock = fakeClock(cluster, 0);
after(() => Promise.all([postgres.stop(), cluster.stop()]));
await cluster.start();
await cluster.seed();
await cluster.addPlayer('ann');

const post = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, { player: 'ann', ...body });
const pay = (path, id, amount, more) =>
  post('platform', path, { id, currency: 'EUR', gateway: 'bank', amount, ...more });
const play = (path, id, more) => post('provider', path, { id, currency: 'EUR', round: 'r', ...more });

// The win repays a debt of 30. Its rollback finds an expired hold of 20 and a new debt of 5.
await pay('deposits', 'd', '35');
await play('bets', 'b1', { amount: '35' });
await pay('chargebacks', 'c1', '30', { original: 'd' });
await play('wins', 'w', { amount: '100' });
await play('bets', 'b2', { amount: '50' });
await pay('withdrawals', 'hold', '20', { expires_s: 600 });
await pay('chargebacks', 'c2', '5', { original: 'd' });
await clock.advance(700);
const { seq } = await play('rollbacks', 'u', { original: 'w', round: undefined });

const policy = { max_win: [{ currency: 'EUR', amount: '1' }] };
await cluster.ok('operator', 'PATCH', '/v1/providers/demo', policy);
await play('transactions', 't', { items: [{ type: 'adjust', id: 'a', amount: '9' }] });
await post('platform', 'transactions/a/void', { provider: 'demo', reason: 'too high' });

test('the liability report counts each posting once', async () => {
  const [row] = await allRows(cluster.nodes[0], 'liability', { group_by: 'currency' });
  assert.deepEqual(
    Object.fromEntries(Object.entries(row).map(([k, v]) => [k, Number(v)]).filter(([, v]) => v)),
    { deposits: 35, chargebacks: 35, bets: 85, shortfalls: 55, debt_change: 30, debt: 30, open_stakes: 50 },
  );
});

test("the provider's statement agrees, by transaction and by round", async () => {
  const played = ['b1,bet,35', 'w,win,100', 'b2,bet,50', 'u,rollback,100'];
  const statements = [
    ['id,type,amount', ...played, 'a,adjust,9', 'a:void,rollback,9'],
    ['round,bet,win', 'r,85,0'],
  ];
  for (const lines of statements) {
    const result = await reconcile(cluster, { provider: 'demo', currency: 'EUR' }, lines);
    assert.deepEqual([result.differences, result.summary.matched], [[], lines.length - 1]);
  }
});

test('PostgreSQL gets all four postings', async () => {
  await cluster.ctlOk('export', '--postgres', postgres.url);
  const rows = await postgres.query(
    `SELECT concat_ws(' ', debit, credit, amount::int) FROM florin.postings WHERE seq = ${seq} ORDER BY ordinal`,
  );
  assert.deepEqual(rows.trim().split('\n'), [
    'player:ann provider:demo 15',
    'debt:ann provider:demo 30',
    'house:shortfall provider:demo 55',
    'player:ann debt:ann 5',
  ]);
});

test('the exports of a settle, its late win and a lent fee sum to the balance', async () => {
  await cluster.addPlayer('bob');
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { clear: ['max_win'] });
  const bob = { player: 'bob', currency: 'EUR' };
  await play('bets', 'free', { ...bob, amount: '0', kind: 'freespin' });
  await post('platform', 'rounds/r/settle', { ...bob, id: 'm', provider: 'demo', amount: '20', reason: 'lost' });
  await play('bets', 'spent', { ...bob, amount: '20', round: 'next' });
  const items = [{ type: 'win', id: 'late', amount: '21' }, { type: 'adjust', id: 'fee', amount: '-3' }];
  await play('transactions', 'call', { ...bob, items });

  await cluster.ctlOk('export', '--postgres', postgres.url);
  const rows = await postgres.query(
    `SELECT concat_ws(' ', e.type, p.debit, p.credit, p.amount::int)
     FROM florin.entries e JOIN florin.postings p USING (seq) WHERE player = 'bob' ORDER BY seq, ordinal`,
  );
  assert.deepEqual(rows.trim().split('\n'), [
    'settle provider:demo player:bob 20',
    'bet player:bob provider:demo 20',
    'win provider:demo player:bob 21',
    'win player:bob provider:demo 20',
    'adjust debt:bob player:bob 2',
    'adjust player:bob house:adjustment 3',
  ]);
  const [header, ...lines] = (await cluster.ctlOk('export')).trim().split('\r\n').map((line) => line.split(','));
  const late = lines.find((line) => line.includes('late'));
  assert.deepEqual(['amount', 'balance'].map((name) => Number(late[header.indexOf(name)])), [21, 1]);
  await cluster.ctlOk('verify');
});
