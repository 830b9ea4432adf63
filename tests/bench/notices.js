// How often notices stop honest work, and what they cost.
//
//   node tests/bench/notices.js [SEED] [PLAYERS] [ENTRIES]      (default 1 300 100000)
//
// The first part plays 30 days on a shifted clock. No request repeats another, so every stop is
// needless, unless the player is restricted. The second part times a player with many entries.
import { euros } from '../e2e/staff/desk.js';
import { addStaff } from '../e2e/staff/support.js';
import { fakeClock } from '../e2e/support/clock.js';
import { createCluster } from '../e2e/support/cluster.js';
import { moneyOf } from '../e2e/support/money.js';
import { seededRandom } from '../e2e/support/util.js';

const [seed = 1, nPlayers = 300, nEntries = 100_000] = process.argv.slice(2).map(Number);
const { int, pick } = seededRandom(seed);
const chance = (percent) => int(1000) < percent * 10;
const DEPOSITS = ['10', '20', '20', '25', '30', '50', '50', '100', '200'];
const GOODWILL = ['5', '5', '10', '10', '15', '20', '25', '50'];

const cluster = await createCluster({ nodes: 1 });
cluster.stopsAtNotices = true;
const { post, send, read, update } = moneyOf(cluster);
let ids = 0;
const fields = (player, amount, more) => ({ id: `t${++ids}`, player, currency: 'EUR', amount: `${amount}`, ...more });
const reason = 'ticket';

/** By kind of request: their number, and how many each code has stopped. */
const counts = new Map();
const waiting = [];
const payouts = [];

/** A person reads any notices, and goes on. */
async function ask(kind, who, path, body) {
  let response = await post(who, path, body);
  const row = counts.get(kind) ?? counts.set(kind, { requests: 0, stopped: 0 }).get(kind);
  row.requests++;
  if (response.body.code === 'notices') {
    row.stopped++;
    for (const code of new Set(response.body.notices.filter(({ stops }) => stops).map((each) => each.code))) row[code] = (row[code] ?? 0) + 1;
    response = await post(who, path, { ...body, seen: response.body.seen });
  }
  if (response.status === 202) waiting.push([kind, response.body.approval]);
}

/** A clerk's request, a moment after the page was loaded. */
async function work(kind, player, path, body) {
  const { last_seq: seq = 0 } = await read(`players/${player}`);
  if (chance(20)) await playRounds(player, 2);
  await ask(kind, 'clerk', path, { ...body, reason, since_seq: seq });
}

function playRounds(player, n) {
  const transactions = Array.from({ length: n }, () => {
    const bet = fields(player, pick(['0.2', '0.5', '1', '2']), { type: 'bet', round: `r${ids}` });
    return [bet, fields(player, chance(35) ? pick(['0.4', '1', '2', '5', '10']) : 0, { type: 'win', round: bet.round, bet: bet.id })];
  });
  return send('provider', 'batches', { transactions: transactions.flat() });
}

const stuckBet = (player) => post('provider', 'bets', fields(player, 1, { round: `r${ids}` })).then(({ body }) => body);

/** The percentage of visits that lead to each. */
const TICKETS = [
  [3, (player) => work('correction', player, 'corrections', fields(player, chance(15) ? 150 + int(300) : pick(GOODWILL)))],
  [0.3, (player) => work('correction', player, 'corrections', fields(player, `-${1 + int(9)}`))],
  [1.5, (player) => work('bonus', player, 'bonuses', fields(player, pick(GOODWILL), { wagering: 1, expires_s: 86_400 }))],
  [1, async (player) => {
    const { round } = await stuckBet(player);
    if (round) await work('missing win', player, `rounds/${round}/settle`, fields(player, 1 + int(60), { provider: 'demo' }));
  }],
  [1, async (player) => {
    const { id, round } = await stuckBet(player);
    if (round) await work('void', player, `transactions/${id}/void`, { provider: 'demo' });
  }],
  [0.5, async (player) => {
    const { id } = await send('provider', 'wins', fields(player, 1001 + int(500), { kind: 'jackpot' }));
    await work('release', player, `wins/${id}/release`, { provider: 'demo' });
  }],
  [0.1, (player) => update(player, { status: 'self_excluded' })],
];

async function visit(player) {
  if (chance(45)) await post('gateway', 'deposits', fields(player, pick(DEPOSITS), { gateway: 'bank' }));
  await playRounds(player, 3 + int(10));
  if (chance(8)) await post('crm', 'bonuses', fields(player, 5, { wagering: 1, expires_s: 86_400, reason: 'reload' }));
  if (chance(12)) {
    const { balances: [{ available }] } = await read(`players/${player}/balances`);
    const { status, body } = await post('gateway', 'withdrawals', fields(player, Math.floor(available * pick([0.5, 0.9])), { gateway: 'bank' }));
    if (status === 200) payouts.push(body);
  }
  for (const [percent, ticket] of TICKETS) if (chance(percent)) await ticket(player);
}

/** Three shifts a day. A fifth of the players come on most days, and the others about once a week. */
async function playMonth(clock) {
  const players = Array.from({ length: nPlayers }, (_, n) => `p${n}`);
  for (const player of players) await cluster.addPlayer(player, '40');
  await clock.advance(8 * 86_400);
  for (let shift = 0; shift < 90; shift++) {
    const [requests, holds] = [waiting.splice(0), payouts.splice(0)];
    for (const [n, player] of players.entries()) if (chance(n % 5 === 0 ? 25 : 5)) await visit(player);
    for (const [kind, id] of requests) await ask(`approval: ${kind === 'payout' ? kind : 'other'}`, 'approver', `approvals/${id}/approve`, { reason });
    for (const { id, player, requested } of holds) {
      const { last_seq: seq } = await read(`players/${player}`);
      const [kind, verb] = chance(5) ? ['cancellation', 'cancel'] : ['payout', 'confirm'];
      await ask(kind, requested > 200 ? 'trainee' : 'cashier', `withdrawals/${id}/${verb}`, { player, gateway: 'bank', reason, since_seq: seq });
    }
    await clock.advance(8 * 3600);
  }
}

function printShares() {
  const all = {};
  for (const row of counts.values()) for (const [name, n] of Object.entries(row)) all[name] = (all[name] ?? 0) + n;
  const shares = ({ requests, ...rest }) =>
    ({ requests, ...Object.fromEntries(Object.entries(rest).map(([name, n]) => [name, `${(100 * n / requests).toFixed(1)}%`])) });
  console.table(Object.fromEntries([...counts, ['all', all]].map(([kind, row]) => [kind, shares(row)])));
}

async function timePlayer(player, entries) {
  await cluster.addPlayer(player, '10000000');
  for (let n = 0; n < entries; n += 1000) await playRounds(player, Math.min(500, entries / 2));
  const hold = fields(player, 10, { gateway: 'bank' });
  for (const sender of ['gateway', 'crm']) await send(sender, 'withdrawals', hold); // a back end has its own ids
  const { last_seq: seq } = await read(`players/${player}`);
  for (const [name, path, body] of [
    ['correction', 'corrections', fields(player, 77, { reason })],
    ['payout', `withdrawals/${hold.id}/confirm`, { player, gateway: 'bank' }],
  ]) {
    const times = { unjudged: [], judged: [] };
    let notices;
    for (let run = 0; run < 42; run++) {
      const start = performance.now();
      ({ notices } = await send(run % 2 ? 'cashier' : 'crm', path, { ...body, since_seq: seq, dry_run: true }));
      times[run % 2 ? 'judged' : 'unjudged'].push(performance.now() - start);
    }
    const median = (each) => each.sort((a, b) => a - b)[each.length >> 1].toFixed(1);
    console.log(`${entries} entries, preview of a ${name}: ${median(times.judged)} ms, and ${median(times.unjudged)} ms ` +
      `with a service key; notices: ${notices.map(({ code }) => code).join() || 'none'}`);
  }
}

try {
  const clock = fakeClock(cluster, -38 * 86_400);
  await cluster.start();
  await cluster.seed();
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  const scopes = ['read', 'disputes', 'payments', 'bonuses', 'corrections', 'approve'];
  const rights = { clerk: { allowance: euros('400') }, trainee: { allowance: euros('0') }, cashier: {}, approver: {}, crm: { service: true } };
  for (const [name, more] of Object.entries(rights)) cluster.keys[name] = await addStaff(cluster, name, { scopes, ...more });
  await playMonth(clock);
  printShares();
  for (const entries of nEntries > 0 ? [100, nEntries] : []) await timePlayer(`keen-${entries}`, entries);
} finally {
  await cluster.stop();
}
