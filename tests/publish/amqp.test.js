// florinctl publish against RabbitMQ, read back with amqplib.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { makeCertificate, startPublisher } from '../e2e/events/publisher.js';
import { listEvents } from '../e2e/events/support.js';
import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { PASSWORD, startBroker } from './broker.js';

const cluster = await startCluster({ nodes: 1 });
const tls = await makeCertificate(cluster);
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
    cluster.ctl('publish', 'secure', '--amqp', url, '--exchange', 'secure', '--type', 'player.*', '--timeout', '900ms', '--secret-file', cluster.write('password', `${password}\n`), ...more);
  const ca = ['--receiver-ca', tls.cert];
  assert.match((await command(broker.tlsUrl, PASSWORD)).stderr, /SSL/);
  assert.match((await command(broker.tlsUrl.replace('localhost', '127.0.0.1'), PASSWORD, ...ca)).stderr, /hostname/);
  assert.match((await command(broker.tlsUrl, 'wrong', ...ca)).stderr, /ACCESS_REFUSED/);
  const { code, stderr } = await command(broker.tlsUrl, PASSWORD, ...ca);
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
