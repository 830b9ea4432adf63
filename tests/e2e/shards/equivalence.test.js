// Random payment events and staff actions give the same money with shards as without.
// SEED and PAYMENTS choose another or a longer run.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import {
  dispute, disputeHistory, partialCapture, partlyWon, payment, refund, refundCreated,
} from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { seededRandom } from '../support/util.js';
import { openCashier } from './cashier.js';

const { SEED = 1, PAYMENTS = 15 } = process.env;
const [site, single] = await Promise.all([startShards(3, { nodes: 1 }), startCluster({ nodes: 1 })]);
after(() => Promise.all([site.stop(), single.stop()]));
const cashiers = [await openCashier(site.shards.s2), await openCashier(single)];
const { int, pick } = seededRandom(SEED);

// Assignments to the limited players are rejected, so payments travel back and forth.
const shards = Object.keys(site.shards);
const [free, limited] = ['free', 'limited'].map((kind) => shards.map((s) => `${kind}-${s}`));
const players = [...free, ...limited];
for (const player of players) {
  await site.addPlayer(player, player.split('-')[1]);
  await single.addPlayer(player);
}
for (const player of limited) {
  const limits = [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '0.5' }];
  for (const c of [site.home, single]) await c.ok('platform', 'PATCH', `/v1/players/${player}`, { limits });
}

/** The platform's own report of a refund, against the deposit that an assignment has made. */
async function reportRefund(cashier, id, refundId, cents) {
  const { player, deposit } = await cashier.read(id).catch(() => ({}));
  const body = { id: refundId, original: deposit, player, currency: 'EUR', amount: `${cents / 100}` };
  return deposit && cashier.post('refunds', body);
}

function randomStep(id, first) {
  const cents = pick([10_00, 20_00, 30_00, 60_00]);
  const [re, dp] = [`re-${id}-${cents}`, `dp-${id}-${cents}`];
  const [anyone, rejecting] = [pick(players), pick(limited)];
  const event = (body) => (c) => c.stripe.deliver(body);
  const steps = [
    event(payment(id, pick([undefined, 'nobody', rejecting]), 100_00)),
    event(payment(id, pick([undefined, anyone]), 100_00)),
    event(partialCapture(id, pick([undefined, rejecting, anyone]), 100_00, 130_00, 'req_1')),
    (c) => c.deposit(id, anyone),
    event(refundCreated(`re-${id}-3000`, id, 30_00, 'req_1')),
    event(refund(re, id, cents)),
    event(refund(re, id, cents, 'failed')),
    event(dispute(dp, id, cents)),
    event(dispute(dp, id, cents, 'funds_reinstated')),
    event(partlyWon(dp, id, cents, [-cents, 100 * (1 + int(9))])),
    (c) => c.assign(id, rejecting),
    (c) => c.assign(id, rejecting),
    event(pick(disputeHistory(dp, id, cents, [-cents, cents, -5_00, 2_00]).slice(2))),
    (c) => c.assign(id, anyone),
    int(3) ? (c) => reportRefund(c, id, re, cents) : (c) => c.post(`unallocated/${id}/refund`),
  ];
  return steps[int(first ? 4 : steps.length)];
}

async function assertSame(what, read) {
  const [sharded, expected] = await Promise.all(cashiers.map(read));
  assert.deepEqual(sharded, expected, `seed ${SEED}, ${what}: ${JSON.stringify([sharded, expected])}`);
}

test('every answer, balance and unallocated amount is that of a single cluster', async () => {
  for (let n = 0; n < PAYMENTS; n++) {
    const id = `pi${n}`;
    for (let i = 0; i < 30; i++) await assertSame(`${id} step ${i}`, randomStep(id, i === 0));
    await assertSame(`after ${id}`, async (c) => {
      const { status, remaining, unconfirmed_refund, player } = await c.read(id).catch(() => ({}));
      return [status, remaining, unconfirmed_refund, player, await Promise.all(players.map(c.net))];
    });
  }
  await assertSame('the report', (c) => c.totals());

  const entries = (await Promise.all(shards.map((shard) => site.ledger(shard)))).flat();
  assert.ok(entries.some(({ metadata }) => metadata?.handover >= 3), 'no payment came back');
  await site.home.ctlOk('verify');
});
