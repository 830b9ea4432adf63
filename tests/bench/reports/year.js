// What staff's pages cost in month 1 and in month 25, and what a rebuild of the reports costs:
// node year.js PLAYERS STEP_MINUTES
//
// The casino is saved after months 1, 12 and 25, and each measurement runs on a copy. DATA names a
// directory that keeps the saved months, so that a later run need not play them. ONLY names parts.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

import { reportMetric } from '../../e2e/reports/support.js';
import { waitFor } from '../../e2e/support/util.js';
import { growth, measureCalls } from './calls.js';
import { Casino, SILENT } from './casino.js';
import { cpuSeconds, show } from './support.js';

const [PLAYERS, STEP_MINUTES] = process.argv.slice(2, 4).map(Number);
const DATA = process.env.DATA || mkdtempSync(`${tmpdir()}/florin-year.`);
const [YEAR, MONTHS, RUNS, GROWTH_MAX, WRITTEN_MAX] = [12, 25, 10, 3, 5];

/** Runs `work` on a new casino, or on a copy of a saved month. */
async function withCasino(month, work) {
  const casino = new Casino({ players: PLAYERS, visits: 0.022 * PLAYERS, games: 100, stepMinutes: STEP_MINUTES });
  try {
    await (month ? casino.load(`${DATA}/${month}`) : casino.open());
    return await work(casino);
  } finally {
    await casino.cluster?.stop();
  }
}

async function play(casino) {
  for (const month of [1, YEAR, MONTHS]) {
    await casino.playUntil(month);
    show(`played until ${casino.today}`, `months that equal the casino's own totals: ${await casino.checkMonths()}`);
    await casino.save(`${DATA}/${month}`);
  }
}

async function compareCalls() {
  const measure = async (...casinos) => {
    for (const { node } of casinos) {
      node.config.log_level = 'debug';
      await node.start().ready();
      await waitFor('the last work of a start', () => node.log().includes('the queues were read'), 36e5);
    }
    const costs = await measureCalls(casinos, RUNS);
    for (const casino of casinos) {
      for (const id of SILENT) await casino.cluster.ok('operator', 'PATCH', `/v1/providers/${id}`, { silent_losses: true });
      await casino.checkMonths({ silent: true });
    }
    return costs;
  };
  const [early, late] = await withCasino(1, (first) => withCasino(MONTHS, (last) => measure(first, last)));
  const cell = ({ ms, rows }) => `${ms.toFixed(1).padStart(9)} ms ${`${rows}`.padStart(6)} rows`;
  show('CPU of a call', `${'month 1'.padStart(24)}${`month ${MONTHS}`.padStart(24)}   growth for the same rows`);
  return [...early].filter(([name, first]) => {
    const times = growth(first, late.get(name), 'ms');
    show(name, `${cell(first)}${cell(late.get(name))}   ${times.toFixed(1)}`);
    return !(times <= GROWTH_MAX);
  }).map(([name]) => `${name} costs over ${GROWTH_MAX} times as much`);
}

/** Nothing else writes: the node is idle, and has stored its state. */
const rebuild = (month) => withCasino(month, async (casino) => {
  const { cluster, node } = casino;
  rmSync(`${node.dataDir}/reports`, { recursive: true });
  node.env = {}; // libfaketime slows every look at the clock
  await node.start().ready();
  const began = performance.now();
  const { seq } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  while (await reportMetric(node, 'seq') < seq) await sleep(500);
  await waitFor('its commit', async () => (await node.request('auditor', 'GET', '/v1/reports/trial-balance')).status === 200, 36e5);
  const seconds = (performance.now() - began) / 1000;
  const cpu = cpuSeconds(node, 'reports');
  const written = Number(/^wchar: (\d+)/m.exec(readFileSync(`/proc/${node.process.pid}/io`, 'utf8'))[1]);
  const { size } = statSync(`${node.dataDir}/reports/reports.db`);
  show(`rebuild of ${month} months`,
    `${seq} entries in ${seconds.toFixed(0)} s, ${cpu.toFixed(1)} s of CPU, ${(written / 1e6).toFixed(0)} MB written: ` +
    `${(written / size).toFixed(1)} times its file of ${(size / 1e6).toFixed(0)} MB`);
  await casino.checkMonths();
  return written / size;
});

async function checkRebuild(month) {
  return (await rebuild(month)) > WRITTEN_MAX ? [`a rebuild of ${month} months writes over ${WRITTEN_MAX} times its file`] : [];
}

/** Each resolves to the targets that it has missed. */
const PARTS = {
  calls: compareCalls,
  [`rebuild-${YEAR}`]: () => checkRebuild(YEAR),
  [`rebuild-${MONTHS}`]: () => checkRebuild(MONTHS),
};

try {
  const parts = process.env.ONLY?.match(/[^ ,]+/g) ?? Object.keys(PARTS);
  assert.ok(parts.every((part) => part in PARTS), `ONLY: expected some of ${Object.keys(PARTS).join(', ')}`);
  if (!existsSync(`${DATA}/${MONTHS}/casino.json`)) {
    assert.ok(!existsSync(`${DATA}/1`), `${DATA} has an unfinished run: empty it`);
    await withCasino(0, play);
  }
  const missed = [];
  for (const part of parts) missed.push(...await PARTS[part]());
  assert.deepEqual(missed, []);
} finally {
  if (!process.env.DATA) rmSync(DATA, { recursive: true });
}
