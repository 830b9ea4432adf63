// Compares the totals in PostgreSQL with the built-in reports.
import assert from 'node:assert/strict';

import { allRows } from '../reports/support.js';

const tz = 'Asia/Kathmandu';
const PLAY = 'bets wins ggr promo_wins jackpot_wins adjustments shortfalls bonus_bets bonus_wins cash_revenue bet_count win_count';
const QUESTIONS = [
  ['ggr', 'day segment', `${PLAY} bonus_cost ngr`],
  ['ggr', 'week provider game', PLAY],
  ['payments', 'day gateway segment', 'deposits withdrawals refunds chargebacks unallocated deposit_count withdrawal_count'],
  ['players', 'player', 'deposits withdrawals refunds chargebacks corrections migrations converted ggr ngr', "player <> ''"],
  ['bonuses', 'day campaign', 'bonus_bets bonus_wins converted bonus_cost'],
];

export const FIGURES = [...new Set(QUESTIONS.flatMap(([, , figures]) => figures.split(' ')))];

const plain = (cell) => String(cell ?? '').replace(/^(-?\d+\.\d*?)0*$/, '$1').replace(/\.$/, '');

/** Resolves to the names of the figures that were not zero everywhere. */
export async function assertTotals(node, postgres, schema = 'florin') {
  const seen = new Set();
  for (const [name, by, figures, where = 'true'] of QUESTIONS) {
    const [keys, columns] = [[...by.split(' '), 'currency'], figures.split(' ')];
    const lines = (rows) => rows.map((row) => row.map(plain)).filter((row) => row.slice(keys.length).some((v) => v !== '0')).map(String).sort();
    const rows = await allRows(node, name, { group_by: by.replaceAll(' ', ','), tz });
    const groups = keys.map((key) => (['day', 'week'].includes(key) ? `date_trunc('${key}', at AT TIME ZONE '${tz}')::date` : key));
    const sums = await postgres.query(`SELECT ${groups}, ${columns.map((c) => `sum(${c})`)} FROM ${schema}.totals WHERE ${where} GROUP BY ${groups}`);
    assert.deepEqual(lines(sums.split('\n').filter(Boolean).map((line) => line.split('|'))), lines(rows.map((row) => [...keys, ...columns].map((k) => row[k]))), name);
    for (const column of columns) if (rows.some((row) => Number(row[column]) !== 0)) seen.add(column);
  }
  return seen;
}
