// The log of requests that left no ledger entry, on a shard of three nodes and a shard of one.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { send } from './support/http.js';
import { Adyen, payment as adyenPayment } from './support/providers/adyen.js';
import { ALL_GAMES } from './support/providers/games.js';
import { Stripe, event, payment } from './support/providers/stripe.js';
import { startShards } from './support/shards.js';
import { waitFor } from './support/util.js';

const site = await startShards(1, { nodes: 3, config: { request_timeout: '30s' } });
after(() => site.stop());
const { home } = site;
const s2 = await site.addShard('s2', await site.startCandidate({ nodes: 1 }));
await site.addPlayer('bob', 's2', '100');

const win = (id, more) => ({ id, player: 'bob', currency: 'EUR', amount: '20', round: `r-${id}`, ...more });
const fieldsOf = (fields) => Object.fromEntries(fields.map(({ name, value }) => [name, value]));

async function ask(path, node = home.nodes[0]) {
  const { status, body, text } = await node.request('auditor', 'GET', path);
  assert.equal(status, 200, text);
  return body;
}

/** Waits for an answer from every node, which a busy machine can delay. */
const complete = (path, node) => waitFor('every node', async () => {
  const body = await ask(path, node);
  return body.unanswered.length === 0 && body;
});
const list = async (query, owner = 'providers/demo') =>
  (await complete(`/v1/${owner}/requests?${query}`)).requests;

test('every node lists a malformed win that any node refused, and counts its repeats', async () => {
  const body = win('w1', { amount: 20, session: 'private-session', metadata: { id: 'private-note' } });
  for (const node of site.nodes) {
    assert.equal((await node.request('provider', 'POST', '/v1/wins', body)).status, 400);
  }
  for (const node of site.nodes) {
    const { requests } = await complete('/v1/providers/demo/requests', node);
    assert.equal(requests.length, 1);
    const [{ provider, call, id, player, round, status, code, attempts, detail, fields }] = requests;
    assert.deepEqual([provider, call, id, player, round, status, code, attempts],
      ['demo', '/v1/wins', 'w1', 'bob', 'r-w1', 400, 'bad_amount', 4]);
    assert.match(detail, /is a number/);
    assert.equal(fieldsOf(fields).amount, '20');
    assert.doesNotMatch(JSON.stringify(requests), /private/);
  }
  const [{ request_id }] = await list('player=bob&q=r-w1');
  assert.equal((await list(`q=${request_id}`)).length, 1);
  assert.deepEqual([await list('q=w'), await list('player=eve')], [[], []]);
  assert.match(await home.ctlOk('provider', 'requests', 'demo', '--id', 'w1'), /w1 +bob .* 400 +bad_amount/);
});

test('search finds a refused request by its id or round', async () => {
  const found = async (query) => (await complete(`/v1/search?${query}`, s2.nodes[0])).requests.map(({ id }) => id);
  for (const query of ['q=w1', 'q=r-w1&provider=demo&player=bob']) assert.deepEqual(await found(query), ['w1']);
  for (const query of ['q=bob', 'q=w1&provider=other', 'q=w1&player=eve']) assert.deepEqual(await found(query), []);
  assert.match(await home.ctlOk('search', 'w1'), /^requests:\n.*\n.* bad_amount/);
});

test('what the ledger records is left out, and what it does not is kept', async () => {
  const post = (path, body) => home.request('provider', 'POST', path, body);
  assert.equal((await post('/v1/bets', win('big', { amount: '5000' }))).body.code, 'insufficient_funds');
  await post('/v1/wins', win('paid'));
  await post('/v1/wins', win('paid'));
  assert.deepEqual([await list('q=big'), await list('q=paid')], [[], []]);
  await post('/v1/wins', win('paid', { amount: '21' }));
  assert.equal((await list('q=paid'))[0].code, 'idempotency_conflict');

  const items = [win('i1'), win('i2', { amount: '-1' }), win('i3', { player: 'nobody' })];
  await post('/v1/batches', { transactions: items.map((item) => ({ type: 'win', ...item })) });
  const { requests, more } = await complete('/v1/providers/demo/requests?limit=2');
  assert.deepEqual(requests.map(({ id, code, fields }) => [id, code, fieldsOf(fields).amount]),
    [['i3', 'unknown_player', '20'], ['i2', 'bad_amount', '-1']]);
  assert.equal(more, true);
});

test('a token that is sent as a session is not quoted', async () => {
  const { body } = await home.request('provider', 'POST', '/v1/wins', win('quoted', { session: 'Bearer private' }));
  assert.match(body.detail, /got "Bearer private"/);
  const [{ detail }] = await list('q=quoted');
  assert.match(detail, /^session is not a valid id/);
  assert.doesNotMatch(detail, /private/);
});

test('a disabled provider’s win is kept, and a long id is found whole', async () => {
  await home.ok('operator', 'POST', '/v1/providers', { id: 'off' });
  const key = await home.addKey('off', 'provider');
  await home.ok('operator', 'PATCH', '/v1/providers/off', { disabled: true });
  const id = `x${'é'.repeat(150)}`;
  await waitFor('the refusal', async () =>
    /off is disabled/.test((await home.nodes[0].request(key, 'POST', '/v1/wins', win(id))).text));
  const [refused] = await list(`q=${encodeURIComponent(id)}`, 'providers/off');
  assert.deepEqual([refused.code, refused.id], ['forbidden', id.slice(0, 100)]);
});

test('only staff read the list, of a provider or gateway that exists', async () => {
  const status = async (who, path) => (await home.request(who, 'GET', `/v1/${path}/requests`)).status;
  assert.deepEqual([await status('provider', 'providers/demo'), await status('platform', 'providers/demo'),
    await status('platform', 'providers/none'), await status('platform', 'gateways/demo')], [403, 200, 404, 404]);
});

for (const [name, game] of Object.entries(ALL_GAMES)) {
  test(`${name}: a refused win has its ids and the dialect’s code, and no token or secret`, async () => {
    const client = await new game.Client(home).create({ deadline_ms: 30_000 });
    const real = await client.newWallet();
    await client.firstResponse((c) => game.bet(c, real, 'big', 500_000));
    assert.deepEqual(await list('q=big', `providers/${client.id}`), [], 'the ledger records it');
    const wallet = { ...real, player: 'nobody' };
    await client.firstResponse((c) => game.win(c, wallet, 'lost', 2000));
    const requests = await list('q=lost', `providers/${client.id}`);
    assert.equal(requests.length, 1);
    const [{ id, player, round, fields, response_fields }] = requests;
    assert.deepEqual([id.slice(1), player, round], ['lost', 'nobody', 'lost']);
    assert.ok(fields.some((field) => /amount$/.test(field.name) && /^20/.test(field.value)));
    assert.ok(response_fields.length > 0);
    for (const secret of [wallet.token, wallet.session, client.secret]) {
      assert.ok(!JSON.stringify(requests).includes(secret));
    }
  });
}

test('a gateway’s refused and ignored events are kept', async () => {
  const stripe = await new Stripe(home).create();
  await stripe.attempt('webhook', payment('pi_1', 'bob', 'many'));
  await stripe.deliver(event('payment_intent.created', { id: 'pi_2', client_secret: 'private' }));
  const requests = await list('', `gateways/${stripe.id}`);
  assert.deepEqual(requests.map(({ gateway, id, code }) => [gateway, id, code]),
    [[stripe.id, 'pi_2', 'ignored'], [stripe.id, 'pi_1', 'malformed']]);
  assert.doesNotMatch(JSON.stringify(requests), /private/);

  const adyen = await new Adyen(home).create();
  await adyen.deliver({ ...adyenPayment('PSP1', 'bob', 500), success: 'false' });
  assert.match(await home.ctlOk('gateway', 'requests', adyen.id), /PSP1 .* ignored/);
});

test('failed authentications, reads and bets do not push out a win', async () => {
  const [node] = home.nodes;
  const client = await new ALL_GAMES.evolution.Client({ ok: home.ok.bind(home), running: [node] })
    .create({ deadline_ms: 30_000 });
  const attempt = (route, id) => client.attempt(route, { userId: id, transaction: { id } });
  await attempt('credit', 'owed');
  for (let i = 0; i < 210; i++) {
    await Promise.all([attempt('balance', `read-${i}`), attempt('debit', `bet-${i}`)]);
  }
  for (let i = 0; i < 210; i++) {
    await send(node.url, 'POST', `/p/${client.id}/credit?authToken=wrong`, { body: { userId: `stranger-${i}` } });
  }
  const requests = await list('limit=1000', `providers/${client.id}`);
  const count = (route) => requests.filter(({ call, authenticated }) => call === route && authenticated).length;
  assert.deepEqual([count('credit'), count('debit'), count('balance')], [1, 70, 20]);
  assert.ok(requests.some(({ id }) => id === 'bet-209'));
  const strangers = requests.filter(({ authenticated }) => !authenticated);
  assert.equal(strangers.reduce((sum, { attempts }) => sum + attempts, 0), 210);
  assert.deepEqual(strangers.flatMap(({ fields }) => fields), []);
});

test('a node or shard that does not answer is named, and the others still answer', async () => {
  const [first, second, third] = home.nodes;
  const path = '/v1/providers/demo/requests?q=w1';
  await third.kill();
  await waitFor('node 3 alone to be missing', async () => {
    const { unanswered, requests } = await ask(path, s2.nodes[0]);
    assert.deepEqual([unanswered, requests[0].attempts], [[{ shard: 'home', node: 3 }], 3]);
    return true;
  });
  await Promise.all([second.kill(), s2.nodes[0].kill()]);
  const { unanswered, requests } = await ask(path, first);
  assert.deepEqual(unanswered, [{ shard: 'home', node: 2 }, { shard: 'home', node: 3 }, { shard: 's2' }]);
  assert.equal(requests[0].attempts, 1);
  const { stderr } = await home.ctl('provider', 'requests', 'demo');
  assert.match(stderr, /node 2 of shard home did not answer[^]*no node of shard s2 answered/);
});
