// The thresholds and dormant reports of two shards equal queries in PostgreSQL over the export.
// The export has no sessions or segments, so the test loads those from the API's lists.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { Deployment } from '../support/shards.js';
import { run, seededRandom } from '../support/util.js';
import { allRows, getReport } from './support.js';
import { Traffic } from './traffic.js';

const [home, postgres] = await Promise.all([createCluster({ nodes: 1 }), startPostgres()]);
const site = new Deployment(home, { nodes: 1 });
after(() => Promise.all([postgres.stop(), site.stop()]));
const offsetS = Math.round((Date.parse('2024-01-01T12:01Z') - Date.now()) / 1000);
const clocks = [fakeClock(home, offsetS)];
const now = () => Date.parse(clocks[0].now());
await home.start();
await home.seed();
const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (c) => clocks.push(fakeClock(c, offsetS)) }));
const [node] = s2.nodes;

let ids = 0;
const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: `x${++ids}`, player, currency: 'EUR', amount, ...more });
const pay = (path, player, amount, more) => post('platform', path, money(player, amount, { gateway: 'bank', ...more }));
const play = (path, player, amount, more) => post('provider', path, money(player, amount, { round: `r${ids}`, ...more }));
const login = (player) => post('platform', 'sessions', { player, provider: 'demo', game: 'slots' });
const goTo = (time) => {
  const seconds = Math.round((Date.parse(`2024-${time}Z`) - now()) / 1000);
  return Promise.all(['home', 's2'].map((shard, i) => clocks[i].advance(seconds, shard)));
};

const traffic = new Traffic(home, seededRandom(process.env.SEED ?? 1));
traffic.facts.level3Seq = 1;
await traffic.setUp();
await traffic.useLevel2(now);
await traffic.useLevel3();
await traffic.useBonuses();
const named = ['edge', 'slow', 'through', 'lucky', 'idle', 'visitor', 'refused', 'gifted', 'yen', 'leaver', 'spent'];
for (const [i, player] of named.entries()) {
  await site.addPlayer(player, i % 2 ? 's2' : 'home');
  await pay('deposits', player, '1000');
}
await post('platform', 'imports/players', { players: ['old', 'moved'].map((id) => ({ id, currency: 'EUR', balance: '5' })) });
await pay('deposits', 'moved', '7');
await play('wins', 'lucky', '3000');
await play('bets', 'spent', '1000');

await goTo('02-01T09:20');
await traffic.play(40);
await pay('deposits', 'through', '50000');
await pay('withdrawals', 'through', '50000', { id: 'out' });
await post('platform', 'withdrawals/out/confirm');
await play('bets', 'lucky', '2500');
await login('idle');

await goTo('06-29T12:01'); // 180 days after the first deposits
await pay('deposits', 'edge', '1000');
await goTo('06-29T12:16');
await pay('deposits', 'slow', '1000');
await traffic.play(40);

await goTo('07-20T22:31');
await traffic.play(40);
await login('visitor');
await home.request('provider', 'POST', '/v1/bets', money('refused', '9999'));
for (let n = 0; n < 6; n++) await post('platform', 'corrections', money('gifted', '1', { reason: 'goodwill' }));
await pay('deposits', 'yen', '500', { currency: 'JPY' });
await pay('withdrawals', 'leaver', '10');
await post('platform', 'withdrawals/out/return', { id: 'back', amount: '49000' });
await post('platform', 'corrections', money('through', '-49000', { reason: 'paid by cheque' }));
await goTo('07-25T08:01');

const sessions = await site.list('/v1/sessions?limit=1000', 'sessions');
const players = await site.list('/v1/players?limit=1000', 'players');
await home.ctlOk('export', '--postgres', postgres.url);
await postgres.script(readFileSync(new URL('due-diligence.sql', import.meta.url), 'utf8'),
  { sessions: JSON.stringify(sessions), players: JSON.stringify(players) });

/** Numbers as the reports' text, without trailing zeros. Nobody is checked here. */
const plain = (rows) => rows.map(({ checked_at: _, ...row }) => Object.values(row).map((v) => `${v ?? ''}`.replace(/(\.\d*?)0+$/, '$1').replace(/\.$/, '')).join('|'));
const endOf = (to, tz) => (to ? `('${to}'::date + 1)::timestamp AT TIME ZONE '${tz}'` : `'${clocks[0].now()}'`);
const PERIODS = [{ tz: 'UTC' }, { from: '2024-02-01', to: '2024-07-20', tz: 'Europe/Malta' }, { from: '2024-06-30', tz: 'UTC' }];

/** Each case is a report's parameters and the SQL call that must give the same rows. */
async function compare(name, cases) {
  const results = (await postgres.query(cases.map(([, call]) => `SELECT '#'; SELECT * FROM ${call}`).join(';'))).split('#').slice(1);
  for (const [i, [query]] of cases.entries()) {
    const expected = results[i].split('\n').filter(Boolean).map((line) => line.split('|'));
    assert.deepEqual(plain(await allRows(node, name, { ...query, limit: 7 })), plain(expected), JSON.stringify(query));
  }
  assert.ok(results.join('').match(/Z\|/g).length >= 10, 'too few rows were compared');
}

for (const measure of ['deposits', 'net_deposits', 'withdrawals', 'loss']) {
  test(`thresholds of ${measure} equal the query`, async () => {
    const cases = [];
    for (const [currency, amount] of [['EUR', '1'], ['EUR', '90'], ['EUR', '2000'], ['JPY', '30.5']]) {
      for (const days of ['', 21, 180]) {
        for (const period of PERIODS) {
          const query = { measure, currency, amount, window_days: days, ...period };
          const start = `'${period.from ?? '1970-01-01'}'::timestamp AT TIME ZONE '${period.tz}'`;
          const call = `thresholds('${measure}', '${currency}', ${amount}, ${days || 'NULL'}, ${start}, ${endOf(period.to, period.tz)})`;
          cases.push([query, call]);
        }
      }
    }
    await compare('thresholds', cases);
  });
}

test('dormant players equal the query', () =>
  compare('dormant', [1, 10, 30, 174, 180, 400].flatMap((days) =>
    [['', 'UTC'], ['2024-07-20', 'Europe/Malta'], ['2024-03-01', 'UTC']].map(([to, tz]) =>
      [{ days, to, tz }, `dormant(${days}, ${endOf(to, tz)})`]))));

const MALTA = { measure: 'deposits', amount: '2000', currency: 'EUR', window_days: 180 };
const ofNamed = async (name, query) => plain((await allRows(node, name, query)).filter(({ player }) => [...named, 'old'].includes(player)));

test('the window includes its last day, and an old win leaves it', async () => {
  assert.deepEqual(await ofNamed('thresholds', MALTA), [
    'edge|EUR||no|2024-06-29T12:00:00.000Z|2000|1000|2000',
    'through|EUR||no|2024-02-01T09:15:00.000Z|51000|50000|1000',
  ]);
  assert.deepEqual(await ofNamed('thresholds', { ...MALTA, measure: 'loss' }), ['lucky|EUR||no|2024-06-29T12:15:00.000Z|2500|2500|1500']);
});

test('a session, a refused bet, a pending withdrawal or another currency is activity; a correction is not', async () => {
  assert.deepEqual((await ofNamed('dormant', { days: 100 })).map((row) => row.replace(/T.*Z/, '')), [
    'gifted|EUR||deposit|2024-01-01|1006',
    'idle|EUR||session|2024-02-01|1000',
    'lucky|EUR||bet|2024-02-01|1500',
    'old|EUR||none|2024-01-01|5',
    'through|EUR||withdrawal|2024-02-01|1000',
  ]);
});

test('filters select players and segments, and imported players are marked', async () => {
  const any = { ...MALTA, amount: '1', currency: 'JPY' };
  const names = async (query) => (await allRows(node, 'thresholds', { ...any, ...query })).map(({ player }) => player);
  assert.deepEqual(await names({ segment: 'malta' }), ['mt']);
  assert.deepEqual(await names({ exclude_segment: 'malta' }), (await names()).filter((id) => id !== 'mt'));
  assert.deepEqual(await names({ player: 'yen' }), ['yen']);
  const [row] = await allRows(node, 'thresholds', { ...MALTA, amount: '1', player: 'moved' });
  assert.deepEqual([row.imported, Number(row.sum)], ['yes', 7]);
});

test('florinctl and the downloads have the same rows', async () => {
  const options = {
    thresholds: ['--measure', 'deposits', '--amount', '2000', '--currency', 'EUR', '--window-days', '180'],
    dormant: ['--days', '100'],
  };
  for (const [name, query] of [['thresholds', MALTA], ['dormant', { days: 100 }]]) {
    const { rows, columns } = (await getReport(node, name, query)).body;
    const lines = [columns.map((column) => column.name), ...rows.map(Object.values)].map((cells) => `${cells.join(',')}\r\n`);
    assert.equal((await home.ctl('report', name, ...options[name], '--format', 'csv')).stdout, lines.join(''));
    assert.match((await home.ctl('report', name, ...options[name])).stdout, /^through /m);
    await home.ctlOk('report', name, ...options[name], '--output', home.path(`${name}.xlsx`));
    const script = 'import json, openpyxl, sys; print(json.dumps([list(s.values) for s in openpyxl.load_workbook(sys.argv[1])]))';
    const [sheet, parameters] = JSON.parse((await run('/usr/bin/python3', ['-c', script, home.path(`${name}.xlsx`)])).stdout);
    assert.deepEqual(sheet.slice(1).map(([player]) => player), rows.map(({ player }) => player));
    for (const [key, value] of Object.entries(query)) assert.equal(Object.fromEntries(parameters)[key], `${value}`);
  }
});

test('a wrong criterion is named', async () => {
  for (const [name, query, detail] of [
    ['thresholds', { ...MALTA, measure: '' }, /needs the parameter `measure`/],
    ['thresholds', { ...MALTA, currency: '' }, /currency/],
    ['thresholds', { ...MALTA, measure: 'wins' }, /expected deposits, net_deposits/],
    ['thresholds', { ...MALTA, amount: '2,000' }, /such as 2000/],
    ['thresholds', { ...MALTA, amount: '0' }, /above zero/],
    ['thresholds', { ...MALTA, window_days: 0 }, /from 1 to 36500/],
    ['thresholds', { ...MALTA, days: 180 }, /has no parameter `days`/],
    ['dormant', {}, /needs the parameter `days`/],
    ['ggr', { amount: '5' }, /has no parameter `amount`/],
  ]) {
    const { status, body } = await node.request('auditor', 'GET', `/v1/reports/${name}?${new URLSearchParams(query)}`);
    assert.equal(status, 400);
    assert.match(body.detail, detail);
  }
});

test('after a clock reset, a player is idle from the reset', async () => {
  await clocks[0].advance(3000 * DAY_S, 'home');
  await play('bets', 'edge', '1');
  clocks[0].set(offsetS + 210 * DAY_S);
  await post('operator', 'cluster/clock/reset?shard=home', { time: clocks[0].now() });
  clocks[1].set(offsetS + 210 * DAY_S);
  await goTo('08-01T12:01');
  const [row] = await allRows(node, 'dormant', { days: 1, player: 'edge' });
  assert.match(row.idle_since, /^2024-07-29/);
});
