// Restoring to a seq or a time. The tests run in order, on one archive that spans an upgrade.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { NEWEST_LEVEL } from '../support/version.js';
import { bet, files, restore, verify } from './support.js';

const cluster = await startCluster({ level9: true });
after(() => cluster.stop());
const dir = cluster.path('archive');
const get = (path) => cluster.ok('auditor', 'GET', `/v1/${path}`);
const money = { player: 'ann', currency: 'EUR' };

await cluster.addPlayer('ann', '1000');
await cluster.addPlayer('bob', '10');
await cluster.ctlOk('archive', dir);
const atLevel9 = await bet(cluster, 'ann');
await waitFor('a later time', () => Date.now() > Date.parse(atLevel9.at));
await cluster.ctlOk('cluster', 'upgrade', '--yes', '--without-sessions', 'demo');
const transactions = ['b1', 'b2', 'b3'].map((id) => ({ type: 'bet', id, amount: '1', ...money }));
await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
const items = ['i1', 'i2'].map((id) => ({ type: 'bet', id, amount: '1' }));
await cluster.ok('provider', 'POST', '/v1/transactions', { id: 't', items, ...money });
await cluster.ok('platform', 'PATCH', '/v1/players/bob', { status: 'self_excluded' });
const correction = { id: 'slip', amount: '900000', reason: 'a mistake', ...money };
const slip = await cluster.ok('platform', 'POST', '/v1/corrections', correction);
await bet(cluster, 'ann');
await cluster.ctlOk('archive', dir);
const ledger = await cluster.ledger();
const seqOf = (id) => ledger.find((entry) => entry.id === id).seq;
const [history] = (await verify(cluster, dir)).ranges.map((range) => range.history);

test('every seq gives the chain that the cluster had, also within a batch', async () => {
  for (const { seq, hash } of ledger.slice(1).filter(({ id }) => id !== 'i1')) {
    const point = await verify(cluster, dir, '--to-seq', seq);
    assert.deepEqual([point.code, point.seq, point.hash], [0, seq, hash]);
  }
});

test('a point that cannot be restored gets the nearest ones', async () => {
  const inside = seqOf('i1');
  const cases = [
    [['--to-seq', inside], `use --to-seq ${inside - 1} or --to-seq ${inside + 1}`],
    [['--to-seq', 1], 'first point that can be restored is --to-seq 2,'],
    [['--to-time', '2001-01-01 10:00'], 'first point that can be restored is --to-seq 2,'],
    [['--to-seq', 9999], `last point that can be restored is --to-seq ${ledger.length},`],
    [['--to-time', '2999-01-01T00:00:00Z'], `last point .* --to-seq ${ledger.length},`],
  ];
  for (const [args, message] of cases) {
    const { code, breaks, digest } = await verify(cluster, dir, ...args);
    assert.deepEqual([code, digest], [1, undefined]);
    assert.match(breaks, new RegExp(message));
  }
});

test('wrong options are usage errors', async () => {
  const config = ['--config', cluster.nodes[0].writeConfig()];
  const cases = [
    [[dir, '--to-seq', '-1'], /expected a number/],
    [[dir, '--to-time', '2026-03-31'], /expected a date and time/],
    [[dir, '--to-time', '03/04/2026 10:00'], /expected a date and time/],
    [[dir, '--to-seq', '3', '--to-time', slip.at], /exclude each other/],
    [[dir, '--shard', 'eu'], /no shard eu/],
    [[dir, '--identity', 'absent'], /cannot read/],
    [[cluster.dir], /is not an archive/],
    [['operator.key', '--to-seq', '3'], /need the directory of an archive/],
  ];
  for (const [args, message] of cases) {
    for (const command of [['verify'], ['restore']]) {
      const rest = command[0] === 'restore' ? config : [];
      const { code, stderr } = await cluster.ctl(...command, ...args, ...rest);
      assert.equal(code, 2, stderr);
      assert.match(stderr, message);
    }
  }
});

test('a restore to the seq before a bad correction keeps the exclusion before it', async () => {
  await restore(cluster, dir, '--to-seq', slip.seq - 1);
  assert.deepEqual(await cluster.ledger(), ledger.slice(0, slip.seq - 1));
  assert.equal((await get('players/bob')).status, 'self_excluded');
  assert.equal((await get('cluster')).feature_level, NEWEST_LEVEL);
  const { actions } = await get('audit');
  assert.ok(actions.some(({ call }) => /restore/.test(call)));
  const closed = { id: 'early', amount: '1', ...money };
  assert.equal((await cluster.nodes[0].request('provider', 'POST', '/v1/bets', closed)).status, 503);
  await cluster.ctlOk('cluster', 'open');
  assert.equal((await bet(cluster, 'ann')).balance, '993.00000');
  await cluster.ctlOk('verify');
});

test('the restored cluster starts a history beside the old one', async () => {
  const contents = () => ['base', 'log'].flatMap((kind) => files(`${dir}/shard-home/${history}`, kind));
  const before = contents().map((file) => readFileSync(file));
  assert.match((await cluster.ctl('archive', dir)).stderr, /was restored/);
  assert.deepEqual(contents().map((file) => readFileSync(file)), before);
  assert.ok(before.length > 2);
  const { ranges, hash } = await verify(cluster, dir);
  assert.deepEqual(ranges.map((range) => range.to_seq), [ledger.length, slip.seq]);
  assert.equal(hash, (await cluster.ledger()).at(-1).hash);
  assert.equal((await verify(cluster, dir, '--history', history)).hash, ledger.at(-1).hash);
});

test('a time before the upgrade gives level 9; the same restore again is a new history', async () => {
  const local = new Date(Date.parse(atLevel9.at) + 7_200_000).toISOString().replace('Z', '+02:00');
  const ids = [];
  for (const amount of ['7', '8']) {
    await restore(cluster, dir, '--to-time', local, '--history', history);
    assert.deepEqual(await cluster.ledger(), ledger.slice(0, atLevel9.seq));
    assert.equal((await get('cluster')).feature_level, 9);
    await cluster.ctlOk('cluster', 'open');
    await cluster.ctlOk('archive', dir);
    const { hash } = await bet(cluster, 'ann', amount);
    await cluster.ctlOk('archive', dir);
    const point = await verify(cluster, dir);
    assert.deepEqual([point.code, point.hash], [0, hash]);
    ids.push([point.cluster, point.ranges.length]);
  }
  assert.deepEqual(ids, [[cluster.id, 3], [cluster.id, 4]]);
});
