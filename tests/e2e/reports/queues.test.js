// The queues that staff read every day: their order, their filters and their cost, on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { allRows, getReport } from './support.js';

const home = await createCluster({ nodes: 1 });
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

async function inBatches(transactions) {
  for (let i = 0; i < transactions.length; i += 500) {
    await post('provider', 'batches', { transactions: transactions.slice(i, i + 500) });
  }
}

/** The ids of a list, and the steps that the main loop took for it. */
async function list(path, member) {
  const reads = async () => Number(/^florin_reads_total (.*)$/m.exec((await node.request(null, 'GET', '/metrics')).text)[1]);
  const [before, ids] = [await reads(), []];
  for (let after = ''; after !== null;) {
    const page = await home.ok('auditor', 'GET', `/v1/${path}&after=${after}`);
    ids.push(...page[member].map(({ id }) => id));
    after = page.next;
  }
  return { ids, steps: await reads() - before };
}

test('the queue of held wins reads the past ones only once', async () => {
  const wallet = { player: 'ann', currency: 'EUR' };
  const open = ['w4099', 'w2000', 'w1', 'w0'];
  await importPlayers(['ann']);
  await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:1');
  const held = (limit = 100) => list(`held-wins?limit=${limit}`, 'wins');
  const ids = range(4100).map((i) => `w${i}`);
  await inBatches(ids.map((id) => ({ type: 'win', id, amount: '2', ...wallet })));
  await inBatches(ids.filter((id) => !open.includes(id)).map((id) => ({ type: 'rollback', id: `x${id}`, original: id, ...wallet })));
  const first = await held();
  assert.deepEqual(first.ids, open);
  assert.ok(first.steps >= 3);
  const later = [await held(), await held(), await held()]; // any one may also read its key
  assert.deepEqual(later.map((each) => each.ids), [open, open, open]);
  assert.equal(Math.min(...later.map(({ steps }) => steps)), 1);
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
});

test('exceptions come newest first, in pages and downloads, from every shard', async () => {
  await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => fakeClock(cluster, 7200) }));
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
