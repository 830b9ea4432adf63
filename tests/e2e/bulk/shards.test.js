// A bulk job on two shards. A slow disk keeps one call of `run` from finishing it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { fakeDisks } from '../support/disk.js';
import { startShards } from '../support/shards.js';
import { csvOf, fundsOf, reason, resultOf, run } from './support.js';

const PART_ROWS = 250;

test('a row that was refused for an unknown player stays so, on whichever shard that player appears', async (t) => {
  const site = await startShards(1, { nodes: 1 });
  t.after(() => site.stop());
  let disks;
  const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (cluster) => { disks = fakeDisks(cluster); } }));
  const post = (path, body) => site.home.ok('platform', 'POST', `/v1/bulk-jobs${path}`, body);
  const late = ['home', 's2'].flatMap((shard) => [1, 2, 3].map((n) => ({ player: `a-${shard}-${n}`, shard })));
  const strangers = Array.from({ length: PART_ROWS }, (_, n) => ({ player: `z-${n}` }));
  await site.addPlayer('known', 's2', '100');
  const rows = [...late, { player: 'known' }, ...strangers].map(({ player }) => ({ player, amount: '2.50' }));
  await post('', { id: 'cashback', operation: 'correction', reason, file: { currency: 'EUR', csv: csvOf(['player', 'amount'], rows) } });

  disks.slow(s2.nodes[0], 600);
  assert.equal((await post('/cashback/run')).rows_run, PART_ROWS);
  disks.recover(s2.nodes[0]);
  await post('/cashback/stop', { reason });
  for (const { player, shard } of late) await site.addPlayer(player, shard, '100');

  assert.equal((await post('/cashback/resume', { reason, dry_run: true })).preview.applied, 0);
  await post('/cashback/resume', { reason });
  assert.equal(await run(site.home, 'platform', 'cashback'), 'finished');
  assert.equal((await resultOf(site.home, 'cashback')).applied, 1);
  for (const { player } of late) assert.equal((await fundsOf(site.home, player)).available, 100_00000n);
});
