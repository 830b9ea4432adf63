// The console and florinctl show every unallocated payment, although a page can be short or empty.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Stripe, payment, refund } from '../support/providers/stripe.js';
import { openDesk } from './desk.js';

const { cluster, boss } = await openDesk();
const cards = await new Stripe(cluster, 'cards').create();
const deliver = async (event) => assert.equal(await cards.deliver(event), 200);

test('the console reads on after an empty page, and counts beyond a short one', async () => {
  for (const id of ['pi_a', 'pi_b']) await deliver(payment(id, 'nobody', 100));
  // A node gives such pages only while it has not yet found the open payments after its start.
  await boss.page.route(/\/v1\/unallocated\?/, async (route) => {
    const url = new URL(route.request().url());
    if (!url.searchParams.has('after')) return route.fulfill({ json: { payments: [], next: 'cards/pi_0' } });
    url.searchParams.set('limit', '1');
    return route.continue({ url: url.href });
  });
  await boss.open('attention', { queue: 'unallocated' });
  await boss.see('pi_a');
  await boss.see('More may be waiting. Choose Next to search further.');
  await boss.button('Next').click();
  await boss.see('pi_b');

  await boss.open('month-end', { month: new Date().toISOString().slice(0, 7) });
  assert.equal(await boss.page.locator('a.attention', { hasText: 'Unallocated payments' }).locator('.badge').textContent(), '2');
});

test('florinctl lists a payment behind more others than a page examines', async () => {
  const ids = Array.from({ length: 2000 }, (_, i) => `pi_m${i}`).values();
  await Promise.all(Array.from({ length: 32 }, async () => {
    for (const id of ids) await deliver(payment(id, 'nobody', 100));
  }));
  await deliver(payment('pi_z', 'nobody', 100));
  await deliver(refund('re_z', 'pi_z', 100));
  const { payments, next } = await cluster.ok('platform', 'GET', '/v1/unallocated?status=refunded');
  assert.deepEqual([payments, typeof next], [[], 'string']);
  const listed = async (status) => JSON.parse(await cluster.ctlOk('--json', 'unallocated', 'list', '--status', status)).payments.map(({ id }) => id);
  assert.deepEqual(await listed('refunded'), ['pi_z']);
  assert.equal(new Set(await listed('open')).size, 2002);
});
