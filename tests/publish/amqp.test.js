// florinctl publish against RabbitMQ, read back with amqplib.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { makeCertificate, startPublisher } from '../e2e/events/publisher.js';
import { listEvents } from '../e2e/events/support.js';
import { BUILD, startCluster } from '../e2e/support/cluster.js';
import { run, waitFor } from '../e2e/support/util.js';
import { PASSWORD, startBroker } from './broker.js';

const cluster = await startCluster({ nodes: 1 });
const tls = await makeCertificate(cluster, 'broker', 'DNS:localhost,IP:127.0.0.1');
const broker = await startBroker(cluster, tls);
after(() => broker.stop().then(() => cluster.stop()));
await cluster.addPlayer('alice', '1000');

const to = (name) => [name, '--amqp', broker.url, '--exchange', name];
const bodies = (messages) => messages.map(({ content }) => JSON.parse(content));
const bets = (prefix, length) =>
  cluster.ok('provider', 'POST', '/v1/batches', {
    transactions: Array.from({ length }, (_, i) => ({ type: 'bet', id: `${prefix}${i}`, player: 'alice', currency: 'EUR', amount: '0.01' })),
  });

/** Reads the queue until it has given every event in order, whatever duplicates came between. */
async function expectAll(queue) {
  const missing = await listEvents(cluster, 'limit=1000');
  await waitFor('every event', async () => {
    for (const event of bodies(await broker.drain(queue))) if (event.id === missing[0]?.id) missing.shift();
    return missing.length === 0;
  }, 200_000);
}

test('messages are persistent, typed and in order', async () => {
  await bets('a', 1500);
  await broker.declare('all');
  await cluster.ctlOk('publish', ...to('all'));
  const messages = await broker.drain('all');
  assert.deepEqual(bodies(messages), await listEvents(cluster, 'limit=1000'));
  for (const { content, fields, properties: p } of messages) {
    const { id, type } = JSON.parse(content);
    assert.deepEqual([p.messageId, p.type, fields.routingKey, p.deliveryMode, p.contentType], [id, type, type, 2, 'application/json']);
  }
});

test('TLS checks the authority and the name, and the password can be in a file', async () => {
  await broker.declare('secure');
  const command = (url, password, ...more) =>
    run(join(BUILD, 'florinctl'), ['publish', 'secure', '--amqp', url, '--exchange', 'secure', '--type', 'player.*', '--timeout', '900ms', '--secret-file', cluster.write('password', `${password}\n`), ...more],
      { cwd: cluster.dir, env: { ...cluster.env, SSL_CERT_FILE: tls.cert } });
  const ca = ['--receiver-ca', tls.cert];
  const other = ['--receiver-ca', (await makeCertificate(cluster, 'other')).cert];
  assert.match((await command(broker.tlsUrl, PASSWORD)).stderr, /certificate: self.signed.*--receiver-ca/);
  assert.match((await command(broker.tlsUrl, PASSWORD, ...other)).stderr, /certificate: self.signed/);
  assert.match((await command(broker.tlsUrl, PASSWORD, '--receiver-ca', 'password')).stderr, /PEM certificates/);
  assert.match((await command(broker.tlsUrl.replace('localhost', '127.0.0.2'), PASSWORD, ...ca)).stderr, /hostname mismatch/);
  assert.match((await command(broker.tlsUrl, 'wrong', ...ca)).stderr, /ACCESS_REFUSED/);
  const { code, stderr } = await command(`${broker.tlsUrl.replace('localhost', '127.0.0.1')}?heartbeat=30`, PASSWORD, ...ca);
  assert.equal(code, 0, stderr);
  assert.deepEqual(bodies(await broker.drain('secure')), await listEvents(cluster, 'type=player.*'));
});

test('a missing exchange, and an event that no queue takes, lose nothing', async () => {
  const publisher = startPublisher(cluster, to('late'));
  await waitFor('the missing exchange', () => /no exchange 'late'/.test(publisher.log));
  await broker.declare('late', 'player.*');
  await waitFor('the missing queue', () => /no queue takes transaction\.deposit/.test(publisher.log));
  await broker.declare('late', 'transaction.*');
  await expectAll('late');
  await publisher.kill();
  assert.ok(!publisher.log.includes('word'), 'the password is not logged');
});

test('a full queue that rejects messages loses nothing', async () => {
  await broker.declare('small', '#', { 'x-max-length': 900, 'x-overflow': 'reject-publish' });
  const publisher = startPublisher(cluster, to('small'));
  await waitFor('a rejection', () => /rejected a message/.test(publisher.log));
  await expectAll('small');
  await publisher.kill();
});

const idsIn = async (queue) => bodies(await broker.drain(queue)).map(({ id }) => id);
const failures = ({ log }) => [...log.matchAll(/(\S+) was not delivered/g)].map(([, id]) => id);

test('a returned event is named, and what came before it is sent once', async () => {
  await broker.declare('partial', 'transaction.bet');
  const since = ['--since', new Date(Date.now() + 1).toISOString()];
  await bets('c', 150);
  await cluster.addPlayer('unrouted');
  await bets('d', 149);
  const ids = (await listEvents(cluster, 'limit=1000')).slice(-300).map(({ id }) => id);
  const { code, stderr } = await cluster.ctl('publish', ...to('partial'), ...since, '--timeout', '4s');
  assert.deepEqual([code, new Set(failures({ log: stderr }))], [3, new Set([ids[150]])], stderr);
  assert.match(stderr, /no queue takes player\.created/);
  const first = await idsIn('partial');
  assert.deepEqual(first, ids.toSpliced(150, 1).slice(0, first.length));

  await broker.declare('partial', 'player.*');
  await cluster.ctlOk('publish', ...to('partial'));
  assert.deepEqual(await idsIn('partial'), ids.slice(150));
});

test('a rejected event is named, and another queue gets few repeats', async () => {
  await broker.declare('tight', '#', { 'x-max-length': 100, 'x-overflow': 'reject-publish' });
  await broker.declare('roomy');
  await broker.channel.bindQueue('roomy', 'tight', '#');
  const ids = (await listEvents(cluster, 'limit=1000')).map(({ id }) => id);
  const publisher = startPublisher(cluster, to('tight'));
  await waitFor('two rejections', () => failures(publisher).length >= 2);
  await publisher.kill();
  assert.deepEqual([await idsIn('tight'), new Set(failures(publisher))], [ids.slice(0, 100), new Set([ids[100]])]);
  assert.ok((await idsIn('roomy')).length < 200);
});

test('a memory alarm is named, and repeats nothing', async () => {
  await broker.declare('alarmed');
  await broker.setAlarm(true);
  const publisher = startPublisher(cluster, to('alarmed'));
  await waitFor('the alarm', () => /blocks publishers: low on memory/.test(publisher.log));
  await broker.setAlarm(false);
  const ids = (await listEvents(cluster, 'limit=1000')).map(({ id }) => id);
  await waitFor('every event', async () => (await broker.channel.checkQueue('alarmed')).messageCount >= ids.length, 200_000);
  await publisher.kill();
  assert.deepEqual(await idsIn('alarmed'), ids);
});

test('a broker that is killed loses nothing', async () => {
  await broker.declare('durable');
  const publisher = startPublisher(cluster, to('durable'));
  await waitFor('the first message', async () => (await broker.channel.checkQueue('durable')).messageCount);
  await broker.process.kill();
  await bets('b', 500);
  await waitFor('a failure', () => /not delivered/.test(publisher.log));
  await broker.start();
  await expectAll('durable');
  await publisher.kill();
});
