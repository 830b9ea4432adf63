// A short run of `make bench-year`, which counts what each call reads instead of timing it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { growth, measureCalls } from '../../bench/reports/calls.js';
import { Casino, SILENT } from '../../bench/reports/casino.js';
import { allRows } from './support.js';

// A step of almost a week drifts through the hours of the day.
const casino = new Casino({ players: 60, visits: 3, stepMinutes: 6 * 1440 + 1365 });
after(() => casino.cluster?.stop());

test('no call of the console or of month end reads more in month 25 than in month 1', async () => {
  await casino.open();
  const costs = [];
  for (const month of [1, 25]) {
    await casino.playUntil(month);
    costs.push(await measureCalls(casino, 1));
  }
  assert.equal(await casino.checkMonths(), 25);
  const [early, late] = costs;
  assert.ok(early.get('month end: players').steps > 0);
  // The floors stand for what any request costs.
  const slower = [...early].map(([name, first]) => [name, first, late.get(name)]).filter(([, first, last]) =>
    growth(first, last, 'steps', 500) > 3 || growth(first, last, 'reads', 3) > 3);
  assert.deepEqual(slower, []);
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
