// A seeded history on two shards is lost and resent in random orders, with a second restore on the
// way. Every balance, debt and hold returns. SEEDS=1-20 runs more histories.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { GAMES } from '../support/providers/games.js';
import { dispute, payment as intent, refund, Stripe } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { seededRandom } from '../support/util.js';
import { backUp, CONFIG, money, PATIENT, payment, restore } from './support.js';

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '1').split('-').map(Number);
const PLAYERS = { ann: 'home', bob: 's2', cy: 's2' };
// Slotegrator delays each retryable error by seconds.
const DIALECTS = Object.entries(GAMES).filter(([name]) => name !== 'slotegrator' || process.env.SEEDS);

/** Each story is a list of attempts, which resolve to whether they were accepted. */
async function storiesOf(home, int) {
  const units = () => 10 + int(90);
  const some = (...attempts) => attempts.filter((_, i) => i === 0 || int(10) < 6);
  const post = (who, path, body) => async () => (await home.nodes[0].request(who, 'POST', path, body)).status < 300;
  const stripe = await new Stripe(home).create(PATIENT);
  const report = (event) => async () => (await stripe.firstResponse((c) => c.deliver(event))).status === 200;
  const stories = [
    (id, player) => some(
      post('provider', '/v1/bets', money(id, player, `${units()}`)),
      post('provider', '/v1/wins', money(`w${id}`, player, `${units()}`, { bet: id })),
      post('provider', '/v1/rollbacks', { id: `r${id}`, player, currency: 'EUR', original: id })),
    (id, player) => some(
      post('gateway', '/v1/withdrawals', payment(id, player, `${units()}`, { resent: true })),
      post('gateway', `/v1/withdrawals/${id}/confirm`, { player })),
    (id, player) => some(
      report(intent(`pi_${id}`, player, 10_000)),
      report(int(2) ? dispute(`dp_${id}`, `pi_${id}`, 10_000) : refund(`re_${id}`, `pi_${id}`, 3000))),
  ];
  for (const [, game] of DIALECTS) {
    const client = await new game.Client(home).create(PATIENT);
    const wallets = {};
    for (const player of Object.keys(PLAYERS)) wallets[player] = await client.launch({ player, currency: 'EUR' });
    stories.push((id, player) => {
      const call = (step, cents) => async () =>
        game.accepted((await client.firstResponse((c) => step(c, wallets[player], id, cents))).body);
      const stake = units() * 100;
      return [call(game.bet, stake), int(10) < 7 ? call(game.win, units() * 150) : call(game.rollback, stake)];
    });
  }
  return stories;
}

for (let seed = FIRST; seed <= LAST; seed++) {
  test(`seed ${seed}`, async (t) => {
    const { int, pick } = seededRandom(seed);
    const site = await startShards(2, { nodes: 1, config: CONFIG });
    t.after(() => site.stop());
    const { home } = site.shards;
    const shards = Object.entries(site.shards);
    const players = Object.keys(PLAYERS);
    const books = () => Promise.all(players.map((player) => home.ok('platform', 'GET', `/v1/players/${player}/balances`)
      .then(({ balances: [{ balance, available, debt }] }) => ({ player, balance, available, debt }))));
    const backUpAll = () => Promise.all(shards.map(([id, cluster]) => backUp(cluster, '--shard', id)));
    const restoreAll = async () => {
      await Promise.all(shards.map(([, cluster]) => restore(cluster)));
      await home.ctlOk('shard', 'repair');
      await home.ctlOk('cluster', 'open', '--resend');
    };
    for (const player of players) await site.addPlayer(player, PLAYERS[player], '100');
    const stories = await storiesOf(home, int);
    await backUpAll();

    const tail = [];
    for (let i = 0; i < 60; i++) {
      for (const attempt of pick(stories)(`t${i}`, pick(players))) {
        if (!(await attempt())) break;
        tail.push(attempt);
      }
    }
    const lost = await books();

    /** Returns those that no retry can help. */
    async function resend(attempts) {
      const left = [];
      for (const queue = [...attempts]; queue.length > 0; ) {
        const [attempt] = queue.splice(int(queue.length), 1);
        if (!(await attempt())) left.push(attempt);
      }
      return left.length < attempts.length ? resend(left) : left;
    }
    await restoreAll();
    await resend(tail.filter(() => int(3) === 0));
    await backUpAll();
    await restoreAll();
    const stuck = await resend(tail);
    t.diagnostic(`${tail.length} transactions, of which ${stuck.length} need a waiver`);
    await home.ctlOk('cluster', 'open', '--resend', '--waive');
    assert.equal((await resend(stuck)).length, 0, await home.ctlOk('cluster', 'rejected'));
    await home.ctlOk('cluster', 'open');
    assert.deepEqual(await books(), lost);
    await home.ctlOk('verify');
  });
}
