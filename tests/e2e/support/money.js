// Short forms of the requests that tests of the money rules send, in EUR and at the provider `demo`.
import assert from 'node:assert/strict';

import { outcome, payment, unique } from '../staff/desk.js';
import { waitFor } from './util.js';

export const DAY_MS = 86_400_000;

export function moneyOf(cluster) {
  const post = (who, path, body) => cluster.request(who, 'POST', `/v1/${path}`, body);
  const send = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
  const read = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
  const update = (player, body) => cluster.request('platform', 'PATCH', `/v1/players/${player}`, body);
  const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
  const release = (player, id, more) => send('platform', `wins/${id}/release`, { provider: 'demo', player, ...more });
  const takeBreak = (player, until) => update(player, { status: 'self_excluded', until, lapses: true });
  const ctl = async (...args) => JSON.parse(await cluster.ctlOk('--json', ...args));
  const lock = (player, withdrawals_locked) => cluster.ok('platform', 'PATCH', `/v1/players/${player}`, { withdrawals_locked, reason: 'check' });
  const hold = async (player, amount) => (await send('gateway', 'withdrawals', payment(player, amount))).id;
  const play = (path, player, amount, more) => send('provider', path, money(player, amount, { round: 'r', ...more }));
  const settle = (player, round, amount, more) =>
    send('platform', `rounds/${round}/settle`, money(player, amount, { provider: 'demo', reason: 'lost', ...more }));
  const finalize = (player) => send('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' });
  const terms = (player, amount, more) => money(player, amount, { wagering: 10, expires_s: 600, ...more });
  const spins = (player, free_spins, more) => terms(player, '0', { max_conversion: '20', free_spins, ...more });
  const statement = async (player) => (await read(`reports/statement?player=${player}&lines=true`)).rows;
  const listedAs = async (player, kind) =>
    (await read(`reports/exceptions?player=${player}&kind=${kind}`)).rows.map(({ amount }) => Number(amount));

  /** [available cash, bonus funds] */
  async function cashAndBonus(player) {
    const [balance] = (await read(`players/${player}/balances`)).balances;
    return [Number(balance?.available ?? 0), Number(balance?.bonus_balance ?? 0)];
  }

  /** [available, debt], after checking that the reports agree with the ledger. */
  async function cashAndDebt(player) {
    const [{ balance, available, debt }] = (await read(`players/${player}/balances`)).balances;
    const [row] = (await read(`reports/players?player=${player}`)).rows;
    const closing = (await statement(player)).at(-1);
    const expected = [balance, balance - available, debt].map(Number);
    assert.deepEqual([row.closing, row.held, row.debt].map(Number), expected);
    assert.deepEqual([closing.cash, closing.held].map(Number), [Number(available), expected[1]]);
    return [Number(available), Number(debt)];
  }

  /** The id of a withdrawal whose confirmation has met a lock. */
  async function refusedHold(player, amount) {
    const id = await hold(player, amount);
    await lock(player, true);
    assert.equal(outcome(await post('gateway', `withdrawals/${id}/confirm`, {})), 'withdrawals_locked');
    return id;
  }

  async function funds(player) {
    const [{ balance, available, debt }] = (await read(`players/${player}/balances`)).balances;
    return { balance: Number(balance), available: Number(available), debt: Number(debt) };
  }

  async function listed(player) {
    const report = `/v1/reports/exceptions?player=${player}`;
    const rows = await waitFor(report, async () => (await cluster.request('auditor', 'GET', report)).body.rows);
    return rows.map(({ kind, amount }) => [kind, Number(amount)]);
  }

  /** The id of a win of 1,000 that is released and withdrawn. The provider's `max_win` must hold it. */
  async function spentWin(player) {
    const { id } = await send('provider', 'wins', money(player, '1000'));
    await release(player, id);
    await send('gateway', `withdrawals/${await hold(player, '1000')}/confirm`, {});
    return id;
  }

  /** One play rolls a win back and pays `amount`. Returns the id of the new win. */
  async function correct(player, original, amount) {
    const steps = [{ type: 'rollback', id: unique('t'), original }, { type: 'win', id: unique('t'), amount }];
    await send('provider', 'plays', { player, currency: 'EUR', steps });
    return steps[1].id;
  }

  return {
    post, send, read, update, ctl, money, play, settle, finalize, release, lock, takeBreak, terms, spins, hold,
    refusedHold, spentWin, correct, funds, cashAndBonus, cashAndDebt, statement, listed, listedAs,
  };
}
