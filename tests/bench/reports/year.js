// What staff's pages cost in month 1 and in month 25, and what a rebuild of the reports costs:
// node year.js PLAYERS STEP_MINUTES [FLORIND OF 0.6.0]
import assert from 'node:assert/strict';
import { readFileSync, rmSync, statSync } from 'node:fs';

import { reportMetric, upgrade } from '../../e2e/reports/support.js';
import { waitFor } from '../../e2e/support/util.js';
import { growth, measureCalls } from './calls.js';
import { Casino, SILENT } from './casino.js';
import { cpuSeconds, show } from './support.js';

const [PLAYERS, STEP_MINUTES] = process.argv.slice(2, 4).map(Number);
const BASE = process.argv[4];
const [MONTHS, RUNS, GROWTH_MAX] = [25, 5, 3];

/** Nothing else writes: the node is idle, and has stored its state. */
async function rebuild({ cluster, node }, binary) {
  const { seq } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  await node.stop();
  rmSync(`${node.dataDir}/reports`, { recursive: true });
  Object.assign(node, { binary, env: {} }); // without libfaketime, which slows every look at the clock
  await node.start().ready();
  await waitFor('the rebuild', async () => await reportMetric(node, 'seq') >= seq, 36e6);
  await waitFor('its commit', async () => (await node.request('auditor', 'GET', '/v1/reports/trial-balance')).status === 200, 36e5);
  const written = Number(/^wchar: (\d+)/m.exec(readFileSync(`/proc/${node.process.pid}/io`, 'utf8'))[1]);
  return { seq, cpu: cpuSeconds(node, 'reports'), written, size: statSync(`${node.dataDir}/reports/reports.db`).size };
}

function showRebuild(name, { cpu, written, size }) {
  show(name, `${cpu.toFixed(1)} s of CPU, ${(written / 1e6).toFixed(0)} MB written: ` +
    `${(written / size).toFixed(1)} times its file of ${(size / 1e6).toFixed(0)} MB`);
}

/** Returns the names of the calls that grew too much. */
function showCalls(early, late) {
  const cell = ({ ms, rows }) => `${ms.toFixed(1).padStart(9)} ms ${`${rows}`.padStart(6)} rows`;
  show('CPU of a call', `${'month 1'.padStart(24)}${`month ${MONTHS}`.padStart(24)}   growth for the same rows`);
  return [...early].filter(([name, first]) => {
    const times = growth(first, late.get(name), 'ms');
    show(name, `${cell(first)}${cell(late.get(name))}   ${times.toFixed(1)}`);
    return times > GROWTH_MAX;
  }).map(([name]) => name);
}

const casino = new Casino({ players: PLAYERS, visits: 0.022 * PLAYERS, stepMinutes: STEP_MINUTES });
try {
  await casino.open({ initial_feature_level: 6 }); // which 0.6.0 can read
  const costs = [];
  for (let month = 1; month <= MONTHS; month++) {
    await casino.setRates(await casino.playMonth());
    if (month === 1 || month === MONTHS) {
      await casino.queueWithdrawals();
      costs.push(await measureCalls(casino, RUNS));
    }
    show(`played until ${casino.today}`, `months that equal the casino's own totals: ${await casino.checkMonths()}`);
  }
  const slower = showCalls(...costs);

  const own = casino.node.binary;
  const base = BASE && await rebuild(casino, BASE);
  const ours = await rebuild(casino, own);
  show('ledger', `${ours.seq} entries, ${PLAYERS} players`);
  showRebuild('rebuild', ours);
  if (base) {
    showRebuild('rebuild by 0.6.0', base);
    show('CPU against 0.6.0 (target: at most 0.33)', (ours.cpu / base.cpu).toFixed(2));
  }
  await casino.checkMonths();
  await upgrade(casino.cluster);
  for (const id of SILENT) await casino.cluster.ok('operator', 'PATCH', `/v1/providers/${id}`, { silent_losses: true });
  await casino.checkMonths({ silent: true });
  assert.deepEqual(slower, [], `calls that cost more than ${GROWTH_MAX} times as much`);
} finally {
  await casino.cluster?.stop();
}
