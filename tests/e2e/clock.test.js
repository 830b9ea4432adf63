// Wrong system clocks: a step in a running cluster, and a cluster started in the future.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';

import { DAY_S, fakeClock } from './support/clock.js';
import { createCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

const inDays = (days) => new Date(Date.now() + days * DAY_S * 1000).toISOString();
const daysAhead = (time) => Math.round((Date.parse(time) - Date.now()) / 3_600_000) / 24 + 0;

async function setUp(t, options) {
  const cluster = await createCluster(options);
  const clock = fakeClock(cluster);
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  for (const player of ['alice', 'bob', 'carol']) await cluster.addPlayer(player, '100');
  const body = async (...request) => (await cluster.request(...request)).body;
  const money = (player) => ({ id: randomUUID(), player, currency: 'EUR', amount: '1' });
  const patch = (player, change) => body('platform', 'PATCH', `/v1/players/${player}`, change);
  return {
    cluster,
    clock,
    body,
    patch,
    bet: (player, more) => body('provider', 'POST', '/v1/bets', { ...money(player), ...more }),
    withdraw: (id, player) =>
      cluster.ok('platform', 'POST', '/v1/withdrawals', { ...money(player), id, gateway: 'bank' }),
    exclude: (player) => patch(player, { status: 'self_excluded', until: inDays(7) }),
    async restart(offsetS) {
      for (const node of cluster.nodes) await node.stop();
      clock.set(offsetS);
      await Promise.all(cluster.nodes.map((node) => node.start().ready()));
    },
  };
}

async function metric(node, name) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return Number(text.match(new RegExp(`^${name} (.*)$`, 'm'))[1]);
}

async function stepPending(cluster, value) {
  for (const node of cluster.nodes) {
    const shows = async () => (await metric(node, 'florin_clock_step_pending')) === value;
    await waitFor(`node ${node.id} to show ${value}`, shows);
  }
}

test('a step of all clocks waits for confirmation', async (t) => {
  const { cluster, clock, body, bet, exclude } = await setUp(t);
  await exclude('alice');

  clock.set(30 * DAY_S);
  await stepPending(cluster, 1);
  assert.equal(daysAhead((await bet('bob')).at), 0);
  assert.equal((await bet('alice')).code, 'player_blocked');
  const skew = await metric(cluster.nodes[0], 'florin_clock_skew_seconds');
  assert.equal(Math.round(skew / DAY_S), -30);
  assert.match(await cluster.ctlOk('cluster', 'status'), /30d 00:\S+ behind.*confirm-clock/);
  assert.match((await cluster.ctl('cluster', 'confirm-clock', '--yes')).stderr, /must agree/);

  // A node that restarts under the wrong clock is bounded by the others, even as leader.
  await cluster.nodes[0].stop();
  await cluster.nodes[0].start().ready();
  await waitFor('node 1', () => cluster.ctlOk('cluster', 'transfer', 1));
  assert.equal(daysAhead((await bet('bob')).at), 0);

  clock.set(0);
  await stepPending(cluster, 0);
  assert.equal((await exclude('carol')).status, 'self_excluded');
  assert.equal((await bet('carol')).code, 'player_blocked');

  clock.set(40 * DAY_S);
  await stepPending(cluster, 1);
  assert.equal((await cluster.ctl('cluster', 'confirm-clock', '--time', clock.now())).code, 2);
  await cluster.ctlOk('cluster', 'confirm-clock', '--time', clock.now(), '--yes');
  await stepPending(cluster, 0);
  assert.equal(daysAhead((await bet('alice')).at), 40);
  assert.equal((await body('auditor', 'GET', '/v1/audit')).actions[0].call, 'clock_confirm');
});

test('a reset brings back a cluster that was started in the future', async (t) => {
  const { cluster, clock, body, patch, bet, withdraw, exclude, restart } = await setUp(t);
  const limit = (amount) =>
    patch('carol', { limits: [{ kind: 'stake', period: 'day', currency: 'EUR', amount }] });
  const launch = { player: 'bob', provider: 'demo', game: 'g', ttl_s: 7200 };
  const open = async () => (await cluster.ok('platform', 'POST', '/v1/sessions', launch)).id;
  const confirm = (id) => body('platform', 'POST', `/v1/withdrawals/${id}/confirm`);
  await withdraw('early-idle', 'alice');
  await withdraw('early-spent', 'bob');
  await exclude('alice');
  await limit('1');
  const earlySession = await open();

  await restart(30 * DAY_S);
  assert.equal(daysAhead((await bet('bob', { amount: '90' })).at), 30);
  await bet('carol');
  await limit('50');
  await withdraw('late-1', 'bob');
  await withdraw('late-2', 'bob');
  const lateSession = await open();

  await restart(0);
  assert.match(await cluster.ctlOk('cluster', 'status'), /ahead of its clock.*reset-clock/);
  assert.equal((await exclude('bob')).code, 'until_in_past');
  const before = await cluster.ledger();
  await cluster.ctlOk('cluster', 'reset-clock', '--yes');
  const [event] = (await body('auditor', 'GET', '/v1/audit')).actions;
  assert.equal(event.call, 'clock_reset');
  assert.deepEqual(event.detail.match(/\d\S+Z/g).map(daysAhead), [30, 0]);
  await cluster.ctlOk('cluster', 'reset-clock', '--yes');
  await restart(0);

  assert.deepEqual(await cluster.ledger(), before);
  assert.equal((await bet('alice')).code, 'player_blocked');
  assert.equal((await bet('carol')).code, 'limit_reached');
  assert.equal((await bet('bob', { session: earlySession })).code, 'session_expired');
  assert.equal(daysAhead((await bet('bob', { session: lateSession })).at), 0);
  assert.equal((await confirm('early-idle')).code, 'hold_closed');
  assert.equal((await confirm('early-spent')).code, 'hold_closed');
  assert.equal((await withdraw('late-1', 'bob')).replayed, true);
  assert.equal((await confirm('late-1')).amount, '1.00000');
  await cluster.ctlOk('verify');
  const period = `from=${inDays(-1).slice(0, 10)}&to=${inDays(1).slice(0, 10)}`;
  const report = `/v1/reports/ggr?${period}&group_by=provider`;
  const { rows } = await cluster.ok('auditor', 'GET', report);
  assert.equal(rows[0].bets, '92.00000');

  await clock.advance(8 * DAY_S);
  assert.equal((await bet('bob', { session: lateSession })).code, 'session_expired');
  assert.equal((await confirm('late-2')).code, 'hold_closed');
  assert.equal((await bet('carol', { amount: '50' })).amount, '50.00000');
  await cluster.ctlOk('ledger', '--verify');
  await cluster.ctlOk('audit', '--verify');
});
