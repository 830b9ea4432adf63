// A stuck round is the same on a node that indexes each entry at once, on one that indexes them
// late, and after a rebuild.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Evolution } from '../support/providers/evolution.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { allRows } from './support.js';

const stuck = (node) => allRows(node, 'exceptions', { kind: 'stuck_round', stuck_after_s: 0 });

/** Each case is [round, its steps, the stake that waits afterwards]. A step gets { id, round }. */
function nativeCases(cluster) {
  const post = (path, body) =>
    cluster.ok('provider', 'POST', `/v1/${path}`, { player: 'ann', currency: 'EUR', ...body });
  const bet = (step) => post('bets', { ...step, amount: '2' });
  const win = (more) => (step) => post('wins', { ...step, amount: '1', ...more });
  const rollback = (original) => ({ id }) => post('rollbacks', { id, original });
  const closeByForeignRollback = (step) =>
    post('transactions', {
      ...step,
      close_round: true,
      items: [{ type: 'rollback', id: 'foreign', original: 'refunded.0' }],
    });
  return [
    ['prize', [bet, win({ kind: 'promo' })], 2],
    ['win-first', [win(), bet]],
    ['win-first-twice', [win(), bet, bet], 2],
    ['named', [win({ bet: 'named.1', round: undefined }), bet]],
    ['undone', [bet, win(), rollback('undone.1')], 2],
    ['early', [win({ bet: 'early.1', round: undefined }), bet, rollback('early.0')], 2],
    ['stray', [win({ bet: 'stray.1', round: 'other' }), bet, rollback('stray.0')], 2],
    ['refunded', [bet]],
    ['closed', [bet, closeByForeignRollback]],
  ];
}

async function dialectCases(cluster) {
  const slots = await new Slotegrator(cluster).create();
  const evolution = await new Evolution(cluster).create();
  const [wallet, seat] = [await slots.newWallet(), await evolution.newWallet()];
  const bet = (amount, finished) => ({ id, round }) =>
    slots.bet(wallet, id, amount, { round_id: round, finished });
  const refund = ({ id }) => slots.refund(wallet, id, 'reinstated.0', '3');
  const undo = ({ id }) => slots.rollback(wallet, id, [['refund', 'reinstated.1', '3']]);
  const debit = ({ id, round }) => evolution.debit({ ...seat, round }, id, '5');
  const promo = async ({ id, round }) => {
    const game = { id: round, type: 'roulette', details: { table: { id: 'table' } } };
    const promoTransaction = { type: 'FromGame', id, amount: '1' };
    assert.equal((await evolution.call('promo_payout', seat, { game, promoTransaction })).status, 'OK');
  };
  return [
    ['reopened', [bet('1'), bet('2', 1), bet('4')], 4],
    ['reclosed', [bet('1', 1), bet('2'), bet('4', 1)]],
    ['reinstated', [bet('3'), refund, undo], 3],
    ['promo-payout', [debit, promo], 5],
  ];
}

test('stuck rounds', async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  const [eager, , rebuilt] = cluster.nodes;
  await cluster.addPlayer('ann', '100');
  const cases = [...nativeCases(cluster), ...(await dialectCases(cluster))];

  for (const n of [0, 1, 2]) {
    for (const [round, steps] of cases) {
      await steps[n]?.({ id: `${round}.${n}`, round });
      await stuck(eager);
    }
    // A restart writes a checkpoint, which the last steps outdate.
    if (n === 1) await eager.stop().then(() => eager.start().ready());
  }
  await rebuilt.stop();
  rmSync(`${rebuilt.dataDir}/reports`, { recursive: true });
  await rebuilt.start().ready();

  const reports = await Promise.all(cluster.nodes.map(stuck));
  for (const [round, , stake] of cases) {
    await t.test(round, () => {
      const [rows, ...others] = reports.map((all) => all.filter((row) => row.round === round));
      assert.deepEqual(others, [rows, rows]);
      assert.deepEqual(rows.map((row) => Number(row.amount)), stake ? [stake] : []);
    });
  }
});
