// Slotegrator retries only after its time-out, and the delays that cause one leave threads for others.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';

const THREADS = 96;
const config = { request_timeout: '30s', http_threads: THREADS };
const cluster = await startCluster({ nodes: 1, config });
after(() => cluster.stop());

const create = (policies) => new Slotegrator(cluster).create({ deadline_ms: 30_000 }, policies);
const changed = (client, fields) => Object.assign(new Slotegrator(cluster), client, fields);
const w = { player: 'any', currency: 'EUR', token: 'any' };
const win = (c) => c.win(w, 'w', '5');

/** 'delayed', or the HTTP status. */
async function outcome(client, call) {
  const began = performance.now();
  const { status, body } = await client.firstResponse(call);
  assert.equal(body.error_code, 'INTERNAL_ERROR');
  return status === 200 && performance.now() - began > 3000 ? 'delayed' : status;
}

/** More requests than may be delayed. */
const flood = (client, call) => Array.from({ length: THREADS / 2 }, () => outcome(client, call));
const distinct = async (outcomes) => new Set(await Promise.all(outcomes));

test('a win, refund or rollback of a denied provider runs into the time-out', async () => {
  const obstacles = [
    (c) => c.update({ disabled: true }),
    (c) => c.update({ dialect: { secret: 'the-second-secret', overlap_s: 0 } }),
    (c) => c.update({ dialect: { merchant_id: 'another' } }),
    (c) => (c.clockOffsetS = 600),
  ];
  const wrongSecret = changed(await create(), { secret: 'an-unknown-secret' });
  const owed = [win, (c) => c.refund(w, 'r', 'b', '5'), (c) => c.rollback(w, 'u', [['bet', 'b', '5']])];
  const outcomes = await Promise.all([
    ...owed.map((call) => outcome(wrongSecret, call)),
    ...obstacles.map(async (obstacle) => {
      const client = await create();
      await obstacle(client);
      return outcome(client, win);
    }),
  ]);
  assert.deepEqual(outcomes, Array(7).fill('delayed'));
});

test("a wrong secret's balance or bet, and a stranger's win, need no room", async () => {
  const wrongSecret = changed(await create(), { secret: 'an-unknown-secret' });
  const stranger = changed(wrongSecret, { merchant: 'another' });
  assert.ok(!(await distinct(flood(wrongSecret, (c) => c.balance(w)))).has(401));
  assert.ok(!(await distinct(flood(wrongSecret, (c) => c.bet(w, 'b', '5')))).has(401));
  assert.ok(!(await distinct(flood(stranger, win))).has(401));
});

test('delays are limited, and a denied provider leaves room for one that must wait', async () => {
  const throttled = await create({ rate_per_s: 1 });
  const ofDenied = flood(changed(throttled, { secret: 'an-unknown-secret' }), win);
  await Promise.race(ofDenied);
  const ofThrottled = await distinct(flood(throttled, win));
  assert.ok(ofThrottled.has('delayed') && ofThrottled.has(429), [...ofThrottled].join());
  assert.deepEqual(await distinct(ofDenied), new Set(['delayed', 401]));
});
