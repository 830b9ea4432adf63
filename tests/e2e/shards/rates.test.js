// Exchange rates across restores of shards. tests/e2e/reports/converted.test.js has their use.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { waitFor } from '../support/util.js';
import { once, startSite } from './restoring.js';

const site = await startSite({});
after(() => site.stop());
const { home, s2, s3 } = site;

const set = (via, date, rate) => via.ok('operator', 'POST', '/v1/rates', { base: 'EUR', rates: [{ date, currency: 'GBP', rate }] });
const listed = async (shard) => (await shard.ok('auditor', 'GET', '/v1/rates?consistency=stale')).rates.map(({ rate }) => rate);
const day = (ago) => new Date(Date.now() - ago * 86_400_000).toISOString().slice(0, 10);
const catalogueLength = async () => (await home.ok('auditor', 'GET', '/v1/shards')).shards[0].catalogue_version;

test('every shard has the home shard’s rates, also after restores', async () => {
  await home.ctlOk('currency', 'add', 'GBP', 2);
  await set(s2, '2024-03-01', '0.81');
  const backups = { s3: await site.backUp('s3') };
  await set(s3, '2024-03-01', '0.85');
  backups.home = await site.backUp('home');
  await set(home, '2024-03-02', '0.86');

  for (const [shard, file] of Object.entries(backups)) await site.restore(shard, file);
  await site.repair();
  await set(s3, '2024-03-03', '0.87');
  for (const shard of [home, s2, s3]) assert.deepEqual(await listed(shard), ['0.85', '0.87']);
  await s3.ok('auditor', 'GET', '/v1/reports/ggr?in=GBP');
});

test('a file of many pages is stored, and a report finds its last rate', async () => {
  await home.ctlOk('currency', 'add', 'SEK', 2);
  const file = home.write('rates.csv', `Date,SEK\n${Array.from({ length: 1200 }, (_, ago) => `${day(ago)},${ago < 9 ? 10 : 11}\n`).join('')}`);
  assert.equal(JSON.parse(await s2.ctlOk('--json', 'rates', 'import', file)).added, 1200);
  assert.equal(JSON.parse(await s2.ctlOk('--json', 'rates', 'import', file)).unchanged, 1200);
  await site.addPlayer('ann', 's3', '7');
  assert.equal((await s2.ok('auditor', 'GET', '/v1/reports/payments?in=SEK')).rows[0].deposits, '70.00');
});

test('a repair copies no rates', async () => {
  const before = await catalogueLength();
  await site.repair();
  assert.ok(await catalogueLength() - before < 100);
});

test('a report fails if a rate changes between two shards’ reads of it', async () => {
  await site.addPlayer('bob', 's2', '7');
  await set(home, day(1), '1');
  const totals = new Set();
  let racing = true;
  const corrections = (async () => {
    for (let n = 0; racing; n++) await set(home, day(1), n % 2 ? '1' : '2');
  })();
  try {
    await waitFor('a report that meets a correction', async () => {
      const { status, body } = await once(s2, 'auditor', 'GET', '/v1/reports/payments?in=GBP&group_by=currency');
      totals.add(body.rows?.[0].deposits);
      return status === 503;
    });
  } finally {
    racing = false;
    await corrections;
  }
  assert.ok(!totals.has('21.00'), 'one total has both rates');
});
