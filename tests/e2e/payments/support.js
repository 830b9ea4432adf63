// Reads the list of payments, and works out from the ledger what the list should hold.
import assert from 'node:assert/strict';

import { minor } from '../support/util.js';

export const TYPES = ['deposit', 'unallocated', 'withdrawal', 'withdrawal_confirm', 'withdrawal_cancel', 'withdrawal_return',
  'refund', 'chargeback', 'reversal'];

export const pathOf = (query) =>
  `/v1/payments?${new URLSearchParams(Object.entries(query).filter(([, value]) => value !== undefined))}`;

/** The rows of all pages. `between` runs after each page but the last. */
export async function listPayments(cluster, query, between = () => {}) {
  const rows = [];
  for (let after; ; await between()) {
    const page = await cluster.ok('auditor', 'GET', pathOf({ ...query, after }));
    assert.ok(page.payments.length <= (query.limit ?? 100));
    assert.equal('searched_to' in page, page.next !== null);
    rows.push(...page.payments);
    if ((after = page.next) === null) return rows;
  }
}

/** The payment entries of all shards, each with its `shard`. */
export async function paymentEntries(site) {
  const ledgers = await Promise.all(Object.keys(site.shards).map(async (shard) =>
    (await site.ledger(shard)).map((entry) => ({ ...entry, shard }))));
  return ledgers.flat().filter(({ type, imported, adopted }) => TYPES.includes(type) && !imported && !adopted);
}

const sideOf = ({ postings }, side) =>
  postings.filter((posting) => posting[side].startsWith('gateway:')).reduce((total, { amount }) => total + minor(amount), 0n);

export const placeOf = ({ shard, seq }) => `${shard} ${seq}`;

/** The rows must be those entries, newest first. */
export function assertLists(rows, entries, what) {
  assert.deepEqual(rows.map(placeOf).sort(), entries.map(placeOf).sort(), what);
  const byPlace = new Map(entries.map((entry) => [placeOf(entry), entry]));
  for (const [i, row] of rows.entries()) {
    const entry = byPlace.get(placeOf(row));
    for (const name of ['at', 'outcome', 'id', 'original', 'player', 'gateway', 'currency']) {
      assert.equal(row[name], entry[name] || undefined, `${what}: ${name} of ${placeOf(row)}`);
    }
    assert.deepEqual([minor(row.paid_in), minor(row.paid_out), row.requested, row.principal],
      [sideOf(entry, 'debit'), sideOf(entry, 'credit'), entry.requested ?? entry.amount, entry.actor ?? entry.provider], what);
    if (entry.player) assert.equal(row.type, entry.type, what);
    const newer = rows[i - 1];
    assert.ok(!newer || newer.at > row.at || (newer.at === row.at && (newer.shard !== row.shard || newer.seq > row.seq)), what);
  }
}

/** Bets that cost little to send, to put windows without payments into a ledger. */
export async function addBets(cluster, player, count) {
  for (let sent = 0; sent < count; sent += 500) {
    const transactions = Array.from({ length: Math.min(500, count - sent) }, () =>
      ({ type: 'bet', id: crypto.randomUUID(), player, currency: 'EUR', amount: '0' }));
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
}
