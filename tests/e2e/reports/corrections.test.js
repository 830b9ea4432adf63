// Wrong and missing rates, and misspelled segments, on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { allRows } from './support.js';

const options = { nodes: 1 };
const home = await startCluster(options);
const site = new Deployment(home, options);
after(() => site.stop());
for (const code of ['GBP', 'SEK', 'BGN']) await home.ctlOk('currency', 'add', code, 2);
const s2 = await site.addShard('s2');

const day = (ago) => new Date(Date.now() - ago * 86_400_000).toISOString().slice(0, 10);
const DAY = day(1);
const set = (base, rate, currency, date = DAY) => s2.ok('operator', 'POST', '/v1/rates', { base, rates: [{ date, currency, rate }] });
const listed = async (query) => (await site.list(`/v1/rates?${query}`, 'rates')).map(({ base, rate, currency }) => `${base} ${rate} ${currency}`);
async function depositor(player, shard, amount, currency, segment) {
  await home.ok('platform', 'POST', '/v1/players', { id: player, shard, segment });
  await home.ok('platform', 'POST', '/v1/deposits', { id: `d-${player}`, player, currency, amount, gateway: 'bank' });
}
const THRESHOLD = { measure: 'deposits', amount: 2000, in: 'EUR' };
const sums = async () => (await allRows(home.nodes[0], 'thresholds', THRESHOLD)).map((row) => `${row.player} ${+row.sum}`);

test('a rate replaces the other direction', async () => {
  await depositor('gail', 'home', '2000', 'GBP');
  await depositor('greg', 's2', '2000', 'GBP');
  await set('EUR', '1.25', 'GBP');
  assert.deepEqual(await sums(), []);

  assert.deepEqual(await set('GBP', '1.25', 'EUR'), { added: 0, changed: 1, unchanged: 0 });
  assert.deepEqual(await sums(), ['gail 2500', 'greg 2500']);
  assert.equal((await set('GBP', '1.25', 'EUR')).unchanged, 1);
  assert.equal((await set('EUR', '0.5', 'GBP')).changed, 1);
  assert.deepEqual([await listed('limit=1'), await sums()], [['EUR 0.5 GBP'], ['gail 4000', 'greg 4000']]);
  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home&call=rates_set');
  assert.ok(actions.some(({ detail }) => detail === `${DAY}/GBP=0.5,was:1/1.25`), JSON.stringify(actions));
});

test('a list of many pages passes over replaced rates', async () => {
  const rates = (currency, rate) => Array.from({ length: 1000 }, (_, i) => ({ date: day(500 + i), currency, rate }));
  await home.ok('operator', 'POST', '/v1/rates', { base: 'EUR', rates: rates('GBP', '0.8') });
  assert.equal((await home.ok('operator', 'POST', '/v1/rates', { base: 'GBP', rates: rates('EUR', '1.2') })).changed, 1000);
  assert.deepEqual(await listed('limit=600'), [...Array(1000).fill('GBP 1.2 EUR'), 'EUR 0.5 GBP']);
});

test('a rate that is over twice or under half the previous one gets a warning', async () => {
  const warning = async (...rate) => (await set(...rate)).warnings?.join().match(/over twice|under half/)[0];
  assert.equal(await warning('EUR', '10', 'SEK', day(40)), undefined);
  assert.equal(await warning('EUR', '100', 'SEK', day(40)), 'over twice');
  assert.equal(await warning('EUR', '10', 'SEK', day(40)), 'under half');
  for (const [base, rate, expected] of [['EUR', '20'], ['EUR', '20.01', 'over twice'], ['EUR', '5'], ['EUR', '4.99', 'under half'],
    ['SEK', '0.2'], ['SEK', '10', 'over twice'], ['SEK', '0.05'], ['SEK', '0.049', 'under half']]) {
    assert.equal(await warning(base, rate, base === 'EUR' ? 'SEK' : 'EUR', day(30)), expected, `${base} ${rate}`);
  }
  const file = home.write('rates.csv', `Date,SEK\n${day(2)},112\n${day(3)},11.2\n`);
  const { stderr } = await home.ctl('rates', 'import', file);
  assert.match(stderr, new RegExp(`^.*warning: 1 EUR = 112 SEK on ${day(2)} is over twice the previous rate, 1 EUR = 11.2 SEK on ${day(3)}.*\n$`));
});

test('with partial, thresholds names the players that it cannot convert, and lists the others', async () => {
  await depositor('boris', 's2', '1', 'BGN');
  await depositor('hristo', 'home', '1', 'BGN');
  const ask = (name, query) => s2.request('auditor', 'GET', `/v1/reports/${name}?${new URLSearchParams(query)}`);
  assert.equal((await ask('thresholds', THRESHOLD)).body.code, 'missing_rate');
  for (const shard of [home, s2]) {
    const rows = await allRows(shard.nodes[0], 'thresholds', { ...THRESHOLD, partial: true, unchecked: true, limit: 1 });
    assert.deepEqual(rows.map((row) => [row.player, row.sum, row.balance, row.reached_at !== null, row.not_converted?.slice(0, 32)]), [
      ['boris', null, null, false, 'There is no rate from BGN to EUR'],
      ['gail', '4000.00000', '4000.00000', true, undefined],
      ['greg', '4000.00000', '4000.00000', true, undefined],
      ['hristo', null, null, false, 'There is no rate from BGN to EUR'],
    ]);
  }
  const csv = await home.ctlOk('report', 'thresholds', '--measure', 'deposits', '--amount', 2000, '--in', 'EUR', '--partial', '--format', 'csv');
  assert.match(csv, /,checked_at,not_converted\r\nboris,EUR,,no,,,,,,There is no rate from BGN.*\r\ngail,/);
  assert.match((await ask('ggr', { in: 'EUR', partial: true })).body.detail, /no parameter `partial`/);
});

test('a report warns of a segment that no shard has', async () => {
  await depositor('qa', 's2', '1', 'EUR', 'test');
  await depositor('vip', 'home', '1', 'EUR', 'gold');
  for (const shard of [home, s2]) {
    const warnings = async (query) => (await shard.ok('auditor', 'GET', `/v1/reports/ggr?${query}`)).warnings;
    assert.equal(await warnings('exclude_segment=test,gold'), undefined);
    assert.deepEqual(await warnings('exclude_segment=tset,test,Gold&segment=gold,silver'), [
      { parameter: 'segment', detail: 'No player with transactions is in the segment silver.' },
      { parameter: 'exclude_segment', detail: 'No player with transactions is in the segment tset,Gold.' },
    ]);
  }
  const { stderr } = await home.ctl('report', 'payments', '--exclude-segment', 'tset', '--format', 'csv');
  assert.match(stderr, /warning: exclude_segment: No player .* tset\./);
});
