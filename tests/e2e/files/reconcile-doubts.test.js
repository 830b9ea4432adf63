// Where a protocol lacks the information, or its sender gives up, staff can see the result.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { staffOf } from '../support/providers/staff.js';
import {
  Stripe, dispute, disputeHistory, partialCapture, partlyWon, payment, refund, refundCreated,
} from '../support/providers/stripe.js';
import { brief, reconcile } from './support.js';

const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());

async function newPlayer(...funds) {
  const player = randomUUID();
  await cluster.addPlayer(player, ...funds);
  return player;
}

/** Delivers the events to a new gateway. Each row is "INTENT,GROSS,CATEGORY". */
async function stripeDifferences(eventsOf, rows) {
  const [stripe, player] = [await new Stripe(cluster).create(), await newPlayer()];
  const statuses = [];
  for (const each of eventsOf(player, stripe.id)) {
    statuses.push(typeof each === 'function' ? (await each()).status : await stripe.deliver(each));
  }
  const lines = [
    'payment_intent_id,gross,reporting_category,currency,created_utc',
    ...rows.map((row) => `${row},eur,2026-03-04 10:00:00`),
  ];
  const result = await reconcile(cluster, { gateway: stripe.id, from: '2020-01-01', to: '2099-01-01' }, lines);
  return { statuses, differences: brief(result), owed: Number(result.currencies[0].net_effect) };
}

test('stripe: a real refund that is undecided is retried and listed', async () => {
  const { statuses, differences, owed } = await stripeDifferences(
    (player) => [partialCapture('pi', player, 60_00, 100_00), refundCreated('re', 'pi', 40_00, 'req_1')],
    ['pi,60.00,charge', 'pi,-40.00,refund'],
  );
  assert.deepEqual([statuses, differences, owed], [[200, 503], ['missing_in_ledger pi'], -40]);
});

test('stripe: a refund or dispute of an unknown payment is retried and listed', async () => {
  const { statuses, differences, owed } = await stripeDifferences(
    () => [refund('re', 'pi', 30_00), dispute('dp', 'pi', 70_00)],
    ['pi,-30.00,refund', 'pi,-70.00,dispute'],
  );
  assert.deepEqual([statuses, differences, owed], [[503, 503], Array(2).fill('missing_in_ledger pi'), -100]);
});

test('stripe: a converted partial win without a rate is retried and listed', async () => {
  const { statuses, differences, owed } = await stripeDifferences(
    (player) => [
      payment('pi', player, 100_00),
      dispute('dp', 'pi', 100_00),
      partlyWon('dp', 'pi', 100_00, [-100_00, 33_00], 'usd'), // 30 euros, at a rate that it omits
    ],
    ['pi,100.00,charge', 'pi,-100.00,dispute', 'pi,30.00,dispute_reversal'],
  );
  assert.deepEqual([statuses, differences, owed], [[200, 200, 400], ['missing_in_ledger pi'], 30]);
});

test('stripe: an appeal that the platform reports under its own id is booked once', async () => {
  const { statuses, differences } = await stripeDifferences(
    (player, gateway) => {
      const [withdrawn, returned, again] = disputeHistory('dp', 'pi', 100_00, [-100_00, 100_00, -100_00]);
      const report = { id: 'appeal', original: 'pi', player, currency: 'EUR', gateway };
      const byPlatform = () => cluster.request('platform', 'POST', '/v1/chargebacks', report);
      return [payment('pi', player, 100_00), withdrawn, returned, byPlatform, again];
    },
    ['pi,100.00,charge', 'pi,-100.00,dispute', 'pi,100.00,dispute_reversal', 'pi,-100.00,dispute'],
  );
  assert.deepEqual([statuses, differences], [[200, 200, 200, 409, 200], []]);
});

test('a win whose retries have ended is listed, and can still be paid', async () => {
  const client = await new Beexar(cluster).create({ deadline_ms: 30_000 });
  const wallet = await client.newWallet();
  const win = (c) => c.betwin(wallet, [['win', 'w', '8']]);
  const differences = async () =>
    brief(await reconcile(cluster, { provider: client.id, currency: 'EUR' }, ['id,type,amount', 'w,win,8']));
  await client.update({ disabled: true });
  assert.equal((await client.firstResponse(win)).status, 500);
  assert.deepEqual(await differences(), ['missing_in_ledger w']);
  await client.update({ disabled: false });
  await win(client);
  assert.deepEqual(await differences(), []);
});

const together = (player, ...items) =>
  cluster.request('provider', 'POST', '/v1/transactions', { id: randomUUID(), player, currency: 'EUR', items });
const adjust = (id, amount) => ({ type: 'adjust', id, amount });
const rollback = (id, original) => ({ type: 'rollback', id, original });

test('a rollback that a fee blocks gets its remedy, and is listed until then', async () => {
  const player = await newPlayer('100');
  await cluster.ok('platform', 'PATCH', `/v1/players/${player}`, { status: 'self_excluded' });
  await together(player, { type: 'win', id: 'w', amount: '50' }, adjust('fee', '-10'));
  const { body } = await together(player, rollback('u', 'w'));
  assert.equal(body.code, 'not_reversible');
  assert.match(body.detail, /returns the fee/);
  const lines = ['id,type,amount', 'w,win,50', 'fee,adjust,-10', 'u,rollback,50'];
  assert.deepEqual(brief(await reconcile(cluster, { provider: 'demo', currency: 'EUR' }, lines)), ['mismatched u']);
  assert.equal((await together(player, rollback('again', 'w'), adjust('back', '10'))).status, 200);
  assert.equal(await staffOf({ cluster }).net({ player }), 100);
});

test('the return of a fee that was never taken waits for staff', async () => {
  const player = await newPlayer('100');
  const { body } = await together(player, rollback('undo', 'timed-out'), adjust('unowed', '10'));
  assert.deepEqual([body.transactions[1].held, Number(body.transactions[1].available)], [true, 100]);
  assert.match(await cluster.ctlOk('held-win', 'list', '--player', player), /unowed/);
});
