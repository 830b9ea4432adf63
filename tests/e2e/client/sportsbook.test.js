// The example sidecar before two shards. tests/e2e/dialects also runs it beside the dialects.
import assert from 'node:assert/strict';
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { backUp, CONFIG, restore } from '../reopening/support.js';
import { Sportsbook } from '../support/providers/sportsbook.js';
import { staffOf } from '../support/providers/staff.js';
import { Deployment } from '../support/shards.js';
import { startCluster } from '../support/cluster.js';
import { seededRandom, waitFor } from '../support/util.js';

const random = seededRandom(process.env.SEED ?? 1);
const site = new Deployment(await startCluster({ nodes: 1 }), { nodes: 3 });
after(() => site.stop());
const s2 = await site.addShard('s2');
const book = await new Sportsbook(site.home).create();
const staff = staffOf(book);

async function walletOn(shard, amount, client = book) {
  const player = randomUUID();
  await site.addPlayer(player, shard, amount);
  return client.launch({ player, currency: 'EUR' });
}

test('a ticket gets one first result, and a late bet finds its void', async () => {
  const w = await walletOn('s2', '100');
  assert.equal((await book.attempt('settle', { ...w, ticket: 'a', payout: '25' })).status, 503);
  await book.call('place', w, { ticket: 'a', stake: '10' });
  assert.deepEqual(await book.call('cashout', w, { ticket: 'a', payout: '8' }), { balance: '98.00000' });
  assert.equal((await book.call('settle', w, { ticket: 'a', payout: '25' })).error, 'idempotency_conflict');
  await book.call('void', w, { ticket: 'b', revision: 1 });
  assert.deepEqual(await book.call('place', w, { ticket: 'b', stake: '10' }), { error: 'rolled_back', balance: '98.00000' });
  assert.deepEqual(await book.call('resettle', w, { ticket: 'a', revision: 64, payout: '0' }), { balance: '90.00000' });
  assert.deepEqual(await staff.openRounds(w), []);
});

test('an unsigned or wrong message moves nothing', async () => {
  const w = await walletOn('home', '100');
  const place = { ...w, ticket: 'c', stake: '10' };
  for (const [status, ...request] of [
    [401, 'place', place, { 'x-signature': '0'.repeat(64) }],
    [401, 'place', place, { 'x-signature': 'none' }],
    [404, 'toString', place],
    [413, 'place', { ...place, more: 'x'.repeat(17_000) }],
    [400, 'place', '{'],
    [400, 'place', 'null'],
    [400, 'place', { ...place, token: undefined }],
    [400, 'settle', { ...place, payout: '' }],
    [400, 'void', { ...place, revision: 65 }],
    [422, 'place', { ...place, stake: 'ten' }],
  ]) {
    assert.equal((await book.attempt(...request)).status, status, JSON.stringify(request).slice(0, 300));
  }
  assert.equal(await staff.net(w), 100);
});

test('a chunked body is read, up to the same limit', async () => {
  const w = await walletOn('home', '100');
  for (const [more, status] of [['', 200], ['x'.repeat(17_000), 413]]) {
    const text = JSON.stringify({ ...w, ticket: 'chunked', stake: '10', more });
    const headers = { 'x-signature': createHmac('sha256', book.secret).update(`/place\n${text}`).digest('hex') };
    const body = new Blob([text]).stream();
    assert.equal((await fetch(`${book.url}/place`, { method: 'POST', headers, body, duplex: 'half' })).status, status);
  }
  assert.equal(await staff.net(w), 90);
});

test('no result is abandoned over an obstacle that the operator can remove', async () => {
  const client = await new Sportsbook(site.home).create({}, { shortfall: 'reject' });
  const w = await walletOn('home', '100', client);
  async function expectPostponed(route, fields, remedy) {
    assert.equal((await client.attempt(route, { ...w, ...fields })).status, 503, route);
    await remedy();
    assert.equal((await client.call(route, w, fields)).error, undefined, route);
  }
  const setKey = (disabled) => site.home.ok('operator', 'PATCH', `/v1/keys/${client.key.split('.')[0]}`, { disabled });
  const obstacles = [
    [() => setKey(true), () => setKey(false)],
    [() => client.update({ ip_allow: ['192.0.2.0/24'] }), () => client.update({ clear: ['ip_allow'] })],
    [() => client.update({ disabled: true }), () => client.update({ disabled: false })],
  ];
  for (const [n, [obstruct, remedy]] of obstacles.entries()) {
    for (const route of ['settle', 'void']) {
      const ticket = { ticket: `${route}-${n}`, stake: '1', payout: '11', revision: 1 };
      await client.call('place', w, ticket);
      await obstruct();
      await expectPostponed(route, ticket, remedy);
    }
  }
  assert.equal((await client.call('place', w, { ticket: 'all', stake: '130' })).balance, '0.00000');
  const lost = { ticket: 'settle-0', revision: 2, payout: '0' };
  await expectPostponed('resettle', lost, () => site.home.addPlayer(w.player, '12'));
  assert.equal(await staff.net(w), 1);
});

test('a result is retried while a node lacks the route', async (t) => {
  const problem = JSON.stringify({ status: 404, code: 'not_found', title: 'No such route.' });
  const old = createServer((_request, response) => response.writeHead(404, { connection: 'close' }).end(problem));
  await once(old.listen(0, '127.0.0.1'), 'listening');
  t.after(() => old.close());
  const client = await new Sportsbook(site.home).create({ endpoints: `http://127.0.0.1:${old.address().port}` });
  assert.equal((await client.attempt('settle', { player: 'p', currency: 'EUR', ticket: 't', payout: '25' })).status, 503);
});

test('after a restore, a revision stays listed until it is booked', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: CONFIG });
  t.after(() => cluster.stop());
  const client = await new Sportsbook(cluster).create();
  const w = { ...(await client.newWallet()), ticket: 'a' };
  await client.call('place', w, { ticket: 'a', stake: '10' });
  await client.call('settle', w, { ticket: 'a', payout: '10' });
  await backUp(cluster);
  await restore(cluster);
  await cluster.ctlOk('cluster', 'open', '--resend');
  const resettle = (revision) => ({ ...w, revision, payout: `${revision}0` });
  assert.equal((await client.attempt('resettle', resettle(3))).status, 503);
  await client.post('resettle', resettle(2));
  assert.match((await cluster.ctl('cluster', 'open')).stderr, /unresolved_transactions/);
  assert.deepEqual((await client.post('resettle', resettle(3))).body, { balance: '120.00000' });
  await cluster.ctlOk('cluster', 'open');
});

/** Sends a ticket's results at once, some of them twice. Returns what the last one leaves. */
async function playTicket(client, wallet) {
  const [ticket, stake] = [randomUUID(), 1 + random.int(50)];
  const send = async (route, fields) =>
    assert.equal((await client.call(route, wallet, { ticket, ...fields })).error, undefined, route);
  const payouts = Array.from({ length: 1 + random.int(4) }, () => random.pick([null, 0, 1 + random.int(99)]));
  const messages = payouts.map((payout, i) => {
    const route = i === 0 ? random.pick(['cashout', 'settle']) : 'resettle';
    return [payout === null ? 'void' : route, { revision: i + 1, payout: String(payout) }];
  });
  const place = ['place', { stake: String(stake) }];
  await send(...place);
  const all = [...messages, random.pick(messages), place].map((message) => [random.int(1000), message]);
  await Promise.all(all.sort(([a], [b]) => a - b).map(([, message]) => send(...message)));
  return payouts.at(-1) === null ? 0 : payouts.at(-1) - stake;
}

test('the highest revision stands, in any order and while a leader is killed', async () => {
  const once = await new Sportsbook(site.home).create({}, { settlement: 'once' });
  const seats = [];
  for (const client of [book, once]) {
    for (const shard of ['home', 's2']) {
      seats.push({ client, wallet: await walletOn(shard, '100000', client), net: 100_000, tickets: 0 });
    }
  }
  let playing = true;
  async function progress() {
    const before = seats.map(({ tickets }) => tickets);
    await waitFor('more tickets', () => !playing || seats.every(({ tickets }, i) => tickets >= before[i] + 15));
  }
  async function killLeader() {
    await progress();
    const leader = await s2.leader();
    await leader.kill();
    await progress();
    await leader.start().ready();
  }
  async function keepPlaying(seat) {
    for (; playing; seat.tickets++) seat.net += await playTicket(seat.client, seat.wallet);
  }
  await Promise.all([killLeader(), ...seats.map(keepPlaying)].map((task) => task.finally(() => (playing = false))));
  for (const { client, wallet, net } of seats) {
    assert.equal(Number((await client.balance(wallet)).balance), net);
  }
  await site.home.ctlOk('ledger', '--verify');
});

test("a node of the other shard takes the play, and refuses a dialect's provider", async () => {
  const { player, currency, token } = await walletOn('home', '100');
  const body = { player, currency, token, steps: [{ type: 'bet', id: 'elsewhere', amount: '10' }] };
  assert.equal((await s2.ok(book.key, 'POST', '/v1/plays', body)).available, '90.00000');
  await book.update({ dialect: { name: 'beexar', secret: book.secret } });
  await waitFor('403', async () => (await s2.request(book.key, 'POST', '/v1/plays', body)).status === 403);
});
