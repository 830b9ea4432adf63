// The requests that the tests of feature level 7 share. The provider `demo` holds wins above 500 EUR.
import { payment, unique } from '../staff/desk.js';
import { waitFor } from '../support/util.js';

export const DAY_MS = 86_400_000;

export function moneyOf(cluster) {
  const post = (who, path, body) => cluster.request(who, 'POST', `/v1/${path}`, body);
  const send = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
  const read = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
  const update = (player, body) => cluster.request('platform', 'PATCH', `/v1/players/${player}`, body);
  const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
  const release = (player, id, more) => send('platform', `wins/${id}/release`, { provider: 'demo', player, ...more });
  const takeBreak = (player, until) => update(player, { status: 'self_excluded', until, lapses: true });

  async function funds(player) {
    const [{ balance, available, debt }] = (await read(`players/${player}/balances`)).balances;
    return { balance: Number(balance), available: Number(available), debt: Number(debt) };
  }

  async function listed(player) {
    const report = `/v1/reports/exceptions?player=${player}`;
    const rows = await waitFor(report, async () => (await cluster.request('auditor', 'GET', report)).body.rows);
    return rows.map(({ kind, amount }) => [kind, Number(amount)]);
  }

  /** The id of a win of 1,000 that is released and withdrawn. */
  async function spentWin(player) {
    const { id } = await send('provider', 'wins', money(player, '1000'));
    await release(player, id);
    await send('gateway', `withdrawals/${(await send('gateway', 'withdrawals', payment(player, '1000'))).id}/confirm`, {});
    return id;
  }

  /** One play rolls a win back and pays `amount`. Returns the id of the new win. */
  async function correct(player, original, amount) {
    const steps = [{ type: 'rollback', id: unique('t'), original }, { type: 'win', id: unique('t'), amount }];
    await send('provider', 'plays', { player, currency: 'EUR', steps });
    return steps[1].id;
  }

  return { post, send, read, update, money, release, takeBreak, funds, listed, spentWin, correct };
}
