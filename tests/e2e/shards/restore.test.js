// Repairs after repeated restores, beside copies, and of a whole deployment. At feature level 2
// until the first merge.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { dispute, payment, refund } from '../support/providers/stripe.js';
import { waitFor } from '../support/util.js';
import { NEWEST_LEVEL } from '../support/version.js';
import { openCashier } from './cashier.js';
import { accepts, once, startSite } from './restoring.js';
import { balance, bet, metric, statuses, without } from './support.js';

const site = await startSite({ config: { initial_feature_level: 2 } });
after(() => site.stop());
const { home, s2, s3 } = site;
const everywhere = (probe) => Promise.all([home, s2, s3].map(probe));
const idOf = (key) => key.split('.')[0];
const disable = (via, key) =>
  via.ok('operator', 'PATCH', `/v1/keys/${idOf(key)}`, { disabled: true });
const exclude = (player) =>
  home.ok('platform', 'PATCH', `/v1/players/${player}`, { status: 'self_excluded' });
const deposit = (id, player, amount) =>
  home.ok('gateway', 'POST', '/v1/deposits', { id, player, currency: 'EUR', amount, gateway: 'bank' });
const play = (type, id, player, amount) =>
  home.ok('provider', 'POST', `/v1/${type}`, { id, player, currency: 'EUR', amount });
const betCode = async (via, player) =>
  (await via.request('provider', 'POST', '/v1/bets', bet(player))).body.code ?? 'applied';
const hasStatuses = (expected) =>
  waitFor(expected, async () => (await statuses(home)) === expected);

async function assertFails(result, message) {
  const { code, stderr } = await result;
  assert.equal(code, 1, stderr);
  assert.match(stderr, message);
}

async function assertFenced(cluster, player) {
  const { status, text } = await once(cluster, 'provider', 'POST', '/v1/bets', bet(player));
  assert.equal(status, 503, text);
  assert.match(text, /replaced by another cluster/);
}

test('a home shard that is restored twice from one file is rebuilt twice', async () => {
  const file = await site.backUp('home');
  await site.addPlayer('ann', 's2', '100');
  await exclude('ann');
  for (let i = 0; i < 2; i++) {
    await site.restore('home', file);
    await site.repair();
    const again = await home.request('platform', 'POST', '/v1/players', { id: 'ann', shard: 'home' });
    assert.equal(again.status, 409);
  }
  assert.deepEqual(await everywhere((via) => betCode(via, 'ann')), Array(3).fill('player_blocked'));
});

test('a shard that is restored twice from one file waits for the second repair', async () => {
  const file = await site.backUp('s2');
  await site.addPlayer('of-s3', 's3', '100');
  await site.restore('s2', file);
  await site.repair();
  await site.restore('s2', file);
  const key = await home.addKey('demo', 'provider');
  const { shards } = await disable(home, key);
  assert.equal(shards[1].applied, false);
  await s2.ok('auditor', 'GET', '/v1/shards'); // reads the home shard's map, which has its id
  await hasStatuses('up,restored,up');
  assert.match((await once(s2, 'provider', 'POST', '/v1/bets', bet('of-s3'))).text, /shard repair/);
  await site.repair();
  assert.equal(await betCode(s2, 'of-s3'), 'applied');
});

test('a copy cannot take over while the original answers, even under the same id', async () => {
  for (const shard of ['home', 's2']) {
    const file = await site.backUp(shard);
    for (const sameId of [false, true]) {
      if (sameId) await site.restore(shard, file).then(site.repair);
      await site.withCopy(file, [], async (copy) => {
        const refusal = new RegExp(`still answers as shard ${shard}`);
        await assertFails(copy.ctl('shard', 'repair', '--timeout', '90s'), refusal);
        const via = shard === 'home' ? copy : home;
        await assertFails(via.ctl('shard', 'endpoints', shard, copy.nodes[0].url), refusal);
      });
    }
  }
  await hasStatuses('up,up,up');
});

test('a home shard that returns after a copy took over reports no revocation as applied', async () => {
  const keys = [];
  for (let i = 0; i < 3; i++) keys.push(await home.addKey('demo', 'provider'));
  const [atHome, atCopy, reenabled] = keys;
  await disable(home, reenabled);
  const file = await site.backUp('home');
  let added;
  await without(home, () =>
    site.withCopy(file, [], async (copy) => {
      const output = await copy.ctlOk('shard', 'repair', '--timeout', '90s');
      assert.match(output, /shard endpoints home/);
      await disable(copy, atCopy);
      await copy.ctlOk('key', 'enable', idOf(reenabled), '--timeout', '90s');
      added = await copy.addKey('demo', 'provider');
    }),
  );
  const { code, stderr } = await home.ctl('key', 'disable', idOf(atHome));
  assert.deepEqual([code, await accepts(s2, atHome)], [4, true], stderr);
  await hasStatuses('replaced,diverged,diverged');
  await assertFenced(home, 'of-s3');
  await assertFails(home.ctl('verify'), /catalogue of shard s2 differs/);
  await waitFor('the warning', () => /catalogue that differs/.test(s2.nodes[0].log()));

  await site.repair();
  await hasStatuses('up,up,up');
  for (const [key, valid] of [[atHome, false], [atCopy, false], [reenabled, true], [added, true]]) {
    assert.deepEqual(await everywhere((via) => accepts(via, key)), Array(3).fill(valid));
  }
});

test('a shard that returns beside its replacement serves no player until a repair picks it', async () => {
  await site.addPlayer('fenced', 's2', '100');
  const [node] = s2.nodes;
  const file = await site.backUp('s2');
  for (const sameId of [false, true]) {
    if (sameId) await site.restore('s2', file).then(site.repair);
    await node.kill();
    await site.withCopy(file, [], async (copy) => {
      await home.ctlOk('shard', 'endpoints', 's2', copy.nodes[0].url, '--timeout', '90s');
      await site.repair();
      await node.start().ready();
      await assertFenced(s2, 'fenced');
      assert.equal(await metric(node, 'florin_shard_replaced'), 1);
      const excluded = await once(s2, 'platform', 'PATCH', '/v1/players/fenced', { status: 'self_excluded' });
      assert.equal(excluded.status, 503);
      assert.equal(await betCode(copy, 'fenced'), 'applied');
    });
    await home.ctlOk('shard', 'endpoints', 's2', node.url, '--timeout', '90s');
    await hasStatuses('up,replaced,up');
    await without(home, () =>
      without(s3, async () => {
        await node.kill();
        await node.start().ready();
        await assertFenced(s2, 'fenced');
      }),
    );
    await site.repair();
    assert.deepEqual(await everywhere((via) => betCode(via, 'fenced')), Array(3).fill('applied'));
  }
});

test('a drill copy serves its own data and talks to no shard', async () => {
  await site.addPlayer('of-home', 'home', '100');
  for (const shard of ['home', 's3']) {
    const key = await home.addKey('demo', 'provider');
    await site.withCopy(await site.backUp(shard), ['--drill'], async (copy) => {
      await disable(home, key);
      const { shards } = await copy.ok('auditor', 'GET', '/v1/shards');
      assert.deepEqual(shards.map(({ id, status }) => [id, status]), [[shard, 'drill']]);
      assert.equal(await balance(copy, `of-${shard}`), await balance(home, `of-${shard}`));
      const { players } = await copy.ok('auditor', 'GET', '/v1/players');
      assert.deepEqual(players.map(({ id }) => id), [`of-${shard}`]);
      assert.match(await copy.ctlOk('cluster', 'status'), /a drill copy/);
      await copy.ctlOk('verify');
      await copy.ctlOk('ledger', '--verify', '--shard', shard);
      await assertFails(copy.ctl('ledger', '--shard', 's2'), /drill copy of another shard/);
      await assertFails(copy.ctl('shard', 'repair'), /drill/);
      const member = { id: 2, address: `127.0.0.1:${copy.basePort + 30}` };
      assert.match((await once(copy, 'operator', 'POST', '/v1/cluster/members', member)).text, /no new members/);
      await assertFails(home.ctl('shard', 'endpoints', shard, copy.nodes[0].url), /drill/);
      assert.notEqual((await once(copy, 'provider', 'POST', '/v1/bets', bet('ann'))).status, 422);
      assert.ok(await accepts(copy, key), 'it does not follow the catalogue');
    });
  }
});

/** Restores s3 from before the player, and the home shard too, so that the id is free again. */
async function forget(create) {
  const before = { home: await site.backUp('home'), s3: await site.backUp('s3') };
  await create();
  const file = await site.backUp('s3');
  for (const shard of ['home', 's3']) await site.restore(shard, before[shard]);
  await site.repair();
  return file;
}

test('a repair at level 2 freezes duplicates and conflicts, and a merge follows the upgrade', async () => {
  const c = await openCashier(home);
  await site.addPlayer('other', 'home');
  const file = await forget(async () => {
    await site.addPlayer('twin', 's3');
    await deposit('both', 'twin', '100');
    assert.equal(await c.deposit('contested', 'twin'), 'ok');
    await play('bets', 'b1', 'twin', '30');
    await play('wins', 'w1', 'twin', '5');
    await play('bets', 'b3', 'twin', '2');
    await home.ok('gateway', 'POST', '/v1/withdrawals', { ...bet('twin'), id: 'out', gateway: 'bank' });
    const limits = [{ kind: 'stake', period: 'day', currency: 'EUR', amount: '70' }];
    await home.ok('platform', 'PATCH', '/v1/players/twin', { limits });
    await exclude('twin');
  });
  await site.addPlayer('twin', 's2');
  await deposit('both', 'twin', '100');
  await play('bets', 'b2', 'twin', '10');
  assert.equal(await c.deposit('contested', 'other'), 'ok');
  await site.restore('s3', file);

  assert.match(await site.repair(), /frozen as duplicates: 1/);
  for (const player of ['twin', 'other']) {
    assert.deepEqual(await everywhere((via) => betCode(via, player)), Array(3).fill('player_frozen'));
  }
  await assertFails(home.ctl('verify'), /first twin/);
  assert.deepEqual(await site.duplicates(), [{ player: 'twin', shard: 's2', strays: ['s3'], contained: true }]);
  await assertFails(site.merge('twin'), /cluster upgrade/);

  // The frozen owner takes these: a resent win and the rollback of a bet, which only the stray has.
  const rollback = (id, original) => ({ id, player: 'twin', currency: 'EUR', original });
  await play('wins', 'w1', 'twin', '5');
  await s3.ok('provider', 'POST', '/v1/rollbacks', rollback('r3', 'b3'));

  const upgrade = () => home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home', '--timeout', '90s');
  await assertFails(upgrade(), new RegExp(`level ${NEWEST_LEVEL} is not active.*shard duplicates`));
  const [, entry] = (await site.merge('twin')).stdout.match(/^(\w+) .* bet +demo +b3 +applied/m);
  await home.ctlOk('shard', 'merge', 'twin', '--reason', 'rolled back', '--decide', `${entry}=0`, '--timeout', '90s');
  assert.deepEqual(await everywhere((via) => balance(via, 'twin')), [165, 165, 165]);
  await assertFails(home.ctl('verify'), /contested to different players/);
  await assertFails(upgrade(), new RegExp(`level ${NEWEST_LEVEL} is not active.*shard conflicts`));
  await home.ctlOk('shard', 'retract', c.gateway, 'contested', 'twin', '--reason', 'restore');
  await home.ctlOk('verify');
  await home.ctlOk('player', 'unfreeze', 'twin');
  await site.repair();
  const twin = await s3.ok('platform', 'GET', '/v1/players/twin');
  assert.deepEqual([twin.status, twin.frozen, twin.limits.length], ['self_excluded', false, 1]);

  await s3.ok('provider', 'POST', '/v1/rollbacks', rollback('r1', 'b1'));
  await home.ok('gateway', 'POST', '/v1/withdrawals/out/confirm', {});
  assert.equal(await balance(s3, 'twin'), 94);
});

test('a payment counts once, net of its refunds, if one copy was credited and the other assigned', async () => {
  const c = await openCashier(home);
  const paid = ['whole', 'missed', 'known', 'late'].map((id) => payment(id, 'payer', 100_00));
  const [missed, known, late] = ['missed', 'known', 'late'].map((id) => refund(`re-${id}`, id, 30_00));
  const file = await forget(async () => {
    await site.addPlayer('payer', 's3');
    await c.deliver(...paid, known, late);
  });
  await site.addPlayer('payer', 's2');
  await home.ctlOk('player', 'freeze', 'payer');
  await c.deliver(...paid, missed, known);
  await home.ctlOk('player', 'unfreeze', 'payer');
  for (const id of ['whole', 'missed', 'known', 'late']) assert.equal(await c.assign(id, 'payer'), 'ok');
  await site.restore('s3', file);
  await site.repair();
  assert.equal((await site.merge('payer')).code, 0);
  assert.equal(await c.net('payer'), 310);
});

test('refunds and chargebacks find the deposits of either copy', async () => {
  const c = await openCashier(home);
  const withdrawal = { id: 'out', player: 'split', currency: 'EUR', amount: '1' };
  const both = async () => {
    await c.deliver(payment('both', 'split', 100_00));
    assert.equal(await c.post('withdrawals', withdrawal), 'ok');
  };
  const file = await forget(async () => {
    await site.addPlayer('split', 's3');
    await both();
    await c.deliver(payment('hook', 'split', 100_00));
    assert.equal(await c.deposit('native', 'split'), 'ok');
  });
  await site.addPlayer('split', 's2');
  await both();
  await site.restore('s3', file);
  await site.repair();
  assert.equal((await site.merge('split')).code, 0);
  assert.equal(await c.net('split'), 300);

  await home.ok('platform', 'POST', '/v1/withdrawals/out/cancel', {});
  await c.deliver(refund('re', 'both', 10_00), dispute('dp', 'hook', 100_00));
  const refunded = { id: 'r', player: 'split', currency: 'EUR', original: 'native', amount: '20' };
  for (let i = 0; i < 2; i++) assert.equal(await c.post('refunds', refunded), 'ok');
  assert.equal(await c.net('split'), 170);
});

test('a directory that is restored to name a retired copy gets the owner back', async () => {
  let named;
  const file = await forget(async () => {
    await site.addPlayer('back', 's3', '40');
    named = await site.backUp('home');
  });
  await site.addPlayer('back', 's2', '2');
  await site.restore('s3', file);
  await site.repair();
  assert.equal((await site.merge('back')).code, 0);
  await site.restore('home', named);
  await site.repair();
  assert.deepEqual(await site.duplicates(), []);
  await play('wins', 'after', 'back', '1');
  assert.deepEqual(await everywhere((via) => balance(via, 'back')), [43, 43, 43]);
});

test('the end of a withdrawal that a restored shard has lost can be retried', async () => {
  await site.addPlayer('paid', 's3', '10');
  const file = await site.backUp('s3');
  const withdrawal = { ...bet('paid'), id: 'lost', gateway: 'bank' };
  const confirm = async () => (await once(home, 'gateway', 'POST', '/v1/withdrawals/lost/confirm', {})).status;
  await site.restore('s3', file, { flags: ['--closed'] });
  assert.equal(await confirm(), 503);
  await site.repair();
  assert.equal(await confirm(), 503);
  await home.ctlOk('cluster', 'open', '--resend', '--shard', 's3', '--timeout', '90s');
  assert.equal(await confirm(), 503);
  await home.ok('gateway', 'POST', '/v1/withdrawals', { ...withdrawal, resent: true });
  await home.ok('gateway', 'POST', '/v1/withdrawals/lost/confirm', {});
  await home.ctlOk('cluster', 'open', '--timeout', '90s');
  assert.equal((await home.request('gateway', 'POST', '/v1/withdrawals/never/confirm', {})).status, 404);
});

test('a player whom the directory places elsewhere moves there', async () => {
  const file = await forget(async () => {
    const player = { id: 'é/1', shard: 's3', time_zone: 'Asia/Seoul', metadata: { vip: 'yes' } };
    await home.ok('platform', 'POST', '/v1/players', player);
    await deposit('moved', player.id, '40');
  });
  const early = await site.backUp('s2');
  await site.addPlayer('é/1', 's2');
  await site.restore('s2', early);
  await site.restore('s3', file);
  await site.repair();
  assert.equal((await site.merge('é/1')).code, 0);
  const id = encodeURIComponent('é/1');
  const { shard, time_zone: zone, metadata } = await s3.ok('platform', 'GET', `/v1/players/${id}`);
  assert.deepEqual([shard, zone, metadata, await balance(s3, id)], ['s2', 'Asia/Seoul', { vip: 'yes' }, 40]);
});

test('all shards return at new addresses, each from another moment', async () => {
  for (const order of [['home', 's2', 's3'], ['s3', 'home', 's2']]) {
    const files = {};
    const c = await openCashier(home);
    const [player, late] = [`of-${c.gateway}`, `late-${c.gateway}`];
    const events = [payment('pi', 'ann', 100_00), refund('re', 'pi', 30_00)];
    const key = await home.addKey('demo', 'provider');
    await site.addPlayer(player, 's3');
    files[order[0]] = await site.backUp(order[0]);
    await c.deliver(...events); // unallocated on s2, as ann is excluded
    await site.addPlayer(late, 's2');
    assert.equal(await c.deposit(late, late), 'ok');
    files[order[1]] = await site.backUp(order[1]);
    assert.equal(await c.assign('pi', player), 'ok');
    await disable(home, key);
    files[order[2]] = await site.backUp(order[2]);

    await everywhere((cluster) => cluster.nodes[0].kill());
    for (const shard of order) await site.restore(shard, files[shard], { move: true, flags: ['--closed'] });
    await site.repair();
    await home.ctlOk('cluster', 'open', '--timeout', '90s');
    await hasStatuses('up,up,up');
    assert.deepEqual(await everywhere((via) => accepts(via, key)), [false, false, false]);
    await c.deliver(...events);
    assert.equal(await c.assign('pi', player), 'ok');
    assert.equal(await c.deposit(late, player), 'idempotency_conflict');
    assert.deepEqual([await c.net(player), await c.net(late), (await c.totals()).net], [70, 100, 170]);
    await home.ctlOk('verify');
  }
});

test('a repair freezes the players to whom two histories gave one payment or grant', async () => {
  const c = await openCashier(home);
  await site.addPlayer('right', 's2');
  await site.addPlayer('wrong', 's3');
  await c.deliver(payment('forked', 'ann', 100_00));
  const before = {};
  for (const shard of ['home', 's2', 's3']) before[shard] = await site.backUp(shard);
  const give = async (player) => {
    assert.deepEqual([await c.assign('forked', player), await c.deposit('twice', player)], ['ok', 'ok']);
    await home.ok('platform', 'POST', '/v1/grants', { id: 'spins', player, provider: 'demo', currency: 'EUR' });
  };
  await give('wrong');
  await play('bets', 'spent', 'wrong', '50');
  const file = await site.backUp('s3');
  for (const shard of ['home', 's2', 's3']) await site.restore(shard, before[shard]);
  await site.repair();
  await give('right');
  await site.restore('s3', file);

  assert.match(await site.repair(), /payment or grant forked/);
  for (const player of ['right', 'wrong']) assert.equal(await betCode(home, player), 'player_frozen');
  await assertFails(home.ctl('verify'), /to different players/);
  const { holders } = JSON.parse(await home.ctlOk('--json', 'shard', 'conflicts'));
  assert.deepEqual(
    holders.map(({ id, player }) => `${id} ${player}`).sort(),
    ['forked', 'spins', 'twice'].flatMap((id) => [`${id} right`, `${id} wrong`]),
  );

  const retract = (id, player) => home.ctl('shard', 'retract', c.gateway, id, player, '--reason', 'restore');
  const refunded = { id: 'all', player: 'wrong', currency: 'EUR', original: 'twice' };
  assert.equal(await c.post('refunds', refunded), 'ok');
  await assertFails(retract('twice', 'wrong'), /reverse its refund/);
  await home.ctlOk('refund', 'reverse', 'all', '--player', 'wrong');
  for (const id of ['forked', 'twice']) assert.equal((await retract(id, 'wrong')).code, 0);
  await assertFails(retract('forked', 'right'), /no such payment/);
  await home.ctlOk('grant', 'cancel', 'demo', 'spins', '--player', 'wrong');
  await home.ctlOk('verify');
  await home.ctlOk('player', 'unfreeze', 'right');
  await site.repair();
  await c.deliver(refund('re', 'forked', 30_00), refund('re2', 'twice', 5_00));
  assert.equal((await home.ok('platform', 'GET', '/v1/grants/spins?provider=demo')).player, 'right');
  assert.deepEqual([await c.net('right'), await c.net('wrong'), await betCode(home, 'right')], [165, -50, 'applied']);
});

test('duplicates come in pages, and closing an account does not hide its exclusion', async () => {
  const ids = Array.from({ length: 102 }, (_, i) => `many-${100 + i}`);
  const importOn = async (shard) => {
    for (const other of ['s2', 's3', 'home']) {
      await home.ok('operator', 'PATCH', `/v1/shards/${shard}`, { weight: 1 });
      if (other !== shard) await home.ok('operator', 'PATCH', `/v1/shards/${other}`, { weight: 0 });
    }
    await home.ok('platform', 'POST', '/v1/imports/players', { players: ids.map((id) => ({ id })) });
  };
  const file = await forget(async () => {
    await importOn('s3');
    await exclude(ids[0]);
    await home.ok('platform', 'PATCH', `/v1/players/${ids[0]}`, { status: 'closed' });
  });
  await importOn('home');
  await site.restore('s3', file);
  await site.repair();
  assert.deepEqual((await site.duplicates()).map(({ player }) => player), ids);
  assert.equal((await s3.ok('platform', 'GET', `/v1/players/${ids[0]}`)).status, 'self_excluded');

  for (const after of ['zz', '00', 'ff'.repeat(300)]) {
    assert.equal((await home.request('operator', 'POST', '/v1/shards/repair', { after })).status, 400);
    assert.equal((await home.request('auditor', 'GET', `/v1/shards/conflicts?after=${after}`)).status, 400);
  }
  assert.equal((await home.request('auditor', 'GET', '/v1/shards/duplicates?after=s9/a')).status, 400);
  await assertFails(site.merge('ann'), /no duplicate/);
});
