// A round for staff to settle.
import { randomUUID } from 'node:crypto';

import { allRows } from '../reports/support.js';

/** A player of the second shard with 100 EUR, who has staked 10. All requests enter at home. */
export async function openRound(site) {
  const { home } = site;
  const [player, round] = [randomUUID(), randomUUID()];
  const who = { provider: 'demo', player };
  const id = (name) => `${round}.${name}`;
  const play = (path, name, body) =>
    home.ok('provider', 'POST', `/v1/${path}`, { id: id(name), player, currency: 'EUR', ...body });
  const staff = (path, body) =>
    home.request('platform', 'POST', `/v1/${path}`, { ...who, reason: 'ticket', ...body });
  await site.addPlayer(player, 's2', '100');
  await play('bets', 'bet', { amount: '10', round, game: round });
  return {
    player, round, id, play, staff,
    settle: (amount, more) =>
      staff(`rounds/${round}/settle`, { id: id('s'), currency: 'EUR', amount, ...more }),
    read: () => home.ok('platform', 'GET', `/v1/rounds/${round}`),
    exceptions: async () =>
      (await allRows(home, 'exceptions', { stuck_after_s: 0 }))
        .filter((row) => row.player === player)
        .map((row) => [row.kind, +row.amount]),
  };
}
