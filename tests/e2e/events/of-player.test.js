// One player's events skip the other players' entries, and are those of the whole feed. SEED=n chooses other traffic.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Traffic } from '../reports/traffic.js';
import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { eventsOf, playerOf } from './pages.js';

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const clock = fakeClock(cluster);
const random = seededRandom(process.env.SEED ?? 1);
const traffic = new Traffic(cluster, random);

test("a player's events are the same as in the whole feed, in the same order", async () => {
  await cluster.start();
  await cluster.seed();
  await traffic.setUp();
  await traffic.useLevel2(() => Date.parse(clock.now()));
  await traffic.useLevel3();
  await traffic.useBonuses();
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'clerk', role: 'platform', scopes: ['read', 'corrections'] });
  for (let turn = 0; turn < 4; turn++) {
    const transactions = Array.from({ length: 300 }, (_, i) => ({ type: 'win', id: `w${turn}-${i}`, player: random.pick(['al', 'bo', 'bo']), currency: 'EUR', amount: '1' }));
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
    const correction = { id: `c${turn}`, player: 'al', currency: 'EUR', amount: '5', reason: 'goodwill' };
    assert.equal((await cluster.request(credential, 'POST', '/v1/corrections', correction)).status, 202);
    await cluster.ok('platform', 'POST', '/v1/withdrawals', { id: `out${turn}`, player: 'al', currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 600 });
    await traffic.play(80);
    await clock.advance(700);
  }
  const all = await eventsOf(cluster, { limit: 1000 });
  const types = new Set(all.filter((event) => playerOf(event) === 'al').map(({ type }) => type));
  assert.ok(['withdrawal.expired', 'approval.requested', 'player.created', 'transaction.win'].every((type) => types.has(type)), [...types].join());
  for (const player of new Set(all.map(playerOf).filter(Boolean))) {
    const ids = (events) => events.map(({ id }) => id);
    assert.deepEqual(ids(await eventsOf(cluster, { player, limit: random.pick([7, 50, 1000]) })), ids(all.filter((event) => playerOf(event) === player)), player);
  }

  // A cursor of the player's feed has skipped nothing that follows its event in the whole feed.
  const read = (query) => cluster.ok('auditor', 'GET', `/v1/events?${new URLSearchParams({ limit: 1, ...query })}`);
  for (let page = await read({ player: 'al' }); page.more && page.events.length > 0; page = await read({ player: 'al', after: page.next })) {
    const [{ id, type }] = page.events;
    const { events: [following] } = await read({ after: page.next });
    assert.equal(following?.id, all[all.findIndex((event) => event.id === id) + 1]?.id, `after ${type}`);
  }
});

/** The ledger stream's events up to the one whose id has the seq `last`, with or without data. */
async function streamTo(last, query) {
  const url = `${cluster.nodes[0].url}/v1/ledger/stream?${new URLSearchParams(query)}`;
  const response = await fetch(url, { headers: { authorization: `Bearer ${cluster.keys.auditor}` }, signal: AbortSignal.timeout(60_000) });
  let text = '';
  for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (text.endsWith('\n\n') && text.includes(`id: ${last}-`)) break;
  }
  return text.split('\n\n').filter((event) => event.includes('\ndata: '));
}

test("a player's ledger stream has the entries of the whole stream, and then tells the ledger's end", async () => {
  await cluster.addPlayer('late', '5');
  const { seq: last } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  const all = (await streamTo(last, { from: 1 })).map((text) => ({ text, ...JSON.parse(text.split('\ndata: ')[1]) }));
  assert.equal(all.length, last);
  await Promise.all([['al', 1], ['bo', 1], ['late', 1], ['al', 1 + random.int(last)], ['al', last - 150], ['al', last], ['bo', 1, 'bet']].map(async ([player, from, type]) => {
    const expected = all.filter((entry) => entry.player === player && entry.seq >= from && (!type || entry.type === type));
    assert.deepEqual(await streamTo(last, { player, from, ...(type && { type }) }), expected.map(({ text }) => text), `${player} from ${from}`);
  }));
});

test('filters lose no event among more audit events and entries than one step examines', async () => {
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'asker', role: 'platform', scopes: ['read', 'corrections'] });
  const asked = await cluster.request(credential, 'POST', '/v1/corrections', { id: 'late-1', player: 'late', currency: 'EUR', amount: '5', reason: 'goodwill' });
  assert.equal(asked.status, 202);
  for (let turn = 0; turn < 2; turn++) {
    const players = Array.from({ length: 1100 }, (_, i) => ({ id: `new${turn}-${i}`, currency: 'EUR', balance: '1', ...(i % 3 && { segment: `s${i % 3}` }) }));
    await cluster.ok('platform', 'POST', '/v1/imports/players', { players: players.slice(0, 550) });
    // The decision's audit event names no player, and has only other players' around it.
    if (turn === 0) await cluster.ok('platform', 'POST', `/v1/approvals/${asked.body.approval}/reject`, { reason: 'too much' });
    await cluster.ok('platform', 'POST', '/v1/imports/players', { players: players.slice(550) });
    await cluster.ok('platform', 'POST', '/v1/players/late/labels', { name: 'turn', value: `t${turn}`, since: `202${turn}-01-01T00:00:00Z` });
  }
  const all = await eventsOf(cluster, { limit: 1000 });
  const created = all.filter(({ type, data }) => type === 'player.created' && data.player.startsWith('new'));
  assert.equal(created.length, 2200);
  assert.ok(all.some((event) => event.type === 'approval.decided' && playerOf(event) === 'late'));
  for (const event of all.filter((each) => playerOf(each)?.startsWith('new'))) {
    const number = playerOf(event).split('-')[1] % 3;
    assert.equal(event.segment ?? event.data.segment, number ? `s${number}` : undefined, event.id);
  }
  for (const player of ['late', 'new0-999', 'new1-1099']) assert.deepEqual(await eventsOf(cluster, { player }), all.filter((event) => playerOf(event) === player));
  for (const type of ['player.labeled', 'approval.requested', 'withdrawal.expired']) {
    assert.deepEqual(await eventsOf(cluster, { type }), all.filter((event) => event.type === type), type);
  }
});
