// Two copies of a player trade in one month, and are merged in the next.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { listPayments } from '../payments/support.js';
import { restoreInto } from '../shards/restoring.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { minor } from '../support/util.js';
import { secondsUntil } from './compare.js';
import { allRows } from './support.js';

// Malta's clocks went forward on 31 March 2024.
const tz = 'Europe/Malta';
const MARCH = { from: '2024-03-01', to: '2024-03-31', tz };
const APRIL = { from: '2024-04-01', to: '2024-04-30', tz };

const options = { nodes: 1, config: { initial_feature_level: 3 } };
const home = await createCluster(options);
const [node] = home.nodes;
const clocks = [];
const startS = secondsUntil('03-29T12:00', Date.now());
const prepare = (cluster) => clocks.push(fakeClock(cluster, startS));
const site = new Deployment(home, options);
after(() => site.stop());
prepare(home);
await home.start();
await home.seed();
const s2 = await site.startCandidate({ prepare });
await site.addShard('s2', s2);

async function advanceTo(time) {
  for (const clock of clocks) clock.set(secondsUntil(time, Date.now()));
  for (const shard of ['home', 's2']) {
    await home.ok('operator', 'POST', `/v1/cluster/clock/confirm?shard=${shard}`, { time: clocks[0].now() });
  }
}
async function backUp(cluster, shard, name) {
  await cluster.ctlOk('backup', home.path(name), '--shard', shard);
  return home.path(name);
}
const repair = () => home.ctlOk('shard', 'repair', '--timeout', '90s');
const money = (who, path, id, amount, more) =>
  home.ok(who, 'POST', `/v1/${path}`, { id, player: 'ann', currency: 'EUR', amount, ...more });
const withdraw = (id, amount, more) => money('platform', 'withdrawals', id, amount, { gateway: 'bank', ...more });
async function createOn(shard) {
  await home.ctlOk('player', 'add', 'ann', '--shard', shard, '--segment', 'malta');
  await money('platform', 'deposits', 'both', '1000', { gateway: 'bank' });
  await withdraw('late', '30', { expires_s: DAY_S });
}

const empty = [await backUp(home, 'home', 'home.backup'), await backUp(s2, 's2', 's2.backup')];
await createOn('s2');
await home.ok('platform', 'POST', '/v1/withdrawals/late/confirm');
await money('platform', 'corrections', 'gift', '7', { reason: 'r', category: 'goodwill' });
await money('provider', 'bets', 'open', '11', { round: 'open', game: 'dice' });
await money('provider', 'bets', 'settled', '2', { round: 'settled' });
await money('platform', 'rounds/settled/settle', 's', '5', { provider: 'demo', reason: 'r' });
await withdraw('expired', '20', { expires_s: DAY_S });
await withdraw('pending', '40', { no_expiry: true });
const stray = await backUp(s2, 's2', 'stray.backup');
await restoreInto(home, empty[0], []);
await restoreInto(s2, empty[1], []);
await repair();
await createOn('home');
await restoreInto(s2, stray, []);
await repair();

await advanceTo('03-31T22:01');
const month = async (period) => {
  const reports = { statement: await allRows(node, 'statement', { ...period, player: 'ann' }) };
  for (const name of ['ggr', 'payments', 'liability', 'players', 'journal', 'trial-balance']) {
    reports[name] = await allRows(node, name, period);
  }
  return reports;
};
const closed = await month(MARCH);
await home.ctlOk('shard', 'merge', 'ann', '--reason', 'restore', '--timeout', '90s');
const april = await month(APRIL);
const numbers = (row, ...names) => names.map((name) => Number(row[name]));
const sum = (rows, name) => rows.reduce((total, row) => total + minor(row[name]), 0n);

test('a merge does not change a closed month', async () => {
  assert.deepEqual(numbers(closed.liability.at(-1), 'held', 'pending_withdrawals', 'open_stakes'), [40, 40, 11]);
  assert.deepEqual(await month(MARCH), closed);
  for (const { nodes: [rebuilt] } of [home, s2]) {
    await rebuilt.stop();
    rmSync(`${rebuilt.dataDir}/reports`, { recursive: true });
    await rebuilt.start().ready();
  }
  assert.deepEqual(await month(MARCH), closed);
});

test('open items count once, and an expired withdrawal is listed until it is confirmed', async () => {
  assert.deepEqual(numbers(april.liability[0], 'closing', 'held', 'pending_withdrawals', 'open_stakes'), [969, 40, 40, 11]);
  const expired = await allRows(node, 'exceptions', { kind: 'expired_hold' });
  assert.deepEqual(expired.map((row) => row.id), ['expired']);
});

test('an adopted correction is not booked to its category again', () => {
  // An offset takes the deposit of both copies out of the gateway's account once.
  const accounts = ['gateways:bank', 'house:adjustment', 'house:adjustment:merge_deposit', 'players'];
  assert.deepEqual(april.journal.map((row) => row.account), accounts);
  assert.deepEqual(numbers(april.journal[0], 'debit', 'credit'), [0, 1000]);
  assert.equal(sum(april.journal, 'debit'), sum(april.journal, 'credit'));
});

test('the list of payments has the offset but no copies, and adds up to the report in both months', async () => {
  for (const [period, { payments }] of [[MARCH, closed], [APRIL, april]]) {
    const rows = await listPayments(home, period);
    assert.equal(sum(rows, 'paid_in') - sum(rows, 'paid_out'), sum(payments, 'net'), period.from);
  }
  const [offset, ...others] = (await listPayments(home, APRIL)).filter(({ type }) => type !== 'withdrawal_cancel');
  assert.deepEqual([offset.type, offset.gateway, ...numbers(offset, 'paid_in', 'paid_out'), others], ['correction', 'bank', 0, 1000, []]);
  assert.deepEqual(await listPayments(home, { from: MARCH.from, type: 'correction', gateway: 'bank' }), [offset]);
  const found = await home.ok('auditor', 'GET', `/v1/transactions/${offset.id}?player=ann&gateway=bank`);
  assert.equal(found.seq, offset.seq);
});

test('a statement marks adopted entries, and runs from one closing balance to the next', async () => {
  const lines = await allRows(node, 'statement', { player: 'ann', lines: true });
  for (const name of ['cash', 'held']) assert.equal(sum(lines, `${name}_change`), minor(lines.at(-1)[name]));
  const [opening, ...entries] = april.statement;
  const closing = entries.pop();
  assert.equal(opening.balance, closed.statement.at(-1).balance);
  assert.equal(minor(opening.balance) + sum(entries, 'amount'), minor(closing.balance));
  const open = entries.find((row) => row.id === 'open');
  assert.deepEqual([open.kind, open.game, Number(open.amount)], ['adopted', 'dice', -11]);
});
