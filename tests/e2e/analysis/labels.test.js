// Dated labels on players: through the API, florinctl and an import.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site.shards;
await site.addPlayer('ann', 's2', '100');

const set = (player, body, who = 'platform', cluster = home) => cluster.request(who, 'POST', `/v1/players/${player}/labels`, body);
const periods = async (player) => (await home.ok('auditor', 'GET', `/v1/players/${player}/labels`)).labels
  .map(({ name, value, since, until }) => [name, value, since.slice(0, 16), until?.slice(0, 16)].join(' ').trim());

test('a value holds until the next, and the same quarter-hour replaces it', async () => {
  const { body } = await set('ann', { name: 'country', value: 'fr', since: '2026-03-16T10:29:59+01:00' });
  assert.deepEqual(body, { name: 'country', value: 'fr', since: '2026-03-16T09:15:00.000Z' });
  await home.ctlOk('player', 'label', 'ann', 'country', 'gb', '--since', '2026-03-16T09:20:00Z');
  await home.ctlOk('player', 'label', 'ann', 'country', 'de', '--since', '2020-01-01T00:00:00Z');
  assert.deepEqual(await periods('ann'), ['country de 2020-01-01T00:00 2026-03-16T09:15', 'country gb 2026-03-16T09:15']);
  assert.match(await home.ctlOk('player', 'labels', 'ann'), /country +gb +2026-03-16/);
});

test('a label is in the timeline and gives an event', async () => {
  const [{ type, name, value, since }] = (await home.ok('auditor', 'GET', '/v1/players/ann/timeline')).events;
  assert.deepEqual([type, name, value, since], ['labeled', 'country', 'de', '2020-01-01T00:00:00.000Z']);
  const { events } = await home.ok('auditor', 'GET', '/v1/events?shard=s2&type=player.labeled');
  assert.deepEqual(events.map(({ data }) => `${data.player} ${data.name}=${data.value}`), ['ann country=fr', 'ann country=gb', 'ann country=de']);
});

test('a bad label is refused, and leaves none', async () => {
  const good = { name: 'vip', value: 'gold', since: '2026-01-01T00:00:00Z' };
  const { credential } = await home.ok('operator', 'POST', '/v1/keys', { principal: 'cashier', role: 'platform', scopes: ['payments'], service: true });
  for (const [player, change, who, status] of [
    ['nobody', {}, 'platform', 404], ['ann', {}, credential, 403], ['ann', { value: 'New York' }, 'platform', 400],
    ['ann', { name: 'x'.repeat(65) }, 'platform', 400], ['ann', { since: undefined }, 'platform', 400],
  ]) assert.equal((await set(player, { ...good, ...change }, who)).status, status);
  assert.equal((await periods('ann')).length, 2);
  assert.equal((await home.request('auditor', 'GET', '/v1/players/nobody/labels')).status, 404);
});

test('an import sets labels, and marks a zero balance as migrated', async () => {
  const file = home.write('new.csv', 'player,currency,balance,Partner\nrich,EUR,5,a1\npoor,EUR,0,\n');
  await home.ctlOk('import', 'players', file, '--map', 'label.affiliate=Partner');
  assert.deepEqual([await periods('rich'), await periods('poor')], [['affiliate a1 1970-01-01T00:00'], ['migrated yes 1970-01-01T00:00']]);
});

test('an imported label is replaced by the `since` that it is listed with', async () => {
  const [{ since }] = (await home.ok('auditor', 'GET', '/v1/players/rich/labels')).labels;
  await home.ctlOk('player', 'label', 'rich', 'affiliate', 'a9', '--since', since);
  assert.deepEqual(await periods('rich'), ['affiliate a9 1970-01-01T00:00']);
});

test('a file of only labels does not call a player migrated, and a bad cell is named', async () => {
  const run = (value) => home.ctl('import', 'players', home.write('labels.csv', `player,Partner\nann,${value}\n`), '--map', 'label.affiliate=Partner', '--existing', '1');
  assert.match((await run('Big Media')).stderr, /line 2.*Partner.*Big Media.*a label of 1 to 64/);
  assert.equal((await run('a2')).code, 0);
  assert.deepEqual((await periods('ann')).filter((line) => !line.startsWith('country')), ['affiliate a2 1970-01-01T00:00']);
});

test('level 9 has no labels, and a repeated import adds `migrated` after the raise', async (t) => {
  const old = await startCluster({ nodes: 1, level9: true });
  t.after(() => old.stop());
  const file = old.write('old.csv', 'player,currency,balance\npoor,EUR,0\nrich,EUR,5\n');
  const labels = async () => (await old.ok('auditor', 'GET', '/v1/players/poor/labels')).labels.map(({ name }) => name);
  await old.ctlOk('import', 'players', file);
  assert.equal((await set('poor', { name: 'a', value: 'b', since: '2026-01-01T00:00:00Z' }, 'platform', old)).body.code, 'upgrade_required');
  assert.deepEqual(await labels(), []);
  await old.ctlOk('cluster', 'upgrade', '--yes', '--without-sessions', 'demo');
  await old.ctlOk('import', 'players', file, '--existing', '2');
  assert.deepEqual(await labels(), ['migrated']);
  assert.equal(Number((await old.ok('auditor', 'GET', '/v1/players/rich/balances')).balances[0].balance), 5);
});
