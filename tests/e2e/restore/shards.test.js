// Restores of shards at feature level 4: the plan, the check before the admission, and the fence.
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { test } from 'node:test';

import { once, restoreInto } from '../shards/restoring.js';
import { balance, bet, fenced, statuses } from '../shards/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { assertFails, keepData, PATIENT, plan, restoreAll } from './support.js';

async function started(t, count, config) {
  const site = await startShards(count, { nodes: 1, config: { http_threads: 32, ...config } });
  t.after(() => site.stop());
  const { home } = site;
  const archive = home.path('archive');
  return Object.assign(site, {
    archive,
    archiveAll: () => home.ctlOk('archive', archive, ...PATIENT),
    repair: () => home.ctl('shard', 'repair', ...PATIENT),
    async reopen() {
      await home.ctlOk('shard', 'repair', ...PATIENT);
      await home.ctlOk('cluster', 'open', ...PATIENT);
    },
    async backUp(shard, name = `${shard}.bak`) {
      await home.ctlOk('backup', name, '--shard', shard);
      return home.path(name);
    },
  });
}

/** A time after every change so far, and before any later one. */
async function moment() {
  const time = Date.now() + 1;
  await waitFor('the clock', () => Date.now() > time);
  return new Date(time).toISOString();
}

async function assertFenced(cluster, player) {
  await fenced(cluster.nodes[0]);
  const { status, text } = await once(cluster, 'provider', 'POST', '/v1/bets', bet(player));
  assert.deepEqual([status, /replaced by another cluster/.test(text)], [503, true], text);
}

test('players whom a restored home shard has lost wait for their resent transactions', async (t) => {
  const site = await started(t, 2);
  const { home, s2 } = site.shards;
  await site.addPlayer('kept', 's2', '10');
  await site.addPlayer('early', 'home', '10');
  await restoreAll([home], await plan(home, await site.backUp('home')));
  assert.match((await once(home, 'platform', 'PATCH', '/v1/players/early', { status: 'blocked' })).text, /503.*shard repair/);
  await home.ctlOk('shard', 'repair', ...PATIENT);

  const named = await once(s2, 'platform', 'POST', '/v1/players', { id: 'new', shard: 's2' });
  assert.deepEqual([named.status, named.body.code], [503, 'cluster_closed']);
  assert.equal((await once(s2, 'platform', 'POST', '/v1/players', { id: 'kept', shard: 's2' })).body.code, 'already_exists');
  const players = Array.from({ length: 16 }, (_, i) => `lost-${i}`);
  for (const player of players) await s2.addPlayer(player);
  await home.ctlOk('cluster', 'open', '--resend', '--shard', 'home');
  for (const player of players) {
    const stake = bet(player);
    assert.equal((await once(s2, 'provider', 'POST', '/v1/bets', stake)).body.code, 'deferred');
    await s2.addPlayer(player, '5');
    await s2.ok('provider', 'POST', '/v1/bets', stake);
    assert.equal(await balance(s2, player), 4);
  }
  await home.ctlOk('cluster', 'open', ...PATIENT);
  await home.ok('platform', 'POST', '/v1/players', { id: 'new', shard: 's2' });
});

test('a repair refuses a second copy of a player or payment, and names the last point without it', async (t) => {
  const site = await started(t, 3);
  const { home, s2 } = site.shards;
  const deposit = (id, player) =>
    home.ok('platform', 'POST', '/v1/deposits', { id, player, currency: 'EUR', amount: '100', gateway: 'bank' });
  await home.ctlOk('gateway', 'set', 'bank', '--shared-ids', 'yes', ...PATIENT);
  await site.addPlayer('bob', 's2', '10');
  await site.addPlayer('cem', 's3');
  mkdirSync(home.path('night'));
  for (const shard of ['home', 's2', 's3']) await site.backUp(shard, `night/${shard}.bak`);
  await site.archiveAll();
  const contested = await deposit('contested', 'bob');
  await home.ok('provider', 'POST', '/v1/bets', bet('bob'));
  await moment();
  await site.addPlayer('twin', 's2', '50');
  await site.archiveAll();

  await restoreAll([home, s2], await plan(home, home.path('night')));
  await site.reopen();
  await site.addPlayer('twin', 's3', '50');
  await deposit('contested', 'cem');
  const version = async () => (await once(home, 'auditor', 'GET', '/v1/shards')).body.shards[0].catalogue_version;
  const before = await version();

  await restoreAll([s2], await plan(home, site.archive, '--shard', 's2'));
  const message = await assertFails(site.repair(), /Payment or grant contested would be on two shards.*shard s2/);
  assert.match(message, new RegExp(`--to-seq ${contested.seq - 1} or less`));
  assert.deepEqual([await statuses(home), await version()], ['up,restored,up', before]);
  assert.match((await once(s2, 'provider', 'POST', '/v1/bets', bet('twin'))).text, /503/);
  assert.equal((await home.ok('provider', 'POST', '/v1/bets', bet('twin'))).balance, '49.00000');

  await restoreAll([s2], await plan(home, site.archive, '--shard', 's2', '--to-seq', contested.seq - 1));
  await site.reopen();
  await home.ctlOk('verify', ...PATIENT);
  assert.deepEqual([await balance(s2, 'twin'), await balance(s2, 'bob')], [49, 10]);
});

for (const count of [1, 2]) {
  test(`a shard that was added to ${count} after the point must be abandoned, and is fenced`, async (t) => {
    const site = await started(t, count);
    const { home } = site;
    await site.addPlayer('ann', 'home', '10');
    await site.archiveAll();
    const time = await moment();
    const late = await site.addShard('late');
    await site.addPlayer('zoe', 'late', '10');
    await site.archiveAll();

    await assertFails(home.ctl('restore-plan', site.archive, '--to-time', time, '--out', 'plan'), /shard late was added after.*--abandon late/);
    await assertFails(home.ctl('restore-plan', site.archive, '--abandon', 'late', '--out', 'plan'), /cannot be abandoned/);
    const thePlan = await plan(home, site.archive, '--to-time', time, '--abandon', 'late');
    await restoreAll(Object.values(site.shards).filter((shard) => shard !== late), thePlan);
    await site.reopen();
    await assertFenced(late, 'zoe');
  });
}

test('a time is restored although a shard was idle, and the replaced shard cannot return', async (t) => {
  const site = await started(t, 2);
  const { home, s2 } = site.shards;
  const [node] = s2.nodes;
  await site.addPlayer('bob', 's2', '10');
  await site.archiveAll();
  const time = await moment();
  await s2.ok('provider', 'POST', '/v1/bets', bet('bob'));
  await site.archiveAll();
  await assertFails(home.ctl('restore-plan', site.archive, '--to-time', await moment(), '--out', 'plan'), /ends before that point/);
  await assertFails(home.ctl('restore-plan', site.archive, '--to-seq', 1, '--out', 'plan'), /add --shard ID/);
  assert.match((await home.ctl('verify', site.archive, '--shard', 'home', '--to-time', time)).stdout, /verified +true/);

  await node.stop();
  const original = keepData(node);
  await restoreAll([home, s2], await plan(home, site.archive, '--to-time', time));
  await site.reopen();
  assert.equal(await balance(home, 'bob'), 10);

  await original();
  node.start();
  await assertFenced(s2, 'bob');
  await assertFails(site.repair(), /was replaced as shard s2/);
  await node.stop();
  await s2.ctlOk('recover', '--config', node.writeConfig(), '--yes', '--closed');
  await node.start().ready();
  await site.reopen();
  assert.equal(await balance(home, 'bob'), 9, 'a recovery is the way to keep its data');
});

test('a replaced home shard that returns places no player on a live shard', async (t) => {
  const site = await started(t, 3);
  const { home, s2 } = site.shards;
  const [node] = home.nodes;
  const backup = await site.backUp('home');
  await node.stop();
  const original = keepData(node);
  await restoreAll([home], await plan(home, backup));
  await site.reopen();
  await site.addPlayer('twin', 's3', '10');

  await original();
  node.start();
  await waitFor('a leader', async () => (await once(home, 'operator', 'GET', '/v1/cluster')).body.ready);
  for (const via of [home, s2]) {
    const { status, text } = await once(via, 'platform', 'POST', '/v1/players', { id: 'twin', shard: 's2' });
    assert.deepEqual([status, /replaced by another cluster/.test(text)], [503, true], text);
  }
  const win = await s2.request('provider', 'POST', '/v1/wins', bet('twin'));
  assert.deepEqual([win.status, win.headers['florin-shard']], [200, 's3'], win.text);
});

test('a replaced home shard that reaches no other shard does not answer their look-ups', async (t) => {
  const site = await started(t, 2);
  const { home, s2 } = site.shards;
  const [node] = s2.nodes;
  mkdirSync(home.path('night'));
  for (const shard of ['home', 's2']) await site.backUp(shard, `night/${shard}.bak`);
  await site.addPlayer('ann', 's2');
  await home.nodes[0].stop();
  const original = keepData(home.nodes[0]);

  node.port = s2.basePort + 20;
  node.url = `http://127.0.0.1:${node.port}`;
  await restoreAll([home, s2], await plan(home, home.path('night')));
  await home.ctlOk('shard', 'endpoints', 's2', node.url, ...PATIENT);
  await site.reopen();
  await site.addPlayer('ann', 'home', '10');

  await original();
  await home.nodes[0].start().ready();
  const { status, text } = await once(s2, 'provider', 'POST', '/v1/wins', bet('ann'));
  assert.deepEqual([status, /replaced by another cluster/.test(text)], [503, true], text);
});

test('a shard with a generation can be restored under a new cluster_id', async (t) => {
  const site = await started(t, 2);
  const { home, s2 } = site.shards;
  await site.addPlayer('bob', 's2', '10');
  await restoreAll([s2], await plan(home, await site.backUp('s2', 'first.bak')));
  await site.reopen();
  const namesGeneration = await site.backUp('home');

  s2.write('operator.key', home.keys.operator);
  await restoreInto(s2, await site.backUp('s2'), ['--closed']);
  await site.reopen();
  await restoreAll([home], await plan(home, namesGeneration));
  await site.reopen();
  assert.equal((await home.ok('provider', 'POST', '/v1/bets', bet('bob'))).balance, '9.00000');
});

test('a new shard cannot take the cluster_id of a restored one', async (t) => {
  const site = await started(t, 1);
  const { home } = site;
  await restoreAll([home], await plan(home, await site.backUp('home')));
  await site.reopen();
  const twin = await site.startCandidate({ prepare: (cluster) => (cluster.id = home.id) });
  await assertFails(home.ctl('shard', 'add', 's2', twin.nodes[0].url, ...PATIENT), /is in use/);
});
