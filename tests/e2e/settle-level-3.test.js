// Feature level 3 holds a credit that may be the money of a settle.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { allRows } from './reports/support.js';
import { balance, hire } from './staff/desk.js';
import { openRound } from './staff/round.js';
import { startShards } from './support/shards.js';

const site = await startShards(2, { nodes: 1, config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home } = site.shards;
const newRound = () => openRound(site);

test('an approval cannot pay a win that has arrived without its round meanwhile', async () => {
  const [r, agent, boss] = await Promise.all([newRound(), hire(home, '1'), hire(home, '1')]);
  const body = { id: r.id('s'), provider: 'demo', player: r.player, currency: 'EUR', amount: '40', reason: 'lost' };
  const approval = await agent.ask(`rounds/${r.round}/settle`, body);
  await r.play('wins', 'w', { amount: '40' });
  assert.equal((await boss.approve(approval)).status, 200);
  assert.deepEqual(await r.exceptions(), [['held_win', 40], ['unmatched_settle', 40]]);
  await r.staff(`transactions/${body.id}:settle/void`);
});

test('a win that comes as a promo or under another round is held, and staff take the settle back', async () => {
  for (const how of [{ kind: 'promo' }, { round: randomUUID() }]) {
    const r = await newRound();
    await r.play('bets', 'next', { amount: '10', round: how.round });
    const { body: settle } = await r.settle('50');
    assert.equal(+(await r.play('wins', 'win', { amount: '50', ...how })).available, 130);
    const listed = async () => (await home.ctl('report', 'exceptions', '--kind', 'unmatched_settle')).stdout.includes(settle.id);
    assert.deepEqual([(await r.exceptions()).sort(), await listed()], [[['held_win', 50], ['unmatched_settle', 50]], true]);
    await home.ctlOk('transaction', 'void', settle.id, '--provider', 'demo', '--reason', 'arrived');
    await home.ctlOk('held-win', 'release', r.id('win'), '--provider', 'demo');
    assert.deepEqual([await balance(home, r.player), await listed()], [130, false]);
  }
});

test('a rollback after a promo leaves the settle held, and the reports follow', async () => {
  const r = await newRound();
  const totals = async () => {
    const [[ggr], [liability]] = await Promise.all([allRows(home, 'ggr', { game: r.round }), allRows(home, 'liability')]);
    return [+ggr.wins, +liability.held];
  };
  await r.settle('50');
  await r.play('wins', 'w', { amount: '50', bet: r.id('bet') });
  await r.play('wins', 'promo', { amount: '5', kind: 'promo' });
  const [, held] = await totals();
  assert.equal(+(await r.play('rollbacks', 'u', { original: r.id('w') })).available, 95);
  assert.deepEqual([await r.exceptions(), await totals()], [[['held_win', 50], ['unmatched_settle', 50]], [50, held + 50]]);

  const [settle] = (await home.ok('platform', 'GET', `/v1/held-wins?player=${r.player}`)).wins;
  assert.equal(settle.id, `${r.id('w')}:held:settle`);
  assert.equal(+(await r.staff(`wins/${settle.id}/release`)).body.available, 145);
  assert.deepEqual([await r.exceptions(), await totals()], [[['unmatched_settle', 50]], [50, held]]);
});

test('both verifiers accept the ledgers', async () => {
  await home.ctlOk('verify');
  await home.ctlOk('ledger', '--verify');
});
