// Voters with `reports = no` pass reports on to a member without a vote, in each of two shards.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { allRows, getReport } from './support.js';

const site = await startShards(2, { nodes: 1, config: { reports: 'no' } });
after(() => site.stop());
const { home, s2 } = site.shards;
const voters = [home.nodes[0], s2.nodes[0]];
const ask = (node, path) => node.request('auditor', 'GET', path);
const codeOf = async (node) => (await ask(node, '/v1/reports/ggr')).body.code;

async function addReporter(shard) {
  const node = site.shards[shard].newNode();
  node.config.reports = 'yes';
  await node.format('--join');
  node.start();
  await site.shards[shard].ctlOk('cluster', 'add', node.id, node.peerAddress, '--shard', shard);
  return node;
}

const bet = (id, player, amount) => home.ok('provider', 'POST', '/v1/bets', { id, player, currency: 'EUR', amount, game: player });
await site.addPlayer('ann', 'home', '100');
await site.addPlayer('bob', 's2', '100');
await bet('a', 'ann', '3');
await bet('b', 'bob', '4');
const reporters = [];

test('reports are disabled only while no member serves them', async () => {
  assert.equal(await codeOf(voters[0]), 'reports_disabled');
  reporters.push(await addReporter('home'), await addReporter('s2'));
  for (const node of voters) {
    assert.deepEqual((await allRows(node, 'ggr')).map((row) => Number(row.bets)), [7]);
  }
});

test('a voter gives the pages, downloads and warnings of a reporting node', async () => {
  await bet('c', 'bob', '5');
  const parameters = { group_by: 'game', limit: 1 };
  const rows = await allRows(reporters[0], 'ggr', parameters);
  assert.deepEqual(rows.map((row) => Number(row.bets)), [3, 9]);
  const csv = await getReport(reporters[0], 'ggr', { group_by: 'game', format: 'csv' });
  for (const node of voters) {
    assert.deepEqual(await allRows(node, 'ggr', parameters), rows);
    assert.equal((await getReport(node, 'ggr', { group_by: 'game', format: 'csv' })).text, csv.text);
    assert.match((await getReport(node, 'ggr', { format: 'xlsx' })).text, /^PK/);
    const { body } = await getReport(node, 'ggr', { segment: 'mlata' });
    assert.match(body.warnings[0].detail, /mlata/);
  }
});

test('a voter finds the players of both shards by their words', async () => {
  for (const player of ['ann', 'bob']) {
    await home.ok('platform', 'PATCH', `/v1/players/${player}`, { metadata: { name: `${player} Weiss` } });
  }
  for (const node of voters) {
    await waitFor('both players', async () => {
      const { body } = await ask(node, '/v1/search?q=weiss');
      assert.deepEqual([body.players.map(({ id }) => id).sort(), body.players_incomplete ?? false], [['ann', 'bob'], false]);
      return true;
    });
  }
});

test('a rate that only one shard lacks is named on both', async () => {
  await home.ctlOk('currency', 'add', 'CHF', '2');
  await home.addPlayer('bob', '10', 'CHF');
  await home.ok('provider', 'POST', '/v1/bets', { id: 'd', player: 'bob', currency: 'CHF', amount: '1' });
  for (const node of voters) {
    const { body } = await waitFor('an answer', async () => {
      const response = await ask(node, '/v1/reports/ggr?in=EUR');
      return response.status !== 503 && response;
    });
    assert.equal(body.code, 'missing_rate');
    assert.match(body.detail, /CHF/);
  }
});

test('a reporting node that is down or behind is worth a retry', async () => {
  const [reporter] = reporters;
  await reporter.stop();
  assert.equal(await codeOf(voters[0]), 'report_not_ready');

  const directory = `${reporter.dataDir}/reports`;
  rmSync(directory, { recursive: true });
  writeFileSync(directory, 'not a directory');
  await reporter.start().ready();
  await waitFor('the refusal', async () => (await codeOf(voters[0])) === 'report_not_ready');
  rmSync(directory);
  assert.equal((await allRows(voters[0], 'ggr')).length, 2);
});
