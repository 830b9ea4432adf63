// A third party's generator builds a client from the served description. That client validates every
// request and response with Zod.
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';

import { createClient } from '@hey-api/openapi-ts';

import { correction, hire, payment } from '../staff/desk.js';
import { ROOT, startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';

const MODULES = join(ROOT, 'tests/node_modules');

async function generate(cluster) {
  symlinkSync(MODULES, cluster.path('node_modules'));
  await createClient({
    input: cluster.write('openapi.yaml', await cluster.ok(null, 'GET', '/openapi.yaml')),
    output: cluster.path('sdk'),
    logs: { level: 'silent', file: false },
    plugins: ['@hey-api/client-fetch', 'zod', { name: '@hey-api/sdk', validator: true }],
  });
  const flags = ['--strict', '--skipLibCheck', '--module', 'nodenext', 'sdk/index.ts'];
  const { code, stdout } = await run(join(MODULES, '.bin/tsc'), flags, { cwd: cluster.dir });
  assert.equal(code, 0, stdout);
  return createRequire(import.meta.url)(cluster.path('sdk/index.js'));
}

test('a generated client that validates serves a player', async (t) => {
  const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
  t.after(() => cluster.stop());
  const sdk = await generate(cluster);
  const as = (key) => ({ baseUrl: cluster.nodes[0].url, auth: key, throwOnError: true });
  const [platform, provider] = [as(cluster.keys.platform), as(cluster.keys.provider)];
  const money = (id, amount) => ({ id, player: 'ann', currency: 'EUR', amount });
  const path = { player: 'ann' };

  await sdk.createPlayer({ ...platform, body: { id: 'ann', metadata: null } });
  await sdk.deposit({ ...platform, body: payment('ann', '100') });
  await sdk.placeBet({ ...provider, body: money('b1', '10') });
  assert.equal((await sdk.payWin({ ...provider, body: money('w1', '0.125e2') })).data.balance, '102.50000');
  await assert.rejects(sdk.placeBet({ ...provider, body: money('b2', '500') }), { status: 422, code: 'insufficient_funds' });
  const batch = await sdk.submitBatch({ ...provider, body: { transactions: ['1', '500'].map((amount) => ({ type: 'bet', ...money(amount, amount) })) } });
  assert.deepEqual(batch.data.results.map(({ code }) => code), ['applied', 'insufficient_funds']);

  const waiting = await sdk.createCorrection({ ...as((await hire(cluster, '5')).credential), body: correction('ann', '50') });
  assert.deepEqual([waiting.response.status, waiting.data.status], [202, 'pending']);
  assert.equal((await sdk.getApproval({ ...platform, path: { approval: waiting.data.approval } })).data.operation.type, 'correction');

  await sdk.grantBonus({ ...platform, body: { ...money('welcome', '20'), wagering: 10, expires_s: 3600 } });
  assert.equal((await sdk.listPlayerTransactions({ ...platform, path })).data.transactions[0].type, 'bonus_grant');
  const report = await waitFor('the report', () => sdk.getReport({ ...platform, path: { name: 'ggr' }, query: { group_by: 'provider' } }));
  assert.equal(report.data.rows.find((row) => row.provider === 'demo').ggr, '-1.50000');
  const { events } = (await sdk.listEvents(platform)).data;
  assert.deepEqual(new Set(events.map(({ type }) => type.split('.')[0])), new Set(['player', 'transaction', 'approval']));

  const answering = (body) => ({ ...platform, path, fetch: async () => Response.json(body) });
  await sdk.getPlayer(answering({ id: 'ann', status: 'of_a_later_release', limits: [] }));
  await sdk.listEvents({ ...answering({ events: [{ ...events[0], type: 'later.type', data: {} }], next: '', more: false }), path: undefined });
  await assert.rejects(sdk.getPlayer(answering({ id: 'ann' })), { name: 'ZodError' });
});
