// A player's statement: its lines for one history, and its sums for random ones. SEED=n chooses other traffic.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { minor, seededRandom } from '../support/util.js';
import { secondsUntil } from './compare.js';
import { assertLinesAddUp, figuresOf } from './statement-lines.js';
import { playStory } from './statement-story.js';
import { allRows, getReport } from './support.js';
import { Traffic } from './traffic.js';

const SEED = process.env.SEED ?? 1;
const OPERATOR = '=Île & "Sons", Ltd';

// Only level 9 writes off, which is one kind of line.
const cluster = await createCluster({ level9: true, config: { operator_name: OPERATOR } });
const clock = fakeClock(cluster, secondsUntil('05-01T10:01', Date.now()));
const now = () => Date.parse(clock.now());
after(() => cluster.stop());
await cluster.start();
await cluster.seed();
await playStory(cluster, 'ilse', () => clock.advance(86_400));

test('each thing that happened has its own line', async () => {
  const rows = await assertLinesAddUp(cluster, { player: 'ilse' }, 2);
  const changes = (row) => [row.cash_change, row.held_change, row.bonus_change, row.debt_change].map(Number);
  assert.deepEqual(rows.slice(1, -1).map((row) => [row.id, row.line, ...changes(row)].join(' ')).slice(1), [
    'dep-1 deposit 100 0 0 0',
    'welcome grant 0 0 38 0',
    'bet-1 stake 0 0 -30 0',
    'win-1 win 0 0 30 0',
    'bet-2 stake 0 0 -8 0', 'bet-2 conversion 25 0 -25 0', 'bet-2 cap 0 0 -5 0',
    'reload grant 0 0 10 0',
    'out-1 withdrawal_request -50 50 0 0', 'out-1 forfeit 0 0 -10 0',
    'out-1 withdrawal_expiry 50 -50 0 0',
    'weekend grant 0 0 10 0',
    'bet-3 stake 0 0 -10 0',
    'bet-4 stake -10 0 0 0',
    'win-3 win 20 0 20 0',
    'undo-1 stake_return 10 0 0 0', 'undo-1 split -20 0 20 0',
    'bet-5 stake 0 0 -25 0',
    'undo-2 win_cancellation 0 0 -40 0', 'undo-2 cover 0 0 25 0',
    'win-4 win 0 0 30 0', 'win-4 cover 0 0 -25 0',
    'weekend:end bonus_expiry 0 0 -5 0',
    'bet-6 stake -5 0 0 0',
    'case-17:settle win 20 0 0 0',
    'win-5 win 25 0 0 0', 'win-5 advance -20 0 0 0',
    'bet-7 stake -5 0 0 0',
    'win-6 win 1700 0 0 0', 'win-6 hold -1700 1700 0 0',
    'win-6:release release 1700 -1700 0 0',
    'out-2 withdrawal_request -1800 1800 0 0',
    'out-2:confirm withdrawal 0 -1750 0 0', 'out-2:confirm withdrawal_return 50 -50 0 0',
    'out-3 withdrawal_request -40 40 0 0',
    'out-3:cancel withdrawal_return 40 -40 0 0',
    'bet-8 stake -100 0 0 0',
    'undo-3 win_cancellation -1700 0 0 0', 'undo-3 write_off 1690 0 0 0',
    'cb-1 chargeback -60 0 0 0', 'cb-1 debt 60 0 0 60',
    'dep-2 deposit 900 0 0 0', 'dep-2 repayment -60 0 0 -60',
    'cb-1:reverse chargeback 60 0 0 0',
    'ref-1 refund -15 0 0 0',
    'fix-1 correction 5 0 0 0',
    'adj-1 adjustment -2 0 0 0',
    'bet-9 stake -8 0 0 0',
    'win-8 win 1200 0 0 0', 'win-8 hold -1200 1200 0 0',
    'out-4 withdrawal_request -800 800 0 0',
    'monday grant 0 0 15 0',
  ]);
  const words = (line) => rows.filter((row) => row.line === line).map((row) => row.description).join(' / ');
  assert.match(words('split'), /move to bonus funds/);
  assert.match(words('cover'), /this part waits .* \/ Taken now/);
  assert.match(words('write_off'), /you do not owe it/);
  const expiry = rows.find((row) => row.line === 'withdrawal_expiry');
  const request = rows.find((row) => row.id === 'out-1');
  assert.equal(Date.parse(expiry.at) - Date.parse(request.at), 3_600_000);
  assert.doesNotMatch(JSON.stringify(rows), /Internal note/);
});

test('without lines, the rows and the first columns are those of 0.4.0', async () => {
  const { body } = await getReport(cluster, 'statement', { player: 'ilse' });
  assert.equal(body.columns.map(({ name }) => name).join(),
    'at,seq,kind,player,provider,gateway,game,currency,amount,debt_change,balance,debt,bonus_change,bonus_balance,converted,id,original,round,' +
    'cash_change,cash,held_change,held,stake,bonus_capped,bonus_forfeited,bonus_expired,operator');
  const applied = (await cluster.ledger()).filter(({ player }) => player === 'ilse');
  assert.deepEqual(body.rows.slice(1, -1).map(({ seq }) => seq), applied.map(({ seq }) => seq));
  const bet = body.rows.find(({ id }) => id === 'bet-2');
  assert.deepEqual([bet.amount, bet.bonus_change, bet.stake, bet.converted, bet.bonus_capped].map(Number), [25, -38, 8, 25, 5]);
  assert.equal(body.operator, OPERATOR);
});

test('florinctl prints and saves the lines, with the operator’s name', async () => {
  const report = (...more) => cluster.ctlOk('report', 'statement', '--player', 'ilse', '--lines', ...more);
  const shown = await report();
  assert.ok(shown.startsWith(`${OPERATOR}\n`), shown);
  assert.match(shown, /Withdrawal expired unpaid: back in your cash +out-1 +EUR +50\.0+ +145\.0+ +-50\.0+ +0\.0+/);
  const csv = (await report('--format', 'csv')).trim().split('\r\n');
  assert.equal(csv.length, 1 + (await allRows(cluster, 'statement', { player: 'ilse', lines: true })).length);
  assert.ok(csv.at(-1).endsWith(',"\'=Île & ""Sons"", Ltd",closing,Closing balance'), csv.at(-1));
  assert.match((await cluster.ctl('report', 'ggr', '--lines')).stderr, /has no parameter `lines`/);
});

/** For each player and currency, the figures that the ledger itself reports now. */
async function readBalances(players) {
  const figures = new Map();
  for (const player of players) {
    const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${encodeURIComponent(player)}/balances`);
    for (const { currency, balance, available, debt, bonus_balance } of balances) {
      figures.set(`${player} ${currency}`, [balance, available, bonus_balance, debt].map((amount) => minor(amount ?? '0')));
    }
  }
  return figures;
}

/** The same from a statement's row. Cash beside a debt is not available. */
function asBalances(row) {
  const [cash, held, bonus, debt] = figuresOf(row);
  return [cash + held, cash > debt ? cash - debt : 0n, bonus, debt];
}

test(`the lines of any period lead from the balances at its start to those at its end (SEED=${SEED})`, async () => {
  const random = seededRandom(SEED);
  const traffic = new Traffic(cluster, random);
  const players = ['al', 'al.b', 'bo', 'Zoë/1', 'qa', 'mt', 'debtor', 'bonny', 'whale'];
  const days = ['06-01', '06-02', '06-03', '06-04', '06-05', '06-06'];
  const balances = [new Map()]; // before each day, and after the last
  for (const day of days) {
    await clock.advance(secondsUntil(`${day}T10:01`, now()));
    if (day === days[0]) {
      await traffic.setUp();
      await traffic.useLevel2(now);
      traffic.facts.level3Seq = 1;
      await traffic.useLevel3();
      await traffic.useBonuses();
    }
    await traffic.play(40);
    await clock.advance(secondsUntil(`${day}T15:01`, now())); // some holds and bonuses expire
    await traffic.play(20);
    await clock.advance(secondsUntil(`${day}T23:31`, now()));
    balances.push(await readBalances(players));
  }

  const seen = new Set();
  for (const player of players) {
    const middle = 1 + random.int(4);
    for (const [first, last] of [[0, 5], [middle, middle], [1 + random.int(2), 3 + random.int(2)]]) {
      const period = { player, from: `2024-${days[first]}`, to: `2024-${days[last]}` };
      const rows = await assertLinesAddUp(cluster, period, 15 + random.int(60));
      for (const currency of ['EUR', 'JPY']) {
        const own = rows.filter((row) => row.currency === currency);
        const expected = [first, last + 1].map((i) => balances[i].get(`${player} ${currency}`) ?? [0n, 0n, 0n, 0n]);
        assert.deepEqual([own[0], own.at(-1)].map(asBalances), expected, `${currency} ${JSON.stringify(period)}`);
      }
      for (const row of rows) seen.add(row.line).add(row.line === 'opening' && Number(row.held) > 0 && 'held at the start');
    }
  }
  const wanted = ['hold', 'release', 'withdrawal_expiry', 'advance', 'stake_return', 'win_cancellation', 'chargeback', 'debt',
    'repayment', 'conversion', 'cap', 'forfeit', 'bonus_expiry', 'cover', 'held at the start'];
  if (!process.env.SEED) assert.deepEqual(wanted.filter((what) => !seen.has(what)), [], 'the traffic misses cases');
});

async function countReads(work) {
  const read = async () => Number((await cluster.request('operator', 'GET', '/metrics')).text.match(/^florin_reads_total (.*)$/m)[1]);
  const before = await read();
  await work();
  return await read() - before;
}

test('small pages have the lines of one large page', async () => {
  for (const player of ['al', 'bo', 'debtor', 'bonny', 'whale']) {
    for (const more of [{ lines: true }, { currency: 'JPY' }]) {
      const read = (limit) => allRows(cluster, 'statement', { player, ...more, limit });
      assert.deepEqual(await read(7), await read(10_000), player);
    }
  }
});

test('a page reads as much of a long statement as of a short one', async () => {
  await cluster.addPlayer('regular', '10000');
  const playHours = async (first, end) => {
    for (let hour = first; hour < end; hour++) {
      await clock.advance(3600);
      const transactions = Array.from({ length: 200 }, (_, i) => (
        { type: 'bet', id: `regular-${hour}-${i}`, player: 'regular', currency: 'EUR', amount: '1', round: `regular-${hour}-${i}`, game: 'slots' }));
      await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
    }
  };
  const readsOfAllPages = (entries) => countReads(async () => {
    assert.equal((await allRows(cluster, 'statement', { player: 'regular', limit: 200 })).length, entries + 3);
  });
  await playHours(0, 5);
  const short = await readsOfAllPages(1000);
  await playHours(5, 50);
  const long = await readsOfAllPages(10_000);
  assert.ok(long <= 15 * short, `${short} reads for 1,000 entries, and ${long} for 10,000`);
});
