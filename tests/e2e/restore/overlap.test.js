// A rehearsal has uploaded to production's remote. Florin never chooses between the two.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { bet, verify } from '../archive/support.js';
import { fakeClock } from '../support/clock.js';
import { BUILD, createCluster } from '../support/cluster.js';
import { run } from '../support/util.js';
import { assertFails, plan, restoreAll } from './support.js';

// The story begins an hour ago, because a time in the future is taken for a wrong clock.
const START_S = -3600;
const options = { nodes: 1, config: { http_threads: 16 } };
const [production, rehearsal] = [await createCluster(options), await createCluster(options)];
after(() => Promise.all([production.stop(), rehearsal.stop()]));
const remote = production.path('remote');

/** Runs the cluster's archiver on the cluster's clock, and uploads what it has. */
async function upload(cluster, directory = 'archive') {
  const env = { ...cluster.env, ...cluster.nodes[0].env };
  const { code, stderr } = await run(join(BUILD, 'florinctl'), ['archive', directory], { env, cwd: cluster.dir });
  assert.equal(code, 0, stderr);
  cpSync(cluster.path(directory), remote, { recursive: true });
}

const planOf = async (...point) => (await plan(production, production.path(randomUUID()), '--remote', remote, ...point)).shards[0];
const refusal = (...point) =>
  assertFails(production.ctl('restore-plan', randomUUID(), '--remote', remote, '--out', randomUUID(), ...point), /overlap: two generations/);

const clock = fakeClock(production, START_S);
await production.start();
await production.seed();
await production.addPlayer('ann', '1000');
await upload(production);
const beforeRehearsal = { bet: await bet(production, 'ann'), time: clock.now() };
await clock.advance(10);
await bet(production, 'ann');
await upload(production);

Object.assign(rehearsal, { id: production.id, keys: production.keys });
fakeClock(rehearsal, START_S + 20);
const copied = await plan(production, remote);
await restoreAll([rehearsal], copied);
await rehearsal.ctlOk('cluster', 'open', '--resend');
await rehearsal.ctlOk('cluster', 'open');
await upload(rehearsal);
await rehearsal.addPlayer('ann', '5000');
await upload(rehearsal);
const rehearsedSeq = (await rehearsal.ledger()).length;
const [ours, theirs] = readdirSync(join(remote, 'shard-home')).filter((name) => /^\d/.test(name));

test('an old cluster that ends within a minute of the new history is taken for clock skew', async () => {
  await clock.advance(45);
  await bet(production, 'ann');
  await upload(production);
  const { code, stdout, stderr } = await production.ctl('restore-plan', remote, '--out', randomUUID());
  assert.equal(code, 0, stderr);
  assert.ok(stdout.includes(theirs), stdout);
  assert.match(stderr, /taken for clock skew/);
});

test('every point from the overlap on is refused, and the refusal describes both histories', async () => {
  await clock.advance(300);
  const during = clock.now();
  await clock.advance(10);
  await bet(production, 'ann');
  const last = await bet(production, 'ann');
  await upload(production);
  await refusal('--to-time', during);
  await refusal('--to-seq', rehearsedSeq);
  const lines = (await refusal()).split('\n');
  assert.match(lines[0], new RegExp(`^history ${ours}: generation 0, from \\S+Z to \\S+Z, last seq ${last.seq}$`));
  assert.match(lines[1], new RegExp(`^history ${theirs}: generation ${copied.generation}, .* last seq ${rehearsedSeq}$`));
  assert.match(lines[2], /A rehearsal has the later generation/);
  assert.match((await verify(production, remote)).breaks, /overlap/);
  assert.equal((await planOf('--history', ours)).seq, last.seq);
});

test('a point before the overlap needs no history', async () => {
  const { from, seq } = await planOf('--to-time', beforeRehearsal.time);
  assert.deepEqual({ from, seq }, { from: ours, seq: beforeRehearsal.bet.seq });
});

test('a new history of production ends the overlap, but not for the points within it', async () => {
  const during = clock.now();
  await clock.advance(10);
  const last = await bet(production, 'ann');
  await upload(production, 'new-archive');
  assert.equal((await planOf()).seq, last.seq);
  await refusal('--to-time', during);
});
