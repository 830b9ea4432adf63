// Sites that run the previous release at feature level 9, and sites that are too old for a rolling upgrade.
// The sites at level 9 begin with stored data, which the previous release opens first.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';

import { assertFails, PATIENT } from '../e2e/restore/support.js';
import { restoreInto } from '../e2e/shards/restoring.js';
import { balance, euros } from '../e2e/staff/desk.js';
import { startCluster } from '../e2e/support/cluster.js';
import { GAMES } from '../e2e/support/providers/games.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { openFixture } from '../stored/fixture.js';
import { NEW, OLD, PREVIOUS, restartAs, statusOf } from './support.js';

const money = (id, player, amount, more) => ({ id, player, currency: 'EUR', amount, ...more });
const levelsOf = (site) => Promise.all(site.nodes.map(async (node) => (await statusOf(node)).feature_level));

async function startWithPrevious(t, fixture) {
  const site = await openFixture(t, fixture);
  for (const node of site.nodes) node.binary = OLD;
  await site.start();
  return site;
}

test('two shards go from level 9 to the newest level', async (t) => {
  const site = await startWithPrevious(t, '0.6.0/site');
  const { home, s2 } = site.shards;
  const providers = async () => (await home.ok('operator', 'GET', '/v1/providers')).providers;
  const others = (await providers()).map(({ id }) => id);
  const exempt = ['--without-sessions', [...others, 'dice', 'slots'].join()];
  const needingSessions = async () => (await providers()).filter((each) => each.require_session && !others.includes(each.id)).map(({ id }) => id);
  const raise = (shard, ...options) => site.shards[shard].ctl('cluster', 'upgrade', '--shard', shard, ...options, ...PATIENT);
  const named = (text, what) => text.match(new RegExp(`\\S+(?= ${what})`, 'g')).filter((id) => !others.includes(id));

  await home.ok('operator', 'POST', '/v1/providers', { id: 'slots', max_win: euros('100') });
  await home.ok('operator', 'POST', '/v1/providers', { id: 'reels' });
  await new GAMES.hub88.Client(home, 'tokens').create();
  const slots = await home.addKey('slots', 'provider');
  const backup = home.path('level-9.backup');

  /** Bets 50 of 100, which staff void. Returns the function that wins 80, and resolves to what is then available. */
  async function voidedBet(player, shard) {
    await site.addPlayer(player, shard, '100');
    await home.ok(slots, 'POST', '/v1/bets', money(`b-${player}`, player, '50'));
    await home.ok('platform', 'POST', `/v1/transactions/b-${player}/void`, { provider: 'slots', player, reason: 'stuck' });
    return async () => Number((await home.ok(slots, 'POST', '/v1/wins', money(`w-${player}`, player, '80', { bet: `b-${player}` }))).available);
  }
  const [winEarly, winLate] = [await voidedBet('early', 's2'), await voidedBet('late', 's2')];

  await t.test('the nodes go to this build, back and forth, and keep the rules of level 9', async () => {
    for (const binary of [NEW, OLD, NEW]) for (const node of site.nodes) await restartAs(node, binary);
    assert.deepEqual(await levelsOf(site), [9, 9]);
    assert.equal(await winEarly(), 180);
    await new GAMES.beexar.Client(home, 'dice').create();
    assert.deepEqual(await needingSessions(), []);
  });

  await t.test('clamp may only be repeated, and the later fields of a release mean nothing', async () => {
    const patch = (id, shortfall) => home.request('operator', 'PATCH', `/v1/providers/${id}`, { shortfall });
    assert.equal((await patch('slots', 'clamp')).body.shortfall, 'clamp');
    assert.equal((await patch('dice', 'clamp')).status, 400);
    await site.addPlayer('lucky', 's2');
    for (const [i, cluster] of [home, s2].entries()) {
      await home.ok(slots, 'POST', '/v1/wins', money(`large-${i}`, 'lucky', '500'));
      await cluster.ok('platform', 'POST', `/v1/wins/large-${i}/release`, { provider: 'slots', missing_win: false, without_stake: true });
    }
    assert.equal(await balance(home, 'lucky'), 1000);
  });

  await t.test('new metadata replaces the old, and florinctl names the dropped keys', async () => {
    await home.ctlOk('player', 'metadata', 'lucky', 'name=Ann', 'email=ann@example.com', 'phone=0');
    const { stderr } = await home.ctl('player', 'metadata', 'lucky', 'phone=1');
    assert.deepEqual(stderr.match(/(?<=dropped the key )\w+/g).sort(), ['email', 'name']);
    assert.doesNotMatch(stderr, /example/);
    assert.equal((await home.ok('platform', 'PATCH', '/v1/players/lucky', { clear: ['metadata'] })).metadata, undefined);
  });

  await t.test('the raise is refused until the providers without sessions are named rightly', async () => {
    const unnamed = await raise('home', '--yes');
    assert.deepEqual([unnamed.code, named(unnamed.stderr, 'takes bets without a session')], [2, ['dice', 'reels', 'slots']]);
    const misspelt = await raise('home', '--yes', '--without-sessions', 'dice,slotts');
    assert.deepEqual([misspelt.code, /"slotts" is no provider/.test(misspelt.stderr)], [2, true]);
    const checked = await raise('home', ...exempt);
    assert.deepEqual([checked.code, named(checked.stderr, 'will need a session')], [2, ['reels', 'tokens']]);
    assert.deepEqual(await levelsOf(site), [9, 9]);
  });

  await t.test('the second shard is raised first, and holds the win of a void from level 9', async () => {
    await s2.ctlOk('backup', backup, '--shard', 's2');
    assert.equal((await raise('s2', '--yes', ...exempt)).code, 0);
    assert.deepEqual([await levelsOf(site), await needingSessions()], [[9, NEWEST_LEVEL], []]);
    assert.equal(await winLate(), 100);
    await home.ok('platform', 'POST', '/v1/wins/w-late/release', { provider: 'slots' });
    assert.equal(await balance(home, 'late'), 130);

    for (const [shard, expected] of [['home', undefined], ['s2', 'review']]) {
      await site.addPlayer(`spins-${shard}`, shard);
      const grant = money(`spins-${shard}`, `spins-${shard}`, '0', { wagering: 10, expires_s: 600, max_conversion: '20', free_spins: { provider: 'slots' } });
      for (const cluster of [home, s2]) await cluster.ok('platform', 'POST', '/v1/bonuses', grant);
      assert.equal((await home.ok('platform', 'GET', `/v1/players/${grant.player}/bonuses/${grant.id}`)).late_spins, expected);
    }
  });

  await t.test('the home shard is raised, and the providers that are not named need sessions', async () => {
    assert.equal((await raise('home', '--yes', ...exempt)).code, 0);
    assert.deepEqual([await levelsOf(site), await needingSessions()], [[NEWEST_LEVEL, NEWEST_LEVEL], ['reels', 'tokens']]);
    assert.equal((await home.ok('operator', 'GET', '/v1/providers/slots')).shortfall, 'debt');
  });

  await t.test('a plain repeat turns no sessions on again, and one with the list does', async () => {
    await home.ctlOk('provider', 'set', 'tokens', '--require-session', 'no');
    assert.equal((await raise('home', '--yes')).code, 0);
    assert.deepEqual(await needingSessions(), ['reels']);
    assert.equal((await raise('home', '--yes', ...exempt)).code, 0);
    assert.deepEqual(await needingSessions(), ['reels', 'tokens']);
  });

  await t.test('the repair raises a shard that is restored from level 9', async () => {
    await restoreInto(s2, backup, []);
    await home.ctlOk('shard', 'repair', ...PATIENT);
    assert.deepEqual(await levelsOf(site), [NEWEST_LEVEL, NEWEST_LEVEL]);
    await home.ctlOk('verify', ...PATIENT);
  });
});

test('a duplicate player keeps a site at level 9, where it serves the others', async (t) => {
  const site = await startWithPrevious(t, '0.3.0/contained');
  for (const node of site.nodes) await restartAs(node, NEW);
  for (const shard of ['s2', 'home']) {
    const raise = site.shards[shard].ctl('cluster', 'upgrade', '--yes', '--without-sessions', 'demo', '--shard', shard, ...PATIENT);
    await assertFails(raise, /nothing was changed.*player twin.*stop every node, go back to 1\.2\.0/);
  }
  assert.deepEqual(await levelsOf(site), [9, 9]);
  await site.home.ok('provider', 'POST', '/v1/bets', money('b', 'ann', '1'));
});

// A proxy reports what such a cluster would.
test('no rolling restart begins below level 9, or while a member is older than the previous release', async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  let version = PREVIOUS;
  let level = 8;
  const endpoints = await Promise.all(cluster.nodes.map(async (node) => {
    const proxy = createServer(async (request, response) => {
      const { status, body, text } = await node.request('operator', 'GET', request.url);
      const member = body?.members?.find(({ id }) => id === 3);
      if (member?.version) member.version = version;
      response.writeHead(status).end(member ? JSON.stringify({ ...body, feature_level: level }) : text);
    });
    await once(proxy.listen(node.port + 20, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    return `http://127.0.0.1:${node.port + 20}`;
  }));
  const roll = () => cluster.ctl('cluster', 'rolling-restart', '--restart-command', 'touch restarted; false', '--endpoints', endpoints.join(), ...PATIENT);
  await waitFor('every version', async () => (await statusOf(await cluster.leader())).members.every((member) => member.version));

  await assertFails(roll(), /below feature level 9, so no node was restarted.*stop every node/);
  level = 9;
  for (version of ['1.0.0', '1.2.0']) {
    await assertFails(roll(), new RegExp(`node 3 runs version ${version}, so no node was restarted. First upgrade to ${PREVIOUS}`));
  }
  assert.ok(!existsSync(cluster.path('restarted')));
  for (version of [PREVIOUS, '10.0.0']) await assertFails(roll(), /the command ended with 1/);
  assert.ok(existsSync(cluster.path('restarted')));
});
