// A casino moves in with its open bets. One cluster plays a whole random history through every game
// dialect and Stripe. At a random point its players and open transactions are imported into two
// shards, which then get every further request too, and must answer and book alike.
//
// SEEDS=1-50 runs other histories, and STEPS=1000 longer ones.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { allRows } from '../../reports/support.js';
import { startCluster } from '../../support/cluster.js';
import { startShards } from '../../support/shards.js';
import { minor, seededRandom } from '../../support/util.js';
import { COUNTERPARTS, PROVIDERS } from './counterparts.js';
import { History } from './history.js';

const [FIRST_SEED, LAST_SEED = FIRST_SEED] = (process.env.SEEDS ?? '1-2').split('-').map(Number);
const STEPS = Number(process.env.STEPS ?? 400);
const GGR_COLUMNS = ['bets', 'wins', 'promo_wins', 'ggr', 'bet_count', 'win_count', 'rollback_count'];
const currency = 'EUR';

// No limit period ends in these zones while the test runs.
const ZONES = ['UTC', 'Asia/Seoul', 'America/Phoenix', 'Asia/Kolkata'].filter((timeZone) => {
  const hour = Number(new Date().toLocaleString('en-GB', { timeZone, hour: 'numeric', hourCycle: 'h23' }));
  return hour < 21;
});

const [old, site] = await Promise.all([startCluster({ nodes: 1 }), startShards(2, { nodes: 1 })]);
after(() => Promise.all([old.stop(), site.stop()]));

/** One cluster as the counterparts of one history see it. */
class Wallet {
  clients = {};
  tokens = new Map();

  constructor(cluster, seed) {
    this.cluster = cluster;
    this.seed = seed;
  }

  async connect() {
    for (const [name, { Client }] of Object.entries(COUNTERPARTS)) {
      this.clients[name] = await new Client(this.cluster, `${name}-${this.seed}`).create();
    }
    return this;
  }

  async launch(player) {
    for (const name of Object.keys(PROVIDERS)) {
      this.tokens.set(`${name} ${player}`, (await this.clients[name].launch({ player, currency })).token);
    }
  }

  /** Sends the request under a token that `issuer` gave out. */
  send({ story: { counterpart, player }, transaction }, issuer = this) {
    const token = issuer.tokens.get(`${counterpart} ${player}`);
    return COUNTERPARTS[counterpart].send(this.clients[counterpart], { player, currency, token }, transaction);
  }

  async account(player) {
    const read = (path) => this.cluster.ok('platform', 'GET', `/v1/players/${player}${path}`);
    const [{ limits, time_zone }, { balances }] = await Promise.all([read(''), read('/balances')]);
    const [{ balance = '0.00000', debt = '0.00000' } = {}] = balances;
    const name = ({ kind, period }) => `${kind} ${period}`;
    return { balance, debt, time_zone, limits: limits.sort((a, b) => name(a).localeCompare(name(b))) };
  }

  /** The report's totals for this history's players, in minor units. */
  async totals(report, columns, groups = []) {
    const day = (offset) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
    const query = { from: day(-1), to: day(1), segment: `seed-${this.seed}`, group_by: [...groups, 'currency'].join() };
    const rows = await allRows(this.cluster, report, query);
    const name = (row, column) => [report, ...groups.map((group) => row[group]), column].join(' ');
    const cells = rows.flatMap((row) => columns.map((column) => [name(row, column), minor(String(row[column]))]));
    return Object.fromEntries(cells.filter(([, value]) => value !== 0n));
  }

  async flows() {
    return {
      ...(await this.totals('ggr', GGR_COLUMNS, ['provider'])),
      ...(await this.totals('payments', ['deposits', 'deposit_count', 'refunds', 'chargebacks'])),
    };
  }

  stocks() {
    return this.totals('liability', ['closing', 'debt', 'open_stakes']);
  }
}

/** A player who has lost 1,000, because the API shows no profit as a negative use of a loss limit. */
async function register({ int, pick }, wallet, player) {
  const post = (who, path, body) => old.ok(who, 'POST', `/v1/${path}`, body);
  await post('platform', 'players', { id: player, segment: `seed-${wallet.seed}`, time_zone: pick(ZONES) });
  await old.addPlayer(player, String(1000 + pick([1, 30, 200])));
  await post('provider', 'bets', { id: player, player, currency, amount: '1000' });
  const limits = ['deposit', 'net_deposit', 'stake', 'loss'].map((kind) => {
    const amount = String(int(4) ? 100_000 : 1300 + int(200));
    return { kind, period: pick(['day', 'week', 'month']), currency, amount };
  });
  await old.ok('platform', 'PATCH', `/v1/players/${player}`, { limits });
  await wallet.launch(player);
}

async function importRows(what, rows, options) {
  const { results } = await site.home.ok('platform', 'POST', `/v1/imports/${what}`, { [what]: rows, ...options });
  assert.equal(results.length, rows.length);
  assert.deepEqual(results.flatMap((result, i) => (result.code ? [[rows[i], result]] : [])), []);
  return results;
}

function rowsOf({ counterpart, player, booked }, wallet) {
  const owner = { [counterpart in PROVIDERS ? 'provider' : 'gateway']: wallet.clients[counterpart].id };
  const at = new Date().toISOString();
  return booked.flatMap(COUNTERPARTS[counterpart].row).map((row) => ({ ...row, ...owner, player, currency, at }));
}

async function moveIn(history, from, to) {
  const segment = `seed-${to.seed}`;
  const players = [];
  for (const id of history.players) {
    const { balance, debt, time_zone, limits } = await from.account(id);
    const used = limits.map(({ kind, period, used: amount }) => ({ kind, period, amount }));
    const usage = { at: new Date().toISOString(), used };
    const unused = limits.map((limit) => ({ ...limit, used: undefined }));
    players.push({ id, segment, currency, balance, debt, time_zone, usage, limits: unused });
  }
  const stories = history.stories.map((story) => rowsOf(story, to));
  // Each shard gets half of the players. The second request repeats the first half, as after an interruption.
  for (const [shard, other, count] of [['home', 's2', players.length / 2], ['s2', 'home', players.length]]) {
    await site.home.ctlOk('shard', 'weight', shard, 100);
    await site.home.ctlOk('shard', 'weight', other, 0);
    await importRows('players', players.slice(0, count), { existing: shard === 's2' });
  }
  for (const repeats of [false, true]) {
    for (let i = 0; i < stories.length; i += 50) {
      const results = await importRows('transactions', stories.slice(i, i + 50).flat());
      assert.ok(results.every(({ replayed }) => replayed === repeats));
    }
  }
  for (const player of history.players) await to.launch(player);
}

/** Notes a request that took effect. Stripe's 200 does not tell whether a limit refused a deposit. */
async function note(wallet, { story, transaction, isRetry }, status) {
  const { booked, repeated = [] } = COUNTERPARTS[story.counterpart];
  if (isRetry) return assert.ok([...booked, ...repeated].includes(status), `a retry got ${status}`);
  if (!booked.includes(status)) return;
  if (transaction.type === 'deposit') {
    const path = `/v1/transactions/${encodeURIComponent(transaction.id)}?gateway=${wallet.clients.stripe.id}`;
    if ((await wallet.cluster.ok('platform', 'GET', path)).outcome !== 'applied') return;
  }
  story.booked.push(transaction);
}

function add(a, b) {
  const sums = Object.keys({ ...a, ...b }).map((name) => [name, (a[name] ?? 0n) + (b[name] ?? 0n)]);
  return Object.fromEntries(sums.filter(([, value]) => value !== 0n));
}

for (let seed = FIRST_SEED; seed <= LAST_SEED; seed++) {
  test(`seed ${seed}: the history ends alike with and without the move`, async (t) => {
    const random = seededRandom(seed);
    const [whole, moved] = await Promise.all([old, site.home].map((cluster) => new Wallet(cluster, seed).connect()));
    const history = new History(random, Array.from({ length: 6 }, (_, i) => `player-${seed}-${i}`));
    for (const player of history.players) await register(random, whole, player);

    const cut = Math.floor(STEPS / 4) + random.int(Math.floor(STEPS / 2));
    for (let step = 0; step < cut; step++) {
      const request = history.next();
      await note(whole, request, await whole.send(request));
    }
    history.finishSome();
    await moveIn(history, whole, moved);
    const before = await whole.flows();
    const imported = new Map(history.stories.map((story) => [story, story.booked.length]));
    for (const player of history.players) assert.deepEqual(await moved.account(player), await whole.account(player));
    assert.deepEqual(await moved.flows(), {});
    assert.deepEqual(await moved.stocks(), await whole.stocks());

    async function playOnBoth(request) {
      const { story, transaction, isRetry } = request;
      const needsSession = transaction.type === 'bet' && !isRetry;
      const issuer = !needsSession && random.int(2) ? whole : moved;
      const [expected, status] = await Promise.all([whole.send(request), moved.send(request, issuer)]);
      const [wanted, account] = await Promise.all([whole.account(story.player), moved.account(story.player)]);
      try {
        assert.deepEqual({ status, ...account }, { status: expected, ...wanted });
      } catch (error) {
        const lines = [...story.booked, transaction].map((each) => JSON.stringify(COUNTERPARTS[story.counterpart].row(each)));
        lines.splice(imported.get(story) ?? 0, 0, 'the cut');
        lines.push(JSON.stringify({ counterpart: story.counterpart, isRetry, hasOldToken: issuer === whole }));
        for (const line of lines) t.diagnostic(line);
        throw error;
      }
      await note(whole, request, status);
    }
    for (let step = cut; step < STEPS; step++) await playOnBoth(history.next());
    for (const [story, count] of imported) {
      for (const transaction of story.booked.slice(0, count)) await playOnBoth({ story, transaction, isRetry: true });
    }

    assert.deepEqual(add(before, await moved.flows()), await whole.flows());
    assert.deepEqual(await moved.stocks(), await whole.stocks());
  });
}

test('both shards have imported transactions, and verify', async () => {
  for (const shard of Object.keys(site.shards)) {
    assert.ok((await site.ledger(shard)).some(({ imported, type }) => imported && type === 'bet'));
    await site.home.ctlOk('verify', '--shard', shard);
    await site.home.ctlOk('ledger', '--verify', '--shard', shard);
  }
});
