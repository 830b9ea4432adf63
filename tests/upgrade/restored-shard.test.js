// A shard is restored from a backup that the previous release took before the site was raised.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startSite } from '../e2e/shards/restoring.js';
import { balance, bet } from '../e2e/shards/support.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { NEW, OLD, restartAs, statusOf } from './support.js';

const site = await startSite({ binary: OLD });
after(() => site.stop());
const { home, s2, s3 } = site;
const nodes = [home, s2, s3].map((shard) => shard.nodes[0]);
const levels = () => Promise.all(nodes.map(async (node) => (await statusOf(node)).feature_level));

await home.ok('operator', 'POST', '/v1/providers', { id: 'reels' });
const reels = await home.addKey('reels', 'provider');
const backups = {};
for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '100');
for (const shard of ['home', 's2']) backups[shard] = await site.backUp(shard);
for (const node of nodes) await restartAs(node, NEW);
await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home');

for (const shard of ['s2', 'home']) {
  test(`the repair raises the restored ${shard} again, and its providers still need sessions`, async () => {
    const player = `of-${shard}`;
    await site.restore(shard, backups[shard]);
    await site.repair();
    assert.deepEqual(await levels(), nodes.map(() => NEWEST_LEVEL));
    assert.equal((await home.request(reels, 'POST', '/v1/bets', bet(player))).body.code, 'session_required');
    await home.ok('provider', 'POST', '/v1/bets', bet(player));
    assert.equal(await balance(home, player), 99);
    await home.ctlOk('verify');
  });
}
