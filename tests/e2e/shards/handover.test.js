// A payment that is assigned to another shard's player: crashes, restores and the books.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { after, test } from 'node:test';

import {
  closed, dispute, partialCapture, payment, refund, refundCreated,
} from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { openCashier } from './cashier.js';
import { idsIndexed, restore } from './support.js';

const site = await startShards(3, { nodes: 1 });
after(() => site.stop());
const { home, s2, s3 } = site.shards;
await site.addPlayer('blocked', 's2');
await home.ok('platform', 'PATCH', '/v1/players/blocked', { status: 'self_excluded' });

/** Payment "pi" of 100 is unallocated on s2, with a refund of 30. The player is on s3. */
async function prepare() {
  const cashier = await openCashier(home);
  const player = `of-${cashier.gateway}`;
  const events = [payment('pi', 'blocked', 100_00), refund('re', 'pi', 30_00)];
  await site.addPlayer(player, 's3');
  await cashier.deliver(...events);
  return { ...cashier, player, events };
}

async function assertAssignedOnce(c) {
  assert.equal(await c.assign('pi', c.player), 'ok');
  await c.deliver(...c.events, dispute('dp', 'pi', 20_00));
  assert.deepEqual([await c.net(c.player), (await c.totals()).net], [50, 50]);
  const listed = await site.list(`/v1/unallocated?gateway=${c.gateway}&status=all`, 'payments');
  assert.deepEqual(listed.map(({ shard, status }) => [shard, status]), [['s3', 'assigned']]);
}

test('a partial capture leaves 60, whichever of its events precede the handover', async () => {
  const captured = partialCapture('pi', 'blocked', 60_00, 100_00, 'req_1');
  const release = [refundCreated('re', 'pi', 40_00, 'req_1'), refund('re', 'pi', 40_00)];
  for (const events of [release, [...release].reverse()]) {
    for (const early of [0, 1, 2]) {
      const c = await openCashier(home);
      const player = `of-${c.gateway}`;
      await site.addPlayer(player, 's3');
      await c.deliver(captured, ...events.slice(0, early));
      assert.equal(await c.assign('pi', player), 'ok');
      await c.deliver(...events, captured, ...events);
      assert.deepEqual([await c.net(player), (await c.totals()).net], [60, 60]);
    }
  }
});

test('the platform cannot reverse a lost dispute, on any shard and in any order', async () => {
  for (const order of ['wrc', 'wcr', 'cwr']) {
    for (const handedOver of [false, true]) {
      const c = await openCashier(home);
      const [player, id] = [`of-${c.gateway}`, `dp-${c.gateway}`];
      await site.addPlayer(player, 's3');
      await c.deliver(payment('pi', handedOver ? 'blocked' : player, 100_00));
      if (handedOver) assert.equal(await c.assign('pi', player), 'ok');
      const steps = {
        w: () => c.deliver(dispute(id, 'pi', 100_00)),
        r: () => c.post(`chargebacks/${id}/reverse`, {}),
        c: () => c.stripe.deliver(closed(id, 'pi', 100_00, [-100_00])),
      };
      for (const step of order + order) await steps[step]();
      assert.deepEqual([await c.net(player), (await c.totals()).net], [0, 0], order);
      await c.deliver(dispute(id, 'pi', 100_00, 'funds_reinstated'));
      assert.equal(await c.net(player), 100);
    }
  }
});

test("a reversal or release bars the platform's late report, before or after the handover", async () => {
  const captured = partialCapture('pi', 'blocked', 60_00, 100_00, 'req_1');
  const overtaking = {
    chargebacks: (id) => dispute(id, 'pi', 40_00, 'funds_reinstated'),
    refunds: (id) => refundCreated(id, 'pi', 40_00, 'req_1'),
  };
  for (const [path, eventOf] of Object.entries(overtaking)) {
    for (const early of [true, false]) {
      const c = await openCashier(home);
      const [player, id] = [`of-${c.gateway}`, `late-${c.gateway}`];
      await site.addPlayer(player, 's3');
      await c.deliver(captured, ...(early ? [eventOf(id)] : []));
      assert.equal(await c.assign('pi', player), 'ok');
      await c.deliver(eventOf(id));
      const { deposit: original } = await c.read('pi');
      const report = { id, original, player, currency: 'EUR', amount: '40' };
      assert.equal(await c.post(path, report), 'rolled_back');
      assert.deepEqual([await c.net(player), (await c.totals()).net], [60, 60]);
    }
  }
});

test("reports and reconciliation see only the gateway's own movements", async () => {
  const c = await prepare();
  await assertAssignedOnce(c);
  await c.deliver(refund('re', 'pi', 30_00, 'failed'));
  assert.equal(await c.assign('pi', 'blocked'), 'payment_resolved');
  assert.equal(await c.assign('pi', c.player), 'ok');
  const totals = { net: 80, deposits: 100, refunds: 0, chargebacks: 20, unallocated: 0 };
  assert.deepEqual(await c.totals(), totals);

  const rows = ['pi,deposit,100', 're,refund,30', 're,reversal,30', 'dp,chargeback,20'];
  const statement = `id,type,amount,currency\n${rows.map((row) => `${row},EUR\n`).join('')}`;
  const path = `/v1/reconciliations?gateway=${c.gateway}&from=2020-01-01&to=2099-01-01`;
  const result = await home.ok('auditor', 'POST', path, statement, { 'content-type': 'text/csv' });
  assert.deepEqual([result.summary.matched, result.differences], [4, []]);
});

test('a restore of either shard, or of the directory, loses and doubles nothing', async () => {
  for (const [shard, early] of [['s2', true], ['s2', false], ['s3', false], ['home', true]]) {
    const backUp = () => site.shards[shard].ctlOk('backup', 'backup', '--shard', shard, '--force');
    if (early) await backUp();
    const c = await prepare();
    if (!early) await backUp();
    assert.equal(await c.assign('pi', c.player), 'ok');
    await restore(site.shards[shard]);
    const again = ['POST', '/v1/unallocated/pi/assign', { gateway: c.gateway, player: 'blocked' }];
    assert.equal((await home.nodes[0].request('platform', ...again)).status, 503);
    await home.ctlOk('shard', 'repair', '--timeout', '90s');
    await assertAssignedOnce(c);
  }
});

/** Leads the calls to a shard through a proxy, which drops them unless `passes()`. */
async function intercept(t, shard, passes) {
  const { basePort, nodes } = site.shards[shard];
  const proxy = createServer((call, response) => {
    if (!passes()) return call.destroy();
    const { method, headers } = call;
    const onward = request(nodes[0].url + call.url, { method, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    );
    return call.pipe(onward).on('error', () => response.destroy());
  });
  await once(proxy.listen(basePort + 20, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());
  await home.ctlOk('shard', 'endpoints', shard, `http://127.0.0.1:${basePort + 20}`);
}

test('after a crash of all shards between any two steps, the handover completes itself', async (t) => {
  let budget = Infinity;
  for (const shard of ['s2', 's3']) await intercept(t, shard, () => budget-- > 0);
  await idsIndexed(home);
  const seen = new Set();

  for (let calls = 0; !seen.has('assigned'); calls++) {
    const c = await prepare();
    const transfers = async (shard) => {
      const path = `/v1/ledger?shard=${shard}&limit=1000`;
      const { entries } = await site.shards[shard].ok('operator', 'GET', path);
      return entries.filter((e) => e.provider === c.gateway && e.metadata?.handover).length;
    };
    budget = calls;
    const body = { gateway: c.gateway, player: c.player };
    await home.nodes[0].request('platform', 'POST', '/v1/unallocated/pi/assign', body);
    budget = 0;

    // A repeated event shows whether the payment is frozen.
    c.stripe.cluster = s2;
    const reserved = (await c.stripe.attempt('webhook', c.events[1])).status !== 200;
    if (reserved) {
      const step = ['reserved', 'received', 'sent'][(await transfers('s2')) + (await transfers('s3'))];
      await Promise.all(site.nodes.map((node) => node.kill()));
      budget = Infinity;
      await Promise.all(site.nodes.map((node) => node.start().ready()));
      await waitFor('the last step', async () => (await transfers('s2')) === 1);
      seen.add((await c.net(c.player)) > 0 ? 'assigned' : step);
    }
    budget = Infinity;
    await assertAssignedOnce(c);
  }
  assert.ok(seen.has('reserved') || seen.has('received'), [...seen].join());
  await s3.ctlOk('verify');
});
