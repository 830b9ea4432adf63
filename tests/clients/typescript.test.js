// The TypeScript generators that `make check` leaves out, and the types of Florin's own client against
// those of the previous release.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT, startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { VERSION } from '../e2e/support/version.js';
import { MODULES, must } from './languages.js';

const PACKAGE = 'api/clients/typescript';
const TSC = [join(ROOT, 'tests/node_modules/.bin/tsc'), '--strict', '--skipLibCheck', '--module', 'nodenext'];

const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());
cluster.write('openapi.yaml', await cluster.ok(null, 'GET', '/openapi.yaml'));
cluster.write('package.json', '{"type": "module"}');
symlinkSync(join(ROOT, 'tests/node_modules'), cluster.path('node_modules'));
await cluster.addPlayer('ann', '100');
await cluster.ok('provider', 'POST', '/v1/bets', { id: 'b1', player: 'ann', currency: 'EUR', amount: '10' });

test("Orval's Zod schemas keep a report's columns and an event's data", async () => {
  await must(cluster.dir, [join(MODULES, '.bin/orval'), '--input', 'openapi.yaml', '--output', 'orval.ts', '--client', 'zod']);
  await must(cluster.dir, [...TSC, 'orval.ts']);
  const { GetReportResponse, ListEventsResponse } = await import(cluster.path('orval.js'));
  const report = await waitFor('the report', () => cluster.ok('platform', 'GET', '/v1/reports/ggr'));
  assert.equal(GetReportResponse.parse(report).rows[0].ggr, '10.00000');
  const events = await cluster.ok('platform', 'GET', '/v1/events');
  assert.equal(ListEventsResponse.parse(events).events[0].data.player, 'ann');
});

test("swagger-typescript-api's client places a bet", async () => {
  await must(cluster.dir, [join(MODULES, '.bin/swagger-typescript-api'), 'generate', '--path', 'openapi.yaml', '--name', 'swagger.ts']);
  await must(cluster.dir, [...TSC, 'swagger.ts']);
  const { Api } = await import(cluster.path('swagger.js'));
  const securityWorker = () => ({ headers: { Authorization: `Bearer ${cluster.keys.provider}` } });
  const { v1 } = new Api({ baseUrl: cluster.nodes[0].url, securityWorker });
  assert.equal((await v1.placeBet({ id: 'b2', player: 'ann', currency: 'EUR', amount: '1' })).data.balance, '89.00000');
});

const skip = VERSION.endsWith('.0.0') && 'a major release may change the types';

test("programs for the previous release's client compile with this one", { skip }, async () => {
  const previous = cluster.path('previous');
  const old = join(previous, PACKAGE);
  mkdirSync(previous);
  await must(ROOT, ['sh', '-c', `git archive ${process.env.PREVIOUS_COMMIT} api/openapi.yaml ${PACKAGE} tests/e2e/client/usage.ts | tar -xC ${previous}`]);
  symlinkSync(join(ROOT, PACKAGE, 'node_modules'), join(old, 'node_modules'));
  await must(old, ['node', 'generate.js']);
  mkdirSync(join(previous, 'node_modules'));
  symlinkSync(join(ROOT, PACKAGE), join(previous, 'node_modules/florin-client'));

  // A program may both read and build a value of each named type, so the two must be interchangeable.
  const names = [.../^ {4}schemas: \{$(.*?)^ {4}\};$/ms.exec(readFileSync(join(old, 'src/schema.ts'), 'utf8'))[1].matchAll(/^ {8}(\w+):/gm)];
  assert.ok(names.length > 200);
  cluster.write('previous/same.ts', [
    "import type { Schemas } from 'florin-client';",
    `import type { components } from './${PACKAGE}/src/schema.js';`,
    "declare const now: Schemas, before: components['schemas'];",
    ...names.map(([, name]) => `now.${name} = before.${name}; before.${name} = now.${name};`),
  ].join('\n'));
  await must(previous, [...TSC, '--noEmit', 'same.ts', 'tests/e2e/client/usage.ts']);
});
