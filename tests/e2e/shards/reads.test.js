// Lists, reports, reconciliation and export cover all shards; other reads name one.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { after, test } from 'node:test';

import { allRows, getReport } from '../reports/support.js';
import { startPostgres } from '../support/postgres.js';
import { startShards } from '../support/shards.js';
import { bet } from './support.js';

const site = await startShards(3, { nodes: 1 });
after(() => site.stop());
const { home, s2, s3 } = site.shards;
const SHARDS = Object.keys(site.shards);
const players = [...'abcdefghi'].map((letter) => `p-${letter}`);
const shardOf = (player) => SHARDS[players.indexOf(player) % 3];

for (const player of players) {
  await site.addPlayer(player, shardOf(player), '10');
  await s2.ok('provider', 'POST', '/v1/bets', { ...bet(player), id: `b${player}`, round: player });
  await s2.ok('platform', 'POST', '/v1/withdrawals', { ...bet(player), gateway: 'bank' });
  await s2.ok('platform', 'POST', '/v1/sessions', { player, provider: 'demo', game: 'g' });
}

test('lists have every item once, at any page size', async () => {
  for (const limit of [1, 2, 3, 100]) {
    const listed = await site.list(`/v1/players?limit=${limit}`, 'players');
    assert.deepEqual(
      listed.map(({ id, shard }) => [id, shard]),
      players.map((id) => [id, shardOf(id)]),
    );
    for (const list of ['sessions?', 'withdrawals?', 'rounds?provider=demo&']) {
      const items = await site.list(`/v1/${list}limit=${limit}`, list.split('?')[0]);
      assert.deepEqual(items.map(({ player }) => player).sort(), players, list);
    }
  }
  assert.equal((await s2.ok('auditor', 'GET', '/v1/providers')).providers.length, 1);
  assert.equal((await s2.request('auditor', 'GET', '/v1/sessions?after=ff')).status, 400);
});

test('florinctl tables name the shard, and a backup without one is a usage error', async () => {
  assert.match(await home.ctlOk('search', 'bp-c'), / shard\n.* s3\n/);
  assert.match(await home.ctlOk('player', 'list'), /^p-b .* s2$/m);
  assert.equal((await home.ctl('backup', 'none')).code, 2);
  assert.equal((await home.ctl('backup', 'none', '--shard', 's9')).code, 2);
});

test('search and rounds find what another shard has', async () => {
  const found = await s2.ok('auditor', 'GET', '/v1/search?q=p-c');
  assert.deepEqual([found.players.length, found.rounds.length, found.more], [1, 1, false]);
  assert.equal((await s2.ok('auditor', 'GET', '/v1/search?q=bp-c')).transactions[0].shard, 's3');
  assert.equal(Number((await s2.ok('auditor', 'GET', '/v1/rounds/p-c')).bet), 1);
});

test('reports add up the shards, on every node', async () => {
  const period = { from: '2020-01-01' };
  for (const node of site.nodes) {
    const { body } = await getReport(node, 'ggr', { ...period, group_by: 'provider' });
    assert.deepEqual(body.rows.map((row) => Number(row.ggr)), [9]);
    assert.deepEqual(body.shards, SHARDS.map((id) => ({ id, as_of_seq: 9 })));
    const rows = await allRows(node, 'players', { ...period, limit: 2 });
    assert.deepEqual(rows.map(({ player }) => player), players);
    const { text } = await getReport(node, 'players', { ...period, format: 'csv' });
    assert.deepEqual(text.match(/p-\w/g), players);
    assert.match((await getReport(node, 'trial-balance')).text, /"-90\.00000"/);
  }
});

test('ledger, stream, backup, verify and cluster take a shard', async () => {
  for (const path of ['ledger', 'ledger/stream', 'ledger/position', 'audit', 'backup']) {
    assert.equal((await s2.request('operator', 'GET', `/v1/${path}`)).body.code, 'shard_required');
    assert.equal((await s2.request('operator', 'GET', `/v1/${path}?shard=x`)).status, 404);
  }
  assert.equal((await s2.request('auditor', 'GET', '/v1/backup?shard=s3')).status, 403);
  assert.equal((await s2.ok('auditor', 'GET', '/v1/cluster?shard=s3')).shard, 's3');
  await s2.ctlOk('backup', 's3.backup', '--shard', 's3');
  assert.ok((await s2.ctlOk('verify', 's3.backup')).includes(s3.id));
  for (const command of [['verify'], ['ledger', '--verify'], ['cluster', 'status']]) {
    assert.equal((await s2.ctlOk(...command)).match(/^shard \w+:$/gm).length, 3);
  }
  assert.match((await s2.ctl('cluster', 'remove', 1)).stderr, /needs --shard/);

  const headers = { authorization: `Bearer ${home.keys.auditor}`, 'last-event-id': 9 };
  const request = get(`${s2.nodes[0].url}/v1/ledger/stream?shard=s3`, { headers });
  const [stream] = await once(request, 'response');
  await home.ok('provider', 'POST', '/v1/bets', { ...bet('p-c'), id: 'bp-a' });
  let events = '';
  for await (const chunk of stream) if (/}\n\n/.test((events += chunk))) break;
  assert.match(events, /^[:\n]*id: 10-\w{64}\ndata: .*"bp-a"/);
});

test('reconciliation reads all shards and reports an id that two have used', async () => {
  const rows = players.map((player) => `b${player},bet,${player},EUR,1\n`);
  const statement = `id,type,player,currency,amount\n${rows.join('')}`;
  const path = '/v1/reconciliations?provider=demo&from=2020-01-01&to=2099-01-01';
  const result = await s2.ok('auditor', 'POST', path, statement, { 'content-type': 'text/csv' });
  const { matched, duplicated } = result.summary;
  assert.deepEqual([matched, duplicated, result.differences.length], [9, 1, 1]);
  assert.equal(result.differences[0].shard, 's3');
  const both = `${statement}bp-a,bet,p-c,EUR,1\n`;
  const again = await s2.ok('auditor', 'POST', path, both, { 'content-type': 'text/csv' });
  assert.deepEqual([again.summary.matched, again.summary.duplicated], [9, 2]);
});

test('an export has the entries of all shards', async (t) => {
  const expected = [];
  for (const shard of SHARDS) {
    expected.push(...(await site.ledger(shard)).map((entry) => ({ ...entry, shard })));
  }
  const lines = (await s2.ctlOk('export', '--format', 'jsonl')).trim().split('\n');
  assert.deepEqual(lines.map((line) => JSON.parse(line)), expected);
  assert.match((await s2.ctl('export', '--from', 3)).stderr, /--shard/);
  assert.equal((await s2.ctlOk('export', '--from', 3, '--shard', 's3')).match(/s3"?\r/g).length, 8);

  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  await s2.ctlOk('export', '--postgres', postgres.url, '--shard', 'home', '--to', 4);
  await s2.ctlOk('export', '--postgres', postgres.url);
  await s2.ctlOk('export', '--postgres', postgres.url);
  const joined = 'SELECT count(*) FROM florin.entries JOIN florin.postings USING (shard, seq)';
  assert.equal(Number(await postgres.query(joined)), expected.flatMap((e) => e.postings).length);
});

test('nothing partial is returned while a shard is down', async () => {
  await s3.nodes[0].kill();
  const lists = ['players', 'sessions?limit=1', 'withdrawals', 'held-wins', 'unallocated'];
  const lookups = ['rounds?provider=demo', 'rounds/p-a', 'search?q=p', 'transactions/bp-c'];
  for (const path of [...lists, ...lookups, 'reports/ggr', 'reports/players?format=csv']) {
    const { status } = await s2.nodes[0].request('auditor', 'GET', `/v1/${path}`);
    assert.equal(status, 503, path);
  }
  assert.equal((await s2.ctl('export', 'all.csv', '--timeout', '1s')).code, 3);
});
