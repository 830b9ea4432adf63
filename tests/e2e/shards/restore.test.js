// Repairs after repeated restores, beside copies, and of a whole deployment.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { payment, refund } from '../support/providers/stripe.js';
import { waitFor } from '../support/util.js';
import { openCashier } from './cashier.js';
import { accepts, once, startSite } from './restoring.js';
import { balance, bet, metric, statuses, without } from './support.js';

const site = await startSite({});
after(() => site.stop());
const { home, s2, s3 } = site;
const everywhere = (probe) => Promise.all([home, s2, s3].map(probe));
const idOf = (key) => key.split('.')[0];
const disable = (via, key) =>
  via.ok('operator', 'PATCH', `/v1/keys/${idOf(key)}`, { disabled: true });
const exclude = (player) =>
  home.ok('platform', 'PATCH', `/v1/players/${player}`, { status: 'self_excluded' });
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

test('a repair gives a restored home shard the stops and ceilings that it has lost', async () => {
  const file = await site.backUp('home');
  await site.addPlayer('stopped', 's2', '100');
  const { stops } = await home.ok('operator', 'POST', '/v1/stops', { what: 'bets', provider: 'demo', reason: 'Bug' });
  await home.ctlOk('currency', 'set', 'EUR', '--max-loss', '900000');
  await site.restore('home', file);
  await site.repair();
  assert.deepEqual((await home.ok('auditor', 'GET', '/v1/stops')).stops, stops);
  assert.equal(Number((await home.ok('auditor', 'GET', '/v1/currencies/EUR')).max_loss), 900_000);
  assert.equal(await betCode(home, 'stopped'), 'bets_stopped');
  await home.ctlOk('stop', 'lift', stops[0].id);
  assert.equal(await betCode(home, 'stopped'), 'applied');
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

test('a malformed cursor is rejected', async () => {
  for (const after of ['zz', '00', 'ff'.repeat(300)]) {
    assert.equal((await home.request('operator', 'POST', '/v1/shards/repair', { after })).status, 400);
    assert.equal((await home.request('auditor', 'GET', `/v1/shards/conflicts?after=${after}`)).status, 400);
  }
  assert.equal((await home.request('auditor', 'GET', '/v1/shards/duplicates?after=s9/a')).status, 400);
});

// This one leaves the home shard replaced.
test('a home shard that returns after a copy took over reports no revocation as applied', async () => {
  const keys = [];
  for (let i = 0; i < 3; i++) keys.push(await home.addKey('demo', 'provider'));
  const [atHome, atCopy, reenabled] = keys;
  await disable(home, reenabled);
  const file = await site.backUp('home');
  const signalOthers = (signal) => [s2, s3].forEach(({ nodes: [node] }) => node.process.kill(signal));
  let revocation;
  try {
    await without(home, async () => {
      await site.withCopy(file, [], async (copy) => {
        const output = await copy.ctlOk('shard', 'repair', '--timeout', '90s');
        assert.match(output, /shard endpoints home/);
        await disable(copy, atCopy);
        await copy.ctlOk('key', 'enable', idOf(reenabled), '--timeout', '90s');
      });
      signalOthers('SIGSTOP'); // their first answer would fence the old home shard
    });
    revocation = home.ctl('key', 'disable', idOf(atHome));
    await waitFor('the revocation at home', async () => (await home.ok('operator', 'GET', `/v1/keys/${idOf(atHome)}`)).disabled);
  } finally {
    signalOthers('SIGCONT');
  }
  const { code, stderr } = await revocation;
  assert.deepEqual([code, await accepts(s2, atHome)], [4, true], stderr);
  await hasStatuses('replaced,diverged,diverged');
  await assertFenced(home, 'of-s3');
  await waitFor('the metric', async () => (await metric(home.nodes[0], 'florin_shard_replaced')) === 1);
  await assertFails(home.ctl('verify'), /catalogue of shard s2 differs/);
  await waitFor('the warning', () => /catalogue that differs/.test(s2.nodes[0].log()));
  await assertFails(home.ctl('shard', 'repair', '--timeout', '90s'), /was replaced as shard home/);
});
