// The results of transactions, as /metrics, GET /v1/request-counts and the doctor show them.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { doctor } from '../doctor/support.js';
import { send } from '../support/http.js';
import { Beexar } from '../support/providers/beexar.js';
import { QTech } from '../support/providers/qtech.js';
import { event, payment, Stripe } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 2, config: { http_threads: 32 } });
after(() => site.stop());
const { home, s2 } = site.shards;
const [first] = home.nodes;
await site.addPlayer('alice', 's2', '100');

const bet = (more) => ({ id: randomUUID(), player: 'alice', currency: 'EUR', amount: '0.01', ...more });
const wrong = (credential) => `${credential.split('.')[0]}.${'0'.repeat(64)}`;
const metricsOf = async (node) => (await node.request('operator', 'GET', '/metrics')).text;
const counts = async (query = '?all_nodes=true') => (await first.request('auditor', 'GET', `/v1/request-counts${query}`)).body;
const findings = async () => (await doctor(home)).findings.filter(({ check }) => check === 'transactions');

const recentOf = (id) => waitFor('an answer of every node', async () => {
  const { recent, unanswered } = await counts();
  return unanswered.length === 0 && (recent.find((each) => each.id === id) ?? {});
});

async function resultsOf(id) {
  const { booked, declined, refused, doubtful } = await recentOf(id);
  return [booked, declined, refused, doubtful];
}

/** Resolves to the credential, once every node accepts it. */
async function newKey(principal, role, rights) {
  if (role === 'provider') await home.ok('operator', 'POST', '/v1/providers', { id: principal, require_session: false });
  const { credential } = await home.ok('operator', 'POST', '/v1/keys', { principal, role, ...rights });
  for (const node of site.nodes) await waitFor('the key', async () => (await node.request(credential, 'GET', '/v1/whoami')).status === 200);
  return credential;
}

test('each write and each item of a batch has one result, and reads and dry runs have none', async () => {
  const key = await newKey('native', 'provider');
  const items = [bet(), bet({ amount: '5000' }), bet({ player: 'nobody' }), bet({ amount: 'x' }), bet({ dry_run: true })];
  for (const body of items) await home.request(key, 'POST', '/v1/bets', body);
  await home.ok(key, 'GET', '/v1/players/alice/balances');
  assert.deepEqual(await resultsOf('native'), [1, 1, 2, 0]);
  await s2.ok(key, 'POST', '/v1/batches', { transactions: items.map((item) => ({ ...item, id: randomUUID(), type: 'bet' })) });
  await s2.request(key, 'GET', '/v1/players/nobody/balances');
  await s2.request(wrong(key), 'POST', '/v1/bets', bet());
  assert.deepEqual(await resultsOf('native'), [2, 2, 4, 2]);
  assert.ok(Date.now() - Date.parse((await recentOf('native')).last_booked_at) < 900_000);

  const lines = (await Promise.all(site.nodes.map(metricsOf))).join('').matchAll(/^florin_transactions_total\{principal="native",role="provider",result="refused"\} (\d+)/gm);
  assert.equal([...lines].reduce((sum, [, n]) => sum + Number(n), 0), 4);
});

test("a gateway's ignored event and unallocated payment are doubtful", async () => {
  const stripe = await new Stripe(home, 'cards').create({ deadline_ms: 5000 });
  const paid = payment('pi_1', 'alice', 100);
  for (const each of [paid, paid, payment('pi_2', 'nobody', 100), event('customer.updated', { id: 'cus_1' })]) await stripe.deliver(each);
  assert.deepEqual(await resultsOf('cards'), [2, 0, 0, 2]);
});

test('a game that a player opens with a wrong token, or with none, is doubtful', async () => {
  const client = await new QTech(home, 'slots').create({ deadline_ms: 5000 });
  for (const token of ['guess', undefined]) assert.equal((await client.verifySession({ player: 'alice', token })).code, 'INVALID_TOKEN');
  assert.deepEqual(await resultsOf('slots'), [0, 0, 0, 2]);
});

test('only a service key names its platform, whether its secret is right or wrong', async () => {
  const keys = [await newKey('lobby', 'platform', { scopes: ['players'], service: true }), await newKey('anna', 'platform', { scopes: ['players'] }), home.keys.platform];
  for (const key of keys.flatMap((each) => [each, wrong(each)])) await first.request(key, 'POST', '/v1/players', { id: randomUUID() });
  await first.request(keys[0], 'POST', '/v1/players', { id: 'alice' });
  await first.request(keys[0], 'GET', '/v1/ledger');
  assert.deepEqual(await resultsOf('lobby'), [1, 0, 1, 1]);
  assert.doesNotMatch(await metricsOf(first), /anna|office/);
});

const request = (node, id) => send(node.url, 'POST', `/p/${id}/betwin`, { body: {}, headers: { 'x-request-sign': '0'.repeat(64) } });

test("the doctor names a live provider's wrong secret after twenty requests, until one is booked", async () => {
  const client = await new Beexar(Object.create(s2, { running: { value: [s2.nodes[1]] }, ok: { value: home.ok.bind(home) } }), 'studio')
    .create({ deadline_ms: 5000 }, { require_session: false });
  await client.betwin({ player: 'alice', currency: 'EUR' }, [['bet', 'b0', '0.01']]);
  for (let i = 0; i < 20; i++) {
    if (i === 19) assert.deepEqual(await findings(), []);
    await waitFor('the refusal', async () => (await request(s2.nodes[1], 'studio')).status < 500);
  }
  const [{ severity, text, remedy }] = await findings();
  assert.equal(severity, 'warning');
  assert.match(`${text} ${remedy}`, /provider studio is failing with bad_signature.* 20 doubtful Its secret differs.*provider requests studio/);
  assert.match(await metricsOf(s2.nodes[1]), /^florin_principal_failing\{principal="studio",role="provider",sign="streak"\} 1/m);
  const own = await counts('');
  assert.deepEqual([own.recent.find(({ id }) => id === 'studio'), own.unanswered], [undefined, undefined]);

  await client.betwin({ player: 'alice', currency: 'EUR' }, [['bet', 'b1', '0.01']]);
  assert.deepEqual(await findings(), []);
});

test("the nodes' streaks add up, and one booking on another node ends the failure", async () => {
  const key = await newKey('quiet', 'provider');
  for (let i = 0; i < 20; i++) {
    if (i === 19) assert.equal((await recentOf('quiet')).failure, undefined);
    await site.nodes[i % 3].request(wrong(key), 'POST', '/v1/bets', bet());
  }
  await waitFor('the verdict', async () => (await recentOf('quiet')).failure === 'bad_credentials');
  for (let i = 0; i < 20; i++) await first.request(wrong(key), 'POST', '/v1/bets', bet());
  await site.nodes[3].request(key, 'POST', '/v1/bets', bet());
  await waitFor('the end of the verdict', async () => (await recentOf('quiet')).failure === undefined);
});

test("a platform's 400 is refused, and five players' refused exclusions are a failure until they succeed", async () => {
  const key = await newKey('care', 'platform', { scopes: ['players'], service: true });
  const players = Array.from({ length: 5 }, (_, i) => `at-risk-${i}`);
  const update = (i, body) => site.nodes[i % 3].request(key, 'PATCH', `/v1/players/${players[i]}`, body);
  await Promise.all(players.map((id) => home.addPlayer(id)));
  for (const i of players.keys()) assert.equal((await update(i, { reminder_s: 'often' })).status, 400);
  assert.deepEqual(await resultsOf('care'), [0, 0, 5, 0]);

  for (const i of players.keys()) {
    assert.equal((await recentOf('care')).failure, undefined);
    assert.equal((await update(i, i % 2 ? { status: 'self-excluded' } : { limits: [{ kind: 'loss' }] })).status, 400);
  }
  assert.match((await findings()).map(({ text, remedy }) => `${text} ${remedy}`).join(), /platform care is failing with protection_refused.*can still bet.*#florinprotectionrefused/);
  assert.equal((await site.nodes[3].request(key, 'PATCH', `/v1/players/${players[1]}`, { status: 'self_excluded' })).status, 200);
  assert.equal((await recentOf('care')).failure, undefined, 'after a success on another node');
});

test('two players who are refused on every node count as two, and /metrics names neither', async () => {
  const key = await newKey('typists', 'platform', { scopes: ['players'], service: true });
  const buckets = new Set();
  for (const node of site.nodes) {
    for (const player of ['typist-1', 'typist-2']) {
      assert.equal((await node.request(key, 'PATCH', `/v1/players/${player}`, { limits: [{ kind: 'loss' }] })).status, 400);
    }
    const text = await metricsOf(node);
    assert.doesNotMatch(text, /typist-/);
    for (const [, bucket] of text.matchAll(/^florin_protection_timestamp_seconds\{principal="typists",.*bucket="(\d+)",result="refused"\} \d+\.\d{3}$/gm)) buckets.add(bucket);
  }
  assert.equal((await recentOf('typists')).failure, undefined);
  assert.equal(buckets.size, 2);
});

test('players who try to shorten an exclusion or a block stay protected, and are no failure', async () => {
  const key = await newKey('regrets', 'platform', { scopes: ['players'], service: true });
  for (const [code, status] of [['self_excluded', 'self_excluded'], ['revision_required', 'blocked']]) {
    for (let i = 0; i < 5; i++) {
      const path = `/v1/players/${code}-${i}`;
      await home.addPlayer(`${code}-${i}`);
      await home.ok(key, 'PATCH', path, { status });
      assert.equal((await first.request(key, 'PATCH', path, { status, until: '2099-01-01T00:00:00Z' })).body.code, code);
    }
    assert.equal((await recentOf('regrets')).failure, undefined, code);
  }
});

for (const [cause, spoil] of [
  ['wrong', wrong],
  ['disabled', async (key) => (await home.ok('operator', 'PATCH', `/v1/keys/${key.split('.')[0]}`, { disabled: true }), key)],
]) {
  test(`a ${cause} key is named as the cause although it is throttled, and its requests are listed`, async () => {
    const key = await spoil(await newKey(cause, 'provider'));
    await waitFor('the refusal', async () => (await first.request(key, 'GET', '/v1/whoami')).status === 401);
    const responses = [];
    for (let i = 0; i < 150; i++) responses.push(await first.request(key, 'POST', '/v1/bets', bet()));
    assert.ok(responses.some(({ status }) => status === 429));
    const { failure, doubtful } = await recentOf(cause);
    assert.deepEqual([failure, doubtful], ['bad_credentials', 151]);
    const { requests } = await home.ok('auditor', 'GET', `/v1/providers/${cause}/requests`);
    const listed = requests.find(({ call, code }) => call === '/v1/bets' && code === 'bad_credentials');
    assert.deepEqual([listed.key, listed.from, listed.authenticated, listed.fields], [key.split('.')[0], '127.0.0.1', false, []]);
    assert.match(await home.ctlOk('provider', 'requests', cause), RegExp(`${listed.key} +127.0.0.1 +401 +bad_credentials`));
  });
}

test('a win that is refused with its adjustment is in the list of refused requests', async () => {
  const key = await newKey('fees', 'provider');
  await home.ok('operator', 'PATCH', '/v1/providers/fees', { require_session: true });
  await waitFor('the policy', async () => (await s2.request(key, 'GET', '/v1/players/alice/balances')).status === 422);
  const items = [{ type: 'win', id: 'w-fee', amount: '3' }, { type: 'adjust', id: 'fee', amount: '-5' }];
  const { body } = await s2.request(key, 'POST', '/v1/transactions', { id: 'call', player: 'alice', currency: 'EUR', items });
  assert.equal(body.code, 'session_required');
  const { requests } = await home.ok('auditor', 'GET', '/v1/providers/fees/requests?q=w-fee');
  assert.deepEqual(requests.map(({ id, code }) => [id, code]), [['call', 'session_required']]);
});

test('the gauge of held wins finds the oldest behind several pages, until staff decide it', async () => {
  const key = await newKey('jackpots', 'provider');
  await home.ok('operator', 'PATCH', '/v1/providers/jackpots', { max_win: [{ currency: 'EUR', amount: '1' }] });
  await waitFor('the policy', async () => (await s2.ok(key, 'POST', '/v1/wins', bet({ amount: '2', dry_run: true }))).held);
  const oldestIs = (at) => waitFor('the gauge', async () =>
    (await metricsOf(s2.nodes[0])).includes(`\nflorin_held_win_oldest_timestamp_seconds ${Math.floor(Date.parse(at) / 1000)}\n`));
  const oldest = await s2.ok(key, 'POST', '/v1/wins', bet({ amount: '2' }));
  await waitFor('the next second', () => Date.now() > Date.parse(oldest.at) + 1000);
  await s2.ok(key, 'POST', '/v1/batches', { transactions: Array.from({ length: 250 }, (_, i) => bet({ id: `j${i}`, type: 'win', amount: '2' })) });
  await oldestIs(oldest.at);
  await home.ok('platform', 'POST', `/v1/transactions/${oldest.id}/void`, { provider: 'jackpots', reason: 'malfunction' });
  await oldestIs((await s2.ok(key, 'GET', '/v1/transactions/j0')).at);
  assert.doesNotMatch(await metricsOf(s2.nodes[0]), /florin_bookings_total\{principal="jackpots"/);
});

test('each flow counts its results, and a player who retries counts once', async () => {
  const key = await newKey('flows', 'provider');
  await home.ok('operator', 'PATCH', '/v1/providers/flows', { max_win: [{ currency: 'EUR', amount: '1' }] });
  const post = (path, body) => first.request(key, 'POST', `/v1/${path}`, body);
  const rollBack = (original) => post('rollbacks', bet({ amount: undefined, original }));
  await waitFor('the policy', async () => (await post('wins', bet({ amount: '2', dry_run: true }))).body.held);
  const placed = bet();
  for (const body of [placed, placed, bet({ amount: '5000' }), ...['nobody', 'nobody', 'other'].map((player) => bet({ player }))]) await post('bets', body);
  await post('batches', { transactions: [bet({ type: 'win' }), bet({ type: 'win', amount: '2' })] });
  for (const original of [placed.id, 'unknown']) await rollBack(original);
  await post('rounds/r1/close', {});
  const lines = (await metricsOf(first)).matchAll(/^florin_flow_transactions_total\{principal="flows",role="provider",flow="(.*)",result="(\w+)"\} (\d+)/gm);
  assert.deepEqual([...lines].map((line) => line.slice(1).join(' ')), [
    'bet booked 1', 'bet refused 2', 'win booked 1', 'win held 1', '/v1/batches booked 1', 'rollback booked 1', 'rollback tombstone 1',
    '/v1/rounds/{round}/close refused 1',
  ]);
});

test('the counts say that a node has started in their 15 minutes', async () => {
  await home.nodes[1].stop();
  const before = Date.now();
  await home.nodes[1].start().ready();
  await waitFor('the new start', async () => Date.parse((await counts()).restarted_at) >= before);
});

test('a disabled provider has a gauge on every node, without a request', async () => {
  for (const [verb, expected] of [['disable', true], ['enable', false]]) {
    await home.ctlOk('provider', verb, 'demo');
    for (const node of site.nodes) {
      await waitFor('the gauge', async () => (await metricsOf(node)).includes('florin_principal_disabled{principal="demo",role="provider"} 1') === expected);
    }
  }
});

test("only a provider's histogram has buckets at 2.5 and 5 s", async () => {
  const bounds = [...(await metricsOf(first)).matchAll(/^(\w+)_bucket\{.*le="(2\.5|5\.0)0+"/gm)];
  assert.deepEqual(new Set(bounds.map(([, name, le]) => `${name} ${le}`)), new Set(['florin_provider_request_seconds 2.5', 'florin_provider_request_seconds 5.0']));
});

test('a node that is down is named', async () => {
  await home.nodes[1].stop();
  assert.ok((await counts()).unanswered.some(({ shard, node }) => shard === 'home' && node === 2));
});
