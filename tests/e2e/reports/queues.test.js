// The queues that staff read every day: their order, their filters and their cost, on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { allRows, getReport } from './support.js';

const home = await createCluster({ nodes: 1, config: { log_level: 'debug' } });
const [node] = home.nodes;
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
const clock = fakeClock(home);
await home.start();
await home.seed();

const range = (n) => Array.from({ length: n }, (_, i) => i);
const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const importPlayers = (names) =>
  post('platform', 'imports/players', { players: names.map((id) => ({ id, currency: 'EUR', balance: '1000' })) });

/** The items of a slow shard get 503 or 504 inside a response of 200. */
async function inBatches(transactions) {
  for (let i = 0; i < transactions.length; i += 500) {
    await waitFor('every item of a batch', async () => {
      const { results } = await post('provider', 'batches', { transactions: transactions.slice(i, i + 500) });
      return results.every(({ status }) => status < 500);
    });
  }
}

/** A node leaves this metric out while its main loop is slow to answer. */
const reads = async () => Number(await waitFor('the count of reads', async () =>
  /^florin_reads_total (.*)$/m.exec((await node.request('operator', 'GET', '/metrics')).text)?.[1]));

/** The ids of a list, and the steps that the main loop took for it. */
async function list(path, member) {
  const [before, ids] = [await reads(), []];
  for (let after = ''; after !== null;) {
    const page = await home.ok('auditor', 'GET', `/v1/${path}&after=${after}`);
    ids.push(...page[member].map(({ id }) => id));
    after = page.next;
  }
  return { ids, steps: await reads() - before };
}

/** Returns once the node has done its work in the background, for which no list is needed. */
async function restart(meanwhile) {
  await node.stop();
  meanwhile?.();
  const logged = node.log().length;
  await node.start().ready();
  await waitFor('the queues', () => node.log().slice(logged).includes('the queues were read'));
}

/** Every scan takes three steps. The count includes the node's other reads, so one try may be too high. */
async function assertShortList(path, member, expected) {
  await waitFor('a list that does not scan', async () => (await list(path, member)).steps <= 2);
  assert.deepEqual((await list(path, member)).ids, expected);
}

test('the queue of held wins reads no past ones, also after a start and without reports', async () => {
  const wallet = { player: 'ann', currency: 'EUR' };
  const open = ['w4099', 'w2000', 'w1', 'w0'];
  await importPlayers(['ann']);
  await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:1');
  const held = (limit = 100) => list(`held-wins?limit=${limit}`, 'wins');
  const ids = range(4100).map((i) => `w${i}`);
  await inBatches(ids.map((id) => ({ type: 'win', id, amount: '2', ...wallet })));
  await inBatches(ids.filter((id) => !open.includes(id)).map((id) => ({ type: 'rollback', id: `x${id}`, original: id, ...wallet })));
  assert.deepEqual((await held()).ids, open);
  await assertShortList('held-wins?limit=100', 'wins', open);
  for (const meanwhile of [() => (node.config.reports = 'no'), () => delete node.config.reports]) {
    await restart(meanwhile);
    await assertShortList('held-wins?limit=100', 'wins', open);
  }
  assert.deepEqual((await held(1)).ids, open);

  await post('platform', 'wins/w2000/release', { provider: 'demo', player: 'ann' });
  await post('provider', 'wins', { id: 'new', amount: '2', ...wallet });
  for (const limit of [100, 2]) assert.deepEqual((await held(limit)).ids, ['new', 'w4099', 'w1', 'w0']);
  assert.equal((await list('held-wins?status=voided&limit=1000', 'wins')).ids.length, 4096);
});

test('the queue of withdrawals loses those that end or expire, whatever an earlier list asked for', async () => {
  await home.ctlOk('gateway', 'add', 'cards');
  for (const [id, gateway, seconds] of [['a', 'bank', 86400], ['b', 'cards', 86400], ['c', 'bank', 3600], ['d', 'bank', 86400]]) {
    await post('platform', 'withdrawals', { id, player: 'ann', currency: 'EUR', amount: '1', gateway, expires_s: seconds });
  }
  const pending = async (filter = '') => (await list(`withdrawals?status=pending${filter}`, 'withdrawals')).ids;
  assert.deepEqual(await pending('&gateway=cards'), ['b']);
  assert.deepEqual(await pending(), ['d', 'c', 'b', 'a']);
  await post('platform', 'withdrawals/a/confirm', {});
  await clock.advance(7200);
  assert.deepEqual(await pending(), ['d', 'b']);
  assert.deepEqual(await pending('&limit=1'), ['d', 'b']);

  // A refused confirmation keeps its withdrawal pending beyond its expiry.
  await post('platform', 'withdrawals', { id: 'kept', player: 'ann', currency: 'EUR', amount: '1', gateway: 'bank', expires_s: 60 });
  await home.ok('platform', 'PATCH', '/v1/players/ann', { frozen: true, reason: 'review' });
  assert.equal((await home.request('platform', 'POST', '/v1/withdrawals/kept/confirm', {})).body.code, 'player_frozen');
  await clock.advance(120);
  await home.addPlayer('bob', '1');
  await restart();
  assert.deepEqual(await pending('&limit=1'), ['kept', 'd', 'b']);
});

test('the list of closed accounts reads only those that have had funds, also after a start', async () => {
  const closed = (ids) => assertShortList('players?status=closed_with_funds', 'players', ids);
  const lateWin = (player) => post('provider', 'wins', { id: `late-${player}`, player, currency: 'EUR', amount: '1' });
  for (const first of [0, 2000, 4000]) await importPlayers(range(2000).map((i) => `open${first + i}`));
  for (const player of ['a', 'm', 'x', 'z']) {
    await home.addPlayer(player);
    await home.ok('platform', 'PATCH', `/v1/players/${player}`, { status: 'closed' });
  }
  await closed([]);
  for (const player of ['z', 'a', 'x']) await lateWin(player);
  await closed(['a', 'x', 'z']);
  await restart();
  await lateWin('m');
  await closed(['a', 'm', 'x', 'z']);
  assert.deepEqual((await list('players?status=closed_with_funds&limit=1', 'players')).ids, ['a', 'm', 'x', 'z']);
  assert.deepEqual((await list('players?status=closed_with_funds&prefix=m', 'players')).ids, ['m']);

  await post('provider', 'rollbacks', { id: 'undo-m', original: 'late-m', player: 'm', currency: 'EUR' });
  await home.ok('platform', 'PATCH', '/v1/players/x', { status: 'active' });
  await closed(['a', 'z']);
  await post('provider', 'wins', { id: 'later', player: 'm', currency: 'EUR', amount: '1' });
  await closed(['a', 'm', 'z']);
});

test('the queue of unallocated payments passes over the resolved ones, and takes a reopened one back', async () => {
  const stripe = await new Stripe(home).create();
  stripe.clockOffsetS = 7320;
  const send = async (event) => assert.equal(await stripe.deliver(event), 200);
  for (const id of ['a', 'b', 'c']) await send(payment(id, undefined, 1000));
  for (const id of ['b', 'c']) await send(refund(`re-${id}`, id, 1000));
  await restart();
  // A scan would end this page at payment b, and name a next one.
  for (const status of ['open', 'unresolved']) {
    const { payments, next } = await home.ok('auditor', 'GET', `/v1/unallocated?status=${status}&limit=1`);
    assert.deepEqual([payments.map(({ id }) => id), next], [['a'], null]);
  }
  await send(refund('re-c', 'c', 1000, 'failed'));
  await send(payment('0', undefined, 1000));
  const ids = async (filter) => (await list(`unallocated?limit=1&${filter}`, 'payments')).ids;
  assert.deepEqual(await ids(`status=unresolved&gateway=${stripe.id}`), ['0', 'a', 'c']);
  assert.deepEqual(await ids('status=unresolved&gateway=bank'), []);
  assert.deepEqual(await ids('status=all'), ['0', 'a', 'b', 'c']);
});

test('exceptions come newest first, in pages and downloads, from every shard', async () => {
  await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => fakeClock(cluster, 7320) }));
  const players = range(12).map((i) => `p${i}`);
  await importPlayers(players);
  for (const round of ['first', 'second']) { // the bets of a batch share their time
    await inBatches(players.flatMap((player) => [
      ...[1, 2].map((n) => ({ type: 'bet', id: `${player}.${round}.${n}`, round, player, currency: 'EUR', amount: `${n}` })),
      { type: 'rollback', id: `${player}.${round}.x`, original: `${player}.${round}.unknown`, player, currency: 'EUR' },
    ]));
  }
  for (const filter of [{}, { player: 'p3' }, { kind: 'stuck_round', provider: 'demo' }]) {
    const query = { ...filter, stuck_after_s: 0 };
    const oldest = await allRows(node, 'exceptions', query);
    const rounds = oldest.filter(({ kind }) => kind === 'stuck_round');
    assert.deepEqual(rounds.map(({ amount }) => Number(amount)), range(filter.player ? 2 : 24).map(() => 3));
    assert.deepEqual(await allRows(node, 'exceptions', { ...query, order: 'oldest', limit: 5 }), oldest);
    assert.deepEqual(await allRows(node, 'exceptions', { ...query, order: 'newest', limit: 3 }), oldest.reverse());
    const { body: { next } } = await getReport(node, 'exceptions', { ...query, order: 'newest', limit: 1 });
    assert.deepEqual(await allRows(node, 'exceptions', { ...query, after: next, limit: 2 }), oldest.slice(1), 'a cursor keeps its order');
  }
  const lines = async (order) =>
    (await home.ctlOk('report', 'exceptions', '--stuck-after', 0, '--format', 'csv', '--order', order)).trim().split('\r\n').slice(1);
  assert.deepEqual(await lines('newest'), (await lines('oldest')).reverse());
  assert.match((await home.ctl('report', 'exceptions', '--order', 'latest')).stderr, /expected oldest or newest/);
  assert.match((await home.ctl('report', 'ggr', '--order', 'newest')).stderr, /no parameter `order`/);
});

test('a filter takes 256 providers', async () => {
  const providers = (n) => [...range(n - 1).map((i) => `a-studio-with-a-long-name-${i}`), 'demo'].join();
  const stuck = { kind: 'stuck_round', stuck_after_s: 0 };
  assert.equal((await allRows(node, 'exceptions', { ...stuck, provider: providers(256) })).length, 24);
  assert.deepEqual(await allRows(node, 'exceptions', { ...stuck, exclude_provider: providers(256) }), []);
  await getReport(node, 'exceptions', { ...stuck, provider: providers(256), format: 'xlsx' });
  assert.match(await home.ctlOk('report', 'exceptions', '--stuck-after', 0, '--provider', providers(256)), /stuck_round/);
  assert.match((await home.ctl('report', 'exceptions', '--provider', providers(257))).stderr, /at most 256 providers/);
});

test('silent_losses reaches every shard', async () => {
  const openStakes = async () => Number((await allRows(node, 'liability', { group_by: 'currency' }))[0].open_stakes);
  assert.equal(await openStakes(), 72);
  await home.ctlOk('provider', 'set', 'demo', '--silent-losses', 'yes');
  await waitFor('both shards', async () => await openStakes() === 0);
  assert.deepEqual(await allRows(node, 'exceptions', { kind: 'stuck_round', stuck_after_s: 0 }), []);
});
