// The exporter and the publisher recover by themselves when a password or a server changes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { newSecret, startPublisher, startReceiver } from '../events/publisher.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { run, waitFor } from '../support/util.js';

const PATIENCE_MS = Number(process.env.PATIENCE_MS ?? 90_000);
const [cluster, postgres] = await Promise.all([startCluster({ nodes: 1 }), startPostgres()]);
after(() => Promise.all([postgres.stop(), cluster.stop()]));
await cluster.addPlayer('alice', '1000');

const play = () => cluster.ok('provider', 'POST', '/v1/batches', {
  transactions: Array.from({ length: 50 }, () => ({ type: 'bet', id: randomUUID(), player: 'alice', currency: 'EUR', amount: '0.01' })),
});

function startExporter(t, args, env) {
  const command = ['--pdeathsig', 'KILL', join(BUILD, 'florinctl'), 'export', '--follow', ...args];
  const child = spawn('setpriv', command, { cwd: cluster.dir, env: { ...cluster.env, ...env }, stdio: ['ignore', 'ignore', 'pipe'] });
  const exporter = { log: '' };
  child.stderr.on('data', (text) => (exporter.log += text));
  t.after(() => child.kill('SIGKILL'));
  return exporter;
}

/** Waits until the schema has each entry of the ledger, once and in order. */
async function assertExported(server, schema) {
  const hashes = (await cluster.ledger()).map(({ hash }) => hash).join('\n');
  await waitFor('the export', async () => (await server.query(`SELECT hash FROM ${schema}.entries ORDER BY seq`)) === hashes, PATIENCE_MS);
}

test('the exporter takes a new password from .pgpass', async (t) => {
  await postgres.addUser('loader', 'first');
  const pgpass = (password) => cluster.write('pgpass', `*:*:*:loader:${password}\n`);
  const exporter = startExporter(t, ['--postgres', postgres.urlOf('loader'), '--schema', 'rotated'], { PGPASSFILE: pgpass('first') });
  await assertExported(postgres, 'rotated');
  await postgres.changePassword('loader', 'second');
  await play();
  await waitFor('the refusal', () => /password authentication failed/.test(exporter.log));
  pgpass('second');
  await assertExported(postgres, 'rotated');
});

test('the exporter leaves a host that has become the standby', async (t) => {
  const first = await startPostgres();
  t.after(() => first.stop());
  const second = await startPostgres({ standbyOf: first });
  t.after(() => second.stop());
  startExporter(t, ['--postgres', `postgresql:///postgres?host=${first.dir},${second.dir}&user=florin`, '--schema', 'moved']);
  await play();
  await assertExported(second, 'moved');

  await first.kill('SIGINT');
  await first.follow(second);
  await second.query('SELECT pg_promote()');
  await play();
  await assertExported(second, 'moved');
});

test('the metrics file advances only with what is stored', async (t) => {
  await postgres.addUser('watched', 'first');
  const exporter = startExporter(t, ['--postgres', postgres.urlOf('watched', 'first'), '--schema', 'watched', '--metrics-file', 'warehouse.prom']);
  const position = () => Number(/^florin_export_timestamp_seconds\{export="warehouse",shard="home"\} (\d+)$/m.exec(readFileSync(cluster.path('warehouse.prom'), 'utf8'))[1]);
  const laterS = Date.now() / 1000 + 1;
  await waitFor('the position of an idle ledger to advance', () => position() > laterS, PATIENCE_MS);

  await postgres.changePassword('watched', 'second');
  await play();
  const playedS = Date.now() / 1000;
  await waitFor('three refusals', () => exporter.log.match(/password authentication failed/g)?.length >= 3);
  assert.ok(position() <= playedS);
  await postgres.changePassword('watched', 'first');
  await waitFor('the position to advance again', () => position() > playedS);
  await assertExported(postgres, 'watched');
});

test('a wrong --metrics-file is a usage error', async () => {
  const follow = ['--postgres', postgres.url, '--follow'];
  await run('mkfifo', [cluster.path('pipe.prom')]);
  for (const [args, message] of [
    [['--postgres', postgres.url, '--metrics-file', 'a.prom'], /needs --postgres and --follow/],
    [[...follow, '--metrics-file', 'missing/a.prom'], /write beside missing\/a\.prom: No such file/],
    [[...follow, '--metrics-file', 'a"b.prom'], /labels the metric/],
    [[...follow, '--metrics-file', 'pipe.prom'], /pipe\.prom is not a regular file/],
  ]) {
    const { code, stderr } = await cluster.ctl('export', ...args);
    assert.deepEqual([code, message.test(stderr)], [2, true], stderr);
  }
});

test("the publisher reads a webhook's secret again after a failure", async (t) => {
  const [old, next] = [newSecret(), newSecret()];
  const port = cluster.basePort + 20;
  const publisher = startPublisher(cluster, ['hook', '--webhook', `http://127.0.0.1:${port}/hook`, '--secret-file', cluster.write('hook.secret', old), '--type', 'player.*']);
  t.after(() => publisher.kill());
  await waitFor('a failure', () => /was not delivered/.test(publisher.log));
  cluster.write('hook.secret', next);
  const failures = () => publisher.log.match(/was not delivered/g).length;
  const seen = failures();
  await waitFor('an attempt with the new secret', () => failures() > seen + 1);
  rmSync(cluster.path('hook.secret')); // as a script may do once the publisher has started
  await waitFor('the warning', () => /keeping the last secret.*hook.secret/.test(publisher.log), PATIENCE_MS);
  const receiver = await startReceiver(port, next);
  t.after(() => receiver.stop());
  await waitFor('the event', () => receiver.events.length > 0, PATIENCE_MS);
});

/** Begins AMQP's handshake, and keeps the password of each login. tests/publish has a real broker. */
async function startLoginRecorder(t, address, port) {
  const start = Buffer.concat([Buffer.from([0, 10, 0, 10, 0, 9, 0, 0, 0, 0, 0, 0, 0, 5]), Buffer.from('PLAIN'), Buffer.alloc(4)]);
  const passwords = [];
  const server = createServer((socket) => socket.on('error', () => {}).on('data', (data) => {
    const password = /florin\0(\w+)/.exec(data.toString('latin1'))?.[1];
    if (password === undefined) return socket.write(Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, start.length]), start, Buffer.from([0xce])]));
    passwords.push(password);
    return socket.destroy();
  }));
  await once(server.listen(port, address), 'listening');
  t.after(() => server.close());
  return passwords;
}

test("the publisher reads the broker's password for each connection", async (t) => {
  const port = cluster.basePort + 21;
  const passwords = await startLoginRecorder(t, '127.0.0.1', port);
  const publisher = startPublisher(cluster, ['queue', '--amqp', `amqp://florin@127.0.0.1:${port}`, '--exchange', 'x', '--secret-file', cluster.write('password', 'the_first_one')]);
  t.after(() => publisher.kill());
  await waitFor('the first login', () => passwords.includes('the_first_one'));
  cluster.write('password', 'second');
  await waitFor('the new password', () => passwords.includes('second'), PATIENCE_MS);
  rmSync(cluster.path('password'));
  await waitFor('the warning', () => /keeping the last password/.test(publisher.log), PATIENCE_MS);
  const logins = passwords.length;
  await waitFor('a further login', () => passwords.length > logins, PATIENCE_MS);
  assert.equal(passwords.at(-1), 'second');
});

test("the publisher tries a broker's second address if the first is silent", async (t) => {
  const port = cluster.basePort + 22;
  const silent = createServer((socket) => socket.on('error', () => {}).resume());
  await once(silent.listen(port, '127.0.0.2'), 'listening');
  t.after(() => silent.close());
  const passwords = await startLoginRecorder(t, '127.0.0.1', port);
  const names = { LD_PRELOAD: join(BUILD, 'jepsen/names.so'), FLORIN_TEST_NAMES: cluster.write('names', 'broker.test 127.0.0.2,127.0.0.1 0\n') };
  readFileSync(names.LD_PRELOAD); // without it, the look-up would reach a real name server
  const publisher = startPublisher(cluster, ['second', '--amqp', `amqp://florin:secret@broker.test:${port}`, '--exchange', 'x'], { ...cluster.env, ...names });
  t.after(() => publisher.kill());
  await waitFor('a login at the second address', () => passwords.includes('secret'), PATIENCE_MS);
});
