// The example sidecar before two shards. tests/e2e/dialects also runs it beside the dialects.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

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
