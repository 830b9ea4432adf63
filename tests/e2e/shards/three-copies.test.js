// One player on three shards, where a platform and a gateway report a payment under one id.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { payment, refund } from '../support/providers/stripe.js';
import { openCashier } from './cashier.js';
import { startSite } from './restoring.js';

const site = await startSite({ config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home } = site;
const c = await openCashier(home, { shared_ids: false });

const byGateway = (player) => c.deliver(payment(player, player, 100_00), refund(`of-${player}`, player, 10_00));
const byPlatform = async (player) => assert.equal(await c.deposit(player, player), 'ok');

/** The assignment's 15 is also what the platform's 100 lacks of the payment. */
async function byAssignment(player) {
  await home.ctlOk('player', 'freeze', player);
  await c.deliver(payment(player, player, 115_00), refund(`of-${player}`, player, 100_00));
  await home.ctlOk('player', 'unfreeze', player);
  assert.equal(await c.assign(player, player), 'ok');
}

// The owner ends up on home. A chained player's copy on s3 is first merged into the one on s2.
const PLAYERS = {
  same: { s3: byGateway, s2: byGateway, home: byPlatform, decision: 'same:0', net: 90 },
  other: { s3: byGateway, s2: byGateway, home: byPlatform, decision: 'other', net: 190 },
  assigned: { s3: byAssignment, s2: byAssignment, home: byPlatform, decision: 'same:15', net: 15 },
  'chained-same': { s3: byGateway, s2: byPlatform, home: byGateway, decision: 'same:0', net: 90 },
  'chained-other': { s3: byGateway, s2: byPlatform, home: byGateway, decision: 'other', net: 190 },
};

/** Gives every listed entry the player's decision. */
async function merge(player) {
  const run = (...flags) => home.ctl('--json', 'shard', 'merge', player, '--reason', 'checked', ...flags);
  const { differences } = JSON.parse((await run()).stdout);
  const { code, stderr } = await run(...differences.flatMap(({ entry }) => ['--decide', `${entry}=${PLAYERS[player].decision}`]));
  assert.equal(code, 0, stderr);
  await home.ctlOk('player', 'unfreeze', player);
}

async function createCopies(shard) {
  for (const [player, reports] of Object.entries(PLAYERS)) {
    await site.addPlayer(player, shard);
    await reports[shard](player);
  }
}

async function backUp(...shards) {
  return Object.fromEntries(await Promise.all(shards.map(async (shard) => [shard, await site.backUp(shard)])));
}

async function restore(backups) {
  await Promise.all(Object.entries(backups).map(([shard, file]) => site.restore(shard, file)));
  await site.repair();
}

before(async () => {
  const empty = await backUp('home', 's2', 's3');
  await createCopies('s3');
  const first = await backUp('s3');
  await restore({ home: empty.home, s3: empty.s3 });
  await createCopies('s2');
  await restore(first);
  for (const player of ['chained-same', 'chained-other']) await merge(player);
  const strays = await backUp('s2', 's3');
  await restore(empty);
  await createCopies('home');
  await restore(strays);
});

for (const [player, { net, s3: byStray }] of Object.entries(PLAYERS)) {
  test(`${player} has each payment and refund of its three copies once`, async () => {
    const { shard, strays } = (await site.duplicates()).find((duplicate) => duplicate.player === player);
    assert.deepEqual([shard, strays], ['home', ['s2', 's3']]);
    await merge(player);
    assert.equal(await c.net(player), net);
    await byStray(player);
    await byPlatform(player);
    await merge(player);
    assert.equal(await c.net(player), net);
  });
}

test('a refund of a payment that a merge has found twice needs an amount', async () => {
  const refundOfRest = { id: 'rest', player: 'assigned', currency: 'EUR', gateway: c.gateway, original: 'assigned' };
  const { body } = await home.request('platform', 'POST', '/v1/refunds', refundOfRest);
  assert.equal(body.code, 'bad_amount');
  assert.match(body.detail, /Give an amount/);
});

test('the payments report counts each payment and refund once', async () => {
  const { refunds, unallocated, ...totals } = await c.totals();
  assert.deepEqual(totals, { net: 575, deposits: 715, chargebacks: 0 });
  // Each house that has borne a refund counts it in both columns. 100 is `assigned:merged`.
  assert.equal(refunds - unallocated, 40 + 100);
  await home.ctlOk('verify');
});
