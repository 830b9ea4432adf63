// Requests that would lose or leak something, if Florin took them at their word.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;

/** @param {string} player @param {string} id @param {string} amount */
const money = (player, id, amount) => ({ id, player, currency: 'EUR', amount, round: id });

/** @param {string} id @param {...string} options Resolves to the provider's key. */
async function addProvider(id, ...options) {
  await cluster.ctlOk('provider', 'add', id, '--require-session', 'no', ...options);
  return cluster.addKey(id, 'provider');
}

test("a disabled provider's writes get 503, except bets, and count as no outage", async () => {
  const key = await addProvider('paused');
  await cluster.addPlayer('pia', '100');
  await cluster.ok(key, 'POST', '/v1/bets', money('pia', 'b', '10'));
  await cluster.ctlOk('provider', 'disable', 'paused');
  const win = { ...money('pia', 'w', '800'), round: 'b' };
  for (const path of ['wins', 'rollbacks', 'transactions', 'batches', 'plays', 'rounds/b/close']) {
    const { status, headers, body } = await node.request(key, 'POST', `/v1/${path}`, win);
    assert.deepEqual([status, body.status, headers['retry-after'], body.retry], [503, 503, '5', path === 'plays' || undefined], path);
    assert.match(body.detail, /paused is disabled/);
  }
  for (const [method, path] of [['POST', 'bets'], ['POST', 'authenticate'], ['POST', 'deposits'], ['GET', 'whoami']]) {
    assert.equal((await node.request(key, method, `/v1/${path}`, method === 'POST' ? win : undefined)).status, 403, path);
  }
  assert.doesNotMatch(await cluster.ok('operator', 'GET', '/metrics'), /^florin_.*"paused".*result="(failed|unavailable)"\} [1-9]/m);
  await cluster.ctlOk('provider', 'enable', 'paused');
  assert.equal((await cluster.ok(key, 'POST', '/v1/wins', win)).balance, '890.00000');
});

test('only clear lifts a restriction that is a list', async () => {
  const ceiling = [{ currency: 'EUR', amount: '5.00000' }];
  const common = { ip_allow: ['192.0.2.7'], currencies: ['EUR'] };
  for (const [collection, lists] of [['providers', { ...common, max_win: ceiling, max_loss: ceiling }], ['gateways', common]]) {
    await cluster.ok('operator', 'POST', `/v1/${collection}`, { id: `listed-${collection}`, ...lists });
    const update = (/** @type {object} */ body) => cluster.request('operator', 'PATCH', `/v1/${collection}/listed-${collection}`, body);
    for (const [name, list] of Object.entries(lists)) {
      const refused = await update({ [name]: [], rate_per_s: 7 });
      assert.deepEqual([refused.status, refused.body.detail.includes(`"clear": ["${name}"]`)], [400, true], name);
      assert.equal((await update({ [name]: list, clear: [name] })).status, 400);
      assert.deepEqual((await update({ rate_per_s: 8, clear: [] })).body[name], list);
      for (const body of [{ [name]: [], clear: [name] }, { [name]: [] }]) {
        const lifted = await update(body);
        assert.deepEqual([lifted.status, lifted.body[name] ?? []], [200, []], name);
      }
    }
  }
  assert.equal((await cluster.request('operator', 'PATCH', '/v1/gateways/bank', { clear: ['max_win'] })).status, 400);
  await cluster.ctlOk('gateway', 'set', 'bank', '--ip-allow', '127.0.0.1');
  assert.deepEqual(JSON.parse(await cluster.ctlOk('--json', 'gateway', 'set', 'bank', '--ip-allow', 'any')).ip_allow, []);
});

test('an account is not erased while a bet waits for its result', async () => {
  const [sports, silent] = [await addProvider('sports'), await addProvider('silent', '--silent-losses', 'yes')];
  await cluster.addPlayer('eve', '230');
  for (const [key, id, amount] of [[sports, 'cup', '200'], [sports, 'derby', '10'], [sports, 'lost', '10'], [silent, 'spin', '10']]) {
    await cluster.ok(key, 'POST', '/v1/bets', money('eve', id, amount));
  }
  await cluster.ok(sports, 'POST', '/v1/wins', { ...money('eve', 'zero', '0'), round: 'lost' });
  const erase = () => cluster.request('platform', 'PATCH', '/v1/players/eve', { status: 'closed', erase: true });
  const { body: early } = await erase();
  assert.deepEqual([early.code, /rounds/.test(early.detail)], ['invalid_state', false], "nobody is told to close an open account's rounds");
  await cluster.ok('platform', 'PATCH', '/v1/players/eve', { status: 'closed' });
  for (const [round, names] of [['cup', 'cup of sports, derby of sports'], ['derby', 'derby of sports']]) {
    const { status, body } = await erase();
    assert.deepEqual([status, body.detail?.split(': ')[1]], [409, `${names}.`]);
    await cluster.ok('platform', 'POST', `/v1/rounds/${round}/close`, { id: `close-${round}`, player: 'eve', provider: 'sports', reason: 'lost' });
  }
  assert.equal((await erase()).status, 200);
});

test('key add --output writes a private file, only on success and over no other', async () => {
  const add = (/** @type {string[]} */ ...args) => cluster.ctl('key', 'add', ...args, '--output', 'out.key');
  assert.equal((await add('nobody', 'provider')).code, 1);
  assert.deepEqual(readdirSync(cluster.dir).filter((name) => name.startsWith('out.key')), []);
  assert.equal((await cluster.ctl('key', 'add', 'saved', 'auditor', '--output', 'missing/out.key')).code, 2);

  const { code, stdout } = await add('saved', 'auditor');
  const credential = readFileSync(cluster.path('out.key'), 'utf8').trim();
  assert.deepEqual([code, statSync(cluster.path('out.key')).mode & 0o777, stdout.includes(credential.split('.')[1])], [0, 0o600, false]);
  assert.equal((await cluster.ok(credential, 'GET', '/v1/whoami')).principal, 'saved');
  assert.match((await add('saved', 'auditor')).stderr, /out.key exists/);
  assert.equal((await add('saved', 'auditor', '--if-missing')).code, 0);
  assert.equal((await add('other', 'auditor', '--if-missing')).code, 1);
  assert.equal(readFileSync(cluster.path('out.key'), 'utf8').trim(), credential);
  assert.equal(JSON.parse(await cluster.ctlOk('--json', 'key', 'list', '--principal', 'saved')).keys.length, 1);
});

test('a further key of a service is unrestricted only on request', async () => {
  const add = (/** @type {string[]} */ ...args) => cluster.ctl('key', 'add', 'job', 'platform', ...args);
  const service = ['--service', '--scopes', 'corrections'];
  assert.equal((await add(...service, '--allowance', 'EUR:5')).code, 0);
  assert.match((await add()).stderr, /--scopes any/);
  assert.match((await add(...service)).stderr, /--allowance any/);
  assert.deepEqual([(await add('--scopes', 'any')).code, (await add(...service, '--allowance', 'any')).code], [0, 0]);
});

test("one request disables all of a name's keys, the caller's own last", async () => {
  const keys = [await cluster.addKey('leaver', 'operator'), await cluster.addKey('leaver', 'operator'), await cluster.addKey('leaver', 'operator')].sort();
  const disable = (/** @type {string} */ who, /** @type {string} */ principal) => cluster.request(who, 'POST', '/v1/keys/disable-all', { principal });
  assert.deepEqual((await disable(keys[0], 'leaver')).body.keys, [keys[1], keys[2], keys[0]].map((key) => key.split('.')[0]));
  for (const key of keys) assert.equal((await node.request(key, 'GET', '/v1/whoami')).status, 401);
  assert.deepEqual((await disable('operator', 'leaver')).body.keys, []);
  assert.equal((await disable('operator', 'Leaver')).body.code, 'unknown_key');
  assert.equal((await disable('operator', (await cluster.ok('operator', 'GET', '/v1/whoami')).principal)).body.code, 'last_operator');
});

test("a player's export has compliance's notes only on request, and with that scope", async () => {
  const newKey = async (/** @type {string} */ name, /** @type {string} */ scopes) => {
    await cluster.ctlOk('key', 'add', name, 'platform', '--scopes', scopes, '--output', `${name}.key`);
    return readFileSync(cluster.path(`${name}.key`), 'utf8').trim();
  };
  await cluster.addPlayer('nina');
  for (const [name, scopes] of [['agent', 'read,players'], ['officer', 'read,players,compliance']]) {
    await cluster.ok(await newKey(name, scopes), 'POST', '/v1/players/nina/notes', { id: name, text: `By the ${name}` });
  }
  const officer = readFileSync(cluster.path('officer.key'), 'utf8').trim();
  await cluster.ok(officer, 'PATCH', '/v1/players/nina', { withdrawals_locked: true, reason: 'By the investigator' });
  await cluster.ok(officer, 'PATCH', '/v1/players/nina', { frozen: true, reason: 'By the police' });
  await cluster.ok(officer, 'PATCH', '/v1/players/nina', { status: 'blocked', reason: 'By the player' });
  const exported = (/** @type {string} */ name, /** @type {string[]} */ ...more) => cluster.ctl('--key-file', `${name}.key`, 'player', 'export', 'nina', '--output', '-', ...more);
  for (const name of ['agent', 'officer']) assert.deepEqual((await exported(name)).stdout.match(/By the \w+|\w*by_compliance/g), ['By the agent', 'By the player']);
  assert.match((await exported('officer', '--compliance-notes')).stdout, /locked_by_compliance.*By the officer.*By the police.*By the investigator/s);
  const refused = await exported('agent', '--compliance-notes');
  assert.deepEqual([refused.stdout, /needs the scope compliance/.test(refused.stderr)], ['', true]);
});

test("an import's events state only what applies", async () => {
  const inDays = (/** @type {number} */ days) => new Date(Date.now() + days * 86_400_000).toISOString();
  const importIvy = (/** @type {object} */ row) => cluster.ok('platform', 'POST', '/v1/imports/players', { existing: true, players: [{ id: 'ivy', ...row }] });
  const limit = (/** @type {string} */ amount) => ({ limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount }] });
  await importIvy({ status: 'self_excluded', ...limit('50') });
  await importIvy({ status: 'self_excluded', until: inDays(3), ...limit('100') });
  await importIvy({ status: 'blocked', until: inDays(3), ...limit('20') });
  const { events } = await cluster.ok('auditor', 'GET', '/v1/events?player=ivy&type=player.status_changed,player.limit_changed');
  assert.deepEqual(events.map(({ data }) => data.status ? [data.status, data.until] : Number(data.limits[0].amount)), [50, ['self_excluded', undefined], 20]);
});

test('the event of a looser limit has the amount that applies', async () => {
  const daily = { kind: 'deposit', period: 'day', currency: 'EUR' };
  const casinos = { ...daily, set_by: 'operator' };
  await cluster.addPlayer('lou');
  for (const limits of [
    [{ ...daily, amount: '100' }, { ...casinos, amount: '300' }],
    [{ ...daily, amount: '500' }, { ...casinos, amount: '200' }],
    [{ ...daily, amount: '50' }, { ...casinos, remove: true }],
  ]) await cluster.ok('platform', 'PATCH', '/v1/players/lou', { limits });
  const { events } = await cluster.ok('auditor', 'GET', '/v1/events?player=lou&type=player.limit_changed');
  assert.deepEqual(events.slice(1).map(({ data }) => data.limits), [
    [{ ...daily, amount: '100.00000', pending: { amount: '500' } }, { ...casinos, amount: '200' }],
    [{ ...daily, amount: '50' }, { ...casinos, amount: '200.00000', pending: { amount: null } }],
  ]);
});
