// Runs the commands and queries of the page Analysis on a generated month, against PostgreSQL, and
// compares each answer with one that is computed from the generated transactions.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../e2e/support/clock.js';
import { BUILD, createCluster } from '../e2e/support/cluster.js';
import { startPostgres } from '../e2e/support/postgres.js';
import { run, seededRandom } from '../e2e/support/util.js';
import { blocks, read } from './pages.js';

const PAGE = 'docs/integrating/analysis.md';
const STUDIOS = { slots: 'north', dice: 'north', cards: 'south', wheel: 'south' };
const [cluster, postgres] = await Promise.all([createCluster({ nodes: 1 }), startPostgres()]);
after(() => Promise.all([cluster.stop(), postgres.stop()]));
const clock = fakeClock(cluster, Math.round((Date.parse('2026-03-01T12:00Z') - Date.now()) / 1000));
const { int, pick } = seededRandom(1);
const players = [];
/** Each has a `type`, a `player`, a whole `amount` and its `day` of March. */
const sent = [];

async function send(day, type, player, amount, more) {
  const body = { id: `t${sent.length}`, player, currency: 'EUR', amount: `${amount}`, ...more };
  await cluster.ok(more.game ? 'provider' : 'platform', 'POST', `/v1/${type}s`, body);
  if (player !== 'tester') sent.push({ ...body, type, amount, day });
  return body.id;
}

async function join(day, player, amount) {
  await cluster.ok('platform', 'POST', '/v1/players', { id: player });
  await cluster.ctlOk('player', 'label', player, 'affiliate', `a${players.length % 2}`, '--since', '2026-01-01T00:00:00Z');
  await send(day, 'deposit', player, amount, { gateway: 'bank' });
  players.push(player);
}

await cluster.start();
await cluster.seed();
await cluster.ok('platform', 'POST', '/v1/imports/players', { players: [{ id: 'tester', segment: 'test', currency: 'EUR', balance: '9000' }] });
await send(1, 'bet', 'tester', 9000, { id: 'of-tester', game: 'slots' });
await send(1, 'win', 'tester', 2000, { id: 'won-by-tester', game: 'slots' });
for (let day = 1; day <= 31; day++) {
  const isNew = day % 3 === 1;
  if (isNew) await join(day, `p${players.length + 1}`, 900);
  for (const player of new Set(['p1', isNew ? players.at(-1) : pick(players), pick(players)])) {
    const game = pick(Object.keys(STUDIOS));
    await send(day, 'bet', player, 1 + int(25), { game });
    await send(day, 'win', player, day === 20 && player === 'p1' ? 1500 : int(20), { game });
  }
  if (day < 31) await clock.advance(DAY_S);
}
await join(31, 'mule', 5000);
await send(31, 'bet', 'mule', 10, { game: 'uncatalogued' });
await cluster.ok('platform', 'POST', `/v1/withdrawals/${await send(31, 'withdrawal', 'mule', 4990, { gateway: 'bank' })}/confirm`);
await clock.advance(DAY_S); // the last week of March goes on in April
await join(32, 'late', 20);
await send(32, 'bet', 'late', 5, { game: 'dice' });

const plays = sent.filter(({ game, day }) => game && day <= 31);
const revenue = (list) => list.reduce((sum, { type, amount }) => sum + (type === 'bet' ? amount : -amount), 0);
const ofType = (type, list = sent) => list.filter((each) => each.type === type);
const total = (list) => list.reduce((sum, { amount }) => sum + amount, 0);
const weekOf = ({ day }) => new Date(Date.UTC(2026, 2, day - ((day + 5) % 7))).toISOString().slice(0, 10);
const countPlayers = (list) => new Set(list.map(({ player }) => player)).size;
/** Rows of a key and its figure, by key. An empty key comes last, as null does. */
const grouped = (list, keyOf, figureOf) => [...new Set(list.map(keyOf))].sort((a, b) => !a - !b || a.localeCompare(b))
  .map((key) => [key, figureOf(list.filter((each) => keyOf(each) === key))]);

async function shell(script) {
  const env = { ...cluster.env, PATH: `${BUILD}:${process.env.PATH}`, warehouse: postgres.url };
  const { code, stdout, stderr } = await run('bash', ['--norc', '-euc', script], { cwd: cluster.dir, env });
  assert.equal(code, 0, stderr);
  return stdout;
}

const [rankings, ...setUp] = blocks(PAGE).filter(({ info }) => info === 'sh').map(({ text }) => text);

test('the top winners, losers and games', async () => {
  const top = (key, sign) => grouped(plays, (each) => each[key], revenue)
    .sort((a, b) => sign * (a[1] - b[1])).slice(0, 3).map(([name]) => name);
  const commands = rankings.split('\n').filter((line) => line.startsWith('florinctl'));
  const answers = await Promise.all(commands.map(async (command) => (await shell(command)).match(/\b(p\d+|mule|tester|slots|dice|cards|wheel|uncatalogued)\b/g)));
  assert.deepEqual(answers, [top('player', 1), top('player', -1), top('game', -1)]);
});

const setRates = (base, ...rates) => cluster.ok('operator', 'POST', '/v1/rates',
  { base, rates: rates.map(([day, currency, rate]) => ({ date: `2026-03-${`${day}`.padStart(2, '0')}`, currency, rate })) });
const exportTotals = () => cluster.ctlOk('export', '--totals', '--postgres', postgres.url);

test('labels and the export, into a database with a publication', async () => {
  for (const code of ['GBP', 'SEK', 'USD']) await cluster.ctlOk('currency', 'add', code, 2);
  await setRates('EUR', ...[1, 8, 15, 22, 29].map((day) => [day, 'GBP', day < 15 ? '0.8' : '0.5']));
  await postgres.query('CREATE PUBLICATION everything FOR ALL TABLES');
  for (const script of setUp) await shell(script);
  await cluster.ctlOk('export', '--postgres', postgres.url);
  await postgres.query(`INSERT INTO florin.games VALUES ${Object.entries(STUDIOS).map(([game, studio]) => `('demo', '${game}', '${studio}')`)}`);
});

const weeks = [...new Set(sent.map(weekOf))];
const own = plays.filter(({ player }) => player === 'p1');
const ANSWERS = {
  'Revenue by studio': grouped(plays, ({ game }) => STUDIOS[game] ?? '', revenue),
  'Revenue by affiliate': grouped(plays, ({ player }) => `a${players.indexOf(player) % 2}`, revenue),
  'Revenue by affiliate in one currency': grouped(plays, ({ player }) => `a${players.indexOf(player) % 2}`,
    (list) => (8 * revenue(list.filter(({ day }) => day < 15)) + 5 * revenue(list.filter(({ day }) => day >= 15))) / 10),
  'GGR by country': grouped(plays, ({ player, day }) => (player === 'p1' ? ['de', 'gb'][+(day >= 16)] : ''), revenue),
  'Active players by week': grouped(ofType('bet'), weekOf, countPlayers),
  'First-time depositors by week': grouped(ofType('deposit'), weekOf, countPlayers),
  Retention: grouped(ofType('deposit'), weekOf, (list) => list.map(({ player }) => player)).flatMap(([cohort, members]) =>
    weeks.filter((week) => week >= cohort).map((week) =>
      [cohort, week, members.length, countPlayers(ofType('bet').filter((bet) => weekOf(bet) === week && members.includes(bet.player)))])),
  "One player's results by provider": [['demo', 'EUR', total(ofType('bet', own)), total(ofType('win', own)), 0]],
  'Wins above an amount': ofType('win').filter(({ amount }) => amount > 1000).map(({ game }) => ['2026-03-20', 'p1', 'demo', game, 1500]),
  'Deposits withdrawn with little play': [['2026-03-31', 'mule', 'EUR', 5000, 10, 4990]],
};

const [settings] = blocks(PAGE).filter(({ info }) => info === 'sql');
const questions = [...read(PAGE).matchAll(/^### (.*)\n[^]*?```sql\n([^]*?)```/gm)];

test('the page has each question', () => assert.deepEqual(questions.map(([, title]) => title), Object.keys(ANSWERS)));

for (const [, title, sql] of questions) {
  test(title, async () => {
    const lines = (await postgres.query(settings.text + sql)).split('\n').filter((line) => line !== 'SET');
    const cellOf = (text) => (/^-?[\d.]+$/.test(text) ? Number(text) : text.replace(/ \d\d:.*/, ''));
    assert.deepEqual(lines.map((line) => line.split('|').map(cellOf)), ANSWERS[title]);
  });
}

test('an analyst needs only the tables and views that the page lists', async () => {
  const listed = [...read(PAGE).matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => `florin.${name}`);
  await postgres.query(`CREATE ROLE analyst; GRANT USAGE ON SCHEMA florin TO analyst; GRANT SELECT ON ${listed}, florin.entries TO analyst`);
  for (const [, , sql] of questions) await postgres.query(`SET ROLE analyst; ${settings.text}${sql}`);
});

test('exchange_rate chooses as the reports do, and follows a correction', async () => {
  await setRates('GBP', [8, 'EUR', '1.6']); // replaces the other direction
  await setRates('USD', ...[1, 9, 17, 25].flatMap((day) => [[day, 'EUR', `0.9${day}`], [day, 'SEK', `10.${day}`]]));
  await setRates('SEK', [12, 'EUR', '0.09']);
  await exportTotals();
  assert.equal(await postgres.query("SELECT base FROM florin.rates WHERE date = '2026-03-08'"), 'GBP');
  for (const code of ['GBP', 'USD', 'SEK']) {
    const { rows } = await cluster.ok('auditor', 'GET', `/v1/reports/ggr?from=2026-03-01&to=2026-03-31&group_by=currency&in=${code}`);
    assert.equal(await postgres.query(`SELECT round(sum(ggr * florin.exchange_rate(currency, '${code}', (at AT TIME ZONE 'UTC')::date)), 2)
      FROM florin.totals WHERE at < '2026-04-01Z'`), rows[0].ggr);
  }
  await assert.rejects(postgres.query("SELECT florin.exchange_rate('EUR', 'GBP', '2026-04-06')"), /no rate between EUR and GBP on 2026-04-06/);
});

test('an export that 2.0.0 has begun gets its keys, and keeps the analysts\' own rates', async () => {
  await postgres.query(`SET search_path = florin; UPDATE totals_version SET version = 1; DROP TABLE rates CASCADE;
    ALTER TABLE totals_version DROP CONSTRAINT totals_version_pkey; ALTER TABLE player_events DROP CONSTRAINT player_events_pkey`);
  await postgres.query(`CREATE TABLE florin.rates (date date, base text, currency text, rate numeric, PRIMARY KEY (date, base, currency));
    INSERT INTO florin.rates VALUES ('2020-01-01', 'EUR', 'USD', 1.1)`);
  assert.match((await cluster.ctl('export', '--totals', '--postgres', postgres.url)).stderr, /already has a table rates; rename it/);
  assert.equal(await postgres.query('SELECT rate FROM florin.rates'), '1.1');
  await postgres.query('ALTER TABLE florin.rates RENAME TO own_rates');
  const { code, stderr } = await cluster.ctl('export', '--totals', '--postgres', postgres.url);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, /NOTICE/);
  assert.equal(await postgres.query(`SELECT count(*) FROM pg_class c WHERE relnamespace = 'florin'::regnamespace AND relkind = 'r'
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)`), '0');
});

test('daily retention goes on after a day without a midnight', async () => {
  const inZone = (zone) => postgres.query(`SET timezone = '${zone}'; SELECT * FROM florin.retention('day', '2026-03-01') ORDER BY 1, 2, 3`);
  assert.equal(await inZone('America/Havana'), await inZone('UTC')); // all play is at noon UTC, and 8 March begins at 01:00
});

test('the label `migrated` can be taken back', async () => {
  for (const [value, expected] of [['yes', 't|f'], ['no', 'f|t']]) {
    await cluster.ctlOk('player', 'label', 'p2', 'migrated', value, '--since', '2026-01-01T00:00:00Z');
    await cluster.ctlOk('export', '--totals', '--postgres', postgres.url);
    assert.equal(await postgres.query("SELECT migrated, first_deposit_at IS NOT NULL FROM florin.players WHERE player = 'p2'"), expected);
  }
});
