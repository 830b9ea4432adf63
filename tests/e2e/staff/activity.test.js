// Who did what: the activity report, a player's timeline and the audit log's filters.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { addStaff } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
await site.addPlayer('ann', 'home', '100');
await site.addPlayer('bob', 's2', '100');
const scopes = ['read', 'players', 'sessions', 'corrections', 'bonuses'];
const sam = await addStaff(home, 'sam', { key: 'sam-1', scopes });
const kim = await addStaff(home, 'kim', { scopes });

const FAR = '2999-01-01T00:00:00.000Z';
const LIMIT = { kind: 'deposit', period: 'day', currency: 'EUR', amount: '50' };
const REASON = '=1+1, "status=active" limit=none';
const update = (who, player, body) => home.ok(who, 'PATCH', `/v1/players/${player}`, body);
const correct = (cluster, who, id, player, amount) =>
  cluster.ok(who, 'POST', '/v1/corrections', { id, player, currency: 'EUR', amount, reason: REASON });

await correct(home, sam, 'c1', 'ann', '5');
await update(sam, 'ann', { frozen: true, reason: 'Check of funds' });
await correct(home, kim, 'c2', 'ann', '1');
await correct(home, sam, 'c3', 'ann', '-2');
await update(sam, 'bob', { limits: [LIMIT], reason: REASON });
await home.ok(sam, 'POST', '/v1/sessions', { player: 'bob', provider: 'demo', game: 'slots' });
await home.ok(sam, 'POST', '/v1/grants', { id: 'spins', player: 'bob', provider: 'demo', currency: 'EUR' });
await update(kim, 'bob', { status: 'self_excluded', until: FAR, limits: [{ ...LIMIT, amount: null, remove: true }] });

const summary = (rows) => rows.map(({ shard, type, subject, id }) => [shard, type, subject, id].filter(Boolean).join(' '));

test('the activity report merges ledger and audit log on every shard, at any page size', async () => {
  for (const limit of [1, 2, 100]) {
    assert.deepEqual(summary(await site.list(`/v1/reports/activity?principal=sam&limit=${limit}`, 'rows')), [
      'home correction ann c3',
      'home player_update ann',
      'home correction ann c1',
      's2 grant bob',
      's2 session_open bob',
      's2 player_update bob',
    ]);
  }
  const { rows } = await s2.ok('auditor', 'GET', '/v1/reports/activity?principal=sam&limit=1');
  const { at, number, ...row } = rows[0];
  assert.deepEqual(row, {
    ...{ source: 'ledger', type: 'correction', key: 'sam-1', subject: 'ann', id: 'c3', currency: 'EUR', amount: '2.00000' },
    ...{ debit: 'player:ann', credit: 'house:adjustment', outcome: 'applied', detail: REASON, shard: 'home' },
  });
});

test('the activity report takes a period, and rejects an unknown principal', async () => {
  const rows = (query) => site.list(`/v1/reports/activity?principal=sam&${query}`, 'rows');
  const all = await rows('from=2001-01-01&to=2999-01-01');
  assert.equal(all.length, 6);
  const { at } = all[1];
  assert.deepEqual(await rows(`from=${at}`), all.filter((row) => row.at >= at));
  assert.deepEqual(await rows(`to=${at}`), all.filter((row) => row.at <= at));
  assert.equal((await home.request('auditor', 'GET', '/v1/reports/activity?principal=sma')).status, 404);
  assert.equal((await home.request('auditor', 'GET', '/v1/reports/activity')).status, 400);
});

test('downloads are whole, and a reason stays text', async () => {
  const activity = await s2.request('auditor', 'GET', '/v1/reports/activity?principal=sam&format=csv&limit=1');
  assert.match(activity.headers['content-disposition'], /attachment/);
  assert.equal(activity.text.trimEnd().split('\r\n').length, 7);
  assert.ok(activity.text.includes(`,"'=1+1, ""status=active"" limit=none",home\r\n`), activity.text);
  const audit = await s2.ok('auditor', 'GET', '/v1/audit?shard=home&format=csv');
  const { actions } = await s2.ok('auditor', 'GET', '/v1/audit?shard=home');
  assert.deepEqual(audit.trimEnd().split('\r\n').map((line) => line.split(',')[0]), ['number', ...actions.map((a) => `${a.number}`)]);
});

test('the filters of the audit log agree with the whole log', async () => {
  const { actions: all } = await home.ok('auditor', 'GET', '/v1/audit?shard=home');
  const { at } = all[3];
  for (const [query, matches] of [
    ['principal=office', (a) => a.principal === 'office'],
    ['subject=ann', (a) => a.subject === 'ann'],
    ['subject=ann&principal=sam', (a) => a.subject === 'ann' && a.principal === 'sam'],
    ['call=key_', (a) => a.call.startsWith('key_')],
    [`since=${at}`, (a) => a.at >= at],
    [`until=${at}`, (a) => a.at <= at],
  ]) {
    const found = [];
    for (let cursor = ''; cursor !== null; ) {
      const page = await s2.ok('auditor', 'GET', `/v1/audit?shard=home&limit=2&${query}${cursor}`);
      found.push(...page.actions);
      cursor = page.next && `&before=${page.next}`;
    }
    assert.ok(found.length > 0, query);
    assert.deepEqual(found, all.filter(matches), query);
  }
  assert.equal((await home.request('auditor', 'GET', '/v1/audit?shard=home&from=1&call=key_')).status, 400);
});

test('the timeline says what changed, why, and who changed it', async () => {
  await addStaff(home, 'namesake', { key: 'ann' });
  assert.equal((await home.request(kim, 'PATCH', '/v1/players/bob', { status: 'active' })).status, 409);
  const timeline = async (player) =>
    (await site.list(`/v1/players/${player}/timeline?limit=1`, 'events'))
      .filter(({ principal, type }) => principal !== 'office' || type !== 'created')
      .map(({ number, at, key, ...event }) => event);
  assert.deepEqual(await timeline('ann'), [{ type: 'updated', principal: 'sam', frozen: true, reason: 'Check of funds' }]);
  assert.deepEqual(await timeline('bob'), [
    { type: 'updated', principal: 'kim', status: 'self_excluded', until: FAR, limits: [{ ...LIMIT, amount: null }] },
    { type: 'updated', principal: 'sam', limits: [LIMIT], reason: REASON },
  ]);
  assert.equal((await home.request(sam, 'GET', '/v1/players/nobody/timeline')).body.code, 'unknown_player');
});

test('florinctl shows all three', async () => {
  assert.match(await home.ctlOk('player', 'timeline', 'ann'), /sam +updated .* Check of funds/);
  assert.match(await home.ctlOk('report', 'activity', '--principal', 'kim'), /correction +ann +c2[^]*player_update +bob/);
  const csv = await home.ok('auditor', 'GET', '/v1/reports/activity?principal=sam&format=csv');
  assert.equal(await home.ctlOk('report', 'activity', '--principal', 'sam', '--format', 'csv'), csv);
  const { actions } = JSON.parse(await home.ctlOk('--json', 'audit', '--shard', 's2', '--principal', 'sam', '--call', 'player_'));
  assert.deepEqual(actions.map(({ subject }) => subject), ['bob']);
});

test('a closed account still shows its self-exclusion', async () => {
  await site.addPlayer('cy', 's2');
  assert.equal((await update(sam, 'cy', { status: 'closed' })).restriction, undefined);
  await update(sam, 'cy', { status: 'active' });
  await update(sam, 'cy', { status: 'self_excluded', until: FAR });
  await update(sam, 'cy', { status: 'closed' });
  const { status, restriction } = await home.ok(sam, 'GET', '/v1/players/cy');
  assert.deepEqual([status, restriction], ['closed', { status: 'self_excluded', until: FAR }]);
});

test('verification accepts the indexes', async () => {
  for (const shard of ['home', 's2']) await home.ctlOk('verify', '--shard', shard);
});
