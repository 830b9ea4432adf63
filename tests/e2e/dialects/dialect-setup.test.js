// What all dialects share: set-up, secrets, access policies, metrics and the loss of quorum.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { Evolution } from '../support/providers/evolution.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { run, waitFor } from '../support/util.js';

const cluster = await startCluster();
after(() => cluster.stop());

const operator = (...request) => cluster.request('operator', ...request);

/** Waits until every node gives Beexar's balance request this api_code, or none. */
function everyNodeAnswers(client, wallet, code) {
  return waitFor(`api_code ${code}`, async () => {
    const bodies = await Promise.all(cluster.nodes.map(() => client.balance(wallet)));
    return bodies.every(({ meta }) => meta?.api_code === code);
  });
}

test('florinctl prints the URL, and every node serves it at once', async () => {
  const hub88 = new Hub88(cluster, 'acme');
  const pem = cluster.write('key.pem', `\ufeff${hub88.dialect.public_key.replace(/\n/g, '\r\n')}`);
  const add = ['provider', 'add', 'acme', '--dialect', 'hub88', '--public-key', pem];
  assert.match(await cluster.ctlOk(...add), /http:\/\/127\.0\.0\.1:\d+\/p\/acme\/\n/);
  const w = await hub88.newWallet();
  for (const id of ['a', 'b', 'c']) assert.equal((await hub88.bet(w, id, 1)).status, 'RS_OK');
  const again = [...add.slice(3), '--if-missing'];
  assert.match(await cluster.ctlOk('provider', 'add', 'acme', ...again), /\/p\/acme\//);
  assert.equal((await cluster.ctl('provider', 'add', 'demo', ...again)).code, 1);

  const stripe = new Stripe(cluster, 'cards');
  const options = ['--secret-file', cluster.write('stripe.key', `${stripe.secret}\r\n`)];
  options.push('--set', 'livemode=false', '--base-url', 'https://wallet.example/');
  const printed = await cluster.ctlOk('gateway', 'add', 'cards', '--dialect', 'stripe', ...options);
  assert.match(printed, /https:\/\/wallet\.example\/g\/cards\/webhook\n/);
  await stripe.deliver({ ...payment('pi_1', w.player, 100), livemode: false });
  assert.equal((await hub88.balance(w)).balance, 10_099_997);
});

test('the API lists each dialect with its role, credential and settings', async () => {
  const { dialects } = await cluster.ok('operator', 'GET', '/v1/dialects');
  const listed = Object.fromEntries(dialects.map(({ name, ...rest }) => [name, rest]));
  assert.equal(listed.hub88.credential, 'public_key');
  assert.equal(listed.slotegrator.settings[0], 'merchant_id');
  assert.deepEqual(listed.stripe, { role: 'gateway', credential: 'secret', free_rounds: false, settings: ['livemode'] });
});

test('a wrong set-up says what is expected', async () => {
  const privateKey = new Hub88(cluster).keys.privateKey.export({ type: 'pkcs8', format: 'pem' });
  const cases = [
    ['hub88', /expected an object/],
    [{ name: 'stripe', secret: 'not-a-secret' }, /beexar, evolution, hub88, .*slotegrator/],
    [{ name: 'beexar' }, /secret is required/],
    [{ name: 'beexar', secret: 's\n' }, /line breaks/],
    [{ name: 'beexar', secret: 's'.repeat(257) }, /256 bytes/],
    [{ name: 'beexar', secret: 's'.repeat(11) }, /at least 12 bytes/],
    [{ name: 'beexar', secret: 'not-a-secret', deadline_ms: 1 }, /100 to 30000/],
    [{ name: 'slotegrator', secret: 'not-a-secret' }, /merchant_id is required/],
    [{ name: 'hub88', secret: 'not-a-secret' }, /no setting secret.*public_key/],
    [{ name: 'hub88', public_key: 'text' }, /RSA public key/],
    [{ name: 'hub88', public_key: privateKey }, /without a private key/],
  ];
  for (const [dialect, message] of cases) {
    const { status, body } = await operator('POST', '/v1/providers', { id: 'wrong', dialect });
    assert.equal(status, 400);
    assert.match(body.detail, message);
  }
  const { id } = await new Beexar(cluster).create();
  for (const path of ['/p/wrong/balance', '/p/demo/balance', `/g/${id}/balance`, '/p/']) {
    assert.equal((await cluster.request(null, 'POST', path, {})).status, 404);
  }
});

test('an existing provider can get a dialect, and then keeps it and its settlement', async () => {
  const client = new Evolution(cluster);
  await cluster.ctlOk('provider', 'add', client.id);
  assert.equal((await client.update({ dialect: client.dialect })).settlement, 'once');
  assert.equal((await client.update({ profile: 'strict' })).settlement, 'once');
  for (const body of [{ settlement: 'checked' }, { dialect: { name: 'beexar', secret: 'not-a-secret' } }]) {
    assert.equal((await operator('PATCH', `/v1/providers/${client.id}`, body)).status, 400);
  }
  assert.equal((await client.balance(await client.newWallet())).status, 'OK');
});

test('a secret rotates with an overlap, which a repeated rotation keeps', async () => {
  const first = await new Beexar(cluster).create();
  const [second, third] = [new Beexar(cluster, first.id), new Beexar(cluster, first.id)];
  const w = await first.newWallet();
  await everyNodeAnswers(second, w, '403');
  const file = cluster.write('second.key', second.secret);
  await cluster.ctlOk('provider', 'dialect', first.id, '--secret-file', file);
  assert.ok((await first.update({ dialect: second.dialect })).dialect.overlap_until);
  for (const client of [second, second, second, first, first, first]) {
    assert.equal((await client.balance(w)).balance, '100.00000');
  }
  await cluster.ctlOk('provider', 'dialect', first.id, '--overlap', '0');
  await first.update({ dialect: { overlap_s: 60 } });
  await everyNodeAnswers(first, w, '403');
  await first.update({ dialect: { secret: third.secret, overlap_s: 1 } });
  await everyNodeAnswers(second, w, '403');
  await everyNodeAnswers(third, w, undefined);
});

for (const level of [9, 11]) {
  test(`a second rotation during an overlap is refused, at level ${level}`, async (t) => {
    const own = level === 11 ? cluster : await startCluster({ level9: true });
    if (own !== cluster) t.after(() => own.stop());
    const live = await new Beexar(own).create();
    const [typo, right] = [new Beexar(own, live.id), new Beexar(own, live.id)];
    const w = await live.newWallet();
    const rotate = (to, ...options) => own.ctl('provider', 'dialect', live.id, '--secret', to.secret, ...options);
    assert.equal((await rotate(typo)).code, 0);
    assert.match((await rotate(right)).stderr, /overlap_running.*set it again with an overlap of 0/);
    assert.equal((await live.balance(w)).balance, '100.00000');
    assert.deepEqual([(await rotate(live, '--overlap', '0')).code, (await rotate(right)).code], [0, 0]);
    await everyNodeAnswers(right, w, undefined);
    assert.equal((await live.balance(w)).balance, '100.00000');
  });
}

test('of rotations at the same time, the ledger takes one', async () => {
  const live = await new Beexar(cluster).create();
  const w = await live.newWallet();
  const responses = await Promise.all(Array.from({ length: 12 }, () =>
    operator('PATCH', `/v1/providers/${live.id}`, { dialect: new Beexar(cluster, live.id).dialect })));
  assert.deepEqual(responses.map(({ status }) => status).sort(), [200, ...Array(11).fill(409)]);
  assert.equal((await live.balance(w)).balance, '100.00000');
});

test('disabling, allow-lists, rate limits and metrics apply', async () => {
  const client = await new Beexar(cluster).create();
  const w = await client.newWallet();
  await client.betwin(w, [['bet', 'big', '500']]);
  await client.betwin(w, []);
  for (const policy of [{ disabled: true }, { ip_allow: ['192.0.2.0/24'] }]) {
    await client.update(policy);
    await everyNodeAnswers(client, w, '403');
    await client.update({ disabled: false, ip_allow: ['127.0.0.1'] });
    await everyNodeAnswers(client, w, undefined);
  }
  await client.update({ rate_per_s: 1 });
  await waitFor('throttling', async () => {
    const { body, status } = await client.attempt('balance', {});
    return status === 500 && /requests per second/.test(body.msg);
  });
  await cluster.ok('provider', 'GET', `/v1/players/${w.player}/balances`);
  const pages = await Promise.all(cluster.nodes.map((n) => n.request('operator', 'GET', '/metrics')));
  const metrics = pages.map(({ text }) => text).join('');
  const counted = (id, result) =>
    RegExp(`provider="${id}",role="provider",result="${result}"} [1-9]`);
  for (const result of ['ok', 'rejected', 'invalid', 'denied', 'throttled']) {
    assert.match(metrics, counted(client.id, result));
  }
  assert.match(metrics, counted('demo', 'ok'));
});

test('without a quorum every dialect asks for a retry, and no secret shows anywhere', async () => {
  const create = (Dialect, more) => new Dialect(cluster).create({ deadline_ms: 300, ...more });
  const dialects = [Hub88, Evolution, Slotegrator, Beexar, Stripe];
  const clients = await Promise.all(dialects.map((Dialect) => create(Dialect)));
  const [hub88, evolution, slotegrator, beexar, stripe] = clients;
  const loud = await create(Slotegrator, { http_errors: true });
  const w = await hub88.newWallet();
  const live = await evolution.launch(w);
  for (const client of [slotegrator, beexar, loud]) await client.launch(w);
  const survivor = await cluster.leader();
  await survivor.request('operator', 'GET', '/v1/keys'); // it has applied the set-up
  const others = cluster.nodes.filter((node) => node !== survivor);
  await Promise.all(others.map((node) => node.kill()));

  const firstResponses = [...clients, loud].map((client) => new Promise((resolve) => {
    const { isRetryable } = client;
    client.isRetryable = (response) => {
      resolve(response);
      return isRetryable(response);
    };
  }));
  const began = performance.now();
  const retries = Promise.all([
    hub88.bet(w, 'q', 100_000),
    evolution.debit(live, 'q', 2),
    slotegrator.bet(w, 'q', '4'),
    beexar.betwin(w, [['bet', 'q', '8']]),
    stripe.deliver(payment('pi_q', w.player, 10_000)),
    loud.bet(w, 'q', '16'),
  ]);
  const [h, e, s, b, card, l] = await Promise.all(firstResponses);
  const waitedMs = performance.now() - began;
  for (const node of others) node.start();
  await retries;
  // Only a time-out makes Slotegrator refund a bet that may have been applied.
  if (/unknown/i.test(s.body.error_description)) assert.ok(waitedMs > 3000);
  for (const { status } of [h, card, l]) assert.ok(status === 503 || status === 504);
  assert.deepEqual([e.status, e.body.status], [200, 'TEMPORARY_ERROR']);
  assert.deepEqual([s.status, s.body.error_code], [200, 'INTERNAL_ERROR']);
  assert.deepEqual([b.status, b.body.code], [500, 'internal']);
  assert.equal((await beexar.balance(w)).balance, '169.00000');

  assert.match(survivor.log(), RegExp(`request failed.*principal=${evolution.id}`));
  const audit = (await operator('GET', '/v1/audit?limit=1000')).text;
  assert.match(audit, /dialect=evolution deadline_ms=300 credential=set/);
  for (const { secret, collection, id } of clients) {
    assert.ok(!(audit + (await operator('GET', `${collection}/${id}`)).text).includes(secret));
  }
  const patterns = clients.flatMap(({ secret }) => ['-e', secret]);
  assert.equal((await run('grep', ['-rlF', ...patterns, cluster.dir])).stdout, '');
});
