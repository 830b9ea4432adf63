// Checks the reports of a run: node reports.mjs REPORTS LEDGER...
//
// There is one ledger for each shard, in order. A report must cover every shard, include what was
// acknowledged before its request, and equal the ledgers up to the positions that it states.
import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';

import { NaiveReports } from '../../tests/e2e/reports/naive.js';
import { minor } from '../../tests/e2e/support/util.js';

async function readLines(path) {
  const values = [];
  for await (const line of (await open(path)).readLines()) values.push(JSON.parse(line));
  return values;
}

const [samples, ...ledgers] = await Promise.all(process.argv.slice(2).map(readLines));
const entries = ledgers.flatMap((ledger, shard) => ledger.map((entry) => ({ ...entry, shard })));
const times = entries.map((entry) => entry.at).sort();
const now = Date.parse(times.at(-1));
const naive = new NaiveReports(entries, { tz: 'UTC', now, level3Seq: 0 });
const period = { from: naive.dayOf(times[0]), to: naive.dayOf(times.at(-1)) };
const { applied } = naive;

// The dialect's rollbacks say `finished`, which closes the round even if the call leaves only a
// tombstone. That names no round: that of `undo-win-7` is `spin-7`.
const unappliedCloses = entries.flatMap((entry) => {
  const number = /^undo-(?:bet|win)-(\d+)$/.exec(entry.id)?.[1];
  const closes = number && entry.outcome === 'tombstone' && entry.metadata?.via !== 'native';
  return closes ? [{ ...entry, round: `spin-${number}` }] : [];
});

// `held` and its part `pending_withdrawals` depend on the expiry of withdrawals, which the ledger does not state.
const canonical = (rows) =>
  rows.map(({ held, pending_withdrawals, ...row }) => Object.entries(row).sort().join(' ')).sort();

function check({ name, final, acknowledged, report }) {
  const { columns, rows, shards = [{ id: 'home', as_of_seq: report.as_of_seq }] } = report;
  const covered = shards.map(({ id }) => id);
  assert.deepEqual(covered, Object.keys(acknowledged));
  shards.forEach(({ id, as_of_seq: seq }, i) => {
    const [min, max] = [final ? ledgers[i].length : acknowledged[id], ledgers[i].length];
    assert.ok(seq >= min && seq <= max, `shard ${id} is at ${seq}, expected ${min} to ${max}`);
  });
  for (const column of columns.filter(({ type }) => type === 'amount' || type === 'percent')) {
    for (const row of rows) row[column.name] &&= minor(row[column.name]);
  }
  const isCovered = ({ seq, shard }) => seq <= shards[shard].as_of_seq;
  naive.restrictTo(applied.filter(isCovered), unappliedCloses.filter(isCovered));
  assert.deepEqual(canonical(rows), canonical(naive[name](period, ['currency'])));
}

for (const [i, sample] of samples.entries()) {
  try {
    check(sample);
  } catch (error) {
    console.log(`reports: FAILED: line ${i + 1}, ${sample.name} from node ${sample.node}`);
    console.log(error.message);
    process.exit(1);
  }
}
const finals = samples.filter((sample) => sample.final).length;
assert.ok(finals > 0, 'the run saved no final report');
console.log(
  `reports: PASSED: ${samples.length - finals} during the run and ${finals} after it`,
  'equal the ledgers',
);
