// Every dialect under its provider's retry rules while leaders are killed. Each provider keeps its
// own books from the responses it sees, and the ledger must agree with them.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startCluster } from '../support/cluster.js';
import { ALL_PROVIDERS } from '../support/providers/games.js';
import { Stripe, dispute, payment, refund } from '../support/providers/stripe.js';
import { minor, seededRandom, waitFor } from '../support/util.js';

const KILLS = Number(process.env.KILLS ?? 3);
const PLAYERS = 3;
const random = seededRandom(process.env.SEED ?? 1);

// A bet is rolled back after `betAttempts`; other calls get `attempts`. Evolution publishes no
// figures, QTech no schedule, and Stripe no time-out. The pauses between attempts are shortened.
const RULES = {
  hub88: { timeoutMs: 1000, betAttempts: 4, attempts: 500 },
  evolution: { timeoutMs: 2000, betAttempts: 2, attempts: 100 },
  slotegrator: { timeoutMs: 3000, betAttempts: 1, attempts: 34 },
  beexar: { timeoutMs: 15_000, betAttempts: 4, attempts: 500 },
  qtech: { timeoutMs: 5000, betAttempts: 2, attempts: 100 },
  sportsbook: { timeoutMs: 5000, betAttempts: 2, attempts: 100 },
  stripe: { timeoutMs: 10_000, attempts: 100 },
};

const cluster = await startCluster({ config: { request_timeout: '1s' } });
const ended = new AbortController();
after(() => {
  ended.abort();
  return cluster.stop();
});

class GaveUp extends Error {}

/** The client with a provider's patience. A request that timed out may still be applied. */
function withRetries(client, timeoutMs, attempts) {
  async function post(route, fields, headers) {
    for (let n = 0; n < attempts; n++) {
      await sleep(Math.min(20 * n * n, 4000));
      ended.signal.throwIfAborted();
      const sent = client.attempt(route, fields, headers).catch(() => null);
      const response = await Promise.race([sent, sleep(timeoutMs, null, { ref: false })]);
      const lost = random.int(20) === 0;
      if (response && !lost && response.status < 500 && !client.isRetryable(response)) return response;
    }
    throw new GaveUp(`${client.dialect.name} ${route}`);
  }
  return Object.assign(Object.create(client), { post });
}

class Studio {
  completed = 0;
  abandoned = 0;
  wallets = [];

  async open(name) {
    const { timeoutMs, betAttempts, attempts } = RULES[name];
    this.game = ALL_PROVIDERS[name];
    this.client = await new this.game.Client(cluster).create();
    this.betting = withRetries(this.client, timeoutMs, betAttempts);
    this.settling = withRetries(this.client, timeoutMs, attempts);
    for (let i = 0; i < PLAYERS; i++) {
      this.wallets.push({ ...(await this.client.newWallet('100000')), cents: 10_000_000 });
    }
    return this;
  }

  /** Players have ample money, so a rejection can only be a mistranslated failure. */
  async call(action, ...args) {
    const body = await this.game[action](action === 'bet' ? this.betting : this.settling, ...args);
    assert.ok(this.game.accepted(body), `${action}: ${JSON.stringify(body)}`);
  }

  async play(wallet) {
    const [id, stake, prize] = [randomUUID(), 1 + random.int(500), 1 + random.int(500)];
    try {
      await this.call('bet', wallet, id, stake);
    } catch (error) {
      if (!(error instanceof GaveUp)) throw error;
      this.abandoned++;
      return this.call('rollback', wallet, id, stake);
    }
    if (random.int(5) === 0) return this.call('rollback', wallet, id, stake);
    await this.call('win', wallet, id, prize);
    wallet.cents += prize - stake;
    this.completed++;
  }
}

class Gateway {
  completed = 0;
  wallets = Array.from({ length: PLAYERS }, () => ({ player: randomUUID(), cents: 0 }));

  async open() {
    const { timeoutMs, attempts } = RULES.stripe;
    this.client = withRetries(await new Stripe(cluster).create(), timeoutMs, attempts);
    for (const { player } of this.wallets) await cluster.addPlayer(player);
    return this;
  }

  /** The events of one payment are delivered concurrently, so in any order. */
  async play(wallet) {
    const [pi, other] = [`pi_${randomUUID()}`, randomUUID()];
    const [paid, part] = [500 + random.int(500), 1 + random.int(500)];
    const [taken, ...events] = random.pick([
      [0, payment(pi, wallet.player, paid)],
      [part, refund(other, pi, part, 'pending'), refund(other, pi, part)],
      [0, refund(other, pi, part, 'pending'), refund(other, pi, part, 'failed')],
      [part, dispute(other, pi, part)],
      [0, dispute(other, pi, part), dispute(other, pi, part, 'funds_reinstated')],
    ]);
    events.push(payment(pi, wallet.player, paid));
    const statuses = await Promise.all(events.map((event) => this.client.deliver(event)));
    assert.deepEqual(new Set(statuses), new Set([200]));
    wallet.cents += paid - taken;
    this.completed++;
  }
}

const studios = await Promise.all(Object.keys(ALL_PROVIDERS).map((name) => new Studio().open(name)));
const parties = [...studios, await new Gateway().open()];

function increase(group, counter) {
  const before = group.map((party) => party[counter]);
  const increased = () => group.every((party, i) => party[counter] > before[i]);
  return waitFor(`more ${counter} rounds`, () => ended.signal.aborted || increased());
}

async function killLeader() {
  const leader = await cluster.leader();
  await leader.kill();
  await increase(parties, 'completed');
  ended.signal.throwIfAborted();
  await leader.start().ready();
}

/** The leader dies with uncommitted bets, and every studio gives up on one before a quorum is back. */
async function loseQuorum() {
  const leader = await cluster.leader();
  const followers = cluster.nodes.filter((node) => node !== leader);
  await Promise.all(followers.map((node) => node.kill()));
  const recovery = increase(studios, 'abandoned').then(async () => {
    ended.signal.throwIfAborted();
    followers[0].start();
    await leader.kill();
    await leader.start().ready(); // it has the longer log, so those bets commit now
    await followers[1].start().ready();
  });
  await Promise.all([recovery, ...parties.map((party) => party.play(party.wallets[0]))]);
}

test("every provider's books equal the ledger after leaders are killed", async (t) => {
  let playing = true;
  async function keepPlaying(party, wallet) {
    while (playing) await party.play(wallet);
  }
  async function injectFaults() {
    await increase(parties, 'completed');
    for (let i = 0; i < KILLS; i++) await killLeader();
    await loseQuorum();
    await increase(parties, 'completed');
    playing = false;
  }
  const players = parties.flatMap((party) => party.wallets.map((w) => keepPlaying(party, w)));
  await Promise.all([injectFaults(), ...players]);

  for (const { client, game, wallets, completed, abandoned = 0 } of parties) {
    const { name } = client.dialect;
    t.diagnostic(`${name}: ${completed} completed, ${abandoned} abandoned`);
    for (const wallet of wallets) {
      const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${wallet.player}/balances`);
      assert.equal(minor(balances[0].balance), BigInt(wallet.cents) * 1000n, name);
      if (game) assert.equal(game.cents(await client.balance(wallet)), wallet.cents, name);
    }
  }
  await cluster.ctlOk('ledger', '--verify');
});
