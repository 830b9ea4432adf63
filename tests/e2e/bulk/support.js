// Starts, runs and reads bulk jobs through /v1.
import assert from 'node:assert/strict';

import { minor } from '../support/util.js';

export const reason = 'Ticket 9';
export const CHANGES = ['available', 'held', 'bonus', 'debt', 'written_off'];
export const csvOf = (columns, rows) => [columns, ...rows.map((row) => columns.map((name) => row[name] ?? ''))].map((cells) => `${cells.join(',')}\n`).join('');

/** A time that follows every entry so far, and that has passed. */
export async function boundary() {
  const at = Date.now() + 2;
  while (Date.now() <= at) await new Promise((resolve) => setTimeout(resolve, 1));
  return new Date(at).toISOString();
}

export async function rowsOf(cluster, id) {
  const rows = [];
  for (let after = ''; ; ) {
    const page = await cluster.ok('auditor', 'GET', `/v1/bulk-jobs/${id}/rows${after}`);
    rows.push(...page.rows);
    if (page.next === null) return rows;
    after = `?after=${page.next}`;
  }
}

/** The file that `florinctl bulk show --output` saves, with the columns that a job reads. */
export const savedResult = (rows) => csvOf(['player', 'id', 'currency', 'amount', 'state', 'notices'], rows);

export const resultOf = async (cluster, id) => (await cluster.ok('auditor', 'GET', `/v1/bulk-jobs/${id}`)).result;

/** Calls `run` until the job has finished. Resolves to "finished", or to the code of a rejection. */
export async function run(cluster, who, id) {
  for (;;) {
    const { body } = await cluster.request(who, 'POST', `/v1/bulk-jobs/${id}/run`);
    if (body.status !== 'running') return body.code ?? body.status;
  }
}

/** Starts a job that needs no approval, runs it, and resolves to its result. */
export async function complete(cluster, who, job) {
  await cluster.ok(who, 'POST', '/v1/bulk-jobs', { reason, ...job });
  assert.equal(await run(cluster, who, job.id), 'finished');
  return resultOf(cluster, job.id);
}

/** A player's funds in EUR, in minor units. */
export async function fundsOf(cluster, player) {
  const { balances: [eur = {}] } = await cluster.ok('auditor', 'GET', `/v1/players/${player}/balances`);
  const [balance, available, debt, bonus] = [eur.balance, eur.available, eur.debt, eur.bonus_balance].map((amount = '0') => minor(amount));
  return { available, held: balance - available, bonus, debt };
}
