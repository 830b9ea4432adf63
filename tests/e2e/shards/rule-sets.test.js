// Rule sets through the API and florinctl, on other shards, and across restores and merges.
// tests/scenarios/rule-sets.txt has the rules themselves.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { waitFor } from '../support/util.js';
import { addStaff } from '../staff/support.js';
import { startSite } from './restoring.js';

const site = await startSite({ config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home, s2, s3 } = site;

const FAR = '2999-01-01T00:00:00.000Z';
const PAST = '2020-01-01T00:00:00.000Z';
const MONTHLY = { kind: 'deposit', period: 'month', currency: 'EUR' };
const read = (id) => home.ok('platform', 'GET', `/v1/players/${id}`);
const update = (id, body, who = 'platform') => home.ok(who, 'PATCH', `/v1/players/${id}`, body);
const create = (id, shard, set) => home.ok('platform', 'POST', '/v1/players', { id, shard, rule_set: set });
const importRows = (...players) => home.request('platform', 'POST', '/v1/imports/players', { players });
const limits = (player) => player.limits.map((l) => `${l.kind} ${Number(l.amount)} ${l.set_by ?? 'player'}`);
const deposit = (id, player, amount) =>
  home.request('gateway', 'POST', '/v1/deposits', { id, player, currency: 'EUR', amount, gateway: 'bank' });

const empty = { home: await site.backUp('home'), s3: await site.backUp('s3') };
await s2.ctlOk('rule-set', 'add', 'de', '--cooling-off-s', '604800', '--return-wait-s', '604800',
  '--default-limit', 'deposit/month/EUR/1000');
const QUICK = { id: 'quick', cooling_off_s: 0, confirm_increase: true, return_wait_s: 0, withdrawals_no_expiry: true, max_wagering: 10 };
const created = await s3.request('operator', 'POST', '/v1/rule-sets', QUICK);

test('a rule set is created once, and read through any shard', async () => {
  assert.deepEqual([created.status, created.body], [201, { ...QUICK, default_limits: [] }]);
  assert.deepEqual(await s2.ok('auditor', 'GET', '/v1/rule-sets/de'), {
    ...{ id: 'de', cooling_off_s: 604800, confirm_increase: false, return_wait_s: 604800, withdrawals_no_expiry: false },
    default_limits: [{ ...MONTHLY, amount: '1000.00000' }],
  });
  const first = await s2.ok('platform', 'GET', '/v1/rule-sets?limit=1');
  const second = await s2.ok('platform', 'GET', `/v1/rule-sets?after=${first.next}`);
  assert.deepEqual([...first.rule_sets, ...second.rule_sets].map(({ id }) => id), ['de', 'quick']);
  assert.match(await home.ctlOk('rule-set', 'list'), /^quick +0 /m);
  assert.match(await home.ctlOk('rule-set', 'show', 'de'), /^deposit +month +EUR +1000/m);
  assert.equal((await home.request('auditor', 'GET', '/v1/rule-sets/fr')).body.code, 'unknown_rule_set');
});

test('exchange rates need a later feature level', async () => {
  const listed = await s2.request('operator', 'GET', '/v1/rates');
  const used = await s2.request('auditor', 'GET', '/v1/reports/ggr?in=EUR');
  assert.deepEqual([listed.body.code, used.body.code], ['upgrade_required', 'upgrade_required']);
});

test('a bad rule set is rejected with its reason', async () => {
  const limit = { ...MONTHLY, amount: '1' };
  for (const [fields, status, detail] of [
    [{ id: 'de' }, 409, /"de"/],
    [{ cooling_off_s: -1 }, 400, /cooling_off_s/],
    [{ return_wait_s: 31622401 }, 400, /return_wait_s/],
    [{ max_wagering: 201 }, 400, /max_wagering/],
    [{ default_limits: [limit, limit] }, 400, /twice/],
    [{ default_limits: Array(17).fill(limit) }, 400, /at most 16/],
    [{ default_limits: [{ ...limit, amount: null }] }, 400, /needs an amount/],
    [{ default_limits: [{ ...limit, set_by: 'operator' }] }, 400, /set_by/],
    [{ default_limits: [{ ...limit, currency: 'XXX' }] }, 404, /currency/],
  ]) {
    const response = await home.request('operator', 'POST', '/v1/rule-sets', { id: 'bad', ...fields });
    assert.equal(response.status, status, response.text);
    assert.match(response.body.detail, detail);
  }
  const preset = { limits: [{ ...limit, set_by: 'rule_set' }] };
  assert.equal((await home.request('platform', 'PATCH', '/v1/players/any', preset)).status, 400);
});

test('a player shows defaults, setters and former terms, and the timeline has each change', async () => {
  assert.equal((await create('ann', 's2', 'de')).rule_set, 'de');
  assert.deepEqual((await deposit('a1', 'ann', '1001')).body.limit, { kind: 'deposit', period: 'month' });
  await home.ctlOk('player', 'limit', 'ann', 'net_deposit', 'day', 'EUR', '50', '--set-by', 'operator');
  assert.deepEqual((await deposit('a2', 'ann', '51')).body.limit, { kind: 'net_deposit', period: 'day' });
  assert.match(await home.ctlOk('player', 'rule-set', 'ann', '--remove'), /^net_deposit .* operator$/m);
  const ann = await read('ann');
  assert.deepEqual([ann.rule_set, limits(ann)], [undefined, ['deposit 1000 rule_set', 'net_deposit 50 operator']]);
  assert.deepEqual([ann.former_terms.cooling_off_s, ann.limits[0].pending], [604800, { amount: null, effective_at: ann.former_terms.until }]);
  const { events } = await home.ok('platform', 'GET', '/v1/players/ann/timeline');
  assert.deepEqual(events.map((e) => [e.rule_set, e.limits?.[0].set_by]), [[null, undefined], [undefined, 'operator'], ['de', undefined]]);
});

test('protection waits for no approval, and a rise for its confirmation', async () => {
  const junior = await addStaff(home, 'junior', { scopes: ['read', 'players'], allowance: [] });
  await create('ben', 's3', 'quick');
  const set = (amount) => update('ben', { limits: [{ ...MONTHLY, amount }] }, junior);
  await set('10');
  assert.equal((await set('20')).limits[0].pending.needs_confirmation, true);
  assert.deepEqual(limits(await set('20')), ['deposit 20 player']);
  const until = new Date(Date.now() + 3000).toISOString();
  const ben = await update('ben', { frozen: true, status: 'self_excluded', until }, junior);
  assert.deepEqual([ben.frozen, ben.status, ben.until, ben.return_wait_s], [true, 'self_excluded', until, 0]);
  await waitFor('the end of the minimum period', () => Date.now() > Date.parse(until));
  assert.equal((await read('ben')).status, 'self_excluded');
  assert.equal((await update('ben', { status: 'active' })).status, 'active');
});

test('an import keeps higher limits and unended exclusions, and stops at an unknown set', async () => {
  const { status, body } = await importRows({ id: 'cat' }, { id: 'dan', rule_set: 'fr', currency: 'EUR', balance: '5' });
  assert.deepEqual([status, body.code, body.item], [404, 'unknown_rule_set', 1]);
  assert.equal((await home.request('platform', 'GET', '/v1/players/cat')).status, 404);

  const header = 'player,currency,rule_set,self_excluded_until,deposit_limit_month,net_deposit_limit_week\n';
  home.write('bad.csv', `${header}cat,EUR,de,,,\ndan,EUR,fr,,,\n`);
  assert.match((await home.ctl('import', 'players', home.path('bad.csv'), '--dry-run')).stderr, /line 3.*not a rule set/);
  home.write('players.csv', `${header}cat,EUR,de,${PAST},5000,70\n`);
  await home.ctlOk('import', 'players', home.path('players.csv'));
  const cat = await read('cat');
  assert.deepEqual([cat.rule_set, cat.status, cat.until], ['de', 'self_excluded', PAST]);
  assert.deepEqual(limits(cat), ['deposit 5000 player', 'net_deposit 70 player']);

  const { status: still, returns_at: returns } = await update('cat', { status: 'active' });
  await home.ctlOk('import', 'players', home.path('players.csv'));
  assert.deepEqual([still, (await read('cat')).returns_at], ['self_excluded', returns]);
  // The repeated import has two events, one for the status and one for the limits.
  const { events: [, , request] } = await home.ok('platform', 'GET', '/v1/players/cat/timeline');
  assert.equal(request.returns_at, returns);
  assert.equal(Date.parse(returns) - Date.parse(request.at), 604800_000);
  const { restriction } = await update('cat', { status: 'closed' });
  assert.deepEqual(restriction, { status: 'self_excluded', until: PAST, return_wait_s: 604800, returns_at: returns });
});

test('restores and a merge keep rule sets, limits, blocks and the terms of exclusions', async () => {
  await create('past', 's3', 'de');
  await importRows({ id: 'past', status: 'self_excluded', until: PAST });
  await update('past', { limits: [{ ...MONTHLY, amount: '300', set_by: 'operator' }] });
  await create('left', 's3', 'de');
  await update('left', { status: 'self_excluded', until: FAR });
  await update('left', { rule_set: null, status: 'closed' });
  const strays = { blocked: 'blocked', closed: 'closed', beneath: 'blocked' };
  const exclude = (id) => importRows({ id, rule_set: 'quick', status: 'self_excluded', until: PAST });
  for (const [id, status] of Object.entries(strays)) {
    await create(id, 's3');
    await update(id, { status });
  }
  await exclude('beneath');
  const [ben, file] = [await read('ben'), await site.backUp('s3')];

  for (const shard of ['home', 's3']) await site.restore(shard, empty[shard]);
  await site.repair();
  await create('past', 'home'); // the home shard has its rule sets back from s2
  await create('left', 's2', 'quick');
  for (const id of Object.keys(strays)) await create(id, 's2');
  for (const id of ['blocked', 'closed']) await exclude(id);
  await site.restore('s3', file);
  await site.repair();
  assert.deepEqual(await read('ben'), ben);
  for (const id of ['past', 'left', ...Object.keys(strays)]) assert.equal((await site.merge(id)).code, 0);

  const [past, left] = [await read('past'), await read('left')];
  assert.deepEqual([past.shard, past.rule_set, past.status, past.return_wait_s], ['home', 'de', 'self_excluded', 604800]);
  assert.deepEqual(limits(past), ['deposit 1000 rule_set', 'deposit 300 operator']);
  assert.deepEqual([left.shard, left.rule_set, left.until, left.return_wait_s], ['s2', 'quick', FAR, 604800]);
  assert.deepEqual([left.former_terms.cooling_off_s, limits(left)], [604800, ['deposit 1000 rule_set']]);

  const afterReturn = {};
  for (const id of Object.keys(strays)) {
    assert.equal((await read(id)).status, 'self_excluded');
    afterReturn[id] = (await update(id, { status: 'active' })).status;
  }
  assert.deepEqual(afterReturn, { blocked: 'blocked', closed: 'blocked', beneath: 'blocked' });
});
