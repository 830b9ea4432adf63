// The reads that the console and month end make, and what each costs a node.
import assert from 'node:assert/strict';

import { waitFor } from '../../e2e/support/util.js';
import { cpuMsBetween, threadsOf } from '../support/threads.js';
import { BRANDS, PROVIDERS, SILENT, TZ } from './casino.js';

const CALL_BUDGET_MS = 1500;
const DOUBTS = 'win_with_settle,win_after_final,rollback_after_win,withdrawal_in_doubt,withdrawal_forced';
const GROUPS = {
  ggr: ['provider', 'game', 'day,provider', 'month,segment'],
  payments: ['gateway', 'day', 'month,segment'],
  liability: ['day', 'month,segment'],
  players: ['day', 'segment'],
  bonuses: ['campaign', 'day', 'player'],
  journal: ['month', 'day,segment'],
};
const addDays = (day, days) => new Date(Date.parse(day) + days * 86_400_000).toISOString().slice(0, 10);

/** The console's reads of one record by an id that the benchmark lacks, and its calls to a provider. */
export const NOT_MEASURED = ['approvals/*', 'bulk-jobs/*', 'players/*/bonuses/*', 'reconciliations/*', 'unallocated/*', 'free-rounds/bets', 'games'];

/**
 * @param {string} today
 * @param {object} entry A recent bet.
 * @returns {[name: string, path: string, query?: object, statement?: string][]}
 */
export function callsOf(today, entry) {
  const days = (n) => ({ from: addDays(today, 1 - n), to: today, tz: TZ });
  const yesterday = { from: addDays(today, -1), to: addDays(today, -1), tz: TZ };
  const month = { from: `${today.slice(0, 7)}-01`, to: today, tz: TZ };
  const stuck = { kind: 'stuck_round', order: 'newest', limit: 50 };
  const { player, provider } = entry;
  const statement = `id,amount,currency,type\n${entry.id},1,EUR,bet\n`;
  const since = `${yesterday.from}T00:00:00Z`;
  const threshold = { measure: 'loss', amount: '500', limit: 50, ...yesterday };
  const report = (title, name, query) => [title, `reports/${name}`, query];
  const list = (title, path, query) => [title, path, { limit: 25, ...query }];
  return [
    ...['ggr', 'payments', 'liability'].flatMap((name) => [
      report(`overview: today's ${name}`, name, { ...days(1), currency: 'EUR', group_by: 'currency' }),
      report(`overview: ${name} in EUR`, name, { ...days(28), in: 'EUR', group_by: 'currency' }),
    ]),
    ['sign-in', 'whoami'],
    ...['shards', 'dialects', 'staff-presets'].map((path) => [`catalogue: ${path}`, path]),
    ...['currencies', 'gateways', 'rule-sets', 'game-weights'].map((path) => list(`catalogue: ${path}`, path)),
    report('overview: currencies by bets', 'ggr', { ...days(28), limit: 1000 }),
    report('overview: ggr by day', 'ggr', { ...days(28), currency: 'EUR', group_by: 'day' }),
    report('overview: segments', 'liability', { group_by: 'segment' }),
    ['overview: position', 'ledger/position'],
    list('overview: newest entries', 'ledger', { from: entry.seq - 9, limit: 10 }),
    ['overview: cluster', 'cluster'],
    ...['stops', 'losing', 'losses'].map((path) => [`stops: ${path}`, path]),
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
    list('bulk jobs', 'bulk-jobs'),
    list('approvals: of a person', 'approvals', { principal: 'office', status: 'all' }),
    ['gateway: settings', 'gateways/bank'],
    list('gateway: refused requests', 'gateways/bank/requests'),
    list('providers', 'providers'),
    ['provider: request counts', 'request-counts'],
    ['provider: settings', `providers/${provider}`],
    list('provider: refused requests', `providers/${provider}/requests`),
    report('provider: bets and wins', 'ggr', { ...days(28), provider: SILENT[0], group_by: 'currency' }),
    report('provider: stuck rounds', 'exceptions', { ...days(28), kind: 'stuck_round', provider: SILENT[0], limit: 500 }),
    report('provider: no stuck rounds', 'exceptions', { kind: 'stuck_round', provider: PROVIDERS.at(-1), limit: 50 }),
    list('players', 'players'),
    list('players: by prefix', 'players', { prefix: player }),
    list('players: blocked', 'players', { status: 'blocked' }),
    list('search: a player', 'search', { q: player }),
    list('search: a transaction', 'search', { q: entry.id }),
    list('search: a round', 'search', { q: entry.round }),
    ['player', `players/${player}`],
    ...['balances', 'bonuses', 'free-rounds', 'labels', 'notes', 'timeline'].map((part) => [`player: ${part}`, `players/${player}/${part}`]),
    list('player: history', `players/${player}/transactions`, { limit: 15 }),
    list('player: history of a day', `players/${player}/transactions`, yesterday),
    list('player: deposits of the month', `players/${player}/transactions`, { ...month, type: 'deposit' }),
    list('player: equal corrections', `players/${player}/transactions`, { ...days(7), type: 'correction', min_amount: '80', max_amount: '80' }),
    list('player: sessions', 'sessions', { player, limit: 5 }),
    list('player: withdrawals', 'withdrawals', { player, status: 'pending' }),
    list('player: held wins', 'held-wins', { player }),
    list('player: approvals', 'approvals', { player }),
    report('player: open rounds', 'exceptions', { player, ...stuck, stuck_after_s: 0, limit: 1000 }),
    report('player: forfeited wins', 'exceptions', { player, kind: 'win_forfeited' }),
    report('player: lifetime totals', 'players', { player }),
    report('player: ledger entries', 'statement', { player, ...month, limit: 100 }),
    report('player: statement', 'statement', { player, ...month, lines: true }),
    ['transaction', `transactions/${entry.id}`, { provider, player }],
    report('transaction: payouts in doubt', 'exceptions', { player, ...days(1), kind: 'withdrawal_in_doubt' }),
    report('transaction: rollback after a win', 'exceptions', { player, ...days(1), kind: 'rollback_after_win' }),
    ['round', `rounds/${entry.round}`, { provider, player }],
    list('payments: today', 'payments', days(1)),
    list('payments: yesterday, a rare type', 'payments', { ...yesterday, type: 'chargeback' }),
    list('audit log', 'audit'),
    list('audit log: of a subject', 'audit', { subject: player }),
    list('audit log: of a person', 'audit', { principal: 'office' }),
    list('audit log: a rare action since yesterday', 'audit', { call: 'key_create', since }),
    ['audit log: since yesterday.csv', 'audit', { since, format: 'csv' }],
    list('keys', 'keys'),
    list('staff activity', 'reports/activity', { principal: 'office' }),
    list('staff activity: yesterday', 'reports/activity', { principal: 'office', from: since, to: `${today}T00:00:00Z` }),
    list('rates', 'rates', { from: month.from, to: today }),
    report('thresholds: ever', 'thresholds', { ...threshold, currency: 'EUR' }),
    report('thresholds: 28 days', 'thresholds', { ...threshold, currency: 'EUR', window_days: 28 }),
    report('thresholds: ever, in EUR', 'thresholds', { ...threshold, in: 'EUR' }),
    report('thresholds: 28 days, in EUR', 'thresholds', { ...threshold, in: 'EUR', partial: true, window_days: 28 }),
    report('thresholds: unchecked deposits', 'thresholds',
      { ...month, measure: 'deposits', amount: '100', currency: 'EUR', window_days: 28, unchecked: true, limit: 25 }),
    report('dormant', 'dormant', { days: 14, limit: 50 }),
    ...Object.entries(GROUPS).flatMap(([name, groups]) => groups.map((by) =>
      report(`reports: ${name} by ${by}`, name, { ...month, group_by: by, limit: name === 'players' ? 50 : 400 }))),
    report('reports: trial-balance by name', 'trial-balance', { to: today, tz: TZ, group_by: 'name' }),
    report('reports: exceptions', 'exceptions', { ...month, limit: 50 }),
    ['reconciliation: preview', 'reconciliations/preview', { provider }, statement],
    ['reconciliation: of yesterday', 'reconciliations', { provider, ...yesterday }, statement],
    ...['ggr', 'payments', 'liability'].map((name) =>
      report(`month end: ${name} in EUR`, name, { ...month, in: 'EUR', group_by: 'currency' })),
    ...['liability', 'trial-balance'].map((name) =>
      report(`month end: earlier ${name}`, name, { to: addDays(today, -14), tz: TZ, group_by: 'currency' })),
    ...['liability', 'players', 'ggr', 'payments', 'bonuses', 'journal', 'trial-balance'].map((name) =>
      report(`month end: ${name}`, name, { ...month, group_by: 'currency', limit: 10_000 })),
    ...['stuck_round', 'held_win', 'unmatched_settle', 'win_after_final'].map((kind) =>
      report(`month end: ${kind}`, 'exceptions', { to: today, tz: TZ, kind, limit: 100 })),
    ...DOUBTS.split(',').map((kind) => report(`month end: ${kind} of the month`, 'exceptions', { ...month, kind, limit: 100 })),
    list('month end: reconciliations', 'reconciliations'),
    ...[['ggr', 'provider'], ['payments', 'day,gateway'], ['liability', 'day'], ['players'], ['bonuses'], ['journal'],
      ['trial-balance'], ['exceptions']].map(([name, groups]) =>
      report(`month end: ${name}.csv`, name, { ...month, format: 'csv', ...(groups && { group_by: groups }) })),
    report('month end: ggr.xlsx', 'ggr', { ...month, format: 'xlsx', group_by: 'provider' }),
  ];
}

/** The scrubber is left out: it checks the store after a start, whatever is asked. */
const threadTimes = (node) => threadsOf(node.process.pid).filter(({ name }) => name !== 'scrub');

async function counters(node) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return ['reports_steps_total', 'reads_total'].map((name) => Number(text.match(new RegExp(`^florin_${name} (.*)$`, 'm'))?.[1]));
}

/** Of a workbook, this says nothing. */
function rowsOf({ body, text, headers }) {
  if (!body) return headers['content-type'].includes('csv') ? text.split('\n').length - 2 : 0;
  const lists = Array.isArray(body.rows) ? [body.rows] : Object.values(body).filter(Array.isArray);
  return Math.max(0, ...lists.map((list) => list.length));
}

/** For each call of a casino: its name, and a function that makes it. */
async function prepareCalls({ cluster, node, today }) {
  const { seq } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  const { entries } = await cluster.ok('auditor', 'GET', `/v1/ledger?from=${Math.max(1, seq - 499)}&limit=500`);
  return callsOf(today, entries.findLast(({ type }) => type === 'bet')).map(([name, path, query, statement]) =>
    [name, () => waitFor(name, async () => {
      const response = await node.request('auditor', statement ? 'POST' : 'GET',
        `/v1/${path}?${new URLSearchParams(query)}`, statement, statement && { 'content-type': 'text/csv' });
      return response.status !== 503 && response;
    }, 36e5)]);
}

/**
 * For each casino, by the name of each call: the rows of its answer, the steps of the report
 * database, the questions to the main loop, and the least CPU time of `runs` repetitions, or of fewer for a
 * costly call. A first call is not counted.
 * The casinos take turns, so that other work on the machine slows them alike.
 * @returns {Promise<Map<string, {rows: number, steps: number, reads: number, ms: number}>[]>}
 */
export async function measureCalls(casinos, runs) {
  const sides = await Promise.all(casinos.map(async (casino) =>
    ({ node: casino.node, calls: new Map(await prepareCalls(casino)), costs: new Map() })));
  for (const name of sides[0].calls.keys()) {
    for (const side of sides) {
      const first = await side.calls.get(name)();
      assert.equal(first.status, 200, `${name}: ${first.text}`);
      side.costs.set(name, { rows: rowsOf(first), ms: Infinity });
      side.before = await counters(side.node);
    }
    let run = 0;
    for (let spentMs = 0; run < runs && (run < 2 || spentMs < CALL_BUDGET_MS); run++) {
      for (const { node, calls, costs } of sides) {
        const began = threadTimes(node);
        await calls.get(name)();
        const ms = cpuMsBetween(began, threadTimes(node));
        costs.get(name).ms = Math.min(costs.get(name).ms, ms);
        spentMs += ms;
      }
    }
    for (const { node, costs, before } of sides) {
      const [steps, reads] = (await counters(node)).map((after, i) => (after - before[i]) / run);
      Object.assign(costs.get(name), { steps, reads });
    }
  }
  return sides.map(({ costs }) => costs);
}

/** How many times as much a call costs later, for an answer of the same size. */
export const growth = (early, late, cost, floor = 0) =>
  (late[cost] + floor) / (early[cost] + floor) / Math.max(1, late.rows / Math.max(1, early.rows));
