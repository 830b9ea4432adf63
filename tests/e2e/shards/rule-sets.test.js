// Rule sets through the API and florinctl, on other shards, and across restores.
// tests/scenarios/rule-sets.txt has the rules themselves.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { waitFor } from '../support/util.js';
import { addStaff } from '../staff/support.js';
import { startSite } from './restoring.js';

const site = await startSite({});
after(() => site.stop());
const { home, s2, s3 } = site;

const PAST = '2020-01-01T00:00:00.000Z';
const MONTHLY = { kind: 'deposit', period: 'month', currency: 'EUR' };
const read = (id) => home.ok('platform', 'GET', `/v1/players/${id}`);
const update = (id, body, who = 'platform') => home.ok(who, 'PATCH', `/v1/players/${id}`, body);
const create = (id, shard, set) => home.ok('platform', 'POST', '/v1/players', { id, shard, rule_set: set });
const importRows = (...players) => home.request('platform', 'POST', '/v1/imports/players', { players, existing: true });
const limits = (player) => player.limits.map((l) => `${l.kind} ${Number(l.amount)} ${l.set_by ?? 'player'}`);
const deposit = (id, player, amount) =>
  home.request('gateway', 'POST', '/v1/deposits', { id, player, currency: 'EUR', amount, gateway: 'bank' });

const empty = await site.backUp('home');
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

test('a bad rule set is rejected with its reason', async () => {
  const limit = { ...MONTHLY, amount: '1' };
  for (const [fields, status, detail] of [
    [{ id: 'de' }, 409, /"de"/],
    [{ cooling_off_s: -1 }, 400, /cooling_off_s/],
    [{ return_wait_s: 31622401 }, 400, /return_wait_s/],
    [{ max_wagering: 201 }, 400, /max_wagering/],
    [{ default_limits: [limit, limit] }, 400, /twice/],
    [{ default_limits: Array(17).fill(limit) }, 400, /at most 16/],
    [{ default_limits: [{ ...limit, amount: undefined, remove: true }] }, 400, /needs an amount/],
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
  await home.ctlOk('import', 'players', home.path('players.csv'), '--existing', 1);
  assert.deepEqual([still, (await read('cat')).returns_at], ['self_excluded', returns]);
  // The repeated import has two events, one for the status and one for the limits.
  const { events: [, , request] } = await home.ok('platform', 'GET', '/v1/players/cat/timeline');
  assert.equal(request.returns_at, returns);
  assert.equal(Date.parse(returns) - Date.parse(request.at), 604800_000);
  const { restriction } = await update('cat', { status: 'closed' });
  assert.deepEqual(restriction, { status: 'self_excluded', until: PAST, return_wait_s: 604800, returns_at: returns });
});

test('a home shard that is restored from before the rule sets gets them back', async () => {
  const ben = await read('ben');
  await site.restore('home', empty);
  await site.repair();
  assert.deepEqual(await read('ben'), ben);
  await create('late', 'home', 'de');
  assert.deepEqual(limits(await read('late')), ['deposit 1000 rule_set']);
});
