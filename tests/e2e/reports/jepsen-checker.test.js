// The fault-injection suite's check of reports, on the calls of its `dialects` workload.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { getReport } from './support.js';

const CHECKER = fileURLToPath(new URL('../../../jepsen/checks/reports.mjs', import.meta.url));

test('`finished` ends an open stake with a tombstone, but not with a refusal', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const beexar = await new Beexar(cluster).create();
  const wallet = await beexar.newWallet();
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: beexar.id, role: 'provider' });
  const bet = (n, amount) => beexar.betwin(wallet, [['bet', `bet-${n}`, amount]], { round_id: `spin-${n}` });
  const undoWin = (n) =>
    beexar.rollback(wallet, [[`undo-win-${n}`, `win-${n}`]], { round_id_provider: `spin-${n}`, finished: true });

  await bet(1, '1');
  await undoWin(1);
  await undoWin(2);
  await bet(2, '2');
  await beexar.betwin(wallet, [['win', 'win-2', '9']], { round_id: 'spin-2', finished: true });
  await undoWin(3); // before the round exists
  await bet(3, '4');
  await bet(4, '8');
  const { player, currency } = wallet;
  const native = { id: 'undo-win-4', original: 'win-4', player, currency, metadata: { via: 'native' } };
  await cluster.ok(credential, 'POST', '/v1/rollbacks', native);

  const { body: report } = await getReport(cluster.nodes[0], 'liability', { group_by: 'currency' });
  const ledger = cluster.write('ledger.jsonl', (await cluster.ledger()).map((e) => JSON.stringify(e)).join('\n'));
  const check = () => {
    const sample = { name: 'liability', node: 1, final: true, acknowledged: { home: 0 }, report };
    return spawnSync(process.execPath, [CHECKER, cluster.write('reports.jsonl', JSON.stringify(sample)), ledger], { encoding: 'utf8' });
  };
  assert.equal(Number(report.rows[0].open_stakes), 14);
  const { status, stdout, stderr } = check();
  assert.equal(status, 0, stdout + stderr);
  report.rows[0].open_stakes = '15.00000';
  assert.match(check().stdout, /^reports: FAILED/);
});
