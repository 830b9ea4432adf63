// Helpers for the tests and benchmarks of reconciliation, export and import.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';

import { seededRandom } from '../support/util.js';

export const HEADER = 'id,type,player,currency,amount,time';

/** The text's bytes in an encoding that iconv knows. */
export const encode = (text, encoding) => execFileSync('iconv', ['-f', 'UTF-8', '-t', encoding], { input: text });

/** Sends `count` transactions in batches; `make(i)` builds one. */
export async function book(cluster, count, make, who = 'provider') {
  for (let start = 0; start < count; start += 4000) {
    const length = Math.min(4000, count - start);
    const transactions = Array.from({ length }, (_, i) => make(start + i));
    const { results } = await cluster.ok(who, 'POST', '/v1/batches', { transactions });
    assert.deepEqual(results.filter((result) => result.status !== 200).slice(0, 1), []);
  }
}

/** Edge detection is off unless asked for, so that results do not depend on the time of day. */
export function upload(cluster, parameters, statement, path = '/v1/reconciliations') {
  const query = new URLSearchParams({ cutoff_s: 0, ...parameters });
  const body = Array.isArray(statement) ? statement.join('\n') : statement;
  return cluster.request('auditor', 'POST', `${path}?${query}`, body, {
    'content-type': 'text/csv',
  });
}

export async function reconcile(cluster, parameters, statement) {
  const response = await upload(cluster, parameters, statement);
  assert.equal(response.status, 200, response.text);
  return response.body ?? response.text;
}

export const brief = (result) => result.differences.map((d) => `${d.kind} ${d.id ?? d.round}`);

/** The i-th transaction of a generated ledger. Ids are scattered, as UUIDs are. */
export const generated = (i) => ({
  type: i % 3 === 2 ? 'win' : 'bet',
  id: `${(Math.imul(i, 2654435761) >>> 0).toString(16)}-0000-4000-8000-${String(i).padStart(12, '0')}`,
  player: `p${i % 10}`,
  currency: 'EUR',
  amount: `${1 + (i % 7)}.${10 + (i % 90)}`,
});

/** A statement of `count` generated transactions, booked from `firstSeq`, with 100 differences. */
export function plantDifferences(count, firstSeq) {
  const random = seededRandom(count);
  const time = new Date().toISOString();
  const planted = new Map();
  while (planted.size < 100) planted.set(random.int(count), planted.size % 5);
  const lines = [HEADER];
  const listed = [];
  const omitted = [];
  const add = (t) => lines.push([t.id, t.type, t.player, t.currency, t.amount, time].join());
  for (let i = 0; i < count; i++) {
    const t = generated(i);
    const seq = firstSeq + i;
    const plant = planted.get(i);
    if (plant === 0) omitted.push(['missing_in_file', undefined, seq]);
    else if (plant === 1) listed.push(['mismatched', add({ ...t, amount: `${t.amount}001` }), seq]);
    else if (plant === 2) listed.push(['mismatched', add({ ...t, player: 'other' }), seq]);
    else add(t);
    if (plant === 3) listed.push(['duplicated', add(t), seq]);
    if (plant === 4) listed.push(['missing_in_ledger', add({ ...t, id: `x${i}` }), undefined]);
  }
  const check = ({ differences }) =>
    assert.deepEqual(
      differences.map((d) => [d.kind, d.line, d.seq]),
      [...listed, ...omitted],
    );
  return { text: lines.join('\n'), check };
}
