// Exchange rates, and the reports of two shards in one currency. Those equal queries in PostgreSQL
// over the export and the rates.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { Deployment } from '../support/shards.js';
import { seededRandom } from '../support/util.js';
import { allRows, getReport } from './support.js';
import { Traffic } from './traffic.js';

const [home, postgres] = await Promise.all([createCluster({ nodes: 1 }), startPostgres()]);
const site = new Deployment(home, { nodes: 1 });
after(() => Promise.all([postgres.stop(), site.stop()]));
const offsetS = Math.round((Date.parse('2024-01-30T12:01Z') - Date.now()) / 1000);
const clocks = [fakeClock(home, offsetS)];
const now = () => Date.parse(clocks[0].now());
await home.start();
await home.seed();

const SCALES = { EUR: 5, JPY: 0, GBP: 2, SEK: 2 };
for (const code of ['JPY', 'GBP', 'SEK']) await home.ctlOk('currency', 'add', code, SCALES[code]);
const setRates = (base, rates, who = 'operator') => home.request(who, 'POST', '/v1/rates', { base, rates });
await setRates('EUR', [{ date: '2023-06-01', currency: 'GBP', rate: '0.86' }]); // from before the second shard
const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (c) => clocks.push(fakeClock(c, offsetS)) }));
const [node] = s2.nodes;

let ids = 0;
const deposit = (player, amount, currency) =>
  home.ok('platform', 'POST', '/v1/deposits', { id: `x${++ids}`, player, currency, amount, gateway: 'bank' });
const goTo = (time) => {
  const seconds = Math.round((Date.parse(`2024-${time}Z`) - now()) / 1000);
  return Promise.all(['home', 's2'].map((shard, i) => clocks[i].advance(seconds, shard)));
};
const ask = (name, query, at = node) => at.request('auditor', 'GET', `/v1/reports/${name}?${new URLSearchParams(query)}`);

const random = seededRandom(process.env.SEED ?? 1);
const traffic = new Traffic(home, random);
traffic.facts.level3Seq = 1;
await traffic.setUp();
await traffic.useLevel2(now);
await traffic.useLevel3();
await traffic.useBonuses();
await site.addPlayer('spread', 's2');
await site.addPlayer('local', 'home');
await deposit('spread', '1900', 'EUR');
await deposit('local', '33.33', 'GBP');
for (const [time, amount, currency] of [['01-31T23:31', '1600', 'GBP'], ['02-04T10:01', '21000', 'SEK'], ['02-20T08:01', '1', 'GBP']]) {
  await goTo(time); // 1 February in Malta, a Sunday and a Tuesday
  await traffic.play(30);
  await deposit('spread', amount, currency);
}
await goTo('03-02T09:01');

/** As the European Central Bank publishes them: newest first, and none at weekends. */
const ECB = ['Date,USD,JPY,CYP,GBP,SEK,'];
for (let ms = Date.parse('2024-03-01'), n = 0; ms >= Date.parse('2024-01-15'); ms -= 86_400_000, n++) {
  const date = new Date(ms);
  if (date.getUTCDay() % 6) ECB.push(`${date.toISOString().slice(0, 10)},1.08,${160 + (n % 7)}.37,N/A,0.8${5013 + 37 * n},11.${2001 + 13 * n},`);
}
const file = home.write('eurofxref-hist.csv', `${ECB.join('\n')}\n`);
const imported = await s2.ctl('--json', 'rates', 'import', file);
const corrected = await setRates('EUR', [{ date: '2024-02-02', currency: 'SEK', rate: '10.5' }]);

const rates = await site.list('/v1/rates?limit=40', 'rates');
await home.ctlOk('export', '--postgres', postgres.url);
const script = ['due-diligence', 'converted'].map((name) => readFileSync(new URL(`${name}.sql`, import.meta.url), 'utf8'));
await postgres.script(script.join(''), { sessions: '[]', players: '[]', rates: JSON.stringify(rates) });
const select = async (sql) => (await postgres.query(sql)).split('\n').filter(Boolean).map((line) => line.split('|'));
const units = (amount) => BigInt(amount.replace('.', ''));

test('a file is imported once, and a changed rate is an audit event', async () => {
  assert.deepEqual(JSON.parse(imported.stdout), { added: 105, changed: 0, unchanged: 0 });
  assert.match(imported.stderr, /no such currency: USD\n/);
  assert.deepEqual(corrected.body, { added: 0, changed: 1, unchanged: 0 });
  const events = async () => (await home.ok('auditor', 'GET', '/v1/audit?shard=home&call=rates_set')).actions;
  const before = await events();
  assert.ok(before.some(({ subject, detail }) => subject === 'EUR' && detail === '2024-02-02/SEK=10.5,was:11.2365'), JSON.stringify(before));
  assert.equal((await setRates('EUR', [{ date: '2024-02-02', currency: 'SEK', rate: '10.50' }])).body.unchanged, 1);
  assert.deepEqual(await events(), before);
  assert.match(await s2.ctlOk('rates', 'list', '--month', '2024-02', '--currency', 'sek'), /^2024-02-01 .*\n2024-02-02 +EUR +SEK +10\.5$/m);
  assert.deepEqual((await s2.ok('auditor', 'GET', '/v1/rates?consistency=stale&limit=1000')).rates, rates);
});

const PERIODS = [['UTC', '2024-01-01', '2024-03-02'], ['Europe/Malta', '2024-02-01', '2024-02-29'], ['UTC', '2024-02-04', '2024-02-04']];

for (const [target, scale] of Object.entries(SCALES).slice(0, 3)) {
  test(`totals in ${target} equal the query`, async () => {
    for (const [tz, from, to] of PERIODS) {
      const [ggr, payments, liability] = await Promise.all(['ggr', 'payments', 'liability'].map((name) =>
        allRows(node, name, { in: target, tz, from, to, group_by: 'currency' })));
      assert.deepEqual([ggr, payments, liability].map((rows) => rows.map((row) => row.currency)), Array(3).fill([target]));
      const moved = (account, type) => `moved('${account}:', '${type}', '${target}', '${tz}', '${from}', '${to}')`;
      const owed = (day) => `owed('${target}', '${tz}', ${day})`;
      const figures = [moved('provider', 'bet'), `-${moved('gateway', 'deposit')}`, moved('gateway', 'withdrawal_confirm'),
        owed(`date '${from}' - 1`), owed(`'${to}'`), moved('provider', '%'), `-${moved('gateway', '%')}`, moved('player', '%')];
      const [expected] = await select(`SELECT ${figures.map((figure) => `round(${figure}, ${scale})`)}`);
      const [[g], [p], [l]] = [ggr, payments, liability];
      assert.deepEqual([g.bets, p.deposits, p.withdrawals, l.opening, l.closing], expected.slice(0, 5), `${tz} ${from}`);
      // These are sums of rounded figures, so each term can add half a unit.
      const derived = [[units(g.ggr) - units(g.promo_wins), 2n], [units(p.net), 3n],
        [units(l.closing) - units(l.opening) - units(l.exchange_difference), 8n]];
      for (const [i, [found, slack]] of derived.entries()) {
        const difference = found - units(expected[5 + i]);
        assert.ok(difference <= slack && -difference <= slack, `${figures[5 + i]} differs by ${difference}`);
      }
    }
  });
}

for (const [target, scale] of Object.entries(SCALES).slice(1, 3)) {
  test(`thresholds in ${target} equal the query`, async () => {
    let compared = 0;
    for (const [measure, amount, days] of [['deposits', 2000, 180], ['net_deposits', 40, ''], ['loss', 1, 3], ['deposits', 1, 3]]) {
      for (const [tz, from, to] of PERIODS.slice(0, 2)) {
        const rows = await allRows(node, 'thresholds', { in: target, measure, amount, window_days: days, tz, from, to, limit: 6 });
        const period = `'${from}'::timestamp AT TIME ZONE '${tz}', least('${clocks[0].now()}', (date '${to}' + 1)::timestamp AT TIME ZONE '${tz}')`;
        assert.deepEqual(rows.map((row) => [row.player, row.reached_at, row.sum, row.latest_sum, row.balance]),
          await select(`SELECT * FROM converted_thresholds('${measure}', '${target}', ${scale}, ${amount}, ${days || 'NULL'}, '${tz}', ${period})`),
          `${measure} ${tz}`);
        compared += rows.length;
      }
    }
    assert.ok(compared >= 20, `only ${compared} rows were compared`);
  });
}

test('every column is the sum of the days at their rates', async () => {
  const BALANCES = /^(closing|held|debt|open_stakes|pending_withdrawals)$/;
  const DERIVED = /^(ggr|net|bonus_cost|ngr|opening)$/;
  const period = { tz: 'Europe/Malta', from: '2024-02-01', to: '2024-02-29' };
  for (const name of ['ggr', 'payments', 'liability']) {
    const { rows, columns } = (await getReport(node, name, { ...period, group_by: 'day' })).body;
    const summed = columns.filter((column) => column.type !== 'text' && column.type !== 'percent' && !DERIVED.test(column.name));
    const sums = summed.map(({ name: column, type }) => (type === 'count' ? `sum(${column})`
      : `round(sum(exchange(${column}, currency, 'GBP', day)) FILTER (WHERE ${!BALANCES.test(column)} OR day = '${period.to}'), 2)`));
    const [expected] = await select(`SELECT ${sums} FROM json_to_recordset('${JSON.stringify(rows)}')
      AS r (day date, currency text, ${summed.map((column) => `${column.name} numeric`)})`);
    const [total] = await allRows(node, name, { ...period, group_by: 'month', in: 'GBP' });
    assert.deepEqual(summed.map((column) => `${total[column.name]}`), expected, name);
  }
});

test('a player who reaches an amount only in all currencies together is listed', async () => {
  const query = { measure: 'deposits', amount: 2000, player: 'spread' };
  assert.deepEqual(await allRows(node, 'thresholds', { ...query, currency: 'EUR' }), []);
  const [row] = await allRows(node, 'thresholds', { ...query, in: 'eur' });
  assert.deepEqual([row.currency, row.reached_at, row.sum], ['EUR', '2024-01-31T23:30:00.000Z', '3757.80802']); // 1,600 at 0.86123
  const [crowns] = await allRows(node, 'thresholds', { ...query, in: 'EUR', currency: 'SEK' });
  assert.equal(crowns.sum, '2000.00000'); // Sunday takes Friday's corrected rate
});

test('days follow on from each other, and both shards and florinctl give the same rows', async () => {
  const query = { in: 'SEK', from: '2024-01-30', to: '2024-02-06' };
  const days = await allRows(node, 'liability', { ...query, limit: 3 });
  assert.deepEqual(days.slice(1).map((row) => row.opening), days.slice(0, -1).map((row) => row.closing));
  assert.deepEqual(await allRows(home.nodes[0], 'liability', query), days);
  const csv = await home.ctlOk('report', 'liability', '--in', 'SEK', '--from', query.from, '--to', query.to, '--format', 'csv');
  assert.deepEqual(csv.trim().split('\r\n'), [Object.keys(days[0]), ...days.map(Object.values)].map((cells) => cells.join()));
});

test('a parameter takes effect, or the response says that it did not', async () => {
  const warned = async (name, query) => (await getReport(node, name, query)).body.warnings?.map(({ parameter }) => parameter);
  const future = (await getReport(node, 'dormant', { days: 1, from: '2024-01-01', to: '2030-01-01' })).body;
  assert.deepEqual([future.to, future.warnings.map(({ parameter }) => parameter)], ['2024-03-02', ['from', 'to']]);
  assert.deepEqual(future.rows, await allRows(node, 'dormant', { days: 1 }));
  assert.deepEqual(await warned('trial-balance', { from: '2024-02-01' }), ['from']);
  assert.deepEqual(await warned('ggr', { currency: 'XXX', stuck_after_s: 5, bom: true }), ['stuck_after_s', 'bom', 'currency']);
  assert.equal(await warned('exceptions', { stuck_after_s: 5, to: '2030-01-01' }), undefined);
  const anyone = { measure: 'deposits', amount: 1 };
  const euros = await allRows(node, 'thresholds', { ...anyone, currency: 'EUR' });
  assert.ok(euros.length > 1);
  assert.deepEqual(await allRows(node, 'thresholds', { ...anyone, currency: 'eur' }), euros);
  assert.match((await home.ctl('report', 'ggr', '--currency', 'XXX', '--format', 'csv')).stderr, /warning: currency: The ledger has no such/);
  assert.match((await ask('journal', { in: 'EUR' })).body.detail, /has no parameter `in`/);
  assert.equal((await ask('ggr', { in: 'USD' })).body.code, 'unknown_currency');
});

test('a dry run shows the rates of either layout, and counts the rows without one', async () => {
  const dryRun = (text) => home.ctl('--json', 'rates', 'import', home.write('dry.csv', text), '--dry-run', '--from', '2024-03-02');
  const daily = await dryRun('Date, USD, GBP, \n2 March 2024, 1.0813, 0.85588, \n');
  const rows = await dryRun('Date;Currency;Rate\r\n01.03.2024;GBP;0,86\r\n02.03.2024;gbp;0,85588\r\n02.03.2024;SEK;\r\n');
  const expected = { rates: [{ date: '2024-03-02', currency: 'GBP', rate: '0.85588', base: 'EUR' }] };
  assert.deepEqual([JSON.parse(daily.stdout), JSON.parse(rows.stdout)], [expected, expected]);
  assert.match(rows.stderr, /rows without a rate: 1/);
});

test('a bad request or file stores no rate', async () => {
  const good = { date: '2024-03-02', currency: 'GBP', rate: '0.9' };
  for (const [fields, detail] of [
    [{ rate: '0' }, /above 0/], [{ rate: 0.9 }, /a string/], [{ rate: '1000000000' }, /below/], [{ date: '2024-02-30' }, /YYYY-MM-DD/],
    [{ date: '2042-03-02' }, /31 days ahead/], [{ currency: 'EUR' }, /differ from base/], [{ currency: 'sek' }, /no currency sek/], [{}, /same date/],
  ]) {
    const { body } = await setRates('EUR', [good, { ...good, ...fields }]);
    assert.match(body.detail, detail);
    assert.equal(body.item, 1);
  }
  assert.match((await setRates('EUR', [])).body.detail, /1 to 1000/);
  assert.equal((await setRates('EUR', [good], await addStaff(home, 'reader', { scopes: ['read', 'players'] }))).status, 403);
  for (const [text, message] of [
    ['date,currency,rate\n2024-03-02,GBP,0.9\n2024-03-02,gbp,0.8\n', /line 3.*differs from an earlier rate of GBP/],
    ['Date,GBP,EUR\n2024-03-02,0.79,0.92\n', /cannot be the price of 1 EUR; name the base with --base/],
    ['Date,GBP,SEK\n2024-03-02,0,85,11,2\n', /line 2 has 5 cells/],
    ['date,currency,rate\n02/03/2024,GBP,0.9\n', /--date-order/],
    ['date,amount,currency,rate\n2024-03-02,100,JPY,0.61\n', /column amount: '100' is not 1/],
    ['date,currency,rate,exchange rate\n2024-03-02,GBP,0.9,1.1\n', /either could be meant; remove one, or choose with --map/],
    ['Date,USD\n2024-03-02,1.08\n', /no rate for a currency of the ledger/],
  ]) {
    const { code, stderr } = await home.ctl('rates', 'import', home.write('bad.csv', text));
    assert.match(stderr, message);
    assert.equal(code, 2);
  }
  assert.deepEqual(await site.list('/v1/rates?limit=1000', 'rates'), rates);
});

test('a rate lasts for 7 days, and a missing one is named, whichever shard needs it', async () => {
  await goTo('03-08T12:01');
  const crowns = { in: 'EUR', currency: 'SEK', from: '2024-03-08' };
  await getReport(node, 'liability', crowns);
  await goTo('03-09T12:01');
  for (const [at, format] of [[node, 'json'], [home.nodes[0], 'json'], [home.nodes[0], 'csv']]) {
    const { status, body } = await ask('liability', { ...crowns, format }, at);
    assert.deepEqual([status, body.code, body.detail],
      [422, 'missing_rate', 'There is no rate from SEK to EUR for 2024-03-09 or the 7 days before it.']);
  }
  const finance = await addStaff(home, 'finance', { scopes: ['corrections'], allowance: [] });
  assert.equal((await setRates('SEK', [{ date: '2024-03-09', currency: 'EUR', rate: '0.1' }], finance)).status, 200);
  assert.equal((await allRows(home.nodes[0], 'liability', crowns)).at(-1).closing, '2100.00000');
});
