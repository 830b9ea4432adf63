// florinctl publish with webhooks. tests/publish has the broker, and the faults under load.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import https from 'node:https';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { Webhook } from 'standardwebhooks';

import { backUp, restore } from '../reopening/support.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';
import { makeCertificate, newSecret, startPublisher, startReceiver } from './publisher.js';
import { listEvents, typesOf } from './support.js';

const canMount = (await run('unshare', ['--mount', 'true'])).code === 0;
const cluster = await startCluster({ nodes: 1, config: { http_threads: 16 } });
const [secret, nextSecret] = [newSecret(), newSecret()];
const receiver = await startReceiver(cluster.basePort + 20, secret);
after(() => Promise.all([receiver.stop(), cluster.stop()]));
cluster.write('hook.secret', `${secret}\r\n${nextSecret}\n`);
const HOOK = ['--webhook', receiver.url, '--secret-file', 'hook.secret'];
const answer = (status, headers) => (response) => response.writeHead(status, headers).end();
const players = (events) => events.map(({ data }) => data.player);

/** Publishes up to the present, and returns what arrived. */
async function publish(directory, ...options) {
  receiver.events = [];
  const { delivered } = JSON.parse(await cluster.ctlOk('--json', 'publish', directory, ...HOOK, ...options));
  assert.equal(delivered, receiver.events.length);
  return receiver.events;
}

test('webhooks verify under both secrets, and a second run continues', async () => {
  await cluster.addPlayer('alice', '100');
  await cluster.ok('platform', 'POST', '/v1/corrections', { id: 'c', player: 'alice', currency: 'EUR', amount: '1', reason: 'für "Zoë" \\ ✓ }]', metadata: { id: 'x', type: 'y', next: 'z' } });
  assert.deepEqual(await publish('all'), await listEvents(cluster, ''));
  const { event, body, headers } = receiver.attempts.at(-1);
  assert.deepEqual(new Webhook(nextSecret).verify(body, headers), event);
  assert.throws(() => new Webhook(newSecret()).verify(body, headers));
  assert.deepEqual([headers['webhook-id'], headers['content-type'], headers.authorization], [event.id, 'application/json', undefined]);

  await cluster.addPlayer('bob', '5');
  assert.deepEqual(typesOf(await publish('all')), ['player.created', 'transaction.deposit']);
  assert.deepEqual(players(await publish('crm', '--type', 'player.*')), ['alice', 'bob']);
});

test('a umask does not narrow the mode of publish.prom', async () => {
  const args = [join(BUILD, 'florinctl'), 'publish', 'masked', ...HOOK];
  const { code, stderr } = await run('sh', ['-c', 'umask 077 && exec "$@"', 'sh', ...args], { env: cluster.env, cwd: cluster.dir });
  assert.equal(code, 0, stderr);
  assert.equal(statSync(cluster.path('masked/publish.prom')).mode & 0o777, 0o644);
});

test('--since counts only in a new directory', async () => {
  const since = ['--since', new Date(Date.now() + 1).toISOString()];
  assert.deepEqual(await publish('late', ...since), []);
  await cluster.addPlayer('carol');
  assert.deepEqual(players(await publish('late', '--since', 'now')), ['carol']);
});

test('a redirect is not followed, Retry-After is heeded, and 410 stops the publisher', async () => {
  receiver.attempts = [];
  receiver.script = [answer(307, { location: `${receiver.url}/elsewhere`, 'retry-after': '2' }), answer(410)];
  const publisher = startPublisher(cluster, ['all', ...HOOK]);
  assert.equal(await publisher.exited, 1, publisher.log);
  assert.match(publisher.log, /307; redirects are not followed.* again in 2 s\n.*410/);
  const [first, second] = receiver.attempts;
  assert.deepEqual([receiver.attempts.length, second.path, second.body], [2, '/hook', first.body]);
  assert.ok(second.at - first.at >= 1990);
  const stuckAt = Math.floor(Date.parse(first.event.timestamp) / 1000);
  assert.ok(readFileSync(cluster.path('all/publish.prom'), 'utf8').includes(`florin_publish_timestamp_seconds{publisher="all",shard="home"} ${stuckAt}\n`));
  assert.deepEqual(await publish('all'), [first.event]);
});

test('a publisher that gives up keeps what it has delivered of a page', async () => {
  receiver.script = [answer(200), answer(200), answer(410)];
  assert.equal((await cluster.ctl('publish', 'halfway', ...HOOK)).code, 1);
  assert.deepEqual(await publish('halfway'), (await listEvents(cluster, '')).slice(2));
});

test('a follower delivers new events, and keeps its directory to itself', async () => {
  receiver.events = [];
  const publisher = startPublisher(cluster, ['all', ...HOOK]);
  await cluster.ok('platform', 'PATCH', '/v1/players/bob', { status: 'self_excluded' });
  await waitFor('the event', () => receiver.events[0]?.data.status === 'self_excluded');
  assert.match((await cluster.ctl('publish', 'all', ...HOOK)).stderr, /another publisher/);
  await publisher.kill();
});

test("the receiver's certificate is checked", async () => {
  const tls = await makeCertificate(cluster);
  const secure = await startReceiver(cluster.basePort + 21, secret, tls);
  const command = ['publish', 'secure', '--webhook', secure.url, '--secret-file', 'hook.secret'];
  const refused = await cluster.ctl(...command, '--timeout', '900ms');
  await cluster.ctlOk(...command, '--receiver-ca', tls.cert).finally(secure.stop);
  assert.deepEqual([refused.code, /--receiver-ca/.test(refused.stderr)], [3, true], refused.stderr);
  assert.deepEqual(secure.events, await listEvents(cluster, ''));
});

test("a named authority replaces the system's", { skip: !canMount && 'needs a mount namespace' }, async (t) => {
  await cluster.addPlayer('dave');
  const [known, other] = await Promise.all(['known', 'other'].map((name) => makeCertificate(cluster, name)));
  const system = cluster.path('system');
  mkdirSync(system);
  const hash = (await run('openssl', ['x509', '-noout', '-hash', '-in', known.cert])).stdout.trim();
  for (const name of [`${hash}.0`, 'ca-certificates.crt']) copyFileSync(known.cert, join(system, name));
  let requests = 0;
  const tls = { cert: readFileSync(known.cert), key: readFileSync(known.key) };
  const server = https.createServer(tls, (_, response) => response.writeHead(410).end(String(++requests)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const url = `https://localhost:${server.address().port}`;

  /** Runs florinctl in a namespace whose system trusts only the server. */
  async function reaches(...args) {
    const before = requests;
    const inside = ['--mount', 'sh', '-c', 'mount --bind "$0" /etc/ssl/certs && exec "$@"', system];
    await waitFor('a request or a rejected certificate', async () => {
      const { stderr } = await run('unshare', [...inside, join(BUILD, 'florinctl'), ...args, '--timeout', '1s'], { cwd: cluster.dir, env: cluster.env });
      return requests > before || /certificate/.test(stderr);
    });
    return requests > before;
  }
  for (const [option, ...command] of [
    ['--ca', '--endpoints', url, 'currency', 'list'],
    ['--receiver-ca', 'publish', 'named', '--webhook', url, '--secret-file', 'hook.secret'],
  ]) {
    assert.deepEqual([await reaches(...command), await reaches(...command, option, other.cert)], [true, false], option);
  }
});

test('wrong options are refused before anything is sent', async () => {
  cluster.write('short.secret', 'whsec_c2hvcnQ=');
  cluster.write('crm/position.json', '{"home":');
  const port = cluster.basePort + 22;
  receiver.attempts = [];
  for (const [args, message] of [
    [['new'], /either --webhook/],
    [['new', '--webhook', receiver.url], /needs --secret-file/],
    [['new', '--webhook', receiver.url, '--secret-file', 'short.secret'], /24 to 64 bytes/],
    [['new', '--webhook', `127.0.0.1:${port}`, '--secret-file', 'hook.secret'], /expected a URL/],
    [['new', '--amqp', `amqp://127.0.0.1:${port}`], /needs --exchange/],
    [['new', '--amqp', `amqp://:${port}`, '--exchange', 'x'], /expected a URL/],
    [['new', '--amqp', `amqp://127.0.0.1:${port}?heartbeat=30&verify=no`, '--exchange', 'x'], /no parameter but \?heartbeat/],
    [['new', ...HOOK, '--type', 'players.*'], /no event type "players\.\*"/],
    [['new', ...HOOK, '--since', 'monday'], /RFC 3339/],
    [['crm', ...HOOK], /damaged/],
  ]) {
    const { code, stderr } = await cluster.ctl('publish', ...args);
    assert.deepEqual([code, message.test(stderr)], [2, true], stderr);
  }
  assert.deepEqual(receiver.attempts, []);
});

test('a restore stops the publisher until it is rewound, and a drill publishes nothing', async () => {
  const { at } = await cluster.ok('platform', 'POST', '/v1/withdrawals', { id: 'w', player: 'alice', currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 2 });
  await backUp(cluster);
  const restoredTo = new Date(Date.parse(at) + 1).toISOString();
  const kept = await listEvents(cluster, 'type=player.*,transaction.*');
  await cluster.addPlayer('lost');
  await publish('all');

  await restore(cluster, () => ['--closed']);
  await waitFor('the hold to expire', async () => (await cluster.ok('platform', 'GET', '/v1/withdrawals?status=expired')).withdrawals.length);
  assert.deepEqual(await listEvents(cluster, ''), kept, 'the ids survive, and the expiry waits');
  await cluster.ctlOk('cluster', 'open', '--force');
  await cluster.addPlayer('new');
  const stopped = await cluster.ctl('publish', 'all', ...HOOK, '--follow');
  assert.deepEqual([stopped.code, /--rewind TIME/.test(stopped.stderr)], [1, true], stopped.stderr);
  assert.deepEqual(typesOf(await publish('all', '--rewind', restoredTo)), ['withdrawal.expired', 'player.created']);
  assert.deepEqual(await publish('all', '--rewind', restoredTo), []);

  await backUp(cluster);
  await restore(cluster, () => ['--drill']);
  receiver.attempts = [];
  const drill = await cluster.ctl('publish', 'drill', ...HOOK, '--follow');
  assert.deepEqual([drill.code, /drill copy/.test(drill.stderr), receiver.attempts], [1, true, []], drill.stderr);
});
