// What must hold for every statement, whatever the history.
import assert from 'node:assert/strict';

import { minor } from '../support/util.js';
import { allRows } from './support.js';

/** The column of each running figure, and that of its change. */
const FIGURES = { cash: 'cash_change', held: 'held_change', bonus_balance: 'bonus_change', debt: 'debt_change' };
const CHANGES = [...Object.values(FIGURES), 'amount', 'converted', 'stake', 'bonus_capped', 'bonus_forfeited', 'bonus_expired'];
/** The direction in which these lines may move any figure. */
const SIGNS = { stake: -1n, stake_return: 1n, win: 1n, win_cancellation: -1n, deposit: 1n, withdrawal: -1n };

const of = (row, name) => minor(row?.[name] ?? '0');
const total = (rows, name) => rows.reduce((sum, row) => sum + of(row, name), 0n);

/** [cash, held, bonus funds, debt] in minor units. */
export const figuresOf = (row) => Object.keys(FIGURES).map((name) => of(row, name));

/** Each line leads from the figures before it to its own, and an entry is the sum of its lines. Returns the lines. */
export async function assertLinesAddUp(node, parameters, limit = 1000) {
  const [lines, entries] = await Promise.all([
    allRows(node, 'statement', { ...parameters, lines: true, limit }),
    allRows(node, 'statement', parameters),
  ]);
  const title = (row) => `${JSON.stringify(parameters)}: ${JSON.stringify(row)}`;
  for (const currency of new Set(lines.map((row) => row.currency))) {
    const own = lines.filter((row) => row.currency === currency);
    assert.deepEqual([own[0].line, own.at(-1).line], ['opening', 'closing']);
    for (const [i, row] of own.slice(1).entries()) {
      const after = Object.entries(FIGURES).map(([figure, change]) => of(own[i], figure) + of(row, change));
      assert.deepEqual(figuresOf(row), after, title([own[i], row]));
      assert.ok(of(row, 'held') >= 0n && row.description, title(row));
      assert.ok(Object.values(FIGURES).every((change) => of(row, change) * (SIGNS[row.line] ?? 0n) >= 0n), title(row));
    }
  }
  for (const entry of entries.filter((row) => row.seq)) {
    const own = lines.filter((row) => row.seq === entry.seq && row.kind === entry.kind);
    assert.deepEqual(CHANGES.map((name) => total(own, name)), CHANGES.map((name) => of(entry, name)), title(entry));
    assert.ok(of(entry, 'cash') >= 0n, title(entry));
    if (own.length > 0) assert.deepEqual([own.at(-1).cash, own.at(-1).held], [entry.cash, entry.held], title(entry));
  }
  return lines;
}
