// Staff work on one shard while another shard hangs.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Stripe, payment } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { correction, hire } from './desk.js';

const REQUEST_TIMEOUT_MS = 30000;

test('a correction or refund is called unchecked without waiting out request_timeout', async (t) => {
  const site = await startShards(2, { nodes: 1, config: { request_timeout: `${REQUEST_TIMEOUT_MS}ms` } });
  const { home, s2 } = site.shards;
  t.after(() => {
    s2.nodes[0].process.kill('SIGCONT');
    return site.stop();
  });
  const clerk = await hire(home, '100');
  await site.addPlayer('al', 'home');
  const till = await new Stripe(home, 'till').create();
  let stray;
  for (let n = 0; stray?.shard !== 'home'; n++) {
    await till.deliver(payment(`pi_${n}`, `nobody-${n}`, 70_00));
    stray = await home.ok('auditor', 'GET', `/v1/unallocated/pi_${n}?gateway=till`);
  }
  s2.nodes[0].process.kill('SIGSTOP');

  const began = performance.now();
  const { body } = await home.nodes[0].request(clerk.credential, 'POST', '/v1/corrections', correction('al', '50'));
  assert.deepEqual(body.notices.map(({ code }) => code), ['unchecked']);
  const refund = await home.nodes[0].request(clerk.credential, 'POST', `/v1/unallocated/${stray.id}/refund`, { gateway: 'till' });
  assert.deepEqual(refund.body.notices?.map(({ code }) => code), ['unchecked'], refund.text);
  assert.ok(performance.now() - began < REQUEST_TIMEOUT_MS * 0.9);
});
