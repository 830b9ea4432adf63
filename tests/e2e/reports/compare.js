// Compares every report of every node with the naive one, for a ledger of March and April 2024.
import assert from 'node:assert/strict';

import { minor, waitFor } from '../support/util.js';
import { BONUS_MOVEMENTS, MOVEMENTS, NaiveReports } from './naive.js';
import { assertLinesAddUp } from './statement-lines.js';
import { allRows, getReport } from './support.js';

const OPTIONS = {
  ggr: { groups: ['day', 'month', 'provider', 'game', 'segment'], filters: ['provider', 'game', 'currency'] },
  payments: { groups: ['day', 'month', 'gateway', 'segment'], filters: ['gateway', 'currency'] },
  liability: { groups: ['day', 'month', 'segment'], filters: ['currency'] },
  players: { groups: ['day', 'month', 'segment'], filters: ['player', 'currency'] },
  bonuses: { groups: ['day', 'month', 'campaign', 'player', 'segment'], filters: ['campaign', 'player', 'currency'] },
  journal: { groups: ['day', 'month', 'segment'], filters: ['currency'] },
  'trial-balance': { groups: ['name', 'segment'], filters: ['currency'] },
  exceptions: { groups: [], filters: ['kind'] },
};

export const secondsUntil = (time, now) =>
  Math.round((Date.parse(`2024-${time}Z`) - now) / 1000);
const canonical = (rows) => rows.map((row) => Object.entries(row).sort().join(' ')).sort();

async function exactRows(node, name, parameters) {
  const { columns } = (await getReport(node, name, { ...parameters, limit: 1 })).body;
  const rows = await allRows(node, name, parameters);
  for (const column of columns.filter(({ type }) => type === 'amount' || type === 'percent')) {
    for (const row of rows) row[column.name] &&= minor(row[column.name]);
  }
  return rows;
}

function assertBalanced(name, rows) {
  const sums = {};
  for (const row of rows) {
    if (name === 'trial-balance') sums[row.currency] = (sums[row.currency] ?? 0n) + row.balance;
    if (name === 'journal') sums[row.currency] = (sums[row.currency] ?? 0n) + row.credit - row.debit;
    if (!('opening' in row)) continue;
    const moved = Object.entries(name === 'bonuses' ? BONUS_MOVEMENTS : MOVEMENTS).reduce((net, [key, sign]) => net + sign * row[key], 0n);
    assert.equal(row.opening + moved, row.closing);
  }
  for (const sum of Object.values(sums)) assert.equal(sum, 0n);
}

/** The whole ledger in full detail, then a random period, grouping, filter and page size. */
function* questions(naive, name, random) {
  const { groups, filters } = OPTIONS[name];
  const whole = { from: '2024-03-01', to: '2024-04-30' };
  const detailed = [...groups, 'currency'];
  yield [{ ...whole, group_by: detailed }, naive[name](whole, detailed)];

  const day = () => new Date(Date.UTC(2024, 2, 29 + random.int(13))).toISOString().slice(0, 10);
  const [from, to] = [day(), day()].sort();
  const keys = [...groups.filter(() => random.int(2)), 'currency'];
  const rows = naive[name]({ from, to }, keys);
  const parameters = { from, to, group_by: keys, limit: 1 + (rows.length >> 2) };
  yield [parameters, rows];

  if (keys.includes('segment')) {
    const inTest = (row) => row.segment === 'test';
    yield random.int(2)
      ? [{ from, to, group_by: keys, segment: 'other, test' }, rows.filter(inTest)]
      : [{ from, to, group_by: keys, exclude_segment: 'test' }, rows.filter((row) => !inTest(row))];
  }
  const filter = random.pick(filters);
  const value = rows.length && random.pick(rows)[filter];
  if (value) yield [{ ...parameters, [filter]: value }, rows.filter((r) => r[filter] === value)];
}

/** A statement runs from the opening to the closing balance of `players`, entry by entry. */
async function compareStatements(node, naive, tz) {
  const period = { from: '2024-03-31', to: '2024-04-06' };
  const totals = naive.players(period, ['currency']);
  const bonuses = naive.bonuses(period, ['player', 'currency']);
  for (const player of new Set(totals.map((row) => row.player))) {
    const rows = await exactRows(node, 'statement', { ...period, tz, player, limit: 40 });
    const expected = naive.statement(period, player);
    const asIn040 = (row) => Object.fromEntries(Object.keys(expected[0]).map((name) => [name, row[name]]));
    assert.deepEqual(rows.filter((row) => row.seq).map(asIn040), expected);
    await assertLinesAddUp(node, { tz, player });
    for (const { currency, opening, closing, debt } of totals.filter((row) => row.player === player)) {
      const [first, ...entries] = rows.filter((row) => row.currency === currency);
      const last = entries.pop();
      const moved = entries.reduce((net, row) => net + row.amount + row.debt_change, 0n);
      assert.deepEqual(
        [first.kind, first.balance, moved, last.kind, last.balance, last.debt],
        ['opening', opening, closing - opening, 'closing', closing, debt],
      );
      const funds = bonuses.find((row) => row.player === player && row.currency === currency);
      assert.deepEqual([first.bonus_balance ?? 0n, last.bonus_balance ?? 0n], [funds?.opening ?? 0n, funds?.closing ?? 0n]);
    }
  }
}

/** The queues of all players visit only their partial indexes. The full lists skip nothing. */
async function compareQueues(node) {
  const read = async (path, member, status) => {
    const items = [];
    for (let after = ''; after !== null;) {
      const page = await waitFor(path, async () => {
        const response = await node.request('auditor', 'GET', `/v1/${path}?${new URLSearchParams({ status, after, limit: 7 })}`);
        return response.status !== 503 && response;
      });
      assert.equal(page.status, 200, page.text);
      items.push(...page.body[member].map(({ seq, state }) => ({ seq, state })));
      after = page.body.next;
    }
    return items;
  };
  for (const [path, member, open] of [['withdrawals', 'withdrawals', 'pending'], ['held-wins', 'wins', 'held']]) {
    const all = await read(path, member, 'all');
    assert.deepEqual(await read(path, member, open), all.filter(({ state }) => state === open), path);
  }
}

/** Returns the names of the columns and exception kinds that had a value. Exceptions of `ignoredKinds` are not compared. */
export async function compare(cluster, traffic, now, zones, ignoredKinds = []) {
  const compared = (rows) => canonical(rows.filter(({ kind }) => !ignoredKinds.includes(kind)));
  const ledger = await cluster.ledger();
  const seen = new Set();
  for (const tz of zones) {
    const naive = new NaiveReports(ledger, { tz, now, ...traffic.facts });
    if (traffic.facts.level3Seq && tz === zones.at(-1)) await compareStatements(cluster.nodes.at(-1), naive, tz);
    for (const name of Object.keys(OPTIONS)) {
      for (const [parameters, expected] of questions(naive, name, traffic.random)) {
        const ask = (node) => exactRows(node, name, { ...parameters, tz });
        const [rows, ...others] = await Promise.all(cluster.nodes.map(ask));
        const title = `${name} ${tz} ${JSON.stringify(parameters)}`;
        const [got, wanted] = [compared(rows), compared(expected)];
        const without = (list, other) => [title, ...list.filter((row) => !other.includes(row))];
        assert.deepEqual(without(got, wanted), without(wanted, got)); // for a short message
        assert.deepEqual(got, wanted);
        for (const other of others) assert.deepEqual(other, rows);
        assertBalanced(name, rows);
        for (const [key, value] of rows.flatMap(Object.entries)) {
          if (value) seen.add(key === 'kind' ? value : key);
          if (typeof value === 'bigint' && value > 2n ** 64n) seen.add('beyond 64 bits');
        }
      }
    }
  }
  await Promise.all(cluster.nodes.map(compareQueues));
  return seen;
}
