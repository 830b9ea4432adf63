// The reads that the console and month end make, and what each costs a node.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';

import { waitFor } from '../../e2e/support/util.js';
import { BRANDS, PROVIDERS, SILENT, TZ } from './casino.js';
import { median } from './support.js';

const DOUBTS = 'win_with_settle,win_after_final,withdrawal_in_doubt,withdrawal_forced';
const addDays = (day, days) => new Date(Date.parse(day) + days * 86_400_000).toISOString().slice(0, 10);

/** @returns {[name: string, path: string, query?: object][]} */
function callsOf(today, entry) {
  const days = (n) => ({ from: addDays(today, 1 - n), to: today, tz: TZ });
  const yesterday = { from: addDays(today, -1), to: addDays(today, -1), tz: TZ };
  const month = { from: `${today.slice(0, 7)}-01`, to: today, tz: TZ };
  const stuck = { kind: 'stuck_round', order: 'newest', limit: 50 };
  const { player, provider } = entry;
  const threshold = { measure: 'loss', amount: '500', limit: 50, ...yesterday };
  const report = (title, name, query) => [title, `reports/${name}`, query];
  const list = (title, path, query) => [title, path, { limit: 25, ...query }];
  return [
    ...['ggr', 'payments', 'liability'].flatMap((name) => [
      report(`overview: today's ${name}`, name, { ...days(1), currency: 'EUR', group_by: 'currency' }),
      report(`overview: ${name} in EUR`, name, { ...days(28), in: 'EUR', group_by: 'currency' }),
    ]),
    report('overview: ggr by day', 'ggr', { ...days(28), currency: 'EUR', group_by: 'day' }),
    report('overview: segments', 'liability', { group_by: 'segment' }),
    ['overview: position', 'ledger/position'],
    list('overview: newest entries', 'ledger', { from: entry.seq - 9, limit: 10 }),
    ['overview: cluster', 'cluster'],
    report('attention: stuck rounds', 'exceptions', stuck),
    report('attention: without six providers', 'exceptions', { ...stuck, exclude_provider: SILENT.join() }),
    report('attention: of one segment', 'exceptions', { ...stuck, segment: BRANDS[0] }),
    report('attention: of an empty segment', 'exceptions', { ...stuck, segment: 'test' }),
    report('attention: payments to check', 'exceptions', { ...days(28), kind: DOUBTS, limit: 50 }),
    list('attention: withdrawals', 'withdrawals', { status: 'pending', limit: 100 }),
    list('attention: held wins', 'held-wins'),
    list('attention: unallocated', 'unallocated', { status: 'unresolved' }),
    list('attention: gateway events', 'kept-events'),
    list('attention: closed accounts', 'players', { status: 'closed_with_funds' }),
    list('attention: approvals', 'approvals'),
    list('providers', 'providers'),
    ['provider: request counts', 'request-counts'],
    ['provider: settings', `providers/${provider}`],
    list('provider: refused requests', `providers/${provider}/requests`),
    report('provider: bets and wins', 'ggr', { ...days(28), provider: SILENT[0], group_by: 'currency' }),
    report('provider: stuck rounds', 'exceptions', { ...days(28), kind: 'stuck_round', provider: SILENT[0], limit: 500 }),
    report('provider: no stuck rounds', 'exceptions', { kind: 'stuck_round', provider: PROVIDERS.at(-1), limit: 50 }),
    list('players', 'players'),
    list('search', 'search', { q: player }),
    ['player', `players/${player}`],
    ...['balances', 'bonuses', 'free-rounds', 'notes', 'timeline'].map((part) => [`player: ${part}`, `players/${player}/${part}`]),
    list('player: history', `players/${player}/transactions`, { limit: 15 }),
    list('player: sessions', 'sessions', { player, limit: 5 }),
    list('player: withdrawals', 'withdrawals', { player, status: 'pending' }),
    list('player: held wins', 'held-wins', { player }),
    list('player: approvals', 'approvals', { player }),
    report('player: open rounds', 'exceptions', { player, ...stuck, stuck_after_s: 0, limit: 1000 }),
    report('player: forfeited wins', 'exceptions', { player, kind: 'win_forfeited' }),
    report('player: lifetime totals', 'players', { player }),
    report('player: statement', 'statement', { player, ...month, lines: true }),
    ['transaction', `transactions/${entry.id}`, { provider, player }],
    ['round', `rounds/${entry.round}`, { provider, player }],
    list('audit log', 'audit'),
    list('keys', 'keys'),
    list('staff activity', 'reports/activity', { principal: 'office' }),
    list('rates', 'rates', { from: month.from, to: today }),
    report('thresholds: ever', 'thresholds', { ...threshold, currency: 'EUR' }),
    report('thresholds: 28 days', 'thresholds', { ...threshold, currency: 'EUR', window_days: 28 }),
    report('thresholds: ever, in EUR', 'thresholds', { ...threshold, in: 'EUR' }),
    report('dormant', 'dormant', { days: 14, limit: 50 }),
    ...['liability', 'trial-balance'].map((name) =>
      report(`month end: earlier ${name}`, name, { to: addDays(today, -14), tz: TZ, group_by: 'currency' })),
    ...['liability', 'players', 'ggr', 'payments', 'bonuses', 'journal', 'trial-balance'].map((name) =>
      report(`month end: ${name}`, name, { ...month, group_by: 'currency', limit: 10_000 })),
    ...['stuck_round', 'held_win', 'unmatched_settle', 'win_after_final'].map((kind) =>
      report(`month end: ${kind}`, 'exceptions', { to: today, tz: TZ, kind, limit: 100 })),
    ...DOUBTS.split(',').map((kind) => report(`month end: ${kind} of the month`, 'exceptions', { ...month, kind, limit: 100 })),
    list('month end: reconciliations', 'reconciliations'),
    ...[['ggr', 'provider'], ['payments', 'day,gateway'], ['liability', 'day'], ['players'], ['journal'], ['exceptions']]
      .map(([name, groups]) =>
        report(`month end: ${name}.csv`, name, { ...month, format: 'csv', ...(groups && { group_by: groups }) })),
  ];
}

/** CPU nanoseconds by thread. Unlike the process's total, they are exact, but idle threads end. */
function threadTimes(node) {
  const tasks = `/proc/${node.process.pid}/task`;
  return new Map(readdirSync(tasks).flatMap((task) => {
    try {
      return [[task, parseInt(readFileSync(`${tasks}/${task}/schedstat`, 'utf8'))]];
    } catch (error) {
      if (error.code === 'ENOENT' || error.code === 'ESRCH') return [];
      throw error;
    }
  }));
}

const cpuMsSince = (node, before) =>
  [...threadTimes(node)].reduce((sum, [task, ns]) => sum + ns - (before.get(task) ?? 0), 0) / 1e6;

async function counters(node) {
  const { text } = await node.request(null, 'GET', '/metrics');
  return ['reports_steps_total', 'reads_total'].map((name) => Number(text.match(new RegExp(`^florin_${name} (.*)$`, 'm'))?.[1]));
}

const rowsOf = ({ body, text }) =>
  (body ? Math.max(0, ...Object.entries(body).map(([name, list]) => (name !== 'columns' && Array.isArray(list) ? list.length : 0)))
    : text.split('\n').length - 2);

/**
 * By the name of each call: the rows of its answer, the steps of the report database, the questions
 * to the main loop, and the median CPU time of `runs` repetitions. A first call is not counted.
 * @returns {Promise<Map<string, {rows: number, steps: number, reads: number, ms: number}>>}
 */
export async function measureCalls({ cluster, node, today }, runs) {
  const { seq } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  const { entries } = await cluster.ok('auditor', 'GET', `/v1/ledger?from=${Math.max(1, seq - 499)}&limit=500`);
  const costs = new Map();
  for (const [name, path, query] of callsOf(today, entries.findLast(({ type }) => type === 'bet'))) {
    const call = () => waitFor(name, async () => {
      const response = await node.request('auditor', 'GET', `/v1/${path}?${new URLSearchParams(query)}`);
      return response.status !== 503 && response;
    }, 36e5);
    const first = await call();
    assert.equal(first.status, 200, `${name}: ${first.text}`);
    const before = await counters(node);
    const times = [];
    for (let run = 0; run < runs; run++) {
      const began = threadTimes(node);
      await call();
      times.push(cpuMsSince(node, began));
    }
    const [steps, reads] = (await counters(node)).map((after, i) => (after - before[i]) / runs);
    costs.set(name, { rows: rowsOf(first), steps, reads, ms: median(times) });
  }
  return costs;
}

/** How many times as much a call costs later, for an answer of the same size. */
export const growth = (early, late, cost, floor = 0) =>
  (late[cost] + floor) / (early[cost] + floor) / Math.max(1, late.rows / Math.max(1, early.rows));
