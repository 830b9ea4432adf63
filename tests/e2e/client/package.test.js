// The packed client, installed outside the checkout, against real nodes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { getEventListeners, once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createSecureServer } from 'node:http2';
import https from 'node:https';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';

import { makeCertificate } from '../events/publisher.js';
import { ROOT, startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';

const PACKAGE = join(ROOT, 'api/clients/typescript');
const cluster = await startCluster();
after(() => cluster.stop());

async function must(program, args, cwd = cluster.dir) {
  const { code, stdout, stderr } = await run(program, args, { cwd });
  assert.equal(code, 0, stdout + stderr);
  return stdout.trim();
}

const tarball = await must('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', cluster.dir], PACKAGE);
cluster.write('package.json', '{"type": "module"}');
await must('npm', ['install', '--offline', '--no-audit', '--no-fund', `./${tarball}`]);
const { ApprovalPendingError, Florin, OutcomeUnknownError, ProblemError, UnavailableError, verifyWebhook, WebhookVerificationError } =
  await import(cluster.write('entry.js', "export * from 'florin-client';"));

const urls = cluster.nodes.map(({ url }) => url);
const client = (key, options) =>
  new Florin({ endpoints: urls, key: cluster.keys[key] ?? key, deadlineMs: 120_000, ...options });
const bet = (id, player, amount = '10') => ({ body: { id, player, currency: 'EUR', amount } });
const entriesOf = async (id) => (await cluster.ledger()).filter((entry) => entry.id === id);

/** A server of the test's own. `handle` gets each request with its body. */
async function serve(t, handle) {
  const server = createServer(async (request, response) => handle(request, response, await buffer(request)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

const problem = (status, code, headers) => (_, response) =>
  response.writeHead(status, headers).end(JSON.stringify({ status, code, title: code }));

/** Answers with each handler once, and then keeps to the last. */
const inTurn = (...handlers) => (...args) => (handlers.length > 1 ? handlers.shift() : handlers[0])(...args);

test('the types accept right calls and reject wrong ones, and CommonJS loads the client', async () => {
  copyFileSync(join(ROOT, 'tests/e2e/client/usage.ts'), cluster.path('usage.ts'));
  cluster.write('report.cts', `import { Florin } from 'florin-client';
    new Florin({ endpoints: '${urls}', key: '${cluster.keys.auditor}', deadlineMs: 120_000 })
      .get('/v1/reports/ggr', { query: { group_by: 'provider' } }).then(({ rows }) => console.log(rows));`);
  await must(join(PACKAGE, 'node_modules/.bin/tsc'), ['--strict', '--skipLibCheck', '--module', 'nodenext', 'usage.ts', 'report.cts']);
  assert.match(readFileSync(cluster.path('report.cjs'), 'utf8'), /require\("florin-client"\)/);
  assert.equal(await must(process.execPath, ['report.cjs']), '[]');
});

test('a bet is booked once although the leader dies before its response arrives', async (t) => {
  await cluster.addPlayer('ann', '100');
  const leader = await cluster.leader();
  const inFrontOfLeader = await serve(t, async ({ method, url, socket }, _, body) => {
    if (method === 'GET') return socket.destroy(); // the search for the leader
    await cluster.ok('provider', method, url, JSON.parse(body));
    await leader.kill();
    socket.destroy();
  });
  const attempts = [];
  const endpoints = [inFrontOfLeader, leader.url, ...urls.filter((url) => url !== leader.url)];
  const provider = client('provider', { endpoints, attemptMs: 60_000, onAttempt: (attempt) => attempts.push(attempt) });

  const booked = await provider.post('/v1/bets', bet('b1', 'ann'));
  assert.deepEqual([booked.balance, booked.replayed], ['90.00000', true]);
  assert.deepEqual(attempts.slice(0, 2).map(({ status }) => status), [undefined, undefined]);
  assert.equal((await entriesOf('b1')).length, 1);

  const served = attempts.splice(0).at(-1).endpoint;
  await provider.get('/v1/whoami');
  assert.equal(attempts[0].endpoint, served);
  await provider.post('/v1/bets', bet('b2', 'ann'));
  await leader.start().ready();
});

test('only the leader passes /readyz?leader=true', async () => {
  await waitFor('one node to pass', async () => {
    const responses = await Promise.all(cluster.nodes.map((node) => node.request(null, 'GET', '/readyz?voter=true&leader=true')));
    for (const { status, headers } of responses) assert.equal(status, headers['florin-node'] === headers['florin-leader'] ? 200 : 503);
    return responses.some(({ status }) => status === 200);
  });
  for (const node of cluster.nodes) {
    await waitFor('readiness', async () => (await node.request(null, 'GET', '/readyz?leader=false')).status === 200);
    assert.equal((await node.request(null, 'GET', '/readyz?leader=maybe')).status, 400);
    await waitFor('a probe of its own', async () => (await node.request(null, 'GET', '/readyz?isleader=1')).status === 200);
  }
});

test('writes follow the leader, spill over when it refuses, and leave reads where they were', async (t) => {
  const state = { leader: 3, full: false };
  const node = (id) => serve(t, (request, response) => {
    response.setHeader('Florin-Node', id).setHeader('Florin-Leader', state.leader);
    if (request.url.startsWith('/readyz')) response.writeHead(id === state.leader ? 200 : 503).end();
    else if (state.full && id === state.leader) problem(503, 'overloaded')(request, response);
    else response.end('{}');
  });
  const silent = await serve(t, ({ method }) => assert.equal(method, 'GET'));
  const [one, two, three] = await Promise.all([1, 2, 3].map(node));
  const attempts = [];
  const provider = client('provider', { endpoints: [one, silent, three, two], onAttempt: ({ endpoint }) => attempts.push(endpoint) });
  const route = async (call = provider.post('/v1/bets', bet('b7', 'ann'))) => (await call, attempts.splice(0));

  assert.deepEqual(await route(), [one]);
  await waitFor('bets to go to the leader', async () => (await route())[0] === three);
  assert.deepEqual(await route(provider.get('/v1/whoami')), [one]);
  state.full = true;
  assert.deepEqual([await route(), await route()], [[three, two], [one]]);
  Object.assign(state, { leader: 2, full: false });
  await waitFor('bets to go to the new leader', async () => (await route())[0] === two);
});

test('a leader that leaves a write unanswered gets no further ones', async (t) => {
  let isFrozen = false;
  const stranded = [];
  const node = (id) => serve(t, ({ url }, response) => {
    response.setHeader('Florin-Node', id).setHeader('Florin-Leader', 2);
    if (url.startsWith('/readyz')) response.writeHead(id === 2 ? 200 : 503).end();
    else if (isFrozen && id === 2) stranded.push(response);
    else response.end('{}');
  });
  const [follower, leader] = await Promise.all([1, 2].map(node));
  const provider = client('provider', { endpoints: [follower, leader], attemptMs: 600_000, deadlineMs: 600_000 });
  const served = [];
  const send = () => provider.post('/v1/bets', { ...bet('b9', 'ann'), onAttempt: ({ endpoint }) => served.push(endpoint) });

  await waitFor('a bet at the leader', () => send().then(() => served.pop() === leader));
  isFrozen = true;
  const bets = [];
  await waitFor('a bet at the follower', () => bets.push(send()) && served.includes(follower));
  isFrozen = false;
  for (const response of stranded) response.end('{}');
  await Promise.all(bets);
});

test('bets reach the leader of real nodes', async () => {
  await cluster.addPlayer('dee', '100');
  const leader = await cluster.leader();
  let served;
  const provider = client('provider', { endpoints: [...urls.filter((url) => url !== leader.url), leader.url], onAttempt: (a) => (served = a.endpoint) });
  await waitFor('a bet at the leader', async () => {
    await provider.post('/v1/bets', bet('b8', 'dee'));
    return served === (await cluster.leader()).url;
  });
});

test('a rejection is thrown with its code', async () => {
  await cluster.addPlayer('bob', '5');
  await assert.rejects(client('provider').post('/v1/bets', bet('b3', 'bob')), (error) => {
    assert.ok(error instanceof ProblemError);
    assert.deepEqual([error.status, error.code, error.problem.available], [422, 'insufficient_funds', '5.00000']);
    return true;
  });
});

test('a pending approval is thrown, and the same call succeeds once it is approved', async () => {
  await cluster.addPlayer('cy', '5');
  const allowance = [{ currency: 'EUR', amount: '1' }];
  const { credential } = await client('operator').post('/v1/keys', {
    body: { principal: 'junior', role: 'platform', scopes: ['read', 'corrections'], allowance },
  });
  const body = { id: 'c1', player: 'cy', currency: 'EUR', amount: '50', reason: 'goodwill' };
  const correct = () => client(credential).post('/v1/corrections', { body });
  const error = await correct().catch((thrown) => thrown);
  assert.ok(error instanceof ApprovalPendingError, String(error));
  await client('platform').post('/v1/approvals/{approval}/approve', { path: { approval: error.approval }, body: { reason: 'checked' } });
  assert.equal((await correct()).balance, '55.00000');
});

test('signatures cover bodies, and ids that need escaping', async () => {
  const player = "Zoë O'Neil +/?%#&";
  await cluster.addPlayer(player, '100');
  const { key, secret } = await client('operator').post('/v1/keys', { body: { principal: 'demo', role: 'provider', kind: 'hmac' } });
  const signing = client({ id: key, secret });
  await signing.post('/v1/bets', bet(player, player));
  const found = await signing.get('/v1/transactions/{id}', { path: { id: player }, query: { player } });
  assert.equal(found.balance, '90.00000');
  await assert.rejects(client({ id: key, secret: `${secret}0` }).get('/v1/whoami'), { code: 'bad_signature' });
  await assert.rejects(signing.get('/v1/transactions/{id}', { path: { id: '..' } }), TypeError);
});

test('small pages add up to the whole list, for each kind of cursor', async () => {
  const operator = client('operator');
  for (const [route, member, { query, path } = {}] of [
    ['/v1/players', 'players'],
    ['/v1/ledger', 'entries'],
    ['/v1/audit', 'actions'],
    ['/v1/audit', 'actions', { query: { from: 2 } }],
    ['/v1/players/{player}/transactions', 'transactions', { path: { player: 'ann' } }],
    ['/v1/events', 'events'],
    ['/v1/payments', 'payments', { query: { from: '2020-01-01' } }],
  ]) {
    const pages = await Array.fromAsync(operator.pages(route, { path, query: { ...query, limit: 2 } }));
    assert.ok(pages.length > 1, route);
    assert.deepEqual(pages.flatMap((page) => page[member]), (await operator.get(route, { path, query }))[member]);
  }
  const csv = { query: { format: 'csv' } };
  assert.match(Buffer.from(await operator.download('/v1/audit', csv)).toString(), /^\W*number,/);
  await assert.rejects(operator.get('/v1/audit', csv), /use download/);
});

test('the pages of the ledger notice that its history has changed', async (t) => {
  const [first] = (await client('operator').get('/v1/ledger', { query: { limit: 1 } })).entries;
  const lost = { entries: [{ ...first, hash: 'ab'.repeat(32) }], next: 2 };
  const forward = async ({ url, headers: { authorization } }, response) => {
    const answer = await fetch(urls[0] + url, { headers: { authorization } });
    response.writeHead(answer.status, { 'Content-Type': 'application/json' }).end(await answer.text());
  };
  const beforeRestore = (_, response) => response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(lost));
  const operator = client('operator', { endpoints: await serve(t, inTurn(beforeRestore, forward)) });
  await assert.rejects(Array.fromAsync(operator.pages('/v1/ledger')), { code: 'history_changed' });
});

test('a port that fetch bans ends a call, which has sent nothing', async () => {
  const call = client('provider', { endpoints: 'http://127.0.0.1:6000' }).post('/v1/bets', bet('b4', 'ann'));
  await assert.rejects(call, { name: 'UnavailableError', message: /refuses this port/ });
});

test('tools can read the package.json', async () => {
  assert.equal(await must(process.execPath, ['--input-type=commonjs', '-p', "require('florin-client/package.json').name"]), 'florin-client');
});

test('a call that gets no final response says whether it may have been applied', async (t) => {
  const hang = () => {};
  const page = (_, response) => response.end('<html>');
  const redirect = (_, response) => response.writeHead(307, { Location: urls[0] }).end();
  for (const [expected, ...handlers] of [
    [OutcomeUnknownError, hang],
    [OutcomeUnknownError, page],
    [OutcomeUnknownError, problem(503)], // a proxy's
    [OutcomeUnknownError, problem(504, 'outcome_unknown'), problem(503, 'unavailable', { 'Retry-After': 600 })],
    [OutcomeUnknownError, problem(504, 'outcome_unknown'), problem(401, 'bad_credentials')],
    [OutcomeUnknownError, problem(504, 'outcome_unknown'), problem(404)], // a proxy's
    [OutcomeUnknownError, problem(504, 'outcome_unknown'), problem(404, 'unknown_player')],
    [ProblemError, problem(504, 'outcome_unknown'), problem(409, 'idempotency_conflict')],
    [UnavailableError, problem(429, 'rate_limited', { 'Retry-After': 600 })],
    [ProblemError, problem(503, 'unavailable'), problem(409, 'code_of_a_later_release')],
    [ProblemError, redirect],
  ]) {
    const deadlineMs = handlers.length === 1 && expected === OutcomeUnknownError ? 100 : 120_000;
    const provider = client('provider', { endpoints: await serve(t, inTurn(...handlers)), deadlineMs });
    await assert.rejects(provider.post('/v1/bets', bet('b4', 'ann')), expected);
  }
  assert.deepEqual(await entriesOf('b4'), []);
});

test('a failed TLS handshake has sent nothing, and ends a call once no node is trusted', async (t) => {
  const { cert, key } = await makeCertificate(cluster);
  const server = https.createServer({ cert: readFileSync(cert), key: readFileSync(key) }, () => assert.fail('a request arrived'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const untrusted = `https://localhost:${server.address().port}`;
  const expected = { name: 'UnavailableError', message: /self.signed certificate/ };
  const provider = client('provider', { endpoints: [untrusted, untrusted], deadlineMs: Infinity });
  await assert.rejects(provider.post('/v1/bets', bet('b6', 'ann')), expected);
  await assert.rejects(provider.events().next(), expected);
  await client('provider', { endpoints: [untrusted, ...urls] }).get('/v1/whoami');

  const plain = (await serve(t, () => {})).replace('http', 'https');
  const endpoints = [plain, await serve(t, problem(404, 'unknown_player'))];
  await assert.rejects(client('provider', { endpoints }).post('/v1/bets', bet('b6', 'ann')), ProblemError);
});

test('a retry leaves a silent connection, although the load balancer offers HTTP/2', async (t) => {
  const [cert, key] = Object.values(await makeCertificate(cluster, 'balancer', 'IP:127.0.0.1')).map((file) => readFileSync(file, 'utf8'));
  const trusted = getCACertificates();
  setDefaultCACertificates([cert]);
  t.after(() => setDefaultCACertificates(trusted));
  let silentPort;
  const server = createSecureServer({ cert, key, allowHTTP1: true }, ({ socket }, response) => {
    silentPort ??= socket.remotePort;
    if (socket.remotePort !== silentPort) response.end('{}');
  });
  server.on('secureConnection', (socket) => t.after(() => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const provider = client('provider', { endpoints: `https://127.0.0.1:${server.address().port}`, attemptMs: 500, deadlineMs: 30_000 });
  assert.deepEqual(await provider.post('/v1/bets', bet('b10', 'ann')), {});
});

test('many calls under one signal cause no warning, and leave no listener', async (t) => {
  const warn = t.mock.method(process, 'emitWarning');
  const { signal } = new AbortController();
  const provider = client('provider', { signal });
  await Promise.all(Array.from({ length: 12 }, () => provider.get('/v1/whoami')));
  assert.deepEqual([warn.mock.callCount(), getEventListeners(signal, 'abort')], [0, []]);
});

test('a recorded rejection is final after an unknown outcome', async (t) => {
  const endpoints = [await serve(t, problem(504, 'outcome_unknown')), ...urls];
  await assert.rejects(client('provider', { endpoints }).post('/v1/bets', bet('b5', 'bob')), { code: 'insufficient_funds' });
});

test('a key without an id is not created twice', async (t) => {
  const endpoints = [await serve(t, problem(504, 'outcome_unknown')), ...urls];
  const create = (more) => client('operator', { endpoints }).post('/v1/keys', { body: { principal: 'demo', role: 'provider', ...more } });
  await assert.rejects(create(), OutcomeUnknownError);
  assert.equal((await create({ key: 'named' })).key, 'named');
});

test('the status active is repeated only with a revision, and a request to return always', async (t) => {
  const endpoints = [await serve(t, problem(504, 'outcome_unknown')), ...urls];
  const path = { player: 'returning' };
  await cluster.addPlayer(path.player);
  const { revision } = await client('platform').patch('/v1/players/{player}', { path, body: { status: 'blocked' } });
  const activate = (more) => client('platform', { endpoints }).patch('/v1/players/{player}', { path, body: { status: 'active', ...more } });
  await assert.rejects(activate(), OutcomeUnknownError);
  assert.equal((await client('platform', { endpoints }).post('/v1/players/{player}/return', { path })).status, 'blocked');
  assert.equal((await activate({ if_revision: revision })).status, 'active');
});

test('a signal ends a call, and wrong options are refused at once', async (t) => {
  const stop = new AbortController();
  const endpoints = await serve(t, () => stop.abort(new Error('enough')));
  await assert.rejects(client('provider', { endpoints }).get('/v1/whoami', { signal: stop.signal }), /^Error: enough/);
  for (const wrong of [undefined, '', [], 'node1:8443', `${urls[0]}/v1`]) {
    assert.throws(() => new Florin({ endpoints: wrong }), /URL/);
  }
  await client(`${cluster.keys.provider}\n`, { endpoints: urls.join('/, ') }).get('/v1/whoami');
});

test('the event stream goes on when its node dies, and resumes from a saved cursor', async () => {
  const stop = new AbortController();
  const seen = [];
  let streaming;
  const onAttempt = ({ target, status, endpoint }) => status === 200 && target.includes('/stream') && (streaming = endpoint);
  const query = { type: 'player.*' };
  const reading = (async () => {
    const events = client('platform').events({ query: { ...query, since: 'now' }, signal: stop.signal, onAttempt });
    for await (const delivery of events) seen.push(delivery);
  })();
  await waitFor('the stream', () => streaming);
  await cluster.addPlayer('p1', '1');
  await waitFor('the first event', () => seen.length > 0);
  await cluster.nodes.find(({ url }) => url === streaming).kill();
  await cluster.addPlayer('p2', '1');
  await cluster.addPlayer('p3', '1');
  await waitFor('all events', () => seen.length >= 3);
  stop.abort();
  await reading;
  assert.deepEqual(seen.map(({ event }) => event.data.player), ['p1', 'p2', 'p3']);

  for await (const delivery of client('platform').events({ query: { ...query, after: seen[0].cursor } })) {
    assert.deepEqual(delivery.event, seen[1].event);
    break;
  }
  await assert.rejects(Array.fromAsync(client('provider').events()), { code: 'forbidden', message: /needs the role platform, operator or auditor\. This key's role is provider/ });
});

test('a stream that falls silent or stops inside a message is replaced', async (t) => {
  const silent = await serve(t, (_, response) => response.write('id: 1\ndata: {"id":'));
  const events = client('platform', { endpoints: [silent, ...urls], attemptMs: 500 }).events({ query: { player: 'ann' } });
  assert.equal((await events.next()).value.event.type, 'player.created');
  await events.return();
});

test('webhooks from florinctl publish are verified', async (t) => {
  const secret = `whsec_${randomBytes(32).toString('base64')}`;
  const received = [];
  const url = await serve(t, ({ headers }, response, body) => {
    received.push({ headers, body });
    response.end();
  });
  cluster.write('webhook.secret', secret);
  await cluster.ctlOk('publish', 'published', '--webhook', url, '--secret-file', 'webhook.secret', '--type', 'player.created');
  const [{ headers, body }] = received;
  assert.equal(verifyWebhook(secret, body, headers).data.player, 'ann');
  assert.equal(verifyWebhook(secret, String(body), new Headers(headers)).type, 'player.created');
  assert.throws(() => verifyWebhook(secret, String(body).replace('ann', 'bob'), headers), WebhookVerificationError);
});
