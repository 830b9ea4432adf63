// GET /v1/events and its stream, on two shards. Players live on the second one.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { hire, correction, payment, unique } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { listEvents, typesOf } from './support.js';

const site = await startShards(2, { nodes: 1, config: { http_threads: 32 } });
after(() => site.stop());
const { home } = site.shards;

async function newPlayer(amount) {
  const id = unique('player');
  await site.addPlayer(id, 's2', amount);
  return id;
}

const change = (player, fields) => home.ok('platform', 'PATCH', `/v1/players/${player}`, fields);
const eventsOf = (player, more = '') => listEvents(home, `player=${player}${more}`);
const LIMIT = { kind: 'deposit', period: 'day', currency: 'EUR', amount: '50' };

/** Opens the stream at the home shard. `next()` resolves to { id, event }, or undefined at its end. */
async function openStream(query, headers = {}, key = home.keys.platform) {
  const response = await fetch(`${home.nodes[0].url}/v1/events/stream?${query}`, { headers: { authorization: `Bearer ${key}`, ...headers } });
  assert.equal(response.headers.get('content-type'), 'text/event-stream');
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  async function next() {
    while (!text.includes('\n\n')) {
      const { value, done } = await reader.read();
      if (done) return undefined;
      text += value;
    }
    const [message, id, data] = /^id: (.*)\n(?:data: (.*)\n)?\n/.exec(text);
    text = text.slice(message.length);
    return data ? { id, event: JSON.parse(data) } : next();
  }
  return { next, close: () => reader.cancel() };
}

test("every event names its player's segment", async () => {
  const player = unique('player');
  await home.ok('platform', 'POST', '/v1/players', { id: player, shard: 's2', segment: 'malta' });
  await home.addPlayer(player, '100');
  await change(player, { frozen: true, reason: 'a check' });
  const segments = async (id) => (await eventsOf(id)).map(({ segment }) => segment);
  assert.deepEqual(await segments(player), ['malta', 'malta', 'malta']);
  assert.deepEqual(await segments(await newPlayer('1')), [undefined, undefined]);
});

test('entries and changes of a player come in order, without what only auditors may see', async () => {
  const player = await newPlayer('100');
  const until = new Date(Date.now() + 86_400_000).toISOString();
  await change(player, { limits: [LIMIT] });
  await home.ok('provider', 'POST', '/v1/bets', { id: unique('b'), player, currency: 'EUR', amount: '1' });
  await change(player, { frozen: true, reason: 'suspected status=active frozen=false' });
  await change(player, { status: 'self_excluded', until });
  assert.equal((await home.request('platform', 'PATCH', `/v1/players/${player}`, { status: 'active' })).body.code, 'self_excluded');
  await change(player, { metadata: { email: 'a@example.com' } });

  const events = await eventsOf(player);
  const [created, deposit, limited, bet, frozen, excluded] = events;
  assert.deepEqual(typesOf(events), ['player.created', 'transaction.deposit', 'player.limit_changed', 'transaction.bet', 'player.frozen', 'player.status_changed']);
  const who = { player, principal: 'office' };
  assert.deepEqual(created.data, { ...who, currencies: [] });
  assert.deepEqual(limited.data, { ...who, limits: [LIMIT] });
  assert.deepEqual(frozen.data, { ...who, frozen: true });
  assert.deepEqual(excluded.data, { ...who, status: 'self_excluded', until });
  assert.deepEqual([deposit.data, bet.data], (await site.ledger('s2')).filter((entry) => entry.player === player));
  assert.equal(bet.timestamp, bet.data.at);
  assert.equal(new Set(events.map(({ id }) => id)).size, events.length);
  assert.deepEqual(await eventsOf(player, '&type=player.frozen,transaction.*'), [deposit, bet, frozen]);
  assert.deepEqual(await listEvents(home, 'shard=home'), [], 'keys and providers give no event');
});

test('a request to return from a self-exclusion does not read as active', async () => {
  await home.ok('operator', 'POST', '/v1/rule-sets', { id: 'strict', return_wait_s: 3600 });
  const player = await newPlayer();
  await change(player, { rule_set: 'strict' });
  await change(player, { status: 'self_excluded', until: new Date(Date.now() + 2500).toISOString() });
  const { returns_at } = await waitFor('the exclusion to reach its end', () => change(player, { status: 'active' }));
  const [, assigned, , asked] = await eventsOf(player);
  assert.deepEqual([assigned.type, assigned.data.rule_set], ['player.limit_changed', 'strict']);
  assert.deepEqual(asked.data, { player, principal: 'office', returns_at, status: 'self_excluded' });
});

test('an approval gives one request and one decision', async () => {
  const [agent, boss, player] = [await hire(home, '0'), await hire(home, '0'), await newPlayer()];
  const first = await agent.ask('corrections', correction(player, '500'));
  const [pending] = await eventsOf(player, '&type=approval.*');
  await agent.approve(first);
  await boss.approve(first);
  await boss.reject(await agent.ask('corrections', correction(player, '7')));
  await boss.approve(first);

  const events = (await eventsOf(player)).slice(1);
  assert.deepEqual(events.map(({ type, data }) => `${type} ${data.status ?? data.amount}`), [
    'approval.requested pending', 'transaction.correction 500.00000', 'approval.decided approved',
    'approval.requested pending', 'approval.decided rejected',
  ]);
  assert.deepEqual(events[0], pending, 'the decision does not change the earlier event');
  assert.deepEqual([events[2].data.approval, events[2].data.decided_by], [first, boss.principal]);
});

test('withdrawals expire in order of time on an idle cluster, unless they have ended', async () => {
  const player = await newPlayer('100');
  for (const [id, expires_s] of [['late', 4], ['paid', 3], ['early', 1], ['open', 3600]]) {
    await home.ok('platform', 'POST', '/v1/withdrawals', { ...payment(player, '1', id), expires_s });
    if (id === 'paid') await home.ok('platform', 'POST', '/v1/withdrawals/paid/confirm', { player });
    await eventsOf(player);
  }
  const stream = await openStream(`player=${player}&type=withdrawal.*`);
  const live = [(await stream.next()).event, (await stream.next()).event];
  await stream.close();
  assert.deepEqual(live.map(({ data }) => data.id).sort(), ['early', 'late']);
  assert.deepEqual(live.map(({ timestamp, data }) => Date.parse(timestamp) - Date.parse(data.at)).sort(), [1000, 4000]);
  await change(player, { frozen: true });
  const events = await eventsOf(player);
  assert.deepEqual(events.filter(({ type }) => type === 'withdrawal.expired'), live);
  assert.deepEqual(events.map(({ timestamp }) => timestamp), events.map(({ timestamp }) => timestamp).sort());
});

test('more expiries than one step reads all come, once and in order', async () => {
  const { next } = await home.ok('platform', 'GET', '/v1/events?shard=s2&since=now');
  const ids = [];
  const withdraw = async () => {
    const player = await newPlayer('100');
    for (let i = 0; i < 13; i++) {
      ids.push((await home.ok('platform', 'POST', '/v1/withdrawals', { ...payment(player, '1'), expires_s: 1 + (i % 2) })).id);
    }
  };
  await Promise.all(Array.from({ length: 40 }, withdraw));
  const events = await waitFor('the expiries', async () => {
    const found = await listEvents(home, 'shard=s2&type=withdrawal.expired', next);
    return found.length >= ids.length && found;
  });
  assert.deepEqual(events.map(({ data }) => data.id).sort(), ids.sort());
  assert.deepEqual(events.map(({ timestamp }) => timestamp), events.map(({ timestamp }) => timestamp).sort());
});

test('pages and streams resume after any event, even within one change', async () => {
  const player = await newPlayer('5');
  const stream = await openStream('shard=s2&since=now');
  await change(player, { status: 'blocked', limits: [LIMIT], frozen: true, reason: 'review' });
  const messages = [await stream.next(), await stream.next(), await stream.next()];
  await stream.close();
  const events = messages.map(({ event }) => event);
  assert.deepEqual(typesOf(events), ['player.status_changed', 'player.limit_changed', 'player.frozen']);
  assert.deepEqual(await listEvents(home, 'shard=s2', messages[0].id), events.slice(1));
  const resumed = await openStream(`shard=s2&after=${messages[0].id}`, { 'last-event-id': messages[1].id });
  assert.deepEqual(await resumed.next(), messages[2]);
  await resumed.close();

  const all = await listEvents(home, 'shard=s2');
  assert.deepEqual(await listEvents(home, `player=${player}&limit=1`), all.slice(-5));
  assert.deepEqual(await listEvents(home, 'shard=s2&limit=7'), all);
  const { timestamp } = all.find(({ type }) => type === 'approval.requested') ?? all[0];
  assert.deepEqual(await listEvents(home, `shard=s2&since=${timestamp}`), all.filter((event) => event.timestamp >= timestamp));
});

test('a filter for players moves the cursor past the ledger', async () => {
  const player = await newPlayer('1000');
  const { next } = await home.ok('platform', 'GET', '/v1/events?shard=s2&since=now');
  const items = Array.from({ length: 3000 }, (_, i) => ({ type: 'bet', id: `many-${i}`, player, currency: 'EUR', amount: '0.01' }));
  await home.ok('provider', 'POST', '/v1/batches', { transactions: items });
  await change(player, { frozen: true, reason: 'review' });
  const page = await home.ok('platform', 'GET', `/v1/events?shard=s2&type=player.*&after=${next}`);
  assert.deepEqual([typesOf(page.events), page.more], [['player.frozen'], false]);
  assert.deepEqual(await listEvents(home, 'shard=s2', page.next), [], 'a wider filter continues from there');
  assert.equal((await listEvents(home, 'shard=s2&limit=1000', next)).length, 3001);
});

test('bad requests name their cause, and a stream ends with its key', async () => {
  const player = await newPlayer();
  const { next } = await home.ok('platform', 'GET', '/v1/events?shard=s2');
  const huge = 'N-N-0-N-N-N-N'.replaceAll('N', 2n ** 64n - 1n);
  for (const [query, code] of [
    ['', 'shard_required'], ['shard=s2&type=player', 'malformed'], ['shard=s2&type=transaction.key_create', 'malformed'],
    ['shard=s2&after=evt_00', 'malformed'], ['shard=s2&since=yesterday', 'malformed'], ['player=nobody', 'unknown_player'],
    [`shard=home&player=${player}`, 'malformed'], [`shard=home&after=${next}`, 'history_changed'], [`shard=s2&after=${huge}`, 'history_changed'],
  ]) {
    for (const path of ['/v1/events', '/v1/events/stream']) {
      assert.equal((await home.request('platform', 'GET', `${path}?${query}`)).body.code, code, `${path}?${query}`);
    }
  }
  const cashier = await addStaff(home, 'cashier', { scopes: ['payments'] });
  assert.equal((await home.request(cashier, 'GET', '/v1/events?shard=s2')).status, 403);
  const reader = await addStaff(home, 'crm', { key: 'crm', scopes: ['read'] });
  const stream = await openStream('shard=home', {}, reader);
  await home.ok('operator', 'PATCH', '/v1/keys/crm', { disabled: true });
  assert.equal(await stream.next(), undefined);
});
