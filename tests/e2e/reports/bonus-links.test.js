// What the books show of a bonus that names its deposit, and of spins without a reference.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { brief, reconcile } from '../files/support.js';
import { startCluster } from '../support/cluster.js';
import { allRows } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const post = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, { currency: 'EUR', ...body });
const TERMS = { wagering: 10, expires_s: 3600 };

test('a refund that forfeits a bonus counts as each of the two', async () => {
  await cluster.addPlayer('ann');
  const payment = { player: 'ann', gateway: 'bank' };
  await post('gateway', 'deposits', { ...payment, id: 'in', amount: '100' });
  await post('platform', 'bonuses', { ...TERMS, id: 'match', player: 'ann', amount: '70', deposit: { gateway: 'bank', id: 'in' } });
  await post('gateway', 'refunds', { ...payment, id: 'back', original: 'in', amount: '30' });

  const [[bonuses], [payments], statement, accounts] = await Promise.all([
    allRows(cluster, 'bonuses'), allRows(cluster, 'payments'),
    allRows(cluster, 'statement', { player: 'ann' }), allRows(cluster, 'trial-balance'),
  ]);
  assert.deepEqual([+bonuses.forfeited, +bonuses.closing, +payments.refunds], [70, 0, 30]);
  const refund = statement.find(({ id }) => id === 'back');
  assert.deepEqual([+refund.amount, +refund.bonus_change, +refund.balance], [-30, -70, 70]);
  assert.equal(+accounts.find(({ account }) => account === 'house:bonus').balance, 0);
  const lines = ['id,type,amount', 'in,deposit,100', 'back,refund,30'];
  assert.deepEqual(brief(await reconcile(cluster, { gateway: 'bank', currency: 'EUR' }, lines)), []);
});

test('a free-spin win that is paid as cash after such a bonus is listed', async () => {
  await cluster.addPlayer('bob');
  const spins = { max_conversion: '20', free_spins: { provider: 'demo', game: 'reels' } };
  await post('platform', 'bonuses', { ...TERMS, ...spins, id: 'spins', player: 'bob', amount: '0' });
  await post('provider', 'wins', { id: 'other', player: 'bob', amount: '9', kind: 'freespin', game: 'fruit' });
  const rows = await allRows(cluster, 'exceptions');
  assert.deepEqual(rows.map(({ kind, id, amount }) => [kind, id, +amount]), [['unmatched_win', 'other', 9]]);
});
