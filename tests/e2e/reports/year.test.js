// A short run of `make bench-year`, which counts what each call reads instead of timing it.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { after, test } from 'node:test';

import { NOT_MEASURED, callsOf, growth, measureCalls } from '../../bench/reports/calls.js';
import { Casino, SILENT } from '../../bench/reports/casino.js';
import { ROOT } from '../support/cluster.js';
import { allRows } from './support.js';

// A step of almost a week drifts through the hours of the day.
const casino = new Casino({ players: 60, visits: 3, games: 1, visitsPerNewcomer: 3, stepMinutes: 6 * 1440 + 1365 });
after(() => casino.cluster?.stop());

test('the benchmark makes every read that the console names', () => {
  const web = `${ROOT}/api/console/web`;
  const sources = readdirSync(web, { recursive: true }).filter((name) => name.endsWith('.js'))
    .map((name) => readFileSync(`${web}/${name}`, 'utf8')).join('\n');
  const named = [...sources.matchAll(/\b(?:get|getSome|reader)\((?:path)?['`]\/(.+?)['`]/g)]
    .map(([, path]) => path.replaceAll(/\$\{.+?\}/g, '*'));
  assert.ok(named.length > 50);
  const made = callsOf('2025-01-31', { id: 'b', player: 'p', provider: 'v', round: 'r' }).map(([, path]) => path);
  const isMade = (path) => made.some((each) => new RegExp(`^${path.replaceAll('*', '[^/]+')}$`).test(each));
  assert.deepEqual(named.filter((path) => !isMade(path) && !NOT_MEASURED.includes(path)), []);
});

test('no call of the console or of month end reads more in month 25 than in month 1', async () => {
  await casino.open();
  const costs = [];
  for (const month of [1, 25]) {
    await casino.playUntil(month);
    costs.push(...await measureCalls([casino], 1));
  }
  assert.equal(await casino.checkMonths(), 25);
  const [early, late] = costs;
  assert.ok(early.get('month end: players').steps > 0);
  // The floors stand for what any request costs.
  const slower = [...early].map(([name, first]) => [name, first, late.get(name)]).filter(([, first, last]) =>
    growth(first, last, 'steps', 500) > 3 || growth(first, last, 'reads', 3) > 3);
  assert.deepEqual(slower.map((call) => JSON.stringify(call)), []);
});

test('silent_losses ends the earlier rounds too, until it is turned off', async () => {
  const stuck = () => allRows(casino.node, 'exceptions', { kind: 'stuck_round', stuck_after_s: 0 });
  const set = (ids, on) => Promise.all(ids.map((id) =>
    casino.cluster.ok('operator', 'PATCH', `/v1/providers/${id}`, { silent_losses: on })));
  const all = await stuck();
  await set(SILENT.slice(1), true);
  const left = await stuck();
  assert.ok(left.length > 0);
  assert.deepEqual(left, all.filter(({ provider }) => provider === SILENT[0]));
  await set([SILENT[0]], true);
  assert.deepEqual(await stuck(), []);
  await casino.checkMonths({ silent: true });
  await set(SILENT, false);
  assert.deepEqual(await stuck(), all);
  await casino.checkMonths();
});
