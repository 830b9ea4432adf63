// The cap on Adyen's refunds, when two copies of a player have refunds of one payment.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { openAdyen } from '../dialects/adyen-support.js';
import { event, payment } from '../support/providers/adyen.js';
import { startSite } from './restoring.js';

const site = await startSite({ config: { initial_feature_level: 3 } });
after(() => site.stop());

test("a merge counts both copies' refunds, and lets staff decide where they overlap", async () => {
  const c = await openAdyen(site.home);
  const players = ['within', 'above', 'mirrored'];
  const create = async (shard, ...events) => {
    for (const player of players) {
      await site.addPlayer(player, shard);
      await c.deliver(payment(player, player, 100_00));
    }
    await c.deliver(...events);
  };
  const empty = { home: await site.backUp('home'), s3: await site.backUp('s3') };
  await create('s3', event('REFUND', 'W1', 'within', 30_00), event('REFUND', 'A1', 'above', 30_00),
    event('CAPTURE_FAILED', 'M1', 'mirrored', 100_00));
  const strays = await site.backUp('s3');
  for (const shard of ['home', 's3']) await site.restore(shard, empty[shard]);
  await site.repair();
  await create('s2', event('REFUND', 'W2', 'within', 20_00), event('CAPTURE_FAILED', 'A2', 'above', 100_00),
    event('REFUND', 'M2', 'mirrored', 30_00));
  await site.restore('s3', strays);
  await site.repair();
  for (const [player, refund, amount] of [['above', 'A1', 0], ['mirrored', 'M1', -70]]) {
    const merge = (...flags) => site.home.ctl('--json', 'shard', 'merge', player, '--reason', 'statement', ...flags);
    const { differences } = JSON.parse((await merge()).stdout);
    assert.deepEqual(differences.map(({ id }) => id), [refund]);
    await merge('--decide', `${differences[0].entry}=${amount}`);
  }
  for (const player of [...players, ...players]) assert.equal((await site.merge(player)).code, 0);
  for (const player of players) await site.home.ctlOk('player', 'unfreeze', player);

  await c.deliver(event('CAPTURE_FAILED', 'W3', 'within', 100_00), event('REFUND_FAILED', 'A1', 'above', 30_00));
  await c.deliver(event('CAPTURE_FAILED', 'M1', 'mirrored', 100_00));
  assert.deepEqual(await Promise.all(players.map((player) => c.net(player))), [0, 0, 0]);
  await site.home.ctlOk('verify');
  assert.deepEqual((await c.kept()).map((k) => `${k.payment} ${k.event} ${k.cause}`).sort(),
    ['above MERGED_REFUNDS needs_review', 'above REFUND_FAILED needs_review', 'mirrored MERGED_REFUNDS needs_review']);
});
