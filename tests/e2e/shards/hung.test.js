// A shard whose nodes or disks hang, and one with a frozen member.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { fakeDisks } from '../support/disk.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance, bet, metric } from './support.js';

const STUCK_CALLS_MAX = 48;
const HUNG_MS = 3000;
const PATIENT = { 'florin-timeout-ms': 30000, connection: 'close' };
const send = (cluster, body) => cluster.nodes[0].request('provider', 'POST', '/v1/bets', body, PATIENT);
const signal = (nodes, name) => nodes.forEach((node) => node.process.kill(name));

async function start(t, options) {
  const site = await startShards(1, { nodes: 1, config: { http_threads: 256 } });
  t.after(() => site.stop());
  await site.addShard('s2', await site.startCandidate(options));
  for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '1000');
  return site.shards;
}

/** Bets at `entry` for the player of `shard`, from `hang()` until after `recover()`. */
async function expectRefusals(entry, healthy, shard, { hang, recover }) {
  const before = await balance(entry, `of-${shard}`);
  const bets = Array.from({ length: 2 * STUCK_CALLS_MAX }, () => bet(`of-${shard}`));
  const refused = bet(`of-${shard}`);
  const statuses = [];
  let flood;
  hang();
  try {
    flood = bets.map(async (body, i) => (statuses[i] = (await send(entry, body)).status));
    const answered = () => statuses.filter(Boolean).length;
    await waitFor('the excess to end', () => answered() >= bets.length - STUCK_CALLS_MAX);
    const hung = sleep(HUNG_MS); // a probe fails earlier, when a call may still take a free place
    const line = new RegExp(`shard unavailable: .* shard=${shard} cause=(unreachable|no_leader)`);
    await waitFor('the log', () => line.test(entry.nodes[0].log()));
    await waitFor('the metric', async () => (await metric(entry.nodes[0], `florin_shard_up{remote_shard="${shard}"}`)) === 0);
    assert.equal((await send(entry, bet(`of-${healthy}`))).status, 200);
    await hung;
    const { status, text, headers } = await send(entry, refused);
    assert.equal(status, 503, text);
    assert.equal(headers['florin-shard-down'], 'true');
    assert.match(text, new RegExp(`Shard ${shard} `));
    const forProxy = await fetch(`${entry.nodes[0].url}/v1/bets`, {
      method: 'POST',
      headers: { authorization: `Bearer ${entry.keys.provider}`, 'content-type': 'application/json', 'florin-proxy': '521' },
      body: JSON.stringify(refused),
    });
    assert.deepEqual([forProxy.status, (await forProxy.json()).status], [521, 503]);
  } finally {
    recover();
  }
  await Promise.all(flood);
  await waitFor('the recovery', () => balance(entry, `of-${shard}`));
  // 503 means that a bet is in no log, so only the others are sent again.
  const possible = bets.filter((_, i) => statuses[i] !== 503);
  for (const body of possible) await entry.ok('provider', 'POST', '/v1/bets', body);
  assert.equal(await balance(entry, `of-${shard}`), before - possible.length);
}

test('requests for a frozen home shard are refused, and few wait', async (t) => {
  const { home, s2 } = await start(t);
  await expectRefusals(s2, 's2', 'home', {
    hang: () => signal(home.nodes, 'SIGSTOP'),
    recover: () => signal(home.nodes, 'SIGCONT'),
  });
});

test('requests for a shard whose disks hang are refused, and few wait', async (t) => {
  let disks;
  const { home, s2 } = await start(t, { prepare: (cluster) => (disks = fakeDisks(cluster)) });
  await expectRefusals(home, 'home', 's2', {
    hang: () => disks.hang(s2.nodes[0]),
    recover: () => disks.recover(s2.nodes[0]),
  });
});

test('hung disks are noticed without waiting for an election timeout', async (t) => {
  let disks;
  const { home, s2 } = await start(t, { config: { election_timeout: '60s' }, prepare: (cluster) => (disks = fakeDisks(cluster)) });
  // After a slow sync, the main loop leaves the next one to the log's thread, and can still answer reads.
  disks.slow(s2.nodes[0], 500);
  await home.ok('provider', 'POST', '/v1/bets', bet('of-s2'));
  disks.hang(s2.nodes[0]);
  let booked;
  const hung = send(home, bet('of-s2')).then(() => (booked = true));
  await waitFor('a refusal', async () => {
    const { headers } = await home.nodes[0].request('platform', 'GET', '/v1/players/of-s2/balances');
    return booked || headers['florin-shard-down'];
  });
  assert.ok(!booked, 'the shard counted as healthy until the bet ran out of time');
  disks.recover(s2.nodes[0]);
  await hung;
});

test('a provider that fills the calls to a shard leaves room for another', async (t) => {
  const site = await startShards(1, { nodes: 1, config: { http_threads: 32 } });
  t.after(() => site.stop());
  await site.addShard('s2', await site.startCandidate());
  await site.addPlayer('of-s2', 's2', '1000');
  const { home, s2 } = site.shards;
  await home.ctlOk('provider', 'add', 'quiet', '--require-session', 'no');
  const quiet = await home.addKey('quiet', 'provider');
  await home.ok(quiet, 'POST', '/v1/bets', bet('of-s2'));
  // On a busy machine, the shard may count as down before its 17 calls are taken.
  await waitFor('a bet beside a full pool', async () => {
    await balance(home, 'of-s2');
    signal(s2.nodes, 'SIGSTOP');
    const small = () => send(home, { ...bet('of-s2'), amount: '0.01' });
    const flood = Array.from({ length: 18 }, small);
    const { text } = await Promise.race(flood);
    const other = home.nodes[0].request(quiet, 'POST', '/v1/bets', bet('of-s2'), PATIENT);
    const [held] = await Promise.all([other, sleep(200).then(() => signal(s2.nodes, 'SIGCONT')), ...flood]);
    assert.match(text, /already waiting/);
    return held.status === 200;
  });
});

test('no bet fails while a voter is frozen, and an election is waited out', async (t) => {
  const { home, s2 } = await start(t, { nodes: 3 });
  for (const node of s2.nodes) {
    signal([node], 'SIGSTOP');
    const responses = await Promise.all(Array.from({ length: 6 }, () => send(home, bet('of-s2'))));
    signal([node], 'SIGCONT');
    // A busy machine may need more than 3 s for the election. The shard then counts as down.
    for (const { status, text } of responses) assert.ok(status === 200 || /no leader/.test(text), text);
    await node.ready();
    await waitFor('the shard', () => balance(home, 'of-s2'));
  }
});

test('no rejection is final while a frozen node holds a copy of the command', async (t) => {
  const { home, s2 } = await start(t, { nodes: 3 });
  const payment = { player: 'of-s2', currency: 'EUR', amount: '5', gateway: 'bank' };
  const post = (path, body) => home.nodes[0].request('platform', 'POST', path, body, PATIENT);
  let turn = 0;
  // Only a call that tries the frozen node first leaves a copy there.
  await waitFor('a call that was moved', async () => {
    const node = s2.nodes[turn++ % 3];
    const [id, original] = [`back-${turn}`, `paid-${turn}`];
    signal([node], 'SIGSTOP');
    const { status } = await post('/v1/chargebacks', { ...payment, id, original });
    await post('/v1/deposits', { ...payment, id: original });
    signal([node], 'SIGCONT');
    await node.ready();
    return status === 504;
  });
});

test('bets go to voters, and not to a standby', async (t) => {
  const { home, s2 } = await start(t);
  const standby = s2.newNode();
  await standby.format('--join');
  standby.start();
  await s2.ctlOk('cluster', 'add', standby.id, standby.peerAddress, '--shard', 's2', '--timeout', '90s');
  await standby.ready();
  // A shard that has only just joined may not list a new member by itself.
  await home.ctlOk('shard', 'endpoints', 's2', s2.nodes.map(({ url }) => url).join(','));
  const failing = () => metric(home.nodes[0], 'florin_shard_endpoints_failing{remote_shard="s2",cause="unreachable"}');

  // A whole pass of probes shows that the home shard has heard from the standby.
  signal([standby], 'SIGSTOP');
  try {
    await waitFor('the alert', async () => (await failing()) === 1);
    assert.equal((await send(home, bet('of-s2'))).status, 200);
    await waitFor('the log', () => new RegExp(`endpoint failing.* shard=s2 .*${standby.url}`).test(home.nodes[0].log()));
  } finally {
    signal([standby], 'SIGCONT');
  }
  await waitFor('the alert to end', async () => (await failing()) === 0);

  // A slow moment makes the home shard probe the standby, which forwards that read.
  await waitFor('bets that bypass the standby', async () => {
    const before = await metric(standby, 'florin_forwarded_total');
    await Promise.all(Array.from({ length: 20 }, () => home.ok('provider', 'POST', '/v1/bets', { ...bet('of-s2'), amount: '0.01' })));
    return (await metric(standby, 'florin_forwarded_total')) === before;
  });
});
